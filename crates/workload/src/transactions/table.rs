//! The workload `table`: rows with a non-unique index, used with every step that transactions have.
//!
//! A row's index entry is written only together with the row, and without a pessimistic lock, as
//! TiDB does it. Index entries sort after all rows, so they are usually in another region.

use super::{Draft, Transactions, draft::for_update};
use crate::values::Values;
use histories::{Key, Mode, Scan, Seen, Step, Value};
use rand::RngExt;

/// TiKV stores values of up to 255 bytes with their commit record, and longer ones apart.
const VALUE_BYTES: [usize; 3] = [255, 256, 400];
/// The most rows in the range of a scan that is not over the whole table.
const SCAN_ROWS_MAX: usize = 8;
/// The most rows of a table that is scanned as a whole.
const WHOLE_ROWS_MAX: usize = 32;

impl Transactions {
    pub(super) fn table(&mut self, mode: Mode, values: &mut Values) -> Draft {
        match self.rng.random_range(0..10) {
            0 => Draft::new(Mode::Latest, vec![Step::Read(self.chooser.choose(&mut self.rng))]),
            1 => Draft::reads(self.some_keys()),
            2 | 3 => Draft::new(Mode::Optimistic, vec![self.scan()]),
            _ => {
                let mut steps = Vec::new();
                for key in self.some_keys() {
                    self.use_row(key, mode, values, &mut steps);
                }
                // A scan after writes must see them.
                if self.rng.random_ratio(1, 4) {
                    let at = self.rng.random_range(0..=steps.len());
                    steps.insert(at, self.scan());
                }
                Draft::new(mode, steps)
            }
        }
    }

    fn use_row(&mut self, key: Key, mode: Mode, values: &mut Values, steps: &mut Vec<Step>) {
        let seems_absent = !self.present.contains(&key);
        match self.rng.random_range(0..12) {
            0 => steps.push(Step::Read(key)),
            1 => steps.push(Step::Lock(key)),
            2 => steps.push(Step::ReadLocked(key)),
            3 | 4 => {
                steps.extend([for_update(mode, key.clone()), Step::Write(key, self.value(values))]);
            }
            5 | 6 => {
                let index = index_of(&key);
                steps.push(Step::Write(key, self.value(values)));
                steps.push(Step::WriteUnlocked(index, values.fresh()));
            }
            // Conditions mostly hold, but another client may have written the row meanwhile.
            7 | 8 if seems_absent && mode == Mode::Optimistic => {
                steps.push(Step::AssertAbsent(key));
            }
            _ if seems_absent => steps.push(Step::Insert(key, self.value(values))),
            _ => steps.push(Step::Delete(key)),
        }
    }

    fn scan(&mut self) -> Step {
        let rows = self.keys.len();
        let first = self.rng.random_range(0..rows);
        let last = (first + self.rng.random_range(0..SCAN_ROWS_MAX)).min(rows - 1);
        let (first, last) = (&self.keys[first], &self.keys[last]);
        let (low, high) = match self.rng.random_range(0..6) {
            0 => (index_of(first), index_of(last)),
            1 if rows <= WHOLE_ROWS_MAX => (self.keys[0].clone(), index_of(&self.keys[rows - 1])),
            _ => (first.clone(), last.clone()),
        };
        let (start, last) = if low <= high { (low, high) } else { (high, low) };
        let limit = if self.rng.random() { 0 } else { self.rng.random_range(1..=4) };
        let (end, reverse) = ([&last[..], b"."].concat(), self.rng.random());
        Step::Scan(Box::new(Scan { start, end, limit, reverse }))
    }

    fn value(&mut self, values: &mut Values) -> Value {
        let mut value = values.fresh();
        if let Some(&bytes) = VALUE_BYTES.get(self.rng.random_range(0..2 * VALUE_BYTES.len())) {
            value.resize(bytes, b'.');
        }
        value
    }

    /// Remembers which rows a committed step showed to exist.
    pub(super) fn observe_row(&mut self, step: &Step, seen: Option<&Seen>) {
        match (step, seen) {
            (_, Some(Seen::Pairs(pairs))) => {
                self.present.extend(pairs.iter().map(|(key, _)| key.clone()));
            }
            (Step::Delete(_), _) | (_, Some(Seen::Value(None))) => {
                self.present.remove(step.key());
            }
            (Step::Lock(_) | Step::AssertAbsent(_), _) => {}
            _ => _ = self.present.insert(step.key().clone()),
        }
    }
}

/// Returns the key of a row's index entry: `table:i00007` for `table:00007`.
fn index_of(row: &Key) -> Key {
    let number = row.iter().rposition(|byte| !byte.is_ascii_digit()).map_or(0, |at| at + 1);
    [&row[..number], b"i", &row[number..]].concat()
}
