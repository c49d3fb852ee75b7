//! The commit that the running program was built from, for the files that it writes.
//!
//! The program announces it, so that a new commit does not recompile every library.

use std::sync::OnceLock;

static COMMIT: OnceLock<&str> = OnceLock::new();

/// Sets the commit, once. An empty one is unknown.
pub fn announce(commit: &'static str) {
    COMMIT.get_or_init(|| commit);
}

/// The commit, unless the program was built without one.
pub fn commit() -> Option<&'static str> {
    COMMIT.get().copied().filter(|it| !it.is_empty())
}
