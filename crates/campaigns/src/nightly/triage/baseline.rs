//! What is special about the *baseline*, a build that is thought good: which of its programs take
//! the place of tonight's, and when passes there do not make a bug a regression.

use crate::{
    Rejection,
    ledger::{Build, Program},
    nightly::{records::bugs::OnBaseline, settings},
    statistics::Comparison,
};
use plan::config::{Config, hidden_line};

/// The beginnings of the panics that Rust has in every profile.
const IN_EVERY_PROFILE: [&str; 4] = [
    "called `Option::unwrap()`",
    "called `Result::unwrap()`",
    "index out of bounds",
    "internal error: entered unreachable code",
];

/// The user's baseline.
#[derive(Debug)]
pub struct Baseline {
    pub(super) config: Config,
    /// Its programs, before any run.
    pub(super) untried: OnBaseline,
}

impl Baseline {
    /// Checks its programs. The error says why it is left out.
    pub fn of(text: &str, parsed: &Result<Config, Rejection>) -> Result<Self, String> {
        let unusable = |why| format!("the baseline {:?} is left out: {why}", hidden_line(text));
        let config = settings::baseline::checked(parsed).map_err(unusable)?;
        let untried = OnBaseline {
            builds: settings::baseline::programs(&config).collect(),
            defects: config.cluster.defects_shown(),
            ..OnBaseline::default()
        };
        Ok(Self { config, untried })
    }
}

/// Returns tonight's build with the baseline's servers, or with its client program. `None` if it
/// has only a client program, and tonight's build has none.
pub fn in_place_of(baseline: &Config, tonight: Option<&Config>) -> Option<Config> {
    let client = tonight.and_then(|build| build.workload.client_command.clone());
    let (mut build, client) = match &baseline.workload.client_command {
        None => (baseline.clone(), client),
        Some(older) if client.is_some() => (tonight?.clone(), Some(older.clone())),
        Some(_) => return None,
    };
    build.workload.client_command = client;
    Some(build)
}

/// Takes back "regression" for a panic that may be a debug assertion, if the baseline may have been
/// compiled without those. Such an assertion can have any message.
pub fn allowing_for_assertions(
    result: OnBaseline,
    tonight: &[Build],
    panic: Option<&str>,
) -> OnBaseline {
    let may_be_assertion = panic
        .is_some_and(|message| !IN_EVERY_PROFILE.iter().any(|words| message.starts_with(words)));
    let both = Assertions::of(tonight).zip(Assertions::of(&result.builds));
    let has_fewer = both.is_some_and(|(own, baseline)| baseline < own);
    if result.answer != Comparison::Regression || !may_be_assertion || !has_fewer {
        return result;
    }
    let reason = "the panic may be a debug assertion, which the baseline may lack; build both with \
                  the same target of TiKV's Makefile";
    result.without_answer(reason)
}

/// Whether a TiKV has debug assertions. It reports its profile only if `make` has built it.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
enum Assertions {
    Off,
    Unknown,
    On,
}

impl Assertions {
    fn of(builds: &[Build]) -> Option<Self> {
        Some(match &*builds.iter().find(|build| build.program == Program::Tikv)?.profile {
            "release" | "dist_release" => Self::Off,
            "debug" => Self::On,
            _ => Self::Unknown,
        })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_baseline_without_debug_assertions_cannot_clear_itself_of_one() {
        use Comparison::{AlsoInBaseline, Regression, Undecided};
        let tikv = |profile: &str| {
            vec![Build { profile: profile.into(), ..Build::reported("tikv", "", "") }]
        };
        let assertion = Some("entries should not have been fetched");
        let unwrap = Some("called `Option::unwrap()` on a `None` value");
        for (tonight, baseline, panic, answer, expected) in [
            ("debug", "dist_release", assertion, Regression, Undecided),
            ("", "release", assertion, Regression, Undecided),
            ("debug", "", assertion, Regression, Undecided),
            ("debug", "debug", assertion, Regression, Regression),
            ("", "", assertion, Regression, Regression),
            ("release", "dist_release", assertion, Regression, Regression),
            ("debug", "release", unwrap, Regression, Regression),
            ("debug", "release", None, Regression, Regression),
            ("debug", "release", assertion, AlsoInBaseline, AlsoInBaseline),
        ] {
            let result = OnBaseline { answer, builds: tikv(baseline), ..OnBaseline::default() };
            let result = allowing_for_assertions(result, &tikv(tonight), panic);
            assert_eq!(result.answer, expected, "{tonight} and {baseline}: {panic:?}");
        }
    }

    /// The seed stands for the servers.
    fn build(seed: u64, client: Option<&str>) -> Config {
        let mut config = Config { seed, ..Config::default() };
        config.workload.client_command = client.map(Into::into);
        config
    }

    #[test]
    fn a_baseline_replaces_either_the_servers_or_the_client_program() {
        let tonight = build(2, Some("new"));
        assert_eq!(in_place_of(&build(1, None), Some(&tonight)), Some(build(1, Some("new"))));
        let older = build(1, Some("old"));
        assert_eq!(in_place_of(&older, Some(&tonight)), Some(build(2, Some("old"))));
        assert_eq!(in_place_of(&older, Some(&build(2, None))), None);
    }
}
