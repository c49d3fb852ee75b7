//! [`Rotation`]: the number of nightly runs that it takes to run every probe, for `--dry-run`.
//!
//! It follows the agenda of one run after another on a new build, as if no bug were open and every
//! test passed.

use super::forecast::Forecast;
use crate::{
    CampaignError,
    agenda::{Agenda, Costs, Cut, Limit, Tests},
    ledger::Role,
    nightly::{
        records::{
            header::NightHeader,
            nights::{earlier::Earlier, past::PastNight},
        },
        settings::matrix::Matrix,
    },
};
use std::{collections::BTreeSet, fmt};
use text::words::counted;

/// The nightly runs after which no further probe would run.
#[derive(Debug)]
pub struct Rotation {
    nights: usize,
    probes: usize,
    /// The number of probes that are too long for the limit.
    never_run: usize,
}

impl Rotation {
    /// Returns `None` if the matrix has no probes. Reorders the matrix.
    pub fn of(
        matrix: &mut Matrix,
        header: &NightHeader,
        jobs: usize,
        costs: &Costs,
    ) -> Result<Option<Self>, CampaignError> {
        let probes = matrix.tests().filter(|test| matches!(test.step.role, Role::Probe { .. }));
        let probes: BTreeSet<String> = probes.map(|test| test.cell.label).collect();
        let limit = Limit { ms: header.settings.budget.ms, shard: header.shard, cut: Cut::None };
        let mut had = BTreeSet::new();
        let mut past = Vec::new();
        while had.len() < probes.len() {
            let earlier = Earlier::of(&past);
            matrix.longest_waiting_first(|label| earlier.last_run(label));
            let mut tests = Tests { had: had.clone(), ..Tests::default() };
            matrix.add_to(&mut tests);
            let rounds = matrix.rounds.clone();
            let mut agenda = Agenda::new(limit, tests, rounds, costs.clone(), Vec::new());
            agenda.set_jobs(jobs);
            let rows = Forecast::of(&mut agenda, header, Vec::new())?.rows;
            let had_before = had.len();
            had.extend(rows.iter().filter_map(|row| probes.get(&row.label)).cloned());
            if had.len() == had_before {
                break;
            }
            past.push(PastNight { rows, ..PastNight::default() });
        }
        let never_run = probes.len() - had.len();
        Ok((!probes.is_empty()).then_some(Self {
            nights: past.len(),
            probes: probes.len(),
            never_run,
        }))
    }
}

impl fmt::Display for Rotation {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let nights = match self.nights {
            1 => "one nightly run".to_owned(),
            nights => format!("about {nights} nightly runs"),
        };
        let probes = counted(self.probes, "probe");
        match self.probes - self.never_run {
            0 => write!(f, "none of the {probes} would fit in the time limit"),
            _ if self.never_run == 0 => write!(f, "{nights} would cover all {probes}"),
            covered => write!(
                f,
                "{nights} would cover {covered} of {probes}; the others need a longer limit"
            ),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::nightly::settings::{NightSettings, Span, fixtures::on_binaries, swept};

    fn rotation(minutes: u64, jobs: usize) -> Rotation {
        let settings = NightSettings {
            budget: Span { ms: minutes * 60_000 },
            targets: vec!["binaries".into()],
            sweep: Some(true),
            ..NightSettings::default()
        };
        let mut matrix =
            swept::with_first_groups(1, &settings, 1, &on_binaries(&settings)).expect("a sweep");
        let header = NightHeader::now(1, settings);
        Rotation::of(&mut matrix, &header, jobs, &Costs::default())
            .expect("a forecast")
            .expect("probes")
    }

    #[test]
    fn more_jobs_cover_the_probes_in_fewer_nights() {
        let one_job = rotation(20, 1);
        let two_jobs = rotation(20, 2);
        assert_eq!((one_job.never_run, two_jobs.never_run), (0, 0));
        assert!((1..one_job.nights).contains(&two_jobs.nights), "{one_job}; {two_jobs}");
        assert!(one_job.to_string().contains("nightly runs would cover all"), "{one_job}");
    }

    #[test]
    fn the_default_hour_covers_every_probe() {
        let hour = rotation(60, 1);
        assert!(hour.to_string().starts_with("one nightly run would cover all"), "{hour}");
    }

    #[test]
    fn probes_that_a_short_limit_never_reaches_are_not_counted_as_covered() {
        let short = rotation(5, 1);
        assert!((1..short.probes).contains(&short.never_run), "{short}");
        assert!(short.to_string().ends_with("the others need a longer limit"), "{short}");
    }
}
