//! Checks `change-feed.jsonl` against the writes of the history beside it.

use crate::{
    Assessment,
    check::Check,
    observers::{
        CHANGE_FEED, FEED_NOT_CHECKED, ObserverFinding, ObserverFindingKind, ObserverReport,
    },
};
use change_feed::{Checked, Checker, Writes};
use histories::{EventRef, Header};
use run_directory::{RunDirectory, plain_file};
use std::{
    io::BufReader,
    path::{Path, PathBuf},
};

/// The check of a history whose header announces a change feed.
pub(crate) struct FeedCheck {
    file: PathBuf,
    writes: Writes,
}

impl FeedCheck {
    pub(crate) fn of(header: &Header, history: &Path) -> Option<Self> {
        let file = RunDirectory::at(history.parent()?.to_owned()).change_feed();
        header.fields.contains_key(CHANGE_FEED).then(|| Self { file, writes: Writes::default() })
    }

    fn checked(self) -> Result<Checked, String> {
        let file = plain_file::open(&self.file).map_err(|error| error.to_string())?;
        let mut checker = Checker::new(self.writes);
        change_feed::read(BufReader::new(file), |record| checker.observe(record))?;
        Ok(checker.finish())
    }
}

impl Check for FeedCheck {
    fn observe(&mut self, event: EventRef<'_>) -> Result<(), String> {
        self.writes.observe(event.to_event());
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
