//! The server settings that the clients and the nemesis must know too: the API version, TTL and
//! the number of replicas. They become part of the cluster's shape, as their flags do.

use super::warn;
use crate::failure::Failure;
use campaigns::fuzz::Space;
use plan::{
    config::{ApiVersion, ClusterShape, Config, Servers},
    options::Untested,
};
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

    /// Returns true for the servers' own default, which asks for nothing.
    fn is_default(self) -> bool {
        self == self.of(&ClusterShape::default())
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
pub struct ShapeSettings {
    all: Vec<ShapeSetting>,
    /// The flags of those that come from `--set`. The others come from a file.
    of_set: Vec<&'static str>,
}

impl ShapeSettings {
    /// Sets the key of a flag, and returns its earlier value if that differs. Fails if these servers
    /// have no such key or value.
    pub(super) fn set(
        &mut self,
        servers: Servers,
        flag: &str,
        value: &Value,
        is_of_set: bool,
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
        let earlier = self.all.extract_if(.., |it| it.flag() == flag).next();
        self.all.push(new);
        self.of_set.extend(is_of_set.then_some(new.flag()));
        // Whether TTL is possible depends on the API version.
        self.all.sort_by_key(|it| it.flag());
        Ok(earlier.filter(|it| *it != new).map(|it| it.parts().2))
    }

    /// Returns the words that pass these settings to another command.
    pub fn words(&self) -> Vec<String> {
        self.all.iter().flat_map(|it| ["--set".to_owned(), it.to_string()]).collect()
    }

    /// Applies each setting that none of `flags` overrides, and refuses one that the command cannot
    /// test. `complete` adds the command's defaults and checks.
    pub fn apply(
        &self,
        config: &mut Config,
        flags: &[ShapeSetting],
        complete: impl Fn(Config) -> Result<Config, Failure>,
    ) -> Result<(), Failure> {
        for &wanted in &self.all {
            if let Some(&flag) = flags.iter().find(|it| it.flag() == wanted.flag()) {
                self.override_by(wanted, flag)?;
            } else if !wanted.is_default() {
                let without = config.clone();
                wanted.set(&mut config.cluster);
                let why = match complete(config.clone()) {
                    Ok(complete) => obstacle(wanted, &complete),
                    // Otherwise the failure has another cause, which the command reports.
                    Err(failure) => complete(without).is_ok().then_some(failure.sentence),
                };
                why.map_or(Ok(()), |why| Err(self.untested(wanted, &why)))?;
            }
        }
        Ok(())
    }

    /// Restricts a search to these settings, and refuses one that its plans would choose instead.
    pub fn narrow(&self, space: &mut Space, draws_replicas: bool) -> Result<(), Untested> {
        for &wanted in &self.all {
            match wanted {
                ShapeSetting::Api(version) => {
                    let used = *space.api_version.get_or_insert(version);
                    self.override_by(wanted, ShapeSetting::Api(used))?;
                }
                ShapeSetting::Replicas(count) if draws_replicas => {
                    space.profile.replicas = (count.into(), count.into());
                    space
                        .profile
                        .check(&space.target)
                        .map_err(|why| self.untested(wanted, &why))?;
                }
                _ if wanted.is_default() => {}
                ShapeSetting::Ttl(_) if space.api_version == Some(ApiVersion::V2) => {}
                ShapeSetting::Ttl(_) => {
                    let why = "each plan has TTL if its workload or API version needs it";
                    return Err(self.untested(wanted, why));
                }
                ShapeSetting::Replicas(_) => {
                    let why = "the probes or --fuzz-profile choose the replicas";
                    return Err(self.untested(wanted, why));
                }
            }
        }
        Ok(())
    }

    /// A flag overrides a file, as everywhere. It must not contradict `--set`.
    fn override_by(&self, wanted: ShapeSetting, flag: ShapeSetting) -> Result<(), Untested> {
        let (_, name, value) = flag.parts();
        if flag != wanted && self.of_set.contains(&name) {
            return Err(self.untested(wanted, &format!("{name} overrides it with {value}")));
        }
        warn((flag != wanted).then(|| format!("{name} overrides {wanted} with {value}")));
        Ok(())
    }

    fn untested(&self, wanted: ShapeSetting, why: &str) -> Untested {
        let source = match wanted {
            _ if self.of_set.contains(&wanted.flag()) => "set",
            ShapeSetting::Replicas(_) => "pd-config",
            ShapeSetting::Api(_) | ShapeSetting::Ttl(_) => "tikv-config",
        };
        Untested::new(format!("{source} {wanted}"), format!("{why}; remove that setting"))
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
                Command::Scenario(it) => it
                    .plan(|config| Ok((config, targets::preflight::survey::Survey::default())))
                    .map(|(plan, _)| plan)
                    .map(|plan| plan.config),
                Command::TargetCheck(it) => it.config(),
                other => panic!("{other:?}"),
            };
            let shape = config.expect(line).cluster;
            assert_eq!((shape.api_version, shape.replicas), (ApiVersion::V2, 5), "{line}");
        }
        let space = |flag: &str| match command(&format!("fuzz --nemesis kill-one{flag}")) {
            Command::Fuzz(it) => it.fuzzing().map(|fuzzing| fuzzing.space),
            other => panic!("{other:?}"),
        };
        let narrowed = space("").expect("usable");
        assert_eq!(
            (narrowed.api_version, narrowed.profile.replicas),
            (Some(ApiVersion::V2), (5, 5))
        );
        for flag in [" --api-version 1", " --guided --fuzz-profile /dev/null"] {
            let refused = space(flag).expect_err(flag).sentence;
            assert!(
                refused.starts_with("--set ") && refused.contains("not be tested"),
                "{refused}"
            );
        }
        let Command::SelfTest(it) = command("self-test") else { panic!("not a self-test") };
        assert!(it.self_test().expect("usable").target.contains(&"storage.api-version=2".into()));
    }
}
