//! Released items that the product no longer uses, as adapters to their successors.

use super::library::{Preloaded, library_path};
use crate::UnderTestError;
use std::path::PathBuf;

/// Returns a path of the clock library that is valid in this process and its children.
#[deprecated(note = "the library is built in; use `Preloaded::command`")]
pub fn find_library() -> Option<PathBuf> {
    library_path().ok()
}

impl Preloaded {
    /// Like [`Self::new`]; no file is needed.
    #[deprecated(note = "use `new`")]
    pub fn by(_file: PathBuf) -> Result<Self, UnderTestError> {
        Self::new()
    }

    /// Does nothing.
    #[deprecated(note = "the PID is not needed")]
    pub fn born(&self, _pid: u32) {}
}
