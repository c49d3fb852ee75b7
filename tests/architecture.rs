//! The dependencies between the crates, as ARCHITECTURE.md lists them, checked against Cargo's own
//! view. The bans on clocks, randomness and `exit` are lints: see `clippy.toml`. The imports within
//! each crate are tested in `module-graph`.

use std::{
    collections::{BTreeMap, BTreeSet},
    path::Path,
    process::Command,
};

/// Returns the libraries of ARCHITECTURE.md's crate map in order, each with the crates that it uses.
fn documented_edges() -> Vec<(&'static str, BTreeSet<&'static str>)> {
    let (_, map) = include_str!("../ARCHITECTURE.md").split_once("## Crate map").expect("a map");
    let table = map.lines().skip_while(|line| !line.starts_with("| `"));
    let names = |cell: &'static str| cell.split('`').skip(1).step_by(2);
    let row = |line: &'static str| {
        let cells: Vec<&str> = line.split('|').collect();
        (names(cells[1]).next().expect("a crate"), names(cells[2]).collect())
    };
    let rows = table.take_while(|line| line.starts_with('|')).map(row);
    rows.filter(|(name, _)| *name != "jepsen-tikv").collect()
}

fn metadata() -> serde_json::Value {
    let output = Command::new(env!("CARGO"))
        .args(["metadata", "--format-version", "1", "--locked", "--no-deps"])
        .current_dir(env!("CARGO_MANIFEST_DIR"))
        .output()
        .expect("cargo runs");
    assert!(output.status.success(), "{}", String::from_utf8_lossy(&output.stderr));
    serde_json::from_slice(&output.stdout).expect("cargo metadata is JSON")
}

/// Returns the normal and build dependencies of each workspace package, by name.
fn edges(metadata: &serde_json::Value) -> BTreeMap<String, Vec<String>> {
    let packages = metadata["packages"].as_array().expect("packages");
    packages
        .iter()
        .filter(|package| package["source"].is_null())
        .map(|package| {
            let needed = package["dependencies"].as_array().expect("dependencies");
            let names = needed
                .iter()
                .filter(|dependency| dependency["kind"] != "dev")
                .map(|dependency| dependency["name"].as_str().expect("name").to_owned())
                .collect();
            (package["name"].as_str().expect("name").to_owned(), names)
        })
        .collect()
}

#[test]
fn crates_use_exactly_the_crates_that_the_map_lists() {
    let (edges, documented) = (edges(&metadata()), documented_edges());
    let mut found = BTreeMap::new();
    for (name, needed) in edges.iter().filter(|(name, _)| *name != "jepsen-tikv") {
        let ours = needed.iter().filter(|it| edges.contains_key(*it)).map(String::as_str);
        found.insert(name.as_str(), ours.collect::<BTreeSet<_>>());
    }
    assert_eq!(found, documented.iter().cloned().collect(), "update ARCHITECTURE.md's crate map");
    // Each crate uses only crates before it in the list, so there is no cycle.
    let mut before = BTreeSet::new();
    for (name, needed) in &documented {
        assert!(needed.is_subset(&before), "{name} uses a crate that is listed after it");
        before.insert(name);
    }
}

#[test]
fn the_checker_has_no_runtime_and_no_clock() {
    let edges = edges(&metadata());
    for banned in ["tokio", "rand", "rand_chacha", "nix", "jiff"] {
        assert!(
            !edges["checker"].iter().any(|name| name == banned),
            "checker must not know {banned}"
        );
    }
}

/// Clippy cannot ban the type, because the `main` that Rust generates for tests returns it.
#[test]
fn no_library_knows_exit_codes() {
    for folder in ["checker", "crates", "histories", "nemesis"] {
        for (file, code) in sources(&Path::new(env!("CARGO_MANIFEST_DIR")).join(folder)) {
            let mut words = code.split(|it: char| !it.is_alphanumeric());
            assert!(!words.any(|word| word == "ExitCode"), "{file}: return an error or a verdict");
        }
    }
}

#[test]
fn only_the_harness_starts_the_tester() {
    let tests = Path::new(env!("CARGO_MANIFEST_DIR")).join("tests");
    for (file, code) in sources(&tests) {
        let starts = code.contains("CARGO_BIN_EXE") || code.contains("Command::new(BINARY)");
        let may = Path::new(&file).starts_with(tests.join("place")) || file.ends_with(file!());
        assert!(may || !starts, "{file}: use `Place` or `place::tester`");
    }
}

#[test]
fn the_workspace_hack_has_every_feature_and_every_library_has_the_hack() {
    let metadata = metadata();
    let (mut hack, mut others) = (BTreeSet::new(), BTreeSet::new());
    for package in metadata["packages"].as_array().expect("packages") {
        let (name, needed) =
            (&package["name"], package["dependencies"].as_array().expect("a list"));
        let has_hack = needed.iter().any(|it| it["name"] == "workspace-hack");
        assert!(has_hack || name == "workspace-hack" || name == "jepsen-tikv", "{name}");
        let list = if name == "workspace-hack" { &mut hack } else { &mut others };
        let external = needed.iter().filter(|it| it["path"].is_null() && name != "benchmarks");
        for it in external.filter(|it| it["kind"] != "dev" && it["optional"] == false) {
            let features = it["features"].as_array().expect("features");
            list.insert(it["name"].to_string());
            list.extend(features.iter().map(|feature| format!("{}/{feature}", it["name"])));
        }
    }
    let differing: Vec<_> = hack.symmetric_difference(&others).collect();
    assert!(differing.is_empty(), "update crates/workspace-hack/Cargo.toml: {differing:?}");
}

/// Returns the Rust files in a folder, or the file itself, without tests.
fn sources(path: &Path) -> Vec<(String, String)> {
    if path.is_file() {
        let text = std::fs::read_to_string(path).expect("a source");
        let code = text.split("#[cfg(test)]\nmod tests {").next().unwrap_or_default().to_owned();
        return vec![(path.display().to_string(), code)];
    }
    let mut entries: Vec<_> = std::fs::read_dir(path)
        .unwrap_or_else(|error| panic!("{}: {error}; say here what replaced it", path.display()))
        .map(|entry| entry.expect("an entry").path())
        .filter(|entry| entry.is_dir() || entry.extension().is_some_and(|it| it == "rs"))
        .filter(|entry| !entry.ends_with("tests") && !entry.to_string_lossy().ends_with("tests.rs"))
        .collect();
    entries.sort();
    entries.iter().flat_map(|entry| sources(entry)).collect()
}
