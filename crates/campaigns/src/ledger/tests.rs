use super::*;
use crate::attempts::Attempt;
use findings::{Finding, Kind, RunVerdict};
use judge::Verdict;
use plan::{Plan, config::Config};
use run_directory::RunDirectory;

/// The record of a run with these findings, in a campaign that tolerates known bugs.
pub fn record(findings: Vec<Finding>) -> Record {
    record_with_fixes(findings, &[])
}

pub fn record_with_fixes(findings: Vec<Finding>, fixed: &[&str]) -> Record {
    let fixed = fixed.iter().map(ToString::to_string).collect();
    record_under(findings, &Policy { tolerated: Tolerated::KnownBugs, fixed })
}

fn record_under(findings: Vec<Finding>, policy: &Policy) -> Record {
    let mut judged = Verdict::of_nothing("");
    judged.findings.clone_from(&findings);
    let run = RunDirectory::at("runs/probe/20261229T101112.131Z".into());
    let attempt = Attempt { run, judged: Ok(judged), troubles: Vec::new() };
    Record::of(&attempt, Plan::draw(Config::default()).ok().as_ref(), findings, policy)
}

fn tally(runs: &[&[Kind]]) -> Tally {
    let mut ledger = Ledger::default();
    for kinds in runs {
        ledger.append(record(kinds.iter().map(|it| Finding::new(*it, "", "")).collect()));
    }
    ledger.tally(&Scope::default())
}

#[test]
fn the_worst_failure_decides_and_nothing_passes_without_evidence() {
    use Kind::*;
    use RunVerdict::*;
    for (runs, verdict) in [
        (&[][..], Unknown),
        (&[&[][..]], Valid),
        (&[&[], &[Vacuous]], Valid),
        (&[&[], &[Vacuous], &[DoubtfulStall]], Unknown),
        (&[&[], &[], &[], &[Exit]], Unknown),
        (&[&[EndlessCalls], &[Exit]], Stuck),
        (&[&[Crash], &[OldValue], &[]], Invalid),
    ] {
        assert_eq!(tally(runs).verdict, verdict, "{runs:?}");
    }
    assert_eq!(
        tally(&[&[], &[], &[Vacuous], &[Vacuous, DoubtfulStall], &[Crash]]).describe(),
        "5 runs: 2 valid, 2 unknown (1 too short, 1 starved), 1 failed"
    );
}

#[test]
fn the_anomalies_of_one_history_are_one_bug_and_a_crash_is_another() {
    let bugs = tally(&[&[Kind::NoOrder, Kind::OldValue, Kind::MissingKey, Kind::Crash]]).bugs;
    assert_eq!(bugs.len(), 2, "{bugs:?}");
}

#[test]
fn diverged_replicas_stand_for_the_wrong_reads_of_their_run() {
    let bugs = tally(&[&[Kind::OldValue, Kind::Isolation, Kind::ReplicaDivergence]]).bugs;
    let identities: Vec<_> = bugs.iter().map(|bug| bug.found.identity.as_str()).collect();
    assert_eq!(identities, ["replica-divergence"]);
}

#[test]
fn the_policy_decides_whether_a_known_bug_fails_its_run() {
    let mut known = Finding::new(Kind::OldValue, "", "");
    known.known = Some("bug".into());
    let (strict, tolerant) =
        (record_under(vec![known.clone()], &Policy::default()), record(vec![known]));
    assert_eq!((strict.outcome, tolerant.outcome), (RunOutcome::Invalid, RunOutcome::Known));
    assert_eq!(strict.findings, tolerant.findings);
}

#[test]
fn valid_runs_share_a_record_that_has_the_goals_of_all() {
    let mut ledger = Ledger::default();
    for goal in ["a", "b"] {
        ledger.append(Record { tested: [goal.into()].into(), ..record(Vec::new()) });
    }
    let scope = Scope { required: ["a", "b", "c"].map(Into::into).into(), ..Scope::default() };
    assert_eq!((ledger.records().len(), ledger.tally(&scope).runs()), (1, 2));
    assert_eq!(ledger.tally(&scope).objections, [Objection::NotTested("c".into())]);
    assert_eq!(ledger.tally(&Scope { is_shard: true, ..scope }).verdict, RunVerdict::Valid);
}
