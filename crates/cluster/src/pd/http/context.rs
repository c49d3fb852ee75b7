//! The state that every handler of PD's HTTP API receives.

use std::sync::Arc;

use crate::pd::{member::Member, shell::Shell};

/// The sources of all answers.
#[derive(Debug, Clone)]
pub(super) struct Context {
    pub(super) shell: Arc<Shell>,
    pub(super) member: Member,
}
