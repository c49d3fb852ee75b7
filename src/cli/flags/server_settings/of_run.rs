//! Where the user's server settings meet those that a run needs for its flags.

use plan::{
    Plan,
    config::{Config, ServerSetting},
    options::Untested,
};

/// Refuses the stores' own zones, which a restart would put back in place of those of `--zones`.
pub fn refuse_own_zones(config: &Config) -> Result<(), Untested> {
    let is_zone = |it: &ServerSetting| it.key().eq_ignore_ascii_case("server.labels.zone");
    if config.target.settings().iter().any(is_zone) {
        let reason = "--zones replaces it; remove it from --set or --tikv-config, or omit --zones";
        return Err(Untested::new("set server.labels.zone", reason));
    }
    Ok(())
}

/// Returns a warning for each setting that replaces one of the run's.
pub fn warnings(plan: &Plan) -> Vec<String> {
    let (given, started) = (plan.config.target.settings(), plan.started());
    let own = started.target.settings().strip_suffix(given).unwrap_or_default();
    let warning = |setting: &ServerSetting| {
        let own = own.iter().rfind(|it| it.key() == setting.key())?.value();
        (own != setting.value())
            .then(|| format!("{setting} replaces this run's {own}, so the run may test less"))
    };
    given.iter().filter_map(warning).collect()
}
