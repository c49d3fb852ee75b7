//! The flags of `report`.

use super::{parse_ms, reading::ReadArgs};
use crate::failure::Exit;
use clap::Args;
use std::{ops::RangeInclusive, path::PathBuf};

/// The flags of `report`.
#[derive(Debug, Args)]
#[command(after_long_help = Exit::table())]
pub struct ReportArgs {
    /// A run directory, or any history that `check` takes
    #[arg(default_value = "runs/latest")]
    pub run: PathBuf,
    /// Open it in a browser
    #[arg(long, conflicts_with_all = ["list", "key", "client", "during"])]
    pub open: bool,
    /// Print the operations and faults as text, instead of writing a page
    #[arg(long)]
    pub list: bool,
    /// List the operations on this key
    #[arg(long)]
    pub key: Option<String>,
    /// List the operations of these clients; `nemesis` lists only the faults
    #[arg(long, value_name = "N,…", value_delimiter = ',', value_parser = parse_process)]
    pub client: Vec<ListedProcess>,
    /// List the events in this span of seconds, such as 17..18.5; either end may be omitted
    #[arg(long, value_name = "FROM..TO", value_parser = parse_span_ms)]
    pub during: Option<RangeInclusive<u64>>,
    /// The flags for reading the history
    #[command(flatten)]
    pub reading: ReadArgs,
}

/// A client, or the nemesis.
#[derive(Debug, Clone, Copy)]
pub struct ListedProcess {
    /// The client's number in the history.
    pub number: Option<i64>,
}

impl ReportArgs {
    /// Returns true if the user asked for text.
    pub fn lists(&self) -> bool {
        self.list || self.key.is_some() || !self.client.is_empty() || self.during.is_some()
    }
}

fn parse_process(text: &str) -> Result<ListedProcess, &'static str> {
    let number = (text != "nemesis").then(|| text.parse()).transpose();
    Ok(ListedProcess { number: number.map_err(|_| "expected a client's number, or nemesis")? })
}

fn parse_span_ms(text: &str) -> Result<RangeInclusive<u64>, String> {
    let (from, to) = text.split_once("..").ok_or("expected two times, such as 17..18.5")?;
    let end = |text: &str, open| if text.is_empty() { Ok(open) } else { parse_ms(text) };
    let span = end(from, 0)?..=end(to, u64::MAX)?;
    if span.is_empty() { Err("the end is before the start".into()) } else { Ok(span) }
}
