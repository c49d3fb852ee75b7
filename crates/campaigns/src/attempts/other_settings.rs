//! [`OtherSettings`]: gives a stored plan the server settings that the user has now. Pure.
//!
//! A plan lists the settings of its test and those of the user together. Only the latter change.

use plan::{
    Plan,
    config::{ServerSetting, Servers},
};

/// A change of the user's settings. The default changes nothing.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct OtherSettings {
    /// All that the user has had, each as often as one list had it.
    replaced: Vec<ServerSetting>,
    current: Vec<ServerSetting>,
}

impl OtherSettings {
    /// `earlier` has each list with which the plan may have been stored. Earlier releases recorded
    /// none, so the current settings then only override the plan's.
    pub fn between(earlier: &[Vec<ServerSetting>], current: &[ServerSetting]) -> Self {
        if !earlier.is_empty() && earlier.iter().all(|list| list == current) {
            return Self::default();
        }
        let mut replaced = current.to_vec();
        for list in earlier {
            let mut missing = list.clone();
            remove_each(&mut missing, &replaced);
            replaced.extend(missing);
        }
        Self { replaced, current: current.to_vec() }
    }

    /// Returns the plan with the current settings, as far as it has their stores.
    pub fn applied_to(&self, mut plan: Plan) -> Plan {
        let has_server = |setting: &&ServerSetting| match setting.servers() {
            Servers::Store(number) => {
                number <= plan.config.cluster.stores || plan.store_ids().contains(&number.into())
            }
            Servers::Stores | Servers::Pd => true,
        };
        let added: Vec<_> = self.current.iter().filter(has_server).cloned().collect();
        if let Some(settings) = plan.config.target.settings_mut() {
            remove_each(settings, &self.replaced);
            settings.extend(added);
        }
        plan
    }
}

/// The user's settings come last, so a test that has the same one keeps its own.
fn remove_each(settings: &mut Vec<ServerSetting>, removed: &[ServerSetting]) {
    for old in removed {
        if let Some(place) = settings.iter().rposition(|setting| setting == old) {
            settings.remove(place);
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use plan::config::{BinariesConfig, Config, TargetConfig};

    fn list(text: &str) -> Vec<ServerSetting> {
        text.split_whitespace().map(|word| word.parse().expect("a setting")).collect()
    }

    #[test]
    fn only_the_users_settings_change() {
        for (stored, earlier, current, expected) in [
            ("test=1 a=7", &["a=7"][..], "a=2", "test=1 a=2"),
            ("test=1 a=7 pd:b=1", &["a=7 pd:b=1"], "", "test=1"),
            ("test=1", &[""], "a=2 9:b=1", "test=1 a=2"),
            ("test=1 test=1", &["test=1"], "", "test=1"),
            ("a=7 a=7", &["a=7 a=7"], "", ""),
            ("a=7", &["a=7", "a=7 b=1"], "a=7 b=1", "a=7 b=1"),
            // Shrinking has removed one.
            ("a=7", &["a=7 b=1"], "a=7 b=1", "a=7"),
            // An earlier release stored it.
            ("test=1 a=7", &[], "a=2", "test=1 a=7 a=2"),
            ("test=1 a=7", &[], "a=7", "test=1 a=7"),
        ] {
            let binaries = BinariesConfig { settings: list(stored), ..BinariesConfig::default() };
            let config = Config { target: TargetConfig::Binaries(binaries), ..Config::default() };
            let earlier: Vec<_> = earlier.iter().map(|text| list(text)).collect();
            let change = OtherSettings::between(&earlier, &list(current));
            let plan = change.applied_to(Plan::draw(config).expect("a plan"));
            assert_eq!(plan.config.target.settings(), list(expected), "{stored} to {current}");
        }
    }
}
