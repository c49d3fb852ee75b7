//! A trace in words. `k3` is a sequence's fourth key, and `v2` the value of its second write.

use super::{
    Argument, Call, Checksum, Errors, Flag, Keys, Response, Sequence, Setup, Step, Trace, Value,
    Verb,
    check::{Symptom, Violation, expected_sum},
    model::{Model, Seen, Version},
};
use crate::SequenceRow;
use plan::episodes::episode::Fate;
use text::words::counted;

const RUNS_MAX: usize = 4;
const KEY_CHARS_MAX: usize = 48;

/// The configuration of the stores, and the bytes of the first key.
pub(super) fn setup(sequence: &Sequence, trace: &Trace) -> String {
    let key = Keys::new(sequence, trace.number).key(0);
    let (text, atomic) = (
        key.escape_ascii().to_string(),
        if sequence.is_atomic() { "; writes have for_cas" } else { "" },
    );
    let rest = if text.len() > KEY_CHARS_MAX {
        format!("… ({} bytes)", key.len())
    } else {
        String::new()
    };
    let client = match trace.library.as_deref() {
        None => String::new(),
        Some("") => "; A is the client program".into(),
        Some(library) => format!("; A is {library}"),
    };
    let settings = settings(&sequence.setup);
    format!("{settings}; k0 is \"{text:.KEY_CHARS_MAX$}\"{rest}{atomic}{client}")
}

fn settings(setup: &Setup) -> String {
    [setup.format.name()].into_iter().chain(setup.lines()).collect::<Vec<_>>().join(", ")
}

/// Returns a row for each step and for each call during one, with a mark on that of one call.
/// A step that had nothing to do is left out, unless other calls ran during it.
pub(super) fn rows(sequence: &Sequence, trace: &Trace, marked: Option<usize>) -> Vec<SequenceRow> {
    let mut rows = Vec::new();
    for (at, client) in (0..sequence.steps.len()).flat_map(|at| [(at, 0), (at, 1), (at, 2)]) {
        let is_own = |it: &&Call| (it.step, it.client) == (at, client);
        let calls: Vec<&Call> = trace.calls.iter().filter(is_own).collect();
        let marked = marked.map(|it| &trace.calls[it]).filter(is_own);
        let Some(shown) = marked.or(calls.last().copied()) else { continue };
        let (step, mut row) = (shown.arguments(sequence), SequenceRow::default());
        let was_idle = calls.iter().all(|call| call.response == Response::Idle);
        if was_idle && marked.is_none() && step.during.is_none() {
            continue;
        }
        let request = request(step, &calls);
        let response = earlier_successes(shown, &calls) + &response(shown, step);
        if step.verb.is_read() || step.verb.is_write() {
            let is_part = step.verb.is_read() && shown.keys != step.keys();
            let part = if shown.verb != step.verb {
                format!(" from the {} before it", shown.verb.name())
            } else if is_part {
                format!(" in the region of k{}", shown.keys.start)
            } else {
                String::new()
            };
            (row.request, row.response) = (request, response + &part);
            row.client = ["A", "B", "C"][client].into();
            if client > 0 {
                row.request = format!("meanwhile {}", row.request);
            }
        } else if shown.response == Response::Done {
            row.remark = request;
        } else {
            row.remark = format!("{request} → {response}");
        }
        row.is_marked = marked.is_some();
        let remark = |remark| SequenceRow { remark, ..SequenceRow::default() };
        rows.extend(injected(&shown.errors, step).into_iter().map(remark));
        rows.push(row);
    }
    rows
}

/// Says how often a repeated write was acknowledged before it failed. Those writes took effect.
fn earlier_successes(shown: &Call, calls: &[&Call]) -> String {
    let successes = calls.iter().filter(|call| call.response == Response::Done).count();
    if !shown.verb.is_write() || shown.response == Response::Done || successes == 0 {
        return String::new();
    }
    format!("ok {}, then ", counted(successes, "time"))
}

/// Says what happens to the requests of the call in the next row, and under which real condition.
fn injected(errors: &Errors, step: &Step) -> Vec<String> {
    let key = if errors.in_last_region { step.keys().end - 1 } else { step.key };
    let of_fate = |(at, fate): (usize, &Fate)| {
        let request =
            if at == 0 { format!("the next request for k{key}") } else { "its retry".into() };
        let error =
            fate.error().map(|error| format!("{}, as when {}", error.name(), error.condition()));
        match (fate, error) {
            (Fate::FailsLate(_), Some(error)) => format!("{request} is executed, and gets {error}"),
            (Fate::Refused(_), Some(error)) => format!("{request} and all retries get {error}"),
            (_, Some(error)) => format!("{request} gets {error}"),
            (Fate::ResponseLost, _) => format!("{request} is executed, and its response is lost"),
            _ => format!("{request} is lost"),
        }
    };
    let of_pd = errors
        .pd_refuses
        .then(|| "PD refuses the next call's routes, as when it has no leader".into());
    errors.fates.iter().enumerate().map(of_fate).chain(of_pd).collect()
}

fn request(step: &Step, calls: &[&Call]) -> String {
    let mut words = vec![match (step.verb, &step.setup) {
        (Verb::Restore, _) => "RawDeleteRange of the backup's range, then restore".into(),
        (Verb::Gc, _) => "GC: a new safe point, then a compaction".into(),
        (Verb::Wait, _) => "wait 2.5 s".into(),
        (Verb::Restart, None) => "kill and restart".into(),
        (_, Some(setup)) => format!("kill, and restart with {}", settings(setup)),
        (verb, _) => verb.name().to_owned(),
    }];
    if step.verb.takes(Argument::Key) {
        words.push(span('k', step.key, step.key + step.count - 1));
    }
    let ids = calls.iter().filter(|it| it.verb.takes(Argument::Value)).map(|it| it.id);
    if let Some((first, last)) = ids.clone().min().zip(ids.max()) {
        let turns = if first == last { "" } else { " in turn" };
        words.push(format!("= {}{turns} ({} bytes)", span('v', first, last), step.bytes));
    }
    words.extend(
        (step.verb.is_read() && step.times > 1)
            .then(|| format!("{} times in one request", step.times)),
    );
    words.extend((step.ttl > 0).then(|| format!("ttl={}", step.ttl)));
    words.extend(step.limit.map(|it| format!("limit={it}")));
    words.extend((step.ranges > 1).then(|| format!("in {} ranges", step.ranges)));
    words.extend(step.cf.map(|it| format!("cf={}", it.name())));
    let flags = step.flags.iter().map(|it| match it {
        Flag::Reverse => "reverse",
        Flag::KeyOnly => "key_only",
        Flag::Open => "without an end",
        Flag::Repeat => "with the first key twice",
        Flag::EachTtl => "with no TTL for even keys",
        Flag::ExpectAbsent => "if absent",
        Flag::ExpectEmpty => "if empty",
        Flag::ToV2 => "dst_api_version=V2",
        Flag::Shallow => "to level 1",
    });
    words.extend(flags.map(str::to_owned));
    words.join(" ")
}

fn response(call: &Call, step: &Step) -> String {
    match &call.response {
        Response::Done => "ok".into(),
        Response::Idle => "nothing to do".into(),
        Response::Refused(why) => format!("refused: {why:.200}"),
        Response::Lost => "no response".into(),
        Response::Unknown(why) => format!("unknown outcome: {why:.200}"),
        Response::Hung => "never returns".into(),
        Response::Crashed(why) => format!("{why:.200}"),
        Response::Foreign(key) => format!("the key \"{key:.KEY_CHARS_MAX$}\""),
        Response::Ttl(None) => "not found".into(),
        Response::Ttl(Some(ttl)) => format!("found, ttl={ttl}"),
        Response::Checksum(it) => checksum(it),
        Response::Swap { previous, swapped, .. } => {
            let previous = previous.map_or_else(|| "absent".into(), value);
            format!("{}, was {previous}", if *swapped { "swapped" } else { "not swapped" })
        }
        Response::Pairs(pairs) if pairs.0.is_empty() => "nothing".into(),
        Response::Pairs(pairs) => {
            let run = |&(first, last, it): &(u32, u32, Value)| match span('k', first, last) {
                keys if step.has(Flag::KeyOnly) => keys,
                keys => format!("{keys} = {}", value(it)),
            };
            let more =
                (pairs.0.len() > RUNS_MAX).then(|| format!("… ({} pairs)", pairs.listed().len()));
            pairs.0.iter().take(RUNS_MAX).map(run).chain(more).collect::<Vec<_>>().join(", ")
        }
    }
}

fn checksum(Checksum { crc, pairs, bytes }: &Checksum) -> String {
    format!("{pairs} {}, {bytes} bytes, CRC {crc:x}", if *pairs == 1 { "pair" } else { "pairs" })
}

fn span(letter: char, first: u32, last: u32) -> String {
    if first == last {
        format!("{letter}{first}")
    } else {
        format!("{letter}{first}..{letter}{last}")
    }
}

fn value(it: Value) -> String {
    match it.id {
        _ if it.bytes == 0 => "the empty value".into(),
        _ if it == Value::REPLACED => "a value that its own batch replaces".into(),
        Some(id) => format!("v{id}"),
        None => format!("{} unknown bytes", it.bytes),
    }
}

/// Says what a store returned, and what the model expected.
pub(super) fn sentence(model: &Model<'_>, violation: &Violation) -> String {
    let Some(call) = violation.call.filter(|_| violation.symptom != Symptom::Crash) else {
        return format!("a store crashed: {}", model.trace.crash.as_deref().unwrap_or_default());
    };
    let call = &model.trace.calls[call];
    let name = call.verb.name();
    let Some((key, seen)) = violation.key else {
        let response = response(call, call.arguments(model.sequence));
        return match (violation.symptom, expected_sum(model, call).0) {
            (Symptom::WrongChecksum, it) => {
                format!("{name} returned {response}, but the range has {}", checksum(&it))
            }
            (Symptom::StuckClient, _) => format!("the library's {name} {response}"),
            (Symptom::ClientCrash, _) => format!("during {name}, {response}"),
            (Symptom::Unreadable, _) => format!("{name} of stored data was {response}"),
            _ => format!("{name} returned {response}, which does not fit the request"),
        };
    };
    let seen = match seen {
        Seen::Absent => format!("did not find k{key}"),
        Seen::Present => format!("found k{key}"),
        Seen::Value(it) if violation.symptom == Symptom::PhantomValue && it.id.is_some() => {
            format!("returned {} ({} bytes) for k{key}", value(it), it.bytes)
        }
        Seen::Value(it) => format!("returned {} for k{key}", value(it)),
        Seen::Ttl(ttl) => format!("found k{key} with ttl={ttl}"),
    };
    let visible = model.visible(call, key);
    let during = visible
        .get(1)
        .and_then(|it| it.write)
        .filter(|write| write.overlaps(call))
        .map(|it| format!(" during {}", it.verb.name()));
    let why = match violation.symptom {
        Symptom::TornBatch => "it saw only a part of that batch".into(),
        Symptom::NoOrder => "an earlier read had already seen a later write".into(),
        _ => state(&visible[0], call),
    };
    format!("{name} {seen}{}, but {why}", during.unwrap_or_default())
}

fn state(version: &Version<'_>, read: &Call) -> String {
    let Some(write) = version.write else { return "no write of that key had succeeded".into() };
    let name = write.verb.name();
    match (version.value.map(value), version.seconds_left(read)) {
        (None, _) => format!("{name} had removed that key"),
        (Some(it), None) => format!("{name} had set it to {it}"),
        (Some(it), Some(left)) if *left.end() == 0 => format!("its last value, {it}, had expired"),
        (Some(it), Some(left)) => {
            format!("{name} had set it to {it}, with {} to {} s left", left.start(), left.end())
        }
    }
}
