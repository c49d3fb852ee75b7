//! The targets of a nightly run: the builds that a test has on one, and the one on which an earlier
//! failure is retried.

use super::{
    matrix::{ReadPlan, words},
    settings::NightSettings,
};
use crate::{agenda::Test, ledger::Build};
use plan::config::{Config, TargetConfig};
use targets::survey::surveyed;

/// The targets of the settings that can be read.
#[derive(Debug)]
pub struct Targets {
    all: Vec<Target>,
    texts: Vec<String>,
    clients: Vec<String>,
}

#[derive(Debug)]
pub struct Target {
    pub name: String,
    /// Its place in the settings, and its text there.
    number: usize,
    text: String,
    pub config: TargetConfig,
}

/// The target on which a plan first failed, among those of that nightly run.
#[derive(Debug, Clone, Copy)]
pub struct Origin<'a> {
    pub targets: &'a [String],
    pub number: usize,
}

/// Where a saved plan runs tonight.
#[derive(Debug)]
pub struct Retry<'a> {
    /// `None` for a plan that needs no server of the user's.
    pub target: Option<&'a Target>,
    /// The flags for what a plan may not choose: programs and hosts.
    pub flags: Vec<String>,
}

impl Targets {
    pub fn of(settings: &NightSettings, read: ReadPlan<'_>) -> Self {
        let target = |(number, text): (usize, &String)| {
            let plan = |more: &str| {
                read(&words(&format!("test --nemesis none --target {text} {more}")).ok()?).ok()
            };
            // Some flags after a target fit only a workload with transactions.
            let config = plan("").or_else(|| plan("--workload bank"))?.config.target;
            Some(Target { name: settings.target_name(number), number, text: text.clone(), config })
        };
        let own = settings.targets.iter().enumerate().filter(|it| !it.1.starts_with("embedded"));
        Self {
            all: own.filter_map(target).collect(),
            texts: settings.targets.clone(),
            clients: settings.clients.clone(),
        }
    }

    /// Returns the builds with which a test would begin now.
    pub fn builds(&self, test: &Test) -> Vec<Build> {
        Build::all_of(&test.cell.plan.config, &self.subject(test))
    }

    /// Names the servers of a test. Flags on another axis can replace those of its target.
    pub fn subject(&self, Test { step, cell }: &Test) -> String {
        let own = programs(&cell.plan.config.target);
        match self.all.iter().find(|it| it.name == step.target) {
            Some(target) if programs(&target.config) == own => step.target.clone(),
            _ => format!("{} {}", cell.plan.config.target.name(), own.join(" ")),
        }
    }

    /// Returns true if the target of this name is a cluster that the tester does not start.
    pub fn is_shared(&self, name: &str) -> bool {
        self.all.iter().any(|it| it.name == name && !it.config.is_ours())
    }

    /// Returns tonight's build for a stored plan: that of the target with this name, or else the
    /// one on which it would be retried. A plan for the embedded cluster keeps its defects.
    pub fn build_for(&self, config: &Config, name: Option<&str>) -> Result<Config, String> {
        let named = self.all.iter().find(|it| Some(&*it.name) == name);
        let origin = named.map(|it| Origin { targets: &self.texts, number: it.number });
        let mut build = config.clone();
        if let Some(target) = self.retry(config, origin)?.target {
            build.target = target.config.clone();
        }
        if !build.target.is_ours() {
            return Err("only a cluster that the tester starts is triaged".into());
        }
        surveyed(build).map_err(|it| it.to_string())
    }

    /// Returns where a saved plan runs, or why it cannot.
    pub fn retry(&self, config: &Config, origin: Option<Origin<'_>>) -> Result<Retry<'_>, String> {
        let is_real = config.target.capabilities().real_tikv;
        let target = is_real.then(|| self.that_showed(&config.target, origin)).transpose()?;
        let mut flags = target.map(|it| it.config.named_words()).unwrap_or_default();
        if let Some(command) = &config.workload.client_command {
            if !self.clients.iter().any(|text| words(text).is_ok_and(|it| it.contains(command))) {
                return Err("its client program is not in the settings".into());
            }
            flags.extend(["--client-command".to_owned(), command.clone()]);
        }
        Ok(Retry { target, flags })
    }

    /// A target's paths may change from night to night. So one that the earlier settings did not
    /// have can succeed the origin, but none of their other targets can.
    fn that_showed(
        &self,
        failed: &TargetConfig,
        origin: Option<Origin<'_>>,
    ) -> Result<&Target, String> {
        let suits =
            |it: &&Target| it.config.name() == failed.name() && it.config.has_access_of(failed);
        let alike = || self.all.iter().filter(suits);
        let was =
            |it: &&Target| origin.is_some_and(|of| of.targets.get(of.number) == Some(&it.text));
        let is_new = |it: &&Target| origin.is_none_or(|of| !of.targets.contains(&it.text));
        let new: Vec<&Target> = alike().filter(is_new).collect();
        let successor = match new[..] {
            [only] => Some(only),
            _ => new.into_iter().find(|it| origin.is_some_and(|of| of.number == it.number)),
        };
        let has_programs = |it: &&Target| programs(&it.config) == programs(failed);
        let own = alike().find(was).or_else(|| alike().find(has_programs)).or(successor);
        own.ok_or_else(|| format!("its target, the {}, is not in the settings", failed.described()))
    }
}

/// Returns the words that decide which servers a target has.
fn programs(target: &TargetConfig) -> Vec<String> {
    match target {
        TargetConfig::Attach(it) => vec![it.location().clone()],
        TargetConfig::Playground(it) => Vec::from_iter(it.version.clone()),
        _ => target.named_words(),
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use plan::{Plan, config::BinariesConfig};

    fn config(program: &str) -> Config {
        let binaries = BinariesConfig { tikv_server: program.into(), ..BinariesConfig::default() };
        Config { target: TargetConfig::Binaries(binaries), ..Config::default() }
    }

    /// Each word is a target with this program. The plan failed with `failed`.
    fn retried_on(tonight: &str, failed: &str, then: Option<&str>) -> Option<String> {
        let texts =
            |all: &str| all.split(' ').map(|it| format!("binaries {it}")).collect::<Vec<_>>();
        let settings = NightSettings { targets: texts(tonight), ..NightSettings::default() };
        let read = |words: &[String]| Plan::draw(config(&words[5])).map_err(|it| it.to_string());
        let earlier = then.map(texts).unwrap_or_default();
        let number = earlier.iter().position(|it| it.ends_with(failed));
        let origin = number.map(|number| Origin { targets: &earlier, number });
        let targets = Targets::of(&settings, &read);
        let target = targets.retry(&config(failed), origin).ok()?.target?;
        Some(target.text.replace("binaries ", ""))
    }

    #[test]
    fn a_failure_is_retried_on_its_own_target_or_on_the_successor_of_that() {
        for (tonight, then, expected) in [
            ("stable master", Some("stable master"), Some("master")),
            ("master stable", Some("stable master"), Some("master")),
            ("stable master", None, Some("master")),
            ("stable today", Some("stable master"), Some("today")),
            ("newer today", Some("stable master"), Some("today")),
            ("today", None, Some("today")),
            ("stable", Some("stable master"), None),
            ("stable today", None, None),
        ] {
            assert_eq!(retried_on(tonight, "master", then).as_deref(), expected, "{tonight}");
        }
    }
}
