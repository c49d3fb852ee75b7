//! The spaces that tests share: one for each target, with nothing narrowed.

use super::{FuzzProfile, Space};
use plan::config::{AttachConfig, BinariesConfig, TargetConfig};

pub(crate) fn embedded() -> Space {
    on(TargetConfig::Embedded)
}

pub(crate) fn simulated() -> Space {
    on(TargetConfig::Simulated)
}

pub(crate) fn real(binaries: BinariesConfig) -> Space {
    on(TargetConfig::Binaries(binaries))
}

pub(crate) fn attached() -> Space {
    on(TargetConfig::Attach(AttachConfig::local("127.0.0.1:1")))
}

fn on(target: TargetConfig) -> Space {
    let (prefix, defects, read) = (String::new(), Vec::new(), None);
    Space { target, prefix, defects, read, api_version: None, profile: FuzzProfile::default() }
}
