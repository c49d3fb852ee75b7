//! The targets of a nightly run: the builds that a test has on one, and the one on which an earlier
//! failure is retried.

use super::{NightSettings, Origin, ParsedSettings, ParsedTarget, flag_text::words};
use crate::{agenda::Test, ledger::Build};
use plan::config::{
    Config, DefectSpec, ServerSetting, TargetConfig, UserCommand, flag_values, hidden_line,
};
use targets::preflight::survey::surveyed;

/// The targets of the settings that can be read.
#[derive(Debug)]
pub struct Targets {
    all: Vec<Target>,
    embedded: Vec<Target>,
    /// The targets as earlier nights stored them.
    texts: Vec<String>,
    clients: Vec<UserCommand>,
    /// The client program of the sweep. It succeeds any that the settings no longer have.
    program: Option<UserCommand>,
}

#[derive(Debug)]
pub struct Target {
    pub name: String,
    /// Its place in the settings, and its text there.
    number: usize,
    text: String,
    pub config: TargetConfig,
    defects: Vec<DefectSpec>,
}

/// Where a saved plan runs tonight.
#[derive(Debug)]
pub struct Retry<'a> {
    /// `None` for a plan that needs no server of the user's.
    pub target: Option<&'a Target>,
    pub client: Option<UserCommand>,
    /// The flags for what a plan may not choose: programs and hosts. They have the arguments of
    /// commands, so they are only for a subprocess.
    pub flags: Vec<String>,
}

impl Targets {
    pub fn of(settings: &NightSettings, parsed: &ParsedSettings) -> Self {
        let target = |(number, parsed): (usize, &ParsedTarget)| {
            let Config { target: config, cluster, .. } = parsed.config.clone()?;
            let name = settings.target_name(number);
            let text = hidden_line(&settings.targets[number]);
            Some(Target { name, number, text, config, defects: cluster.defects })
        };
        let all = parsed.targets.iter().enumerate().filter_map(target);
        let (embedded, all) = all.partition(|it: &Target| it.text.starts_with("embedded"));
        let mut clients = Vec::new();
        for words in settings.flag_texts().filter_map(|text| words(text).ok()) {
            let commands = flag_values(&words).filter(|(flag, _)| *flag == "--client-command");
            clients.extend(commands.map(|(_, command)| UserCommand::from(command)));
        }
        Self {
            all,
            embedded,
            texts: settings.hidden().targets,
            clients,
            program: settings.client_program(),
        }
    }

    /// Returns the builds with which a test would begin now.
    pub fn builds(&self, test: &Test) -> Vec<Build> {
        let target = self.all.iter().find(|target| target.name == test.step.target);
        let number = target.map(|target| target.number);
        self.builds_on(number, &test.cell.plan.config, &self.subject(test))
    }

    /// Returns the programs of a configuration, its client's libraries, and the user's settings of
    /// the target with this number. `name` is the name of its servers.
    pub fn builds_on(&self, number: Option<usize>, config: &Config, name: &str) -> Vec<Build> {
        let mut all = Build::all_of(config, name);
        all.extend(Build::of_client_libraries(config));
        if let (Some(number), TargetConfig::Binaries(_)) = (number, &config.target) {
            let target = self.all.iter().find(|target| target.number == number);
            let name = target.map_or(name, |target| &target.name);
            all.push(Build::of_settings(self.settings_of(number), name));
        }
        all
    }

    /// Returns the user's server settings of the target with this number.
    pub fn settings_of(&self, number: usize) -> &[ServerSetting] {
        let target = self.all.iter().find(|target| target.number == number);
        target.map_or(&[], |target| target.config.settings())
    }

    /// Returns those of each target, or nothing if none has any.
    pub fn server_settings(&self) -> Vec<Vec<ServerSetting>> {
        if self.all.iter().all(|target| target.config.settings().is_empty()) {
            return Vec::new();
        }
        (0..self.texts.len()).map(|number| self.settings_of(number).to_vec()).collect()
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

    /// Returns tonight's target that is an earlier one, or has replaced it.
    pub fn successor(&self, earlier: &Origin) -> Option<Origin> {
        Some(Origin { targets: self.texts.clone(), number: earlier.successor(&self.texts)? })
    }

    /// Returns the builds of tonight's targets that are TiKV.
    pub fn real_builds(&self) -> Vec<(Origin, Vec<Build>)> {
        let of_target = |target: &Target| {
            let config = Config { target: target.config.clone(), ..Config::default() };
            let origin = Origin { targets: self.texts.clone(), number: target.number };
            (origin, self.builds_on(Some(target.number), &config, ""))
        };
        self.all.iter().map(of_target).collect()
    }

    /// The defects of an embedded target are its build. If it had any, returns those of its
    /// successor, unless a plan has them already.
    pub fn defects_after(&self, origin: &Origin, config: &Config) -> Option<Vec<DefectSpec>> {
        let number = origin.successor(&self.texts)?;
        let successor = self.embedded.iter().find(|target| target.number == number)?;
        let had_any = origin.text().contains("--defect");
        let has_changed = successor.defects != config.cluster.defects;
        (had_any && has_changed).then(|| successor.defects.clone())
    }

    /// Returns tonight's build for a stored plan: that of the target on which it would be retried.
    pub fn build_for(&self, config: &Config, origin: Option<&Origin>) -> Result<Config, String> {
        let mut build = config.clone();
        let retry = self.retry(config, origin)?;
        build.workload.client_command = retry.client;
        if let Some(target) = retry.target {
            build.target = target.config.clone();
        } else if let Some(defects) = origin.and_then(|it| self.defects_after(it, config)) {
            build.cluster.defects = defects;
        }
        if !build.target.is_ours() {
            return Err("only a cluster that the tester starts is triaged".into());
        }
        surveyed(build).map_err(|it| it.to_string())
    }

    /// Returns where a saved plan runs, or why it cannot.
    pub fn retry(&self, config: &Config, origin: Option<&Origin>) -> Result<Retry<'_>, String> {
        let is_real = config.target.capabilities().real_tikv;
        let target = is_real.then(|| self.that_showed(&config.target, origin)).transpose()?;
        let mut flags = Vec::new();
        if let Some(mut named) = target.map(|target| target.config.clone()) {
            // `replay` refuses them for a plan that has no use for them.
            if config.user_commands().iter().all(|(flag, _)| *flag != "--kill-command") {
                named.remove_kill_commands();
            }
            flags = named.reveal_in(named.named_words());
        }
        let client = config.workload.client_command.as_ref();
        let client = client.map(|stored| self.client_for(stored)).transpose()?;
        if let Some(command) = &client {
            flags.extend(["--client-command".to_owned(), command.reveal().to_owned()]);
        }
        Ok(Retry { target, client, flags })
    }

    /// Returns the command of the settings that a stored plan had.
    fn client_for(&self, stored: &UserCommand) -> Result<UserCommand, String> {
        let found =
            self.clients.iter().find(|given| *given == stored).or(self.program.as_ref()).cloned();
        found.ok_or_else(|| "its client program is not in the settings".into())
    }

    /// A plan whose origin is unknown runs on the target with its programs, or on the only one.
    fn that_showed(
        &self,
        failed: &TargetConfig,
        origin: Option<&Origin>,
    ) -> Result<&Target, String> {
        let suits =
            |it: &&Target| it.config.name() == failed.name() && it.config.has_access_of(failed);
        let alike = || self.all.iter().filter(suits);
        let number = origin.and_then(|origin| origin.successor(&self.texts));
        let successor = alike().find(|target| Some(target.number) == number);
        let has_programs = |it: &&Target| programs(&it.config) == programs(failed);
        let only = alike().next().filter(|_| origin.is_none() && alike().count() == 1);
        let own = successor.or_else(|| alike().find(has_programs)).or(only);
        own.ok_or_else(|| format!("its target, the {}, is not in the settings", failed.described()))
    }
}

/// Returns the flags for what a plan may not choose: its target's programs and hosts, and the
/// client's program. `None` if the night's settings do not have them.
pub fn replay_flags(
    settings: &NightSettings,
    config: &Config,
    parsed: &ParsedSettings,
) -> Option<Vec<String>> {
    Some(Targets::of(settings, parsed).retry(config, None).ok()?.flags)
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
    use crate::nightly::settings::fixtures;
    use plan::config::BinariesConfig;

    fn config(program: &str) -> Config {
        let binaries = BinariesConfig { tikv_server: program.into(), ..BinariesConfig::default() };
        Config { target: TargetConfig::Binaries(binaries), ..Config::default() }
    }

    /// Each word is a target with this program. The plan failed with `failed`.
    fn retried_on(tonight: &str, failed: &str, then: Option<&str>) -> Option<String> {
        let texts =
            |all: &str| all.split(' ').map(|it| format!("binaries {it}")).collect::<Vec<_>>();
        let settings = NightSettings { targets: texts(tonight), ..NightSettings::default() };
        let targets = tonight.split(' ').map(|program| fixtures::target(config(program))).collect();
        let parsed = ParsedSettings { targets, ..ParsedSettings::default() };
        let earlier = then.map_or_default(texts);
        let number = earlier.iter().position(|it| it.ends_with(failed));
        let origin = number.map(|number| Origin { targets: earlier.clone(), number });
        let targets = Targets::of(&settings, &parsed);
        let target = targets.retry(&config(failed), origin.as_ref()).ok()?.target?;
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
