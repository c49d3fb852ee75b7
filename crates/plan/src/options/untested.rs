//! The rule that what the user names is tested, or refused.
//!
//! In: a plan, or all the plans of a search. Out: the named options, faults and server settings
//! that they would not test. A command that draws its plans from flags refuses these. Stored plans
//! are exempt, because a search or a shrinker chose their values.

use super::{all, transactions};
use crate::{
    Plan, PlanError,
    config::{ServerSetting, Servers},
};
use std::{collections::BTreeSet, fmt};

/// Something that the user named, and that would not be tested.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Untested {
    /// The flag without its dashes. If this is about one of its values, a space and that value follow.
    pub flag: String,
    /// The reason, and then what to do.
    pub reason: String,
}

/// Something that a plan names.
pub(super) struct Named {
    pub flag: String,
    pub why_untested: Option<String>,
}

impl Untested {
    /// Takes the flag with or without its dashes.
    pub fn new(flag: impl AsRef<str>, reason: impl Into<String>) -> Self {
        Self { flag: flag.as_ref().trim_start_matches('-').to_owned(), reason: reason.into() }
    }

    /// Returns what some of these plans name, and none of them tests.
    pub fn by_all<'a>(plans: impl IntoIterator<Item = &'a Plan>) -> Vec<Self> {
        let mut tested = BTreeSet::new();
        let mut untested: Vec<Self> = Vec::new();
        for Named { flag, why_untested } in plans.into_iter().flat_map(Plan::named_options) {
            match why_untested {
                None => _ = tested.insert(flag),
                Some(_) if untested.iter().any(|earlier| earlier.flag == flag) => {}
                Some(reason) => untested.push(Self { flag, reason }),
            }
        }
        untested.retain(|option| !tested.contains(&option.flag));
        untested
    }

    /// Returns true if it is about the faults' lengths, which the servers' timers may have set.
    pub fn is_fault_length(&self) -> bool {
        matches!(&*self.flag, "fault-length" | "pause-ms-min" | "pause-ms-max")
    }

    /// Returns true if it is about a flag as a whole, which a command can do without.
    pub fn is_whole_flag(&self) -> bool {
        !self.flag.contains(' ')
    }
}

impl fmt::Display for Untested {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "--{} would not be tested: {}", self.flag, self.reason)
    }
}

impl From<Untested> for PlanError {
    fn from(untested: Untested) -> Self {
        Self::Config(untested.to_string())
    }
}

impl Plan {
    /// Returns what it names and does not test.
    pub fn untested(&self) -> Vec<Untested> {
        Untested::by_all([self])
    }

    fn named_options(&self) -> Vec<Named> {
        let options = all().filter(|option| option.is_set(self)).map(|option| Named {
            flag: option.name().to_owned(),
            why_untested: (option.moot)(self).map(|why| format!("{why}; omit it")),
        });
        let settings = self.config.target.settings().iter().map(|setting| Named {
            flag: format!("set pd:{}", setting.key()),
            why_untested: self
                .override_of(setting)
                .map(|why| format!("{why}; remove it from --set or --pd-config")),
        });
        let faults = self.named_faults_to_test();
        faults.chain(options).chain(transactions::named_options(self)).chain(settings).collect()
    }

    /// Says how the run replaces one of the user's settings while PD is running.
    fn override_of(&self, setting: &ServerSetting) -> Option<&'static str> {
        let value = setting.value();
        let has_zone = value.as_array().is_some_and(|labels| labels.contains(&"zone".into()));
        match setting.key() {
            _ if setting.servers() != Servers::Pd => None,
            "replication.location-labels" if self.config.cluster.zones > 0 && !has_zone => {
                Some("--zones puts the label zone first")
            }
            "schedule.max-store-down-time" if self.loses_store() => {
                Some("--nemesis lose-store sets it")
            }
            "schedule.leader-schedule-limit"
            | "schedule.region-schedule-limit"
            | "schedule.hot-region-schedule-limit"
                if self.traits().schedules_transactions && value.as_integer() != Some(0) =>
            {
                Some("--interleave sets it to 0")
            }
            _ => None,
        }
    }
}
