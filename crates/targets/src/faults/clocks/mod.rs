//! The clocks of a cluster's processes, bent by faults and put right again.
//!
//! In: the processes, by number, and disturbances by faults. Out: clocks under all disturbances in
//! force (offsets add up, the newest drift holds), and the observed effect of each: what the
//! process itself says its clocks show, beside this machine's.
//!
//! **Nothing is left behind.** A bent clock is memory of its process, which ends with the tester;
//! the end of the pipe that carries the orders puts it right as well. A process that is started
//! again while its clock is bent gets the same error, as a machine's clock outlives its processes.
//!
//! `orders` is the pipe to one process of ours; `library` alters the clocks of real stores, through
//! the shared memory of `control`.

mod control;
mod library;
mod orders;

use crate::faults::network::{self, ProcessNumber};
use cluster::process_clock::{Bend, ClockReadings};
pub use library::Preloaded;
pub(crate) use library::refuse_without_library;
use nemesis::{ClockError, Disturbance, NetworkPlace, StoreId, clock_off};
pub(crate) use orders::Orders;
use orders::Seen;
use parking_lot::Mutex;
use std::{collections::BTreeMap, fmt::Debug, time::Duration};

/// The clocks of one process.
pub(crate) trait ProcessClocks: Debug + Send {
    /// Bends them. `None` = the process is gone, or paused: then it obeys when it runs again.
    fn bend(&mut self, clock: Bend) -> Result<Option<Seen>, String>;

    /// Makes the monotonic clock miss this much of the process's current pause.
    fn subtract_pause(&self, _length: Duration) -> Result<(), String> {
        Err("the clock of an embedded store cannot be stopped".into())
    }

    /// Returns true if the process has read that clock since.
    fn has_missed_pause(&self) -> bool {
        false
    }
}

/// The clocks of a cluster's processes.
#[derive(Debug, Default)]
pub struct Clocks(Mutex<Inner>);

#[derive(Debug, Default)]
struct Inner {
    processes: BTreeMap<ProcessNumber, Box<dyn ProcessClocks>>,
    stores: BTreeMap<StoreId, ProcessNumber>,
    /// The disturbances in force, by fault.
    in_force: BTreeMap<usize, InForce>,
}

#[derive(Debug)]
struct InForce {
    what: Disturbance,
    place: NetworkPlace,
    /// The lead of the monotonic clock before, microseconds, if the process said so.
    lead_us: Option<i64>,
    /// The offset of the wall clock that this brought, milliseconds, as seen.
    jumped_ms: i64,
}

impl Clocks {
    /// Notes a process that serves. Its clock is bent as faults in force will have it.
    pub(crate) fn born(&self, number: ProcessNumber, clocks: impl ProcessClocks + 'static) {
        let mut inner = self.0.lock();
        inner.processes.insert(number, Box::new(clocks));
        let place = inner.place(number);
        let error = place.map_or_default(|place| inner.error(place));
        if error == ClockError::default() {
            return;
        }
        let seen = inner.set(number, error).unwrap_or_else(|reason| {
            tracing::warn!(number, reason, "cannot reapply a clock skew");
            None
        });
        // The leads of two processes are not comparable.
        for it in inner.in_force.values_mut().filter(|it| Some(it.place) == place) {
            it.lead_us = seen.map(|seen| seen.lead_us);
        }
    }

    /// Forgets a process that ended.
    pub fn close(&self, number: ProcessNumber) {
        self.0.lock().processes.remove(&number);
    }

    /// Notes the id that PD gave a store.
    pub fn name(&self, number: ProcessNumber, store: StoreId) {
        self.0.lock().stores.insert(store, number);
    }

    /// Begins a fault's disturbance of a clock. An error says why it could not.
    pub(crate) fn disturb(&self, fault: usize, what: &Disturbance) -> Result<(), String> {
        let place = what.clock_of().ok_or("not a clock fault")?;
        let mut inner = self.0.lock();
        let number = inner
            .number(place)
            .ok_or_else(|| format!("the clock of {place} cannot be controlled"))?;
        let it = InForce { what: what.clone(), place, lead_us: None, jumped_ms: 0 };
        // The fault is noted first, so that a half-applied one is undone too.
        inner.in_force.insert(fault, it);
        let error = inner.error(place);
        let seen = inner.set(number, error)?;
        let seen = seen.ok_or_else(|| format!("{place} did not report its clock"))?;
        let noted = inner.in_force.get_mut(&fault).ok_or("the fault is over")?;
        noted.lead_us = Some(seen.lead_us);
        noted.jumped_ms = seen.jumped_us() / 1_000;
        let off_ms = seen.wall_off_us / 1_000;
        if (off_ms - error.wall_offset_ms).abs() > seen.doubt_us / 1_000 + 1 {
            return Err(format!("the wall clock of {place} is {off_ms} ms off"));
        }
        Ok(())
    }

    /// Makes the monotonic clock of a paused store miss this much of the pause, for good.
    pub(crate) fn subtract_pause(&self, store: StoreId, length: Duration) -> Result<(), String> {
        let inner = self.0.lock();
        let uncontrolled = || format!("the clock of store-{store} cannot be controlled");
        inner.of_store(store).ok_or_else(uncontrolled)?.subtract_pause(length)
    }

    /// Returns true if the store has read its monotonic clock since [`Self::subtract_pause`].
    pub(crate) fn has_missed_pause(&self, store: StoreId) -> bool {
        self.0.lock().of_store(store).is_some_and(ProcessClocks::has_missed_pause)
    }

    /// Ends a fault's disturbance. Returns its effect in words; `None` = it had none.
    pub fn end(&self, fault: usize) -> Result<Option<String>, String> {
        let mut inner = self.0.lock();
        let Some(it) = inner.in_force.remove(&fault) else { return Ok(None) };
        let error = inner.error(it.place);
        let seen = match inner.number(it.place) {
            None => Ok(None),
            Some(number) => inner.set(number, error),
        };
        match seen {
            Ok(seen) => Ok(it.touched(seen.as_ref())),
            Err(reason) => {
                inner.in_force.insert(fault, it);
                Err(reason)
            }
        }
    }
}

impl Inner {
    fn of_store(&self, store: StoreId) -> Option<&dyn ProcessClocks> {
        Some(&**self.processes.get(self.stores.get(&store)?)?)
    }

    fn number(&self, place: NetworkPlace) -> Option<ProcessNumber> {
        match place {
            NetworkPlace::Pd => Some(0),
            NetworkPlace::Member(member) => Some(network::of_pd(member)),
            NetworkPlace::Store(id) => self.stores.get(&id).copied(),
            NetworkPlace::Client => None,
        }
    }

    /// The place of a process, if a disturbance is about its clock.
    fn place(&self, number: ProcessNumber) -> Option<NetworkPlace> {
        let mut places = self.in_force.values().map(|it| it.place);
        places.find(|place| self.number(*place) == Some(number))
    }

    fn error(&self, place: NetworkPlace) -> ClockError {
        ClockError::of(place, self.in_force.values().map(|it| &it.what))
    }

    /// Bends a process's clock. `None` = it is gone, or paused: then it obeys when it runs again.
    fn set(&mut self, number: ProcessNumber, error: ClockError) -> Result<Option<Seen>, String> {
        let ClockError { drift_ppm, wall_offset_ms } = error;
        let Some(clocks) = self.processes.get_mut(&number) else { return Ok(None) };
        clocks.bend(Bend { drift_ppm, wall_offset_ms })
    }
}

impl InForce {
    /// The effect in words, from what the process said when it began and when it ended.
    fn touched(&self, ended: Option<&Seen>) -> Option<String> {
        let (place, jumped_ms) = (self.place, self.jumped_ms);
        // A process that is paused, gone, or slow to answer does not tell how much it gained.
        let gained_us = self.lead_us.zip(ended).and_then(|(lead_us, ended)| {
            let gained_us = ended.lead_us - lead_us;
            let is_sure = gained_us.abs() > 2 * ended.doubt_us && gained_us.abs() >= 1_000;
            is_sure.then_some(gained_us)
        });
        match gained_us.filter(|_| matches!(self.what, Disturbance::Clock { .. })) {
            Some(gained_us) => Some(format!(
                "{place}'s clock ended {}, its wall clock was {}",
                clock_off(gained_us / 1_000),
                clock_off(jumped_ms)
            )),
            None => (jumped_ms != 0)
                .then(|| format!("{place}'s wall clock was {}", clock_off(jumped_ms))),
        }
    }
}

/// The leads of a process's clocks over ours: the monotonic one's, and the wall clock's.
fn leads_us(shown: ClockReadings, own: ClockReadings) -> (i64, i64) {
    let ahead = |theirs: u64, ours: u64| theirs.cast_signed() - ours.cast_signed();
    (ahead(shown.monotonic_us, own.monotonic_us), ahead(shown.wall_us, own.wall_us))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::process::ProcessIdentity;
    use std::{
        io::{BufRead, BufReader},
        os::{fd::OwnedFd, unix::net::UnixStream},
        process::{Child, Command, Stdio},
        sync::mpsc,
    };

    /// A process that prints the orders it gets, and never answers one.
    fn echo() -> (Child, Orders) {
        let mut command = Command::new("cat");
        let (stdin, theirs) = UnixStream::pair().expect("a pair");
        command.stdin(OwnedFd::from(theirs)).stdout(Stdio::piped());
        let child = command.spawn().expect("it starts");
        // Nobody sends answers: it is taken for a process that is gone.
        let (_, answers) = mpsc::channel();
        let process = ProcessIdentity::of(child.id()).expect("it runs");
        (child, Orders::to(stdin, answers, process))
    }

    fn orders(mut child: Child, clocks: Clocks) -> Vec<Bend> {
        drop(clocks);
        let lines = BufReader::new(child.stdout.take().expect("piped")).lines();
        let order = |line: String| serde_json::from_str::<cluster::process::ClockOrder>(&line);
        let bends = lines.map(|line| order(line.expect("a line")).expect("an order").clock);
        let bends = bends.collect();
        child.wait().expect("it ended");
        bends
    }

    #[test]
    fn a_process_that_starts_again_is_as_wrong_as_before_and_the_last_fault_puts_it_right() {
        let clocks = Clocks::default();
        clocks.name(1, 4);
        let ((first, pipe), (second, pipe_again)) = (echo(), echo());
        clocks.born(1, pipe);
        let skew = Disturbance::Clock { store: 4, drift_ppm: 9, wall_offset_ms: 5 };
        let jump = Disturbance::WallClock { place: NetworkPlace::Store(4), offset_ms: 70 };
        for (fault, what) in [(0, &skew), (1, &jump)] {
            let silent = clocks.disturb(fault, what).expect_err("it does not answer");
            assert!(silent.contains("store-4 did not report"), "{silent}");
        }
        clocks.close(1);
        clocks.born(1, pipe_again);
        assert_eq!(clocks.end(0), Ok(None), "nobody saw an effect");
        assert_eq!(clocks.end(1), Ok(None));
        assert_eq!(clocks.end(1), Ok(None), "again");
        let bend = |drift_ppm, wall_offset_ms| Bend { drift_ppm, wall_offset_ms };
        assert_eq!(orders(second, clocks), [bend(9, 75), bend(0, 70), bend(0, 0)]);
        assert_eq!(orders(first, Clocks::default()), [bend(9, 5), bend(9, 75)]);
    }

    #[test]
    fn a_clock_that_nobody_has_is_not_bent() {
        let clocks = Clocks::default();
        let jump = Disturbance::WallClock { place: NetworkPlace::Store(9), offset_ms: 1 };
        assert!(
            clocks
                .disturb(0, &jump)
                .expect_err("none")
                .contains("the clock of store-9 cannot be controlled")
        );
        assert_eq!(clocks.end(0), Ok(None));
    }
}
