//! Rejects a wall clock that is set before 1970.

use std::time::{SystemTime, UNIX_EPOCH};

/// The machine's wall clock says a time before 1970.
#[derive(Debug, thiserror::Error)]
#[error("the system clock is set to a time before 1970: correct it and try again")]
pub struct Before1970;

/// Refuses a clock before 1970: the storage engine and the HTTP servers abort on it.
#[expect(clippy::disallowed_methods, reason = "the wall clock itself is checked")]
pub fn refuse_before_1970() -> Result<(), Before1970> {
    refuse(SystemTime::now())
}

fn refuse(now: SystemTime) -> Result<(), Before1970> {
    if now < UNIX_EPOCH { Err(Before1970) } else { Ok(()) }
}

#[cfg(test)]
mod tests {
    use super::*;
    use std::time::Duration;

    #[test]
    fn a_wall_clock_before_1970_is_one_sentence() {
        let second = Duration::from_secs(1);
        refuse_before_1970().expect("this machine's clock is set");
        for fine in [UNIX_EPOCH, UNIX_EPOCH + second] {
            refuse(fine).expect("a time that everything knows");
        }
        let error = refuse(UNIX_EPOCH - second).expect_err("refused");
        assert!(error.to_string().contains("before 1970: correct it"), "{error}");
    }
}
