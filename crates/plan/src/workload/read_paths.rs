//! The read paths of a plan: where they can run, and the settings that they need.

use crate::{
    Plan, PlanError,
    config::{ApiVersion, ClientName, Config, WorkloadName},
};
pub use proto::read_paths::ReadPath;
use transactions::{Feature, Support};

/// The default of `--prefix` for read paths on an attached cluster. A run completes the table's id.
pub const ATTACHED_TABLE: &str = "t-jep";
/// The length of the beginning that a table's keys share: `t` and the table's id.
pub const TABLE_BYTES: usize = 9;

/// Without a capacity, a small block cache disables the engine. The interval is its minimum.
const OF_MEMORY_ENGINE: [&str; 3] = [
    "in-memory-engine.enable=true",
    "in-memory-engine.capacity=256MB",
    "in-memory-engine.gc-run-interval=10s",
];

/// What a path needs that these stores lack.
pub fn lacking(path: ReadPath, stores: &Support) -> Option<Feature> {
    let feature = match path {
        ReadPath::LogBackup => Feature::LogBackupFlush,
        ReadPath::Flashback => Feature::Flashback,
        ReadPath::MemoryEngine => Feature::MemoryEnginePage,
        _ => return None,
    };
    stores.lacks(feature).then_some(feature)
}

impl Plan {
    /// Rejects read paths that do not fit the rest of the plan.
    pub fn check_read_paths(&self) -> Result<(), PlanError> {
        use WorkloadName::{Bank, Counter, TxnRegister};
        let Config { target, cluster, workload, .. } = &self.config;
        let has = |path| self.config.workload.read_paths.contains(&path);
        let (is_attached, kind) = (target.capabilities().shared, self.traits());
        let unfit = match () {
            () if self.config.workload.read_paths.is_empty() => return Ok(()),
            () if !is_attached && !target.capabilities().server_settings => {
                "needs real TiKV: use --target binaries or attach"
            }
            () if is_attached
                && self.config.workload.read_paths != [ReadPath::Coprocessor].into() =>
            {
                "can only be coprocessor on an attached cluster"
            }
            () if is_attached && !begins_table(&workload.prefix) => {
                "needs a --prefix that can begin a table's keys: t and at most eight more characters"
            }
            () if cluster.api_version != ApiVersion::V1 => {
                "writes TiDB's tables, which need --api-version 1"
            }
            () if !kind.schedules_transactions
                && !matches!(workload.name, Bank | Counter | TxnRegister) =>
            {
                "needs --interleave, or --workload bank, counter or txn-register"
            }
            () if workload.client != ClientName::Direct => "needs --client direct",
            () if self.config.workload.change_feed => "cannot be combined with --change-feed",
            () if kind.schedules_transactions => return Ok(()),
            () if has(ReadPath::Flashback) => "flashback needs --interleave",
            () if !kind.allows_read_paths => {
                &format!("cannot be combined with --{}", kind.flag.unwrap_or_default())
            }
            () if workload.transactions.gc => "cannot be combined with --gc",
            () if workload.keys > 1_000 || workload.value_bytes > 32_768 => {
                "reads whole tables: use at most --keys 1000 and --value-bytes 32768"
            }
            () => return Ok(()),
        };
        Err(PlanError::Config(format!("--read-paths {unfit}")))
    }

    /// The paths that its target and its kind of run can have.
    pub fn all_read_paths(&self) -> impl Iterator<Item = ReadPath> {
        ReadPath::ALL.iter().copied().filter(|path| {
            if self.config.target.capabilities().shared {
                *path == ReadPath::Coprocessor
            } else {
                *path != ReadPath::Flashback || self.traits().schedules_transactions
            }
        })
    }

    /// If its concurrent clients write a table: what their keys begin with, before four digits.
    ///
    /// The table's id and the handles are ASCII. So the keys are readable, and the id is negative,
    /// which that of a TiDB table never is.
    pub fn row_prefix(&self) -> Option<String> {
        let prefix = &self.config.workload.prefix;
        let table = if begins_table(prefix) || !self.config.target.is_ours() {
            format!("{prefix:0<TABLE_BYTES$}")
        } else {
            // Runs that share a cluster differ in the end of their prefix.
            format!("t{:0>8}", prefix.get(prefix.len().saturating_sub(8)..).unwrap_or_default())
        };
        (!self.config.workload.read_paths.is_empty() && self.traits().runs_workload())
            .then(|| table + "_rrow:")
    }

    pub(crate) fn read_path_settings(&self) -> impl Iterator<Item = &'static str> {
        OF_MEMORY_ENGINE
            .into_iter()
            .filter(|_| self.config.workload.read_paths.contains(&ReadPath::MemoryEngine))
    }
}

fn begins_table(prefix: &str) -> bool {
    prefix.starts_with('t') && prefix.len() <= TABLE_BYTES && prefix.is_ascii()
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::{
        config::TargetConfig,
        fixtures::{attached, binaries},
    };

    fn plan(target: TargetConfig, prefix: &str) -> Plan {
        let mut plan = Plan::draw(Config::default()).expect("a plan");
        let workload = &mut plan.config.workload;
        (workload.name, workload.client) = (WorkloadName::Bank, ClientName::Direct);
        (workload.keys, workload.prefix) = (10, prefix.into());
        plan.config.target = target;
        plan.config.workload.read_paths = plan.all_read_paths().collect();
        plan
    }

    #[test]
    fn an_attached_cluster_gets_only_the_coprocessor_and_only_under_the_prefix() {
        for (prefix, fits) in
            [(ATTACHED_TABLE, true), ("t1", true), ("a/", false), ("test-of-ours/", false)]
        {
            let mut plan = plan(attached(), prefix);
            assert_eq!(plan.check_read_paths().is_ok(), fits, "{prefix}");
            assert!(plan.row_prefix().expect("a table").starts_with(prefix));
            plan.config.workload.read_paths.insert(ReadPath::Backup);
            assert!(plan.check_read_paths().expect_err("a backup").to_string().contains("only"));
        }
    }

    #[test]
    fn any_prefix_gives_a_table_on_a_cluster_of_our_own() {
        for (prefix, rows) in [("", "t00000000_rrow:"), ("____000002/", "t_000002/_rrow:")] {
            let mut plan = plan(binaries(&[], None), prefix);
            plan.check_read_paths().expect("all that fit");
            assert_eq!(plan.row_prefix().as_deref(), Some(rows));
            plan.config.workload.read_paths.insert(ReadPath::Flashback);
            plan.check_read_paths().expect_err("a history cannot have a flashback");
        }
    }
}
