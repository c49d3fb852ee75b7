//! Services that keep old versions from garbage collection, each for a limited time.
//!
//! In: a service's safe point and its time to live. Out: the lowest of all, which is the furthest
//! to which the collector may go.

use super::Core;
use super::time::Now;
use std::collections::BTreeMap;

/// The service that PD names if there is no other: the collector itself.
const COLLECTOR: &str = "gc_worker";

/// The safe points of services by name, with the second in which each ends.
pub type ServiceSafePoints = BTreeMap<String, (i64, u64)>;

impl Core {
    /// Sets, prolongs or, without a time to live, removes a service's safe point. One that lies
    /// before the lowest is refused by leaving it out. Returns the lowest with its service and the
    /// seconds that it still lives.
    pub fn hold_safe_point(
        &mut self,
        now: Now,
        service: &str,
        ttl_s: i64,
        safe_point: u64,
    ) -> (String, i64, u64) {
        let now_s = now.as_secs() as i64;
        self.service_safe_points.retain(|_, (ends_s, _)| *ends_s > now_s);
        let lowest = self.lowest_safe_point();
        if ttl_s <= 0 {
            self.service_safe_points.remove(service);
        } else if safe_point >= lowest.2 {
            let ends_s = now_s.saturating_add(ttl_s);
            self.service_safe_points.insert(service.to_owned(), (ends_s, safe_point));
        }
        self.unsaved = true;
        let (service, ends_s, safe_point) = self.lowest_safe_point();
        (service, ends_s.saturating_sub(now_s), safe_point)
    }

    fn lowest_safe_point(&self) -> (String, i64, u64) {
        let all = self.service_safe_points.iter();
        let lowest = all.min_by_key(|(_, (_, safe_point))| *safe_point);
        lowest.map_or((COLLECTOR.to_owned(), i64::MAX, 0), |(service, (ends_s, safe_point))| {
            (service.clone(), *ends_s, *safe_point)
        })
    }
}
