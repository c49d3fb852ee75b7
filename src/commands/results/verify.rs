//! `verify`: checks the proof of a verdict, without the checker.
//!
//! In: a proof and its history. Out: yes, or the first thing that is wrong. All of the judgement is
//! in the crate `verifier`.

use super::named_run::history;
use crate::{
    cli::VerifyArgs,
    failure::{Exit, Failure},
};
use histories::{ReadError, source};
use std::{
    fs::File,
    io::{BufRead, BufReader},
};
use text::words::counted;
use verifier::{Calls, Kind, Proved, verify};

/// Checks a proof.
pub fn command(args: &VerifyArgs) -> Result<Exit, Failure> {
    let history = history(&args.history)?;
    let no_input = |error: &dyn std::fmt::Display, path: &std::path::Path| {
        Failure::new(Exit::NoInput, format!("cannot read {}: {error}", path.display()))
    };
    let (mut calls, mut has_unproved_responses) = (Calls::default(), false);
    source::stream(&history, args.reading.options())
        .and_then(|source| {
            has_unproved_responses = !source.impossible_responses().is_empty();
            source.assuming(args.reading.conventions()).visit(|event| {
                calls.push(event);
                Ok::<(), ReadError>(())
            })
        })
        .map_err(|error| judge::unreadable(&history, &error))?;
    let proof = File::open(&args.proof).map_err(|error| no_input(&error, &args.proof))?;
    match verify(calls, BufReader::new(proof).lines()) {
        Err(why) => {
            text::result(format_args!("no: {why}"));
            Ok(Exit::Invalid)
        }
        Ok(Proved { contradiction: Some(event), .. }) => {
            text::result(format_args!(
                "yes: the response to the scan of event {event} contradicts its request, \
                 whatever the keys held"
            ));
            Ok(Exit::Valid)
        }
        Ok(Proved { valid, invalid, unproved, transactions, .. }) => {
            let keys = format!(
                "{} proved linearizable, {invalid} proved not linearizable, {unproved} without a proof",
                counted(valid, "key")
            );
            let about = transactions.map(|kind| match kind {
                Kind::Valid => "the transactions have an order that explains every response",
                Kind::Invalid => {
                    "the transactions provably have no order that explains every response"
                }
                Kind::Unproved => "the transactions have no proof",
            });
            // A history of transactions has no other keys.
            let keys = (about.is_none() || valid + invalid + unproved > 0).then_some(keys);
            let more = (has_unproved_responses && invalid == 0)
                .then_some("the impossible responses have no proof");
            let said: Vec<&str> = keys.as_deref().into_iter().chain(about).chain(more).collect();
            let is_whole = unproved == 0 && transactions != Some(Kind::Unproved) && more.is_none();
            text::result(format_args!("yes: {}", said.join("; ")));
            if !is_whole {
                text::note("the proof is correct but incomplete, so the exit code is 2");
            }
            Ok(if is_whole { Exit::Valid } else { Exit::Unknown })
        }
    }
}
