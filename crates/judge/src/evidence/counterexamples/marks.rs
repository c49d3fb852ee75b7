//! Moves the mark in the drawing of a transaction anomaly to the transaction that broke a rule.
//! The checker marks the first that missed a write, which may have been right to miss it.

use crate::Verdict;

const MARK: &str = " ✗";

pub(crate) fn move_to_wrong_transactions(run: &mut Verdict) {
    let wrong = run.explanations.iter().flat_map(|it| &it.protocol.wrong_transactions);
    let wrong: Vec<u64> = wrong.map(|it| it.operation).collect();
    let anomalies = run.checked.transactions.iter_mut().flat_map(|it| &mut it.anomalies);
    for found in anomalies.map(|it| &mut it.counterexample).filter(|_| !wrong.is_empty()) {
        let place = wrong.iter().find_map(|own| found.operations.iter().position(|it| it == own));
        if place.map(|at| found.operations[at]) != found.about {
            for line in &mut found.drawing {
                *line = marked(line, place.map(|at| at + 1));
            }
        }
    }
}

fn marked(line: &str, number: Option<usize>) -> String {
    let mut line = line.replace(&format!("┤{MARK}"), "┤  ").trim_end().to_owned();
    let begin = [':', ' '].iter().find_map(|next| line.find(&format!("├ T{}{next}", number?)));
    if let Some(end) = begin.and_then(|at| Some(at + line[at..].find('┤')? + '┤'.len_utf8())) {
        let spaces = line[end..].bytes().take(2).take_while(|it| *it == b' ').count();
        line.replace_range(end..end + spaces, MARK);
    }
    line
}

#[cfg(test)]
mod tests {
    use super::marked;

    #[test]
    fn only_the_numbered_transaction_has_the_mark() {
        let line = "client 1  ├ T1: read x ┤ ✗  ├ T12 ─┤";
        assert_eq!(marked(line, Some(1)), line);
        assert_eq!(marked(line, Some(12)), "client 1  ├ T1: read x ┤    ├ T12 ─┤ ✗");
        assert_eq!(marked(line, None), "client 1  ├ T1: read x ┤    ├ T12 ─┤");
    }
}
