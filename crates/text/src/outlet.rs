//! The way of all bytes to stdout and stderr, on which no caller waits for a reader.
//!
//! After [`detach`], bytes are queued and a thread writes them. Both streams share a queue if they
//! are the same file, which keeps their order. Otherwise a stalled one does not delay the other.
//! Progress is dropped while a queue is full; results and errors never are.

use nix::sys::signal::{SigSet, Signal};
use parking_lot::{Condvar, Mutex};
use rustix::{
    fd::BorrowedFd,
    fs::{FileType, fstat},
    io::Errno,
};
use std::{
    collections::VecDeque,
    io,
    sync::{
        OnceLock,
        atomic::{AtomicBool, Ordering},
    },
    time::{Duration, Instant},
};

/// A queue that holds this much accepts no progress.
const QUEUED_BYTES_MAX: usize = 4 << 20;
/// At the exit, a reader gets this time to take the next line of progress.
const PROGRESS_WITHIN: Duration = Duration::from_secs(5);
const POLL_EVERY: Duration = Duration::from_millis(20);

/// The queue of each stream, once the output is detached.
static QUEUE_OF: OnceLock<[&Queue; 2]> = OnceLock::new();
static QUEUES: [Queue; 2] = [const { Queue::new() }; 2];
/// True once a write to stdout has failed, and if that was not because its reader had left.
static HAS_FAILED: AtomicBool = AtomicBool::new(false);
static IS_LOST: AtomicBool = AtomicBool::new(false);

/// A standard stream.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Stream {
    /// Standard output.
    Out,
    /// Standard error.
    Err,
}

/// Queues all output from now on. The process must call [`drain`] before it exits.
pub fn detach() {
    let file = |stream: Stream| fstat(stream.fd()).map(|it| (it.st_dev, it.st_ino));
    let differ = file(Stream::Out) != file(Stream::Err);
    QUEUE_OF.get_or_init(|| [&QUEUES[0], &QUEUES[usize::from(differ)]]);
}

/// Waits until the queued output is written. It gives up on mere progress that nobody reads, and on
/// everything once `gives_up` accepts the time for which the reader has taken nothing.
pub fn drain(gives_up: impl Fn(Duration) -> bool) {
    for queue in &QUEUES {
        let mut state = queue.state.lock();
        let (mut written, mut since) = (state.written, Instant::now());
        while state.bytes > 0 {
            if state.written != written {
                (written, since) = (state.written, Instant::now());
            }
            if gives_up(since.elapsed()) || state.kept == 0 && since.elapsed() > PROGRESS_WITHIN {
                IS_LOST.fetch_or(state.kept > 0, Ordering::Relaxed);
                break;
            }
            queue.changed.wait_for(&mut state, POLL_EVERY);
        }
    }
}

pub(crate) fn has_failed() -> bool {
    HAS_FAILED.load(Ordering::Relaxed)
}

pub(crate) fn is_lost() -> bool {
    IS_LOST.load(Ordering::Relaxed)
}

impl Stream {
    /// Sends bytes that must not be dropped.
    pub fn send(self, bytes: impl Into<Vec<u8>>) {
        Chunk { stream: self, bytes: bytes.into(), is_kept: true }.send();
    }

    /// Sends progress.
    pub(crate) fn offer(self, text: String) {
        Chunk { stream: self, bytes: text.into(), is_kept: false }.send();
    }

    /// Returns true if the reader has not taken everything yet.
    pub fn is_behind(self) -> bool {
        self.queue().is_some_and(|queue| queue.state.lock().bytes > 0)
    }

    fn queue(self) -> Option<&'static Queue> {
        QUEUE_OF.get().map(|queues| queues[self as usize])
    }

    fn fd(self) -> BorrowedFd<'static> {
        match self {
            Self::Out => rustix::stdio::stdout(),
            Self::Err => rustix::stdio::stderr(),
        }
    }

    /// Blocks without the locks of `std::io`, which a panic and the exit need.
    fn write_all(self, mut bytes: &[u8]) -> Result<(), Errno> {
        while !bytes.is_empty() {
            match rustix::io::write(self.fd(), bytes) {
                Ok(0) => return Err(Errno::NOSPC),
                Ok(count) => bytes = &bytes[count..],
                // Another program may have made a shared pipe or terminal non-blocking.
                Err(Errno::AGAIN | Errno::INTR) => std::thread::sleep(POLL_EVERY),
                Err(error) => return Err(error),
            }
        }
        Ok(())
    }

    /// Returns true for the errors of a closed pipe, socket or terminal.
    fn has_no_reader(self, error: Errno) -> bool {
        let file_type = fstat(self.fd()).map(|it| FileType::from_raw_mode(it.st_mode));
        matches!(error, Errno::PIPE | Errno::CONNRESET | Errno::BADF)
            || error == Errno::IO && file_type == Ok(FileType::CharacterDevice)
    }
}

struct Chunk {
    stream: Stream,
    bytes: Vec<u8>,
    is_kept: bool,
}

impl Chunk {
    fn send(self) {
        match self.stream.queue().filter(|queue| queue.has_writer()) {
            Some(queue) => {
                queue.state.lock().accept(self);
                queue.changed.notify_all();
            }
            None => self.write(),
        }
    }

    fn write(&self) {
        let (Err(error), Stream::Out) = (self.stream.write_all(&self.bytes), self.stream) else {
            return;
        };
        HAS_FAILED.store(true, Ordering::Relaxed);
        if !self.stream.has_no_reader(error) && !IS_LOST.swap(true, Ordering::Relaxed) {
            crate::failure(format_args!("cannot write the output: {}", io::Error::from(error)));
        }
    }
}

struct Queue {
    state: Mutex<State>,
    changed: Condvar,
    has_writer: OnceLock<bool>,
}

struct State {
    chunks: VecDeque<Chunk>,
    /// The unwritten bytes and kept chunks, including the chunk that is being written.
    bytes: usize,
    kept: usize,
    /// The number of chunks written so far.
    written: u64,
    /// True from a dropped chunk until the queue is empty.
    has_dropped: bool,
}

impl State {
    fn accept(&mut self, mut chunk: Chunk) {
        self.has_dropped &= self.bytes > 0;
        if !chunk.is_kept && self.bytes >= QUEUED_BYTES_MAX {
            if std::mem::replace(&mut self.has_dropped, true) {
                return;
            }
            chunk.bytes =
                "note: dropping progress, because the output is not read in time\n".into();
        }
        self.bytes += chunk.bytes.len();
        self.kept += usize::from(chunk.is_kept);
        self.chunks.push_back(chunk);
    }
}

impl Queue {
    const fn new() -> Self {
        let chunks = VecDeque::new();
        let state = Mutex::new(State { chunks, bytes: 0, kept: 0, written: 0, has_dropped: false });
        Self { state, changed: Condvar::new(), has_writer: OnceLock::new() }
    }

    /// Starts the writer at the first call. A process without spare threads must still print that.
    fn has_writer(&'static self) -> bool {
        let start = || std::thread::Builder::new().name("output".into()).spawn(|| self.write());
        *self.has_writer.get_or_init(|| start().is_ok())
    }

    fn write(&self) {
        // Under `stty tostop`, a write from the background would otherwise suspend the whole run.
        let _ = SigSet::from(Signal::SIGTTOU).thread_block();
        loop {
            let mut filled = self.state.lock();
            self.changed.wait_while(&mut filled, |state| state.chunks.is_empty());
            let next = filled.chunks.pop_front();
            drop(filled);
            let Some(chunk) = next else { continue };
            chunk.write();
            let mut state = self.state.lock();
            state.bytes -= chunk.bytes.len();
            state.kept -= usize::from(chunk.is_kept);
            state.written += 1;
            self.changed.notify_all();
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_full_queue_replaces_progress_by_one_note_and_keeps_results() {
        let (queue, long) = (Queue::new(), "long".repeat(QUEUED_BYTES_MAX / 4));
        let mut state = queue.state.lock();
        for (text, is_kept) in [(&*long, false), ("lost", false), ("kept", true), ("lost", false)] {
            state.accept(Chunk { stream: Stream::Err, bytes: text.into(), is_kept });
        }
        let starts: Vec<_> = state.chunks.iter().map(|it| &it.bytes[..4]).collect();
        assert_eq!(starts, [b"long", b"note", b"kept"]);
    }
}
