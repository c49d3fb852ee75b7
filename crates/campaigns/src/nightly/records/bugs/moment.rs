//! [`Moment`]: when, and on which build, something was observed.

use serde::{Deserialize, Serialize};

/// A night and a build.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct Moment {
    /// The name of the night's directory.
    pub night: String,
    pub began: String,
    pub build: String,
}

impl Moment {
    pub fn words(&self) -> String {
        let on = if self.build.is_empty() { "" } else { ", with " };
        format!("{}{on}{}", self.began, self.build)
    }
}
