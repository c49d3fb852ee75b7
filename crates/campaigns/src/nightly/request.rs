//! [`Request`]: the options of a nightly run once they have been accepted, and what follows from them
//! before any file is created.
//!
//! The *matrix* is the list of tests. The *baseline* is a build thought to be good, on which
//! *triage* (the search for a bug's reproducer) also runs each reproducer.

use super::{
    records::header::NightHeader,
    settings::{
        NightlyOptions, ParsedSettings, cells, matrix::Matrix, named_files::NamedFiles,
        targets::Targets, unused_flags,
    },
    triage::Baseline,
};
use crate::{CampaignError, agenda::Series, fuzz::Fix, ledger::Builds};
use std::collections::BTreeSet;

/// The validated options of a nightly run.
pub struct Request<'a> {
    pub options: &'a NightlyOptions,
    /// The given seed, or a random one. A resumed run uses the seed in its journal instead.
    pub seed: u64,
    pub targets: Targets,
    pub parsed: &'a ParsedSettings,
}

impl<'a> Request<'a> {
    /// Rejects options that cannot be run. Returns the request and its tests.
    pub fn accept(
        options: &'a NightlyOptions,
        parsed: &'a ParsedSettings,
    ) -> Result<(Self, Matrix), CampaignError> {
        let seed = options.seed.unwrap_or_else(|| u64::from(rand::random::<u32>()));
        NamedFiles::of(&options.settings)?;
        reject_unused_baseline(options)?;
        let matrix = cells::combine(&options.settings, seed, parsed)?;
        for bug in &options.fixed {
            Fix::registered(bug)?;
        }
        warn_of_watched_rounds(&matrix);
        let targets = Targets::of(&options.settings, parsed);
        Ok((Self { options, seed, targets, parsed }, matrix))
    }

    /// Returns a stored header with this request's settings, except for `sweep`. Plans need the
    /// arguments of the user's commands, which are never stored because they may be secret.
    pub fn with_commands(&self, stored: &NightHeader) -> NightHeader {
        let mut header = stored.clone();
        header.settings = stored.settings.replaced_except_sweep(&self.options.settings);
        header
    }

    /// Returns the baseline, if one was given and parsed. An unusable one gets a warning, which is
    /// also the error.
    pub fn baseline(&self) -> Result<Option<Baseline>, String> {
        let given = self.options.baseline.as_ref().zip(self.parsed.baseline.as_ref());
        let baseline = given.map(|(text, parsed)| Baseline::of(text, parsed)).transpose();
        baseline.inspect_err(|sentence| text::note(format_args!("warning: {sentence}")))
    }

    /// Returns the builds that tonight's tests would have.
    pub fn builds(&self, matrix: &Matrix) -> Result<Builds, CampaignError> {
        let mut all = Builds::default();
        let mut seen = BTreeSet::new();
        let of_issues = cells::known_tests(&self.options.settings, 0, self.parsed)?;
        for test in matrix.tests().chain(of_issues) {
            let client = test.cell.plan.config.workload.client_words();
            if seen.insert((self.targets.subject(&test), client)) {
                all.add(&Builds::of(&self.targets.builds(&test)));
            }
        }
        Ok(all)
    }
}

fn reject_unused_baseline(options: &NightlyOptions) -> Result<(), CampaignError> {
    let Some(baseline) = &options.baseline else { return Ok(()) };
    if !options.triage {
        return Err(CampaignError::Settings(
            "only triage uses the baseline: remove it, or remove triage = false".into(),
        ));
    }
    unused_flags::reject_in_baseline(baseline)
}

/// Rounds normally share one long-lived cluster, so warn if the options prevent that.
fn warn_of_watched_rounds(matrix: &Matrix) {
    let mut rounds = matrix.rounds.iter().flat_map(Series::planned);
    if rounds.any(|round| round.cell.options.is_watched()) {
        text::note("warning: with --live or --metrics, each round starts a new cluster");
    }
}
