//! Runs of generated sequences of raw calls.

use super::{
    INTERLEAVINGS, RawSequences, RunKind, Traits, interleave,
    stored_episodes::{EPISODES_MAX, saved},
};
use crate::episodes::raw::{Format, Sequence, Setup, Step};
use crate::{
    Plan,
    config::{ApiVersion, ClientName, ClusterShape, Config, DiskMode, ServerSetting, WorkloadName},
};

/// Sequences of raw calls and background work, each on its own keys.
pub const RAW_SEQUENCES: Traits = Traits {
    own_workload: Some("raw-sequences"),
    schedules_transactions: false,
    records_operations: false,
    lists_episodes: |plan| !listed(plan).is_empty(),
    allows_read_paths: false,
    not_simulated: Some("raw sequences need real processes and cannot be simulated"),
    run_name: Some("raw-sequences"),
    prefers_direct_client: true,
    requested: || RunKind::RawSequences(RawSequences::default()),
    check,
    settings: |_| SETTINGS.to_vec(),
    describe: |plan| interleave::describe(plan, "raw sequences", listed(plan).len()),
    found: |plan, run| {
        saved(run, listed).map(|it| (!it.is_empty()).then(|| plan.with_sequences(it)))
    },
    ..INTERLEAVINGS
};

/// TiKV's defaults, in the place of the profile's. With them the regions of past sequences cost little.
const SETTINGS: [&str; 3] = [
    "raftstore.hibernate-regions=true",
    "raftstore.pd-heartbeat-tick-interval=1m",
    "resolved-ts.advance-ts-interval=20s",
];

impl Plan {
    /// The same plan with these raw sequences instead of a search.
    #[must_use]
    pub fn with_sequences(&self, sequences: Vec<Sequence>) -> Self {
        let mut plan = self.clone();
        if let Some(first) = sequences.first() {
            set_format(&mut plan.config.cluster, first.setup.format);
        }
        Self {
            kind: RunKind::RawSequences(RawSequences { sequences, ..RawSequences::default() }),
            ..plan
        }
    }

    /// Makes it run each raw sequence this many times if a call races with one of its requests.
    /// Their overlap at the client does not prove that they met in the store.
    pub fn repeat_races(&mut self, times: usize) {
        if let RunKind::RawSequences(raw) = &mut self.kind {
            for sequence in std::mem::take(&mut raw.sequences) {
                let races =
                    sequence.steps.iter().any(|it| it.during.is_some() && !it.verb.is_shared());
                raw.sequences.extend(vec![sequence; if races { times } else { 1 }]);
            }
        }
    }

    /// The storage formats that a search of raw sequences takes in turn, the configured one first.
    pub fn raw_formats(&self) -> Vec<Format> {
        match &self.config.cluster {
            it if it.api_version == ApiVersion::V2 => vec![Format::V2],
            it if it.enable_ttl => vec![Format::V1Ttl],
            _ if self.requires_api_v1() || self.config.workload.client != ClientName::Direct => {
                vec![Format::V1]
            }
            _ => Format::ALL.into(),
        }
    }

    /// Rejects a raw sequence with an impossible error. That is no part of [`Plan::check`], because
    /// the directory of a run that had one must still open.
    pub(crate) fn check_raw_fates(&self) -> Result<(), String> {
        for (at, sequence) in listed(self).iter().enumerate() {
            sequence
                .check_fates()
                .map_err(|why| format!("kind.raw-sequences.sequences[{at}].{why}"))?;
        }
        Ok(())
    }

    pub(crate) fn requires_api_v1(&self) -> bool {
        matches!(self.kind, RunKind::RawSequences(RawSequences { only_api_v1: true, .. }))
    }

    /// The configuration of the cluster for a raw sequence. The user's settings win.
    pub fn started_with(&self, setup: &Setup) -> Config {
        let mut config = self.started();
        set_format(&mut config.cluster, setup.format);
        if let Some(settings) = config.target.settings_mut() {
            settings.splice(0..0, setup.lines().map(ServerSetting::built_in));
        }
        config
    }
}

fn set_format(cluster: &mut ClusterShape, format: Format) {
    cluster.api_version = if format == Format::V2 { ApiVersion::V2 } else { ApiVersion::V1 };
    cluster.enable_ttl = format == Format::V1Ttl;
}

fn listed(plan: &Plan) -> &[Sequence] {
    if let RunKind::RawSequences(listed) = &plan.kind { &listed.sequences } else { &[] }
}

fn check(plan: &Plan) -> Result<(), String> {
    let Config { target, cluster, workload, .. } = &plan.config;
    let needs_tikv = |it: &Step| !it.verb.is_embedded() || it.cf.is_some() || it.setup.is_some();
    let mut steps = listed(plan).iter().flat_map(Sequence::all_steps);
    let unsupported = steps.find(|it| !target.capabilities().real_tikv && needs_tikv(it));
    let unfit = match () {
        () if !target.capabilities().own_processes => {
            "crashes stores and deletes their data: use --target binaries or embedded"
        }
        () if workload.lie.is_some() => "checks its own calls: omit --lie",
        () if workload.client == ClientName::Direct
            && listed(plan)
                .iter()
                .flat_map(Sequence::all_steps)
                .any(|step| !step.errors.is_empty()) =>
        {
            "gives errors only to a client library: use tikv-client or --client-command"
        }
        () if workload.operations.is_some()
            || workload.atomic != workload.name.atomic()
            || interleave::has_workload_flags(workload)
            || plan.config.workload.change_feed =>
        {
            "generates its own calls and GC: omit flags such as --operations, --atomic and --gc"
        }
        () if matches!(cluster.disk_faults, DiskMode::Fuse | DiskMode::System)
            || cluster.small_disks
            || plan.config.cluster.zones > 0 =>
        {
            "starts its own clusters: omit --disk-faults and --zones"
        }
        () if workload.name != WorkloadName::Register => "needs that workload in config.workload",
        () if let Some(step) = unsupported => &format!(
            "needs --target binaries for this plan's {}",
            step.cf.map_or(step.verb.name(), |_| "column family")
        ),
        () if listed(plan).len() > EPISODES_MAX => "takes at most 1000 sequences",
        () => {
            interleave::check_cluster(plan)?;
            return listed(plan).iter().enumerate().try_for_each(|(at, it)| {
                let fits_client = if workload.client == ClientName::Direct {
                    Ok(())
                } else {
                    it.check_for_library()
                };
                it.check()
                    .and(fits_client)
                    .map_err(|why| format!("kind.raw-sequences.sequences[{at}]: {why}"))
            });
        }
    };
    Err(format!("--interleave --workload register {unfit}"))
}
