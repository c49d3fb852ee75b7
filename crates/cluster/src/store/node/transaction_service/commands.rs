//! A leader's transactional requests on their way: latches, a confirmed and complete copy of the
//! data, the evaluation, the log, the answer.
//!
//! In: requests that passed the checks of region, epoch and keys. Out: answers. Between the
//! evaluation of a command and the application of its changes no other command touches its keys,
//! and readers see its locks in memory.

use crate::store::node::{
    command::{Action, Mutation, Write},
    deviations::Act,
    effects::Shared,
    peer::Peer,
    region_errors,
    requests::{StoreRequest, StoreResponse},
    transactions::{
        errors::KeyRefusal, evaluation::Evaluation, inspection, records::Records,
        snapshots::SnapshotReader,
    },
};
use cluster_settings::defects::{Defect, Defects};
use proto::kvrpcpb as kv;

impl Peer {
    /// Takes up a command: it waits for its latches first.
    pub(in super::super) fn take_up_command(
        &mut self,
        id: u64,
        request: StoreRequest,
        shared: &mut Shared,
    ) {
        let kind = request.kind();
        if shared.disk_full && !request.frees_room() {
            let error = region_errors::disk_full(shared.config.store_id);
            shared.reply(id, kind.refuse(error));
        } else if self.transactions.latches.len() >= shared.config.waiting_max {
            let error = region_errors::server_is_busy("too many commands wait in this region");
            shared.reply(id, kind.refuse(error));
        } else {
            let keys = request.keys().into_iter().map(std::borrow::Cow::into_owned).collect();
            if let Some(request) = self.transactions.latches.acquire(id, keys, request) {
                self.reads.push(id, request);
            }
        }
    }

    /// Answers a request for good, and lets the commands go on that waited for it.
    pub(in super::super) fn answer(
        &mut self,
        id: u64,
        response: StoreResponse,
        shared: &mut Shared,
    ) {
        shared.reply(id, response);
        self.release(id);
    }

    pub(in super::super) fn release(&mut self, id: u64) {
        self.transactions.memory_locks.retain(|_, (command, _)| *command != id);
        for (id, request) in self.transactions.latches.release(id) {
            self.reads.push(id, request);
            self.transactions.has_news = true;
        }
    }

    /// Serves a transactional read from data that are recent enough.
    pub(in super::super) fn read_snapshot(
        &self,
        request: &StoreRequest,
        shared: &mut Shared,
    ) -> Option<StoreResponse> {
        let ts = request.read_ts()?;
        if ts != u64::MAX {
            shared.max_ts = shared.max_ts.max(ts);
        }
        let context = request.context().cloned().unwrap_or_default();
        let reader = SnapshotReader {
            records: Records(&self.raw.store().data),
            memory_locks: &self.transactions.memory_locks,
            context: &context,
            skips_locks: shared.config.defects.has(Defect::ReadSkipsLock),
        };
        let region = self.region();
        if reader.skips_locks
            && (reader.records.locks().next().is_some() || !reader.memory_locks.is_empty())
        {
            shared.out.deviate(Act::Response, region);
        }
        let bounds = (region.start_key.as_slice(), region.end_key.as_slice());
        Some(match request {
            StoreRequest::KvGet(request) => {
                let records = inspection::answer(reader.records, request);
                StoreResponse::KvGet(records.unwrap_or_else(|| reader.get(request)))
            }
            StoreRequest::KvBatchGet(request) => {
                StoreResponse::KvBatchGet(reader.batch_get(request))
            }
            StoreRequest::KvScan(request) => StoreResponse::KvScan(reader.scan(request, bounds)),
            StoreRequest::ScanLock(request) => {
                StoreResponse::ScanLock(reader.scan_locks(request, bounds))
            }
            _ => return None,
        })
    }

    /// Carries out a command whose latches are held, on data that are complete.
    pub(in super::super) fn carry_out(
        &mut self,
        id: u64,
        mut request: StoreRequest,
        shared: &mut Shared,
    ) {
        // A request without keys is for the whole region. Only now is it known which it needs.
        let has_found_keys = match &mut request {
            StoreRequest::ResolveLock(resolve) if resolve.keys.is_empty() => {
                resolve.keys = self.locked_by(resolve);
                !resolve.keys.is_empty()
            }
            StoreRequest::PessimisticRollback(rollback) if rollback.keys.is_empty() => {
                let start_version = rollback.start_version;
                let resolve = kv::ResolveLockRequest { start_version, ..Default::default() };
                rollback.keys = self.locked_by(&resolve);
                !rollback.keys.is_empty()
            }
            _ => false,
        };
        if has_found_keys {
            self.release(id);
            self.take_up_command(id, request, shared);
            self.transactions.has_news = true;
            return;
        }
        let is_quick = matches!(&request, StoreRequest::Prewrite(prewrite)
            if prewrite.use_async_commit || prewrite.try_one_pc);
        let forgets = shared.config.defects.has(Defect::ReadsForgotten);
        let is_early = is_quick && self.transactions.awaits_timestamp.is_some();
        if is_early && !forgets {
            self.want_timestamp(shared);
            let error = region_errors::max_timestamp_not_synced(self.region().id);
            self.answer(id, request.kind().refuse(error), shared);
            return;
        }
        let correct = self.mutations_without_defects(&request, shared);
        let mut evaluation = Evaluation {
            records: Records(&self.raw.store().data),
            defects: &shared.config.defects,
            max_ts: &mut shared.max_ts,
            mutations: Vec::new(),
            memory_locks: Vec::new(),
        };
        let response = evaluate(&mut evaluation, &request);
        let Evaluation { mutations, memory_locks, .. } = evaluation;
        if is_early || correct.is_some_and(|it| it != mutations) {
            for key in request.keys() {
                shared.out.deviate_on_key(Act::Data, &key);
            }
        }
        if mutations.is_empty() {
            match self.wait_for_lock(id, &request, response, shared) {
                Some(response) => self.answer(id, response, shared),
                None => self.release(id),
            }
            return;
        }
        match self.encode(Action::Write(Write { mutations }), shared) {
            Ok(data) => {
                let locks = memory_locks.into_iter().map(|(key, lock)| (key, (id, lock)));
                self.transactions.memory_locks.extend(locks);
                self.write_later(id, request.kind(), data, Some(response));
            }
            Err(error) => self.answer(id, request.kind().refuse(error), shared),
        }
    }

    /// What a command would change on a correct store, if this one has defects.
    fn mutations_without_defects(
        &self,
        request: &StoreRequest,
        shared: &Shared,
    ) -> Option<Vec<Mutation>> {
        if shared.config.defects.is_empty() {
            return None;
        }
        let (defects, mut max_ts) = (Defects::default(), shared.max_ts);
        let mut evaluation = Evaluation {
            records: Records(&self.raw.store().data),
            defects: &defects,
            max_ts: &mut max_ts,
            mutations: Vec::new(),
            memory_locks: Vec::new(),
        };
        evaluate(&mut evaluation, request);
        Some(evaluation.mutations)
    }

    /// The keys in this region that transactions with a known end have locked.
    fn locked_by(&self, request: &kv::ResolveLockRequest) -> Vec<Vec<u8>> {
        let is_known = |ts: u64| match request.txn_infos.as_slice() {
            [] => ts == request.start_version,
            several => several.iter().any(|known| known.txn == ts),
        };
        let records = Records(&self.raw.store().data);
        let locks = records.locks().filter(|lock| is_known(lock.info.lock_version));
        locks.map(|lock| lock.info.key).collect()
    }

    /// Demands a timestamp from PD before the store chooses any commit timestamp for this region:
    /// other stores may have served reads that this one does not know of.
    pub(in super::super) fn forget_reads(&mut self, shared: &mut Shared) {
        self.transactions.awaits_timestamp = Some(shared.timestamps_requested + 1);
        // A cluster without transactions needs none.
        if Records(&self.raw.store().data).locks().next().is_some() {
            self.want_timestamp(shared);
        }
    }

    fn want_timestamp(&self, shared: &mut Shared) {
        let due = self.transactions.awaits_timestamp.unwrap_or_default();
        if due > shared.timestamps_requested || shared.now.monotonic_ms >= shared.ask_again_ms {
            shared.wants_timestamp = true;
        }
    }
}

/// Evaluates a command. If it fails, it changes nothing.
fn evaluate(command: &mut Evaluation<'_>, request: &StoreRequest) -> StoreResponse {
    macro_rules! outcome {
        ($kind:ident, $response:ident, $result:expr) => {{
            let result: Result<(), KeyRefusal> = $result;
            if result.is_err() {
                command.mutations.clear();
            }
            let error = result.err().map(|error| *error);
            StoreResponse::$kind(kv::$response { error, ..Default::default() })
        }};
    }
    match request {
        StoreRequest::Prewrite(request) => StoreResponse::Prewrite(command.prewrite(request)),
        StoreRequest::Commit(request) => {
            let mut response = outcome!(Commit, CommitResponse, command.commit(request));
            if let StoreResponse::Commit(response) = &mut response
                && response.error.is_none()
            {
                response.commit_version = request.commit_version;
            }
            response
        }
        StoreRequest::BatchRollback(request) => {
            let result = command.roll_back(&request.keys, request.start_version, 0);
            outcome!(BatchRollback, BatchRollbackResponse, result)
        }
        StoreRequest::Cleanup(request) => {
            let key = std::slice::from_ref(&request.key);
            let result = command.roll_back(key, request.start_version, request.current_ts);
            outcome!(Cleanup, CleanupResponse, result)
        }
        StoreRequest::ResolveLock(request) => {
            outcome!(ResolveLock, ResolveLockResponse, command.resolve(request))
        }
        StoreRequest::CheckTxnStatus(request) => {
            StoreResponse::CheckTxnStatus(command.check_status(request))
        }
        StoreRequest::CheckSecondaryLocks(request) => {
            StoreResponse::CheckSecondaryLocks(command.check_secondaries(request))
        }
        StoreRequest::HeartBeat(request) => StoreResponse::HeartBeat(command.heart_beat(request)),
        StoreRequest::PessimisticLock(request) => {
            let response = command.lock_keys(request).unwrap_or_else(|error| {
                command.mutations.clear();
                kv::PessimisticLockResponse { errors: vec![*error], ..Default::default() }
            });
            StoreResponse::PessimisticLock(response)
        }
        StoreRequest::PessimisticRollback(request) => {
            command.unlock_keys(request);
            StoreResponse::PessimisticRollback(kv::PessimisticRollbackResponse::default())
        }
        other => unreachable!("{:?} is no command", other.kind()),
    }
}
