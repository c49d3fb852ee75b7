//! Reads `ACTION@VICTIM[=SIZE]`.

use super::{Verb, Who, size::Size};
use crate::FaultSpec;
use parking_lot::Mutex;
use std::{collections::BTreeSet, str::FromStr};

impl FaultSpec {
    /// Returns the row that an aimed fault would have. The error names what would work.
    pub(crate) fn aimed(text: &str) -> Result<Self, String> {
        let (action, rest) = text.split_once('@').ok_or("expected ACTION@VICTIM[=SIZE]")?;
        let word = Verb::WORDS.iter().find(|it| it.0 == action);
        let word @ (_, action, _) =
            *word.ok_or_else(|| format!("the actions are {}", words(|_| true)))?;
        let (victims, size) = split(rest, '=');
        let (victim, peer) = split(victims, '/');
        let (victim, peer): (Who, Option<Who>) =
            (victim.parse()?, peer.map(str::parse).transpose()?);
        if peer.is_some() && !action.works_on_links() {
            return Err(format!("the actions on a link are {}", words(Verb::works_on_links)));
        }
        if victim.is_pd() && !action.works_on_pd() {
            return Err(format!("the actions on PD are {}", words(Verb::works_on_pd)));
        }
        let size = size.map(|it| Size::of(word, it)).transpose()?;
        let mut row = Self::new(interned(text), action.with_size(size), victim);
        row.fault.peer = peer;
        let Self { topology, search, .. } = *row.basis();
        Ok(Self { topology, search, size, voters_lost: row.fault.voters_lost(), ..row })
    }

    /// Reads Jepsen's `ACTION-VICTIM`, such as `kill-leader`, as an aimed fault.
    pub fn aliased(name: &str) -> Option<Self> {
        let aimed = |at: usize| Self::named(&format!("{}@{}", &name[..at], &name[at + 1..]));
        name.match_indices('-').find_map(|(at, _)| aimed(at))
    }

    /// Returns true if the user wrote it as `ACTION@VICTIM`, so that the table does not have it.
    pub fn is_aimed(&self) -> bool {
        self.name.contains('@')
    }
}

impl Who {
    /// The victims that users can write.
    pub const FORMS: &str = "leader, follower, store, store-N, stores, pd, pd-leader, \
        pd-follower, pd-N, host, host-ADDRESS, zone, zone-NAME, or a link A/B between two of them";
}

impl FromStr for Who {
    type Err = String;

    fn from_str(text: &str) -> Result<Self, String> {
        let unknown = || format!("the victims are {}", Self::FORMS);
        let number = |it: &str| it.parse().map_err(|_| unknown());
        Ok(match split(text, '-') {
            _ if !text.chars().all(|it| it.is_ascii_graphic()) => return Err(unknown()),
            ("leader", None) => Self::Leader,
            ("follower", None) => Self::Follower,
            ("stores", None) => Self::All,
            ("store", None) => Self::One,
            ("store", Some(id)) => Self::Store(number(id)?),
            ("pd", None) => Self::Pd,
            ("pd", Some("leader")) => Self::PdLeader,
            ("pd", Some("follower")) => Self::PdFollower,
            ("pd", Some(member)) => Self::Member(number(member)?),
            ("host", name) => Self::Host(name.map(interned)),
            ("zone", name) => Self::Zone(name.map(interned)),
            _ => Self::Member(number(text.strip_prefix("pd").unwrap_or_default())?),
        })
    }
}

fn words(fits: fn(Verb) -> bool) -> String {
    Verb::WORDS.iter().filter(|it| fits(it.1)).map(|it| it.0).collect::<Vec<_>>().join(", ")
}

fn split(text: &str, separator: char) -> (&str, Option<&str>) {
    text.split_once(separator).map_or((text, None), |(first, rest)| (first, Some(rest)))
}

/// A fault is `Copy`, so its name is static. A run has only a few.
fn interned(text: &str) -> &'static str {
    static NAMES: Mutex<BTreeSet<&str>> = Mutex::new(BTreeSet::new());
    let mut names = NAMES.lock();
    let name = names.get(text).copied().unwrap_or_else(|| text.to_owned().leak());
    names.insert(name);
    name
}
