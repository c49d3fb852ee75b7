//! [`Moment`]: when, and on which build, something was observed.

use serde::{Deserialize, Serialize};

/// The nightly run (a *night*) and the build of an observation.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct Moment {
    /// The name of the night's directory.
    pub night: String,
    /// When the night began, in UTC.
    pub began: String,
    /// The build under test, as text for reports. May be empty.
    pub build: String,
}

impl Moment {
    /// Formats the time and the build for a report.
    pub fn words(&self) -> String {
        let on = if self.build.is_empty() { "" } else { ", with " };
        format!("{}{on}{}", self.began, self.build)
    }
}
