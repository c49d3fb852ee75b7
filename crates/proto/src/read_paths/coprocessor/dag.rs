//! The executors of a request, and the rows of its response: a handle, and then the column.

use crate::read_paths::{
    Error, Query, ReadOption, Table,
    table::{COLUMN_ID, INDEX_ID, Row, of_comparable},
    wire::{Channel, Chunk, Column, Dag, Executor, IndexScan, Lookup, TableScan},
};
use prost::encoding::decode_varint;

/// A `BIGINT` primary key, and a `VARCHAR` in `utf8mb4_general_ci`.
const HANDLE: Column = Column { id: 1, tp: 8, collation: -63, pk_handle: true };
const TEXT: Column = Column { id: COLUMN_ID as i64, tp: 15, collation: -45, pk_handle: false };

const INDEX_SCAN: i32 = 1;
const INDEX_LOOKUP: i32 = 20;

/// The first bytes of datums.
const COMPACT_BYTES: u8 = 2;
const INT: u8 = 3;
const VARINT: u8 = 8;

pub(super) fn scan(table: &Table, query: &Query) -> Dag {
    let desc = query.has(ReadOption::Reverse);
    let (executor, output_offsets) = match (table.layout.is_index, query.has(ReadOption::KeysOnly))
    {
        (true, true) => (index_scan(table, desc), vec![1]),
        (true, false) => (index_scan(table, desc), vec![1, 0]),
        (false, true) => (table_scan(table, vec![HANDLE], desc), vec![0]),
        (false, false) => (table_scan(table, vec![HANDLE, TEXT], desc), vec![0, 1]),
    };
    Dag { executors: vec![executor], output_offsets, channels: Vec::new() }
}

pub(super) fn lookup(table: &Table) -> Dag {
    let lookup = Some(Lookup { handle_offsets: vec![1] });
    Dag {
        executors: vec![
            Executor { parent_idx: 2, ..index_scan(table, false) },
            table_scan(table, vec![HANDLE, TEXT], false),
            Executor { tp: INDEX_LOOKUP, lookup, ..Executor::default() },
        ],
        output_offsets: vec![0, 1],
        channels: vec![Channel { executor_idx: 2, output_offsets: vec![1] }],
    }
}

fn table_scan(table: &Table, columns: Vec<Column>, desc: bool) -> Executor {
    Executor {
        table_scan: Some(TableScan { table_id: table.id, columns, desc }),
        ..Executor::default()
    }
}

fn index_scan(table: &Table, desc: bool) -> Executor {
    let scan =
        IndexScan { table_id: table.id, index_id: INDEX_ID, columns: vec![TEXT, HANDLE], desc };
    Executor { tp: INDEX_SCAN, index_scan: Some(scan), ..Executor::default() }
}

pub(super) fn rows(chunks: &[Chunk], has_column: bool) -> Result<Vec<Row>, Error> {
    let malformed = || Error::Wrong("a row is malformed".into());
    let mut rows = Vec::new();
    for mut data in chunks.iter().map(|chunk| &chunk.rows_data[..]) {
        while !data.is_empty() {
            let handle = integer(&mut data).ok_or_else(malformed)?;
            let column = has_column.then(|| text(&mut data).ok_or_else(malformed)).transpose()?;
            rows.push((handle, column));
        }
    }
    Ok(rows)
}

fn integer(data: &mut &[u8]) -> Option<i64> {
    match *data.split_off_first()? {
        INT => data.split_off(..8)?.try_into().ok().map(of_comparable),
        VARINT => zigzag(data),
        _ => None,
    }
}

fn text(data: &mut &[u8]) -> Option<Vec<u8>> {
    data.split_off_first().filter(|flag| **flag == COMPACT_BYTES)?;
    let length = usize::try_from(zigzag(data)?).ok()?;
    data.split_off(..length).map(<[u8]>::to_vec)
}

fn zigzag(data: &mut &[u8]) -> Option<i64> {
    decode_varint(data).ok().map(|it| (it >> 1) as i64 ^ -((it & 1) as i64))
}
