//! Rejects flags that have credentials, or a command in the form in which the tester prints it.

use crate::failure::Failure;
use plan::config::{self, COMMAND_FLAGS, UserCommand, flag_values};
use std::ffi::OsString;

/// Rejects credentials in any address.
pub fn reject_credentials(arguments: &[OsString]) -> Result<(), Failure> {
    for (flag, value) in flag_values(&words(arguments)) {
        config::reject_credentials(flag, value)?;
    }
    Ok(())
}

/// Rejects a command that was pasted without its arguments.
pub fn require_arguments(arguments: &[OsString]) -> Result<(), Failure> {
    for (flag, value) in flag_values(&words(arguments)) {
        if COMMAND_FLAGS.contains(&flag) {
            UserCommand::from(value).require_arguments(flag)?;
        }
    }
    Ok(())
}

fn words(arguments: &[OsString]) -> Vec<String> {
    arguments.iter().map(|word| word.to_string_lossy().into_owned()).collect()
}
