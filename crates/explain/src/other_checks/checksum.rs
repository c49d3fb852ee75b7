//! Explains a failure of TiKV's consistency check, if the replicas agree at the end of the run.
//!
//! A replica crashes if its checksum is not its leader's, which alone does not show who is wrong.
//! But every replica logs its result for the same index, so the logs show whose checksum stands alone.

use super::copies::{Copies, shown};
use crate::{
    Cause, Exit, Explanation,
    causes::{blame, conclusion::dated, missed_writes::suspects_of_copy},
    evidence,
    scene::Scene,
    timeline::{Checksum, Event, Kind, Role, Timeline},
    words::stores,
};
use std::collections::{BTreeMap, BTreeSet};
use text::words::counted;

/// A leader may acknowledge later writes before its logging thread has dated a check.
const LOG_LAG_NS: u64 = 500_000_000;

pub(crate) fn add(scene: &Scene<'_>, to: &mut Explanation, exit: &Exit<'_>) {
    let timeline = scene.case.timeline;
    let crashed_ns = exit.logged_ns(timeline);
    to.headline = format!("{} found diverged replicas", exit.process);
    to.sentence = format!(
        "the checksums of {} and its leader differed; no key can be named, because {}",
        exit.process,
        why_no_key(scene, exit)
    );
    to.region = exit.region();
    to.at_ns = Some(crashed_ns);

    let mut leaders = timeline.leaders(crashed_ns.saturating_sub(1));
    let leader = leaders.find(|it| Some(it.0) == to.region && it.2 == Role::Leader).map(|it| it.1);
    let outlier = exit.store.and_then(|store| Outlier::of(timeline.checksums(), store));
    let is_wrong_by_history = add_wrong_keys(scene, to, exit);
    let blamed = match outlier {
        _ if is_wrong_by_history => {
            exit.store.map(|store| (store, "its copy is wrong by the history".to_owned()))
        }
        Some(Outlier { store, agreeing }) => Some((
            store,
            format!("its checksum differs from the one that {} share", stores(agreeing)),
        )),
        None => None,
    };
    let Some((store, reason)) = blamed else {
        let crashed = exit.store.into_iter().chain(exit.others.iter().copied());
        let suspects: BTreeSet<u64> = crashed.chain(leader).collect();
        let of_store = |store: &u64| unchecked(timeline, *store, to.region, crashed_ns);
        let by_store: Vec<Vec<&Event>> = suspects.iter().map(of_store).collect();
        let mechanisms = by_store.iter().flat_map(|events| suspects_of_copy(events)).collect();
        to.cause = Some(Cause::among(mechanisms, false));
        let events = by_store.concat();
        let leader = leader.map_or_default(|it| format!(", store-{it},"));
        let reason = format!(
            "no third replica's result shows whether the leader{leader} or a follower is wrong"
        );
        blame::point(to, &suspects, &reason);
        return evidence::list(to, None, Vec::new(), events);
    };
    let events = unchecked(timeline, store, to.region, crashed_ns);
    to.since_ns = Some(events.iter().map(|event| event.at_ns).fold(crashed_ns, u64::min));
    to.cause = Some(Cause::among(suspects_of_copy(&events), true));
    let trigger = last_own_rewrite(&events);
    let cause = trigger.map(|event| {
        format!("; it {}, and no check of these keys passed there afterwards", dated(event))
    });
    blame::point(to, &[store].into(), &(reason + &cause.unwrap_or_default()));
    evidence::list(to, trigger, Vec::new(), events);
}

/// Says so if the check that crashed a store singles out another than the known wrong ones.
pub(crate) fn other_outlier(timeline: &Timeline, crashed: u64, wrong: &[u64]) -> Option<String> {
    let Outlier { store, agreeing } = Outlier::of(timeline.checksums(), crashed)?;
    let agreeing = stores(agreeing);
    (!wrong.contains(&store))
        .then(|| format!("in the failed check, {agreeing} agreed, and only store-{store} differed"))
}

/// The last restart or snapshot among one store's events, which are in order of time. Its splits
/// and merges set it apart less, because every replica applies those.
pub(crate) fn last_own_rewrite<'a>(events: &[&'a Event]) -> Option<&'a Event> {
    events.iter().rfind(|it| matches!(it.kind, Kind::Restarted | Kind::SnapshotApplied)).copied()
}

/// Names the keys whose copies, as read before the store caught up, lack a write that preceded the
/// failed check. Returns false if there are none.
fn add_wrong_keys(scene: &Scene<'_>, to: &mut Explanation, exit: &Exit<'_>) -> bool {
    let (case, timeline) = (scene.case, scene.case.timeline);
    let mut checksums = timeline.checksums().iter();
    let failure = checksums.find(|it| Some(it.store) == exit.store && it.mismatch.is_some());
    let Some((failure, comparison)) = failure.zip(case.comparison) else { return false };
    let Some(begun_ns) = failure.begun_ns else { return false };
    let as_of_ns = begun_ns.saturating_sub(LOG_LAG_NS.saturating_add(timeline.uncertainty_ns()));
    let traces: BTreeMap<&[u8], _> = case.traces.iter().map(|it| (it.key, it)).collect();
    // The store may lag further in its other regions.
    let checked = comparison
        .before_catching_up
        .iter()
        .filter(|it| timeline.region_of(&it.key.0, begun_ns) == Some(failure.region));
    let copies = checked
        .filter_map(|it| Some(Copies::of(scene, Some(*traces.get(&it.key.0[..])?), it, as_of_ns)));
    let wrong: Vec<_> = copies.filter(|it| it.wrong == [failure.store]).collect();
    let Some(example) = wrong.first() else { return false };
    let held = shown(&example.difference.replicas[0].1);
    to.sentence = format!(
        "the key held {held} on {} after its crash, although the write below preceded the failed check",
        exit.process
    );
    to.key = Some(example.difference.key.clone());
    to.example = example.last.iter().map(|it| it.0.clone()).collect();
    if let [_, second, ..] = &wrong[..] {
        let keys = counted(wrong.len() - 1, "other key");
        to.also.push(format!("its copy was wrong on {keys}, such as {}", second.difference.key));
    }
    true
}

fn why_no_key(scene: &Scene<'_>, exit: &Exit<'_>) -> String {
    let Some(comparison) = scene.case.comparison else {
        return "the run did not compare the replicas".into();
    };
    match comparison.not_compared.iter().min_by_key(|it| it.store != exit.store) {
        // The run says in a sentence what became of a store that it restarted.
        Some(unread) if unread.store == exit.store && unread.region.is_none() => {
            unread.reason.clone()
        }
        Some(unread) if unread.region.is_none() && unread.store.is_some() => {
            format!("on {}, {}", stores(unread.store), unread.reason)
        }
        Some(unread) => format!("not all replicas could be read ({})", unread.reason),
        None => "the copies that were left at the end agree".into(),
    }
}

/// The only replica whose checksum differs from that of at least two others.
#[derive(Debug, PartialEq, Eq)]
struct Outlier {
    store: u64,
    agreeing: BTreeSet<u64>,
}

impl Outlier {
    /// Takes the first of a store's failed checks that singles a replica out.
    fn of(all: &[Checksum], crashed: u64) -> Option<Self> {
        let mut failures = all.iter().filter(|it| it.store == crashed && it.mismatch.is_some());
        failures.find_map(|failure| {
            let results =
                all.iter().filter(|it| (it.region, it.index) == (failure.region, failure.index));
            let stores = |is_wanted: &dyn Fn(&Checksum) -> bool| -> BTreeSet<u64> {
                results.clone().filter(|it| is_wanted(it)).map(|it| it.store).collect()
            };
            let failed = stores(&|it| it.mismatch.is_some());
            let passed = stores(&|it| !failed.contains(&it.store));
            let alike = stores(&|it| it.mismatch == failure.mismatch);
            let (store, agreeing) = match (failed.len(), passed.len()) {
                (1, 2..) => (crashed, passed),
                // Only the leader had the leader's checksum.
                (2.., 1) if alike == failed => (*passed.first()?, failed),
                _ => return None,
            };
            Some(Self { store, agreeing })
        })
    }
}

/// What a store went through before a time, back to the last check of a region's keys that it
/// passed. The keys are followed through splits and merges.
fn unchecked(timeline: &Timeline, store: u64, region: Option<u64>, until_ns: u64) -> Vec<&Event> {
    // A leader agrees with its own checksum, so its pass proves nothing if a follower disagreed.
    let is_disputed = |pass: &Checksum| {
        let mut failures = timeline.checksums().iter().filter(|other| other.mismatch.is_some());
        failures.any(|failure| (failure.region, failure.index) == (pass.region, pass.index))
    };
    let has_passed = |region: u64, since_ns: u64, until_ns: u64| {
        timeline.checksums().iter().any(|it| {
            (it.store, it.region) == (store, region)
                && it.mismatch.is_none()
                && (since_ns..until_ns).contains(&it.at_ns)
                && !is_disputed(it)
        })
    };
    // Each region that held some of the keys, and until when it did.
    let mut holders = Vec::from_iter(region.map(|region| (region, until_ns)));
    let mut events = Vec::new();
    let own = timeline.events().iter().filter(|it| it.store == Some(store));
    for event in own.filter(|it| (1..until_ns).contains(&it.at_ns)).rev() {
        let is_held = |holders: &[(u64, u64)]| {
            event.region.is_none_or(|region| holders.iter().any(|it| it.0 == region))
        };
        if !is_held(&holders) {
            continue;
        }
        holders.retain(|(region, held_ns)| !has_passed(*region, event.at_ns, *held_ns));
        if holders.is_empty() && region.is_some() {
            break;
        }
        if is_held(&holders) && event.kind != Kind::Crashed {
            events.push(event);
            if matches!(event.kind, Kind::Split | Kind::Merged) {
                holders.extend(event.other.map(|earlier| (earlier, event.at_ns)));
            }
        }
    }
    events.reverse();
    events
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Stores 1, 2 and so on have passed (`=`), failed with a checksum, or logged nothing (`-`).
    fn outlier(results: &str, crashed: u64) -> Option<u64> {
        let logged = (1..).zip(results.chars()).filter(|it| it.1 != '-');
        let checksum = |(store, result): (u64, char)| Checksum {
            at_ns: 1,
            store,
            region: 7,
            index: 9,
            begun_ns: None,
            mismatch: (result != '=').then(|| result.to_string()),
        };
        let other_index = Checksum { index: 5, ..checksum((8, '=')) };
        let all: Vec<_> = logged.map(checksum).chain([other_index]).collect();
        Outlier::of(&all, crashed).map(|it| it.store)
    }

    #[test]
    fn a_checksum_stands_alone_only_against_two_that_agree() {
        assert_eq!(outlier("==a", 3), Some(3));
        assert_eq!(outlier("=aa", 3), Some(1), "the followers agree with each other");
        assert_eq!(outlier("=-a", 3), None, "the other follower logged nothing");
        assert_eq!(outlier("=ab", 3), None, "all three differ");
        assert_eq!(outlier("===aa", 4), None, "two against three");
        assert_eq!(outlier("===", 3), None);
    }
}
