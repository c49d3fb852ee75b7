//! The findings of interleavings in the summary: each as a numbered sequence of requests.

use crate::terminal::{
    context::RunContext,
    figures::counted,
    frame::{EndingRow, MARK},
};
use episodes::{FindingReport, SequenceRow, Severity};
use findings::{Kind, RunVerdict, Standing, bugs, known_names, standing};
use judge::checks::search_report::Interleavings;
use plan::Plan;
use text::{
    shell::shell_word,
    words::{count, wrapped},
};

/// The most findings that are shown with their sequence, and the most rows of one.
const SEQUENCES_MAX: usize = 3;
const ROWS_MAX: usize = 40;

/// The reason behind the verdict, if the episodes give it.
pub(crate) fn headline(it: &Interleavings, judged: &judge::Verdict) -> Option<String> {
    let episodes = counted(it.totals.episodes, "episode");
    let of_episodes: Vec<_> = judged.of_kind(Kind::Episode).collect();
    if !of_episodes.iter().any(|it| it.severity.is_failure()) {
        let is_valid = judged.result() == RunVerdict::Valid;
        // The usual summary describes operations, and some episodes record none.
        if judged.operation_count() == 0 && judged.result() == RunVerdict::Unknown {
            return Some(format!(
                "no guarantee was violated in {episodes}, but the test is incomplete"
            ));
        }
        return is_valid.then(|| format!("no guarantee was violated in {episodes}"));
    }
    let new = bugs(&judged.findings).filter(|it| it.is_new_failure()).count() as u64;
    let known = counted(known_names(&judged.findings).len() as u64, "known bug");
    Some(match (&of_episodes[..], new, standing(&judged.findings)) {
        ([only], _, Standing::Known) => format!("{}, a known bug", only.name),
        ([only], _, _) if only.is_new_failure() => only.name.clone(),
        (_, 0, Standing::Known) => format!("{known} in {episodes}, and nothing new"),
        (_, 0, _) => format!("{known} in {episodes}, but the search is incomplete"),
        _ => format!("{} and {known} in {episodes}", counted(new, "new finding")),
    })
}

/// The rows of all findings. Known bugs take one row each, unless there is only one finding.
/// Without room for a sequence, all do.
pub(crate) fn findings(it: &Interleavings, around: &RunContext, room: usize) -> Vec<EndingRow> {
    let mut rows = Vec::new();
    for (index, finding) in it.findings.iter().enumerate() {
        let is_new = finding.known.is_none() && finding.severity != Severity::Leak;
        let label = match finding.known {
            _ if is_new => "finding",
            Some(_) => "known",
            None => "note",
        };
        let name = finding.known.as_ref().map_or_default(|name| format!("{name}: "));
        let FindingReport { number, symptom, episodes, .. } = finding;
        let title = format!(
            "{number}. {name}{symptom} ({}), in {}",
            finding.severity_name(),
            counted(*episodes, "episode")
        );
        rows.push(EndingRow::prose(label, title));
        if it.findings.len() == 1 {
            rows.extend(finding.known.iter().flat_map(|name| crate::terminal::known::advice(name)));
        }
        if room > 0 && (is_new && index < SEQUENCES_MAX || it.findings.len() == 1) {
            rows.extend(details(finding, room));
        }
    }
    if let (Some(run), Some(first)) = (&around.run, it.findings.first()) {
        let file = format!("{}/episode-{}.json", run.trim_end_matches('/'), first.number);
        // A plan's programs are suggested only where the run's own command is.
        let plan = around.repeat.as_ref().and_then(|_| Plan::read(file.as_ref()).ok());
        let words = plan.map_or_else(|| shell_word(&file), |it| it.named_again(file.as_ref()));
        rows.push(EndingRow::command("replay", format!("jepsen-tikv replay {words}")));
        if it.findings.iter().any(|finding| finding.number != first.number) {
            let others = "Each finding has a file with its number, whose replay lists its steps.";
            rows.push(EndingRow::prose("", others));
        }
    }
    rows
}

/// What happened, the sequence, and the records.
pub(crate) fn details(finding: &FindingReport, room: usize) -> Vec<EndingRow> {
    let mut rows = vec![
        EndingRow::prose("what", &finding.sentence),
        EndingRow::prose("violates", &finding.guarantee),
    ];
    rows.extend(finding.blame().map(|blame| EndingRow::prose("who", blame)));
    rows.extend(finding.cause.iter().map(|cause| EndingRow::prose("cause", cause)));
    rows.push(match &finding.setup {
        Some(setup) => EndingRow::prose("setup", setup),
        None => EndingRow::prose("keys", regions(finding)),
    });
    let width = finding.sequence.iter().map(|row| row.client.len()).max().unwrap_or_default();
    let mut last = 0;
    let is_shown = |it: &(usize, &SequenceRow)| it.0 <= ROWS_MAX || it.1.is_marked;
    for (number, row) in (1..).zip(&finding.sequence).filter(is_shown) {
        rows.extend((number > last + 1).then(|| EndingRow::drawn("…")));
        last = number;
        let head = format!(
            "{number:>2} {:<width$} {} ",
            row.client,
            if row.is_marked { MARK } else { ' ' }
        );
        let indent = head.chars().count();
        let heads = std::iter::once(head).chain(std::iter::repeat(" ".repeat(indent + 2)));
        let lines = wrapped(&row.text(), room.saturating_sub(indent + 2));
        rows.extend(heads.zip(lines).map(|(head, line)| EndingRow::drawn(head + &line)));
    }
    if finding.sequence.len() > ROWS_MAX {
        let all = count(finding.sequence.len() as u64);
        let text = format!("report.html has all {all} steps; jepsen-tikv shrink makes them fewer");
        rows.push(EndingRow::prose("", text));
    }
    let labels = std::iter::once("mvcc").chain(std::iter::repeat(""));
    let records = labels.zip(&finding.records);
    rows.extend(
        records.map(|(label, (key, records))| EndingRow::prose(label, format!("{key}: {records}"))),
    );
    rows
}

/// Which keys share a region.
pub(crate) fn regions(finding: &FindingReport) -> String {
    let mut groups = std::collections::BTreeMap::<u8, Vec<&str>>::new();
    finding.regions.iter().for_each(|(key, region)| groups.entry(*region).or_default().push(key));
    let groups: Vec<String> = groups.values().map(|keys| keys.join(", ")).collect();
    match &groups[..] {
        [only] => format!("{only} in one region"),
        _ => format!("{} regions: {}", groups.len(), groups.join(" | ")),
    }
}

/// What the episodes did, and what they could not.
pub(crate) fn totals(it: &Interleavings) -> Vec<EndingRow> {
    let totals = &it.totals;
    let mut text = format!(
        "{} with {}",
        counted(totals.episodes, "episode"),
        counted(totals.requests, "request")
    );
    if totals.situations > 0 {
        let per_minute = count(totals.episodes * 60_000 / totals.elapsed_ms.max(1));
        text = format!(
            "{text}, {per_minute} a minute; {} reached",
            counted(totals.situations, "situation")
        );
    }
    if let Some(why) = totals.abandoned_because.as_ref().filter(|_| totals.abandoned > 0) {
        text = format!("{text}; {} more abandoned: {why}", count(totals.abandoned));
    }
    let mut rows = vec![EndingRow::prose("episodes", text)];
    let events: Vec<String> =
        totals.events.iter().map(|(name, times)| format!("{name} {}", count(*times))).collect();
    rows.extend((!events.is_empty()).then(|| EndingRow::prose("events", events.join(", "))));
    rows.extend(
        (!totals.untested.is_empty())
            .then(|| EndingRow::prose("untested", totals.untested.join(", "))),
    );
    rows
}

#[cfg(test)]
mod tests {
    use findings::{Finding, Kind, Severity};

    #[test]
    fn a_long_sequence_is_cut_but_keeps_its_marked_step() {
        let step = |is_marked| {
            let step = serde_json::json!({ "changes": [{ "item": "pd.a", "value": 2 }] });
            let changed = if is_marked { 3 } else { 2 };
            serde_json::json!({
                "step": step, "replies": [{ "status": 200 }],
                "read": ["pd"], "changed": { "pd.a": changed }
            })
        };
        let entries: Vec<_> = (1..=50).map(|number| step(number == 50)).collect();
        let trace = serde_json::json!({ "first": {}, "entries": entries });
        let trace: episodes::admin::Trace = serde_json::from_value(trace).expect("a trace");
        let reports = trace.reports().expect("well formed").1;
        let lines = crate::finding_lines(&reports[0], crate::Form { width: 100, colour: false });
        let has = |text| lines.iter().any(|it| it.contains(text));
        assert!(
            has("40 C1") && !has("41 C1") && has("50 C1 ✗") && has("all 50 steps"),
            "{lines:?}"
        );
    }

    #[test]
    fn a_note_is_not_counted_as_a_new_finding() {
        let mut judged = judge::Verdict::of_nothing("");
        judged.reports.interleavings.get_or_insert_default();
        let finding = |name| Finding::new(Kind::Episode, name, "");
        let (mut known, mut note) = (finding("lost change"), finding("lost concurrent change"));
        (known.known, note.severity) = (Some("pd-drops-evictions".into()), Severity::Leak);
        judged.findings = vec![known, note];
        assert_eq!(crate::headline_of(&judged), "1 known bug in 0 episodes, and nothing new");
        judged.findings.push(finding("ignored change"));
        assert_eq!(crate::headline_of(&judged), "1 new finding and 1 known bug in 0 episodes");
    }
}
