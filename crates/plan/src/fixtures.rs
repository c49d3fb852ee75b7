//! The targets that this crate's tests share.

use crate::config::{AttachConfig, BinariesConfig, TargetConfig, stress::Stress};

/// An attached cluster without permissions.
pub(crate) fn attached() -> TargetConfig {
    TargetConfig::Attach(AttachConfig::local("127.0.0.1:1"))
}

/// The same cluster with every permission.
pub(crate) fn attached_with_permissions() -> TargetConfig {
    let plain = AttachConfig::local("127.0.0.1:1");
    TargetConfig::Attach(AttachConfig { allow_faults: true, allow_mixed_apis: true, ..plain })
}

/// Real binaries with the user's settings.
pub(crate) fn binaries(settings: &[&str], stress: Option<Stress>) -> TargetConfig {
    let settings = settings.iter().map(|it| it.parse().expect(it)).collect();
    TargetConfig::Binaries(BinariesConfig { settings, stress, ..BinariesConfig::default() })
}
