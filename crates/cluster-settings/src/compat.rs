//! Names that earlier releases exported, kept so that programs written against them compile.

use crate::{profile::Profile, read_mode::ReadMode};
use clap::ValueEnum;

impl Profile {
    /// Returns the profile of that name.
    #[deprecated(note = "use `clap::ValueEnum::from_str`")]
    pub fn from_name(name: &str) -> Option<Self> {
        Self::from_str(name, false).ok()
    }
}

impl ReadMode {
    /// Returns the read mode of that name.
    #[deprecated(note = "use `clap::ValueEnum::from_str`")]
    pub fn from_name(name: &str) -> Option<Self> {
        Self::from_str(name, false).ok()
    }
}
