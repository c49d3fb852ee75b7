//! The flags of the output at the end, which all commands that judge one run share.

use clap::Args;

/// The flags.
#[derive(Debug, Clone, Copy, Args)]
#[command(next_help_heading = "Output")]
pub struct EndingArgs {
    /// Print the results of all checks before the summary
    ///
    /// This includes each fault, each reason, and the counterexamples.
    #[arg(long)]
    pub details: bool,
    /// Print the head of verdict.json to stdout, and everything else to stderr
    #[arg(long, conflicts_with = "details", hide_short_help = true)]
    pub json: bool,
    /// List every key in verdict.json, including trivially valid ones
    #[arg(long)]
    #[arg(hide_short_help = true)]
    pub per_key: bool,
}
