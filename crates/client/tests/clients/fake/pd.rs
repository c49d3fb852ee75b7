//! The fake's PD: members, regions by key, stores; frozen on request.

use super::State;
use proto::metapb;
use proto::pdpb::pd_server::Pd;
use proto::pdpb::*;
use std::net::SocketAddr;
use std::sync::{Arc, Mutex};
use tokio::sync::watch;
use tonic::{Request, Response, Status};

pub struct FakePd {
    pub address: SocketAddr,
    pub state: Arc<Mutex<State>>,
    pub frozen: watch::Receiver<bool>,
}

impl FakePd {
    async fn thaw(&self) {
        // The sender goes when the test ends, and then nobody waits for the answer.
        let _ = self.frozen.clone().wait_for(|frozen| !frozen).await;
    }

    fn answer(&self, region: Option<metapb::Region>) -> GetRegionResponse {
        let state = self.state.lock().expect("no test panics under the lock");
        let leader = region.as_ref().and_then(|region| {
            let believed = state.pd_leaders.get(&region.id);
            let store = believed.or_else(|| state.leaders.get(&region.id))?;
            region.peers.iter().find(|peer| peer.store_id == *store).copied()
        });
        GetRegionResponse { header: header(), region, leader, ..Default::default() }
    }

    fn position(&self, key: &[u8]) -> Option<usize> {
        let state = self.state.lock().expect("no test panics under the lock");
        state.regions.iter().position(|region| {
            key >= &region.start_key[..] && (region.end_key.is_empty() || key < &region.end_key[..])
        })
    }

    fn region(&self, position: Option<usize>) -> Option<metapb::Region> {
        let state = self.state.lock().expect("no test panics under the lock");
        position.and_then(|position| state.regions.get(position).cloned())
    }
}

#[expect(clippy::unnecessary_wraps, reason = "the wire's field is optional")]
fn header() -> Option<ResponseHeader> {
    Some(ResponseHeader { cluster_id: 42, error: None })
}

#[tonic::async_trait]
impl Pd for FakePd {
    async fn get_members(
        &self,
        _: Request<GetMembersRequest>,
    ) -> Result<Response<GetMembersResponse>, Status> {
        self.thaw().await;
        let client_urls = vec![format!("http://{}", self.address)];
        let member = Member { name: "pd1".into(), member_id: 1, client_urls, ..Default::default() };
        Ok(Response::new(GetMembersResponse {
            header: header(),
            members: vec![member.clone()],
            leader: Some(member),
            ..Default::default()
        }))
    }

    async fn get_region(
        &self,
        request: Request<GetRegionRequest>,
    ) -> Result<Response<GetRegionResponse>, Status> {
        self.thaw().await;
        let position = self.position(&request.into_inner().region_key);
        Ok(Response::new(self.answer(self.region(position))))
    }

    async fn get_prev_region(
        &self,
        request: Request<GetRegionRequest>,
    ) -> Result<Response<GetRegionResponse>, Status> {
        self.thaw().await;
        {
            let mut state = self.state.lock().expect("no test panics under the lock");
            if let Some(regions) = state.regions_soon.take() {
                state.regions = regions;
            }
        }
        let position = self.position(&request.into_inner().region_key);
        let before = position.and_then(|position| position.checked_sub(1));
        Ok(Response::new(self.answer(self.region(before))))
    }

    async fn get_all_stores(
        &self,
        _: Request<GetAllStoresRequest>,
    ) -> Result<Response<GetAllStoresResponse>, Status> {
        self.thaw().await;
        let state = self.state.lock().expect("no test panics under the lock");
        let stores = state.addresses.iter().map(|(id, address)| metapb::Store {
            id: *id,
            address: address.to_string(),
            ..Default::default()
        });
        Ok(Response::new(GetAllStoresResponse { header: header(), stores: stores.collect() }))
    }

    async fn get_store(
        &self,
        request: Request<GetStoreRequest>,
    ) -> Result<Response<GetStoreResponse>, Status> {
        self.thaw().await;
        let id = request.into_inner().store_id;
        let state = self.state.lock().expect("no test panics under the lock");
        let address = state.addresses.get(&id).map(ToString::to_string);
        let store = address.map(|address| metapb::Store { id, address, ..Default::default() });
        Ok(Response::new(GetStoreResponse { header: header(), store, ..Default::default() }))
    }
}
