//! `cluster`: embedded clusters that live on their own, for other clients and for learning.
//!
//! In: the flags of `cluster up`, `status`, `kill`, `start`, `pause`, `resume`, `down` and `clean`.
//! Out: a cluster that serves, and its status. Each cluster has a tag, a
//! [`directory`], and one [`supervisor`], the parent of all its processes: in the terminal, or
//! detached from it ([`detach`]). The other commands read the directory. They change the cluster
//! through the supervisor's [`control`] socket, and end it by a signal to the supervisor. Knows
//! nothing of tests, histories or verdicts.

mod choice;
mod clean;
mod control;
mod detach;
mod directory;
mod down;
mod migrate;
pub(crate) mod options;
mod ports;
mod processes;
mod spec;
mod status;
mod supervisor;
mod table;
mod watch;

pub use choice::running_pd;
pub use detach::supervise as detached_supervisor;

use super::block_on;
use crate::{
    cli::ClusterCommand,
    failure::{Exit, Failure},
};
use processes::Act;

/// `jepsen-tikv cluster …`.
pub fn command(command: &ClusterCommand) -> Result<Exit, Failure> {
    match command {
        ClusterCommand::Up(args) => {
            let options = options::ClusterOptions::checked(args)?;
            choice::refuse_foreign(&options.directory, args.host)?;
            targets::undo::heal::before_a_run()?;
            if args.detach {
                block_on(detach::up(&options))
            } else {
                supervisor::run(&options, &|| Ok(()))
            }
        }
        ClusterCommand::Status(args) => block_on(watch::command(args)),
        ClusterCommand::Kill(args) => block_on(control::ask(Act::Kill, args)),
        ClusterCommand::Start(args) => block_on(control::ask(Act::Start, args)),
        ClusterCommand::Pause(args) => block_on(control::ask(Act::Pause, args)),
        ClusterCommand::Resume(args) => block_on(control::ask(Act::Resume, args)),
        ClusterCommand::Down(args) => down::command(args),
        ClusterCommand::Clean(args) => clean::command(args),
        ClusterCommand::Stop(_) => Err(Failure::usage(
            "`cluster stop` is ambiguous: `cluster pause` pauses stores (SIGSTOP), `cluster \
             down` shuts down the cluster",
        )),
    }
}
