//! Reads the values of the settings, which are written like the flags of `test`.

use crate::{CampaignError, Rejection, labels::label_part};
use plan::config::{hidden_line, line_until_private};

/// Splits a value as a shell does.
pub fn words(value: &str) -> Result<Vec<String>, CampaignError> {
    shlex::split(value).ok_or_else(|| {
        CampaignError::Settings(format!("unclosed quote in {:?}", hidden_line(value)))
    })
}

/// Returns the names of the flags in a value, with their dashes.
pub fn flag_names(value: &str) -> Vec<String> {
    let words = words(value).unwrap_or_default();
    let names = words.iter().filter_map(|word| word.split('=').next());
    names.filter(|name| name.starts_with("--")).map(str::to_owned).collect()
}

/// Returns a rejected value as a message may show it. Without quotes, a command's arguments look like
/// flags of ours, and would not be hidden.
pub fn rejected_text(value: &str, rejection: &Rejection) -> String {
    if rejection.has_unexpected_word { line_until_private(value) } else { hidden_line(value) }
}

/// Joins the values of `(flag, value)` pairs with dots, to name a test. The arguments of users'
/// commands are left out, because they may be secret.
pub fn label(values: &[(&str, &str)]) -> String {
    values.iter().map(|(_, value)| label_part(&hidden_line(value))).collect::<Vec<_>>().join(".")
}
