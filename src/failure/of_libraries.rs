//! The ending of the program for each verdict and each error of the library crates.
//!
//! Every match is exhaustive, so a new cause does not compile until it has its exit code.

#![warn(clippy::wildcard_enum_match_arm)]

use super::{Exit, Failure};
use campaigns::{CampaignError, CommandEnd};
use judge::{JudgeError, RunVerdict};
use plan::PlanError;
use report::{ReportError, pages::PageError};
use run::RunError;
use run_directory::RunDirectoryError;
use targets::UnderTestError;

impl From<RunVerdict> for Exit {
    fn from(verdict: RunVerdict) -> Self {
        match verdict {
            RunVerdict::Valid => Self::Valid,
            RunVerdict::Invalid => Self::Invalid,
            RunVerdict::Unknown => Self::Unknown,
            RunVerdict::Stuck => Self::Stuck,
        }
    }
}

impl From<CommandEnd> for Exit {
    fn from(end: CommandEnd) -> Self {
        match end {
            CommandEnd::Judged(verdict) => verdict.into(),
            CommandEnd::TargetFailed => Self::TargetOrDisk,
            CommandEnd::Refused => Self::Usage,
            CommandEnd::TesterFailed => Self::Software,
        }
    }
}

impl From<RunDirectoryError> for Failure {
    fn from(error: RunDirectoryError) -> Self {
        use RunDirectoryError as E;
        let exit = match error {
            E::Json(_) => Exit::Software,
            E::OutputIsInput(_) | E::OutputIsForeign(..) => Exit::Usage,
            E::Create(..) | E::Latest(..) | E::Write(..) | E::Archive(..) => Exit::TargetOrDisk,
        };
        Self::new(exit, error)
    }
}

impl From<PlanError> for Failure {
    fn from(error: PlanError) -> Self {
        use PlanError as E;
        let exit = match error {
            E::Config(_) | E::NoProcesses(..) | E::Faults(_) | E::Scenario(_) => Exit::Usage,
            E::Malformed(..) => Exit::Malformed,
            E::Unreadable(_, ref source) => Exit::of_unread(source),
            E::Json(_) => Exit::Software,
        };
        Self::new(exit, error)
    }
}

impl From<JudgeError> for Failure {
    fn from(error: JudgeError) -> Self {
        use JudgeError as E;
        let exit = match error {
            E::Shards(_) => Exit::Usage,
            E::MalformedHistory(_)
            | E::MalformedVerdict(..)
            | E::LaterVerdict { .. }
            | E::MalformedShard(..) => Exit::Malformed,
            E::UnreadableHistory(_) | E::UnreadableVerdict(..) => Exit::NoInput,
            E::Json(_) => Exit::Software,
            E::HistoryLost(_) | E::Counterexamples(..) => Exit::TargetOrDisk,
            E::RunDirectory(source) => return source.into(),
        };
        Self::new(exit, error)
    }
}

impl From<PageError> for Failure {
    fn from(error: PageError) -> Self {
        use PageError as E;
        let exit = match error {
            E::BlockedPort(..) => Exit::Usage,
            E::Bind(..) | E::Socket(_) | E::Clock(_) => Exit::TargetOrDisk,
        };
        Self::new(exit, error)
    }
}

impl From<ReportError> for Failure {
    fn from(error: ReportError) -> Self {
        use ReportError as E;
        let exit = match error {
            E::TargetTrouble(_) => Exit::TargetOrDisk,
            E::Judge(source) => return source.into(),
            E::RunDirectory(source) => return source.into(),
        };
        Self::new(exit, error)
    }
}

impl From<RunError> for Failure {
    fn from(error: RunError) -> Self {
        use RunError as E;
        let exit = match error {
            E::SimulationOver | E::System(_) => Exit::Software,
            E::Clients(_) | E::Loading(_) | E::NoRecorder(_) | E::Recording(_) => {
                Exit::TargetOrDisk
            }
            E::Interrupted => Exit::Interrupted,
            E::Plan(source) => return source.into(),
            E::UnderTest(source) => return source.into(),
            E::RunDirectory(source) => return source.into(),
            E::Judge(source) => return source.into(),
            // The audiences are those of this program.
            E::Audience(source) => return source.downcast().map_or_else(Self::software, |it| *it),
        };
        Self::new(exit, error)
    }
}

impl From<UnderTestError> for Failure {
    fn from(error: UnderTestError) -> Self {
        use UnderTestError as E;
        let exit = match error {
            E::NoConsent
            | E::MissingPrerequisite(_)
            | E::Unsuited(_)
            | E::OtherApi(_)
            | E::HasTransactions(_)
            | E::NoStateDirectory => Exit::Usage,
            E::Certificates(_) => Exit::NoInput,
            E::Unexpected(_) | E::System(_) | E::Task(_) | E::Json(_) => Exit::Software,
            E::Process(_)
            | E::NotServing(_)
            | E::Pd(_)
            | E::Equipment(_)
            | E::Io(_)
            | E::NotUndone(_)
            | E::StateDirectory(_)
            | E::State(..)
            | E::NotNoted(..)
            | E::Clock(_) => Exit::TargetOrDisk,
            E::Plan(source) => return source.into(),
            E::RunDirectory(source) => return source.into(),
        };
        Self::new(exit, error)
    }
}

impl From<CampaignError> for Failure {
    fn from(error: CampaignError) -> Self {
        use CampaignError as E;
        let exit = match error {
            E::NotReproduced(_) => Exit::Unknown,
            E::Settings(_) | E::Unsuited(_) | E::OtherCampaign(_) => Exit::Usage,
            E::Malformed(_) => Exit::Malformed,
            E::NoShards => Exit::NoInput,
            E::Unreadable(_, ref source) | E::UnreadableSettings(_, _, ref source) => {
                Exit::of_unread(source)
            }
            E::Unexpected(_) | E::System(_) | E::Task(_) | E::Json(_) => Exit::Software,
            E::NotCarriedOut(_)
            | E::InUse(_)
            | E::File(..)
            | E::NightsFolder(..)
            | E::NightJournal(..)
            | E::Io(_) => Exit::TargetOrDisk,
            E::Interrupted(_) => Exit::Interrupted,
            E::Plan(source) => return source.into(),
            E::UnderTest(source) => return source.into(),
            E::Run(source) => return source.into(),
            E::Judge(source) => return source.into(),
            E::Report(source) => return source.into(),
            E::RunDirectory(source) => return source.into(),
            E::InParts(run, source) => return Self::from(*source).explained(&run),
        };
        Self::new(exit, error)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use cluster::process_clock::Before1970;
    use std::{io, path::PathBuf};

    #[test]
    fn a_cause_has_its_ending() {
        let (path, text, io) = (PathBuf::new, String::new, || io::Error::other("no"));
        let endings: [(Failure, Exit); _] = [
            (RunDirectoryError::Create(path(), io()).into(), Exit::TargetOrDisk),
            (PlanError::Unreadable(path(), io()).into(), Exit::NoInput),
            (PlanError::Malformed(path(), text()).into(), Exit::Malformed),
            (JudgeError::Shards(text()).into(), Exit::Usage),
            (ReportError::Judge(JudgeError::MalformedHistory(text())).into(), Exit::Malformed),
            (PageError::BlockedPort(text(), 1).into(), Exit::Usage),
            (PageError::Bind(text(), ([0; 4], 1).into(), text()).into(), Exit::TargetOrDisk),
            (PageError::Clock(Before1970).into(), Exit::TargetOrDisk),
            (CampaignError::Malformed(text()).into(), Exit::Malformed),
            (CampaignError::Settings(text()).into(), Exit::Usage),
        ];
        for (at, (failure, exit)) in endings.into_iter().enumerate() {
            assert_eq!(failure.exit, exit, "row {at}");
        }
    }

    #[test]
    fn the_failure_of_an_audience_passes_through_a_run_unchanged() {
        let failure = Failure::from(RunError::Audience(Failure::usage("no port").into()));
        assert_eq!((failure.exit, &*failure.sentence), (Exit::Usage, "no port"));
    }
}
