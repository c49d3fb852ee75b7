//! The liveness checks in the summary: what was stuck, and the times next to their bounds.

use crate::terminal::{
    context::Extent,
    figures::{about, counted},
    frame::{EndingRow, labelled},
};
use findings::{Status, Topic};
use liveness::{Liveness, Spread, Violation};
use text::words::seconds;

/// The reason behind an unknown verdict, if a bound was exceeded.
pub(crate) fn headline(it: &Liveness) -> Option<String> {
    let first = it.violations.first()?;
    Some(match first.doubt {
        None => first.sentence.clone(),
        Some(_) => format!(
            "the {} bound was exceeded, but that may not be the cluster's fault",
            first.check.name()
        ),
    })
}

/// The first exceeded bound of a run that is unknown. It is no failure, so it has no explanation.
pub(crate) fn doubtful(it: &Liveness) -> Vec<EndingRow> {
    let Some(Violation { check, sentence, begin_ns, bound, reports, .. }) = it.violations.first()
    else {
        return Vec::new();
    };
    let mut rows = vec![if check.is_of_service() {
        EndingRow::prose("missed", sentence)
    } else {
        EndingRow::prose(
            "stuck?",
            format!("{}: from {} on, {sentence}", check.name(), about(*begin_ns)),
        )
    }];
    rows.push(EndingRow::prose("bound", bound.describe(*check)));
    rows.extend(labelled("reported", reports.clone()));
    rows
}

/// The results of the checks, and the service if the user has asked about it.
pub(crate) fn rows(it: &Liveness, judged: &judge::Verdict, extent: Extent) -> Vec<EndingRow> {
    // These times are the purpose of a run that loses a store or has bounds.
    let has_bounds = it.service_bounds.is_some();
    let repairs = it.passed.iter().any(|(check, _)| *check == liveness::Check::SelfRepair);
    let is_brief = extent == Extent::Brief && !has_bounds && !repairs;
    let mut rows = if is_brief { in_short(it, judged) } else { times(it, judged) };
    let skipped = it.skipped.iter().map(|it| format!("{}: {}", it.check.name(), it.cause));
    rows.extend(skipped.map(|text| EndingRow::prose("skipped", text)));
    if has_bounds || extent == Extent::Everything {
        rows.extend(crate::terminal::service::rows(it, judged));
    }
    rows
}

/// The worst times of a run that kept its bounds.
fn in_short(it: &Liveness, judged: &judge::Verdict) -> Vec<EndingRow> {
    let worst = |name, spread: Option<Spread>, bound: String| {
        Some(format!("{name} ≤ {} ({bound})", seconds(spread?.worst_ms)))
    };
    let failover = worst("failover", it.failover(), failover_bound(it, judged));
    let healed = [
        worst("recovery of all replicas", it.recovery(), recovery_bound(it)),
        (it.served_regions > 0).then(|| "healthy at the end".to_owned()),
    ];
    let healed = healed.into_iter().flatten().reduce(|all, next| format!("{all} · {next}"));
    labelled("liveness", failover.into_iter().chain(healed).collect()).collect()
}

/// The measured times.
fn times(it: &Liveness, judged: &judge::Verdict) -> Vec<EndingRow> {
    let is_real = !judged.setup.versions.is_empty();
    let row = |label, subject, spread: Spread, noun, bound: String| {
        let [median, worst] = [spread.median_ms, spread.worst_ms].map(seconds);
        let text = format!(
            "{subject}median {median}, worst {worst}, {bound} · {}",
            counted(spread.count, noun)
        );
        EndingRow::prose(label, text)
    };
    let mut rows =
        Vec::from_iter(is_real.then(|| EndingRow::prose("timers", it.timing.describe())));
    rows.extend(
        it.failover()
            .map(|spread| row("failover", "", spread, "election", failover_bound(it, judged))),
    );
    rows.extend(it.recovery().map(|spread| {
        row("recovery", "of all replicas: ", spread, "healed fault", recovery_bound(it))
    }));
    let passed = it.passed.iter().map(|(check, ms)| match (check, ms) {
        (liveness::Check::Busy, ..1_000) => "no busy store".to_owned(),
        (_, ..1_000) => check.name().to_owned(),
        _ => format!("{} in {}", check.name(), seconds(*ms)),
    });
    let passed = passed.collect::<Vec<_>>().join(", ");
    if it.served_regions > 0 && !passed.is_empty() {
        let text =
            format!("{} served; checks passed: {passed}", counted(it.served_regions, "region"));
        rows.push(EndingRow::prose("at end", text));
    }
    rows
}

/// The bound that applied to the slowest failover, and the reason if the run could not exceed it.
fn failover_bound(it: &Liveness, judged: &judge::Verdict) -> String {
    let untested = judged.requests.iter().find(|it| {
        (it.topic, it.result) == (Topic::Bound, Status::NotTested)
            && matches!(&*it.name, "failover" | "--failover-max")
    });
    let why = untested.map(crate::terminal::stored_text::why_untested);
    let why = why.map_or_default(|why| format!(" not tested: {why}"));
    let slowest = it.faults.iter().max_by_key(|it| it.failover_ms);
    match slowest.and_then(|fault| it.failover_bound_ms(fault)) {
        Some(ms) => format!("bound {}{why}", seconds(ms)),
        None => "no bound".into(),
    }
}

/// A recovery may take longer than its bound while it makes progress.
fn recovery_bound(it: &Liveness) -> String {
    let ms = it.recovery_bound.ms;
    let is_longer = it.recovery().is_some_and(|it| it.worst_ms > ms);
    format!("bound {}{}", seconds(ms), if is_longer { " without progress" } else { "" })
}
