//! Matches the findings of a history with known bugs.

mod lagging_leader;
mod merged_gets;
mod stock_scans;
#[cfg(test)]
mod tests;

pub use lagging_leader::FOLLOWER_READS;
pub(crate) use lagging_leader::with_lagging_leader;
pub(crate) use merged_gets::{may_be_merged_get, with_merged_gets};
pub(crate) use stock_scans::trace_stock_scans;

use crate::{Assessment, Details, crashes::signature};
use checker::AnomalyKind;
use findings::{
    Finding, Kind,
    known::{self, Circumstances, REGISTRY},
};
use histories::Header;
use plan::config::{Config, Servers, TargetConfig};
use serde::Deserialize;
use std::collections::BTreeSet;

/// The header field for [`Circumstances::switched_off`].
const SWITCHED_OFF: &str = "switched-off";
/// The number of clients that it takes to make TiKV merge gets.
const MERGING_CLIENTS_MIN: u64 = 64;

impl Assessment {
    /// The assessment in which the findings of these registered bugs count as new.
    #[must_use]
    pub fn with_fixed(mut self, fixed: &[String]) -> Self {
        let is_fixed = |bug: &Option<String>| bug.as_ref().is_some_and(|it| fixed.contains(it));
        if !self.findings().iter().any(|it| is_fixed(&it.known)) {
            return self;
        }
        known::withdraw(&mut self.details.findings, fixed);
        for report in self.details.interleavings.iter_mut().flat_map(|it| &mut it.findings) {
            report.known.take_if(|bug| fixed.contains(bug));
        }
        self.concluded()
    }

    /// What matchers need to know of this run, except for its client.
    pub fn circumstances(&self) -> Circumstances {
        let mut run = Circumstances::default();
        run.versions =
            self.versions().iter().map(|it| (it.component.clone(), it.version.clone())).collect();
        // The registry knows a power failure that reaches PD by this name, also if it was aimed.
        let name = |it: &crate::faults_seen::FaultSeen| match it.requested() {
            Some(fault) if fault.is(plan::Verb::PowerFailure, plan::Who::All) => {
                "power-failure".into()
            }
            _ => it.name.clone(),
        };
        run.faults = self.faults().iter().map(|it| (name(&it.seen), it.seen.begin_ns)).collect();
        run
    }
}

/// Returns the header field that lists the settings with which a run rules known bugs out, if any.
pub fn workarounds_field(config: &Config) -> Option<(String, serde_json::Value)> {
    let TargetConfig::Binaries(programs) = &config.target else { return None };
    let is_off = |key: &str, store| {
        let drawn = programs.stress_groups().iter().flat_map(|group| &group.settings);
        let all = drawn.chain(&programs.settings).filter(|it| it.key() == key);
        let last_for = |servers| all.clone().rfind(|it| it.servers() == servers);
        let last = last_for(Servers::Store(store)).or_else(|| last_for(Servers::Stores));
        last.is_some_and(|it| it.value().as_bool() == Some(false))
    };
    let needed = REGISTRY.iter().flat_map(|bug| bug.matcher.settings).copied();
    let off: BTreeSet<&str> =
        needed.filter(|key| (1..=config.cluster.stores).all(|it| is_off(key, it))).collect();
    (!off.is_empty()).then(|| (SWITCHED_OFF.to_owned(), off.into_iter().collect()))
}

fn circumstances(header: &Header, measured: &Assessment) -> Circumstances {
    let mut run = measured.circumstances();
    run.client = header.fields.get("client").and_then(|it| it.as_str()).unwrap_or_default().into();
    run.merges_gets = merges_gets(header, measured);
    let switched_off = header.fields.get(SWITCHED_OFF).map(Vec::deserialize);
    run.switched_off = switched_off.and_then(Result::ok).unwrap_or_default();
    run
}

/// Marks the findings that a registered bug excuses.
pub(crate) fn mark_registered(header: &Header, measured: &Assessment, details: &mut Details) {
    let run = circumstances(header, measured);
    trace_crashes(&mut details.findings);
    trace_replayed(details);
    known::mark(&mut details.findings, REGISTRY, &run);
    let Some(reports) = details.interleavings.as_mut().map(|it| &mut it.findings) else { return };
    let of_episodes = details.findings.iter().filter(|it| it.kind == Kind::Episode);
    for (report, finding) in reports.iter_mut().zip(of_episodes) {
        report.known.clone_from(&finding.known);
        report.sentence.clone_from(&finding.sentence);
        let cause = finding.known.as_ref().or(finding.cause.as_ref());
        report.cause = cause.and_then(|name| known::named(name)).map(|bug| match finding.known {
            Some(_) => bug.cause.to_owned(),
            None => format!("As in {} ({}): {}", bug.name, bug.affected, bug.cause),
        });
    }
    reports.sort_by_key(|it| {
        (it.severity == episodes::Severity::Leak, it.known.is_some(), it.severity)
    });
}

/// A history cannot show which gets were merged, so only a run that was made for it counts.
fn merges_gets(header: &Header, measured: &Assessment) -> bool {
    may_merge_gets(header, measured)
        && measured.modes().iter().any(|it| it.name == "--transport batch")
}

/// The part of that which is known before the run has ended.
fn may_merge_gets(header: &Header, measured: &Assessment) -> bool {
    let field = |name| header.fields.get(name);
    let commits_early = ["async-commit", "one-pc"]
        .iter()
        .any(|name| field("transactions").is_some_and(|it| it[name] == true));
    commits_early
        && !measured.versions().is_empty()
        && measured.faults().iter().all(|it| it.seen.requested().is_some_and(|it| it.is_stall()))
        && field("concurrency").and_then(serde_json::Value::as_u64) >= Some(MERGING_CLIENTS_MIN)
}

/// A replay, unlike a search, also has its failed episodes in the history, where the checker finds
/// their wrong data again. If one cause explains that of every episode, it explains these too,
/// unless they show a value that no outcome of a transaction could give.
fn trace_replayed(Details { findings, interleavings, .. }: &mut Details) {
    let Some(run) = interleavings.as_ref().filter(|it| it.totals.situations == 0) else { return };
    let mut wrong = run.findings.iter().filter(|it| it.severity == episodes::Severity::WrongData);
    if let (Some(only), None) = (wrong.next(), wrong.next())
        && only.episodes == run.totals.episodes
    {
        let unrelated =
            [AnomalyKind::Phantom, AnomalyKind::IntermediateRead, AnomalyKind::MalformedScan]
                .map(|it| it.to_string());
        let follows = |it: &Finding| it.kind == Kind::Isolation && !unrelated.contains(&it.name);
        for finding in findings.iter_mut().filter(|it| follows(it)) {
            finding.cause.clone_from(&only.known);
        }
    }
}

/// A store that crashes in an episode is found twice: by the episode, which knows the cause, and by
/// its exit. This gives that cause to the exit with the same signature.
fn trace_crashes(findings: &mut [Finding]) {
    // Only the episodes that crashed have evidence here.
    let is_of_episode = |it: &&Finding| it.kind == Kind::Episode;
    let episodes: Vec<Finding> = findings.iter().filter(is_of_episode).cloned().collect();
    for exit in findings.iter_mut().filter(|it| it.kind == Kind::Crash) {
        let quotes = |it: &&Finding| {
            it.evidence.iter().any(|quote| Some(&*signature::of_quote(quote)) == exit.detail())
        };
        exit.cause = episodes.iter().find(quotes).and_then(|it| it.cause.clone());
    }
}
