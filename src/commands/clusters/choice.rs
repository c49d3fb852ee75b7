//! The choice of the cluster that a command is about.
//!
//! The choice follows `tiup playground`: the cluster of the given tag, or without a tag the only
//! one that runs. If several run, the tag is required.

use super::{
    directory::ClusterDirectory,
    migrate,
    spec::{Life, Spec},
};
use crate::failure::{Exit, Failure};
use run::preflight::consent;
use std::{net::IpAddr, path::Path};

/// Returns the cluster of a tag; without a tag the only one that runs or whose supervisor was
/// killed.
pub fn of(runs_dir: &Path, tag: Option<&str>) -> Result<ClusterDirectory, Failure> {
    let Some(tag) = tag else { return only_one(runs_dir) };
    let directory = ClusterDirectory::of(runs_dir, tag)?;
    directory.check_no_link()?;
    if directory.exists() && directory.spec().exists() {
        return Ok(directory);
    }
    let known = ClusterDirectory::all(runs_dir)?;
    let known = if known.is_empty() { "none".to_owned() } else { tags(&known) };
    Err(Failure::usage(format!(
        "there is no cluster tagged {tag} in {}; known tags: {known}",
        runs_dir.display()
    )))
}

/// Returns the cluster as [`of`] does, and fails if it does not run.
pub fn of_running(runs_dir: &Path, tag: Option<&str>) -> Result<ClusterDirectory, Failure> {
    let directory = of(runs_dir, tag)?;
    match Life::of(&directory).0 {
        Life::Up => Ok(directory),
        Life::Foreign => Err(foreign(&directory)),
        Life::Down | Life::SupervisorGone => {
            let tag = directory.tag();
            Err(Failure::target_or_disk(format!(
                "the cluster {tag} is not running: start it with jepsen-tikv cluster up --tag \
                 {tag}"
            )))
        }
    }
}

/// Returns PD's address in the cluster of a tag, or in the only one that runs; `None` = without a
/// tag, none runs.
pub fn running_pd(runs_dir: &Path, tag: Option<&str>) -> Result<Option<String>, Failure> {
    if tag.is_none() && with_life(runs_dir, |life| life == Life::Up)?.is_empty() {
        return Ok(None);
    }
    let directory = of_running(runs_dir, tag)?;
    let pd = Spec::read(&directory)?.and_then(|spec| spec.pd);
    let tag = directory.tag();
    let early = || Failure::target_or_disk(format!("the cluster {tag} is not ready yet"));
    pd.ok_or_else(early).map(Some)
}

/// The refusal to act on a cluster that this user's own records do not mention.
pub fn foreign(directory: &ClusterDirectory) -> Failure {
    Failure::new(
        Exit::Unknown,
        format!(
            "{} was left untouched: you did not start this cluster with this version and this \
             XDG_STATE_HOME; inspect it, then stop its processes and remove it manually",
            directory.path().display()
        ),
    )
}

/// Refuses to start a cluster in a directory that somebody else may have made, unless the user
/// agrees at the terminal. Data and logs are written there, and its file names may lead anywhere.
/// A stopped cluster of a release without state records is started if it passes [`migrate::check`].
pub fn refuse_foreign(directory: &ClusterDirectory, host: IpAddr) -> Result<(), Failure> {
    directory.check_no_link()?;
    let (life, None) = Life::of(directory) else { return Ok(()) };
    let reason = match (life, migrate::predates_records(directory)) {
        (Life::Foreign, false) => "you did not start this cluster with this XDG_STATE_HOME; \
            inspect it and remove it manually, or use another --tag"
            .to_owned(),
        (Life::Foreign, true) => "it is running under an earlier release; stop it with \
            `cluster down` of that release first"
            .to_owned(),
        (_, true) => match migrate::check(directory, host) {
            Ok(()) => return Ok(()),
            Err(reason) => format!("an earlier release created it, but {reason}"),
        },
        (_, false) => return Ok(()),
    };
    if agrees(directory, "to start it anyway")? {
        return Ok(());
    }
    let path = directory.path().display();
    Err(Failure::new(Exit::Unknown, format!("cannot start {path}: {reason}")))
}

/// Asks at the terminal; returns true if the user agrees to an action on a foreign directory.
pub fn agrees(directory: &ClusterDirectory, action: &str) -> Result<bool, Failure> {
    let path = directory.path().display();
    Ok(consent::is_given(&format!("{path} is not known as a cluster that you started"), action)?)
}

/// Returns the clusters whose life is wanted, by tag.
pub fn with_life(
    runs_dir: &Path,
    is_wanted: impl Fn(Life) -> bool,
) -> Result<Vec<ClusterDirectory>, Failure> {
    let all = ClusterDirectory::all(runs_dir)?.into_iter();
    Ok(all.filter(|directory| is_wanted(Life::of(directory).0)).collect())
}

fn tags(directories: &[ClusterDirectory]) -> String {
    directories.iter().map(ClusterDirectory::tag).collect::<Vec<_>>().join(", ")
}

fn only_one(runs_dir: &Path) -> Result<ClusterDirectory, Failure> {
    for wanted in [Life::Up, Life::SupervisorGone] {
        match with_life(runs_dir, |life| life == wanted)?.as_slice() {
            [] => {}
            [only] => return Ok(only.clone()),
            several => {
                let tags = tags(several);
                let sentence =
                    format!("there are several clusters ({tags}): select one with --tag");
                return Err(Failure::usage(sentence));
            }
        }
    }
    Err(Failure::target_or_disk(format!(
        "no cluster is running in {}: start one with jepsen-tikv cluster up",
        runs_dir.display()
    )))
}
