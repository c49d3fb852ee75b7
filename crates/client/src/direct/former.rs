//! Routes that PD has replaced, for reads that look for a replica which wrongly still serves.
//!
//! A client with an old cache may send a read over such a route at any time. A correct store
//! rejects it, because the peer no longer leads or the region's epoch has changed.

use super::regions::Route;
use std::time::Duration;
use tokio::time::Instant;

/// The time for which a replaced route is used, unless a store rejects it before.
const USED_FOR: Duration = Duration::from_secs(5);
/// Of this many reads that have a former route, one takes the current route.
const ONE_CURRENT_IN: usize = 3;

/// The routes that PD reported last, and those that they replaced.
#[derive(Debug, Default)]
pub(super) struct FormerRoutes {
    current: Vec<Route>,
    former: Vec<(Route, Instant)>,
    turn: usize,
}

impl FormerRoutes {
    /// Notes a route that PD has reported.
    pub(super) fn note(&mut self, route: &Route, now: Instant) {
        self.former.retain(|(old, until)| old != route && now < *until);
        let replaced = self.current.extract_if(.., |old| old.overlaps(route));
        self.former.extend(replaced.filter(|old| old != route).map(|old| (old, now + USED_FOR)));
        self.current.push(route.clone());
    }

    /// Returns the former route whose turn it is, among those that fit.
    pub(super) fn choose(&mut self, fits: impl Fn(&Route) -> bool) -> Option<Route> {
        let routes: Vec<&Route> =
            self.former.iter().map(|it| &it.0).filter(|it| fits(it)).collect();
        self.turn += 1;
        let place = (self.turn / ONE_CURRENT_IN).checked_rem(routes.len())?;
        (!self.turn.is_multiple_of(ONE_CURRENT_IN)).then(|| routes[place].clone())
    }

    pub(super) fn has(&self, route: &Route) -> bool {
        self.former.iter().any(|(old, _)| old == route)
    }

    /// Drops a route that its store has rejected.
    pub(super) fn retire(&mut self, route: &Route) {
        self.former.retain(|(old, _)| old != route);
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
    fn most_reads_go_to_an_old_leader_until_it_rejects_one() {
        let (mut routes, now) = (FormerRoutes::default(), Instant::now());
        let old = route(1, "", "", 1);
        routes.note(&old, now);
        routes.note(&old, now);
        assert_eq!(chosen(&mut routes, "k"), []);
        routes.note(&route(1, "", "", 2), now);
        assert_eq!(chosen(&mut routes, "k"), [old.clone(), old.clone()]);
        routes.retire(&old);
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
