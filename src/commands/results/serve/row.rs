//! A run's row in the list.
//!
//! In: a run's directory. Out: [`RunRow`], read from the run's verdict, its plan, and both ends of
//! its history, never from a whole history. Unknown facts are absent.

use super::{
    tail::{self, Tail},
    verdict_head::{self, VerdictHead},
};
use campaigns::old_secrets::OldSecrets;
use evidence::Header;
use run_directory::{
    RunDirectory,
    plain_file::{self, PLAN_BYTES_MAX},
    run_files::{self, RunFile},
};
use serde::Serialize;
use serde_json::Value;
use std::{
    fmt,
    io::{BufRead, BufReader, Read},
    path::Path,
    time::{Duration, SystemTime},
};
use targets::undo::state;

/// The longest header, bytes.
const HEADER_MAX: u64 = 256 << 10;
/// The longest verdict that is read whole, bytes.
const VERDICT_READ_MAX: u64 = 4 << 20;
/// A history that was written to more recently than this belongs to a run in progress.
const RECENT: Duration = Duration::from_secs(5);

/// The state of a run.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize)]
#[serde(rename_all = "kebab-case")]
pub enum State {
    /// Judged: linearizable.
    Valid,
    /// Judged: not linearizable.
    Invalid,
    /// Judged: no response was wrong, but a server or a client crashed.
    Crashed,
    /// Judged: no response was wrong, but the cluster or a client did not serve in time.
    Stuck,
    /// Judged, and not decided, or the run tested too little.
    Unknown,
    /// The history breaks the rules of histories.
    Refused,
    /// The run is in progress.
    Running,
    /// The run ended before it was judged.
    Unjudged,
}

impl fmt::Display for State {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.serialize(f)
    }
}

/// A run.
#[derive(Debug, Clone, PartialEq, Serialize)]
pub struct RunRow {
    /// The run's directory, relative to the folder of all runs.
    pub id: String,
    /// The test's name.
    pub name: String,
    /// The time of the beginning: the directory's name, or the file system's time.
    pub began: String,
    /// The run's state.
    pub state: State,
    /// The reason why it is not valid, in a few words: "stale reads, 44 keys".
    pub reason: String,
    /// The reason in a sentence.
    pub says: String,
    /// The system under test.
    pub target: String,
    /// The clients' workload.
    pub workload: String,
    /// The faults that were configured.
    pub nemesis: String,
    /// The seed.
    pub seed: Option<u64>,
    /// The number of operations after the load, if the run was judged.
    pub operations: Option<u64>,
    /// The number of faults seen in force, and of all faults.
    pub faults: Option<[usize; 2]>,
    /// The longest gap in service of any region during a fault, milliseconds.
    pub longest_gap_ms: Option<u64>,
    /// The time of the last event, seconds.
    pub duration_s: Option<f64>,
    /// True if the history's last line is incomplete.
    pub torn: bool,
}

/// Reads a run.
pub fn read(run: &RunDirectory, id: &str) -> RunRow {
    let header = header(&run.history()).unwrap_or_default();
    let plan: Value = plain_file::json(&run.plan(), PLAN_BYTES_MAX).unwrap_or_default();
    let tail = tail::read(&run.history());
    let verdict = verdict_head::read(&run.verdict());
    let mut state = state(run, verdict.as_ref());
    let whole = whole_verdict(run, state);
    match whole.as_ref().and_then(|whole| whole.stuck_by) {
        Some(findings::Severity::Crash) => state = State::Crashed,
        Some(_) => state = State::Stuck,
        None => {}
    }
    let torn = tail.is_some_and(|tail| tail.torn) && state != State::Running;
    let (name, began) = id.rsplit_once('/').unwrap_or(("", id));
    let text = |field: Option<&Value>, way: &str| {
        let found = field.or_else(|| plan.pointer(way));
        found.map_or_default(display_text)
    };
    let target = verdict.as_ref().map(|it| it.target.clone()).filter(|it| !it.is_empty());
    let faults = text(header.nemesis.stored(), "/config/nemesis/faults");
    let faults: Vec<String> = faults.split(", ").map(histories::fault::name_by_order).collect();
    let secrets = OldSecrets::of_plan(&plan);
    let says = secrets.hide_in(&says(state, torn, verdict.as_ref()));
    RunRow {
        id: id.to_owned(),
        name: name.to_owned(),
        began: stamp(began).unwrap_or_else(|| modified(run.path())),
        reason: whole.map_or_else(|| says.clone(), |whole| secrets.hide_in(&whole.reason)),
        says,
        target: secrets.hide_in(
            &target.unwrap_or_else(|| text(header.target.stored(), "/config/target/kind")),
        ),
        workload: text(header.workload.stored(), "/config/workload/name"),
        nemesis: faults.join(", "),
        seed: header.seed.stored().or_else(|| plan.pointer("/config/seed")).and_then(Value::as_u64),
        operations: verdict.as_ref().map(VerdictHead::operation_count),
        faults: verdict
            .as_ref()
            .map(|it| [it.faults.iter().filter(|fault| fault.confirmed).count(), it.faults.len()]),
        longest_gap_ms: verdict
            .as_ref()
            .and_then(VerdictHead::longest_gap_ns)
            .map(|ns| ns.saturating_add(500_000) / 1_000_000),
        duration_s: tail.and_then(|Tail { last_ns, .. }| last_ns).map(|ns| ns as f64 / 1e9),
        torn,
        state,
    }
}

fn state(run: &RunDirectory, verdict: Option<&VerdictHead>) -> State {
    use checker::Validity;
    match verdict.and_then(|it| it.validity) {
        Some(Validity::Valid) => State::Valid,
        Some(Validity::Invalid) => State::Invalid,
        Some(Validity::Unknown) => State::Unknown,
        None if is_plain_file(&run.refusal()) => State::Refused,
        None if is_running(run) => State::Running,
        None => State::Unjudged,
    }
}

/// Returns true if a run has a report, or a history to draw one from. Of a valid run, a nightly run
/// keeps only the plan and the verdict.
pub fn has_report(run: &RunDirectory) -> bool {
    let is_history = |file: &RunFile| file.name.ends_with("history.jsonl");
    run.html().exists() || run_files::of(run.path()).iter().any(is_history)
}

/// Returns true if this is a file, and no link to one.
pub fn is_plain_file(path: &Path) -> bool {
    path.symlink_metadata().is_ok_and(|it| it.is_file())
}

/// Returns true if the run's tester lives, by this user's own records. A run without a record
/// counts as in progress if its history was written to a moment ago.
#[expect(clippy::disallowed_methods, reason = "file times")]
fn is_running(run: &RunDirectory) -> bool {
    if let Some(record) = state::of_directory(run.path()) {
        return record.lives();
    }
    let touched = [run.history(), run.plan()].into_iter().filter_map(|path| {
        let modified = path.metadata().and_then(|it| it.modified()).ok()?;
        SystemTime::now().duration_since(modified).ok()
    });
    touched.min().is_some_and(|ago| ago < RECENT)
}

/// What the head of a verdict does not tell.
struct WholeVerdict {
    /// The reason in a few words.
    reason: String,
    /// The gravest finding of a run that failed without wrong data.
    stuck_by: Option<findings::Severity>,
}

/// Reads the verdict of a run that did not pass, unless it is unusually long.
fn whole_verdict(run: &RunDirectory, state: State) -> Option<WholeVerdict> {
    let is_judged = matches!(state, State::Invalid | State::Unknown);
    let length = run.verdict().symlink_metadata().ok()?.len();
    if !is_judged || length > VERDICT_READ_MAX {
        return None;
    }
    let verdict = judge::Verdict::read(run).ok().flatten()?;
    let is_stuck = verdict.result() == findings::RunVerdict::Stuck;
    let stuck_by = if is_stuck { verdict.severity() } else { None };
    Some(WholeVerdict { reason: report::in_short_of(&verdict), stuck_by })
}

fn says(state: State, torn: bool, verdict: Option<&VerdictHead>) -> String {
    let torn = if torn { "the history's last line is torn; " } else { "" };
    match state {
        State::Refused => {
            format!("{torn}the history is malformed: see its report")
        }
        State::Unjudged => {
            format!(
                "{torn}it has no readable verdict.json: its report checks the history and shows the verdict"
            )
        }
        State::Running => "it is still running or being checked".to_owned(),
        _ => verdict.and_then(|it| it.reasons.first().cloned()).unwrap_or_default(),
    }
}

/// Returns the header of a history.
fn header(history: &Path) -> Option<Header> {
    let file = plain_file::open(history).ok()?.take(HEADER_MAX);
    let fields = serde_json::from_str(&BufReader::new(file).lines().next()?.ok()?).ok()?;
    Some(Header::read(&histories::Header { fields }))
}

/// Formats a value for people.
pub fn display_text(value: &Value) -> String {
    match value {
        Value::String(text) => text.clone(),
        Value::Array(several) if several.is_empty() => "none".to_owned(),
        Value::Array(several) => several.iter().map(display_text).collect::<Vec<_>>().join(", "),
        Value::Null => String::new(),
        other => other.to_string(),
    }
}

/// Formats `20261124T180618.123Z` as `2026-11-24 18:06:18`.
fn stamp(name: &str) -> Option<String> {
    let at = jiff::civil::DateTime::strptime("%Y%m%dT%H%M%S", name.get(..15)?).ok()?;
    Some(at.strftime("%F %T").to_string())
}

fn modified(path: &Path) -> String {
    let at = path.metadata().and_then(|it| it.modified()).ok();
    let at = at.and_then(|at| jiff::Timestamp::try_from(at).ok());
    at.map_or_else(String::new, |at| at.strftime("%F %T").to_string())
}

#[cfg(test)]
mod tests {
    use super::*;
    use std::fs::File;

    #[test]
    fn a_run_that_only_crashed_is_listed_as_in_its_report() {
        use findings::{Finding, Kind};
        let place = tempfile::tempdir().expect("a directory");
        let run = RunDirectory::at(place.path().to_owned());
        for (kind, state) in [
            (Kind::Crash, State::Crashed),
            (Kind::Stall, State::Stuck),
            (Kind::OldValue, State::Invalid),
        ] {
            let mut verdict = judge::Verdict::of_findings(vec![Finding::new(kind, "a", "b")]);
            verdict.write(&run.verdict(), judge::KeysListed::All).expect("written");
            assert_eq!(read(&run, "test/x").state, state);
        }
    }

    #[test]
    fn a_run_s_name_tells_when_it_began() {
        assert_eq!(stamp("20261124T180618.123Z").as_deref(), Some("2026-11-24 18:06:18"));
        for other in ["latest", "20261124", "2026112xT180618.123Z", "20261124T18061é.123Z"] {
            assert_eq!(stamp(other), None, "{other}");
        }
    }

    #[test]
    #[expect(clippy::disallowed_methods, reason = "file times")]
    fn a_torn_run_without_a_verdict_is_listed_as_such() {
        let place = tempfile::tempdir().expect("a directory");
        let run = RunDirectory::at(place.path().to_owned());
        let text = "{\"format\":\"jepsen-tikv history\",\"version\":1,\"seed\":7,\"nemesis\":[\"mix\"]}\n\
                    {\"index\":0,\"time\":2500000000,\"process\":0}\n{\"index\":1,\"ti";
        std::fs::write(run.history(), text).expect("written");
        let long_ago = SystemTime::now() - Duration::from_mins(10);
        File::open(run.history()).expect("open").set_modified(long_ago).expect("set");
        let row = read(&run, "test/20260101T000000.000Z");
        assert_eq!((row.state, row.torn, row.seed), (State::Unjudged, true, Some(7)));
        assert_eq!((row.name.as_str(), row.nemesis.as_str()), ("test", "mix"));
        assert_eq!(row.duration_s, Some(2.5));
        assert!(row.says.contains("torn"), "{}", row.says);
        // A report alone says nothing of the history; the judge's refusal does.
        std::fs::write(run.html(), "").expect("written");
        assert_eq!(read(&run, "test/x").state, State::Unjudged);
        std::fs::write(run.refusal(), "{}").expect("written");
        assert_eq!(read(&run, "test/x").state, State::Refused);
    }
}
