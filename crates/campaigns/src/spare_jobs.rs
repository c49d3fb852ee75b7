//! Tells the user of a search that this machine could run more clusters at once, or fewer.

use std::thread::available_parallelism;

const CORES_PER_JOB: usize = 2;
/// Stores of real TiKV are large if they load debug information, as official builds do.
const TIKV_MIB_PER_JOB: u64 = 10 << 10;
const EMBEDDED_MIB_PER_JOB: u64 = 1 << 10;
/// The largest value of `--jobs`.
pub const JOBS_MAX: usize = 64;

/// Prints a note if the cores and the available memory suit another number of clusters than `jobs`.
pub fn note(jobs: usize, is_tikv: bool) {
    let cores = available_parallelism().map_or(1, usize::from);
    let advice =
        targets::servers::memory::available_mib().and_then(|mib| advice(jobs, is_tikv, cores, mib));
    advice.into_iter().for_each(text::note);
}

/// Returns a sentence for a search that decided too little, if its jobs had too few cores.
pub fn crowding(jobs: usize) -> Option<String> {
    let cores = available_parallelism().map_or(1, usize::from);
    (jobs > 1 && cores < jobs * CORES_PER_JOB).then(|| {
        format!(
            "{jobs} jobs shared {}, which can leave runs undecided: allow {CORES_PER_JOB} cores for each",
            text::words::counted(cores, "core")
        )
    })
}

fn advice(jobs: usize, is_tikv: bool, cores: usize, available_mib: u64) -> Option<String> {
    let each_mib = if is_tikv { TIKV_MIB_PER_JOB } else { EMBEDDED_MIB_PER_JOB };
    let possible = (cores / CORES_PER_JOB).min((available_mib / each_mib) as usize).min(JOBS_MAX);
    if is_tikv && jobs > possible.max(1) {
        return Some(format!(
            "warning: with less than {CORES_PER_JOB} cores and {} GiB for each job, runs can end \
             UNKNOWN: use --jobs {}",
            each_mib >> 10,
            possible.max(1)
        ));
    }
    (possible > jobs).then(|| {
        format!(
            "note: {cores} cores and {} GiB of available memory could run {possible} clusters at \
             once: use --jobs {possible}",
            available_mib >> 10
        )
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_scarcer_of_cores_and_memory_decides() {
        let advised = |jobs, is_tikv, cores, gib: u64| {
            advice(jobs, is_tikv, cores, gib << 10)?.rsplit(' ').next()?.parse::<usize>().ok()
        };
        assert_eq!(advised(1, true, 8, 100), Some(4));
        assert_eq!(advised(1, true, 8, 25), Some(2));
        assert_eq!(advised(1, false, 512, 512), Some(JOBS_MAX));
        assert_eq!(advised(4, true, 8, 100), None);
        assert_eq!(advised(1, true, 3, 100), None);
        assert_eq!(advised(1, true, 8, 16), None);
        assert_eq!(advised(64, true, 2, 100), Some(1));
        assert_eq!(advised(1, true, 1, 4), None);
    }
}
