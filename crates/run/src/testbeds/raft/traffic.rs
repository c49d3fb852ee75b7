//! The state behind the proxy: each range's filters and recent messages, and the checks of all.

use crate::testbeds::raft::{
    coverage::Coverage,
    invariants::{Invariants, Violation},
    message::{Message, Tags},
};
use parking_lot::Mutex;
use plan::episodes::raft::{FilterAction, MessageFilter, MessageTag, Role};
use std::{
    collections::{BTreeMap, HashMap, VecDeque},
    time::{Duration, Instant},
};
use tokio::sync::watch;

/// A filter loses the messages that it would keep beyond this number.
const KEPT_MAX: usize = 512;
/// The number of notable messages of a range that a finding shows.
const RECENT_MAX: usize = 16;
/// TiKV's transport never sends these twice, and Raft does not promise to tolerate that.
const NEVER_REPLAYED: [MessageTag; 3] =
    [MessageTag::Snapshot, MessageTag::ReadIndex, MessageTag::ReadIndexResponse];

/// Sends a kept message on.
pub(crate) type Delivery = Box<dyn FnOnce() + Send>;

/// The main region of an episode, and the stores that have its roles.
#[derive(Debug, Clone, Default)]
pub struct Cast {
    /// The main region.
    pub region: u64,
    /// The leader's store, the other replicas' stores, and then the remaining stores.
    stores: Vec<u64>,
}

impl Cast {
    /// `stores` begins with the leader's, continues with the followers', and ends with a spare one.
    pub fn new(region: u64, stores: Vec<u64>) -> Self {
        Self { region, stores }
    }

    /// The store that has a role.
    pub fn store(&self, role: Role) -> u64 {
        let store =
            if role == Role::Spare { self.stores.last() } else { self.stores.get(role as usize) };
        store.copied().unwrap_or_default()
    }
}

/// All Raft messages of a cluster.
pub struct Traffic {
    state: Mutex<State>,
    /// For each range, the tags seen since [`Self::forget_tags`].
    tags: Vec<watch::Sender<Tags>>,
}

#[derive(Default)]
struct State {
    range_of: HashMap<u64, usize>,
    ranges: Vec<Range>,
    invariants: Invariants,
    violations: Vec<Violation>,
    coverage: Coverage,
    /// The store of each peer, by region and peer id, and the time of its last message.
    senders: HashMap<(u64, u64), (u64, Instant)>,
    /// The last term in which each region had a leader.
    terms: HashMap<u64, u64>,
    counts: BTreeMap<&'static str, u64>,
}

#[derive(Default)]
struct Range {
    filters: Vec<Filter>,
    new_coverage: u32,
    recent: VecDeque<String>,
}

struct Filter {
    rule: MessageFilter,
    cast: Cast,
    has_matched: bool,
    kept: Vec<Delivery>,
}

impl Traffic {
    /// The traffic of a cluster with so many ranges.
    pub fn new(ranges: usize) -> Self {
        let state =
            State { ranges: (0..ranges).map(|_| Range::default()).collect(), ..State::default() };
        Self {
            state: Mutex::new(state),
            tags: (0..ranges).map(|_| watch::Sender::default()).collect(),
        }
    }

    /// Notes that a region is part of a range.
    pub fn assign(&self, region: u64, range: usize) {
        self.state.lock().range_of.insert(region, range);
    }

    /// The range that a region is or was part of.
    pub fn range_of(&self, region: u64) -> Option<usize> {
        self.state.lock().range_of.get(&region).copied()
    }

    /// Adds a filter to a range.
    pub fn filter(&self, range: usize, rule: MessageFilter, cast: Cast) {
        self.state.lock().ranges[range].filters.push(Filter {
            rule,
            cast,
            has_matched: false,
            kept: Vec::new(),
        });
    }

    /// Removes a range's filters, and delivers what they kept.
    pub fn heal(&self, range: usize) {
        let filters = std::mem::take(&mut self.state.lock().ranges[range].filters);
        for Filter { rule, mut kept, .. } in filters {
            if rule.action == FilterAction::Reorder {
                kept.reverse();
            }
            for deliver in kept {
                deliver();
            }
        }
    }

    /// Begins a new period for [`Self::await_tag`].
    pub fn forget_tags(&self, range: usize) {
        self.tags[range].send_replace(Tags::default());
    }

    /// Waits until the range has had such a message since [`Self::forget_tags`].
    pub async fn await_tag(&self, range: usize, tag: MessageTag) {
        let _ = self.tags[range].subscribe().wait_for(|seen| seen.has_any(&[tag])).await;
    }

    /// Takes the number of new sequences that the range has reached.
    pub fn take_new_coverage(&self, range: usize) -> u32 {
        std::mem::take(&mut self.state.lock().ranges[range].new_coverage)
    }

    /// The range's last messages that were not routine, in words.
    pub fn recent(&self, range: usize) -> Vec<String> {
        self.state.lock().ranges[range].recent.iter().cloned().collect()
    }

    /// Takes the violations of Raft's invariants.
    pub fn take_violations(&self) -> Vec<Violation> {
        std::mem::take(&mut self.state.lock().violations)
    }

    /// The region, id and store of the peers that sent a message within this time.
    pub fn senders(&self, within: Duration) -> Vec<(u64, u64, u64)> {
        let state = self.state.lock();
        let recent = state.senders.iter().filter(|(_, (_, at))| at.elapsed() <= within);
        recent.map(|((region, peer), (store, _))| (*region, *peer, *store)).collect()
    }

    /// Adds one to a count of [`Self::counts`].
    pub fn count(&self, name: &'static str) {
        self.state.lock().count(name);
    }

    /// What was seen and done, by name.
    pub fn counts(&self) -> BTreeMap<&'static str, u64> {
        let state = self.state.lock();
        let mut counts = state.counts.clone();
        counts.insert("sequences", state.coverage.len() as u64);
        counts
    }

    /// Checks a message, and returns true if it passes now. A filter may keep it for later.
    pub(crate) fn pass(&self, message: &Message, later: impl FnOnce() -> Delivery) -> bool {
        let state = &mut *self.state.lock();
        state.observe(message);
        let Some(number) = state.range_of.get(&message.region).copied() else { return true };
        for region in &message.new_regions {
            state.range_of.entry(*region).or_insert(number);
        }
        let tags = Tags::of(&message.tags);
        self.tags[number]
            .send_if_modified(|seen| std::mem::replace(seen, seen.with(tags)) != *seen);
        let range = &mut state.ranges[number];
        let mut action = None;
        if let Some(filter) = range.filters.iter_mut().find(|it| it.matches(message, tags)) {
            action = Some(filter.rule.action);
            if filter.rule.action != FilterAction::Drop && filter.kept.len() < KEPT_MAX {
                filter.kept.push(later());
            }
            if !std::mem::replace(&mut filter.has_matched, true) {
                *state.counts.entry("filters").or_default() += 1;
            }
        }
        for filter in &mut range.filters {
            filter.rule.after.take_if(|tag| tags.has_any(&[*tag]));
        }
        range.new_coverage += u32::from(state.coverage.observe(message, action.is_some()));
        if !message.is_routine() {
            let fate = action.map_or_default(|it| format!(" ({it:?})").to_lowercase());
            let line = format!("{message}{fate}");
            if !range.recent.contains(&line) {
                range.recent.drain(..range.recent.len().saturating_sub(RECENT_MAX - 1));
                range.recent.push_back(line);
            }
        }
        matches!(action, None | Some(FilterAction::Replay))
    }
}

impl State {
    fn count(&mut self, name: &'static str) {
        *self.counts.entry(name).or_default() += 1;
    }

    fn observe(&mut self, message: &Message) {
        let Message { region, from, raft, tags, .. } = message;
        self.count("messages");
        self.violations.extend(self.invariants.observe(message));
        // A store sends tombstone messages and some others in the name of a peer that is gone.
        if matches!(tags[0], MessageTag::Vote | MessageTag::Heartbeat) {
            self.senders.insert((*region, from.id), (from.store, Instant::now()));
        }
        match tags[0] {
            MessageTag::Snapshot => self.count("snapshots"),
            MessageTag::Append => {
                let term = self.terms.entry(*region).or_insert(raft.term);
                if raft.term > *term {
                    *term = raft.term;
                    self.count("elections");
                }
            }
            _ => {}
        }
    }
}

impl Filter {
    fn matches(&self, message: &Message, tags: Tags) -> bool {
        let Self { rule, cast, .. } = self;
        let is = |role: Option<Role>, store| role.is_none_or(|role| cast.store(role) == store);
        let goes = |from, to| is(rule.from, from) && is(rule.to, to);
        let (from, to) = (message.from.store, message.to.store);
        rule.after.is_none()
            && (rule.messages.is_empty() || tags.has_any(&rule.messages))
            && (goes(from, to) || rule.both_ways && goes(to, from))
            && rule.main_region.is_none_or(|is_main| is_main == (message.region == cast.region))
            && !(rule.action == FilterAction::Replay && tags.has_any(&NEVER_REPLAYED))
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::testbeds::raft::message::Peer;
    use std::sync::mpsc;

    /// Sends numbered messages from store 1 through one filter. Returns those that passed at once,
    /// and those that healing delivered.
    fn filtered(rule: MessageFilter, messages: &[(u64, u64, MessageTag)]) -> [Vec<usize>; 2] {
        let (traffic, (sender, delivered)) = (Traffic::new(1), mpsc::channel());
        traffic.assign(9, 0);
        traffic.filter(0, rule, Cast::new(9, vec![1, 2, 3, 4]));
        let is_passed_on = |number: &usize| {
            let ((region, to, tag), number, sender) = (messages[*number], *number, sender.clone());
            let [from, to] = [1, to].map(|id| Peer { id, store: id, is_learner: false });
            let message = Message { region, from, to, tags: vec![tag], ..Message::default() };
            traffic.pass(&message, || Box::new(move || sender.send(number).expect("received")))
        };
        let passed = (0..messages.len()).filter(is_passed_on).collect();
        traffic.heal(0);
        [passed, delivered.try_iter().collect()]
    }

    #[test]
    fn a_filter_takes_only_its_range_receiver_and_messages_after_its_trigger() {
        use MessageTag::{Append, Snapshot};
        let messages = [
            (9, 2, Append),
            (9, 2, Snapshot),
            (9, 2, Append),
            (9, 3, Append),
            (8, 2, Append),
            (9, 2, Snapshot),
        ];
        for (action, passed, delivered) in [
            (FilterAction::Drop, &[0, 1, 3, 4][..], &[][..]),
            (FilterAction::Hold, &[0, 1, 3, 4], &[2, 5]),
            (FilterAction::Reorder, &[0, 1, 3, 4], &[5, 2]),
            (FilterAction::Replay, &[0, 1, 2, 3, 4, 5], &[2]),
        ] {
            let mut rule = MessageFilter::default();
            (rule.action, rule.to, rule.after) = (action, Some(Role::Follower), Some(Snapshot));
            assert_eq!(filtered(rule, &messages), [passed, delivered], "{action:?}");
        }
    }
}
