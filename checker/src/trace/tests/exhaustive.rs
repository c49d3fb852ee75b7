//! Every fact of a trace, against a search of all orders that shares no code with the engines.

use super::call;
use crate::{
    History, Options,
    call::{ABSENT, ANYTHING, Call, NEVER, NOTHING, PRESENT, UNLIKE},
    check,
    key_history::KeyHistory,
    trace::{
        facts,
        key_trace::{Blame, KeyTrace, State},
        oracle::Work,
        order, refute, state,
    },
};
use rand::{RngExt, SeedableRng};
use rand_chacha::ChaCha8Rng;
use std::collections::{BTreeMap, BTreeSet};

/// Calls by their index in the trace.
type Calls = BTreeMap<usize, Call>;

/// The moment at which a call is about to take effect.
struct Moment<'a> {
    next: usize,
    is_done: &'a dyn Fn(usize) -> bool,
    /// The earliest response among the remaining calls.
    deadline: u64,
}

/// Returns true if there is an order in which every step is permitted.
fn has_order_where(calls: &Calls, permits: impl Fn(&Moment<'_>) -> bool) -> bool {
    let (unknown, due): (Vec<usize>, Vec<_>) = calls.keys().partition(|it| calls[*it].is_unknown());
    let mut seen: BTreeMap<_, Vec<u128>> = BTreeMap::new();
    let mut open = std::collections::VecDeque::from([(due, 0, ABSENT)]);
    while let Some((due, spent, now)) = open.pop_front() {
        // Having spent more unknown writes never helps.
        let others = seen.entry((due.clone(), now)).or_default();
        if others.iter().any(|it| it & !spent == 0) {
            continue;
        }
        others.push(spent);
        let Some(deadline) = due.iter().map(|it| calls[it].finish).min() else { return true };
        let spare = unknown.iter().zip(0..).map(|(at, bit)| (*at, 1_u128 << bit));
        let left = due.iter().map(|at| (*at, 0)).chain(spare.filter(|it| spent & it.1 == 0));
        let is_done = &|at| left.clone().all(|it| it.0 != at);
        for (next, bit) in left.clone().filter(|it| calls[&it.0].invoke <= deadline) {
            let after =
                calls[&next].step(now).filter(|_| permits(&Moment { next, is_done, deadline }));
            let rest = || due.iter().copied().filter(|it| *it != next).collect();
            open.extend(after.map(|after| (rest(), spent | bit, after)));
        }
    }
    false
}

fn has_order(calls: &Calls) -> bool {
    has_order_where(calls, |_| true)
}

/// What was known when a response arrived, without the claims of earlier wrong ones.
fn known_at(trace: &KeyTrace<'_>, at: usize) -> Calls {
    let now = (trace.calls[at].finish, at);
    let mut calls: Calls = trace.calls.iter().copied().enumerate().collect();
    calls.retain(|index, it| {
        if (it.finish, *index) > now {
            it.finish = NEVER;
        } else if *index != at && trace.accesses[*index].wrong.is_some() {
            it.expects = ANYTHING;
        }
        it.invoke <= now.0 && !(it.is_read() && (it.is_unknown() || it.expects == ANYTHING))
    });
    calls
}

/// Checks all that is said about a wrong response, and returns the kind of case.
fn verify(trace: &KeyTrace<'_>, at: usize) -> &'static str {
    let (own, access, known) = (trace.calls[at], &trace.accesses[at], known_at(trace, at));
    let wrong = access.wrong.as_ref().expect("marked");
    let about = format!("{at} {wrong:?} {known:?}");
    let only = |keeps: &dyn Fn(usize) -> bool| -> Calls {
        known.clone().into_iter().filter(|it| keeps(it.0)).collect()
    };
    let finding = |expects| -> Calls {
        let writes = if own.is_read() { NOTHING } else { own.writes };
        known.clone().into_iter().chain([(at, Call { expects, writes, ..own })]).collect()
    };
    assert!(!has_order(&known), "{about}");
    let conflict = trace.conflict(at);
    if let Some(it) = &conflict {
        assert!(!has_order(&only(&|index| it.accesses.contains(&index))), "{about}");
        // No write that was left out would have explained it.
        let is_kept = |index| it.accesses.contains(&index) || !trace.calls[index].is_read();
        let mut with_puts = only(&is_kept);
        for (_, call) in with_puts.iter_mut().filter(|own| !it.accesses.contains(own.0)) {
            call.expects = ANYTHING;
        }
        assert!(!has_order(&with_puts), "{about}");
    }
    let mut earlier = trace.wrong().filter(|it| (it.1.finish_ns, it.0) < (access.finish_ns, at));
    if earlier.any(|it| it.2.rival.is_some()) || !has_order(&finding(ANYTHING)) {
        return "entangled with a wrong CAS";
    }
    let conflict = conflict.expect(&about);
    assert!(conflict.accesses.contains(&at), "{about}");
    let states = (0..trace.values.len() as u32).filter(|it| has_order(&finding(*it)));
    let allowed: BTreeSet<State> = wrong.allowed.iter().copied().collect();
    assert_eq!((allowed, wrong.is_allowed_exact), (states.map(state).collect(), true), "{about}");
    if let Some(source) = access.source.filter(|_| !wrong.is_unwritten) {
        let source = trace.calls[source];
        assert!(source.invoke <= own.finish && own.step(source.writes).is_some(), "{about}");
    }
    if conflict.is_overwritten && !wrong.is_unwritten {
        let is_otherwise = |it: &Moment<'_>| {
            Some(it.next) != wrong.last_write
                || it.deadline >= own.invoke
                || access.source.is_some_and(|source| !(it.is_done)(source))
        };
        assert!(!has_order_where(&finding(ANYTHING), is_otherwise), "{about}");
    }
    let may_be_stale = |index: usize| {
        let it = known[&index];
        let mut acknowledged = known.values().filter(|by| !by.is_read() && by.finish < it.invoke);
        let is_old = it.expects == ABSENT || acknowledged.any(|by| it.step(by.writes).is_some());
        index != at && it.is_read() && (is_old || it.writes == UNLIKE)
    };
    match &wrong.blame {
        Blame::Certain => {
            assert!(!has_order(&only(&|it| !may_be_stale(it))), "{about}");
            if conflict.is_overwritten { "overwritten" } else { "certain" }
        }
        Blame::Either { reads, assumed } => {
            assert!(has_order(&only(&|it| !reads.contains(&it))), "{about}");
            for it in reads {
                assert!(may_be_stale(*it) && trace.accesses[*it].contested_by.is_some(), "{about}");
            }
            let Some(write) = assumed.map(|it| trace.calls[it]) else { return "either" };
            assert!(write.is_unknown() && known[&reads[0]].step(write.writes).is_some(), "{about}");
            "assumed"
        }
        Blame::Undecided => panic!("{about}"),
    }
}

fn verify_all(history: &History, kinds: &mut BTreeMap<&'static str, usize>) {
    let verdict = check(history, &Options { counterexamples_max: 0, ..Options::default() });
    for (trace, order) in history.ordered_traces(&verdict.keys) {
        assert!(trace.is_complete);
        for (at, ..) in trace.wrong() {
            *kinds.entry(verify(&trace, at)).or_default() += 1;
        }
        let mut last_write = None;
        for at in order.into_iter().flatten().map(|it| it.access) {
            let it = &trace.accesses[at];
            assert!(it.wrote.is_some() || !it.is_source_certain || it.source == last_write);
            last_write = it.wrote.map(|_| at).or(last_write);
        }
    }
}

fn history(calls: Vec<Call>, values: u32) -> History {
    let calls = (0..).zip(calls).map(|(event, it)| Call { event, ..it }).collect();
    let key = KeyHistory { calls, values, ..KeyHistory::default() };
    History { keys: vec![key], clients: vec![0], ..History::default() }
}

/// A register that loses responses, and sometimes acts on an older state.
fn faulty(seed: u64) -> History {
    let mut random = ChaCha8Rng::seed_from_u64(seed);
    let (values, span) = ([2, 4, 12][seed as usize % 3], random.random_range(1..9));
    let (mut states, mut calls) = (vec![ABSENT], Vec::new());
    for time in (10..).step_by(3).take(random.random_range(4..20)) {
        let age = if random.random_ratio(1, 4) { random.random_range(1..4) } else { 0 };
        let (now, new) =
            (states[states.len().saturating_sub(1 + age)], random.random_range(0..=values));
        let (expects, writes) = match random.random_range(0..12) {
            0..4 => (ANYTHING, new),
            4 | 5 => (now, new),
            6 if new != now => (new, UNLIKE),
            7 if now != ABSENT => (PRESENT, NOTHING),
            _ => (now, NOTHING),
        };
        let [early, late] = [(); 2].map(|()| random.random_range(0..span));
        let mut it = call(time - early, time + late, expects, writes);
        if !it.is_read() && random.random_ratio(1, 4) {
            it.finish = NEVER;
        }
        states.extend((!it.is_read() && (!it.is_unknown() || random.random())).then_some(new));
        calls.push(it);
    }
    calls.sort_by_key(|it| it.invoke);
    history(calls, values)
}

#[test]
fn every_fact_holds_with_repeated_values_and_unknown_outcomes() {
    let mut kinds = BTreeMap::new();
    for seed in 0..10_000 {
        verify_all(&faulty(seed), &mut kinds);
    }
    println!("{kinds:?}");
    assert!(kinds.len() == 5 && kinds.values().all(|it| *it >= 20));
}

#[test]
fn a_smaller_budget_leaves_questions_open_and_changes_no_answer() {
    let (mut blames, mut conflicts) = (0, 0);
    for seed in 0..2_000 {
        let (history, work) = (faulty(seed), || Work::of(seed % 100));
        let verdict = check(&history, &Options { counterexamples_max: 0, ..Options::default() });
        let trace = history.traces(&[&verdict.keys[0]]).remove(0);
        let mut sweep = refute::all(trace.calls, &Work::of(1_000_000)).0;
        facts::complete(&mut sweep, None, &work(), None);
        for (at, _, full) in trace.wrong() {
            let short = sweep.wrong[at].as_ref().expect("marked");
            assert!(short.allowed.is_empty() && !short.is_allowed_exact);
            match short.blame {
                Blame::Undecided => blames += 1,
                _ => assert_eq!(short.blame == Blame::Certain, full.blame == Blame::Certain),
            }
            match trace.conflict_within(at, &work()) {
                None => conflicts += 1,
                found => assert_eq!(found, trace.conflict(at)),
            }
        }
    }
    assert!(blames > 20 && conflicts > 20, "{blames} {conflicts}");
}

#[test]
fn the_first_wrong_responses_have_their_facts_even_if_the_budget_ends_later() {
    let lost_update = |it: u32| {
        let (time, value) = (u64::from(it) * 6 + 1, it * 3 + 1);
        [
            call(time, time + 1, ANYTHING, value),
            call(time + 2, time + 3, value, value + 1),
            call(time + 2, time + 3, ANYTHING, value + 2),
            call(time + 4, time + 5, value + 1, NOTHING),
        ]
    };
    let calls: Vec<Call> = (0..500).flat_map(lost_update).collect();
    let (mut sweep, is_complete) = refute::all(&calls, &Work::of(19 * calls.len() as u64));
    let order = order::find(&calls, &sweep);
    facts::complete(&mut sweep, order.as_deref(), &Work::of(10_000), Some(&Work::of(10_000)));
    assert!(!is_complete && sweep.marked().count() > 1);
    for (at, wrong) in sweep.marked() {
        assert_eq!((wrong.last_write, &wrong.blame), (Some(at - 1), &Blame::Certain));
        assert_eq!(wrong.allowed, [state(calls[at - 1].writes)]);
    }
}

#[test]
fn a_long_chain_of_swaps_has_exact_facts_and_short_conflicts() {
    let round = |it: u32| {
        let time = u64::from(it) * 4 + 1;
        [call(time, time + 1, it, it + 1), call(time + 2, time + 3, it, NOTHING)]
    };
    let history = history((0..2_000).flat_map(round).collect(), 2_000);
    let verdict = check(&history, &Options { counterexamples_max: 0, ..Options::default() });
    let trace = history.traces(&[&verdict.keys[0]]).remove(0);
    let exact = trace.wrong().filter(|it| it.2.is_allowed_exact && it.2.allowed.len() == 1);
    assert_eq!(exact.count(), 2_000);
    assert_eq!(trace.conflict(3_999).expect("found").accesses, [3_996, 3_998, 3_999]);
}

#[allow(clippy::disallowed_methods)] // The ban on files is for the checker, not for its tests.
mod external_suites {
    use super::{BTreeMap, verify_all};
    use crate::Collector;
    use histories::{ReadError, ReadOptions, source};

    #[test]
    #[ignore = "needs JEPSEN_TIKV_HISTORY_SUITES"]
    fn every_fact_holds_for_the_public_histories() {
        let suites = std::env::var_os("JEPSEN_TIKV_HISTORY_SUITES").expect("it is set");
        let zero = Collector::with_initial(b"0".to_vec());
        for (suite, empty) in [("knossos-cas-register", zero), ("porcupine-etcd", Collector::new())]
        {
            let (folder, mut kinds) = (std::path::Path::new(&suites).join(suite), BTreeMap::new());
            let text = std::fs::read_to_string(folder.join("EXPECTED.toml")).expect("readable");
            let mut files: BTreeMap<String, String> = toml::from_str(&text).expect("verdicts");
            files.retain(|_, verdict| verdict == "invalid");
            for file in files.keys() {
                let mut collector = empty.clone();
                let source = source::open(&folder.join(file), ReadOptions::default()).expect(file);
                let read = source.visit(|event| {
                    collector.observe(event).expect(file);
                    Ok::<(), ReadError>(())
                });
                read.expect(file);
                verify_all(&collector.finish(), &mut kinds);
            }
            println!("{suite}: {} files, {kinds:?}", files.len());
            assert!(kinds.values().sum::<usize>() >= files.len());
        }
    }
}
