//! What the user has asked for: the settings of a nightly run, its targets, and the tests that follow
//! from them. Knows nothing of earlier nights, results or bugs.

pub mod baseline;
mod blame;
pub mod flag_text;
mod given_target;
mod hidden;
pub mod matrix;
pub mod named_files;
mod night_settings;
mod options;
mod origin;
pub mod swept;
pub mod targets;
pub mod unused_flags;

pub use given_target::GivenTarget;
pub use night_settings::{ChosenSettings, Keep, NightSettings, Span};
pub use options::NightlyOptions;
pub use origin::Origin;
