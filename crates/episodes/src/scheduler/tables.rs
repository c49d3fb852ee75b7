//! The steps on an episode's tables: reads through other paths, flashbacks and diagnostics.
//!
//! Each is one call in the trace, so the checks of ordinary responses apply to it.

use super::{Scheduler, known_locks};
use crate::{
    episode::{Client, Fate, KeyName, Kind, Op, Step},
    path_read::{Moment, PathRead},
    testbed::Trouble,
    trace::{
        End, Event, Flag, KeyRequest, LAST_WRITER, LEFT_CLOSED, Method, Record, Records, Request,
        Response, Ts,
    },
    wire,
};
use proto::read_paths::{Error, FlashedBack, Query, ReadOption, Reader, Servers, Via};

/// The reader of an episode's tables.
#[derive(Debug, Default)]
pub(super) struct Tables {
    reader: Reader,
    /// Its index among the trace's clients.
    client: usize,
    /// No earlier timestamp can be read.
    pub(super) oldest_ts: u64,
    /// A history cannot say that old values were written again, so none is kept until all keys
    /// are overwritten.
    pub(super) is_flashed_back: bool,
}

impl Scheduler<'_> {
    pub(super) fn create_tables(&mut self) -> Result<(), Trouble> {
        let tables = self.keys.tables();
        if tables.is_empty() {
            return Ok(());
        }
        let (options, statements) = Default::default();
        let idle =
            Client { kind: Kind::Latest, options, statements, is_spare: true, rolls_back: false };
        let client = self.add_client("TiDB".into(), &idle);
        self.state.started.insert(client);
        self.state.trace.clients[client].end = End::Committed(0);
        let created = self.with_reader(|_, servers| Reader::create(servers, tables));
        let reader = created.map_err(|error| self.bed.diagnose(error.to_string()))?;
        self.tables =
            Tables { client, oldest_ts: reader.filled_ts(), reader, is_flashed_back: false };
        Ok(())
    }

    pub(super) fn close_tables(&mut self) -> Result<(), Trouble> {
        let closed = self.bed.servers().map_or(Ok(()), |it| self.tables.reader.close(it));
        closed.map_err(|error| Trouble::Other(error.to_string()))
    }

    /// Makes the last reads. After a flashback, a new transaction must then be able to write.
    pub(super) fn finish_tables(&mut self) -> Result<(), Trouble> {
        self.episode.afterwards.extend(self.chooser.afterwards(&self.state.trace));
        for read in self.episode.afterwards.clone() {
            self.take(&Step::Read(read))?;
        }
        if std::mem::take(&mut self.tables.is_flashed_back) {
            let writer = self.run_alone(LAST_WRITER, Kind::Optimistic, Op::Write)?;
            self.state.trace.records = self.records()?;
            let trace = &self.state.trace;
            if matches!(trace.clients[writer].end, End::Committed(_))
                && !trace.is_resolver_stopped()
            {
                self.run_alone("reader", Kind::Optimistic, Op::Read)?;
            }
        }
        Ok(())
    }

    pub(super) fn use_tables(&mut self, step: &Step) -> Result<(), Trouble> {
        self.release()?;
        let done = |()| Response::default();
        match *step {
            Step::Read(ref read) => self.read(read),
            Step::Flashback { to, repeats } => self.flash_back(to, repeats),
            Step::Inspect { key } => {
                let (table, request) =
                    (self.keys.table(key), self.request(Method::Diagnostics, Some(key)));
                let start_ts = self.state.trace.calls().map(|it| it.1.request.ts(Ts::Start)).max();
                self.call(request, |_, it| {
                    proto::read_paths::inspect(it, &table, start_ts.unwrap_or(1)).map(done)
                })
            }
            Step::Compact { key } => {
                let (table, request) =
                    (self.keys.table(key), self.request(Method::Compact, Some(key)));
                self.call(request, |_, servers| {
                    proto::read_paths::compact(servers, &table).map(done)
                })
            }
            _ => self.call(self.request(Method::LoadIntoMemory, None), |reader, servers| {
                let note = (!reader.load_into_memory(servers)?).then(|| "not loaded".into());
                Ok(Response { note, ..Response::default() })
            }),
        }
    }

    fn read(&mut self, read: &PathRead) -> Result<(), Trouble> {
        // A real task would have kept GC from removing its versions.
        if read.via == Via::LogBackup && self.tables.oldest_ts > self.tables.reader.filled_ts() {
            return Ok(());
        }
        let now = self.bed.timestamp(None)?;
        let mut query = Query::at(self.timestamp_of(read.at, now));
        let since = read.since.map(|it| self.timestamp_of(it, now));
        query.since = since.filter(|it| read.via == Via::Backup && *it < query.ts).unwrap_or(0);
        query.options = read.legal_options(self.bed.abilities().has_followers);
        let of_locks = [ReadOption::ReadCommitted, ReadOption::CheckTs, ReadOption::KnownLocks];
        let needs_records = of_locks.iter().any(|it| query.options.contains(it));
        let records = if needs_records { self.records()? } else { Records::new() };
        if query.options.remove(&ReadOption::KnownLocks) {
            known_locks::add(&mut query, &self.state.trace, &records);
        }
        let method = wire::method_of(read.via, self.episode.table);
        let request = wire::of_query(self.request(method, Some(read.key)), &query);
        let table = self.keys.table(read.key);
        self.call(request.clone(), |reader, servers| {
            Ok(wire::of_rows(
                &request,
                &reader.read(servers, (&table, read.via), &query)?,
                &records,
            ))
        })
    }

    fn flash_back(&mut self, to: Moment, repeats: bool) -> Result<(), Trouble> {
        self.receive_all(true)?;
        // TiDB waits until safe-ts has passed the version, which a lock prevents.
        let locks = self.records()?.into_values().flatten().filter(Record::is_lock);
        let now = self.bed.timestamp(None)?;
        let version = locks.map(|it| it.start_ts - 1).fold(self.timestamp_of(to, now), u64::min);
        if version < self.tables.oldest_ts {
            return Ok(());
        }
        self.history.clear();
        self.tables.is_flashed_back = true;
        let mut request = self.request(Method::Flashback, None);
        request.ts.insert(Ts::Read, version);
        request.flags.extend(repeats.then_some(Flag::Retry));
        self.call(request, |reader, servers| {
            let tables = reader.tables().to_vec();
            let FlashedBack { start_ts, commit_ts, left_closed, .. } =
                proto::read_paths::flash_back(servers, &tables, version, repeats)?;
            // This checks the constant rows, and puts all later commits after the flashback.
            let flaws = tables
                .iter()
                .map(|it| reader.read(servers, (it, Via::KvScan), &Query::at(commit_ts)));
            flaws.collect::<Result<Vec<_>, _>>()?;
            let ts = [(Ts::Start, start_ts), (Ts::Commit, commit_ts)].into();
            Ok(Response {
                ts,
                flaw: left_closed.then(|| LEFT_CLOSED.into()),
                ..Response::default()
            })
        })
    }

    fn timestamp_of(&self, moment: Moment, now: u64) -> u64 {
        let client = |name: String| self.state.trace.clients.iter().find(|it| it.name == name);
        let ts = match moment {
            Moment::Now => None,
            Moment::Earlier(number) => client(format!("S{number}")).map(|it| it.start_ts),
            Moment::Start(number) => client(format!("T{number}")).map(|it| it.start_ts),
            Moment::Commit(number) => match client(format!("T{number}")).map(|it| &it.end) {
                Some(End::Committed(ts)) => Some(*ts),
                _ => None,
            },
        };
        ts.filter(|ts| (self.tables.oldest_ts..now).contains(ts)).unwrap_or(now)
    }

    /// A request about the table of a key, or about all tables.
    fn request(&self, method: Method, key: Option<KeyName>) -> Request {
        let lane = |key: KeyName| self.episode.regions[key.index()];
        let keys = self.episode.keys().filter(|it| key.is_none_or(|key| lane(*it) == lane(key)));
        let plain = |key| KeyRequest { key, op: None, value: None, conditions: [].into() };
        let rows = self.episode.table.rows_before + self.episode.table.rows_after;
        Request { rows, ..Request::new(method, keys.map(plain).collect()) }
    }

    fn call(
        &mut self,
        request: Request,
        work: impl FnOnce(&mut Reader, &mut dyn Servers) -> Result<Response, Error>,
    ) -> Result<(), Trouble> {
        let event = self.add_call(self.tables.client, request, Fate::Delivered, false);
        let response = self.with_reader(work).or_else(|error| {
            wire::of_error(&error, &self.keys).ok_or_else(|| self.bed.diagnose(error.to_string()))
        })?;
        if let Event::Call(call) = &mut self.state.trace.events[event] {
            call.response = Some(response);
        }
        Ok(())
    }

    fn with_reader<T>(
        &mut self,
        work: impl FnOnce(&mut Reader, &mut dyn Servers) -> Result<T, Error>,
    ) -> Result<T, Error> {
        let lacking = || Error::Unavailable("this testbed has no read paths".into());
        work(&mut self.tables.reader, self.bed.servers().ok_or_else(lacking)?)
    }
}
