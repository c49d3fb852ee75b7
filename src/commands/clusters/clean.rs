//! `cluster clean`: removes the data of clusters that have ended.
//!
//! In: a tag, or all. Out: directories that are gone. Never removes a cluster that runs, a
//! directory that is not a cluster's, or anything behind a symbolic link.

use super::{choice, directory::ClusterDirectory, migrate, spec::Life};
use crate::{
    cli::CleanArgs,
    failure::{Exit, Failure},
};
use targets::undo::heal;

/// `jepsen-tikv cluster clean`.
pub fn command(args: &CleanArgs) -> Result<Exit, Failure> {
    if let Some(tag) = &args.tag {
        return clean(&choice::of(&args.runs_dir, Some(tag))?).map(|()| Exit::Valid);
    }
    let mut clusters = ClusterDirectory::all(&args.runs_dir)?;
    clusters.retain(|directory| directory.spec().exists());
    if clusters.is_empty() {
        text::result(format_args!("there is no cluster data in {}", args.runs_dir.display()));
    }
    let (mut first, mut foreign) = (Ok(Exit::Valid), Ok(Exit::Valid));
    for directory in clusters {
        match clean(&directory) {
            // Clusters that run were not meant: `--all` is about those that have ended.
            Err(failure) if failure.exit == Exit::Usage => text::note(failure),
            // Other people's clusters come last, so that their refusal keeps nothing else from
            // being removed.
            Err(failure) if failure.exit == Exit::Unknown => {
                text::note(&failure);
                foreign = Err(failure);
            }
            Err(failure) if first.is_err() => text::note(failure),
            Err(failure) => first = Err(failure),
            Ok(()) => {}
        }
    }
    first.and(foreign)
}

fn clean(directory: &ClusterDirectory) -> Result<(), Failure> {
    let tag = directory.tag();
    let runs = || {
        Failure::usage(format!(
            "the cluster {tag} is running, so its data was not removed: stop it first with \
             jepsen-tikv cluster down --tag {tag}"
        ))
    };
    directory.check_no_link()?;
    let lock = directory.lock()?.ok_or_else(runs)?;
    match Life::of(directory).0 {
        Life::Down => {}
        Life::Up => return Err(runs()),
        Life::SupervisorGone => {
            if let Some(trouble) = heal::left_in(directory.path())?.troubles().next() {
                return Err(Failure::target_or_disk(format!(
                    "the data of {tag} was not removed: {trouble}"
                )));
            }
        }
        // It only looks as if it ran because this process holds its lock.
        Life::Foreign if migrate::predates_records(directory) => {}
        Life::Foreign => {
            if !choice::agrees(directory, "to remove it anyway")? {
                return Err(choice::foreign(directory));
            }
        }
    }
    directory.remove(&lock)?;
    text::result(format_args!("removed {}", directory.path().display()));
    Ok(())
}
