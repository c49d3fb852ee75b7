//! Combines the results of the parts of a long run, and those of the shards of one history.

use findings::{Requested, Status};

/// Adds the results of a part. A request has passed if one part tested it and none failed.
pub(crate) fn add_part(whole: &mut Vec<Requested>, part: &[Requested], number: u64) {
    for mut result in part.iter().cloned() {
        if result.result != Status::NotTested {
            result.detail = format!("part {number}: {}", result.detail);
        }
        add(whole, result);
    }
}

/// Returns the results of a whole history. Its shards differ only in their failures.
pub(crate) fn of_shards<'a>(results: impl Iterator<Item = &'a Requested>) -> Vec<Requested> {
    let mut whole = Vec::new();
    results.for_each(|it| add(&mut whole, it.clone()));
    whole
}

fn add(whole: &mut Vec<Requested>, new: Requested) {
    let weight = |it: &Requested| (it.result == Status::Failed, it.result == Status::Passed);
    match whole.iter_mut().find(|it| (it.topic, &it.name) == (new.topic, &new.name)) {
        Some(old) if weight(&new) > weight(old) => *old = new,
        Some(_) => {}
        None => whole.push(new),
    }
}
