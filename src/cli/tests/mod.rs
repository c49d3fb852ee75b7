//! Tests of the whole command line.

mod bounded;
pub mod documented;
mod every_option;
mod night_matrix;
mod options_kept;
mod repeated;
