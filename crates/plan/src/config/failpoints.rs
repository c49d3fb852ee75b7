//! The user's own failpoints: `--failpoint NAME=ACTIONS`, in the syntax of the crate `fail`.
//!
//! The text may come from another person's plan, so names and arguments are plain words: they can
//! hold no path, address or command.

use serde::{Deserialize, Serialize};
use std::{fmt, str::FromStr};

/// The largest number of failpoints of a run.
pub(super) const FAILPOINTS_MAX: usize = 16;
/// The longest delay. A store must still be able to shut down.
const DELAY_MS_MAX: u64 = 60_000;
/// The longest name or argument.
const WORD_BYTES_MAX: usize = 100;

/// A failpoint and its actions.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(try_from = "String", into = "String")]
pub struct OwnFailpoint {
    /// The name in TiKV's source.
    pub name: String,
    /// The actions. Each pass through the point takes the first one that applies.
    pub actions: Vec<FailpointAction>,
}

/// One action: `[PERCENT%][COUNT*]TASK[(ARGUMENT)]`.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct FailpointAction {
    /// The share of passes that take it, as written; `None` = all.
    pub percent: Option<String>,
    /// The number of passes after which it is used up; `None` = never.
    pub count: Option<u32>,
    /// The task with its argument: `sleep(100)`.
    pub task: String,
}

fn is_word(text: &str) -> bool {
    let is_plain = |byte: u8| byte.is_ascii_alphanumeric() || b"_-:".contains(&byte);
    (1..=WORD_BYTES_MAX).contains(&text.len()) && text.bytes().all(is_plain)
}

impl FromStr for OwnFailpoint {
    type Err = String;

    fn from_str(text: &str) -> Result<Self, String> {
        let (name, actions) = text
            .split_once('=')
            .ok_or("expected NAME=ACTION, such as 'on_handle_apply=5%sleep(100)'")?;
        if !is_word(name) {
            return Err(format!(
                "{name:?} is not a valid name: use letters, digits, '_', '-' and ':'"
            ));
        }
        let actions = actions.split("->").map(str::parse).collect::<Result<_, _>>()?;
        Ok(Self { name: name.to_owned(), actions })
    }
}

impl FromStr for FailpointAction {
    type Err = String;

    fn from_str(text: &str) -> Result<Self, String> {
        let (percent, rest) = prefix(text.trim(), '%');
        let (count, task) = prefix(rest, '*');
        if percent.is_some_and(|it| !it.parse().is_ok_and(|it: f32| it > 0.0 && it <= 100.0)) {
            return Err(format!("the percentage of {text:?} must be above 0 and at most 100"));
        }
        let count = count.map(|it| it.parse().ok().filter(|count| *count > 0));
        let count = count.map(|it| it.ok_or(format!("the count of {text:?} must be 1 or more")));
        let is_valid = match task.strip_suffix(')').and_then(|it| it.split_once('(')) {
            Some(("sleep" | "delay", ms)) => ms.parse().is_ok_and(|ms: u64| ms <= DELAY_MS_MAX),
            Some(("return", value)) => is_word(value) && !value.contains(':'),
            Some(_) => false,
            None => matches!(task, "off" | "return" | "yield" | "print" | "panic"),
        };
        if !is_valid {
            return Err(format!(
                "{task:?} is not a supported task: use sleep(MS) or delay(MS) up to \
                 {DELAY_MS_MAX}, panic, yield, print, off, return or return(WORD)"
            ));
        }
        let (percent, count) = (percent.map(str::to_owned), count.transpose()?);
        Ok(Self { percent, count, task: task.to_owned() })
    }
}

fn prefix(text: &str, end: char) -> (Option<&str>, &str) {
    text.split_once(end).map_or((None, text), |(prefix, rest)| (Some(prefix), rest))
}

impl fmt::Display for FailpointAction {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.percent.iter().try_for_each(|percent| write!(f, "{percent}%"))?;
        self.count.iter().try_for_each(|count| write!(f, "{count}*"))?;
        f.write_str(&self.task)
    }
}

impl fmt::Display for OwnFailpoint {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let actions: Vec<String> = self.actions.iter().map(ToString::to_string).collect();
        write!(f, "{}={}", self.name, actions.join("->"))
    }
}

impl TryFrom<String> for OwnFailpoint {
    type Error = String;

    fn try_from(text: String) -> Result<Self, String> {
        text.parse()
    }
}

impl From<OwnFailpoint> for String {
    fn from(point: OwnFailpoint) -> Self {
        point.to_string()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn actions_round_trip_and_cannot_hold_paths_or_addresses() {
        for text in ["a=panic", "a-b::c=0.5%3*sleep(100)->2*off->return(7)"] {
            assert_eq!(text.parse::<OwnFailpoint>().map(String::from).as_deref(), Ok(text));
        }
        for text in [
            "a",
            "=panic",
            "a=",
            "../config=panic",
            "a=return(/etc/x)",
            "a=return(host:80)",
            "a=pause",
            "a=sleep",
            "a=sleep(60001)",
            "a=NaN%panic",
            "a=0*panic",
        ] {
            assert!(text.parse::<OwnFailpoint>().is_err(), "{text}");
        }
    }
}
