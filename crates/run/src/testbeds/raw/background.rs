//! The steps that concern whole stores. One counts only if the stores' metrics show its work.

use super::{
    RawCluster,
    link::{DONE_WITHIN, Link},
};
use ::client::direct::SafePoint;
use episodes::raw::Response;
use nemesis::polling::poll_until_blocking;
use plan::episodes::raw::{Cf, Flag, Setup, Step, Verb};
use prost::Message;
use proto::debugpb::{BottommostLevelCompaction, Db};
use proto::read_paths::{Error, wire};
use std::{thread::sleep, time::Duration};
use targets::observe::metric_samples;

/// TTLs of up to two seconds have certainly ended after this time.
const WAIT: Duration = Duration::from_millis(2_500);
/// A compaction leaves deleted keys to the GC worker.
const GC_WORKER_TAKES: Duration = Duration::from_millis(300);
const POLL: Duration = Duration::from_millis(500);
/// RocksDB's keys for data begin with this byte.
const DATA: u8 = b'z';

/// The name of a metric, and the labels of its samples.
type Metric = (&'static str, &'static [(&'static str, &'static str)]);
const FLUSHES: Metric = ("tikv_engine_event_total", &[("type", "flush")]);
const COMPACTIONS: Metric = ("tikv_engine_event_total", &[("type", "compaction")]);
const COLLECTED: Metric = ("tikv_gc_compaction_filtered", &[]);
const SAFE_POINT: Metric = ("tikv_gcworker_autogc_safe_point", &[]);

impl RawCluster<'_> {
    /// Does the part of a step that only waits: stores ask for the GC safe point every ten seconds.
    pub(super) fn prepare(&self, step: &Step) -> Result<(), Error> {
        if step.verb != Verb::Gc {
            return Ok(());
        }
        let link = &self.link;
        let before = self.read(SAFE_POINT)?;
        let response = link.runtime.block_on(link.stores.set_safe_point(link.timestamp()?));
        if let SafePoint::Refused(why) = response.map_err(Error::unavailable)? {
            return Err(Error::Rejected(why));
        }
        let look = || match self.read(SAFE_POINT) {
            Ok(now) if now.iter().zip(&before).any(|(now, before)| now <= before) => None,
            read => Some(read.map(drop)),
        };
        poll_until_blocking(DONE_WITHIN, POLL, look)
            .ok_or_else(|| Error::unavailable("a store did not learn the GC safe point"))?
    }

    /// Executes a step on the keys between two bounds. `setup` is the stores' present one.
    pub(super) fn work(
        &self,
        step: &Step,
        bounds: [&Vec<u8>; 2],
        setup: &mut Setup,
    ) -> Result<Response, Error> {
        let [start, end] = bounds.map(|it| [&[DATA], &it[..]].concat());
        match step.verb {
            Verb::Restart => self.restart(step.setup.as_ref(), setup),
            // Without an end, RocksDB always flushes first. No file lies beyond this start.
            Verb::Flush => self.observed(FLUSHES, || self.compact(&[DATA + 1], &[])),
            Verb::Compact if step.has(Flag::Shallow) => self.observed(FLUSHES, || {
                self.compact(&[DATA + 1], &[])?;
                let request =
                    wire::CompactFiles { range: Some(wire::Range { start, end }), output_level: 1 };
                self.tell_stores("/import_sstpb.ImportSST/Compact", &request)
            }),
            Verb::Compact => self.observed(COMPACTIONS, || self.compact(&start, &end)),
            Verb::Gc => self.observed(COLLECTED, || {
                self.compact(&start, &end).map(|()| sleep(GC_WORKER_TAKES))
            }),
            _ => {
                sleep(WAIT);
                Ok(Response::Done)
            }
        }
    }

    fn restart(&self, wanted: Option<&Setup>, setup: &mut Setup) -> Result<Response, Error> {
        let wanted = wanted.unwrap_or(setup).clone();
        let [new, old] = [&wanted, &*setup].map(|it| self.plan.started_with(it));
        let refusal =
            self.change(move |it| it.restart_stores(&new, &old)).map_err(Error::unavailable)?;
        Ok(refusal.map_or_else(
            || {
                *setup = wanted;
                Response::Done
            },
            Response::Refused,
        ))
    }

    fn compact(&self, from: &[u8], to: &[u8]) -> Result<(), Error> {
        Cf::ALL.into_iter().try_for_each(|cf| {
            let request = wire::CompactRequest {
                db: Db::Kv.into(),
                cf: cf.name().into(),
                from_key: from.into(),
                to_key: to.into(),
                threads: 1,
                bottommost: BottommostLevelCompaction::Force.into(),
            };
            self.tell_stores("/debugpb.Debug/Compact", &request)
        })
    }

    fn tell_stores(&self, method: &str, request: &impl Message) -> Result<(), Error> {
        let mut stores = self.link.stores.addresses().keys();
        stores
            .try_for_each(|it| self.link.call(*it, method, vec![request.encode_to_vec()]).map(drop))
    }

    fn observed(
        &self,
        metric: Metric,
        work: impl FnOnce() -> Result<(), Error>,
    ) -> Result<Response, Error> {
        let before = self.read(metric)?;
        work()?;
        Ok(if self.read(metric)? > before { Response::Done } else { Response::Idle })
    }

    /// Returns the sum of a metric's samples on each store.
    fn read(&self, (name, labels): Metric) -> Result<Vec<f64>, Error> {
        let http =
            ::client::http_client(None).timeout(DONE_WITHIN).build().map_err(Error::unavailable)?;
        let sum = |address: &String| {
            let page =
                async { http.get(format!("http://{address}/metrics")).send().await?.text().await };
            let page = self.link.runtime.block_on(page).map_err(Error::unavailable)?;
            let samples = metric_samples(&page, &[name]).into_iter();
            Ok(samples.filter(|sample| sample.is_of(name, labels)).map(|sample| sample.value).sum())
        };
        self.link.status_addresses.iter().map(sum).collect()
    }
}
