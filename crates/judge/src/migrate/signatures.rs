//! Gives the crashes of a stored verdict today's signatures, so that they compare with new runs.

use crate::measurements::crashes::{ServerCrash, signature_of};
use explain::Explanation;
use findings::{Finding, Kind, migrate::earlier_signature, signature};

/// Replaces the signatures of earlier releases. Those of today stay as they are.
pub(super) fn update_signatures(
    crashes: &mut [ServerCrash],
    findings: &mut [Finding],
    explanations: &mut [Explanation],
) {
    let mut changes = Vec::new();
    for crash in crashes {
        let component = if crash.signature.starts_with("pd") { "pd" } else { "tikv" };
        let new = signature_of(component, &crash.diagnosis);
        let old = std::mem::replace(&mut crash.signature, new.clone());
        changes.push((old, new));
    }
    for finding in findings {
        let Some(old) = finding.detail().map(str::to_owned) else { continue };
        let new = match (finding.kind, finding.evidence.first()) {
            (Kind::Crash, _) => {
                changes.iter().find(|(own, _)| *own == old).map(|(_, new)| new.clone())
            }
            (Kind::Episode, Some(quote)) if earlier_signature(finding).as_ref() == Some(&old) => {
                Some(signature::of_quote(quote))
            }
            _ => None,
        };
        let Some(new) = new.filter(|new| *new != old) else { continue };
        let name = finding.name.replace(&old, &new);
        let updated = Finding { name, ..finding.clone() }.distinguished_by(&new);
        for explanation in &mut *explanations {
            if explanation.findings.remove(&finding.identity) {
                explanation.findings.insert(updated.identity.clone());
                explanation.name = explanation.name.replace(&old, &new);
            }
        }
        *finding = updated;
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use histories::fault::ExitDiagnosis;

    #[test]
    fn an_exit_and_its_episode_get_the_signature_of_today() {
        let old = "tikv peer.rs: [region N] N is stale";
        let diagnosis = ExitDiagnosis {
            message: Some("[region 2] 3 is stale".into()),
            location: Some("/a/src/fsm/peer.rs:7".into()),
            ..ExitDiagnosis::default()
        };
        let episode =
            Finding::new(Kind::Episode, "", "").shown_by(Vec::from_iter(diagnosis.quote()));
        let exit = Finding::new(Kind::Crash, format!("server crash ({old})"), "");
        let mut findings = [exit, episode].map(|finding| finding.distinguished_by(old));
        let mut crashes =
            [ServerCrash { signature: old.into(), diagnosis, ..ServerCrash::default() }];
        let new = "tikv src/fsm/peer.rs: is stale";
        for _ in 0..2 {
            update_signatures(&mut crashes, &mut findings, &mut []);
            assert_eq!(crashes[0].signature, new);
            assert_eq!(findings.each_ref().map(Finding::detail), [Some(new); 2]);
            assert_eq!(findings[0].name, format!("server crash ({new})"));
        }
    }
}
