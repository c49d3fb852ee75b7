//! Explains a crash by the events of the region that its message names.

use crate::{
    Exit, Explanation, evidence,
    scene::{SECOND_NS, Scene},
    spans::{self, BEFORE_NS},
    timeline::{Event, Kind, Timeline},
    words::{length, stores},
};
use histories::fault::ExitKind;

/// An event this shortly before a crash may have triggered it. An unoptimised server takes seconds
/// to write its backtrace.
const TRIGGER_NS: u64 = 3 * SECOND_NS;
/// A server that has run for longer did not crash while it started.
const STARTUP_NS: u64 = 10 * SECOND_NS;
/// The changes that every replica of a region applies from its log.
const APPLIED_BY_ALL: [Kind; 5] =
    [Kind::Split, Kind::Merged, Kind::MergeRolledBack, Kind::MembershipChanged, Kind::Promoted];

pub(crate) fn add(scene: &Scene<'_>, to: &mut Explanation, exit: &Exit<'_>) {
    let (timeline, store) = (scene.case.timeline, exit.store);
    let begun =
        &timeline.events()[..timeline.events().partition_point(|it| it.at_ns <= exit.at_ns)];
    let own = || begun.iter().rev().filter(|it| store.is_some() && it.store == store);
    let life = || own().take_while(|it| it.kind != Kind::Restarted);
    let crashed_ns = exit.logged_ns(timeline);
    to.region = exit.region();
    let span = crashed_ns.saturating_sub(BEFORE_NS)..=crashed_ns;
    spans::before(scene, to, store, span.clone());
    let faults = to.faults.clone();

    let is_within = |it: &&Event, ns| crashed_ns.checked_sub(it.at_ns).is_some_and(|age| age <= ns);
    let of_region = |it: &Event| to.region.is_some() && it.region == to.region;
    let is_recent =
        |it: &&Event| of_region(it) && it.kind != Kind::Operator && is_within(it, TRIGGER_NS);
    let of_any_store = || begun.iter().rev().filter(|it| it.store.is_some()).filter(is_recent);
    // A replica that crashes while it applies a change never logs that, but the others do.
    let unlogged = of_any_store().find(|event| APPLIED_BY_ALL.contains(&event.kind));
    let is_restart = exit.diagnosis.kind == ExitKind::FailedRestart;
    let start = own().find(|it| it.kind == Kind::Restarted);
    let recent_start = start.filter(|it| is_restart || is_within(it, STARTUP_NS));
    let trigger = life().find(is_recent).or(unlogged).or(recent_start).or(of_any_store().next());
    // What a store has recovered depends on how it ended.
    let kill = own().find(|event| event.kind == Kind::Killed);
    let cited = recent_start.into_iter().flat_map(|start| kill.into_iter().chain([start]));
    let events = evidence::during(scene, span, |it| match it.region {
        None => it.kind != Kind::Crashed || it.store != store,
        Some(_) => of_region(it) || to.region.is_none() && it.store == store,
    });
    evidence::list(to, trigger, cited.collect(), events);
    to.faults = faults;
    (to.at_ns, to.since_ns) = (Some(crashed_ns), Some(trigger.map_or(crashed_ns, |it| it.at_ns)));

    let (process, did) = (exit.process, exit.diagnosis.kind.predicate());
    let when = match (trigger, to.region) {
        (Some(it), _) => {
            let other = it.store.filter(|_| it.store != store);
            let who = other.map_or_else(|| "it".into(), |id| format!("store-{id}"));
            let place = it.region.filter(|_| !matches!(it.kind, Kind::Split | Kind::Merged));
            let place = place.map_or_default(|id| format!(" in region {id}"));
            format!(
                " {} after {who} {}{place}",
                length(crashed_ns.saturating_sub(it.at_ns)),
                it.text
            )
        }
        (None, Some(region)) => format!("; no event of its replica of region {region} stands out"),
        (None, None) => "; the region is not known".into(),
    };
    let others = (!exit.others.is_empty()).then(|| stores(exit.others.iter().copied()));
    let others = others.map_or_default(|it| format!("; {it} crashed in the same way"));
    to.conclusion = format!("the evidence points to {process}, which {did}{when}{others}");
}

impl Exit<'_> {
    /// Its time by the server's log. The tester notices it only at its next look.
    pub fn logged_ns(&self, timeline: &Timeline) -> u64 {
        let events = timeline.events().iter().rev();
        let own = events
            .filter(|it| it.at_ns <= self.at_ns && it.store.is_some() && it.store == self.store);
        let life = own.take_while(|it| it.kind != Kind::Restarted);
        let logged = life.filter(|it| it.kind == Kind::Crashed && it.log.is_some()).last();
        logged.map_or(self.at_ns, |it| it.at_ns)
    }

    /// The region in the message: `[region 6] 7 hash at 533 not correct`, or `region_id=6`.
    pub(crate) fn region(&self) -> Option<u64> {
        let message = self.diagnosis.message.as_ref()?;
        ["[region ", "region_id=", "region_id: ", "region "].into_iter().find_map(|mark| {
            let rest = message.split_once(mark)?.1;
            rest[..rest.find(|it: char| !it.is_ascii_digit()).unwrap_or(rest.len())].parse().ok()
        })
    }
}
