//! What is found out before a run changes anything: the target's state (`survey`), the programs that
//! it will test (`builds`), and what its plan will do to an attached cluster (`impact`).

pub mod builds;
mod client_libraries;
pub mod impact;
pub mod survey;
