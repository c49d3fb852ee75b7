//! The facts that released files hold only as text. They choose words and pictures, never a verdict.

use plan::config::TargetConfig;

/// Returns true if a verdict's target is of this kind.
pub(crate) fn is_target(described: &str, kind: &TargetConfig) -> bool {
    described.starts_with(&kind.described())
}

pub(crate) fn is_failpoint(mode: &histories::fault::ModeEffect) -> bool {
    mode.name.starts_with("--failpoint ")
}

pub(crate) fn has_timed_out(request: &episodes::SequenceRow) -> bool {
    request.remark.ends_with("times out")
}
