//! The search for a failure's cause: the circumstances of its operations, what sets them apart from
//! correct ones, the stores that can be at fault, and the events before it.

pub(crate) mod antecedents;
pub(crate) mod blame;
pub(crate) mod circumstance;
pub(crate) mod conclusion;
pub(crate) mod contrast;
pub(crate) mod missed_writes;
