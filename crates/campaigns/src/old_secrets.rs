//! The credentials and the arguments of commands that earlier releases stored.
//!
//! In: a stored plan or the stored settings of a nightly run, which name them. Out: any text of the
//! same run without them, as it would be written today.

use crate::labels::label_part;
use plan::config::{COMMAND_FLAGS, UserCommand, flag_values, hide_arguments, shell_word};
use serde::{Serialize, de::DeserializeOwned};
use serde_json::{Value, json};

/// The places of commands in a plan.
const COMMANDS: [&str; 4] = [
    "/config/workload/client-command",
    "/config/target/kill-command",
    "/config/target/ssh-command",
    "/config/target/start-command",
];
/// A part of an argument that has this length and is no plain word is removed from any sentence.
const TOKEN_BYTES_MIN: usize = 6;

/// What a file of an earlier release reveals.
#[derive(Debug, Default)]
pub struct OldSecrets {
    commands: Vec<UserCommand>,
    /// Each `USER:PASSWORD@`.
    credentials: Vec<String>,
}

impl OldSecrets {
    /// Finds those of a plan, which need not be valid.
    pub fn of_plan(plan: &Value) -> Self {
        let mut secrets = Self::default();
        for command in COMMANDS.iter().filter_map(|place| plan.pointer(place)) {
            secrets.add_command(&strings(command).join(" "));
        }
        for address in strings(&plan["config"]["target"]["pd"]) {
            secrets.add_address(address);
        }
        secrets
    }

    /// Finds those in the settings of a nightly run, whose values are command lines.
    pub(crate) fn of_settings(settings: &Value) -> Self {
        let mut secrets = Self::default();
        for words in strings(settings).into_iter().filter_map(shlex::split) {
            for (flag, value) in flag_values(&words) {
                if COMMAND_FLAGS.contains(&flag) {
                    secrets.add_command(value);
                } else if flag == "--pd" {
                    value.split(',').for_each(|address| secrets.add_address(address));
                }
            }
        }
        secrets
    }

    fn add_command(&mut self, text: &str) {
        let command = UserCommand::from(text);
        if command.to_string() != text {
            self.commands.push(command);
            // One may be the beginning of another.
            self.commands.sort_by_key(|command| std::cmp::Reverse(command.reveal().len()));
        }
    }

    fn add_address(&mut self, address: &str) {
        let bare = address.split_once("://").map_or(address, |(_, bare)| bare);
        self.credentials.extend(bare.rfind('@').map(|at| bare[..=at].to_owned()));
    }

    /// Returns true if the file had none.
    pub fn is_empty(&self) -> bool {
        self.commands.is_empty() && self.credentials.is_empty()
    }

    /// Returns a text without them.
    pub fn hide_in(&self, text: &str) -> String {
        let mut text = text.to_owned();
        for credentials in &self.credentials {
            text = text.replace(credentials, "");
            if credentials.contains(':') {
                text = text.replace(&(label_part(credentials) + "-"), "");
            }
        }
        for command in &self.commands {
            let (whole, hidden) = (command.reveal(), &command.to_string());
            text = text.replace(&shell_word(whole), &shell_word(hidden)).replace(whole, hidden);
            if !label_part(whole).is_empty() {
                let [old, new] = [whole, hidden].map(|it| format!("-command-{}", label_part(it)));
                text = text.replace(&old, &new);
            }
        }
        for command in &self.commands {
            text = without_failed_call(command, &text);
            // A sentence, or a label that was shortened.
            if text.contains(' ') || text.contains("-command-") {
                text = hide_arguments(&tokens(command), &text);
            }
        }
        text
    }

    /// Removes them from a record that was read from a file.
    pub(crate) fn hide_in_record<T: Serialize + DeserializeOwned>(&self, record: &mut T) {
        if self.is_empty() {
            return;
        }
        let mut value = json!(record);
        self.hide_in_json(&mut value);
        if let Ok(hidden) = serde_json::from_value(value) {
            *record = hidden;
        }
    }

    /// Removes them from every string of a file's JSON.
    pub fn hide_in_json(&self, value: &mut Value) {
        if self.is_empty() {
            return;
        }
        if let Some(ssh) = value.pointer_mut("/config/target/ssh-command") {
            let hidden = UserCommand::from(strings(ssh).join(" ")).to_string();
            *ssh = hidden.split_whitespace().collect();
        }
        replace_strings(value, &|text| self.hide_in(text));
    }
}

/// Replaces every string and every name of a field.
pub(crate) fn replace_strings(value: &mut Value, replace: &dyn Fn(&str) -> String) {
    match value {
        Value::String(text) => *text = replace(text),
        Value::Array(items) => items.iter_mut().for_each(|item| replace_strings(item, replace)),
        Value::Object(fields) => {
            for (name, mut field) in std::mem::take(fields) {
                replace_strings(&mut field, replace);
                fields.insert(replace(&name), field);
            }
        }
        _ => {}
    }
}

fn strings(value: &Value) -> Vec<&str> {
    match value {
        Value::String(text) => vec![text],
        Value::Array(items) => items.iter().flat_map(strings).collect(),
        Value::Object(fields) => fields.values().flat_map(strings).collect(),
        _ => Vec::new(),
    }
}

/// An error quoted the command with its placeholders filled in, and then its output.
fn without_failed_call(command: &UserCommand, text: &str) -> String {
    let Some(program) = command.words().into_iter().next() else { return text.to_owned() };
    let Some((before, call)) = text.split_once(&format!("`{program} ")) else {
        return text.to_owned();
    };
    let (arguments, after) = call.split_once('`').unwrap_or((call, ""));
    let hidden = UserCommand::from(format!("{program} {arguments}"));
    let shown = if hidden.is_hidden() { &hidden } else { command };
    format!("{before}`{shown}`{}", command.hide_in(&without_failed_call(command, after)))
}

/// Returns the program, and the parts of the arguments that can be nothing else in a sentence.
/// They are found however the command was quoted or wrapped.
fn tokens(command: &UserCommand) -> Vec<String> {
    let is_token = |part: &&str| {
        part.len() >= TOKEN_BYTES_MIN
            && part.contains(|next: char| next.is_ascii_alphabetic())
            && part.contains(|next: char| next.is_ascii_digit() || next.is_ascii_uppercase())
    };
    let mut words = command.words().into_iter();
    let mut tokens = Vec::from_iter(words.next());
    for argument in words {
        let parts = argument.split(|next: char| !next.is_ascii_alphanumeric());
        tokens.extend(parts.filter(is_token).map(str::to_owned));
    }
    tokens
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_form_in_which_a_release_wrote_them_goes() {
        let kill = "sh -c 'stop {store} --pass hunter'";
        let target =
            format!("attach --pd http://admin:sesame@pd:1 --kill-command {}", shell_word(kill));
        let plan = json!({"config": {"target": {
            "pd": ["http://admin:sesame@pd:1"], "kill-command": kill, "ssh-command": ["sshpass", "-phunter"],
        }}});
        let texts = [
            format!("jepsen-tikv test --target {target}"),
            format!("will kill stores with `{kill}`"),
            "`sh -c stop 4 --pass hunter` failed (exit status: 1): bad password hunter".into(),
            label_part(&target),
        ];
        for secrets in [OldSecrets::of_plan(&plan), OldSecrets::of_settings(&json!([target]))] {
            for hidden in texts.iter().map(|text| secrets.hide_in(text)) {
                assert!(!hidden.contains("hunter") && !hidden.contains("sesame"), "{hidden}");
            }
        }
        let mut hidden = plan.clone();
        OldSecrets::of_plan(&plan).hide_in_json(&mut hidden);
        assert!(!hidden.to_string().contains("hunter"), "{hidden}");
        assert!(OldSecrets::of_plan(&hidden).is_empty());
    }
}
