//! Checks that a run tested enough for its verdict to mean anything.
//!
//! Each demands only what the history's header announces. If the successes are few because the
//! attempts failed, `client` finds that, and these findings are dismissed.

use crate::{
    checks::{
        check::{FRUITLESS_ATTEMPTS, OfFacts, Outcome, missing, never_worked, vacuous},
        facts::Facts,
    },
    measurements::traffic::OutcomeCounts,
};
use histories::fault::ModeEffect;

/// A run with fewer successes per client than this tested nothing.
const OK_PER_CLIENT_MIN: u64 = 10;

/// The name of transactions among the operations.
pub(crate) const TRANSACTION: &str = "txn";

pub(crate) const TRAFFIC: OfFacts = OfFacts {
    name: "traffic",
    obliged: |header| (!header.lacks_operations()).then_some("successful operations"),
    outcome: traffic,
};

pub(crate) const FAULTS: OfFacts = OfFacts {
    name: "faults",
    obliged: |header| header.has_faults().then_some("a confirmed fault"),
    outcome: faults,
};

pub(crate) const MODES: OfFacts = OfFacts {
    name: "modes",
    obliged: |header| header.modes.is_present().then_some("the effect of each requested mode"),
    outcome: modes,
};

fn traffic(Facts { header, traffic, .. }: &Facts<'_>) -> Outcome {
    if header.lacks_operations() {
        return Outcome::default();
    }
    let (mut reasons, ok) = (Vec::new(), traffic.ok_before_probe());
    if let Some(clients) = header.concurrency.get() {
        let least = clients.saturating_mul(OK_PER_CLIENT_MIN);
        if ok < least {
            let noun = if ok == 1 { "operation" } else { "operations" };
            reasons.push(format!("only {ok} {noun} succeeded, fewer than {least}"));
        } else if traffic.has_fruitless_workload() {
            reasons.push("no operation succeeded apart from loading and counting the keys".into());
        }
        if traffic.ok_of(&["get", "scan", "batch-get", TRANSACTION]) == 0 {
            reasons.push("nothing was read".into());
        }
        if traffic.ok_of(&["put", "cas", "batch-put", TRANSACTION]) == 0 {
            reasons.push("nothing was written".into());
        }
    } else if let (0, Some(skipped)) = (ok, header.left_out.get()) {
        reasons.push(format!("no successful operation is left after skipping {skipped}"));
    } else if traffic.total() == OutcomeCounts::default() {
        reasons.push("the history has no operations".into());
    } else if ok == 0 {
        reasons.push("no operation succeeded".into());
    } else if !traffic.has_observations() {
        reasons.push("nothing was read that could be checked".into());
    }
    Outcome::of(reasons.into_iter().map(vacuous)).covering("successes", ok)
}

fn faults(Facts { header, nemesis, traffic, .. }: &Facts<'_>) -> Outcome {
    let confirmed = nemesis.confirmed().count() as u64;
    let reason = if confirmed == 0 {
        Some("no fault was confirmed")
    } else {
        // A fault that leaves no majority allows no success until it is healed.
        let is_idle = !nemesis.confirmed().any(|it| traffic.exercises(it.seen.window()));
        is_idle.then_some("no fault had both a request during it and a success during or after it")
    };
    Outcome::of(reason.filter(|_| header.has_faults()).map(vacuous)).covering("faults", confirmed)
}

fn modes(Facts { header, cluster, .. }: &Facts<'_>) -> Outcome {
    let seen = &cluster.modes;
    let unused = seen.iter().filter(|mode| mode.times == 0);
    // A replica rightly refuses every stale read that is newer than its safe-ts.
    let staleness = header.read_staleness_ms();
    let unused = unused.map(|ModeEffect { name, tries, .. }| match tries {
        Some(tries @ FRUITLESS_ATTEMPTS..) if staleness.is_none_or(|ms| ms == 0) => {
            never_worked(name, format!("{name} never took effect in {tries} attempts"))
        }
        _ => vacuous(format!("{name} never took effect")),
    });
    let promised = header.modes.get().copied();
    let unrecorded = (promised > Some(seen.len() as u64))
        .then(|| missing("the history does not say whether each requested mode took effect"));
    Outcome::of(unused.chain(unrecorded)).covering("modes", seen.len() as u64)
}
