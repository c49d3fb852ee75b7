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
    // A comma follows every element but the last.
    let mut commas = outside_strings(json).filter(|byte| *byte == b',');
    json.len() > ELEMENTS_MAX && commas.nth(ELEMENTS_MAX - 1).is_some()
}

/// Returns true if JSON is nested too deeply, even in a field that its reader would skip.
pub(crate) fn is_too_deep(json: &[u8]) -> bool {
    // Few events have that many brackets at all, and counting them is much faster.
    if memchr::memchr2_iter(b'[', b'{', json).nth(DEPTH_MAX).is_none() {
        return false;
    }
    let mut depth = 0_usize;
    outside_strings(json).any(|byte| {
        match byte {
            b'[' | b'{' => depth += 1,
            b']' | b'}' => depth = depth.saturating_sub(1),
            _ => {}
        }
        depth > DEPTH_MAX
    })
}

fn outside_strings(json: &[u8]) -> impl Iterator<Item = u8> {
    let mut is_in_string = false;
    let mut is_escaped = false;
    json.iter().copied().filter(move |byte| {
        is_in_string ^= *byte == b'"' && !is_escaped;
        is_escaped = *byte == b'\\' && !is_escaped;
        !is_in_string
    })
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

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_first_element_beyond_the_limit_is_too_many() {
        let list = |length: usize| format!("[{}1]", "1,".repeat(length - 1));
        assert!(!has_too_many_elements(list(ELEMENTS_MAX).as_bytes()));
        assert!(has_too_many_elements(list(ELEMENTS_MAX + 1).as_bytes()));
    }

    #[test]
    fn only_open_brackets_outside_strings_are_levels() {
        let nested = |depth: usize| "[".repeat(depth) + &"]".repeat(depth);
        assert!(!is_too_deep(nested(DEPTH_MAX).as_bytes()));
        assert!(is_too_deep(nested(DEPTH_MAX + 1).as_bytes()));
        assert!(!is_too_deep(format!("[{}[]]", "[],".repeat(100)).as_bytes()));
        assert!(!is_too_deep(format!(r#"["\"{}"]"#, nested(100)).as_bytes()));
    }
}
