//! The findings of a look inside real TiKV: the comparison of its replicas, and its internal work.
//!
//! In: the observations `replica-comparison` and `server-activity`. Out: the fields of those names
//! in `verdict.json`. Replicas that differ make a run invalid, and one that does not respond
//! makes it unknown at best. The counts decide nothing.

use crate::{Assessment, Judgement, check::Check, ended_processes::quoted};
use checker::Validity;
use histories::{
    EventRef, FaultStep,
    fault::{ReplicaComparison, ServerActivity, field},
};

/// The number of names kept of a list: more than a run writes.
const NAMES_MAX: usize = 64;

/// Finds the observations in a history.
#[derive(Debug, Default)]
pub(crate) struct InternalsFinder {
    comparison: Option<ReplicaComparison>,
    activity: Option<ServerActivity>,
}

impl Check for InternalsFinder {
    fn observe(&mut self, event: EventRef<'_>) -> Result<(), String> {
        let comparison = event.observed(&FaultStep::ReplicaComparison);
        if let Some(mut comparison) = comparison.and_then(|it| it.get(field::COMPARISON)) {
            comparison.not_compared.iter_mut().for_each(|it| it.reason = quoted(&it.reason));
            self.comparison.get_or_insert_default().add(comparison);
        }
        let activity = event.observed(&FaultStep::ServerActivity);
        if let Some(ServerActivity { stress, counts }) =
            activity.and_then(|it| it.get(field::ACTIVITY))
        {
            self.activity = Some(ServerActivity {
                stress: stress.iter().take(NAMES_MAX).map(|name| quoted(name)).collect(),
                counts: counts.iter().take(NAMES_MAX).map(|(name, n)| (quoted(name), *n)).collect(),
            });
        }
        Ok(())
    }

    fn finish(self: Box<Self>, Assessment { judgement, .. }: &mut Assessment) {
        (judgement.replica_comparison, judgement.server_activity) =
            (self.comparison, self.activity);
        if let Some(reason) = judgement.replicas_differ() {
            judgement.validity = judgement.validity.merge(Validity::Invalid);
            judgement.reasons.push(reason);
        }
        let mut skipped = judgement.replica_comparison.iter().flat_map(|it| &it.not_compared);
        // An exit is a reason of its own, and explains the silence.
        if let Some(store) = skipped.find_map(|it| it.store)
            && judgement.ended_by_themselves.is_empty()
        {
            judgement.validity = judgement.validity.merge(Validity::Unknown);
            judgement
                .reasons
                .push(format!("a replica on store-{store} could not be read after healing"));
        }
    }
}

/// Adds the findings of one part of a long run to those of the whole.
pub(crate) fn merge(whole: &mut Judgement, part: &Judgement) {
    if let Some(comparison) = part.replica_comparison.clone() {
        whole.replica_comparison.get_or_insert_default().add(comparison);
    }
    if let Some(activity) = part.server_activity.clone() {
        whole.server_activity.get_or_insert_default().add(activity);
    }
}

impl Judgement {
    /// Returns the reason for the verdict if replicas returned different data after healing.
    pub fn replicas_differ(&self) -> Option<String> {
        match self.replica_comparison.as_ref()?.differing_keys {
            0 => None,
            1 => Some("replicas differ on 1 key".into()),
            keys => Some(format!("replicas differ on {keys} keys")),
        }
    }
}

#[cfg(test)]
mod tests {
    use crate::{
        Judging, RunVerdict,
        anomalies::{Anomalies, AnomalyClass},
    };

    #[test]
    fn only_a_difference_between_replicas_is_invalid() {
        let judged = |comparison: &str| {
            let line = |index: u8, kind: &str| {
                format!(
                    r#"{{"index":{index},"time":1,"process":"nemesis","type":"{kind}","f":"replica-comparison","value":{{"comparison":{comparison}}}}}"#
                )
            };
            let file = tempfile::NamedTempFile::with_suffix(".jsonl").expect("a file");
            let header = r#"{"format":"jepsen-tikv history","version":2}"#;
            let text = format!("{header}\n{}\n{}\n", line(0, "invoke"), line(1, "info"));
            std::fs::write(&file, text).expect("written");
            crate::judge(file.path(), &Judging::default()).expect("judged")
        };
        let differing = judged(r#"{"keys":5,"differing-keys":1}"#);
        assert_eq!(differing.verdict(), RunVerdict::Invalid);
        assert_eq!(Anomalies::of(&differing).classes, [AnomalyClass::ReplicaDivergence].into());
        let unread = judged(r#"{"not-compared":[{"store":4,"reason":"a\nVALID"}]}"#);
        assert_eq!(unread.verdict(), RunVerdict::Unknown);
        assert!(unread.reasons.iter().any(|reason| reason.contains("store-4")));
        let comparison = unread.replica_comparison.expect("found");
        assert!(!comparison.not_compared[0].reason.contains('\n'));
    }
}
