//! The fault and the plan that test the program of `--upgrade-to`.

use plan::Plan;

/// The only fault that starts the program of `--upgrade-to`.
pub(crate) const UPGRADE: &str = "rolling-upgrade";

/// Returns true for the plan that is meant to test that program.
pub(crate) fn is_upgrade(plan: &Plan) -> bool {
    plan.config.nemesis.faults == [UPGRADE]
}
