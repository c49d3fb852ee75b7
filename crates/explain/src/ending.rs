//! How a key's history ends. Each of its incidents asks that, and one key may have thousands.

use checker::trace::{Access, State};

/// The last accesses of a key that did not fail.
#[derive(Debug, Clone, Copy)]
pub(crate) struct Ending {
    /// The index of the last write, whatever its outcome.
    pub last_write: Option<usize>,
    /// The latest invocations of a completed access, and of a completed write.
    used_ns: Option<u64>,
    written_ns: Option<u64>,
    /// The last read that tells the exact state, and the last that found another one.
    last_read: Option<(Option<State>, u64)>,
    other_read_ns: Option<u64>,
}

impl Ending {
    pub fn of(all: &[Access]) -> Self {
        let completed = || all.iter().filter(|it| !it.has_failed && it.finish_ns.is_some());
        let is_exact =
            |it: &&Access| it.wrote.is_none() && !it.is_negated && it.found != Some(State::Present);
        let reads = || completed().filter(is_exact).map(|it| (it.found, it.invoke_ns));
        let last_read = reads().max_by_key(|(_, invoke_ns)| *invoke_ns);
        let others = reads().filter(|(found, _)| last_read.is_some_and(|last| last.0 != *found));
        Self {
            last_write: all.iter().rposition(|it| it.wrote.is_some() && !it.has_failed),
            used_ns: completed().map(|it| it.invoke_ns).max(),
            written_ns: completed().filter(|it| it.wrote.is_some()).map(|it| it.invoke_ns).max(),
            last_read,
            other_read_ns: others.map(|(_, invoke_ns)| invoke_ns).max(),
        }
    }

    /// Returns true if the key was used after a response, but only by reads that agree with it.
    pub fn only_repeats(&self, response: &Access) -> bool {
        let contradicted_ns = match self.last_read {
            Some((found, invoke_ns)) if found != response.found => Some(invoke_ns),
            _ => self.other_read_ns,
        };
        self.used_ns > response.finish_ns
            && self.written_ns.max(contradicted_ns) <= response.finish_ns
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Serial accesses: a digit reads that value, `p` sees only the key, `w` writes, `f` fails to.
    fn only_repeats_first(accesses: &str) -> bool {
        let access = |(at, letter): (u64, char)| Access {
            operation: at,
            client: Some(0),
            call: checker::CallKind::Get,
            invoke_ns: 2 * at,
            finish_ns: Some(2 * at + 1),
            found: letter
                .to_digit(10)
                .map(State::Value)
                .or((letter == 'p').then_some(State::Present)),
            is_negated: false,
            wrote: matches!(letter, 'w' | 'f').then_some(State::Value(9)),
            has_failed: letter == 'f',
            source: None,
            is_source_certain: false,
            contested_by: None,
            wrong: None,
        };
        let all: Vec<Access> = (0..).zip(accesses.chars()).map(access).collect();
        Ending::of(&all).only_repeats(&all[0])
    }

    #[test]
    fn a_state_outlasts_the_history_if_it_is_read_again_and_nothing_else_is() {
        for accesses in ["11", "1p", "1f1", "11p"] {
            assert!(only_repeats_first(accesses), "{accesses}");
        }
        for accesses in ["1", "1f", "12", "121", "112", "1w1", "11w"] {
            assert!(!only_repeats_first(accesses), "{accesses}");
        }
    }
}
