use super::*;
use crate::{
    ledger::{Role, Skip, Skipped},
    nightly::records::{
        bugs::tests::{Folder, failed},
        summarize,
        summary::tests::{results_of, skipped, with_text},
    },
};
use std::{collections::BTreeSet, fs};

#[test]
fn text_from_servers_and_settings_stays_text() {
    let hostile = "\"'></td></script><img src=x onerror=alert(1)>";
    let mut summary = with_text(hostile);
    summary.settings.targets = vec![hostile.into()];
    let own = PastNight {
        began: String::new(),
        ..PastNight::of_summary(summary.clone(), Path::new(hostile))
    };
    let page = html(&summary, &[own], Path::new("none"), Reader::OfFolder);
    assert!(page.contains("&lt;img src=x") && !page.contains("<img"), "{page}");
    assert!(!page.contains("<a "), "no path of it becomes a link");
}

#[test]
fn only_a_file_that_the_reader_has_gets_a_link_or_a_command() {
    let mut folder = Folder::new();
    let replayed = |name| Record { replay_flags: Some(Vec::new()), ..failed(name) };
    let [_, kept, own] = [&["old"][..], &["kept"], &["new", "gone"]]
        .map(|bugs| folder.night(bugs.iter().copied().map(replayed).collect()));
    for (night, file) in [(&kept, "kept.zip"), (&own, "new.zip"), (&own, "new.html")] {
        fs::create_dir_all(night.folder.join("failing")).expect("made");
        fs::write(night.folder.join("failing").join(file), "").expect("written");
    }
    let page = |reader| html(&summarize::summary(&own), &own.past, &own.folder, reader);
    let links = |page: &str| -> BTreeSet<String> {
        let all = page.split("<a href=\"").skip(1).filter_map(|it| it.split('"').next());
        // The grid's links to reports name no bug.
        all.filter(|link| link.contains("#bug=") || link.contains(".zip")).map(Into::into).collect()
    };
    let path = Path::new("nights/3");
    let of_tonight =
        BTreeSet::from(["failing/new.html#bug=new", "failing/new.zip"].map(String::from));
    let earlier = BTreeSet::from([format!("../{}/failing/kept.zip", name_of(&kept.folder))]);
    let served = page(Reader::Served { path, has_others: true });
    assert_eq!(links(&served), &of_tonight | &earlier);
    assert_eq!(served.matches("The archive is not here.").count(), 2);
    assert!(served.contains("replay nights/3/failing/new.zip") && !served.contains("gone.zip"));
    assert_eq!(links(&page(Reader::OfFolder)), links(&served));
    assert_eq!(links(&page(Reader::Served { path, has_others: false })), of_tonight);
    assert!(!page(Reader::Elsewhere(path)).contains("<a href"));
}

#[test]
fn every_test_without_a_verdict_is_named_and_a_card_says_that_its_plan_did_not_run() {
    let mut folder = Folder::new();
    folder.night(vec![failed("a")]);
    let mut summary = summarize::summary(&folder.night(Vec::new()));
    let page = |summary: &Summary| html(summary, &[], Path::new("none"), Reader::OfFolder);
    assert!(page(&summary).contains("no plan of it has run"));
    summary.bugs[0].plans.insert("a".into());
    summary.skipped = (0..51).map(|at| skipped(&format!("probe-{at}"), Skip::NoTime)).collect();
    let step = Role::EarlierFailure { issue: None }.into();
    summary.skipped.push(Skipped { step, ..skipped("again.a", Skip::NoTime) });
    let text = page(&summary);
    assert!(text.contains("52 tests had no verdict") && text.contains("37 more tests"), "{text}");
    assert!(summary.skipped.iter().all(|it| text.contains(&format!("<td>{}</td>", it.label))));
    assert!(text.contains("its plan did not fit in the time limit"), "{text}");
    summary.rows[1].label = "again.a".into();
    assert!(!page(&summary).contains("its plan did not"));
}

#[test]
fn an_interrupted_night_names_the_tests_without_a_verdict() {
    let mut summary = summarize::summary(&results_of(Vec::new()).1);
    summary.pending = vec!["a".into(), "b".into()];
    let page = html(&summary, &[], Path::new("none"), Reader::OfFolder);
    assert!(
        page.contains("2 tests had no verdict tonight") && page.contains("interrupted"),
        "{page}"
    );
}

#[test]
fn a_known_bug_is_first_seen_and_not_new() {
    let mut summary = summarize::summary(&Folder::new().night(vec![failed("a")]));
    let page = |summary: &Summary| html(summary, &[], Path::new("none"), Reader::OfFolder);
    assert!(page(&summary).contains(">new</span> <b>"));
    summary.bugs[0].found.known = true;
    let known = page(&summary);
    assert!(known.contains(">first seen</span> <b>"), "{known}");
    assert!(!known.contains(">new</span> <b>"), "{known}");
}
