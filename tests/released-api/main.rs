//! A program that was written against the released Rust API. It passes by compiling.
//!
//! If it stops compiling, a released item was removed or changed: keep the old one as a deprecated
//! adapter in its crate's `compat` module. The first file covers the earlier releases too, and each
//! later one has what its release added.

#![allow(warnings, clippy::all, clippy::pedantic, reason = "it is generated, and never runs")]

include!("f8bc7652.rs");
include!("3a542091.rs");
include!("ab5fe04a.rs");
