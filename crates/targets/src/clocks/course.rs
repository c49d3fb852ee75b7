//! The course of a wall clock that libfaketime bends, and the line that tells the library.
//!
//! In: the clock's course so far, and how it shall be bent from a moment on. Out: the course from
//! then on, and its line. Pure. With a rate the library shows
//!
//! ```text
//! start + offset + (now - start) * rate
//! ```
//!
//! where `start` is the start of the program. A new rate alone would thus be a jump, by what the
//! clock would have gained since the start. The offset takes that back, so that the clock goes on
//! from where it is.

use cluster::process_clock::Bend;

const MILLION: i64 = 1_000_000;

/// The course of a clock since it was bent last. All moments are microseconds of the true clock.
#[derive(Debug, Clone, Copy)]
pub struct Course {
    /// The start of the program.
    start_us: i64,
    /// The moment since when the clock is bent like this.
    since_us: i64,
    /// The lead at that moment that earlier rates have left.
    lead_us: i64,
    bend: Bend,
}

impl Course {
    /// A clock that is right, of a program that started at this moment.
    pub fn right(start_us: i64) -> Self {
        Self { start_us, since_us: start_us, lead_us: 0, bend: Bend::default() }
    }

    /// The bend in force.
    pub fn bend(&self) -> Bend {
        self.bend
    }

    /// The course of the clock if it is bent anew from a moment on. A clock that no longer drifts
    /// loses its lead at once.
    pub fn bent(&self, bend: Bend, from_us: i64) -> Self {
        let lead_us = if bend.drift_ppm == 0 { 0 } else { self.lead_us(from_us) };
        Self { since_us: from_us, lead_us, bend, ..*self }
    }

    /// The lead that the rates have brought until a moment, without the offset.
    pub fn lead_us(&self, at_us: i64) -> i64 {
        self.lead_us + self.gained_us(at_us - self.since_us)
    }

    fn gained_us(&self, passed_us: i64) -> i64 {
        let gained = i128::from(passed_us) * i128::from(self.bend.drift_ppm) / i128::from(MILLION);
        gained as i64
    }

    /// The contents of the library's file: an offset in seconds, and a rate.
    pub fn line(&self) -> String {
        let gained_us = self.gained_us(self.since_us - self.start_us);
        let offset_us = self.bend.wall_offset_ms * 1_000 + self.lead_us - gained_us;
        let sign = if offset_us < 0 { '-' } else { '+' };
        let parts = |us: u64| (us / MILLION.unsigned_abs(), us % MILLION.unsigned_abs());
        let (s, us) = parts(offset_us.unsigned_abs());
        // A clock that stands still would never have its file read again.
        let rate = (MILLION + i64::from(self.bend.drift_ppm)).max(1);
        let (whole, millionths) = parts(rate.unsigned_abs());
        format!("{sign}{s}.{us:06} x{whole}.{millionths:06}\n")
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const START_US: i64 = 1_000 * MILLION;

    /// Returns the lead that the library gives a clock by this line, microseconds.
    fn lead_us(line: &str, at_us: i64) -> i64 {
        let (offset, rate) = line.trim().split_once(" x").expect("an offset and a rate");
        let (offset, rate) = (offset.parse::<f64>(), rate.parse::<f64>());
        let (offset, rate) = (offset.expect("seconds"), rate.expect("a number"));
        let shown = offset * 1e6 + (at_us - START_US) as f64 * rate;
        (shown - (at_us - START_US) as f64).round() as i64
    }

    #[test]
    fn a_new_rate_holds_from_its_moment_on_and_makes_no_jump() {
        let mut course = Course::right(START_US);
        assert_eq!(course.line(), "+0.000000 x1.000000\n");
        let mut at_us = START_US + 5_000 * MILLION;
        for drift_ppm in [200_000, -150_000, 7, -900_000] {
            let before_us = lead_us(&course.line(), at_us);
            course = course.bent(Bend { drift_ppm, wall_offset_ms: 0 }, at_us);
            assert!((lead_us(&course.line(), at_us) - before_us).abs() <= 2, "{drift_ppm}");
            at_us += 3 * MILLION;
            let expected_us = before_us + 3 * i64::from(drift_ppm);
            assert!((lead_us(&course.line(), at_us) - expected_us).abs() <= 2, "{drift_ppm}");
            assert!((course.lead_us(at_us) - expected_us).abs() <= 2, "{drift_ppm}");
        }
        let right = course.bent(Bend::default(), at_us);
        assert_eq!((right.line().as_str(), right.lead_us(at_us)), ("+0.000000 x1.000000\n", 0));
    }

    #[test]
    fn an_offset_moves_the_clock_by_itself_and_leaves_its_lead() {
        let bend = |drift_ppm, wall_offset_ms| Bend { drift_ppm, wall_offset_ms };
        let lines = [0, 64, -1_500, 4_200_000].map(|it| {
            let course = Course::right(START_US).bent(bend(0, it), START_US + 9 * MILLION);
            course.line()
        });
        let offsets = ["+0.000000", "+0.064000", "-1.500000", "+4200.000000"];
        assert_eq!(lines, offsets.map(|it| format!("{it} x1.000000\n")));
        let at_us = START_US + 70 * MILLION;
        let drifts = Course::right(START_US).bent(bend(100_000, 0), at_us);
        let jumped = drifts.bent(bend(100_000, -5_000), at_us + 2 * MILLION);
        assert_eq!(lead_us(&jumped.line(), at_us + 2 * MILLION), -4_800_000);
    }
}
