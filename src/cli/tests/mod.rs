//! Tests of the whole command line.

mod bounded;
pub mod documented;
mod every_option;
pub mod night_matrix;
mod options_kept;
mod repeated;
