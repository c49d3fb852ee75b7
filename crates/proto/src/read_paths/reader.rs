//! One reader of a few tables, with the state that TiDB and BR keep between reads.

use super::query::{Query, Seen};
use crate::read_paths::{
    Error, ReadPath, Servers, Table, Via, backup,
    coprocessor::{self, Coprocessor},
    log_backup::LogBackup,
    memory_engine, pairs, stored,
};
use std::collections::BTreeMap;

/// Reads tables by any path. [`Self::close`] undoes what it has set up in the cluster.
#[derive(Debug, Default)]
pub struct Reader {
    tables: Vec<Table>,
    /// A timestamp before the tables' first write, and one at which they have their constant rows.
    created_ts: u64,
    filled_ts: u64,
    coprocessor: Coprocessor,
    log: Option<LogBackup>,
    is_labelled: bool,
    is_logging: bool,
    /// True if clients keep writing the tables while it reads.
    is_concurrent: bool,
}

impl Reader {
    /// Writes the constant rows of new tables.
    pub fn create(servers: &mut dyn Servers, tables: Vec<Table>) -> Result<Self, Error> {
        let created_ts = servers.timestamp()?;
        for table in &tables {
            let other = table.half(!table.layout.is_index);
            let of_other = other.constant().chain(other.named()).map(|it| other.constant_pair(it));
            let own = table.constant().map(|it| table.constant_pair(it));
            pairs::write(servers, own.chain(of_other).collect())?;
        }
        Ok(Self { tables, created_ts, filled_ts: servers.timestamp()?, ..Self::default() })
    }

    /// Another reader of its tables, for use while clients write them. Its log backups wait until
    /// the checkpoint has reached their timestamp.
    #[must_use]
    pub fn concurrent(&self) -> Self {
        let (tables, created_ts, filled_ts) =
            (self.tables.clone(), self.created_ts, self.filled_ts);
        Self { tables, created_ts, filled_ts, is_concurrent: true, ..Self::default() }
    }

    /// The tables.
    pub fn tables(&self) -> &[Table] {
        &self.tables
    }

    /// The earliest timestamp that can be read.
    pub fn filled_ts(&self) -> u64 {
        self.filled_ts
    }

    /// Reads a table, and checks its constant rows. The first log backup starts the task.
    pub fn read(
        &mut self,
        servers: &mut dyn Servers,
        (table, via): (&Table, Via),
        query: &Query,
    ) -> Result<Seen, Error> {
        if via == Via::LogBackup && !self.is_logging {
            let log =
                self.log.take().map_or_else(|| LogBackup::new(servers, self.created_ts), Ok)?;
            self.log.insert(log).start(servers, &self.tables)?;
            self.is_logging = true;
        }
        let least = if self.is_concurrent { query.ts } else { self.filled_ts };
        // A lock that the checkpoint passes may be gone a moment later, so this precedes the flush.
        let flushed_locks = if self.is_concurrent && via == Via::LogBackup {
            servers.retry(|servers| stored::flushed_locks(servers, table))?
        } else {
            BTreeMap::new()
        };
        let mut ts = query.ts;
        let mut restored = None;
        let rows = servers.retry(|servers| match (via, &self.log) {
            (Via::KvScan, _) => table.rows(&pairs::scan(servers, table, query)?),
            (Via::Scan, _) => self.coprocessor.scan(servers, table, query),
            (Via::Lookup, _) => self.coprocessor.look_up(servers, table, query),
            (Via::Checksum, _) => coprocessor::checksum(servers, table, query),
            (Via::Backup, _) => {
                let copy = restored.insert(backup::copy(servers, table, query)?);
                pairs::read_copy(servers, copy)
            }
            (Via::LogBackup, None) => unreachable!("it was started above"),
            (Via::LogBackup, Some(log)) => {
                ts = query.ts.min(LogBackup::flush(servers, table, least)?);
                let copy = restored.insert(log.restore(servers, table, ts)?);
                pairs::read_copy(servers, copy)
            }
        });
        let cached_at = self.coprocessor.take_hit();
        let rows = table.check(rows?)?;
        let is_in_memory = self.is_labelled
            && via.path() == Some(ReadPath::Coprocessor)
            && memory_engine::holds(servers, table, query)?;
        let gc_fences = match restored {
            Some(copy) if self.is_concurrent => {
                let absent: Vec<i64> =
                    table.named().filter(|row| !rows.contains_key(row)).collect();
                servers.retry(|servers| stored::gc_fences(servers, &copy, &absent))?
            }
            _ => BTreeMap::new(),
        };
        Ok(Seen { rows, ts, cached_at, is_in_memory, gc_fences, flushed_locks })
    }

    /// Loads the tables into the in-memory engine, after evicting them if they were loaded. Returns
    /// false if the stores did not load them.
    pub fn load_into_memory(&mut self, servers: &mut dyn Servers) -> Result<bool, Error> {
        self.evict(servers)?;
        if self.is_concurrent {
            // A region that is still being evicted would ignore the new label.
            (0..5).for_each(|_| servers.pause());
        }
        self.is_labelled = true;
        memory_engine::load(servers, &self.tables, self.is_concurrent)
    }

    fn evict(&mut self, servers: &mut dyn Servers) -> Result<(), Error> {
        if self.is_labelled {
            memory_engine::evict(servers)?;
        }
        self.is_labelled = false;
        Ok(())
    }

    /// Stops the log backup, and evicts the tables from memory. It needs only PD, and can be repeated.
    pub fn close(&mut self, servers: &mut dyn Servers) -> Result<(), Error> {
        let evicted = self.evict(servers);
        self.log.iter().try_for_each(|log| log.stop(servers, &self.tables))?;
        (self.log, self.is_logging) = (None, false);
        evicted
    }
}
