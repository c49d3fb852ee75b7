//! Tests of the library from outside, in one binary: each further one would compile and link all
//! of it again.

mod beginnings;
mod elle;
mod etcd_revisions;
mod format;
mod import;
mod mutated;
mod recorder;
mod segments;
mod stream;
