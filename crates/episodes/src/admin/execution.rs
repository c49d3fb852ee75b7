//! Executes the steps of one episode, and reads the servers' pages after each.

use super::{
    Change, Family, Fault, Reply, Server, Step,
    bed::Bed,
    listing::{Listing, NotReady},
    model::Model,
    trace::{End, Entry, Trace},
    values::{is_moderate, is_negative},
    view::{FORGOTTEN, View},
};
use crate::Trouble;
use serde_json::Value;
use std::{collections::BTreeSet, time::Duration};

pub(super) const BOTH: &[Server] = &[Server::Pd, Server::Store];
/// The time in which a server must serve again after a fault.
pub const READY_WITHIN: Duration = Duration::from_secs(40);
/// A new leader of PD loads its state piece by piece. So after a fault, and before a violation
/// counts, the pages must stay the same for this long.
const STABLE_FOR: Duration = Duration::from_millis(400);
/// PD's schedulers use a setting only when they next run, and a new leader starts them every second.
const USED_WITHIN: Duration = Duration::from_secs(5);

pub(super) struct Execution<'a> {
    bed: &'a mut dyn Bed,
    pub first: Listing,
    pub model: Model,
    pub trace: Trace,
    pub untested: BTreeSet<String>,
    /// True if PD has accepted a negative value, and has not had the time to use it.
    has_unused_value: bool,
}

impl From<Trouble> for End {
    fn from(trouble: Trouble) -> Self {
        match trouble {
            Trouble::Crash(message) => Self::Crash(message),
            other => Self::Abandoned(other.to_string()),
        }
    }
}

impl<'a> Execution<'a> {
    pub fn begin(bed: &'a mut dyn Bed) -> Result<Self, Trouble> {
        bed.renew()?;
        let first = settled(bed, BOTH, READY_WITHIN, |_| false).map_err(
            |(End::Crash(why) | End::Silence(why) | End::Abandoned(why))| {
                Trouble::Other(format!("a new cluster cannot be read: {why}"))
            },
        )?;
        let trace = Trace { first: first.items.clone(), ..Trace::default() };
        let (model, untested) = (Model::of(&trace), first.untested.clone());
        Ok(Self { bed, first, model, trace, untested, has_unused_value: false })
    }

    pub fn elapsed(&self) -> Duration {
        self.bed.now()
    }

    /// Returns false once the episode cannot go on.
    pub fn take(&mut self, step: Step) -> bool {
        if self.trace.end.is_none() {
            self.trace.end = self.perform(step).err();
        }
        self.trace.end.is_none()
    }

    pub fn finish(mut self) -> Trace {
        if self.trace.entries.last().is_some_and(|it| it.read.is_empty()) {
            self.take(Step::default());
        }
        if !matches!(self.trace.end, Some(End::Crash(_)))
            && let Err(exit) = self.await_use().and_then(|()| self.bed.check_exits(true))
        {
            self.trace.end = Some(exit.into());
        }
        self.trace.pruned()
    }

    fn perform(&mut self, step: Step) -> Result<(), End> {
        let request = |it: &Change| {
            let why = format!("this cluster lacks {}, or {} does not suit it", it.item, it.value);
            self.first.request(it).filter(|_| self.is_safe(it)).ok_or(End::Abandoned(why))
        };
        let requests = step.changes.iter().map(request).collect::<Result<Vec<_>, _>>()?;
        if let Some(store) = step.changes.iter().find_map(forgotten_store) {
            self.await_tombstone(store)?;
        }
        if step.fault.is_some() {
            self.await_use()?;
        }
        self.bed.check_exits(step.fault == Some(Fault::RestartStore))?;
        let began = self.bed.now();
        let (replies, injected) = self.bed.perform(&requests, step.fault);
        for (request, reply) in requests.iter().zip(&replies) {
            let is_unknown = reply.status == 405 || reply.text.starts_with("404 page not found");
            // The routes of a scheduler go with it, which another client may just have removed.
            let is_unknown = is_unknown && !step.is_race();
            self.untested.extend(is_unknown.then(|| request.name()));
        }
        let servers: &[Server] = match &requests[..] {
            // A store rejects most settings. Its next listing shows any effect of these too.
            [only]
                if step.fault.is_none()
                    && only.server == Server::Store
                    && replies[0].status >= 400 =>
            {
                &[]
            }
            [only] if step.fault.is_none() => &[only.server],
            _ => BOTH,
        };
        let replies = replies.into_iter().map(Reply::shortened).collect();
        let mut entry =
            Entry { at_ms: began.as_millis() as u64, step, replies, ..Entry::default() };
        self.has_unused_value |= entry.acknowledged().any(|it| is_negative(&it.value));
        let is_expected = |listing: &Listing| {
            if listing.read.is_empty() {
                return true;
            }
            entry.note(listing, &self.model.shown);
            let mut model = self.model.clone();
            model.observe(&entry);
            entry.step.fault.is_none() && model.violations.len() == self.model.violations.len()
        };
        let listing = match injected.map_err(End::from) {
            Ok(()) => settled(self.bed, servers, READY_WITHIN, is_expected),
            // A fault also seems to fail if the servers do not come back from it.
            Err(End::Abandoned(why)) => {
                let left = (began + READY_WITHIN).saturating_sub(self.bed.now());
                Err(match settled(self.bed, servers, left, |_| true) {
                    Ok(_) | Err(End::Abandoned(_)) => End::Abandoned(why),
                    Err(End::Silence(_)) => End::Silence(why),
                    Err(crash) => crash,
                })
            }
            Err(crash) => Err(crash),
        };
        if listing.is_err() {
            entry.note(&Listing::default(), &View::new());
        }
        self.model.observe(&entry);
        self.trace.entries.push(entry);
        self.untested.extend(listing?.untested);
        Ok(())
    }

    /// Lets a crash that a negative value causes happen before the next fault, or the end.
    fn await_use(&mut self) -> Result<(), Trouble> {
        let deadline = self.bed.now() + USED_WITHIN;
        while self.has_unused_value && self.bed.now() < deadline {
            self.bed.servers().sleep(STABLE_FOR);
            self.bed.check_exits(false)?;
        }
        self.has_unused_value = false;
        Ok(())
    }

    /// PD acknowledges the request to forget a store even if that store is no tombstone yet.
    fn await_tombstone(&mut self, store: usize) -> Result<(), End> {
        let deadline = self.bed.now() + READY_WITHIN;
        while self.model.value(&format!("state.{store}")).is_string() && self.bed.now() < deadline {
            if !settled(self.bed, &[Server::Pd], READY_WITHIN, |_| true)?.ids.contains_key(&store) {
                return Ok(());
            }
            self.bed.servers().sleep(STABLE_FOR);
        }
        Err(End::Abandoned(format!("store {store} did not become a tombstone")))
    }

    pub fn is_safe(&self, Change { item, value }: &Change) -> bool {
        let listed = self.first.items.get(item);
        match Family::of(item) {
            // TiKV may cast a negative number to a huge count of threads or bytes.
            Some(Family::Tikv) if is_negative(value) => listed == Some(value),
            Some(Family::Pd | Family::Tikv) => listed.is_some_and(|it| is_moderate(value, it)),
            // The first listing lacks the options of a scheduler that the episode adds.
            Some(Family::Option) => is_moderate(value, listed.unwrap_or(&Value::Null)),
            // The count of the default rule becomes `max-replicas`.
            Some(Family::Rule) => is_moderate(&value["count"], &Value::Null),
            _ => true,
        }
    }
}

impl Entry {
    /// Records how a listing differs from the earlier ones.
    pub fn note(&mut self, Listing { items, read, .. }: &Listing, shown: &View) {
        let has_store = read.contains(&Family::Tikv);
        // Most items are the store's, and telling the family of each would take too long.
        let may_be_read = |it: &&String| has_store || Server::of(it) == Server::Pd;
        let value = |view: &View, item: &str| view.get(item).cloned().unwrap_or(Value::Null);
        let gone = shown.keys().filter(may_be_read).filter(|it| !items.contains_key(*it));
        let differing = items.iter().filter(|it| shown.get(it.0) != Some(it.1)).map(|it| it.0);
        self.changed = (differing.chain(gone))
            .filter(|it| Family::of(it).is_some_and(|family| read.contains(&family)))
            .filter(|it| value(items, it) != value(shown, it))
            .map(|it| (it.clone(), value(items, it)))
            .collect();
        self.read.clone_from(read);
    }
}

/// The number of the store that this change has PD forget.
pub(super) fn forgotten_store(Change { item, value }: &Change) -> Option<usize> {
    item.strip_prefix("state.").filter(|_| value == FORGOTTEN)?.parse().ok()
}

/// Reads the pages until they are as expected, or stay the same.
fn settled(
    bed: &mut dyn Bed,
    servers: &[Server],
    within: Duration,
    mut is_expected: impl FnMut(&Listing) -> bool,
) -> Result<Listing, End> {
    let (deadline, mut last) = (bed.now() + within, None);
    loop {
        let is_late = bed.now() > deadline;
        last = match Listing::read(bed.servers(), servers) {
            Ok(it) if is_expected(&it) || last.as_ref() == Some(&it) => return Ok(it),
            Err(NotReady { why, is_outage: true }) if is_late => return Err(End::Silence(why)),
            Err(NotReady { why, .. }) if is_late => return Err(End::Abandoned(why)),
            Ok(_) if is_late => return Err(End::Abandoned("the pages keep changing".into())),
            listing => listing.ok(),
        };
        bed.check_exits(false)?;
        bed.servers().sleep(STABLE_FOR);
    }
}
