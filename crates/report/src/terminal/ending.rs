//! The ending of a run, to be understood at a glance: the verdict and its reason, the target, the
//! faults, and the next step.
//!
//! In: an assessment, and the paths of the run's files. Out: rows that fit a screen. A pure function:
//! the same assessment gives the same rows. It decides nothing.

use super::{
    context::{Extent, RunContext},
    failures, faults,
    figures::{about, counted},
    frame::{self, EndingRow, Form, JOINT, Tone, labelled, lines},
    interleavings, internals,
    larger_budget::budget_flags,
    progress, requests, tested, transactions, warnings,
};
use checker::{DecidedBy, Validity};
use evidence::records::ending::Unhealthy;
use findings::{Finding, Kind, Severity};
use histories::fault::ModeEffect;
use judge::{
    RunVerdict, Verdict, Warning,
    measurements::{ended_processes::EndedByItself, experiment::Weight},
};
use text::{
    shell::shell_word,
    words::{count, listed, shortened},
};

/// The columns of a drawing on a page.
const DRAWING_ON_PAGE: usize = 90;
/// The maximal number of reasons shown.
const REASONS_MAX: usize = 3;
/// The maximal number of characters shown from the end of a log.
const LOG_TAIL_MAX: usize = 120;
/// The maximal number of characters shown of a reason.
const REASON_MAX: usize = 260;

/// Returns the ending in lines.
pub fn summary(judged: &Verdict, around: &RunContext, form: Form) -> Vec<String> {
    of_extent(judged, around, form, Extent::of(judged))
}

pub(crate) fn of_extent(
    judged: &Verdict,
    around: &RunContext,
    form: Form,
    extent: Extent,
) -> Vec<String> {
    let rooms = Rooms { drawing: form.room(), columns: form.room() };
    let mut rows = rows(judged, around, rooms, extent);
    if around.is_replay {
        frame::advise_in_plan_terms(&mut rows);
    }
    lines(&rows, form)
}

/// Returns the lines that describe one finding of interleavings in full.
pub fn finding_lines(finding: &episodes::FindingReport, form: Form) -> Vec<String> {
    lines(&interleavings::details(finding, form.room()), form)
}

/// Returns the ending as HTML: the reason behind the verdict's word, and the rows below it.
pub fn html(judged: &Verdict, around: &RunContext) -> (String, maud::Html) {
    // A page has no columns of letters to align a table with.
    let mut rows =
        rows(judged, around, Rooms { drawing: DRAWING_ON_PAGE, columns: 0 }, Extent::of(judged));
    let first = rows.remove(0);
    (first.text().replace(JOINT, " "), frame::html(&rows))
}

/// Returns all measurements of a run as HTML, including those that its summary leaves out.
pub(crate) fn measurements_html(judged: &Verdict) -> maud::Html {
    let mut rows = measurements(judged, 0, Extent::Everything);
    rows.extend(internals::rows(judged, Extent::Everything));
    frame::html(&rows)
}

/// Returns the reason behind a verdict, as the ending's first line has it.
pub fn headline(judged: &Verdict) -> String {
    verdict(judged).text().replace(JOINT, " ")
}

/// Returns the reason behind a verdict in a few words, for a list: "stale reads on 44 keys". Empty
/// for a valid run.
pub fn in_short(judged: &Verdict) -> String {
    match judged.validity {
        Validity::Valid => String::new(),
        Validity::Unknown => unknown(judged),
        Validity::Invalid => failures::headline(judged),
    }
}

/// The widths of drawings and of aligned tables, in columns.
#[derive(Debug, Clone, Copy)]
struct Rooms {
    drawing: usize,
    columns: usize,
}

fn rows(judged: &Verdict, around: &RunContext, room: Rooms, extent: Extent) -> Vec<EndingRow> {
    let mut rows = vec![verdict(judged)];
    let (first_warnings, last_warnings): (Vec<_>, Vec<_>) =
        judged.warnings.iter().cloned().partition(|it| it.check == Warning::LIVENESS);
    if let Some(episodes) = &judged.reports.interleavings
        && interleavings::headline(episodes, judged).is_some()
    {
        // New failures come first, whichever check found them.
        let is_new = Finding::is_new_failure;
        let has_new_episode = judged.of_kind(Kind::Episode).any(is_new);
        // The replay of one episode has its anomaly in the history too.
        let is_repeated = has_new_episode && episodes.findings.len() == 1;
        let is_own = |it: &&Finding| {
            is_new(it) && (it.kind == Kind::Crash || it.check == judge::OPERATIONS && !is_repeated)
        };
        let mut others = failures::rows(judged, room.drawing, extent, |it| {
            judged.findings.iter().filter(is_own).any(|own| it.findings.contains(&own.identity))
        });
        if !has_new_episode {
            rows.append(&mut others);
        }
        // A page draws the sequences below.
        rows.extend(
            interleavings::findings(episodes, around, room.columns).into_iter().chain(others),
        );
        rows.extend(reasons(judged, "also", extent, |it| {
            matches!(it.kind, Kind::Crash | Kind::Stall | Kind::Violation | Kind::ReplicaDivergence)
        }));
        rows.extend(context(judged).chain(interleavings::totals(episodes)));
        rows.extend(judged.reports.audit.iter().flat_map(crate::terminal::audit::rows));
        rows.extend(warnings::rows(&last_warnings, extent));
        rows.extend(requests::rows(judged, extent));
        rows.extend(files(around));
        return rows;
    }
    let liveness = judged.reports.liveness.as_ref();
    rows.extend(warnings::rows(&first_warnings, extent));
    rows.extend(crate::terminal::clock_drift::row(judged));
    rows.extend(context(judged));
    if !judged.shard.is_whole() {
        let shard = judged.shard;
        let text = format!(
            "{shard}: other shards' keys were not checked; combine the shards with check --merge"
        );
        rows.push(EndingRow::prose("shard", text));
    }
    let is_explained = |it: &Finding| it.severity.is_failure();
    match judged.validity {
        Validity::Invalid => {
            rows.extend(failures::rows(judged, room.drawing, extent, |_| true));
            // The anomalies explain a broken invariant, but do not state it.
            let is_alone = |it: &Finding| it.kind == Kind::Invariant && judged.has(Kind::Isolation);
            rows.extend(reasons(judged, "also", extent, |it| is_explained(it) && !is_alone(it)));
        }
        Validity::Unknown => {
            rows.extend(reasons(judged, "why?", extent, is_explained));
            rows.extend(liveness.into_iter().flat_map(progress::doubtful));
            let remedy = remedy(judged, around).filter(|_| !is_all_skipped(judged));
            rows.extend(remedy.map(|text| EndingRow::prose("do", text)));
        }
        Validity::Valid => {}
    }
    rows.extend(crate::terminal::observers::context(judged));
    rows.extend(crate::terminal::known::rows(judged));
    rows.extend(labelled("seen", experiment(judged)));
    // How much was tested does not matter once a response was wrong or a server crashed.
    if has_new_grave_failure(judged) && extent != Extent::Everything {
        rows.extend(labelled("note", judged.import.assumed.clone()).chain(files(around)));
        return rows;
    }
    rows.extend(crate::terminal::observers::totals(judged));
    rows.extend(measurements(judged, room.columns, extent));
    rows.extend(crate::terminal::pauses::majority(judged));
    rows.extend(crate::terminal::pauses::former_leaders(judged));
    rows.extend(crate::terminal::pauses::key_counts(judged));
    rows.extend(transactions::promise(judged));
    rows.extend(internals::rows(judged, extent));
    rows.extend(judged.reports.audit.iter().flat_map(crate::terminal::audit::rows));
    let allowed = judged.checked.transactions.iter().flat_map(|it| &it.allowed);
    rows.extend(transactions::allowed_note(allowed.map(|it| it.kind).collect(), extent));
    rows.extend(crate::terminal::pauses::limits(judged));
    rows.extend(warnings::rows(&last_warnings, extent));
    rows.extend(labelled("note", judged.import.assumed.clone()));
    if let Some(reads) = judged.import.unchecked_reads {
        let reads = counted(reads, "read");
        let text = format!(
            "not checked: {reads} of nil; --nil-reads absent checks that the key was absent"
        );
        rows.push(EndingRow::prose("note", text));
    }
    rows.extend(files(around));
    rows
}

fn has_new_grave_failure(judged: &Verdict) -> bool {
    judged.findings.iter().any(|it| it.is_new_failure() && it.severity <= Severity::Crash)
}

/// Returns the rows on the faults, and on how the cluster and its clients fared under them.
fn measurements(judged: &Verdict, columns: usize, extent: Extent) -> Vec<EndingRow> {
    let mut rows = Vec::new();
    if judged.unscheduled_faults().is_none() {
        rows.extend(labelled("faults", faults::lines(judged, columns, extent)));
    }
    // A page has a table of all requests.
    rows.extend(requests::rows(judged, if columns == 0 { Extent::Brief } else { extent }));
    rows.extend(judged.reports.liveness.iter().flat_map(|it| progress::rows(it, judged, extent)));
    rows.extend(labelled("modes", judged.cluster.modes.iter().map(mode).collect()));
    rows.extend(tested::clients(judged, extent));
    rows
}

/// Returns the target and its versions.
fn context(judged: &Verdict) -> impl Iterator<Item = EndingRow> {
    let versions: Vec<String> = judged.setup.versions.iter().map(ToString::to_string).collect();
    let versions =
        (!versions.is_empty()).then(|| EndingRow::prose("versions", versions.join(" · ")));
    std::iter::once(EndingRow::prose("target", tested::target(judged))).chain(versions)
}

/// Returns the target's troubles, the run's files and the command that repeats it.
fn files(around: &RunContext) -> Vec<EndingRow> {
    let mut rows: Vec<EndingRow> = labelled("trouble", around.troubles.clone()).collect();
    match (&around.report, &around.run) {
        (Some(report), _) => rows.push(EndingRow::prose("report", report)),
        (None, Some(run)) => rows.push(EndingRow::prose("run", run)),
        (None, None) => {}
    }
    rows.extend(around.history.as_ref().map(|history| EndingRow::prose("history", history)));
    rows.extend(around.repeat.as_ref().map(|repeat| EndingRow::command("repeat", repeat)));
    rows
}

/// Returns the first word of the summary.
pub fn word(judged: &Verdict) -> &'static str {
    match judged.result() {
        RunVerdict::Valid => "VALID",
        RunVerdict::Unknown => "UNKNOWN",
        RunVerdict::Stuck if judged.severity() == Some(Severity::Crash) => "CRASHED",
        RunVerdict::Stuck => "STUCK",
        RunVerdict::Invalid => "INVALID",
    }
}

fn verdict(judged: &Verdict) -> EndingRow {
    let of_episodes = judged.reports.interleavings.as_ref();
    let of_episodes = of_episodes.and_then(|it| interleavings::headline(it, judged));
    let of_liveness = || judged.reports.liveness.as_ref().and_then(progress::headline);
    let (tone, reason) = match judged.result() {
        RunVerdict::Valid if judged.import.unchecked.is_empty() => (Tone::Good, valid(judged)),
        RunVerdict::Valid => (
            Tone::Good,
            format!("{}; not checked: {}", valid(judged), listed(&judged.import.unchecked)),
        ),
        RunVerdict::Unknown => (Tone::Unsure, of_liveness().unwrap_or_else(|| unknown(judged))),
        RunVerdict::Stuck | RunVerdict::Invalid => (Tone::Bad, failures::headline(judged)),
    };
    EndingRow::verdict(word(judged), tone, of_episodes.unwrap_or(reason))
}

/// Returns true if an import skipped all that succeeded, which no log explains.
fn is_all_skipped(judged: &Verdict) -> bool {
    judged.has_gap() && !judged.import.unchecked.is_empty()
}

fn mode(mode: &ModeEffect) -> String {
    let of = mode.tries.map_or_default(|tries| format!(" out of {}", count(tries)));
    format!("{} took effect {}{of}", mode.name, counted(mode.times, "time"))
}

fn valid(judged: &Verdict) -> String {
    let number = tested::operations(judged);
    let number = number.saturating_sub(judged.import.unchecked_reads.unwrap_or(0));
    let (total, are) = (counted(number, "operation"), if number == 1 { "is" } else { "are" });
    if let Some(parts) = judged.parts {
        return format!("{}, each checked separately; {total}", counted(parts.total(), "part"));
    }
    if let Some(transactions) = &judged.checked.transactions {
        return transactions::valid(judged, transactions);
    }
    let counts = judged.reports.key_counts;
    let are_counted = counts.before.is_some() && counts.after.is_some();
    let counted_too = if are_counted { ", and every key is accounted for" } else { "" };
    let keys = tested::keys(judged);
    if !judged.shard.is_whole() {
        return format!("operations on this shard's {keys} are linearizable; {total} in total");
    }
    format!("{total} on {keys} {are} linearizable{counted_too}")
}

/// Returns the interruption of a run, if it explains all other findings.
fn interruption(judged: &Verdict) -> Option<&Finding> {
    let follows = |it: &Finding| {
        matches!(it.kind, Kind::Interrupted | Kind::Vacuous) || it.severity == Severity::Leak
    };
    judged.of_kind(Kind::Interrupted).next().filter(|_| judged.findings.iter().all(follows))
}

/// Returns the reason for an unknown verdict, in a few words.
fn unknown(judged: &Verdict) -> String {
    if judged.internal_error().is_some() {
        return "the tester itself failed".to_owned();
    }
    if let Some(interrupted) = interruption(judged) {
        let operations = counted(tested::operations(judged), "operation");
        return format!("{}; no violation in {operations}", interrupted.sentence);
    }
    if let Some((headline, _)) = requests::shortfall(judged) {
        return headline;
    }
    let keys = judged.keys_judged;
    if let Some(parts) = judged.parts {
        let unknown = parts.unknown;
        return format!("{unknown} of {} could not be decided", counted(parts.total(), "part"));
    }
    if keys.unknown > 0 {
        let total = tested::keys(judged);
        let how = if is_near_linear(judged) {
            "by the near-linear check alone"
        } else {
            "within the budget"
        };
        return format!("{} of {total} could not be decided {how}", count(keys.unknown));
    }
    if judged.checked.transactions.as_ref().is_some_and(|it| it.undecided.is_some()) {
        return "the transactions could not be decided".to_owned();
    }
    if let Some(exit) = judged.cluster.exits.iter().find(|it| it.is_machine_trouble()) {
        let cause = match exit.fatal_record() {
            Some(_) => "exited because of a problem with this machine",
            None => "was killed from outside, possibly by the OOM killer",
        };
        return format!("{} {cause}", exit.process);
    }
    match judged.cluster.exits.len() {
        0 => {}
        1 => return "a cluster process exited unexpectedly".to_owned(),
        number => {
            return format!("{number} cluster processes exited unexpectedly");
        }
    }
    if judged.is_unhealthy() {
        return "the cluster was not healthy".to_owned();
    }
    if crate::terminal::observers::lacks_feed(judged) {
        return "the change feed could not be read".to_owned();
    }
    if judged.has(Kind::Vacuous) {
        return "the run tested too little for a verdict".to_owned();
    }
    if judged.has(Kind::MissingEvidence) {
        return "the evidence for a verdict is incomplete".to_owned();
    }
    "the check was inconclusive".to_owned()
}

/// Returns true if only the near-linear check was asked about a key that is unknown. It has no
/// budget.
fn is_near_linear(judged: &Verdict) -> bool {
    let mut keys = judged.checked.keys.iter();
    keys.any(|key| key.validity == Validity::Unknown && key.decided_by == DecidedBy::NearLinear)
}

/// Returns the next step for a user with an unknown verdict.
fn remedy(judged: &Verdict, around: &RunContext) -> Option<String> {
    if interruption(judged).is_some() {
        return Some("let the run finish".to_owned());
    }
    if let Some((_, remedy)) = requests::shortfall(judged) {
        return Some(remedy.to_owned());
    }
    let run = around.run.as_deref();
    let logs = run
        .map_or_else(|| "the logs".to_owned(), |run| format!("{}/logs", run.trim_end_matches('/')));
    let transactions = judged.checked.transactions.as_ref();
    if judged.keys_judged.unknown > 0 || transactions.is_some_and(|it| it.limit.is_some()) {
        if let Some(command) = &around.check_again {
            return Some(command.clone());
        }
        let run = shell_word(run.or(around.history.as_deref()).unwrap_or("RUN"));
        if is_near_linear(judged) {
            return Some(format!("jepsen-tikv check {run}"));
        }
        let flags = budget_flags(&judged.checked, &checker::Budget::default())?;
        return Some(format!("jepsen-tikv check {run} {flags}"));
    }
    if judged.parts.is_some() {
        return Some("run jepsen-tikv check on the parts that were kept".to_owned());
    }
    if !judged.cluster.exits.is_empty() {
        let mut names: Vec<String> =
            judged.cluster.exits.iter().map(|it| it.process.clone()).collect();
        names.sort();
        names.dedup();
        return Some(format!("read the log of {} in {logs}", listed(&names)));
    }
    if let Some(Unhealthy { paused, .. }) = judged.cluster.unhealthy.as_ref() {
        return Some(match paused.as_slice() {
            [] => format!("see {logs} for the cause"),
            paused => format!("find out what paused {}, and see {logs}", listed(paused)),
        });
    }
    let is_unseen = judged.findings.iter().any(is_scenario_result);
    let has_ended_early = judged.workload.ended_early.is_some();
    if is_unseen && has_ended_early {
        return Some("let the run finish".to_owned());
    }
    if is_unseen {
        return Some("run it again on a less busy machine".to_owned());
    }
    if crate::terminal::observers::lacks_feed(judged) {
        return Some(
            "the history needs its change-feed.jsonl beside it, complete and within the limits"
                .to_owned(),
        );
    }
    // Its reasons have their own advice.
    let has_bounds = judged.reports.liveness.as_ref().is_some_and(|it| it.service_bounds.is_some());
    let lacks_a_bound = judged.of_kind(Kind::MissingEvidence).any(|it| it.detail().is_some());
    if has_bounds && !has_ended_early && (lacks_a_bound || !judged.has(Kind::Vacuous)) {
        return None;
    }
    let gap = judged.of_kind(Kind::MissingEvidence).map(|it| &*it.check).collect::<Vec<_>>();
    if gap.contains(&judge::checks::promises::END_CHECK) {
        return Some("check the complete history, or run the test again".to_owned());
    }
    if gap.contains(&judge::merge::shards::SHARDS) {
        return Some("pass the verdicts of all shards".to_owned());
    }
    if !judged.has(Kind::Vacuous) {
        return (!gap.is_empty()).then(|| {
            if has_ended_early {
                "let the run finish".to_owned()
            } else {
                format!("see {logs} for the cause, and run the test again")
            }
        });
    }
    Some(remedy_for_vacuous(judged, &logs))
}

/// Returns the advice for a run that tested too little.
fn remedy_for_vacuous(judged: &Verdict, logs: &str) -> String {
    let ok: u64 =
        judged.workload.operations.values().map(|counts| counts.ok).fold(0, u64::saturating_add);
    let uncounted = match judged.reports.transactions.as_ref() {
        Some(transactions) => transactions.unread > 0,
        None => {
            judged.reports.key_counts.before.is_none() || judged.reports.key_counts.after.is_none()
        }
    };
    if judged.needs_newer_release() {
        "leave out what this release lacks, or test a newer one".to_owned()
    } else if !judged.reports.suspensions.times_ns.is_empty() {
        "run it again without suspending the tester".to_owned()
    } else if judged.has(Kind::DoubtfulStall) {
        "run it again on a less busy machine, or with a lower --rate".to_owned()
    } else if judged.import.unchecked_reads.is_some() {
        "reads of nil assert nothing: pass --nil-reads absent if they found the key absent"
            .to_owned()
    } else if ok > 0 && !reads_any(judged) {
        "add reads to the workload: writes alone cannot show a violation".to_owned()
    } else if ok == 0 || uncounted && judged.workload.ended_early.is_none() {
        format!("see {logs} for why the cluster was unavailable")
    } else if !judged.setup.planned.is_empty() && judged.confirmed_faults().next().is_none() {
        "run it longer (--time): no fault was confirmed".to_owned()
    } else if let Some(mode) = judged.cluster.modes.iter().find(|mode| mode.times == 0) {
        if crate::terminal::stored_text::is_failpoint(mode) {
            format!(
                "check the name in {}: TiKV accepts any name, and this failpoint was never hit",
                mode.name
            )
        } else {
            format!("run it longer (--time), or with operations that {} applies to", mode.name)
        }
    } else {
        "run it longer (--time), or with more operations (--rate)".to_owned()
    }
}

/// Returns true if the clients sent anything but plain writes.
fn reads_any(judged: &Verdict) -> bool {
    let writes = ["put", "batch-put", "delete", "batch-delete", "delete-range"];
    judged.workload.operations.keys().any(|name| !writes.contains(&name.as_str()))
}

/// Returns true if a finding is among the rows `seen`.
fn is_scenario_result(it: &Finding) -> bool {
    it.check == judge::checks::promises::SCENARIO_CHECK && it.kind != Kind::MissingEvidence
}

/// Returns the findings that have no rows of their own.
fn reasons(
    judged: &Verdict,
    label: &'static str,
    extent: Extent,
    has_rows: impl Fn(&Finding) -> bool,
) -> Vec<EndingRow> {
    let is_invalid = judged.validity == Validity::Invalid;
    let is_listed = |it: &&Finding| match it.kind {
        _ if it.check == judge::OPERATIONS || it.severity == Severity::Leak => it.part.is_some(),
        Kind::Violation | Kind::Episode if it.part.is_some() => true,
        _ if has_rows(it) => false,
        Kind::Exit | Kind::Episode | Kind::Interrupted => false,
        // The stall says what the cluster lacked.
        Kind::Unhealthy if judged.has(Kind::Stall) => {
            judged.cluster.unhealthy.as_ref().is_some_and(|it| !it.paused.is_empty())
        }
        Kind::Vacuous => !is_invalid,
        Kind::MissingEvidence => !has_new_grave_failure(judged),
        _ => !is_scenario_result(it),
    };
    // The first row says already that the run tested too little.
    let brief = |it: &Finding| match (it.kind, it.part) {
        (Kind::Vacuous, None) => it.sentence.clone(),
        _ => it.reason(),
    };
    // What makes the operations invalid is shown as causes.
    let of_checker = judged.checked.reasons.iter().filter(|_| !is_invalid).cloned();
    let reasons: Vec<String> =
        of_checker.chain(judged.findings.iter().filter(is_listed).map(brief)).collect();
    let mut lines = ended_by_themselves(judged);
    lines.extend(reasons.iter().take(REASONS_MAX).map(|reason| shortened(reason, REASON_MAX)));
    if reasons.len() > REASONS_MAX {
        let hint = extent.hint(", with --details");
        lines.push(format!("and {} more{hint}", reasons.len() - REASONS_MAX));
    }
    labelled(label, lines).collect()
}

/// Returns the processes that ended by themselves. If it is a single one, the end of its log
/// follows.
fn ended_by_themselves(judged: &Verdict) -> Vec<String> {
    let said = |it: &EndedByItself| {
        let EndedByItself { process, status, .. } = it;
        let record =
            it.fatal_record().map(|record| format!(": {}", shortened(&record, REASON_MAX)));
        let record = record.unwrap_or_default();
        format!("{process} exited unexpectedly ({status}) after {}{record}", about(it.at_ns))
    };
    let all: Vec<_> = judged.cluster.exits.iter().filter(|it| it.finding().is_none()).collect();
    let mut lines: Vec<String> = all.iter().take(REASONS_MAX).copied().map(said).collect();
    if let ([only], [line]) = (all.as_slice(), lines.as_mut_slice())
        && only.fatal_record().is_none()
        && let Some(log) = only.log.as_ref().filter(|_| !only.log_tail.is_empty())
    {
        let skipped = only.log_tail.chars().count().saturating_sub(LOG_TAIL_MAX);
        let more = if skipped > 0 { "…" } else { "" };
        let tail: String = only.log_tail.chars().skip(skipped).collect();
        *line = format!("{line}; {log} ends with: {more}{tail}");
    }
    if all.len() > REASONS_MAX {
        lines.push(format!("and {} more", all.len() - REASONS_MAX));
    }
    lines
}

/// Returns the findings of an experiment, the worst first.
fn experiment(judged: &Verdict) -> Vec<String> {
    let mut findings: Vec<_> = judged.reports.scenario.iter().collect();
    findings.sort_by_key(|finding| match finding.weight {
        Weight::Invalid | Weight::Stuck => 0,
        Weight::Unknown => 1,
        Weight::Note | Weight::Good => 2,
    });
    let said = |finding: &&judge::measurements::experiment::ExperimentResult| {
        let word = match finding.weight {
            Weight::Good => "",
            Weight::Note => "(note) ",
            Weight::Unknown => "(not seen) ",
            Weight::Stuck | Weight::Invalid => "(violated) ",
        };
        format!("{word}{}", finding.said)
    };
    findings.iter().map(said).collect()
}
