//! Hashes the code that a client program may load as it runs, and that its command does not name.
//!
//! In: the words of `--client-command`. Out: a hash of the source files, archives and shared
//! libraries on the program's search paths. A program can load code from anywhere, so the hash shows
//! that a library has changed, but never that none has.

#![expect(clippy::disallowed_methods, reason = "real processes are not simulated")]

use super::builds::is_of_system;
use crate::{blocking, process::programs::on_path, servers::configuration_check::printed};
use parking_lot::Mutex;
use ring::digest::{Context, SHA256};
use std::{
    collections::{BTreeMap, BTreeSet, VecDeque},
    env,
    fs::{self, File},
    io::{self, Read},
    os::unix::fs::FileExt,
    path::{Path, PathBuf},
};

/// The programs that run code from other files, without the versions in their names.
const INTERPRETERS: [&str; 18] = [
    "bun", "cargo", "deno", "dotnet", "go", "gradle", "java", "mvn", "node", "npm", "npx", "perl",
    "php", "poetry", "pypy", "python", "ruby", "uv",
];
/// The extensions of files with code.
const CODE: [&str; 16] = [
    "cjs", "class", "dll", "go", "jar", "java", "js", "mjs", "node", "php", "pm", "py", "rb", "rs",
    "so", "ts",
];
/// The runtime libraries of compilers. They are part of the machine, wherever they are installed.
const RUNTIMES: [&str; 8] = [
    "libatomic.so",
    "libc++.so",
    "libc++abi.so",
    "libc.so",
    "libgcc_s.so",
    "libm.so",
    "libstdc++.so",
    "libunwind.so",
];
/// The variables from which interpreters take their search paths.
const SEARCH_PATHS: [&str; 5] = ["CLASSPATH", "NODE_PATH", "PERL5LIB", "PYTHONPATH", "RUBYLIB"];
/// The most entries that are looked at below one folder, the nearest first.
const ENTRIES_MAX: usize = 30_000;
/// The bytes that are read at each end of a file. A larger library has its build ID or its
/// checksums there.
const END_BYTES: u64 = 256 << 10;

/// The hash of each command. Like the programs themselves, it holds until the tester exits.
static HASHED: Mutex<BTreeMap<Vec<String>, Option<String>>> = Mutex::new(BTreeMap::new());

/// Returns `None` for a compiled program that needs only the system's libraries.
pub fn hash(command: &[String]) -> Option<String> {
    HASHED.lock().entry(command.to_vec()).or_insert_with(|| hash_now(command)).clone()
}

fn hash_now(command: &[String]) -> Option<String> {
    let words = with_words_of_scripts(command);
    let mut places: BTreeSet<PathBuf> = shared_libraries(&words).collect();
    if words.iter().any(|word| is_interpreter(word) || word.is_file() && is_code(word)) {
        places.extend(search_paths(&words));
    } else if places.is_empty() {
        return None;
    }
    // Another job may have the same files in another folder, so their paths do not count.
    let files = places.iter().flat_map(|place| code_below(place));
    let hashes: BTreeSet<Vec<u8>> = files.filter_map(|file| hash_of_ends(&file).ok()).collect();
    let mut all = Context::new(&SHA256);
    for hash in &hashes {
        all.update(hash);
    }
    Some(hex::encode(all.finish()))
}

/// Splits a command, its wrapper scripts and the `#!` lines of other scripts into possible paths.
fn with_words_of_scripts(command: &[String]) -> Vec<PathBuf> {
    let split = |text: &str| -> Vec<PathBuf> {
        let words =
            text.split(|letter: char| letter.is_whitespace() || ":;=&|'\"".contains(letter));
        words
            .filter(|word| !word.is_empty())
            .map(|word| word.trim_end_matches('*').into())
            .collect()
    };
    let mut words: Vec<PathBuf> = command.iter().map(PathBuf::from).collect();
    words.extend(command.first().and_then(|program| on_path(program.as_ref())));
    words.extend(split(&command.join(" ")));
    for script in words.clone().iter().filter(|word| starts_with(word, b"#!")) {
        let text = fs::read_to_string(script).unwrap_or_default();
        let first = text.lines().next().unwrap_or_default().trim_start_matches("#!");
        words.extend(split(first));
        if first.contains("sh") {
            let code = text.lines().filter(|line| !line.trim_start().starts_with('#'));
            words.extend(code.flat_map(split));
        }
    }
    words
}

fn starts_with(path: &Path, magic: &[u8]) -> bool {
    let mut first = vec![0; magic.len()];
    path.is_file()
        && File::open(path).and_then(|mut file| file.read_exact(&mut first)).is_ok()
        && first == magic
}

fn name_without_version(word: &Path) -> &str {
    let name = word.file_name().and_then(|name| name.to_str()).unwrap_or_default();
    name.trim_end_matches(|letter: char| letter.is_ascii_digit() || letter == '.')
}

fn is_interpreter(word: &Path) -> bool {
    INTERPRETERS.contains(&name_without_version(word)) && !word.is_dir()
}

fn is_code(path: &Path) -> bool {
    let extension = name_without_version(path).rsplit_once('.');
    extension.is_some_and(|(_, extension)| CODE.contains(&extension))
}

/// Returns the folders that the words or the environment name, and those of the named scripts.
fn search_paths(words: &[PathBuf]) -> Vec<PathBuf> {
    let variables = SEARCH_PATHS.iter().filter_map(env::var_os);
    let mut named: Vec<PathBuf> = words.to_vec();
    named.extend(variables.flat_map(|list| env::split_paths(&list).collect::<Vec<_>>()));
    let mut all = Vec::new();
    for path in named.iter().filter_map(|path| path.canonicalize().ok()) {
        if path.is_dir() {
            all.push(path);
        } else if is_code(&path) || starts_with(&path, b"#!") {
            all.extend(path.parent().map(Path::to_owned));
        }
    }
    all.retain(|folder| folder.parent().is_some() && !is_of_system(folder));
    if all.is_empty() || words.iter().any(|word| word.as_os_str() == "-m") {
        all.extend(env::current_dir().ok());
    }
    let is_python = |word: &&PathBuf| ["python", "pypy"].contains(&name_without_version(word));
    let pythons: BTreeSet<_> = words.iter().filter(is_python).collect();
    all.extend(pythons.into_iter().flat_map(|python| installed_packages(python)));
    all
}

/// Asks Python for the folders from which it imports, apart from its standard library.
fn installed_packages(python: &Path) -> Vec<PathBuf> {
    let listed =
        output(python, &["-c".as_ref(), "import sys; print(*sys.path, sep='\\n')".as_ref()]);
    let folders = listed.lines().map(PathBuf::from).filter(|folder| folder.is_absolute());
    folders.filter(|folder| !folder.join("os.py").exists()).collect()
}

/// Asks the dynamic linker for the libraries of the compiled programs, apart from the system's.
fn shared_libraries(words: &[PathBuf]) -> impl Iterator<Item = PathBuf> {
    let is_compiled = |word: &&PathBuf| !is_interpreter(word) && starts_with(word, b"\x7fELF");
    let compiled: BTreeSet<_> = words.iter().filter(is_compiled).collect();
    let mut all = Vec::new();
    for program in compiled.into_iter().filter_map(|word| word.canonicalize().ok()) {
        if !is_of_system(&program) {
            let listed = output("ldd".as_ref(), &[&program]);
            let paths =
                listed.lines().filter_map(|line| line.split_once(" => ")?.1.rsplit_once(" ("));
            all.extend(paths.filter_map(|(path, _)| fs::canonicalize(path).ok()));
        }
    }
    all.into_iter().filter(|library| {
        !is_of_system(library) && !RUNTIMES.contains(&name_without_version(library))
    })
}

fn output(program: &Path, arguments: &[&Path]) -> String {
    let ask = async {
        let mut command = tokio::process::Command::new(program);
        command.args(arguments);
        printed(command, program, "").await.ok()
    };
    blocking(ask).unwrap_or_default()
}

/// Returns a file itself, or the files with code in a folder. Hidden folders are left out.
fn code_below(place: &Path) -> Vec<PathBuf> {
    if place.is_file() {
        return vec![place.to_owned()];
    }
    let mut files = Vec::new();
    let mut folders = VecDeque::from([place.to_owned()]);
    let mut left = ENTRIES_MAX;
    while let Some(folder) = folders.pop_front().filter(|_| left > 0) {
        let entries = fs::read_dir(folder).into_iter().flatten().flatten();
        let visible =
            entries.filter(|entry| !entry.file_name().as_encoded_bytes().starts_with(b"."));
        let paths: BTreeSet<PathBuf> = visible.map(|entry| entry.path()).collect();
        left = left.saturating_sub(paths.len());
        for path in paths {
            if path.is_file() && is_code(&path) {
                files.push(path);
            } else if path.is_dir() && !path.is_symlink() {
                folders.push_back(path);
            }
        }
    }
    files
}

fn hash_of_ends(path: &Path) -> io::Result<Vec<u8>> {
    let file = File::open(path)?;
    let length = file.metadata()?.len();
    let mut hash = Context::new(&SHA256);
    hash.update(&length.to_le_bytes());
    let mut end = vec![0; length.min(END_BYTES) as usize];
    for offset in BTreeSet::from([0, length.saturating_sub(END_BYTES)]) {
        file.read_exact_at(&mut end, offset)?;
        hash.update(&end);
    }
    Ok(hash.finish().as_ref().to_vec())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_change_of_a_library_changes_the_hash_and_other_files_do_not() {
        for (command, library) in [
            ("no/python3.15 -B ROOT/app/worker.py", "app/tikv/raw.py"),
            ("env PYTHONPATH=ROOT/lib no/python3 ROOT/app/worker.py", "lib/tikv.so.1"),
            ("java -cp ROOT/app:ROOT/lib/* Worker", "lib/tikv-client-java.jar"),
            ("ROOT/app/wrapper", "lib/tikv/index.js"),
        ] {
            let root = tempfile::tempdir().expect("a folder");
            let rooted = |text: &str| text.replace("ROOT", &root.path().display().to_string());
            let write = |file: &str, text: &str| {
                let path = root.path().join(file);
                fs::create_dir_all(path.parent().expect("a folder")).expect("created");
                fs::write(path, rooted(text)).expect("written");
            };
            write("app/worker.py", "import tikv");
            write("app/wrapper", "#!/bin/sh\nNODE_PATH='ROOT/lib' exec node worker\n");
            write(library, "faulty");
            let words: Vec<String> = command.split(' ').map(rooted).collect();
            let faulty = hash_now(&words).expect(command);
            write("app/client.log", "a line");
            assert_eq!(hash_now(&words).as_ref(), Some(&faulty), "{command}");
            write(library, "repaired");
            assert_ne!(hash_now(&words), Some(faulty), "{command}");
        }
    }

    #[test]
    fn a_compiled_program_with_only_the_systems_libraries_has_none() {
        let program = env::current_exe().expect("this test").display().to_string();
        assert_eq!(hash_now(&["env".into(), "A=b".into(), program]), None);
    }
}
