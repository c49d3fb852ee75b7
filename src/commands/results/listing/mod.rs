//! `report --list`: a history and its timeline as text, selected by key, client, store and time.
//!
//! Events are printed while the history is read, so it may have any size. Earlier readings find
//! the key, the wrong responses and the timeline. A pipe allows none, and is listed without them.

mod cluster;
mod evidence;
pub mod keys;
mod objections;
mod row;
mod words;

use super::check;
use crate::{
    cli::ReportArgs,
    failure::{Exit, Failure},
};
use evidence::{Evidence, Mark, Marks};
use explain::timeline::{Recording, Responder, Timeline};
use histories::{Attempt, EventRef, Process, ReadError, WhatRef, number_in_file};
use row::{Note, Row, Rows};
use std::collections::BTreeSet;
use text::words::decimal_seconds;
use words::{ITEMS_MAX, Words};

const NS_PER_MS: u64 = 1_000_000;

/// Lists the selected events.
pub fn command(args: &ReportArgs) -> Result<Exit, Failure> {
    let source = check::open(&args.run, args.reading)?;
    let has_times = !source.lacks_times();
    let time = if has_times { "time (s)" } else { "event" };
    let mut rows = Rows::new();
    rows.add(
        0,
        Row { time, process: "process", kind: "type", text: "operation", ..Row::default() },
    );
    rows.flush();
    let key = match args.key.as_deref().map(|it| keys::resolve(args, it)).transpose() {
        Ok(key) => key,
        Err(candidates) => {
            candidates.into_iter().for_each(text::note);
            return Ok(Exit::Valid);
        }
    };
    let only_faults = !args.client.is_empty()
        && args.client.iter().all(|it| it.number.is_none())
        && args.store.is_none();
    let Evidence { timeline, marks, gaps } =
        if only_faults { Evidence::default() } else { Evidence::gather(args, key.as_ref()) };
    let from_ns = args.during.as_ref().map_or(0, |it| it.start().saturating_mul(NS_PER_MS));
    if has_times {
        for text in &cluster::state(&timeline, key.as_deref(), from_ns) {
            let time = &decimal_seconds(from_ns, 6);
            rows.add(0, Row { time, process: "cluster", kind: "state", text, ..Row::default() });
        }
    }
    let mut listing = Listing {
        args,
        has_times,
        words: Words { key },
        marks,
        rows,
        // The state at the start sums up the cluster's setup.
        next_event: timeline.events().partition_point(|it| it.at_ns == 0),
        timeline: timeline.without_operations(),
        open: Recording::default(),
        operators: BTreeSet::new(),
        has_match: false,
        has_inferred: false,
    };
    let visited = source.visit_with_attempts(|event, attempts| {
        listing.cluster_until(event.time_ns);
        listing.event(event, attempts);
        Ok::<(), ReadError>(())
    });
    if visited.is_ok() {
        listing.cluster_until(u64::MAX);
    }
    listing.rows.flush();
    if listing.has_inferred {
        text::note("a ? marks a store or an event that was inferred, not recorded");
    }
    gaps.into_iter().for_each(text::note);
    visited.map_err(|error| judge::unreadable(&args.run, &error))?;
    if !listing.has_match {
        text::note("no operation matches");
    }
    Ok(Exit::Valid)
}

struct Listing<'a> {
    args: &'a ReportArgs,
    has_times: bool,
    words: Words,
    marks: Marks,
    rows: Rows,
    timeline: Timeline,
    /// The operations that have not completed.
    open: Recording,
    /// The first event of the timeline that is not yet due.
    next_event: usize,
    /// The steps of operators that a listing of one key has shown.
    operators: BTreeSet<String>,
    has_match: bool,
    has_inferred: bool,
}

impl Listing<'_> {
    fn cluster_until(&mut self, until_ns: u64) {
        let timeline = &self.timeline;
        for it in timeline.events()[self.next_event..].iter().take_while(|it| it.at_ns <= until_ns)
        {
            self.next_event += 1;
            let is_selected = self.has_times
                && is_during(self.args, it.at_ns)
                && self.args.store.is_none_or(|store| it.store == Some(store))
                && self.words.key.as_ref().is_none_or(|key| cluster::concerns(timeline, it, key));
            // PD can propose and cancel one operator a hundred times a second.
            let mut is_new = || {
                it.kind != explain::timeline::Kind::Operator
                    || self.operators.insert(it.text.clone())
            };
            if is_selected
                && !cluster::is_step_of_nemesis(it)
                && (self.words.key.is_none() || is_new())
            {
                self.has_inferred |= it.inferred;
                cluster::list(it, &mut self.rows);
            }
        }
    }

    fn event(&mut self, event: EventRef<'_>, attempts: &[Attempt]) {
        let (args, completed) = (self.args, self.open.follow(&mut self.timeline, event, attempts));
        if !is_during(args, event.time_ns) || !is_of_client(args, event.process) {
            return;
        }
        let Some((kind, text)) = self.words.event(event) else { return };
        let at = if self.has_times { event.time_ns } else { event.index };
        let time = &if self.has_times { decimal_seconds(at, 6) } else { at.to_string() };
        let row = Row { time, process: "nemesis", kind, text: &text, ..Row::default() };
        let Process::Client(client) = event.process else {
            let names_client = args.client.iter().any(|it| it.number.is_some());
            self.has_match |= args.key.is_none()
                && (args.store.is_none() || !args.client.is_empty())
                && !names_client;
            return self.rows.add(at, row);
        };
        let marks = completed.as_ref().and_then(|it| self.marks.remove(&it.event));
        let marks = marks.unwrap_or_default();
        let mut stores = completed.map_or_default(|it| self.stores(&it, event, &marks));
        if let Some(store) = args.store {
            let Some(at) = stores.iter().position(|it| it.store == store) else { return };
            stores.swap(0, at);
        }
        self.has_match = true;
        self.has_inferred |= stores.iter().any(|it| it.inferred);
        let process = &format!("client {}", number_in_file(client));
        let remark = &words::items(stores.iter().map(cluster::responder)).unwrap_or_default();
        let names_keys = self.words.key.is_none() && keys::has_several(event);
        let mut notes: Vec<_> =
            marks.iter().take(ITEMS_MAX).map(|it| it.note(names_keys)).collect();
        let more = || format!("and {} more", marks.len() - ITEMS_MAX);
        notes.extend((marks.len() > ITEMS_MAX).then(|| Note { kind: "note", text: more() }));
        self.rows.add(at, Row { process, remark, notes: &notes, ..row });
    }

    /// The stores that responded to an operation, those with a wrong response first.
    fn stores(
        &self,
        operation: &explain::timeline::Operation,
        event: EventRef<'_>,
        marks: &[Mark],
    ) -> Vec<Responder> {
        let mut all: Vec<Responder> = Vec::new();
        let mut add = |key: &[u8]| {
            let found = self.timeline.responder(operation, key);
            all.extend(found.filter(|it| all.iter().all(|known| known.store != it.store)));
        };
        if let Some(key) = &self.words.key {
            add(key);
        } else if let WhatRef::Complete(request, _) = event.what {
            marks.iter().filter_map(Mark::key).for_each(&mut add);
            keys::visit(event, &mut add);
            keys::range_start(request).into_iter().for_each(add);
        }
        all
    }
}

fn is_of_client(args: &ReportArgs, process: Process) -> bool {
    match process {
        Process::Client(client) if !args.client.is_empty() => {
            args.client.iter().any(|it| it.number == Some(number_in_file(client)))
        }
        _ => true,
    }
}

fn is_during(args: &ReportArgs, at_ns: u64) -> bool {
    args.during.as_ref().is_none_or(|it| it.contains(&(at_ns / NS_PER_MS)))
}
