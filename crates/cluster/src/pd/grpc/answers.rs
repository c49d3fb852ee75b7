//! The shared parts of all calls: the check of the cluster's id, and refusals as headers.

use super::PdService;
use crate::pd::core::{Core, Now, Refusal};
use proto::pdpb;
use tonic::Status;

/// Converts a refusal for a response's header.
pub(super) fn header_error(refusal: &Refusal) -> pdpb::Error {
    use pdpb::ErrorType;
    let kind = match refusal {
        Refusal::NotBootstrapped => ErrorType::NotBootstrapped,
        Refusal::AlreadyBootstrapped => ErrorType::AlreadyBootstrapped,
        Refusal::StoreTombstone => ErrorType::StoreTombstone,
        Refusal::RegionNotFound(_) => ErrorType::RegionNotFound,
        Refusal::KeyspaceNotFound => ErrorType::EntryNotFound,
        Refusal::RangesNotCovered => ErrorType::RegionsNotContainAllKeyRange,
        Refusal::InvalidBootstrap(_)
        | Refusal::StoreNotFound(_)
        | Refusal::DuplicateAddress { .. }
        | Refusal::RegionStale { .. }
        | Refusal::InvalidCount(_)
        | Refusal::Operator(_)
        | Refusal::Setting(_)
        | Refusal::NotLeader
        | Refusal::Disk(_) => ErrorType::Unknown,
    };
    pdpb::Error { r#type: kind.into(), message: refusal.to_string() }
}

/// The answer of a PD that does not lead, by which clients look for the leader.
pub(super) fn not_leader() -> Status {
    Status::unavailable(Refusal::NotLeader.to_string())
}

impl PdService {
    /// Refuses requests that another PD should get, or another cluster.
    pub(super) fn check(&self, header: Option<&pdpb::RequestHeader>) -> Result<(), Status> {
        if !self.shell.leads() {
            return Err(not_leader());
        }
        self.check_cluster(header)
    }

    /// Refuses requests that another cluster should get.
    pub(super) fn check_cluster(&self, header: Option<&pdpb::RequestHeader>) -> Result<(), Status> {
        let got = header.map_or(0, |header| header.cluster_id);
        let need = self.member.cluster_id;
        if got == need {
            return Ok(());
        }
        let text = format!("mismatch cluster id, need {need} but got {got}");
        Err(Status::failed_precondition(text))
    }

    #[expect(clippy::unnecessary_wraps, reason = "as the responses have it")]
    pub(super) fn header(&self, error: Option<pdpb::Error>) -> Option<pdpb::ResponseHeader> {
        Some(pdpb::ResponseHeader { cluster_id: self.member.cluster_id, error })
    }

    /// Runs a mutation. Returns the header with its result, and its answer or the default. Fails if
    /// this PD does not lead any more.
    pub(super) fn act<T: Default>(
        &self,
        input: impl FnOnce(&mut Core, Now) -> Result<T, Refusal>,
    ) -> Result<(Option<pdpb::ResponseHeader>, T), Status> {
        match self.shell.act(input) {
            Err(Refusal::NotLeader) => Err(not_leader()),
            answer => Ok(self.with_header(answer)),
        }
    }

    /// Runs a query of a bootstrapped cluster. Returns the header with its result, and its answer
    /// or the default.
    pub(super) fn view<T: Default>(
        &self,
        question: impl FnOnce(&Core, Now) -> Result<T, Refusal>,
    ) -> (Option<pdpb::ResponseHeader>, T) {
        self.with_header(self.shell.view(|core, now| {
            core.expect_bootstrapped()?;
            question(core, now)
        }))
    }

    pub(super) fn with_header<T: Default>(
        &self,
        answer: Result<T, Refusal>,
    ) -> (Option<pdpb::ResponseHeader>, T) {
        match answer {
            Ok(value) => (self.header(None), value),
            Err(refusal) => (self.header(Some(header_error(&refusal))), T::default()),
        }
    }
}
