//! Runs a wave. Each sequence runs up to its next shared step, which then happens once for all.

use super::{
    RawCluster,
    client::{Client, Record, Task},
    library::LibraryClient,
    link::{Link, Live},
};
use crate::testbeds::cluster::other;
use episodes::{
    Trouble,
    raw::{Trace, has_lasting_read},
};
use nemesis::Pool;
use parking_lot::{Condvar, Mutex};
use plan::episodes::raw::{Sequence, Verb};
use proto::read_paths::Error;
use std::{
    sync::atomic::{AtomicBool, Ordering},
    thread::{ScopedJoinHandle, scope, sleep},
    time::{Duration, Instant},
};

/// The number of sequences that run at once. With more, each call would mostly wait in a queue, and
/// so overlap little of another.
const THREADS: usize = 4;
/// A call runs during a step until it has read or written this many keys or bytes.
const OVERLAPPING_KEYS_MAX: u32 = 4_000;
const OVERLAPPING_BYTES_MAX: u32 = 4 << 20;
const OVERLAPPING_CALLS_MAX: u32 = 30;
/// Its repetitions are this much further apart each time, so that they last through a long step.
const SLOWDOWN: Duration = Duration::from_micros(500);
/// Of three overlapping calls, the innermost begins this long before the step.
const HEAD_START: Duration = Duration::from_millis(400);
/// A long read takes its snapshot only once, so further readers begin this long after the step.
const LATER_READERS_MS: [u64; 4] = [8, 20, 45, 100];
/// To hold a read, this many clients repeat it without a break until the stores' read pools stop.
const HELD_READERS: usize = 2;
/// A fast store's pool is idle most of the time, so it is stopped again until it is caught at work.
const CATCH_WITHIN: Duration = Duration::from_secs(3);
/// The time in which a pool's threads come to a stop, and the average for which they then run again.
const CATCH_POLL: Duration = Duration::from_millis(5);
/// A stopped thread may have a lock that the step or gRPC needs, and TiKV closes a connection that
/// has been silent for 13 s.
const HOLD_MAX: Duration = Duration::from_secs(5);

/// The end of a step.
#[derive(Default)]
struct End {
    has_come: Mutex<bool>,
    signal: Condvar,
}

impl End {
    fn comes_within(&self, time: Duration) -> bool {
        let mut has_come = self.has_come.lock();
        self.signal.wait_while_for(&mut has_come, |has_come| !*has_come, time);
        *has_come
    }
}

impl RawCluster<'_> {
    pub(super) fn run_wave(
        &self,
        wave: &[Sequence],
        should_stop: &dyn Fn() -> bool,
    ) -> (Vec<Trace>, Result<(), Trouble>) {
        let records: Vec<_> = (self.used..).take(wave.len()).map(Record::new).collect();
        let clients: Vec<_> = wave
            .iter()
            .zip(&records)
            .map(|(it, record)| Client::new(&self.link, it, record))
            .collect();
        let mut library = self.library.as_ref().map(Mutex::lock);
        let result = match &mut library {
            Some(library) => self.run_in_turn(library, &clients, &records, should_stop),
            None => self.run_steps(&clients, &records, should_stop),
        };
        let library = library.map(|library| library.name.clone());
        let trace = |record: &Record| Trace { library: library.clone(), ..record.finish() };
        (records.iter().map(trace).collect(), result.map_err(other))
    }

    /// The sequences of a library have no shared steps, and run one after the other.
    fn run_in_turn(
        &self,
        library: &mut LibraryClient,
        clients: &[Client<'_>],
        records: &[Record],
        should_stop: &dyn Fn() -> bool,
    ) -> Result<(), Error> {
        let own = clients.iter().filter(|client| client.sequence.has(Verb::Merge));
        let mut bounds: Vec<_> = own.flat_map(Client::bounds).collect();
        // Otherwise every scan would reach the last region, which few of an application's do.
        let end = clients[0].bound(clients[0].keys.end_of_all());
        bounds.push(end);
        self.link.split(&bounds)?;
        clients
            .iter()
            .zip(records)
            .try_for_each(|(client, record)| library.run(client, record, should_stop))
    }

    fn run_steps(
        &self,
        clients: &[Client<'_>],
        records: &[Record],
        should_stop: &dyn Fn() -> bool,
    ) -> Result<(), Error> {
        let bounds = |all: &mut dyn Iterator<Item = &Client<'_>>| {
            let mut bounds: Vec<_> = all.flat_map(Client::bounds).collect();
            bounds.sort();
            bounds
        };
        self.link.split(&bounds(&mut clients.iter().filter(|it| it.needs_region())))?;
        let (all, mut setup) = (bounds(&mut clients.iter()), self.setup.clone());
        let mut places: Vec<_> = clients.iter().map(|it| (it, 0)).collect();
        loop {
            run_own_steps(&mut places)?;
            if should_stop() {
                return Ok(());
            }
            let Some(step) = clients[0].sequence.steps.get(places[0].1) else { return Ok(()) };
            let starts: Vec<_> = records.iter().map(Record::now_us).collect();
            let mut work = || self.work(step, [&all[0], &all[all.len() - 1]], &mut setup);
            let record = |result: Result<_, Error>| {
                let mut outcome = Ok(());
                for ((&(_, at), record), start_us) in places.iter().zip(records).zip(starts) {
                    let (task, call) = (Task { at, client: 0, step }, (step.keys(), 0, start_us));
                    outcome = record.add(task, call, result.clone()).map(drop);
                }
                outcome
            };
            let holder = (self.holds_reads && has_lasting_read(step)).then_some(&self.link);
            match self.prepare(step) {
                Ok(()) => overlapped(&places, holder, || record(work()))?,
                Err(error) => record(Err(error))?,
            }
            for (_, at) in &mut places {
                *at += 1;
            }
        }
    }
}

/// Advances each sequence to its next shared step, or to its end.
pub(super) fn run_own_steps(places: &mut [(&Client<'_>, usize)]) -> Result<(), Error> {
    let queue = Mutex::new(places.iter_mut());
    let next = || queue.lock().next();
    let work = || {
        while let Some((client, at)) = next() {
            while let Some(step) = client.sequence.steps.get(*at).filter(|it| !it.verb.is_shared())
            {
                let task = Task { at: *at, client: 0, step };
                overlapped(&[(client, *at)], None, || client.execute(task))?;
                *at += 1;
            }
        }
        Ok(())
    };
    scope(|scope| joined((0..THREADS).map(|_| scope.spawn(work)).collect()))
}

/// Does some work while the calls that belong during it are repeated. With a `holder`, the innermost
/// reads are held inside its stores until the work is done.
fn overlapped<T>(
    places: &[(&Client<'_>, usize)],
    holder: Option<&Live>,
    work: impl FnOnce() -> Result<T, Error>,
) -> Result<T, Error> {
    let (end, is_held) = (&End::default(), &AtomicBool::new(false));
    scope(|scope| {
        let mut threads = Vec::new();
        if let Some(link) = holder {
            for &(client, at) in places {
                let Some(step) = client.sequence.steps[at].chain().nth(2) else { continue };
                let read = move || {
                    loop {
                        client.execute(Task { at, client: 2, step })?;
                        if is_held.load(Ordering::Relaxed) {
                            return Ok(());
                        }
                    }
                };
                threads.extend((0..HELD_READERS).map(|_| scope.spawn(read)));
            }
            hold_reads(link);
            is_held.store(true, Ordering::Relaxed);
            scope.spawn(move || {
                end.comes_within(HOLD_MAX);
                release_reads(link);
            });
        }
        for &(client, at) in places {
            let main = &client.sequence.steps[at];
            for (number, step) in main.chain().enumerate().skip(1) {
                let is_staggered = step.verb.is_read() && !main.verb.is_shared();
                let first = if step.during.is_some() { HEAD_START / 2 } else { Duration::ZERO };
                let task = Task { at, client: number, step };
                if holder.is_some() && number == 2 {
                    continue;
                }
                threads.push(scope.spawn(move || {
                    sleep(first);
                    repeat(client, task, end)
                }));
                for ms in LATER_READERS_MS.into_iter().filter(|_| is_staggered) {
                    let is_late = move || end.comes_within(Duration::from_millis(ms));
                    threads.push(
                        scope.spawn(move || if is_late() { Ok(()) } else { client.execute(task) }),
                    );
                }
            }
        }
        if places.iter().any(|(it, at)| it.sequence.steps[*at].chain().count() > 2) {
            sleep(HEAD_START);
        }
        let result = work();
        *end.has_come.lock() = true;
        end.signal.notify_all();
        joined(threads).and(result)
    })
}

/// Stalls the read pool of every store, if possible in the middle of a read.
fn hold_reads(link @ Live { target, runtime, stores, .. }: &Live) {
    let deadline = Instant::now() + CATCH_WITHIN;
    // The delays vary, because each release starts the readers' cycle anew.
    for tenths in (1..=20).rev().cycle() {
        sleep(CATCH_POLL * tenths / 10);
        for (number, store) in stores.addresses().keys().enumerate() {
            // The replay then reports the overlap as missed.
            if let Err(error) = runtime.block_on(target.stall(number, (*store, Pool::Read), 0)) {
                tracing::warn!(%error, "cannot hold reads");
                return;
            }
        }
        sleep(CATCH_POLL);
        if target.stalls_work() || Instant::now() > deadline {
            return;
        }
        release_reads(link);
    }
}

fn release_reads(Live { target, runtime, stores, .. }: &Live) {
    for number in 0..stores.addresses().len() {
        runtime.block_on(target.end_stall(number));
    }
}

/// Repeats a call until its step is done, and at least once.
fn repeat(client: &Client<'_>, task: Task<'_>, end: &End) -> Result<(), Error> {
    let (sequence, step) = (client.sequence, task.step);
    let bytes = sequence.all_steps().map(|it| it.bytes).max().unwrap_or(0) + sequence.keys.padding;
    let calls =
        OVERLAPPING_KEYS_MAX.min(OVERLAPPING_BYTES_MAX / (bytes + 1)) / step.count / step.times;
    // A whole wave overlaps a shared step, which also takes longer.
    let (share, slowdown) = match sequence.steps[task.at].verb {
        verb if verb.is_shared() => (5, SLOWDOWN * 100),
        _ if step.verb.is_write() => (5, SLOWDOWN * 10),
        _ => (1, SLOWDOWN),
    };
    let turns = 0..(calls.min(OVERLAPPING_CALLS_MAX) / share).max(1);
    turns
        .take_while(|it| *it == 0 || !end.comes_within(slowdown * *it))
        .try_for_each(|_| client.execute(task))
}

fn joined(threads: Vec<ScopedJoinHandle<'_, Result<(), Error>>>) -> Result<(), Error> {
    threads
        .into_iter()
        .try_for_each(|it| it.join().unwrap_or_else(|panic| std::panic::resume_unwind(panic)))
}
