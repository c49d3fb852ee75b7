//! The cluster on which raw sequences run.
//!
//! A `client` executes the steps of one sequence, with the requests of `calls` and `files`, over a
//! `link` to the servers. A `wave` runs many sequences between the steps that they share, which are
//! in `background`. With a client program, `library` executes the calls instead.
//! This file replaces the cluster whenever a wave needs another one.

#![expect(clippy::disallowed_types, reason = "only real runs have raw sequences")]

mod background;
mod calls;
mod client;
mod files;
mod injector;
mod library;
mod link;
mod operations;
#[cfg(test)]
pub(crate) mod tests;
mod wave;

use super::caller::{History, SearchObserver};
use crate::testbeds::cluster::{Exits, HEALTHY_WITHIN, other};
use episodes::{
    Totals, Trouble,
    raw::{self, Bed, Goal, Library, Trace},
};
use library::LibraryClient;
use link::Live;
use nemesis::polling::poll_until_blocking;
use parking_lot::Mutex;
use plan::{
    Plan,
    config::ClientName,
    episodes::raw::{Sequence, Setup, Step},
    kind,
};
use std::{
    sync::Arc,
    time::{Duration, Instant},
};
use targets::{
    UnderTestError, kinds::local_cluster::LocalCluster, observe::observed_cluster::ObservedCluster,
    under_test::UnderTest,
};
use tokio::runtime::Handle;

/// A cluster is replaced after this many sequences, since each may leave regions behind.
const SEQUENCES_MAX: u16 = 1_500;
/// A connection breaks a moment before its process is seen to have ended.
const EXIT_WITHIN: Duration = Duration::from_secs(5);

struct RawCluster<'a> {
    plan: &'a Plan,
    history: &'a dyn History,
    link: Live,
    /// `None` if the tester sends the calls itself.
    library: Option<Mutex<LibraryClient>>,
    began: Instant,
    /// The configuration of the stores.
    setup: Setup,
    /// The number of sequences that have run on this cluster.
    used: u16,
    is_spent: bool,
    holds_reads: bool,
    exits: Exits,
}

/// Runs a plan's sequences. The error says why it could not begin.
pub fn run(
    plan: &Plan,
    kind::RawSequences { sequences, shrink, .. }: kind::RawSequences,
    (target, runtime): (&Arc<UnderTest>, &Handle),
    history: &dyn History,
    observer: &mut dyn SearchObserver,
) -> Result<Totals, String> {
    let link = Live::connect(target, runtime).map_err(|it| it.to_string())?;
    let library = library_of(&plan.config, &link).map_err(|it| it.to_string())?;
    if let Some(library) = &library {
        sequences.iter().try_for_each(|sequence| library.lock().require(sequence))?;
    }
    let time = Duration::from_millis(plan.config.time_ms);
    let goal = if sequences.is_empty() {
        Goal::Search(plan.config.seed, plan.raw_formats(), time)
    } else {
        Goal::Replay(sequences, if shrink { time } else { Duration::ZERO })
    };
    let setup = Setup { format: plan.raw_formats()[0], ..Setup::default() };
    let (began, exits) = (Instant::now(), Exits::default());
    let mut cluster = RawCluster {
        plan,
        history,
        link,
        library,
        began,
        setup,
        used: 0,
        is_spent: false,
        holds_reads: false,
        exits,
    };
    Ok(raw::run(&goal, &mut cluster, observer))
}

fn library_of(
    config: &plan::config::Config,
    link: &Live,
) -> Result<Option<Mutex<LibraryClient>>, Trouble> {
    if config.workload.client == ClientName::Direct {
        return Ok(None);
    }
    LibraryClient::connect(config, link).map(|library| Some(Mutex::new(library)))
}

impl Bed for RawCluster<'_> {
    fn library(&self) -> Option<Library> {
        self.library.as_ref().map(|library| library.lock().supported.clone())
    }

    fn elapsed(&self) -> Duration {
        self.began.elapsed()
    }

    fn is_tikv(&self) -> bool {
        !self.link.target.is_embedded()
    }

    fn discard_data(&mut self) {
        self.is_spent |= self.used > 0;
    }

    fn hold_reads(&mut self, holds: bool) {
        self.holds_reads = holds;
    }

    fn execute(
        &mut self,
        wave: &[Sequence],
        should_stop: &dyn Fn() -> bool,
    ) -> Result<(Vec<Trace>, Option<Trouble>), Trouble> {
        let Some(first) = wave.first() else { return Ok((Vec::new(), None)) };
        if self.is_spent || self.setup != first.setup || self.used > SEQUENCES_MAX {
            self.replace(&first.setup)?;
        }
        let began = Instant::now();
        let (traces, result) = self.run_wave(wave, should_stop);
        let shared: Vec<_> =
            first.steps.iter().map(|it| it.verb).filter(|it| it.is_shared()).collect();
        tracing::info!(sequences = wave.len(), ?shared, time = ?began.elapsed(), ?result, "wave");
        let trouble = match result {
            Ok(()) => self.exits.trouble(&self.link.target),
            Err(error) => Some(self.await_exit(EXIT_WITHIN).unwrap_or(error)),
        };
        self.history.count(traces.iter().map(|it| it.calls.len() as u64).sum());
        self.used += wave.len() as u16;
        // A store remembers even the settings that it has refused.
        self.is_spent = trouble.is_some() || first.steps.iter().any(|it: &Step| it.setup.is_some());
        Ok((traces, trouble))
    }

    fn late_exit(&mut self) -> Option<Trouble> {
        self.link.runtime.block_on(self.link.target.await_panics());
        self.exits.trouble(&self.link.target).inspect(|_| self.is_spent = true)
    }
}

impl RawCluster<'_> {
    /// Starts a cluster without data in the place of this one.
    fn replace(&mut self, setup: &Setup) -> Result<(), Trouble> {
        let (config, began) = (self.plan.started_with(setup), Instant::now());
        self.exits.note_restart(self.link.target.lost_processes().iter().map(|it| it.store));
        let started = config.clone();
        self.change(move |cluster| cluster.start_afresh(&started))?;
        self.link = Live::connect(&self.link.target, &self.link.runtime)?;
        self.library = library_of(&config, &self.link)?;
        (self.setup, self.used, self.is_spent) = (setup.clone(), 0, false);
        tracing::info!(?setup, time = ?began.elapsed(), "new cluster");
        Ok(())
    }

    /// Acts on the processes, and waits until the cluster is healthy.
    fn change<T: Send + 'static>(
        &self,
        act: impl FnOnce(&mut LocalCluster) -> Result<T, UnderTestError> + Send + 'static,
    ) -> Result<T, Trouble> {
        let Live { target, runtime, stores, .. } = &self.link;
        let done = runtime.block_on(target.with_local(|cluster, _| act(cluster))).map_err(other)?;
        let done =
            done.ok_or_else(|| other("the tester did not start these stores"))?.map_err(other)?;
        stores.forget(true);
        runtime.block_on(target.await_healthy(HEALTHY_WITHIN)).map_err(other)?;
        Ok(done)
    }

    fn await_exit(&self, time: Duration) -> Option<Trouble> {
        poll_until_blocking(time, EXIT_WITHIN / 100, || self.exits.trouble(&self.link.target))
    }
}
