//! PD: members, ids, TSO, the registry of stores and regions, and replica scheduling.
//!
//! In: a [`PdConfig`]. Out: a process that serves gRPC and HTTP on one port. `core` decides;
//! `shell` provides clock, disk and streams; `grpc` and `http` translate. None of it knows how a
//! store carries out its steps.

pub(crate) mod core;
#[allow(clippy::disallowed_types, clippy::disallowed_methods, reason = "the real disk")]
mod disk;
mod go_text;
#[allow(
    clippy::disallowed_methods,
    reason = "the driver of a group brings a thread; `member` and `log` decide without"
)]
pub(crate) mod group;
#[allow(clippy::disallowed_methods, reason = "real calls run side by side")]
mod grpc;
#[allow(clippy::disallowed_types, reason = "axum's maps of arguments")]
mod http;
mod member;
#[allow(
    clippy::disallowed_types,
    clippy::disallowed_methods,
    reason = "the real shell brings clock and chance"
)]
mod shell;

pub mod unserved;

use self::core::Refusal;
use crate::{process::Ready, process_clock::ProcessClock};
use cluster_settings::{defects::Defects, profile::Profile};
use disk::Disk;
use futures::future::BoxFuture;
use group::Group;
pub use group::{GroupConfig, MemberPlace};
use grpc::PdService;
pub(crate) use member::CLUSTER_VERSION;
use member::Member;
use proto::{
    health::health_server::HealthServer, keyspacepb::keyspace_server::KeyspaceServer,
    pdpb::pd_server::PdServer,
};
use shell::{Settings, Shell};
use std::{
    future::Future,
    io,
    net::{IpAddr, SocketAddr},
    path::PathBuf,
    sync::Arc,
    time::Duration,
};
use tokio::{net::TcpListener, signal::unix};
use tonic::{
    service::Routes,
    transport::{Server, server::TcpIncoming},
};

/// The configuration of one PD process.
#[derive(Debug, Clone)]
pub struct PdConfig {
    /// PD's name (`pd1`).
    pub name: String,
    /// The data directory.
    pub data_dir: PathBuf,
    /// The address for gRPC and HTTP; port 0 = pick one.
    pub client_addr: SocketAddr,
    /// The address at which others call it; `None` = where it serves.
    pub advertise: Option<SocketAddr>,
    /// The profile that sets its intervals.
    pub profile: Profile,
    /// The initial number of replicas of a region.
    pub max_replicas: u32,
    /// The PDs that are one with this one; `None` = it is alone.
    pub group: Option<GroupConfig>,
    /// The deliberate defects.
    pub defects: Defects,
}

/// The reason that a PD cannot go on.
#[derive(Debug, thiserror::Error)]
pub enum PdError {
    /// The operating system refused.
    #[error("{0}")]
    Io(#[from] std::io::Error),
    /// A region needs at least one replica.
    #[error("a region needs at least one replica")]
    NoReplicas,
    /// The server broke down.
    #[error("PD's server: {0}")]
    Server(#[from] tonic::transport::Error),
}

/// The interval between two looks whether a new group has begun.
const GROUP_POLL_INTERVAL: Duration = Duration::from_millis(20);
/// The interval between writes of the region cache, if it changed.
const REGIONS_SAVED_EVERY: Duration = Duration::from_secs(1);

/// Serves until told to end (SIGTERM, SIGINT).
#[expect(clippy::disallowed_methods, reason = "only a real PD runs this")]
pub fn run(config: PdConfig) -> Result<(), PdError> {
    let runtime =
        tokio::runtime::Builder::new_multi_thread().worker_threads(2).enable_all().build()?;
    let ended = runtime.block_on(async {
        let mut terminate = unix::signal(unix::SignalKind::terminate())?;
        let mut interrupt = unix::signal(unix::SignalKind::interrupt())?;
        let until = async move {
            tokio::select! {
                _ = terminate.recv() => {}
                _ = interrupt.recv() => {}
            }
        };
        let announce = |client_addr| Ready::Pd { client_addr }.announce();
        serve(config, Box::new(announce), Box::pin(until)).await
    });
    // Clients keep their streams open as long as they like; the shutdown does not wait for them.
    runtime.shutdown_background();
    ended
}

/// Serves on the caller's runtime until `until`, and announces its address through `ready`.
/// Everything is boxed, so that callers do not compile the server again.
#[inline(never)]
pub fn serve(
    config: PdConfig,
    ready: Box<dyn FnOnce(SocketAddr) -> io::Result<()> + Send>,
    until: BoxFuture<'static, ()>,
) -> BoxFuture<'static, Result<(), PdError>> {
    Box::pin(serve_until(config, ready, until))
}

#[expect(clippy::disallowed_methods, reason = "only a real PD runs this")]
async fn serve_until(
    config: PdConfig,
    ready: impl FnOnce(SocketAddr) -> io::Result<()>,
    until: impl Future<Output = ()>,
) -> Result<(), PdError> {
    if config.max_replicas == 0 {
        return Err(PdError::NoReplicas);
    }
    let listener = TcpListener::bind(config.client_addr).await.map_err(|error| {
        io::Error::new(error.kind(), format!("cannot serve on {}: {error}", config.client_addr))
    })?;
    let addr = listener.local_addr()?;
    let timing = config.profile.timing();
    let disk = Disk::open(&config.data_dir)?;
    disk.refuse_change_of_members(config.group.is_some())?;
    let client_url = format!("http://{}", config.advertise.unwrap_or(addr));
    let join = |group| {
        let (own, place) = ((&*config.name, &*client_url), (&*config.data_dir, timing.pd_tick_ms));
        Group::join(own, group, place, ProcessClock::own())
    };
    let group = config.group.as_ref().map(join).transpose()?;
    let (max_replicas, defects) = (config.max_replicas, config.defects);
    let settings = Settings { timing, max_replicas, defects };
    let shell = Shell::open(disk, group, settings, ProcessClock::own())?;
    tokio::pin!(until);
    let cluster_id = tokio::select! {
        cluster_id = begin(&shell) => cluster_id,
        () = &mut until => return Ok(()),
    };
    let places = config.group.map_or_default(|group| group.members);
    let own = places.iter().find(|member| member.name == config.name);
    let member = Member {
        id: own.map_or_else(|| shell.view(|core, _| core.member_id()), MemberPlace::id),
        name: config.name,
        cluster_id,
        deploy_path: program_folder(),
        client_url,
        data_dir: config.data_dir.display().to_string(),
        group: places,
    };
    let server = Server::builder()
        .accept_http1(true)
        .add_routes(routes(&shell, member, addr.ip()))
        .serve_with_incoming(TcpIncoming::from(listener).with_nodelay(Some(true)));
    ready(addr)?;
    tokio::select! {
        ended = server => Ok(ended?),
        () = tick(&shell, Duration::from_millis(timing.patrol_ms)) => Ok(()),
        () = save_regions(&shell) => Ok(()),
        () = until => Ok(()),
    }
}

/// Waits until the cluster has an id, which the first leader of a group gives it.
async fn begin(shell: &Shell) -> u64 {
    loop {
        if let Some(id) = shell.cluster_id() {
            return id;
        }
        // The others wait for the leader.
        let _ = shell.act(|_, _| Ok(()));
        tokio::time::sleep(GROUP_POLL_INTERVAL).await;
    }
}

/// The routes of gRPC and HTTP.
fn routes(shell: &Arc<Shell>, member: Member, own: IpAddr) -> Routes {
    let service = PdService::new(Arc::clone(shell), member.clone());
    let mut routes = Routes::default()
        .add_service(PdServer::new(service.clone()))
        .add_service(KeyspaceServer::new(service.clone()))
        .add_service(HealthServer::new(service));
    let grpc = std::mem::take(routes.axum_router_mut());
    *routes.axum_router_mut() = http::with_http(grpc, Arc::clone(shell), member, own);
    routes
}

/// The folder of this program, which tools show; empty if the system does not tell.
fn program_folder() -> String {
    let program = std::env::current_exe().ok();
    let folder = program.as_deref().and_then(std::path::Path::parent);
    folder.map_or_default(|folder| folder.display().to_string())
}

/// Lets time pass for the core, for ever.
async fn tick(shell: &Shell, every: Duration) {
    let mut ticks = tokio::time::interval(every);
    // A PD that was paused for a while has missed its ticks; they are not made up for.
    ticks.set_missed_tick_behavior(tokio::time::MissedTickBehavior::Skip);
    loop {
        ticks.tick().await;
        let ticked = shell.act(|core, now| {
            core.tick(now);
            Ok(())
        });
        match ticked {
            Ok(()) | Err(Refusal::NotLeader) => {}
            Err(refusal) => tracing::error!(%refusal, "scheduling is stalled"),
        }
    }
}

/// Writes the region cache periodically, for ever.
async fn save_regions(shell: &Arc<Shell>) {
    let mut saved_revision = shell.view(|core, _| core.regions().revision());
    loop {
        tokio::time::sleep(REGIONS_SAVED_EVERY).await;
        let revision = shell.view(|core, _| core.regions().revision());
        if revision == saved_revision {
            continue;
        }
        let shell = Arc::clone(shell);
        #[expect(clippy::disallowed_methods, reason = "a real disk blocks")]
        let saving = tokio::task::spawn_blocking(move || shell.save_regions());
        match saving.await {
            Ok(Ok(())) => saved_revision = revision,
            Ok(Err(error)) => tracing::warn!(%error, "cannot save the region cache"),
            Err(error) => tracing::error!(%error, "cannot save the region cache"),
        }
    }
}
