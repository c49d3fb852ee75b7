//! The flags whose defaults follow an attached cluster: the API version, and the kind of workload.
//!
//! A survey rejects a configuration that does not suit the cluster, before anything is written. If
//! the user has left the flag at fault open, it gets the value that the cluster needs, and the survey
//! is repeated.

use plan::config::Config;
use targets::{SpokenApi, UnderTestError};

/// What an attached cluster needs instead of a built-in default.
#[derive(Debug, Clone, Copy)]
pub enum Need {
    /// `--api-version 2`.
    ApiV2,
    /// `--workload bank`.
    Transactions,
}

/// Surveys the target of `config`. If the cluster rejects it, `adapt` may return one that meets the
/// cluster's need.
pub fn survey_adapting<T>(
    config: Config,
    survey: impl Fn(Config) -> Result<T, UnderTestError>,
    adapt: impl FnOnce(Need) -> Option<Config>,
) -> Result<T, UnderTestError> {
    let rejection = match survey(config) {
        Ok(found) => return Ok(found),
        Err(rejection) => rejection,
    };
    let (need, note) = match rejection {
        UnderTestError::OtherApi(SpokenApi::V2) => {
            (Need::ApiV2, "the cluster has API v2: using --api-version 2")
        }
        UnderTestError::HasTransactions(_) => {
            (Need::Transactions, "the cluster holds transactional data: using --workload bank")
        }
        _ => return Err(rejection),
    };
    let adapted = adapt(need).ok_or(rejection)?;
    text::note(format_args!("{note}"));
    survey(adapted)
}

/// Gives a value to a flag that the user has left open. Returns `None` if it has one.
pub fn fill<T>(flag: &mut Option<T>, value: T) -> Option<()> {
    flag.is_none().then(|| *flag = Some(value))
}
