//! Finds the faults that took down a majority of a region's voters only together.

use super::FaultSeen;
use histories::StepKind;
use std::collections::BTreeMap;

pub(super) fn note_lost_majorities(faults: &mut [FaultSeen]) {
    let steps = faults.iter().enumerate();
    let steps = steps.flat_map(|(at, it)| it.steps.iter().map(move |step| (at, step.clone())));
    let mut steps = steps.collect::<Vec<_>>();
    steps.sort_by_key(|it| it.1.at_ns);
    // For each store that is down, the fault that took it down.
    let mut down = BTreeMap::new();
    for (own, step) in steps {
        if step.f.kind() != StepKind::Hurts {
            for store in &step.stores {
                down.remove(store);
            }
            continue;
        }
        down.extend(step.stores.iter().map(|store| (*store, own)));
        // The voters are known only for a fault's first step.
        let voters = std::mem::take(&mut faults[own].voter_stores);
        let holders = voters.iter().filter_map(|store| down.get(store).copied());
        let holders = holders.filter(|at| faults[*at].end_ns >= step.at_ns).collect::<Vec<_>>();
        if holders.len() * 2 >= voters.len() && holders.iter().any(|at| *at != own) {
            for at in holders {
                faults[at].lost_majority_in_overlap = true;
            }
        }
    }
    for fault in faults {
        fault.voter_stores.clear();
    }
}

#[cfg(test)]
mod tests {
    use super::{super::StoreFaultStep, *};
    use histories::FaultStep;

    fn pause(store: u64, begin_ns: u64, voters: u64) -> FaultSeen {
        let step = |f, at_ns| StoreFaultStep { at_ns, f, stores: vec![store], leader: false };
        FaultSeen {
            end_ns: begin_ns + 20,
            stores: [store].into(),
            voters: Some(voters),
            voter_stores: (1..=voters).collect(),
            steps: vec![step(FaultStep::Pause, begin_ns), step(FaultStep::Resume, begin_ns + 10)],
            ..FaultSeen::default()
        }
    }

    #[test]
    fn two_pauses_lose_a_majority_only_if_they_overlap_on_enough_voters() {
        for (store, begin_ns, voters, is_left) in
            [(2, 5, 3, false), (2, 15, 3, true), (2, 5, 5, true), (4, 5, 3, true)]
        {
            let mut faults = [pause(1, 0, voters), pause(store, begin_ns, voters)];
            note_lost_majorities(&mut faults);
            assert_eq!(faults.map(|it| it.leaves_majority()), [Some(is_left); 2]);
        }
    }
}
