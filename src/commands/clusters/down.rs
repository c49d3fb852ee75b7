//! `cluster down`: ends the processes that `cluster up` started, and nothing else.
//!
//! In: the choice of a cluster. Out: sentences about the processes that ended. The supervisor gets
//! a SIGTERM, which works like Ctrl-C. One that does not react is killed, and its processes die
//! with it. Processes are identified by PID and start time.

use super::{
    choice,
    directory::ClusterDirectory,
    spec::{Life, Spec},
};
use crate::{
    cli::DownArgs,
    failure::{Exit, Failure},
};
use nemesis::ProcessState;
use nix::sys::signal::Signal;
use std::time::Duration;
use targets::{
    process::{ProcessIdentity, Whereabouts},
    undo::{
        heal::{self, Healed},
        state::{self, Started},
    },
};

/// The time that a supervisor may take to end its processes: it may be starting one.
const END_WITHIN: Duration = Duration::from_mins(1);
/// The time until a killed process must be gone.
const GONE_WITHIN: Duration = Duration::from_secs(10);

/// `jepsen-tikv cluster down`.
pub fn command(args: &DownArgs) -> Result<Exit, Failure> {
    let runs_dir = &args.place.runs_dir;
    let chosen = if args.all {
        choice::with_life(runs_dir, |life| life != Life::Down)?
    } else {
        vec![choice::of(runs_dir, args.place.tag.as_deref())?]
    };
    if chosen.is_empty() {
        text::result(format_args!("no cluster is running in {}", runs_dir.display()));
    }
    // Every cluster is ended, also after a failure; the first failure is reported.
    chosen.iter().map(end).reduce(Result::and).transpose()?;
    Ok(Exit::Valid)
}

fn end(directory: &ClusterDirectory) -> Result<(), Failure> {
    let tag = directory.tag();
    let report_stopped = || {
        text::result(format_args!("the cluster {tag} is not running"));
        Ok(())
    };
    let (life, left) = match Life::of(directory) {
        (life, Some(left)) => (life, left),
        (Life::Down, None) => return report_stopped(),
        (_, None) => return Err(choice::foreign(directory)),
    };
    let supervisor = &left.record.tester;
    let mut running = left.record.started.clone();
    running.retain(|it| it.process.state() != ProcessState::Gone);
    match life {
        Life::Up if left.record.machine.whereabouts() != Whereabouts::Here => {
            let sentence =
                format!("the supervisor of {tag} runs in another container: stop it there");
            return Err(Failure::target_or_disk(sentence));
        }
        Life::Up => end_supervisor(tag, supervisor)?,
        Life::SupervisorGone => text::result(format_args!(
            "the supervisor of {tag} (PID {}) was killed earlier, and its processes exited with it",
            supervisor.pid
        )),
        Life::Down | Life::Foreign => return report_stopped(),
    }
    // The record as the supervisor left it.
    let healed = state::of_directory(directory.path()).map(|left| heal::heal_record(&left));
    report(&running, &healed.unwrap_or_default())?;
    finish_ended(directory)
}

/// Asks the supervisor to end, and kills it if it does not.
fn end_supervisor(tag: &str, supervisor: &ProcessIdentity) -> Result<(), Failure> {
    let refused = |error: targets::process::SignalError| {
        let pid = supervisor.pid;
        Failure::target_or_disk(format!(
            "the supervisor of {tag} (PID {pid}) cannot be terminated: {error}"
        ))
    };
    let gone = |state| state == ProcessState::Gone;
    if let Some(doubt) = supervisor.doubt() {
        let sentence = format!(
            "{supervisor} (the recorded supervisor of {tag}) was not terminated, because {doubt}"
        );
        return Err(Failure::new(Exit::Unknown, sentence));
    }
    supervisor
        .signal(targets::process::signals::request_to_end(supervisor.pid))
        .map_err(refused)?;
    supervisor.signal(Signal::SIGCONT).map_err(refused)?;
    if gone(supervisor.await_state(gone, END_WITHIN)) {
        return Ok(());
    }
    text::note(format_args!(
        "the supervisor of {tag} did not exit within {} s; killing it",
        END_WITHIN.as_secs()
    ));
    supervisor.signal(Signal::SIGKILL).map_err(refused)?;
    supervisor.await_state(gone, GONE_WITHIN);
    Ok(())
}

/// Prints which processes ended; fails if one did not.
fn report(running: &[Started], left: &Healed) -> Result<(), Failure> {
    for Started { name, process, .. } in running {
        let state = process.await_state(|state| state == ProcessState::Gone, GONE_WITHIN);
        let pid = process.pid;
        if state != ProcessState::Gone {
            let sentence = format!("{name} (PID {pid}) did not exit: it is {}", state.name());
            return Err(Failure::target_or_disk(sentence));
        }
        text::result(format_args!("terminated {name} (PID {pid})"));
    }
    left.done.iter().for_each(text::result);
    left.troubles().next().map_or(Ok(()), |sentence| Err(Failure::target_or_disk(sentence)))
}

/// Finishes what a killed supervisor could not: records the end, and removes the data unless it is
/// kept.
fn finish_ended(directory: &ClusterDirectory) -> Result<(), Failure> {
    let tag = directory.tag();
    if let Some(spec) = Spec::read(directory)? {
        let Some(lock) = directory.lock()? else { return Ok(()) };
        if spec.keep_data {
            let path = directory.path().display();
            text::result(format_args!("the data of {tag} is kept in {path}"));
            return Ok(());
        }
        directory.remove(&lock)?;
    }
    text::result(format_args!(
        "the data of {tag} was removed; pass --tag to `cluster up` to keep it"
    ));
    Ok(())
}
