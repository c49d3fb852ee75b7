//! The edits that make an interleaving smaller.

use crate::{
    episode::{Episode, Fate, Kind, Op, Step},
    path_read::Moment,
};
use proto::read_paths::{Layout, ReadOption};

/// All episodes that are one edit simpler.
pub(crate) fn smaller(episode: &Episode) -> Vec<Episode> {
    let mut all: Vec<Episode> = Vec::new();
    let mut add = |edit: &dyn Fn(&mut Episode)| {
        let mut edited = episode.clone();
        edit(&mut edited);
        if edited != *episode && edited.check().is_ok() && !all.contains(&edited) {
            all.push(edited);
        }
    };
    let clients = 0..episode.clients.len();
    let statements = clients.clone().flat_map(|client| {
        (0..episode.clients[client].statements.len()).map(move |statement| (client, statement))
    });
    only_errors(episode, &mut add);
    smaller_tables(episode, &mut add);
    clients.clone().for_each(|client| add(&|it| remove_client(it, client)));
    add(&|it| it.earlier.clear());
    (0..episode.earlier.len()).for_each(|at| add(&|it| remove_earlier(it, at)));
    let steps = episode.steps.len();
    for length in std::iter::successors(Some(steps), |it| (*it > 4).then_some(it / 2)) {
        for end in (1..=steps).rev().step_by(length.max(1)) {
            add(&|it| _ = it.steps.drain(end.saturating_sub(length)..end));
        }
    }
    statements
        .clone()
        .for_each(|(client, at)| add(&|it| _ = it.clients[client].statements.remove(at)));
    for option in episode.options() {
        add(&|it| it.clients.iter_mut().for_each(|client| _ = client.options.remove(&option)));
    }
    (0..steps).rev().for_each(|at| add(&|it| _ = it.steps.remove(at)));
    (0..steps).for_each(|at| add(&|it| simplify_step(&mut it.steps[at])));
    add(&|it| it.index = None);
    add(&|it| it.ends_with_gc = false);
    add(&|it| it.range_delete = None);
    add(&|it| it.range_delete.iter_mut().for_each(|it| it.is_open = false));
    add(&|it| it.range_delete.iter_mut().for_each(|it| it.destroys = false));
    add(&|it| it.range_delete.iter_mut().for_each(|it| it.until = None));
    for client in clients {
        for option in &episode.clients[client].options {
            add(&|it| _ = it.clients[client].options.remove(option));
        }
        add(&|it| it.clients[client].rolls_back = false);
        if episode.clients[client].kind == Kind::Pessimistic {
            add(&|it| it.clients[client].kind = Kind::Optimistic);
        }
    }
    for (client, at) in statements {
        add(&|it| it.clients[client].statements[at].long = false);
        add(&|it| {
            let op = &mut it.clients[client].statements[at].op;
            *op = if op.is_read() { Op::Read } else { Op::Write };
        });
    }
    for key in episode.keys() {
        add(&|it| it.remove_key(key));
        (0..episode.regions[key.index()])
            .for_each(|lane| add(&|it| it.regions[key.index()] = lane));
    }
    all
}

type Edit<'a> = &'a dyn Fn(&mut Episode);

/// A failure after an injected error rarely needs more than the faults up to it. These edits come
/// first, because a client program has time for few attempts.
fn only_errors(episode: &Episode, add: &mut dyn FnMut(Edit<'_>)) {
    let is_error = |step: &Step| match step {
        Step::Send { fate, .. } => fate.error().is_some(),
        _ => matches!(step, Step::PdRefuses { .. }),
    };
    let Some(last) = episode.steps.iter().rposition(is_error) else { return };
    add(&|it| it.steps.truncate(last + 1));
    add(&|it| {
        it.steps.retain(|step| {
            !matches!(step, Step::Timestamp { .. } | Step::Send { fate: Fate::Delivered, .. })
        });
    });
    // In one region, one request does the work of several.
    add(&|it| {
        it.regions.fill(0);
        it.steps.dedup_by(|later, earlier| match (&*later, &*earlier) {
            (
                Step::Send { client, request, fate: Fate::Delivered, .. },
                Step::Send { client: sender, request: sent, fate: Fate::Delivered, .. },
            ) => client == sender && request == sent,
            _ => false,
        });
    });
    // GC is the resolver with the fewest requests.
    if let Step::Send { client, request, .. } = episode.steps[last]
        && request.resolves()
    {
        add(&|it| {
            let resolver = &mut it.clients[usize::from(client) - 1];
            resolver.kind = Kind::Gc;
            resolver.statements.clear();
        });
    }
}

fn smaller_tables(episode: &Episode, add: &mut dyn FnMut(Edit<'_>)) {
    add(&|it| it.afterwards.clear());
    let reads = episode.afterwards.len();
    for part in [0..reads / 2, reads / 2..reads] {
        add(&|it| _ = it.afterwards.drain(part.clone()));
    }
    add(&|it| it.steps.retain(|step| !step.is_on_tables()));
    add(&|it| it.table = Layout::default());
    add(&|it| it.table.rows_before = 0);
    add(&|it| it.table.rows_after = 0);
    add(&|it| it.table.long_bytes = 0);
    add(&|it| it.table.is_index = false);
    (0..reads).for_each(|at| add(&|it| _ = it.afterwards.remove(at)));
    for option in ReadOption::ALL {
        add(&|it| it.reads_mut().for_each(|read| _ = read.options.remove(option)));
    }
    add(&|it| it.reads_mut().for_each(|read| read.since = None));
    add(&|it| it.each_moment(|moment| *moment = Moment::Now));
}

fn remove_earlier(episode: &mut Episode, index: usize) {
    episode.earlier.remove(index);
    episode.each_moment(|moment| {
        if let Moment::Earlier(number) = moment {
            *number -= u8::from(usize::from(*number) > index + 1);
        }
    });
}

fn simplify_step(step: &mut Step) {
    match step {
        Step::Send { fate: fate @ Fate::Delayed, .. } => *fate = Fate::Lost,
        Step::Send { fate, .. } => *fate = Fate::Delivered,
        Step::Flashback { repeats, .. } => *repeats = false,
        _ => {}
    }
}

fn remove_client(episode: &mut Episode, index: usize) {
    episode.clients.remove(index);
    let number = index as u8 + 1;
    episode.each_moment(|moment| {
        if let Moment::Start(client) | Moment::Commit(client) = moment {
            *client -= u8::from(*client > number);
        }
    });
    episode.steps.retain_mut(|step| {
        let Some(client) = step.client_mut() else { return true };
        let is_kept = *client != number;
        *client -= u8::from(*client > number);
        is_kept
    });
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::episode::KeyName;
    use proptest::strategy::ValueTree;
    use serde_json::{Value, json};

    fn episode(value: Value) -> Episode {
        serde_json::from_value(value).expect("an episode")
    }

    fn large() -> Episode {
        let statements =
            json!([{"op": "scan", "key": "a"}, {"op": "insert", "key": "c", "long": true}]);
        let client = json!({"kind": "pessimistic", "statements": statements, "rolls-back": true});
        let send = |client: u8| json!({"step": "send", "client": client, "request": "Prewrite", "key": "c", "fate": "delayed"});
        episode(json!({
            "regions": [0, 1, 2], "index": "b", "earlier": [client], "clients": [client, client, client],
            "steps": [{"step": "timestamp", "client": 1}, send(3), {"step": "split", "key": "b"}, {"step": "all-die"}],
            "ends-with-gc": true,
        }))
    }

    fn shrunk(fails: impl Fn(&Episode) -> bool) -> Episode {
        let mut tree = plan::episodes::Shrinker::new(large(), smaller);
        let mut has_more = tree.simplify();
        while has_more {
            assert_eq!(tree.current().check(), Ok(()));
            has_more = if fails(&tree.current()) { tree.simplify() } else { tree.complicate() };
        }
        tree.current()
    }

    #[test]
    fn all_that_a_failure_does_not_need_is_removed() {
        let empty = json!({"regions": [0], "clients": [{"kind": "optimistic"}]});
        assert_eq!(shrunk(|_| true), episode(empty));
        assert_eq!(shrunk(|it| *it == large()), large());
    }

    #[test]
    fn a_needed_step_keeps_its_client_and_key_under_new_names() {
        let fails = |it: &Episode| {
            it.steps.iter().any(|step| {
                let Step::Send { client, key, fate: Fate::Delayed | Fate::Lost, .. } = *step else {
                    return false;
                };
                let mut statements = it.clients[usize::from(client) - 1].statements.iter();
                statements.any(|it| Some(it.key) == key && !it.op.is_read())
            })
        };
        let smallest = json!({
            "regions": [0],
            "clients": [{"kind": "optimistic", "statements": [{"op": "write", "key": KeyName::FIRST}]}],
            "steps": [{"step": "send", "client": 1, "request": "Prewrite", "key": "a", "fate": "lost"}],
        });
        assert_eq!(shrunk(fails), episode(smallest));
    }
}
