//! Lets TiKV and PD check their configuration before a cluster starts with the user's settings.
//!
//! In: a server's binary and a configuration file. Out: success, or the server's own message. A
//! running server ignores unknown keys, so a misspelt setting would otherwise test nothing.

use crate::{UnderTestError, process::programs::resolve};
use std::{collections::BTreeSet, path::Path, process::Stdio, time::Duration};

/// The longest time that a server may take for the check.
const CHECK_WITHIN: Duration = Duration::from_mins(1);
/// What both servers print for a good file. PD exits with 0 for a bad one too.
const SUCCESS: &str = "config check successful";
/// The beginning of TiKV's list of unknown keys, which it prints after all other checks passed.
const UNKNOWN_KEYS: &str = "unknown configuration options: ";
/// The sections in which TiKV's check accepts any unknown key, because serde flattens them.
const LENIENT_SECTIONS: [&str; 2] = ["raftstore.", "raft-engine."];
/// The number of characters kept of a server's message.
const MESSAGE_MAX: usize = 600;

/// Checks the text of a file. Only the `given` keys count as unknown: older versions lack some of ours.
pub async fn check(program: &Path, text: &str, given: &[&str]) -> Result<(), UnderTestError> {
    // TiKV's validation may create its data directory.
    let scratch = tempfile::tempdir().map_err(UnderTestError::Io)?;
    let file = scratch.path().join("settings.toml");
    std::fs::write(&file, text).map_err(UnderTestError::Io)?;
    let mut message = objection(&output(program, &file, scratch.path()).await?, given);
    if message.is_none() {
        let unknown = silently_ignored(program, given, scratch.path()).await?;
        message = (!unknown.is_empty()).then(|| format!("{UNKNOWN_KEYS}{}", unknown.join(", ")));
    }
    let Some(message) = message else { return Ok(()) };
    let name = program.file_name().unwrap_or_default().to_string_lossy();
    Err(UnderTestError::Unsuited(format!("{name} rejects the settings: {message}")))
}

/// Returns the unknown keys that TiKV's check does not report. Only an unknown key can have a value
/// of a type that no setting has.
async fn silently_ignored<'a>(
    program: &Path,
    given: &[&'a str],
    scratch: &Path,
) -> Result<Vec<&'a str>, UnderTestError> {
    let (probe, mut unknown) = (scratch.join("probe.toml"), Vec::new());
    for key in given.iter().filter(|key| LENIENT_SECTIONS.iter().any(|it| key.starts_with(it))) {
        std::fs::write(&probe, format!("{key} = [[1]]\n")).map_err(UnderTestError::Io)?;
        if output(program, &probe, scratch).await?.lines().any(|line| line == SUCCESS) {
            unknown.push(*key);
        }
    }
    Ok(unknown)
}

/// Runs `--config-check`, and returns all that it printed.
async fn output(program: &Path, file: &Path, scratch: &Path) -> Result<String, UnderTestError> {
    let mut command = tokio::process::Command::new(resolve(program)?);
    command.arg("--config-check").arg("--config").arg(file);
    command.current_dir(scratch).env("RUST_BACKTRACE", "0");
    printed(command, program, "--config-check").await
}

/// Runs `--version`, and returns all that it printed.
pub async fn version(program: &Path) -> Result<String, UnderTestError> {
    let mut command = tokio::process::Command::new(resolve(program)?);
    command.arg("--version");
    printed(command, program, "--version").await
}

/// Returns the keys that a tikv-server lists with `--config-info`, if it lists any.
pub async fn keys(program: &Path) -> Option<BTreeSet<String>> {
    let mut command = tokio::process::Command::new(resolve(program).ok()?);
    command.args(["--config-info", "json"]);
    listed_keys(&printed(command, program, "--config-info").await.ok()?)
}

fn listed_keys(printed: &str) -> Option<BTreeSet<String>> {
    let mut documents = serde_json::Deserializer::from_str(printed).into_iter();
    let info: serde_json::Value = documents.next()?.ok()?;
    info["Parameters"].as_array()?.iter().map(|it| Some(it["Name"].as_str()?.to_owned())).collect()
}

/// Runs a command within a deadline, and returns all that it printed. Errors name the last two.
pub async fn printed(
    mut command: tokio::process::Command,
    program: &Path,
    flag: &str,
) -> Result<String, UnderTestError> {
    let output = command.stdin(Stdio::null()).kill_on_drop(true).output();
    let failed =
        |why: String| UnderTestError::Process(format!("{} {flag} {why}", program.display()));
    let output = tokio::time::timeout(CHECK_WITHIN, output).await;
    let output = output.map_err(|_| failed(format!("took over {} s", CHECK_WITHIN.as_secs())))?;
    let output = output.map_err(|error| failed(format!("did not start: {error}")))?;
    Ok(String::from_utf8_lossy(&[output.stdout, output.stderr].concat()).into_owned())
}

/// Returns what the output of a check has against the user's settings.
fn objection(printed: &str, given: &[&str]) -> Option<String> {
    if printed.lines().any(|line| line == SUCCESS) {
        return None;
    }
    if let Some(keys) = printed.lines().find_map(|line| line.strip_prefix(UNKNOWN_KEYS)) {
        // An unknown section is reported by its own name.
        let is_within = |key: &str, section: &str| {
            key.strip_prefix(section).is_some_and(|rest| rest.is_empty() || rest.starts_with('.'))
        };
        let is_given = |unknown: &&str| {
            given.iter().any(|it| is_within(it, unknown) || is_within(unknown, it))
        };
        let unknown: Vec<&str> = keys.split(", ").filter(is_given).collect();
        return (!unknown.is_empty()).then(|| format!("{UNKNOWN_KEYS}{}", unknown.join(", ")));
    }
    // TiKV reports a value of the wrong type by a panic, whose frame says nothing.
    let is_frame = |line: &&str| line.starts_with("thread '") || line.starts_with("note: run with");
    let lines = printed.lines().map(str::trim).filter(|line| !line.is_empty() && !is_frame(line));
    let message = lines.collect::<Vec<_>>().join(" ");
    let message = message.split_once(".toml, err ").map_or(&*message, |(_, cause)| cause);
    // A position would be in the generated file, which the user did not write.
    let message = message.split(" at line ").next().unwrap_or_default();
    Some(if message.is_empty() {
        "it exited without a message".to_owned()
    } else {
        message.chars().take(MESSAGE_MAX).collect()
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_the_users_keys_count_as_unknown() {
        let printed = "unknown configuration options: server.graceful-shutdown-timeout, raftstor\n";
        assert_eq!(objection(printed, &["raftstore.capacity"]), None);
        assert_eq!(
            objection(printed, &["raftstor.capacity"]).as_deref(),
            Some("unknown configuration options: raftstor")
        );
    }

    #[test]
    fn keys_are_read_from_the_listing_and_a_refusal_lists_none() {
        let listing = r#"{"Parameters":[{"Name":"a.b","DefaultValue":null}]} a warning"#;
        assert_eq!(listed_keys(listing), Some(["a.b".to_owned()].into()));
        assert_eq!(listed_keys("error: unexpected argument '--config-info'"), None);
    }

    #[test]
    fn anything_but_the_line_of_success_is_an_objection() {
        assert_eq!(objection("a warning\nconfig check successful\n", &["a"]), None);
        for (printed, message) in [
            ("Config contains undefined item: a\n", "Config contains undefined item: a"),
            ("", "it exited without a message"),
            (
                "\nthread 'main' panicked at main.rs:188:17:\ninvalid auto generated configuration \
                 file /r/tikv.toml, err invalid type\nnote: run with `RUST_BACKTRACE=1`\n",
                "invalid type",
            ),
        ] {
            assert_eq!(objection(printed, &["a"]).as_deref(), Some(message));
        }
    }
}
