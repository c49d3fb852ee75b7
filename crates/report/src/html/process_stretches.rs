//! Divides a run into the intervals in which a store's process was in one state.

use super::facts::{Facts, ProcessChange};
use histories::cluster_sample::ProcessWord;
use std::collections::BTreeMap;

/// A stretch of time of a store's process.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct ProcessStretch {
    /// The start, nanoseconds.
    pub from: u64,
    /// The end, nanoseconds.
    pub to: u64,
    /// The state of the process, or the state that a signal asked for.
    pub state: ProcessWord,
    /// True if the state was observed. Between a signal and its confirmation it is false, and the
    /// process may be in the old or the new state.
    pub is_confirmed: bool,
    /// True if the process was gone before this stretch.
    was_gone: bool,
}

impl ProcessStretch {
    /// Returns the stretch in a word.
    pub fn describe(&self) -> &'static str {
        match (self.state, self.is_confirmed) {
            (ProcessWord::Running, true) => "running",
            (ProcessWord::Paused, true) => "paused",
            (ProcessWord::Gone, true) => "killed",
            (ProcessWord::Running, false) if self.was_gone => "starting",
            (ProcessWord::Running, false) => "resuming",
            (ProcessWord::Paused, false) => "stopping",
            (ProcessWord::Gone, false) => "being killed",
        }
    }
}

/// Returns the stretches of each store's process over the whole run, for stores with a change.
pub fn all_stretches(facts: &Facts) -> BTreeMap<u64, Vec<ProcessStretch>> {
    let mut changes: BTreeMap<u64, Vec<&ProcessChange>> = BTreeMap::new();
    for change in &facts.processes {
        changes.entry(change.store).or_default().push(change);
    }
    changes.into_iter().map(|(store, changes)| (store, stretches(facts, changes))).collect()
}

/// Returns the stretches of a store's process over the whole run, from its changes in time. The
/// process runs at first.
pub fn stretches<'a>(
    facts: &Facts,
    changes: impl IntoIterator<Item = &'a ProcessChange>,
) -> Vec<ProcessStretch> {
    let mut now = ProcessStretch {
        from: 0,
        to: facts.end_ns,
        state: ProcessWord::Running,
        is_confirmed: true,
        was_gone: false,
    };
    let mut found = Vec::new();
    let mut next = |now: &mut ProcessStretch, at: u64, state, is_confirmed| {
        // A state that was confirmed only after the next signal lasts until that signal.
        let at = at.max(now.from);
        found.push(ProcessStretch { to: at, ..*now });
        let was_gone = if is_confirmed { false } else { now.state == ProcessWord::Gone };
        *now = ProcessStretch { from: at, to: facts.end_ns, state, is_confirmed, was_gone };
    };
    let changes: Vec<&ProcessChange> = changes.into_iter().collect();
    for (place, change) in changes.iter().enumerate() {
        if change.state != now.state {
            next(&mut now, change.at_ns, change.state, false);
            let until = changes.get(place + 1).map_or(u64::MAX, |after| after.at_ns);
            if change.confirmed_ns <= until {
                next(&mut now, change.confirmed_ns, change.state, true);
            }
        }
    }
    found.push(now);
    found.retain(|stretch| stretch.from < stretch.to || stretch.is_confirmed);
    found
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_process_changes_between_the_signal_and_its_confirmation() {
        let folder = tempfile::tempdir().expect("a folder");
        let path = folder.path().join("history.jsonl");
        let line = |time: u64, kind: &str, f: &str, stores: &str| {
            format!(
                r#"{{"index":{},"time":{time},"process":"nemesis","type":"{kind}","f":"{f}","key":null,"value":{{"fault":0,"stores":[{stores}]}}}}"#,
                time / 10
            )
        };
        let drawn = |resumed: &str| {
            let lines = [
                r#"{"format":"jepsen-tikv history","version":1}"#.to_owned(),
                line(0, "invoke", "pause", r#"{"id":1}"#),
                line(10, "info", "pause", r#"{"id":1,"state":"stopped","signalled_ns":3}"#),
                line(20, "invoke", "resume", r#"{"id":1}"#),
                line(30, "info", "resume", resumed),
            ];
            std::fs::write(&path, lines.join("\n") + "\n").expect("written");
            let source = histories::source::stream(&path, histories::ReadOptions::default());
            let facts = Facts::of(source.expect("read"), &mut |_, _| {});
            let found = all_stretches(&facts).remove(&1).unwrap_or_default().into_iter();
            found.map(|it| (it.from, it.to, it.describe())).collect::<Vec<_>>()
        };
        let first = [(0, 3, "running"), (3, 10, "stopping")];
        let of_now = drawn(r#"{"id":1,"state":"running","signalled_ns":24}"#);
        assert_eq!(of_now[..2], first);
        assert_eq!(of_now[2..4], [(10, 24, "paused"), (24, 30, "resuming")]);
        // Older histories hold only the moment before the signal was sent.
        let older = drawn(r#"{"id":1,"state":"running"}"#);
        assert_eq!(older[2..4], [(10, 20, "paused"), (20, 30, "resuming")]);
        assert_eq!(older.last().map(|it| it.2), Some("running"));
    }
}
