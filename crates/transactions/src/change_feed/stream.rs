//! Checks a feed of any length: reads the history just ahead of it, and forgets the versions that
//! no subscription can ask for any more.

use crate::change_feed::{
    Checked, Checker, Record, Support, Writes,
    record::{read, read_if},
};
use histories::Event;
use std::io::{self, BufRead};

/// The number of events that are read at once, and of versions that are forgotten at once.
const WINDOW: usize = 20_000;

/// Checks the feed that `open` returns, which is read twice. The error says why it is unreadable,
/// malformed or truncated.
pub fn check<R: BufRead>(
    history: impl Iterator<Item = Event>,
    open: impl Fn() -> io::Result<R>,
) -> Result<Checked, String> {
    check_on(&Support::default(), history, open)
}

/// Like [`check`], but demands only what these stores guarantee.
pub fn check_on<R: BufRead>(
    stores: &Support,
    history: impl Iterator<Item = Event>,
    open: impl Fn() -> io::Result<R>,
) -> Result<Checked, String> {
    let checker = check_in_windows(stores, history, open, WINDOW)?;
    let has_settled = checker.settled.is_some();
    let mut result = checker.finish();
    if !has_settled {
        result.lacks(|| "the record ends before the feed was awaited".into());
    }
    Ok(result)
}

/// Returns the violations in the first lines of a feed that is still being recorded. The history must
/// be at least as recent.
pub fn violations_so_far<R: BufRead>(
    stores: &Support,
    history: impl Iterator<Item = Event>,
    open: impl Fn() -> io::Result<R>,
) -> Result<Vec<crate::change_feed::Violation>, String> {
    let end = serde_json::to_vec(&Record::End).map_err(|error| error.to_string())?;
    let ended = || Ok(open()?.chain(&end[..]));
    Ok(check_in_windows(stores, history, ended, WINDOW)?.checked.violations)
}

pub(crate) fn check_in_windows<R: BufRead>(
    stores: &Support,
    history: impl Iterator<Item = Event>,
    open: impl Fn() -> io::Result<R>,
    window: usize,
) -> Result<Checker, String> {
    let open = || open().map_err(|error| error.to_string());
    let mut checkpoints = lowest_checkpoints(open()?)?;
    let (mut checker, mut history) =
        (Checker::new(Writes::default()).on(stores), history.peekable());
    let mut read_past = |writes: &mut Writes, ts: u64| {
        while writes.complete_until() <= ts && history.peek().is_some() {
            history.by_ref().take(window).for_each(|event| writes.observe(event));
        }
        if history.peek().is_none() {
            writes.close();
            return u64::MAX;
        }
        writes.complete_until()
    };
    let (mut complete_until, mut forget_at, mut horizon) = (0, window, 0);
    read(open()?, |record| {
        let ts = match &record {
            Record::Row(_, row) => row.commit_ts,
            Record::Resolved { ts, .. } => *ts,
            _ => 0,
        };
        if matches!(record, Record::Subscribed { .. }) {
            checkpoints.pop();
        }
        if ts >= complete_until {
            complete_until = read_past(checker.writes(), ts);
        }
        checker.observe(record);
        if checker.writes().versions.len() >= forget_at {
            // One window late, because a store may repeat a version that it has just resolved.
            checker.forget(horizon);
            horizon = checker
                .resolved_by_all()
                .min(checkpoints.last().copied().unwrap_or(u64::MAX))
                .min(complete_until);
            forget_at = checker.writes().versions.len() + window;
        }
    })?;
    read_past(checker.writes(), u64::MAX);
    Ok(checker)
}

/// Returns, for each subscription from the last to the first, the lowest checkpoint from it onward.
fn lowest_checkpoints(file: impl BufRead) -> Result<Vec<u64>, String> {
    let mut all = Vec::new();
    read_if(
        file,
        |line| !line.starts_with(br#"{"row":"#),
        |record| {
            if let Record::Subscribed { checkpoint, .. } = record {
                all.push(checkpoint);
            }
        },
    )?;
    let lower = |lowest: &mut u64, checkpoint: u64| {
        *lowest = checkpoint.min(*lowest);
        Some(*lowest)
    };
    Ok(all.into_iter().rev().scan(u64::MAX, lower).collect())
}
