//! `report --list`: turns the flags into a selection, and finds the key that `--key` means.

use super::{check, named_run};
use crate::{
    cli::ReportArgs,
    failure::{Exit, Failure},
};
use histories::{Key, ReadError, jsonl::Text};
use report::listing::{self, Selection};
use std::collections::BTreeSet;

const CANDIDATES_MAX: usize = 20;

/// The end of a search. The listing itself reports a history that cannot be read.
struct Stop;

impl From<ReadError> for Stop {
    fn from(_: ReadError) -> Self {
        Self
    }
}

/// Lists the selected events.
pub fn command(args: &ReportArgs) -> Result<Exit, Failure> {
    let source = check::open(&args.run, args.reading)?;
    listing::print_heading(&source);
    let key = match args.key.as_deref().map(|part| resolve_key(args, part)).transpose() {
        Ok(key) => key,
        Err(candidates) => {
            candidates.into_iter().for_each(text::note);
            return Ok(Exit::Valid);
        }
    };
    let clients = args.client.iter().filter_map(|process| process.number);
    let selection = Selection {
        key,
        clients: (!args.client.is_empty()).then(|| clients.collect()),
        store: args.store,
        during_ms: args.during.clone(),
    };
    let history = named_run::history(&args.run)?;
    listing::print(source, &history, &args.reading.judging(&args.run), &selection)
        .map_err(|error| judge::unreadable(&args.run, &error))?;
    Ok(Exit::Valid)
}

/// Returns the key with this name, or the only one that contains it. If several do, the error has
/// lines that name them. A key that no event names stands for itself, since scans may cover it.
pub fn resolve_key(args: &ReportArgs, part: &str) -> Result<Key, Vec<String>> {
    let exact = key_bytes(part);
    let Some(source) = check::reopen(&args.run, args.reading) else { return Ok(exact) };
    let (mut is_exact, mut candidates) = (false, BTreeSet::new());
    let contains = |key: &[u8]| match str::from_utf8(key) {
        Ok(text) => text.contains(part),
        Err(_) => Text(key.to_vec()).to_string().contains(part),
    };
    let _stopped = source.visit(|event| {
        listing::visit_keys(event, &mut |key| {
            is_exact |= key == exact;
            if candidates.len() <= CANDIDATES_MAX && !candidates.contains(key) && contains(key) {
                candidates.insert(key.to_vec());
            }
        });
        if is_exact { Err(Stop) } else { Ok(()) }
    });
    let count = match candidates.len() {
        _ if is_exact => return Ok(exact),
        0 | 1 => return Ok(candidates.pop_first().unwrap_or(exact)),
        count @ 2..=CANDIDATES_MAX => count.to_string(),
        _ => format!("more than {CANDIDATES_MAX}"),
    };
    let names = candidates.into_iter().take(CANDIDATES_MAX).map(|it| format!("  {}", Text(it)));
    Err([format!("{count} keys contain {part}; choose one:")].into_iter().chain(names).collect())
}

/// Returns the bytes of a key as it is printed: text, or `hex:` and digits.
fn key_bytes(key: &str) -> Key {
    let decoded = key.strip_prefix("hex:").and_then(|digits| hex::decode(digits).ok());
    decoded.filter(|it| str::from_utf8(it).is_err()).unwrap_or_else(|| key.into())
}
