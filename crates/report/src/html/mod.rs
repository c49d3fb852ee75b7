//! `report.html`: a run for human readers, in one file that can be mailed.
//!
//! In: a run directory's files: `verdict.json`, the history, the samples of the cluster, the plan.
//! Out: one self-contained page beside them. It decides nothing: every number and sentence about
//! right and wrong comes from the assessment. Operations are thinned, evidence is not; see `panels`.

mod body;
mod checks;
mod cluster_panels;
mod episodes;
mod errors;
mod explanation;
mod facts;
mod panels;
mod process_lanes;
mod process_stretches;
mod progress;
mod scale;
mod spacetime;
mod stores_said;
mod thinned;
mod transactions;
mod violations;
mod whole_key;

use crate::ReportError;
use facts::{Facts, Selection};
use histories::{ReadError, ReadOptions, Source};
use judge::{Assessment, JudgeError, chances::Chances, ended_early::EndedEarly};
use pages::{Page, visible_data};
use plan::Plan;
use run_directory::{RunDirectory, write_whole};
use std::path::{Path, PathBuf};

/// The maximal number of keys missed by a scan that are looked up.
const KEYS_LOOKED_UP_MAX: usize = 200;

#[expect(deprecated, reason = "their released paths")]
pub use crate::compat::{judged, write};
pub use crate::failures::example;

/// A run's verdict, or the reason why it has none.
type Judged<'a> = Result<&'a Assessment, &'a JudgeError>;

/// Writes the page of a run. A refused run gets one too, with all that could be read.
pub fn write_report(run: &RunDirectory, judged: Judged<'_>) -> Result<PathBuf, ReportError> {
    write_whole(&run.html(), html(run, judged)?.as_bytes())?;
    Ok(run.html())
}

/// Returns the page of a run that has none, drawn from the files that exist. Writes nothing.
pub fn drawn(run: &RunDirectory) -> Result<String, ReportError> {
    html(run, assessed(run).as_ref())
}

/// Returns the page of a history that has no run directory.
pub fn of_history(path: &Path, source: Source, judged: &Assessment) -> Result<String, ReportError> {
    // No plan, samples or other files are found below this path.
    let run = RunDirectory::at(path.to_owned());
    page(&run, (path, Ok(source)), judged, None)
}

pub(crate) fn open(run: &RunDirectory) -> Result<Source, ReadError> {
    histories::source::stream_found(&run.history(), ReadOptions::default())
}

/// Returns the panels of a run, as `panels.js` understands them.
pub fn panels_of(run: &RunDirectory) -> Result<serde_json::Value, ReportError> {
    let judged = &assessed(run).unwrap_or_else(|_| Assessment::of_nothing(""));
    let facts = Facts::read(&run.history(), Selection::default())
        .map_err(|error| judge::unreadable(&run.history(), &error))?;
    Ok(visible_data(Shown::of(run, judged, &facts).data))
}

/// Returns the run's verdict, or judges the history if there is no verdict yet.
pub fn assessed(run: &RunDirectory) -> Result<Assessment, JudgeError> {
    let assess = || judge::assess_file(&run.history(), &judge::Judging::default());
    let Some(mut stored) = Assessment::read(run) else { return assess() };
    // A verdict's file leaves out the events of transactions, and earlier releases explained nothing.
    let has_anomalies =
        stored.checked().transactions.as_ref().is_some_and(|it| !it.anomalies.is_empty());
    let is_unexplained = stored.failure().is_some() && stored.details.explanations.is_empty();
    if (has_anomalies || is_unexplained)
        && let Ok(mut again) = assess()
    {
        if is_unexplained {
            stored.details.explanations = std::mem::take(&mut again.details.explanations);
        }
        stored.restore_transactions(again);
    }
    Ok(stored)
}

fn html(run: &RunDirectory, judged: Judged<'_>) -> Result<String, ReportError> {
    let refused = judged.err().map(ToString::to_string);
    let nothing = Assessment::of_nothing(refused.as_deref().unwrap_or_default());
    page(run, (&run.history(), open(run)), judged.unwrap_or(&nothing), refused.as_deref())
}

fn page(
    run: &RunDirectory,
    (history, source): (&Path, Result<Source, ReadError>),
    judged: &Assessment,
    refused: Option<&str>,
) -> Result<String, ReportError> {
    let causes = violations::causes(judged);
    let facts = match source.map(|it| Facts::of(it, selection(judged, &causes))) {
        Err(error) if refused.is_none() && judged.parts().is_none() => {
            return Err(judge::unreadable(history, &error).into());
        }
        // Here the run was refused, and the page says why, or its parts had histories of their own.
        facts => facts.unwrap_or_default(),
    };
    let Shown { mut data, left_out } = Shown::of(run, judged, &facts);
    data["keys"] = violations::whole_keys(&causes, &facts).into();
    let errors = errors::by_kind(history);
    let title = title(run);
    let repeat = Plan::read(&run.plan()).ok().and_then(|plan| {
        let has_episodes = (plan.kind().lists_episodes)(&plan);
        if has_episodes { plan.repeated_by(Path::new("plan.json")) } else { plan.command_line() }
            .ok()
    });
    let failed_fast = judged.ended_early().is_some_and(EndedEarly::is_at_violation);
    let repeat = repeat.map(|it| if failed_fast { it + " --fail-fast" } else { it });
    let files = if history == run.path() { Vec::new() } else { files(run.path()) };
    let body = body::body(&body::PageContent {
        title: &title,
        judged,
        refused,
        facts: &facts,
        causes: &causes,
        left_out: &left_out,
        errors: &errors,
        repeat: repeat.as_deref(),
        files: &files,
    });
    let data = visible_data(data).to_string();
    let script = include_str!("report.js");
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
    fn of(run: &RunDirectory, judged: &Assessment, facts: &Facts) -> Self {
        let samples = cluster_panels::read(&run.samples());
        let stores = cluster_panels::stores(&samples);
        let mut drawn: Vec<serde_json::Value> = panels::faults(judged).into_iter().collect();
        drawn.extend(Chances::read(run).as_ref().map(panels::chances));
        drawn.push(panels::throughput(facts));
        drawn.push(panels::latency(facts));
        drawn.extend(panels::service(&facts.service, judged.details.liveness.as_ref()));
        let (processes, idle) = panels::processes(facts, &stores);
        let (of_cluster, unchanged) = cluster_panels::panels(&samples);
        drawn.extend(processes);
        drawn.extend(of_cluster);
        drawn.extend(panels::key_counts(judged));
        let data = serde_json::json!({
            "panels": drawn, "bands": panels::bands(judged), "marks": panels::marks(judged, facts),
            "start": facts.start_s(), "end": facts.end_s()
        });
        Self { data, left_out: idle.into_iter().chain(unchanged).collect() }
    }
}

/// Returns the parts of the history that the page shows in full: the operations that are drawn, the
/// keys that a scan missed, and the whole keys of the pictures.
fn selection(judged: &Assessment, causes: &[violations::ViolationCause<'_>]) -> Selection {
    let checked = judged.checked();
    let shown = checked.keys.iter().filter_map(|key| key.counterexample.as_ref());
    let shown = shown.flat_map(|found| found.operations.iter().copied());
    let findings = checked.findings.iter().flat_map(|finding| finding.operations.iter().copied());
    let keys = checked.key_counts.iter();
    let keys = keys.flat_map(|count| count.missing.iter().chain(&count.unexpected));
    Selection {
        operations: shown.chain(findings).collect(),
        keys: keys.take(KEYS_LOOKED_UP_MAX).map(|key| key.0.clone()).collect(),
        whole: causes.iter().map(|cause| (cause.key().to_vec(), cause.event())).collect(),
    }
}

/// Returns the test's name and the time of the run, from the directory's own names.
fn title(run: &RunDirectory) -> String {
    let path = run.path().canonicalize().unwrap_or_else(|_| run.path().to_owned());
    let name = |path: Option<&Path>| {
        path.and_then(Path::file_name)
            .map(|name| name.to_string_lossy().into_owned())
            .unwrap_or_default()
    };
    format!("{} {}", name(path.parent()), name(Some(&path)))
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
