//! The `raft-corpus.json` that f8bc7652 kept in the folder of a search.

use run_directory::{RunDirectory, shown_path};
use std::path::Path;

/// Tells the user that a folder's corpus has no effect, if there is one.
pub(crate) fn note_unused_corpus(folder: &Path) {
    let corpus = RunDirectory::at(folder.to_owned()).raft_corpus();
    if corpus.exists() {
        text::note(format_args!(
            "note: {} is no longer read or updated, because Raft episodes are not mutated; \
             replay it or delete it",
            shown_path(&corpus)
        ));
    }
}
