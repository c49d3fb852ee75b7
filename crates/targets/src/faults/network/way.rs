//! The bytes of connections in one direction between two processes, under the condition of the
//! network there.
//!
//! In: bytes that arrive, and a condition that faults change. Out: the same bytes in the same
//! order, at once, later, or when the cut is mended; and counts of what was held, late or lost. An
//! end of a stream is delayed and held like its bytes.

use rand::RngExt;
use std::{
    collections::VecDeque,
    pin::pin,
    sync::atomic::{AtomicBool, AtomicU64, Ordering::Relaxed},
    time::Duration,
};
use tokio::{
    io::{AsyncRead, AsyncReadExt, AsyncWrite, AsyncWriteExt},
    sync::{Notify, watch},
    time::{Instant, sleep_until},
};

/// The bytes read at once.
const PIECE_BYTES: usize = 64 << 10;
/// The bytes that wait here; more stay with their sender, as a full window does it.
const WAITING_BYTES_MAX: usize = 256 << 10;
/// The pieces a second of a slow network, so that it does not move by jerks.
const PIECES_A_SECOND: u64 = 20;
/// The time after which TCP first sends a lost segment again (Linux's least).
const SENT_AGAIN: Duration = Duration::from_millis(200);
/// A delay that a slow network causes counts as its effect from here on, as in the simulation. The
/// loopback interface takes a hundredth of it.
pub(super) const NOTICED: Duration = Duration::from_millis(10);
/// A segment is lost so many times in a row at most.
const LOST_IN_A_ROW_MAX: u32 = 5;

/// The condition of the network in one direction.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub(super) struct Condition {
    /// Nothing passes.
    pub cut: bool,
    /// The shortest and the longest delay, milliseconds.
    pub delay_ms: (u64, u64),
    /// The number of pieces out of a thousand that are lost and sent again.
    pub lost_per_mille: u32,
    /// The number of pieces out of a million after which the connection is reset.
    pub reset_per_million: u32,
    /// The number of pieces out of a thousand that are late.
    pub late_per_mille: u32,
    /// The longest delay of a late piece, milliseconds.
    pub late_ms_max: u64,
    /// The number of bytes a second; `None` = as fast as they come.
    pub bytes_per_s: Option<u64>,
}

impl Condition {
    fn is_fair(&self) -> bool {
        *self == Self::default()
    }
}

/// The counts since the beginning.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub(super) struct Counts {
    /// The number of bytes that met a cut.
    pub held_bytes: u64,
    /// The number of connections that met a cut.
    pub held_connections: u64,
    /// The number of pieces under a condition that was not fair.
    pub pieces: u64,
    /// The number of pieces delayed.
    pub delayed: u64,
    /// The number of pieces lost and sent again.
    pub lost: u64,
    /// The number of pieces that were late.
    pub late: u64,
    /// The number of connections reset.
    pub resets: u64,
    /// The number of bytes that a slow network held back for [`NOTICED`] or longer, or dropped.
    pub slowed_bytes: u64,
    /// The number of pieces that were delivered after a wait, their bytes, and the time that they
    /// waited.
    pub delivered: u64,
    pub delivered_bytes: u64,
    pub waited_us: u64,
}

/// One direction between two processes.
#[derive(Debug)]
pub(super) struct Way {
    condition: watch::Sender<Condition>,
    held_bytes: AtomicU64,
    held_connections: AtomicU64,
    pieces: AtomicU64,
    delayed: AtomicU64,
    lost: AtomicU64,
    late: AtomicU64,
    resets: AtomicU64,
    slowed_bytes: AtomicU64,
    delivered: AtomicU64,
    delivered_bytes: AtomicU64,
    waited_us: AtomicU64,
}

impl Default for Way {
    fn default() -> Self {
        let zero = AtomicU64::default;
        Self {
            condition: watch::Sender::new(Condition::default()),
            held_bytes: zero(),
            held_connections: zero(),
            pieces: zero(),
            delayed: zero(),
            lost: zero(),
            late: zero(),
            resets: zero(),
            slowed_bytes: zero(),
            delivered: zero(),
            delivered_bytes: zero(),
            waited_us: zero(),
        }
    }
}

impl Way {
    /// Sets the condition from now on.
    pub(super) fn set(&self, condition: Condition) {
        self.condition.send_if_modified(|now| std::mem::replace(now, condition) != condition);
    }

    pub(super) fn is_cut(&self) -> bool {
        self.condition.borrow().cut
    }

    /// Waits until it is not cut.
    pub(super) async fn mended(&self) {
        // The sender is this way itself, which outlives the wait.
        let _ = self.condition.subscribe().wait_for(|condition| !condition.cut).await;
    }

    pub(super) fn note_held_connection(&self) {
        self.held_connections.fetch_add(1, Relaxed);
    }

    pub(super) fn counts(&self) -> Counts {
        Counts {
            held_bytes: self.held_bytes.load(Relaxed),
            held_connections: self.held_connections.load(Relaxed),
            pieces: self.pieces.load(Relaxed),
            delayed: self.delayed.load(Relaxed),
            lost: self.lost.load(Relaxed),
            late: self.late.load(Relaxed),
            resets: self.resets.load(Relaxed),
            slowed_bytes: self.slowed_bytes.load(Relaxed),
            delivered: self.delivered.load(Relaxed),
            delivered_bytes: self.delivered_bytes.load(Relaxed),
            waited_us: self.waited_us.load(Relaxed),
        }
    }
}

/// The switch that resets a connection, for both of its directions.
#[derive(Debug, Default)]
pub(super) struct Reset {
    is_reset: AtomicBool,
    noticed: Notify,
}

impl Reset {
    pub(super) fn reset(&self) {
        self.is_reset.store(true, Relaxed);
        self.noticed.notify_waiters();
    }
}

/// Some bytes on their way; none = the end of the stream.
struct Piece {
    arrived: Instant,
    due: Instant,
    bytes: Vec<u8>,
    /// The connection is reset once this has arrived.
    last: bool,
}

/// The pieces of one connection on their way.
struct Line<'a> {
    way: &'a Way,
    pieces: VecDeque<Piece>,
    bytes: usize,
    /// The time at which the last piece is due: none overtakes another.
    last_due: Instant,
    /// The time at which the network is free for another piece.
    free_at: Instant,
}

/// Carries the bytes of one direction of a connection until its end. Returns both ends if the
/// connection was reset instead.
pub(super) async fn carry<R: AsyncRead + Unpin, W: AsyncWrite + Unpin>(
    mut from: R,
    mut to: W,
    way: &Way,
    reset: &Reset,
) -> Option<(R, W)> {
    let mut conditions = way.condition.subscribe();
    let mut buffer = vec![0; PIECE_BYTES];
    let now = Instant::now();
    let mut line = Line { way, pieces: VecDeque::new(), bytes: 0, last_due: now, free_at: now };
    let mut ended = false;
    loop {
        // Made before the look: a reset between the two would wake nobody.
        let noticed = reset.noticed.notified();
        if reset.is_reset.load(Relaxed) {
            return Some((from, to));
        }
        let condition = *conditions.borrow_and_update();
        if condition.is_fair() && line.pieces.is_empty() {
            let disturbed = async {
                tokio::select! {
                    biased;
                    () = noticed => {}
                    _ = conditions.changed() => {}
                }
            };
            let passed = pass(&mut from, &mut to, &mut buffer, way, reset, disturbed).await;
            match passed {
                Passed::Disturbed => {}
                Passed::Held { read } => {
                    ended = read == 0;
                    line.take(&buffer[..read], &conditions.borrow_and_update());
                }
                Passed::NobodyReads => return None,
            }
            continue;
        }
        let due = line.pieces.front().map(|piece| piece.due).filter(|_| !condition.cut);
        let room = match condition.bytes_per_s {
            Some(rate) => (rate / PIECES_A_SECOND).clamp(1, PIECE_BYTES as u64) as usize,
            None => PIECE_BYTES,
        };
        tokio::select! {
            biased;
            () = noticed => {}
            changed = conditions.changed() => {
                if changed.is_err() {
                    return None;
                }
                let is_cut = conditions.borrow().cut;
                if is_cut && !condition.cut {
                    way.held_bytes.fetch_add(line.bytes as u64, Relaxed);
                }
            }
            () = sleep_until(due.unwrap_or_else(Instant::now)), if due.is_some() => {
                let Some(piece) = line.pieces.pop_front() else { continue };
                line.bytes -= piece.bytes.len();
                if piece.bytes.is_empty() {
                    // The receiver may have closed its end already.
                    let _ = to.shutdown().await;
                    return None;
                }
                way.delivered.fetch_add(1, Relaxed);
                way.delivered_bytes.fetch_add(piece.bytes.len() as u64, Relaxed);
                way.waited_us.fetch_add(piece.arrived.elapsed().as_micros() as u64, Relaxed);
                if to.write_all(&piece.bytes).await.is_err() {
                    return None;
                }
                if piece.last {
                    way.resets.fetch_add(1, Relaxed);
                    reset.reset();
                }
            }
            read = from.read(&mut buffer[..room]), if !ended && line.bytes < WAITING_BYTES_MAX => {
                // An error is the sender's end too.
                let read = read.unwrap_or(0);
                ended = read == 0;
                line.take(&buffer[..read], &condition);
            }
        }
    }
}

/// The reason why bytes no longer pass at once.
enum Passed {
    /// The condition of the network changed, or the connection was reset.
    Disturbed,
    /// So many bytes were read under another condition and not passed; 0 = the stream's end.
    Held { read: usize },
    /// The receiver is gone.
    NobodyReads,
}

/// Passes bytes on in a fair network. Almost all bytes of a run take this way, and each message
/// that the cluster sends waits for it, so it asks for nothing but bytes while there are some.
async fn pass<R: AsyncRead + Unpin, W: AsyncWrite + Unpin>(
    from: &mut R,
    to: &mut W,
    buffer: &mut [u8],
    way: &Way,
    reset: &Reset,
    disturbed: impl Future<Output = ()>,
) -> Passed {
    let mut disturbed = pin!(disturbed);
    loop {
        let read = tokio::select! {
            biased;
            // An error is the sender's end too.
            read = from.read(buffer) => read.unwrap_or(0),
            () = &mut disturbed => return Passed::Disturbed,
        };
        let is_fair = way.condition.borrow().is_fair() && !reset.is_reset.load(Relaxed);
        if read == 0 || !is_fair {
            return Passed::Held { read };
        }
        if to.write_all(&buffer[..read]).await.is_err() {
            return Passed::NobodyReads;
        }
    }
}

impl Line<'_> {
    /// Takes a piece, and draws how long it takes.
    #[expect(clippy::disallowed_methods, reason = "the proxy is not simulated")]
    fn take(&mut self, bytes: &[u8], condition: &Condition) {
        let (way, mut random) = (self.way, rand::rng());
        let now = Instant::now();
        let mut due = now;
        let mut last = false;
        if !bytes.is_empty() {
            way.pieces.fetch_add(1, Relaxed);
            if condition.cut {
                way.held_bytes.fetch_add(bytes.len() as u64, Relaxed);
            }
        }
        if let Some(rate) = condition.bytes_per_s {
            let takes = Duration::from_secs_f64(bytes.len() as f64 / rate.max(1) as f64);
            self.free_at = self.free_at.max(now) + takes;
            due = due.max(self.free_at);
            if self.free_at - now >= NOTICED {
                way.slowed_bytes.fetch_add(bytes.len() as u64, Relaxed);
            }
        }
        let (shortest_ms, longest_ms) = condition.delay_ms;
        if longest_ms > 0 {
            let delay_ms = random.random_range(shortest_ms.min(longest_ms)..=longest_ms);
            due += Duration::from_millis(delay_ms);
            way.delayed.fetch_add(1, Relaxed);
        }
        let mut in_a_thousand = |count: u32| count > 0 && random.random_range(0..1_000) < count;
        let mut times = 0;
        while times < LOST_IN_A_ROW_MAX && in_a_thousand(condition.lost_per_mille) {
            due += SENT_AGAIN * 2_u32.pow(times);
            times += 1;
        }
        way.lost.fetch_add(u64::from(times > 0), Relaxed);
        if in_a_thousand(condition.late_per_mille) {
            due += Duration::from_millis(random.random_range(0..=condition.late_ms_max));
            way.late.fetch_add(1, Relaxed);
        }
        let resets = condition.reset_per_million;
        if !bytes.is_empty() && resets > 0 {
            last = random.random_range(0..1_000_000) < resets;
        }
        self.last_due = due.max(self.last_due);
        self.bytes += bytes.len();
        self.pieces.push_back(Piece {
            arrived: now,
            due: self.last_due,
            bytes: bytes.to_vec(),
            last,
        });
    }
}
