//! Explains a violation of the change feed: the write, and what its subscription sent.

use crate::{
    Explanation, Server, Step, Timestamps,
    case::trouble::FeedEvidence,
    causes::{
        antecedents::{LATE_CHANGE, delay_ns},
        blame,
    },
    evidence,
    scene::Scene,
    spans,
    timeline::{Event, Kind},
};
use std::collections::BTreeSet;

pub(crate) fn add(scene: &Scene<'_>, to: &mut Explanation, feed: &FeedEvidence) {
    let timestamps = Timestamps::of(feed.timestamps.iter().cloned());
    to.headline = timestamps.shorten(&to.headline);
    to.sentence = timestamps.shorten(&to.sentence);
    to.protocol.feed = feed.steps.iter().map(|it| timestamps.shorten(it)).collect();
    to.region = feed.region;
    if let Some((key, write)) = feed.key.as_ref().zip(feed.write.as_ref()) {
        let operation = scene.case.timeline.operation(write.operation);
        let server =
            operation.and_then(|it| scene.request(&key.0, it).by).as_ref().map(Server::from);
        to.example = vec![Step { text: timestamps.shorten(&write.text), server, ..write.clone() }];
        let end_ns = write.finish_ns.unwrap_or(write.invoke_ns);
        let until_ns = end_ns.saturating_add(delay_ns(to));
        spans::before(scene, to, None, write.invoke_ns..=until_ns);
        (to.key, to.at_ns) = (Some(key.clone()), Some(end_ns));
        // What happened during the write comes first.
        let (faults, region) = (std::mem::take(&mut to.faults), to.region);
        let is_own = |it: &Event| it.region.is_none() || it.region == region;
        let cited = evidence::during(scene, write.invoke_ns..=end_ns, is_own);
        let all = evidence::during(scene, write.invoke_ns..=until_ns, is_own);
        evidence::list(to, None, cited, all);
        to.faults = faults;
        blame_leaders(scene, to, &key.0, server.map(|it| it.store));
    }
    to.protocol.timestamps = timestamps;
}

/// Only a leader serves a subscription, but the record does not say which one, or when.
fn blame_leaders(scene: &Scene<'_>, to: &mut Explanation, key: &[u8], writer: Option<u64>) {
    let timeline = scene.case.timeline;
    let (Some(writer), Some(lineage)) = (writer, timeline.lineage(key)) else { return };
    let later = timeline.events().iter().filter(|it| {
        it.kind == Kind::Elected
            && it.at_ns >= to.example[0].invoke_ns
            && (to.region.is_none() || it.region == to.region)
            && lineage.concerns(it)
    });
    let leaders: BTreeSet<u64> = later.filter_map(|it| it.store).chain([writer]).collect();
    let reason = match leaders.len() {
        1 => "it took the write, and no other store led the region afterwards",
        _ => {
            "each led the region since the write, and the feed does not record which one served it"
        }
    };
    blame::point(to, &leaders, reason);
}

/// A change that came late was also missing when it was due. That is one failure.
pub(crate) fn join(all: &mut Vec<Explanation>) {
    let write = |it: &Explanation| Some((it.key.clone()?, it.example.first()?.operation));
    let find = |name: &str| {
        all.iter().position(|it| it.plain_name == name && !it.protocol.feed.is_empty())
    };
    if let Some((late, missed)) = find(LATE_CHANGE).zip(find("missed change"))
        && write(&all[late]).is_some_and(|it| Some(it) == write(&all[missed]))
    {
        let findings = all[missed].findings.clone();
        all[late].findings.extend(findings);
        all.remove(missed);
    }
}
