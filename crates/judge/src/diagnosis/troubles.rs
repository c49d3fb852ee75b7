//! Gives each finding outside the operations what its check knows about it, for [`explain`].

use crate::{Verdict, measurements::crashes::ServerCrash};
use episodes::Party;
use evidence::named::Named;
use explain::{
    Awaited, Component, Detail, DetailKind, Evidence, Exit, Stall, Trouble, timeline::Timeline,
};
use findings::{Finding, Kind, Subject};
use liveness::{Check, Violation};
use run_directory::RunDirectory;
use std::collections::BTreeSet;
use text::words::{counted, listed, shortened};

const NS_PER_MS: u64 = 1_000_000;
/// The number of stalls for which the logs are read again.
const SEARCHED_MAX: usize = 3;
/// A stall of unknown length is taken to have lasted this long.
const ASSUMED_NS: u64 = 30_000 * NS_PER_MS;
/// The number of characters that are quoted of a message.
const MESSAGE_MAX: usize = 260;

pub(crate) fn of<'a>(
    run: &'a Verdict,
    findings: Vec<&'a Finding>,
    timeline: &Timeline,
    files: Option<&RunDirectory>,
) -> Vec<Trouble<'a>> {
    let mut all: Vec<_> = findings.into_iter().map(|it| trouble(run, it, timeline)).collect();
    let mut seen = BTreeSet::new();
    let stalls = all.iter_mut().filter_map(|it| match &mut it.evidence {
        Evidence::Stall(stall) => seen.insert(&it.finding.identity).then_some(stall),
        _ => None,
    });
    for (stall, files) in stalls.take(SEARCHED_MAX).zip(files.into_iter().cycle()) {
        stall.repeated = explain::timeline::repetitions(files, &(stall.since_ns..=stall.until_ns));
    }
    all
}

fn trouble<'a>(run: &'a Verdict, finding: &'a Finding, timeline: &Timeline) -> Trouble<'a> {
    let is_of_client =
        finding.check == crate::checks::client::NAME || finding.kind == Kind::EndlessCalls;
    let is_stderr = is_of_client && finding.kind == Kind::Crash;
    let kind = if is_stderr { DetailKind::Stderr } else { DetailKind::Other };
    let is_of_locks = finding.check == crate::checks::lock_waits::NAME;
    let mut episodes = run.reports.interleavings.iter().flat_map(|search| &search.findings);
    let episode = episodes.find(|report| finding.subject == Some(Subject::Episode(report.number)));
    let mut it = Trouble {
        finding,
        plain_name: finding.name.clone(),
        sentence: None,
        region: match finding.subject {
            Some(Subject::Region(id)) => Some(id),
            _ => None,
        },
        details: finding.evidence.iter().map(|it| kind.of(it)).collect(),
        component: is_of_locks.then_some(Component::Transactions),
        preceded_by: episode.map_or_default(super::episode_causes::triggers),
        cause: episode.and_then(super::episode_causes::cause),
        evidence: Evidence::None,
    };

    let is_own = |it: &&ServerCrash| {
        Some(it.at_ns) == finding.at_ns
            && finding.subject == Some(Subject::Process(it.process.clone()))
    };
    let mut violations = run.reports.liveness.iter().flat_map(|it| &it.violations);
    let mut feeds = run
        .reports
        .change_feed
        .iter()
        .flat_map(|feed| &feed.evidence)
        .filter(|_| finding.check == evidence::records::observers::CHANGE_FEED);
    if is_of_client {
        it.evidence = Evidence::Client;
        if finding.kind == Kind::Stall && finding.name == crate::checks::client::NAME {
            it.plain_name = "client does not recover".into();
        }
    } else if let Some(crash) = run.cluster.crashes.iter().find(is_own) {
        let exit = exit(run, crash);
        let logged = ServerCrash { at_ns: exit.logged_ns(timeline), ..crash.clone() };
        (it.sentence, it.details) = (Some(logged.reason()), of_crash(&logged));
        it.evidence = Evidence::Exit(exit);
    } else if let Some(violation) = violations.find(|it| is_of(it, finding)) {
        add_violation(&mut it, violation);
    } else if let Some(served) =
        run.reports.majority.violations.iter().find(|it| it.identity == finding.identity)
    {
        it.evidence = Evidence::Served(served);
    } else if let Some(feed) = feeds.find(|it| it.name == finding.name) {
        it.evidence = Evidence::Feed(feed);
    } else if let Some(evidence) = of_episode(run, finding) {
        it.evidence = evidence;
    } else if finding.kind == Kind::Timestamps {
        let first = run.reports.timestamps.as_ref().and_then(|it| it.examples.first());
        let times =
            first.map(|it| Evidence::Timestamps { correct_ns: it.earlier.0, wrong_ns: it.given.1 });
        it.evidence = times.unwrap_or(Evidence::None);
    } else if matches!(finding.kind, Kind::Stall | Kind::NotRecovered) {
        add_other_stall(&mut it, run, timeline);
    } else if let (Kind::Violation, Some(Subject::Process(name))) = (finding.kind, &finding.subject)
        && let Some(store) = name.strip_prefix("store-").and_then(|id| id.parse().ok())
    {
        it.evidence = Evidence::Store(store);
    }
    it
}

fn of_episode(run: &Verdict, finding: &Finding) -> Option<Evidence<'static>> {
    let report = run.reports.interleavings.as_ref()?.findings.iter().find(|report| {
        finding.subject == Some(Subject::Episode(report.number))
            && finding.sentence == report.sentence
    })?;
    let triggers = super::episode_causes::triggers(report);
    let of_trigger = triggers.into_iter().find_map(explain::Trigger::component);
    let component = report.culprit.as_ref().and_then(|culprit| match culprit.party {
        Party::Client => Some(Component::Client),
        Party::ChangeFeed => Some(Component::ChangeFeed),
        // Those can lie in any part of a store.
        Party::Server if report.crash.is_some() || report.read_path.is_some() => None,
        Party::Server if of_trigger.is_some() => of_trigger,
        Party::Server if report.setup.is_some() => Some(Component::RawRequests),
        Party::Server => Some(Component::Transactions),
    });
    Some(Evidence::Episode { component, blame: report.blame()? })
}

fn is_of(violation: &Violation, finding: &Finding) -> bool {
    finding.check == crate::checks::progress::LIVENESS
        && finding.at_ns == Some(violation.exceeded_ns())
        && finding.sentence == violation.describe()
}

fn add_violation(to: &mut Trouble<'_>, it: &Violation) {
    let Violation { check, sentence, begin_ns, bound, .. } = it;
    let end_ns = begin_ns.saturating_add(it.length_ms.saturating_mul(NS_PER_MS));
    let [since_ns, until_ns] = it.outage_ns.unwrap_or([*begin_ns, end_ns]);
    let time = |ns: u64| format!("{:.1} s", ns as f64 / 1e9);
    to.plain_name = check.failure_name().into();
    to.details = vec![DetailKind::Bound.of(bound.describe(*check))];
    to.details.extend(it.reports.iter().map(|it| DetailKind::Reported.of(it)));
    let is_part = time(since_ns) != time(*begin_ns) || time(until_ns) != time(end_ns);
    let whole = is_part
        .then(|| format!("; the whole outage went from {} to {}", time(since_ns), time(until_ns)));
    let (name, from, whole) = (&to.plain_name, time(*begin_ns), whole.unwrap_or_default());
    let dated =
        (!check.is_of_service()).then(|| format!("{name}: from {from} on, {sentence}{whole}"));
    to.sentence = dated.or_else(|| Some(sentence.clone()));
    let awaited = match check {
        Check::Failover | Check::Isolation | Check::Service => Awaited::Region,
        Check::Replicas | Check::CatchUp | Check::SafeTs | Check::Requests => Awaited::Replica,
        Check::Busy | Check::Gc => Awaited::Store,
        Check::Timestamps | Check::PdFailover => Awaited::Pd,
        _ => Awaited::Cluster,
    };
    let named = Named::of(if check.is_of_service() { "" } else { sentence });
    to.region = it.region.or(named.region);
    let stores = if awaited == Awaited::Cluster { Vec::new() } else { named.stores };
    to.evidence =
        Evidence::Stall(Stall { awaited, stores, since_ns, until_ns, repeated: Vec::new() });
}

/// These checks record when they gave up, but not when the stall began.
fn add_other_stall(to: &mut Trouble<'_>, run: &Verdict, timeline: &Timeline) {
    let Finding { check, name, kind, subject, sentence, .. } = to.finding;
    let named = Named::of(sentence);
    let (awaited, plain_name) = match (&**check, subject) {
        _ if *kind == Kind::NotRecovered => (Awaited::Region, "no recovery after healing".into()),
        (_, Some(Subject::Process(_))) => (Awaited::Store, format!("{name} hangs")),
        (evidence::records::audit::NAME, _) => {
            (Awaited::Replica, format!("cluster does not settle ({name})"))
        }
        (evidence::records::observers::READ_PATHS, _) => {
            (Awaited::Cluster, format!("{name} does not serve"))
        }
        _ => (Awaited::Cluster, name.clone()),
    };
    to.plain_name = plain_name;
    to.region = to.region.or(named.region);
    let Some(until_ns) = to.finding.at_ns.or(run.workload.ended_ns) else { return };
    let earlier = timeline.events().iter().filter(|it| it.at_ns <= until_ns && it.fault.is_some());
    let healed_ns = earlier.map(|it| it.at_ns).next_back().filter(|_| *kind == Kind::NotRecovered);
    let since_ns = healed_ns.unwrap_or(until_ns.saturating_sub(ASSUMED_NS));
    let stores = if awaited == Awaited::Cluster { Vec::new() } else { named.stores };
    to.evidence =
        Evidence::Stall(Stall { awaited, stores, since_ns, until_ns, repeated: Vec::new() });
}

fn exit<'a>(run: &'a Verdict, crash: &'a ServerCrash) -> Exit<'a> {
    let store = |process: &String| {
        run.cluster.exits.iter().find(|it| it.process == *process).and_then(|it| it.store)
    };
    let others = crash.processes.iter().filter(|it| **it != crash.process).filter_map(store);
    Exit {
        process: &crash.process,
        store: store(&crash.process),
        at_ns: crash.at_ns,
        diagnosis: &crash.diagnosis,
        others: others.collect(),
    }
}

fn of_crash(crash: &ServerCrash) -> Vec<Detail> {
    let ServerCrash { process, diagnosis, .. } = crash;
    let cut = |text: &str| shortened(text, MESSAGE_MAX);
    let message = cut(diagnosis.message.as_deref().unwrap_or_default());
    let seconds = crash.at_ns as f64 / 1e9;
    let mut all = vec![DetailKind::Crash.of(format!("{process} at {seconds:.1} s: {message}"))];
    let places = [&diagnosis.location, &crash.log, &diagnosis.logged_at];
    let places: Vec<&str> = places.into_iter().filter_map(Option::as_deref).collect();
    all.extend((!places.is_empty()).then(|| DetailKind::Source.of(places.join(" · "))));
    if crash.count > 1 {
        let processes = listed(&crash.processes.iter().cloned().collect::<Vec<_>>());
        let times = counted(crash.count, "time");
        all.push(DetailKind::Again.of(cut(&format!("{times} in total, on {processes}"))));
    }
    all.extend(diagnosis.repair.iter().map(|it| DetailKind::Repair.of(it)));
    all
}
