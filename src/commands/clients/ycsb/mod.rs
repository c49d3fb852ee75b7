//! `load` and `ycsb`: go-ycsb's `load tikv` and `run tikv`, with its options and output, on any
//! TiKV.
//!
//! Flow: `-P` and `-p` → [`properties`] → [`settings`] → [`drive`] works on a [`table`] with
//! [`records`] stored as [`row`]s → go-ycsb's lines. There is no history and no verdict: `test` and
//! `scenario` have those. A failure is never counted as a success, and an incomplete load ends with
//! an error.

mod drive;
mod properties;
mod records;
mod row;
pub(crate) mod settings;
mod shipped;
mod table;

use super::pd_endpoints;
use crate::{
    cli::YcsbArgs,
    commands::block_on,
    failure::{Exit, Failure},
};
use plan::config::{ATTACHED_PREFIX, without_credentials};
use run::interrupt::{Interrupt, Urgency};
use settings::YcsbSettings;
use std::{sync::Arc, time::Duration};
use table::{Table, Tally};
use targets::{
    UnderTestError,
    shared::{KeyMode, SharedCluster},
};

pub use properties::Properties;

/// The line of go-ycsb after the properties, and before the result.
const RULE: &str = "**********************************************";

/// Loads the records.
pub fn load(args: &YcsbArgs) -> Result<Exit, Failure> {
    let (settings, tally, urgency) = block_on(carry_out(args, true))?;
    let wanted = settings.operation_count;
    let loaded = tally.succeeded;
    if loaded == wanted {
        return Ok(Exit::Valid);
    }
    if urgency >= Urgency::Early {
        let sentence = format!("interrupted: {loaded} of {wanted} records are loaded");
        return Err(Failure::new(Exit::Interrupted, sentence));
    }
    let error = tally.last_error.unwrap_or_else(|| "the time limit was reached".into());
    Err(Failure::target_or_disk(format!(
        "the load failed, {loaded} of {wanted} records are loaded: {error}"
    )))
}

/// Runs the workload.
pub fn run(args: &YcsbArgs) -> Result<Exit, Failure> {
    let (settings, tally, urgency) = block_on(carry_out(args, false))?;
    let Tally { absent, corrupt, .. } = tally;
    if corrupt > 0 {
        let sentence = format!("{corrupt} values read differ from those written");
        return Err(Failure::new(Exit::Invalid, sentence));
    }
    if absent > 0 {
        let sentence = format!(
            "{absent} operations hit missing records, which were lost or never loaded: \
             recordcount is {}, and jepsen-tikv count shows how many exist",
            settings.record_count
        );
        return Err(Failure::new(Exit::Invalid, sentence));
    }
    if urgency == Urgency::Now {
        return Err(Failure::new(Exit::Interrupted, "interrupted twice"));
    }
    match tally.last_error {
        Some(error) if tally.succeeded == 0 => {
            Err(Failure::target_or_disk(format!("no operation succeeded: {error}")))
        }
        _ => Ok(Exit::Valid),
    }
}

async fn carry_out(
    args: &YcsbArgs,
    loads: bool,
) -> Result<(YcsbSettings, Tally, Urgency), Failure> {
    let mut properties = Properties::of(args)?;
    properties.set("dotransactions", if loads { "false" } else { "true" });
    properties.set("command", if loads { "load" } else { "run" });
    let table = properties.text("table", "usertable");
    properties.set("table", &table);
    let settings = YcsbSettings::of(&properties, loads)?;
    for name in settings::unknown_names(&properties) {
        text::note(format_args!("note: ignoring the unknown property {name}"));
    }
    let pd = pd_endpoints::for_writing(&args.pd, properties.get("tikv.pd"))?;
    pd_endpoints::require_answer(&pd).await?;
    if !args.allow_mixed_apis {
        let cluster = SharedCluster::new(&pd, None, settings.api_version)?;
        match cluster.reject_mixed_apis(KeyMode::Raw, ATTACHED_PREFIX).await {
            // The cluster rejects every write, and the summary reports that as go-ycsb would.
            Err(UnderTestError::OtherApi(_)) => {}
            checked => checked?,
        }
    }
    let interrupt = Interrupt::listen().map_err(Failure::software)?;
    say_what_is_done(&properties, &settings);
    let op_timeout = Duration::from_millis(args.op_timeout);
    let library = pd_endpoints::library(args.client, &pd, settings.api_version, op_timeout);
    let table = Arc::new(Table::new(settings.clone(), library, op_timeout));
    let took = drive::drive(&table, &interrupt).await;
    text::result(RULE);
    text::result(format_args!("Run finished, takes {took:?}"));
    drive::report(&table, took);
    Ok((settings, std::mem::take(&mut *table.tally()), interrupt.urgency()))
}

fn say_what_is_done(properties: &Properties, settings: &YcsbSettings) {
    let distribution = properties.text("requestdistribution", "uniform");
    text::result(format_args!(
        "Using request distribution '{distribution}' a keyrange of [{} {}]",
        settings.insert_start,
        settings.last_record()
    ));
    text::result("***************** properties *****************");
    let unknown = settings::unknown_names(properties);
    for (name, value) in properties.iter() {
        // A file that serves other databases too may have their passwords.
        let is_foreign =
            name.split_once('.').is_some_and(|(of, _)| !["tikv", "measurement"].contains(&of));
        let is_unknown = is_foreign || unknown.contains(&name);
        let value = if is_unknown { "(ignored)".into() } else { without_credentials(value) };
        text::result(format_args!("\"{name}\"=\"{value}\""));
    }
    text::result(RULE);
}
