//! What f8bc7652 accepted and now has another effect is still accepted, with a warning.

use super::fixture::Fixture;
use serde_json::json;
use std::fs;

const RELEASE: &str = "f8bc7652";
const UNUSED_CORPUS: &str = "raft-corpus.json is no longer read";

#[test]
fn a_cut_drift_is_reported_with_the_way_to_keep_it() {
    let fixture = Fixture::of(RELEASE, "plans");
    let binaries = "--target binaries --tikv-server /bin/false --pd-server /bin/false";
    let draw =
        format!("plan draw {binaries} --nemesis clock-skew --clock-drift 20 --time 600 --seed 1");
    let mut plan: serde_json::Value = serde_json::from_str(&fixture.run(&draw, 0)).expect("JSON");
    // The release drew as much drift, and had no field for it.
    for (percent, is_cut) in [(json!(null), true), (json!(20), false)] {
        plan["clock-drift-percent"] = percent;
        fs::write(fixture.at("drift.json"), plan.to_string()).expect("written");
        let (code, output) = fixture.place.run("plan check drift.json");
        let advises = output.contains(r#"add "clock-drift-percent": 20"#);
        assert_eq!((code, advises), (Some(0), is_cut), "{output}");
    }
}

#[test]
fn a_search_notes_an_old_corpus() {
    let fixture = Fixture::of(RELEASE, "raft");
    let [from, to] = ["runs/latest", "runs"].map(|it| fixture.at(it).join("raft-corpus.json"));
    fs::copy(from, to).expect("copied");
    let (_, output) = fixture.place.run("fuzz --simulate --runs 1 --time-max 2 --seed 1");
    assert!(output.contains(UNUSED_CORPUS), "{output}");
}

#[test]
fn a_nightly_run_resumes_with_ignored_flags_and_an_old_corpus() {
    let fixture = Fixture::of(RELEASE, "nightly");
    let journal = "nights/latest/journal.jsonl";
    let edited = |file| {
        let text = fixture.text(file);
        let text = text.replace("--rate 50", "--rate 50 --runs-dir a --tui --config b");
        text.replace("rate-50", "rate-50-runs-dir-a-tui-config-b")
    };
    // Without its last line, it was interrupted after the last run.
    let whole = edited(journal);
    let (interrupted, _) = whole.trim_end().rsplit_once('\n').expect("several lines");
    fs::write(fixture.at(journal), format!("{interrupted}\n")).expect("written");
    fs::write(fixture.at("nightly.toml"), edited("nightly.toml")).expect("written");
    fs::remove_dir_all(fixture.at("nights/failing-plans")).expect("removed");
    fs::write(fixture.at("nights/raft-corpus.json"), "{}").expect("written");
    let (code, output) = fixture.place.run("nightly --config nightly.toml --seed 7");
    assert_eq!(code, Some(fixture.recorded_code("nightly")), "{output}");
    for warning in ["ignores --runs-dir", "ignores --tui", "ignores --config", UNUSED_CORPUS] {
        assert_eq!(output.matches(warning).count(), 1, "{warning}: {output}");
    }
}
