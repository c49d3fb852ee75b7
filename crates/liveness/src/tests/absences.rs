//! Which stalls an exit or a stopped process explains.

use super::{History, SECOND, bounds::pd_silent, plain};
use crate::{Absence, Context, Outage};

fn exit(process: &str, at_s: u64) -> Absence {
    Absence::exited(process, None, (at_s * SECOND, at_s * SECOND), u64::MAX)
}

fn is_stuck(history: History, absences: &[Absence]) -> bool {
    let context = Context { absences: absences.to_vec(), ..Context::default() };
    history.checker().finish_in(&context).unwrap().0.violations.iter().any(|it| it.doubt.is_none())
}

#[test]
fn an_absence_explains_an_outage_only_if_it_came_first_and_took_the_majority() {
    let stopped = || Absence::stopped("store-3");
    for (voters, absences, silent_from_s, expected) in [
        (3, vec![exit("store-3", 5)], Some(10), false),
        (3, vec![exit("store-3", 50)], Some(50), true),
        (3, vec![exit("store-9", 5)], None, true),
        (5, vec![exit("store-3", 5)], Some(10), true),
        (5, vec![exit("store-3", 5), exit("store-4", 5)], None, false),
        (3, vec![exit("pd1", 5)], None, true),
        (3, vec![exit("pd1", 5), exit("pd2", 5)], None, false),
        (3, vec![exit("a process", 5)], None, false),
        (3, vec![stopped()], None, true),
        (3, vec![stopped()], Some(50), true),
        (3, vec![stopped()], Some(10), false),
        (5, vec![stopped()], Some(10), true),
    ] {
        let edit = |it: &mut Outage| {
            it.voters = [(1..=voters).collect()].into();
            it.conditions
                .slow_controls
                .extend(silent_from_s.map(|at| (3, vec![(at * SECOND, 80 * SECOND)])));
        };
        let history = History::new(|it| it.pd_members = Some(3)).pause("pause-one", 1, [10, 80]);
        assert_eq!(
            is_stuck(history.outage([10, 80], edit), &absences),
            expected,
            "{voters} {absences:?}"
        );
    }
}

#[test]
fn the_exit_of_a_leader_explains_one_election() {
    for (until_s, expected) in [(30, false), (60, true)] {
        assert_eq!(
            is_stuck(plain().outage([10, until_s], |_| {}), &[exit("store-1", 20)]),
            expected
        );
    }
}

#[test]
fn only_the_loss_of_its_majority_explains_a_long_silence_of_pd() {
    for (healed_s, process, expected) in
        [(90, "store-1", true), (90, "pd2", false), (13, "pd2", true)]
    {
        assert_eq!(
            is_stuck(pd_silent(None, "pause", healed_s, 90), &[exit(process, 5)]),
            expected,
            "{process}"
        );
    }
}
