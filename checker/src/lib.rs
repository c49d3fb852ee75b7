//! `History + Model + Budget → HistoryVerdict`: linearizability, key count, counterexamples.
//!
//! Pure: no clock, no files, no randomness, no runtime. The same history gives the same verdict,
//! and the same bytes of `verdict.json`, on every machine. It does not know where a history came
//! from.
//!
//! A binary calls it like this, with a history read once from a file (or any other source of
//! events):
//!
//! ```
//! # fn main() -> Result<(), Box<dyn std::error::Error>> {
//! # let file = concat!(
//! #     r#"{"format":"jepsen-tikv history","version":1}"#, "\n",
//! #     r#"{"index":0,"time":5,"process":3,"type":"invoke","f":"put","key":"a","value":"x"}"#, "\n");
//! let mut collector = checker::Collector::new();
//! for event in histories::jsonl::Reader::new(file.as_bytes())? {
//!     // An error, `TornTail` included, ends the reading: a malformed history is refused, never judged.
//!     collector.push(event?)?;
//! }
//! let verdict = checker::check(&collector.finish(), &checker::Options::default());
//! assert_eq!(verdict.validity, checker::Validity::Valid);
//! let verdict_json = serde_json::to_vec_pretty(&verdict)?;
//! # assert!(!verdict_json.is_empty());
//! # Ok(())
//! # }
//! ```
//!
//! Threads: it runs on rayon's current pool; to bound it, call it inside
//! `rayon::ThreadPool::install`.

mod call;
mod check;
mod collect;
mod counterexample;
mod engine;
mod faults;
mod findings;
mod history;
mod intern;
mod key_count;
mod key_history;
mod lanes;
mod near_linear;
mod options;
mod padding;
mod presence;
mod proof;
mod range;
mod range_calls;
mod settle;
pub mod trace;
mod transactions;
mod verdict;

pub use check::{ReadAgain, check};
pub use collect::Collector;
pub use history::History;
pub use options::{Budget, Engine, Model, Options};
pub use padding::split_tag;
pub use proof::{KeyProof, Proof, ProofLine, prove};
pub use range_calls::RangeDetail;
pub use transactions::TransactionsProof;
pub use verdict::{
    Anomalous, AnomalyKind, CallKind, Content, Contradiction, Counterexample, DecidedBy,
    Dependency, DependencyKind, Explained, Finding, FindingKind, FindingRole, HistoryVerdict,
    KeyCount, KeyVerdict, OlderState, OperationCounts, Participant, Searched, Stretch, Timestamps,
    TransactionsVerdict, Undecided, Validity,
};
pub use {lanes::Drawn, transactions::draw_transactions};
