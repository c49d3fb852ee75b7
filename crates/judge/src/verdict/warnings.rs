//! The warnings of a run: what is suspicious or limits its result, but does not change its verdict.
//!
//! They follow from the verdict's other fields, so the verdicts of earlier releases have them too.

use super::{LockWaits, Verdict};
use crate::measurements::traffic::awake::Suspensions;
use evidence::records::audit;
use findings::{Finding, Severity};
use serde::{Deserialize, Serialize};
use std::{collections::BTreeSet, fmt};
use text::words::{counted, seconds};

/// One kind of doubt, with its cases and what to do about it.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case", default)]
pub struct Warning {
    /// The check that gave it.
    pub check: String,
    /// Its kind. A run has one warning of each.
    pub name: String,
    /// What was seen, with the first request, key, region or store.
    pub sentence: String,
    /// Further cases.
    pub further: Vec<String>,
    /// What to do.
    pub advice: String,
}

impl Warning {
    /// The check of the warnings about failover and evicted stores.
    pub const LIVENESS: &str = "liveness";
    pub(crate) const ADMIN: &str = "admin";
    pub(crate) const MAJORITY: &str = "majority";
    const SUSPENSIONS: &str = "suspensions";

    /// Returns the warnings of a run.
    pub fn all(run: &Verdict) -> Vec<Self> {
        let mut all = Warnings::default();
        if let Some(liveness) = &run.liveness {
            if let Some(sentence) = liveness.no_failover.as_ref()
                && !liveness.is_vacuous
            {
                let advice = "to test failover, allow longer faults with --pause-ms-max";
                all.add(Self::LIVENESS, "no failover", sentence, advice);
            }
            for eviction in &liveness.evictions {
                let advice = "see the store's log for why it is slow, and wait until PD lifts that";
                all.add(Self::LIVENESS, "evicted store", &eviction.describe(), advice);
            }
        }
        for text in run.lock_waits.iter().flat_map(|it| &it.warnings) {
            let (name, rest) = text.split_once([':', ',']).unwrap_or((LockWaits::CHECK, text));
            let advice = "a fault or a slow machine can cause this; suspect the lock manager if it \
                          recurs with --nemesis none on an idle machine";
            all.add(LockWaits::CHECK, name, rest.trim_start(), advice);
        }
        for text in run.audit.iter().flat_map(|it| &it.warnings) {
            let (name, sentence) = text.split_once(": ").unwrap_or((audit::NAME, text));
            let advice = "TiKV does not guarantee that this ends in time; if it recurs, search the \
                          servers' logs for that region or store";
            all.add(audit::NAME, name, sentence, advice);
        }
        for loss in run.findings.iter().filter(|it| is_lost_change(it)) {
            let advice = "see whether PD's logs show an election at that time; without one, \
                          report it as a bug of PD";
            all.add(Self::ADMIN, &loss.name, &loss.sentence, advice);
        }
        all.0.extend(Self::of_majority(run));
        if let Some(sentence) = suspension(run) {
            let advice = "that time tested nothing; if you did not stop the tester, check whether \
                          the machine slept or ran out of memory";
            all.add(Self::SUSPENSIONS, "suspended", &sentence, advice);
        }
        all.0
    }

    /// Returns true if it may point to a bug of a server, so that its run is worth keeping.
    pub fn is_suspicious(&self) -> bool {
        ![Self::LIVENESS, Self::SUSPENSIONS].contains(&self.check.as_str())
    }

    pub(crate) fn uncertain_majority(requests: u64) -> String {
        let requests = counted(requests, "request");
        format!("{requests} succeeded while the voters or the faults were uncertain")
    }

    fn of_majority(run: &Verdict) -> Option<Self> {
        let coverage = run.checks.iter().find(|it| it.check == Self::MAJORITY);
        let undecided = coverage.and_then(|it| it.covered.get("undecided").copied());
        let count = undecided.unwrap_or(run.uncertain_requests.len() as u64);
        let mut requests = run.uncertain_requests.iter().cloned();
        let first = requests.next().map_or_default(|it| format!("; first, {it}"));
        (count > 0).then(|| Self {
            check: Self::MAJORITY.into(),
            name: Self::MAJORITY.into(),
            sentence: Self::uncertain_majority(count) + &first,
            further: requests.collect(),
            advice:
                "this is harmless if the region changed or a fault ended meanwhile, as `report \
                     --during` shows; otherwise run the same faults without changes of regions"
                    .into(),
        })
    }
}

/// The sentences about the run itself say what they are about.
impl fmt::Display for Warning {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        if self.is_suspicious() {
            write!(f, "{}: ", self.name)?;
        }
        f.write_str(&self.sentence)
    }
}

#[derive(Default)]
struct Warnings(Vec<Warning>);

impl Warnings {
    fn add(&mut self, check: &str, name: &str, sentence: &str, advice: &str) {
        match self.0.iter_mut().find(|it| it.check == check && it.name == name) {
            Some(same) => same.further.push(sentence.into()),
            None => self.0.push(Warning {
                check: check.into(),
                name: name.into(),
                sentence: sentence.into(),
                further: Vec::new(),
                advice: advice.into(),
            }),
        }
    }
}

/// Returns true for a change that PD lost without violating a guarantee.
fn is_lost_change(finding: &Finding) -> bool {
    finding.name == episodes::admin::UNPROMISED_LOSS
        || finding.check == Warning::ADMIN
            && finding.severity == Severity::Leak
            && finding.part.is_none()
}

/// Says for how long the tester did not run, and which faults stayed active meanwhile.
fn suspension(run: &Verdict) -> Option<String> {
    let mut all = Suspensions::default();
    for (begin_ns, end_ns) in &run.suspensions_ns {
        all.add(*begin_ns, *end_ns);
    }
    let length = seconds(all.total_ns()? / 1_000_000);
    let held = run.faults.iter().filter(|it| all.within(it.seen.window()) > 0);
    let held: BTreeSet<&str> = held.map(|it| &*it.seen.name).collect();
    let sentence = format!("the tester was suspended for {length}, and observed nothing");
    Some(match Vec::from_iter(held).join(", ") {
        names if names.is_empty() => sentence,
        names => format!("{sentence}; it could not heal {names} meanwhile"),
    })
}
