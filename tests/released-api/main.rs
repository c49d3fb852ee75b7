//! A program that was written against the released Rust API. It passes by compiling.
//!
//! If it stops compiling, a released item was removed or changed: keep the old one as a deprecated
//! adapter in its crate's `compat` module. The file of a release covers the earlier ones too.

#![allow(warnings, clippy::all, clippy::pedantic, reason = "it is generated, and never runs")]

include!("f8bc7652.rs");
