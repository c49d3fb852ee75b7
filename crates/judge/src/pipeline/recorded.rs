//! The faults of the tester itself, which must not cost a run what it has found.
//!
//! A run that records a malformed history has no verdict on its operations, because a missing or
//! doubled one could make a correct cluster look wrong. The failures that have their whole evidence
//! in the nemesis's events still stand. A user's file is never read in this way.

use super::{check_history_with, conclusion::conclude, measuring::Measuring};
use crate::{
    Detail, JudgeError, Judging, Listener, Verdict,
    checks::{
        self,
        end::{self, INTERNAL_ERROR},
        exits,
        interleavings::{ADMIN_SEARCH, INTERLEAVINGS, RAW_SEQUENCES},
        progress::LIVENESS,
    },
    coverage::CoverageFinder,
    excuses::Operations,
    reading::EventReader,
};
use checker::Options;
use evidence::{
    Header,
    records::observers::{RAFT_FAULTS, READ_PATHS},
};
use findings::{Kind, Severity};
use histories::{Event, Process, jsonl};
use run_directory::RunDirectory;
use serde_json::Value;
use std::{io::BufRead, path::Path};

/// The checks for which one event proves a failure.
const OF_ONE_EVENT: [&str; 5] =
    [exits::NAME, INTERLEAVINGS, RAW_SEQUENCES, ADMIN_SEARCH, crate::checks::admin::NAME];
/// The checks whose failures another event of the nemesis could excuse.
const OF_ALL_EVENTS: [&str; 4] =
    [LIVENESS, evidence::records::audit::NAME, RAFT_FAULTS, READ_PATHS];

/// Checks the history that this program has just recorded, and adds the servers' logs. If it is
/// malformed, the verdict has an [internal error](Verdict::internal_error), and the failures that
/// still stand.
pub fn check_recorded(run: &RunDirectory, judging: &Judging) -> Result<Verdict, JudgeError> {
    check_recorded_with(run, judging, &mut ())
}

/// Like [`check_recorded`], and shows the history to a listener.
pub fn check_recorded_with(
    run: &RunDirectory,
    judging: &Judging,
    listener: &mut dyn Listener,
) -> Result<Verdict, JudgeError> {
    if !run.history().exists() {
        return Err(JudgeError::HistoryLost(run.history()));
    }
    let judging = Judging { detail: Detail::ServerLogs, ..judging.clone() };
    match check_history_with(&run.history(), &judging, listener) {
        Err(JudgeError::MalformedHistory(why)) => {
            let why = format!("the history is malformed, so no operation was checked: {why}");
            let mut rescued = rescued(&run.history()).unwrap_or_else(|| Verdict::of_nothing(""));
            rescued.findings.retain(|it| it.severity != Severity::Undecided);
            let mut error = end::internal_error(&why);
            end::NAME.clone_into(&mut error.check);
            rescued.findings.push(error);
            Ok(rescued.concluded())
        }
        result => result,
    }
}

impl Verdict {
    /// Says how the tester itself failed in this run, if it did. Its other findings still count.
    pub fn internal_error(&self) -> Option<&str> {
        let found = self.of_kind(Kind::Inconclusive).find(|it| it.detail() == Some(INTERNAL_ERROR));
        found.map(|it| &*it.sentence)
    }
}

/// Checks the nemesis's events alone. Returns `None` if not even the header can be read.
fn rescued(history: &Path) -> Option<Verdict> {
    let mut lines = jsonl::text(history).ok()?.split(b'\n');
    let first = [lines.next()?.ok()?, b"\n".into()].concat();
    let header = Header::read(jsonl::Reader::new(&first[..]).ok()?.header());
    let mut measuring = Measuring::of(&header, CoverageFinder::default());
    let mut checks = checks::all(&header, history);
    checks.retain(|it| OF_ONE_EVENT.contains(&it.name()) || OF_ALL_EVENTS.contains(&it.name()));
    let mut is_whole = true;
    for line in lines {
        let Ok(line) = line else {
            is_whole = false;
            break;
        };
        match nemesis_event(&first, &line) {
            Ok(None) => {}
            Ok(Some(event)) => {
                is_whole &= measuring.observe(event.borrowed(), &[]).is_ok();
                for check in &mut checks {
                    is_whole &= check.observe(event.borrowed(), &[]).is_ok();
                }
            }
            Err(_) => is_whole = false,
        }
    }
    checks.retain(|it| is_whole || OF_ONE_EVENT.contains(&it.name()));
    let (measured, traffic) = measuring.so_far().finish(&header);
    let operations =
        Operations { events: &|| None, options: &Options::default(), is_growing: false };
    Some(conclude(checks, &header, &traffic, measured, &operations))
}

/// Reads a line as the only event after a header. Returns `None` for that of a client.
fn nemesis_event(header: &[u8], line: &[u8]) -> Result<Option<Event>, Box<dyn std::error::Error>> {
    let mut fields: serde_json::Map<String, Value> = serde_json::from_slice(line)?;
    if fields.get("process").is_some_and(Value::is_number) {
        return Ok(None);
    }
    let index = fields.insert("index".into(), 0.into()).and_then(|it| it.as_u64());
    let text = [header, &serde_json::to_vec(&fields)?, b"\n"].concat();
    let event = jsonl::Reader::new(&text[..])?.next().transpose()?;
    let event = event.filter(|it| it.process == Process::Nemesis);
    Ok(event.map(|it| Event { index: index.unwrap_or_default(), ..it }))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::{
        KeysListed, RunVerdict,
        checks::tests::samples::{self, Run, exit, nemesis, put},
    };
    use serde_json::json;

    /// Returns the verdict as a search reads it, and whether `check` accepts the history.
    fn recorded(run: &Run) -> (Verdict, bool) {
        let folder = run.write();
        let files = RunDirectory::at(folder.path().to_owned());
        let mut assessed = check_recorded(&files, &Judging::default()).expect("a verdict");
        assessed.write(&files.verdict(), KeysListed::Remarkable).expect("written");
        let is_accepted = crate::check_history(&files.history(), &Judging::default()).is_ok();
        (Verdict::read_named(&files.verdict()).expect("readable"), is_accepted)
    }

    fn failures(run: &Verdict) -> Vec<(&str, Option<&str>)> {
        let all = run.findings.iter().filter(|it| it.severity.is_failure());
        all.map(|it| (&*it.identity, it.known.as_deref())).collect()
    }

    #[test]
    fn a_fault_of_the_tester_keeps_the_failures_before_and_after_it() {
        let search = samples::episodes(json!({ "episodes": 9, "situations": 1 }));
        let search = search.with(&samples::episode("foreign-rollback"));
        let search = search.with(&exit(5, "crash", "boom"));
        let (whole, is_accepted) = recorded(&search);
        assert!(is_accepted && whole.internal_error().is_none() && failures(&whole).len() == 2);
        for (fault, is_well_formed) in [
            (put(50, "k")[1..].to_vec(), false),
            ([&put(50, "k")[..1], &put(51, "k")[..1]].concat(), false),
            (nemesis(50, "episode-failed", json!({ "number": "?" })), false),
            (vec![json!({ "time": 50_000_000_000_u64, "process": "nemesis" })], false),
            (nemesis(50, "tester-failed", json!({ "reason": "a panic" })), true),
        ] {
            let (run, is_accepted) = recorded(&search.clone().with(&fault));
            assert_eq!((failures(&run), is_accepted), (failures(&whole), is_well_formed));
            assert!(run.internal_error().is_some(), "{fault:?}");
            assert_eq!(run.reports.interleavings, whole.reports.interleavings);
        }
    }

    #[test]
    fn a_malformed_history_neither_passes_nor_blames_the_cluster() {
        // Without its invocation, the value that the get returns was never written.
        let get = samples::pair(3, &1.into(), "get", &"k".into(), [Value::Null, "v".into()]);
        let (run, _) = recorded(&Run::default().with(&get).with(&put(4, "k")[1..]));
        assert_eq!((run.result(), run.findings.len()), (RunVerdict::Unknown, 1));
        assert!(run.internal_error().is_some_and(|it| it.contains("did not invoke")));
        assert!(!findings::Gap::of(&run.findings).0.is_tolerated());
    }
}
