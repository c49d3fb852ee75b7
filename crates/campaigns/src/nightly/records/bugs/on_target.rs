//! [`OnTarget`]: the builds of one target that have shown a bug, and the passes that count towards
//! its fix there. Pure.
//!
//! A bug is fixed on a target once its reproducer has passed often enough on builds later than
//! those that showed it. Builds with equal versions are ordered by when nightly runs first tested
//! them.

use super::{KnownBuilds, Moment, TestedBuild};
use crate::{nightly::settings::Origin, statistics::Runs};
use serde::{Deserialize, Serialize};
use std::collections::VecDeque;

/// The state of one bug on one target.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case", default)]
pub struct OnTarget {
    /// Identifies the target, also after the settings have changed.
    pub origin: Origin,
    /// The builds on which any run showed the bug.
    pub(crate) shown_on: VecDeque<TestedBuild>,
    /// Those of `shown_on` on which the bug's reproducer failed.
    pub(crate) reproduced_on: VecDeque<TestedBuild>,
    /// Other builds that had been tested before the bug showed, and so cannot prove a fix. `None`
    /// until they have been looked up.
    pub(crate) earlier: Option<KnownBuilds>,
    /// The last build on which the reproducer passed.
    pub passed_on: Option<TestedBuild>,
    /// The passes of the reproducer on later builds than those on which it failed.
    pub streak: u32,
    /// The number of passes in `streak` that came after any run last showed the bug.
    pub passes: u32,
    /// Set once there are enough passes to prove a fix.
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
    pub(crate) fn has_shown_on(&self, build: &TestedBuild) -> bool {
        self.shown_on.iter().any(|failed| build.is_same(failed))
    }

    /// Returns true if a build came after all that showed the bug, so that it can prove a fix.
    pub(crate) fn showed_before(&self, build: &TestedBuild) -> bool {
        self.came_after(build, &self.shown_on)
    }

    /// Returns true if a build came after all on which the reproducer failed.
    pub(crate) fn reproduced_before(&self, build: &TestedBuild) -> bool {
        self.came_after(build, &self.reproduced_on)
    }

    fn came_after(&self, build: &TestedBuild, failed: &VecDeque<TestedBuild>) -> bool {
        if !build.is_later_than(failed) {
            return false;
        }
        // Equal versions give no order, but a part that was tested before the bug showed does.
        let has_earlier_part =
            self.earlier.as_ref().is_some_and(|earlier| earlier.has_part_of(build, failed));
        !has_earlier_part
    }

    /// Records that the `known` builds predate `build`, on which the bug has just shown.
    pub(super) fn note_earlier(&mut self, build: &TestedBuild, known: &KnownBuilds) {
        // If the bug shows on an old build, the known builds may be newer, and can still prove a
        // fix.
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
