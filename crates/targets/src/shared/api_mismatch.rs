//! Turns a store's error about the API version into advice on flags.

use crate::UnderTestError;

/// Refuses a cluster that speaks another version of TiKV's API, as this error of a store shows.
pub fn refuse_other_api(error: &str) -> Result<(), UnderTestError> {
    let flag = match client::spoken_api(error) {
        Some(proto::kvrpcpb::ApiVersion::V2) => "2 of TiKV's API: add --api-version 2",
        Some(_) if error.contains("V1ttl") && !error.contains("V2") => {
            "1 of TiKV's API with TTL, which has no transactions: use --workload register"
        }
        Some(_) => "1 of TiKV's API: omit --api-version",
        None => return Ok(()),
    };
    Err(UnderTestError::OtherApi(flag))
}
