//! Corrects which transaction is marked with `✗` in the text drawing of a transaction anomaly.
//!
//! The checker marks the transaction that it finds most to blame, but that one may have followed
//! the transaction protocol. The failure's explanation knows which transactions broke a rule of the
//! protocol, so the mark moves to one of those.

use crate::Verdict;
use checker::{Anomalous, Drawn};

/// Marks in each drawing the first rule-breaking transaction that it contains, or none if it
/// contains none. If the explanations blame no transaction at all, the checker's marks stay.
pub(crate) fn move_to_wrong_transactions(verdict: &mut Verdict) {
    let protocols = verdict.explanations.iter().map(|failure| &failure.protocol);
    let wrong = protocols.flat_map(|protocol| &protocol.wrong_transactions);
    let wrong: Vec<u64> = wrong.map(|transaction| transaction.operation).collect();
    if wrong.is_empty() {
        return;
    }
    let Some(transactions) = &mut verdict.checked.transactions else { return };
    for Anomalous { counterexample, drawn, .. } in &mut transactions.anomalies {
        let operations = &counterexample.operations;
        let index = wrong.iter().find_map(|event| operations.iter().position(|own| own == event));
        let to_mark = index.map(|index| operations[index]);
        let marked_by_checker = counterexample.about;
        if to_mark != marked_by_checker {
            counterexample.drawing = draw_with_mark(drawn, index);
        }
    }
}

fn draw_with_mark(transactions: &mut [Drawn], marked: Option<usize>) -> Vec<String> {
    for (index, transaction) in transactions.iter_mut().enumerate() {
        transaction.is_marked = Some(index) == marked;
    }
    checker::draw_transactions(transactions)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_the_chosen_transaction_has_the_mark() {
        let mut transactions = [1, 2].map(|client| Drawn {
            caller: format!("client {client}"),
            label: "read x".into(),
            invoke: client * 10,
            finish: client * 10 + 1,
            is_marked: client == 1,
        });
        for (marked, expected) in
            [(Some(0), [true, false]), (Some(1), [false, true]), (None, [false, false])]
        {
            let lines = draw_with_mark(&mut transactions, marked);
            let marks: Vec<bool> = lines.iter().map(|line| line.ends_with("┤ ✗")).collect();
            assert_eq!(marks, expected, "{lines:?}");
        }
    }
}
