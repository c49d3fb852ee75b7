//! The ending of a run, to be understood at a glance: the verdict and its reason, the target, the
//! faults, and the next step.
//!
//! In: a judgement, and the paths of the run's files. Out: rows that fit a screen. A pure function:
//! the same judgement gives the same rows. It decides nothing.

use super::{
    cause, crashes, faults,
    figures::{about, count, counted, listed},
    frame::{self, EndingRow, Form, JOINT, Tone, cut, lines},
    interleavings, internals,
    larger_budget::larger_budget,
    progress, tested, transactions,
};
use checker::{DecidedBy, Validity};
use findings::{Finding, Kind, Severity};
use histories::fault::ModeEffect;
use judge::{
    Details, Judgement, RunVerdict, ended_processes::EndedByItself, experiment::Weight,
    not_whole::NotWhole,
};
use terminal::shell::shell_word;

/// The columns of a drawing on a page.
const DRAWING_ON_PAGE: usize = 90;
/// The maximal number of reasons shown.
const REASONS_MAX: usize = 3;
/// The maximal number of characters shown from the end of a log.
const LOG_TAIL_MAX: usize = 120;
/// The maximal number of characters shown of a reason.
const REASON_MAX: usize = 260;

/// The paths of a run's files, as a person would type them, and further facts for the ending.
#[derive(Debug, Clone, Default)]
pub struct RunContext {
    /// The run directory.
    pub run: Option<String>,
    /// The history file, if it is in no run directory.
    pub history: Option<String>,
    /// The command that judges the history again where this judgement gave up.
    pub check_again: Option<String>,
    /// The report.
    pub report: Option<String>,
    /// The command that repeats the run.
    pub repeat: Option<String>,
    /// The target's own troubles, in sentences.
    pub troubles: Vec<String>,
}

/// How much a summary says.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Extent {
    /// What was tested, what held, and where the report is.
    Brief,
    /// Also the circumstances that may explain a finding.
    Explained,
    /// Also the measurements that no verdict depends on.
    Everything,
}

impl Extent {
    /// The extent without `--details`.
    pub(crate) fn of(judgement: &Judgement) -> Self {
        if judgement.validity == Validity::Valid { Self::Brief } else { Self::Explained }
    }
}

/// Returns the ending in lines.
pub fn ending_with(
    judgement: &Judgement,
    details: &Details,
    around: &RunContext,
    form: Form,
) -> Vec<String> {
    of_extent(judgement, details, around, form, Extent::of(judgement))
}

pub(crate) fn of_extent(
    judgement: &Judgement,
    details: &Details,
    around: &RunContext,
    form: Form,
    extent: Extent,
) -> Vec<String> {
    let rooms = Rooms { drawing: form.room(), columns: form.room() };
    lines(&rows(judgement, &details.of(judgement), around, rooms, extent), form)
}

/// Returns the lines that describe one finding of interleavings in full.
pub fn finding_lines(finding: &episodes::FindingReport, form: Form) -> Vec<String> {
    lines(&interleavings::details(finding, form.room()), form)
}

/// Returns the ending as HTML: the reason behind the verdict's word, and the rows below it.
pub fn html(
    judgement: &Judgement,
    details: &Details,
    around: &RunContext,
) -> (String, maud::Markup) {
    // A page has no columns of letters to align a table with.
    let mut rows = rows(
        judgement,
        details,
        around,
        Rooms { drawing: DRAWING_ON_PAGE, columns: 0 },
        Extent::of(judgement),
    );
    let first = rows.remove(0);
    (first.text().replace(JOINT, " "), frame::html(&rows))
}

/// Returns all measurements of a run as HTML, including those that its summary leaves out.
pub(crate) fn measurements_html(judgement: &Judgement, details: &Details) -> maud::Markup {
    let mut rows = measurements(judgement, details, 0, Extent::Everything);
    rows.extend(internals::rows(judgement, Extent::Everything));
    frame::html(&rows)
}

/// Returns the reason behind a verdict, as the ending's first line has it.
pub fn headline(judgement: &Judgement, details: &Details) -> String {
    verdict(judgement, details).text().replace(JOINT, " ")
}

/// Returns the reason behind a verdict in a few words, for a list: "stale reads, 44 keys". Empty
/// for a valid run.
pub fn in_short(judgement: &Judgement, details: &Details) -> String {
    match judgement.validity {
        Validity::Valid => String::new(),
        Validity::Unknown => unknown(judgement, details),
        Validity::Invalid => cause::in_short(judgement, details),
    }
}

/// The widths of drawings and of aligned tables, in columns.
#[derive(Debug, Clone, Copy)]
struct Rooms {
    drawing: usize,
    columns: usize,
}

fn rows(
    judgement: &Judgement,
    details: &Details,
    around: &RunContext,
    room: Rooms,
    extent: Extent,
) -> Vec<EndingRow> {
    let mut rows = vec![verdict(judgement, details)];
    if let Some(episodes) = &details.interleavings
        && interleavings::headline(episodes, details).is_some()
    {
        // New failures come first, whichever check found them.
        let (is_new, mut others) = (Finding::is_new_failure, Vec::new());
        let has_new_episode = details.of_kind(Kind::Episode).any(is_new);
        let has_anomaly =
            details.findings.iter().any(|it| it.check == judge::OPERATIONS && is_new(it));
        // The replay of one episode has its anomaly in the history too.
        if has_anomaly && (!has_new_episode || episodes.findings.len() != 1) {
            others.extend(cause::rows(judgement, details, room.drawing));
        }
        if details.of_kind(Kind::Crash).any(is_new) {
            others.extend(crashes::rows(judgement, details));
        }
        if !has_new_episode {
            rows.append(&mut others);
        }
        // A page draws the sequences below.
        rows.extend(
            interleavings::findings(episodes, around, room.columns).into_iter().chain(others),
        );
        rows.extend(reasons(judgement, details, "also"));
        rows.extend(context(judgement).chain(interleavings::totals(episodes)));
        rows.extend(files(around));
        return rows;
    }
    let liveness = details.liveness.as_ref();
    rows.extend(liveness.into_iter().flat_map(progress::warnings));
    rows.extend(crate::clock_drift::row(details));
    // A wrong response matters more than a crash that accompanies it.
    let mut crashes = crashes::rows(judgement, details);
    if judgement.checked.validity != Validity::Invalid {
        rows.append(&mut crashes);
    }
    rows.extend(context(judgement));
    if !judgement.shard.is_whole() {
        let shard = judgement.shard;
        let text = format!(
            "{shard}: other shards' keys were not checked; combine the shards with check --merge"
        );
        rows.push(EndingRow::prose("shard", text));
    }
    let stalls = liveness.map(|it| progress::violations(it, details.raft_faults.is_some()));
    let stalls = stalls.unwrap_or_default();
    match judgement.validity {
        Validity::Invalid => {
            let mut causes = cause::rows(judgement, details, room.drawing);
            causes.extend(internals::differences(judgement));
            causes.extend(stalls);
            let is_first = causes.is_empty() && judgement.crashes.is_empty();
            rows.extend(causes.into_iter().chain(crashes));
            rows.extend(reasons(judgement, details, if is_first { "what" } else { "also" }));
        }
        Validity::Unknown => {
            rows.extend(reasons(judgement, details, "why?").into_iter().chain(stalls));
            let remedy =
                remedy(judgement, details, around).filter(|_| !is_all_skipped(judgement, details));
            rows.extend(remedy.map(|text| EndingRow::prose("do", text)));
        }
        Validity::Valid => {}
    }
    rows.extend(crate::observers::findings(judgement, details));
    rows.extend(crate::known::rows(details));
    if crate::observers::has_scenario(details) {
        rows.extend(labelled("seen", experiment(judgement)));
    }
    rows.extend(crate::observers::totals(details));
    rows.extend(measurements(judgement, details, room.columns, extent));
    rows.extend(crate::pauses::key_counts(judgement, details));
    rows.extend(transactions::promise(judgement));
    rows.extend(internals::rows(judgement, extent));
    let allowed = judgement.checked.transactions.iter().flat_map(|it| &it.allowed);
    let allowed: Vec<String> = allowed.map(|anomaly| anomaly.kind.to_string()).collect();
    if !allowed.is_empty() {
        let text = format!("{} occurred, which is allowed; --details shows it", listed(&allowed));
        rows.push(EndingRow::prose("note", text));
    }
    rows.extend(crate::pauses::limits(judgement, details));
    rows.extend(labelled("note", details.assumed.clone()));
    if let Some(reads) = judgement.unchecked_reads {
        let reads = counted(reads, "read");
        let text = format!(
            "not checked: {reads} of nil; --nil-reads absent checks that the key was absent"
        );
        rows.push(EndingRow::prose("note", text));
    }
    rows.extend(files(around));
    rows
}

/// Returns the rows on the faults, and on how the cluster and its clients fared under them.
fn measurements(
    judgement: &Judgement,
    details: &Details,
    columns: usize,
    extent: Extent,
) -> Vec<EndingRow> {
    let mut rows = Vec::new();
    if details.raft_faults.is_none() {
        rows.extend(labelled("faults", faults::lines(judgement, columns, extent)));
        rows.extend(faults::untested(judgement).map(|it| EndingRow::prose("untested", it)));
    }
    rows.extend(details.liveness.iter().flat_map(|it| progress::rows(it, judgement, extent)));
    rows.extend(labelled("modes", judgement.modes.iter().map(mode).collect()));
    rows.extend(tested::clients(judgement, details, extent));
    rows
}

/// Returns the target and its versions.
fn context(judgement: &Judgement) -> impl Iterator<Item = EndingRow> {
    let versions: Vec<String> = judgement.versions.iter().map(ToString::to_string).collect();
    let versions =
        (!versions.is_empty()).then(|| EndingRow::prose("versions", versions.join(" · ")));
    std::iter::once(EndingRow::prose("target", tested::target(judgement))).chain(versions)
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

/// Returns several rows under one label.
fn labelled(label: &'static str, lines: Vec<String>) -> impl Iterator<Item = EndingRow> {
    let labels = std::iter::once(label).chain(std::iter::repeat(""));
    labels.zip(lines).map(|(label, line)| EndingRow::prose(label, line))
}

/// Returns the first word of the summary.
pub fn word(details: &Details) -> &'static str {
    let has = |kind| details.of_kind(kind).next().is_some();
    match details.verdict() {
        RunVerdict::Valid => "VALID",
        RunVerdict::Unknown => "UNKNOWN",
        RunVerdict::Stuck if details.severity() == Some(Severity::Crash) => "CRASHED",
        RunVerdict::Stuck if has(Kind::Stall) || has(Kind::Episode) => "STUCK",
        RunVerdict::Stuck | RunVerdict::Invalid => "INVALID",
    }
}

fn verdict(judgement: &Judgement, details: &Details) -> EndingRow {
    let of_episodes = details.interleavings.as_ref();
    let of_episodes = of_episodes.and_then(|it| interleavings::headline(it, details));
    let of_liveness = || details.liveness.as_ref().and_then(progress::headline);
    let (tone, reason) = match details.verdict() {
        RunVerdict::Valid if details.unchecked.is_empty() => {
            (Tone::Good, valid(judgement, details))
        }
        RunVerdict::Valid => (
            Tone::Good,
            format!("{}; not checked: {}", valid(judgement, details), listed(&details.unchecked)),
        ),
        RunVerdict::Unknown => {
            (Tone::Unsure, of_liveness().unwrap_or_else(|| unknown(judgement, details)))
        }
        RunVerdict::Stuck | RunVerdict::Invalid => (Tone::Bad, cause::headline(judgement, details)),
    };
    EndingRow::verdict(word(details), tone, of_episodes.unwrap_or(reason))
}

/// Returns true if an import skipped all that succeeded, which no log explains.
fn is_all_skipped(judgement: &Judgement, details: &Details) -> bool {
    judgement.vacuous && !details.unchecked.is_empty()
}

fn mode(mode: &ModeEffect) -> String {
    let of = mode.tries.map(|tries| format!(" out of {}", count(tries))).unwrap_or_default();
    format!("{} took effect {}{of}", mode.name, counted(mode.times, "time"))
}

fn valid(judgement: &Judgement, details: &Details) -> String {
    let number = tested::operations(judgement, details);
    let number = number.saturating_sub(judgement.unchecked_reads.unwrap_or(0));
    let (total, are) = (counted(number, "operation"), if number == 1 { "is" } else { "are" });
    if let Some(parts) = judgement.parts {
        return format!("{}, each checked separately; {total}", counted(parts.total(), "part"));
    }
    if let Some(transactions) = &judgement.checked.transactions {
        return transactions::valid(judgement, details, transactions);
    }
    let counts = judgement.key_counts;
    let are_counted = counts.before.is_some() && counts.after.is_some();
    let counted_too = if are_counted { ", and every key is accounted for" } else { "" };
    let keys = tested::keys(judgement, details);
    if !judgement.shard.is_whole() {
        return format!("operations on this shard's {keys} are linearizable; {total} in total");
    }
    format!("{total} on {keys} {are} linearizable{counted_too}")
}

/// Returns the interruption of a run, if it explains all other findings.
fn interruption(details: &Details) -> Option<&Finding> {
    let follows = |it: &Finding| {
        matches!(it.kind, Kind::Interrupted | Kind::Vacuous) || it.severity == Severity::Leak
    };
    details.of_kind(Kind::Interrupted).next().filter(|_| details.findings.iter().all(follows))
}

/// Returns the reason for an unknown verdict, in a few words.
fn unknown(judgement: &Judgement, details: &Details) -> String {
    if let Some(interrupted) = interruption(details) {
        let operations = counted(tested::operations(judgement, details), "operation");
        return format!("{}; no violation in {operations}", interrupted.sentence);
    }
    let keys = judgement.keys_judged();
    if let Some(parts) = judgement.parts {
        let unknown = parts.unknown;
        return format!("{unknown} of {} could not be decided", counted(parts.total(), "part"));
    }
    if keys.unknown > 0 {
        let total = tested::keys(judgement, details);
        let how = if is_near_linear(judgement) {
            "by the near-linear check alone"
        } else {
            "within the budget"
        };
        return format!("{} of {total} could not be decided {how}", count(keys.unknown));
    }
    if judgement.checked.transactions.as_ref().is_some_and(|it| it.undecided.is_some()) {
        return "the transactions could not be decided".to_owned();
    }
    if let Some(exit) = judgement.ended_by_themselves.iter().find(|it| it.is_machine_trouble()) {
        let cause = match exit.fatal_record() {
            Some(_) => "exited because of a problem with this machine",
            None => "was killed from outside, possibly by the OOM killer",
        };
        return format!("{} {cause}", exit.process);
    }
    match judgement.ended_by_themselves.len() {
        0 => {}
        1 => return "a cluster process exited unexpectedly".to_owned(),
        number => {
            return format!("{number} cluster processes exited unexpectedly");
        }
    }
    if judgement.not_whole.is_some() {
        return "the cluster was not healthy".to_owned();
    }
    if crate::observers::lacks_feed(details) {
        return "the change feed could not be read".to_owned();
    }
    if details.of_kind(Kind::Vacuous).next().is_some() {
        return "the run tested too little for a verdict".to_owned();
    }
    if details.of_kind(Kind::MissingEvidence).next().is_some() {
        return "the evidence for a verdict is incomplete".to_owned();
    }
    "the check was inconclusive".to_owned()
}

/// Returns true if only the near-linear check was asked about a key that is unknown. It has no
/// budget.
fn is_near_linear(judgement: &Judgement) -> bool {
    judgement
        .checked
        .keys
        .iter()
        .any(|key| key.validity == Validity::Unknown && key.decided_by == DecidedBy::NearLinear)
}

/// Returns the next step for a user with an unknown verdict.
fn remedy(judgement: &Judgement, details: &Details, around: &RunContext) -> Option<String> {
    if interruption(details).is_some() {
        return Some("let the run finish".to_owned());
    }
    let run = around.run.as_deref();
    let logs = run
        .map_or_else(|| "the logs".to_owned(), |run| format!("{}/logs", run.trim_end_matches('/')));
    let transactions = judgement.checked.transactions.as_ref();
    if judgement.keys_judged().unknown > 0 || transactions.is_some_and(|it| it.limit.is_some()) {
        if let Some(command) = &around.check_again {
            return Some(command.clone());
        }
        let run = shell_word(run.or(around.history.as_deref()).unwrap_or("RUN"));
        if is_near_linear(judgement) {
            return Some(format!("jepsen-tikv check {run}"));
        }
        let flags = larger_budget(judgement, &checker::Budget::default())?;
        return Some(format!("jepsen-tikv check {run} {flags}"));
    }
    if judgement.parts.is_some() {
        return Some("run jepsen-tikv check on the parts that were kept".to_owned());
    }
    if !judgement.ended_by_themselves.is_empty() {
        let mut names: Vec<String> =
            judgement.ended_by_themselves.iter().map(|it| it.process.clone()).collect();
        names.sort();
        names.dedup();
        return Some(format!("read the log of {} in {logs}", listed(&names)));
    }
    if let Some(NotWhole { paused, .. }) = &judgement.not_whole {
        return Some(match paused.as_slice() {
            [] => format!("see {logs} for the cause"),
            paused => format!("find out what paused {}, and see {logs}", listed(paused)),
        });
    }
    let unseen = |weight| judgement.experiment.iter().any(|finding| finding.weight == weight);
    if unseen(Weight::Unknown) && judgement.ended_early.is_some() {
        return Some("let the run finish".to_owned());
    }
    if unseen(Weight::Unknown) {
        return Some("run it again on a less busy machine".to_owned());
    }
    if crate::observers::lacks_feed(details) {
        return Some(
            "the history needs its change-feed.jsonl beside it, complete and within the limits"
                .to_owned(),
        );
    }
    // Its reasons have their own advice.
    let has_bounds = details.liveness.as_ref().is_some_and(|it| it.service_bounds.is_some());
    if has_bounds
        && judgement.ended_early.is_none()
        && details.of_kind(Kind::Vacuous).next().is_none()
    {
        return None;
    }
    let gap = details.of_kind(Kind::MissingEvidence).map(|it| &*it.check).collect::<Vec<_>>();
    if gap.contains(&judge::promises::END_CHECK) {
        return Some("check the complete history, or run the test again".to_owned());
    }
    if gap.contains(&judge::shards::SHARDS) {
        return Some("pass the verdicts of all shards".to_owned());
    }
    if details.of_kind(Kind::Vacuous).next().is_none() {
        let has_ended_early = judgement.ended_early.is_some();
        return (!gap.is_empty()).then(|| {
            if has_ended_early {
                "let the run finish".to_owned()
            } else {
                format!("see {logs} for the cause, and run the test again")
            }
        });
    }
    let confirmed = || judgement.faults.iter().filter(|fault| fault.seen.confirmed);
    let ok: u64 =
        judgement.operations.values().map(|counts| counts.ok).fold(0, u64::saturating_add);
    let uncounted = match &judgement.transactions {
        Some(transactions) => transactions.unread > 0,
        None => judgement.key_counts.before.is_none() || judgement.key_counts.after.is_none(),
    };
    Some(if judgement.unchecked_reads == Some(ok) {
        "reads of nil assert nothing: pass --nil-reads absent if they found the key absent"
            .to_owned()
    } else if ok == 0 || uncounted && judgement.ended_early.is_none() {
        format!("see {logs} for why the cluster was unavailable")
    } else if !judgement.planned.is_empty() && confirmed().next().is_none() {
        "run it longer (--time): no fault was confirmed".to_owned()
    } else if let Some(mode) = judgement.modes.iter().find(|mode| mode.times == 0) {
        if mode.name.starts_with("--failpoint ") {
            format!(
                "check the name in {}: TiKV accepts any name, and this failpoint was never hit",
                mode.name
            )
        } else {
            format!("run it longer (--time), or with operations that {} applies to", mode.name)
        }
    } else {
        "run it longer (--time), or with more operations (--rate)".to_owned()
    })
}

/// Returns the findings that have no rows of their own.
fn reasons(judgement: &Judgement, details: &Details, label: &'static str) -> Vec<EndingRow> {
    let is_invalid = judgement.validity == Validity::Invalid;
    let is_listed = |it: &&Finding| match it.kind {
        _ if it.check == judge::OPERATIONS || it.severity == Severity::Leak => it.part.is_some(),
        Kind::Crash | Kind::Exit | Kind::ReplicaDivergence | Kind::Stall | Kind::Interrupted => {
            false
        }
        Kind::Violation | Kind::Episode => it.part.is_some(),
        Kind::Vacuous => !is_invalid,
        _ => judgement.experiment.iter().all(|result| result.said != it.sentence),
    };
    // The first row says already that the run tested too little.
    let brief = |it: &Finding| match (it.kind, it.part) {
        (Kind::Vacuous, None) => it.sentence.clone(),
        _ => it.reason(),
    };
    // What makes the operations invalid is shown as causes.
    let of_checker = judgement.checked.reasons.iter().filter(|_| !is_invalid).cloned();
    let reasons: Vec<String> =
        of_checker.chain(details.findings.iter().filter(is_listed).map(brief)).collect();
    let mut lines = ended_by_themselves(judgement);
    lines.extend(reasons.iter().take(REASONS_MAX).map(|reason| cut(reason, REASON_MAX)));
    if reasons.len() > REASONS_MAX {
        lines.push(format!("and {} more, with --details", reasons.len() - REASONS_MAX));
    }
    labelled(label, lines).collect()
}

/// Returns the processes that ended by themselves. If it is a single one, the end of its log
/// follows.
fn ended_by_themselves(judgement: &Judgement) -> Vec<String> {
    let said = |it: &EndedByItself| {
        let EndedByItself { process, status, .. } = it;
        let record = it.fatal_record().map(|record| format!(": {}", cut(&record, REASON_MAX)));
        let record = record.unwrap_or_default();
        format!("{process} exited unexpectedly ({status}) after {}{record}", about(it.at_ns))
    };
    let all: Vec<_> =
        judgement.ended_by_themselves.iter().filter(|it| it.finding().is_none()).collect();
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
fn experiment(judgement: &Judgement) -> Vec<String> {
    let mut findings: Vec<_> = judgement.experiment.iter().collect();
    findings.sort_by_key(|finding| match finding.weight {
        Weight::Invalid => 0,
        Weight::Unknown => 1,
        Weight::Note | Weight::Good => 2,
    });
    let said = |finding: &&judge::experiment::ExperimentResult| {
        let word = match finding.weight {
            Weight::Good => "",
            Weight::Note => "(note) ",
            Weight::Unknown => "(not seen) ",
            Weight::Invalid => "(violated) ",
        };
        format!("{word}{}", finding.said)
    };
    findings.iter().map(said).collect()
}
