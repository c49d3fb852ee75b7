//! Checks `change-feed.jsonl` against the writes of the history beside it.

use crate::{
    Assessment,
    check::Check,
    observers::{
        CHANGE_FEED, FEED_NOT_CHECKED, ObserverFinding, ObserverFindingKind, ObserverReport,
    },
};
use change_feed::Checked;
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
            Ok(Checked { violations, counts, incomplete, .. }) => {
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
