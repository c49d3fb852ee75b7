//! Compares the memory that this machine has left with what a cluster will need.
//!
//! The size of a store depends on its build, because TiKV loads its debug information when it
//! starts. So the first store is measured before the others start.

use crate::{
    faults::cgroups::hierarchy::Control,
    process::ProcessIdentity,
    servers::debug_information::{LOADED_WITHIN, LOOK_EVERY, is_loading},
};
use nemesis::polling::poll_until_blocking;
use procfs::{Current, Meminfo, process::Process};
use std::{fs, path::Path};

/// What a store is allowed to fill: its block cache, and one memtable each of the default, write and
/// lock column families.
const GROWTH_MIB: u64 = 64 + 128 + 128 + 32;

/// Returns the memory that new processes can get, within the limits of the tester's control groups.
pub fn available_mib() -> Option<u64> {
    let places = Control::Memory.places();
    let of_groups = places.iter().flat_map(|it| it.parent.ancestors()).filter_map(left_in_group);
    let of_machine = Meminfo::current().ok().and_then(|it| it.mem_available);
    of_groups.chain(of_machine).min().map(|bytes| bytes >> 20)
}

/// Warns if a cluster of stores like its first one will not fit. That is an estimate, which leaves
/// out swap, so the run goes on.
pub(crate) fn warn_of_shortage(first: &ProcessIdentity, stores: u64) {
    let measure = || shortage(settled_mib(first)?, stores, available_mib()?);
    if let Some(sentence) = (stores > 1).then(measure).flatten() {
        text::note(format_args!("warning: {sentence}"));
    }
}

fn shortage(store_mib: u64, stores: u64, available_mib: u64) -> Option<String> {
    let (each, room) = (store_mib + GROWTH_MIB, store_mib + available_mib);
    let fewer = match room / each {
        fit if fit >= stores => return None,
        fit @ 3.. => format!(", or use --stores {fit}"),
        _ => String::new(),
    };
    Some(format!(
        "{stores} stores of this build need about {} MiB of memory, but only {room} MiB is \
         available, so the kernel may kill them; provide more memory{fewer}",
        stores * each
    ))
}

/// Returns a store's private memory. The pages of its binary are shared with the other stores.
fn settled_mib(store: &ProcessIdentity) -> Option<u64> {
    poll_until_blocking(LOADED_WITHIN, LOOK_EVERY, || !is_loading(store));
    Some(Process::new(store.pid.cast_signed()).ok()?.status().ok()?.rssanon? >> 10)
}

/// Returns the bytes below a group's limit, if it has one. Cached files can be reclaimed.
fn left_in_group(group: &Path) -> Option<u64> {
    let read = |file: &str| fs::read_to_string(group.join(file)).ok();
    let left = |limit, counters: [&str; 2]| {
        let (limit, stat) = (read(limit)?.trim().parse::<u64>().ok()?, read("memory.stat")?);
        let all = stat.lines().filter_map(|it| it.split_once(' '));
        let used = all.filter(|it| counters.contains(&it.0)).filter_map(|it| it.1.parse().ok());
        Some(used.fold(limit, u64::saturating_sub))
    };
    left("memory.max", ["anon", "shmem"])
        .or_else(|| left("memory.limit_in_bytes", ["total_rss", "total_shmem"]))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_shortage_names_the_number_of_stores_that_fit() {
        let with = |available_mib| shortage(1_000 - GROWTH_MIB, 6, available_mib + GROWTH_MIB);
        assert_eq!(with(5_000), None);
        let sentence = with(4_999).expect("a shortage");
        assert!(sentence.contains("about 6000 MiB") && sentence.ends_with("--stores 5"));
        assert!(with(1_500).expect("a shortage").ends_with("provide more memory"));
    }

    #[test]
    fn a_group_of_either_version_has_its_limit_less_what_cannot_be_reclaimed() {
        for (file, limit, stat, expected) in [
            ("memory.max", "900\n", "anon 100\nfile 700\nshmem 50\nanon_thp 9\n", Some(750)),
            ("memory.max", "90\n", "anon 100\n", Some(0)),
            ("memory.max", "max\n", "anon 100\n", None),
            ("memory.limit_in_bytes", "900\n", "rss 1\ntotal_cache 7\ntotal_rss 100\n", Some(800)),
            ("cpu.max", "900\n", "", None),
        ] {
            let group = tempfile::tempdir().expect("a directory");
            fs::write(group.path().join(file), limit).expect("written");
            fs::write(group.path().join("memory.stat"), stat).expect("written");
            assert_eq!(left_in_group(group.path()), expected, "{file} {limit}");
        }
    }
}
