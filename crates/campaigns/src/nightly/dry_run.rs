//! `nightly --dry-run`: prints the steps of a new nightly run, and changes no file.

use super::{
    load,
    records::{failing_plans::FailingPlans, header::NightHeader, nights::earlier::Earlier},
    request::Request,
    scheduling::{agenda::Sources, forecast::Forecast, preparation, rotation::Rotation},
    settings::matrix::Matrix,
};
use crate::{CampaignError, CommandEnd, ledger::SelfTested};
use std::collections::BTreeSet;

pub fn list(request: &Request<'_>, mut matrix: Matrix) -> Result<CommandEnd, CampaignError> {
    let options = request.options;
    if options.baseline.is_some() && matches!(request.baseline(), Ok(None)) {
        text::note("the baseline is not checked, because tiup may have to download it");
    }
    let header = NightHeader::of_options(options, request.seed);
    let stored = load::with_issues(&options.out, &options.settings.known_issues)?;
    let earlier = Earlier::of(&stored.past);
    preparation::arrange(&mut matrix, &header, &earlier);
    let self_tested = SelfTested::of_this_binary(options.settings.self_test_extent());
    let rows = Vec::from_iter(self_tested.and_then(|wanted| earlier.reusable(&wanted)));
    let sources = Sources {
        header: &request.with_commands(&header),
        rows: &rows,
        matrix: &matrix,
        targets: &request.targets,
        past: &stored.past,
        bugs: &stored.store.bugs,
        failing: &FailingPlans::of(&options.out),
        parsed: request.parsed,
        // Their runs stand for the first steps of triage.
        triaged_plans: &BTreeSet::new(),
    };
    let (mut agenda, _) = sources.agenda()?;
    let costs = sources.costs();
    preparation::set_jobs(&mut agenda, &matrix, options);

    let forecast = Forecast::of(&mut agenda, &header, rows)?;
    forecast.print(&matrix, &header.settings);
    if header.shard.is_whole() {
        if let Some(rotation) = Rotation::of(&mut matrix, &header, agenda.jobs(), &costs)? {
            text::result(rotation);
        }
        forecast.warn_of_untested(&header.settings);
    }
    Ok(CommandEnd::Judged(judge::RunVerdict::Valid))
}
