//! [`Origin`]: the target on which a bug showed, and how a later nightly run recognises it.

use super::NightSettings;
use serde::{Deserialize, Serialize};

/// A target of some nightly run, among the others of its settings.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Origin {
    /// All targets in that run's settings, each as written there: a kind, followed by flags.
    pub targets: Vec<String>,
    /// The index of this target in `targets`.
    pub number: usize,
}

impl Origin {
    /// Returns the target of this name, or else the first.
    pub fn named(settings: &NightSettings, name: &str) -> Self {
        let number =
            (0..settings.targets.len()).find(|number| settings.target_name(*number) == name);
        Self { targets: settings.targets.clone(), number: number.unwrap_or_default() }
    }

    pub fn text(&self) -> &str {
        self.targets.get(self.number).map_or("", String::as_str)
    }

    /// Returns the target's first word, such as `embedded` or `binaries`.
    pub fn kind(&self) -> &str {
        kind_of(self.text())
    }

    /// Returns the index of this target in a later run's list of targets.
    ///
    /// Equal text matches first. Paths may change between runs, so otherwise a target of the same
    /// kind that the earlier settings did not have matches, if it is the only one or has the same
    /// index.
    pub(crate) fn successor(&self, later: &[String]) -> Option<usize> {
        let is_new = |text: &String| kind_of(text) == self.kind() && !self.targets.contains(text);
        let candidates: Vec<usize> =
            (0..later.len()).filter(|place| is_new(&later[*place])).collect();
        let replacement = match candidates.as_slice() {
            [only] => Some(*only),
            _ => candidates.contains(&self.number).then_some(self.number),
        };
        later.iter().position(|text| text == self.text()).or(replacement)
    }

    /// Returns true if a later target is this one, or has replaced it.
    pub(crate) fn is_now(&self, later: &Self) -> bool {
        self.text() == later.text() || self.successor(&later.targets) == Some(later.number)
    }
}

fn kind_of(target: &str) -> &str {
    target.split_whitespace().next().unwrap_or_default()
}
