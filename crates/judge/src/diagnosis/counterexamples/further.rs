//! Adds to the drawing of an anomaly the transactions that only its explanation needs, such as the
//! reader that proves a broken rule.

use crate::Verdict;
use checker::Drawn;
use explain::Part;

pub(crate) fn draw(run: &mut Verdict) {
    let has_further = |it: &&explain::Explanation| !it.protocol.further.is_empty();
    let Some(failure) = run.explanations.iter().find(has_further).cloned() else { return };
    let Some(verdict) = &mut run.checked.transactions else { return };
    let Some(own) = failure.protocol.anomaly.and_then(|at| verdict.ranked().get(at).copied())
    else {
        return;
    };
    let place = verdict.anomalies.iter().position(|it| std::ptr::eq(it, own));
    let Some(anomaly) = place.map(|at| &mut verdict.anomalies[at]) else { return };
    let found = &mut anomaly.counterexample;
    let known = found.operations.iter().zip(&anomaly.drawn);
    let known = known.map(|(operation, drawn)| (*operation, &drawn.label));
    let further = failure.protocol.further.iter().map(|it| (it.operation, &it.text));
    let drawn = known.chain(further).map(|(operation, label)| {
        let step = failure.example.iter().find(|it| it.operation == operation)?;
        Some(Drawn {
            caller: format!("client {}", step.client?),
            label: label.clone(),
            invoke: step.invoke_ns,
            finish: step.finish_ns.unwrap_or(u64::MAX),
            is_marked: matches!(step.part, Part::FirstWrong | Part::OtherSide),
        })
    });
    if let Some(all) = drawn.collect::<Option<Vec<_>>>() {
        let has_sides = failure.example.iter().any(|it| it.part == Part::OtherSide);
        let mark = if has_sides { "┤ ?" } else { "┤ ✗" };
        let lines = checker::draw_transactions(&all).into_iter();
        found.drawing = lines.map(|it| it.replace("┤ ✗", mark)).collect();
    }
}
