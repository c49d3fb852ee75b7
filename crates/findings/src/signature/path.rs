//! Turns the source location that a server logs into the file's path in its repository.
//!
//! A compiler records paths as they were on the machine that built the server. One binary can even
//! have a relative and an absolute path of one file. A dependency's path begins with its name.

/// The crates of TiKV's `components` that have further crates inside.
const NESTING_COMPONENTS: [&str; 4] =
    ["cloud", "encryption", "online_config", "test_coprocessor_plugin"];
/// The repositories that developers check out beside TiKV. Any other directory is taken for TiKV's.
const DEPENDENCIES: [&str; 7] =
    ["raft-rs", "raft-engine", "rust-rocksdb", "rust-protobuf", "kvproto", "tokio", "yatp"];

/// Returns the path of the file in `FILE`, `FILE:LINE` or `FILE:LINE:COLUMN`.
pub(super) fn in_repository(location: &str) -> String {
    let file = location.trim_end_matches(|it: char| it.is_ascii_digit() || it == ':');
    let mut parts: Vec<&str> = Vec::new();
    for part in file.split('/').filter(|part| !matches!(*part, "" | ".")) {
        if part == ".." {
            parts.pop();
        } else {
            parts.push(part);
        }
    }
    let is_go = file.rsplit('.').next() == Some("go");
    let known = if is_go { of_go(&parts) } else { of_cargo(&parts).or_else(|| of_rust(&parts)) };
    known.unwrap_or_else(|| match parts.last() {
        Some(name) if file.starts_with('/') => (*name).to_owned(),
        _ => parts.join("/"),
    })
}

/// Recognises the files that cargo downloads or generates.
fn of_cargo(parts: &[&str]) -> Option<String> {
    (0..parts.len()).rev().find_map(|start| {
        let (name, rest) = match &parts[start..] {
            ["registry", "src", _, name, rest @ ..] | ["rust", "deps", name, rest @ ..] => {
                (without_version(name), rest)
            }
            ["vendor", name, rest @ ..] => (without_version(name), rest),
            ["git", "checkouts", name, _, rest @ ..] => (without_hash(name)?, rest),
            ["build", name, rest @ ..] if rest.first() == Some(&"out") => {
                (without_hash(name)?, rest)
            }
            _ => return None,
        };
        Some(format!("{name}/{}", rest.join("/")))
    })
}

fn without_version(name: &str) -> &str {
    let is_version = |at: &usize| semver::Version::parse(&name[at + 1..]).is_ok();
    name.match_indices('-').map(|(at, _)| at).find(is_version).map_or(name, |at| &name[..at])
}

fn without_hash(name: &str) -> Option<&str> {
    name.rsplit_once('-').map(|(name, _)| name)
}

/// Recognises a file of a checkout or of the standard library by what precedes its `src`.
fn of_rust(parts: &[&str]) -> Option<String> {
    let src = parts.iter().rposition(|part| *part == "src")?;
    let depth = match parts[..src] {
        [.., "components", outer, _] if NESTING_COMPONENTS.contains(&outer) => 3,
        [.., "components" | "cmd" | "library", name] if name != "tikv" => 2,
        [.., outer, _] if DEPENDENCIES.contains(&outer) => 2,
        [.., name] if DEPENDENCIES.contains(&name) => 1,
        _ => 0,
    };
    Some(parts[src - depth..].join("/"))
}

/// Recognises a file of a Go module, of PD or of the standard library.
fn of_go(parts: &[&str]) -> Option<String> {
    let is_module = |part: &&str| part.contains("@v") && !part.starts_with("toolchain@");
    if let Some(module) = parts.iter().position(is_module) {
        let cache = parts[..module].iter().rposition(|part| *part == "mod");
        let own = parts[cache.map_or(0, |at| at + 1)..].iter();
        let names: Vec<&str> = own.filter_map(|part| part.split('@').next()).collect();
        return Some(names.join("/"));
    }
    let root = parts.iter().rposition(|part| matches!(*part, "src" | "vendor"));
    let own = &parts[root.map_or(0, |at| at + 1)..];
    let is_vendored = root.is_some_and(|at| parts[at] == "vendor");
    let top = own.iter().rposition(|part| matches!(*part, "pkg" | "server" | "cmd"));
    match top {
        Some(top) if !is_vendored => {
            // The microservices in `pkg/mcs` have directories called `server` too.
            let services = own.windows(2).position(|pair| pair == ["pkg", "mcs"]);
            Some(own[services.unwrap_or(top)..].join("/"))
        }
        _ => root.map(|_| own.join("/")),
    }
}
