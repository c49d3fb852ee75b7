//! The messages that state a fact, in the words of TiKV, raft-rs, PD and the embedded servers.

use super::{
    line::{Head, Line},
    region_text::{changes, description, number_after},
};
use crate::timeline::{
    Campaign, Kind, Role,
    fact::{Change, Fact, What},
    units::cut,
};

pub(super) const STARTED: &str = "start raft store thread";

/// Returns the fact that a line states, without its time and source.
type Reader = fn(&Line<'_>) -> Option<Fact>;

/// The beginnings of a store's messages.
const OF_STORES: &[(&str, Reader)] = &[
    ("became pre-candidate", |it| campaign(it, Campaign::Timeout)),
    ("became ", role),
    ("[term ", |it| {
        it.message()
            .contains("] received MsgTimeoutNow")
            .then(|| campaign(it, Campaign::Transfer))?
    }),
    ("[logterm: ", |it| {
        vote(it).filter(|_| it.field("msg type").as_deref() == Some("MsgRequestVote"))
    }),
    ("received votes response", |it| {
        let is_vote = it.field("vote")? == "true" && it.field("type")? == "MsgRequestVoteResponse";
        fact(it, What::Supported(it.number("term").filter(|_| is_vote)?))
    }),
    (STARTED, |it| fact(it, What::Started)),
    ("stop raft store thread", |it| event(it, Kind::Killed, "shut down")),
    ("replicate peer", |it| fact(it, What::Created)),
    ("sent snapshot", |it| fact(it, What::SnapshotSent)),
    ("begin to apply snapshot", |it| {
        fact(it, What::SnapshotApplied { from: number_after(it.message(), "from store ") })
    }),
    ("apply snapshot with state ok", |it| fact(it, What::Described)),
    ("conf change successfully", |it| {
        let before = it.description(&["original_region", "original region"])?;
        fact(it, What::Changed(changes(&before, &it.description(REGION)?)))
    }),
    ("leave joint state successfully", |it| fact(it, What::Changed(Vec::new()))),
    ("add peer successfully", |it| single_change(it, Change::Promoted)),
    ("add learner successfully", |it| single_change(it, Change::AddedLearner)),
    ("remove peer successfully", |it| single_change(it, Change::Removed)),
    ("split region\"", |it| fact(it, What::Split)),
    ("insert new region", |it| fact(it, What::SplitOff)),
    ("execute CommitMerge", |it| {
        merge(it, number_after(&it.description(REGION)?, "id: ")?, it.region()?)
    }),
    ("execute admin command", |it| {
        let command = it.field("command")?;
        if command.starts_with("cmd_type: ComputeHash") {
            let what = What::BeganCheck { index: it.number("index")? };
            return Some(Fact::new(0, None, it.region(), what));
        }
        command.starts_with("cmd_type: RollbackMerge").then(|| rollback(it))?
    }),
    ("peer destroy itself", |it| fact(it, What::Destroyed)),
    ("consistency check pass", |it| {
        Some(Fact::new(0, None, it.region(), What::PassedCheck { index: it.number("index")? }))
    }),
    // Only the embedded stores write the rest.
    ("cast vote for ", vote),
    ("execute AddNode", |it| embedded_change(it, Change::Promoted)),
    ("execute AddLearnerNode", |it| embedded_change(it, Change::AddedLearner)),
    ("execute RemoveNode", |it| embedded_change(it, Change::Removed)),
    ("execute BatchSplit", |it| fact(it, What::Split)),
    ("is taken in by", |it| merge(it, it.region()?, number_after(it.message(), "region ")?)),
    ("the merge of ", rollback),
    ("peer ", |it| fact(it, it.message().ends_with(" is destroyed").then_some(What::Destroyed)?)),
];

/// The beginnings of PD's messages. The last two are the embedded and the simulated PD's.
const OF_PD: &[(&str, Reader)] = &[
    ("add operator\"", |it| operator(it, "began")),
    ("operator finish", |it| operator(it, "finished")),
    ("operator timeout", |it| operator(it, "gave up")),
    ("operator canceled\"", |it| operator(it, "cancelled")),
    ("PD leader is ready to serve", pd_leader),
    ("PD cluster leader is ready to serve", pd_leader),
    ("leads", pd_leader),
    ("pd", |it| it.message().strip_suffix(" leads").and_then(|_| pd_leader(it))),
];

/// The fields that describe a region. TiKV 7.1 has spaces in their names.
const REGION: &[&str] = &["region", "current_region", "current region", "source_region"];

/// Returns the reader of a line, if the line may state a fact.
pub(super) fn reader(head: &Head<'_>, is_store: bool) -> Option<Reader> {
    // TiKV keeps running if it only failed to write a log.
    if is_store && head.is_fatal && !head.message.starts_with(b"logger encountered error") {
        return Some(|_| {
            Some(Fact::new(0, None, None, What::Event(Kind::Crashed, "crashed".into())))
        });
    }
    let first = head.message.first();
    let begins = |it: &[u8]| it.first() == first && head.message.starts_with(it);
    let table = if is_store { OF_STORES } else { OF_PD };
    table.iter().find(|it| begins(it.0.as_bytes())).map(|it| it.1)
}

#[expect(clippy::unnecessary_wraps, reason = "it is the result of a `Reader`")]
fn fact(line: &Line<'_>, what: What) -> Option<Fact> {
    let described = line.description(REGION).and_then(|it| description(&it)).map(Box::new);
    Some(Fact { described, ..Fact::new(0, None, line.region(), what) })
}

fn event(line: &Line<'_>, kind: Kind, text: &str) -> Option<Fact> {
    fact(line, What::Event(kind, cut(text).to_owned()))
}

fn role(line: &Line<'_>) -> Option<Fact> {
    let (role, term) = line.message().strip_prefix("became ")?.split_once(" at term ")?;
    let role = match role {
        "leader" => Role::Leader,
        "follower" => Role::Follower,
        "candidate" => Role::Candidate,
        _ => return None,
    };
    Some(Fact::new(0, None, line.region(), What::Became(role, term.parse().ok()?)))
}

fn campaign(line: &Line<'_>, campaign: Campaign) -> Option<Fact> {
    let what = What::Campaigned(campaign, number_after(line.message(), "term ")?);
    Some(Fact::new(0, None, line.region(), what))
}

fn vote(line: &Line<'_>) -> Option<Fact> {
    let [peer, term] = ["cast vote for ", "at term "].map(|it| number_after(line.message(), it));
    let last_entry = |text| number_after(text, "logterm: ").zip(number_after(text, "index: "));
    let (voter, candidate) = line.message().split_once("cast vote for ")?;
    let is_behind = last_entry(candidate).is_some_and(|it| Some(it) < last_entry(voter));
    Some(Fact::new(0, None, line.region(), What::Voted { peer: peer?, term: term?, is_behind }))
}

fn embedded_change(line: &Line<'_>, change: Change) -> Option<Fact> {
    fact(line, What::Changed(vec![(number_after(line.message(), "on store ")?, change)]))
}

/// Reads a change without joint consensus, for which TiKV prints the region as it was before.
fn single_change(line: &Line<'_>, change: Change) -> Option<Fact> {
    let store = number_after(&line.field("peer")?, "store_id: ")?;
    let mut fact = fact(line, What::Changed(vec![(store, change)]))?;
    if let Some(region) = &mut fact.described {
        region.conf_ver = region.conf_ver.saturating_add(1);
        for (stores, added_by) in [
            (&mut region.members.voters, Change::Promoted),
            (&mut region.members.learners, Change::AddedLearner),
        ] {
            stores.retain(|it| *it != store);
            stores.extend((change == added_by).then_some(store));
            stores.sort_unstable();
        }
    }
    Some(fact)
}

/// The line describes the source, whose keys now belong to the target in a higher version.
fn merge(line: &Line<'_>, source: u64, target: u64) -> Option<Fact> {
    let mut fact = fact(line, What::Merged { source })?;
    if let Some(region) = &mut fact.described {
        region.conf_ver = 0;
        if let Some(bounds) = &mut region.bounds {
            (bounds.id, bounds.version) = (target, bounds.version.saturating_add(1));
        }
    }
    Some(Fact { region: Some(target), ..fact })
}

fn rollback(line: &Line<'_>) -> Option<Fact> {
    event(line, Kind::MergeRolledBack, "rolled a merge back")
}

fn operator(line: &Line<'_>, verb: &str) -> Option<Fact> {
    let operator = line.field("operator")?;
    let brief = operator.trim_start_matches('"').split(" (kind:").next()?;
    event(line, Kind::Operator, &format!("PD {verb} {brief}"))
}

fn pd_leader(line: &Line<'_>) -> Option<Fact> {
    let name = line.field("leader-name").or_else(|| line.field("pd-leader-name"));
    match name.as_deref().or_else(|| line.message().strip_suffix(" leads")) {
        Some(name) => event(line, Kind::Pd, &format!("{name} became PD's leader")),
        None => event(line, Kind::Pd, "PD elected a leader"),
    }
}
