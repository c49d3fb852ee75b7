//! The processes of a client program: their start, handshake, lines and exits. `program` builds
//! clients on them.

pub(crate) mod abilities;
pub(crate) mod excerpt;
pub(crate) mod launch;
pub(crate) mod protocol;
pub(crate) mod supervisor;
