//! Released items that the product no longer uses, as adapters to their successors.

pub mod processes;

use crate::{
    UnderTestError,
    hosts::{TopologyError, apply_access},
};
use plan::config::{AttachConfig, TopologySource};

/// Like [`apply_access`], for a topology as files store it.
#[deprecated(note = "use `apply_access`")]
pub fn apply_topology(
    attach: &mut AttachConfig,
    source: &TopologySource,
) -> Result<(), TopologyError> {
    apply_access(attach, source.clone().into())
}

/// Like [`apply_access`], with an error that does not tell a limit from other causes.
#[deprecated(note = "use `apply_access`")]
pub fn use_topology(
    attach: &mut AttachConfig,
    source: &TopologySource,
) -> Result<(), UnderTestError> {
    Ok(apply_access(attach, source.clone().into())?)
}

/// Announces the changes by a plan, and asks for confirmation if needed.
#[deprecated(note = "use `consent::obtain`, whose plan keeps to what was announced")]
pub fn ask(plan: &plan::Plan) -> Result<(), crate::UnderTestError> {
    crate::consent::obtain(plan).map(drop)
}
