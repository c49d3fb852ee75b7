//! The flags for watching a run in progress, which all commands that run something share.

use crate::{cli::EndingArgs, failure::Failure, watch::live};
use clap::Args;
use harness::OutputOptions;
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
    /// Returns the options of a run with these watchers and this summary.
    pub fn output_options(&self, ending: EndingArgs) -> OutputOptions {
        let Self { live, metrics, tui } = *self;
        let EndingArgs { details, json, per_key } = ending;
        OutputOptions { details, json, per_key, live, metrics, tui, ..OutputOptions::default() }
    }
}

/// Rejects watchers that are impossible, before anything starts.
pub fn check(options: &OutputOptions) -> Result<(), Failure> {
    if let Some(addr) = options.live {
        live::refuse_others(addr)?;
        serving::refuse_blocked("the live page", addr.port())?;
    }
    if let Some(addr) = options.metrics {
        serving::refuse_blocked("the metrics", addr.port())?;
    }
    if options.tui && !std::io::stderr().is_terminal() {
        return Err(Failure::usage(
            "--tui needs stderr to be a terminal: omit --tui, or use --live",
        ));
    }
    Ok(())
}
