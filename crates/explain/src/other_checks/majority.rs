//! Explains a request that succeeded without a majority: the request, and the voters that ran.

use crate::{
    DetailKind, Explanation, Marked, Part, Served, Server, Step, causes::blame, evidence,
    scene::Scene, timeline::Kind, words::stores,
};
use std::collections::BTreeSet;
use text::words::counted;

const MARKED_MAX: usize = 1_000;

pub(crate) fn add(scene: &Scene<'_>, to: &mut Explanation, served: &Served) {
    let Served { client, key, begin_ns, end_ns, since_ns, voters, down, .. } = served;
    let running: BTreeSet<u64> = voters.iter().copied().filter(|it| !down.contains(it)).collect();
    let (were, all) =
        (if running.len() == 1 { "was" } else { "were" }, counted(voters.len(), "voter"));
    let names = stores(running.iter().copied());
    let cut_off =
        if running.len() * 2 > voters.len() { ", but a partition separated them" } else { "" };
    let text = format!("{} of {all} {were} running{cut_off}: {names}", running.len());
    to.details.insert(0, DetailKind::Voters.of(text));
    (to.key, to.since_ns) = (Some(key.clone()), Some(*since_ns));

    let find = |client, begin_ns| scene.operation_of(client, begin_ns);
    let marked = served.all.iter().take(MARKED_MAX).filter_map(|it| {
        Some(Marked { operation: find(it.client, it.begin_ns)?.event, key: it.key.clone() })
    });
    to.marked = marked.collect();
    let own = find(*client, *begin_ns);
    let by = own.and_then(|it| scene.request(&key.0, it).by);
    if let Some(it) = own {
        to.example = vec![Step {
            part: Part::FirstWrong,
            operation: it.event,
            client: Some(it.client),
            text: format!("{} → ok", it.name),
            invoke_ns: it.invoke_ns,
            finish_ns: it.finish_ns,
            server: by.as_ref().map(Server::from),
        }];
        // The example replaces the check's sentence about the request.
        to.details.retain(|it| it.kind != DetailKind::Other);
    }
    match by.filter(|it| it.alternative.is_none() && running.contains(&it.store)) {
        Some(by) => {
            to.store = Some(by.store);
            to.conclusion = format!(
                "the evidence points to store-{}, which responded without a majority",
                by.store
            );
        }
        None => blame::point(to, &running, "the history does not record which voter responded"),
    }

    let events = evidence::during(scene, *since_ns..=*end_ns, |it| match it.region {
        None => it.store.is_none_or(|store| voters.contains(&store)) && it.kind != Kind::Pd,
        Some(_) => it.region == to.region,
    });
    let is_fault = |it: &&&crate::timeline::Event| it.fault.is_some() && it.store.is_some();
    let trigger = events.iter().filter(is_fault).filter(|it| it.at_ns <= *begin_ns);
    evidence::list(to, trigger.max_by_key(|it| it.at_ns).copied(), Vec::new(), events);
}
