//! The two phases of a flashback, as TiDB sends them to every region.

use crate::kvrpcpb::{GetRequest, GetResponse};
use crate::read_paths::{
    Error, Route, Servers, Table, pairs,
    servers::served,
    wire::{Flashback, FlashbackResponse, PrepareFlashback, Range},
};

const FINISH: &str = "/tikvpb.Tikv/KvFlashbackToVersion";
const CLOSES_WITHIN_PAUSES: u32 = 300;
/// A flashback that has been prepared again this often will never finish.
pub(crate) const PREPARATIONS_MAX: usize = 50;

/// A finished flashback.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct FlashedBack {
    /// Its start timestamp.
    pub start_ts: u64,
    /// Its commit timestamp.
    pub commit_ts: u64,
    /// True if a region was still closed when TiDB would have finished. It then got both phases again.
    pub left_closed: bool,
}

/// Returns tables to their state at `version`.
///
/// No transaction may still commit at or before `version`. The constant rows are overwritten first,
/// so that they must be restored too. With `repeats`, each phase is sent again, as after a timeout.
pub fn flash_back(
    servers: &mut dyn Servers,
    tables: &[Table],
    version: u64,
    repeats: bool,
) -> Result<FlashedBack, Error> {
    for table in tables {
        let changed = table.constant().map(|it| (table.key(it), table.layout.value(b"changed")));
        pairs::write(servers, changed.collect())?;
    }
    let ranges = vec![tables; 1 + usize::from(repeats)].concat();
    let ranges: Vec<Range> = ranges.iter().map(Table::range).collect();
    let start_ts = servers.timestamp()?;
    let prepare = |servers: &mut dyn Servers, route: &Route, Range { start, end }| {
        let context = Some(route.context());
        let request =
            PrepareFlashback { context, start_key: start, end_key: end, start_ts, version };
        servers.ask(route.leader, "/tikvpb.Tikv/KvPrepareFlashbackToVersion", &request)
    };
    in_each_region(servers, &ranges, prepare)?;
    let (commit_ts, mut preparations, mut finished) = (servers.timestamp()?, 0, Vec::new());
    in_each_region(servers, &ranges, |servers, route, part| {
        let (context, Range { start, end }) = (Some(route.context()), part.clone());
        let request =
            Flashback { context, version, start_key: start, end_key: end, start_ts, commit_ts };
        let response: FlashbackResponse = servers.ask(route.leader, FINISH, &request)?;
        if response.region_error.as_ref().is_none_or(|it| it.flashback_not_prepared.is_none()) {
            finished.extend((response == FlashbackResponse::default()).then_some(part.start));
            return Ok(response);
        }
        // TiDB takes this error for the success of an earlier attempt. If there was none, reads may
        // take a moment to show that the region is closed.
        for _ in (0..CLOSES_WITHIN_PAUSES).take_while(|_| !finished.contains(&part.start)) {
            if closed_by(servers, route, &part.start)?.is_some() {
                if preparations == PREPARATIONS_MAX {
                    for Range { start, end } in tables.iter().map(Table::range) {
                        abandon_flashbacks(servers, start, end)?;
                    }
                    let why = "FlashbackNotPrepared, however often the flashback is prepared";
                    return Err(Error::Rejected(why.into()));
                }
                preparations += 1;
                prepare(servers, route, part.clone())?;
                return Ok(response);
            }
            servers.pause();
        }
        Ok(FlashbackResponse::default())
    })?;
    Ok(FlashedBack { start_ts, commit_ts, left_closed: preparations > 0 })
}

/// Reopens the regions of a range that an unfinished flashback has left closed. It changes no key.
pub fn abandon_flashbacks(
    servers: &mut dyn Servers,
    start: Vec<u8>,
    end: Vec<u8>,
) -> Result<(), Error> {
    in_each_region(servers, &[Range { start, end }], |servers, route, part| {
        let Some(start_ts) = closed_by(servers, route, &part.start)? else {
            return Ok(FlashbackResponse::default());
        };
        // No table has a key between these.
        let [start_key, end_key] = [0, 1].map(|byte| [&part.start[..], &[byte]].concat());
        let (context, version) = (Some(route.context()), start_ts.saturating_sub(1));
        let commit_ts = servers.timestamp()?;
        let request = Flashback { context, version, start_key, end_key, start_ts, commit_ts };
        servers.ask(route.leader, FINISH, &request)
    })
}

/// The start timestamp of the flashback for which a key's region rejects reads.
fn closed_by(servers: &mut dyn Servers, route: &Route, key: &[u8]) -> Result<Option<u64>, Error> {
    let (context, version) = (Some(route.context()), servers.timestamp()?);
    let get = GetRequest { context, key: key.to_vec(), version, ..Default::default() };
    let GetResponse { region_error, .. } = servers.ask(route.leader, "/tikvpb.Tikv/KvGet", &get)?;
    match region_error.as_ref().and_then(|it| it.flashback_in_progress) {
        Some(closed) => Ok(Some(closed.flashback_start_ts)),
        None => served(region_error).map(|()| None),
    }
}

fn in_each_region(
    servers: &mut dyn Servers,
    ranges: &[Range],
    mut send: impl FnMut(&mut dyn Servers, &Route, Range) -> Result<FlashbackResponse, Error>,
) -> Result<(), Error> {
    ranges.iter().try_for_each(|range| {
        servers.retry(|servers| {
            for (route, part) in servers.regions(range)? {
                let FlashbackResponse { region_error, error } = send(servers, &route, part)?;
                served(region_error)?;
                // TiDB retries whatever the error is.
                if !error.is_empty() {
                    return Err(Error::NotServed(error));
                }
            }
            Ok(())
        })
    })
}
