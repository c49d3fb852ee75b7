//! The explanation of a counterexample: the longest order of its operations that agrees with the
//! answers, and the operations that have no place after it.
//!
//! In: a counterexample and the facts of the history. Out: steps for the picture, and a list in
//! words. The checker decides the order. Here each step only gets the earliest moment that it can
//! have had.

use super::facts::{Facts, WholeOperation};
use checker::Counterexample;
use maud::{Markup, html};

/// One operation of the order.
#[derive(Debug, Clone)]
pub struct OrderStep {
    /// The event that invoked it.
    pub operation: u64,
    /// The earliest moment that it can have had in this order, nanoseconds.
    pub at_ns: u64,
    /// The operation in words, with its client.
    pub label: String,
    /// The state of the key after the step.
    pub state: String,
}

/// Returns the steps of a counterexample's longest order.
pub fn steps(facts: &Facts, found: &Counterexample) -> Vec<OrderStep> {
    let mut at_ns = 0;
    let explained = found.explained.iter();
    explained
        .map(|step| {
            let wanted = facts.wanted.get(&step.operation);
            at_ns = wanted.map_or(at_ns, |it| it.invoked_ns.max(at_ns));
            let label = match wanted {
                Some(it) if !crate::stored_text::is_expiry(&step.label) => who(it),
                _ => neat(&step.label),
            };
            OrderStep { operation: step.operation, at_ns, label, state: neat(&step.state) }
        })
        .collect()
}

/// Returns the order as a list, and the operations that have no place after it. The text is empty
/// if no order was found.
pub fn html(facts: &Facts, found: &Counterexample, steps: &[OrderStep]) -> Markup {
    let Some(last) = steps.last() else { return html! {} };
    let is_placed = |index: &u64| steps.iter().any(|step| step.operation == *index);
    let rest = found.operations.iter().filter(|index| !is_placed(index));
    let rest: Vec<&WholeOperation> = rest.filter_map(|index| facts.wanted.get(index)).collect();
    let this_is = match rest.as_slice() {
        [only] => format!("this {} is impossible", only.name()),
        _ => "none of these is possible".to_owned(),
    };
    let rest: Vec<String> = rest.into_iter().map(who).collect();
    html! {
        h3 { "Longest linearizable prefix" }
        ol { @for step in steps {
            li { (step.label) ": the key holds " code { (step.state) } " after it" }
        } }
        p {
            "After step " (steps.len()) " the key holds " code { (last.state) } ", so " (this_is) ": "
            (rest.join("; ")) ". No other order gets further."
        }
    }
}

fn who(it: &WholeOperation) -> String {
    format!("{} by client {}", it.label, it.client)
}

/// Returns the text without the padding of workloads' values.
fn neat(text: &str) -> String {
    text.trim_end_matches(['"', '…']).trim_end_matches('.').trim_start_matches('"').to_owned()
}

#[cfg(test)]
mod tests {
    use super::*;
    use checker::Explained;

    #[test]
    fn the_steps_are_numbered_in_time_and_the_rest_is_named() {
        let wanted = |client, label: &str, invoked_ns| WholeOperation {
            client,
            label: label.into(),
            value: String::new(),
            is_read: label.starts_with("get"),
            invoked_ns,
            completed_ns: Some(invoked_ns + 5),
        };
        let facts = Facts {
            wanted: [
                (1, wanted(3, "put v1", 10)),
                (4, wanted(7, "put v2", 8)),
                (6, wanted(12, "get → v1", 30)),
            ]
            .into(),
            ..Facts::default()
        };
        let step = |operation, label: &str, state: &str| Explained {
            operation,
            label: label.into(),
            state: state.into(),
        };
        let found = Counterexample {
            operations: vec![1, 4, 6],
            explained: vec![
                step(1, "put \"v1\"", "\"v1......…\""),
                step(4, "put \"v2\"", "\"v2\""),
            ],
            ..Counterexample::default()
        };
        let steps = steps(&facts, &found);
        assert_eq!(steps.iter().map(|step| step.at_ns).collect::<Vec<_>>(), [10, 10]);
        assert_eq!(steps[0].state, "v1");
        let html = html(&facts, &found, &steps).into_string();
        assert!(html.contains("get → v1 by client 12"), "{html}");
        let last = "After step 2 the key holds <code>v2</code>, so this read is impossible";
        assert!(html.contains(last), "{html}");
        assert!(html.contains("<li>put v2 by client 7"), "{html}");
    }
}
