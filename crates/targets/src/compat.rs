//! Released items that the product no longer uses, as adapters to their successors.

pub mod processes;

/// Announces the changes by a plan, and asks for confirmation if needed.
#[deprecated(note = "use `consent::obtain`, whose plan keeps to what was announced")]
pub fn ask(plan: &plan::Plan) -> Result<(), crate::UnderTestError> {
    crate::consent::obtain(plan).map(drop)
}
