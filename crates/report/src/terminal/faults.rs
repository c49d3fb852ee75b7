//! The faults of a run, grouped by kind: their number, their effects, the longest gap of each kind,
//! and the planned faults that did not happen.
//!
//! In: an assessment. Out: text for the rows "faults" and "untested". Changes of the number of replicas that belong
//! to an experiment are its setting and no faults. A gap is called expected where the fault left no
//! majority.

use super::{
    context::Extent,
    figures::{counted, length},
    frame::JOINT,
};
use checker::Validity;
use findings::Status;
use judge::{
    Verdict,
    measurements::{fault_effect::FaultJudged, region_service::Gap},
};
use std::collections::{BTreeMap, BTreeSet};
use text::words::count;

/// The maximal number of kinds that are named.
const ROWS_MAX: usize = 10;
/// A brief summary has a row for each kind up to this number of kinds.
const BRIEF_ROWS_MAX: usize = 2;
/// The columns between two columns of the table.
const GUTTER: usize = 2;

fn is_setting(judged: &Verdict, fault: &FaultJudged) -> bool {
    !judged.reports.scenario.is_empty() && fault.seen.only_replicas
}

/// Returns the confirmed faults of each kind, in the order of the kinds' longest gaps.
fn kinds(judged: &Verdict) -> Vec<(String, Vec<&FaultJudged>)> {
    let mut kinds: Vec<(String, Vec<&FaultJudged>)> = Vec::new();
    // A file may have as many names as faults.
    let mut places = BTreeMap::new();
    for fault in judged.confirmed_faults().filter(|fault| !is_setting(judged, fault)) {
        let step = fault.seen.steps.first().filter(|_| !judged.reports.scenario.is_empty());
        // A step of an experiment bears the experiment's name.
        let name = step.map_or_else(|| fault.seen.shown_name(), |step| step.f.name().into());
        let place = *places.entry(name.clone()).or_insert(kinds.len());
        if place == kinds.len() {
            kinds.push((name, Vec::new()));
        }
        kinds[place].1.push(fault);
    }
    // The kind with the longest gap comes first.
    kinds.sort_by_cached_key(|(_, faults)| {
        std::cmp::Reverse(faults.iter().map(|it| judged.nemesis.worst_gap(it).length_ns).max())
    });
    kinds
}

/// Returns the confirmed faults.
pub(crate) fn lines(judged: &Verdict, room: usize, extent: Extent) -> Vec<String> {
    match extent {
        Extent::Brief if kinds(judged).len() <= BRIEF_ROWS_MAX => table(judged, room),
        Extent::Brief | Extent::Explained => summary(judged),
        Extent::Everything => table(judged, room),
    }
}

/// Returns a line for each kind, in columns. Without room for columns they are parts of a sentence.
pub fn table(judged: &Verdict, room: usize) -> Vec<String> {
    let kinds = kinds(judged);
    let rows: Vec<[String; 3]> = kinds
        .iter()
        .take(ROWS_MAX)
        .map(|(kind, faults)| {
            [format!("{kind} ×{}", count(faults.len() as u64)), effect(faults), gap(judged, faults)]
        })
        .collect();
    let longest = |column: usize| {
        rows.iter().map(|row: &[String; 3]| row[column].chars().count()).max().unwrap_or(0)
    };
    let columns = [longest(0), longest(1)].map(|it| if it > 0 { it + GUTTER } else { 0 });
    let has_columns = room >= columns[0] + columns[1] + longest(2);
    let mut lines: Vec<String> = rows
        .iter()
        .map(|[kind, effect, gap]| {
            if has_columns {
                let [first, second] = columns;
                format!("{kind:first$}{effect:second$}{gap}")
            } else {
                let parts = [kind, effect, gap].into_iter().filter(|part| !part.is_empty());
                parts.cloned().collect::<Vec<_>>().join(", ")
            }
        })
        .map(|line| line.trim_end().to_owned())
        .collect();
    lines.extend(others(&kinds).map(|others| format!("and {others}")));
    lines
}

/// Returns the number of faults of the kinds without a row, if there are any.
fn others(kinds: &[(String, Vec<&FaultJudged>)]) -> Option<String> {
    let others = kinds.get(ROWS_MAX..).filter(|others| !others.is_empty())?;
    let faults = others.iter().map(|(_, faults)| faults.len() as u64).sum();
    let kinds = counted(others.len() as u64, "other kind");
    Some(format!("{} of {kinds}", counted(faults, "fault")))
}

/// Returns all kinds in a line.
pub fn summary(judged: &Verdict) -> Vec<String> {
    let kinds = kinds(judged);
    let mut lines = Vec::new();
    if !kinds.is_empty() {
        let each = kinds.iter().take(ROWS_MAX);
        let each = each.map(|(kind, faults)| format!("{kind}{JOINT}×{}", faults.len()));
        let each = each.chain(others(&kinds).map(|others| others + " (--details lists them)"));
        let gaps =
            kinds.iter().flat_map(|(_, faults)| faults).map(|it| judged.nemesis.worst_gap(it));
        let longest = gaps.max_by_key(|it| it.length_ns).map_or_default(gap_length);
        let longest = format!(" · longest{JOINT}gap{JOINT}in{JOINT}service{JOINT}{longest}");
        // The clients see an outage's ends at other times than the probes, whose length is stated.
        let is_stated = judged.of_kind(findings::Kind::Stall).any(|it| it.subject.is_some());
        lines.push(each.collect::<Vec<_>>().join(", ") + if is_stated { "" } else { &longest });
    }
    let churn = kinds.iter().filter(|(_, faults)| is_churn(faults));
    lines.extend(churn.map(|(kind, faults)| format!("{kind}: {}", effect(faults))));
    lines
}

fn is_churn(faults: &[&FaultJudged]) -> bool {
    faults.iter().all(|it| it.seen.requested().is_some_and(|it| it.action == plan::Verb::Churn))
}

/// Returns the planned faults that had no effect or did not happen, and the stores that never led.
pub(crate) fn untested(judged: &Verdict) -> Option<String> {
    // For each kind: the faults that began, and those of them without an observed effect.
    let mut kinds: BTreeMap<&str, (u64, u64)> = BTreeMap::new();
    for fault in &judged.nemesis.faults {
        let (begun, unconfirmed) = kinds.entry(&fault.seen.name).or_default();
        *begun += 1;
        *unconfirmed += u64::from(!fault.seen.confirmed && !is_setting(judged, fault));
    }
    // That a run which ended early left out faults goes without saying.
    let planned = judged.setup.planned.iter().filter(|_| judged.workload.ended_early.is_none());
    let missing = planned
        .map(|(kind, all)| (&**kind, all.saturating_sub(kinds.get(&**kind).map_or(0, |it| it.0))));
    let unconfirmed = kinds.iter().map(|(kind, it)| (*kind, it.1));
    // A kind that never took effect has a line of its own, except in verdicts of earlier releases.
    let untested = judged.requests.iter().filter(|it| it.result == Status::NotTested);
    let untested: BTreeSet<&str> = untested.map(|it| &*it.name).collect();
    let named = |mut all: Vec<(&str, u64)>, why: &str| {
        all.retain(|it| it.1 > 0 && !untested.contains(it.0));
        let names = all
            .iter()
            .take(ROWS_MAX)
            .map(|it| format!("{}{JOINT}×{}", shown_name(judged, it.0), count(it.1)));
        let names = names.chain((all.len() > ROWS_MAX).then(|| "…".into())).collect::<Vec<_>>();
        (!names.is_empty()).then(|| format!("{}: {why}", names.join(", ")))
    };
    let mut parts = Vec::from_iter(named(missing.collect(), "planned, but not injected"));
    parts.extend(named(unconfirmed.collect(), "not seen to take effect"));
    // Stores that never led weaken a good verdict only.
    let stores = never_led(judged).filter(|_| judged.validity == Validity::Valid);
    parts.extend(stores.map(|stores| format!("as leader: {stores}")));
    (!parts.is_empty()).then(|| parts.join(" · "))
}

/// The name of a requested fault. Only TiKV's stores have other ids than their order of start.
pub(crate) fn shown_name(judged: &Verdict, name: &str) -> String {
    if !name.contains('@') {
        return name.to_owned();
    }
    let own =
        judged.nemesis.faults.iter().find(|it| it.seen.name == name && !it.seen.stores.is_empty());
    match own {
        Some(it) => it.seen.shown_name(),
        None if judged
            .setup
            .versions
            .iter()
            .any(|it| it.component.eq_ignore_ascii_case("tikv")) =>
        {
            histories::fault::name_by_order(name)
        }
        None => name.to_owned(),
    }
}

/// Returns the stores that never led when a fault began, if the run has faults that test the
/// answers of deposed leaders.
pub fn never_led(judged: &Verdict) -> Option<String> {
    let matters =
        |fault: &FaultJudged| fault.seen.requested().is_some_and(|it| it.action.is_choreography());
    judged.nemesis.faults.iter().any(matters).then(|| judged.nemesis.leaders.describe()).flatten()
}

/// Returns the effects of one fault and its errors. The absence of an effect is explained.
pub fn effects(judged: &Verdict, fault: &FaultJudged) -> Vec<String> {
    let seen = &fault.seen;
    let mut effects = seen.effects_shown();
    if !seen.confirmed {
        effects.insert(0, "not seen to take effect".to_owned());
    } else if effects.is_empty() {
        let none = match (seen.hit_leader, seen.leaves_majority()) {
            (_, Some(false)) if fault.unavailable() => {
                "unavailable, as expected without a majority"
            }
            (_, Some(false)) => "a majority was down",
            _ if fault.unavailable() => "unavailable for most of the fault",
            (true, _) => "leader unchanged",
            _ if judged.nemesis.worst_gap(fault).region.is_some() => {
                "a region was unavailable meanwhile"
            }
            (false, Some(true)) => "no outage, as expected with a majority running",
            (false, _) => "none observed",
        };
        effects.push(none.to_owned());
    }
    effects.extend(seen.errors_shown());
    effects
}

/// Returns the changes that the faults of a kind made.
fn effect(faults: &[&FaultJudged]) -> String {
    let mut parts = Vec::new();
    let of = |is: fn(&FaultJudged) -> bool| faults.iter().filter(|fault| is(fault)).count() as u64;
    let times = |number: u64| match number {
        1 if faults.len() == 1 => String::new(),
        1 => " once".to_owned(),
        number => format!(" {}", counted(number, "time")),
    };
    let moved = of(|fault| !fault.seen.leader_moves.is_empty());
    if moved > 0 {
        parts.push(format!("leader moved{}", times(moved)));
    }
    let kept = of(|fault| fault.seen.hit_leader && fault.seen.leader_moves.is_empty());
    if kept > 0 && moved == 0 {
        parts.push("leader unchanged".to_owned());
    }
    let voters = faults.iter().flat_map(|fault| &fault.seen.voter_changes);
    let mut voters: Vec<(u64, u64)> = voters.map(|it| (it.from, it.to)).collect();
    voters.sort_unstable();
    voters.dedup();
    if let Some((from, to)) = voters.first() {
        let back = if voters.contains(&(*to, *from)) { " and back" } else { "" };
        parts.push(format!("{from} to {to} voters{back}"));
    }
    let without = of(|fault| fault.seen.leaves_majority() == Some(false));
    if without > 0 {
        parts.push(format!("took down a majority{}", times(without)));
    }
    let is_spared =
        |it: &&FaultJudged| it.seen.leaves_majority() == Some(true) && it.seen.effects.is_empty();
    if parts.is_empty() && faults.iter().all(is_spared) {
        parts.push("left a majority running".to_owned());
    }
    if parts.is_empty() {
        let seen = faults.iter().filter_map(|fault| fault.seen.effects.first());
        let mut seen: Vec<&String> = seen.collect();
        seen.dedup();
        // Each fault did something else: the first is an example.
        let example = if seen.len() > 1 { "for example, " } else { "" };
        // The rest is in the report.
        let brief = seen.first().map(|effect| {
            if is_churn(faults) {
                effect.as_str()
            } else {
                crate::terminal::stored_text::first_clause(effect)
            }
        });
        parts.extend(brief.map(|effect| format!("{example}{effect}")));
    }
    parts.join(", ")
}

/// Returns the longest gap of a kind, and words that say if it was expected.
fn gap(judged: &Verdict, faults: &[&FaultJudged]) -> String {
    let gaps = faults.iter().map(|fault| {
        let gap = judged.nemesis.worst_gap(fault);
        let is_long = gap.length_ns > fault.seen.end_ns.saturating_sub(fault.seen.begin_ns) / 2;
        (gap, is_long && fault.seen.leaves_majority() == Some(false))
    });
    let Some((gap, is_expected)) = gaps.max_by_key(|it| (it.0.length_ns, it.1)) else {
        return String::new();
    };
    let expected = if is_expected { ", as expected" } else { "" };
    format!("longest gap in service {}{expected}", gap_length(gap))
}

/// Returns the length of a gap, with its region if others served meanwhile.
pub(crate) fn gap_length(gap: Gap) -> String {
    let region = gap.region.map(|id| format!("{JOINT}in{JOINT}region{JOINT}{id}"));
    length(gap.length_ns) + &region.unwrap_or_default()
}
