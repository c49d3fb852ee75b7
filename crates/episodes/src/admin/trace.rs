//! What a history keeps of an episode: each request, its response, and what the servers then showed.

use super::{
    Family, Step,
    view::{VIEWS, View},
};
use plan::episodes::admin::STEPS_MAX;
use serde::{Deserialize, Serialize};
use std::{collections::BTreeSet, fmt};

/// A server's response to a request.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[expect(missing_docs, reason = "the names of the fields explain them")]
pub struct Reply {
    /// The HTTP status, or 0 without a response.
    pub status: u16,
    #[serde(default, skip_serializing_if = "String::is_empty")]
    pub text: String,
}

/// The record of one episode.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub struct Trace {
    /// The items before the first step.
    pub(super) first: View,
    pub(super) entries: Vec<Entry>,
    /// True if a nemesis injected faults that the entries do not list.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub(super) amid_faults: bool,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub(super) end: Option<End>,
}

#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case", default)]
pub(super) struct Entry {
    pub at_ms: u64,
    pub step: Step,
    /// One for each change.
    pub replies: Vec<Reply>,
    /// The families that were read afterwards, and their items that differ from the last reading.
    pub read: BTreeSet<Family>,
    #[serde(skip_serializing_if = "View::is_empty")]
    pub changed: View,
}

/// Why an episode ended before its last step was checked.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub(super) enum End {
    /// A server exited or did not start again, with this message.
    Crash(String),
    /// A server that runs did not respond, or only with errors.
    Silence(String),
    /// The tester gave up, and blames no server.
    Abandoned(String),
}

impl Reply {
    /// Returns true if the status is 200.
    pub fn is_ok(&self) -> bool {
        self.status == 200
    }

    /// Returns true if the change may yet apply. When a write to etcd times out, PD reports an error
    /// and shows the old value, but its next leader may load the new one.
    pub(super) fn is_unclear(&self) -> bool {
        let words = ["etcd", "deadline exceeded", "context canceled", "redirect"];
        matches!(self.status, 0 | 502..=504) || words.iter().any(|it| self.text.contains(it))
    }

    pub(super) fn shortened(self) -> Self {
        let text = if self.is_ok() { "" } else { self.text.trim() };
        Self { text: format!("{text:.200}"), ..self }
    }
}

impl fmt::Display for Reply {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self.status {
            0 => f.write_str("no response"),
            200 => f.write_str("ok"),
            status => write!(f, "{status} {:?}", self.text),
        }
    }
}

impl Entry {
    pub fn acknowledged(&self) -> impl Iterator<Item = &super::Change> {
        self.step.changes.iter().zip(&self.replies).filter(|it| it.1.is_ok()).map(|it| it.0)
    }
}

impl Trace {
    /// The steps that were executed, in order.
    pub fn steps(&self) -> Vec<Step> {
        self.entries.iter().map(|it| it.step.clone()).collect()
    }

    /// Names the first change and its response, if the servers accepted none.
    pub(super) fn refusal(&self) -> Option<String> {
        let mut sent = self.entries.iter().flat_map(|it| it.step.changes.iter().zip(&it.replies));
        let (change, reply) = sent.next()?;
        (self.end.is_none() && !reply.is_ok() && sent.all(|it| !it.1.is_ok()))
            .then(|| format!("no change was accepted, and that of {} got {reply}", change.item))
    }

    /// Forgets the first values that no check needs, which are most of them.
    pub(super) fn pruned(mut self) -> Self {
        let mut used: BTreeSet<&str> =
            VIEWS.iter().flat_map(|it| [it.setting, it.object]).collect();
        for Entry { step, changed, .. } in &self.entries {
            used.extend(
                step.changes.iter().map(|it| &*it.item).chain(changed.keys().map(|it| &**it)),
            );
        }
        self.first
            .retain(|item, _| used.contains(&**item) || !super::fits("tikv.* pd.* option.*", item));
        self
    }

    /// Rejects what no run records.
    pub(super) fn check(&self) -> Result<(), String> {
        if self.entries.len() > STEPS_MAX {
            return Err(format!("it has more than {STEPS_MAX} steps"));
        }
        self.entries.iter().try_for_each(|it| {
            let is_read = |item: &String| Family::of(item).is_some_and(|of| it.read.contains(&of));
            if it.replies.len() != it.step.changes.len() || !it.changed.keys().all(is_read) {
                return Err("a step does not match its responses".into());
            }
            it.step.check()
        })
    }
}
