use super::*;
use crate::{
    ledger::Record,
    nightly::records::{
        bugs::tests::{Folder, failed},
        summarize,
        summary::tests::{results_of, with_text},
    },
};
use std::fs;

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
    let links = |page: &str| -> Vec<String> {
        let all = page.split("<a href=\"").skip(1).filter_map(|it| it.split('"').next());
        all.filter(|link| !link.ends_with(FILE)).map(Into::into).collect()
    };
    let earlier = format!("../{}/failing/kept.zip", name_of(&kept.folder));
    let served = page(Reader::At(Path::new("nights/3")));
    assert_eq!(links(&served), ["failing/new.html", "failing/new.zip", &earlier]);
    assert_eq!(served.matches("The archive is gone.").count(), 2);
    assert!(served.contains("replay nights/3/failing/new.zip") && !served.contains("gone.zip"));
    assert_eq!(links(&page(Reader::OfArtifact)), ["failing/new.html", "failing/new.zip"]);
}

#[test]
fn an_interrupted_night_names_the_tests_without_a_verdict() {
    let mut summary = summarize::summary(&results_of(Vec::new()).1);
    summary.pending = vec!["a".into(), "b".into()];
    let page = html(&summary, &[], Path::new("none"), Reader::OfArtifact);
    assert!(
        page.contains("2 tests had no verdict tonight") && page.contains("interrupted"),
        "{page}"
    );
}

#[test]
fn a_known_bug_is_first_seen_and_not_new() {
    let mut summary = summarize::summary(&Folder::new().night(vec![failed("a")]));
    let page = |summary: &Summary| html(summary, &[], Path::new("none"), Reader::OfArtifact);
    assert!(page(&summary).contains(">new</span> <b>"));
    summary.bugs[0].found.known = true;
    let known = page(&summary);
    assert!(known.contains(">first seen</span> <b>"), "{known}");
    assert!(!known.contains(">new</span> <b>"), "{known}");
}
