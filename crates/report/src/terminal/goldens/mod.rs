//! Golden endings: each kind of verdict, at three widths, with colours and without.
//!
//! `NAME.json` is the verdict.json of an early release, shortened. `NAME-WIDTH.txt` is its
//! ending, and `-colour` the ending with colours. `BLESS_GOLDENS=1` in the environment rewrites the
//! endings.

use super::context::RunContext;
use crate::{Form, summary};
use std::path::{Path, PathBuf};

/// The kinds of endings with a golden file.
const NAMES: [&str; 8] =
    ["valid", "invalid", "unknown", "stuck", "interrupted", "undecided", "scenario", "dirty"];

/// Returns the command that repeats the run of a golden file.
fn repeated_by(name: &str) -> &'static str {
    match name {
        "valid" => "test --nemesis pause-leader,replicas,pause-two,split --time 45 --seed 7",
        "invalid" => {
            "test --nemesis pause-overlap,kill-one --time 30 --seed 216569346 --defect stale-read \
             --keys 2000"
        }
        "unknown" => "test --nemesis pause-leader --time 8 --seed 3 --stores 3 --keys 20 --rate 10",
        "stuck" => "simulate --nemesis pause-leader,kill-one --seed 5 --stores 3 --keys 300",
        "scenario" => "scenario two-stores --seed 3 --keys 500",
        "dirty" => {
            "test --nemesis none --time 3 --seed 1 --defect failed-cas-writes --workload register \
             --stores 3"
        }
        _ => "test --nemesis pause-leader,kill-one --time 60 --seed 5 --stores 3 --keys 300",
    }
}
/// The maximal number of lines of an ending, so that nobody has to scroll.
const LINES_MAX: usize = 20;

fn folder() -> PathBuf {
    Path::new(env!("CARGO_MANIFEST_DIR")).join("src/terminal/goldens")
}

fn shown(name: &str, form: Form) -> Vec<String> {
    let run = format!("runs/{name}/20261130T194924.938Z");
    let around = RunContext {
        report: Some(format!("{run}/report.html")),
        run: Some(run),
        repeat: Some(format!("jepsen-tikv {}", repeated_by(name))),
        ..RunContext::default()
    };
    summary(&judgement(name), &around, form)
}

#[test]
fn endings_are_as_they_were_read() {
    let mut differ = Vec::new();
    for name in NAMES {
        for width in [80, 100, 120] {
            for colour in [false, true] {
                let lines = shown(name, Form { width, colour });
                let text = lines.join("\n") + "\n";
                let suffix = if colour { "-colour" } else { "" };
                let path = folder().join(format!("{name}-{width}{suffix}.txt"));
                if std::env::var_os("BLESS_GOLDENS").is_some() {
                    std::fs::write(&path, &text).expect("written");
                }
                if std::fs::read_to_string(&path).ok().as_deref() != Some(&*text) {
                    differ.push(format!("{}:\n{text}", path.display()));
                }
            }
        }
    }
    assert!(
        differ.is_empty(),
        "not as before (BLESS_GOLDENS=1 takes them):\n{}",
        differ.join("\n")
    );
}

#[test]
fn unconfirmed_faults_are_not_counted() {
    let mut judgement = judgement("valid");
    judgement.nemesis.faults = vec![judgement.nemesis.faults[0].clone(); 3];
    judgement.nemesis.faults[1].seen.confirmed = false;
    let name = &judgement.nemesis.faults[0].seen.name;

    for lines in [
        crate::terminal::faults::table(&judgement, 100),
        crate::terminal::faults::summary(&judgement),
    ] {
        let line = lines[0].replace(crate::terminal::frame::JOINT, " ");
        assert!(line.starts_with(&format!("{name} ×2")), "{lines:?}");
    }
    judgement.setup.planned.clear();
    let untested = crate::terminal::faults::untested(&judgement).expect("a fault");
    assert_eq!(
        untested.replace(crate::terminal::frame::JOINT, " "),
        "replicas ×1: not seen to take effect"
    );
}

fn judgement(name: &str) -> judge::Verdict {
    judge::Verdict::read_named(&folder().join(format!("{name}.json"))).expect("a verdict")
}

#[test]
fn the_effects_of_faults_are_never_cut() {
    let words = |room| -> Vec<String> {
        let lines = crate::terminal::faults::table(&judgement("valid"), room).join(" ");
        lines.split([' ', ',']).filter(|it| !it.is_empty()).map(str::to_owned).collect()
    };
    for room in 40..120 {
        assert_eq!(words(room), words(200), "in {room} columns");
    }
}

#[test]
fn an_ending_fits_a_screen() {
    for name in NAMES {
        let lines = shown(name, Form { width: 100, colour: false });
        assert!(lines.len() <= LINES_MAX, "{name}: {} lines", lines.len());
        for width in [80, 100, 120] {
            let lines = shown(name, Form { width, colour: false });
            let wide = lines.iter().find(|line| line.chars().count() > width);
            assert_eq!(wide, None, "{name} at {width} columns");
        }
    }
}

/// A page has the same rows as the terminal, but aligns nothing by spaces. A list has a shorter
/// text.
#[test]
fn a_page_and_a_list_say_the_same_as_the_terminal() {
    for (name, reason) in [
        ("valid", ""),
        ("invalid", "stale reads on 8 keys"),
        ("unknown", "the run tested too little for a verdict"),
    ] {
        let judgement = judgement(name);
        assert_eq!(crate::in_short_of(&judgement), reason, "{name}");
        let (headline, html) = crate::terminal::ending::html(&judgement, &RunContext::default());
        let html = html.into_string();
        assert_eq!(headline, crate::headline_of(&judgement));
        let terminal =
            summary(&judgement, &RunContext::default(), Form { width: 120, colour: false });
        let labels: Vec<&str> = terminal
            .iter()
            .skip(1)
            .filter_map(|line| line.split(' ').next().filter(|label| !label.is_empty()))
            .collect();
        let terms: Vec<&str> =
            html.split("<dt>").skip(1).filter_map(|rest| rest.split('<').next()).collect();
        assert_eq!(terms, labels, "{name}");
        let outside = html.split("<pre").map(|part| part.split("</pre>").last().unwrap_or(part));
        assert!(outside.into_iter().all(|part| !part.contains("  ")), "{html}");
    }
}

#[test]
fn a_passing_run_with_sixty_faults_of_eight_kinds_takes_thirteen_lines() {
    let mut judgement = judgement("many-kinds");
    let kinds = "replicas pause-one pause-two pause-two-any pause-leader pause-overlap \
                 move-replica transfer-leader";
    let faults = judgement.nemesis.faults.iter().cloned().cycle().zip(kinds.split(' ').cycle());
    let named = faults.take(60).map(|(mut fault, kind)| {
        fault.seen.name = kind.into();
        fault
    });
    judgement.nemesis.faults = named.collect();
    judgement.nemesis.faults[0].seen.confirmed = false;
    judgement.setup.planned = [("pause-one".into(), 12)].into();
    let around = RunContext {
        report: Some("runs/ycsb-a-pause-two/20261130T194924.938Z/report.html".into()),
        repeat: Some("jepsen-tikv test --nemesis pause-two --time 300 --seed 216569346".into()),
        ..RunContext::default()
    };
    let lines = summary(&judgement, &around, Form { width: 100, colour: false });
    let labels = lines.iter().map(|it| it[..9].trim()).collect::<Vec<_>>().join(",");
    let expected = "VALID,target,faults,,untested,,liveness,,clients,majority,keys,report,repeat";
    assert_eq!(labels, expected, "{lines:#?}");
}

#[test]
fn the_first_word_agrees_with_the_exit_code() {
    use findings::{Finding, Kind};
    for (kind, word) in [
        (Kind::EndlessCalls, "STUCK"),
        (Kind::NotRecovered, "STUCK"),
        (Kind::Stall, "STUCK"),
        (Kind::Crash, "CRASHED"),
        (Kind::Violation, "INVALID"),
        (Kind::Vacuous, "UNKNOWN"),
    ] {
        let mut judged = judgement("valid");
        judged.findings.push(Finding::new(kind, "a name", "a sentence"));
        judged = judged.concluded();
        let form = Form { width: 100, colour: false };
        for lines in [summary(&judged, &RunContext::default(), form), crate::verdict_lines(&judged)]
        {
            assert!(lines[0].starts_with(word), "{kind:?}: {lines:?}");
        }
    }
}

#[test]
fn a_starved_run_is_not_advised_to_add_load() {
    use findings::{Finding, Kind};
    let mut judged = judgement("valid");
    for (kind, advice) in
        [(Kind::Vacuous, "more operations (--rate)"), (Kind::DoubtfulStall, "a lower --rate")]
    {
        judged.findings.push(Finding::new(kind, "a name", "a sentence"));
        judged = judged.concluded();
        let form = Form { width: 100, colour: false };
        let lines = summary(&judged, &RunContext::default(), form);
        assert!(lines.iter().any(|it| it.contains(advice)), "{lines:#?}");
    }
}

#[test]
fn the_advice_after_a_replay_names_the_fields_of_the_plan() {
    use findings::{Finding, Kind};
    let mut judged = judgement("valid");
    judged.findings.push(Finding::new(Kind::Vacuous, "a name", "a sentence"));
    let repeat = Some("jepsen-tikv test --time 6".into());
    let around = RunContext { is_replay: true, repeat, ..RunContext::default() };
    let text = summary(&judged.concluded(), &around, Form { width: 200, colour: false }).join("\n");
    assert!(
        text.contains("(config.time-ms), or with more operations (config.workload.rate)"),
        "{text}"
    );
    assert!(text.contains("jepsen-tikv test --time"), "{text}");
}
