//! The parsers of flags' values, and the defaults that one flag gives another.

pub mod equivalents;
pub mod implied;
pub mod quantities;
pub mod suggested;
