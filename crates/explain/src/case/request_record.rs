//! Finds requests in a run's `requests.jsonl`. Only the lines that may match are parsed.

use ::transactions::requests::{Header, Request, VERSION};
use histories::jsonl::Text;
use memchr::memmem::Finder;
use run_directory::{RunDirectory, plain_file};
use std::{fmt::Debug, io::BufReader};

/// The number of matching requests that are read. A file of ours has no more.
const FOUND_MAX: usize = 200_000;

/// The recorded requests of a run.
pub trait RequestRecord: Debug {
    /// The requests that name a key or a whole region. `None` if there is no record.
    fn of_key(&self, key: &Text) -> Option<(Header, Vec<Request>)>;

    /// The requests about a transaction.
    fn of_transaction(&self, start_ts: u64) -> Vec<Request>;
}

impl RequestRecord for RunDirectory {
    fn of_key(&self, key: &Text) -> Option<(Header, Vec<Request>)> {
        let texts = [serde_json::to_string(key).ok()?, r#""keys":[]"#.to_owned()];
        read(self, &texts, |request| request.keys.is_empty() || request.keys.contains(key))
    }

    fn of_transaction(&self, start_ts: u64) -> Vec<Request> {
        let found = read(self, &[start_ts.to_string()], |request| request.start_ts == start_ts);
        found.map_or_default(|(_, requests)| requests)
    }
}

/// Reads the wanted requests, whose lines have one of these texts. Malformed lines are skipped.
fn read(
    run: &RunDirectory,
    texts: &[String],
    is_wanted: impl Fn(&Request) -> bool,
) -> Option<(Header, Vec<Request>)> {
    let file = plain_file::open(&run.requests()).ok()?;
    let finders: Vec<Finder<'_>> = texts.iter().map(Finder::new).collect();
    let mut header = None;
    let mut is_first = true;
    let mut found = Vec::new();
    plain_file::each_line(BufReader::new(file), |line| {
        if std::mem::take(&mut is_first) {
            header = serde_json::from_slice::<Header>(line).ok();
        } else if found.len() < FOUND_MAX && finders.iter().any(|text| text.find(line).is_some()) {
            found.extend(serde_json::from_slice(line).ok().filter(&is_wanted));
        }
    });
    Some((header.filter(|header| header.version == VERSION)?, found))
}
