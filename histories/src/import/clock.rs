//! Gives each imported event its time, from its `:time` or from its line.
//!
//! Unless the user names the source of order, the first events decide:
//!
//! | times of the first invocations and acknowledgements | order |
//! |---|---|
//! | some are missing | lines |
//! | they never decrease, and some are equal | times, and lines among equal times |
//! | anything else | times; equal ones are concurrent, except within one client |
//!
//! A time that decreases shows that the lines are not in real-time order. A file that has one and
//! also needs its lines is rejected. Integers are nanoseconds. Fractions are seconds, or the largest
//! smaller unit in which they fit.

use super::conventions::{Assumed, OrderSource};
use super::raw::{self, EventType, RawEvent};
use crate::edn::{Edn, Kind};
use crate::error::MalformedReason;
use crate::order::{self, TIME_NS_MAX};

const USE_LINES: &str = "pass --order lines to ignore the times";

/// The times of a file's first events.
#[derive(Debug, Clone, Copy, Default)]
pub(super) struct Times {
    /// True if every invocation and acknowledgement has one.
    pub(super) are_complete: bool,
    are_sorted: bool,
    /// True if two are equal.
    pub(super) have_ties: bool,
    /// The nanoseconds of their unit, if they have fractions.
    unit_ns: Option<f64>,
}

impl Times {
    pub(super) fn of<'a>(operations: impl Iterator<Item = &'a RawEvent> + Clone) -> Self {
        let numbers = || operations.clone().filter_map(|raw| number(raw.time()));
        let has_fractions = operations.clone().any(|raw| is_fraction(raw.time()));
        let largest = numbers().fold(0.0, f64::max);
        let fits = |unit_ns: &f64| largest * unit_ns < TIME_NS_MAX as f64 / 2.0;
        let unit_ns = has_fractions.then(|| [1e9, 1e6, 1e3].into_iter().find(fits).unwrap_or(1.0));
        let own = |raw: &RawEvent| nanoseconds(raw.time(), unit_ns).ok().flatten();
        let mut times: Vec<u64> = operations.clone().filter_map(own).collect();
        let are_sorted = times.is_sorted();
        times.sort_unstable();
        Self {
            are_complete: !times.is_empty()
                && operations.filter(|raw| needs_time(raw)).all(|raw| own(raw).is_some()),
            are_sorted,
            have_ties: times.windows(2).any(|pair| pair[0] == pair[1]),
            unit_ns,
        }
    }
}

#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
enum Mode {
    /// Lines; times are not even read.
    #[default]
    Ignoring,
    /// Lines, which the times must not contradict.
    Lines,
    /// Times, and lines among equal times.
    Both,
    /// Times, and the line of an event that has none.
    Times,
    /// Times alone.
    OnlyTimes,
}

/// The last event of a client.
#[derive(Debug, Clone, Copy, Default)]
pub(super) struct LastEvent {
    /// The time that it was given.
    pub(super) time_ns: u64,
    /// The client's last time in the file.
    own_ns: Option<u64>,
}

#[derive(Debug, Default)]
pub(super) struct Clock {
    mode: Mode,
    unit_ns: Option<f64>,
    /// The time after all that were given out.
    next_ns: u64,
    /// The latest time in the file so far.
    latest_ns: Option<u64>,
    /// The first line that only its position orders.
    untimed_line: Option<u64>,
    /// The first line whose time is before that of an earlier line.
    early_line: Option<u64>,
    /// True if an invocation was moved by a nanosecond, behind its client's previous operation.
    has_split_ties: bool,
}

impl Clock {
    pub(super) fn new(times: Times, order: Option<OrderSource>) -> Self {
        let mode = match order {
            Some(OrderSource::Times) => Mode::OnlyTimes,
            Some(OrderSource::Lines | OrderSource::Sessions) => Mode::Ignoring,
            None if !times.are_complete => Mode::Lines,
            None if times.are_sorted && times.have_ties => Mode::Both,
            None => Mode::Times,
        };
        Self { mode, unit_ns: times.unit_ns, ..Self::default() }
    }

    /// Returns true if events get the file's times, and not only its order.
    pub(super) fn has_times(&self) -> bool {
        !matches!(self.mode, Mode::Ignoring | Mode::Lines)
    }

    /// Returns true if a time was before that of an earlier line.
    pub(super) fn contradicts_lines(&self) -> bool {
        self.early_line.is_some()
    }

    /// The time of a fault's event, which orders no operation.
    pub(super) fn of_fault(&mut self, raw: &RawEvent) -> Result<u64, MalformedReason> {
        let own_ns = self.own(raw)?;
        Ok(if self.has_times() { own_ns.unwrap_or(self.next_ns) } else { self.after_all(0) })
    }

    /// The time of a client's event, which becomes its last one.
    #[inline]
    pub(super) fn of_operation(
        &mut self,
        raw: &RawEvent,
        last: &mut LastEvent,
    ) -> Result<u64, MalformedReason> {
        let own_ns = self.own(raw)?;
        *last =
            LastEvent { time_ns: self.placed(raw, own_ns, *last)?, own_ns: own_ns.or(last.own_ns) };
        Ok(last.time_ns)
    }

    fn placed(
        &mut self,
        raw: &RawEvent,
        own_ns: Option<u64>,
        last: LastEvent,
    ) -> Result<u64, MalformedReason> {
        let needs_line = match own_ns {
            None => needs_time(raw),
            Some(_) => {
                self.mode == Mode::Lines || self.mode == Mode::Both && own_ns == self.latest_ns
            }
        };
        if needs_line {
            self.untimed_line.get_or_insert(raw.line);
        }
        if own_ns.is_some() && own_ns < self.latest_ns {
            self.early_line.get_or_insert(raw.line);
        }
        self.latest_ns = self.latest_ns.max(own_ns);
        let reason = match (self.mode, own_ns, self.early_line.zip(self.untimed_line)) {
            (Mode::OnlyTimes, None, _) if needs_line => {
                "--order times needs a :time in every invocation and acknowledgement".to_owned()
            }
            (.., Some((early, _))) => format!(
                "the :time on line {early} is before that of an earlier line, but missing or equal \
                 times leave only the lines to order other events: give every event a :time and \
                 pass --order times, or pass --order lines"
            ),
            (Mode::Ignoring | Mode::Lines, ..) => return Ok(self.after_all(0)),
            (Mode::Both, Some(own_ns), _) => return Ok(self.after_all(own_ns)),
            (_, None, _) if needs_line => return Ok(self.after_all(0)),
            (_, None, _) => return Ok(last.time_ns),
            // An event without a time was placed after the others, perhaps at this very time.
            (_, Some(own_ns), _) if self.untimed_line.is_some() => {
                return Ok(self.after_all(own_ns));
            }
            _ if own_ns < last.own_ns => format!(
                "the :time {} is before that of the client's previous event: if the lines are \
                 in real-time order and the clock was set back, {USE_LINES}",
                raw.time()
            ),
            (_, Some(own_ns), _) => {
                let is_tied = last.own_ns.is_some() && own_ns <= last.time_ns;
                let splits = is_tied && raw.kind == EventType::Invoke && self.mode == Mode::Times;
                self.has_split_ties |= splits;
                let time_ns = (own_ns + u64::from(splits)).clamp(last.time_ns, TIME_NS_MAX);
                self.next_ns = self.next_ns.max(time_ns + 1).min(TIME_NS_MAX);
                return Ok(time_ns);
            }
        };
        Err(MalformedReason::Shape(reason))
    }

    /// Adds the choices that the user did not make.
    pub(super) fn report(&self, assumed: &mut Assumed) {
        assumed.doubt_of_ties = self.has_split_ties.then(|| {
            "the verdict depends on the order of events with equal times: record finer times, or \
             pass --order times to treat them as concurrent"
                .to_owned()
        });
        match (self.mode, self.early_line, self.untimed_line) {
            (Mode::Times, Some(line), _) => assumed.notes.push(format!(
                "ordered by :time, which disagrees with the order of lines (first on line {line}); \
                 if the clients do not share a clock, pass --order lines"
            )),
            (Mode::Both, _, Some(_)) => assumed.notes_if_invalid.push(
                "events with equal times are ordered by their lines; --order times treats them as \
                 concurrent"
                    .to_owned(),
            ),
            _ => {}
        }
    }

    fn own(&self, raw: &RawEvent) -> Result<Option<u64>, MalformedReason> {
        if self.mode == Mode::Ignoring { Ok(None) } else { nanoseconds(raw.time(), self.unit_ns) }
    }

    fn after_all(&mut self, earliest_ns: u64) -> u64 {
        let time_ns = self.next_ns.max(earliest_ns);
        self.next_ns = (time_ns + 1).min(TIME_NS_MAX);
        time_ns
    }
}

/// The end of an operation that failed, or whose outcome is unknown, orders nothing.
fn needs_time(raw: &RawEvent) -> bool {
    matches!(raw.kind, EventType::Invoke | EventType::Ok)
}

/// A time as a number, which may be in quotes, as JSON writers put large ones.
fn number(time: Edn<'_>) -> Option<f64> {
    let text = std::str::from_utf8(time.atom()).ok()?;
    text.parse().ok().filter(|number: &f64| number.is_finite() && *number >= 0.0)
}

fn is_fraction(time: Edn<'_>) -> bool {
    time.atom().iter().any(|byte| matches!(byte, b'.' | b'e')) && number(time).is_some()
}

/// Converts a time; `None` for nil, and for the -1 that Jepsen writes where there is none.
#[inline]
fn nanoseconds(time: Edn<'_>, unit_ns: Option<f64>) -> Result<Option<u64>, MalformedReason> {
    let is_quoted_number = time.kind() == Kind::Text && number(time).is_some();
    let kind = if is_quoted_number { Kind::Number } else { time.kind() };
    let problem = match (kind, raw::unsigned(time.atom()), unit_ns) {
        (Kind::Nil, ..) => return Ok(None),
        (Kind::Number, Some(ns), None) => return order::time(ns).map(|()| Some(ns)),
        (Kind::Number, ..) if matches!(time.atom(), b"-1" | b"-1.0") => return Ok(None),
        (Kind::Number, _, None) if is_fraction(time) => {
            "has a fraction, unlike the first times, so its unit is not known"
        }
        (Kind::Number, ..) => match number(time).zip(unit_ns).map(|(it, unit_ns)| it * unit_ns) {
            Some(ns) if ns < TIME_NS_MAX as f64 => return Ok(Some(ns.round() as u64)),
            _ => "is negative or too large",
        },
        _ => "is not a number",
    };
    Err(MalformedReason::Shape(format!(
        "the :time {time} {problem}: convert the times, or {USE_LINES}"
    )))
}
