//! Client ids for the process numbers of imported files, and back. A file may have negative
//! numbers, and one number may need several ids.

use crate::event::ClientId;

/// From here on ids stand for clients that have another number in their file.
const RENAMED: ClientId = 1 << 63;

/// From here on they stand for negative numbers.
const NEGATIVE: ClientId = 3 << 62;

/// The bits of a number of which one client has several ids; the bits above tell these apart.
const SHARED_BITS: u32 = 40;

/// The id of a process. Negative numbers get ids that no other process has.
pub(crate) fn client_id(process: i128) -> Option<ClientId> {
    if let Ok(client) = u64::try_from(process) {
        return (client < RENAMED).then_some(client);
    }
    let place = u64::try_from(-(process + 1)).ok()?;
    (place <= !NEGATIVE).then_some(NEGATIVE | place)
}

/// A further id of a client, for an operation beside its open one; `None` if there is none left.
pub(crate) fn further_id(client: ClientId, number: u64) -> Option<ClientId> {
    let is_left = client >> SHARED_BITS == 0 && number < (NEGATIVE - RENAMED) >> SHARED_BITS;
    is_left.then_some(RENAMED | number << SHARED_BITS | client)
}

/// The number that a client has in its file, by its id in the history.
pub fn number_in_file(client: ClientId) -> i64 {
    match client {
        NEGATIVE.. => -1 - (client & !NEGATIVE).cast_signed(),
        RENAMED.. => (client & ((1 << SHARED_BITS) - 1)).cast_signed(),
        _ => client.cast_signed(),
    }
}
