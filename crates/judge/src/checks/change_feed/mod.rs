//! Checks `change-feed.jsonl` against the writes of the history beside it.

mod evidence;

use crate::{
    checks::{
        check::{Check, Outcome, SoFar, announced, missing, vacuous, violation},
        claim::{Claim, Premise},
        end::NAME as END_CHECK,
        facts::Facts,
        observers,
    },
    measurements::traffic::Window,
    reading::EventReader,
    report::{Report, RunPart},
};
use ::evidence::{
    Header, MalformedRecord, Promise, Record,
    records::{
        ending::RunEnded,
        observers::{CHANGE_FEED, ObserverFinding, ObserverFindingKind, ObserverReport},
    },
};
use findings::{Finding, Kind};
use histories::{Attempt, EventRef};
use run_directory::{RunDirectory, plain_file};
use serde::{Deserialize, Serialize};
use std::{
    io::{BufReader, Read},
    path::{Path, PathBuf},
};
use transactions::change_feed::{Checked, Support, Violation};

/// The name of the finding that the feed's file is missing or damaged.
pub const UNREADABLE_FEED: &str = "unreadable feed";

/// What the subscribers of the change feed received, and its violations.
#[derive(Debug, Clone, Default, Serialize, Deserialize)]
#[serde(transparent)]
pub struct FeedReport {
    /// The counts and violations.
    pub observed: ObserverReport,
    /// The evidence for the violations. Only their explanations store it.
    #[serde(skip)]
    pub evidence: Vec<explain::FeedEvidence>,
}

impl Report for FeedReport {
    fn merge(&mut self, next: &Self, part: &RunPart) {
        // A part with a violation is kept, and has the explanation.
        let Self { observed, evidence: _ } = next;
        self.observed.merge(observed, part);
    }
}

/// The check of a history whose header announces a change feed.
pub(crate) struct FeedCheck {
    is_expected: bool,
    file: PathBuf,
    history: PathBuf,
    stores: Support,
    /// The length of the file at the last look. The history has caught up with that part.
    seen_bytes: u64,
}

impl FeedCheck {
    pub(crate) fn of(header: &Header, history: &Path) -> Self {
        let run = RunDirectory::at(history.parent().unwrap_or(history).to_owned());
        let is_expected = header.promises(Promise::CHANGE_FEED);
        let versions = header.tested_versions();
        let stores = Support::of(versions.iter().map(|it| (&*it.component, &*it.version)));
        let (file, history) = (run.change_feed(), history.to_owned());
        Self { is_expected, file, history, stores, seen_bytes: 0 }
    }

    /// Returns `None` if the growing files cannot be read just now.
    fn violations_so_far(&mut self) -> Option<Vec<Violation>> {
        let bytes = std::mem::replace(&mut self.seen_bytes, self.file.metadata().ok()?.len());
        let events = histories::jsonl::open(&self.history).ok()?.map_while(Result::ok);
        let open = || Ok(BufReader::new(plain_file::open(&self.file)?.take(bytes)));
        transactions::change_feed::violations_so_far(&self.stores, events, open).ok()
    }

    fn evidence(&self, violation: &Violation) -> Option<explain::FeedEvidence> {
        let events = histories::jsonl::open(&self.history).ok()?.map_while(Result::ok);
        let feed = BufReader::new(plain_file::open(&self.file).ok()?);
        Some(evidence::collect(violation, events, feed))
    }

    fn checked(&self) -> Result<Checked, String> {
        if !self.history.is_file() {
            return Err(
                "its history cannot be read twice: pass the run directory, not a pipe".into()
            );
        }
        // The history is read again, beside the feed. Its first reading has reported any bad line.
        let events = histories::jsonl::open(&self.history).map_err(|error| error.to_string())?;
        transactions::change_feed::check_on(&self.stores, events.map_while(Result::ok), || {
            plain_file::open(&self.file).map(BufReader::new)
        })
    }
}

impl EventReader for FeedCheck {
    fn reads_operations(&self) -> bool {
        false
    }

    fn observe(&mut self, _: EventRef<'_>, _: &[Attempt]) -> Result<(), MalformedRecord> {
        Ok(())
    }
}

impl Check for FeedCheck {
    type Report = Option<FeedReport>;

    fn name(&self) -> &'static str {
        CHANGE_FEED
    }

    fn obliged(&self, header: &Header) -> Option<&'static str> {
        announced(header, Promise::CHANGE_FEED, "a change feed that covers every written key")
    }

    fn so_far(&mut self) -> Option<SoFar<Self>> {
        let all = self.is_expected.then(|| self.violations_so_far())?.into_iter().flatten();
        Some(SoFar::Findings(all.map(|it| violation(it.name, it.sentence)).collect()))
    }

    fn finish(self, facts: &Facts<'_>) -> Outcome<Self::Report> {
        if !self.is_expected {
            return Outcome::default();
        }
        let mut evidence = Vec::new();
        let (mut report, gap) = match self.checked() {
            Ok(checked) => {
                evidence = checked.violations.iter().filter_map(|it| self.evidence(it)).collect();
                reported(checked, may_be_cut(facts))
            }
            Err(why) => {
                let sentence = format!("change-feed.jsonl was not checked: {why}");
                let gap = Finding::new(Kind::MissingEvidence, UNREADABLE_FEED, sentence);
                (ObserverReport::default(), Some(gap))
            }
        };
        report.vacuous = gap.as_ref().map(|it| it.sentence.clone());
        // A feed stalls from its time until the end of the run.
        let end_ns = facts.workload.ended_ns.unwrap_or_default();
        let mut outcome = observers::outcome(&report, u64::MAX, |at_ns| match at_ns {
            Some(begin_ns) => Premise::Watched(Window { begin_ns, end_ns }),
            None => Premise::waited(Premise::WAIT_NS_MAX, end_ns),
        });
        outcome.claims.extend(gap.map(|it| Claim::new(it, [Premise::Healthy])));
        outcome.with_report(Some(FeedReport { observed: report, evidence }))
    }
}

/// Returns true if the history may lack its last writes. One that does not record its end shows
/// that by its missing final reads.
fn may_be_cut(facts: &Facts<'_>) -> bool {
    if facts.header.promises(RunEnded::PROMISE) {
        facts.findings.iter().any(|it| it.check == END_CHECK)
    } else {
        facts.findings.iter().any(|it| matches!(it.kind, Kind::Vacuous | Kind::MissingEvidence))
    }
}

/// Returns the report of a feed, and the reason why it does not show enough.
fn reported(checked: Checked, may_be_cut: bool) -> (ObserverReport, Option<Finding>) {
    let Checked { mut violations, counts, mut incomplete, .. } = checked;
    for it in violations.extract_if(.., |it| may_be_cut && it.needs_whole_history()) {
        incomplete = Some(format!("the history may be cut off: {}", it.sentence));
    }
    let is_empty = !counts.contains_key("versions");
    let nothing = is_empty.then(|| vacuous("the change feed delivered nothing"));
    let finding = |it: Violation| {
        let kind =
            if it.is_stall { ObserverFindingKind::Stall } else { ObserverFindingKind::Violation };
        let at_ns = it.begin_ns();
        let cause = it.cause.as_ref().map(|cause| cause.bug.to_owned());
        let evidence = it.cause.into_iter().map(|cause| cause.evidence).collect();
        ObserverFinding {
            at_ns,
            cause,
            ..ObserverFinding::new(kind, it.name, it.sentence, evidence)
        }
    };
    let report = ObserverReport {
        counts: counts.into_iter().map(|(name, n)| (name.to_owned(), n)).collect(),
        findings: violations.into_iter().map(finding).collect(),
        ..ObserverReport::default()
    };
    (report, incomplete.map(missing).or(nothing))
}

#[cfg(test)]
mod tests {
    use crate::{Judging, check_history};
    use checker::Validity;
    use std::path::Path;

    fn recorded() -> [String; 2] {
        let folder = Path::new(env!("CARGO_MANIFEST_DIR")).join("../transactions/recorded");
        ["history.jsonl", "change-feed.jsonl"]
            .map(|name| std::fs::read_to_string(folder.join(name)).expect("a recording"))
    }

    fn validity(history: &str, feed: &str) -> Validity {
        let run = tempfile::tempdir().expect("a directory");
        std::fs::write(run.path().join("history.jsonl"), history).expect("written");
        std::fs::write(run.path().join("change-feed.jsonl"), feed).expect("written");
        let history = run.path().join("history.jsonl");
        check_history(&history, &Judging::default()).expect("judged").validity
    }

    #[test]
    fn the_versions_in_the_header_select_the_guarantees() {
        let [history, feed] = recorded();
        let falls = [
            r#"{"initialized":1}"#,
            r#"{"resolved":{"id":1,"ts":2}}"#,
            r#"{"resolved":{"id":1,"ts":1}}"#,
        ];
        let feed = feed.replace(falls[0], &falls.join("\n"));
        assert_eq!(validity(&history, &feed), Validity::Invalid);
        assert_eq!(validity(&history.replace("9.0.0-beta.2", "8.1.2"), &feed), Validity::Valid);
    }

    #[test]
    fn a_phantom_change_is_not_blamed_on_the_feed_if_the_history_is_cut_off() {
        let [history, feed] = recorded();
        assert_eq!(validity(&history, &feed), Validity::Valid);
        let cut: String = history.split_inclusive('\n').take(70).collect();
        assert_eq!(validity(&cut, &feed), Validity::Unknown);
        let row = r#"{"kind":"committed","key":"txn-register:00000","start-ts":1,"commit-ts":999999999999999999,"value":"x"}"#;
        let invented = format!("{{\"initialized\":1}}\n{{\"row\":[1,{row}]}}");
        assert_eq!(
            validity(&history, &feed.replace("{\"initialized\":1}", &invented)),
            Validity::Invalid
        );
    }
}
