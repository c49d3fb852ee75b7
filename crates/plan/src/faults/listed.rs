//! Makes `config.nemesis.faults` follow the faults that a person wrote into a file.
//!
//! The configured names decide which aims are confirmed, what the cluster is prepared for, and which
//! faults must take effect. They stay as they are unless a listed fault needs one more.

use super::{fit, fits_clients, possible, possible_in};
use crate::{Plan, config::Config};
use nemesis::{Fault, FaultSpec, Possible};
use std::collections::BTreeSet;

impl Plan {
    /// Adds the names that the listed faults need. Then only an edit can have made the list, so the
    /// names of the faults that it lacks are removed.
    pub(crate) fn request_listed_faults(&mut self) {
        // Faults cannot be fitted to numbers that are out of range.
        if self.config.check().is_err() || self.missing_names().is_empty() {
            return;
        }
        let removed = self.names_without_entries();
        self.config.nemesis.faults.retain(|name| !removed.contains(name));
        let missing = self.missing_names();
        self.config.nemesis.faults.extend(missing.into_iter().map(Into::into));
    }

    fn listed_names(&self) -> BTreeSet<&'static str> {
        self.faults.iter().map(|scheduled| scheduled.fault.name).collect()
    }

    fn missing_names(&self) -> Vec<&'static str> {
        let configured = self.configured_specs();
        let is_missing =
            |fault: &Fault| self.is_unrequested(fault, &configured) || self.is_unprepared(fault);
        let listed = self.listed_names().into_iter().filter_map(Fault::named);
        listed.filter(is_missing).map(|fault| fault.name).collect()
    }

    /// Returns true if the tester's own cluster allows a fault only if it is named, as for those of
    /// disks, clocks and control groups.
    fn is_unprepared(&self, fault: &Fault) -> bool {
        let Config { target, cluster, workload, .. } = &self.config;
        let basis = fault.spec().basis().name;
        let allows = |possible: Possible| fit(&[basis], target, &possible).is_ok();
        target.is_started_here()
            && fits_clients(fault.name, workload, target)
            && !allows(possible(&self.config))
            && allows(possible_in(target, cluster, &[fault.name]))
    }

    /// The configured names of single faults that the list does not have.
    fn names_without_entries(&self) -> Vec<String> {
        let names = &self.config.nemesis.faults;
        let configured = self.configured_specs();
        let is_unnamed = |fault: &Fault| {
            !fault.has_aim() && configured.iter().all(|spec| spec.name != fault.name)
        };
        // An attached cluster is checked by the names, and one may cover a similar listed fault.
        if self.is_standard_test()
            || self.config.target.capabilities().shared && self.has_fault(is_unnamed)
        {
            return Vec::new();
        }
        let listed = self.listed_names();
        let is_absent =
            |name: &&String| FaultSpec::named(name).is_some_and(|spec| !listed.contains(spec.name));
        names.iter().filter(is_absent).cloned().collect()
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::{
        config::{DiskMode, TargetConfig},
        fixtures,
    };
    use serde_json::{Value, json};

    fn drawn(target: TargetConfig, names: &str) -> Plan {
        let mut config = Config { target, seed: 1, time_ms: 20_000, ..Config::default() };
        config.cluster.stores = 3;
        config.nemesis.faults = names.split(',').map(String::from).collect();
        Plan { strict: true, ..Plan::draw(config).expect("a plan") }
    }

    fn with_entries(plan: &Plan, entries: Value) -> Result<Plan, String> {
        let mut file = json!(plan);
        file["faults"] = entries;
        Plan::parse(file.to_string().as_bytes())
    }

    fn only(name: &str) -> Value {
        json!([{"begin-ms": 0, "fault": name, "length-ms": 9}])
    }

    fn stored(plan: &Plan) -> Plan {
        Plan::parse(&plan.to_json().expect("JSON")).expect("a plan")
    }

    #[test]
    fn a_fault_that_an_edit_has_replaced_is_not_required() {
        let plan = drawn(TargetConfig::Embedded, "pause-one,kill-one,partition-one");
        assert!(plan.has_fault(|fault| fault.name == "kill-one"));
        for aimed in ["kill@leader", "kill@store-2"] {
            let text = json!(plan.faults).to_string().replace("kill-one", aimed);
            let edited = with_entries(&plan, text.parse().expect("JSON")).expect(aimed);
            assert_eq!(edited.config.nemesis.faults, ["pause-one", "partition-one", aimed]);
            assert_eq!(edited.untested(), []);
            assert!(edited.goals().iter().any(|goal| goal.name == aimed && goal.required));
            assert_eq!(stored(&edited), edited);
        }
    }

    #[test]
    fn a_drawn_plan_keeps_a_name_that_has_no_room() {
        let mut config = drawn(TargetConfig::Embedded, "kill@leader,kill-one").config;
        config.time_ms = 1_000;
        let plan = Plan::draw(config).expect("a plan");
        assert_eq!(stored(&plan), plan);
        assert!(plan.untested().iter().any(|untested| untested.flag == "nemesis kill-one"));
    }

    #[test]
    fn the_entries_of_the_manual_get_their_file_system() {
        let lines = include_str!("../../../../docs/formats.md").lines();
        let entries = lines.filter(|line| line.starts_with("{\"begin-ms\""));
        let entries = entries.map(|line| line.parse::<Value>().expect(line)).collect();
        let plan =
            with_entries(&drawn(TargetConfig::Embedded, "kill-one"), entries).expect("a plan");
        assert_eq!(plan.config.nemesis.faults, ["kill@leader", "slow-disk"]);
        assert_eq!(plan.started().cluster.disk_faults, DiskMode::Fuse);
    }

    #[test]
    fn a_listed_fault_gets_its_control_group_or_clock() {
        let mix = drawn(fixtures::binaries(&[], None), "mix");
        assert_eq!(stored(&mix), mix);
        let cluster = |entries| with_entries(&mix, entries).expect("a plan").started().cluster;
        assert!(cluster(only("freeze")).groups.freezer);
        assert!(cluster(only("memory-pressure")).groups.memory);
        let mut jump = only("clock-jump");
        jump[0]["with"] = json!({"wall-offset-ms": 5});
        assert!(cluster(jump).wall_clocks);
    }

    #[test]
    fn a_listed_fault_overrides_neither_a_setting_nor_the_limits_of_an_attached_cluster() {
        let mut without_disks = drawn(TargetConfig::Embedded, "pause-one");
        without_disks.config.cluster.disk_faults = DiskMode::Off;
        let attached = drawn(fixtures::attached_with_permissions(), "pause-one");
        for (plan, name) in
            [(&without_disks, "hung-disk"), (&attached, "hung-disk"), (&attached, "freeze")]
        {
            let error = with_entries(plan, only(name)).expect_err(name);
            assert!(error.starts_with("faults[0].fault: "), "{error}");
        }
    }
}
