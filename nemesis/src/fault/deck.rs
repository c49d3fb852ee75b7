//! The faults of a run: from names on the command line to those that the cluster allows.
//!
//! In: names, and the target's capabilities. Out: [`Deck`], or an error that explains the refusal
//! in one sentence. Pure.

use crate::{Capability, Family, FaultSpec, Possible, Topology, Verb};
use thiserror::Error;

/// The faults that a run draws from.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct Deck {
    /// The faults, in the order of their bases.
    pub specs: Vec<FaultSpec>,
    /// True if faults overlap on purpose (`mix`).
    pub overlap: bool,
}

/// A fault that cannot be injected, and the reason.
#[derive(Debug, Clone, PartialEq, Eq, Error)]
pub enum FaultsError {
    /// No fault has this name.
    #[error("{}", unknown(.0))]
    Unknown(String),
    /// The cluster is too small for the fault.
    #[error("nemesis {name} needs {needs}, but the cluster has {there}; {instead}")]
    TooSmall {
        /// The fault.
        name: &'static str,
        /// The required size.
        needs: String,
        /// The actual size.
        there: u32,
        /// The advice to the user.
        instead: &'static str,
    },
    /// The target cannot carry out the fault.
    #[error("nemesis {name} cannot be used here: this target cannot {what}")]
    Unsupported {
        /// The fault.
        name: &'static str,
        /// The missing capability.
        what: &'static str,
    },
}

fn unknown(name: &str) -> String {
    match FaultSpec::aimed(name) {
        Err(why) if name.contains(['@', '=']) => format!("nemesis {name:?}: {why}"),
        _ => format!(
            "unknown nemesis {name:?}{}; `jepsen-tikv nemeses` lists them all",
            did_you_mean(name, &Deck::known_names())
        ),
    }
}

/// Returns ` (did you mean NAME, NAME?)` with the known names nearest to a wrong one: those that
/// have it in them, otherwise those that resemble it most. Empty if none is near.
pub fn did_you_mean(name: &str, known: &[&'static str]) -> String {
    let near = |known: &str| {
        if known.contains(name) { 1.0 } else { strsim::jaro_winkler(name, known) }
    };
    let best = known.iter().map(|known| near(known)).fold(NEAR, f64::max);
    let are_near = known.iter().copied().filter(|known| near(known) > NEAR.max(best - AS_NEAR));
    let names: Vec<_> = are_near.take(SUGGESTED_MAX).collect();
    if names.is_empty() || name.is_empty() {
        return String::new();
    }
    format!(" (did you mean {}?)", names.join(", "))
}

/// Names that are as much alike as this are taken for a slip of the hand.
const NEAR: f64 = 0.8;
/// Names whose likeness differs by less than this are suggested together.
const AS_NEAR: f64 = 0.02;
/// The greatest number of suggested names.
const SUGGESTED_MAX: usize = 6;

impl Deck {
    /// The fault that is never healed. A run injects it before those of its schedule.
    pub const LOSE_STORE: &str = "lose-store";

    /// Returns the name that leaves a fault out of `mix`.
    pub fn exclusion(name: &str) -> String {
        format!("no-{name}")
    }

    /// Returns the fault that a name leaves out of `mix`.
    pub fn excluded(name: &str) -> Option<&str> {
        name.strip_prefix("no-").filter(|name| FaultSpec::all().iter().any(|it| it.name == *name))
    }

    /// All names that [`Self::parse`] knows, apart from aimed faults and exclusions.
    pub fn known_names() -> Vec<&'static str> {
        let named = FaultSpec::all().iter().map(|it| it.name);
        std::iter::once("none").chain(named).chain([Self::LOSE_STORE, "mix"]).collect()
    }

    /// Parses names of faults; `none` adds none, `mix` adds all but those excluded by `no-NAME`,
    /// and lets them overlap.
    pub fn parse<S: AsRef<str>>(names: &[S]) -> Result<Self, FaultsError> {
        let names: Vec<&str> = names.iter().map(|name| name.as_ref().trim()).collect();
        let (mut given, overlap) = (Vec::new(), names.contains(&"mix"));
        for name in &names {
            match FaultSpec::named(name) {
                Some(spec) => given.push(spec),
                None if ["mix", "none", Self::LOSE_STORE].contains(name)
                    || Self::excluded(name).is_some() => {}
                None => return Err(FaultsError::Unknown((*name).to_owned())),
            }
        }
        let is_kept = |it: &FaultSpec| {
            overlap && it.fault.is_mixed() && !names.contains(&&*Self::exclusion(it.name))
        };
        // Who leaves out `kill-one` does not want `kill-host` either.
        let has_basis = |it: &FaultSpec| {
            is_kept(it.basis())
                || given.iter().any(|own| !own.is_aimed() && own.basis() == it.basis())
        };
        let rows = FaultSpec::all()
            .iter()
            .filter(|it| names.contains(&it.name) || is_kept(it) && has_basis(it));
        let mut specs: Vec<_> =
            rows.chain(given.iter().filter(|it| it.is_aimed())).copied().collect();
        specs.sort_by_cached_key(|spec| (spec.rank(), !spec.fault.has_aim()));
        Ok(Self { specs, overlap })
    }

    /// Rejects the faults that fail a test. A `mix` leaves them out instead, unless they are aimed.
    pub fn require<E>(&mut self, test: impl Fn(&FaultSpec) -> Result<(), E>) -> Result<(), E> {
        self.specs.retain(|it| !self.overlap || it.is_aimed() || test(it).is_ok());
        self.specs.iter().try_for_each(test)
    }

    /// [Requires](Self::require) that this cluster allows the faults.
    pub fn fit(mut self, possible: &Possible) -> Result<Self, FaultsError> {
        let (raised, first) = (self.replicas_during_faults(possible), self.replicas().copied());
        self.require(|it| {
            it.fits(possible, if Some(*it) == first { possible.replicas } else { raised })
        })?;
        Ok(self)
    }

    pub(crate) fn replicas(&self) -> Option<&FaultSpec> {
        self.specs.iter().find(|it| matches!(it.fault.action, Verb::MaxReplicas { .. }))
    }

    /// In a combination, replicas are raised before the other faults and lowered after them.
    pub(crate) fn raised_first(&self) -> Option<&FaultSpec> {
        self.replicas().filter(|_| !self.overlap && self.taking_turns().count() > 1)
    }

    /// The faults that do not run in the background.
    pub(crate) fn taking_turns(&self) -> impl Iterator<Item = &FaultSpec> {
        self.specs.iter().filter(|it| !it.fault.is_background())
    }

    fn replicas_during_faults(&self, possible: &Possible) -> u32 {
        possible.replicas + if self.raised_first().is_some() { 2 } else { 0 }
    }

    /// The warnings before the run starts: the faults that leave a region without a majority, on
    /// purpose.
    pub fn warnings(&self, possible: &Possible) -> Vec<String> {
        let replicas = self.replicas_during_faults(possible);
        let majority = replicas / 2 + 1;
        if self.overlap {
            return vec![
                "faults in a mix overlap: regions sometimes lose their majority, so \
                 unavailability is expected"
                    .into(),
            ];
        }
        let sentence = |spec: &FaultSpec| {
            let taken = spec.fault.voters_lost().of(replicas);
            (taken > 0 && replicas - taken.min(replicas) < majority).then(|| {
                format!(
                    "{} takes down {taken} of a region's {replicas} replicas (majority: \
                     {majority}), so unavailability is expected until they are back",
                    spec.name
                )
            })
        };
        self.specs.iter().filter_map(sentence).collect()
    }
}

impl FaultSpec {
    /// Rejects the fault if the cluster lacks a capability, or is too small while regions have
    /// this number of replicas.
    pub(crate) fn fits(&self, cluster: &Possible, replicas: u32) -> Result<(), FaultsError> {
        let name = self.name;
        if let Some(what) = self.requires.iter().find_map(|it| it.missing(cluster.capabilities)) {
            return Err(FaultsError::Unsupported { name, what });
        }
        let least = self.topology;
        let (needs, there, instead) =
            if least.spare_stores > 0 && cluster.stores < replicas + least.spare_stores {
                let (stores, spare) = (replicas + least.spare_stores, least.spare_stores);
                let needs = format!("{stores} stores, {spare} more than replicas");
                (needs, cluster.stores, "use more --stores or fewer --replicas")
            } else if least.pds > 1 && cluster.pds < least.pds {
                let instead = "use --pd-count 3, or pause-pd, kill-pd or partition-pd";
                ("several PDs".to_owned(), cluster.pds, instead)
            } else if cluster.stores < least.stores {
                let instead = "use more --stores, or another nemesis";
                (format!("{} stores", least.stores), cluster.stores, instead)
            } else if replicas < least.replicas {
                let instead = "use more --replicas, or another nemesis";
                (format!("{} replicas", least.replicas), replicas, instead)
            } else {
                return Ok(());
            };
        Err(FaultsError::TooSmall { name, needs, there, instead })
    }

    /// Returns the cluster size or workload that the fault needs, in words; `None` = any.
    pub fn needs(&self) -> Option<String> {
        if self.requires.contains(&Capability::DirectTransactions) {
            return Some("transactions and --client direct".into());
        }
        if self.family == Family::LogBackup {
            return Some("--read-paths log-backup".into());
        }
        match self.topology {
            Topology { spare_stores: 1, .. } => Some("1 more store than replicas".into()),
            Topology { spare_stores: spare @ 2.., .. } => {
                Some(format!("{spare} more stores than replicas"))
            }
            Topology { replicas: replicas @ 2.., .. } => Some(format!("{replicas} replicas")),
            Topology { stores: stores @ 2.., .. } => Some(format!("{stores} stores")),
            Topology { pds: pds @ 2.., .. } => Some(format!("{pds} PDs (--pd-count 3)")),
            Topology { .. } => None,
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::Capabilities;

    /// Six stores on which every fault is possible.
    fn six() -> Possible {
        let required = FaultSpec::all().iter().map(|spec| spec.requires);
        let capabilities = required.fold(Capabilities::default(), Capabilities::with);
        Possible { capabilities, stores: 6, replicas: 3, pds: 3 }
    }

    fn lacking(removed: &[Capability]) -> Possible {
        Possible { capabilities: six().capabilities.without(removed), ..six() }
    }

    /// The faults of a deck that need no hosts, zones or pods.
    fn names(deck: &Deck) -> Vec<&'static str> {
        deck.specs.iter().filter(|spec| spec.search.weight > 0).map(|spec| spec.name).collect()
    }

    fn names_where(test: impl Fn(&FaultSpec) -> bool) -> Vec<&'static str> {
        FaultSpec::searchable().filter(|spec| test(spec)).map(|spec| spec.name).collect()
    }

    #[test]
    fn a_wrong_name_suggests_the_nearest_ones() {
        let said = |name| did_you_mean(name, &Deck::known_names());
        assert_eq!(
            said("pause"),
            " (did you mean pause-one, pause-two, pause-two-any, pause-leader, pause-overlap, \
             pause-pd?)"
        );
        assert_eq!(said("transfer-laeder"), " (did you mean transfer-leader?)");
        assert_eq!(
            said("disk"),
            " (did you mean slow-disk, disk-error, hung-disk, disk-full, slow-pd-disk, hung-pd-disk?)"
        );
        assert_eq!((said("quux"), said("")), (String::new(), String::new()));
    }

    #[test]
    fn names_become_faults() {
        for name in Deck::known_names() {
            assert!(Deck::parse(&[name]).is_ok(), "{name}");
        }
        assert!(Deck::parse(&["none"]).expect("known").specs.is_empty());
        let both = Deck::parse(&["replicas", "pause-two", "replicas"]).expect("known");
        assert_eq!(names(&both), ["pause-two", "replicas"]);
        assert!(both.raised_first().is_some());
        let mix = Deck::parse(&["mix"]).expect("known");
        assert_eq!(names(&mix), names_where(|_| true));
        assert!(mix.overlap && mix.raised_first().is_none());
    }

    #[test]
    fn a_mix_pauses_a_vm_or_disturbs_a_log_backup_only_if_that_is_named() {
        for name in ["pause-vm", "backup-storage-error", "restart-log-backup"] {
            let has = |names: &[&str]| {
                Deck::parse(names).expect("known").specs.iter().any(|spec| spec.name == name)
            };
            assert!(has(&["mix", name]) && !has(&["mix"]), "{name}");
        }
    }

    #[test]
    fn an_unknown_name_is_answered_with_the_nearest_one() {
        let error = Deck::parse(&["pause-too"]).expect_err("unknown").to_string();
        assert!(error.contains("\"pause-too\" (did you mean pause-two?)"), "{error}");
    }

    #[test]
    fn what_does_not_fit_is_refused_or_left_out_of_a_mix() {
        let four = Possible { stores: 4, ..six() };
        let error = Deck::parse(&["replicas"]).expect("known").fit(&four).expect_err("too small");
        assert!(error.to_string().contains("5 stores"), "{error}");
        let mix = Deck::parse(&["mix"]).expect("known").fit(&four).expect("fits");
        assert!(!names(&mix).contains(&"replicas"));
        let attached = lacking(&[Capability::Kill]);
        let error = Deck::parse(&["kill-one"]).expect("known").fit(&attached).expect_err("no");
        assert!(error.to_string().contains("cannot kill"), "{error}");
        let single = Possible { replicas: 1, ..six() };
        assert!(Deck::parse(&["pause-two"]).expect("known").fit(&single).is_err());
        assert!(Deck::parse(&["pause-two", "replicas"]).expect("known").fit(&single).is_ok());
        assert!(Deck::parse(&["pause-leader"]).expect("known").fit(&single).is_ok());
    }

    #[test]
    fn what_the_target_cannot_do_is_refused_and_left_out_of_a_mix() {
        let plain = lacking(&[&Capability::OF_DISKS[..], &[Capability::Clocks]].concat());
        let is_missing = |spec: &FaultSpec| matches!(spec.family, Family::Disk | Family::Clock);
        for name in names_where(is_missing) {
            let parsed = || Deck::parse(&[name]).expect("known");
            let error = parsed().fit(&plain).expect_err("not possible").to_string();
            assert!(error.contains(name) && error.contains("cannot"), "{error}");
            assert_eq!(names(&parsed().fit(&six()).expect("fits")), [name]);
        }
        let mix =
            |cluster| names(&Deck::parse(&["mix"]).expect("known").fit(&cluster).expect("fits"));
        assert_eq!(mix(plain), names_where(|spec| !is_missing(spec)));
        assert_eq!(mix(six()), names_where(|_| true));
        let of_disks = names_where(|spec| spec.family == Family::Disk);
        for (removed, left) in
            [(Capability::FullDisks, "slow-disk"), (Capability::SlowDisks, "disk-full")]
        {
            let mut mixed = mix(lacking(&[Capability::Fuse, removed]));
            mixed.retain(|name| of_disks.contains(name));
            assert_eq!(mixed, [left]);
        }
        let three = Possible { stores: 3, ..six() };
        let error = Deck::parse(&["partition-ring"]).expect("known").fit(&three);
        assert!(error.expect_err("too small").to_string().contains("4 stores"));
    }

    #[test]
    fn a_fault_can_be_offered_on_real_binaries_only() {
        let spec = FaultSpec::named("compact").expect("known");
        assert_eq!(spec.fits(&six(), 3), Ok(()));
        let embedded = lacking(&[Capability::Binaries]);
        assert!(matches!(spec.fits(&embedded, 3), Err(FaultsError::Unsupported { .. })));
    }

    #[test]
    fn a_lost_majority_is_said_aloud() {
        let said = |list: &[&str]| Deck::parse(list).expect("known").warnings(&six());
        let [sentence] = said(&["pause-two"]).try_into().expect("one sentence");
        assert!(sentence.contains("pause-two takes down 2 of a region's 3 replicas"), "{sentence}");
        assert!(sentence.contains("unavailability is expected"), "{sentence}");
        assert!(said(&["pause-two", "replicas"]).is_empty());
        assert!(said(&["pause-leader", "transfer-leader"]).is_empty());
        assert_eq!(said(&["pause-overlap"]).len(), 1);
        assert_eq!(said(&["mix"]).len(), 1);
    }
}
