//! Plans with fewer server settings or failpoints.

use plan::episodes::runs;
use plan::{Plan, config::TargetConfig};
use std::ops::Range;

/// Returns the plan without some of its stress groups, then without some of the user's settings and
/// failpoints. A group goes as a whole: its settings may be legal only together.
pub fn fewer(plan: &Plan) -> Vec<Plan> {
    let target = &plan.config.target;
    let without = |remove: fn(&mut TargetConfig, Range<usize>), run| {
        let mut simpler = plan.clone();
        remove(&mut simpler.config.target, run);
        simpler
    };
    let groups = runs(target.stress_groups().len()).map(|run| without(remove_groups, run));
    let settings = runs(target.settings().len()).map(|run| without(remove_settings, run));
    let failpoints = runs(target.failpoints().len()).map(|run| without(remove_failpoints, run));
    groups.chain(settings).chain(failpoints).collect()
}

fn remove_settings(target: &mut TargetConfig, run: Range<usize>) {
    if let Some(settings) = target.settings_mut() {
        settings.drain(run);
    }
}

fn remove_failpoints(target: &mut TargetConfig, run: Range<usize>) {
    if let Some(failpoints) = target.failpoints_mut() {
        failpoints.drain(run);
    }
}

fn remove_groups(target: &mut TargetConfig, run: Range<usize>) {
    if let Some(groups) = target.stress_mut().and_then(|it| it.groups.as_mut()) {
        groups.drain(run);
    }
    if target.stress_groups().is_empty() {
        target.remove_stress();
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::fuzz::{Space, fixtures};
    use plan::{
        config::{BinariesConfig, Config},
        stress::Stress,
    };

    #[test]
    fn repeated_shrinking_leaves_the_settings_that_a_failure_needs() {
        let Space { target, .. } = fixtures::real(BinariesConfig {
            settings: (0..7).map(|it| format!("k{it}=1").parse().expect("a setting")).collect(),
            failpoints: ["a=panic", "b=yield"].map(|it| it.parse().expect("valid")).into(),
            stress: Some(Stress::default()),
            ..BinariesConfig::default()
        });
        let keys = |plan: &Plan| -> Vec<String> {
            plan.config.target.settings().iter().map(|it| it.key().to_owned()).collect()
        };
        let mut plan = Plan::draw(Config { target, ..Config::default() }).expect("a plan");
        let needed = plan.config.target.stress_groups()[2].clone();
        let fails = |plan: &Plan| {
            ["k1", "k6"].iter().all(|key| keys(plan).iter().any(|it| it == key))
                && plan.config.target.stress_groups().contains(&needed)
                && plan.config.target.failpoints().iter().any(|it| it.name == "b")
        };
        while let Some(simpler) = fewer(&plan).into_iter().find(fails) {
            plan = simpler;
        }
        assert_eq!(keys(&plan), ["k1", "k6"]);
        assert_eq!(plan.config.target.stress_groups(), [needed]);
        assert_eq!(plan.config.target.failpoints().len(), 1);
    }
}
