//! Infers from the first events of a file what the file does not state about itself.

use super::clock::Times;
use super::raw::{EventType, RawEvent, RawProcess, Reading};
use super::sessions::Listing;
use super::{elle, independent, workloads};
use crate::edn::{Dialect, Kind};
use crate::error::ReadError;

/// How the events of a file are to be read.
#[derive(Debug, Clone, Copy, Default)]
#[expect(clippy::struct_excessive_bools, reason = "they are independent")]
pub(super) struct Survey {
    pub(super) operations: Operations,
    /// True if there are only completions, each of which stands for a whole operation.
    pub(super) lacks_invocations: bool,
    /// True if no client has a `:process`.
    pub(super) lacks_processes: bool,
    pub(super) times: Times,
    /// The layout of a file that has neither invocations nor times.
    pub(super) listing: Option<Listing>,
    /// True if the file may consist of one log for each client.
    pub(super) may_be_separate_logs: bool,
    /// True if `""` stands for a key that was never written, as in Porcupine's key-value logs.
    pub(super) empty_is_absence: bool,
    /// A number above those of all clients.
    pub(super) free_number: u64,
    /// True if a read of `nil` may mean that its result is not known, as in Knossos' histories: in
    /// EDN, and in JSON with one register that is read with `read`.
    pub(super) may_be_from_knossos: bool,
}

#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub(super) enum Operations {
    /// Transactions, the first of them on this line.
    Transactions(u64),
    /// Single operations whose values are `[key value]`.
    Independent,
    /// Single operations, according to the user or to a `:key`.
    #[default]
    Plain,
    /// Single operations, unless a later read names a key.
    SeeminglyPlain,
    /// The same, but the values may as well be `[key value]`.
    PerhapsIndependent,
}

impl Survey {
    /// `independent` is the user's word on the values.
    pub(super) fn of(
        raws: &[RawEvent],
        reading: Reading,
        independent: Option<bool>,
    ) -> Result<Self, ReadError> {
        let clients = || raws.iter().filter(|raw| raw.is_client_s());
        let lacks_invocations = reading.may_lack_invocations
            && clients().next().is_some()
            && clients().all(|raw| raw.kind != EventType::Invoke);
        let is_request = |raw: &&RawEvent| match raw.kind {
            EventType::Invoke => true,
            EventType::Ok | EventType::Fail => lacks_invocations,
            EventType::Info => lacks_invocations && raw.is_known(),
        };
        let requests: Vec<&RawEvent> = clients().filter(is_request).collect();
        if let Some(other) = requests.iter().find(|raw| !raw.is_known()) {
            let reads = clients().filter(|raw| raw.is_read() && raw.kind == EventType::Ok);
            // The last element is the value, if this is a pair of `jepsen.independent`.
            let is_keyed = other.value().tuple::<2>().is_some();
            let read = reads.map(RawEvent::value).find(|value| !value.is_nil());
            let read =
                read.map(|it| it.tuple().filter(|_| is_keyed).map_or(it, |[_, value]| value));
            return Err(other.malformed(workloads::of_operation(other, read)));
        }
        workloads::check_unversioned(&requests)?;
        let has_keys = raws.iter().any(|raw| raw.key().is_some());
        let results = clients().filter(|raw| raw.is_read() && raw.kind == EventType::Ok);
        let results: Vec<_> = results.map(RawEvent::value).filter(|it| !it.is_nil()).collect();
        let operations = match (requests.iter().find(|raw| raw.f == elle::TXN), independent) {
            (Some(first), _) => Operations::Transactions(first.line),
            (None, Some(true)) => Operations::Independent,
            (None, Some(false)) => Operations::Plain,
            (None, None) if has_keys => Operations::Plain,
            (None, None) => independent::infer(&requests, &results)?,
        };
        let lacks_processes = clients().all(|raw| raw.process == RawProcess::Missing);
        let times = Times::of(clients().filter(|raw| raw.is_known()));
        let is_untimed = lacks_invocations && !lacks_processes && !times.are_complete;
        let events: Vec<&RawEvent> = clients().collect();
        let layout = Listing::of(&requests);
        let numbers = clients().filter_map(|raw| match raw.process {
            RawProcess::Number(number) => u32::try_from(number).ok(),
            RawProcess::Named | RawProcess::Missing => None,
        });
        let empty_is_absence =
            reading.dialect == Some(Dialect::Edn) && has_keys && is_from_porcupine(&events);
        let may_be_from_knossos = match reading.dialect {
            Some(Dialect::Edn) => !empty_is_absence,
            Some(Dialect::Json) => !has_keys && requests.iter().any(|raw| raw.f == "read"),
            None => false,
        };
        Ok(Self {
            operations,
            lacks_invocations,
            lacks_processes,
            times,
            listing: is_untimed.then_some(layout),
            may_be_separate_logs: layout == Listing::BySession
                && !reading.is_fixed
                && !shows_order(&events),
            empty_is_absence,
            free_number: numbers.max().map_or(0, |last| u64::from(last) + 1),
            may_be_from_knossos,
        })
    }
}

/// Returns true if clients that are listed one after another also ran one after another: every event
/// has a time or an index, or each process took over from one that crashed, as in Jepsen's workers.
fn shows_order(events: &[&RawEvent]) -> bool {
    let has_position = |raw: &&RawEvent| {
        raw.logged_ns.is_some() || !raw.time().is_nil() || !raw.tape.get(raw.index).is_nil()
    };
    let is_one_worker = |pair: &[&RawEvent]| match (pair[0].process, pair[1].process) {
        (RawProcess::Number(one), RawProcess::Number(next)) => {
            one == next || one < next && pair[0].kind == EventType::Info
        }
        _ => false,
    };
    events.iter().all(has_position) || events.windows(2).all(is_one_worker)
}

/// Returns true for gets and puts of strings in which `""` is read but not written, and nothing else
/// stands for absence.
fn is_from_porcupine(events: &[&RawEvent]) -> bool {
    let is_empty = |raw: &RawEvent| raw.value().atom().is_empty();
    let is_result = |raw: &RawEvent| raw.f == "get" && raw.kind == EventType::Ok;
    let fits = |raw: &RawEvent| match (&*raw.f, raw.kind) {
        ("get", EventType::Ok) => raw.value().kind() == Kind::Text,
        ("put", EventType::Invoke) => raw.value().kind() == Kind::Text && !is_empty(raw),
        (f, _) => matches!(f, "get" | "put"),
    };
    events.iter().all(|raw| fits(raw)) && events.iter().any(|raw| is_result(raw) && is_empty(raw))
}
