//! Recognises the registered bugs of the raw API by their causes.
//!
//! A bug that returns wrong data is a function from a read and a key to the further versions that
//! the read can then see. It explains a response only if one of those gives exactly that response.

use super::{
    Call, Format, Response, Sequence, Verb,
    check::{Symptom, Violation, written_keys},
    model::{Model, Seen, Version},
};

/// A store uses a cached timestamp for 30 renewals: 3 s, or longer on a starved machine.
const CACHED_FOR_US: u64 = 15_000_000;

type Exposed = for<'a> fn(&Model<'a>, &Call, u32) -> Vec<Version<'a>>;

const WRONG_VERSIONS: [(&str, Exposed); 2] =
    [("range-delete-old-versions", older_versions), ("write-after-import", imported_version)];

/// A bug that crashes a store.
struct Crash {
    name: &'static str,
    /// Parts of its message, of which all must be there.
    message: &'static [&'static str],
    /// Returns true if a sequence has its cause.
    needs: fn(&Sequence) -> bool,
}

const CRASHES: [Crash; 1] = [Crash {
    name: "key-ttl-panic",
    message: &["get ttl on non-ttl store"],
    needs: |it| it.has(Verb::GetTtl) && formats(it).any(|it| it == Format::V1),
}];

/// Returns the bug that explains a violation.
pub(super) fn cause(model: &Model<'_>, violation: &Violation) -> Option<&'static str> {
    if violation.symptom == Symptom::Crash {
        let message = model.trace.crash.as_deref()?;
        let begun = model.trace.calls.last().map_or(0, |it| it.step + 1);
        let begun =
            Sequence { steps: model.sequence.steps[..begun].into(), ..model.sequence.clone() };
        let fits =
            |it: &&Crash| it.message.iter().all(|it| message.contains(it)) && (it.needs)(&begun);
        return CRASHES.iter().find(fits).map(|it| it.name);
    }
    let read = &model.trace.calls[violation.call?];
    let explains = |(_, exposed): &&(_, Exposed)| match (violation.key, &read.response) {
        (Some((key, seen)), _) => exposed(model, read, key).iter().any(|it| it.admits(read, seen)),
        (None, Response::Checksum(sum)) => has_possible_count(model, read, sum.pairs, *exposed),
        _ => false,
    };
    WRONG_VERSIONS.iter().find(explains).map(|it| it.0)
}

/// Returns true if a sequence can meet a bug that ends its whole wave.
pub(super) fn risks(bug: &str, sequence: &Sequence) -> bool {
    CRASHES.iter().any(|it| it.name == bug && (it.needs)(sequence))
}

/// The format of its stores at first, and those that its restarts ask for.
fn formats(sequence: &Sequence) -> impl Iterator<Item = Format> {
    let later = sequence.steps.iter().filter_map(|it| it.setup.as_ref());
    [&sequence.setup].into_iter().chain(later).map(|it| it.format)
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
