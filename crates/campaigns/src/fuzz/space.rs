//! The space that a fuzzing draws plans from: the common part of all plans, and a profile that
//! narrows the rest.
//!
//! In: flags and a profile, a TOML file whose fields are all optional. Out: a [`Space`], which is
//! stored with every seed in the regressions file, because a seed defines a plan only in its space.
//! Ranges are `[least, most]`, both included, or one number. Lists name the allowed values, and an empty one
//! allows everything.

use crate::CampaignError;
use cluster_settings::{api_version::ApiVersion, defects::Defect, read_mode::ReadMode};
use plan::{
    can_suffer,
    config::{ClientName, DefectSpec, OperationName, ReplicaRead, TargetConfig, WorkloadName},
};
use run_directory::plain_file::read_text;
use serde::{Deserialize, Serialize};
use std::path::Path;

/// A range from the least to the most, both included.
pub type Range = (u64, u64);

/// Reads `[least, most]`, or one number for both.
fn range<'de, D: serde::Deserializer<'de>>(field: D) -> Result<Range, D::Error> {
    #[derive(Deserialize)]
    #[serde(untagged, expecting = "expected an integer or [min, max]")]
    enum Written {
        One(u64),
        Both(u64, u64),
    }
    Ok(match Written::deserialize(field)? {
        Written::One(number) => (number, number),
        Written::Both(least, most) => (least, most),
    })
}

/// Reads a range of milliseconds, whose ends may also be durations such as `"5s"`.
fn times<'de, D: serde::Deserializer<'de>>(field: D) -> Result<Range, D::Error> {
    use serde::de::Error;
    let mut value = serde_json::Value::deserialize(field)?;
    let ends = match &mut value {
        serde_json::Value::Array(ends) => &mut ends[..],
        one => std::slice::from_mut(one),
    };
    for end in ends {
        // A bare number in quotes would mean seconds.
        if let Some(text) = end.as_str().filter(|it| it.parse::<f64>().is_err()) {
            *end = plan::config::times::parse_ms(text).map_err(Error::custom)?.into();
        }
    }
    range(value).map_err(Error::custom)
}

/// The common part of a fuzzing's plans, and the profile for the rest.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case", deny_unknown_fields)]
pub struct Space {
    /// The cluster under test.
    pub target: TargetConfig,
    /// The prefix of every key.
    pub prefix: String,
    /// The defects of the cluster.
    pub defects: Vec<DefectSpec>,
    /// The read mode; `None` = drawn.
    pub read: Option<ReadMode>,
    /// The version of TiKV's API; `None` = drawn, but for a cluster that runs already.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub api_version: Option<ApiVersion>,
    /// The profile for the rest.
    pub profile: FuzzProfile,
}

impl Space {
    /// Returns the space with the read mode and the workloads that its defects need. Searches do not
    /// use it, because they must not know the defect; older regressions were drawn from it.
    #[must_use]
    pub(crate) fn fitted_to_defects(mut self) -> Self {
        self.read = self.read.or(Self::read_needed_by(&self.defects));
        let need_transactions = !self.defects.is_empty()
            && self.defects.iter().all(|spec| spec.defect.is_transactional());
        if self.profile.workloads.is_empty() && need_transactions {
            self.profile.workloads = WorkloadName::transactional().collect();
        }
        self
    }

    /// Returns the read mode that one of these defects needs.
    pub fn read_needed_by(defects: &[DefectSpec]) -> Option<ReadMode> {
        defects.iter().any(|spec| spec.defect == Defect::LongLease).then_some(ReadMode::Lease)
    }
}

/// The ranges and lists that a plan's parts are drawn from.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case", deny_unknown_fields, default)]
pub struct FuzzProfile {
    /// The number of stores.
    #[serde(deserialize_with = "range")]
    pub stores: Range,
    /// The number of replicas of a region: odd, mostly 3.
    #[serde(deserialize_with = "range")]
    pub replicas: Range,
    /// The number of regions that the keys are split into at first.
    #[serde(deserialize_with = "range")]
    pub regions: Range,
    /// The number of clients.
    #[serde(deserialize_with = "range")]
    pub clients: Range,
    /// The allowed client libraries; empty = `tikv-client` and `direct`, for transactions only
    /// `direct`.
    pub libraries: Vec<ClientName>,
    /// The number of clients that are mostly idle.
    #[serde(deserialize_with = "range")]
    pub idle_clients: Range,
    /// The number of keys.
    #[serde(deserialize_with = "range")]
    pub keys: Range,
    /// The length of a value, bytes.
    #[serde(deserialize_with = "range")]
    pub value_bytes: Range,
    /// Operations a second over all busy clients.
    #[serde(deserialize_with = "range")]
    pub rate: Range,
    /// The duration of a run, milliseconds.
    #[serde(deserialize_with = "times")]
    pub time_ms: Range,
    /// The approximate time from a fault's end to the next one's beginning, milliseconds.
    #[serde(deserialize_with = "times")]
    pub interval_ms: Range,
    /// The length of a pause, milliseconds: the least and the most of a plan are drawn from it.
    #[serde(deserialize_with = "times")]
    pub pause_ms: Range,
    /// The faults that may occur.
    pub faults: Vec<String>,
    /// The allowed workloads.
    pub workloads: Vec<WorkloadName>,
    /// The allowed operations of the workload `register`.
    pub operations: Vec<OperationName>,
    /// The replicas that may serve the direct client's raw reads; empty = the leader.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub replica_reads: Vec<ReplicaRead>,
}

impl Default for FuzzProfile {
    fn default() -> Self {
        Self {
            stores: (3, 7),
            replicas: (3, 5),
            regions: (1, 4),
            clients: (2, 16),
            libraries: Vec::new(),
            idle_clients: (0, 4),
            keys: (1, 400),
            value_bytes: (16, 200),
            rate: (25, 400),
            time_ms: (8_000, 30_000),
            interval_ms: (300, 4_000),
            pause_ms: (200, 4_000),
            faults: Vec::new(),
            workloads: Vec::new(),
            operations: Vec::new(),
            replica_reads: Vec::new(),
        }
    }
}

impl FuzzProfile {
    /// Returns the profile of a search that nobody has narrowed: every workload, raw and
    /// transactional ones equally often, and reads from followers in a third of the plans.
    pub fn broad() -> Self {
        use ReplicaRead::{Any, Follower, Leader};
        let raw = WorkloadName::all().iter().copied().filter(|it| !it.is_transactional()).cycle();
        let workloads = raw.zip(WorkloadName::transactional()).flat_map(<[_; 2]>::from).collect();
        let replica_reads = vec![Leader, Leader, Leader, Leader, Follower, Any];
        Self { workloads, replica_reads, ..Self::default() }
    }

    /// Returns true if the workloads are those of [`Self::broad`].
    pub(super) fn is_broad(&self) -> bool {
        self.workloads == Self::broad().workloads
    }

    /// Reads a profile. A wrong field is refused with its path and the reason.
    pub fn read(path: &Path) -> Result<Self, CampaignError> {
        let text = read_text(path)
            .map_err(|error| CampaignError::UnreadableSettings("profile", path.into(), error))?;
        Self::parse(&text).map_err(|reason| {
            CampaignError::Malformed(format!(
                "{} is not a valid fuzz profile: {reason}",
                path.display()
            ))
        })
    }

    /// Parses a profile; the error says what is wrong.
    pub fn parse(text: &str) -> Result<Self, String> {
        let reader = toml::Deserializer::parse(text).map_err(|error| error.to_string())?;
        serde_path_to_error::deserialize(reader).map_err(|error| {
            let line =
                error.inner().span().map(|span| text[..span.start].matches('\n').count() + 1);
            let line = line.map_or_default(|line| format!(" (line {line})"));
            format!("{}: {}{line}", error.path(), error.inner().message())
        })
    }

    /// Checks the profile; the error says what is wrong, with the field's path.
    pub fn check(&self, target: &TargetConfig) -> Result<(), String> {
        let ranges = [
            ("stores", self.stores, (1, 100)),
            ("replicas", self.replicas, (1, 99)),
            ("regions", self.regions, (1, 1_000)),
            ("clients", self.clients, (1, 10_000)),
            ("idle-clients", self.idle_clients, (0, 10_000)),
            ("keys", self.keys, (1, 1_000_000)),
            ("value-bytes", self.value_bytes, (1, 1 << 20)),
            ("rate", self.rate, (1, 10_000_000)),
            ("time-ms", self.time_ms, (1_000, 7 * 24 * 3_600_000)),
            ("interval-ms", self.interval_ms, (0, 3_600_000)),
            ("pause-ms", self.pause_ms, (1, 3_600_000)),
        ];
        for (name, (least, most), (low, high)) in ranges {
            if least > most {
                return Err(format!("{name}: {least} is greater than {most}; use [min, max]"));
            }
            if least < low || most > high {
                return Err(format!("{name}: [{least}, {most}] is not within [{low}, {high}]"));
            }
        }
        if self.replicas.0 > self.stores.1 {
            return Err(format!(
                "replicas: {} replicas need as many stores, but the maximum is {}",
                self.replicas.0, self.stores.1
            ));
        }
        if self.odd_replicas().is_empty() {
            return Err("replicas: there is no odd number in the range".into());
        }
        self.check_faults(target).map_err(|reason| format!("faults: {reason}"))?;
        let any = |wanted: &[OperationName]| {
            self.operations.is_empty() || self.operations.iter().any(|it| wanted.contains(it))
        };
        if !any(&OperationName::READS) {
            return Err("operations: nothing is read; add get, scan or batch-get".into());
        }
        if !any(&OperationName::WRITES) {
            return Err("operations: nothing is written; add put, cas or batch-put".into());
        }
        Ok(())
    }

    /// Checks that the largest cluster of the profile can have each of its faults.
    pub fn check_faults(&self, target: &TargetConfig) -> Result<(), String> {
        let mut largest = plan::config::Config { target: target.clone(), ..Default::default() };
        (largest.cluster.stores, largest.cluster.pds) = (self.stores.1 as u32, 3);
        for name in self.faults.iter().filter(|name| *name != "none") {
            let aim =
                |()| nemesis::FaultSpec::named(name).map_or(Ok(()), |it| largest.check_aim(&it, 0));
            can_suffer(target, name).and_then(aim).map_err(|error| error.to_string())?;
        }
        Ok(())
    }

    /// Returns the numbers of replicas that may be drawn.
    pub(crate) fn odd_replicas(&self) -> Vec<u32> {
        let (least, most) = (self.replicas.0, self.replicas.1.min(self.stores.1));
        (least..=most).filter(|replicas| replicas % 2 == 1).map(|it| it as u32).collect()
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::fuzz::fixtures::embedded;

    fn refused(text: &str) -> String {
        match FuzzProfile::parse(text) {
            Ok(profile) => profile.check(&embedded().target).expect_err(text),
            Err(reason) => reason,
        }
    }

    #[test]
    fn a_profile_narrows_what_it_names() {
        let profile =
            FuzzProfile::parse("stores = [3, 4]\nfaults = [\"kill-one\"]").expect("reads");
        profile.check(&embedded().target).expect("usable");
        assert_eq!((profile.stores, profile.faults.len()), ((3, 4), 1));
        assert_eq!(profile.clients, FuzzProfile::default().clients);
        assert_eq!(FuzzProfile::parse("stores = 3").expect("reads").stores, (3, 3));
    }

    #[test]
    fn the_profile_in_the_documentation_is_the_default() {
        let path = Path::new(env!("CARGO_MANIFEST_DIR")).join("../../docs/fuzzing.md");
        let page = std::fs::read_to_string(path).expect("a page");
        let profile = page.split("```toml\n").nth(1).and_then(|rest| rest.split("```").next());
        assert_eq!(
            FuzzProfile::parse(profile.expect("a profile")).expect("reads"),
            FuzzProfile::default()
        );
    }

    #[test]
    fn a_wrong_field_is_refused_with_its_path_and_the_reason() {
        for (text, said) in [
            ("stores = '3'", "stores: expected an integer or [min, max] (line 1)"),
            ("stores = [3]", "stores"),
            ("stroes = [3, 4]", "stroes: unknown field"),
            ("stores = [5, 3]", "stores: 5 is greater than 3"),
            ("stores = [0, 3]", "stores: [0, 3] is not within [1, 100]"),
            ("replicas = [4, 4]", "replicas: there is no odd number"),
            ("faults = [\"quake\"]", "faults: unknown nemesis \"quake\""),
            ("workloads = [\"chess\"]", "workloads[0]: unknown variant"),
            ("operations = [\"put\"]", "operations: nothing is read"),
            ("stores = [3, 4", ""),
        ] {
            let reason = refused(text);
            assert!(reason.starts_with(said), "{text}: {reason}");
        }
    }
}
