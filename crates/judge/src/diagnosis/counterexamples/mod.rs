//! Writes counterexamples of invalid keys and of transactions to files, and formats them as
//! readable lines.
//!
//! In: an assessment. Out: a file `counterexample-<key>.jsonl` for each invalid key that is
//! explained, `counterexample-<anomaly>.jsonl` for transactions, and lines with its drawing and the
//! anomalies found. The file is itself a history that
//! `check` judges invalid. In its name all characters of the key but letters, digits, `-`, `_` and
//! `.` become `_`, so that no key leads out of the directory, and a number tells keys apart that
//! then have one name. The lines of an imported history also
//! give the places of the operations in its file.

pub(crate) mod aligned;
mod faults;
pub(crate) mod further;
pub(crate) mod marks;

pub use faults::with_faults;

use crate::{JudgeError, Verdict, measurements::transaction_evidence::Involved, verdict::Places};
use checker::{
    Anomalous, AnomalyKind, Counterexample, Dependency, Finding, HistoryVerdict, KeyVerdict,
};
use evidence::header::CounterexampleHeader;
use histories::{Source, import::FilePosition, jsonl};
use run_directory::{OutputKind, plain_file::Fresh};
use std::{
    collections::BTreeSet,
    io::{self, BufWriter},
    path::{Path, PathBuf},
};

/// The number of counterexamples drawn; the others are only in their files.
const DRAWN_MAX: usize = 3;
/// The number of anomalies named for each counterexample.
const FINDINGS_MAX: usize = 3;

/// The first counterexamples as lines: each with its drawing, a sentence on the marked operation,
/// and the kinds of anomalies of the drawn operations.
pub fn drawn(judged: &Verdict) -> Vec<String> {
    let mut lines = Vec::new();
    for key in judged.checked.keys.iter().filter(|key| is_invalid(key)).take(DRAWN_MAX) {
        let Some(found) = &key.counterexample else { continue };
        lines.push(String::new());
        lines.push(format!("key {}:", key.key));
        lines.extend(found.drawing.iter().map(|line| format!("  {line}")));
        lines.extend(places(found, &judged.import.places).map(|places| format!("  {places}")));
        lines.extend(size_note(found).map(|note| format!("  {note}")));
        lines.push(format!("  {}", found.sentence));
        // The last operation of a finding is the one that shows it.
        let is_drawn = |finding: &&Finding| match (found.about, finding.operations.as_slice()) {
            _ if finding.key != key.key => false,
            (Some(about), operations) => operations.last() == Some(&about),
            (None, operations) => operations.iter().all(|event| found.operations.contains(event)),
        };
        for finding in judged.checked.findings.iter().filter(is_drawn).take(FINDINGS_MAX) {
            let faults = match finding.faults.as_slice() {
                [] => String::new(),
                faults => format!(" (active faults: {})", faults.join(", ")),
            };
            lines.push(format!("  {}: {}{faults}", finding.kind, finding.sentence));
        }
    }
    let transactions = judged.checked.transactions.iter();
    for anomaly @ Anomalous { kind, counterexample: found, cycle, .. } in
        transactions.flat_map(|it| it.ranked().into_iter().chain(&it.allowed)).take(DRAWN_MAX)
    {
        lines.push(String::new());
        lines.push(format!("{}:", title_in(&judged.checked, *kind)));
        lines.extend(found.drawing.iter().map(|line| format!("  {line}")));
        lines.extend(places(found, &judged.import.places).map(|places| format!("  {places}")));
        lines.extend(size_note(found).map(|note| format!("  {note}")));
        lines.push(format!("  {}", found.sentence));
        let involved = judged.evidence_for(anomaly).map_or(&[][..], |it| &it.transactions);
        lines.extend((!cycle.is_empty()).then(|| format!("  {}", cycle_line(cycle, involved))));
    }
    lines
}

/// Returns the title of an anomaly of the checked transactions.
pub fn title_in(checked: &HistoryVerdict, kind: AnomalyKind) -> String {
    checked.transactions.as_ref().map_or_else(|| kind.to_string(), |it| it.title(kind))
}

/// Returns the label of an edge. Between transactions of one client, real time is session order.
pub fn edge_label(edge: &Dependency, transactions: &[Involved]) -> String {
    let client = |number: usize| Some(transactions.get(number.checked_sub(1)?)?.client);
    let is_one_client = client(edge.from).is_some() && client(edge.from) == client(edge.to);
    if edge.kind == checker::DependencyKind::RealTime && is_one_client {
        "session order".into()
    } else {
        edge.to_string()
    }
}

/// A dependency cycle in one line, with the labels of [`edge_label`].
pub fn cycle_line(cycle: &[Dependency], transactions: &[Involved]) -> String {
    let first = cycle.first().map(|edge| format!("T{}", edge.from));
    let edges =
        cycle.iter().map(|edge| format!(" ─[{}]→ T{}", edge_label(edge, transactions), edge.to));
    first.into_iter().chain(edges).collect()
}

/// The checker's counterexamples, each with the name of its key or anomaly.
pub fn of(checked: &HistoryVerdict) -> Vec<(String, &Counterexample)> {
    let of_key = |key: &'_ KeyVerdict| key.key.to_string();
    let keys = checked.keys.iter();
    let keys = keys.filter_map(|key| Some((of_key(key), key.counterexample.as_ref()?)));
    let transactions = checked.transactions.iter().flat_map(|it| &it.anomalies);
    keys.chain(transactions.map(|it| (it.kind.name(), &it.counterexample))).collect()
}

/// Writes all counterexamples into a directory, which is created if there are any, and returns their
/// number. Each has [its faults](with_faults) from the history that `open` opens. None replaces one
/// of `inputs`, or a file that is no counterexample.
pub fn write_with_faults(
    assessment: &Verdict,
    directory: &Path,
    inputs: &[PathBuf],
    open: impl FnOnce() -> Option<Source>,
) -> Result<usize, JudgeError> {
    let found: Vec<_> = of(&assessment.checked).into_iter().map(|it| it.1).collect();
    for ((of, name), found) in files(assessment).iter().zip(with_faults(assessment, &found, open)) {
        std::fs::create_dir_all(directory).map_err(|error| cannot(directory, error))?;
        let path = directory.join(name);
        OutputKind::Counterexample.check_path(&path, inputs)?;
        write_one(of, &found, &assessment.import.places, &path)
            .map_err(|error| cannot(&path, error))?;
    }
    Ok(found.len())
}

/// Returns the name of the file that one of an assessment's counterexamples is written to.
pub fn file_of(judged: &Verdict, found: &Counterexample) -> Option<String> {
    let index = of(&judged.checked).iter().position(|it| std::ptr::eq(it.1, found))?;
    Some(files(judged).swap_remove(index).1)
}

/// Returns the key or anomaly of each counterexample, and the name of its file.
fn files(judged: &Verdict) -> Vec<(String, String)> {
    let mut taken = BTreeSet::new();
    let with_file = |(of, _): (String, _)| {
        let name = distinct(&file_name(&of), &mut taken);
        (of, format!("counterexample-{name}.jsonl"))
    };
    of(&judged.checked).into_iter().map(with_file).collect()
}

/// The name, or that with the first number from 2 on that makes it another than those taken.
pub fn distinct(name: &str, taken: &mut BTreeSet<String>) -> String {
    let mut name_and_number = name.to_owned();
    let mut number = 2_u64;
    while !taken.insert(name_and_number.clone()) {
        name_and_number = format!("{name}-{number}");
        number += 1;
    }
    name_and_number
}

fn cannot(path: &Path, error: io::Error) -> JudgeError {
    JudgeError::Counterexamples(path.into(), error)
}

fn is_invalid(key: &KeyVerdict) -> bool {
    key.counterexample.is_some()
}

/// Writes the counterexample of a key, or of an anomaly of transactions, as a history.
pub fn write_one(of: &str, found: &Counterexample, places: &Places, path: &Path) -> io::Result<()> {
    let header = CounterexampleHeader {
        counterexample_of: of,
        why: &found.sentence,
        original_events: &found.operations,
        may_be_smaller: found.may_be_smaller,
        original_places: found.operations.iter().filter_map(|event| places.get(event)).collect(),
    };
    let header = header.to_stored();
    let mut writer = jsonl::Writer::new(BufWriter::new(Fresh::next_to(path)?), &header)?;
    for event in &found.events {
        writer.write(event)?;
    }
    let written = writer.finish()?.into_inner().map_err(io::IntoInnerError::into_error)?;
    written.keep(path)
}

/// The note that a counterexample may be larger than it has to be, if it may.
pub fn size_note(found: &Counterexample) -> Option<&'static str> {
    found.may_be_smaller.then_some(
        "this counterexample may not be minimal: minimization used up its share of the search \
         budget",
    )
}

/// The places of a counterexample's operations in the imported file, in words; `None` for our own
/// files.
pub fn places(found: &Counterexample, places: &Places) -> Option<String> {
    let place = |event: &u64| {
        let FilePosition { file, line, index, .. } = places.get(event)?;
        let file = file.as_ref().map_or_else(String::new, |file| format!("{file} "));
        let index = index.as_ref().map_or_else(String::new, |index| format!(" (:index {index})"));
        Some(format!("{file}line {line}{index}"))
    };
    let stands: Vec<String> = found.operations.iter().filter_map(place).collect();
    (!stands.is_empty()).then(|| format!("invoked in the history on {}", stands.join(", ")))
}

/// A key as part of a file's name.
pub fn file_name(key: &str) -> String {
    run_directory::file_name::readable(key)
}
