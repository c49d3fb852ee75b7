//! `jepsen-tikv`: tests whether a TiKV cluster keeps its promises while its machines fail.
//!
//! This crate combines the other crates: flags → `config` → `plan` → `run` → history → `judge` →
//! `report`. Every stage's output is a file in the run directory, so that every stage can be run
//! alone.

#![warn(clippy::print_stdout, clippy::print_stderr)]

mod cli;
mod commands;
mod failure;
mod forced_exit;
pub mod fuzz_entry_points;
mod logging;
mod watch;

use crate::{
    cli::parsing::defaults::CommandLine,
    commands::{catalogues, clients, preflight, results, running},
    failure::{Exit, Failure, ending, process_limit},
};
use std::process::ExitCode;
use std::time::Duration;

/// All of the program: reads the command line, does what it says, and tells how it ended.
pub fn main() -> ExitCode {
    run_directory::tester::announce(env!("COMMIT"));
    targets::process::own_program::restore_name();
    run::preflight::open_files::allow_all();
    run::interrupt::at_second_signal(forced_exit::after_grace_period);
    let ended = CommandLine::of_process()
        .and_then(|line| line.parse().and_then(execute).map_err(|failure| line.explain(failure)));
    targets::process::programs::release();
    let ended = ended.map_err(|failure| failure.report());
    forced_exit::await_output();
    match ended {
        // Nobody reads "valid" in an empty file.
        Ok(Exit::Valid) if text::output_is_lost() => ExitCode::from(Exit::TargetOrDisk.code()),
        Ok(exit) => ExitCode::from(exit.code()),
        Err(code) => ExitCode::from(code),
    }
}

fn execute(mut cli: cli::Cli) -> Result<Exit, Failure> {
    if cli.command.logs_by_itself() {
        return dispatch(cli.command);
    }
    text::outlet::detach();
    run::interrupt::keep_exit_statuses();
    logging::begin(&cli.verbosity);
    process_limit::guard(|| {
        watch_process_limit(&cli.command)?;
        results::named_run::resolve(&mut cli.command)?;
        running::in_pod::command(&mut cli)?.map_or_else(|| dispatch(cli.command), Ok)
    })
}

/// Starts the watch for the commands that could hang without further threads.
fn watch_process_limit(command: &cli::Command) -> Result<(), Failure> {
    use cli::Command as C;
    match command {
        C::Test(_)
        | C::Scenario(_)
        | C::Replay(_)
        | C::Fuzz(_)
        | C::Shrink(_)
        | C::Bisect(_)
        | C::Nightly(_)
        | C::SelfTest(_)
        | C::TargetCheck(_)
        | C::Load(_)
        | C::Ycsb(_)
        | C::InternalRun(_)
        | C::InternalRuns(_) => process_limit::watch(None, forced_exit::with),
        C::Cluster(args) if !matches!(args.command, cli::ClusterCommand::Up(_)) => Ok(()),
        C::Cluster(_) | C::InternalSupervisor(_) | C::Monitor(_) | C::Serve(_) => {
            process_limit::watch(Some(Duration::from_mins(1)), forced_exit::with)
        }
        _ => Ok(()),
    }
}

fn dispatch(command: cli::Command) -> Result<Exit, Failure> {
    match command {
        cli::Command::Defects { name } => catalogues::defects::command(name.as_deref()),
        cli::Command::Nemeses { matrix, reference } => {
            Ok(catalogues::nemeses::command(matrix, reference))
        }
        cli::Command::Export(args) => results::export::command(&args),
        cli::Command::Heal(args) => {
            let healed = targets::undo::heal::command(args.directory.as_deref())?;
            Ok(if healed.doubtful.is_empty() { Exit::Valid } else { Exit::Unknown })
        }
        cli::Command::InternalClient => running::internal_client::command(),
        cli::Command::InternalTikvClient => {
            client::serve_tikv_client().map(|()| Exit::Valid).map_err(Failure::software)
        }
        cli::Command::InternalExec(args) => Ok(args.run().map(|()| Exit::Valid)?),
        cli::Command::InternalProbe(args) => Ok(args.run().map(|()| Exit::Valid)?),
        cli::Command::InternalPd(args) => Ok(args.run().map(|()| Exit::Valid)?),
        cli::Command::InternalRun(args) => running::internal_run::command(&args),
        cli::Command::InternalRuns(args) => running::internal_run::many(&args),
        cli::Command::TargetCheck(mut args) => preflight::target_check::command(&mut args),
        cli::Command::InternalStore(args) => Ok(args.run().map(|()| Exit::Valid)?),
        cli::Command::SelfTest(args) if args.short => {
            ending(campaigns::self_test::short(&args.self_test()?))
        }
        cli::Command::SelfTest(args) => ending(campaigns::self_test::command(&args.self_test()?)),
        cli::Command::Test(mut args) => commands::test::command(&mut args),
        cli::Command::BenchRecording(args) => {
            running::recording_cost::command(args.plan(args.config()?)?, &args.runs_dir)
        }
        cli::Command::Plan(mut args) => args.run(),
        cli::Command::When(args) => ending(campaigns::when::command(&args.search()?)),
        cli::Command::Bisect(args) => args.run(),
        cli::Command::Verify(args) => results::verify::command(&args),
        cli::Command::Replay(args) => running::repeat::replay(&args),
        cli::Command::Scenario(args) => running::repeat::scenario(&args),
        cli::Command::Load(args) => clients::ycsb::load(&args),
        cli::Command::Ycsb(args) => clients::ycsb::run(&args),
        cli::Command::Count(args) => clients::count::command(&args),
        cli::Command::Fuzz(args) => commands::searching::fuzz(&args),
        cli::Command::Simulate(args) => running::repeat::simulate(&args),
        cli::Command::Shrink(args) => running::repeat::shrink(args.shrinking()?),
        cli::Command::Doctor(args) => preflight::doctor::command(&args),
        cli::Command::Completions(args) => catalogues::shell::completions(&args),
        cli::Command::Man(args) => catalogues::shell::man(&args),
        cli::Command::Coverage(args) => results::coverage::command(&args),
        cli::Command::Nightly(args) => commands::searching::nightly(&args),
        cli::Command::Monitor(mut args) => running::monitor::command(&mut args),
        cli::Command::Minimize(args) => results::minimize::command(&args),
        cli::Command::Report(args) => results::report::command(&args),
        cli::Command::Serve(args) => results::serve::command(&args),
        cli::Command::Check(args) => results::check::command(&args),
        cli::Command::Cluster(args) => commands::clusters::command(&args.command),
        cli::Command::InternalSupervisor(_) => commands::clusters::detached_supervisor(),
    }
}
