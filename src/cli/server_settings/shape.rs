//! The server settings that the clients and the nemesis must know too: the API version, TTL and
//! the number of replicas. They become part of the cluster's shape, as their flags do.

use crate::failure::Failure;
use campaigns::fuzz::Space;
use plan::config::{ApiVersion, ClusterShape, Config, Servers};
use toml::Value;

/// One of these settings, or the flag for it.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum ShapeSetting {
    Api(ApiVersion),
    Ttl(bool),
    Replicas(u32),
}

impl ShapeSetting {
    /// Returns the key, the flag and the value.
    fn parts(self) -> (&'static str, &'static str, String) {
        match self {
            Self::Api(it) => ("storage.api-version", "--api-version", it.number().to_string()),
            Self::Ttl(it) => ("storage.enable-ttl", "--enable-ttl", it.to_string()),
            Self::Replicas(it) => ("pd:replication.max-replicas", "--replicas", it.to_string()),
        }
    }

    fn flag(self) -> &'static str {
        self.parts().1
    }

    /// Returns a warning if the flag has another value.
    fn overridden_by(self, flag: Self) -> Option<String> {
        let (_, name, value) = flag.parts();
        (flag != self).then(|| format!("{name} overrides {self} with {value}"))
    }

    /// Returns the value that a cluster has for the same key.
    fn of(self, shape: &ClusterShape) -> Self {
        match self {
            Self::Api(_) => Self::Api(shape.api_version),
            Self::Ttl(_) => Self::Ttl(shape.has_ttl()),
            Self::Replicas(_) => Self::Replicas(shape.replicas),
        }
    }

    fn set(self, shape: &mut ClusterShape) {
        match self {
            Self::Api(it) => shape.api_version = it,
            Self::Ttl(it) => shape.enable_ttl = it,
            Self::Replicas(it) => shape.replicas = it,
        }
    }
}

impl std::fmt::Display for ShapeSetting {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        let (key, _, value) = self.parts();
        write!(f, "{key}={value}")
    }
}

/// Those that the user gave, at most one for each key.
#[derive(Debug, Clone, Default)]
pub struct ShapeSettings(pub Vec<ShapeSetting>);

impl ShapeSettings {
    /// Sets the key of a flag, and returns its earlier value if that differs. Fails if these servers
    /// have no such key or value.
    pub(super) fn set(
        &mut self,
        servers: Servers,
        flag: &str,
        value: &Value,
    ) -> Result<Option<String>, ()> {
        let text = value.as_str().map_or_else(|| value.to_string(), str::to_owned);
        let new = match (servers == Servers::Pd, flag, value.as_integer().or(text.parse().ok())) {
            (false, "--api-version", Some(1)) => ShapeSetting::Api(ApiVersion::V1),
            (false, "--api-version", Some(2)) => ShapeSetting::Api(ApiVersion::V2),
            (false, "--enable-ttl", _) => ShapeSetting::Ttl(text.parse().map_err(drop)?),
            (true, "--replicas", Some(count @ 1..)) => {
                ShapeSetting::Replicas(count.try_into().map_err(drop)?)
            }
            _ => return Err(()),
        };
        let earlier = self.0.extract_if(.., |it| it.flag() == flag).next();
        self.0.push(new);
        // Whether TTL is possible depends on the API version.
        self.0.sort_by_key(|it| it.flag());
        Ok(earlier.filter(|it| *it != new).map(|it| it.parts().2))
    }

    /// Returns the words that pass these settings to another command.
    pub fn words(&self) -> Vec<String> {
        self.0.iter().flat_map(|it| ["--set".to_owned(), it.to_string()]).collect()
    }

    /// Applies each setting, unless one of `flags` overrides it or the command works only without
    /// it. `complete` adds the command's defaults and checks. Returns warnings for those left out.
    pub fn apply(
        &self,
        config: &mut Config,
        flags: &[ShapeSetting],
        complete: impl Fn(Config) -> Result<Config, Failure>,
    ) -> Vec<String> {
        let apply = |wanted: &ShapeSetting| {
            if let Some(flag) = flags.iter().find(|it| it.flag() == wanted.flag()) {
                return wanted.overridden_by(*flag);
            }
            let mut changed = config.clone();
            wanted.set(&mut changed.cluster);
            let why = match complete(changed.clone()) {
                Ok(complete) => obstacle(*wanted, &complete),
                Err(failure) => complete(config.clone()).is_ok().then_some(failure.sentence),
            };
            if why.is_none() {
                *config = changed;
            }
            why.map(|why| format!("ignoring {wanted}: {why}"))
        };
        self.0.iter().filter_map(apply).collect()
    }

    /// Restricts a search to these settings. Returns warnings for those that its plans choose instead.
    pub fn narrow(&self, space: &mut Space, draws_replicas: bool) -> Vec<String> {
        let narrow = |wanted: &ShapeSetting| {
            let why = match *wanted {
                ShapeSetting::Api(version) => {
                    let used = *space.api_version.get_or_insert(version);
                    return wanted.overridden_by(ShapeSetting::Api(used));
                }
                ShapeSetting::Ttl(true) if space.api_version == Some(ApiVersion::V2) => {
                    return None;
                }
                ShapeSetting::Ttl(_) => {
                    "each plan has TTL if its workload or API version needs it".into()
                }
                ShapeSetting::Replicas(count) if draws_replicas => {
                    let mut profile = space.profile.clone();
                    profile.replicas = (count.into(), count.into());
                    profile.check(&space.target).map(|()| space.profile = profile).err()?
                }
                ShapeSetting::Replicas(_) => {
                    "the probes or --fuzz-profile choose the replicas".into()
                }
            };
            Some(format!("ignoring {wanted}: {why}"))
        };
        self.0.iter().filter_map(narrow).collect()
    }
}

/// Explains why a complete configuration does not have a setting, or would not work with it.
fn obstacle(wanted: ShapeSetting, Config { cluster, workload, .. }: &Config) -> Option<String> {
    match wanted.of(cluster) {
        ShapeSetting::Ttl(true)
            if cluster.api_version == ApiVersion::V1 && workload.name.is_transactional() =>
        {
            Some("with it, TiKV rejects transactions unless you pass --api-version 2".into())
        }
        actual if actual == wanted => None,
        ShapeSetting::Replicas(count) => {
            Some(format!("this run has {count}, one on each of its --stores"))
        }
        _ => Some("--api-version 2 always has TTL".into()),
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::cli::{Command, parse_from};

    fn command(line: &str) -> Command {
        let line = format!(
            "jepsen-tikv {line} --target binaries --tikv-server /bin/true --pd-server /bin/true \
             --set storage.api-version=2 --set pd:replication.max-replicas=5"
        );
        parse_from(line.split(' ')).expect(&line).command
    }

    #[test]
    fn every_command_that_starts_servers_takes_them() {
        for line in ["test", "scenario one-store", "target-check"] {
            let config = match command(line) {
                Command::Test(it) => it.config(),
                Command::Scenario(it) => it.plan(Ok).map(|plan| plan.config),
                Command::TargetCheck(it) => it.config(),
                other => panic!("{other:?}"),
            };
            let shape = config.expect(line).cluster;
            assert_eq!((shape.api_version, shape.replicas), (ApiVersion::V2, 5), "{line}");
        }
        for (flag, version) in [("", ApiVersion::V2), (" --api-version 1", ApiVersion::V1)] {
            let Command::Fuzz(it) = command(&format!("fuzz --nemesis kill-one{flag}")) else {
                panic!("not fuzz")
            };
            let space = it.fuzzing().expect("usable").space;
            assert_eq!((space.api_version, space.profile.replicas), (Some(version), (5, 5)));
        }
        let Command::SelfTest(it) = command("self-test") else { panic!("not a self-test") };
        assert!(it.self_test().expect("usable").target.contains(&"storage.api-version=2".into()));
    }
}
