//! The tables of `coverage`: faults by states of their region, and one fault in full.
//!
//! In: the runs that are shown. Out: a [`Table`], whose rows with the fewest tries come first.

use super::Shown;
use judge::coverage::{CoverageCell, OperationFate, RegionState, ServerEvent, VictimRole};
use std::collections::BTreeMap;

/// A combination that no run tried.
pub const NEVER: &str = "never";
/// A combination that cannot exist.
const IMPOSSIBLE: &str = "–";

/// Rows below their heads.
pub struct Table {
    /// The heads of the columns.
    pub heads: Vec<&'static str>,
    /// The widths of the columns as text. Columns of words come first, and are left-aligned.
    widths: Vec<usize>,
    /// The number of columns of text.
    pub text_columns: usize,
    /// The cells.
    pub rows: Vec<Vec<String>>,
}

impl Table {
    /// The table as text.
    pub fn lines(&self) -> Vec<String> {
        let line = |cells: &mut dyn Iterator<Item = &str>| {
            let cells = cells.zip(&self.widths).enumerate().map(|(column, (cell, width))| {
                if column < self.text_columns {
                    format!("{cell:width$}")
                } else {
                    format!("{cell:>width$}")
                }
            });
            cells.collect::<String>().trim_end().to_owned()
        };
        let heads = line(&mut self.heads.iter().copied());
        let rows = self.rows.iter().map(|row| line(&mut row.iter().map(String::as_str)));
        std::iter::once(heads).chain(rows).collect()
    }
}

/// Returns every cell that can exist or was met, with the number of operations met; `None` = it
/// cannot exist, as far as this version knows.
fn all(shown: &Shown) -> impl Iterator<Item = (&CoverageCell, u64, bool)> {
    let met = &shown.runs.cells;
    let possible = shown.possible.iter();
    let possible = possible.map(|cell| (cell, met.get(cell).copied().unwrap_or_default(), true));
    let others = met.iter().filter(|(cell, _)| !shown.possible.contains(cell));
    possible.chain(others.map(|(cell, met)| (cell, *met, false)))
}

/// For each fault and its victims the number of combinations of operation and fate that were tried,
/// by state of the region.
pub fn overview(shown: &Shown) -> Table {
    let mut rows: BTreeMap<(&str, VictimRole), BTreeMap<_, (u64, u64)>> = BTreeMap::new();
    for (cell, met, can_exist) in all(shown) {
        let row = rows.entry((&cell.fault, cell.victim)).or_default();
        let (tried, possible) = row.entry(cell.region).or_default();
        (*tried, *possible) = (*tried + u64::from(met > 0), *possible + u64::from(can_exist));
    }
    let mut rows: Vec<_> = rows.into_iter().collect();
    rows.sort_by_key(|(_, states)| states.values().map(|(tried, _)| tried).sum::<u64>());
    let text = |states: &BTreeMap<RegionState, (u64, u64)>, state| match states.get(state) {
        None => IMPOSSIBLE.to_owned(),
        Some((0, _)) => NEVER.to_owned(),
        Some((tried, 0)) => tried.to_string(),
        Some((tried, possible)) => format!("{tried} of {possible}"),
    };
    let heads = ["fault", "victim"].into_iter();
    Table {
        heads: heads.chain(RegionState::ALL.iter().map(|it| it.name())).collect(),
        widths: [20, 9].into_iter().chain([10; RegionState::ALL.len()]).collect(),
        text_columns: 2,
        rows: rows
            .iter()
            .map(|((fault, victim), states)| {
                let names = [(*fault).to_owned(), victim.name().to_owned()].into_iter();
                names.chain(RegionState::ALL.iter().map(|it| text(states, it))).collect()
            })
            .collect(),
    }
}

/// The events that stores logged under each fault, or under one.
pub fn server_events(shown: &Shown, fault: Option<&str>) -> Table {
    let events = || ServerEvent::ALL.iter().filter(|it| **it != ServerEvent::Other);
    let mut rows: Vec<_> = shown.runs.server_events.iter().collect();
    rows.retain(|(name, _)| fault.is_none_or(|fault| fault == *name));
    rows.sort_by_key(|(_, counts)| counts.len());
    let rows = rows.into_iter().map(|(name, counts)| {
        let text = |event| counts.get(event).map_or_else(|| NEVER.to_owned(), u64::to_string);
        std::iter::once(name.clone()).chain(events().map(text)).collect()
    });
    Table {
        heads: std::iter::once("fault").chain(events().map(|it| it.name())).collect(),
        widths: std::iter::once(29).chain(events().map(|_| 10)).collect(),
        text_columns: 1,
        rows: rows.collect(),
    }
}

/// The operations that one fault met, by victim, state of the region, operation and fate.
pub fn of_fault(shown: &Shown, fault: &str) -> Table {
    let mut rows: BTreeMap<_, BTreeMap<OperationFate, u64>> = BTreeMap::new();
    for (cell, met, _) in all(shown).filter(|(cell, ..)| cell.fault == fault) {
        let row = rows.entry((cell.victim, cell.region, &*cell.operation)).or_default();
        row.insert(cell.fate, met);
    }
    let mut rows: Vec<_> = rows.into_iter().collect();
    rows.sort_by_key(|(_, fates)| fates.values().filter(|met| **met > 0).count());
    let text = |met: Option<&u64>| match met {
        None => IMPOSSIBLE.to_owned(),
        Some(0) => NEVER.to_owned(),
        Some(met) => met.to_string(),
    };
    let heads = ["victim", "region", "operation"].into_iter();
    Table {
        heads: heads.chain(OperationFate::ALL.iter().map(|it| it.name())).collect(),
        widths: vec![11, 12, 14, 10, 10, 10],
        text_columns: 3,
        rows: rows
            .iter()
            .map(|((victim, region, operation), fates)| {
                let names = [victim.name(), region.name(), operation].map(str::to_owned);
                let fates = OperationFate::ALL.iter().map(|it| text(fates.get(it)));
                names.into_iter().chain(fates).collect()
            })
            .collect(),
    }
}
