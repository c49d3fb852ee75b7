//! A breach in a sentence that stands alone: it names clients, and no transaction or timestamp.

use super::{
    rules::{Breach, Rule},
    versions::Versions,
};
use crate::scene::Scene;
use histories::jsonl::Text;

pub(super) fn sentence(scene: &Scene<'_>, versions: &Versions<'_>, breach: &Breach) -> String {
    let number =
        |txn: usize| Some(scene.case.timeline.operation(versions.log.all[txn].event)?.client);
    let client =
        |txn: usize| number(txn).map_or_else(|| "a client".into(), |own| format!("client {own}"));
    let is_same_client = number(breach.wrong).is_some_and(|own| Some(own) == number(breach.other));
    let name = |key: usize| Text(versions.keys[key].name.to_vec()).to_string();
    let [_, statement] = breach.rule.words();
    let Some(key) = breach.key.map(name) else { return statement.into() };
    let [own, other] = [breach.wrong, breach.other].map(client);
    let facts = match breach.rule {
        Rule::WriteConflict => format!("{own} and {other} both committed {key}"),
        Rule::CommitBelowRead => {
            format!("{own} committed {key} at or below the timestamp at which {other} had read it")
        }
        Rule::FutureRead | Rule::AbortedRead => format!("{own} read what {other} wrote to {key}"),
        Rule::PartialCommit => format!(
            "{own} missed what {other} wrote to {key}, although {} saw a write of that transaction",
            client(breach.witness.unwrap_or(breach.wrong))
        ),
        Rule::UnplacedWrite => format!(
            "{own} read what {other} wrote to {key}, but the writers of {} lacked the rest of that transaction",
            breach.unplaced_key.map_or_default(name)
        ),
        _ if is_same_client => format!("{own} missed its own write to {key}"),
        _ => format!("{own} missed what {other} wrote to {key}"),
    };
    format!("{statement}: {facts}")
}
