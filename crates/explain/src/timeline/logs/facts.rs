//! Collects the facts of all logs, and names what the logs lack.

use super::{
    files::{self, End, FILES_MAX, LogFile},
    line::{Line, Times},
    messages,
};
use crate::timeline::{
    Kind, LogRef, Role,
    clock::{Skew, WallClock, unskewed},
    fact::{Fact, What},
    samples::{self, Samples},
    units::SECOND,
};
use run_directory::RunDirectory;
use std::collections::BTreeSet;
use text::words::seconds;

/// The total length of the lines whose facts are kept. This bounds the memory.
const KEPT_BYTES_MAX: usize = 100_000_000;

/// Visits the elections, snapshots, membership changes, splits and merges in the stores' logs, each
/// once for every replica that logged it. This needs no history.
pub fn visit_logged_events(run: &RunDirectory, visitor: &mut dyn FnMut(u64, Kind)) {
    let clock = samples::clock(run);
    for log in files::list(run).iter().filter(|it| it.store.is_some() && clock.is_known()) {
        read(log, &clock, &[], &mut |fact, _| {
            let kind = match fact.what {
                What::Became(Role::Leader, _) => Kind::Elected,
                What::SnapshotApplied { .. } => Kind::SnapshotApplied,
                What::Changed(_) => Kind::MembershipChanged,
                What::Split => Kind::Split,
                What::Merged { .. } => Kind::Merged,
                _ => return true,
            };
            visitor(fact.run_ns(), kind);
            true
        });
    }
}

/// What the logs state.
pub(crate) struct Logged {
    pub facts: Vec<Fact>,
    /// The stores whose logs were read to their end, and had no clock fault.
    pub whole: BTreeSet<u64>,
}

pub(crate) fn facts(
    run: &RunDirectory,
    samples: &Samples,
    skews: &[Skew],
    gaps: &mut Vec<String>,
) -> Logged {
    let mut whole = BTreeSet::new();
    let (mut logs, clock, mut facts) = (files::list(run), &samples.clock, Vec::new());
    if logs.len() == FILES_MAX {
        gaps.push(format!("only {FILES_MAX} logs were read"));
    }
    logs.retain(|it| it.store.is_some() || it.server.starts_with("pd"));
    if logs.iter().all(|it| it.store.is_none()) {
        gaps.push("the stores' logs are missing".to_owned());
    } else if clock.is_known() {
        gaps.extend(samples.stores.iter().filter_map(|it| missing(&logs, *it)));
    } else {
        gaps.push("the logs cannot be dated without cluster-samples.jsonl".to_owned());
    }
    let servers = logs.chunk_by(|a, b| a.server == b.server).filter(|_| clock.is_known());
    let share = KEPT_BYTES_MAX / servers.clone().count().max(1);
    for files in servers {
        let LogFile { server, store, .. } = &files[0];
        let is_skewed = |it: &&Skew| it.store == *store && !clock.is_simulated();
        let skews: Vec<&Skew> = skews.iter().filter(is_skewed).collect();
        let earlier_gaps = gaps.len();
        if !skews.is_empty() {
            gaps.push(format!("the clock of {server} was skewed, so some times are estimates"));
        }
        let (first, mut kept) = (facts.len(), 0);
        for log in files {
            gaps.extend(read(log, clock, &skews, &mut |fact, bytes| {
                facts.push(fact);
                kept += bytes;
                kept < share
            }));
        }
        whole.extend(store.filter(|_| gaps.len() == earlier_gaps));
        gaps.extend(late_beginning(files, clock, facts.get(first)));
    }
    Logged { facts, whole }
}

fn missing(logs: &[LogFile], store: u64) -> Option<String> {
    let own = || logs.iter().filter(|it| it.store == Some(store));
    match own().find(|it| !it.name.ends_with(".output.log")) {
        _ if own().any(|it| it.first_ms.is_some()) => None,
        // A store may log nothing during a quiet round.
        Some(log) if log.length == 0 => Some(format!("{} is empty", log.name)),
        Some(log) => Some(format!("{} has no line in a known format", log.name)),
        None => Some(format!("logs/store-{store}.log is missing")),
    }
}

/// Notices that a store's earlier files were rotated away. A simulated store is silent until it
/// has a replica.
fn late_beginning(files: &[LogFile], clock: &WallClock, first: Option<&Fact>) -> Option<String> {
    let log = files.iter().find(|it| it.first_ms.is_some() && it.store.is_some())?;
    let at_ns = u64::try_from(log.run_ns(clock, log.first_ms?)?).ok()?;
    let is_new = clock.is_simulated() || first.is_some_and(|it| it.what == What::Started);
    (at_ns > SECOND && !is_new)
        .then(|| format!("{} begins at {}", log.name, seconds(at_ns / 1_000_000)))
}

/// Passes on each fact with its line's length, while `keep` returns true. Returns the log's gap.
fn read(
    log: &LogFile,
    clock: &WallClock,
    skews: &[&Skew],
    keep: &mut dyn FnMut(Fact, usize) -> bool,
) -> Option<String> {
    let (mut times, mut at_ns) = (Times::default(), i64::MIN);
    let end = log.read(|number, head, text| {
        let Some(logged_ns) = times.of(head).and_then(|it| log.run_ns(clock, it)) else {
            return true;
        };
        let corrected_ns = unskewed(skews, logged_ns, at_ns);
        at_ns = corrected_ns.unwrap_or(logged_ns);
        let Some(reader) = messages::reader(head, log.store.is_some()) else { return true };
        let text = String::from_utf8_lossy(text);
        let Some(line) = Line::parse(&text) else { return true };
        let Some(fact) = reader(&line) else { return true };
        let source = LogRef { file: log.name.clone(), line: number, text: line.quote() };
        let inferred = corrected_ns.is_some();
        keep(Fact { at_ns, store: log.store, inferred, log: Some(source), ..fact }, text.len())
    });
    let (name, time) = (&log.name, seconds(at_ns.max(0) as u64 / 1_000_000));
    match end {
        Ok(End::Whole) => None,
        Ok(End::Torn) => log.first_ms.map(|_| format!("{name} is cut at {time}")),
        Ok(End::Limit(bytes)) => {
            Some(format!("{name} was read only up to {} MB ({time})", bytes / 1_000_000))
        }
        Err(error) => Some(format!("{name} cannot be read: {error}")),
    }
}
