//! This PD as a member of the cluster's PDs, for gRPC and HTTP.

use super::{group::MemberPlace, shell::Shell};
use proto::pdpb;

/// The version of PD that is imitated; tools read it.
pub const VERSION: &str = "v8.5.5";

/// The cluster's version, in stores and settings.
pub const CLUSTER_VERSION: &str = "8.5.5";

/// The identity of this PD.
#[derive(Debug, Clone)]
pub struct Member {
    /// PD's name.
    pub name: String,
    /// PD's id.
    pub id: u64,
    /// The cluster's id.
    pub cluster_id: u64,
    /// The URL for clients.
    pub client_url: String,
    /// The folder of the program.
    pub deploy_path: String,
    /// The data directory.
    pub data_dir: String,
    /// All members of its group; none if it is alone.
    pub group: Vec<MemberPlace>,
}

impl Member {
    /// The member as a gRPC message.
    pub fn wire(&self) -> pdpb::Member {
        pdpb::Member {
            name: self.name.clone(),
            member_id: self.id,
            peer_urls: vec![self.client_url.clone()],
            client_urls: vec![self.client_url.clone()],
            binary_version: VERSION.into(),
            git_hash: "None".into(),
            deploy_path: self.deploy_path.clone(),
            ..Default::default()
        }
    }

    /// All members as gRPC messages, this one among them.
    pub fn all(&self, shell: &Shell) -> Vec<pdpb::Member> {
        let own = self.wire();
        let Some(group) = shell.group() else { return vec![own] };
        let member = |place: &MemberPlace| pdpb::Member {
            name: place.name.clone(),
            member_id: place.id(),
            peer_urls: vec![format!("http://{}", place.peer)],
            // As in real PD, whoever was never heard has none.
            client_urls: group.client_url(place.id()).into_iter().collect(),
            ..own.clone()
        };
        self.group.iter().map(member).collect()
    }

    /// The leader as a gRPC message, if one is known.
    pub fn leader(&self, shell: &Shell) -> Option<pdpb::Member> {
        let Some(group) = shell.group() else { return Some(self.wire()) };
        let leader = group.leader()?;
        self.all(shell).into_iter().find(|member| member.member_id == leader)
    }
}
