//! The generator, and the search on a bed that only pretends to have stores.

use super::{super::generate::Generator, *};
use crate::raw::RawObserver;
use crate::{Observer, Totals};

#[test]
fn generated_sequences_are_valid_repeatable_and_use_every_verb_and_flag() {
    let draw = |turn: u64| {
        let mut generator = Generator::new(1, turn, true);
        let cluster = generator.cluster(Format::ALL[turn as usize % 3]);
        let shared = generator.wave(&cluster, turn.is_multiple_of(4));
        let wave: Vec<_> = (0..8).map(|_| generator.sequence(&shared)).collect();
        assert!(wave.iter().all(|it| share_wave(it, &shared) && it.check().is_ok()), "{wave:?}");
        wave
    };
    assert_eq!(draw(0), draw(0));
    let all: Vec<_> = (0..40).flat_map(draw).collect();
    let steps = || all.iter().flat_map(Sequence::all_steps);
    for verb in Verb::ALL {
        assert!(steps().any(|it| it.verb == verb), "{verb:?}");
        for flag in verb.flags() {
            assert!(steps().any(|it| it.verb == verb && it.has(*flag)), "{verb:?} {flag:?}");
        }
    }
    let sizes: [fn(&Step) -> u32; 3] =
        [|it| it.count / 512, |it| it.times / 100, |it| it.bytes / 32_768];
    assert!(sizes.iter().all(|size| steps().any(|it| size(it) > 0)));
}

/// Its stores crash at a reverse batch scan, and refuse all else. A wave takes 100 ms.
#[derive(Default)]
struct Brittle {
    /// The size of each wave, and whether it crashed.
    waves: Vec<(usize, bool)>,
    is_silent: bool,
    has_read_ttl: bool,
    library: Option<Library>,
}

impl Bed for Brittle {
    fn elapsed(&self) -> Duration {
        Duration::from_millis(100) * self.waves.len() as u32
    }

    fn is_tikv(&self) -> bool {
        true
    }

    fn library(&self) -> Option<Library> {
        self.library.clone()
    }

    fn discard_data(&mut self) {}

    fn late_exit(&mut self) -> Option<Trouble> {
        None
    }

    fn execute(
        &mut self,
        wave: &[Sequence],
        _: &dyn Fn() -> bool,
    ) -> Result<(Vec<Trace>, Option<Trouble>), Trouble> {
        assert!(wave.iter().all(|it| share_wave(it, &wave[0])));
        let crashes = wave
            .iter()
            .flat_map(Sequence::all_steps)
            .any(|it| it.verb == Verb::BatchScan && it.has(Flag::Reverse));
        self.has_read_ttl |= wave.iter().any(|it| it.has(Verb::GetTtl));
        self.waves.push((wave.len(), crashes));
        let silence = self.is_silent.then(|| Trouble::Other("no response".into()));
        Ok((
            vec![Trace::default(); wave.len()],
            silence.or(crashes.then(|| Trouble::Crash("oops (a.rs:1)".into()))),
        ))
    }
}

#[derive(Default)]
struct Final(Vec<RawFinding>, &'static str);

impl RawObserver for Final {
    fn found_raw(&mut self, finding: &RawFinding, is_new: bool) {
        self.0.extend((!is_new).then(|| finding.clone()));
    }
}

impl Observer for Final {
    fn has_seen(&self, bug: &str) -> bool {
        self.1 == bug
    }

    fn should_stop(&self) -> bool {
        false
    }
}

fn search(bed: &mut Brittle) -> (Totals, Vec<RawFinding>) {
    let mut found = Final::default();
    (run(&Goal::Search(1, vec![Format::V1], Duration::from_secs(6)), bed, &mut found), found.0)
}

#[test]
fn a_crash_is_traced_to_its_sequence_shrunk_and_then_avoided() {
    let mut bed = Brittle::default();
    let (totals, found) = search(&mut bed);
    let smallest = sequence("v1", json!([{"step": "batch-scan", "flags": ["reverse"]}]));
    assert_eq!(found.iter().map(RawFinding::sequence).collect::<Vec<_>>(), [&smallest]);
    let whole = || bed.waves.iter().filter(|it| it.0 >= bed.waves[0].0);
    assert!(whole().count() > 8 && whole().filter(|it| it.1).count() == 1, "{:?}", bed.waves);
    assert_eq!(totals.stopped_by.as_deref(), Some("no sequence read a value back under API V1"));
}

#[test]
fn a_search_gives_up_on_stores_that_do_not_respond() {
    let (totals, found) = search(&mut Brittle { is_silent: true, ..Brittle::default() });
    assert_eq!(
        (totals.episodes, totals.stopped_by.as_deref(), found.len()),
        (0, Some("no response"), 0)
    );
}

#[test]
fn an_incomplete_search_begins_no_wave_after_its_time() {
    let mut bed = Brittle { is_silent: true, ..Brittle::default() };
    let goal = Goal::Search(1, Format::ALL.into(), Duration::from_millis(50));
    let totals = run(&goal, &mut bed, &mut Final::default());
    assert_eq!((bed.waves.len(), totals.stopped_by.as_deref()), (1, Some("no response")));
}

#[test]
fn a_crash_that_an_earlier_run_has_shown_is_avoided_from_the_start() {
    for (seen, is_risked) in [("raw-cf-panic", true), ("key-ttl-panic", false)] {
        let (mut bed, time) = (Brittle::default(), Duration::from_secs(1));
        run(&Goal::Search(1, vec![Format::V1], time), &mut bed, &mut Final(Vec::new(), seen));
        assert_eq!(bed.has_read_ttl, is_risked, "{seen}");
    }
}

#[test]
fn a_race_is_replayed_alone_and_then_beside_its_copies() {
    let race = json!({"step": "put", "during": {"step": "get"}});
    let wait = json!({"step": "wait"});
    for (steps, has_copies) in [
        (json!([race]), true),
        (json!([wait, race]), true),
        (json!([{"step": "put"}]), false),
        (json!([wait, {"step": "put"}]), false),
    ] {
        let (mut bed, all) = (Brittle::default(), vec![sequence("v1", steps)]);
        run(&Goal::Replay(all, Duration::ZERO), &mut bed, &mut Final::default());
        assert_eq!((bed.waves[0].0, bed.waves.iter().any(|it| it.0 > 1)), (1, has_copies));
    }
}

#[test]
fn a_search_with_a_library_begins_no_sequence_after_its_time() {
    let library = Library { verbs: vec![Verb::Get, Verb::Put], ..Library::default() };
    let mut bed = Brittle { library: Some(library), ..Brittle::default() };
    let goal = Goal::Search(1, vec![Format::V1], Duration::from_millis(250));
    run(&goal, &mut bed, &mut Final::default());
    assert_eq!(bed.waves, [(1, false); 3]);
}
