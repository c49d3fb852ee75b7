//! Asks a client program which plans it can execute.
//!
//! A library connects before its program responds to the handshake, so this needs a cluster. It
//! starts one, shakes hands with a process for each plan, and terminates all of them. It records nothing.

use crate::{
    RunError,
    interrupt::{Interrupt, Urgency},
    stage::{program_transactions, transactional_options},
};
pub use client::HandshakeError;
use client::{ProgramOptions, ProgramUse, ScheduledApi};
use futures::future::{BoxFuture, join_all};
use plan::{
    Plan,
    config::{AtomicMode, hide_arguments},
    kind::RunKind,
};
use run_directory::RunDirectory;
use std::time::Duration;
use targets::{observe::observed_cluster::ObservedCluster, under_test::UnderTest};

/// A library may read while it connects.
const HEALTHY_WITHIN: Duration = Duration::from_mins(2);

/// A program's response to the handshake of one plan.
pub type Response = Result<(), HandshakeError>;

/// Returns the response for each plan. They must have the same program, target and API version.
/// The cluster is that of the first, with its files in `home`.
pub fn ask<'a>(
    plans: &'a [Plan],
    home: &'a RunDirectory,
    interrupt: &'a Interrupt,
) -> BoxFuture<'a, Result<Vec<Response>, RunError>> {
    Box::pin(async move {
        let Some(first) = plans.first() else { return Ok(Vec::new()) };
        let config = first.started();
        let target = tokio::select! {
            biased;
            () = interrupt.at_least(Urgency::Early) => return Err(RunError::Interrupted),
            target = UnderTest::start(&config, home) => target?,
        };
        let ask_all = async {
            target.await_healthy(HEALTHY_WITHIN).await?;
            Ok(join_all(plans.iter().map(|plan| shake_hands(plan, &target))).await)
        };
        let responses = tokio::select! {
            biased;
            () = interrupt.at_least(Urgency::Early) => Err(RunError::Interrupted),
            responses = ask_all => responses,
        };
        target.terminate().await;
        responses
    })
}

async fn shake_hands(plan: &Plan, target: &UnderTest) -> Response {
    let config = &plan.config;
    let op_timeout = Duration::from_millis(config.workload.op_timeout_ms);
    let program_use = match plan.kind {
        RunKind::RawSequences(_) => ProgramUse::Scheduled(ScheduledApi::Raw),
        RunKind::Interleavings(_) => ProgramUse::Scheduled(ScheduledApi::Transactional),
        _ if config.workload.name.is_transactional() => {
            let options = transactional_options(config, op_timeout);
            ProgramUse::Transactions(program_transactions::needs(config, &options))
        }
        _ => ProgramUse::Raw,
    };
    let (start, log) = target.client_program(config);
    let options = ProgramOptions {
        pd_endpoints: target.client_endpoints(),
        atomic: config.workload.atomic == AtomicMode::On,
        op_timeout,
        security: target.security().cloned(),
        api_version: config.cluster.api_version.into(),
        log,
    };
    match program_use.offer_to(start(), &options).await {
        Err(HandshakeError::Rejected(error)) => {
            Err(HandshakeError::Rejected(hide_arguments(&config.workload.client_words(), &error)))
        }
        response => response,
    }
}
