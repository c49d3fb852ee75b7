//! The flags of `report`.

use crate::{
    cli::{flags::reading::ReadArgs, parse_ms},
    failure::Exit,
};
use clap::Args;
use std::{ops::RangeInclusive, path::PathBuf};

/// The flags of `report`.
#[derive(Debug, Clone, Args)]
#[command(after_long_help = Exit::table())]
pub struct ReportArgs {
    /// A run directory, any history that `check` takes, or the directory of nightly runs
    #[arg(default_value = "runs/latest")]
    pub run: PathBuf,
    /// Open it in a browser, at the selected key, clients, store and time
    #[arg(long, conflicts_with = "list")]
    pub open: bool,
    /// Print the operations and faults as text, instead of writing a page
    #[arg(long)]
    pub list: bool,
    /// List the operations on this key; a unique part of it is enough
    #[arg(long)]
    pub key: Option<String>,
    /// List the operations of these clients; `nemesis` lists only the faults
    #[arg(long, value_name = "N,…", value_delimiter = ',', value_parser = parse_process)]
    pub client: Vec<ListedProcess>,
    /// List the responses and events of this store, such as 4 or store-4
    #[arg(long, value_name = "N", value_parser = parse_store)]
    pub store: Option<u64>,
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
        let selects = self.key.is_some()
            || !self.client.is_empty()
            || self.store.is_some()
            || self.during.is_some();
        self.list || selects && !self.open
    }
}

fn parse_store(text: &str) -> Result<u64, &'static str> {
    let id = text.strip_prefix("store-").unwrap_or(text);
    id.parse().map_err(|_| "expected a store, such as 4 or store-4")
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
