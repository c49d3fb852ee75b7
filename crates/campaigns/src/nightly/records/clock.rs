//! The dates in the files of nightly runs. Tests can advance them.

#[expect(clippy::disallowed_methods, reason = "a night has a date")]
pub fn now() -> jiff::Timestamp {
    let now = jiff::Timestamp::now();
    #[cfg(test)]
    let now = now + tests::AHEAD.get();
    now
}

pub fn date(time: jiff::Timestamp) -> String {
    time.strftime("%Y-%m-%dT%H:%M:%SZ").to_string()
}

#[cfg(test)]
pub mod tests {
    thread_local! {
        pub(crate) static AHEAD: std::cell::Cell<jiff::SignedDuration> = const { std::cell::Cell::new(jiff::SignedDuration::ZERO) };
    }

    /// Advances the dates of this thread's journals. The name of a night has milliseconds.
    pub fn pass_a_day() {
        AHEAD.set(AHEAD.get() + jiff::SignedDuration::from_hours(24));
        std::thread::sleep(std::time::Duration::from_millis(2));
    }
}
