//! `bug-report.md`: a failed run in the form that TiKV's issue tracker asks for.
//!
//! All text from servers and plans is shown as code, where Markdown has no markup.

use crate::{
    CampaignError,
    earlier_rounds::{self, EarlierRounds},
    markdown_text::{Place, literal},
};
use cluster_settings::profile::Profile;
use findings::{BugId, known, known_names};
use judge::Verdict;
use plan::{
    Plan,
    config::{ApiVersion, Config},
};
use report::{Form, RunContext};
use run_directory::{
    RunDirectory,
    plain_file::{self, SMALL_BYTES_MAX},
    shown_path, write_whole,
};
use std::{
    collections::BTreeMap,
    path::{Path, PathBuf},
};
use text::words::{counted, shortened};

const FILE: &str = "bug-report.md";
/// The name of the file with the result of shrinking.
pub const SMALLEST_PLAN: &str = earlier_rounds::SMALLEST_PLAN;
const STEPS: &str = "Steps to reproduce";
const COMMANDS: &str = "Run these on a new cluster. `$PD` is PD's current leader, `$TIKV` the first \
    store's status address, and `$STORE1` and `$STORE2` are the stores' ids. Each store needs a \
    `--config` file of its own.";
/// The number of lines quoted from each log, and the number of characters from each line.
const LOG_LINES_MAX: usize = 3;
const LINE_CHARS_MAX: usize = 400;

pub(crate) fn path(run: &RunDirectory) -> PathBuf {
    run.path().join(FILE)
}

/// Writes the report of a run, if it failed.
pub fn write(run: &RunDirectory) -> Result<(), CampaignError> {
    write_about(run, None)
}

/// Like [`write()`], but the report's title names this bug, if the run has shown several.
pub(crate) fn write_about(run: &RunDirectory, bug: Option<&BugId>) -> Result<(), CampaignError> {
    // The plan in the directory has the key prefix that the run used.
    let plan = Plan::read(&run.plan())?;
    let has_failed = |it: &Verdict| it.failure().is_some();
    let Some(mut judged) = text::complain(Verdict::read(run)).flatten().filter(has_failed) else {
        return Ok(());
    };
    judged.findings.sort_by_key(|finding| bug != Some(&BugId::undeclared(finding)));
    let text = with_rounds(text(&plan, &judged, &log_lines(run)), &run.plan());
    Ok(write_whole(&path(run), text.as_bytes())?)
}

/// Ends the steps to reproduce with a paragraph about the earlier rounds of the plan in this file.
fn with_rounds(mut text: String, file: &Path) -> String {
    if let Some(sentence) = earlier_rounds::mention(file)
        && let Some((_, rest)) = text.split_once(&format!("\n## {STEPS}"))
    {
        let after = rest.find("\n## ").map_or(0, |at| rest.len() - at);
        text.insert_str(text.len() - after, &format!("\n{sentence}\n"));
    }
    text
}

/// Puts the rate of a run's own plan into its report, unless that has a smaller plan.
pub(crate) fn note_rate(run: &Path, plan: &Plan, rate: &[String]) {
    if !run.join(SMALLEST_PLAN).exists() {
        announce(replace_steps(run, &with_rounds(steps("plan.json", plan, rate), run)));
    }
}

/// The report that was changed, if there was one.
type Updated = Result<Option<PathBuf>, CampaignError>;

/// Tells the user of a changed report, or why it could not be changed.
pub(crate) fn announce(updated: Updated) {
    if let Some(Some(path)) = text::complain(updated) {
        text::note(format_args!("updated {}", shown_path(&path)));
    }
}

/// Puts a shrunk plan and its rate into a run's report, and the plan beside it.
pub(crate) fn note_smallest(
    run: &Path,
    plan: &Plan,
    earlier: &EarlierRounds,
    rate: &[String],
) -> Updated {
    if !run.join(FILE).is_file() {
        return Ok(None);
    }
    earlier.write_smallest(run, plan)?;
    replace_steps(run, &with_rounds(steps(SMALLEST_PLAN, plan, rate), &run.join(SMALLEST_PLAN)))
}

/// Replaces one section, because the user may have edited the others.
fn replace_steps(run: &Path, steps: &str) -> Updated {
    let path = run.join(FILE);
    let Ok(text) = plain_file::read_to_string(&path, SMALL_BYTES_MAX) else { return Ok(None) };
    let Some((before, rest)) = text.split_once(&format!("\n## {STEPS}")) else { return Ok(None) };
    let after = rest.find("\n## ").map_or("", |at| &rest[at..]);
    write_whole(&path, format!("{before}{steps}{after}").as_bytes())?;
    Ok(Some(path))
}

fn steps(file: &str, plan: &Plan, rate: &[String]) -> String {
    let mut block = vec![plan.describe()];
    block.extend(rate.iter().cloned());
    let target = match plan.config.target.capabilities() {
        it if it.has_dedicated_tikv() => " --tikv-server PATH --pd-server PATH",
        it if it.shared => " --pd ADDRESS",
        _ => "",
    };
    let stops = if plan.execution.fail_fast || rate.is_empty() { " --fail-fast" } else { "" };
    let has_program = plan.config.workload.client_command.is_some();
    let client = if has_program { " --client-command PROGRAM" } else { "" };
    block.push(format!("jepsen-tikv replay {file}{stops} --times 10{client}{target}"));
    let advice = if rate.is_empty() {
        " How often it fails was not measured. Run `replay --times` and `shrink` on the run directory to add the failure rate and a smaller plan here."
    } else {
        ""
    };
    section(STEPS, &format!("The plan is the attached `{file}`.{advice}"), &block)
}

fn section(heading: &str, introduction: &str, block: &[String]) -> String {
    let mut lines = vec![String::new(), format!("## {heading}"), String::new()];
    if !introduction.is_empty() {
        lines.extend([introduction.to_owned(), String::new()]);
    }
    lines.extend(block.is_empty().then(|| "    none".to_owned()));
    lines.extend(block.iter().map(|line| literal(line, Place::Block)));
    lines.join("\n") + "\n"
}

/// Names the failure that matters most, without the signature of a crash: a title has no markup.
fn title(judged: &Verdict) -> String {
    let Some(first) = judged.findings.first().filter(|it| it.severity.is_failure()) else {
        return "Bug report".into();
    };
    let name = match first.kind {
        findings::Kind::Crash if first.check != judge::checks::client::NAME => {
            "server crash".to_owned()
        }
        _ if first.check == judge::OPERATIONS => judged.failure_titles().swap_remove(0),
        _ => judge::failure_names(std::slice::from_ref(first)).into_iter().collect(),
    };
    let is_plain = |it: &char| it.is_alphanumeric() || " -()".contains(*it);
    format!("Bug report: {}", name.chars().filter(is_plain).collect::<String>())
}

/// Every setting and flag that the run had beyond the tester's defaults.
fn settings(plan: &Plan) -> Vec<String> {
    let Config { target, cluster, .. } = &plan.started();
    let mut lines = vec![format!(
        "stores {}, replicas {}, PD members {}",
        cluster.stores, cluster.replicas, cluster.pds
    )];
    lines.extend((cluster.api_version == ApiVersion::V2).then(|| "storage.api-version=2".into()));
    lines.extend(cluster.has_ttl().then(|| "storage.enable-ttl=true".into()));
    let stress = target.stress_groups().iter().flat_map(|group| &group.settings);
    lines.extend(stress.chain(target.settings()).map(ToString::to_string));
    lines.extend(target.failpoints().iter().map(|point| format!("failpoint {point}")));
    let flags = plan.client_flags();
    let workload = &plan.config.workload;
    if plan.traits().runs_workload() {
        lines.extend((!flags.is_empty()).then(|| format!("clients: {}", flags.join(" "))));
    } else if let Some(program) = &workload.client_command {
        lines.push(format!("client program: {program}"));
    }
    lines
}

pub(crate) fn text(plan: &Plan, judgement: &Verdict, log_lines: &[String]) -> String {
    let form = Form { width: 100, colour: false };
    let mut versions: Vec<String> =
        judgement.setup.versions.iter().map(ToString::to_string).collect();
    versions.extend(run_directory::tester::commit().map(|it| format!("jepsen-tikv commit {it}")));
    let timing = match plan.config.cluster.profile {
        Profile::Fast => "100 ms Raft ticks, no hibernation",
        Profile::Tikv => "TiKV's own timing",
    };
    let defaults = match plan.config.target.capabilities() {
        it if it.shared => "The cluster was already running, so add its own settings.".to_owned(),
        it if it.real_tikv => format!(
            "The tester's defaults (small caches, {timing}), plus the following. `N:` is one store."
        ),
        _ => "This run tested the cluster that is built into jepsen-tikv, not TiKV.".to_owned(),
    };
    let findings = judgement.reports.interleavings.as_ref().map_or(&[][..], |it| &it.findings);
    // An issue is about one bug.
    let number = crate::next::foremost_episode(judgement);
    let foremost = findings.iter().find(|it| Some(it.number) == number).or(findings.first());
    let mut parts = vec![
        format!(
            "# {}\n",
            foremost.map_or_else(
                || title(judgement),
                |it| format!("Bug report: {}", literal(&it.symptom, Place::Inline))
            )
        ),
        section("Versions", "", &versions),
        section("Settings", &defaults, &settings(plan)),
    ];
    if let Some(first) = foremost {
        let episode = plan.with_one_episode();
        parts.push(steps(&format!("episode-{}.json", first.number), &episode, &[]));
    } else {
        parts.push(steps("plan.json", plan, &[]));
        parts.push(section(
            "What happened",
            "",
            &report::summary(judgement, &RunContext::default(), form),
        ));
    }
    let requests = report::request_lines(judgement);
    if !requests.is_empty() {
        parts.push(section("Requests", "", &requests));
    }
    if !plan.config.workload.read_paths.is_empty() {
        parts.push(
            "\nTiDB and BR were not run: the tester sent the requests that they would send.\n"
                .into(),
        );
    }
    if let Some(it) = foremost {
        let heading = format!(
            "Finding {}: {} ({})",
            it.number,
            literal(&it.symptom, Place::Inline),
            it.severity_name()
        );
        let numbers = match it.setup {
            _ if !it.commands.is_empty() => "Stores are numbered in the order of their start.",
            Some(_) => "Keys are numbered in their order, and values by the write that made them.",
            None => "Timestamps are small numbers in the order of the real ones.",
        };
        let introduction = format!(
            "Each request returned before the next was sent, unless its line says otherwise. {numbers}"
        );
        parts.push(section(&heading, &introduction, &report::finding_lines(it, form)));
        if !it.commands.is_empty() {
            parts.push(section(
                &format!("Commands for finding {}", it.number),
                COMMANDS,
                &it.commands,
            ));
        }
    }
    if findings.len() > 1 {
        let others = counted(findings.len() - 1, "other finding");
        parts.push(format!("\nThe run has {others}. `jepsen-tikv check` lists them all.\n"));
    }
    let meaning = |name| known::named(name).map(|bug| format!("{name}: {}", bug.meaning));
    let known: Vec<String> =
        known_names(&judgement.findings).into_iter().filter_map(meaning).collect();
    if !known.is_empty() {
        parts.push(section("Known bugs", "The tester's track record already has these.", &known));
    }
    // A store that refuses the settings of a raw sequence writes such a record too.
    let has_crash = judgement.of_kind(findings::Kind::Crash).next().is_some();
    if !log_lines.is_empty() && (has_crash || findings.iter().all(|it| it.setup.is_none())) {
        parts.push(section("Logs", "The records of crashes.", log_lines));
    }
    parts.concat()
}

/// Returns the last fatal lines of each server's log. Errors are routine under faults and at
/// shutdown; the summary quotes those that concern a finding.
fn log_lines(run: &RunDirectory) -> Vec<String> {
    let mut quoted: BTreeMap<String, Vec<String>> = BTreeMap::new();
    explain::timeline::visit_fatal_lines(run, &mut |file, line| {
        let lines = quoted.entry(file.to_owned()).or_default();
        lines.push(format!("{file}: {}", shortened(line, LINE_CHARS_MAX)));
        lines.drain(..lines.len().saturating_sub(LOG_LINES_MAX));
    });
    quoted.into_values().flatten().collect()
}

#[cfg(test)]
mod tests {
    use super::*;
    use plan::config::Config;

    #[test]
    fn the_clients_settings_are_those_of_the_run_and_name_no_faults() {
        let mut config = Config { seed: 7, time_ms: 5000, ..Config::default() };
        config.workload.keys = 192;
        let lines = settings(&Plan::draw(config).expect("a plan"));
        assert_eq!(lines.last().expect("a line"), "clients: --keys 192");
    }

    #[test]
    fn a_shrunk_plan_replaces_the_steps_and_keeps_the_users_edits() {
        let run = tempfile::tempdir().expect("a directory");
        let plan = Plan::draw(Config::default()).expect("a plan");
        let edited = text(&plan, &Verdict::of_nothing("a reason"), &[]) + "\n## Mine\n";
        std::fs::write(run.path().join(FILE), &edited).expect("written");
        let read = || std::fs::read_to_string(run.path().join(FILE)).expect("readable");

        note_rate(run.path(), &plan, &["3 of 10".into()]);
        let with = |file, rate: &str| {
            edited.replace(&steps("plan.json", &plan, &[]), &steps(file, &plan, &[rate.into()]))
        };
        assert_ne!(read(), edited);
        assert_eq!(read(), with("plan.json", "3 of 10"));
        note_smallest(run.path(), &plan, &EarlierRounds::default(), &["9 of 10".into()])
            .expect("noted");
        note_rate(run.path(), &plan, &["4 of 10".into()]);
        assert_eq!(read(), with(SMALLEST_PLAN, "9 of 10"));
        assert_eq!(Plan::read(&run.path().join(SMALLEST_PLAN)).expect("a plan"), plan);
    }
}
