//! [`OnTarget`]: the builds of one target that have shown a bug, and the passes that count towards
//! its fix there. Pure.

use super::{KnownBuilds, Moment, TestedBuild};
use crate::{nightly::settings::Origin, statistics::Runs};
use serde::{Deserialize, Serialize};
use std::collections::VecDeque;

/// What one target has shown.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case", default)]
pub struct OnTarget {
    pub origin: Origin,
    /// The builds that showed the bug, and those of them on which its reproducer failed.
    pub(crate) shown_on: VecDeque<TestedBuild>,
    pub(crate) reproduced_on: VecDeque<TestedBuild>,
    /// The other builds that the folder knew by then. `None` until they have been looked up.
    pub(crate) earlier: Option<KnownBuilds>,
    /// The last build on which it passed.
    pub passed_on: Option<TestedBuild>,
    /// The passes of the reproducer on later builds than those on which it failed.
    pub streak: u32,
    /// The part of them that came after the bug last showed.
    pub passes: u32,
    pub fixed: Option<Fixed>,
}

/// The proof of a fix.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct Fixed {
    #[serde(flatten)]
    pub on: Moment,
    /// The runs of the reproducer since the bug last showed.
    pub runs: Runs,
}

impl OnTarget {
    /// Returns true if a build came after all that showed the bug, so that it can prove a fix.
    pub(crate) fn showed_before(&self, build: &TestedBuild) -> bool {
        self.came_after(build, &self.shown_on)
    }

    /// Returns true if a build came after all on which the reproducer failed.
    pub(crate) fn reproduced_before(&self, build: &TestedBuild) -> bool {
        self.came_after(build, &self.reproduced_on)
    }

    fn came_after(&self, build: &TestedBuild, failed: &VecDeque<TestedBuild>) -> bool {
        build.is_later_than(failed)
            && self.earlier.as_ref().is_none_or(|earlier| !earlier.has_part_of(build, failed))
    }

    /// Notes which builds the folder knew when the bug showed on this one.
    pub(super) fn note_earlier(&mut self, build: &TestedBuild, known: &KnownBuilds) {
        // An old build that shows the bug does not make the newer ones any older.
        let is_old = !self.showed_before(build)
            || self.passed_on.as_ref().is_some_and(|passed| build.is_older_than(passed));
        let earlier = self.earlier.get_or_insert_default();
        if is_old {
            return;
        }
        let mut others = known.clone();
        for shown in self.shown_on.iter().chain([build]) {
            others.remove(shown);
        }
        earlier.add_rivals_of(build, &others);
    }
}
