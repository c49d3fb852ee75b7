//! Turns a store's error about the API version into advice on flags.

use crate::{SpokenApi, UnderTestError};

/// Refuses a cluster that speaks another version of TiKV's API, as this error of a store shows.
pub fn refuse_other_api(error: &str) -> Result<(), UnderTestError> {
    let spoken = match client::spoken_api(error) {
        Some(proto::kvrpcpb::ApiVersion::V2) => SpokenApi::V2,
        Some(_) if error.contains("V1ttl") && !error.contains("V2") => SpokenApi::V1WithTtl,
        Some(_) => SpokenApi::V1,
        None => return Ok(()),
    };
    Err(UnderTestError::OtherApi(spoken))
}
