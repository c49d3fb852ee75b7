//! The style that every source file follows: one layout of modules, one public type for each name,
//! comments that state and fit the line.

use std::{
    collections::BTreeMap,
    path::{Path, PathBuf},
};

/// Returns the source files of all crates, tests and fuzz targets.
fn all_sources() -> Vec<PathBuf> {
    let root = Path::new(env!("CARGO_MANIFEST_DIR"));
    let entries = std::fs::read_dir(root).expect("the repository").flatten();
    let crates = entries.map(|entry| entry.path()).filter(|path| path.join("Cargo.toml").is_file());
    let mut open: Vec<PathBuf> = crates.collect();
    open.extend(["src", "tests"].map(|folder| root.join(folder)));
    let mut files = Vec::new();
    while let Some(folder) = open.pop() {
        for entry in std::fs::read_dir(&folder).expect("a folder of sources") {
            let path = entry.expect("an entry").path();
            if path.is_dir() && !path.ends_with("target") {
                open.push(path);
            } else if path.extension().is_some_and(|it| it == "rs") {
                files.push(path);
            }
        }
    }
    files.sort();
    files
}

#[test]
fn a_module_with_parts_is_a_folder_with_mod_rs() {
    let files = all_sources();
    let holds_parts = |folder: &Path| files.iter().any(|file| file.parent() == Some(folder));
    let broken: Vec<&PathBuf> =
        files.iter().filter(|file| holds_parts(&file.with_extension(""))).collect();
    assert!(broken.is_empty(), "move them to mod.rs in their folders: {broken:#?}");
}

/// Comments are indicative and end at column 100. Tables, code and recorded lines cannot be broken.
#[test]
fn comments_end_at_column_100_and_ask_nothing() {
    let questions = ["Whether", "What", "How", "Who", "Whom", "Whose", "Which", "Why"];
    let mut broken = Vec::new();
    for file in all_sources() {
        let text = std::fs::read_to_string(&file).expect("a source");
        let mut is_code = false;
        for (number, line) in text.lines().enumerate() {
            let Some(comment) = line.trim_start().strip_prefix("//") else { continue };
            let comment = comment.trim_start_matches(['/', '!']);
            is_code ^= comment.trim_start().starts_with("```");
            let breakable = !is_code && !comment.starts_with(" |") && !comment.starts_with("     ");
            let asks = comment.split_whitespace().next().is_some_and(|it| questions.contains(&it));
            if breakable && (asks || line.chars().count() > 100) {
                broken.push(format!("{}:{}: {}", file.display(), number + 1, line.trim()));
            }
        }
    }
    assert!(broken.is_empty(), "say it in the indicative, within 100:\n{}", broken.join("\n"));
}

/// Returns the length of the comment, string or character literal at the start of Rust source.
fn literal_length(source: &str) -> Option<usize> {
    if source.starts_with("//") {
        return source.find('\n');
    }
    if let Some(raw) = source.strip_prefix('r') {
        let inside = raw.trim_start_matches('#').strip_prefix('"')?;
        let end = format!("\"{}", "#".repeat(raw.len() - inside.len() - 1));
        return Some(source.len() - inside.len() + inside.find(&end)? + end.len());
    }
    if let Some(inside) = source.strip_prefix('"') {
        let mut is_escaped = false;
        let length = inside.find(|it| {
            let ends = it == '"' && !is_escaped;
            is_escaped = it == '\\' && !is_escaped;
            ends
        })?;
        return Some(length + 2);
    }
    // Only a quotation mark among the characters can be taken for something else.
    ["'\"'", "'\\\"'"].into_iter().find(|it| source.starts_with(it)).map(str::len)
}

/// Returns Rust source without its comments and strings. Lines keep their numbers.
fn code_of(mut source: &str) -> String {
    let mut code = String::new();
    while let Some(first) = source.chars().next() {
        if let Some(length) = literal_length(source) {
            code.extend(source[..length].matches('\n'));
            source = &source[length..];
        } else {
            code.push(first);
            source = &source[first.len_utf8()..];
        }
    }
    code
}

/// Returns a name in snake case, between underscores: `_port_role_` for `PortRole`.
fn delimited(name: &str) -> String {
    let mut snake = String::from("_");
    let mut follows_lowercase = false;
    for letter in name.chars() {
        if follows_lowercase && letter.is_uppercase() {
            snake.push('_');
        }
        follows_lowercase = letter.is_lowercase();
        snake.push(letter.to_ascii_lowercase());
    }
    snake + "_"
}

/// Code uses the field's terms. Comments and texts may use any word, and the name of a test is a
/// sentence, which may use plain verbs. A process is paused or terminated, never "stopped"; `words`
/// are a list, such as a shell's, never a text.
#[test]
fn no_name_is_a_metaphor() {
    let nowhere = "_wish _pulse _feel _books _speaker _beneath _strike _calm _door _scene";
    let only_in_sentences = "_told_ _untold_ _tell_ _tells_ _asked_ _unasked_ _hear_ _hears_ \
        _heard_ _unheard_ _play_ _played_ _beside_ _wrong_ _meaning _struck_ _stopped_ _in_words_ \
        _last_words_";
    let texts = [" words: String", "words: &str"];
    // The outcome that `self-test` prints under this name, and a method on the wire between PDs.
    let is_exempt = |file: &Path, name: &str| {
        name == "WrongEvidence" || (name == "tell" && file.ends_with("pd/group/driver.rs"))
    };
    let mut uses: BTreeMap<(String, bool), Vec<String>> = BTreeMap::new();
    let mut broken = Vec::new();
    for file in all_sources() {
        let code = code_of(&std::fs::read_to_string(&file).expect("a source"));
        let mut is_test = false;
        for (number, line) in code.lines().enumerate() {
            let place = format!("{}:{}", file.display(), number + 1);
            is_test |= line.contains("#[test]") || line.contains("#[tokio::test");
            let names = line.split(|it: char| !it.is_alphanumeric() && it != '_');
            for name in names.filter(|name| !name.is_empty() && !is_exempt(&file, name)) {
                uses.entry((name.to_owned(), is_test)).or_default().push(place.clone());
            }
            is_test &= !line.contains("fn ");
            if texts.iter().any(|it| line.contains(it)) {
                broken.push(format!("{place}: words"));
            }
        }
    }
    for ((name, is_sentence), places) in uses {
        let parts = delimited(&name);
        let has_any = |list: &str| list.split(' ').any(|it| parts.contains(it));
        if has_any(nowhere) || (!is_sentence && has_any(only_in_sentences)) {
            broken.extend(places.iter().map(|place| format!("{place}: {name}")));
        }
    }
    assert!(broken.is_empty(), "name the thing itself:\n{}", broken.join("\n"));
}

/// Returns the file that declares the module of a source file, and the module's name; `None` for a
/// crate's root.
fn declared_in(file: &Path) -> Option<(PathBuf, String)> {
    let (folder, stem) = (file.parent()?, file.file_stem()?.to_str()?);
    let (name, above) = match stem {
        "lib" | "main" => return None,
        "mod" => (folder.file_name()?.to_str()?, folder.parent()?),
        name => (name, folder),
    };
    let parent = ["mod.rs", "lib.rs", "main.rs"].map(|it| above.join(it));
    Some((parent.into_iter().find(|it| it.is_file())?, name.to_owned()))
}

/// Returns true if other crates can name a public type of a file: each module on its path is
/// public, or hands the type on.
fn is_exported(file: &Path, name: &str) -> bool {
    let mut file = file.to_owned();
    while let Some((parent, module)) = declared_in(&file) {
        let text = std::fs::read_to_string(&parent).expect("a source");
        let hands_on = text.split("pub use ").skip(1).any(|after| {
            let list = after.split(';').next().unwrap_or_default();
            list.split(|it: char| !it.is_alphanumeric() && it != '_').any(|word| word == name)
        });
        if !hands_on && !text.contains(&format!("pub mod {module};")) {
            return false;
        }
        file = parent;
    }
    true
}

#[test]
fn a_name_has_one_public_type_in_all_crates() {
    let mut found: BTreeMap<String, Vec<PathBuf>> = BTreeMap::new();
    for file in
        all_sources().into_iter().filter(|file| file.components().any(|it| it.as_os_str() == "src"))
    {
        let text = std::fs::read_to_string(&file).expect("a source");
        for line in text.lines() {
            let declared = ["pub struct ", "pub enum ", "pub trait ", "pub type "]
                .iter()
                .find_map(|kind| line.strip_prefix(kind));
            let Some(declared) = declared else { continue };
            let name: String = declared.chars().take_while(|it| it.is_alphanumeric()).collect();
            if is_exported(&file, &name) {
                found.entry(name).or_default().push(file.clone());
            }
        }
    }
    found.retain(|_, files| files.len() > 1);
    assert!(found.is_empty(), "say in each name whose it is: {found:#?}");
}
