//! The smallest episode of a finding, as a history whose times are the numbers of its steps.

use super::{
    packing::Dictionary,
    tables::{AccessRow, OperationRow, Tables, WRONG},
};
use crate::terminal::stored_text;
use episodes::FindingReport;
use explain::timeline::Outcome;
use serde_json::json;

pub fn pack(finding: &FindingReport) -> String {
    let (mut tables, mut clients) = (Tables::default(), Dictionary::default());
    for (operation, row) in finding.sequence.iter().enumerate() {
        let number = operation as u64 + 1;
        let has_timed_out = stored_text::has_timed_out(row);
        let outcome = if has_timed_out { Outcome::Info } else { Outcome::Ok };
        let is_remark = row.request.is_empty();
        let remark = (!is_remark && !row.remark.is_empty()).then(|| row.remark.as_str().into());
        tables.add_operation(OperationRow {
            event: number,
            client: clients.number(if row.client.is_empty() { "cluster" } else { &row.client }),
            kind: ("step", outcome, remark, is_remark || stored_text::is_read(&row.request)),
            invoke_ns: number,
            finish_ns: Some(number + 1),
        });
        let request = if is_remark { &row.remark } else { &row.request };
        tables.notes.push(&(operation, request, &row.response));
        let flags = i64::from(row.is_marked) * WRONG;
        tables.add_access(&AccessRow { operation, flags, ..AccessRow::default() });
    }
    tables.end_key(None, "untraced", &[]);
    tables.clients = clients.items().into_iter().map(str::to_owned).collect();
    let marked = (1..).zip(&finding.sequence).filter(|it| it.1.is_marked).map(|it| it.0);
    let anomaly = json!({ "title": finding.symptom, "sentence": finding.sentence, "edges": [],
        "operations": marked.collect::<Vec<u64>>() });
    tables.pack(json!({ "end": finding.sequence.len() + 1, "anomalies": [anomaly] }))
}
