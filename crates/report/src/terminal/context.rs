//! What a summary needs to know besides the verdict.

use checker::Validity;
use judge::Verdict;

/// The paths of a run's files, as a person would type them, and further facts for the ending.
#[derive(Debug, Clone, Default)]
pub struct RunContext {
    /// The run directory.
    pub run: Option<String>,
    /// The history file, if it is in no run directory.
    pub history: Option<String>,
    /// The command that judges the history again where this assessment gave up.
    pub check_again: Option<String>,
    /// The report.
    pub report: Option<String>,
    /// The command that repeats the run.
    pub repeat: Option<String>,
    /// True if the user gave a plan instead of flags, so that advice names its fields.
    pub is_replay: bool,
    /// The target's own troubles, in sentences.
    pub troubles: Vec<String>,
}

/// How much a summary says.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Extent {
    /// What was tested, what held, and where the report is.
    Brief,
    /// Also the circumstances that may explain a finding.
    Explained,
    /// Also the measurements that no verdict depends on.
    Everything,
}

impl Extent {
    /// Returns a reference to `--details`, unless that is what is being printed.
    pub(crate) fn hint(self, text: &str) -> &str {
        if self == Self::Everything { "" } else { text }
    }

    /// The extent without `--details`.
    pub(crate) fn of(judged: &Verdict) -> Self {
        if judged.validity == Validity::Valid { Self::Brief } else { Self::Explained }
    }
}
