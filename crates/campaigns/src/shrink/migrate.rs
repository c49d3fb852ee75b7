//! Converts the headers of earlier versions of the shrink journal. In version 2, `wanted` has classes of
//! anomalies instead of a failure.

use super::journal::Head;
use crate::attempts::Sought;
use findings::{Failure, Finding, Kind};
use serde::{Deserialize, Deserializer, de::Error};

/// The field `wanted` of version 2. Its kinds of keys and its names are not needed.
#[derive(Deserialize)]
struct Anomalies {
    classes: Vec<Class>,
    /// The signatures of server crashes.
    #[serde(default)]
    crashes: Vec<String>,
}

#[derive(Clone, Copy, PartialEq, Eq, Deserialize)]
#[serde(rename_all = "kebab-case")]
enum Class {
    PhantomValue,
    FailedWriteObserved,
    OldValue,
    LostUpdate,
    MissingKey,
    UnexpectedKey,
    NoOrder,
    Contradiction,
    NotRecovered,
    EndlessCalls,
    Transactions,
    BrokenPromise,
    TimestampsWentBack,
    BrokenExperiment,
    ServerCrash,
    ReplicaDivergence,
}

/// Converts the crash signatures of a header before version 6.
pub(super) fn head(mut head: Head) -> Head {
    if head.version < 6 {
        head.wanted = findings::migrate::failure(head.wanted);
    }
    head
}

/// Returns the failure that a journal follows. Earlier releases stored only its identity, so the rest
/// is that of the run, if it still has the same.
pub(super) fn sought(head: &Head, of_run: Option<Sought>) -> Sought {
    let stored_focus = head.focus.clone();
    match of_run {
        Some(run) if findings::migrate::is_same_failure(&head.wanted, &run.failure) => {
            Sought { failure: run.failure, focus: stored_focus.unwrap_or(run.focus) }
        }
        _ => Sought { failure: head.wanted.clone(), focus: stored_focus.unwrap_or_default() },
    }
}

/// Returns true for a journal before version 5, whose step for the whole plan measures its rate.
pub(super) fn measures_whole_plan(head: &Head) -> bool {
    head.focus.is_none()
}

/// Reads the failure that a journal follows, in any version.
pub(super) fn wanted<'de, D: Deserializer<'de>>(from: D) -> Result<Failure, D::Error> {
    let value = serde_json::Value::deserialize(from)?;
    if value.get("classes").is_none() {
        return Failure::deserialize(value).map_err(Error::custom);
    }
    let Anomalies { classes, crashes } = Anomalies::deserialize(value).map_err(Error::custom)?;
    let findings: Vec<Finding> = if classes == [Class::ServerCrash] {
        let crash =
            |signature: &String| Finding::new(Kind::Crash, "", "").distinguished_by(signature);
        crashes.iter().map(crash).collect()
    } else {
        classes.into_iter().flat_map(kinds).map(|kind| Finding::new(*kind, "", "")).collect()
    };
    Failure::of(&findings).ok_or_else(|| Error::custom("it names no anomaly"))
}

/// The kinds of findings that a class stood for. A crash never stands in for another anomaly.
fn kinds(class: Class) -> &'static [Kind] {
    match class {
        Class::PhantomValue => &[Kind::PhantomValue],
        Class::FailedWriteObserved => &[Kind::FailedWriteObserved],
        Class::OldValue => &[Kind::OldValue],
        Class::LostUpdate => &[Kind::LostUpdate],
        Class::MissingKey => &[Kind::MissingKey],
        Class::UnexpectedKey => &[Kind::UnexpectedKey],
        Class::NoOrder => &[Kind::NoOrder],
        Class::Contradiction => &[Kind::Contradiction, Kind::Violation],
        Class::NotRecovered => &[Kind::NotRecovered, Kind::Stall],
        Class::EndlessCalls => &[Kind::EndlessCalls],
        Class::Transactions => &[Kind::Isolation, Kind::Episode],
        Class::BrokenPromise => &[Kind::Invariant],
        Class::TimestampsWentBack => &[Kind::Timestamps],
        Class::BrokenExperiment => &[Kind::Scenario],
        Class::ServerCrash => &[],
        Class::ReplicaDivergence => &[Kind::ReplicaDivergence],
    }
}
