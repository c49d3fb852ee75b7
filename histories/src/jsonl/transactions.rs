//! The `value` of a `txn`, read and written; [`crate::jsonl`] has the table.
//!
//! In: a transaction and its answer, or the raw JSON of them. Out: the other one. An answer repeats
//! the steps, and is refused if they are others than those asked for.

use std::fmt;

use serde::de::value::{MapAccessDeserializer, SeqAccessDeserializer};
use serde::{
    Deserialize, Deserializer, Serialize,
    de::{self, MapAccess, SeqAccess, Visitor},
};

use crate::error::MalformedReason;
use crate::text::Text;
use crate::transaction::{Committed, Isolation, Mode, Scan, Seen, Step, Transaction};

#[derive(Serialize, Deserialize)]
pub(super) struct TransactionValue {
    #[serde(default)]
    mode: Mode,
    #[serde(default)]
    isolation: Isolation,
    /// Name, key, and what is written or was seen.
    steps: Vec<(String, Text, Option<Content>)>,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    start_ts: Option<u64>,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    commit_ts: Option<u64>,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    for_update_ts: Option<u64>,
}

#[derive(Serialize)]
#[serde(untagged)]
enum Content {
    Value(Text),
    List(Vec<Text>),
    Scan(ScanContent),
}

/// A scan without its lower bound, which is the step's key.
#[derive(Serialize)]
struct ScanContent {
    end: Text,
    limit: u32,
    reverse: bool,
    #[serde(skip_serializing_if = "Option::is_none")]
    pairs: Option<Vec<(Text, Text)>>,
}

/// An object in a step: a value in hex, or a scan.
#[derive(Default, Deserialize)]
#[serde(default)]
struct ContentObject {
    hex: Option<String>,
    end: Option<Text>,
    limit: u32,
    reverse: bool,
    pairs: Option<Vec<(Text, Text)>>,
}

/// A derived reader would copy each content, and build an error for each variant that it tries.
impl<'de> Deserialize<'de> for Content {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        deserializer.deserialize_any(ContentVisitor)
    }
}

struct ContentVisitor;

impl<'de> Visitor<'de> for ContentVisitor {
    type Value = Content;

    fn expecting(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("a string, {\"hex\":\"…\"}, a list of them, or a scan")
    }

    fn visit_str<E: de::Error>(self, text: &str) -> Result<Content, E> {
        Ok(Content::Value(Text(text.into())))
    }

    fn visit_seq<A: SeqAccess<'de>>(self, list: A) -> Result<Content, A::Error> {
        Deserialize::deserialize(SeqAccessDeserializer::new(list)).map(Content::List)
    }

    fn visit_map<A: MapAccess<'de>>(self, object: A) -> Result<Content, A::Error> {
        let ContentObject { hex, end, limit, reverse, pairs } =
            Deserialize::deserialize(MapAccessDeserializer::new(object))?;
        match (end, hex) {
            (Some(end), _) => Ok(Content::Scan(ScanContent { end, limit, reverse, pairs })),
            (None, Some(digits)) => Text::from_hex(&digits).map(Content::Value),
            (None, None) => Err(de::Error::missing_field("end")),
        }
    }
}

impl TransactionValue {
    pub(super) fn of(transaction: &Transaction, committed: Option<&Committed>) -> Self {
        let Transaction { mode, isolation, .. } = *transaction;
        let steps = transaction.steps_seen(committed).map(|(step, seen)| {
            let text = |bytes: &Vec<u8>| Text(bytes.clone());
            let content = match (step, seen) {
                (Step::Scan(scan), _) => {
                    let pairs = match seen {
                        Some(Seen::Pairs(pairs)) => {
                            Some(pairs.iter().map(|(key, it)| (text(key), text(it))).collect())
                        }
                        _ => None,
                    };
                    let Scan { limit, reverse, .. } = **scan;
                    Some(Content::Scan(ScanContent { end: text(&scan.end), limit, reverse, pairs }))
                }
                (_, Some(Seen::Value(value))) => value.as_ref().map(text).map(Content::Value),
                (_, Some(Seen::List(list))) => Some(Content::List(list.iter().map(text).collect())),
                (_, Some(Seen::Pairs(_)) | None) => step.value().map(text).map(Content::Value),
            };
            (step.name().to_owned(), text(step.key()), content)
        });
        let ts = |of: fn(&Committed) -> Option<u64>| committed.and_then(of);
        let (start_ts, commit_ts) = (ts(|it| it.start_ts), ts(|it| it.commit_ts));
        let for_update_ts = ts(|it| it.for_update_ts);
        Self { mode, isolation, steps: steps.collect(), start_ts, commit_ts, for_update_ts }
    }

    /// Returns true if a scan has no result, as in an invocation.
    pub(super) fn lacks_pairs(&self) -> bool {
        self.steps
            .iter()
            .any(|step| matches!(&step.2, Some(Content::Scan(it)) if it.pairs.is_none()))
    }

    /// The transaction as it was asked for, and its answer.
    pub(super) fn read(self) -> Result<(Transaction, Committed), MalformedReason> {
        let Self { mode, isolation, steps, start_ts, commit_ts, for_update_ts } = self;
        let mut seen = Vec::new();
        let step = |(name, Text(key), content): (String, Text, Option<Content>)| {
            let (step, saw) = step(&name, key, content).ok_or_else(|| {
                MalformedReason::Shape(format!(
                    "a step of a txn is [\"r\" or \"r-locked\", key, what it saw], [\"w\", \"w-unlocked\", \
                     \"insert\" or \"append\", key, value], [\"delete\", \"lock\" or \"assert-absent\", key, \
                     null] or [\"scan\", start, {{\"end\":key, …}}], and this \"{name}\" is none of them"
                ))
            })?;
            seen.extend(saw);
            Ok(step)
        };
        let steps: Vec<Step> = steps.into_iter().map(step).collect::<Result<_, _>>()?;
        if mode == Mode::Latest && !matches!(steps[..], [Step::Read(_)]) {
            let reason = "a txn in the mode \"latest\" has exactly one step, an \"r\"";
            return Err(MalformedReason::Shape(reason.to_owned()));
        }
        let committed = Committed { start_ts, commit_ts, for_update_ts, seen };
        Ok((Transaction { mode, isolation, steps }, committed))
    }
}

/// A step, and its result if it reads; `None` if the name and the content do not fit.
fn step(name: &str, key: Vec<u8>, content: Option<Content>) -> Option<(Step, Option<Seen>)> {
    let seen = |content| match content {
        None => Some(Seen::Value(None)),
        Some(Content::Value(value)) => Some(Seen::Value(Some(value.0))),
        Some(Content::List(list)) => Some(Seen::List(list.into_iter().map(|it| it.0).collect())),
        Some(Content::Scan(_)) => None,
    };
    Some(match (name, content) {
        ("r", content) => (Step::Read(key), Some(seen(content)?)),
        ("r-locked", content) => (Step::ReadLocked(key), Some(seen(content)?)),
        ("scan", Some(Content::Scan(ScanContent { end, limit, reverse, pairs }))) => {
            let pairs = pairs.into_iter().flatten().map(|(key, value)| (key.0, value.0));
            let scan = Scan { start: key, end: end.0, limit, reverse };
            (Step::Scan(Box::new(scan)), Some(Seen::Pairs(pairs.collect())))
        }
        ("w", Some(Content::Value(value))) => (Step::Write(key, value.0), None),
        ("w-unlocked", Some(Content::Value(value))) => (Step::WriteUnlocked(key, value.0), None),
        ("insert", Some(Content::Value(value))) => (Step::Insert(key, value.0), None),
        ("append", Some(Content::Value(value))) => (Step::Append(key, value.0), None),
        ("delete", None) => (Step::Delete(key), None),
        ("lock", None) => (Step::Lock(key), None),
        ("assert-absent", None) => (Step::AssertAbsent(key), None),
        _ => return None,
    })
}
