//! The fields of a nemesis's line, each with its name and type.

use super::{ExitDiagnosis, ReplicaComparison, ServerActivity};
use crate::cluster_sample::ProcessWord;
use crate::jsonl::Text;
use serde::{Deserialize, Serialize, de::DeserializeOwned};
use serde_json::{Value as Json, json};
use std::collections::BTreeMap;

/// A field of a line's value.
pub struct Field<T> {
    pub(super) name: &'static str,
    pub(super) read: fn(&Json) -> Option<T>,
}

impl<T> Clone for Field<T> {
    fn clone(&self) -> Self {
        *self
    }
}

impl<T> Copy for Field<T> {}

/// Numbers, texts and flags, with the steps that have them.
macro_rules! fields {
    ($($(#[$doc:meta])* $field:ident $name:literal $type:ty = $read:expr;)+) => {
        $($(#[$doc])* pub const $field: Field<$type> = Field { name: $name, read: $read };)+
    };
}

fields! {
    /// The fault's index in the plan.
    FAULT "fault" u64 = Json::as_u64;
    /// The index of the fault that a step prepares, where the step itself is not part of it.
    PREPARES "for" u64 = Json::as_u64;
    /// The name by which the user asked for the fault.
    NAME "name" String = text;
    /// The region that a fault is about.
    REGION "region" u64 = Json::as_u64;
    /// The keys of that region when the step began.
    BOUNDS "bounds" KeyBounds = known;
    /// The store that led the region when the fault began.
    LEADER "leader" u64 = Json::as_u64;
    /// The stores with a voter of the region when the fault began.
    VOTERS "voters" Vec<u64> = |value| list(value, Json::as_u64);
    /// The number of those voters.
    VOTER_COUNT "voter_count" u64 = Json::as_u64;
    /// True if the fault would have moved leaders first, but the target cannot.
    LEADERS_STAY "leaders-stay" bool = Json::as_bool;
    /// The stores that a step is about.
    STORES "stores" Vec<StoreSaid> = |value| list(value, |store| Some(StoreSaid::read(store)));
    /// The planned length of a fault, milliseconds.
    LENGTH_MS "length_ms" u64 = Json::as_u64;
    /// The regions of the workload before and after.
    REGIONS "regions" Vec<RegionChange> =
        |value| list(value, |change| Some(RegionChange::read(change)));
    /// The reason why a step failed.
    ERROR "error" String = text;

    /// The store or number before, of a request to PD.
    FROM "from" u64 = Json::as_u64;
    /// The store or number asked for, of a request to PD.
    TO "to" u64 = Json::as_u64;
    /// True if the leader moved in time.
    MOVED "moved" bool = Json::as_bool;
    /// The change that was seen, in words.
    CHANGED "changed" String = text;
    /// The number of regions before a split.
    COUNT_BEFORE "count_before" u64 = Json::as_u64;
    /// The number of regions after a split.
    COUNT_AFTER "count_after" u64 = Json::as_u64;
    /// The region that shall take another one in.
    INTO "into" u64 = Json::as_u64;
    /// True if the step waited until every region had its replicas.
    WAITED "waited" bool = Json::as_bool;
    /// True if a disk is only almost full.
    ALMOST "almost" bool = Json::as_bool;
    /// True if other servers use the disk that a fault throttles, and may stall with its victim.
    SHARED_DISK "shared-disk" bool = Json::as_bool;

    /// The cut connections, sender first.
    CUTS "cuts" Vec<Cut> = |value| list(value, |cut| Some(Cut::read(cut)));
    /// The longest delay of a message, milliseconds.
    DELAY_MS_MAX "delay_ms_max" u64 = Json::as_u64;
    /// The messages lost out of a thousand.
    LOST_PER_MILLE "lost_per_mille" u64 = Json::as_u64;
    /// The messages delivered twice out of a thousand.
    TWICE_PER_MILLE "twice_per_mille" u64 = Json::as_u64;
    /// The messages delivered late out of a thousand.
    LATE_PER_MILLE "late_per_mille" u64 = Json::as_u64;
    /// The longest delay of a late message, milliseconds.
    LATE_MS_MAX "late_ms_max" u64 = Json::as_u64;
    /// The KiB a second that pass between two stores.
    KIB_PER_S "kib_per_s" u64 = Json::as_u64;
    /// The name of the member, of a step on one of several PDs.
    MEMBER "member" String = text;
    /// The factor by which a disk is slower, or the number of times that a mode took effect.
    TIMES "times" u64 = Json::as_u64;
    /// The share of the processor's time that is left to a store, percent.
    PERCENT "percent" u64 = Json::as_u64;
    /// The drift of a clock in parts per million; positive is fast.
    DRIFT_PPM "drift_ppm" i64 = Json::as_i64;
    /// The drift of a wall clock beside monotonic ones that are right, in parts per million.
    WALL_DRIFT_PPM "wall_drift_ppm" i64 = Json::as_i64;
    /// The offset of a wall clock, milliseconds.
    WALL_OFFSET_MS "wall_offset_ms" i64 = Json::as_i64;
    /// The milliseconds that a resumed store's clock has missed. A completion has it only if the
    /// store was seen to read that clock.
    CLOCK_STOPPED_MS "clock_stopped_ms" u64 = Json::as_u64;
    /// The name of a failpoint.
    FAILPOINT "failpoint" String = text;
    /// The verb of an administrator's operation: `restart`.
    OPERATION "operation" String = text;
    /// The observed effect of a disturbance, in words.
    TOUCHED "touched" String = text;

    /// The timestamps that PD gave, in the order of their answers.
    TIMESTAMPS "timestamps" Vec<GivenTimestamp> =
        |value| list(value, |given| GivenTimestamp::deserialize(given).ok());

    /// The ids of clients.
    CLIENTS "clients" Vec<u64> = |value| list(value, Json::as_u64);

    /// A window of the run.
    WINDOW_NS "window-ns" WindowNs = WindowNs::read;
    /// The measurements of a scenario.
    MEASURED "scene" ThroughputMeasured = |value| (!value.is_null()).then(|| ThroughputMeasured::read(value));

    /// The time until every region had to serve, milliseconds, of a recovery.
    SERVES_WITHIN_MS "serves_within_ms" u64 = Json::as_u64;
    /// The time until the cluster had to be whole, milliseconds, of a recovery.
    WHOLE_WITHIN_MS "whole_within_ms" u64 = Json::as_u64;
    /// The time until every region served, milliseconds, of a recovery.
    SERVES_AFTER_MS "serves_after_ms" u64 = Json::as_u64;
    /// The time until the cluster was whole, milliseconds, of a recovery.
    WHOLE_AFTER_MS "whole_after_ms" u64 = Json::as_u64;
    /// The regions that did not serve, in words, of a recovery.
    STUCK "stuck" Vec<String> = |value| list(value, text);
    /// The missing parts of a cluster, in words.
    MISSING "missing" String = text;
    /// The names of processes that a signal had stopped though no fault sent it.
    PAUSED "stopped" Vec<String> = |value| list(value, text);

    /// The milliseconds worked, of a run that ended early.
    AFTER_MS "after_ms" u64 = Json::as_u64;
    /// The milliseconds planned; null if the run ends by itself, of a run that ended early.
    OF_MS "of_ms" u64 = Json::as_u64;
    /// The reason why a run ended early.
    WHY "why" EarlyEnd = known;

    /// Its name, of a process that ended.
    PROCESS "process" String = text;
    /// The id that PD gave the store, of a process that ended.
    STORE "store" u64 = Json::as_u64;
    /// Its exit status, of a process that ended.
    STATUS "status" String = text;
    /// The path of its log, below the run directory, of a process that ended.
    LOG "log" String = text;
    /// The end of its log, of a process that ended.
    LOG_TAIL "last_words" String = text;
    /// The cause of its exit, of a process that ended.
    DIAGNOSIS "diagnosis" ExitDiagnosis = known;
    /// The milliseconds between the detection of its exit and this line, of a process that ended.
    AGO_MS "ago_ms" u64 = Json::as_u64;

    /// The result of a comparison of replicas.
    COMPARISON "comparison" ReplicaComparison = known;
    /// The counts of the stores' internal work.
    ACTIVITY "activity" ServerActivity = known;

    /// The number of times that a mode was tried.
    TRIES "tries" u64 = Json::as_u64;
}

fn text(value: &Json) -> Option<String> {
    value.as_str().map(str::to_owned)
}

/// The items that have the expected shape; `None` if the value is no list.
fn list<T>(value: &Json, item: impl Fn(&Json) -> Option<T>) -> Option<Vec<T>> {
    Some(value.as_array()?.iter().filter_map(item).collect())
}

/// A value with one of the known names; `None` for any other.
fn known<T: DeserializeOwned>(value: &Json) -> Option<T> {
    T::deserialize(value).ok()
}

/// Lets a type be set as a field.
macro_rules! written_as_json {
    ($($type:ty)+) => {
        $(impl From<$type> for Json {
            fn from(value: $type) -> Self {
                json!(value)
            }
        })+
    };
}
written_as_json!(KeyBounds StoreSaid RegionChange Cut GivenTimestamp WindowNs ThroughputMeasured EarlyEnd ExitDiagnosis);

/// The role of a store in a fault's region when the fault began.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum StoreRole {
    /// The store of the region's leader.
    Leader,
    /// The store of another voter.
    Follower,
}

impl StoreRole {
    /// The role's word.
    pub fn name(self) -> &'static str {
        match self {
            Self::Leader => "leader",
            Self::Follower => "follower",
        }
    }
}

/// A store as a line names it. Each field is absent where nothing was said of it.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize)]
pub struct StoreSaid {
    /// The id that PD gave the store.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub id: Option<u64>,
    /// The address for clients.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub address: Option<String>,
    /// The PID of the store's process; `Some(None)` if it is not known.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub pid: Option<Option<u32>>,
    /// The store's role in the fault's region.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub role: Option<StoreRole>,
    /// The observed state of the store's process.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub state: Option<ProcessWord>,
    /// The time at which a signal was sent, in nanoseconds since the run's start.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub signalled_ns: Option<u64>,
}

impl StoreSaid {
    /// A store of which only the id is said.
    pub fn id(id: u64) -> Self {
        Self { id: Some(id), ..Self::default() }
    }

    fn read(value: &Json) -> Self {
        Self {
            // The earliest histories called it `store`.
            id: value["id"].as_u64().or(value["store"].as_u64()),
            address: text(&value["address"]),
            pid: value.get("pid").map(|pid| pid.as_u64().and_then(|pid| pid.try_into().ok())),
            role: known(&value["role"]),
            state: known(&value["state"]),
            signalled_ns: value["signalled_ns"].as_u64(),
        }
    }
}

/// A region before a fault and late in it.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize)]
pub struct RegionChange {
    /// The region.
    pub region: Option<u64>,
    /// The store of its leader before; none if PD knew of none.
    pub leader_before: Option<u64>,
    /// The store of its leader at the fault's end, or a moment after healing if it moved only then.
    pub leader_after: Option<u64>,
    /// The number of voters before, if voters were counted.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub voters_before: Option<u64>,
    /// The number of voters at the fault's end, if voters were counted.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub voters_after: Option<u64>,
}

impl RegionChange {
    fn read(value: &Json) -> Self {
        Self {
            region: value["region"].as_u64(),
            leader_before: value["leader_before"].as_u64(),
            leader_after: value["leader_after"].as_u64(),
            voters_before: value["voters_before"].as_u64(),
            voters_after: value["voters_after"].as_u64(),
        }
    }
}

/// A process in the network.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum NetworkPlace {
    /// PD, with all its members.
    Pd,
    /// One of several members of PD, counted from 1.
    Member(u32),
    /// A store.
    Store(u64),
    /// The one client that can be cut off.
    Client,
}

impl std::fmt::Display for NetworkPlace {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        match self {
            Self::Pd => f.write_str("PD"),
            Self::Member(number) => write!(f, "pd{number}"),
            Self::Store(id) => write!(f, "store-{id}"),
            Self::Client => f.write_str("one client"),
        }
    }
}

impl Serialize for NetworkPlace {
    fn serialize<S: serde::Serializer>(&self, to: S) -> Result<S::Ok, S::Error> {
        match self {
            Self::Pd => to.serialize_str("pd"),
            Self::Member(_) => to.collect_str(self),
            Self::Store(id) => to.serialize_u64(*id),
            Self::Client => to.serialize_str("client"),
        }
    }
}

/// A cut connection: nothing gets from the first place to the second.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize)]
pub struct Cut(pub NetworkPlace, pub NetworkPlace);

impl Cut {
    fn read(value: &Json) -> Self {
        let member = |value: &Json| value.as_str()?.strip_prefix("pd")?.parse().ok();
        let place = |value: &Json| match (value.as_u64(), member(value)) {
            (Some(store), _) => NetworkPlace::Store(store),
            (None, Some(member)) => NetworkPlace::Member(member),
            (None, None) if value == "client" => NetworkPlace::Client,
            (None, None) => NetworkPlace::Pd,
        };
        Self(place(&value[0]), place(&value[1]))
    }
}

/// A timestamp that PD gave: when it was asked for and when it came, in nanoseconds since the run's
/// start, and its physical part (milliseconds) and logical part.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct GivenTimestamp(pub u64, pub u64, pub i64, pub i64);

/// A window of the run: its begin and its end, in nanoseconds since the run's start.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize)]
pub struct WindowNs(pub u64, pub u64);

impl WindowNs {
    fn read(value: &Json) -> Option<Self> {
        Some(Self(value[0].as_u64()?, value[1].as_u64()?))
    }
}

/// The measurements of a scenario.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize)]
#[serde(rename_all = "kebab-case")]
pub struct ThroughputMeasured {
    /// The windows of measured load, by name.
    pub windows_ns: BTreeMap<String, WindowNs>,
    /// The longest time that the tester itself stood still, in nanoseconds.
    pub tester_late_ns: u64,
}

impl ThroughputMeasured {
    fn read(value: &Json) -> Self {
        let windows = value["windows-ns"].as_object().into_iter().flatten();
        let window =
            |(name, window): (&String, &Json)| Some((name.clone(), WindowNs::read(window)?));
        Self {
            windows_ns: windows.filter_map(window).collect(),
            tester_late_ns: value["tester-late-ns"].as_u64().unwrap_or_default(),
        }
    }
}

/// The reason why a run ended early.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum EarlyEnd {
    /// An interrupt: Ctrl-C, or a signal.
    Interrupted,
    /// A violation was found, and the run should end then.
    BrokenPromise,
    /// A process of the cluster ended or hung while the keys were loaded.
    NotLoaded,
}

/// The keys of a region: its first one, and the one behind its last; the empty key = no end.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct KeyBounds(pub Text, pub Text);
