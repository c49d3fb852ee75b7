//! The flags for watching a run in progress, which all commands that run something share.

use crate::{cli::EndingArgs, failure::Failure, watch::live};
use clap::Args;
use plan::Execution;
use report::pages::serving;
use std::{io::IsTerminal, net::SocketAddr};

/// The flags.
#[derive(Debug, Clone, Args)]
#[command(next_help_heading = "Output")]
pub struct WatchingArgs {
    /// Serve a live page during the run, on loopback only
    #[arg(long, value_name = "ADDR", num_args = 0..=1, default_missing_value = "127.0.0.1:0")]
    pub live: Option<SocketAddr>,
    /// Serve the tester's Prometheus metrics during the run
    #[arg(long, value_name = "ADDR", num_args = 0..=1, default_missing_value = "127.0.0.1:0")]
    #[arg(hide_short_help = true)]
    pub metrics: Option<SocketAddr>,
    /// Show a live dashboard in the terminal
    #[arg(long)]
    pub tui: bool,
}

impl WatchingArgs {
    /// Returns an execution with these watchers and this output.
    pub fn execution(&self, ending: EndingArgs) -> Execution {
        let (Self { live, metrics, tui }, mut execution) = (self, Execution::default());
        (execution.live, execution.metrics, execution.tui) = (*live, *metrics, *tui);
        ending.apply(&mut execution);
        execution
    }
}

/// Rejects watchers that are impossible, before anything starts.
pub fn check(execution: &Execution) -> Result<(), Failure> {
    if let Some(addr) = execution.live {
        live::refuse_others(addr)?;
        serving::refuse_blocked("the live page", addr.port())?;
    }
    if let Some(addr) = execution.metrics {
        serving::refuse_blocked("the metrics", addr.port())?;
    }
    if execution.tui && !std::io::stderr().is_terminal() {
        return Err(Failure::usage(
            "--tui needs stderr to be a terminal: omit --tui, or use --live",
        ));
    }
    Ok(())
}
