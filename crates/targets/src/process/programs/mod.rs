//! Keeps the user's servers and client program as they were when a command first used them.
//!
//! [`hold`] opens their files, and `resolve` returns the path to execute. That is the user's own
//! path until the file there changes, and then a `replica` of the `held` file. The subprocesses of
//! a campaign inherit the descriptors, so all its runs test one build. The programs that a wrapper
//! script starts cannot be held; `wrapped` reports when they change.

#![expect(clippy::disallowed_methods, reason = "real processes are not simulated")]

mod held;
pub(crate) mod named;
mod replica;
#[cfg(test)]
mod tests;
mod wrapped;

use crate::{UnderTestError, process::ProcessIdentity};
pub(crate) use held::Stamp;
use held::{Descriptor, HeldFile};
use parking_lot::Mutex;
use plan::config::{Config, TargetConfig};
use serde::{Deserialize, Serialize};
use std::{
    collections::{BTreeMap, BTreeSet},
    path::{Path, PathBuf},
    process::Command,
    sync::LazyLock,
};

/// The variable in which a subprocess receives its parent's ID and [`Programs`].
const INHERITED: &str = "JEPSEN_HELD_PROGRAMS";

static PROGRAMS: LazyLock<Mutex<Programs>> =
    LazyLock::new(|| Mutex::new(inherited().unwrap_or_default()));

#[derive(Default, Serialize, Deserialize)]
struct Programs {
    /// The files, by the word that names each in a command.
    held: BTreeMap<PathBuf, HeldFile>,
    /// Those words that are arguments of the client's command, which no message may repeat.
    arguments: BTreeSet<PathBuf>,
    /// The list that `wrapped` keeps.
    wrapped: Option<Descriptor>,
    #[serde(skip)]
    warned: BTreeSet<String>,
}

/// Holds the programs of a configuration, unless they are held already. Fails if the build that
/// was held is lost.
pub fn hold(config: &Config) -> Result<(), UnderTestError> {
    config.require_arguments()?;
    let mut words: Vec<PathBuf> =
        config.workload.client_words().into_iter().map(PathBuf::from).collect();
    let mut programs = PROGRAMS.lock();
    programs.arguments.extend(words.iter().skip(1).filter(|word| word.is_file()).cloned());
    if let TargetConfig::Binaries(it) = &config.target {
        words.extend([&it.tikv_server, &it.pd_server].into_iter().chain(&it.upgrade_to).cloned());
    }
    for (index, word) in words.iter().enumerate() {
        let file = if index == 0 { on_path(word) } else { None };
        programs.hold(word, file.as_ref().unwrap_or(word));
        programs.resolve(word)?;
    }
    Ok(())
}

/// Fails if the program of the client's command is neither held nor a file.
pub fn require_client(config: &Config) -> Result<(), UnderTestError> {
    let Some(command) = &config.workload.client_command else { return Ok(()) };
    let exists =
        |program: &Path| is_held(program) || program.is_file() || on_path(program).is_some();
    if command.words().first().is_none_or(|program| exists(program.as_ref())) {
        return Ok(());
    }
    Err(UnderTestError::Unsuited(format!("--client-command {command}: its program does not exist")))
}

/// Returns true if a program can be started whether or not its file still exists.
pub fn is_held(program: &Path) -> bool {
    PROGRAMS.lock().held.contains_key(program)
}

/// Lets a subprocess of the tester use the same builds. What its wrapper scripts start is listed
/// only if its build `is_tested`, and not just compared with the tested one.
pub fn pass_on(command: &mut Command, is_tested: bool) -> std::io::Result<()> {
    let mut programs = serde_json::to_value(&*PROGRAMS.lock())?;
    if !is_tested {
        programs["wrapped"] = serde_json::Value::Null;
    }
    command.env(INHERITED, serde_json::to_string(&(std::process::id(), programs))?);
    Ok(())
}

/// Closes the files and removes their replicas, at the end of a command.
pub fn release() {
    *PROGRAMS.lock() = Programs::default();
}

/// Returns the path at which a program is what it was when it was held.
pub(crate) fn resolve(program: &Path) -> Result<PathBuf, UnderTestError> {
    PROGRAMS.lock().resolve(program)
}

/// Returns a path at which a held program can be read as it was.
pub(crate) fn content(program: &Path) -> Option<PathBuf> {
    Some(PROGRAMS.lock().held.get(program)?.content().to_owned())
}

/// Returns the file that a held program's word led to.
pub(crate) fn canonical(program: &Path) -> Option<PathBuf> {
    Some(PROGRAMS.lock().held.get(program)?.canonical().to_owned())
}

/// Returns the programs that wrapper scripts have started so far, each as it first ran.
pub(crate) fn all_wrapped() -> Vec<(PathBuf, Stamp)> {
    PROGRAMS.lock().wrapped.as_ref().map_or_default(wrapped::read)
}

/// Resolves every word of a command that names a held file.
pub(crate) fn resolve_all(words: &[String]) -> std::io::Result<Vec<PathBuf>> {
    words.iter().map(|word| resolve(word.as_ref()).map_err(std::io::Error::other)).collect()
}

/// Notes what the process group of a started program executes.
pub(crate) fn note_running(leader: &ProcessIdentity) {
    let (group, programs) = (leader.group(), PROGRAMS.lock());
    let Some(list) = &programs.wrapped else { return };
    let own = crate::process::own_program::installed_path();
    for process in group {
        if let Some(path) = process.executable.map(PathBuf::from)
            && path != own
            && !programs.held.values().any(|it| it.is_at(&path))
            && let Err(error) = wrapped::note(list, &path, process.pid)
        {
            tracing::debug!(%error, "cannot watch {}", path.display());
        }
    }
}

impl Programs {
    fn hold(&mut self, word: &Path, file: &Path) {
        // A program that cannot be read may still be executable. If it is not, its start says so.
        if !self.held.contains_key(word)
            && let Ok(Some(held)) = HeldFile::open(file)
        {
            self.held.insert(word.to_owned(), held);
            self.wrapped = self.wrapped.take().or_else(|| Descriptor::in_memory().ok());
        }
    }

    fn resolve(&mut self, word: &Path) -> Result<PathBuf, UnderTestError> {
        let Some(held) = self.held.get_mut(word) else { return Ok(word.to_owned()) };
        let mut warnings = self.wrapped.as_ref().map_or_default(wrapped::changes);
        let path = if held.is_in_place() {
            word.to_owned()
        } else {
            let name = if self.arguments.contains(word) {
                "a file of --client-command".as_ref()
            } else {
                word
            };
            let changed = format!("{} has changed since this command began", name.display());
            let (path, consequence) = held.replica().map_err(|error| {
                UnderTestError::Process(format!(
                    "{changed}, and the earlier build cannot be started: {error}"
                ))
            })?;
            warnings.push(format!("{changed}; {consequence}"));
            path
        };
        for warning in warnings.into_iter().filter(|it| self.warned.insert(it.clone())) {
            text::note(format_args!("warning: {warning}"));
        }
        Ok(path)
    }
}

fn inherited() -> Option<Programs> {
    let (parent, programs): (u32, _) =
        serde_json::from_str(&std::env::var(INHERITED).ok()?).ok()?;
    // A more distant descendant may have the variable without the descriptors.
    (parent == std::os::unix::process::parent_id()).then_some(programs)
}

/// Returns the file that `exec` finds for a bare name.
pub(crate) fn on_path(name: &Path) -> Option<PathBuf> {
    let folders = std::env::var_os("PATH").filter(|_| name.components().count() == 1)?;
    std::env::split_paths(&folders).map(|folder| folder.join(name)).find(|it| it.is_file())
}
