//! Where the events of an imported history are in its file.

use serde::{Deserialize, Serialize};

/// The place of an event in the file that it was imported from.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct FilePosition {
    /// The file, if the history is in several.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub file: Option<String>,
    /// The line, counted from 1.
    pub line: u64,
    /// The `:index` in the file.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub index: Option<String>,
    /// The `:time` in the file.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub time: Option<String>,
}

impl FilePosition {
    /// An index or a time that is empty is absent.
    pub(super) fn of(line: u64, index: &[u8], time: &[u8]) -> Self {
        let text = |it: &[u8]| (!it.is_empty()).then(|| String::from_utf8_lossy(it).into_owned());
        Self { file: None, line, index: text(index), time: text(time) }
    }
}

/// The positions of a history's invocations, packed because only a few are ever looked up.
#[derive(Debug, Default)]
pub struct FilePositions {
    /// Of a history that was read whole, by the index of the event.
    listed: Vec<FilePosition>,
    /// For each invocation, as variable-length integers: the distances in events and in lines from
    /// the one before, and the lengths of its index and its time, each followed by that text.
    packed: Vec<u8>,
    last: (u64, u64),
}

impl FilePositions {
    pub(crate) fn listed(listed: Vec<FilePosition>) -> Self {
        Self { listed, ..Self::default() }
    }

    pub(super) fn push(&mut self, event: u64, line: u64, index: &[u8], time: &[u8]) {
        let (last_event, last_line) = std::mem::replace(&mut self.last, (event, line));
        self.push_number(event - last_event);
        // An invocation may be delivered after those on later lines.
        self.push_number(line.wrapping_sub(last_line));
        for text in [index, time] {
            self.push_number(text.len() as u64);
            self.packed.extend_from_slice(text);
        }
    }

    fn push_number(&mut self, mut number: u64) {
        while number >= 0x80 {
            self.packed.push(number as u8 | 0x80);
            number >>= 7;
        }
        self.packed.push(number as u8);
    }

    /// The positions of the invocations whose index is wanted, in one pass.
    pub fn find(&self, is_wanted: impl Fn(u64) -> bool) -> Vec<(u64, FilePosition)> {
        let listed = (0..).zip(&self.listed).filter(|(event, _)| is_wanted(*event));
        let mut found: Vec<_> = listed.map(|(event, place)| (event, place.clone())).collect();
        let (mut rest, mut event, mut line) = (self.packed.as_slice(), 0, 0);
        while !rest.is_empty() {
            event += take_number(&mut rest);
            line = take_number(&mut rest).wrapping_add(line);
            let [index, time] = [(); 2].map(|()| {
                let length = take_number(&mut rest) as usize;
                rest.split_off(..length).unwrap_or_default()
            });
            found.extend(is_wanted(event).then(|| (event, FilePosition::of(line, index, time))));
        }
        found
    }
}

fn take_number(rest: &mut &[u8]) -> u64 {
    let length = rest.iter().take_while(|byte| **byte >= 0x80).count() + 1;
    let bytes = rest.split_off(..length).unwrap_or_default();
    bytes.iter().rfold(0, |number, byte| number << 7 | u64::from(byte & 0x7f))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn packed_positions_are_found_again() {
        let long = "9".repeat(200);
        let all = [(0, 1, "", ""), (2, 1, "7", "-1"), (300, 1 << 40, "8", &*long)];
        let mut positions = FilePositions::default();
        for (event, line, index, time) in all {
            positions.push(event, line, index.as_bytes(), time.as_bytes());
        }
        let expected =
            all.map(|it| (it.0, FilePosition::of(it.1, it.2.as_bytes(), it.3.as_bytes())));
        assert_eq!(positions.find(|_| true), expected);
        assert_eq!(positions.find(|event| event == 300), expected[2..]);
    }
}
