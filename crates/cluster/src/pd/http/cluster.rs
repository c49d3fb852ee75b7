//! `/pd/api/v1/` members, leader, health, versions: the PDs and their cluster as a whole.

use super::{
    answer::{compact_with, pretty, text, without_empty},
    context::Context,
    forwarding,
};
use crate::pd::{go_text, group::MemberPlace, member::VERSION};
use axum::{
    Router,
    extract::{Path, State},
    http::StatusCode,
    response::Response,
    routing::{get, post},
};
use proto::pdpb;
use serde_json::{Value, json};

pub fn routes() -> Router<Context> {
    Router::new()
        .route("/members", get(members))
        .route("/leader", get(leader))
        .route("/health", get(health))
        .route("/ping", get(|| async {}))
        .route("/version", get(version))
        .route("/status", get(status))
        .route("/cluster", get(cluster))
        .route("/cluster/status", get(cluster_status))
        .route("/min-resolved-ts", get(min_resolved_ts))
        .route("/min-resolved-ts/{store}", get(min_resolved_ts))
        .route("/gc/safepoint", get(gc_safepoint))
        .route("/replication_mode/status", get(replication_status))
        .route("/leader/resign", post(resign))
        .route("/leader/transfer/{name}", post(transfer))
        .route("/scheduler-config", get(super::operators::scheduler_configs))
}

fn ok(value: &Value) -> Response {
    pretty(StatusCode::OK, value)
}

fn shown(member: &pdpb::Member) -> Value {
    without_empty(
        json!({
            "name": member.name,
            "member_id": member.member_id,
            "peer_urls": member.peer_urls,
            "client_urls": member.client_urls,
            "deploy_path": member.deploy_path,
            "binary_version": member.binary_version,
            "git_hash": member.git_hash,
        }),
        &["deploy_path", "git_hash"],
    )
}

pub async fn members(State(context): State<Context>) -> Response {
    let leader = context.member.leader(&context.shell).as_ref().map(shown);
    let members: Vec<Value> = context.member.all(&context.shell).iter().map(shown).collect();
    ok(&json!({
        "header": { "cluster_id": context.member.cluster_id },
        "members": members,
        "leader": leader,
        "etcd_leader": leader,
    }))
}

async fn leader(State(context): State<Context>) -> Response {
    let leader = context.member.leader(&context.shell);
    ok(&leader.map_or(Value::Null, |member| {
        json!({
            "name": member.name,
            "member_id": member.member_id,
            "peer_urls": member.peer_urls,
            "client_urls": member.client_urls,
        })
    }))
}

pub async fn health(State(context): State<Context>) -> Response {
    let own = context.member.id;
    let health = async |member: pdpb::Member| {
        let is_well = member.member_id == own || forwarding::answers(&member).await;
        json!({
            "name": member.name,
            "member_id": member.member_id,
            "client_urls": member.client_urls,
            "health": is_well,
        })
    };
    let all = context.member.all(&context.shell).into_iter().map(health);
    ok(&futures::future::join_all(all).await.into())
}

async fn version() -> Response {
    ok(&json!({ "version": VERSION, "build_time": "", "hash": "", "branch": "" }))
}

async fn status(State(context): State<Context>) -> Response {
    let started = context.shell.view(|core, _| core.started().as_secs());
    ok(&json!({
        "build_ts": "None",
        "version": VERSION,
        "git_hash": "None",
        "start_timestamp": started,
    }))
}

async fn cluster(State(context): State<Context>) -> Response {
    let max_peer_count = context.shell.view(|core, _| core.settings().policy().max_replicas);
    ok(&json!({ "id": context.member.cluster_id, "max_peer_count": max_peer_count }))
}

async fn cluster_status(State(context): State<Context>) -> Response {
    let (started, bootstrapped) =
        context.shell.view(|core, _| (core.started(), core.is_bootstrapped()));
    let mut json = json!({ "is_initialized": bootstrapped, "replication_status": "" });
    if bootstrapped {
        json["raft_bootstrap_time"] = json!(go_text::rfc3339(started));
    }
    ok(&json)
}

/// Answers 200 once the regions are known, for load balancers.
pub async fn ready(State(context): State<Context>) -> Response {
    let known = context.shell.view(|core, _| {
        core.is_bootstrapped() && core.regions().iter().all(|region| region.leader.is_some())
    });
    let status = if known { StatusCode::OK } else { StatusCode::INTERNAL_SERVER_ERROR };
    compact_with(status, &json!({ "region_loaded": known }))
}

async fn gc_safepoint(State(context): State<Context>) -> Response {
    let safe_point = context.shell.view(|core, _| core.gc_safe_point());
    ok(&json!({
        "service_gc_safe_points": [],
        "min_service_gc_safe_point": 0,
        "gc_safe_point": safe_point,
    }))
}

async fn replication_status() -> Response {
    ok(&json!({ "mode": "majority", "dr-auto-sync": { "label_key": "", "state": "" } }))
}

async fn resign(State(context): State<Context>) -> Response {
    hand_over(&context, None, "The resign command is submitted.")
}

async fn transfer(State(context): State<Context>, Path(name): Path<String>) -> Response {
    hand_over(&context, Some(&name), "The transfer command is submitted.")
}

/// Lets another member lead: the named one, or any.
fn hand_over(context: &Context, to: Option<&str>, said: &str) -> Response {
    let Some(group) = context.shell.group() else {
        let said = "no other member of this PD can lead: there is only this one";
        return text(StatusCode::INTERNAL_SERVER_ERROR, said);
    };
    let own = context.member.id;
    let fits =
        |member: &&MemberPlace| member.id() != own && to.is_none_or(|name| name == member.name);
    let Some(next) = context.member.group.iter().find(fits) else {
        let said = "no valid pd to transfer etcd leader";
        return text(StatusCode::INTERNAL_SERVER_ERROR, said);
    };
    group.hand_over(to.map(|_| next.id()));
    text(StatusCode::OK, said)
}

async fn min_resolved_ts() -> Response {
    ok(&json!({ "min_resolved_ts": 0, "is_real_time": false, "persist_interval": "1s" }))
}
