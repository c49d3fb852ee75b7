//! Fits the tests of the user's client program to what its handshakes declare.
//!
//! A test is left out only if the program declines it. After any other outcome it stays, and its run
//! reports the error. So no failure of the program or the cluster can shrink what a pass requires.

#[cfg(test)]
mod tests;

use crate::{
    CampaignError,
    agenda::Test,
    attempts::held::folder::ClustersFolder,
    ledger::Role,
    nightly::{
        records::{folders, nights::past::PastNight, results::Results},
        settings::matrix::Matrix,
    },
};
use plan::{Plan, config::TransactionMode};
use run::{
    client_support::{self, HandshakeError, Response},
    interrupt::{Interrupt, Urgency},
};
use run_directory::RunDirectory;
use std::{collections::BTreeMap, path::Path, time::Duration};

/// Asks the program on each target, and removes the tests that it does not support.
pub fn fit(results: &mut Results, interrupt: &Interrupt) {
    let Results { matrix, journal, folder, past, .. } = results;
    let shard = journal.header.shard;
    for tests in by_target(matrix).into_values() {
        if !tests.iter().any(|test| matrix.is_in(shard, &test.cell.label)) {
            continue;
        }
        text::note("asking the client program what it supports");
        match ask(&candidates(&tests), folder, interrupt) {
            Ok(responses) => keep_supported(matrix, &tests, responses, past),
            Err(_) if interrupt.urgency() != Urgency::None => break,
            Err(error) => {
                text::note(format_args!("warning: the client gets all its tests, since {error}"));
            }
        }
    }
}

fn by_target(matrix: &Matrix) -> BTreeMap<String, Vec<Test>> {
    let mut all = BTreeMap::<_, Vec<_>>::new();
    for test in matrix.tests().filter(|test| matches!(test.step.role, Role::ClientTest { .. })) {
        all.entry(test.step.target.clone()).or_default().push(test);
    }
    all
}

fn candidates(tests: &[Test]) -> Vec<Plan> {
    tests.iter().flat_map(forms).collect()
}

/// Returns the plans that can stand for a test, the most demanding first.
fn forms(test: &Test) -> Vec<Plan> {
    let plan = &test.cell.plan;
    let mut forms = vec![plan.clone()];
    if plan.traits().has_schedule && plan.config.workload.name.is_transactional() {
        let mut optimistic = plan.clone();
        optimistic.config.workload.transactions.mode = TransactionMode::Optimistic;
        forms.push(optimistic);
    }
    forms
}

fn ask(
    plans: &[Plan],
    night: &Path,
    interrupt: &Interrupt,
) -> Result<Vec<Response>, CampaignError> {
    let parent = folders::runs(night)?;
    let clusters = ClustersFolder::create(&parent)
        .map_err(|error| CampaignError::File("create", parent, error))?;
    let home = RunDirectory::create_apart(clusters.path(), "handshakes")?;
    let runtime = targets::servers::core_share::client_runtime().map_err(CampaignError::System)?;
    let responses = runtime.block_on(client_support::ask(plans, &home, interrupt));
    runtime.shutdown_timeout(Duration::from_secs(5));
    Ok(responses?)
}

/// `responses` are those for the [`candidates`] of the tests.
fn keep_supported(
    matrix: &mut Matrix,
    tests: &[Test],
    responses: Vec<Response>,
    past: &[PastNight],
) {
    // A program that supports nothing must not pass.
    if responses.iter().all(Result::is_err) {
        return;
    }
    let mut responses = responses.into_iter();
    for test in tests {
        let label = &test.cell.label;
        let mut earlier_rows = past.iter().flat_map(|night| &night.rows);
        let has_worked = earlier_rows.any(|row| row.label == *label && row.outcome.is_verdict());
        let mut chosen = None;
        let mut why_not = String::new();
        for (plan, response) in forms(test).into_iter().zip(&mut responses) {
            match response {
                Err(error) if declines(&error, has_worked) => why_not = error.to_string(),
                _ => chosen = chosen.or(Some(plan)),
            }
        }
        match chosen {
            Some(plan) => matrix.replace_plan(label, plan),
            None => matrix.rule_out(label, why_not),
        }
    }
}

/// An error response rejects the settings, but is also how a program reports that its library could
/// not connect. For a test that has worked before, the latter is likelier.
fn declines(error: &HandshakeError, has_worked: bool) -> bool {
    match error {
        HandshakeError::Unsupported(_) => true,
        HandshakeError::Rejected(_) => !has_worked,
        HandshakeError::Failed(_) => false,
    }
}
