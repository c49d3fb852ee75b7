//! Reads chosen metrics from a server's `/metrics`, in Prometheus' text format.
//!
//! A real TiKV's page has some ten thousand lines, of which a hundred matter here. The others are
//! skipped by their first characters, and only the rest is parsed.

use jiff::Timestamp;
use prometheus_parse::{Labels, Scrape, Value};

/// One line of a page. A histogram has one for each bucket, one for its sum and one for its count.
#[derive(Debug)]
pub struct MetricSample {
    /// The metric's name, with a histogram's suffix.
    pub name: String,
    /// Its labels, by name.
    pub labels: Labels,
    /// Its value.
    pub value: f64,
}

impl MetricSample {
    /// Returns true if it belongs to this metric, and has all these labels and their values.
    pub fn is_of(&self, name: &str, labels: &[(&str, &str)]) -> bool {
        self.name == name
            && labels.iter().all(|(label, value)| self.labels.get(label) == Some(value))
    }
}

/// Returns the samples whose names begin with one of the prefixes, in the order of the page.
/// Malformed lines are skipped.
pub fn metric_samples(page: &str, prefixes: &[&str]) -> Vec<MetricSample> {
    let wanted = page.lines().filter(|line| prefixes.iter().any(|prefix| line.starts_with(prefix)));
    let lines = wanted.map(|line| Ok(line.to_owned()));
    let Ok(scrape) = Scrape::parse_at(lines, Timestamp::UNIX_EPOCH) else { return Vec::new() };
    let samples = scrape.samples.into_iter().filter_map(|sample| {
        // No `# TYPE` line was passed on, so the library groups nothing into histograms.
        let Value::Untyped(value) = sample.value else { return None };
        Some(MetricSample { name: sample.metric, labels: sample.labels, value })
    });
    samples.collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn labels_may_hold_any_text_and_a_timestamp_is_no_value() {
        let page = r#"# TYPE events_total counter
events_total{reason="a, \"b\" }",type="flush"} 3 1700000000000
events_total{type="flush"
events_total 1.5e3
other_total 7
"#;
        let samples = metric_samples(page, &["events"]);
        let values: Vec<_> = samples.iter().map(|sample| sample.value as u64).collect();
        assert_eq!(values, [3, 1500]);
        assert_eq!(samples[0].labels.get("reason"), Some(r#"a, "b" }"#));
        assert!(samples[0].is_of("events_total", &[("type", "flush")]));
        assert!(!samples[1].is_of("events_total", &[("type", "flush")]));
    }
}
