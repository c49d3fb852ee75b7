//! A stored verdict is read whole, or the error says why not.

use super::*;
use crate::{RunVerdict, checks::tests::samples};
use checker::Validity;
use serde_json::json;

fn read(stored: &Value) -> Result<Verdict, JudgeError> {
    parse(Path::new("verdict.json"), Cursor::new(stored.to_string()))
}

#[test]
fn every_field_survives_the_file() {
    for verdict in samples::failing().map(|run| run.assess()) {
        let stored = json!(verdict);
        assert_eq!((&stored["version"], stored.get("experiment")), (&json!(1), None));
        assert_eq!(json!(read(&stored).expect("a verdict")), stored);
    }
}

#[test]
fn the_findings_of_a_file_win_against_its_validity() {
    for verdict in samples::failing().map(|run| run.assess()) {
        let mut stored = json!(verdict);
        stored["validity"] = json!("valid");
        stored["reasons"] = json!([]);
        let corrected = read(&stored).expect("a verdict");
        assert_eq!(corrected.validity, Validity::Invalid);
        assert_eq!((corrected.findings, corrected.reasons), (verdict.findings, verdict.reasons));
        stored["validity"] = json!("invalid");
        stored["findings"] = json!([]);
        assert_eq!(read(&stored).expect("a verdict").result(), RunVerdict::Valid);
    }
}

#[test]
fn a_part_that_cannot_be_read_is_named_with_a_version_and_without() {
    for is_versioned in [true, false] {
        let mut stored = json!(Verdict::of_nothing("a reason"));
        stored["audit"] = json!({ "warnings": [7] });
        if !is_versioned {
            stored.as_object_mut().expect("fields").remove("version");
        }
        let error = read(&stored).expect_err("malformed").to_string();
        assert!(error.starts_with("cannot read verdict.json: audit.warnings[0]: "), "{error}");
    }
    let mut stored = json!(Verdict::of_nothing("a reason"));
    stored.as_object_mut().expect("fields").remove("findings");
    let error = read(&stored).expect_err("malformed").to_string();
    assert!(error.contains("missing field `findings`"), "{error}");
}

#[test]
fn a_later_version_is_rejected_whatever_else_it_has() {
    let mut similar = json!(Verdict::of_nothing("a reason"));
    similar["version"] = json!(2);
    for stored in [similar, json!({ "findings": 7, "version": 2 })] {
        assert!(matches!(read(&stored), Err(JudgeError::LaterVerdict { version: 2, .. })));
    }
}

#[test]
fn a_run_without_the_file_has_no_verdict() {
    let folder = tempfile::tempdir().expect("a directory");
    let run = RunDirectory::at(folder.path().to_owned());
    assert!(Verdict::read(&run).expect("no error").is_none());
    std::fs::write(run.verdict(), "{").expect("written");
    assert!(matches!(Verdict::read(&run), Err(JudgeError::MalformedVerdict(..))));
}

#[test]
fn the_reports_are_fields_of_one_object_that_ends_with_checked() {
    for verdict in samples::failing().map(|run| run.assess()) {
        let Value::Object(fields) = json!(verdict) else { panic!("an object") };
        assert!(["target", "faults", "key-counts"].iter().all(|key| fields.contains_key(*key)));
        assert_eq!(fields.keys().next_back().map(String::as_str), Some("checked"));
    }
}

#[test]
fn an_unknown_field_is_skipped_and_a_repeated_one_rejected() {
    let stored = json!(Verdict::of_nothing("a reason")).to_string();
    let with = |field: &str| {
        let text = stored.replacen('{', &format!("{{{field},"), 1);
        parse(Path::new("verdict.json"), Cursor::new(text))
    };
    assert!(with(r#""of-a-later-release":{"faults":7}"#).is_ok());
    let error = with(r#""faults":[]"#).expect_err("malformed").to_string();
    assert!(error.contains("duplicate field `faults`"), "{error}");
}

#[test]
fn the_warnings_of_a_file_without_them_are_those_of_its_checks() {
    let mut verdict = Verdict::of_nothing("a reason");
    verdict.reports.audit.get_or_insert_default().warnings.push("repair: region 1: late".into());
    let warnings = read(&json!(verdict)).expect("a verdict").warnings;
    assert_eq!(warnings, [crate::checks::audit::Audit::warning("repair", "region 1: late")]);
}
