//! Matches declared issues by the name that a summary prints, such as `lost keys`.
//!
//! That is the name of an explanation, which stands for several findings with names of their own.

use super::{KnownIssue, checker_names};
use findings::{Finding, Kind, known::Circumstances};
use judge::Verdict;

/// The kinds of finding about the data that a run left behind.
const OF_STORED_DATA: [Kind; 3] = [Kind::MissingKey, Kind::UnexpectedKey, Kind::ReplicaDivergence];

/// Excuses the findings of the failures that issues name. Several failures can share a finding, and
/// then each needs an issue, so that a known one does not hide a new one.
pub(super) fn mark(
    findings: &mut [Finding],
    judged: &Verdict,
    declared: &[KnownIssue],
    run: &Circumstances,
) {
    if declared.iter().all(|it| it.finding.is_none()) {
        return;
    }
    let mut failures = judged.explained().into_owned();
    // The others join independent anomalies under the name of the first.
    failures
        .retain(|it| it.title().is_some() || !it.is_of_transactions() && it.findings.len() == 1);
    for finding in findings.iter_mut().filter(|it| it.known.is_none()) {
        let own = failures.iter().filter(|it| it.findings.contains(&finding.identity));
        let excuses: Option<Vec<Finding>> = own
            .map(|it| {
                let by =
                    |name| declared.iter().find_map(|issue| excused(finding, name, issue, run));
                by(&it.name).or_else(|| by(&it.plain_name).filter(|_| finding.kind == Kind::Stall))
            })
            .collect();
        if let Some(first) = excuses.into_iter().flatten().next() {
            *finding = first;
        }
    }
}

/// Returns the finding with its excuse, if the issue names its failure and its conditions hold.
fn excused(
    finding: &Finding,
    failure: &str,
    issue: &KnownIssue,
    run: &Circumstances,
) -> Option<Finding> {
    let plain = |it: &str| it.to_lowercase().replace(|it: char| !it.is_alphanumeric(), "");
    // Whoever declared the checker's `stale-read` has not accepted the loss of data.
    let is_of_checker = checker_names(failure).next().is_some();
    if plain(issue.finding.as_deref()?) != plain(failure)
        || is_of_checker && OF_STORED_DATA.contains(&finding.kind)
    {
        return None;
    }
    let mut finding = finding.clone();
    let issue = KnownIssue { finding: Some(finding.identity.clone()), ..issue.clone() };
    issue.mark(std::slice::from_mut(&mut finding), run);
    finding.known.is_some().then_some(finding)
}

#[cfg(test)]
mod tests {
    use super::{super::marked, *};
    use plan::config::ClientName;
    use serde_json::json;

    /// Says which of three findings are excused, if each failure explains the first two.
    fn known(failures: &[&str], operation: &str, issues: &[&str]) -> Vec<bool> {
        let mut judged = Verdict::of_nothing("");
        judged.findings = vec![
            Finding::new(Kind::OldValue, "resurrected value", ""),
            Finding::new(Kind::MissingKey, "missing key", ""),
            Finding::new(Kind::PhantomValue, "phantom value", ""),
        ];
        for name in failures {
            let failure = json!({
                "name": name,
                "findings": ["old-value", "missing-key"],
                "operations": [operation],
                "example": [{"part": "first-wrong", "operation": 1, "text": "", "invoke-ns": 1}],
            });
            judged.explanations.push(serde_json::from_value(failure).expect(name));
        }
        let issue = |it: &&str| toml::from_str(&format!("name = 'a'\nfinding = {it}")).expect(it);
        let issues: Vec<KnownIssue> = issues.iter().map(issue).collect();
        marked(&judged, ClientName::Direct, &issues, None)
            .iter()
            .map(|it| it.known.is_some())
            .collect()
    }

    #[test]
    fn the_name_of_a_failure_excuses_its_findings_and_no_other() {
        for (issue, expected) in [
            ("'lost keys'", [true, true, false]),
            ("'lost-keys'\nclient = 'direct'", [true, true, false]),
            ("'resurrected value'", [true, false, false]),
            ("'lost keys'\nclient = 'tikv-client'", [false; 3]),
            ("'lost keys'\nfault = 'pause-one'", [false; 3]),
            ("'lost writes'", [false; 3]),
        ] {
            assert_eq!(known(&["lost-keys"], "get", &[issue]), expected, "{issue}");
        }
        assert_eq!(known(&[], "get", &["'lost keys'"]), [false; 3]);
    }

    #[test]
    fn a_stall_can_be_declared_by_its_plain_name() {
        let mut judged = Verdict::of_nothing("");
        judged.findings = vec![Finding::new(Kind::Stall, "failover", "")];
        let failure =
            json!({ "name": "stall", "plain-name": "no failover", "findings": ["stall"] });
        judged.explanations.push(serde_json::from_value(failure).expect("a failure"));
        for (name, is_known) in [("no failover", true), ("store stays busy", false)] {
            let issue = toml::from_str(&format!("name = 'a'\nfinding = '{name}'")).expect(name);
            let all = marked(&judged, ClientName::Direct, &[issue], None);
            assert_eq!(all[0].known.is_some(), is_known, "{name}");
        }
    }

    #[test]
    fn a_known_failure_does_not_hide_another() {
        let both = ["lost-keys", "incomplete-scan"];
        assert_eq!(known(&both, "get", &["'lost keys'"]), [false; 3]);
        assert_eq!(known(&both, "get", &["'lost keys'", "'incomplete scan'"]), [true, true, false]);
        assert_eq!(known(&["stale-read"], "get", &["'stale read'"]), [true, false, false]);
        assert_eq!(known(&["read-skew"], "txn", &["'read-skew'"]), [false; 3]);
    }
}
