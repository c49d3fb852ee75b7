//! Begins a nightly run, or resumes the last one if it was interrupted and had tonight's settings,
//! files and builds.

use crate::{CampaignError, ledger::{Builds, Program, RunOutcome}};
use super::{records::{failing_plans::FailingPlans, journal::{NightHeader, NightJournal}, nights::{Nights, Stored}, results::Results}, settings::{NightlyOptions, named_files::NamedFiles}, shown, steps::leftovers, triage::Triaged};
use text::words::counted;

/// Returns the results so far. A new nightly run gets `header`. `tonight` returns the builds that its tests would have.
pub fn begin(
    args: &NightlyOptions,
    nights: &Nights,
    mut header: NightHeader,
    mut stored: Stored,
    tonight: impl FnOnce() -> Result<Builds, CampaignError>,
) -> Result<Results, CampaignError> {
    let stopped = match nights.interrupted() {
        Err(_) if args.fresh => None,
        read => read?,
    };
    let files = NamedFiles::of(&args.settings)?;
    let mut note = None;
    if let Some((folder, journal)) = stopped {
        let mut obstacle = if args.fresh {
            Some("--fresh was passed")
        } else {
            nights.has_later_than(&folder).then_some("a later one has begun since")
        };
        if obstacle.is_none() {
            reject_other_settings(args, &journal.header, &shown(&folder))?;
        }
        let mut results = Results::new(folder, journal, stored, args.exit_codes);
        results.count_bugs()?;
        let cut_short = results.journal.interrupted.clone();
        let recorded = leftovers::record_failures(&mut results);
        text::complain(leftovers::remove_data(&results.folder, cut_short.iter()));
        if results.journal.header.merged {
            obstacle.get_or_insert("it is a merge of shards");
        }
        let why_not = if let Some(obstacle) = obstacle {
            text::complain(recorded);
            Some(obstacle.into())
        } else {
            recorded?;
            match results.journal.header.files.change_in(&files) {
                Some(flag) => Some(format!("a file of {flag} has changed")),
                None => change_of_build(&results.journal, tonight)?,
            }
        };
        let Some(why_not) = why_not else {
            return nights.make_latest(&results.folder).map(|()| resumed(results));
        };
        note = Some(abandoned(&results, &why_not));
        stored = Stored::read(nights.path())?;
        stored.store.bugs.keep_declared(&args.settings.known_issues);
    }
    let seed = header.seed;
    header.files = files;
    let (folder, journal) = nights.begin(header)?;
    let shard =
        if args.shard.is_whole() { String::new() } else { format!(", shard {}", args.shard) };
    note.iter().for_each(text::note);
    text::result(format_args!("seed {seed}{shard}, nightly run {}", shown(&folder)));
    stored.notes.extend(note);
    let mut results = Results::new(folder, journal, stored, args.exit_codes);
    results.count_bugs()?;
    results.write().map(|_| results)
}

/// The user decides what is run, not a folder, which may be somebody else's.
fn reject_other_settings(
    args: &NightlyOptions,
    header: &NightHeader,
    folder: &str,
) -> Result<(), CampaignError> {
    let mut settings = args.settings.hidden();
    // A night of an older version goes on with its matrix.
    if header.settings.sweep.is_none() {
        settings.sweep = None;
    }
    let other =
        settings != header.settings || args.shard != header.shard || args.fixed != header.fixed;
    if other || args.seed.is_some_and(|it| it != header.seed) {
        return Err(CampaignError::OtherCampaign(format!(
            "the nightly run that started at {} in {folder} was interrupted and had different settings: \
             resume it with its original flags, or pass --fresh to start a new one",
            header.began
        )));
    }
    Ok(())
}

/// Says why the runs so far do not stand for tonight's builds, if they do not.
fn change_of_build(
    journal: &NightJournal,
    tonight: impl FnOnce() -> Result<Builds, CampaignError>,
) -> Result<Option<String>, CampaignError> {
    let (recorded, tonight) = (journal.builds(), tonight()?);
    let has_own_programs = tonight.listed().iter().any(|it| it.program != Program::Tester)
        || journal.header.settings.targets.iter().any(|it| !it.starts_with("embedded"));
    if has_own_programs && journal.has_unidentified_runs() {
        return Ok(Some("an earlier release did not record which builds it tested".into()));
    }
    if let Some(change) = recorded.change_in(&tonight) {
        return Ok(Some(format!("a build has changed: {change}")));
    }
    let mut builds = journal.rows.iter().flat_map(|row| &row.builds);
    if let Some(libraries) = builds.find(|build| build.program == Program::Libraries) {
        return Ok(Some(format!("the {} may have changed", libraries.name())));
    }
    let absent = recorded.absent_from(&tonight);
    Ok(absent.map(|name| format!("it cannot be told whether {name} is the same")))
}

fn resumed(mut results: Results) -> Results {
    // A CI cache restores the journal and the saved plans, but no archive.
    let failing = FailingPlans::of(results.folder.parent().unwrap_or(&results.folder));
    for row in results.journal.rows.iter_mut().filter(|it| !it.builds.is_empty()) {
        if row.archive.take_if(|it| !results.folder.join(it).is_file()).is_some()
            && let Some(plan) =
                row.saved.as_ref().map(|name| failing.file(name)).filter(|it| it.is_file())
        {
            row.repeat_from(&plan);
        }
    }
    // A triage whose archive is gone runs again.
    let is_gone = |it: &String| !results.folder.join(it).is_file();
    let lacks_files = |it: &Triaged| it.reproducer.as_ref().is_some_and(|it| is_gone(&it.archive));
    results.journal.triaged.retain(|it| !lacks_files(it));
    if results.journal.has_unidentified_runs() {
        results.notes.push("an earlier release of jepsen-tikv ran some of these runs".into());
    }
    let NightJournal { header, rows, interrupted, .. } = &results.journal;
    text::result(format_args!(
        "seed {}, nightly run {}: resuming after an interruption, {} done",
        header.seed,
        shown(&results.folder),
        counted(rows.len(), "step")
    ));
    for label in interrupted {
        text::note(format_args!("{label} was interrupted and will run again"));
    }
    results
}

/// Returns the sentence about an interrupted nightly run that is not resumed.
fn abandoned(results: &Results, why: &str) -> String {
    let failed = results.journal.rows.iter().filter(|it| it.outcome == RunOutcome::Invalid);
    let failures = match failed.count() {
        0 => String::new(),
        count => format!(". Its summary has {}", counted(count, "failed run")),
    };
    format!(
        "the interrupted nightly run {} is not resumed, because {why}{failures}",
        shown(&results.folder)
    )
}

#[cfg(test)]
mod tests {
    use crate::{ledger::{Build, Record}, nightly::{records::bugs::tests::passed, settings::NightSettings}};
    use super::*;

    #[test]
    fn runs_with_other_settings_or_with_a_clients_libraries_are_not_resumed() {
        let part = |program, sha256: &str| Build {
            of: "a".into(),
            program,
            sha256: sha256.into(),
            ..Build::default()
        };
        for (program, tonight, expected) in [
            (Program::Client, "1", None),
            (Program::Libraries, "1", Some("the libraries of client a may have changed")),
            (
                Program::Settings,
                "",
                Some(
                    "a build has changed: server configuration of a was first SHA-256 1, and then none",
                ),
            ),
        ] {
            let folder = tempfile::tempdir().expect("a directory");
            let header = NightHeader::now(7, NightSettings::default());
            let mut journal =
                NightJournal::create(&folder.path().join("j"), header).expect("begun");
            journal.ended(Record { builds: vec![part(program, "1")], ..passed() }).expect("noted");
            let why_not = change_of_build(&journal, || Ok(Builds::of([&part(program, tonight)])));
            assert_eq!(why_not.expect("compared").as_deref(), expected);
        }
    }
}
