//! The released methods of [`Judgement`] and [`Details`], and their conversion to an assessment.

use super::old_verdicts::{findings_of, restored};
use crate::{
    Assessment, Details, FaultJudged, JudgeError, Judgement, KeysJudged, KeysListed, RunVerdict,
    details, internals, key_kind::KeyKind, transaction_evidence::Evidence,
};
use findings::Subject;
use histories::jsonl::Text;
use run_directory::{RunDirectory, write_whole};
use std::{borrow::Cow, ops::Deref, path::Path};

impl From<Judgement> for Assessment {
    fn from(judgement: Judgement) -> Self {
        restored(judgement, Details::default())
    }
}

impl Deref for Assessment {
    type Target = Judgement;

    fn deref(&self) -> &Judgement {
        &self.judgement
    }
}

impl Judgement {
    /// Returns true if no response is wrong, but a server crashed or the cluster no longer serves.
    #[deprecated(note = "use `Assessment::verdict`")]
    pub fn is_only_stuck(&self) -> bool {
        self.verdict() == RunVerdict::Stuck
    }

    /// Returns true if a server crashed, and neither a response nor a replica was found wrong.
    #[deprecated(note = "use `Details::severity`")]
    pub fn is_only_crashed(&self) -> bool {
        !self.crashes.is_empty() && self.is_only_stuck()
    }

    /// The verdict in one word.
    #[deprecated(note = "use `Assessment::verdict`")]
    pub fn verdict(&self) -> RunVerdict {
        Assessment::from(self.clone()).verdict()
    }

    /// Copies the arguments of a released function into an assessment.
    #[deprecated(note = "use `Assessment`")]
    pub fn to_assessment(&self, details: &Details) -> Assessment {
        restored(self.clone(), details.of(self).into_owned())
    }

    /// The judgement of something that was not judged.
    #[deprecated(note = "use `Assessment::of_nothing`")]
    pub fn of_nothing(why: &str) -> Self {
        Assessment::of_nothing(why).judgement
    }

    /// The faults whose effect was observed.
    #[deprecated(note = "use `Assessment::confirmed_faults`")]
    pub fn confirmed_faults(&self) -> impl Iterator<Item = &FaultJudged> {
        self.faults.iter().filter(|fault| fault.seen.confirmed)
    }

    /// The evidence for an anomaly of transactions, if it was collected.
    #[deprecated(note = "use `Assessment::evidence_for`")]
    pub fn evidence_for(&self, anomaly: &checker::Anomalous) -> Option<&Evidence> {
        self.transaction_evidence.iter().find(|it| it.is_of(anomaly))
    }

    /// Keys by verdict, also in verdicts of earlier versions.
    #[deprecated(note = "use `Assessment::keys_judged`")]
    pub fn keys_judged(&self) -> KeysJudged {
        self.keys_judged.unwrap_or_else(|| KeysJudged::of(&self.checked))
    }

    /// Returns the reason for the verdict if replicas returned different data after healing.
    #[deprecated(note = "use `Assessment::replicas_differ`")]
    pub fn replicas_differ(&self) -> Option<String> {
        Some(internals::divergence(self.replica_comparison.as_ref()?)?.sentence)
    }

    /// The text of verdict.json, or of its head. The judgement is unchanged afterwards.
    #[deprecated(note = "use `Assessment::json`")]
    pub fn json(&mut self, listed: KeysListed) -> Result<String, JudgeError> {
        Ok(serde_json::to_string_pretty(&self.fields(listed)?)?)
    }

    /// Writes the judgement as a verdict.json.
    #[deprecated(note = "use `Assessment::write`")]
    pub fn write(&mut self, path: &Path, listed: KeysListed) -> Result<(), JudgeError> {
        Ok(write_whole(path, self.json(listed)?.as_bytes())?)
    }
}

impl Details {
    /// Reads the details of a run's verdict; there are none if it cannot be read.
    #[deprecated(note = "use `Assessment::read`")]
    pub fn read(run: &RunDirectory) -> Self {
        Assessment::read(run).map(|it| it.details).unwrap_or_default()
    }

    /// Returns these details with the findings of a caller's judgement, if they are of another verdict.
    #[deprecated(note = "use `Assessment::findings`")]
    pub fn of(&self, judgement: &Judgement) -> Cow<'_, Self> {
        let mut stored = Assessment::from(judgement.clone());
        stored.details = self.clone();
        if stored.validity() == judgement.validity {
            return Cow::Borrowed(self);
        }
        Cow::Owned(Self { findings: findings_of(&stored), ..stored.details })
    }

    /// The failures in a few words, such as `stale read on a register key`.
    #[deprecated(note = "use `Assessment::failures_in_short`")]
    pub fn failures_in_short(&self) -> String {
        let keys = self.findings.iter().filter_map(|it| match &it.subject {
            Some(Subject::Key(key)) => Some(KeyKind::of(&Text(key.clone().into_bytes()))),
            _ => None,
        });
        details::in_short(&self.findings, keys)
    }
}
