//! Requests to a PD that does not lead: it forwards them to the leader, as real PD does.
//!
//! In: a request. Out: the leader's answer. Questions about this very member are answered here, and
//! so is everything that the caller allows a follower to answer. A request is forwarded once.

use axum::{
    body::Body,
    extract::{Request, State},
    http::{HeaderValue, StatusCode, Uri, header},
    middleware::Next,
    response::{IntoResponse, Response},
};
use proto::pdpb;
use std::time::Duration;
use tokio::time;
use tonic::transport::{Channel, Endpoint};
use tower_service::Service;

use super::context::Context;

/// The header that allows a follower to answer.
const FOLLOWER_MAY: &str = "PD-Allow-follower-handle";
/// The header that says which follower has forwarded a request.
const FORWARDED_BY: &str = "PD-Redirector";
/// The paths that every member answers for itself.
const OWN: [&str; 6] = ["/members", "/leader", "/health", "/ping", "/version", "/status"];
/// The headers of one connection, which mean nothing on the next.
const OF_CONNECTION: [header::HeaderName; 5] =
    [header::CONNECTION, header::HOST, header::TE, header::TRANSFER_ENCODING, header::UPGRADE];
const LEADER_WITHIN: Duration = Duration::from_secs(3);
const POLL_INTERVAL: Duration = Duration::from_millis(50);
const ANSWERED_WITHIN: Duration = Duration::from_secs(3);

/// Answers here if this PD leads, and otherwise asks the leader.
pub async fn to_leader(
    State(context): State<Context>,
    mut request: Request,
    next: Next,
) -> Response {
    let is_own = OWN.contains(&request.uri().path());
    if context.shell.leads() || is_own || request.headers().contains_key(FOLLOWER_MAY) {
        return next.run(request).await;
    }
    let is_forwarded = request.headers().contains_key(FORWARDED_BY);
    let leader = context.member.leader(&context.shell);
    if is_forwarded && leader.is_none_or(|leader| leader.member_id != context.member.id) {
        let said = "redirect to not leader\n";
        return (StatusCode::INTERNAL_SERVER_ERROR, said).into_response();
    }
    let Some(leader) = await_leader(&context).await else {
        return (StatusCode::SERVICE_UNAVAILABLE, "no leader\n").into_response();
    };
    if leader.member_id == context.member.id {
        return next.run(request).await;
    }
    for name in OF_CONNECTION {
        request.headers_mut().remove(name);
    }
    let own = HeaderValue::from_str(&context.member.name);
    let own = own.unwrap_or(HeaderValue::from_static("pd"));
    request.headers_mut().insert(FORWARDED_BY, own);
    // The routes below see the path without its beginning.
    let path = request.uri().path_and_query().map_or("/", |path| path.as_str());
    *request.uri_mut() = format!("/pd/api/v1{path}").parse().unwrap_or_default();
    match ask(&leader, request).await {
        Ok(answer) => answer,
        Err(reason) => {
            tracing::debug!(%reason, "the leader is unreachable");
            let message = "[PD:apiutil:ErrRedirect]redirect failed\n";
            (StatusCode::INTERNAL_SERVER_ERROR, message).into_response()
        }
    }
}

/// Waits for a leader, but not for long. This PD itself counts once it certainly leads.
async fn await_leader(context: &Context) -> Option<pdpb::Member> {
    let look = async {
        loop {
            let leader = context.member.leader(&context.shell);
            let is_sure =
                |it: &pdpb::Member| it.member_id != context.member.id || context.shell.leads();
            if let Some(leader) = leader.filter(is_sure) {
                return leader;
            }
            time::sleep(POLL_INTERVAL).await;
        }
    };
    time::timeout(LEADER_WITHIN, look).await.ok()
}

async fn ask(member: &pdpb::Member, request: Request) -> Result<Response, String> {
    let mut channel = channel(member).ok_or("the leader has no address")?;
    let ready = std::future::poll_fn(|context| channel.poll_ready(context));
    ready.await.map_err(|error| error.to_string())?;
    let answer = channel.call(request.map(tonic::body::Body::new)).await;
    Ok(answer.map_err(|error| error.to_string())?.map(Body::new))
}

fn channel(member: &pdpb::Member) -> Option<Channel> {
    let endpoint = Endpoint::from_shared(member.client_urls.first()?.clone()).ok()?;
    Some(endpoint.connect_timeout(ANSWERED_WITHIN).timeout(ANSWERED_WITHIN).connect_lazy())
}

/// Returns true if another member answers.
pub async fn answers(member: &pdpb::Member) -> bool {
    let ping = Request::builder().uri(Uri::from_static("/pd/api/v1/ping")).body(Body::empty());
    let Ok(ping) = ping else { return false };
    let answer = time::timeout(ANSWERED_WITHIN, ask(member, ping)).await;
    answer.is_ok_and(|answer| answer.is_ok_and(|answer| answer.status().is_success()))
}
