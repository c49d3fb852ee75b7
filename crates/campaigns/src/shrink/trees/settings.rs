//! Plans with fewer server settings or failpoints.

use plan::{
    Plan,
    config::{BinariesConfig, TargetConfig},
};
use std::ops::Range;

/// Returns the plan without some of its stress groups, then without some of the user's settings and
/// failpoints. A group goes as a whole: its settings may be legal only together.
pub fn fewer(plan: &Plan) -> Vec<Plan> {
    let target = &plan.config.target;
    let without = |remove: fn(&mut BinariesConfig, Range<usize>), run| {
        let mut simpler = plan.clone();
        if let TargetConfig::Binaries(binaries) = &mut simpler.config.target {
            remove(binaries, run);
        }
        simpler
    };
    let groups = runs(target.stress_groups().len()).map(|run| without(remove_groups, run));
    let settings = runs(target.settings().len()).map(|run| without(remove_settings, run));
    let failpoints = runs(target.failpoints().len()).map(|run| without(remove_failpoints, run));
    groups.chain(settings).chain(failpoints).collect()
}

/// Returns all of a list, then each half, each quarter, and so on down to single items.
pub(super) fn runs(count: usize) -> impl Iterator<Item = Range<usize>> {
    let lengths = std::iter::successors(Some(count), |length| Some(length / 2));
    lengths.take_while(|length| *length > 0).flat_map(move |length| {
        (0..count).step_by(length).map(move |start| start..count.min(start + length))
    })
}

fn remove_settings(binaries: &mut BinariesConfig, run: Range<usize>) {
    binaries.settings.drain(run);
}

fn remove_failpoints(binaries: &mut BinariesConfig, run: Range<usize>) {
    binaries.failpoints.drain(run);
}

fn remove_groups(binaries: &mut BinariesConfig, run: Range<usize>) {
    if let Some(groups) = binaries.stress.as_mut().and_then(|it| it.groups.as_mut()) {
        groups.drain(run);
    }
    if binaries.stress_groups().is_empty() {
        binaries.stress = None;
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use plan::{config::Config, stress::Stress};

    #[test]
    fn repeated_shrinking_leaves_the_settings_that_a_failure_needs() {
        let target = TargetConfig::Binaries(BinariesConfig {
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
