//! Finds the responders of operations that a timeline does not hold, for a listing of any length.

use crate::timeline::{
    Operation, Timeline,
    operation::StoreAttempt,
    routes::{self, Routes},
};
use histories::{Attempt, EventRef, Process, WhatRef};
use rustc_hash::FxBuildHasher;
use std::collections::HashMap;

/// Pairs invocations with their completions. It needs no timeline until [`Timeline::catch_up`].
#[derive(Debug, Default)]
pub struct Follower {
    open: HashMap<u64, Operation, FxBuildHasher>,
    /// The attempts of the operations that completed since the last catching up.
    attempts: Vec<StoreAttempt>,
    /// Those of these operations that tell where their clients sent later requests.
    rerouting: Vec<Operation>,
}

impl Follower {
    /// Takes the next event. Returns the operation that it completes, if that `is_wanted`.
    pub fn observe(
        &mut self,
        event: EventRef<'_>,
        attempts: &[Attempt],
        is_wanted: bool,
    ) -> Option<Operation> {
        let Process::Client(client) = event.process else { return None };
        match event.what {
            WhatRef::Invoke(request) => {
                self.open.insert(client, Operation::invoked(event, client, request));
                None
            }
            WhatRef::Complete(_, outcome) => {
                let mut operation = self.open.remove(&client)?;
                let attempts = if is_wanted { attempts } else { &[] };
                operation.complete(event, outcome, attempts, &mut self.attempts);
                if routes::may_change_route(&operation) {
                    self.rerouting.push(operation.clone());
                }
                is_wanted.then_some(operation)
            }
            WhatRef::FaultInvoke(_) | WhatRef::FaultComplete(_) => None,
        }
    }

    /// The memory that it holds until the next catching up, roughly.
    pub fn bytes(&self) -> usize {
        size_of_val(&self.attempts[..]) + size_of_val(&self.rerouting[..])
    }
}

impl Timeline {
    /// Prepares the timeline for a [`Follower`].
    #[must_use]
    pub fn without_operations(self) -> Self {
        let routes = Routes::of(&[], &self.events);
        Self { operations: Vec::new(), attempts: Vec::new(), routes, ..self }
    }

    /// Until the next call, it can find the responders of the operations that the follower has
    /// returned since the previous one.
    pub fn catch_up(&mut self, follower: &mut Follower) {
        self.attempts = std::mem::take(&mut follower.attempts);
        for operation in follower.rerouting.drain(..) {
            self.routes.observe(&operation);
        }
    }
}
