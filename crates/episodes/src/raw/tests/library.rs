//! The model on calls of a client library, which meet errors and may have unknown outcomes.

use super::{
    super::{
        check::{Symptom, violations},
        library::LibraryGenerator,
    },
    *,
};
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
    let library = Library { verbs: verbs.clone(), flags: vec![Flag::KeyOnly] };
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
