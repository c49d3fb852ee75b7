//! Coprocessor requests as TiDB sends them: region by region, page by page, through its cache.

mod dag;

use crate::read_paths::{
    Error, Query, ReadOption, Route, Servers, Table, pairs,
    servers::{decoded, served},
    table::{Row, constant_column},
    wire::{Checksum, ChecksumRequest, CopRequest, CopResponse, Dag, Range, Selected},
};
use prost::Message;
use std::collections::BTreeMap;

const DAG: i64 = 103;
const CHECKSUM: i64 = 105;
/// The size of TiKV's first batch, and so of its smallest page.
const PAGE_ROWS: u64 = 32;
/// More than the largest table needs.
const PAGES_MAX: usize = 500;

/// TiDB's cache. Its key is a request without context and timestamp.
#[derive(Debug, Default)]
pub(crate) struct Coprocessor {
    cache: BTreeMap<Vec<u8>, Cached>,
    hit: Option<u64>,
}

#[derive(Debug)]
struct Cached {
    region: u64,
    ts: u64,
    response: CopResponse,
}

impl Coprocessor {
    /// The timestamp of the last cached response that was used since the last call.
    pub(crate) fn take_hit(&mut self) -> Option<u64> {
        self.hit.take()
    }

    /// Returns the rows in ascending order, if they came in the requested one.
    pub(crate) fn scan(
        &mut self,
        servers: &mut dyn Servers,
        table: &Table,
        query: &Query,
    ) -> Result<Vec<Row>, Error> {
        let dag = dag::scan(table, query);
        let mut rows = self.select(servers, &dag, &ranges(table, query), query)?.0;
        if query.has(ReadOption::Reverse) {
            rows.reverse();
        }
        Ok(rows)
    }

    /// Returns the rows that the index points to. The store looks up those that it can.
    pub(crate) fn look_up(
        &mut self,
        servers: &mut dyn Servers,
        table: &Table,
        query: &Query,
    ) -> Result<Vec<Row>, Error> {
        let (index, records) = (table.half(true), table.half(false));
        let (mut rows, mut left) =
            self.select(servers, &dag::lookup(table), &ranges(&index, query), query)?;
        left.sort();
        let points: Vec<Range> =
            left.iter().map(|it| records.between(it.0, it.0.saturating_add(1))).collect();
        rows.extend(self.select(servers, &dag::scan(&records, query), &points, query)?.0);
        rows.sort();
        // The row of a named entry is constant, and shows only that the entry exists.
        for (handle, column) in rows.iter_mut().filter(|_| table.layout.is_index) {
            column.take_if(|it| *it == constant_column(*handle));
        }
        Ok(rows)
    }

    /// Returns the output's rows, and the index entries that were left to the client.
    fn select(
        &mut self,
        servers: &mut dyn Servers,
        dag: &Dag,
        ranges: &[Range],
        query: &Query,
    ) -> Result<(Vec<Row>, Vec<Row>), Error> {
        let (mut rows, mut left) = (Vec::new(), Vec::new());
        let Some((first, last)) = ranges.first().zip(ranges.last()) else {
            return Ok((rows, left));
        };
        let mut regions =
            servers.regions(&Range { start: first.start.clone(), end: last.end.clone() })?;
        if query.has(ReadOption::Reverse) {
            regions.reverse();
        }
        let paging_size = if query.has(ReadOption::Paged) { PAGE_ROWS } else { 0 };
        'regions: for (route, mut unread) in regions {
            for _ in 0..PAGES_MAX {
                let (data, ranges) = (dag.encode_to_vec(), within(ranges, &unread));
                if ranges.is_empty() {
                    continue 'regions;
                }
                let request =
                    CopRequest { tp: DAG, data, ranges, paging_size, ..Default::default() };
                let response = self.send_cached(servers, &route, request, query)?;
                let selected: Selected = decoded(&response.data)?;
                if let Some(error) = selected.error {
                    return Err(Error::of_message(error.message));
                }
                rows.extend(dag::rows(&selected.chunks, dag.output_offsets.len() > 1)?);
                for output in &selected.intermediate_outputs {
                    left.extend(dag::rows(&output.chunks, false)?);
                }
                match response.range.filter(|_| paging_size != 0) {
                    Some(page) if query.has(ReadOption::Reverse) => unread.end = page.start,
                    Some(page) => unread.start = page.end,
                    None => continue 'regions,
                }
            }
            return Err(Error::Wrong("the pages of a scan do not end".into()));
        }
        Ok((rows, left))
    }

    fn send_cached(
        &mut self,
        servers: &mut dyn Servers,
        route: &Route,
        mut request: CopRequest,
        query: &Query,
    ) -> Result<CopResponse, Error> {
        request.is_cache_enabled = query.has(ReadOption::Cached);
        let (key, region, ts) = (request.encode_to_vec(), route.region.id, query.ts);
        let cached = self.cache.get(&key).filter(|it| it.region == region && it.ts <= ts);
        request.cache_if_match_version = cached.map_or(0, |it| it.response.cache_last_version);
        let response = send(servers, route, request, query)?;
        if response.is_cache_hit {
            let cached = cached.ok_or(Error::Wrong("a cache hit that was not offered".into()))?;
            self.hit = Some(cached.ts);
            return Ok(cached.response.clone());
        }
        if query.has(ReadOption::Cached)
            && response.can_be_cached
            && response.cache_last_version > 0
        {
            self.cache.insert(key, Cached { region, ts, response: response.clone() });
        }
        Ok(response)
    }
}

/// Returns the rows of an ordinary scan, if the coprocessor's checksum is theirs.
pub(crate) fn checksum(
    servers: &mut dyn Servers,
    table: &Table,
    query: &Query,
) -> Result<Vec<Row>, Error> {
    let mut sum = Checksum::default();
    for (route, range) in servers.regions(&table.range())? {
        let data = ChecksumRequest { scan_on: table.layout.is_index.into() }.encode_to_vec();
        let request = CopRequest { tp: CHECKSUM, data, ranges: vec![range], ..Default::default() };
        sum.add(decoded(&send(servers, &route, request, query)?.data)?);
    }
    let pairs = pairs::scan(servers, table, query)?;
    sum.check(&pairs)?;
    table.rows(&pairs)
}

fn send(
    servers: &mut dyn Servers,
    route: &Route,
    request: CopRequest,
    query: &Query,
) -> Result<CopResponse, Error> {
    let request = CopRequest { context: Some(query.context(route)), start_ts: query.ts, ..request };
    let mut response: CopResponse =
        servers.ask(query.peer(route), "/tikvpb.Tikv/Coprocessor", &request)?;
    served(response.region_error.take())?;
    match (response.locked.take(), std::mem::take(&mut response.other_error)) {
        (Some(lock), _) => Err(Error::Locked(Box::new(lock))),
        (_, error) if error.is_empty() => Ok(response),
        // TiDB looks for the same words.
        (_, error) if query.has(ReadOption::CheckTs) && error.contains("write conflict") => {
            Err(Error::Conflict)
        }
        (_, error) => Err(Error::of_message(error)),
    }
}

fn ranges(table: &Table, query: &Query) -> Vec<Range> {
    if query.has(ReadOption::Points) { table.points() } else { vec![table.range()] }
}

fn within(ranges: &[Range], bounds: &Range) -> Vec<Range> {
    let cut = |it: &Range| Range {
        start: (&it.start).max(&bounds.start).clone(),
        end: (&it.end).min(&bounds.end).clone(),
    };
    ranges.iter().map(cut).filter(|it| it.start < it.end).collect()
}
