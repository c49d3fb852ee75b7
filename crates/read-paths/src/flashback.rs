//! The two phases of a flashback, as TiDB sends them to every region.

use crate::{
    Error, Route, Servers, Table, pairs,
    servers::served,
    wire::{Flashback, FlashbackResponse, PrepareFlashback, Range},
};

/// Returns tables to their state at `version`, and gives the flashback's start and commit timestamps.
///
/// No transaction may still commit at or before `version`. The constant rows are overwritten first,
/// so that they must be restored too. With `repeats`, each phase is sent again, as after a timeout.
pub fn flash_back(
    servers: &mut dyn Servers,
    tables: &[Table],
    version: u64,
    repeats: bool,
) -> Result<(u64, u64), Error> {
    for table in tables {
        let changed = table.constant().map(|it| (table.key(it), table.layout.value(b"changed")));
        pairs::write(servers, changed.collect())?;
    }
    let ranges = vec![tables; 1 + usize::from(repeats)].concat();
    let ranges: Vec<Range> = ranges.iter().map(Table::range).collect();
    let start_ts = servers.timestamp()?;
    in_each_region(servers, &ranges, |servers, route, Range { start, end }| {
        let context = Some(route.context());
        let request =
            PrepareFlashback { context, start_key: start, end_key: end, start_ts, version };
        servers.ask(route.leader, "/tikvpb.Tikv/KvPrepareFlashbackToVersion", &request)
    })?;
    let commit_ts = servers.timestamp()?;
    in_each_region(servers, &ranges, |servers, route, Range { start, end }| {
        let context = Some(route.context());
        let request =
            Flashback { context, version, start_key: start, end_key: end, start_ts, commit_ts };
        let mut response: FlashbackResponse =
            servers.ask(route.leader, "/tikvpb.Tikv/KvFlashbackToVersion", &request)?;
        // TiDB takes this for the success of an earlier attempt.
        response.region_error.take_if(|it| it.flashback_not_prepared.is_some());
        Ok(response)
    })?;
    Ok((start_ts, commit_ts))
}

fn in_each_region(
    servers: &mut dyn Servers,
    ranges: &[Range],
    send: impl Fn(&mut dyn Servers, &Route, Range) -> Result<FlashbackResponse, Error>,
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
