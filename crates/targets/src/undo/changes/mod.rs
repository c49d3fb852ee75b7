//! Undoes the changes to a cluster that somebody else started: sets its `max-replicas` back if that
//! still has our value, deletes our keys, and merges the regions that were split among them.
//!
//! In: the state before. Out: an [`Undo`] in the tester's record, on disk before anything is
//! changed. It is carried out at the end of a run in every case, or by `heal` after a tester that
//! was killed. Repeating it does no harm. A cluster with another id is left alone. `attached.json`
//! in the run directory describes the changes for people.

mod migrate;

use crate::{
    UnderTestError,
    shared::{KeyMode, SharedCluster, boundaries},
};
use client::{PdHttp, Security};
use histories::Key;
use nemesis::polling::poll_until;
use plan::config::{ApiVersion, AttachConfig, TargetConfig};
use run_directory::{RunDirectory, write_whole};
use serde::{Deserialize, Serialize};
use std::time::Duration;
use tokio::time::Instant;
use workload::Workload;

const FORMAT: &str = "jepsen-tikv attached";
const VERSION: u32 = 2;
const PD_PATIENCE: Duration = Duration::from_secs(5);
/// The time for one step of undoing.
const PATIENCE: Duration = Duration::from_mins(1);
const TRY_AGAIN_AFTER: Duration = Duration::from_millis(500);

/// The changes to undo.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case", deny_unknown_fields)]
pub struct Undo {
    #[serde(deserialize_with = "plan::config::migrate::attached")]
    attach: AttachConfig,
    pd_endpoints: Vec<String>,
    cluster_id: u64,
    /// `None` if we never change it: somebody else may, and what they set stays.
    max_replicas: Option<u64>,
    /// True while `max-replicas` has no value of ours.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    leaves_replicas: bool,
    /// The values of ours that `max-replicas` may have: two while a change is under way.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    own_replicas: Vec<u64>,
    /// The run's part of the prefix.
    prefix: String,
    #[serde(default, skip_serializing_if = "ApiVersion::is_default")]
    api_version: ApiVersion,
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    ranges: Vec<WrittenRange>,
}

/// The keys under the prefix, in one of TiKV's two APIs.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case", deny_unknown_fields)]
struct WrittenRange {
    transactional: bool,
    /// The region boundaries in the range before the run, in hexadecimal. All others are ours.
    /// If they are unknown, no region is merged.
    boundaries_before: Option<Vec<String>>,
}

impl WrittenRange {
    fn mode(&self) -> KeyMode {
        if self.transactional { KeyMode::Transactional } else { KeyMode::Raw }
    }
}

impl Undo {
    /// Notes the state of a cluster before any change.
    pub(crate) async fn begin(
        attach: &AttachConfig,
        (pd, pd_endpoints): (&PdHttp, &[String]),
        (prefix, api_version): (&str, ApiVersion),
    ) -> Result<Self, UnderTestError> {
        // `heal` may run in another directory.
        let mut attach = attach.clone();
        if let Some(files) = &mut attach.security {
            for file in [&mut files.ca, &mut files.cert, &mut files.key] {
                *file = std::path::absolute(&*file).map_err(UnderTestError::Io)?;
            }
        }
        Ok(Self {
            attach,
            pd_endpoints: pd_endpoints.to_vec(),
            cluster_id: pd.cluster_id().await?,
            max_replicas: Some(pd.max_replicas().await?),
            leaves_replicas: true,
            own_replicas: Vec::new(),
            prefix: prefix.to_owned(),
            api_version,
            ranges: Vec::new(),
        })
    }

    /// Notes that keys are about to be written through this API.
    pub(crate) async fn add_range(
        &mut self,
        pd: &PdHttp,
        mode: KeyMode,
    ) -> Result<(), UnderTestError> {
        let boundaries_before = Some(boundaries::existing(pd, &self.range(mode)).await?);
        let transactional = mode == KeyMode::Transactional;
        self.ranges.push(WrittenRange { transactional, boundaries_before });
        Ok(())
    }

    /// Returns true if `max-replicas` has this value from before the run, or from us.
    pub(crate) fn expects_replicas(&self, replicas: u64) -> bool {
        self.max_replicas.is_none_or(|before| before == replicas)
            || self.own_replicas.contains(&replicas)
    }

    /// Notes the values that we have given to `max-replicas`, or are about to.
    pub(crate) fn note_replicas(&mut self, values: &[u64]) {
        self.own_replicas = values.to_vec();
        self.own_replicas.retain(|value| Some(*value) != self.max_replicas);
        self.leaves_replicas = self.own_replicas.is_empty();
    }

    /// Returns true if these are changes to the cluster of `attach`. Without the id that its PD
    /// reports, the way to reach it decides.
    pub(crate) fn is_of(&self, attach: &AttachConfig, cluster_id: Option<u64>) -> bool {
        if let Some(id) = cluster_id {
            return id == self.cluster_id;
        }
        let is_recorded =
            |pd: &String| self.pd_endpoints.contains(pd) || self.attach.pd.contains(pd);
        attach.pd.iter().any(is_recorded) || attach.location() == self.attach.location()
    }

    /// The range of the prefix, as regions have it.
    fn range(&self, mode: KeyMode) -> (Key, Key) {
        let ((start, end), api) = (Workload::prefix_range(&self.prefix), self.api_version.into());
        (mode.in_regions(api, &start), mode.in_regions(api, &end))
    }

    /// A description for a run that changes nothing but its own keys.
    #[must_use]
    pub(crate) fn of_keys_only(self) -> Self {
        Self { max_replicas: None, ..self }
    }

    /// Describes the changes in a run directory, for people. The file is never acted on.
    pub(crate) fn describe(
        &self,
        run: &RunDirectory,
        record: &str,
        done: bool,
    ) -> Result<(), UnderTestError> {
        let described = serde_json::json!({
            "format": FORMAT, "version": VERSION, "record": record,
            "pd-endpoints": self.pd_endpoints, "cluster-id": self.cluster_id,
            "max-replicas": self.max_replicas, "prefix": self.prefix,
            "keep-keys": self.attach.keep_keys, "ranges": self.ranges, "done": done,
        });
        let text = serde_json::to_vec_pretty(&described)?;
        Ok(write_whole(&run.attached(), &text)?)
    }

    /// The cluster's addresses, for people.
    pub fn place(&self) -> String {
        self.pd_endpoints.join(",")
    }

    /// Undoes all changes, if the cluster answers within `patience` and is the same one. Returns
    /// the actions, in sentences.
    pub(crate) async fn carry_out(
        &self,
        patience: Duration,
    ) -> Result<Vec<String>, UnderTestError> {
        let security = crate::security(&TargetConfig::Attach(self.attach.clone()))?;
        let members = self.members(security.as_ref(), patience).await?;
        let mut done = Vec::new();
        if let Some(wanted) = self.max_replicas.filter(|_| !self.leaves_replicas) {
            done.extend(self.restore_max_replicas(wanted, &members, security.as_ref()).await?);
        }
        // Earlier releases ran plans without a prefix, whose keys cannot be told from others.
        if self.prefix.is_empty() {
            done.push("kept the keys of a run without a prefix".into());
            return Ok(done);
        }
        // A boundary does more harm than a key, so it goes even if the keys cannot be deleted.
        let deleted = self.delete_keys(&members, security.as_ref()).await;
        let merged = self.merge_regions(&members, security.as_ref()).await?;
        done.push(deleted?);
        done.extend(merged);
        Ok(done)
    }

    /// The PD members that belong to the cluster: another one may serve at its addresses by now.
    async fn members(
        &self,
        security: Option<&Security>,
        patience: Duration,
    ) -> Result<Vec<String>, UnderTestError> {
        let deadline = Instant::now() + patience;
        loop {
            let (mut ours, mut why) = (Vec::new(), String::from("no PD address is known"));
            for endpoint in &self.pd_endpoints {
                let pd = PdHttp::of_members(std::slice::from_ref(endpoint), PD_PATIENCE, security);
                match pd?.cluster_id().await {
                    Ok(id) if id == self.cluster_id => ours.push(endpoint.clone()),
                    Ok(id) => why = format!("{endpoint} belongs to the cluster {id} now"),
                    Err(error) => why = error.to_string(),
                }
            }
            if !ours.is_empty() {
                return Ok(ours);
            }
            if Instant::now() >= deadline {
                let replicas = self
                    .max_replicas
                    .map_or_else(String::new, |replicas| format!("max-replicas {replicas} and "));
                return Err(UnderTestError::NotUndone(format!(
                    "{replicas}the keys under {:?} were not cleaned up on the cluster {} at {}: \
                     {why}",
                    self.prefix,
                    self.cluster_id,
                    self.place()
                )));
            }
            tokio::time::sleep(TRY_AGAIN_AFTER).await;
        }
    }

    async fn delete_keys(
        &self,
        members: &[String],
        security: Option<&Security>,
    ) -> Result<String, UnderTestError> {
        if self.attach.keep_keys {
            return Ok(format!("kept the keys under {:?}", self.prefix));
        }
        let cluster = SharedCluster::new(members, security, self.api_version)?;
        for written in &self.ranges {
            cluster.delete_keys(written.mode(), &self.prefix).await?;
        }
        Ok(format!("deleted the keys under {:?}", self.prefix))
    }

    async fn merge_regions(
        &self,
        members: &[String],
        security: Option<&Security>,
    ) -> Result<Option<String>, UnderTestError> {
        let pd = PdHttp::of_members(members, PD_PATIENCE, security)?;
        let mut merged = 0;
        for written in &self.ranges {
            let Some(boundaries_before) = &written.boundaries_before else { continue };
            let range = self.range(written.mode());
            // A run that changes only its keys creates no operators.
            if self.max_replicas.is_some() {
                boundaries::cancel_operators(&pd, &range).await?;
            }
            merged += boundaries::restore(&pd, &range, boundaries_before, PATIENCE).await?;
        }
        let splits = if merged == 1 { "split" } else { "splits" };
        Ok((merged > 0).then(|| format!("merged back {merged} region {splits}")))
    }

    async fn restore_max_replicas(
        &self,
        wanted: u64,
        members: &[String],
        security: Option<&Security>,
    ) -> Result<Option<String>, UnderTestError> {
        let pd = PdHttp::of_members(members, PD_PATIENCE, security)?;
        let attempt = || async {
            let now = pd.max_replicas().await?;
            if now == wanted {
                return Ok(None);
            }
            if !self.own_replicas.contains(&now) {
                return Ok(Some(format!(
                    "kept max-replicas at {now}, which another user has set (it was {wanted})"
                )));
            }
            let restored = pd.set_max_replicas(wanted).await;
            restored.map(|()| Some(format!("restored max-replicas to {wanted}")))
        };
        poll_until(PATIENCE, TRY_AGAIN_AFTER, attempt).await.map_err(|error| {
            UnderTestError::NotUndone(format!(
                "max-replicas could not be restored to {wanted}: {error}"
            ))
        })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// A record as an earlier release wrote it after a fault had raised `max-replicas` from 3.
    fn released() -> Undo {
        let record = serde_json::json!({
            "attach": AttachConfig::local("a:1"), "pd-endpoints": ["a:1", "b:1"], "cluster-id": 7,
            "max-replicas": 3, "prefix": "p/",
        });
        serde_json::from_value::<Undo>(record).expect("a record").migrated()
    }

    #[test]
    fn a_value_is_ours_only_from_our_change_until_our_next_one() {
        let mut undo = released();
        let ours = |undo: &Undo| undo.own_replicas.clone();
        assert_eq!(ours(&undo), [5]);
        undo.note_replicas(&[3, 7]);
        assert_eq!(ours(&undo), [7]);
        assert!(undo.expects_replicas(3) && !undo.expects_replicas(4));
        undo.note_replicas(&[3]);
        assert!(ours(&undo).is_empty());
    }

    #[test]
    fn the_id_of_a_cluster_outranks_its_address() {
        let undo = released();
        let same_address = AttachConfig::local("b:1");
        let other_address = AttachConfig::local("c:1");
        assert!(undo.is_of(&other_address, Some(7)) && !undo.is_of(&same_address, Some(8)));
        assert!(undo.is_of(&same_address, None) && !undo.is_of(&other_address, None));
    }
}
