use super::*;
use Trigger::{LeaderChange, Merge, Restart, Snapshot, Split};

fn lead(preceded_by: &[Trigger]) -> Lead {
    Lead { store: Some(4), preceded_by: preceded_by.to_vec(), ..Lead::default() }
}

fn failures(leads: &[Lead]) -> Failures {
    let mut all = Failures::default();
    for lead in leads {
        all.add(lead);
    }
    all
}

fn reproducer(aims: &[Trigger], preceded_by: &[Trigger]) -> Shrunk {
    Shrunk {
        faults: aims.len(),
        aims: aims.iter().copied().collect(),
        is_stressed: false,
        passes_without_faults: 2,
        lead: Some(lead(preceded_by)),
    }
}

fn answer(leads: &[Lead], shrunk: Option<&Shrunk>) -> (Option<Trigger>, Option<Component>) {
    let diagnosis = Diagnosis::of(failures(leads), &Passes::default(), shrunk);
    (diagnosis.trigger, diagnosis.component)
}

#[test]
fn the_restart_that_all_failures_share_is_the_trigger_with_its_counts() {
    let leads = [lead(&[Restart, Split]), lead(&[Restart]), lead(&[Restart, Snapshot])];
    let mut passed = Passes::default();
    passed.add(&[Restart].into());
    passed.add(&[Split].into());
    let diagnosis = Diagnosis::of(failures(&leads), &passed, None);
    assert_eq!(diagnosis.component, Some(Component::Recovery));
    assert_eq!(
        diagnosis.trigger_sentence(),
        "a restart: 3 of 3 failures followed a restart on the suspected store; \
         1 of 2 passing tests had a fault that causes a restart, so that alone is not enough"
    );
    assert_eq!(answer(&leads[..2], None), (None, None));
}

#[test]
fn the_events_of_churn_are_no_trigger_until_a_reproducer_needs_one() {
    let leads = vec![lead(&[Merge, Split, Snapshot]); 5];
    let unshrunk = Diagnosis::of(failures(&leads), &Passes::default(), None);
    assert_eq!((unshrunk.trigger, unshrunk.component), (None, None));
    assert!(unshrunk.trigger_sentence().starts_with("unknown: 5 of 5 failures followed"));
    let churn = reproducer(&[Merge, Split, Snapshot], &[Merge, Snapshot]);
    assert_eq!(answer(&leads, Some(&churn)), (None, None));
    let moves = reproducer(&[Snapshot], &[Snapshot, LeaderChange]);
    assert_eq!(answer(&leads, Some(&moves)), (Some(Snapshot), Some(Component::Snapshots)));
    let uncontrolled = Shrunk { passes_without_faults: 0, ..moves };
    assert_eq!(answer(&leads, Some(&uncontrolled)), (None, None));
}

#[test]
fn an_event_that_the_reproducer_lacks_is_never_blamed() {
    let component = Some(Component::SplitsAndMerges);
    let leads = vec![Lead { blamed: Some(Merge), component, ..lead(&[Merge]) }; 9];
    assert_eq!(answer(&leads, None), (Some(Merge), component));
    let mut calm = reproducer(&[], &[Split]);
    let diagnosis = Diagnosis::of(failures(&leads), &Passes::default(), Some(&calm));
    assert_eq!(diagnosis.trigger_sentence(), "none: its reproducer has no faults");
    assert_eq!(diagnosis.component, None);
    calm.lead = Some(Lead { component: Some(Component::Transactions), ..lead(&[]) });
    assert_eq!(answer(&leads, Some(&calm)), (None, Some(Component::Transactions)));
}

#[test]
fn a_cause_that_several_failures_share_names_the_trigger_and_the_component_despite_churn() {
    use crate::{Cause, Mechanism};
    let cause = Some(Cause::Decided(Mechanism::WriteDuringSplit));
    let leads = vec![Lead { cause, ..lead(&[Snapshot, Split]) }; 2];
    assert_eq!(answer(&leads, None), (Some(Split), Some(Component::SplitsAndMerges)));
    assert_eq!(answer(&leads[..1], None), (None, None), "one run may be chance");
    assert_eq!(answer(&leads, Some(&reproducer(&[], &[]))), (None, None));

    let mut merged = failures(&leads[..1]);
    merged.merge(&failures(&leads[1..]));
    assert_eq!(merged, failures(&leads));
}

#[test]
fn a_kill_is_not_blamed_on_recovery_if_its_other_effects_may_be_the_cause() {
    let elections = reproducer(&[Restart], &[LeaderChange]);
    assert_eq!(answer(&[lead(&[LeaderChange])], Some(&elections)), (Some(LeaderChange), None));
    let both = reproducer(&[Restart], &[Restart, Snapshot]);
    assert_eq!(answer(&[lead(&[Restart, Snapshot])], Some(&both)), (Some(Restart), None));
}

#[test]
fn nothing_is_claimed_without_evidence_or_from_runs_that_disagree() {
    assert_eq!(
        Diagnosis::of(Failures::default(), &Passes::default(), None).trigger_sentence(),
        "unknown"
    );
    let voting = |component| Lead { component: Some(component), ..lead(&[]) };
    let leads = [voting(Component::Raft), voting(Component::LeaseReads)];
    assert_eq!(answer(&leads, None), (None, None));
    assert_eq!(failures(&leads).since(&failures(&leads[..1])), failures(&leads[1..]));
}
