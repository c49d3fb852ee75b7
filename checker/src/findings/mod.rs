//! Findings: the anomalies that an invalid key shows, by name, with the operations that show them.
//!
//! In: an invalid key. Out: [`Finding`](crate::Finding)s. They are weaker than the proof (the
//! counterexample) and never change the verdict. They rest on two facts that need no search: a
//! value was *there by* the first return of its writer or of anyone who saw it, and a write *came
//! after* a value if it, or somebody who saw its value, was invoked after that value was there, or
//! if it came after the one that a CAS replaced by that value ([`changes`]).
//!
//! # Names
//!
//! | what was observed | name |
//! |---|---|
//! | a value that nobody had written by then | phantom |
//! | a value of which the only write is said to have failed | dirty |
//! | two successful CAS replaced one value; or a CAS replaced a value that had been replaced before it began | lost update |
//! | a value older than one that was there before the read began (*older state*) | one of the three below |
//! | newer state by a client that then reads older state itself | non-monotonic read, beside one of the three below |
//!
//! Older state is named by what others saw. *Newer state* is any value that came after the one read
//! and was there before the read began. The older state *stayed* if a second read saw it too, one
//! of the two reads was invoked after the other had returned, no write may have come between them,
//! and nobody saw newer state after the first. An open write, and one of unknown outcome, may come
//! at any time from its invocation on, until its value was seen. So may a delete between two reads
//! of absence, or a put between two key-only scans, which would explain the second one.
//!
//! | newer state was seen afterwards | the older state stayed | newer state had been seen before | name |
//! |---|---|---|---|
//! | yes | – | any | stale read |
//! | no | no | any | stale read |
//! | no | yes | yes | resurrected |
//! | no | yes | no, it was a delete | resurrected |
//! | no | yes | no, it was acknowledged | lost write |
//!
//! So the weakest name is the default: if the newer value was overwritten before anybody looked
//! again, then nothing says that it was gone, and the read is called stale. Absence is older state
//! where the key was certainly there, whatever unknown operations did
//! ([`Presence`](crate::presence::Presence)); a key-only scan that returns a key after its removal
//! sees older state, too.

mod changes;
mod older_state;
mod search;
#[cfg(test)]
mod tests;

pub(crate) use search::{findings, kind, stale_reads_in};
