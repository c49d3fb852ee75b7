//! Writes `issues/KEY.md`: one bug in whole sentences, for an issue tracker.
//!
//! Its readers have other machines, so it names no file outside the results of a nightly run.

use super::card::Card;
use crate::{
    ledger::{Build, Program},
    markdown_text::{Place, literal, prose},
    nightly::records::{
        bugs::{
            BugView, Evidence, OnBaseline, QUIET_DAYS, Reproduced, ReproducerReport, SeeAlso, State,
        },
        summary::Summary,
    },
    statistics::Comparison,
};
use explain::Cause;
use findings::{Kind, Severity};
use plan::config::{COMMAND_FLAGS, flag_values};
use std::path::Path;
use text::{
    shell::shell_command,
    words::{counted, listed},
};

/// GitHub takes 65,536 characters, and a workflow adds a few.
const BYTES_MAX: usize = 60_000;
/// The flags whose values are files of the tester's machine.
const FILE_FLAGS: [&str; 9] = [
    "--tikv-server",
    "--pd-server",
    "--upgrade-to",
    "--tikv-config",
    "--pd-config",
    "--topology",
    "--ca",
    "--cert",
    "--key",
];

/// Returns the text of a bug's issue, within the size that GitHub accepts.
pub fn text(bug: &BugView, summary: &Summary) -> String {
    let card = Card::of(bug, summary, Path::new(""));
    let mut paragraphs = vec![format!("# {}", title(bug)), failure(bug), state(bug)];
    for (heading, mut own) in [
        ("Likely cause", vec![cause(bug), relatives(bug)]),
        ("How to reproduce", reproduction(&card, summary)),
        ("Tested builds", vec![builds(summary)]),
        ("Evidence", evidence(bug)),
    ] {
        own.retain(|paragraph| !paragraph.is_empty());
        if !own.is_empty() {
            paragraphs.push(format!("## {heading}"));
            paragraphs.extend(own);
        }
    }
    let mut text = paragraphs.join("\n\n") + "\n";
    if text.len() > BYTES_MAX {
        let end = text[..text.floor_char_boundary(BYTES_MAX)].rfind('\n').unwrap_or_default();
        text.replace_range(end.., "\n\nThe rest is in the artifact's `index.html`.\n");
    }
    text
}

fn title(BugView { found, diagnosis, .. }: &BugView) -> String {
    let after = diagnosis.trigger.map_or_default(|trigger| format!(" after {trigger}"));
    // The title of a crash ends with its message in parentheses.
    let parts = found.title.strip_suffix(')').and_then(|title| title.split_once(" ("));
    match parts {
        Some((name, message)) if found.severity == Some(Severity::Crash) => {
            format!("{}{after}: {}", prose(&capitalized(name)), literal(message, Place::Inline))
        }
        _ => format!("{}{after}", prose(&capitalized(&found.title))),
    }
}

fn failure(bug: &BugView) -> String {
    let found = &bug.found;
    let what = found.what.as_ref().unwrap_or(&found.reason);
    // All that an episode says of a crash is the server's message.
    let is_message =
        found.identity.has_kind(Kind::Episode) && found.title.starts_with("server crash (");
    let introduction = if is_message { "a server crashed with this message: " } else { "" };
    let mut clauses = vec![format!("in a test by jepsen-tikv, {introduction}{what}")];
    clauses.extend(found.why.clone());
    let names = bug.other_titles();
    if !names.is_empty() {
        clauses.push(format!("the same bug has also shown as {}", listed(&names)));
    }
    sentences(&clauses)
}

fn state(bug: &BugView) -> String {
    let BugView { key, state, first, last, nights, runs, .. } = bug;
    let times = counted(*runs, "run");
    let mut clauses = if *nights > 1 {
        let nights = counted(*nights, "night");
        vec![
            format!("it has shown in {times} on {nights}"),
            format!("the first was {}", first.words()),
            format!("the last was {}", last.words()),
        ]
    } else {
        vec![format!("it showed in {times} on the night of {}", last.words())]
    };
    if *state == State::Back {
        clauses.push("it had been fixed or closed in between".into());
    }
    if let Some(proof) = &bug.fixed {
        let passes = counted(proof.runs.valid, "run");
        clauses
            .push(format!("its reproducer then passed {passes}, the last on {}", proof.on.words()));
    }
    if bug.closed.is_some() {
        clauses.push(format!("it has not shown for {QUIET_DAYS} days, which proves no fix"));
    }
    let key = literal(key, Place::Inline);
    format!("This bug is **{}**. {} Its key is {key}.", state.word(), sentences(&clauses))
}

fn cause(BugView { found, cause, diagnosis, .. }: &BugView) -> String {
    let mut clauses = Vec::new();
    match cause {
        Some(Cause::Decided(mechanism)) => clauses.push(mechanism.to_string()),
        Some(Cause::Undecided(suspects)) if !suspects.is_empty() => {
            clauses.push("the evidence does not decide the cause".into());
            clauses.extend(suspects.iter().map(ToString::to_string));
        }
        _ => {}
    }
    // The steps of an episode are its trigger.
    if !found.identity.has_kind(Kind::Episode) && !diagnosis.grounds.is_empty() {
        clauses.push(match diagnosis.trigger {
            Some(trigger) => format!("the trigger is {trigger}"),
            None if diagnosis.needs_no_fault => "it needs no trigger".into(),
            None => "the trigger is not known yet".into(),
        });
        clauses.extend(diagnosis.grounds.iter().cloned());
    }
    clauses.extend(diagnosis.component.map(|own| format!("the place to look first is {own}")));
    sentences(&clauses)
}

fn relatives(BugView { see_also, duplicates, .. }: &BugView) -> String {
    let named =
        |title: &str, key: &str| format!("{} ({})", prose(title), literal(key, Place::Inline));
    let related = |SeeAlso { key, title, shares_run, may_be_same }: &SeeAlso| {
        let other = named(title, key);
        match (shares_run, may_be_same) {
            (true, true) => format!("One run also showed {other}, which may be the same bug."),
            (true, false) => format!("One run also showed {other}."),
            (false, _) => format!("It may be the same bug as {other}."),
        }
    };
    let others: Vec<String> =
        duplicates.iter().map(|(key, duplicate)| named(&duplicate.title, key)).collect();
    let merged =
        (!others.is_empty()).then(|| format!("It was also listed as {}.", listed(&others)));
    see_also.iter().map(related).chain(merged).collect::<Vec<_>>().join(" ")
}

fn reproduction(card: &Card<'_>, summary: &Summary) -> Vec<String> {
    let Card { bug, row, related, .. } = card;
    let triage = bug.triage.as_ref();
    let of_reproducer = triage.and_then(|Reproduced { night, result }| {
        Some((result.command(Path::new(""))?, night, "the reproducer"))
    });
    let of_row = row.map(|row| (row.reproducer(Path::new("")), &summary.name, "a failed run"));
    let mut commands: Vec<_> = of_reproducer.into_iter().chain(of_row).collect();
    commands.retain(|(command, ..)| !command.is_empty());
    // The results of an earlier night are harder to come by.
    commands.sort_by_key(|(_, night, _)| **night != summary.name);

    let mut paragraphs = vec![match triage.and_then(|own| own.result.reproducer.as_ref()) {
        Some(report) => reproducer(bug, report),
        None => "No plan is known yet that shows it reliably.".into(),
    }];
    paragraphs.extend(triage.and_then(|own| own.result.baseline.as_ref()).map(baseline));
    if let Some((command, night, subject)) = commands.first() {
        paragraphs.extend(instructions(
            &format!("This command repeats {subject}."),
            command,
            night,
        ));
    }
    if let Some(command) = related {
        let introduction = "A few requests also fail, perhaps for another reason.";
        paragraphs.extend(instructions(introduction, command, &summary.name));
    }
    paragraphs
}

fn reproducer(bug: &BugView, report: &ReproducerReport) -> String {
    let runs = bug.rate.unwrap_or(report.runs);
    let all = counted(runs.decided(), "run");
    let mut clauses = vec![
        format!("the reproducer is a plan of this size: {}", report.plan),
        format!("it failed in {} of {all}, after about {:.0} s", runs.failed, report.seconds),
    ];
    if !report.archive.is_empty() {
        let file = Path::new(&report.archive).with_extension("md");
        clauses.push(format!("its server settings and its steps are in {}", file.display()));
    }
    sentences(&clauses)
}

fn baseline(baseline: &OnBaseline) -> String {
    let answer = match baseline.answer {
        Comparison::Regression => "this is a regression",
        Comparison::AlsoInBaseline => "this is not a regression",
        Comparison::Undecided if baseline.is_probable_regression() => {
            "this is probably a regression"
        }
        Comparison::Undecided => "it is undecided whether this is a regression",
    };
    let tikv = baseline.builds.iter().find(|build| build.program == Program::Tikv);
    let name = tikv.map_or_default(|tikv| format!(", TiKV {}", tikv.version));
    let counts = match baseline.runs.decided() {
        0 => format!("the reproducer has had no verdict on the baseline{name}"),
        decided => {
            let (failed, all) = (baseline.runs.failed, counted(decided, "run"));
            format!("the reproducer failed in {failed} of {all} on the baseline{name}")
        }
    };
    let clauses = [answer.to_owned(), counts].into_iter().chain(baseline.reason.clone());
    sentences(&clauses.collect::<Vec<_>>())
}

/// Returns a paragraph that says where a command's file is, and the command for another machine.
fn instructions(introduction: &str, command: &str, night: &str) -> [String; 2] {
    let words =
        shlex::split(command).unwrap_or_else(|| command.split(' ').map(Into::into).collect());
    let mut introduction = vec![introduction.to_owned()];
    let mut portable = Vec::new();
    for (word, (flag, value)) in words.iter().zip(flag_values(&words)) {
        let joined_flag = &word[..word.len() - value.len()];
        let value = match flag {
            "replay" => file_name(value),
            _ if FILE_FLAGS.contains(&flag) => "PATH",
            _ if COMMAND_FLAGS.contains(&flag) => "COMMAND",
            _ => value,
        };
        if flag == "replay" && word.starts_with("failing/") {
            introduction.push(format!("Its file is {}.", in_results(word, night)));
        }
        portable.push(format!("{joined_flag}{value}"));
    }
    [introduction.join(" "), literal(&shell_command(portable), Place::Block)]
}

fn builds(summary: &Summary) -> String {
    let item = |build: &Build| {
        let of = build.of.split(' ').map(file_name).collect::<Vec<_>>().join(" ");
        format!("- {}", prose(&Build { of, ..build.clone() }.to_string()))
    };
    summary.builds.iter().map(item).collect::<Vec<_>>().join("\n")
}

fn evidence(bug: &BugView) -> Vec<String> {
    let found = &bug.found;
    let mut paragraphs = Vec::new();
    if !found.example.is_empty() {
        let lines = found.example.iter().map(|line| literal(line, Place::Block));
        paragraphs.push("This is the tester's account of one failure.".into());
        paragraphs.push(lines.collect::<Vec<_>>().join("\n"));
    }
    paragraphs.extend(archive_of_account(bug).map(|run| {
        format!(
            "The history and the logs of a failed run are in {}. `jepsen-tikv check` reads that archive.",
            in_results(&run.archive, &run.night)
        )
    }));
    paragraphs
}

/// The account of a bug is that of its reproducer's run, or else of a test's.
fn archive_of_account(bug: &BugView) -> Option<Evidence> {
    if let Some(Reproduced { night, result }) = &bug.triage
        && let Some(report) = &result.reproducer
        && report.found.as_ref().is_some_and(|own| own.example == bug.found.example)
    {
        return Some(Evidence { night: night.clone(), archive: report.archive.clone() });
    }
    bug.evidence.clone()
}

fn in_results(file: &str, night: &str) -> String {
    let [file, night] = [file, night].map(|name| literal(name, Place::Inline));
    format!("{file}, among the results of the nightly run {night}")
}

fn file_name(path: &str) -> &str {
    path.rsplit('/').next().unwrap_or(path)
}

/// Makes a sentence of each clause.
fn sentences(clauses: &[String]) -> String {
    let sentence = |clause: &String| prose(&(capitalized(clause.trim_end_matches('.')) + "."));
    clauses.iter().map(sentence).collect::<Vec<_>>().join(" ")
}

/// A name such as `store-5` keeps its case.
fn capitalized(text: &str) -> String {
    let first = text.split(' ').next().unwrap_or_default();
    let mut text = text.to_owned();
    if !first.is_empty() && first.chars().all(|letter| letter.is_ascii_lowercase()) {
        text[..1].make_ascii_uppercase();
    }
    text
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::{
        markdown_text::tests::{any_text, markup, seeded},
        nightly::records::{
            bugs::{Triaged, tests::failed},
            summary::tests::{assert_shows_everything, summary, with_text},
        },
        statistics::Runs,
    };
    use proptest::prelude::*;

    proptest! {
        #![proptest_config(seeded(64))]

        #[test]
        fn no_text_becomes_markup(any in any_text()) {
            let issue = |night: Summary| text(&night.bugs[0], &night);
            let hostile = issue(with_text(&any));
            assert_shows_everything(&hostile);
            prop_assert_eq!(markup(&hostile), markup(&issue(with_text("text"))));
        }
    }

    #[test]
    fn a_crash_is_told_in_sentences_without_local_paths() {
        let mut run = failed("crash/tikv a.rs: is beyond");
        let found = &mut run.findings[0];
        found.title = "server crash (tikv a.rs: N is beyond N)".into();
        found.what = Some("store-5 crashed: to_commit 10 is beyond 9".into());
        found.severity = Some(Severity::Crash);
        let mut night = summary(vec![run]);
        let client =
            Build { of: "/home/me/worker".into(), program: Program::Client, ..Build::default() };
        night.builds = vec![client];
        let runs = Runs { valid: 0, failed: 3, unknown: 0 };
        let flags = "--tikv-server /home/me/tikv-server --client-command=/home/me/worker";
        let result = Triaged {
            reproducer: Some(ReproducerReport {
                archive: "failing/reproducer.a.zip".into(),
                plan: "1 fault".into(),
                runs,
                seconds: 20.0,
                found: Some(night.bugs[0].found.clone()),
                ..ReproducerReport::default()
            }),
            replay_flags: flags.split(' ').map(Into::into).collect(),
            baseline: Some(
                OnBaseline::default().with_runs(Runs { valid: 8, failed: 0, ..runs }, runs),
            ),
            ..Triaged::default()
        };
        night.bugs[0].triage = Some(Reproduced { night: night.name.clone(), result });
        night.bugs[0].diagnosis.trigger = Some(explain::Trigger::Restart);
        let issue = text(&night.bugs[0], &night);
        for part in [
            "# Server crash after a restart: `tikv a.rs: N is beyond N`\n",
            "\nIn a test by jepsen-tikv, store-5 crashed: `to_commit` 10 is beyond 9.\n",
            "\nThe reproducer is a plan of this size: 1 fault. It failed in 3 of 3 runs, after about 20 s. ",
            " Its server settings and its steps are in `failing/reproducer.a.md`.\n",
            "\nThis is a regression. The reproducer failed in 0 of 8 runs on the baseline.\n",
            "Its file is `failing/reproducer.a.zip`, among",
            "the logs of a failed run are in `failing/reproducer.a.zip`",
            "\n    jepsen-tikv replay reproducer.a.zip --tikv-server PATH --client-command=COMMAND\n",
            "\n- client worker: unidentified\n",
        ] {
            assert!(issue.contains(part), "{part}: {issue}");
        }
        assert!(!issue.contains("/home"), "{issue}");
    }
}
