//! Explains a violation of the change feed: the write, and what its subscription sent.

use crate::{
    Explanation, Server, Step, Timestamps,
    scene::{SECOND_NS, Scene},
    spans,
};
use histories::jsonl::Text;

/// A feed's record has no times, so the events of this much time after the write are listed.
const AFTER_NS: u64 = 3 * SECOND_NS;

/// The evidence for one violation. Its texts have full timestamps.
#[derive(Debug, Clone, Default)]
pub struct FeedEvidence {
    /// The name of its finding.
    pub name: String,
    /// The key that it is about.
    pub key: Option<Text>,
    /// The subscription's region.
    pub region: Option<u64>,
    /// The client's write, if the history has it.
    pub write: Option<Step>,
    /// What the subscription did, up to the violation.
    pub steps: Vec<String>,
    /// The timestamps in the texts, each with its meaning.
    pub timestamps: Vec<(u64, String)>,
}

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
        spans::before(scene, to, None, write.invoke_ns..=end_ns.saturating_add(AFTER_NS));
        (to.key, to.at_ns) = (Some(key.clone()), Some(end_ns));
    }
    to.protocol.timestamps = timestamps;
}
