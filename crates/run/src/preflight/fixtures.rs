//! The targets that this crate's tests share.

use plan::config::{AttachConfig, BinariesConfig, TargetConfig};

pub(crate) fn attached() -> TargetConfig {
    TargetConfig::Attach(AttachConfig::local("127.0.0.1:1"))
}

pub(crate) fn binaries() -> TargetConfig {
    TargetConfig::Binaries(BinariesConfig::default())
}
