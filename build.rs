//! Finds the commit for `--version` and runs: in `JEPSEN_TIKV_COMMIT`, or else in git.
//! It also compiles the C part of the static binary.

use std::{env, path::Path, process::Command};

const VARIABLE: &str = "JEPSEN_TIKV_COMMIT";
const DIGITS: usize = 8;

fn main() {
    println!("cargo:rerun-if-env-changed={VARIABLE}");
    let commit = env::var(VARIABLE).ok().filter(|it| !it.is_empty()).or_else(checked_out);
    println!("cargo:rustc-env=COMMIT={:.DIGITS$}", commit.as_deref().unwrap_or_default());
    let commit = commit.map_or_default(|it| format!(" ({it:.DIGITS$})"));
    println!("cargo:rustc-env=VERSION_WITH_COMMIT={}{commit}", env!("CARGO_PKG_VERSION"));
    if env::var("TARGET").is_ok_and(|it| it == "x86_64-unknown-linux-musl") {
        replace_string_functions();
    }
}

fn replace_string_functions() {
    let source = "src/musl/strings.c";
    println!("cargo:rerun-if-changed={source}");
    cc::Build::new()
        .file(source)
        // C23, by the only name that GCC 13 on GitHub's runners has for it.
        .std("gnu2x")
        .opt_level(2)
        // Otherwise the compiler may turn the loop of memcpy into a call of memcpy.
        .flag("-fno-builtin")
        .compile("strings");
    println!("cargo:rustc-link-arg=-Wl,--wrap=memcpy,--wrap=memcmp");
}

fn checked_out() -> Option<String> {
    // Sources that were unpacked inside another repository do not have its commit.
    if !Path::new(".git").exists() {
        return None;
    }
    // The log changes with every commit. Cargo would take a missing file for a changed one.
    let files = git(&["rev-parse", "--git-path", "HEAD", "--git-path", "logs/HEAD"])?;
    for file in files.lines().filter(|it| Path::new(it).exists()) {
        println!("cargo:rerun-if-changed={file}");
    }
    git(&["rev-parse", "HEAD"])
}

fn git(arguments: &[&str]) -> Option<String> {
    let output = Command::new("git").args(arguments).output().ok()?;
    output.status.success().then(|| String::from_utf8_lossy(&output.stdout).trim().to_owned())
}
