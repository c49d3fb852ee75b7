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

    /// Another reader of its tables, for use while clients write them. It starts no log backup.
    #[must_use]
    pub fn concurrent(&self) -> Self {
        let (tables, created_ts, filled_ts) =
            (self.tables.clone(), self.created_ts, self.filled_ts);
        Self { tables, created_ts, filled_ts, is_concurrent: true, ..Self::default() }
    }

    /// Lets a concurrent reader restore from a task of its caller, who waits until the task's
    /// checkpoint has reached the timestamp of each read.
    pub fn restore_from(&mut self, log: LogBackup) {
        self.log = Some(log);
    }

    /// A timestamp before the tables' first write.
    pub fn created_ts(&self) -> u64 {
        self.created_ts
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
        if via == Via::LogBackup && !self.is_concurrent && !self.is_logging {
            self.start_log(servers)?;
        }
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
            (Via::LogBackup, None) => Err(Error::unavailable("no log backup runs")),
            (Via::LogBackup, Some(log)) => {
                if !self.is_concurrent {
                    ts = query.ts.min(LogBackup::advance(servers, table, self.filled_ts)?);
                }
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
        Ok(Seen { rows, ts, cached_at, is_in_memory, gc_fences })
    }

    /// The task is noted first, so that one that was started in part is stopped too.
    fn start_log(&mut self, servers: &mut dyn Servers) -> Result<(), Error> {
        let log = if let Some(log) = self.log.take() {
            log
        } else {
            let directory = servers.new_directory()?;
            LogBackup::new(directory.clone(), directory, self.created_ts)
        };
        self.log.insert(log).start(servers, &self.tables)?;
        self.is_logging = true;
        Ok(())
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

    /// Stops its log backup, and evicts the tables from memory. It needs only PD, and can be repeated.
    pub fn close(&mut self, servers: &mut dyn Servers) -> Result<(), Error> {
        let evicted = self.evict(servers);
        if let Some(own) = self.log.as_ref().filter(|_| !self.is_concurrent) {
            own.stop(servers, &self.tables)?;
        }
        (self.log, self.is_logging) = (None, false);
        evicted
    }
}
