//! Completes drafts with their stores and marks, and prints them among the cluster's events.

use super::{
    Selection, cluster,
    drafts::{Draft, Drafts, Response},
    evidence::{Evidence, Mark, Marks},
    row::{Note, Row, Rows},
    words::{ITEMS_MAX, write_items, write_seconds},
};
use core::fmt::NumBuffer;
use explain::timeline::{Kind, Responder, Timeline};
use std::collections::BTreeSet;
use text::words::decimal_seconds;

pub(super) struct Printer<'a> {
    selection: &'a Selection,
    has_times: bool,
    timeline: Timeline,
    marks: Marks,
    gaps: Vec<String>,
    rows: Rows,
    /// The first event of the timeline that is not yet due.
    next_event: usize,
    /// The steps of operators that a listing of one key has shown.
    operators: BTreeSet<String>,
    has_match: bool,
    has_inferred: bool,
    current: Cells,
}

/// The parts of the current row, whose memory the next one reuses.
#[derive(Default)]
struct Cells {
    time: String,
    process: String,
    remark: String,
    stores: Vec<Responder>,
}

impl<'a> Printer<'a> {
    /// Begins with the state of the cluster.
    pub fn begin(selection: &'a Selection, has_times: bool, evidence: Evidence) -> Self {
        let Evidence { timeline, marks, gaps } = evidence;
        let mut rows = Rows::new();
        if has_times {
            let from_ns = selection.start_ns();
            for text in &cluster::state(&timeline, selection.key.as_deref(), from_ns) {
                let time = &decimal_seconds(from_ns, 6);
                rows.add(
                    0,
                    Row { time, process: "cluster", kind: "state", text, ..Row::default() },
                );
            }
        }
        Self {
            selection,
            has_times,
            // The state at the start sums up the cluster's setup.
            next_event: timeline.events().partition_point(|it| it.at_ns == 0),
            timeline: timeline.without_operations(),
            marks,
            gaps,
            rows,
            operators: BTreeSet::new(),
            has_match: false,
            has_inferred: false,
            current: Cells::default(),
        }
    }

    /// Prints the drafts so far.
    pub fn print(&mut self, drafts: &mut Drafts<'_>) {
        drafts.inform(&mut self.timeline);
        drafts.drain(|draft| {
            self.cluster_until(draft.at);
            self.event(&draft);
        });
    }

    /// Prints the rest, and the notes. `is_whole` is false if the history ended at a malformed line.
    pub fn finish(mut self, is_whole: bool) {
        if is_whole {
            self.cluster_until(u64::MAX);
        }
        self.rows.flush();
        if self.has_inferred {
            text::note("a ? marks a store or an event that was inferred, not recorded");
        }
        self.gaps.into_iter().for_each(text::note);
        if is_whole && !self.has_match {
            text::note("no operation matches");
        }
    }

    fn cluster_until(&mut self, until_ns: u64) {
        let (timeline, selection) = (&self.timeline, self.selection);
        for it in timeline.events()[self.next_event..].iter().take_while(|it| it.at_ns <= until_ns)
        {
            self.next_event += 1;
            let is_selected = self.has_times
                && selection.has_time(it.at_ns)
                && selection.store.is_none_or(|store| it.store == Some(store))
                && selection.key.as_ref().is_none_or(|key| cluster::concerns(timeline, it, key));
            // PD can propose and cancel one operator a hundred times a second.
            let mut is_new = || it.kind != Kind::Operator || self.operators.insert(it.text.clone());
            if is_selected
                && !cluster::is_step_of_nemesis(it)
                && (selection.key.is_none() || is_new())
            {
                self.has_inferred |= it.inferred;
                cluster::list(it, &mut self.rows);
            }
        }
    }

    fn event(&mut self, draft: &Draft<'_>) {
        let marks = draft.response.as_ref().and_then(|it| self.marks.remove(&it.operation.event));
        let marks = marks.unwrap_or_default();
        self.find_stores(draft.response.as_ref(), &marks);
        let Cells { time, process, remark, stores } = &mut self.current;
        if let (Some(store), Some(_)) = (self.selection.store, draft.client) {
            let Some(at) = stores.iter().position(|it| it.store == store) else { return };
            stores.swap(0, at);
        }
        self.has_match |= draft.client.is_some() || self.selection.asks_for_faults();
        self.has_inferred |= stores.iter().any(|it| it.inferred);

        time.clear();
        if self.has_times {
            write_seconds(time, draft.at);
        } else {
            time.push_str(draft.at.format_into(&mut NumBuffer::new()));
        }
        process.clear();
        match draft.client {
            Some(client) => process.extend(["client ", client.format_into(&mut NumBuffer::new())]),
            None => process.push_str("nemesis"),
        }
        remark.clear();
        write_items(remark, stores.iter(), cluster::write_responder);
        let names_keys = self.selection.key.is_none()
            && draft.response.as_ref().is_some_and(|it| it.has_several_keys);
        let notes = &notes(&marks, names_keys);
        let (kind, text) = (draft.event_type.name(), draft.text);
        self.rows.add(draft.at, Row { time, process, kind, text, remark, notes });
    }

    /// Finds the stores that responded to an operation, those with a wrong response first.
    fn find_stores(&mut self, response: Option<&Response<'_>>, marks: &[Mark]) {
        let stores = &mut self.current.stores;
        stores.clear();
        let Some(response) = response.filter(|_| self.timeline.locates_operations()) else {
            return;
        };
        let mut add = |key: &[u8]| {
            if let Some(found) = self.timeline.responder(response.operation, key)
                && stores.iter().all(|known| known.store != found.store)
            {
                stores.push(found);
            }
        };
        match &self.selection.key {
            Some(key) => add(key),
            None => marks.iter().filter_map(Mark::key).chain(response.keys()).for_each(add),
        }
    }
}

fn notes(marks: &[Mark], names_keys: bool) -> Vec<Note> {
    let mut notes = Vec::new();
    for mark in marks.iter().take(ITEMS_MAX) {
        notes.push(mark.note(names_keys));
    }
    if marks.len() > ITEMS_MAX {
        notes.push(Note { kind: "note", text: format!("and {} more", marks.len() - ITEMS_MAX) });
    }
    notes
}
