//! The limits on a history, so that no file exhausts the reader's memory or stack.
//!
//! `crates/run-directory/README.md` lists them. Each rejection names its limit.

use std::fmt;
use std::io::{self, Read};

use nix::sys::resource::{Resource, getrlimit};

use crate::error::ReadError;

/// The size of one event, and of the text between two events.
pub(crate) const EVENT_BYTES_MAX: usize = 256 << 20;
/// The values nested in one event, not counting ignored fields.
pub(crate) const ELEMENTS_MAX: usize = 4_000_000;
/// The nesting of brackets, tags and `#_` together.
pub(crate) const DEPTH_MAX: usize = 64;
/// etcd's operations must be sorted by time, so they are read whole.
pub(crate) const ETCD_BYTES_MAX: u64 = 1 << 30;
pub(crate) const ETCD_OPERATIONS_MAX: usize = 1_000_000;
/// Memory use is checked after each this many bytes of input.
const CHECK_BYTES: usize = 4 << 20;

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Limit {
    EventSize,
    Elements,
    Depth,
    Etcd,
}

impl Limit {
    pub(crate) fn at(self, line: u64) -> ReadError {
        ReadError::shape(line, self.to_string())
    }
}

impl fmt::Display for Limit {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::EventSize => write!(
                f,
                "a line, an event or the gap before it is longer than {} MiB (the event size limit)",
                EVENT_BYTES_MAX >> 20
            ),
            Self::Elements => {
                write!(f, "the event has more than {ELEMENTS_MAX} elements (the element limit)")
            }
            Self::Depth => {
                write!(f, "a value is nested deeper than {DEPTH_MAX} levels (the nesting limit)")
            }
            Self::Etcd => write!(
                f,
                "the report has more than {ETCD_OPERATIONS_MAX} operations or {} GiB (the etcd size limit)",
                ETCD_BYTES_MAX >> 30
            ),
        }
    }
}

/// Returns true if JSON has so many elements that it must not be parsed into values.
pub(crate) fn has_too_many_elements(json: &[u8]) -> bool {
    let (mut is_in_string, mut is_escaped) = (false, false);
    let is_separator = |byte: &&u8| {
        is_in_string ^= **byte == b'"' && !is_escaped;
        is_escaped = **byte == b'\\' && !is_escaped;
        **byte == b',' && !is_in_string
    };
    json.len() > ELEMENTS_MAX && json.iter().filter(is_separator).nth(ELEMENTS_MAX).is_some()
}

/// A source that fails once the process has grown too much while reading it. Whoever collects the
/// events would otherwise abort on a failed allocation, or be killed.
pub(crate) struct MemoryGuard<R> {
    source: R,
    unchecked_bytes: usize,
    /// The process's size at the first check.
    baseline: Option<u64>,
}

impl<R> MemoryGuard<R> {
    pub(crate) fn new(source: R) -> Self {
        Self { source, unchecked_bytes: 0, baseline: None }
    }

    fn check(&mut self) -> io::Result<()> {
        if self.unchecked_bytes < CHECK_BYTES {
            return Ok(());
        }
        if let Some(size) = kib_field("/proc/self/status", "VmData:")
            && let Some((allowed, share)) = allowance()
            && size.saturating_sub(*self.baseline.get_or_insert(size)) > allowed
        {
            let reason = format!(
                "it needs more than {} MiB, which is {share} (the memory limit); check it with more memory",
                allowed >> 20
            );
            return Err(io::Error::new(io::ErrorKind::InvalidData, reason));
        }
        self.unchecked_bytes = 0;
        Ok(())
    }
}

impl<R: Read> Read for MemoryGuard<R> {
    fn read(&mut self, buffer: &mut [u8]) -> io::Result<usize> {
        self.check()?;
        let bytes = self.source.read(buffer)?;
        self.unchecked_bytes += bytes;
        Ok(bytes)
    }
}

/// The memory that reading may take, and what it is a share of. The check needs the rest. Address
/// space gets the smaller share, because growing buffers reserve twice what they hold.
fn allowance() -> Option<(u64, &'static str)> {
    let cgroup = std::fs::read_to_string("/sys/fs/cgroup/memory.max").ok();
    let cgroup = cgroup.and_then(|text| text.trim().parse::<u64>().ok());
    let address_space = getrlimit(Resource::RLIMIT_AS).ok().map(|(soft, _)| soft);
    let shares = [
        address_space.map(|bytes| (bytes / 4, "a quarter of ulimit -v")),
        cgroup.map(|bytes| (bytes / 2, "half of the container's memory")),
        kib_field("/proc/meminfo", "MemTotal:").map(|it| (it / 2, "half of the machine's memory")),
    ];
    shares.into_iter().flatten().min()
}

/// A field of a file in `/proc` that is given in KiB, in bytes.
fn kib_field(path: &str, name: &str) -> Option<u64> {
    let text = std::fs::read_to_string(path).ok()?;
    let value = text.lines().find_map(|line| line.strip_prefix(name))?;
    Some(value.split_whitespace().next()?.parse::<u64>().ok()? << 10)
}
