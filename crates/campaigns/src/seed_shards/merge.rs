//! Merges the shards of `fuzz` or `simulate --runs` by joining their ledgers.

use super::SeedRecord;
use crate::{
    CampaignError,
    coverage::CoverageMap,
    ledger::{Builds, Ledger, Scope},
    merged_shards,
};
use histories::Shard;
use judge::RunVerdict;
use serde_json::Value;
use std::path::Path;

/// Merges shards: prints their summary, writes `seeds.json` in `out`, and adds their coverage to
/// that folder's. A shard that is missing or did not end makes the whole unknown at best.
pub fn merge(mut shards: Vec<SeedRecord>, out: &Path) -> Result<RunVerdict, CampaignError> {
    shards.sort_by_key(|record| record.shard);
    refuse_other_campaigns(&shards)?;
    leave_out_other_builds(&mut shards);
    let Some(first) = shards.first() else {
        return Err(CampaignError::NoShards);
    };
    for shard in first.shard.all() {
        let Some(record) = shards.iter().find(|record| record.shard == shard) else {
            text::result(format_args!("shard {shard} is missing"));
            continue;
        };
        let ending = if record.over { "" } else { " did not finish" };
        text::result(format_args!("shard {shard}{ending}: {}", record.describe()));
        for failed in &record.failed {
            let run = record.runs_dir.join(&failed.run);
            text::result(format_args!("    seed {}: {}", failed.seed, failed.what));
            text::result(format_args!("        {}", run.display()));
        }
    }
    let (ledger, scope) = joined(&shards);
    let tally = ledger.tally(&scope);
    tally.print_any_bugs();
    let rest = if scope.is_incomplete { "; the other seeds are unknown" } else { "" };
    text::result(format_args!("{}{rest}", tally.describe()));
    if !scope.is_incomplete {
        tally.print_objections(&ledger);
    }
    let mut whole = SeedRecord::begin(&Value::Null, Shard::default(), Path::new(""));
    (whole.campaign, whole.builds) = (first.campaign.clone(), first.builds.clone());
    for shard in &shards {
        whole.coverage.add(&shard.coverage);
    }
    whole.store(&ledger, &scope);
    if text::complain(whole.write(out, "seeds.json")).is_some() {
        text::result(format_args!("summary: {}", out.join("seeds.json").display()));
        let mut new = CoverageMap::default();
        for record in &shards {
            if merged_shards::note(out, &format!("{} {}", record.campaign, record.shard), None)?
                .is_empty()
            {
                new.add(&record.coverage);
            }
        }
        text::complain(new.save(out));
    }
    Ok(tally.verdict)
}

/// Returns the records of all shards. One shard suffices to test a goal.
pub(crate) fn joined(shards: &[SeedRecord]) -> (Ledger, Scope) {
    let open = shards.iter().map(|it| it.scope().required).reduce(|all, own| &all & &own);
    let is_incomplete = shards.iter().any(|it| !it.over || it.shard.of as usize > shards.len());
    let mut records: Vec<_> = shards.iter().flat_map(|it| it.ledger().records().to_vec()).collect();
    crate::ledger::migrate::complete_bugs(&mut records);
    let ledger = records.into_iter().collect();
    (ledger, Scope { required: open.unwrap_or_default(), is_incomplete, ..Scope::default() })
}

/// Such a shard then counts as missing.
fn leave_out_other_builds(shards: &mut Vec<SeedRecord>) {
    let builds: Vec<Builds> = shards.iter().map(|it| Builds::of(&it.builds)).collect();
    let mut changes = Builds::dissenters(&builds).into_iter();
    shards.retain(|it| {
        let Some(change) = changes.next().flatten() else { return true };
        text::result(format_args!(
            "shard {} ({}) does not count, because it had other builds than the rest: {change}",
            it.shard,
            it.describe()
        ));
        false
    });
}

/// Refuses shards that are not of one campaign, and a shard that is named twice.
fn refuse_other_campaigns(shards: &[SeedRecord]) -> Result<(), CampaignError> {
    for (a, b) in shards.iter().zip(shards.iter().skip(1)) {
        let why = if (&a.campaign, a.shard.of) != (&b.campaign, b.shard.of) {
            "come from different commands: all flags except I of --shard I/N must match"
        } else if a.shard == b.shard {
            "are the same shard: pass only one of them"
        } else {
            continue;
        };
        let [a, b] = [a, b].map(|it| format!("shard {} in {}", it.shard, it.runs_dir.display()));
        return Err(CampaignError::OtherCampaign(format!("{a} and {b} {why}")));
    }
    Ok(())
}
