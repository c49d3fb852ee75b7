//! The `next` row that ends every failure: the commands that lead towards its cause.

use explain::Explanation;
use judge::{Verdict, diagnosis::counterexamples};
use plan::{Plan, kind::Reduction};
use report::Form;
use run_directory::{RunDirectory, shown_path};
use std::{collections::BTreeSet, path::Path};
use text::{shell::shell_word, words::decimal_seconds};

/// Events are listed from at most this long before a failure began.
const BEFORE_NS: u64 = 30_000_000_000;
/// A fault is recorded up to this long before it takes effect.
const SIGNAL_NS: u64 = 100_000_000;
/// The number of clients that a command selects.
const CLIENTS_MAX: usize = 8;

/// Commands, each with its purpose.
#[derive(Debug, Default)]
#[must_use]
pub struct Next(Vec<(&'static str, String)>);

impl Next {
    /// Returns the steps after a run whose verdict is written. There are none unless it failed.
    pub(crate) fn after(run: &RunDirectory) -> Self {
        text::complain(Verdict::read(run))
            .flatten()
            .map_or_else(Self::default, |it| Self::after_check(run, &it))
    }

    /// Returns the steps after a run was checked. There are none unless it failed.
    pub fn after_check(run: &RunDirectory, assessment: &Verdict) -> Self {
        match assessment.failure() {
            Some(_) => Self::default().examine(run, assessment).shrink(run.path()),
            None => Self::default(),
        }
    }

    /// Adds a command. The arguments are already quoted.
    pub fn step(mut self, purpose: &'static str, arguments: &str) -> Self {
        self.0.push((purpose, format!("jepsen-tikv {arguments}")));
        self
    }

    /// Adds the command that shows the evidence of a run's failure, if it failed.
    pub fn examine(self, run: &RunDirectory, assessment: &Verdict) -> Self {
        let Some(first) = assessment.findings.iter().find(|it| it.severity.is_failure()) else {
            return self;
        };
        let explanations = assessment.explained();
        if let Some(it) = explanations.first().filter(|it| {
            it.findings.contains(&first.identity)
                && (!it.is_of_transactions() || it.protocol.rule.is_some())
        }) && let Some((key, to_ns)) = it.key.as_ref().zip(it.at_ns)
        {
            // The older value may have been written long before the rest of the example.
            let recent = it.example.iter().skip((it.example.len() > 2).into());
            let recent = recent.map(|it| it.invoke_ns);
            let recent = recent.chain(it.trigger().map(|it| it.at_ns)).chain(it.since_ns);
            let lead_ns = if it.marked.is_empty() { 0 } else { SIGNAL_NS };
            let from_ms = recent.fold(to_ns, u64::min).saturating_sub(lead_ns) / 1_000_000;
            let [from, to] = [from_ms, to_ns / 1_000_000]
                .map(|ms| decimal_seconds(ms.saturating_mul(1_000_000), 3));
            let (run, key) = (path_word(run.path()), shell_word(&key.to_string()));
            let joint = if key.trim_start_matches('\'').starts_with('-') { '=' } else { ' ' };
            let clients = clients_flag(&it.example.iter().filter_map(|it| it.client).collect());
            let arguments =
                format!("report {run} --key{joint}{key}{clients} --during {from}..{to}");
            return self.step(
                "List the example and the events around it, or add --open to step through them:",
                &arguments,
            );
        }
        let example =
            report::html::example(assessment).filter(|_| first.check == judge::OPERATIONS);
        let file = example.and_then(|it| counterexamples::file_of(assessment, it));
        if let Some(file) = file.map(|it| run.path().join(it)).filter(|it| it.is_file()) {
            return self.list(&file);
        }
        let run = path_word(run.path());
        let own = explanations.iter().find(|it| it.findings.contains(&first.identity));
        match own.filter(|it| !it.events.is_empty()).and_then(selection) {
            Some(flags) => self.step(
                "List the events that led to it, or add --open to step through them:",
                &format!("report {run} {flags}"),
            ),
            None => self.step("Read the evidence in the report:", &format!("report {run} --open")),
        }
    }

    /// Adds the command that lists a counterexample.
    pub fn list(self, counterexample: &Path) -> Self {
        let arguments = format!("report {} --list", path_word(counterexample));
        self.step("List the conflicting operations and the faults around them:", &arguments)
    }

    /// Adds the command that prints the summary of one of several runs or histories.
    pub fn check(self, failed: &Path) -> Self {
        self.step("Examine the first failure:", &format!("check {}", path_word(failed)))
    }

    /// Adds the command that shrinks a run, if it has a plan that can be shrunk.
    pub fn shrink(self, run: &Path) -> Self {
        let files = RunDirectory::at(run.to_owned());
        let Ok(plan) = Plan::read(&files.plan()) else { return self };
        let words = plan.named_again(run);
        let reduction = plan.traits().reduction;
        if matches!(reduction, Reduction::WithinRun(_)) && files.episode(1).exists() {
            // The search has shrunk its findings already.
            let number =
                text::complain(Verdict::read(&files)).flatten().as_ref().and_then(foremost_episode);
            let episode = plan.named_again(&files.episode(number.unwrap_or(1)));
            self.step("Run the first finding again:", &format!("replay {episode}"))
        } else if matches!(reduction, Reduction::WithinRun(_) | Reduction::Never(_)) {
            self.step("See how often it fails:", &format!("replay {words} --times 3"))
        } else {
            // An attempt with earlier rounds takes minutes.
            let time = if files.rounds().is_dir() { "1h" } else { "5m" };
            let arguments = format!("shrink {words} --for {time}");
            self.step("Find a small plan that fails in the same way:", &arguments)
        }
    }

    /// Prints the commands to stderr.
    pub fn note(self) {
        for (_, command) in self.0 {
            text::note(format_args!("next: {command}"));
        }
    }

    /// Prints the row.
    pub fn print(self) {
        for (index, (purpose, command)) in self.0.iter().enumerate() {
            let label = if index == 0 { "next" } else { "" };
            for line in report::bug_lines((label, purpose), None, command, Form::of_stdout()) {
                text::prepared(&line);
            }
        }
    }
}

/// Selects the events of a failure without a key, and its example. A stall without one is listed
/// until it has begun, since nothing happens afterwards.
fn selection(it: &Explanation) -> Option<String> {
    let since_ns = it.since_ns.or(it.at_ns)?;
    let step = it.example.first();
    let times = it.events.iter().map(|it| it.at_ns).filter(|ns| Some(*ns) <= it.at_ns);
    let recent = times.clone().filter(|ns| ns.saturating_add(BEFORE_NS) >= since_ns).min();
    let from_ns =
        it.trigger().map(|it| it.at_ns).or(recent).map_or(since_ns, |ns| ns.min(since_ns));
    let end_ns =
        if step.is_some() { it.until_ns } else { it.at_ns.filter(|_| it.until_ns.is_none()) };
    let to_ns = times.chain(end_ns).fold(since_ns, u64::max);
    let [from, to] = [from_ns.saturating_sub(SIGNAL_NS), to_ns]
        .map(|ns| decimal_seconds(ns - ns % 1_000_000, 3));
    let is_own = |store: &u64| {
        step.is_none_or(|it| it.server.is_some_and(|it| it.store == *store))
            && it.trigger().is_none_or(|it| it.store == Some(*store))
    };
    let flags = match (step.and_then(|it| it.client), it.store.filter(is_own)) {
        (Some(client), _) => format!("--client {client} "),
        (None, Some(store)) => format!("--client nemesis --store {store} "),
        // A crash soon follows its trigger, and the faults alone would lack that.
        (None, None) if it.until_ns.is_none() && it.trigger().is_some() => String::new(),
        (None, None) => "--client nemesis ".into(),
    };
    Some(format!("{flags}--during {from}..{to}"))
}

/// Selects the clients of an example, if it is a conflict between a few.
fn clients_flag(clients: &BTreeSet<i64>) -> String {
    if !(2..=CLIENTS_MAX).contains(&clients.len()) || clients.iter().any(|it| *it < 0) {
        return String::new();
    }
    format!(" --client {}", clients.iter().map(i64::to_string).collect::<Vec<_>>().join(","))
}

/// Returns the number of the finding that the summary shows first. New ones precede known bugs.
pub(crate) fn foremost_episode(run: &Verdict) -> Option<u32> {
    run.findings.iter().find_map(|it| match it.subject {
        Some(findings::Subject::Episode(number)) => Some(number),
        _ => None,
    })
}

/// Returns a path as one word of a command, which is not taken for a flag.
pub fn path_word(path: &Path) -> String {
    let shown = shown_path(path);
    let prefix = if shown.is_empty() || shown.starts_with('-') { "./" } else { "" };
    shell_word(&format!("{prefix}{shown}"))
}
