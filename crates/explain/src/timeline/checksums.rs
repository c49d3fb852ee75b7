//! The results of TiKV's consistency check, as each replica logs its own.

use crate::timeline::{
    Kind,
    fact::{Fact, What},
};
use std::collections::BTreeMap;

/// A replica's comparison of its checksum with its leader's. The leader compares its own too.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) struct Checksum {
    pub at_ns: u64,
    pub store: u64,
    pub region: u64,
    /// The index in the Raft log at which all replicas computed it.
    pub index: u64,
    /// When the first replica applied that index, if another store than this one logged it too.
    pub begun_ns: Option<u64>,
    /// The two checksums in the words of the panic, if they differ.
    pub mismatch: Option<String>,
}

impl Checksum {
    /// Takes the results out of facts that are in order of time. Only the crashes remain.
    pub fn take_all(facts: &mut Vec<Fact>) -> Vec<Self> {
        let mut applied: BTreeMap<_, Vec<(Option<u64>, u64)>> = BTreeMap::new();
        for fact in facts.iter() {
            if let What::BeganCheck { index } = fact.what {
                applied.entry((fact.region, index)).or_default().push((fact.store, fact.run_ns()));
            }
        }
        let mut all: Vec<Self> = facts.iter().filter_map(Self::of).collect();
        for result in &mut all {
            if let Some(times) = applied.get(&(Some(result.region), result.index))
                && times.iter().any(|(store, _)| *store != Some(result.store))
            {
                result.begun_ns = times.first().map(|(_, at_ns)| *at_ns);
            }
        }
        facts.retain(|it| !matches!(it.what, What::BeganCheck { .. } | What::PassedCheck { .. }));
        all
    }

    fn of(fact: &Fact) -> Option<Self> {
        let (region, index, mismatch) = match fact.what {
            What::PassedCheck { index } => (fact.region?, index, None),
            What::Event(Kind::Crashed, _) => {
                // `[region 6] 7 hash at 533 not correct, want "…", got "…"!!!`
                let message = &fact.log.as_ref()?.text;
                let (region, rest) = message.strip_prefix("[region ")?.split_once(']')?;
                let (index, hashes) = rest.split_once(" hash at ")?.1.split_once(" not correct")?;
                (region.parse().ok()?, index.parse().ok()?, Some(hashes.to_owned()))
            }
            _ => return None,
        };
        let (at_ns, store) = (fact.run_ns(), fact.store?);
        Some(Self { at_ns, store, region, index, begun_ns: None, mismatch })
    }
}
