//! Reads a region as TiKV prints it. Keys are hexadecimal, and fields with default values are absent:
//!
//! ```text
//! id: 8 end_key: 6B region_epoch { conf_ver: 2 version: 3 } peers { id: 9 store_id: 1 role: Learner }
//! ```

use crate::timeline::{
    RegionBounds,
    fact::{Change, Description},
    region::Members,
};
use histories::jsonl::Text;

const PEERS_MAX: usize = 64;
/// TiKV's keys have at most 8 KiB by default.
const KEY_DIGITS_MAX: usize = 20 << 10;

pub(super) fn description(text: &str) -> Option<Description> {
    let head = text.split("peers {").next()?;
    let (id, version) = (number_after(head, "id: ")?, number_after(head, " version: ")?);
    let key = |name| {
        let digits = word_after(head, name).unwrap_or_default();
        hex::decode(digits).ok().filter(|_| digits.len() <= KEY_DIGITS_MAX).map(Text)
    };
    let keys = key("start_key: ").zip(key("end_key: "));
    let mut members = Members::default();
    for (store, role) in peers(text) {
        if role == "Learner" { &mut members.learners } else { &mut members.voters }.push(store);
    }
    Some(Description {
        bounds: keys.map(|(start, end)| RegionBounds { id, version, start, end }),
        conf_ver: number_after(head, "conf_ver: ")?,
        members,
    })
}

/// Compares the peers of a region before and after a change.
pub(super) fn changes(before: &str, after: &str) -> Vec<(u64, Change)> {
    let (before, after) = (peers(before), peers(after));
    let votes = |peers: &[(u64, &str)], store| {
        let peer = peers.iter().find(|it| it.0 == store);
        peer.map(|it| matches!(it.1, "Voter" | "IncomingVoter"))
    };
    let kept = after.iter().filter_map(|it| match (votes(&before, it.0), votes(&after, it.0)?) {
        (None, false) => Some((it.0, Change::AddedLearner)),
        (None | Some(false), true) => Some((it.0, Change::Promoted)),
        (Some(true), false) => Some((it.0, Change::Demoted)),
        _ => None,
    });
    let removed = before.iter().filter(|it| votes(&after, it.0).is_none());
    kept.chain(removed.map(|it| (it.0, Change::Removed))).collect()
}

/// The store and role of each peer, in order of the stores.
fn peers(text: &str) -> Vec<(u64, &str)> {
    let peer =
        |it| Some((number_after(it, "store_id: ")?, word_after(it, "role: ").unwrap_or("Voter")));
    let mut peers: Vec<_> =
        text.split("peers {").skip(1).take(PEERS_MAX).filter_map(peer).collect();
    peers.sort_unstable();
    peers
}

pub(super) fn number_after(text: &str, label: &str) -> Option<u64> {
    word_after(text, label)?.parse().ok()
}

fn word_after<'a>(text: &'a str, label: &str) -> Option<&'a str> {
    text.split_once(label)?.1.split([' ', ',', ']']).next()
}
