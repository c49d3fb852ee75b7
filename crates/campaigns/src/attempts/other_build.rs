//! Moves a plan to another build of its target. The plan keeps its settings.

use plan::{
    Plan,
    config::{Config, TargetConfig},
};

/// Returns a plan with the programs or defects of `build`, or says why it cannot have them.
pub(crate) fn on_build(plan: &Plan, build: &Config) -> Result<Plan, String> {
    let mut plan = plan.clone();
    plan.config.restore_commands(&build.user_commands());
    if let Some(own) = &mut plan.config.workload.client_command
        && let Some(other) = build.workload.client_command.as_ref().filter(|it| !it.is_hidden())
    {
        own.clone_from(other);
    }
    match (&mut plan.config.target, &build.target) {
        (TargetConfig::Binaries(own), TargetConfig::Binaries(other)) => {
            own.tikv_server.clone_from(&other.tikv_server);
            own.pd_server.clone_from(&other.pd_server);
            own.lacks_failpoints = other.lacks_failpoints;
            // A build without a successor is upgraded to itself.
            let next = other.upgrade_to.as_ref().unwrap_or(&other.tikv_server);
            own.upgrade_to = own.upgrades.then(|| next.clone());
        }
        (TargetConfig::Playground(own), TargetConfig::Playground(other)) => {
            own.tiup.clone_from(&other.tiup);
            own.version.clone_from(&other.version);
        }
        (TargetConfig::Embedded, TargetConfig::Embedded) => {
            plan.config.cluster.defects.clone_from(&build.cluster.defects);
        }
        (own, other) => {
            return Err(format!("the plan needs the target {}, not {}", own.name(), other.name()));
        }
    }
    plan.check().map(|()| plan)
}

#[cfg(test)]
mod tests {
    use super::*;
    use plan::config::BinariesConfig;

    fn config(program: &str, settings: &[&str]) -> Config {
        let settings = settings.iter().map(|it| it.parse().expect("a setting")).collect();
        let (tikv_server, pd_server) = (program.into(), program.into());
        let binaries = BinariesConfig { tikv_server, pd_server, settings, ..Default::default() };
        Config { target: TargetConfig::Binaries(binaries), ..Config::default() }
    }

    #[test]
    fn only_the_programs_change() {
        let plan = Plan::draw(config("old", &["a=1"])).expect("a plan");
        let moved = on_build(&plan, &config("new", &["b=2"])).expect("the same kind");
        assert_eq!(moved.config, config("new", &["a=1"]));
        let error = on_build(&plan, &Config::default()).expect_err("another kind");
        assert_eq!(error, "the plan needs the target binaries, not embedded");
    }
}
