//! What a transactional client records for the checks, besides its replies: requests, lock waits,
//! repeated locks, and the effects of optional features.

pub(crate) mod effects;
pub(crate) mod relocks;
pub(crate) mod requests;
pub(crate) mod waits;
