//! Finds the value of the settings that makes a combination impossible.

use super::matrix::{ReadPlan, test_arguments};

/// The axes in the order in which they depend on each other.
const ORDER: [&str; 5] = ["target", "workload", "profile", "client", "nemesis"];

/// Adds the values one by one, and returns the first with which the whole combination's error
/// appears. Each is a flag's name and its value.
pub fn culprit<'a>(
    values: &[(&'a str, &'a str)],
    read: ReadPlan<'_>,
) -> Option<(&'a str, &'a str)> {
    let error = |axes: &[&str]| {
        let mut chosen: Vec<_> = values.iter().copied().filter(|it| axes.contains(&it.0)).collect();
        chosen.extend((!axes.contains(&"nemesis")).then_some(("nemesis", "none")));
        test_arguments(&chosen).map_err(|it| it.to_string()).and_then(|it| read(&it)).err()
    };
    let whole = error(&ORDER)?;
    let last = (0..ORDER.len()).find(|last| error(&ORDER[..=*last]).as_ref() == Some(&whole))?;
    values.iter().copied().find(|it| it.0 == ORDER[last])
}
