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

/// Returns true if the request of an episode's step reads.
pub(crate) fn is_read(request: &str) -> bool {
    let method = request.split(' ').next().unwrap_or_default().to_lowercase();
    method.contains("get") || method.contains("scan")
}

/// The reason why a bound was not tested, without the figure that may precede it.
pub(crate) fn why_untested(bound: &findings::Requested) -> &str {
    bound.detail.split_once(", but ").map_or(&bound.detail, |(_figure, why)| why)
}

/// The effect of a fault without its details.
pub(crate) fn first_clause(effect: &str) -> &str {
    effect.split([',', ':']).next().unwrap_or(effect)
}
