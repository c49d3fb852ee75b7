//! The model on calls of a client library, which meet errors and may have unknown outcomes.

use super::{
    super::{
        check::{Symptom, violations},
        library::LibraryGenerator,
    },
    *,
};
use findings::progress::Scope;
use plan::episodes::episode::Fate;

/// The symptom of a put of v1, a put of v2 with this response, and gets with these.
fn symptom(second: Response, gets: &[(Response, bool)]) -> Option<Symptom> {
    let put = json!({"step": "put", "bytes": 8});
    let steps = [vec![put; 2], vec![json!({"step": "get"}); gets.len()]].concat();
    let sequence = sequence("v1", steps.into());
    let responses = [(Response::Done, false), (second, true)].into_iter().chain(gets.to_vec());
    let call = |(step, (response, has_errors)): (usize, (Response, bool))| Call {
        step,
        client: 0,
        verb: sequence.steps[step].verb,
        keys: 0..1,
        id: step as u32 + 1,
        time_us: 10 * step as u64..10 * step as u64 + 5,
        response,
        errors: Errors { fates: vec![Fate::Lost; has_errors.into()], ..Errors::default() },
    };
    let calls = responses.enumerate().map(call).collect();
    let trace = Trace { calls, library: Some("own".into()), ..Trace::default() };
    violations(&sequence, &trace).first().map(|violation| violation.symptom)
}

fn got(id: u32) -> (Response, bool) {
    let mut pairs = Pairs::default();
    pairs.push(0, Value::new(id, 8));
    (Response::Pairs(pairs), false)
}

#[test]
fn a_library_is_held_to_what_it_told_the_application() {
    let unknown = || Response::Unknown("timed out".into());
    let failed = || Response::Refused("abort".into());
    let nothing = (Response::Pairs(Pairs::default()), true);
    for (second, gets, expected) in [
        (unknown(), vec![got(1), got(1)], None),
        (unknown(), vec![got(2), got(2)], None),
        (unknown(), vec![got(2), got(1)], Some(Symptom::NoOrder)),
        (unknown(), vec![nothing], Some(Symptom::MissingValue)),
        (failed(), vec![got(1)], None),
        (failed(), vec![got(2)], Some(Symptom::PhantomValue)),
        (Response::Done, vec![got(1)], Some(Symptom::OldValue)),
        (Response::Done, vec![(failed(), true)], None),
        (Response::Done, vec![(failed(), false)], Some(Symptom::Unreadable)),
        (Response::Hung, vec![], Some(Symptom::StuckClient)),
        (Response::Crashed("it exited".into()), vec![], Some(Symptom::ClientCrash)),
    ] {
        assert_eq!(symptom(second.clone(), &gets), expected, "{second:?}, {gets:?}");
    }
}

#[test]
fn its_sequences_have_only_its_calls_and_errors_that_a_store_can_send() {
    let verbs = vec![Verb::Get, Verb::Put, Verb::Scan, Verb::Cas];
    let library =
        Library { verbs: verbs.clone(), flags: vec![Flag::KeyOnly], ..Library::default() };
    let mut generator = LibraryGenerator::new(1, library, Format::V1);
    let all: Vec<_> = (0..300).map(|_| generator.sequence()).collect();
    for sequence in &all {
        assert_eq!(sequence.check().and(sequence.check_for_library()), Ok(()));
    }
    let steps = || all.iter().flat_map(|sequence| &sequence.steps);
    for step in steps().filter(|step| !matches!(step.verb, Verb::Split | Verb::Merge)) {
        assert!(verbs.contains(&step.verb) && !step.has(Flag::Reverse), "{step:?}");
        let is_late = |fate: &Fate| matches!(fate, Fate::FailsLate(_));
        assert!(step.verb.is_write() || !step.errors.fates.iter().any(is_late), "{step:?}");
    }
    assert!(steps().any(|step| step.errors.fates.len() == 2));
    assert!(steps().any(|step| step.errors.pd_refuses));
}

#[test]
fn a_failed_write_counts_against_a_library_only_without_an_injected_error() {
    let batch = json!({"step": "batch-put", "count": 2, "bytes": 8});
    let sequence = sequence("v1", json!([batch, {"step": "split", "key": 1}, batch]));
    let counts = |library: Option<&str>, has_errors: bool| {
        let call = |step: usize, response| Call {
            step,
            client: 0,
            verb: Verb::BatchPut,
            keys: 0..2,
            id: 1,
            time_us: 0..1,
            response,
            errors: Errors { fates: vec![Fate::Lost; has_errors.into()], ..Errors::default() },
        };
        let calls = vec![call(0, Response::Done), call(2, Response::Unknown("no".into()))];
        let trace = Trace { calls, library: library.map(Into::into), ..Trace::default() };
        let mut all = Vec::new();
        super::super::attempts::count(&mut all, &sequence, &trace);
        all.into_iter().map(|own| (own.scope, own.ok, own.failed)).collect::<Vec<_>>()
    };
    assert_eq!(counts(Some("own"), false), [(Scope::Any, 1, 0), (Scope::Across, 0, 1)]);
    assert_eq!(counts(Some("own"), true), [(Scope::Any, 1, 0)]);
    assert_eq!(counts(None, false), [(Scope::Any, 1, 0)]);
}
