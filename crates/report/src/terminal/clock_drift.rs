//! The summary's row for clock drift beyond what leases tolerate.

use crate::terminal::frame::EndingRow;
use judge::Verdict;

pub(crate) fn row(judged: &Verdict) -> Option<EndingRow> {
    let it = judged.nemesis.excessive_drift?;
    let [drift, tolerated] = [it.drift_ppm, it.tolerated_ppm].map(|ppm| ppm as f64 / 1e4);
    let text = format!(
        "a drift of {drift:.2} % exceeded TiKV's assumption: these leases tolerate \
         {tolerated:.2} %, so a stale read is not evidence of a bug"
    );
    Some(EndingRow::prose("clocks", text))
}
