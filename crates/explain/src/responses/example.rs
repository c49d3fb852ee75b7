//! The example of a failure: a wrong response, with its minimized counterexample.
//!
//! The source, the last write and the last correct read are added, which keeps it invalid.

use crate::{
    Part, Server, Step,
    scene::Scene,
    symptom::{Incident, Symptom},
    words::length,
};
use checker::{
    CallKind,
    trace::{Access, Blame, Conflict, KeyTrace, State},
};
use text::words::{counted, shortened};

/// The number of characters quoted of an error.
const ERROR_MAX: usize = 120;
/// The most operations of a counterexample that are shown.
const STEPS_MAX: usize = 40;
/// The number of incidents that are tried, until one has a counterexample of a few operations.
const TRIES_MAX: usize = 4;
const FEW: usize = 6;

pub(crate) struct Example<'i, 'a> {
    pub incident: &'i Incident<'a>,
    conflict: Option<Conflict>,
}

/// An operation and its response in a few words. `name` is the operation's name in the history.
pub fn label(trace: &KeyTrace<'_>, access: &Access, name: &str) -> String {
    let [found, wrote] = [access.found, access.wrote].map(|it| it.map(|it| trace.name(it)));
    let text = match (found, wrote) {
        (_, Some(wrote)) if access.client.is_none() => wrote,
        (Some(found), _) if access.call == CallKind::Expiry => return format!("{found} expires"),
        (Some(_), Some(wrote)) if access.has_failed => {
            return format!("{name} to {wrote} (no swap)");
        }
        (Some(found), Some(wrote)) => format!("{name} {found} → {wrote}"),
        (Some(found), None) if access.is_negated => format!("{name} → not {found}"),
        (Some(found), None) if name == "cas" => format!("cas found {found}"),
        (Some(found), None) => format!("{name} → {found}"),
        (None, Some(wrote)) if access.call != CallKind::Delete => format!("{name} {wrote}"),
        (None, _) => name.to_owned(),
    };
    match access.finish_ns {
        _ if access.has_failed => text + " (failed)",
        None => text + " (unknown)",
        Some(_) => text,
    }
}

impl<'i, 'a> Example<'i, 'a> {
    /// The first simple one of these incidents, or else the simplest.
    pub fn among(incidents: impl Iterator<Item = &'i Incident<'a>>) -> Option<Self> {
        let mut tried = Vec::new();
        for incident in incidents.take(TRIES_MAX) {
            let it = Self { incident, conflict: incident.trace.conflict(incident.responses[0]) };
            let size = it.conflict.as_ref().map_or(usize::MAX, |it| it.accesses.len());
            let is_vague = incident.shape() == Symptom::Old && !it.is_overwritten();
            if size <= FEW && !is_vague {
                return Some(it);
            }
            tried.push(((size > STEPS_MAX, is_vague, size), it));
        }
        tried.into_iter().min_by_key(|it| it.0).map(|it| it.1)
    }

    /// Why the steps may not be invalid by themselves.
    pub fn gap(&self) -> Option<String> {
        let (it, end) = (self.incident, |it: &Access| it.finish_ns.unwrap_or(u64::MAX));
        let is_in_sequence = |write: &Access| {
            it.source().is_none_or(|it| end(it) < write.invoke_ns)
                && end(write) < it.first().invoke_ns
        };
        let why = match self.conflict.as_ref().map(|it| it.accesses.len()) {
            Some(..=STEPS_MAX) => return None,
            Some(size) => format!("the counterexample has {}", counted(size, "operation")),
            None if !it.trace.is_fragment() => {
                "the search found no counterexample within its budget".into()
            }
            None if it.shape() != Symptom::Old || it.write().is_some_and(is_in_sequence) => {
                return None;
            }
            None => "the key's history was not examined".into(),
        };
        Some(format!("the example is incomplete: {why}"))
    }

    fn shown(&self) -> &[usize] {
        self.conflict
            .as_ref()
            .map(|it| &it.accesses[..])
            .filter(|it| it.len() <= STEPS_MAX)
            .unwrap_or_default()
    }

    fn is_overwritten(&self) -> bool {
        self.incident.wrong.is_last_write_certain
            || self.conflict.as_ref().is_some_and(|it| it.is_overwritten)
    }
}

pub(crate) fn steps(scene: &Scene<'_>, example: &Example<'_, '_>) -> Vec<Step> {
    let incident @ Incident { trace, wrong, .. } = example.incident;
    let at = |index: Option<usize>| index.map(|at| &trace.accesses[at]);
    let mut parts = vec![(Part::FirstWrong, Some(incident.first()))];
    if let Blame::Either { reads, assumed } = &wrong.blame {
        let shown = example.shown().iter().filter(|it| reads.contains(it)).chain(reads.first());
        parts.extend(shown.map(|it| (Part::OtherSide, at(Some(*it)))));
        parts.push((Part::Assumed, at(*assumed)));
    }
    let is_overwritten = incident.is_certain() && example.is_overwritten();
    parts.extend([
        (Part::Source, incident.source()),
        (Part::LastWrite, at(wrong.last_write).filter(|_| is_overwritten)),
        (Part::Conflict, at(wrong.rival)),
        (
            Part::LastCorrect,
            incident.last_correct().filter(|it| is_overwritten && it.contested_by.is_none()),
        ),
    ]);
    parts.extend(example.shown().iter().map(|it| (Part::Context, at(Some(*it)))));
    let mut steps: Vec<Step> = Vec::new();
    for (part, access) in parts.into_iter().filter_map(|(part, it)| Some((part, it?))) {
        let Access { operation, client, invoke_ns, finish_ns, .. } = *access;
        if steps.iter().all(|it| (it.operation, it.client) != (operation, client)) {
            let request = scene.access(trace.key, access);
            let (text, server) =
                (label(trace, access, request.name), request.by.as_ref().map(Server::from));
            steps.push(Step { part, operation, client, text, invoke_ns, finish_ns, server });
        }
    }
    steps.sort_by_key(|it| (it.client.is_some(), it.part == Part::FirstWrong, it.invoke_ns));
    steps
}

/// Says what a response was.
fn response(scene: &Scene<'_>, trace: &KeyTrace<'_>, read: &Access) -> String {
    let name = |state: Option<State>| state.map_or_default(|it| trace.name(it));
    let (who, found) = (client(read), name(read.found));
    match (scene.access(trace.key, read).name, read.found) {
        _ if read.is_negated => format!("{who}'s CAS from {found} failed"),
        _ if read.wrote.is_some() => {
            format!("{who}'s CAS from {found} to {} succeeded", name(read.wrote))
        }
        ("scan", Some(State::Absent)) => format!("{who}'s scan did not find the key"),
        (_, Some(State::Present)) => format!("{who}'s scan found the key"),
        _ => format!("{who} read {found}"),
    }
}

/// Says what the response was, and why it cannot be right.
pub(crate) fn sentence(scene: &Scene<'_>, example: &Example<'_, '_>, symptom: Symptom) -> String {
    let incident = example.incident;
    let (trace, read) = (incident.trace, incident.first());
    let name = |state: Option<State>| state.map_or_default(|it| trace.name(it));
    let (saw, found) = (response(scene, trace, read), name(read.found));
    if let Blame::Either { reads, assumed } = &incident.wrong.blame {
        let other = response(scene, trace, &trace.accesses[reads[0]]);
        let more = (reads.len() > 1)
            .then(|| format!(" (one of {} on its side)", counted(reads.len(), "response")));
        let assumed = assumed.map(|at| {
            let it = &trace.accesses[at];
            let write = label(trace, it, scene.access(trace.key, it).name);
            format!("; the first is right if {}'s {write} took effect just before it", client(it))
        });
        let [more, assumed] = [more, assumed].map(Option::unwrap_or_default);
        return format!(
            "{other}{more}, and then {saw}; no order allows both, and either may be the wrong one{assumed}"
        );
    }
    let but = match (incident.shape(), incident.write(), incident.source()) {
        (Symptom::Garbage, ..) => garbage(incident, &found),
        (Symptom::Future, _, Some(it)) => format!("{} began to write that only later", client(it)),
        (Symptom::FailedCas, Some(it), _) => {
            format!("that is the new value of {}'s CAS, which did not swap", client(it))
        }
        (Symptom::FailedWrite, Some(it), _) => {
            let error = scene.access(trace.key, it).error;
            let error = error.map_or_default(|it| format!(" ({})", shortened(it, ERROR_MAX)));
            format!("{}'s write of that value was reported as failed{error}", client(it))
        }
        (Symptom::DoubleCas, Some(it), _) => {
            format!("so did {}'s concurrent CAS from {found} to {}", client(it), name(it.wrote))
        }
        (Symptom::Old, Some(write), source) if example.is_overwritten() => {
            match (symptom, source) {
                (Symptom::LostUpdate, Some(cas)) => format!(
                    "the CAS that wrote that had found {}, so it should have preceded {}'s concurrent write of {}",
                    name(cas.found),
                    client(write),
                    name(write.wrote)
                ),
                (Symptom::Repeated, Some(it)) => format!(
                    "{}; {}'s write of {found} was still running then, and may have been applied again",
                    replaced(scene, incident, write),
                    client(it)
                ),
                _ => replaced(scene, incident, write),
            }
        }
        _ => "no order of the earlier operations allows that".into(),
    };
    format!("{saw}, but {but}")
}

fn client(access: &Access) -> String {
    access.client.map_or_else(|| "the initial state".into(), |it| format!("client {it}"))
}

/// An imported history may have `"12"` where it means `12`.
fn garbage(incident: &Incident<'_>, found: &str) -> String {
    fn bare(text: &str) -> &str {
        text.trim_matches(['"', ':']).trim_end_matches(".0")
    }
    let written =
        incident.trace.accesses.iter().filter_map(|it| Some((it, incident.trace.name(it.wrote?))));
    let alike = written.take(1_000).find(|(_, value)| value != found && bare(value) == bare(found));
    let hint = alike.map(|(it, value)| match it.client {
        Some(client) => format!("; client {client} wrote {value}, which is of another type"),
        None => format!("; the initial value {value} is of another type"),
    });
    format!("no client wrote that value to this key{}", hint.unwrap_or_default())
}

fn replaced(scene: &Scene<'_>, incident: &Incident<'_>, write: &Access) -> String {
    let (read, who) = (incident.first(), client(write));
    let value = write.wrote.map_or_default(|it| incident.trace.name(it));
    let did = match write.call {
        _ if write.client.is_none() => {
            return format!("the key started with {value} and no client had deleted it");
        }
        CallKind::Expiry => return "it had expired".into(),
        CallKind::Delete => format!("{who} had deleted it"),
        _ if read.found == Some(State::Absent) => format!("{who} had written {value}"),
        _ => format!("{who} had overwritten it with {value}"),
    };
    match write.finish_ns.and_then(|ns| read.invoke_ns.checked_sub(ns)) {
        None => format!("{did}, as an earlier response shows"),
        Some(_) if !scene.case.has_clock => format!("{did} earlier"),
        Some(..500) => format!("{did}, acknowledged just before"),
        Some(ns) => format!("{did}, acknowledged {} earlier", length(ns)),
    }
}
