//! Routes that PD has replaced, for reads that look for a replica which wrongly still serves.
//!
//! A client with an old cache may send a read over such a route at any time. A correct store
//! rejects it, because the peer no longer leads or the region's epoch has changed.

use super::regions::Route;
use std::time::Duration;
use tokio::time::Instant;

/// The time for which a replaced route is used, unless its store keeps rejecting it.
const USED_FOR: Duration = Duration::from_secs(5);
/// A store may reject one key of a route and serve another, so one rejection does not end its use.
const REJECTIONS_MAX: u32 = 20;
/// Of this many reads that have a former route, one takes the current route.
const ONE_CURRENT_IN: usize = 3;

/// The routes that PD reported last, and those that they replaced.
#[derive(Debug, Default)]
pub(super) struct FormerRoutes {
    current: Vec<Route>,
    former: Vec<Former>,
    turn: usize,
}

#[derive(Debug)]
struct Former {
    route: Route,
    until: Instant,
    rejections: u32,
}

impl FormerRoutes {
    /// Notes a route that PD has reported.
    pub(super) fn note(&mut self, route: &Route, now: Instant) {
        self.former.retain(|old| old.route != *route && now < old.until);
        let replaced: Vec<Route> = self.current.extract_if(.., |old| old.overlaps(route)).collect();
        self.current.push(route.clone());
        for old in replaced {
            self.add(old, now);
        }
    }

    /// Adds a route unless it is known. A store may name an epoch that PD never reports.
    pub(super) fn add(&mut self, route: Route, now: Instant) {
        if !self.current.contains(&route) && !self.has(&route) {
            self.former.push(Former { route, until: now + USED_FOR, rejections: 0 });
        }
    }

    /// Returns the former route whose turn it is, among those that fit.
    pub(super) fn choose(&mut self, fits: impl Fn(&Route) -> bool) -> Option<Route> {
        let used = self.former.iter().filter(|it| it.rejections < REJECTIONS_MAX);
        let routes: Vec<&Route> = used.map(|it| &it.route).filter(|it| fits(it)).collect();
        self.turn += 1;
        let place = (self.turn / ONE_CURRENT_IN).checked_rem(routes.len())?;
        (!self.turn.is_multiple_of(ONE_CURRENT_IN)).then(|| routes[place].clone())
    }

    pub(super) fn has(&self, route: &Route) -> bool {
        self.former.iter().any(|old| old.route == *route)
    }

    pub(super) fn count_rejection(&mut self, route: &Route) {
        if let Some(old) = self.former.iter_mut().find(|old| old.route == *route) {
            old.rejections += 1;
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use proto::metapb::{Peer, Region};

    fn route(id: u64, start: &str, end: &str, store_id: u64) -> Route {
        let region =
            Region { id, start_key: start.into(), end_key: end.into(), ..Region::default() };
        Route { region, leader: Peer { store_id, ..Peer::default() } }
    }

    fn chosen(routes: &mut FormerRoutes, key: &str) -> Vec<Route> {
        (0..ONE_CURRENT_IN)
            .filter_map(|_| routes.choose(|it| it.contains(key.as_bytes())))
            .collect()
    }

    #[test]
    fn most_reads_go_to_an_old_leader_until_it_has_rejected_many() {
        let (mut routes, now) = (FormerRoutes::default(), Instant::now());
        let old = route(1, "", "", 1);
        routes.note(&old, now);
        routes.note(&old, now);
        assert_eq!(chosen(&mut routes, "k"), []);
        routes.note(&route(1, "", "", 2), now);
        assert_eq!(chosen(&mut routes, "k"), [old.clone(), old.clone()]);
        for _ in 0..REJECTIONS_MAX {
            routes.count_rejection(&old);
        }
        assert_eq!(chosen(&mut routes, "k"), []);
    }

    #[test]
    fn the_regions_of_a_merge_stay_in_use_for_a_while() {
        let (mut routes, now) = (FormerRoutes::default(), Instant::now());
        let (source, merged) = (route(2, "m", "", 2), route(1, "", "", 1));
        for route in [&route(1, "", "m", 1), &source, &merged] {
            routes.note(route, now);
        }
        assert_eq!(chosen(&mut routes, "x"), [source.clone(), source]);
        routes.note(&merged, now + USED_FOR);
        assert_eq!(chosen(&mut routes, "x"), []);
    }
}
