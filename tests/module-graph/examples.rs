//! Small crates that break each rule, and ones that only seem to.

use crate::rules;
use std::fs;

/// Returns the violations of a crate that consists of these files.
fn violations(files: &[(impl AsRef<str>, impl AsRef<str>)]) -> Vec<String> {
    let source = tempfile::tempdir().expect("a folder");
    for (name, text) in files {
        let file = source.path().join(name.as_ref());
        fs::create_dir_all(file.parent().expect("a folder")).expect("created");
        fs::write(file, text.as_ref()).expect("written");
    }
    rules::violations(source.path())
}

/// Returns the violations of two folders, of which `high` imports `low`, whose code is given.
fn with_low_code(code: &str) -> Vec<String> {
    violations(&[
        ("lib.rs", "mod high; mod low; pub use high::Top as Renamed; pub use high::*;"),
        ("high/mod.rs", "mod top; pub use self::top::{Made, Top, run};"),
        ("high/top.rs", "pub struct Top(crate::low::Base); pub const fn run() {} make! { Made }"),
        ("low/mod.rs", &format!("pub struct Base; {code}")),
    ])
}

#[test]
fn a_cycle_between_folders_is_reported_with_its_imports() {
    let expected = [
        "a cycle through high/, low/",
        "  high/top.rs -> low/mod.rs: Base",
        "  low/mod.rs -> high/top.rs: Top",
    ];
    assert_eq!(with_low_code("use crate::high::Top;"), [expected.join("\n")]);
}

#[test]
fn every_way_to_name_an_item_is_an_import() {
    for code in [
        "use super::{high::{self, Top as _}};",
        "use crate::Renamed;",
        "use crate::Top;",
        "use crate::high::Made;",
        "use crate::high::*; fn f() { run() }",
        "use crate::high; fn f() { println!(\"{}\", high::Top::NAME) }",
        "fn f() { use crate::high::run; }",
        "fn f() { for _ in 0..crate::high::run() {} }",
        "mod inner { type T = super::super::high::Top; }",
        "pub use crate::high::Top; fn f(_: Top) {}",
        "#[cfg(test)] mod tests {} use crate::high::Top;",
    ] {
        assert_eq!(with_low_code(code).len(), 1, "{code}");
    }
}

#[test]
fn tests_comments_namesakes_and_re_exports_are_no_imports() {
    for code in [
        "#[cfg(test)] mod tests { use crate::high::Top; }",
        "#[cfg(test)] use crate::high::Top;",
        "impl Base { #[cfg(test)] fn f() { crate::high::run() } }",
        "/// See [`crate::high::Top`].\nconst TEXT: &str = \"crate::high::Top\";",
        "use crate::high::*; fn f(base: Base) { base.run(); let run = || (); run() }",
        "use crate::high::*; use elsewhere::Top; fn f(_: Top) {}",
        "pub use crate::high::Top;",
    ] {
        assert_eq!(with_low_code(code), [""; 0], "{code}");
    }
}

#[test]
fn a_subfolder_does_not_import_a_file_that_depends_on_it() {
    let found = violations(&[
        ("lib.rs", "mod inner; pub struct Shared; fn f() { inner::run() }"),
        ("inner.rs", "mod work; pub use work::run;"),
        ("inner/work.rs", "pub fn run(_: crate::Shared) {}"),
    ]);
    assert!(
        matches!(&found[..], [only] if only.starts_with("a cycle through inner/\n")),
        "{found:?}"
    );
}

/// Returns the violations of a crate in which each file imports the next, and the last the first.
fn of_ring(length: usize) -> Vec<String> {
    let declarations: Vec<String> = (0..length).map(|number| format!("mod m{number};")).collect();
    let mut files = vec![("lib.rs".to_owned(), declarations.concat())];
    for number in 0..length {
        let next = (number + 1) % length;
        files.push((format!("m{number}.rs"), format!("pub struct T(super::m{next}::T);")));
    }
    violations(&files)
}

#[test]
fn a_cycle_may_have_five_files_and_not_six() {
    assert_eq!(of_ring(5), [""; 0]);
    let found = of_ring(6).concat();
    assert!(found.starts_with("a cycle of 6 files\n  m0.rs -> m1.rs: T\n"), "{found}");
    assert_eq!(found.lines().count(), 7);
}

#[test]
fn a_folder_may_have_25_files_and_not_26() {
    let of_folder = |count: usize| {
        let files: Vec<_> = (0..count).map(|number| (format!("a/b/m{number}.rs"), "")).collect();
        violations(&files)
    };
    assert_eq!(of_folder(25), [""; 0]);
    assert_eq!(of_folder(26), ["26 files side by side in ./a/b"]);
}
