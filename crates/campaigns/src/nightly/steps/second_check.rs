//! Has `check` repeat a run's verdict, and `verify` confirm its proof.
//!
//! The caller executes the two commands. An objection means that the tester itself is at fault.

use crate::{
    CampaignError, CommandEnd, ExitCodes,
    attempts::children::{ChildEnd, last_output_line},
};
use judge::RunVerdict;
use std::path::Path;

pub(crate) struct SecondCheck<'a> {
    pub history: &'a Path,
    pub verdict: RunVerdict,
    pub has_proof: bool,
    /// The place for the proof and the commands' output.
    pub folder: &'a Path,
    pub exit_codes: ExitCodes,
}

impl SecondCheck<'_> {
    /// Returns the end of `check`, and any objection; `None` if a command was interrupted.
    pub(crate) fn run(
        &self,
        execute: impl Fn(&[String], &Path) -> Result<Option<ChildEnd>, CampaignError>,
    ) -> Result<Option<(ChildEnd, Option<String>)>, CampaignError> {
        let Self { history, verdict, has_proof, folder, exit_codes } = *self;
        let (history, proof) = (history.display().to_string(), folder.join("proof.jsonl"));
        let written = proof.display().to_string();
        let mut check = vec!["check".to_owned(), history.clone()];
        if has_proof {
            check.extend(["--proof".to_owned(), written.clone()]);
        }
        let said = folder.join("check.txt");
        let Some(checked) = execute(&check, &said)? else { return Ok(None) };
        let says = |ended: ChildEnd, it| exit_codes.means(ended.code, CommandEnd::Judged(it));
        if !says(checked, verdict) {
            let said = last_output_line(&said);
            let does = if checked.code.is_some() { "disagrees with" } else { "could not confirm" };
            let refuted = format!("check {does} the run's verdict: {said}");
            return Ok(Some((checked, Some(refuted))));
        }
        if !has_proof {
            return Ok(Some((checked, None)));
        }
        let (verify, said) = (["verify".to_owned(), written, history], folder.join("verify.txt"));
        let verified = execute(&verify, &said)?;
        // It may be as long as the history.
        let _ = std::fs::remove_file(&proof);
        let Some(verified) = verified else { return Ok(None) };
        // Some keys may be without a proof.
        let holds = says(verified, RunVerdict::Valid) || says(verified, RunVerdict::Unknown);
        let does = if verified.code.is_some() { "rejects" } else { "could not confirm" };
        let refuted = (!holds)
            .then(|| format!("verify {does} the verdict's proof: {}", last_output_line(&said)));
        Ok(Some((checked, refuted)))
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use std::time::Duration;

    /// The objection to a valid run if the two commands exit with these codes.
    fn objection(check: Option<i32>, verify: Option<i32>, has_proof: bool) -> Option<String> {
        let folder = tempfile::tempdir().expect("a folder");
        let it = SecondCheck {
            history: Path::new("run"),
            verdict: RunVerdict::Valid,
            has_proof,
            folder: folder.path(),
            exit_codes: ExitCodes::EXAMPLE,
        };
        let ended = it.run(|arguments, output| {
            std::fs::write(output, format!("output of {}", arguments[0])).expect("written");
            let code = if arguments[0] == "check" { check } else { verify };
            Ok(Some(ChildEnd {
                code,
                took: Duration::ZERO,
                took_too_long: false,
                before_history: None,
            }))
        });
        ended.expect("executed").expect("not interrupted").1
    }

    #[test]
    fn another_verdict_or_a_rejected_proof_is_an_objection() {
        assert_eq!(objection(Some(0), Some(0), true), None);
        assert_eq!(objection(Some(0), Some(2), true), None);
        assert_eq!(objection(Some(0), Some(1), false), None);
        for code in [Some(1), Some(70), None] {
            assert!(objection(code, Some(0), true).expect("some").ends_with("output of check"));
            assert!(objection(Some(0), code, true).expect("some").ends_with("output of verify"));
        }
    }
}
