//! The budget with which to judge a history again.
//!
//! In: the checker's verdict with unknown keys, and the budget that it had. Out: flags of `check`.

use checker::{Budget, HistoryVerdict, Undecided, Validity};
use plan::config::bounds;

/// The factor for steps, which cost time.
const MORE_STEPS: u64 = 10;
/// The factor for memory, of which a machine has little.
const MORE_BYTES: u64 = 4;

/// Returns the flags of `check` that raise what the keys that are unknown have spent, or `None` if
/// no larger budget decides them or none is allowed. They are beyond both the budget in use and the
/// default.
pub fn budget_flags(checked: &HistoryVerdict, used: &Budget) -> Option<String> {
    let keys = checked.keys.iter().filter(|key| key.validity == Validity::Unknown);
    let transactions = checked.transactions.as_ref().and_then(|it| it.limit);
    let spent: Vec<Undecided> = keys.filter_map(|key| key.undecided).chain(transactions).collect();
    let is_memory = spent.iter().any(|it| matches!(it, Undecided::Bytes(_)));
    // Verdicts of earlier versions do not say what was spent.
    if !is_memory && !spent.is_empty() && !spent.iter().any(|it| matches!(it, Undecided::Steps(_)))
    {
        return None;
    }
    let default = Budget::default();
    let raised = |name: &str, used: u64, default: u64, times: u64| {
        let most = bounds::most(name).unwrap_or(u64::MAX);
        let more = used.max(default).saturating_mul(times).min(most);
        (more > used).then(|| format!("--{name} {more}"))
    };
    let steps = raised("budget", used.configurations, default.configurations, MORE_STEPS);
    let bytes = raised("budget-bytes", used.bytes, default.bytes, MORE_BYTES).filter(|_| is_memory);
    let flags: Vec<String> = steps.into_iter().chain(bytes).collect();
    (!flags.is_empty()).then(|| flags.join(" "))
}
