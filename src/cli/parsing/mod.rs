//! From words to a parsed command: the arguments of this process with its variables and `--config`
//! file, and the flags of `test` that a settings file has as text.

pub mod arguments;
pub mod defaults;
pub mod night_settings;
mod private;
pub mod test_flags;
