//! The subcommands, a file or a folder for each: from the checked flags to the exit code.

#[cfg(test)]
mod bounded;
pub mod check;
pub mod check_list;
pub mod clusters;
pub mod count;
pub mod coverage;
pub mod defects;
pub mod doctor;
pub mod export;
pub mod in_pod;
pub mod internal_client;
pub mod internal_run;
mod listing;
pub mod minimize;
pub mod monitor;
pub mod named_run;
pub mod nemeses;
#[cfg(feature = "parquet")]
mod parquet_file;
pub mod pd_endpoints;
pub mod repeat;
pub mod report;
pub mod run_steps;
pub mod serve;
pub mod target_check;
mod target_check_apis;
mod target_check_hosts;
mod target_check_transfer;
pub mod test;
pub mod transactions_check;
pub mod verify;
pub mod ycsb;

use crate::failure::Failure;

/// Runs a command's work on a runtime of its own, and waits for no task that outlives the work.
fn block_on<T>(work: impl Future<Output = Result<T, Failure>>) -> Result<T, Failure> {
    let runtime = tokio::runtime::Runtime::new().map_err(Failure::software)?;
    let result = runtime.block_on(work);
    runtime.shutdown_background();
    result
}

/// Returns a number with its noun: "1 store", "2 stores", "2 processes".
fn quantity(number: impl std::fmt::Display, noun: &str) -> String {
    let number = number.to_string();
    let suffix = match number.as_str() {
        "1" => "",
        _ if noun.ends_with('s') => "es",
        _ => "s",
    };
    format!("{number} {noun}{suffix}")
}
