//! Looks for the server behind a breach: PD for a timestamp, and otherwise a store.

use super::{
    layer,
    rules::{Breach, Rule},
    versions::Versions,
};
use crate::{
    Evidence, Explanation, Happening, Trouble,
    case::transaction_log::Txn,
    causes::{blame, conclusion::dated, contrast::Tally},
    evidence,
    scene::{Request, SECOND_NS, Scene, Sighting, spread},
    spans::{self, BEFORE_NS},
    timeline::{Event, Kind, Responder, Role},
    words::length,
};
use std::collections::BTreeSet;
use text::words::listed;

/// The numbers of breaches and of correct transactions that are compared.
const WRONG_MAX: usize = 1_000;
const CORRECT_MAX: usize = 400;
/// An election this shortly before the transactions is worth naming.
const FAILOVER_NS: u64 = 2 * SECOND_NS;

pub(super) fn add(
    scene: &Scene<'_>,
    versions: &Versions<'_>,
    to: &mut Explanation,
    example: Option<&Breach>,
    all: &[Breach],
) {
    let Some(example) = example else {
        let has_timestamps = versions.log.all.iter().any(|it| it.start_ts.is_some());
        let why = if has_timestamps {
            "the timestamps do not show which rule was broken"
        } else {
            "the history has no timestamps to show which rule was broken"
        };
        return nowhere(scene, to, why);
    };
    let [own, other] = [example.wrong, example.other].map(|it| &versions.log.all[it]);
    let end_ns = own.acknowledged_ns.unwrap_or(own.invoke_ns);
    let is_earlier = |it: &Breach| {
        it.rule == Rule::TimestampsWentBack && versions.log.all[it.wrong].invoke_ns < end_ns
    };
    let went_back = |it: &Trouble<'_>| matches!(it.evidence, Evidence::Timestamps { correct_ns, .. } if correct_ns < end_ns);
    let doubts_pd = all.iter().any(is_earlier) || scene.case.troubles.iter().any(went_back);
    let is_of_pd = match example.rule {
        Rule::CommitBeforeStart | Rule::CommitBelowRead => versions.log.is_two_phase,
        rule => rule == Rule::TimestampsWentBack,
    };
    if is_of_pd {
        spans::blame_pd(scene, to, other.invoke_ns.min(own.invoke_ns)..=end_ns);
    } else if example.rule.is_of_timestamps() {
        nowhere(scene, to, "PD or a store may have chosen the wrong timestamp");
    } else if doubts_pd {
        nowhere(
            scene,
            to,
            "PD's timestamps also went back, which can cause this on correct stores",
        );
    } else {
        of_stores(scene, versions, to, example, all);
    }
}

/// Lists the events during the example, and blames nothing.
fn nowhere(scene: &Scene<'_>, to: &mut Explanation, why: &str) {
    let times = || to.example.iter().flat_map(|it| [Some(it.invoke_ns), it.finish_ns]).flatten();
    if let Some((from_ns, to_ns)) = times().min().zip(times().max()) {
        to.region = to.key.as_ref().and_then(|it| scene.case.timeline.region_of(&it.0, to_ns));
        spans::before(scene, to, None, from_ns..=to_ns);
    }
    to.conclusion = format!("{}: {why}", blame::NOWHERE);
}

fn of_stores(
    scene: &Scene<'_>,
    versions: &Versions<'_>,
    to: &mut Explanation,
    example: &Breach,
    all: &[Breach],
) {
    let Some(own) = sighting(scene, versions, example) else { return };
    let mut alike: Vec<&Breach> = all.iter().filter(|it| it.rule == example.rule).collect();
    alike.dedup_by_key(|it| it.wrong);
    let wrong = spread(&alike, WRONG_MAX).filter_map(|it| sighting(scene, versions, it));
    let wrong = Tally::of(scene, wrong).among(alike.len());
    let correct = correct(versions, example.rule, all);
    let correct = Tally::of(scene, correct.iter().filter_map(|it| sighting(scene, versions, it)));
    let comparison = evidence::Comparison {
        differences: &wrong.against(&correct),
        wrong: &wrong,
        correct: &correct,
        nouns: match example.rule {
            rule if rule.is_of_commit() => ["wrong commit", "conflicting write"],
            _ => ["wrong read", "conflicting write"],
        },
        is_of_commit: example.rule.is_of_commit(),
        is_loss: false,
    };
    let mut without_remark = evidence::add(scene, to, &own, &comparison);
    if example.rule == Rule::CommitBelowRead
        && let Some(read) = request(scene, own.key, example.other, Some(example))
    {
        note_succession(to, &read);
    }

    // A store is at fault if it has broken the rule even once with no other store involved.
    let is_alone = |it: &&Breach| parties(scene, versions, it).into_iter().eq(to.store);
    let is_decided = to.trigger().is_some()
        && !matches!(example.rule, Rule::ReadOrCommit | Rule::CommitBelowRead);
    if to.store.is_none() || !is_decided && !spread(&alike, WRONG_MAX).any(is_alone) {
        let mut stores: BTreeSet<u64> = to.suspects.iter().copied().chain(to.store).collect();
        let named = stores.len();
        stores.extend(parties(scene, versions, example));
        if named > 0 && stores.len() > named {
            (to.store, to.suspects) = (None, stores.iter().copied().collect());
            to.conclusion = format!(
                "the evidence points to {}: each served a part of these transactions that can cause this",
                blame::either(stores)
            );
            without_remark = None;
            to.events.iter_mut().for_each(|it| it.is_trigger = false);
        }
    }
    if to.trigger().is_none() {
        add_failover(scene, to, &own, without_remark.as_deref());
    }
    to.component = layer::component(scene, versions, to, example, [&wrong, &correct]);
}

/// Locks and commits outlive a leader, so a failure may need a failover that preceded its own
/// transactions. One run cannot show that, so the events are listed and none is the trigger.
fn add_failover(
    scene: &Scene<'_>,
    to: &mut Explanation,
    own: &Sighting<'_>,
    without_remark: Option<&str>,
) {
    let begun_ns = own.write.iter().map(|it| it.invoke_ns).fold(own.read.invoke_ns, u64::min);
    let span = begun_ns.saturating_sub(FAILOVER_NS)..=own.read.end_ns;
    let elections =
        evidence::during(scene, span, |it| it.kind == Kind::Elected && scene.concerns(it, own));
    let Some(election) = elections.last().filter(|it| it.at_ns < begun_ns) else { return };
    let has_led = |it: &Event| {
        let replica = it.store.zip(election.region).filter(|_| it.region.is_none());
        let role = replica.and_then(|(store, region)| {
            scene.case.timeline.role(store, region, it.at_ns.saturating_sub(1))
        });
        matches!(it.kind, Kind::Killed | Kind::Paused | Kind::Crashed | Kind::Disturbed)
            && role.is_some_and(|it| it.0 == Role::Leader)
    };
    let span = election.at_ns.saturating_sub(BEFORE_NS)..=election.at_ns;
    let is_timeout = election.campaign != Some(crate::timeline::Campaign::Transfer);
    let mut cited =
        Vec::from_iter(evidence::during(scene, span, has_led).pop().filter(|_| is_timeout));
    let faults = cited.iter().map(|it| format!("store-{} {}", it.store.unwrap_or(0), dated(it)));
    let faults =
        (!cited.is_empty()).then(|| format!(", after {}", listed(&faults.collect::<Vec<_>>())));
    let (leader, earlier) = (election.store.unwrap_or(0), length(begun_ns - election.at_ns));
    to.conclusion = format!(
        "{}; store-{leader} had been elected {earlier} earlier{}",
        without_remark.unwrap_or(&to.conclusion),
        faults.unwrap_or_default()
    );
    cited.push(election);
    let known = std::mem::take(&mut to.events);
    let new = cited.into_iter().map(|it| Happening::of(it, false, to.region));
    to.events = new
        .filter(|it| known.iter().all(|own| (own.at_ns, own.kind) != (it.at_ns, it.kind)))
        .collect();
    to.events.extend(known);
    to.events.sort_by_key(|it| it.at_ns);
    to.since_ns = to.events.first().map(|it| it.at_ns);
}

/// A new leader must learn its predecessor's max-ts, so its election matters even in one case.
fn note_succession(to: &mut Explanation, read: &Request<'_>) {
    let earlier = read.certain_store().filter(|_| read.role() == Some(Role::Leader));
    if let Some((store, earlier)) = to.store.zip(earlier).filter(|it| it.0 != it.1)
        && to.trigger().is_none()
        && let Some(election) =
            to.events.iter_mut().rfind(|it| it.kind == Kind::Elected && it.store == Some(store))
    {
        election.is_trigger = true;
        to.conclusion = format!(
            "the evidence points to store-{store}, which chose the commit-ts as a new leader, after store-{earlier} had served the read"
        );
    }
}

/// The stores that can cause a breach. Whoever meets a lock trusts the store of the writer's
/// primary key, which may be any of its keys.
fn parties(scene: &Scene<'_>, versions: &Versions<'_>, it: &Breach) -> BTreeSet<u64> {
    let by = |txn, key: usize| request(scene, versions.keys[key].name, txn, Some(it))?.by;
    let (own, other) = (&versions.log.all[it.wrong], &versions.log.all[it.other]);
    let mut all = vec![it.key.and_then(|key| by(it.wrong, key))];
    if it.rule == Rule::CommitBelowRead {
        // A follower must tell the leader of its reads, and a deposed leader must serve none.
        all.push(
            it.key.and_then(|key| by(it.other, key)).filter(|it| it.role != Some(Role::Leader)),
        );
    } else if !own.is_historical() {
        for key in other.writes.iter().map(|it| it.state.key).chain(other.locks.iter().copied()) {
            all.extend([by(it.other, key), it.witness.and_then(|txn| by(txn, key))]);
        }
    }
    all.into_iter().flatten().flat_map(|it| [Some(it.store), it.alternative]).flatten().collect()
}

pub(super) fn sighting<'a>(
    scene: &Scene<'a>,
    versions: &Versions<'a>,
    it: &Breach,
) -> Option<Sighting<'a>> {
    let key = versions.keys[it.key?].name;
    let [read, write] = [it.wrong, it.other].map(|txn| request(scene, key, txn, Some(it)));
    let write = match it.rule {
        Rule::CommitBelowRead => None,
        // It can have committed only if all its prewrites were acknowledged.
        Rule::PartialCommit => write.map(|it| Request { is_acknowledged: true, ..it }),
        _ => write,
    };
    Some(Sighting { key, read: read?, write, confirmed: None })
}

/// A transaction's part on a key. It may have read on one store, and committed on another.
pub(super) fn request<'a>(
    scene: &Scene<'a>,
    key: &[u8],
    txn: usize,
    breach: Option<&Breach>,
) -> Option<Request<'a>> {
    let (timeline, log) = (scene.case.timeline, scene.case.transactions);
    let (own, number) = (&log.all[txn], *log.keys.get(key)?);
    let is_party = breach.is_some_and(|it| it.key.is_some() && [it.wrong, it.other].contains(&txn));
    if !is_party
        && own.written(number).is_none()
        && own.reads.iter().all(|it| it.state.key != number)
    {
        return None;
    }
    let mut request = scene.request(key, timeline.operation(own.event)?);
    let is_reader = breach.is_some_and(|it| match it.rule {
        Rule::CommitBelowRead => it.other == txn,
        rule => !rule.is_of_commit() && it.wrong == txn,
    });
    if let Some((by, store)) = request.by.zip(own.reading_store)
        && by.alternative == Some(store)
        && is_reader
    {
        let belief = by.region.and_then(|it| timeline.role(store, it, own.invoke_ns));
        let (role, term) = (belief.map(|it| it.0), belief.and_then(|it| it.1));
        request.by = Some(Responder { store, role, term, alternative: None, ..by });
        request.end_ns = own.read_by_ns;
    }
    // A store chose this commit-ts, so the prewrite was the last request to the key's region.
    if breach.is_some_and(|it| it.rule == Rule::CommitBelowRead && it.wrong == txn)
        && let Some(by) = request.by.as_mut().filter(|it| !it.inferred)
    {
        by.alternative = None;
    }
    Some(request)
}

/// An even sample of the transactions without a breach, each paired like one of this rule: with the
/// writer that it read from, or the one before its commit.
pub(super) fn correct(versions: &Versions<'_>, rule: Rule, breaches: &[Breach]) -> Vec<Breach> {
    let wrong: BTreeSet<usize> = breaches.iter().map(|it| it.wrong).collect();
    let fits =
        |it: &Txn| if rule.is_of_commit() { it.commit_ts.is_some() } else { !it.reads.is_empty() };
    let all = versions.log.all.iter().enumerate();
    let all: Vec<_> = all.filter(|(own, txn)| fits(txn) && !wrong.contains(own)).collect();
    let paired = spread(&all, CORRECT_MAX).filter_map(|&(own, txn)| {
        let (key, other) = if rule.is_of_commit() {
            let key = txn.writes.get(own % txn.writes.len().max(1))?.state.key;
            let all = &versions.keys[key].committed;
            (key, all[..all.partition_point(|it| it.commit_ts < txn.commit_ts)].last()?.txn)
        } else {
            let state = txn.reads[own % txn.reads.len()].state;
            (state.key, versions.source(state)?.txn()?)
        };
        Some(Breach { key: Some(key), ..Breach::new(rule, own, other) })
    });
    paired.collect()
}
