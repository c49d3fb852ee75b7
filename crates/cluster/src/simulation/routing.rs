//! The simulated PD's answers to clients: members, regions by key, stores.
//!
//! In: a call, PD's core and members. Out: the answer, encoded. It changes nothing.

use super::wire::{SimulatedCall, pd_address, unreadable};
use crate::pd::core::{Core, regions::Region};
use bytes::Bytes;
use prost::Message;
use proto::pdpb;
use tonic::Status;

/// The call that PDs answer which do not lead.
pub const GET_MEMBERS: &str = "/pdpb.PD/GetMembers";

/// The answer to a question about the members of PD, of which one may lead.
pub fn members(core: &Core, count: u32, leader: Option<u32>) -> Bytes {
    let member = |number: u32| pdpb::Member {
        name: format!("pd{number}"),
        member_id: number.into(),
        client_urls: vec![format!("http://{}", pd_address(number))],
        ..Default::default()
    };
    let response = pdpb::GetMembersResponse {
        header: Some(pdpb::ResponseHeader { cluster_id: core.cluster_id(), error: None }),
        members: (1..=count).map(member).collect(),
        leader: leader.map(member),
        ..Default::default()
    };
    response.encode_to_vec().into()
}

/// The answer to another call.
pub fn answer(core: &Core, call: &SimulatedCall) -> Result<Bytes, Status> {
    let header = Some(pdpb::ResponseHeader { cluster_id: core.cluster_id(), error: None });
    match call.path.strip_prefix("/pdpb.PD/") {
        Some("GetRegion") => {
            let request: pdpb::GetRegionRequest = decoded(call)?;
            region(header, core.regions().by_key(&request.region_key))
        }
        Some("GetPrevRegion") => {
            let request: pdpb::GetRegionRequest = decoded(call)?;
            region(header, core.regions().before_key(&request.region_key))
        }
        Some("GetStore") => {
            let request: pdpb::GetStoreRequest = decoded(call)?;
            let store = core.store(request.store_id).map(|store| store.meta.clone());
            encoded(&pdpb::GetStoreResponse { header, store, ..Default::default() })
        }
        _ => Err(Status::unimplemented(format!("{} is not simulated", call.path))),
    }
}

fn region(header: Option<pdpb::ResponseHeader>, known: Option<&Region>) -> Result<Bytes, Status> {
    let (region, leader) = known.map(|known| (known.meta.clone(), known.leader)).unzip();
    let leader = leader.flatten();
    encoded(&pdpb::GetRegionResponse { header, region, leader, ..Default::default() })
}

fn decoded<T: Message + Default>(call: &SimulatedCall) -> Result<T, Status> {
    T::decode(call.message.clone()).map_err(|error| unreadable(&error))
}

#[expect(clippy::unnecessary_wraps, reason = "as the arms above have it")]
fn encoded(message: &impl Message) -> Result<Bytes, Status> {
    Ok(message.encode_to_vec().into())
}
