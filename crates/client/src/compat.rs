//! Names that earlier releases exported, kept so that programs written against them compile.

/// The former name of [`RpcAttempt`](crate::RpcAttempt).
#[deprecated(note = "use `RpcAttempt`")]
pub type Attempt = crate::RpcAttempt;

/// The former name of [`RequestOutcome`](crate::RequestOutcome).
#[deprecated(note = "use `RequestOutcome`")]
pub type Outcome = crate::RequestOutcome;

/// The former name of [`Operation`](crate::Operation).
#[deprecated(note = "use `Operation`")]
pub type Request = crate::Operation;

/// The former name of [`Answer`](crate::Answer).
#[deprecated(note = "use `Answer`")]
pub type Response = crate::Answer;

/// The former name of [`PdMember`](crate::pd_http::PdMember).
#[deprecated(note = "use `PdMember`")]
pub type Member = crate::pd_http::PdMember;

/// The former name of [`PdPeer`](crate::pd_http::PdPeer).
#[deprecated(note = "use `PdPeer`")]
pub type Peer = crate::pd_http::PdPeer;

/// The former name of [`PdRegion`](crate::pd_http::PdRegion).
#[deprecated(note = "use `PdRegion`")]
pub type Region = crate::pd_http::PdRegion;

/// The former name of [`PdStore`](crate::pd_http::PdStore).
#[deprecated(note = "use `PdStore`")]
pub type Store = crate::pd_http::PdStore;

/// Makes ring the default cryptography of rustls in this process, unless there is one already.
#[deprecated(note = "`http_client` and `Security::load` do this")]
pub fn use_ring() {
    crate::security::use_ring();
}
