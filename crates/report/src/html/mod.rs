//! `report.html`: a run for human readers, in one file that can be mailed.
//!
//! In: a run directory's files: `verdict.json`, the history, the samples of the cluster, the plan.
//! Out: one self-contained page beside them. It decides nothing: every number and sentence about
//! right and wrong comes from the assessment.

mod body;
mod checks;
mod cluster_panels;
mod episodes;
mod errors;
mod explorer;
mod facts;
mod failures;
mod gathered;
pub mod link;
mod panels;
mod process_stretches;
mod progress;
mod protocol;
#[cfg(test)]
mod tests;
mod thinned;
mod transactions;

use crate::{
    ReportError,
    pages::{Page, visible_data},
};
pub use body::without_links_to_files;
use evidence::records::ending::EndedEarly;
use explorer::{Excerpt, Explored, Reading};
use facts::Facts;
pub use gathered::Gathered;
use histories::{ReadError, ReadOptions, Source};
use judge::{JudgeError, Judging, Listener, Verdict, diagnosis::chances::Chances};
use plan::Plan;
use run_directory::{OutputKind, RunDirectory};
use std::{
    collections::BTreeMap,
    path::{Path, PathBuf},
};

pub use crate::terminal::failures::example;
pub use explorer::{Focus, key_name};

/// A run's verdict, or the reason why it has none.
type Judged<'a> = Result<&'a Verdict, &'a JudgeError>;

/// Writes the page of a run. A refused run gets one too, with all that could be read.
pub fn write_report(run: &RunDirectory, judged: Judged<'_>) -> Result<PathBuf, ReportError> {
    write_focused(run, judged, &Focus::default(), Gathered::default())
}

/// Like [`write_report`], with a key and a time that the page must hold, and with what the check
/// has gathered.
pub fn write_focused(
    run: &RunDirectory,
    judged: Judged<'_>,
    focus: &Focus,
    gathered: Gathered,
) -> Result<PathBuf, ReportError> {
    OutputKind::Report.write(&run.html(), html(run, judged, focus, gathered)?.as_bytes(), &[])?;
    Ok(run.html())
}

/// Returns the page of a run that has none, drawn from the files that exist. Writes nothing.
pub fn drawn(run: &RunDirectory) -> Result<String, ReportError> {
    let mut gathered = Gathered::default();
    let judged = assessed_with(run, &mut gathered);
    html(run, judged.as_ref(), &Focus::default(), gathered)
}

/// Checks a history that has no run directory, and returns its page and its verdict.
pub fn of_history(
    path: &Path,
    judging: &Judging,
    focus: &Focus,
) -> Result<(String, Verdict), ReportError> {
    let mut gathered = Gathered::default();
    let judged = judge::check_history_with(path, judging, &mut gathered)?;
    let contents = gathered.finish(Excerpt::of(&judged, focus), || judging.open(path));
    // No plan, samples or other files are found below this path.
    let run = RunDirectory::at(path.to_owned());
    Ok((page(&run, path, contents, &judged, None)?, judged))
}

pub(crate) fn open(run: &RunDirectory) -> Result<Source, ReadError> {
    histories::source::stream_found(&run.history(), ReadOptions::default())
}

/// Returns the panels of a run, as `panels.js` understands them. The throughput also has a series
/// for each kind of operation and outcome. Those are for scripts, and are marked as `detail`.
pub fn panels_of(run: &RunDirectory) -> Result<serde_json::Value, ReportError> {
    let judged = &assessed(run).unwrap_or_else(|_| Verdict::of_nothing(""));
    let facts = open(run)
        .map(|it| Facts::of(it, &mut |_, _| {}))
        .map_err(|error| judge::unreadable(&run.history(), &error))?;
    let mut data = Shown::of(run, judged, &facts).data;
    let mut all = data["panels"].as_array_mut().into_iter().flatten();
    let throughput = all.find(|it| it["id"] == "throughput");
    if let Some(series) = throughput.and_then(|it| it["series"].as_array_mut()) {
        series.extend(panels::throughput_by_operation(&facts));
    }
    Ok(visible_data(data))
}

/// Returns the run's verdict, or checks the history if there is none that can be read.
pub fn assessed(run: &RunDirectory) -> Result<Verdict, JudgeError> {
    assessed_with(run, &mut ())
}

/// Like [`assessed`], and shows the history to a listener if it has to be checked.
pub fn assessed_with(
    run: &RunDirectory,
    listener: &mut dyn Listener,
) -> Result<Verdict, JudgeError> {
    let mut assess = || judge::check_history_with(&run.history(), &Judging::default(), listener);
    let stored = match Verdict::read(run) {
        Err(later @ JudgeError::LaterVerdict { .. }) => return Err(later),
        read => text::complain(read).flatten(),
    };
    let Some(mut stored) = stored else { return assess() };
    // A verdict's file leaves out the events of transactions, and earlier releases explained nothing.
    let has_anomalies =
        stored.checked.transactions.as_ref().is_some_and(|it| !it.anomalies.is_empty());
    let is_unexplained = stored.failure().is_some() && stored.explanations.is_empty();
    if (has_anomalies || is_unexplained)
        && let Ok(again) = assess()
    {
        if is_unexplained {
            stored.explanations = again.explanations;
        } else {
            add_wrong_keys(&mut stored, &again);
        }
        stored.checked.transactions = again.checked.transactions;
        stored.evidence.transactions = again.evidence.transactions;
    }
    Ok(stored)
}

/// Earlier releases stored which transactions were wrong, but not on which of their keys.
fn add_wrong_keys(stored: &mut Verdict, again: &Verdict) {
    let found = again.explanations.iter().flat_map(|it| &it.protocol.wrong_transactions);
    let keys: BTreeMap<u64, _> = found.map(|wrong| (wrong.operation, &wrong.key)).collect();
    let wrong = stored.explanations.iter_mut().flat_map(|it| &mut it.protocol.wrong_transactions);
    for wrong in wrong.filter(|wrong| wrong.key.is_none()) {
        wrong.key = keys.get(&wrong.operation).and_then(|key| (*key).clone());
    }
}

fn html(
    run: &RunDirectory,
    judged: Judged<'_>,
    focus: &Focus,
    gathered: Gathered,
) -> Result<String, ReportError> {
    let refused = judged.err().map(ToString::to_string);
    let nothing = Verdict::of_nothing(refused.as_deref().unwrap_or_default());
    let judged = judged.unwrap_or(&nothing);
    let history = run.history();
    let open = || open(run).map_err(|error| judge::unreadable(&history, &error));
    let contents = gathered.finish(Excerpt::of(judged, focus), open);
    page(run, &history, contents, judged, refused.as_deref())
}

fn page(
    run: &RunDirectory,
    history: &Path,
    (facts, reading): (Result<Facts, JudgeError>, Reading),
    judged: &Verdict,
    refused: Option<&str>,
) -> Result<String, ReportError> {
    let facts = match facts {
        Err(error) if refused.or(judged.internal_error()).is_none() && judged.parts.is_none() => {
            return Err(error.into());
        }
        // Here the run was refused, and the page says why, or its parts had histories of their own.
        facts => facts.unwrap_or_default(),
    };
    let Shown { data, left_out } = Shown::of(run, judged, &facts);
    let explored =
        Explored::of(reading, judged, judge::diagnosis::explaining::run_of(history).as_ref());
    let title = title(run);
    let repeat =
        Plan::read(&run.plan()).and_then(|plan| plan.repeated_by(Path::new("plan.json"))).ok();
    let failed_fast = judged.workload.ended_early.is_some_and(EndedEarly::is_at_violation);
    let repeat = repeat.map(|it| if failed_fast { it + " --fail-fast" } else { it });
    let files = if history == run.path() { Vec::new() } else { files(run.path()) };
    let body = body::body(&body::PageContent {
        title: &title,
        judged,
        refused,
        facts: &facts,
        excerpt: explored.left_out.as_deref(),
        path: &run_directory::shown_path(run.path()),
        left_out: &left_out,
        repeat: repeat.as_deref(),
        files: &files,
    });
    let mut data = visible_data(data);
    data["packs"] = explored.packs.into();
    data["bugs"] = visible_data(link::bugs(judged).into());
    data["firstPack"] = u8::from(link::has_episodes(judged)).into();
    let (data, script) = (data.to_string(), &explorer::script());
    Ok(Page { title: &title, body: &body, draws: true, script, data: Some(&data) }.html())
}

/// The panels of a run.
struct Shown {
    /// The data of the panels for `panels.js`.
    data: serde_json::Value,
    /// The panels that are left out because they would be empty in this run, in words.
    left_out: Vec<String>,
}

impl Shown {
    fn of(run: &RunDirectory, judged: &Verdict, facts: &Facts) -> Self {
        let samples = cluster_panels::read(&run.samples());
        let stores = cluster_panels::stores(&samples);
        let mut drawn: Vec<serde_json::Value> = panels::faults(judged).into_iter().collect();
        drawn.extend(Chances::read(run).as_ref().map(panels::chances));
        drawn.push(panels::throughput(facts));
        drawn.push(panels::latency(facts));
        drawn.extend(panels::service(&facts.service, judged.reports.liveness.as_ref()));
        let (processes, idle) = panels::processes(facts, &stores);
        let (of_cluster, unchanged) = cluster_panels::panels(&samples);
        drawn.extend(processes);
        drawn.extend(of_cluster);
        drawn.extend(panels::key_counts(judged));
        let data = serde_json::json!({
            "panels": drawn, "bands": panels::bands(judged), "marks": panels::marks(judged),
            "start": facts.start_s(), "end": facts.end_s()
        });
        Self { data, left_out: idle.into_iter().chain(unchanged).collect() }
    }
}

/// Returns the test's name and the time of the run, from the directory's own names. A nightly run
/// keeps a test in `runs/LABEL/NAME/TIME`, and there the label says more than the name.
fn title(run: &RunDirectory) -> String {
    let path = run.path().canonicalize().unwrap_or_else(|_| run.path().to_owned());
    let name = |path: Option<&Path>| {
        path.and_then(Path::file_name).map_or_default(|name| name.to_string_lossy().into_owned())
    };
    let is_in_night = path.ancestors().nth(3).is_some_and(|runs| {
        runs.ends_with("runs") && runs.with_file_name("journal.jsonl").is_file()
    });
    let test = path.ancestors().nth(if is_in_night { 2 } else { 1 });
    format!("{} {}", name(test), name(Some(&path)))
}

/// Returns the names of the plain files beside the page, and of the logs.
fn files(directory: &Path) -> Vec<String> {
    let entries = std::fs::read_dir(directory).into_iter().flatten().flatten();
    let plain = entries.filter(|entry| entry.file_type().is_ok_and(|kind| kind.is_file()));
    let mut names: Vec<String> =
        plain.map(|entry| entry.file_name().to_string_lossy().into_owned()).collect();
    names.retain(|name| {
        name != "report.html" && Path::new(name).extension().is_none_or(|it| it != "part")
    });
    names.sort();
    let all = run_directory::run_files::of(directory).into_iter().map(|it| it.name);
    names.extend(all.filter(|name| name.starts_with("logs/")));
    names
}
