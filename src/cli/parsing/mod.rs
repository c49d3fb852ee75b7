//! What parsing needs besides clap: variables and files, value parsers, and the rejection of flags
//! that are secret or would have no effect.

pub mod applicable;
pub mod defaults;
pub mod equivalents;
pub mod private;
pub mod quantities;
pub mod running;
pub mod suggested;
