//! The keyspaces of API V2: there is the one that PD makes by itself.

use super::{Answer, PdService};
use crate::pd::core::Refusal;
use proto::{
    keys::{DEFAULT_KEYSPACE, DEFAULT_KEYSPACE_ID},
    keyspacepb::{
        KeyspaceMeta, KeyspaceState, LoadKeyspaceRequest, LoadKeyspaceResponse,
        keyspace_server::Keyspace,
    },
};
use tonic::{Request, Response};

#[tonic::async_trait]
impl Keyspace for PdService {
    async fn load_keyspace(
        &self,
        request: Request<LoadKeyspaceRequest>,
    ) -> Answer<LoadKeyspaceResponse> {
        let request = request.into_inner();
        self.check(request.header.as_ref())?;
        let (header, keyspace) = self.view(|_, _| {
            if request.name != DEFAULT_KEYSPACE {
                return Err(Refusal::KeyspaceNotFound);
            }
            Ok(Some(KeyspaceMeta {
                id: DEFAULT_KEYSPACE_ID,
                name: request.name,
                state: KeyspaceState::Enabled.into(),
            }))
        });
        Ok(Response::new(LoadKeyspaceResponse { header, keyspace }))
    }
}
