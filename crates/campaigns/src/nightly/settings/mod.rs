//! What the user has asked for: the settings of a nightly run, its targets, and the tests that follow
//! from them. Knows nothing of earlier nights, results or bugs.

pub mod baseline;
pub mod cells;
#[cfg(test)]
pub mod fixtures;
pub mod flag_text;
mod given_target;
mod hidden;
pub mod matrix;
pub mod named_files;
mod night_settings;
mod options;
mod origin;
mod parsed;
pub mod swept;
pub mod targets;
pub mod unused_flags;

pub use given_target::GivenTarget;
pub use night_settings::{ChosenSettings, Keep, NightSettings, Span};
pub use options::NightlyOptions;
pub use origin::Origin;
pub use parsed::{ParsedCommand, ParsedSettings, ParsedTarget, TargetPlan};
