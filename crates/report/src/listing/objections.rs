//! Puts into words what contradicts a response, and how certain that is.

use super::words::items;
use checker::trace::{Access, Blame, KeyTrace, State, Wrong};
use text::words::decimal_seconds;

/// Names the states of a key. Naming one long value alone would compare it with all the others.
pub(super) struct StateNames<'a> {
    trace: &'a KeyTrace<'a>,
    of_values: Vec<String>,
}

impl<'a> StateNames<'a> {
    pub fn of(trace: &'a KeyTrace<'a>) -> Self {
        Self { trace, of_values: trace.names() }
    }

    pub fn name(&self, state: State) -> String {
        match state {
            State::Value(number) => self.of_values[number as usize - 1].clone(),
            State::Absent | State::Present => self.trace.name(state),
        }
    }
}

/// Returns `None` for a response that nothing contradicts.
pub(super) fn against(names: &StateNames<'_>, access: &Access, has_clock: bool) -> Option<String> {
    let origin = |at: usize| {
        let it = &names.trace.accesses[at];
        let client = it.client.map_or_default(|it| format!(" by client {it}"));
        if has_clock {
            format!("invoked{client} at {} s", decimal_seconds(it.invoke_ns, 6))
        } else {
            format!("invoked{client} at event {}", it.operation)
        }
    };
    let Some(wrong) = &access.wrong else {
        return Some(format!("conflicts with the operation {}", origin(access.contested_by?)));
    };
    let doubt = match &wrong.blame {
        Blame::Certain => String::new(),
        Blame::Undecided => {
            ", unless an earlier read is wrong; the search ran out of its budget".into()
        }
        Blame::Either { reads, assumed } => {
            let write = assumed.map(|at| format!("; see the unknown write {}", origin(at)));
            let reads = match reads.len() {
                1 => "an earlier read is".into(),
                count => format!("{count} earlier reads are"),
            };
            format!(", unless {reads} wrong{}", write.unwrap_or_default())
        }
    };
    Some(expected(names, wrong) + &doubt)
}

fn expected(names: &StateNames<'_>, wrong: &Wrong) -> String {
    let mut allowed = wrong.allowed.iter().map(|it| names.name(*it));
    let more = if wrong.is_allowed_exact { "" } else { " or perhaps another value" };
    match (allowed.next(), items(allowed)) {
        _ if wrong.rival.is_some() => "another CAS from this value succeeded".into(),
        (Some(last), Some(others)) => format!("expected {last} (or {others}){more}"),
        (Some(last), None) => format!("expected {last}{more}"),
        (None, _) => "no order of the operations allows this".into(),
    }
}
