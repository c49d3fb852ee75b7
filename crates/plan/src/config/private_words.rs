//! Finds what is private in flags that were not parsed yet: credentials in addresses, and the
//! arguments of commands.

use super::user_command::{COMMAND_FLAGS, UserCommand};
use crate::PlanError;
use text::shell::shell_command;

/// The flags whose values are addresses.
const ADDRESS_FLAGS: [&str; 3] = ["--image", "--pd", "--ssh"];

/// Returns each word of a command line with the flag whose value it may be.
pub fn flag_values(words: &[String]) -> impl Iterator<Item = (&str, &str)> {
    let previous = std::iter::once("").chain(words.iter().map(String::as_str));
    previous.zip(words).map(|(previous, word)| {
        let is_value = COMMAND_FLAGS.contains(&previous) || !word.starts_with("--");
        word.split_once('=').filter(|_| !is_value).unwrap_or((previous, word))
    })
}

/// Rejects the value of a flag if it has an address with credentials. The error does not repeat it.
pub fn reject_credentials(flag: &str, value: &str) -> Result<(), PlanError> {
    if !ADDRESS_FLAGS.contains(&flag) || bare_list(flag, value) == value {
        return Ok(());
    }
    let advice = match flag {
        "--ssh" => "pass USER@HOST, and log in with a key",
        "--image" => "pass the image's name, and log in with the cluster's imagePullSecrets",
        _ => "pass HOST:PORT, and authenticate with --ca, --cert and --key",
    };
    Err(PlanError::Config(format!("{flag} must not contain credentials: {advice}")))
}

/// Returns the value of one of [`ADDRESS_FLAGS`] without its credentials.
pub(super) fn bare_address<'a>(flag: &str, address: &'a str) -> &'a str {
    let without_query = |address: &'a str| address.split(['?', '#']).next().unwrap_or_default();
    let Some((user, host)) = address.rsplit_once('@') else { return without_query(address) };
    let has_credentials = match flag {
        "--ssh" => user.trim_start_matches("ssh://").contains(':'),
        "--image" => !host.starts_with("sha") || user.contains('@'),
        _ => true,
    };
    without_query(if has_credentials { host } else { address })
}

/// Returns a text without the credentials of its URLs and of its `USER:PASSWORD@HOST:PORT`.
pub fn without_credentials(text: &str) -> String {
    let is_separator = |character: char| character.is_whitespace() || "'\"`".contains(character);
    let mut bare = String::new();
    for word in text.split_inclusive(is_separator) {
        let (before, host) = word.rsplit_once('@').unwrap_or(("", word));
        let has_port = host.split_once(':').is_some_and(|(name, port)| {
            !name.starts_with("sha") && port.starts_with(|digit: char| digit.is_ascii_digit())
        });
        match before.split_once("://") {
            Some((scheme, _)) => bare.extend([scheme, "://", host]),
            None if has_port && before.contains(':') && !before.contains('@') => {
                bare.push_str(host);
            }
            None => bare.push_str(word),
        }
    }
    bare
}

/// Returns the words of a command line as they may be printed or stored.
pub fn hidden_words(words: &[String]) -> Vec<String> {
    let hide = |(word, (flag, value)): (&String, (&str, &str))| {
        let joined_flag = &word[..word.len() - value.len()];
        if COMMAND_FLAGS.contains(&flag) {
            format!("{joined_flag}{}", UserCommand::from(value))
        } else if ADDRESS_FLAGS.contains(&flag) {
            format!("{joined_flag}{}", bare_list(flag, value))
        } else {
            word.clone()
        }
    };
    words.iter().zip(flag_values(words)).map(hide).collect()
}

/// Like [`hidden_words`], for words that are quoted as for a shell. A line with nothing to hide
/// stays as it is.
pub fn hidden_line(line: &str) -> String {
    let Some(words) = shlex::split(line).filter(|words| !lacks_quotes(words)) else {
        return line_until_private(line);
    };
    let hidden = hidden_words(&words);
    if hidden == words { line.to_owned() } else { shell_command(hidden) }
}

/// Cuts a line that could not be parsed after the first flag whose value may be private.
pub fn line_until_private(line: &str) -> String {
    let private = COMMAND_FLAGS.iter().chain(&ADDRESS_FLAGS);
    let first = private.filter_map(|flag| Some(line.find(flag)? + flag.len())).min();
    first.map_or_else(|| line.to_owned(), |end| format!("{}…", &line[..end]))
}

/// Returns true if a command is followed by a word that is no flag.
fn lacks_quotes(words: &[String]) -> bool {
    let mut with_next = flag_values(words).zip(words.iter().skip(1));
    with_next.any(|((flag, _), next)| COMMAND_FLAGS.contains(&flag) && !next.starts_with("--"))
}

/// A password may contain a comma, so a list with credentials is not split.
fn bare_list(flag: &str, list: &str) -> String {
    let is_bare = list.split(',').all(|address| bare_address(flag, address) == address);
    if is_bare { list } else { bare_address("--pd", list) }.to_owned()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_addresses_with_credentials_are_rejected() {
        for (flag, address, is_rejected) in [
            ("--pd", "http://admin:secret@pd:2379", true),
            ("--pd", "secret@pd:2379", true),
            ("--pd", "pd:2379/?token=secret", true),
            ("--pd", "http://[::1]:2379", false),
            ("--ssh", "me:secret@host", true),
            ("--ssh", "ssh://me@host:22", false),
            ("--image", "me:secret@registry/tester", true),
            ("--image", "registry:5000/tester:1@sha256:0f", false),
        ] {
            let error = reject_credentials(flag, address).err().map(|error| error.to_string());
            assert_eq!(error.is_some(), is_rejected, "{address}");
            assert!(!error.unwrap_or_default().contains("secret"));
        }
    }

    #[test]
    fn a_line_loses_only_what_is_private() {
        for line in [
            "attach --pd http://a:sec,secret@pd:1 --kill-command 'k secret {store}'",
            "--client-command='worker secret' --ssh=me:secret@host",
            "attach --ssh-command 'ssh secret",
            "--client-command env T=secret worker --token secret",
        ] {
            let hidden = hidden_line(line);
            assert!(!hidden.contains("sec"), "{hidden}");
            assert_eq!(hidden_line(&hidden).trim_end_matches('…'), hidden.trim_end_matches('…'));
        }
        let plain = "attach  --pd a:1,b:2 --ssh me@a,me@b --nemesis \"pause@leader\"";
        assert_eq!(hidden_line(plain), plain);
        assert_eq!(
            without_credentials(
                "at 'a:b@pd:1' or http://a:b@pd:1/x, not kill@store-2 or me@host:22"
            ),
            "at 'pd:1' or http://pd:1/x, not kill@store-2 or me@host:22"
        );
    }
}
