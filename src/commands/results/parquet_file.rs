//! A history as one Parquet file, for DuckDB, Polars, Spark and the like.
//!
//! In: events. Out: a row for each, in groups that are written as they fill, so that memory does
//! not grow with the history. The columns are the fields of `history.jsonl`
//! ([`histories::jsonl`]):
//!
//! | column | type | holds |
//! |---|---|---|
//! | `index`, `time` | int64 | as in the history |
//! | `client` | int64, null for the nemesis | `process` |
//! | `type`, `f` | string | as in the history |
//! | `key` | string, null for operations on several keys | the key; bytes that are not UTF-8 as JSON |
//! | `value` | string, null if absent | the value as JSON |

use crate::failure::Failure;
use histories::{ReadError, Source, jsonl::event_line};
use parquet::{
    basic::{Compression, ZstdLevel},
    column::writer::ColumnWriter,
    data_type::ByteArray,
    errors::ParquetError,
    file::{
        properties::WriterProperties,
        writer::{SerializedFileWriter, SerializedRowGroupWriter},
    },
    schema::parser::parse_message_type,
};
use run_directory::{output::PARQUET_MARK, plain_file::Fresh};
use serde::Deserialize;
use serde_json::value::RawValue;
use std::{path::Path, sync::Arc};

const SCHEMA: &str = "message event {
    required int64 index;
    required int64 time;
    optional int64 client;
    required binary type (UTF8);
    required binary f (UTF8);
    optional binary key (UTF8);
    optional binary value (UTF8);
}";
/// The number of rows that are held before they are written.
const GROUP_ROWS: usize = 1 << 18;

/// An event's line, as far as it becomes columns.
#[derive(Deserialize)]
struct Line<'a> {
    index: i64,
    time: i64,
    process: serde_json::Value,
    r#type: &'a str,
    f: &'a str,
    #[serde(borrow)]
    key: Option<&'a RawValue>,
    #[serde(borrow)]
    value: Option<&'a RawValue>,
}

/// A column of strings, in which a value may be missing.
#[derive(Debug, Default)]
struct Strings {
    values: Vec<ByteArray>,
    /// 1 for a value, 0 for none.
    levels: Vec<i16>,
}

impl Strings {
    fn push(&mut self, value: Option<String>) {
        self.levels.push(value.is_some().into());
        self.values.extend(value.map(|it| ByteArray::from(it.into_bytes())));
    }
}

/// The rows of one group.
#[derive(Debug, Default)]
struct Rows {
    indices: Vec<i64>,
    times: Vec<i64>,
    clients: (Vec<i64>, Vec<i16>),
    /// `type`, `f`, `key` and `value`.
    strings: [Strings; 4],
}

/// The reason why a history does not become a file.
#[derive(Debug, thiserror::Error)]
enum Reason {
    #[error(transparent)]
    Read(#[from] ReadError),
    #[error(transparent)]
    Parquet(#[from] ParquetError),
    #[error(transparent)]
    Json(#[from] serde_json::Error),
    #[error(transparent)]
    Io(#[from] std::io::Error),
}

/// Writes all events of a history, and returns their number.
pub fn write(source: Source, history: &Path, file: &Path) -> Result<u64, Failure> {
    written(source, file).map_err(|reason| match reason {
        Reason::Read(error) => judge::unreadable(history, &error).into(),
        other => Failure::target_or_disk(format!("cannot write {}: {other}", file.display())),
    })
}

fn written(source: Source, file: &Path) -> Result<u64, Reason> {
    let schema = Arc::new(parse_message_type(SCHEMA)?);
    let compression = Compression::ZSTD(ZstdLevel::default());
    let writer_name = format!("{PARQUET_MARK} {}", env!("CARGO_PKG_VERSION"));
    let properties =
        WriterProperties::builder().set_compression(compression).set_created_by(writer_name);
    let properties = Arc::new(properties.build());
    let mut writer = SerializedFileWriter::new(Fresh::next_to(file)?, schema, properties)?;
    let (mut rows, mut count) = (Rows::default(), 0);
    source.visit(|event| {
        rows.push(&serde_json::from_slice(&event_line(&event.to_event())?)?);
        count += 1;
        if rows.indices.len() == GROUP_ROWS {
            std::mem::take(&mut rows).write(writer.next_row_group()?)?;
        }
        Ok::<(), Reason>(())
    })?;
    if !rows.indices.is_empty() {
        rows.write(writer.next_row_group()?)?;
    }
    writer.into_inner()?.keep(file)?;
    Ok(count)
}

impl Rows {
    fn push(&mut self, line: &Line<'_>) {
        self.indices.push(line.index);
        self.times.push(line.time);
        let client = line.process.as_i64();
        self.clients.1.push(client.is_some().into());
        self.clients.0.extend(client);
        let present = |json: Option<&RawValue>| {
            json.map(RawValue::get).filter(|it| *it != "null").map(str::to_owned)
        };
        let key = present(line.key).map(|key| serde_json::from_str(&key).unwrap_or(key));
        let columns = [Some(line.r#type.into()), Some(line.f.into()), key, present(line.value)];
        self.strings.iter_mut().zip(columns).for_each(|(column, value)| column.push(value));
    }

    fn write(self, mut group: SerializedRowGroupWriter<'_, Fresh>) -> Result<(), ParquetError> {
        let [kinds, names, keys, values] = self.strings;
        let (clients, levels) = self.clients;
        let mut numbers =
            [(self.indices, None), (self.times, None), (clients, Some(levels))].into_iter();
        let strings = [(kinds.values, None), (names.values, None)].into_iter();
        let mut strings = strings.chain([keys, values].map(|it| (it.values, Some(it.levels))));
        while let Some(mut column) = group.next_column()? {
            match column.untyped() {
                ColumnWriter::Int64ColumnWriter(writer) => {
                    let (values, levels) = numbers.next().unwrap_or_default();
                    writer.write_batch(&values, levels.as_deref(), None)?;
                }
                ColumnWriter::ByteArrayColumnWriter(writer) => {
                    let (values, levels) = strings.next().unwrap_or_default();
                    writer.write_batch(&values, levels.as_deref(), None)?;
                }
                _ => return Err(ParquetError::General("the schema has other columns".into())),
            }
            column.close()?;
        }
        group.close()?;
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use histories::ReadOptions;
    use parquet::{
        file::reader::{FileReader, SerializedFileReader},
        record::RowAccessor,
    };

    #[test]
    fn every_event_is_a_row_that_the_crates_own_reader_finds_again() {
        let folder = tempfile::tempdir().expect("a folder");
        let (history, file) = (folder.path().join("h.jsonl"), folder.path().join("h.parquet"));
        let text = concat!(
            r#"{"format":"jepsen-tikv history","version":2}"#,
            "\n",
            r#"{"index":0,"time":5,"process":3,"type":"invoke","f":"put","key":"a","value":"x"}"#,
            "\n",
            r#"{"index":1,"time":9,"process":3,"type":"ok","f":"put","key":"a","value":"x"}"#,
            "\n",
            r#"{"index":2,"time":9,"process":3,"type":"invoke","f":"batch-get","key":null,"value":["a","b"]}"#,
            "\n",
        );
        std::fs::write(&history, text).expect("written");
        let source = histories::source::open(&history, ReadOptions::default()).expect("a history");
        assert_eq!(write(source, &history, &file).expect("written"), 3);

        let reader = SerializedFileReader::new(std::fs::File::open(&file).expect("there"));
        let reader = reader.expect("Parquet");
        let rows: Vec<_> =
            reader.get_row_iter(None).expect("rows").map(|row| row.expect("a row")).collect();
        assert_eq!(rows.len(), 3);
        assert_eq!([0, 1].map(|at| rows[1].get_long(at).expect("a number")), [1, 9]);
        let texts: Vec<&str> =
            (3..7).map(|at| rows[1].get_string(at).expect("a string").as_str()).collect();
        assert_eq!(texts, ["ok", "put", "a", "\"x\""]);
        assert!(rows[2].get_string(5).is_err(), "an operation on several keys has none");
        assert_eq!(rows[2].get_string(6).expect("a string"), r#"["a","b"]"#);
    }
}
