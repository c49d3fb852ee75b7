//! Identifies the programs of a run by version, commit and content.
//!
//! In: a configuration. Out: a [`Build`] of the tester, of each server and of the client program.
//! A file is read only once, unless it changes.

use crate::{
    blocking,
    preflight::{client_libraries, survey},
    process::{
        own_program,
        programs::{self, Stamp},
    },
    servers::{
        configuration_check,
        tiup::{self, Component},
    },
};
use parking_lot::Mutex;
use plan::config::{Config, ServerSetting, TargetConfig};
use ring::digest::{Context, SHA256, digest};
use run_directory::plain_file;
use serde::{Deserialize, Serialize};
use std::{
    fmt,
    fs::File,
    io::{self, Read},
    path::{Path, PathBuf},
    sync::LazyLock,
};

/// Shells and interpreters are here. They are part of the machine, and not of what is tested.
const SYSTEM: [&str; 7] =
    ["/bin", "/lib", "/lib64", "/usr/bin", "/usr/lib", "/usr/lib64", "/usr/sbin"];
/// The number of digits that people compare.
const DIGITS_SHOWN: usize = 12;

/// The files that were read, each in the version that it then had.
static READ: Mutex<Vec<(Stamp, Build)>> = Mutex::new(Vec::new());
/// The servers that were asked for their versions. A wrapped program is not, although the same file
/// may be another target's server.
static ASKED: Mutex<Vec<Build>> = Mutex::new(Vec::new());

static TESTER: LazyLock<Build> = LazyLock::new(|| Build {
    program: Program::Tester,
    version: env!("CARGO_PKG_VERSION").into(),
    commit: run_directory::tester::commit().unwrap_or_default().into(),
    sha256: File::open(own_program::PATH).and_then(sha256).unwrap_or_default(),
    ..Build::default()
});

/// What a program is to a run.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Program {
    /// A `tikv-server`.
    Tikv,
    /// A `pd-server`.
    Pd,
    /// The `tikv-server` of `--upgrade-to`.
    Upgrade,
    /// The user's settings of a target's servers.
    Settings,
    /// A file of `--client-command`.
    Client,
    /// The code that the client program may load as it runs.
    Libraries,
    /// A program that a wrapper script names or has started.
    Wrapped,
    /// `jepsen-tikv` itself.
    #[default]
    Tester,
}

/// One program as a run had it. What is not known is empty.
#[derive(Debug, Clone, Default, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(default)]
pub struct Build {
    /// A server's target, a client's command and the place of a file in it, or a wrapped program's path.
    #[serde(skip_serializing_if = "String::is_empty")]
    pub of: String,
    /// Its role in the run.
    pub program: Program,
    /// The version that it reports.
    #[serde(skip_serializing_if = "String::is_empty")]
    pub version: String,
    /// The commit that it reports.
    #[serde(skip_serializing_if = "String::is_empty")]
    pub commit: String,
    /// The hash of its file.
    #[serde(skip_serializing_if = "String::is_empty")]
    pub sha256: String,
    /// The time of its compilation that it reports, in UTC.
    #[serde(skip_serializing_if = "String::is_empty")]
    pub built: String,
    /// The profile that a TiKV reports, such as `debug` or `release`.
    #[serde(skip_serializing_if = "String::is_empty")]
    pub profile: String,
}

impl Build {
    /// Returns the build of this program.
    pub fn of_tester() -> Self {
        TESTER.clone()
    }

    /// Returns the builds with which a run would begin now. `target` is the name of its target.
    /// A playground's servers are known beforehand only if its version is a release or `nightly`.
    pub fn all_of(config: &Config, target: &str) -> Vec<Self> {
        let _ = programs::hold(config);
        let mut all = match &config.target {
            TargetConfig::Binaries(it) => {
                let mut all = vec![
                    server(Program::Tikv, &it.tikv_server),
                    server(Program::Pd, &it.pd_server),
                ];
                all.extend(it.upgrade_to.iter().map(|it| server(Program::Upgrade, it)));
                all
            }
            TargetConfig::Attach(_) => {
                let listed = survey::builds(config).unwrap_or_default().into_iter();
                listed.map(|it| Self::reported(it.component, &it.version, &it.commit)).collect()
            }
            TargetConfig::Playground(it) if it.version.as_deref() == Some("nightly") => {
                let installed = |(program, component)| {
                    let path = tiup::server(&it.tiup, component, "nightly").ok()?;
                    Some(server(program, &path))
                };
                let servers = [(Program::Tikv, Component::Tikv), (Program::Pd, Component::Pd)];
                servers.into_iter().filter_map(installed).collect()
            }
            TargetConfig::Playground(it) => {
                let release = it.version.iter().filter(|it| it.matches('.').count() == 2);
                release.flat_map(|it| ["tikv", "pd"].map(|of| Self::reported(of, it, ""))).collect()
            }
            TargetConfig::Embedded | TargetConfig::Simulated => Vec::new(),
        };
        for it in &mut all {
            target.clone_into(&mut it.of);
        }
        all.extend(client(config));
        all.extend(named_by_wrappers(config));
        all.push(Self::of_tester());
        all.sort();
        all.dedup();
        all
    }

    /// Returns the user's settings of a target as a part of its build. No settings have no hash.
    pub fn of_settings(settings: &[ServerSetting], target: &str) -> Self {
        let mut build = Self { of: target.into(), program: Program::Settings, ..Self::default() };
        if !settings.is_empty() {
            let lines: Vec<String> = settings.iter().map(ToString::to_string).collect();
            build.sha256 = hex::encode(digest(&SHA256, lines.join("\n").as_bytes()));
        }
        build
    }

    /// Returns the libraries of a client program, unless its own files are all that it runs.
    /// A different hash shows a change, but an equal one does not rule it out.
    pub fn of_client_libraries(config: &Config) -> Option<Self> {
        let command = config.workload.client_command.as_ref()?;
        let sha256 = client_libraries::hash(&command.words())?;
        Some(Self {
            of: command.to_string(),
            program: Program::Libraries,
            sha256,
            ..Self::default()
        })
    }

    /// Returns a server's build as PD lists it.
    pub fn reported(component: &str, version: &str, commit: &str) -> Self {
        let program = if component == "pd" { Program::Pd } else { Program::Tikv };
        Self { program, version: version.into(), commit: commit.into(), ..Self::default() }
    }

    /// Returns the programs that wrapper scripts have started so far, as their files are now.
    pub fn all_wrapped() -> Vec<Self> {
        let build = |(path, started): (PathBuf, Stamp)| {
            let now = Self::of_wrapped(&path)?;
            // A file that was replaced before it was first read is not the one that ran.
            let was_read = READ.lock().iter().any(|it| it.0 == started);
            Some(if was_read { now } else { Self { sha256: String::new(), ..now } })
        };
        let all = programs::all_wrapped().into_iter();
        all.filter(|(path, _)| !is_of_system(path)).filter_map(build).collect()
    }

    /// Returns the wrapped program at a path, if it can be read.
    fn of_wrapped(path: &Path) -> Option<Self> {
        let build = read(path, || plain_file::open(path))?;
        Some(Self { of: path.display().to_string(), program: Program::Wrapped, ..build })
    }

    /// Names the program. Two builds with one name are the same program at different times.
    pub fn name(&self) -> String {
        let of = &self.of;
        match self.program {
            Program::Tikv => format!("TiKV of {of}"),
            Program::Pd => format!("PD of {of}"),
            Program::Upgrade => format!("TiKV to which {of} upgrades"),
            Program::Settings => format!("server configuration of {of}"),
            Program::Client => format!("client {of}"),
            Program::Libraries => format!("libraries of client {of}"),
            Program::Wrapped => format!("wrapped {of}"),
            Program::Tester => "jepsen-tikv".into(),
        }
    }

    /// Returns text such as `8.5.7, commit 3f446cfa9eb1, SHA-256 0f3a5c11d2e4`.
    pub fn identity(&self) -> String {
        let digits =
            |of: &str, all: &str| (!all.is_empty()).then(|| format!("{of} {all:.DIGITS_SHOWN$}"));
        let version = Some(self.version.clone()).filter(|it| !it.is_empty());
        let parts = [version, digits("commit", &self.commit), digits("SHA-256", &self.sha256)];
        let known: Vec<String> = parts.into_iter().flatten().collect();
        match self.program {
            _ if !known.is_empty() => known.join(", "),
            Program::Settings => "none".into(),
            _ => "unidentified".into(),
        }
    }
}

impl fmt::Display for Build {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}: {}", self.name(), self.identity())
    }
}

fn server(program: Program, word: &Path) -> Build {
    let (own, mut asked) =
        (Build { of: word.display().to_string(), program, ..held(word) }, ASKED.lock());
    let is_same =
        |it: &&Build| !own.sha256.is_empty() && (&it.of, &it.sha256) == (&own.of, &own.sha256);
    if let Some(earlier) = asked.iter().find(is_same) {
        return Build { program, ..earlier.clone() };
    }
    let printed = blocking(async { configuration_check::version(word).await.ok() });
    let field = |name| field(printed.as_deref().unwrap_or_default(), name);
    let build = Build {
        version: field("Release Version:"),
        commit: field("Git Commit Hash:"),
        built: field("UTC Build Time:"),
        profile: field("Profile:"),
        ..own
    };
    asked.push(build.clone());
    build
}

/// Returns the programs that the scripts among a configuration's programs name.
fn named_by_wrappers(config: &Config) -> Vec<Build> {
    let mut words: Vec<PathBuf> =
        config.workload.client_words().into_iter().map(Into::into).collect();
    if let TargetConfig::Binaries(it) = &config.target {
        words.extend([&it.tikv_server, &it.pd_server].into_iter().chain(&it.upgrade_to).cloned());
    }
    let named =
        words.iter().filter_map(|it| Some(programs::named::programs(it, &programs::content(it)?)));
    let own =
        named.flatten().filter(|(_, path)| path.canonicalize().is_ok_and(|it| !is_of_system(&it)));
    own.filter_map(|(_, path)| Build::of_wrapped(&path))
        .filter(|it| it.sha256 != TESTER.sha256)
        .collect()
}

/// An interpreter counts only if the command has no other program.
fn client(config: &Config) -> Vec<Build> {
    let Some(command) = &config.workload.client_command else { return Vec::new() };
    let mut words: Vec<(usize, String)> = command.words().into_iter().enumerate().collect();
    words.retain(|(_, word)| programs::is_held(word.as_ref()));
    let is_own = |(_, word): &(usize, String)| {
        programs::canonical(word.as_ref()).is_some_and(|it| !is_of_system(&it))
    };
    if words.iter().any(is_own) {
        words.retain(is_own);
    }
    let build = |(place, word): (usize, String)| Build {
        program: Program::Client,
        of: if place == 0 { word.clone() } else { format!("{command}, argument {place}") },
        ..held(word.as_ref())
    };
    words.into_iter().map(build).collect()
}

/// A program that cannot be read may still be executable.
fn held(word: &Path) -> Build {
    let own = match programs::content(word) {
        Some(path) => read(&path, || File::open(&path)),
        None => read(word, || plain_file::open(word)),
    };
    own.unwrap_or_default()
}

fn read(path: &Path, open: impl FnOnce() -> io::Result<File>) -> Option<Build> {
    let (stamp, mut all) = (Stamp::of(path).ok()?, READ.lock());
    if let Some((_, build)) = all.iter().find(|it| it.0 == stamp) {
        return Some(build.clone());
    }
    let build = Build { sha256: open().and_then(sha256).ok()?, ..Build::default() };
    all.push((stamp, build.clone()));
    Some(build)
}

/// Returns the value of a line of `--version`. A build without one says `Unknown …` or `None`.
fn field(printed: &str, name: &str) -> String {
    let value = printed.lines().find_map(|it| it.strip_prefix(name)).unwrap_or_default().trim();
    let is_known = !value.starts_with("Unknown") && value != "None";
    if is_known { value.chars().take(100).collect() } else { String::new() }
}

pub(super) fn is_of_system(path: &Path) -> bool {
    SYSTEM.iter().any(|it| path.starts_with(it))
}

fn sha256(mut file: File) -> io::Result<String> {
    let (mut hash, mut block) = (Context::new(&SHA256), vec![0; 1 << 20]);
    while let length @ 1.. = file.read(&mut block)? {
        hash.update(&block[..length]);
    }
    Ok(hex::encode(hash.finish()))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_wrapped_program_is_its_content_at_that_moment() {
        let folder = tempfile::tempdir().expect("a folder");
        let path = folder.path().join("server");
        assert_eq!(Build::of_wrapped(&path), None);
        std::fs::write(&path, "abc").expect("written");
        let first = Build::of_wrapped(&path).expect("readable");
        // The example of FIPS 180.
        assert_eq!(first.identity(), "SHA-256 ba7816bf8f01");
        std::fs::write(&path, "abcd").expect("written");
        let second = Build::of_wrapped(&path).expect("readable");
        assert!(first != second && first.name() == second.name());
    }

    #[test]
    fn a_commit_that_a_build_does_not_know_is_empty() {
        let printed = "TiKV\nRelease Version:   8.5.7\nGit Commit Hash:   Unknown git hash\n";
        let fields = ["Release Version:", "Git Commit Hash:"].map(|it| field(printed, it));
        assert_eq!(fields, ["8.5.7", ""]);
    }

    #[test]
    fn a_file_that_is_both_a_server_and_wrapped_has_its_version_only_as_the_server() {
        let folder = tempfile::tempdir().expect("a folder");
        let path = folder.path().join("server");
        let script =
            "printf '#!/bin/sh\\necho Release Version: 8.5.7\\n' >\"$0\" && chmod +x \"$0\"";
        let written = std::process::Command::new("sh").args(["-c", script]).arg(&path).status();
        assert!(written.expect("a shell").success());
        let wrapped = Build::of_wrapped(&path);
        assert_eq!(server(Program::Tikv, &path).version, "8.5.7");
        assert_eq!(Build::of_wrapped(&path), wrapped);
    }
}
