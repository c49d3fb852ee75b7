//! Ordinary transactional writes and scans, which fill tables and read their copies.

use crate::kvrpcpb::{
    CommitRequest, CommitResponse, Mutation, PrewriteRequest, PrewriteResponse, ScanRequest,
    ScanResponse,
};
use crate::read_paths::{
    Error, Query, Servers, Table,
    servers::served,
    table::{Pair, Row},
    wire::Range,
};

/// More than a table has.
const SCAN_LIMIT: u32 = 10_000;
const LOCK_TTL_MS: u64 = 3_000;

/// Commits pairs that no other transaction writes, with one transaction for each region.
pub(crate) fn write(servers: &mut dyn Servers, mut pairs: Vec<Pair>) -> Result<(), Error> {
    pairs.sort();
    let Some((first, last)) = pairs.first().zip(pairs.last()) else { return Ok(()) };
    let all = Range { start: first.0.clone(), end: [&last.0[..], &[0]].concat() };
    servers.retry(|servers| {
        for (route, Range { start, end }) in servers.regions(&all)? {
            let own = pairs.iter().filter(|it| (&start..&end).contains(&&it.0)).cloned();
            let mutations: Vec<_> =
                own.map(|(key, value)| Mutation { key, value, ..Default::default() }).collect();
            let Some(primary) = mutations.first() else { continue };
            let start_version = servers.timestamp()?;
            let request = PrewriteRequest {
                context: Some(route.context()),
                primary_lock: primary.key.clone(),
                mutations,
                start_version,
                min_commit_ts: start_version + 1,
                lock_ttl: LOCK_TTL_MS,
                try_one_pc: true,
                ..Default::default()
            };
            let mut response: PrewriteResponse =
                servers.ask(route.leader, "/tikvpb.Tikv/KvPrewrite", &request)?;
            served(response.region_error)?;
            let mut error = response.errors.pop();
            if error.is_none() && response.one_pc_commit_ts == 0 {
                let request = CommitRequest {
                    context: request.context,
                    keys: request.mutations.into_iter().map(|it| it.key).collect(),
                    start_version,
                    commit_version: servers.timestamp()?,
                    ..Default::default()
                };
                let response: CommitResponse =
                    servers.ask(route.leader, "/tikvpb.Tikv/KvCommit", &request)?;
                served(response.region_error)?;
                error = response.error;
            }
            if let Some(error) = error.map(Error::of_key) {
                return Err(Error::Unavailable(format!("a table could not be filled: {error}")));
            }
        }
        Ok(())
    })
}

pub(crate) fn scan(
    servers: &mut dyn Servers,
    table: &Table,
    query: &Query,
) -> Result<Vec<Pair>, Error> {
    let mut pairs = Vec::new();
    for (route, Range { start, end }) in servers.regions(&table.range())? {
        let request = ScanRequest {
            context: Some(query.context(&route)),
            start_key: start,
            end_key: end,
            limit: SCAN_LIMIT,
            version: query.ts,
            ..Default::default()
        };
        let mut response: ScanResponse =
            servers.ask(query.peer(&route), "/tikvpb.Tikv/KvScan", &request)?;
        served(response.region_error)?;
        let of_pair = response.pairs.iter_mut().find_map(|pair| pair.error.take());
        if let Some(error) = response.error.or(of_pair) {
            return Err(Error::of_key(error));
        }
        pairs.extend(response.pairs.into_iter().map(|pair| (pair.key, pair.value)));
    }
    Ok(pairs)
}

/// Reads a restored table as its users do: at a new timestamp.
pub(crate) fn read_copy(servers: &mut dyn Servers, copy: &Table) -> Result<Vec<Row>, Error> {
    let now = Query::at(servers.timestamp()?);
    copy.rows(&scan(servers, copy, &now)?)
}
