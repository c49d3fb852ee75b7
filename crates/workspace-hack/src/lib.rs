//! An empty crate that depends on all the program's third-party crates.
//!
//! Cargo enables only the features that the selected packages ask for, so `cargo test -p CRATE`
//! would compile many dependencies a second time. Every library has this crate as a
//! dev-dependency, and so gets the features of the whole workspace. `tests/architecture.rs` fails
//! if the manifest lacks one.
