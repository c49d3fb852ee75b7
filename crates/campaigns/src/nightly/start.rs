//! Begins a nightly run, or resumes the last one if it was interrupted and had tonight's settings,
//! files and builds.

use super::{
    load,
    migrate::resumption,
    records::{
        failing_plans::FailingPlans,
        folders::shown,
        header::NightHeader,
        journal::NightJournal,
        nights::{Nights, stored::Stored},
        results::Results,
    },
    settings::{NightlyOptions, named_files::NamedFiles},
    steps::leftovers,
    views::outputs,
};
use crate::{
    CampaignError,
    ledger::{Builds, Program, RunOutcome},
};
use text::words::counted;

/// Returns the results so far. A new nightly run gets `header`. `tonight` returns the builds that its
/// tests would have.
pub fn begin(
    options: &NightlyOptions,
    nights: &Nights,
    mut header: NightHeader,
    mut stored: Stored,
    tonight: impl FnOnce() -> Result<Builds, CampaignError>,
) -> Result<Results, CampaignError> {
    let interrupted = match nights.interrupted() {
        Err(_) if options.fresh => None,
        read => read?,
    };
    header.files = NamedFiles::of(&options.settings)?;
    let mut note = None;
    if let Some((folder, journal)) = interrupted {
        let mut results = Results::new(folder, journal, stored, options.exit_codes);
        let why_not = match recover(&mut results, options, nights)? {
            Some(obstacle) => Some(obstacle.into()),
            None => match results.journal.header.files.change_in(&header.files) {
                Some(flag) => Some(format!("a file of {flag} has changed")),
                None => change_of_build(&results.journal, tonight)?,
            },
        };
        let Some(why_not) = why_not else {
            nights.make_latest(&results.folder)?;
            return Ok(resumed(results));
        };
        note = Some(abandoned(&results, &why_not));
        stored = load::with_issues(nights.path(), &options.settings.known_issues)?;
    }
    let seed = header.seed;
    let (folder, journal) = nights.begin(header)?;
    let shard =
        if options.shard.is_whole() { String::new() } else { format!(", shard {}", options.shard) };
    note.iter().for_each(text::note);
    text::result(format_args!("seed {seed}{shard}, nightly run {}", shown(&folder)));
    stored.notes.extend(note);
    let mut results = Results::new(folder, journal, stored, options.exit_codes);
    results.count_bugs()?;
    outputs::write(&results)?;
    Ok(results)
}

/// Records the last failures of an interrupted nightly run, and removes its clusters' data. Returns
/// why it is not resumed, whatever its files and builds.
fn recover(
    results: &mut Results,
    options: &NightlyOptions,
    nights: &Nights,
) -> Result<Option<&'static str>, CampaignError> {
    let obstacle = if options.fresh {
        Some("--fresh was passed")
    } else if nights.has_later_than(&results.folder) {
        Some("a later one has begun since")
    } else {
        reject_other_settings(options, &results.journal.header, &shown(&results.folder))?;
        results.journal.header.merged.then_some("it is a merge of shards")
    };
    results.count_bugs()?;
    let cut_short = results.journal.interrupted.clone();
    let recorded = leftovers::record_failures(results);
    text::complain(leftovers::remove_data(&results.folder, cut_short.iter()));
    if obstacle.is_some() {
        text::complain(recorded);
    } else {
        recorded?;
    }
    Ok(obstacle)
}

/// The user decides what is run, not a folder, which may be somebody else's.
fn reject_other_settings(
    options: &NightlyOptions,
    header: &NightHeader,
    folder: &str,
) -> Result<(), CampaignError> {
    let settings = resumption::comparable_settings(&options.settings, &header.settings);
    let is_same = settings == header.settings
        && options.shard == header.shard
        && options.fixed == header.fixed
        && options.seed.is_none_or(|seed| seed == header.seed);
    if !is_same {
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
    let recorded = journal.builds();
    let tonight = tonight()?;
    if let Some(obstacle) = resumption::obstacle(journal, &tonight) {
        return Ok(Some(obstacle.into()));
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
    let failing = FailingPlans::of(results.nights());
    let is_gone = |archive: &String| !results.folder.join(archive).is_file();
    for row in results.journal.rows.iter_mut().filter(|row| !row.builds.is_empty()) {
        if row.archive.take_if(|archive| is_gone(archive)).is_some()
            && let Some(plan) = row.saved.as_ref().map(|name| failing.file(name))
            && plan.is_file()
        {
            row.repeat_from(&plan);
        }
    }
    // A triage whose archive is gone runs again.
    results.journal.triaged.retain(|result| {
        result.reproducer.as_ref().is_none_or(|reproducer| !is_gone(&reproducer.archive))
    });
    results.notes.extend(resumption::note(&results.journal));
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
    let failed = results.journal.rows.iter().filter(|row| row.outcome == RunOutcome::Invalid);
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
    use super::*;
    use crate::{
        ledger::{Build, Record},
        nightly::{records::bugs::tests::passed, settings::NightSettings},
    };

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
