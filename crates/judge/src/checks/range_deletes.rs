//! A transactional range delete removes every version and lock inside its range, and nothing outside.

use crate::{
    checks::{
        check::{Check, Outcome, SoFar, announced, violation},
        facts::Facts,
    },
    reading::EventReader,
};
use evidence::{Header, MalformedRecord, Record};
use findings::Finding;
use histories::{Attempt, EventRef};
use transactions::evidence::{DeletedRange, Found, KeyAfterwards, is_undetermined};

/// The name of the check.
pub const NAME: &str = DeletedRange::NAME;
const FINDINGS_MAX: usize = 3;

#[derive(Debug, Default)]
pub(crate) struct RangeDeleteCheck {
    ranges: u64,
    locks: u64,
    findings: Vec<Finding>,
}

/// Says what is wrong with a range delete.
fn flaw(DeletedRange { start, end, error, keys }: &DeletedRange) -> Option<String> {
    // A delete whose outcome is undetermined may not have been applied.
    let may_be_lost = error.as_deref().is_some_and(is_undetermined);
    let of_key = |KeyAfterwards { key, written, found, .. }: &KeyAfterwards| {
        Some(match (found, (start..end).contains(&key)) {
            (Found::Nothing, true) => return None,
            (Found::Value(it), false) if it == written => return None,
            (Found::Value(it), true) if may_be_lost && it == written => return None,
            (Found::Lock, true) if may_be_lost => return None,
            (Found::Value(_), true) => format!("left a value in {key}"),
            (Found::Lock, true) => format!("left a lock on {key}"),
            (Found::Error(error), _) => format!("left {key} unreadable: {error}"),
            (_, false) => format!("changed {key}, which lies outside"),
        })
    };
    let flaw = error.as_ref().filter(|_| !may_be_lost).map(|it| format!("was refused: {it}"));
    let flaw = flaw.or_else(|| keys.iter().find_map(of_key))?;
    Some(format!("the delete of the range from {start} to {end} {flaw}"))
}

impl EventReader for RangeDeleteCheck {
    fn reads_operations(&self) -> bool {
        false
    }

    fn observe(&mut self, event: EventRef<'_>, _: &[Attempt]) -> Result<(), MalformedRecord> {
        if let Some(deleted) = evidence::read::<DeletedRange>(event)? {
            self.ranges += 1;
            self.locks += deleted.keys.iter().filter(|it| it.was_locked).count() as u64;
            let flaw = flaw(&deleted).filter(|_| self.findings.len() < FINDINGS_MAX);
            self.findings
                .extend(flaw.map(|it| violation("wrong range delete", it).at(Some(event.time_ns))));
        }
        Ok(())
    }
}

impl Check for RangeDeleteCheck {
    type Report = ();

    fn name(&self) -> &'static str {
        NAME
    }

    fn obliged(&self, header: &Header) -> Option<&'static str> {
        announced(header, DeletedRange::PROMISE, "a completed range delete")
    }

    fn so_far(&mut self) -> Option<SoFar<Self>> {
        Some(SoFar::Findings(self.findings.clone()))
    }

    fn finish(self, _: &Facts<'_>) -> Outcome {
        Outcome::of(self.findings)
            .covering("ranges", self.ranges)
            .covering("locks in them", self.locks)
    }
}

#[cfg(test)]
pub(crate) mod tests {
    use super::NAME;
    use crate::{
        RunVerdict::{Invalid, Valid},
        checks::tests::samples::{Run, Sample, nemesis, traffic},
    };
    use serde_json::{Value, json};

    /// The range has only the key b.
    fn deleted(at_s: u64, key: &str, found: &Value) -> Vec<Value> {
        let keys = json!([{ "key": key, "written": "v", "was-locked": true, "found": found }]);
        nemesis(at_s, NAME, json!({ "start": "b", "end": "c", "keys": keys }))
    }

    pub(crate) fn sample() -> Sample {
        let complete = Run::new(json!({ NAME: true }), &[&deleted(85, "b", &json!("nothing"))]);
        Sample {
            check: NAME,
            complete,
            others: traffic(),
            violation: deleted(86, "b", &json!("lock")),
        }
    }

    #[test]
    fn an_undetermined_delete_may_leave_its_range_as_it_was() {
        let undetermined =
            "undetermined write result \"async write on_applied callback is dropped\"";
        for (error, key, found, verdict) in [
            (undetermined, "b", json!({ "value": "v" }), Valid),
            (undetermined, "b", json!("lock"), Valid),
            (undetermined, "b", json!("nothing"), Valid),
            (undetermined, "b", json!({ "value": "w" }), Invalid),
            (undetermined, "c", json!("nothing"), Invalid),
            ("invalid range", "b", json!("nothing"), Invalid),
        ] {
            let mut events = deleted(9, key, &found);
            events[1]["value"]["error"] = error.into();
            let assessed = Run::new(json!({}), &[&traffic(), &events]).assess();
            assert_eq!(assessed.result(), verdict, "{error} {key} {found}");
        }
    }

    #[test]
    fn only_the_keys_inside_a_range_lose_their_values() {
        let (kept, nothing) = (json!({ "value": "v" }), json!("nothing"));
        for (key, found, verdict) in [
            ("b", &nothing, Valid),
            ("b", &kept, Invalid),
            ("b", &json!({ "error": "DefaultNotFound" }), Invalid),
            ("a", &kept, Valid),
            ("c", &kept, Valid),
            ("c", &nothing, Invalid),
            ("a", &json!({ "value": "w" }), Invalid),
        ] {
            let assessed = Run::new(json!({}), &[&traffic(), &deleted(9, key, found)]).assess();
            assert_eq!(assessed.result(), verdict, "{key} {found}");
        }
    }
}
