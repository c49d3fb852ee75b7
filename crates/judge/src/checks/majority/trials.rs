//! Collects the requests that were sent while a region seemed to lack a majority.

use super::{
    MajorityCheck,
    access::{self, Access},
};
use evidence::outages::has_majority;
use histories::{AnswerRef, Attempt, ClientId, Operation, OperationRef, OutcomeRef, jsonl::Text};
use nemesis::StoreId;
use proto::{keys::KeyMode, kvrpcpb::ApiVersion};

/// The requests to one region under one set of outages that takes its majority.
#[derive(Debug, Clone)]
pub(super) struct Trial {
    pub epoch: usize,
    /// The store that was asked, if the region has a majority that only this store lacks.
    pub asked: Option<StoreId>,
    pub outages: Vec<usize>,
    /// When the region lost its majority.
    pub since_ns: u64,
    /// The number of requests, by [`Access`].
    pub sent: [u64; 2],
    pub served: Vec<Served>,
}

/// A request that succeeded although the outages of its trial seemed to last.
#[derive(Debug, Clone)]
pub(super) struct Served {
    pub request: Request,
    pub client: ClientId,
    pub operation: &'static str,
    pub end_ns: u64,
}

#[derive(Debug, Clone)]
pub(super) struct Request {
    pub mode: KeyMode,
    pub key: Text,
    pub access: Access,
    pub begin_ns: u64,
}

/// What the success of an open operation would show.
#[derive(Debug, Clone)]
pub(super) enum Stake {
    Settles { epoch: usize },
    Violates { trial: usize, request: Request },
}

impl MajorityCheck {
    /// For how long before a request the majority must have been lost. A lease gets a tenth more,
    /// and 100 ms, for the stores' clocks.
    pub(super) fn lead_ns(&self, access: Access) -> u64 {
        match (access, self.lease_ms) {
            (Access::Write, _) => 0,
            (Access::Read, Some(ms)) => ms.saturating_mul(1_100_000).saturating_add(100_000_000),
            (Access::Read, None) => u64::MAX,
        }
    }

    fn is_forbidden(&self, trial: usize, access: Access, begin_ns: u64) -> bool {
        let since_ns = match access {
            Access::Write => self.trials[trial].since_ns,
            // A slow clock prolongs a lease.
            Access::Read if self.skewed_clocks > 0 => return false,
            Access::Read => self.trials[trial].since_ns.max(self.clocks_restored_ns),
        };
        begin_ns > since_ns.saturating_add(self.lead_ns(access))
    }

    /// Returns the trial of a settled epoch, if it has no majority now.
    fn current_trial(&mut self, epoch: usize, asked: Option<StoreId>) -> Option<usize> {
        *self.current_trials.entry((epoch, asked)).or_insert_with(|| {
            let settled_ns = self.epochs.all[epoch].settled_ns?;
            let (members, active) = (&self.epochs.all[epoch].members, &self.outages.active);
            let runs = |it| {
                members.stores().contains(&it) && !self.outages.stores_down().contains_key(&it)
            };
            if !asked.is_none_or(runs) {
                return None;
            }
            let is_enough =
                |last: &usize| !has_majority(members, asked, &self.outages.of(&active[..=*last]));
            let decisive = &self.outages.all[active[(0..active.len()).find(is_enough)?]];
            self.trials.push(Trial {
                epoch,
                asked,
                outages: active.clone(),
                since_ns: decisive.begin_ns.max(settled_ns),
                sent: [0; 2],
                served: Vec::new(),
            });
            Some(self.trials.len() - 1)
        })
    }

    pub(super) fn invoked(&mut self, client: ClientId, operation: OperationRef<'_>, begin_ns: u64) {
        let mode = match operation {
            OperationRef::Other(Operation::Transaction(_)) => KeyMode::Transactional,
            _ => KeyMode::Raw,
        };
        let (mut stakes, mut is_counted) = (Vec::new(), [false; 2]);
        access::visit(operation, |key, access| {
            let Some(epoch) = self.epoch_of(mode, key) else { return };
            if self.epochs.all[epoch].settled_ns.is_none() {
                if access == Access::Write && begin_ns > self.epochs.all[epoch].reported_ns {
                    stakes.push(Stake::Settles { epoch });
                }
                return;
            }
            if !is_counted[access as usize]
                && let Some(trial) = self.current_trial(epoch, None)
                && self.is_forbidden(trial, access, begin_ns)
            {
                is_counted[access as usize] = true;
                self.trials[trial].sent[access as usize] += 1;
                let request = Request { mode, key: Text(key.to_vec()), access, begin_ns };
                stakes.push(Stake::Violates { trial, request });
            }
        });
        if !stakes.is_empty() {
            self.open.insert(client, stakes);
        }
    }

    pub(super) fn completed(
        &mut self,
        client: ClientId,
        operation: OperationRef<'_>,
        outcome: OutcomeRef<'_>,
        end_ns: u64,
    ) {
        let (Some(stakes), OutcomeRef::Ok(_)) = (self.open.remove(&client), outcome) else {
            return;
        };
        let only_read = only_read(operation, outcome);
        for stake in stakes {
            match stake {
                Stake::Settles { epoch } => {
                    let epoch = &mut self.epochs.all[epoch];
                    if !only_read
                        && epoch.settled_ns.is_none()
                        && !self.outages.take_majority_of(&epoch.members)
                    {
                        epoch.settled_ns = Some(end_ns);
                        self.survey();
                    }
                }
                Stake::Violates { trial, mut request } => {
                    if only_read {
                        request.access = Access::Read;
                        self.trials[trial].sent[Access::Write as usize] -= 1;
                    }
                    if self.is_forbidden(trial, request.access, request.begin_ns)
                        && self
                            .lacked_majority(&self.trials[trial], &request, |it| it.end_ns > end_ns)
                    {
                        let operation = operation.name();
                        self.trials[trial].served.push(Served {
                            request,
                            client,
                            operation,
                            end_ns,
                        });
                    }
                }
            }
        }
    }

    /// Takes an operation whose client recorded the stores that it asked. Under a partition, one of
    /// those may lack a majority although the region has one.
    pub(super) fn attempted(
        &mut self,
        client: ClientId,
        operation: OperationRef<'_>,
        outcome: OutcomeRef<'_>,
        attempts: &[Attempt],
    ) {
        // The attempts of other operations do not tell which key they were for.
        if matches!(operation, OperationRef::Other(_)) {
            return;
        }
        access::visit(operation, |key, access| {
            let access = if only_read(operation, outcome) { Access::Read } else { access };
            let Some(epoch) = self.epoch_of(KeyMode::Raw, key) else { return };
            if self.current_trial(epoch, None).is_some() {
                return;
            }
            for &Attempt { store, begin_ns, end_ns, ref error, .. } in attempts.iter().rev() {
                let Some(trial) = self.current_trial(epoch, store) else { continue };
                if self.is_forbidden(trial, access, begin_ns) {
                    self.trials[trial].sent[access as usize] += 1;
                    if error.is_none() && matches!(outcome, OutcomeRef::Ok(_)) {
                        let key = Text(key.to_vec());
                        let request = Request { mode: KeyMode::Raw, key, access, begin_ns };
                        let operation = operation.name();
                        self.trials[trial].served.push(Served {
                            request,
                            client,
                            operation,
                            end_ns,
                        });
                    }
                    break;
                }
            }
        });
    }

    fn epoch_of(&self, mode: KeyMode, key: &[u8]) -> Option<usize> {
        match (mode, self.api) {
            (KeyMode::Raw, ApiVersion::V1) => self.epochs.of_key(key),
            _ => self.epochs.of_key(&mode.in_regions(self.api, key)),
        }
    }
}

/// Returns true for a CAS that found another value.
fn only_read(operation: OperationRef<'_>, outcome: OutcomeRef<'_>) -> bool {
    match (operation, outcome) {
        (OperationRef::Cas { .. }, OutcomeRef::Ok(answer)) => {
            !matches!(answer, AnswerRef::Cas { swapped: true, .. })
        }
        _ => false,
    }
}
