//! Where the user's server settings meet those that a run needs for its flags.

use nemesis::Deck;
use plan::{
    Plan,
    config::{Config, ServerSetting, Servers},
};

/// Removes the stores' own zones, which a restart would put back in place of those of `--zones`.
/// Returns a warning for each.
pub fn remove_zones(config: &mut Config) -> Vec<String> {
    let Some(settings) = config.target.settings_mut() else { return Vec::new() };
    let zones = settings.extract_if(.., |it| it.key().eq_ignore_ascii_case("server.labels.zone"));
    zones.map(|it| format!("--zones overrides {it}")).collect()
}

/// Returns a warning for each setting that the run changes in PD, or that replaces one of the run's.
pub fn warnings(plan: &Plan) -> Vec<String> {
    let (given, started) = (plan.config.target.settings(), plan.started());
    let own = started.target.settings().strip_suffix(given).unwrap_or_default();
    let warning = |setting: &ServerSetting| {
        if let Some(change) = change_in_pd(plan, setting) {
            return Some(format!("{setting} is overridden: {change}"));
        }
        let own = own.iter().rfind(|it| it.key() == setting.key())?.value();
        (own != setting.value())
            .then(|| format!("{setting} replaces this run's {own}, so the run may test less"))
    };
    given.iter().filter_map(warning).collect()
}

fn change_in_pd(plan: &Plan, setting: &ServerSetting) -> Option<&'static str> {
    let loses_store = plan.config.nemesis.faults.iter().any(|it| it == Deck::LOSE_STORE);
    let value = setting.value();
    let has_zone = value.as_array().is_some_and(|all| all.contains(&"zone".into()));
    match setting.key() {
        _ if setting.servers() != Servers::Pd => None,
        "replication.location-labels" if plan.zones > 0 && !has_zone => {
            Some("--zones puts the label zone first")
        }
        "schedule.max-store-down-time" if loses_store => Some("--nemesis lose-store sets it"),
        "schedule.leader-schedule-limit"
        | "schedule.region-schedule-limit"
        | "schedule.hot-region-schedule-limit"
            if plan.kind().schedules_transactions && value.as_integer() != Some(0) =>
        {
            Some("--interleave sets it to 0")
        }
        _ => None,
    }
}
