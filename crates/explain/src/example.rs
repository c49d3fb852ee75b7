//! The example of a failure: its first wrong response, and the operations that contradict it.

use crate::{
    Part, Server, Step,
    scene::Scene,
    symptom::{Incident, Symptom},
    words::length,
};
use checker::{
    CallKind,
    trace::{Access, KeyTrace, State},
};

/// The number of characters quoted of an error.
const ERROR_MAX: usize = 120;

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

pub(crate) fn steps(scene: &Scene<'_>, incident: &Incident<'_>) -> Vec<Step> {
    let Incident { trace, wrong, .. } = incident;
    let at = |index: Option<usize>| index.map(|at| &trace.accesses[at]);
    let parts = [
        (Part::FirstWrong, Some(incident.first())),
        (Part::Source, incident.source()),
        (Part::LastWrite, at(wrong.last_write)),
        (Part::Conflict, at(wrong.rival)),
        (Part::LastCorrect, incident.last_correct()),
    ];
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

/// Says what the response was, and why it cannot be right.
pub(crate) fn sentence(scene: &Scene<'_>, incident: &Incident<'_>) -> String {
    let (trace, read) = (incident.trace, incident.first());
    let name = |state: Option<State>| state.map(|it| trace.name(it)).unwrap_or_default();
    let (who, found) = (client(read), name(read.found));
    let saw = match (scene.access(trace.key, read).name, read.found) {
        (_, None) => return format!("the response to {who} contradicts itself"),
        _ if read.is_negated => format!("{who}'s CAS from {found} failed"),
        _ if read.wrote.is_some() => {
            format!("{who}'s CAS from {found} to {} succeeded", name(read.wrote))
        }
        ("scan", Some(State::Absent)) => format!("{who}'s scan did not find the key"),
        (_, Some(State::Present)) => format!("{who}'s scan found the key"),
        _ => format!("{who} read {found}"),
    };
    let but = match (incident.shape(), incident.write(), incident.source()) {
        (Symptom::Garbage, ..) => garbage(incident, &found),
        (Symptom::Future, _, Some(it)) => format!("{} began to write that only later", client(it)),
        (Symptom::FailedCas, Some(it), _) => {
            format!("that is the new value of {}'s CAS, which did not swap", client(it))
        }
        (Symptom::FailedWrite, Some(it), _) => {
            let error = scene.access(trace.key, it).error;
            let error = error.map(|it| format!(" ({it:.ERROR_MAX$})")).unwrap_or_default();
            format!("{}'s write of that value was reported as failed{error}", client(it))
        }
        (Symptom::DoubleCas, Some(it), _) => {
            format!("so did {}'s concurrent CAS from {found} to {}", client(it), name(it.wrote))
        }
        (Symptom::LostUpdate, Some(write), Some(cas)) => format!(
            "the CAS that wrote that had found {}, so it should have preceded {}'s concurrent write of {}",
            name(cas.found),
            client(write),
            name(write.wrote)
        ),
        (Symptom::Old, Some(write), _) => replaced(scene, incident, write),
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
    format!("no client wrote that value{}", hint.unwrap_or_default())
}

fn replaced(scene: &Scene<'_>, incident: &Incident<'_>, write: &Access) -> String {
    let (read, who) = (incident.first(), client(write));
    let value = write.wrote.map(|it| incident.trace.name(it)).unwrap_or_default();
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
        None => format!("{did}, which had already been read"),
        Some(_) if !scene.case.has_clock => format!("{did} earlier"),
        Some(..500) => format!("{did}, acknowledged just before"),
        Some(ns) => format!("{did}, acknowledged {} earlier", length(ns)),
    }
}
