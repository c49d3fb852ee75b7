//! Identifies the test of a rolling upgrade to the binary that `--upgrade-to` names.

use plan::Plan;

/// The only fault that starts the program of `--upgrade-to`.
pub(crate) const UPGRADE: &str = "rolling-upgrade";

/// Returns true if a plan's only kind of fault is the rolling upgrade.
pub(crate) fn is_upgrade(plan: &Plan) -> bool {
    plan.config.nemesis.faults == [UPGRADE]
}
