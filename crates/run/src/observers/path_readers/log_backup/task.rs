//! The state of a log backup's entries in PD, and the changes that lead to another one. Pure.
//!
//! A change that fails may still have been applied. BR never registers a task that exists, and a
//! store drops its unsent files if that happens, so a task in doubt is removed before it starts.

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Task {
    Stopped,
    /// Some of its entries may exist.
    InDoubt,
    /// It exists, and may be paused.
    Paused,
    Running,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Change {
    Start,
    Stop,
    Pause,
    Resume,
}

impl Task {
    /// Returns the next change on the way to the wanted state, or `None` once that is reached.
    pub fn change_towards(self, wanted: Self) -> Option<Change> {
        match (self, wanted) {
            _ if self == wanted => None,
            (Self::InDoubt, _) | (_, Self::Stopped | Self::InDoubt) => Some(Change::Stop),
            (Self::Stopped, _) => Some(Change::Start),
            (_, Self::Paused) => Some(Change::Pause),
            (_, Self::Running) => Some(Change::Resume),
        }
    }
}

impl Change {
    /// Returns the state after it.
    pub fn result(self, has_succeeded: bool) -> Task {
        match (self, has_succeeded) {
            (Self::Start | Self::Stop, false) => Task::InDoubt,
            (Self::Stop, true) => Task::Stopped,
            (Self::Pause, _) | (Self::Resume, false) => Task::Paused,
            (Self::Start | Self::Resume, true) => Task::Running,
        }
    }
}

#[cfg(test)]
mod tests {
    use super::{Change::*, Task::*, *};

    /// The changes that reach a state if none fails.
    fn changes(mut task: Task, wanted: Task) -> Vec<Change> {
        let next = || {
            let change = task.change_towards(wanted)?;
            task = change.result(true);
            Some(change)
        };
        std::iter::from_fn(next).take(9).collect()
    }

    #[test]
    fn each_state_is_reached_by_the_fewest_changes() {
        assert_eq!(changes(Running, Running), []);
        assert_eq!(changes(Stopped, Paused), [Start, Pause]);
        assert_eq!(changes(Paused, Running), [Resume]);
        assert_eq!(changes(Paused, Stopped), [Stop]);
    }

    #[test]
    fn a_task_that_may_exist_is_removed_before_it_starts() {
        for failed in [Start, Stop] {
            assert_eq!(changes(failed.result(false), Running), [Stop, Start], "{failed:?}");
            assert_eq!(changes(failed.result(false), Stopped), [Stop], "{failed:?}");
        }
    }

    #[test]
    fn a_task_that_may_be_paused_is_resumed() {
        for failed in [Pause, Resume] {
            assert_eq!(changes(failed.result(false), Running), [Resume], "{failed:?}");
        }
    }
}
