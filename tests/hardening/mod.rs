//! Runs whose environment fails: the tester's disk, its clock, PD, one store or all. Further runs
//! are interrupted, or have far more clients and regions than anybody needs.
//!
//! In every case the run ends with a clear verdict, or with a clear sentence and its exit code. It
//! leaves a history that `check` accepts and no process, does not panic, and never calls a run
//! valid that tested nothing.

mod clock;
mod crashes;
mod cut_nights;
mod disk;
mod ended;
mod many;
mod nights;
mod read_only;
mod tester;
mod unreachable;
