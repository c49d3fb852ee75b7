//! The rounds that ran on a cluster before the one that failed.
//!
//! In: the plans in a run's `rounds/`, or in the `smallest-rounds/` beside a shrunk plan. Out:
//! selections of them that can run on the cluster of the last round. The files may be somebody
//! else's, so an earlier round takes its cluster and its programs from the last one, whose
//! programs the user has named.

use crate::CampaignError;
use plan::{Plan, config::ClusterShape};
use run_directory::{RunDirectory, shown_path, write_whole};
use std::{
    io::ErrorKind,
    ops::Range,
    path::{Path, PathBuf},
};
use text::words::counted;

/// The name of the file with the result of shrinking.
pub(crate) const SMALLEST_PLAN: &str = "smallest-plan.json";
/// The folder beside it, with the earlier rounds that it needs.
pub(crate) const SMALLEST_ROUNDS: &str = "smallest-rounds";
/// No cluster keeps nearly so many.
const ROUNDS_MAX: usize = 1_000;

/// Some earlier rounds, oldest first.
#[derive(Debug, Clone, Default)]
pub struct EarlierRounds(Vec<EarlierRound>);

#[derive(Debug, Clone)]
pub(crate) struct EarlierRound {
    /// The number in its folder's name.
    pub number: u16,
    pub plan: Plan,
}

impl EarlierRounds {
    /// Reads the rounds before `last`, which is the plan of the run or file at this path. There
    /// are none unless it is a round on real processes that the tester starts.
    pub fn read(path: &Path, last: &Plan) -> Result<Self, CampaignError> {
        let has_own_cluster = last.is_round() && last.config.target.is_ours();
        let Some(folder) = folder_of(path).filter(|_| has_own_cluster) else {
            return Ok(Self::default());
        };
        let read = |number| {
            let files = round_in(&folder, number);
            let plan = on_cluster_of(last, &Plan::read(&files.plan())?).map_err(|why| {
                let round = shown_path(files.path());
                CampaignError::Malformed(format!("{round}: {why}; move it away to run the others"))
            })?;
            Ok(EarlierRound { number, plan })
        };
        numbers(&folder)?.into_iter().map(read).collect::<Result<_, _>>().map(Self)
    }

    /// Takes the rounds before `last`, each with its number, or says why one cannot precede it.
    pub(crate) fn of(rounds: Vec<(u16, Plan)>, last: &Plan) -> Result<Self, String> {
        let round = |(number, plan)| Ok(EarlierRound { number, plan: on_cluster_of(last, &plan)? });
        rounds.into_iter().map(round).collect::<Result<_, _>>().map(Self)
    }

    /// Returns true if there is none.
    pub fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    pub(crate) fn len(&self) -> usize {
        self.0.len()
    }

    pub(crate) fn plans(&self) -> impl Iterator<Item = &Plan> {
        self.0.iter().map(|it| &it.plan)
    }

    /// Returns none, then the last 1, 2, 4 and so on, and then all.
    pub(crate) fn growing(&self) -> impl Iterator<Item = Self> {
        let all = self.len();
        let next = move |count: &usize| (*count < all).then(|| (count * 2).clamp(1, all));
        std::iter::successors(Some(0), next).map(move |count| self.without(0..all - count))
    }

    /// Returns all but those in these places.
    pub(crate) fn without(&self, places: Range<usize>) -> Self {
        let kept = self.0.iter().enumerate().filter(|it| !places.contains(&it.0));
        Self(kept.map(|it| it.1.clone()).collect())
    }

    /// Says what precedes the last round: `alone`, or `after earlier rounds 2, 5-7`.
    pub(crate) fn describe(&self) -> String {
        let spans = self.0.chunk_by(|a, b| a.number + 1 == b.number).map(|span| match span {
            [first, .., last] => format!("{}-{}", first.number, last.number),
            _ => span[0].number.to_string(),
        });
        let numbers = spans.collect::<Vec<_>>().join(", ");
        match self.len() {
            0 => "alone".into(),
            1 => format!("after earlier round {numbers}"),
            _ => format!("after earlier rounds {numbers}"),
        }
    }

    /// Returns true if they can all run on the cluster of this plan.
    pub(crate) fn can_precede(&self, last: &Plan) -> bool {
        self.plans().all(|it| on_cluster_of(last, it).is_ok())
    }

    /// Writes a shrunk plan into a folder, with these rounds in place of any others.
    pub(crate) fn write_smallest(&self, folder: &Path, last: &Plan) -> Result<(), CampaignError> {
        self.write(last, &folder.join(SMALLEST_PLAN), folder.join(SMALLEST_ROUNDS))
    }

    /// Writes a plan and these rounds as the directory of its run has them.
    pub(crate) fn write_run(&self, folder: &Path, last: &Plan) -> Result<(), CampaignError> {
        let run = RunDirectory::at(folder.to_owned());
        self.write(last, &run.plan(), run.rounds())
    }

    fn write(&self, last: &Plan, file: &Path, rounds: PathBuf) -> Result<(), CampaignError> {
        if let Err(error) = std::fs::remove_dir_all(&rounds)
            && error.kind() != ErrorKind::NotFound
        {
            return Err(CampaignError::File("remove", rounds, error));
        }
        for EarlierRound { number, plan } in self.before(last)? {
            let files = round_in(&rounds, number);
            std::fs::create_dir_all(files.path())
                .map_err(|error| CampaignError::File("create", files.path().into(), error))?;
            write_whole(&files.plan(), &plan.to_json()?)?;
        }
        Ok(write_whole(file, &last.to_json()?)?)
    }

    /// Returns the rounds as they run on the cluster of a plan that they can precede.
    pub(crate) fn before(&self, last: &Plan) -> Result<Vec<EarlierRound>, CampaignError> {
        let moved = |it: &EarlierRound| {
            let plan = on_cluster_of(last, &it.plan).map_err(CampaignError::Unexpected)?;
            Ok(EarlierRound { number: it.number, plan })
        };
        self.0.iter().map(moved).collect()
    }
}

/// Returns a sentence about the earlier rounds of the plan in this file, if it has any.
pub(crate) fn mention(file: &Path) -> Option<String> {
    let count = numbers(&folder_of(file)?).ok().filter(|it| !it.is_empty())?.len();
    let rounds = counted(count, "earlier round");
    Some(if file.ends_with(SMALLEST_PLAN) {
        format!(
            "Attach `{SMALLEST_ROUNDS}/` too: it has {rounds}, which `replay` runs first on the same cluster."
        )
    } else {
        format!(
            "Attach `rounds/` too: it has {rounds} of the same cluster, which `replay` adds if the plan alone does not fail."
        )
    })
}

/// Returns the run that has this `plan.json`, or else the path itself.
pub(crate) fn run_of(path: &Path) -> &Path {
    path.parent().filter(|_| path.ends_with("plan.json")).unwrap_or(path)
}

fn folder_of(path: &Path) -> Option<PathBuf> {
    let folder = if path.ends_with(SMALLEST_PLAN) {
        path.with_file_name(SMALLEST_ROUNDS)
    } else {
        RunDirectory::at(run_of(path).to_owned()).rounds()
    };
    folder.symlink_metadata().is_ok_and(|it| it.is_dir()).then_some(folder)
}

fn round_in(folder: &Path, number: u16) -> RunDirectory {
    RunDirectory::at(folder.join(format!("{number:04}")))
}

/// Lists the rounds in a folder. Links and entries with other names are no rounds.
fn numbers(folder: &Path) -> Result<Vec<u16>, CampaignError> {
    let unreadable = |error| CampaignError::Unreadable(folder.into(), error);
    let mut numbers = Vec::new();
    for entry in std::fs::read_dir(folder).map_err(unreadable)? {
        let entry = entry.map_err(unreadable)?;
        let number = entry.file_name().to_str().and_then(|it| it.parse().ok());
        let number = number.filter(|it| round_in(folder, *it).path() == entry.path());
        numbers.extend(number.filter(|_| entry.file_type().is_ok_and(|it| it.is_dir())));
    }
    if numbers.len() > ROUNDS_MAX {
        let folder = shown_path(folder);
        return Err(CampaignError::Malformed(format!("{folder} has over {ROUNDS_MAX} rounds")));
    }
    numbers.sort_unstable();
    Ok(numbers)
}

/// Gives an earlier round the cluster and the programs of the last one, or says why it cannot.
fn on_cluster_of(last: &Plan, earlier: &Plan) -> Result<Plan, String> {
    if earlier.rounds_prefix() != last.rounds_prefix() {
        return Err("it is not a round of the same cluster".into());
    }
    if earlier.config.workload.prefix == last.config.workload.prefix {
        return Err("it has the keys of the last round".into());
    }
    let mut plan = earlier.clone();
    plan.execution.fail_fast = last.execution.fail_fast;
    let config = &mut plan.config;
    config.target.clone_from(&last.config.target);
    if let Some(failpoints) = config.target.failpoints_mut() {
        *failpoints = earlier.config.target.failpoints().to_vec();
    }
    let regions = config.cluster.regions;
    config.cluster = ClusterShape { regions, ..last.config.cluster.clone() };
    if let Some(program) = &mut config.workload.client_command {
        let named = last.config.workload.client_command.as_ref();
        program.clone_from(named.ok_or("its client program is not taken from a plan")?);
    }
    plan.check()?;
    if plan.cluster_needed() != last.cluster_needed() {
        return Err("it needs another cluster than the last round".into());
    }
    Ok(plan)
}

#[cfg(test)]
pub(crate) mod tests;
