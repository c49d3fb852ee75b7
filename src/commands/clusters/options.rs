//! The checked options of `cluster up`, which can be handed to a detached supervisor.
//!
//! In: the flags. Out: a [`ClusterOptions`], and the cluster's shape, which the data of an earlier
//! life may decide.

use super::{
    directory::{ClusterDirectory, drawn_tag},
    ports::FirstPorts,
};
use crate::{cli::UpArgs, failure::Failure};
use plan::config::{ClusterShape, DefectSpec};
use serde::{Deserialize, Serialize};

/// The default ports of PD, a store and its status, as TiKV's; the dashboard's is the playground's
/// for Grafana.
const DEFAULT_PORTS: (u16, u16, u16, u16) = (2379, 20160, 20180, 3000);

/// The checked options of `cluster up`.
#[derive(Debug, Serialize, Deserialize)]
pub struct ClusterOptions {
    /// The flags as they were given.
    pub flags: UpArgs,
    /// The cluster's directory.
    pub directory: ClusterDirectory,
    /// The ports to begin with.
    pub ports: FirstPorts,
}

impl ClusterOptions {
    /// Checks the flags; an error is one sentence that names the flag to change.
    pub fn checked(args: &UpArgs) -> Result<Self, Failure> {
        if let Some((flag, count)) = args.components.requested().find(|(_, count)| *count != 0) {
            return Err(Failure::usage(format!(
                "{flag} {count}: the embedded cluster is PD and TiKV only; omit {flag}, or pass 0"
            )));
        }
        if let Some(mode) = args.mode.as_deref().filter(|mode| *mode != "tikv-slim") {
            return Err(Failure::usage(format!(
                "--mode {mode}: the embedded cluster is PD and TiKV only; omit --mode, or pass \
                 tikv-slim"
            )));
        }
        if let Some(version) = &args.version {
            return Err(Failure::usage(format!(
                "{version:?} is not a flag, and the embedded cluster has no versions: omit it, or \
                 test real TiKV with test --target playground --version VERSION"
            )));
        }
        if args.host.is_unspecified() {
            return Err(Failure::usage(format!(
                "--host {} is not an address that a client can connect to: pass one of this \
                 machine's addresses",
                args.host
            )));
        }
        let shifted = |flag: Option<u16>, default: u16| match flag.unwrap_or(default) {
            0 => Err(Failure::usage(
                "a port cannot be 0: omit the flag, or pass the first port to try",
            )),
            port => port.checked_add(args.port_offset).ok_or_else(|| {
                Failure::usage(format!(
                    "--port-offset {} leaves no room above port {port}: ports end at 65535",
                    args.port_offset
                ))
            }),
        };
        let (pd, kv, status, dashboard) = DEFAULT_PORTS;
        let ports = FirstPorts {
            pd: shifted(args.pd_port, pd)?,
            kv: shifted(args.kv_port, kv)?,
            status: shifted(None, status)?,
            dashboard: shifted(None, dashboard)?,
            requested: args.pd_port.is_some() || args.kv_port.is_some() || args.port_offset != 0,
        };
        let tag = args.tag.clone().unwrap_or_else(drawn_tag);
        let directory = ClusterDirectory::of(&args.runs_dir, &tag)?;
        let options = Self { flags: args.clone(), directory, ports };
        options.shape(None)?;
        Ok(options)
    }

    /// Returns true if the data outlives the cluster.
    pub fn keeps_data(&self) -> bool {
        self.flags.tag.is_some()
    }

    /// Returns the cluster's shape: the flags over the shape of the existing data, or over the
    /// defaults.
    pub fn shape(&self, earlier: Option<&ClusterShape>) -> Result<ClusterShape, Failure> {
        let (flags, base) = (&self.flags, earlier.cloned().unwrap_or_default());
        let stores = flags.kv.unwrap_or(base.stores);
        let shape = ClusterShape {
            stores,
            pds: flags.pd.unwrap_or(base.pds),
            replicas: flags.replicas.unwrap_or(base.replicas.min(stores)),
            regions: flags.regions.unwrap_or(base.regions),
            region_max_keys: flags.region_max_keys.or(base.region_max_keys),
            enable_ttl: flags.enable_ttl || base.enable_ttl,
            api_version: flags.api_version.unwrap_or(base.api_version),
            profile: flags.profile.unwrap_or(base.profile),
            read: flags.read.unwrap_or(base.read),
            defects: DefectSpec::parse_all(&flags.defect)?,
            ..base
        };
        if let Some(earlier) = earlier {
            refuse_changes(self.directory.tag(), earlier, &shape)?;
        }
        // The flag for the stores is called `--kv` here.
        shape.check().map_err(|why| {
            Failure::usage(
                why.to_string().replace("--stores", "--kv").replace("--pd-count", "--pd"),
            )
        })?;
        Ok(shape)
    }
}

/// Refuses a shape that existing data cannot take: it can only get more stores.
fn refuse_changes(tag: &str, old: &ClusterShape, new: &ClusterShape) -> Result<(), Failure> {
    let (old_api, new_api) = (old.api_version.number(), new.api_version.number());
    let kept_stores = new.stores.min(old.stores);
    let fixed = [
        ("--kv", kept_stores, old.stores, "dropping a store would lose its data"),
        ("--pd", new.pds, old.pds, "its PD membership is fixed"),
        ("--replicas", new.replicas, old.replicas, "PD keeps its own setting"),
        ("--regions", new.regions, old.regions, "its regions are already split"),
        ("--api-version", new_api, old_api, "its keys are encoded for that version"),
    ];
    match fixed.into_iter().find(|(_, requested, there, _)| requested != there) {
        None => Ok(()),
        Some((flag, requested, there, why)) => Err(Failure::usage(format!(
            "{flag} {requested}: the cluster {tag} was created with {flag} {there}, and {why}; \
             omit {flag}, use another --tag, or remove the data: jepsen-tikv cluster clean --tag \
             {tag}"
        ))),
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::cli::{ClusterCommand, Command};

    fn options(flags: &[&str]) -> Result<ClusterOptions, Failure> {
        let all = ["jepsen-tikv", "cluster", "up"].iter().chain(flags).copied();
        match crate::cli::parse_from(all).expect("parses").command {
            Command::Cluster(args) => match args.command {
                ClusterCommand::Up(args) => ClusterOptions::checked(&args),
                other => panic!("{other:?}"),
            },
            other => panic!("{other:?}"),
        }
    }

    #[test]
    fn what_cannot_be_started_is_refused_with_its_flag_named() {
        for (flags, named) in [
            (vec!["--pd", "0"], "--pd is 0"),
            (vec!["--db", "1"], "--db 1"),
            (vec!["--tiflash", "2", "--db", "0"], "--tiflash 2"),
            (vec!["--ticdc", "1"], "--ticdc 1"),
            (vec!["--mode", "tidb"], "--mode tidb"),
            (vec!["walk"], "walk"),
            (vec!["v8.5.4"], "has no versions"),
            (vec!["--kv", "0"], "--kv is 0"),
            (vec!["--kv", "2", "--replicas", "3"], "--replicas 3 is more than --kv 2"),
            (vec!["--host", "0.0.0.0"], "--host"),
            (vec!["--port-offset", "60000"], "--port-offset 60000"),
            (vec!["--pd.port", "0"], "a port cannot be 0"),
            (vec!["--tag", "../x"], "--tag"),
            (vec!["--defect", "nonsense"], "nonsense"),
            (vec!["--region-max-keys", "1"], "--region-max-keys"),
        ] {
            let failure = options(&flags).expect_err(named);
            assert_eq!(failure.exit, crate::failure::Exit::Usage);
            assert!(failure.sentence.contains(named), "{named}: {failure}");
        }
    }

    #[test]
    fn a_playgrounds_command_line_is_taken_as_it_is_typed() {
        let typed = "--mode tikv-slim --tag walk --db 0 --tiflash 0 --kv 6 --pd 1 --host 127.0.0.1";
        let requested = options(&typed.split(' ').collect::<Vec<_>>()).expect("usable");
        assert_eq!(requested.shape(None).expect("usable").stores, 6);
        assert_eq!(requested.directory.tag(), "walk");
    }

    #[test]
    fn ttl_is_off_until_asked_for_and_stays_on() {
        let plain = options(&[]).and_then(|options| options.shape(None)).expect("usable");
        let with =
            options(&["--enable-ttl"]).and_then(|options| options.shape(None)).expect("usable");
        assert!(!plain.enable_ttl && with.enable_ttl);
        let again = options(&[]).and_then(|options| options.shape(Some(&with))).expect("usable");
        assert!(again.enable_ttl, "its data has values with a time to live");
    }

    #[test]
    fn a_small_cluster_has_as_many_replicas_as_stores() {
        let shape = |flags: &[&str]| {
            options(flags).and_then(|options| options.shape(None)).expect("usable")
        };
        assert_eq!((shape(&[]).stores, shape(&[]).replicas), (6, 3));
        assert_eq!((shape(&["--kv", "1"]).stores, shape(&["--kv", "1"]).replicas), (1, 1));
    }

    #[test]
    fn data_that_is_there_decides_and_can_only_grow() {
        let earlier =
            options(&["--kv", "3"]).and_then(|options| options.shape(None)).expect("usable");
        let again =
            |flags: &[&str]| options(flags).and_then(|options| options.shape(Some(&earlier)));
        assert_eq!(again(&[]).expect("usable"), earlier);
        assert_eq!(again(&["--kv", "4"]).expect("usable").stores, 4);
        for flags in [
            ["--pd", "3"],
            ["--kv", "2"],
            ["--replicas", "1"],
            ["--regions", "2"],
            ["--api-version", "2"],
        ] {
            let failure = again(&flags).expect_err(flags[0]);
            assert!(failure.sentence.contains("cluster clean --tag"), "{failure}");
        }
    }
}
