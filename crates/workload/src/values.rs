//! The values that one client writes. Each is unique, so a read identifies its write.

use histories::{ClientId, Value};

/// Makes values that no other client writes.
#[derive(Debug)]
pub(crate) struct Values {
    pub(crate) client: ClientId,
    pub(crate) sequence: u64,
    pub(crate) length: usize,
}

impl Values {
    /// Makes values for this client from now on. A client's numbers never start again: a worker
    /// serves one client after another, and no client comes back.
    pub(crate) fn serve(&mut self, client: ClientId) {
        if self.client != client {
            self.client = client;
            self.sequence = 0;
        }
    }

    /// A value that no other client writes: `<client>-<sequence>`, padded with dots.
    pub(crate) fn fresh(&mut self) -> Value {
        let mut value = format!("{}-{}", self.client, self.sequence).into_bytes();
        self.sequence += 1;
        if value.len() < self.length {
            value.resize(self.length, b'.');
        }
        value
    }
}
