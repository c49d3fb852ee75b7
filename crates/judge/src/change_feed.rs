//! Checks `change-feed.jsonl` against the writes of the history beside it.

use crate::{
    Assessment,
    check::Check,
    observers::{
        CHANGE_FEED, FEED_NOT_CHECKED, ObserverFinding, ObserverFindingKind, ObserverReport,
    },
};
use change_feed::{Checked, Violation};
use histories::{EventRef, Header};
use run_directory::{RunDirectory, plain_file};
use std::{
    io::BufReader,
    path::{Path, PathBuf},
};

/// The check of a history whose header announces a change feed.
pub(crate) struct FeedCheck {
    file: PathBuf,
    history: PathBuf,
}

impl FeedCheck {
    pub(crate) fn of(header: &Header, history: &Path) -> Option<Self> {
        let file = RunDirectory::at(history.parent()?.to_owned()).change_feed();
        header.fields.contains_key(CHANGE_FEED).then(|| Self { file, history: history.to_owned() })
    }

    fn checked(self) -> Result<Checked, String> {
        if !self.history.is_file() {
            return Err(
                "its history cannot be read twice: pass the run directory, not a pipe".into()
            );
        }
        // The history is read again, beside the feed. Its first reading has reported any bad line.
        let events = histories::jsonl::open(&self.history).map_err(|error| error.to_string())?;
        change_feed::check(events.map_while(Result::ok), || {
            plain_file::open(&self.file).map(BufReader::new)
        })
    }
}

impl Check for FeedCheck {
    fn observe(&mut self, _: EventRef<'_>) -> Result<(), String> {
        Ok(())
    }

    fn finish(self: Box<Self>, Assessment { judgement, details }: &mut Assessment) {
        let mut report = ObserverReport::default();
        match self.checked() {
            Err(why) => report.vacuous = Some(format!("{FEED_NOT_CHECKED}: {why}")),
            Ok(Checked { mut violations, counts, mut incomplete, .. }) => {
                // A history that was cut off lacks its last writes, and is vacuous without its final reads.
                let is_unproven =
                    |it: &mut Violation| judgement.vacuous && it.name == "phantom change";
                for it in violations.extract_if(.., is_unproven) {
                    incomplete = Some(format!("the history may be cut off: {}", it.sentence));
                }
                let is_empty = !counts.contains_key("versions");
                report.vacuous = incomplete
                    .or_else(|| is_empty.then(|| "the change feed delivered nothing".into()));
                report.counts = counts.into_iter().map(|(name, n)| (name.to_owned(), n)).collect();
                for it in violations {
                    let kind = if it.is_stall {
                        ObserverFindingKind::Stall
                    } else {
                        ObserverFindingKind::Violation
                    };
                    report.findings.push(ObserverFinding::new(
                        kind,
                        it.name,
                        it.sentence,
                        Vec::new(),
                    ));
                }
            }
        }
        // An exit is a reason of its own, and explains an incomplete feed.
        report.vacuous.take_if(|_| !judgement.ended_by_themselves.is_empty());
        report.apply(CHANGE_FEED, judgement);
        details.change_feed = Some(report);
    }
}

#[cfg(test)]
mod tests {
    use crate::{Judging, judge};
    use checker::Validity;
    use std::path::Path;

    #[test]
    fn a_phantom_change_is_not_blamed_on_the_feed_if_the_history_is_cut_off() {
        let recorded = Path::new(env!("CARGO_MANIFEST_DIR")).join("../change-feed/recorded");
        let text = |name| std::fs::read_to_string(recorded.join(name)).expect("a recording");
        let (history, feed) = (text("history.jsonl"), text("change-feed.jsonl"));
        let validity = |history: &str, feed: &str| {
            let run = tempfile::tempdir().expect("a directory");
            std::fs::write(run.path().join("history.jsonl"), history).expect("written");
            std::fs::write(run.path().join("change-feed.jsonl"), feed).expect("written");
            judge(&run.path().join("history.jsonl"), &Judging::default()).expect("judged").validity
        };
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
