//! The selected events in words, before their stores and marks are known.
//!
//! A million operations must fit, so texts and keys share a few allocations.

use super::{
    Selection, keys,
    words::{EventType, Words},
};
use explain::timeline::{Follower, Operation, Timeline};
use histories::{Attempt, EventRef, Process, WhatRef, number_in_file};

/// The rows that are not yet printed.
pub(super) struct Drafts<'a> {
    selection: &'a Selection,
    has_times: bool,
    follower: Follower,
    rows: Vec<StoredRow>,
    texts: String,
    responses: Vec<StoredResponse>,
    keys: Vec<u8>,
    key_lengths: Vec<u32>,
}

struct StoredRow {
    at: u64,
    client: i64,
    is_of_client: bool,
    has_response: bool,
    event_type: EventType,
    text_length: u32,
}

struct StoredResponse {
    operation: Operation,
    key_count: u32,
    has_several_keys: bool,
}

/// One event.
pub(super) struct Draft<'a> {
    /// Its time, or its index in a history without times.
    pub at: u64,
    /// `None` for the nemesis.
    pub client: Option<i64>,
    pub event_type: EventType,
    pub text: &'a str,
    pub response: Option<Response<'a>>,
}

/// The completion of an operation.
pub(super) struct Response<'a> {
    pub operation: &'a Operation,
    pub has_several_keys: bool,
    keys: &'a [u8],
    key_lengths: &'a [u32],
}

impl<'a> Drafts<'a> {
    pub fn new(selection: &'a Selection, has_times: bool) -> Self {
        Self {
            selection,
            has_times,
            follower: Follower::default(),
            rows: Vec::new(),
            texts: String::new(),
            responses: Vec::new(),
            keys: Vec::new(),
            key_lengths: Vec::new(),
        }
    }

    /// Takes the next event.
    pub fn observe(&mut self, event: EventRef<'_>, attempts: &[Attempt]) {
        let selection = self.selection;
        let start = self.texts.len();
        let event_type =
            if selection.has_time(event.time_ns) && selection.has_process(event.process) {
                Words { key: selection.key.as_deref() }.event(event, &mut self.texts)
            } else {
                None
            };
        let completed = self.follower.observe(event, attempts, event_type.is_some());
        let Some(event_type) = event_type else { return };
        let client = match event.process {
            Process::Client(client) => Some(number_in_file(client)),
            Process::Nemesis => None,
        };
        self.rows.push(StoredRow {
            at: if self.has_times { event.time_ns } else { event.index },
            client: client.unwrap_or_default(),
            is_of_client: client.is_some(),
            has_response: completed.is_some(),
            event_type,
            text_length: (self.texts.len() - start) as u32,
        });
        if let Some(operation) = completed {
            let key_count = self.keep_keys(event);
            let has_several_keys = keys::has_several(event);
            self.responses.push(StoredResponse { operation, key_count, has_several_keys });
        }
    }

    /// Keeps the keys by which the stores of a response are found, and returns their number.
    fn keep_keys(&mut self, event: EventRef<'_>) -> u32 {
        let (None, WhatRef::Complete(request, _)) = (&self.selection.key, event.what) else {
            return 0;
        };
        let before = self.key_lengths.len();
        let mut keep = |key: &[u8]| {
            self.keys.extend_from_slice(key);
            self.key_lengths.push(key.len() as u32);
        };
        keys::visit(event, &mut keep);
        keys::range_start(request).into_iter().for_each(keep);
        (self.key_lengths.len() - before) as u32
    }

    /// The memory that the rows take.
    pub fn bytes(&self) -> usize {
        let of_keys = self.keys.len() + size_of_val(&self.key_lengths[..]);
        let of_responses = size_of_val(&self.responses[..]) + self.follower.bytes();
        size_of_val(&self.rows[..]) + self.texts.len() + of_responses + of_keys
    }

    /// Lets a timeline find the stores of the rows that are held now.
    pub fn inform(&mut self, timeline: &mut Timeline) {
        timeline.catch_up(&mut self.follower);
    }

    /// Passes on the rows in the order of the history, and forgets them.
    pub fn drain(&mut self, mut each: impl FnMut(Draft<'_>)) {
        let (mut texts, mut keys) = (&self.texts[..], &self.keys[..]);
        let (mut responses, mut key_lengths) = (self.responses.iter(), &self.key_lengths[..]);
        for row in &self.rows {
            let text;
            (text, texts) = texts.split_at(row.text_length as usize);
            let response = if row.has_response { responses.next() } else { None };
            let response = response.map(|stored| {
                let (own_lengths, own_keys);
                (own_lengths, key_lengths) = key_lengths.split_at(stored.key_count as usize);
                (own_keys, keys) = keys.split_at(own_lengths.iter().sum::<u32>() as usize);
                Response {
                    operation: &stored.operation,
                    has_several_keys: stored.has_several_keys,
                    keys: own_keys,
                    key_lengths: own_lengths,
                }
            });
            let client = row.is_of_client.then_some(row.client);
            each(Draft { at: row.at, client, event_type: row.event_type, text, response });
        }
        self.rows.clear();
        self.texts.clear();
        self.responses.clear();
        self.keys.clear();
        self.key_lengths.clear();
    }
}

impl<'a> Response<'a> {
    /// The keys that it names, and the start of its range. There are none if one key is selected.
    pub fn keys(&self) -> impl Iterator<Item = &'a [u8]> {
        let mut rest = self.keys;
        self.key_lengths.iter().filter_map(move |length| rest.split_off(..*length as usize))
    }
}
