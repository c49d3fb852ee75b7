//! Released items that the product no longer uses, as adapters to their successors.

use crate::{UnderTestError, hosts::apply_topology};
use plan::config::{AttachConfig, TopologySource};

/// Like [`apply_topology`], with an error that does not tell a limit from other causes.
#[deprecated(note = "use `apply_topology`")]
pub fn use_topology(
    attach: &mut AttachConfig,
    source: &TopologySource,
) -> Result<(), UnderTestError> {
    Ok(apply_topology(attach, source)?)
}

/// Announces the changes by a plan, and asks for confirmation if needed.
#[deprecated(note = "use `consent::obtain`, whose plan keeps to what was announced")]
pub fn ask(plan: &plan::Plan) -> Result<(), crate::UnderTestError> {
    crate::consent::obtain(plan).map(drop)
}
