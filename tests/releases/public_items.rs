//! Renamed items behave as under their old names. `tests/released-api` checks that all items remain.

#![expect(deprecated, reason = "using the old names is the test")]

#[test]
fn renamed_methods_and_variants_keep_their_old_names() {
    use ::checker::{Collector, FindingKind, KeyCount};
    use ::cluster::{profile::Profile, read_mode::ReadMode, simulation};
    use ::histories::{ReadError, Source, export::Splitter, jsonl::Reader};
    use ::nemesis::{FaultKind, FaultRecord, ProcessState, Target};

    let _ = (Collector::hear, KeyCount::is_wrong, Splitter::hear, ::client::Security::http);
    let _ = (FaultKind::needs_simulation, FaultRecord::effect_in_words, <dyn Target>::calm);
    let _ = (simulation::Simulation::mend, simulation::Simulation::stopped);
    let _ = simulation::Simulation::set_weather;
    let _ = |source: Source| source.hear(|_| Ok::<_, ReadError>(()));
    let _ = |reader: Reader<&[u8]>| reader.hear(|_| Ok::<_, ReadError>(()));

    assert!(matches!(FindingKind::Phantom, FindingKind::PhantomValue));
    assert!(matches!(FindingKind::Dirty, FindingKind::FailedWriteObserved));
    assert!(matches!(FindingKind::NonMonotonicRead, FindingKind::BackwardsForOneClient));
    assert!(matches!(ProcessState::Paused, ProcessState::Stopped));
    assert_eq!(simulation::ProcessState::Stopped, simulation::SimulatedProcessState::Paused);
    assert_eq!(simulation::PD_ADDRESS, simulation::pd_address(1));
    assert_eq!(Profile::from_name("tikv"), Some(Profile::Tikv));
    assert_eq!(ReadMode::from_name("lease"), Some(ReadMode::Lease));
}
