//! Explains a crash by the events of the region that its message names.

use crate::{
    Exit, Explanation, evidence,
    other_checks::BEFORE_NS,
    scene::{SECOND_NS, Scene},
    spans,
    words::{length, stores},
};
use histories::fault::ExitKind;
use timeline::{Event, Kind};

/// An event this shortly before a crash may have triggered it. An unoptimised server takes seconds
/// to write its backtrace.
const TRIGGER_NS: u64 = 3 * SECOND_NS;
/// A server that has run for longer did not crash while it started.
const STARTUP_NS: u64 = 10 * SECOND_NS;

pub(crate) fn add(scene: &Scene<'_>, to: &mut Explanation, exit: &Exit<'_>) {
    let (timeline, store) = (scene.case.timeline, exit.store);
    let begun =
        &timeline.events()[..timeline.events().partition_point(|it| it.at_ns <= exit.at_ns)];
    let own = || begun.iter().rev().filter(|it| store.is_some() && it.store == store);
    // The log dates a crash better than the tester, which notices it at its next look.
    let life = || own().take_while(|it| it.kind != Kind::Restarted);
    let logged = life().filter(|it| it.kind == Kind::Crashed && it.log.is_some()).last();
    let crashed_ns = logged.map_or(exit.at_ns, |it| it.at_ns);
    to.region = exit.region();
    let span = crashed_ns.saturating_sub(BEFORE_NS)..=crashed_ns;
    spans::before(scene, to, store, span.clone());
    let faults = to.faults.clone();

    let is_within = |it: &&Event, ns| crashed_ns.checked_sub(it.at_ns).is_some_and(|age| age <= ns);
    let of_region = |it: &Event| to.region.is_some() && it.region == to.region;
    let of_replica = life().find(|it| of_region(it) && is_within(it, TRIGGER_NS));
    let is_restart = exit.diagnosis.kind == ExitKind::FailedRestart;
    let start = own().find(|it| it.kind == Kind::Restarted);
    let trigger = of_replica.or(start.filter(|it| is_restart || is_within(it, STARTUP_NS)));
    let events = evidence::during(scene, span, |it| match it.region {
        None => it.kind != Kind::Crashed || it.store != store,
        Some(_) => of_region(it) || to.region.is_none() && it.store == store,
    });
    evidence::list(to, trigger, Vec::new(), events);
    to.faults = faults;
    (to.at_ns, to.since_ns) = (Some(exit.at_ns), Some(trigger.map_or(crashed_ns, |it| it.at_ns)));

    let (process, did) = (exit.process, exit.diagnosis.kind.predicate());
    let when = match (trigger, to.region) {
        (Some(it), _) => {
            let place = it.region.filter(|_| !matches!(it.kind, Kind::Split | Kind::Merged));
            let place = place.map(|id| format!(" in region {id}")).unwrap_or_default();
            format!(" {} after it {}{place}", length(crashed_ns.saturating_sub(it.at_ns)), it.text)
        }
        (None, Some(region)) => format!("; no event of its replica of region {region} stands out"),
        (None, None) => "; its message names no region".into(),
    };
    let others = (!exit.others.is_empty()).then(|| stores(exit.others.iter().copied()));
    let others = others.map(|it| format!("; {it} crashed in the same way")).unwrap_or_default();
    to.conclusion = format!("the evidence points to {process}, which {did}{when}{others}");
}

impl Exit<'_> {
    /// The region in the message: `[region 6] 7 hash at 533 not correct`, or `region_id=6`.
    pub(crate) fn region(&self) -> Option<u64> {
        let message = self.diagnosis.message.as_ref()?;
        ["[region ", "region_id=", "region_id: ", "region "].into_iter().find_map(|mark| {
            let rest = message.split_once(mark)?.1;
            rest[..rest.find(|it: char| !it.is_ascii_digit()).unwrap_or(rest.len())].parse().ok()
        })
    }
}
