//! The made-up TiKV of `model_tests` on whole folders, with real journals and summaries. Between its
//! nights an older cache is unpacked, the folder is turned into that of a release without records,
//! and `disk-limit` removes what it may.

use super::{
    model_tests::{World, folder, header, truth_of},
    *,
};
use crate::{
    ExitCodes,
    attempts::sought,
    nightly::{
        clean_up, load,
        records::{
            folders::{self, name_of},
            nights::{Nights, all_in, stored::Stored},
            results::Results,
            summarize,
        },
    },
    shrink::SoughtWithClue,
};
use plan::{Plan, config::Config};
use rand::RngExt;
use serde_json::{Value, json};
use std::{
    collections::BTreeSet,
    fs,
    path::{Path, PathBuf},
};

const NIGHTS: u32 = 16;

fn records(root: &Path, world: &World) -> Stored {
    let mut stored = load::stored(root).expect("readable");
    stored.store.bugs.keep_declared(&world.known_issues());
    stored
}

/// Runs a night, and returns its results before they are cleaned up.
fn night(root: &Path, world: &mut World, number: u32) -> Results {
    // The name of a night has milliseconds.
    std::thread::sleep(std::time::Duration::from_millis(2));
    let stored = records(root, world);
    let before = stored.store.bugs.clone();
    let mut header = header(number, 1);
    header.settings.known_issues = world.known_issues();
    let (path, mut journal) =
        Nights::open(root).expect("open").begin(header.clone()).expect("begun");
    let made_up = world.night(before.clone(), (&header, &name_of(&path)), false);
    let archive = |label: &str| {
        fs::write(folders::archive(&path, label).expect("a path"), label).expect("written");
        format!("failing/{label}.zip")
    };
    for mut row in made_up.rows {
        row.archive = Some(archive(&row.label));
        journal.ended(row).expect("noted");
    }
    for mut result in made_up.triaged {
        if let Some((stored, report)) = result.plan.as_mut().zip(result.reproducer.as_mut()) {
            let seed = stored.plan["config"]["seed"].as_u64().expect("a seed");
            stored.plan = json!(Plan::draw(Config { seed, ..Config::default() }).expect("a plan"));
            report.archive = archive(&result.label);
        }
        journal.note_triaged(result).expect("noted");
    }
    journal.is_over().expect("noted");
    let mut results = Results::new(path.clone(), journal, stored, ExitCodes::EXAMPLE);
    results.count_bugs().expect("saved");
    fs::write(path.join("summary.json"), json!(summarize::summary(&results)).to_string())
        .expect("written");
    world.check(&before, &results.store.bugs, &name_of(&path));
    results
}

/// Returns the existing archives of the bugs that are not fixed.
fn archives(root: &Path, bugs: &Bugs) -> BTreeSet<PathBuf> {
    let mut all = BTreeSet::new();
    for bug in bugs.0.values().filter(|bug| bug.fixed().is_none()) {
        all.extend(bug.shown.evidence.iter().map(|own| root.join(&own.night).join(&own.archive)));
        for triage in bug.reproducer.iter().flat_map(|own| &own.triage) {
            let reports = triage.result.reproducer.iter();
            all.extend(reports.map(|report| root.join(&triage.night).join(&report.archive)));
        }
    }
    all.into_iter().filter(|archive| archive.is_file()).collect()
}

/// Returns the saved plans and the records, as a cache has them.
fn cache(root: &Path) -> Vec<(PathBuf, Vec<u8>)> {
    let folders = ["failing-plans", "failing-plans/bugs"].map(|name| fs::read_dir(root.join(name)));
    let paths = folders.into_iter().flatten().flatten().flatten().map(|entry| entry.path());
    paths.filter_map(|path| Some((path.clone(), fs::read(path).ok()?))).collect()
}

/// Rewrites a folder as the release before records had it, unless that could not hold its bugs. That
/// release dropped a bug from its list once a run had shown it together with another.
fn to_old_release(root: &Path, bugs: &Bugs, night: &str) -> bool {
    let fits = |bug: &Bug| !bug.shown.found.known && bug.key == stem(&bug.shown.found.identity);
    if bugs.0.is_empty() || !bugs.0.values().all(fits) {
        return false;
    }
    fs::remove_dir_all(root.join("failing-plans/bugs")).expect("removed");
    for bug in bugs.0.values() {
        let Some(Reproducer { plan: Some(stored), runs, .. }) = &bug.reproducer else { continue };
        let folder = root.join("failing-plans/triage").join(&bug.key);
        fs::create_dir_all(&folder).expect("created");
        let wanted = SoughtWithClue { sought: sought::tests::any(), clue: None };
        let case = json!({"wanted": wanted, "saved": [bug.key], "has-reproducer": true, "runs": runs,
            "is-searched": true, "is-finished": true});
        for (name, contents) in [
            ("case.json", &case),
            ("plan.json", &stored.plan),
            ("smallest-plan.json", &stored.plan),
        ] {
            fs::write(folder.join(name), contents.to_string()).expect("written");
        }
    }
    let dropped = bugs.0.values().rfind(|bug| bug.is_open() && bug.first.night != night);
    for path in all_in(root) {
        let file = path.join("summary.json");
        let mut summary: Value = fs::read_to_string(&file).expect("read").parse().expect("JSON");
        summary["test-history"].take();
        let listed = summary["bugs"].as_array_mut().expect("bugs");
        if name_of(&path) == night && listed.len() > 1 {
            listed.retain(|view| dropped.is_none_or(|bug| view["key"] != *bug.key));
        }
        for view in listed {
            view["plans"] = json!([]);
        }
        fs::write(file, summary.to_string()).expect("written");
    }
    true
}

/// Asserts that the next job finds each bug with its key, state, reproducer and last archive.
#[track_caller]
fn assert_kept(root: &Path, world: &World, before: &Bugs) {
    let mut store = records(root, world).store;
    store.save().expect("saved");
    let facts = |bugs: &Bugs| -> Vec<_> {
        let of_bug = |bug: &Bug| {
            let evidence = bug.shown.evidence.clone().filter(|_| bug.fixed().is_none());
            (bug.key.clone(), bug.fixed().cloned(), truth_of(bug), evidence)
        };
        bugs.0.values().map(of_bug).collect()
    };
    assert_eq!(facts(&store.bugs), facts(before));
    for bug in store.bugs.0.values().filter(|bug| bug.plan().is_some()) {
        let saved = Plan::read(&root.join(format!("failing-plans/{}.plan.json", bug.key)));
        assert_eq!(Some(saved.expect("a saved plan").config.seed as usize), truth_of(bug));
    }
    let again = records(root, world).store;
    assert!(again.notes.is_empty(), "it catches up once: {:?}", again.notes);
    assert_eq!(facts(&again.bugs), facts(before));
}

#[test]
fn no_cache_migration_or_disk_limit_loses_what_a_record_has() {
    let (mut restored, mut migrated, mut kept_archives) = (0, 0, 0);
    for seed in 0..12 {
        let mut world = World::new(seed);
        let folder = folder();
        let root = folder.path();
        let mut older = Vec::new();
        for number in 0..NIGHTS {
            world.pass_a_day();
            let mut results = night(root, &mut world, number);
            let bugs = results.store.bugs.clone();
            match world.random.random_range(0..10) {
                0..3 => older = cache(root),
                3..6 if !older.is_empty() => {
                    for (path, contents) in &older {
                        fs::write(path, contents).expect("written");
                    }
                    restored += 1;
                    assert_kept(root, &world, &bugs);
                }
                6 if to_old_release(root, &bugs, &name_of(&results.folder)) => {
                    older.clear();
                    migrated += 1;
                    assert_kept(root, &world, &bugs);
                }
                _ => {
                    let before = archives(root, &bugs);
                    clean_up::after(&mut results, Some(1));
                    assert_eq!(archives(root, &bugs), before);
                    kept_archives += before.len();
                }
            }
        }
    }
    assert!(restored > 10 && migrated > 2 && kept_archives > 50, "{restored} {migrated}");
}
