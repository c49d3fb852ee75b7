//! Plans with fewer server settings.

use plan::{Plan, config::TargetConfig};

/// Returns the plan without runs of its settings: all of them, then each half, each quarter, and
/// so on down to single ones.
pub fn fewer(plan: &Plan) -> Vec<Plan> {
    let count = plan.config.target.settings().len();
    let lengths = std::iter::successors(Some(count), |length| Some(length / 2));
    let runs = lengths.take_while(|length| *length > 0).flat_map(|length| {
        (0..count).step_by(length).map(move |start| start..count.min(start + length))
    });
    let without = |run| {
        let mut simpler = plan.clone();
        if let TargetConfig::Binaries(binaries) = &mut simpler.config.target {
            binaries.settings.drain(run);
        }
        simpler
    };
    runs.map(without).collect()
}

#[cfg(test)]
mod tests {
    use super::*;
    use plan::config::{BinariesConfig, Config};

    #[test]
    fn repeated_shrinking_leaves_the_settings_that_a_failure_needs() {
        let target = TargetConfig::Binaries(BinariesConfig {
            tikv_server: "tikv-server".into(),
            pd_server: "pd-server".into(),
            region_split_size: None,
            settings: (0..7).map(|it| format!("k{it}=1").parse().expect("a setting")).collect(),
        });
        let keys = |plan: &Plan| -> Vec<String> {
            plan.config.target.settings().iter().map(|it| it.key().to_owned()).collect()
        };
        let fails =
            |plan: &Plan| ["k1", "k6"].iter().all(|key| keys(plan).iter().any(|it| it == key));
        let mut plan = Plan::draw(Config { target, ..Config::default() }).expect("a plan");
        while let Some(simpler) = fewer(&plan).into_iter().find(fails) {
            plan = simpler;
        }
        assert_eq!(keys(&plan), ["k1", "k6"]);
    }
}
