//! Counts how often the requested modes of a run (a lie, a read mode) took effect.
//!
//! In: `mode-effect` events. Out: one count per mode, for `vacuity::MODES`.

use evidence::quoted;
use histories::{EventRef, FaultStep, fault::ModeEffect};

/// The number of modes kept: more than a run can request.
const MODES_MAX: usize = 20;

/// Takes one event of the history.
pub(crate) fn observe(modes: &mut Vec<ModeEffect>, event: EventRef<'_>) {
    if let Some(mode) = event.observed(&FaultStep::ModeEffect).map(ModeEffect::read) {
        add(modes, ModeEffect { name: quoted(&mode.name), ..mode });
    }
}

/// Adds a count to that of the mode with the same name.
pub(crate) fn add(modes: &mut Vec<ModeEffect>, mode: ModeEffect) {
    if let Some(sum) = modes.iter_mut().find(|it| it.name == mode.name) {
        sum.times = sum.times.saturating_add(mode.times);
        sum.tries = sum.tries.zip(mode.tries).map(|(sum, one)| sum.saturating_add(one));
    } else if modes.len() < MODES_MAX {
        modes.push(mode);
    }
}
