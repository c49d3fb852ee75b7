//! The edges in a cluster's timing: the end of a leader's lease, and the election of another one. A
//! fault that ends at an edge meets a state that faults of other lengths reach only by luck.
//!
//! In: the faults of judged runs, and the leases that they showed. Out: lengths for the faults of
//! the next plans. The latest time seen before an edge and the earliest one seen behind it enclose
//! it, and the next length halves the gap. Timers vary, so the two meet and cross; from then on,
//! lengths are drawn between them. `pause-overlap` waits for the election by itself. It resumes the
//! old leader as soon as another one has acknowledged writes, since a lease that ends too late
//! shows there first.

use histories::FaultStep;
use judge::{coverage::LeaseSeen, measurements::faults_seen::FaultSeen};
use nemesis::{Verb, Who};
use plan::Plan;
use rand::RngExt;

/// An edge as far as it is known, milliseconds after a fault's beginning.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
struct Edge {
    /// The latest time that was seen to lie before the edge.
    before_ms: u64,
    /// The earliest time that was seen to lie behind the edge.
    behind_ms: Option<u64>,
}

/// The edges of a cluster.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub struct Edges {
    election: Edge,
    lease: Edge,
}

impl Edge {
    fn narrow(&mut self, before_ms: u64, behind_ms: Option<u64>) {
        self.before_ms = self.before_ms.max(before_ms);
        self.behind_ms = self.behind_ms.into_iter().chain(behind_ms).min();
    }

    /// Returns the next length to try.
    fn next_ms(self, random: &mut impl RngExt) -> u64 {
        match self.behind_ms {
            None => 2 * self.before_ms,
            Some(behind_ms) if behind_ms > self.before_ms => self.before_ms.midpoint(behind_ms),
            Some(behind_ms) => random.random_range(behind_ms..=self.before_ms),
        }
    }

    fn describe(self) -> String {
        let before = self.before_ms as f64 / 1e3;
        match self.behind_ms.map(|ms| ms as f64 / 1e3) {
            None => format!("more than {before:.2} s"),
            Some(behind) => format!("{:.2} to {:.2} s", before.min(behind), before.max(behind)),
        }
    }
}

impl Edges {
    /// Learns from a fault that paused a leader and did nothing else.
    pub fn learn(&mut self, fault: &FaultSeen) {
        let [pause, resume] = fault.steps.as_slice() else { return };
        let is_pause = (&pause.f, &resume.f) == (&FaultStep::Pause, &FaultStep::Resume);
        if !is_pause || !pause.leader || pause.stores.len() > 1 {
            return;
        }
        let length_ms = resume.at_ns.saturating_sub(pause.at_ns) / 1_000_000;
        if fault.leader_moves.iter().any(|it| it.from == pause.stores.first().copied()) {
            self.election.narrow(0, Some(length_ms));
        } else {
            self.election.narrow(length_ms, None);
        }
    }

    /// Learns from the reads that leaders answered without their followers.
    pub fn learn_lease(&mut self, seen: LeaseSeen) {
        self.lease.narrow(seen.held_ms, seen.over_ms);
    }

    /// Moves a plan's faults to one of the edges, each to `most_ms` at most. Returns a sentence
    /// about it, or `None` if no edge is known or the plan has no such fault.
    pub fn put_into(
        &self,
        plan: &mut Plan,
        most_ms: u64,
        random: &mut impl RngExt,
    ) -> Option<String> {
        let is_lease = match [self.lease, self.election].map(|edge| edge != Edge::default()) {
            [false, false] => return None,
            [true, true] => random.random(),
            [is_lease, _] => is_lease,
        };
        let (edge, name) =
            if is_lease { (self.lease, "a lease expiry") } else { (self.election, "an election") };
        let mut is_moved = false;
        for nemesis::Scheduled { fault, .. } in &mut plan.faults {
            match (&mut fault.action, fault.victim, is_lease) {
                (Verb::Pause, Who::Leader, _) | (Verb::Pause, Who::TwoFollowers, true) => {
                    fault.length_ms = edge.next_ms(random).min(most_ms);
                }
                (
                    Verb::KillFollowers { alone_ms, .. } | Verb::KillLeaderLast { alone_ms },
                    _,
                    true,
                ) => *alone_ms = edge.next_ms(random).min(most_ms),
                (Verb::PauseOverlap { serve_ms, .. }, _, false) => *serve_ms = 0,
                _ => continue,
            }
            is_moved = true;
        }
        is_moved.then(|| {
            format!(
                "its faults were timed to coincide with {name}, observed after {}",
                edge.describe()
            )
        })
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use judge::measurements::faults_seen::{LeaderMove, StoreFaultStep};
    use plan::config::Config;
    use rand::SeedableRng;
    use rand_chacha::ChaCha8Rng;

    fn pause(length_ms: u64, moved: bool) -> FaultSeen {
        let step = |f, at_ms: u64| StoreFaultStep {
            at_ns: at_ms * 1_000_000,
            f,
            stores: vec![7],
            leader: true,
        };
        let other_leads = LeaderMove { region: 1, from: Some(7), to: Some(8), seen_ns: 0 };
        let mut fault = FaultSeen::default();
        fault.steps = vec![step(FaultStep::Pause, 500), step(FaultStep::Resume, 500 + length_ms)];
        fault.leader_moves = moved.then_some(other_leads).into_iter().collect();
        fault
    }

    fn length_ms(plan: &Plan) -> u64 {
        let lengths = plan.faults.iter().map(|scheduled| match scheduled.fault.action {
            Verb::Pause => scheduled.fault.length_ms,
            Verb::KillFollowers { alone_ms, .. } => alone_ms,
            other => panic!("{other:?}"),
        });
        lengths.max().expect("pauses")
    }

    #[test]
    fn the_edge_is_found_by_halving_and_kept_to() {
        let mut config = Config::default();
        config.nemesis.faults = vec!["pause-leader".into()];
        let mut plan = Plan::draw(config).expect("a plan");
        let mut random = ChaCha8Rng::seed_from_u64(1);
        let mut edge = Edges::default();
        assert_eq!(edge.put_into(&mut plan, 9_000, &mut random), None, "nothing was seen yet");
        edge.learn(&pause(4_000, true));
        for _ in 0..14 {
            edge.put_into(&mut plan, 9_000, &mut random).expect("it has pauses");
            let length_ms = length_ms(&plan);
            edge.learn(&pause(length_ms, length_ms >= 1_370));
        }
        assert_eq!(edge.election, Edge { before_ms: 1_369, behind_ms: Some(1_370) });
        // Another election took longer.
        edge.learn(&pause(1_800, false));
        for _ in 0..20 {
            edge.put_into(&mut plan, 9_000, &mut random).expect("it has pauses");
            assert!((1_370..=1_800).contains(&length_ms(&plan)));
        }
    }

    #[test]
    fn a_leader_is_left_alone_until_its_lease_ends() {
        let mut config = Config::default();
        config.nemesis.faults = vec!["kill-followers".into()];
        let mut plan = Plan::draw(config).expect("a plan");
        let mut random = ChaCha8Rng::seed_from_u64(1);
        let (mut edges, mut alone_ms, mut sentence) = (Edges::default(), 150, String::new());
        for _ in 0..14 {
            let over_ms = Some(alone_ms).filter(|ms| *ms >= 900);
            edges.learn_lease(LeaseSeen { held_ms: over_ms.map_or(alone_ms, |_| 100), over_ms });
            sentence = edges.put_into(&mut plan, 9_000, &mut random).expect("it has such faults");
            alone_ms = length_ms(&plan);
        }
        assert_eq!(alone_ms, 899);
        assert!(sentence.ends_with("a lease expiry, observed after 0.90 to 0.90 s"), "{sentence}");
    }

    #[test]
    fn only_pauses_of_leaders_teach() {
        let mut edge = Edges::default();
        let mut of_follower = pause(4_000, false);
        of_follower.steps[0].leader = false;
        let mut killed = pause(4_000, true);
        killed.steps[0].f = FaultStep::Kill;
        edge.learn(&of_follower);
        edge.learn(&killed);
        assert_eq!(edge, Edges::default());
    }
}
