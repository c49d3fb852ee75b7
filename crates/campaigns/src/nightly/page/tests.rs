use super::*;
use crate::nightly::{
    bugs::{self, tests::night},
    summary::tests::{summary, with_text},
};
use std::fs;

#[test]
fn text_from_servers_and_settings_stays_text() {
    let hostile = "\"'></td></script><img src=x onerror=alert(1)>";
    let mut summary = with_text(hostile);
    summary.settings.targets = vec![hostile.into()];
    let own = summary.as_past(Path::new(hostile));
    let page = html(&summary, &[&own, &own], Path::new("none"));
    assert!(page.contains("&lt;img src=x") && !page.contains("<img"), "{page}");
    assert!(!page.contains("<a "), "no path of it becomes a link");
}

#[test]
fn only_a_file_that_exists_has_a_link() {
    let folder = tempfile::tempdir().expect("a directory");
    let nights =
        [night(1, &["old"], vec![]), night(2, &["kept"], vec![]), night(3, &["new"], vec![])];
    for file in
        ["night-0002/failing/kept.zip", "night-0003/failing/new.zip", "night-0003/failing/new.html"]
    {
        let path = folder.path().join(file);
        fs::create_dir_all(path.parent().expect("a folder")).expect("made");
        fs::write(path, "").expect("written");
    }
    let mut summary = summary(nights[2].rows.clone());
    (summary.bugs, summary.name) = (bugs::of(&nights), nights[2].name.clone());
    let page = html(&summary, &nights.each_ref(), &folder.path().join("night-0003"));
    let links = page.split("<a href=\"").skip(1).filter_map(|it| it.split('"').next());
    let expected = ["failing/new.html", "failing/new.zip", "../night-0002/failing/kept.zip"];
    assert_eq!(links.collect::<Vec<_>>(), expected);
    assert_eq!(page.matches("The archive is gone.").count(), 1);
}
