//! Admits tests by weight, so that together they need no more cores than the machine has.
//!
//! The weights are those of `.config/nextest.toml`. Nextest runs each test in its own process and
//! applies them itself. Under `cargo test`, a test waits here before it first starts the tester,
//! and keeps its slots until its thread ends.

use std::{
    num::NonZero,
    sync::{Condvar, Mutex},
    thread,
};

/// A test without a weight takes one slot. `.ci/run` gives nextest the same number.
const SLOTS_PER_CORE: usize = 4;

static MACHINE: Slots = Slots::new();

thread_local! {
    static PERMIT: Permit<'static> = {
        let total = thread::available_parallelism().map_or(1, NonZero::get) * SLOTS_PER_CORE;
        MACHINE.take(weight(thread::current().name().unwrap_or_default()), total)
    };
}

/// Waits until the machine has room for the current test.
pub fn admit() {
    // Only a test's own thread is named after it. Its other threads share its permit.
    if thread::current().name().is_some_and(|name| name.contains("::")) {
        PERMIT.with(|_| ());
    }
}

struct Slots {
    /// Held while waiting, so that light tests do not overtake a heavy one for ever.
    turn: Mutex<()>,
    taken: Mutex<usize>,
    released: Condvar,
}

struct Permit<'a> {
    slots: &'a Slots,
    weight: usize,
}

impl Slots {
    const fn new() -> Self {
        Self { turn: Mutex::new(()), taken: Mutex::new(0), released: Condvar::new() }
    }

    fn take(&self, weight: usize, total: usize) -> Permit<'_> {
        let (_turn, weight) = (self.turn.lock().expect("unpoisoned"), weight.min(total));
        let taken = self.taken.lock().expect("unpoisoned");
        let taken = self.released.wait_while(taken, |taken| *taken + weight > total);
        *taken.expect("unpoisoned") += weight;
        Permit { slots: self, weight }
    }
}

impl Drop for Permit<'_> {
    fn drop(&mut self) {
        *self.slots.taken.lock().expect("unpoisoned") -= self.weight;
        self.slots.released.notify_one();
    }
}

/// Returns each `test(PART)` of nextest's overrides in order, with the weight that it is given.
fn overrides() -> Vec<(String, Option<usize>)> {
    let config: toml::Table = include_str!("../../.config/nextest.toml").parse().expect("TOML");
    let mut found = Vec::new();
    for entry in config["profile"]["default"]["overrides"].as_array().expect("overrides") {
        // The only text that is used for a weight means the whole machine.
        let weight = entry.get("threads-required");
        let weight = weight.map(|it| it.as_integer().map_or(usize::MAX, |it| it as usize));
        let terms = entry["filter"].as_str().expect("a filter").split('|');
        let parts = terms.filter_map(|it| it.trim().strip_prefix("test(")?.strip_suffix(')'));
        found.extend(parts.map(|part| (part.to_owned(), weight)));
    }
    found
}

fn weight(test: &str) -> usize {
    let mut matching = overrides().into_iter().filter(|(part, _)| test.contains(part));
    matching.find_map(|(_, weight)| weight).unwrap_or(1)
}

#[test]
fn every_override_names_a_test() {
    let this = std::env::current_exe().expect("a path");
    let list = std::process::Command::new(this).arg("--list").output().expect("it runs");
    let list = String::from_utf8_lossy(&list.stdout);
    let mut unused = overrides();
    unused.retain(|(part, _)| !list.contains(part));
    assert_eq!(unused, []);
    assert!(weight("real_tikv::cases::partitions") > weight("cli::anything"));
}

#[test]
fn every_weight_is_admitted_and_the_total_is_never_exceeded() {
    let slots = &Slots::new();
    thread::scope(|scope| {
        for weight in [1, 1, 2, 3, 4, usize::MAX] {
            scope.spawn(move || {
                for _ in 0..50 {
                    let _permit = slots.take(weight, 4);
                    thread::yield_now();
                    let taken = *slots.taken.lock().expect("unpoisoned");
                    assert!((weight.min(4)..=4).contains(&taken), "{taken}");
                }
            });
        }
    });
    assert_eq!(*slots.taken.lock().expect("unpoisoned"), 0);
}
