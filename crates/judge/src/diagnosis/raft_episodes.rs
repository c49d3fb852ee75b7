//! The episodes of Raft faults in a history, and those that preceded an anomaly.
//!
//! Clients' anomalies are found only after the run, so the history records when each episode began.

use crate::{Verdict, reading::EventReader};
use checker::FindingRole;
use evidence::{
    MalformedRecord,
    records::{
        observers::{ObserverFinding, ObserverFindingKind},
        raft_episode::{RaftEpisode, described},
    },
};
use histories::{Attempt, EventRef, jsonl::Text};

/// Collects the episodes, each with the time of its beginning.
#[derive(Debug, Default)]
pub(crate) struct EpisodeFinder(Vec<(u64, RaftEpisode)>);

/// The key of an anomaly, the time of the last write that it involves, and when it was observed.
struct Anomaly<'a> {
    key: &'a Text,
    written_ns: u64,
    observed_ns: u64,
}

impl<'a> Anomaly<'a> {
    fn first_of(judged: &'a Verdict) -> Option<Self> {
        if let Some(finding) = judged.checked.findings.first() {
            let others = finding.participants.iter().filter(|it| it.role != FindingRole::Observer);
            let before = others.map(|it| it.invoke_ns).filter(|ns| *ns <= finding.invoke_ns);
            let observer = finding.participant(FindingRole::Observer);
            return Some(Self {
                key: &finding.key,
                written_ns: before.max().unwrap_or(finding.invoke_ns),
                observed_ns: observer.and_then(|it| it.finish_ns).unwrap_or(finding.invoke_ns),
            });
        }
        let evidence = judged.evidence.transactions.first()?;
        let mut times: Vec<u64> =
            evidence.transactions.iter().map(|it| it.finish_ns.unwrap_or(it.invoke_ns)).collect();
        times.sort_unstable();
        let observed_ns = times.pop()?;
        let written_ns = times.pop().unwrap_or(observed_ns);
        Some(Self { key: evidence.keys.first()?, written_ns, observed_ns })
    }
}

impl EventReader for EpisodeFinder {
    fn reads_operations(&self) -> bool {
        false
    }

    fn observe(&mut self, event: EventRef<'_>, _: &[Attempt]) -> Result<(), MalformedRecord> {
        if let Some(episode) = evidence::read(event)? {
            self.0.push((event.time_ns, episode));
        }
        Ok(())
    }
}

impl EpisodeFinder {
    /// The episode of the write and its neighbours: the damage may precede the write or follow it.
    fn around(&self, anomaly: &Anomaly<'_>) -> Vec<&(u64, RaftEpisode)> {
        let earlier = self.0.iter().filter(|(began_ns, it)| {
            *began_ns <= anomaly.observed_ns && (&it.start..&it.end).contains(&anomaly.key)
        });
        let mut episodes: Vec<_> = earlier.collect();
        let begun = episodes.partition_point(|it| it.0 <= anomaly.written_ns);
        episodes.truncate(begun + 1);
        episodes.split_off(begun.saturating_sub(2))
    }

    pub(crate) fn finish(self, judged: &mut Verdict) {
        if judged.checked.validity != checker::Validity::Invalid {
            return;
        }
        let Some(anomaly) = Anomaly::first_of(judged) else { return };
        let (episodes, key) = (self.around(&anomaly), anomaly.key.clone());
        let Some(report) = &mut judged.reports.raft_faults else { return };
        judged.evidence.raft_episodes = episodes.iter().map(|it| it.1.steps.clone()).collect();
        // A finding of the proxy has the same steps, and the messages too.
        if report.findings.is_empty() && !episodes.is_empty() {
            let line = |(began_ns, it): &&(u64, RaftEpisode)| {
                format!("from {:.1} s: {}", *began_ns as f64 / 1e9, described(&it.steps))
            };
            report.findings.push(ObserverFinding::new(
                ObserverFindingKind::Context,
                "episodes",
                format!("the range of {key} ran these steps"),
                episodes.iter().map(line).collect(),
            ));
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use serde_json::json;

    #[test]
    fn a_lost_write_is_traced_to_the_episode_of_its_range() {
        let lines = [
            r#"{"format":"jepsen-tikv history","version":2,"raft-faults":true}"#,
            r#"{"index":0,"time":1,"process":"nemesis","type":"invoke","f":"raft-episode","value":{}}"#,
            r#"{"index":1,"time":1,"process":"nemesis","type":"info","f":"raft-episode","value":{"start":"a","end":"b","steps":["split",{"wait":10}]}}"#,
            r#"{"index":2,"time":2,"process":0,"type":"invoke","f":"put","key":"a","value":"1"}"#,
            r#"{"index":3,"time":3,"process":0,"type":"ok","f":"put","key":"a","value":"1"}"#,
            r#"{"index":4,"time":4,"process":0,"type":"invoke","f":"get","key":"a","value":null}"#,
            r#"{"index":5,"time":5,"process":0,"type":"ok","f":"get","key":"a","value":null}"#,
        ];
        let file = tempfile::NamedTempFile::new().expect("a file");
        std::fs::write(file.path(), lines.join("\n") + "\n").expect("written");
        let assessed = crate::check_history(file.path(), &crate::Judging::default());
        let verdict = assessed.expect("well formed");
        assert_eq!(json!(verdict.evidence.raft_episodes), json!([["split", {"wait": 10}]]));
        let findings = verdict.reports.raft_faults.expect("a report").findings;
        assert_eq!(findings[0].evidence, ["from 0.0 s: split; wait 10"]);
    }

    #[test]
    fn an_anomaly_gets_the_episodes_of_its_range_around_the_write() {
        let text = |it: &str| Text(it.into());
        let in_range = |start, end, ns| (ns, RaftEpisode::new((text(start), text(end)), &["heal"]));
        let both = |ns| [in_range("a", "m", ns), in_range("m", "z", ns + 1)];
        let finder = EpisodeFinder([10, 20, 30, 40, 50].into_iter().flat_map(both).collect());
        for (key, written_ns, observed_ns, expected) in [
            ("b", 35, 99, &[20, 30, 40][..]),
            ("m", 35, 36, &[21, 31]),
            ("b", 5, 99, &[10]),
            ("b", 5, 6, &[]),
            ("z", 35, 99, &[]),
        ] {
            let episodes = finder.around(&Anomaly { key: &text(key), written_ns, observed_ns });
            assert_eq!(episodes.iter().map(|it| it.0).collect::<Vec<_>>(), expected, "{key}");
        }
    }
}
