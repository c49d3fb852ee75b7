//! Recognises the registered bugs of the raw API by their causes.
//!
//! A bug that returns wrong data is a function from a read and a key to the further versions that
//! the read can then see. It explains a response only if one of those gives exactly that response.

use super::{
    Call, Cf, Flag, Format, Response, Sequence, Setting, Setup, Step, Trace, Value, Verb,
    check::{Symptom, Violation, seen_by, written_keys},
    library_bugs,
    model::{Model, Seen, Version},
};
use std::ops::RangeInclusive;

/// A store uses a cached timestamp for 30 renewals: 3 s, or longer on a starved machine.
const CACHED_FOR_US: u64 = 15_000_000;

type Exposed = for<'a> fn(&Model<'a>, &Call, u32) -> Vec<Version<'a>>;

const WRONG_VERSIONS: [(&str, Exposed); 4] = [
    ("range-delete-old-versions", older_versions),
    ("write-after-import", imported_version),
    ("range-delete-drops-files", lower_levels),
    ("gc-during-read", collected),
];

/// A bug that crashes a store.
struct Crash {
    name: &'static str,
    /// Parts of its message, of which all must be there.
    message: &'static [&'static str],
    /// Returns true if a sequence has its cause.
    needs: fn(&Sequence) -> bool,
}

const CRASHES: &[Crash] = &[
    Crash {
        name: "key-ttl-panic",
        message: &["get ttl on non-ttl store"],
        needs: |it| it.has(Verb::GetTtl) && setups(it).any(|it| it.format == Format::V1),
    },
    // Two keys of one request seem to be the same row.
    Crash {
        name: "raw-cf-panic",
        message: &["resolved_ts/src/cmd.rs", ".is_none()"],
        needs: |it| {
            observed_writes(it).any(|it| {
                it.verb == Verb::BatchPut
                    && (it.has(Flag::Repeat) || it.count > 1 && it.cf == Some(Cf::Write))
            })
        },
    },
    // A key is not encoded.
    Crash {
        name: "raw-cf-panic",
        message: &["resolved_ts/src/endpoint.rs", "unwrap()"],
        needs: |it| observed_writes(it).next().is_some(),
    },
    // A value begins like a lock or a commit record.
    Crash {
        name: "raw-cf-panic",
        message: &["components/txn_types/src/"],
        needs: |it| observed_writes(it).any(|it| it.bytes > 0),
    },
];

/// Returns the bug that explains the crash of a trace, by the steps that had begun.
pub(super) fn cause_of_crash(sequence: &Sequence, trace: &Trace) -> Option<&'static str> {
    let (message, last) = (trace.crash.as_deref()?, trace.calls.last()?.step);
    let begun = Sequence { steps: sequence.steps[..=last].into(), ..sequence.clone() };
    let fits = |it: &&Crash| it.message.iter().all(|it| message.contains(it)) && (it.needs)(&begun);
    CRASHES.iter().find(fits).map(|it| it.name)
}

/// Returns the bug that explains a wrong response.
pub(super) fn cause(model: &Model<'_>, violation: &Violation) -> Option<&'static str> {
    if let Some(bug) = library_bugs::cause(model, violation) {
        return Some(bug);
    }
    let read = &model.trace.calls[violation.call?];
    if let Some((key, Seen::Ttl(0))) = violation.key
        && is_v2(model)
    {
        let is_tombstone = |it: &Version<'_>| it.is_by(Verb::Delete) || it.is_by(Verb::BatchDelete);
        let exposed = [older_versions(model, read, key), lower_levels(model, read, key)].concat();
        if model.visible(read, key).iter().chain(&exposed).any(is_tombstone) {
            return Some("deleted-key-ttl");
        }
    }
    if follows_switch(model, read, violation.symptom) {
        return match model.sequence.keys.first_byte? {
            b'm' | b't' => Some("api-switch-hides-keys"),
            b'u'.. => Some("api-switch-skips-keys"),
            _ => None,
        };
    }
    let explains = |(_, exposed): &&(_, Exposed)| match (violation.key, &read.response) {
        // One key with a wrong version makes the others seem to be ahead of it, or behind.
        _ if violation.symptom == Symptom::TornBatch => {
            written_keys(model, read).any(|key| !exposed(model, read, key).is_empty())
        }
        (Some((key, seen)), _) => exposed(model, read, key).iter().any(|it| it.admits(read, seen)),
        (None, Response::Checksum(sum)) => has_possible_count(model, read, sum.pairs, *exposed),
        _ => false,
    };
    let sees_part_of_batch = violation.symptom == Symptom::TornBatch
        || matches!(violation.key, Some((_, Seen::Value(Value::REPLACED))));
    let is_torn = sees_part_of_batch && is_torn_by_ingestion(model, read);
    WRONG_VERSIONS.iter().find(explains).map(|it| it.0).or(is_torn.then_some("ingest-tears-batch"))
}

/// Each ingestion during a batch publishes one sequence number of it, and so one of its first keys.
fn is_torn_by_ingestion(model: &Model<'_>, read: &Call) -> bool {
    let all_seen = seen_by(model, read).unwrap_or_default();
    model.trace.calls.iter().filter(|it| it.is_batch() && it.overlaps(read)).any(|batch| {
        let (start, end) = (batch.time_us.start, batch.end_us().min(read.end_us()));
        let ingestions =
            model.trace.ingestions_us.iter().filter(|it| it.start <= end && start <= it.end);
        let step = batch.arguments(model.sequence);
        let mut first = step.batch_of(&batch.keys);
        first.truncate(ingestions.count());
        // The read's snapshot lies within this batch, so it has every earlier write and no later one.
        all_seen.iter().all(|&(key, seen)| {
            if seen == Seen::Value(Value::REPLACED) {
                return batch.verb == Verb::BatchPut
                    && step.has(Flag::Repeat)
                    && first.first() == Some(&key);
            }
            let all = model.until(read, key);
            let earlier =
                all.partition_point(|it| it.write.is_none_or(|it| it.time_us.start < start));
            let versions = 1 + usize::from(first.contains(&key));
            all[earlier - 1..].iter().take(versions).any(|it| it.admits(read, seen))
        })
    })
}

/// Returns the bugs with which a sequence could end its whole wave.
pub(super) fn risks(sequence: &Sequence) -> impl Iterator<Item = &'static str> {
    CRASHES.iter().filter(|it| (it.needs)(sequence)).map(|it| it.name)
}

/// The setup of its stores at first, and those that its restarts ask for.
fn setups(sequence: &Sequence) -> impl Iterator<Item = &Setup> {
    [&sequence.setup].into_iter().chain(sequence.steps.iter().filter_map(|it| it.setup.as_ref()))
}

/// The raw writes that the resolved-ts observer takes for a transaction's.
fn observed_writes(sequence: &Sequence) -> impl Iterator<Item = &Step> {
    let is_observed = sequence.setup.format != Format::V2
        && setups(sequence).any(|it| !it.settings.contains(&Setting::NoResolvedTs));
    sequence
        .all_steps()
        .filter(move |it| is_observed && it.verb.is_write() && it.cf > Some(Cf::Default))
}

fn is_v2(model: &Model<'_>) -> bool {
    model.sequence.setup.format == Format::V2
}

/// A checksum does not tell which versions it saw, so only its number of pairs can be compared.
fn has_possible_count(model: &Model<'_>, read: &Call, pairs: u64, exposed: Exposed) -> bool {
    let (mut least, mut most, mut is_affected) = (0, 0, false);
    for key in written_keys(model, read) {
        let wrong = exposed(model, read, key);
        let may_be =
            |seen| wrong.iter().chain(model.visible(read, key)).any(|it| it.admits(read, seen));
        least += u64::from(!may_be(Seen::Absent));
        most += u64::from(may_be(Seen::Present));
        is_affected |= !wrong.is_empty();
    }
    is_affected && (least..=most).contains(&pairs)
}

/// During a range delete under API V2: the replaced versions that no earlier one has removed.
fn older_versions<'a>(model: &Model<'a>, read: &Call, key: u32) -> Vec<Version<'a>> {
    let (all, visible) = (model.until(read, key), model.visible(read, key).len());
    let is_removal = |it: &Version<'_>| it.is_by(Verb::DeleteRange);
    let (ended, overlapping) = all.split_at(all.len() - visible + 1);
    let Some(last) = overlapping.iter().rposition(is_removal).filter(|_| is_v2(model)) else {
        return Vec::new();
    };
    let stored = &all[ended.iter().rposition(is_removal).unwrap_or(0) + 1..ended.len() + last];
    let restored = stored.iter().filter_map(|it| model.backup_of(it.write?));
    let imported = restored.flat_map(|backup| imported_version(model, backup, key));
    stored.iter().copied().filter(|_| stored.len() > 1).chain(imported).collect()
}

/// Under API V2: an imported version, if all later writes began while older timestamps were cached.
fn imported_version<'a>(model: &Model<'a>, read: &Call, key: u32) -> Vec<Version<'a>> {
    let (all, mut found) = (model.until(read, key), Vec::new());
    for last in (all.len() - model.visible(read, key).len()..all.len()).filter(|_| is_v2(model)) {
        let Some(write) = all[last].write else { continue };
        // A backup keeps what it saw.
        if let Some(backup) = model.backup_of(write) {
            found.extend(imported_version(model, backup, key));
        }
        let uses_cache = |it: &Version<'_>| {
            ![Verb::Import, Verb::DeleteRange, Verb::Restore].iter().any(|verb| it.is_by(*verb))
        };
        let is_recent = |it: &Call| write.time_us.start < it.end_us().saturating_add(CACHED_FOR_US);
        let base =
            all[..last].iter().rfind(|it| !uses_cache(it)).filter(|_| uses_cache(&all[last]));
        found.extend(base.filter(|it| it.is_by(Verb::Import) && it.write.is_some_and(is_recent)));
    }
    found
}

/// During a range delete: an earlier version that can lie in another file than the last one, if
/// that can have reached a file too. The delete drops no memtable.
fn lower_levels<'a>(model: &Model<'a>, read: &Call, key: u32) -> Vec<Version<'a>> {
    let all = model.until(read, key);
    let mut exposed = Vec::new();
    for (at, version) in all.iter().enumerate() {
        let is_removing = |call: &&Call| call.verb == Verb::DeleteRange && call.overlaps(read);
        let Some(delete) = version.write.filter(is_removing) else { continue };
        let last = &all[at - 1];
        let Some(last_write) = last.write else { continue };
        if !may_flush(model, last_write.time_us.start..=read.time_us.end)
            || !is_v2(model) && is_out_of_order(model, read, delete, key, last)
        {
            continue;
        }
        let is_in_other_file = |earlier: &&Version<'_>| {
            earlier.write.is_some_and(|it| may_flush(model, it.time_us.start..=last_write.end_us()))
        };
        exposed.extend(all[..at - 1].iter().filter(is_in_other_file).copied());
    }
    exposed
}

/// Returns true if the store can have written a new file in this time.
fn may_flush(model: &Model<'_>, time_us: RangeInclusive<u64>) -> bool {
    use Verb::{Compact, Flush, Gc, Import, Restart, Restore};
    let is_within = |start: u64, end: u64| start <= *time_us.end() && *time_us.start() <= end;
    let flushes = |call: &Call| {
        matches!(call.verb, Flush | Compact | Gc | Restart | Import | Restore)
            && is_within(call.time_us.start, call.end_us())
    };
    setups(model.sequence).any(|setup| setup.settings.contains(&Setting::SmallFiles))
        || model.trace.calls.iter().any(flushes)
        || model.trace.ingestions_us.iter().any(|other| is_within(other.start, other.end))
}

/// A range delete drops its files at once, so a key goes from its last version to one earlier
/// version, and then disappears. Returns true if a get rules out that a read saw the middle state.
fn is_out_of_order(
    model: &Model<'_>,
    read: &Call,
    delete: &Call,
    key: u32,
    last: &Version<'_>,
) -> bool {
    let is_get = |call: &&Call| {
        call.verb == Verb::Get
            && call.keys.start == key
            && call.overlaps(delete)
            && model.cf(call) == model.cf(read)
    };
    model.trace.calls.iter().filter(is_get).any(|get| match seen_by(model, get).as_deref() {
        Ok([(_, Seen::Absent)]) => {
            get.end_us() < read.time_us.start
                && !last.admits(get, Seen::Absent)
                && last.write.is_some_and(|write| write.end_us() < get.time_us.start)
        }
        Ok([(_, Seen::Value(value))]) => {
            read.end_us() < get.time_us.start
                && get.end_us() <= delete.end_us()
                && last.value == Some(*value)
        }
        _ => false,
    })
}

/// Under API V2: any older version or none, if one from before a safe point is replaced during the
/// read. Each compaction removes only the versions in its own files.
fn collected<'a>(model: &Model<'a>, read: &Call, key: u32) -> Vec<Version<'a>> {
    let (all, visible) = (model.until(read, key), model.visible(read, key));
    let Some(old) = visible[0].origin.or(visible[0].write).filter(|_| visible.len() > 1) else {
        return Vec::new();
    };
    let is_later_gc = |it: &Call| it.verb == Verb::Gc && (old.step..=read.step).contains(&it.step);
    let is_collected = is_v2(model) && model.trace.calls.iter().any(is_later_gc);
    all[..if is_collected { all.len() - visible.len() } else { 0 }].into()
}

/// Returns true if a store with V1's raw keys has accepted API V2. It then refuses to read them,
/// and misreads them if it goes on to the other format of API V1.
fn follows_switch(model: &Model<'_>, read: &Call, symptom: Symptom) -> bool {
    let Sequence { setup, steps, .. } = model.sequence;
    let accepted =
        model.trace.calls.iter().filter(|it| it.step < read.step && it.response == Response::Done);
    let formats = accepted.filter_map(|it| Some(steps[it.step].setup.as_ref()?.format));
    let last = formats.skip_while(|it| *it != Format::V2).last();
    !is_v2(model)
        && last.is_some_and(|it| {
            it != setup.format && (it != Format::V2 || symptom == Symptom::Unreadable)
        })
}
