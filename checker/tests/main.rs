//! Tests of the library from outside, in one binary: each further one would compile and link all
//! of it again.

mod corpus;
mod details;
mod exhaustive;
mod exported;
mod imported;
mod judgement;
mod lost_answers;
mod marks;
mod ranges;
mod recorded_histories;
mod sessions;
mod simulated;
mod threads;
mod transactions;
mod transactions_corpus;
