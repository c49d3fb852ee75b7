//! The actions that can be aimed, and their sizes.

use crate::FaultKind as Kind;

/// The longest delay, and the largest jump of a clock.
const DELAY_MS_MAX: u64 = 60_000;
const JUMP_MS_MAX: u64 = 24 * 3_600_000;

#[derive(Debug, PartialEq, Eq)]
pub(super) struct Verb {
    pub name: &'static str,
    /// The kinds that inject it.
    pub on_stores: Kind,
    pub on_pd: Option<Kind>,
    pub reach: Reach,
    /// An example of each kind of size that it takes.
    pub sizes: &'static [&'static str],
}

/// What an action affects.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Reach {
    Servers,
    Links,
    /// The links to other servers, and those to clients.
    Clients,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Size {
    Ms(i64),
    Times(u64),
    Percent(u64),
    KiB(u64),
}

type Sizes = &'static [&'static str];

const fn verb(name: &'static str, on_stores: Kind, on_pd: Option<Kind>, sizes: Sizes) -> Verb {
    Verb { name, on_stores, on_pd, reach: Reach::Servers, sizes }
}

const fn on_links(name: &'static str, kind: Kind, sizes: Sizes) -> Verb {
    Verb { reach: Reach::Links, ..verb(name, kind, Some(kind), sizes) }
}

const PARTITION: Verb =
    Verb { on_pd: Some(Kind::PartitionPd), ..on_links("partition", Kind::PartitionOne, &[]) };

pub(super) const ACTIONS: &[Verb] = &[
    verb("pause", Kind::PauseOne, Some(Kind::PausePd), &[]),
    verb("kill", Kind::KillOne, Some(Kind::KillPd), &[]),
    verb("restart", Kind::RollingRestart, None, &[]),
    verb("freeze", Kind::Freeze, None, &[]),
    verb("cpu-pressure", Kind::CpuPressure, None, &["10%"]),
    verb("memory-pressure", Kind::MemoryPressure, None, &[]),
    PARTITION,
    Verb { name: "isolate", reach: Reach::Clients, ..PARTITION },
    on_links("delay", Kind::DelayMessages, &["50ms"]),
    on_links("loss", Kind::LoseMessages, &["5%"]),
    on_links("slow-network", Kind::SlowNetwork, &["64KiB"]),
    verb("slow-disk", Kind::SlowDisk, Some(Kind::SlowPdDisk), &["50ms", "10x"]),
    verb("hung-disk", Kind::HungDisk, Some(Kind::HungPdDisk), &[]),
    verb("disk-full", Kind::DiskFull, None, &[]),
    verb("disk-error", Kind::DiskError, None, &[]),
    verb("power-failure", Kind::PowerFailure, None, &[]),
    verb("flip-bit", Kind::FlipBit, None, &[]),
    verb("clock-jump", Kind::ClockJump, None, &["-5s"]),
    verb("clock-skew", Kind::ClockSkew, None, &[]),
    verb(crate::Faults::DELETE_POD, Kind::KillOne, Some(Kind::KillPd), &[]),
];

pub(super) fn names(fits: impl Fn(&Verb) -> bool) -> String {
    ACTIONS.iter().filter(|it| fits(it)).map(|it| it.name).collect::<Vec<_>>().join(", ")
}

impl Verb {
    pub(super) fn size(&self, text: &str) -> Result<Size, String> {
        let name = self.name;
        if self.sizes.is_empty() {
            return Err(format!("{name} takes no size; --pause-ms-max sets its length"));
        }
        let kind = |text: &str| Size::parse(text).as_ref().map(std::mem::discriminant);
        let size = Size::parse(text).filter(|_| self.sizes.iter().any(|it| kind(it) == kind(text)));
        let examples = self.sizes.join(" or ");
        let size = size.ok_or_else(|| format!("{name} takes a whole size such as {examples}"))?;
        let (number, range, words) = match size {
            Size::Ms(ms) if self.on_stores == Kind::ClockJump => {
                (ms.unsigned_abs(), 1..=JUMP_MS_MAX, "1ms to 24h, forward or back")
            }
            Size::Ms(ms) => (ms.max(0).unsigned_abs(), 1..=DELAY_MS_MAX, "1ms to 60s"),
            Size::Times(times) => (times, 2..=10_000, "2x to 10000x"),
            Size::Percent(percent) => (percent, 1..=99, "1% to 99%"),
            Size::KiB(kib) => (kib, 1..=1 << 20, "1KiB to 1024MiB per second"),
        };
        range.contains(&number).then_some(size).ok_or_else(|| format!("its size must be {words}"))
    }
}

impl Size {
    fn parse(text: &str) -> Option<Self> {
        let (number, unit) = text.split_at(text.find(|it: char| it.is_alphabetic() || it == '%')?);
        let number = i64::from(number.parse::<i32>().ok()?);
        let positive = number.max(0).unsigned_abs();
        Some(match unit {
            "ms" => Self::Ms(number),
            "s" => Self::Ms(number * 1_000),
            "m" => Self::Ms(number * 60_000),
            "h" => Self::Ms(number * 3_600_000),
            "x" => Self::Times(positive),
            "%" => Self::Percent(positive),
            "KiB" | "KiB/s" => Self::KiB(positive),
            "MiB" | "MiB/s" => Self::KiB(positive << 10),
            _ => return None,
        })
    }
}
