//! The means of this machine that some faults need, such as FUSE and control groups.
//!
//! In: what `targets` finds when it tries them. Out: a finding for each, with the faults that need
//! it and, where it is missing, the way to get it.

use crate::commands::preflight::check_list::CheckResult::{self, Good, Limits};
use targets::faults::prerequisites::{self, Prerequisite};

/// Examines everything that some fault needs.
pub fn look() -> Vec<(&'static str, CheckResult)> {
    prerequisites::all().into_iter().map(|it| (it.name, finding(it))).collect()
}

fn finding(Prerequisite { needed_by, missing, .. }: Prerequisite) -> CheckResult {
    match missing {
        None => Good(format!("available, for {needed_by}")),
        Some(why) => Limits(format!("no {needed_by}: {why}")),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_missing_one_says_which_faults_it_takes_away_and_what_to_do() {
        let of = |missing| Prerequisite { name: "FUSE", needed_by: "slow-disk".into(), missing };
        let there = finding(of(None));
        assert_eq!(there, Good("available, for slow-disk".into()));
        let missing = finding(of(Some("/dev/fuse is missing; load it".into())));
        // A run without such faults needs none of it.
        assert_eq!(missing, Limits("no slow-disk: /dev/fuse is missing; load it".into()));
    }
}
