//! The faults that a plan stores under their own names.
//!
//! The actions of `schedule` were released and cannot grow, so newer ones are in `named-faults`.
//! [`Plan::faults`] joins both lists by their start times, and a history numbers them in that order.

use crate::{
    Plan,
    config::bounds::WEEK_MS,
    faults::{fit, possible},
};
use nemesis::{Fault, Scheduled};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// A fault whose action `schedule` does not have.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "kebab-case", deny_unknown_fields)]
pub(crate) struct NamedFault {
    /// The start of the fault, milliseconds since the load's start.
    pub begin_ms: u64,
    /// Its name for `--nemesis`, such as `churn`.
    name: String,
    /// The length of the fault, milliseconds.
    length_ms: u64,
    /// True if it may begin while earlier faults are active.
    overlaps: bool,
    /// True if the faults after it make sense only if it succeeds.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    required: bool,
    /// The seed of the choices made at injection.
    draw: u32,
}

impl NamedFault {
    pub fn of(&Scheduled { begin_ms, fault, overlaps, required, draw, .. }: &Scheduled) -> Self {
        Self {
            begin_ms,
            name: fault.name.into(),
            length_ms: fault.length_ms,
            overlaps,
            required,
            draw,
        }
    }

    fn scheduled(&self) -> Option<Scheduled> {
        let fault = Fault::named(&self.name).filter(Fault::is_stored_by_name)?;
        let mut it = Scheduled::new(self.begin_ms, fault.lasting(self.length_ms), self.draw);
        (it.overlaps, it.required) = (self.overlaps, self.required);
        Some(it)
    }
}

impl Plan {
    /// The faults, in the order of their starts.
    pub fn faults(&self) -> Vec<Scheduled> {
        let mut named = self.named_faults.iter().filter_map(NamedFault::scheduled).peekable();
        let mut all = Vec::with_capacity(self.fault_count());
        for next in self.faults_of_schedule() {
            all.extend(std::iter::from_fn(|| named.next_if(|it| it.begin_ms <= next.begin_ms)));
            all.push(next);
        }
        all.extend(named);
        all
    }

    /// The number of [`Self::faults`].
    pub fn fault_count(&self) -> usize {
        self.schedule.len() + self.named_faults.len()
    }

    /// Drops the faults that begin at this time or later.
    pub fn drop_faults_from(&mut self, time_ms: u64) {
        self.schedule.retain(|it| it.begin_ms < time_ms);
        self.named_faults.retain(|it| it.begin_ms < time_ms);
    }

    /// Gives each fault a new start. The function must keep their order.
    pub fn retime_faults(&mut self, new_ms: impl Fn(u64) -> u64) {
        let named = self.named_faults.iter_mut().map(|it| &mut it.begin_ms);
        for begin_ms in self.schedule.iter_mut().map(|it| &mut it.begin_ms).chain(named) {
            *begin_ms = new_ms(*begin_ms);
        }
    }

    pub(crate) fn check_named_faults(&self) -> Result<(), String> {
        let (config, mut previous_ms) = (&self.config, 0);
        for (index, it) in self.named_faults.iter().enumerate() {
            let NamedFault { begin_ms, name, length_ms, .. } = it;
            let why = match fit(&[name], &config.target, &possible(config)) {
                Err(error) => format!("name: {error}"),
                _ if it.scheduled().is_none() => format!("name: {name:?} is not stored by name"),
                _ if *begin_ms < previous_ms => {
                    format!("begin-ms: {begin_ms} is before the start of the previous fault")
                }
                _ if *begin_ms >= config.time_ms => {
                    format!("begin-ms: {begin_ms} is not before the run's end")
                }
                _ if *length_ms > WEEK_MS => format!("length-ms: {length_ms} exceeds a week"),
                _ => {
                    previous_ms = *begin_ms;
                    continue;
                }
            };
            return Err(format!("named-faults[{index}].{why}"));
        }
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::config::{BinariesConfig, Config, TargetConfig};
    use serde_json::json;

    fn drawn(names: &str) -> Plan {
        let (tikv_server, pd_server) = ("tikv".into(), "pd".into());
        let binaries = BinariesConfig { tikv_server, pd_server, ..BinariesConfig::default() };
        let mut config = Config { target: TargetConfig::Binaries(binaries), ..Config::default() };
        config.nemesis.faults = names.split(',').map(String::from).collect();
        Plan::draw(config).expect("a plan")
    }

    #[test]
    fn churn_is_stored_under_its_name_and_changes_nothing_else() {
        let (plan, without) = (drawn("churn,pause@follower"), drawn("pause@follower"));
        assert_eq!(json!(plan)["named-faults"][0]["name"], "churn");
        assert_eq!(json!(without).get("named-faults"), None);
        assert_eq!((&plan.schedule, &plan.aims), (&without.schedule, &without.aims));
        assert_eq!(plan.cluster_needed(), without.cluster_needed());
        let read = Plan::parse(&plan.to_json().expect("JSON")).expect("readable");
        assert_eq!(read.faults(), plan.faults());
    }

    #[test]
    fn it_is_moved_edited_and_removed_like_any_fault() {
        let mut plan = drawn("churn,kill@leader");
        let mut faults = plan.faults();
        faults[0].begin_ms = faults[1].begin_ms + 1;
        faults.swap(0, 1);
        plan.set_faults(&faults);
        assert_eq!(plan.faults(), faults);
        plan.edit_faults(|index, it| it.length_ms = index as u64);
        assert!((0..).zip(plan.faults()).all(|(index, it)| it.fault.length_ms == index));
        for (kept, name) in [(1, "churn"), (2, "kill@leader")] {
            plan.set_faults(&[faults[kept]]);
            plan.name_its_faults();
            assert_eq!((&plan.config.nemesis.faults, plan.check()), (&vec![name.into()], Ok(())));
        }
    }

    #[test]
    fn a_wrong_entry_or_target_is_rejected() {
        for (field, value) in [
            ("name", json!("quake")),
            ("name", json!("kill-one")),
            ("begin-ms", json!(WEEK_MS)),
            ("length-ms", json!(u64::MAX)),
        ] {
            let mut file = json!(drawn("churn"));
            file["named-faults"][0][field] = value;
            let error = Plan::parse(file.to_string().as_bytes()).expect_err(field);
            assert!(error.starts_with(&format!("named-faults[0].{field}: ")), "{error}");
        }
        for names in ["churn", "mix,churn"] {
            let config = Config { target: TargetConfig::Embedded, ..drawn(names).config };
            let error = Plan::draw(config).expect_err(names).to_string();
            assert!(error.ends_with("use --target binaries"), "{error}");
        }
    }
}
