//! Finds the programs that a wrapper script names, before it runs.
//!
//! It reads the words of the script and evaluates nothing. So it finds a literal path, and one below
//! a variable or command if that stands for the script's own directory.

use run_directory::plain_file;
use std::{
    collections::BTreeMap,
    os::unix::fs::PermissionsExt,
    path::{Path, PathBuf},
};

/// The size of the largest script that is read.
const BYTES_MAX: u64 = 64 << 10;
/// The number of scripts in a row that may start each other.
const DEPTH_MAX: u32 = 4;

/// Returns the executable files that a shell script names, and those that these name, by their words.
/// `content` is where the script can be read.
pub(crate) fn programs(script: &Path, content: &Path) -> BTreeMap<String, PathBuf> {
    let mut all = BTreeMap::new();
    let is_small = content.metadata().is_ok_and(|it| it.len() <= BYTES_MAX);
    let text = is_small.then(|| std::fs::read_to_string(content).ok()).flatten();
    add(script, &text.unwrap_or_default(), DEPTH_MAX, &mut all);
    all
}

fn add(script: &Path, text: &str, depth: u32, all: &mut BTreeMap<String, PathBuf>) {
    let is_shell = text.lines().next().is_some_and(|it| it.starts_with("#!") && it.contains("sh"));
    if !is_shell || depth == 0 {
        return;
    }
    let lines = text.lines().filter(|it| !it.trim_start().starts_with('#'));
    let words = lines.flat_map(|it| it.split(|c: char| c.is_whitespace() || ";=&|<>".contains(c)));
    for word in words.map(|it| it.replace(['"', '\''], "")).filter(|it| it.contains('/')) {
        let path = match word.rfind(['$', ')', '`']).map(|at| word[at..].split_once('/')) {
            Some(Some((_, below))) => script.with_file_name(below),
            Some(None) => continue,
            None => PathBuf::from(&word),
        };
        let is_program =
            path.metadata().is_ok_and(|it| it.is_file() && it.permissions().mode() & 0o111 != 0);
        if is_program && all.insert(path.display().to_string(), path.clone()).is_none() {
            let text = plain_file::read_to_string(&path, BYTES_MAX).unwrap_or_default();
            add(&path, &text, depth - 1, all);
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_script_names_literal_paths_and_those_next_to_it() {
        let folder = tempfile::tempdir().expect("a folder");
        let write = |name: &str, text: &str| {
            let path = folder.path().join(name);
            std::fs::write(&path, text).expect("written");
            std::fs::set_permissions(&path, PermissionsExt::from_mode(0o755)).expect("executable");
            path
        };
        let (server, unused) = (write("server", "binary"), write("unused", "binary"));
        let inner =
            write("inner", "#!/bin/sh\nexec \"$(dirname \"$0\")/server\" \"$@\" >/dev/null\n");
        let text = format!("#!/bin/bash\n# {}\nA=1 exec '{}'\n", unused.display(), inner.display());
        let wrapper = write("wrapper", &text);
        assert!(programs(&wrapper, &wrapper).into_values().eq([inner, server.clone()]));
        assert!(programs(&server, &server).is_empty());
    }
}
