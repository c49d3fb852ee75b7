//! Plans with fewer episodes of Raft faults, or with fewer steps in one.

use episode_search::runs;
use plan::Plan;

/// Returns the plan without some of its episodes, then without some steps of each of the last few.
/// A search has no episodes to remove.
pub fn fewer(plan: &Plan) -> Vec<Plan> {
    let episodes = plan.raft_faults.as_ref().map_or(&[][..], |it| &it.episodes);
    let mut smaller = Vec::new();
    for run in runs(episodes.len()).filter(|run| run.len() < episodes.len()) {
        smaller.push([&episodes[..run.start], &episodes[run.end..]].concat());
    }
    for (at, steps) in episodes.iter().enumerate().filter(|_| episodes.len() <= 2) {
        for run in runs(steps.len()).filter(|run| run.len() < steps.len()) {
            let mut all = episodes.to_vec();
            all[at].drain(run);
            smaller.push(all);
        }
    }
    smaller.into_iter().map(|episodes| plan.with_raft_episodes(episodes)).collect()
}
