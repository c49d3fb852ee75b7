//! The rules for the source of a crate.
//!
//! 1. No cycle of imports has more than [`CYCLE_FILES_MAX`] files. Cycles that share a file are one.
//! 2. No cycle passes through a folder. Among the entries of a folder, each subfolder counts as a
//!    whole. So two folders do not import each other, and a subfolder does not import a file of its
//!    parent that depends on it.
//! 3. No folder has more than [`FOLDER_FILES_MAX`] Rust files side by side.

use crate::{
    imports::{self, Imports},
    modules,
};
use std::{
    collections::{BTreeMap, BTreeSet},
    fs,
    path::{Path, PathBuf},
};

const CYCLE_FILES_MAX: usize = 5;
const FOLDER_FILES_MAX: usize = 25;

/// For each pair of files or folders, the imports that lead from the first to the second, as text.
type Graph = BTreeMap<(String, String), Vec<String>>;

/// Describes each violation in a crate's source folder.
pub fn violations(source: &Path) -> Vec<String> {
    let imports = imports::between_files(&modules::read(source));
    let mut found = long_cycles(&imports);
    found.extend(cycles_through_folders(source, &imports));
    found.extend(crowded_folders(source, Path::new("")));
    found
}

/// Returns the files and subfolders of a folder, in order.
pub fn entries(folder: &Path) -> Vec<PathBuf> {
    let listing = fs::read_dir(folder).expect("a folder");
    let mut paths: Vec<PathBuf> = listing.map(|entry| entry.expect("an entry").path()).collect();
    paths.sort();
    paths
}

fn long_cycles(imports: &Imports) -> Vec<String> {
    let mut graph = Graph::new();
    for ((from, to), names) in imports {
        let pair = (from.display().to_string(), to.display().to_string());
        graph.insert(pair, vec![import_line(from, to, names)]);
    }
    let long = cycles(&graph).into_iter().filter(|cycle| cycle.len() > CYCLE_FILES_MAX);
    long.map(|cycle| format!("a cycle of {} files{}", cycle.len(), imports_within(&cycle, &graph)))
        .collect()
}

fn cycles_through_folders(source: &Path, imports: &Imports) -> Vec<String> {
    // An import joins two entries of the innermost folder that holds both files. Entries of
    // different folders are never joined, so one graph holds those of all folders.
    let mut graph = Graph::new();
    for ((from, to), names) in imports {
        let mut levels =
            enclosing_entries(source, from).into_iter().zip(enclosing_entries(source, to));
        let pair = levels.find(|(left, right)| left != right).expect("two files");
        graph.entry(pair).or_default().push(import_line(from, to, names));
    }
    let mut found = Vec::new();
    for cycle in cycles(&graph) {
        let folders: Vec<&str> =
            cycle.iter().copied().filter(|entry| entry.ends_with('/')).collect();
        if !folders.is_empty() {
            found.push(format!(
                "a cycle through {}{}",
                folders.join(", "),
                imports_within(&cycle, &graph)
            ));
        }
    }
    found
}

/// Returns the folders around a file from the outermost on, each with a final slash, and then the
/// file. `name.rs` belongs to the folder `name/`, if that holds its submodules.
fn enclosing_entries(source: &Path, file: &Path) -> Vec<String> {
    let own_folder = file.with_extension("");
    let has_submodules =
        source.join(&own_folder).is_dir() && rust_files(&source.join(&own_folder)) > 0;
    let innermost = if has_submodules { &own_folder } else { file.parent().expect("a folder") };
    let folders = innermost.ancestors().filter(|folder| !folder.as_os_str().is_empty());
    let mut all: Vec<String> = folders.map(|folder| format!("{}/", folder.display())).collect();
    all.reverse();
    all.push(file.display().to_string());
    all
}

fn crowded_folders(source: &Path, folder: &Path) -> Vec<String> {
    let mut found = Vec::new();
    let files = rust_files(&source.join(folder));
    if files > FOLDER_FILES_MAX {
        found.push(format!("{files} files side by side in ./{}", folder.display()));
    }
    for entry in entries(&source.join(folder)).iter().filter(|entry| entry.is_dir()) {
        found.extend(crowded_folders(source, entry.strip_prefix(source).expect("a subfolder")));
    }
    found
}

fn rust_files(folder: &Path) -> usize {
    let is_rust = |entry: &&PathBuf| entry.extension().is_some_and(|extension| extension == "rs");
    entries(folder).iter().filter(is_rust).count()
}

/// Returns the strongly connected components that have more than one node.
fn cycles(graph: &Graph) -> BTreeSet<BTreeSet<&str>> {
    let mut successors: BTreeMap<&str, Vec<&str>> = BTreeMap::new();
    for (from, to) in graph.keys() {
        successors.entry(from).or_default().push(to);
    }
    let reached: BTreeMap<&str, BTreeSet<&str>> =
        successors.keys().map(|node| (*node, reachable(node, &successors))).collect();
    let components = reached.iter().map(|(node, others)| {
        let leads_back = |other: &&str| reached.get(*other).is_some_and(|all| all.contains(node));
        others.iter().copied().filter(leads_back).collect::<BTreeSet<&str>>()
    });
    components.filter(|component| component.len() > 1).collect()
}

fn reachable<'a>(
    start: &'a str,
    successors: &BTreeMap<&'a str, Vec<&'a str>>,
) -> BTreeSet<&'a str> {
    let mut seen = BTreeSet::new();
    let mut open = vec![start];
    while let Some(node) = open.pop() {
        for next in successors.get(node).into_iter().flatten() {
            if seen.insert(*next) {
                open.push(next);
            }
        }
    }
    seen
}

fn import_line(from: &Path, to: &Path, names: &BTreeSet<String>) -> String {
    let names: Vec<&str> = names.iter().map(String::as_str).collect();
    format!("\n  {} -> {}: {}", from.display(), to.display(), names.join(", "))
}

/// Returns the lines of all imports that form a cycle.
fn imports_within(cycle: &BTreeSet<&str>, graph: &Graph) -> String {
    let inner = graph
        .iter()
        .filter(|((from, to), _)| cycle.contains(from.as_str()) && cycle.contains(to.as_str()));
    inner.flat_map(|(_, lines)| lines).map(String::as_str).collect()
}
