//! The fragment of a trace that a stored finding holds, for a verdict whose history is not at hand.

use super::key_trace::{Access, Blame, KeyTrace, State, Wrong};
use crate::{Content, Finding, FindingKind, FindingRole as Role};

impl<'a> KeyTrace<'a> {
    /// The operations that a finding names, with its observer as the wrong response.
    pub fn of_finding(finding: &'a Finding) -> Self {
        let mut values: Vec<&[u8]> = vec![&[]];
        let mut state = |content: &'a Content| match content {
            Content::Nothing => State::Absent,
            Content::Something => State::Present,
            Content::Value(text) => {
                let known = values.iter().skip(1).position(|it| *it == text.0);
                values.extend(known.is_none().then_some(&text.0[..]));
                State::Value(known.map_or(values.len() - 1, |at| at + 1) as u32)
            }
        };
        let access = |it: &'a crate::Participant| Access {
            operation: it.operation,
            client: (!it.is_initial()).then_some(it.client),
            call: it.call,
            invoke_ns: it.invoke_ns,
            finish_ns: it.finish_ns,
            found: it.found.as_ref().map(&mut state),
            is_negated: false,
            wrote: it.wrote.as_ref().map(&mut state),
            has_failed: it.role == Role::FailedWrite,
            source: None,
            is_source_certain: false,
            contested_by: None,
            wrong: None,
        };
        let mut accesses: Vec<Access> = finding.participants.iter().map(access).collect();
        let with = |role| finding.participants.iter().position(|it| it.role == role);
        let (source, last_write) = match finding.kind {
            FindingKind::Phantom => (with(Role::NewerWrite), None),
            _ => (with(Role::FailedWrite).or(with(Role::OlderWrite)), with(Role::NewerWrite)),
        };
        if let Some(observer) = with(Role::Observer) {
            let (last_correct, rival) = (with(Role::SawNewerBefore), with(Role::OtherCas));
            let is_unwritten = finding.kind == FindingKind::Phantom;
            accesses[observer].source = source;
            accesses[observer].wrong = Some(Box::new(Wrong {
                last_write,
                last_correct,
                rival,
                is_unwritten,
                is_last_write_certain: last_write.is_some(),
                blame: Blame::Certain,
                ..Wrong::default()
            }));
        }
        Self { key: &finding.key.0, accesses, is_complete: false, values, calls: &[] }
    }

    /// Returns true if it has only the operations of a finding.
    pub fn is_fragment(&self) -> bool {
        self.calls.is_empty()
    }
}
