//! Tests the layout of every crate of the workspace. [`rules`] states what is demanded.
//!
//! [`modules`] reads a crate's source, and [`imports`] resolves each name to the file that defines
//! it. Nothing is compiled, so a method call is not seen: only the import of its type is.

mod examples;
mod imports;
mod modules;
mod rules;

use rules::entries;
use std::path::{Path, PathBuf};

#[test]
fn no_crate_has_a_long_cycle_a_cycle_through_a_folder_or_a_crowded_folder() {
    let workspace = Path::new(env!("CARGO_MANIFEST_DIR")).ancestors().nth(2).expect("the root");
    let packages =
        [vec![workspace.to_owned()], entries(workspace), entries(&workspace.join("crates"))];
    let sources = packages.concat().into_iter().map(|package| package.join("src"));
    let sources: Vec<PathBuf> = sources.filter(|source| source.is_dir()).collect();
    assert!(sources.contains(&workspace.join("crates/run/src")), "{sources:?}");

    let mut report = Vec::new();
    for source in &sources {
        let shown = source.strip_prefix(workspace).expect("in the workspace").display();
        report.extend(rules::violations(source).iter().map(|found| format!("{shown}: {found}")));
    }
    assert!(
        report.is_empty(),
        "move shared types down into a file of their own, and behaviour up:\n\n{}",
        report.join("\n\n")
    );
}
