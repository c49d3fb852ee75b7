//! Commands that a user can paste into a POSIX shell.
//!
//! In: words, which may come from someone else's plan. Out: text that the shell splits into the
//! same words without expanding or running any part of them. This still holds after the output
//! functions have replaced control characters with escapes.

/// Joins the words of a command, each quoted by [`shell_word`].
pub fn shell_command<W: AsRef<str>>(words: impl IntoIterator<Item = W>) -> String {
    words.into_iter().map(|word| shell_word(word.as_ref())).collect::<Vec<_>>().join(" ")
}

/// Quotes text as one word. No argument can contain a NUL, so it is shown as `\0`.
pub fn shell_word(text: &str) -> String {
    let plain = |c: char| c.is_ascii_alphanumeric() || "+-./:@_,=%".contains(c);
    // zsh expands a leading `=` to the path of a program.
    if !text.is_empty() && !text.starts_with('=') && text.chars().all(plain) {
        return text.to_owned();
    }
    shlex::try_quote(&text.replace('\0', r"\0")).expect("only a NUL cannot be quoted").into_owned()
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::escaped;
    use proptest::{prelude::*, test_runner::RngSeed};
    use std::process::Command;

    /// Returns the words that a shell passes to a program.
    fn parsed(shell: &str, words: &str) -> Vec<String> {
        let empty = tempfile::tempdir().expect("a directory");
        let script = format!("printf '%s\\0' {words}");
        let output = Command::new(shell).args(["-c", &script]).current_dir(&empty).output();
        let printed = String::from_utf8(output.expect("the shell runs").stdout).expect("UTF-8");
        printed.split_terminator('\0').map(str::to_owned).collect()
    }

    fn word() -> impl Strategy<Value = String> {
        let piece = prop_oneof![
            4 => "[ -~]",
            4 => r#"['"\\$`!^ \n\r\t\x00\x1b]"#,
            1 => r"\$\(echo x\)|`echo x`|\$\{IFS\}|;echo x|\{a,b\}|/\*|~/",
            1 => any::<char>().prop_map(String::from),
        ];
        proptest::collection::vec(piece, 0..10).prop_map(|pieces| pieces.concat())
    }

    proptest! {
        #![proptest_config(ProptestConfig {
            cases: 32,
            rng_seed: RngSeed::Fixed(1),
            failure_persistence: None,
            ..ProptestConfig::default()
        })]

        #[test]
        fn a_shell_returns_every_word_unchanged_or_visibly_escaped(
            words in proptest::collection::vec(word(), 1..60),
        ) {
            let command = shell_command(&words);
            let words: Vec<String> = words.iter().map(|it| it.replace('\0', r"\0")).collect();
            let shown: Vec<String> = words.iter().map(escaped).collect();
            for shell in ["sh", "bash"] {
                prop_assert_eq!(&parsed(shell, &command), &words);
                prop_assert_eq!(&parsed(shell, &escaped(&command)), &shown);
            }
        }
    }

    #[test]
    fn only_words_that_need_quotes_have_them() {
        let words = ["--ops", "get=1,put=2", "jepsen-tikv/", "", "a;b", "it's", "=ls"];
        assert_eq!(shell_command(words), r#"--ops get=1,put=2 jepsen-tikv/ '' 'a;b' "it's" '=ls'"#);
    }
}
