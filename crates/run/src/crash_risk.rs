//! The last check before a run does something that can crash a store of an attached cluster.

use plan::Plan;
use targets::UnderTestError;
use terminal::progress::Progress;

/// Rejects a risk without consent, and prints one that is allowed but was not announced.
pub(crate) fn require_consent(
    plan: &Plan,
    risk: &str,
    progress: &Progress,
) -> Result<(), UnderTestError> {
    if plan.execution.accepts_crashes {
        return Ok(());
    }
    if !plan.config.target.allows_faults() {
        let why = format!("{risk}: pass --allow-faults to accept the risk");
        return Err(UnderTestError::Unsuited(why));
    }
    progress.line(&line(risk));
    Ok(())
}

pub(crate) fn line(risk: &str) -> String {
    format!("risk: {risk}")
}

#[cfg(test)]
mod tests {
    use super::*;
    use plan::config::{AttachConfig, Config, TargetConfig};

    #[test]
    fn consent_to_faults_at_the_terminal_covers_no_unannounced_crash() {
        for (allow_faults, accepts_crashes) in [(false, false), (true, false), (false, true)] {
            let mut plan = Plan::draw(Config::default()).expect("a plan");
            let attach = AttachConfig { allow_faults, ..AttachConfig::local("127.0.0.1:1") };
            plan.config.target = TargetConfig::Attach(attach);
            plan.execution.limits = Some(nemesis::Limits::default());
            plan.execution.accepts_crashes = accepts_crashes;
            let result = require_consent(&plan, "it can crash", &Progress::new());
            assert_eq!(result.is_ok(), allow_faults || accepts_crashes);
        }
    }
}
