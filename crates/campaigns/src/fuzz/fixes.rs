//! The known bugs that a user has declared fixed, and the plans that test each fix.
//!
//! In: a bug's name and the user's target. Out: the bug's plan on that target, with the user's
//! settings, so that a workaround is tested like a patch.

use super::{Space, Sweep, sweep::ROUNDS};
use crate::{
    CampaignError, Rejection, RequestedTest,
    known::{REPEATS, Reproducer},
};
use findings::known;
use plan::{Plan, config::UserCommand};
use targets::{preflight::survey::surveyed, servers::has_failpoints};

/// Without failpoints such a plan runs, but says nothing about its bug if it passes.
const NEEDS_FAILPOINTS: &str = "its plan needs a build with failpoints";

/// A bug that was declared fixed.
#[derive(Debug, Clone)]
pub struct Fix {
    pub(crate) bug: &'static str,
    /// The plan that shows the bug, or the reason why it cannot run.
    pub(crate) plan: Result<Plan, String>,
}

impl Fix {
    /// Prepares the test of a registered bug. A plan that needs a client program gets `client`.
    /// `requested` is needed if the bug's [`Reproducer`] is flags, and is what they ask for on this target.
    pub fn new(
        name: &str,
        space: &Space,
        client: Option<UserCommand>,
        seed: u64,
        requested: Option<&Result<RequestedTest, Rejection>>,
    ) -> Result<Self, CampaignError> {
        let bug = Self::registered(name)?;
        let plan = plan(bug, space, seed, requested).and_then(|plan| with_client(plan, client));
        Ok(Self { bug, plan })
    }

    /// Rejects a name that the registry lacks.
    pub(crate) fn registered(name: &str) -> Result<&'static str, CampaignError> {
        known::named(name).map(|it| it.name).ok_or_else(|| {
        CampaignError::Settings(format!(
            "{name:?} is declared fixed, but is not a known bug; docs/track-record.md has the names"
        ))
    })
    }

    /// Returns a warning if the fix cannot be tested.
    pub(crate) fn warning(&self) -> Option<String> {
        let (name, why) = (Self::name(self.bug), self.plan.as_ref().err()?);
        Some(format!("warning: {name} cannot be tested, so this search cannot pass: {why}"))
    }

    /// Names the fix of a bug in a sentence.
    pub(crate) fn name(bug: &str) -> String {
        format!("the fix of {bug}")
    }
}

fn plan(
    bug: &str,
    space: &Space,
    seed: u64,
    requested: Option<&Result<RequestedTest, Rejection>>,
) -> Result<Plan, String> {
    let reproducer = Reproducer::of(bug).ok_or("no plan shows it")?;
    if !space.target.capabilities().controls_tikv() {
        return Err("its plan needs --target binaries".into());
    }
    let mut plan = match reproducer {
        Reproducer::Plan(text) => Plan::parse(text.as_bytes())?,
        Reproducer::Flags(_) => match requested.ok_or("its flags were not parsed")? {
            Ok(test) => test.plan(seed).map_err(|error| error.to_string())?,
            Err(rejection) => return Err(rejection.to_string()),
        },
        Reproducer::Probe(name) => {
            let sweep = Sweep::new(seed, space, "");
            let probes = if name == ROUNDS { sweep.later(0..1) } else { sweep.first_pass() };
            let probes = probes.map_err(|error| error.to_string())?;
            let probe = probes.into_iter().find(|it| it.name == name).ok_or("its probe is gone")?;
            let plan = probe.test.map(|it| it.cell.plan).map_err(|it| it.why);
            return if probe.lacks_delays { Err(NEEDS_FAILPOINTS.into()) } else { plan };
        }
    };
    if plan.needs_failpoints() && !space.target.tikv_server().is_some_and(has_failpoints) {
        return Err(NEEDS_FAILPOINTS.into());
    }
    let mut own = std::mem::replace(&mut plan.config.target, space.target.clone());
    // The plan's settings come first, so that the user's win.
    if let Some((all, own)) = plan.config.target.settings_mut().zip(own.settings_mut()) {
        all.splice(0..0, own.drain(..));
    }
    if let Some((all, own)) = plan.config.target.failpoints_mut().zip(own.failpoints_mut()) {
        all.append(own);
    }
    if let Some(stress) = plan.config.target.stress_mut() {
        stress.groups = Some(Vec::new());
    }
    plan.config.name = "fixed".into();
    plan.repeat_episodes(REPEATS);
    plan.repeat_races(REPEATS);
    plan.on(|config| surveyed(config.clone())).map_err(|error| error.to_string())
}

/// Replaces the program that a stored plan names by the user's.
fn with_client(mut plan: Plan, client: Option<UserCommand>) -> Result<Plan, String> {
    if let Some(named) = &mut plan.config.workload.client_command {
        *named = client.ok_or("its plan needs nightly with --client-command")?;
    }
    Ok(plan)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_fix_of_a_library_is_tested_only_with_the_users_program() {
        let command = |bug, client: Option<&str>| {
            let Some(Reproducer::Plan(text)) = Reproducer::of(bug) else { panic!("{bug}") };
            let plan =
                with_client(Plan::parse(text.as_bytes()).expect(bug), client.map(Into::into));
            plan.ok().map(|plan| plan.config.workload.client_words())
        };
        assert_eq!(command("client-go-raw-scan", Some("own")), Some(vec!["own".into()]));
        assert_eq!(command("client-go-raw-scan", None), None);
        assert_eq!(command("key-ttl-panic", Some("own")), Some(Vec::new()));
    }

    #[test]
    fn a_probe_without_its_delays_cannot_test_a_fix() {
        let binaries =
            plan::config::BinariesConfig { tikv_server: "/bin/true".into(), ..Default::default() };
        let space = crate::fuzz::fixtures::real(binaries);
        let why_not = |bug| plan(bug, &space, 1, None).err();
        assert_eq!(why_not("merged-gets").as_deref(), Some(NEEDS_FAILPOINTS));
        assert_eq!(why_not("destroy-races-with-split"), None);
        assert_eq!(why_not("follower-read-index-panic"), None);
    }

    #[test]
    fn only_races_between_raw_requests_are_repeated() {
        for (bug, times) in
            [("ingest-tears-batch", REPEATS), ("gc-during-read", 1), ("key-ttl-panic", 1)]
        {
            let Some(Reproducer::Plan(text)) = Reproducer::of(bug) else { panic!("{bug}") };
            let mut plan = Plan::parse(text.as_bytes()).expect(bug);
            plan.repeat_races(REPEATS);
            let stored = serde_json::to_string(&plan).expect(bug);
            assert_eq!(stored.matches("\"steps\"").count(), times, "{bug}");
        }
    }

    #[test]
    fn a_plan_that_needs_failpoints_is_recognised() {
        for (bug, expected) in [
            ("feed-lock-panic", true),
            ("checkpoint-after-pause", true),
            ("cached-weak-read", false),
        ] {
            let Some(Reproducer::Plan(text)) = Reproducer::of(bug) else { panic!("{bug}") };
            assert_eq!(
                Plan::parse(text.as_bytes()).expect(bug).needs_failpoints(),
                expected,
                "{bug}"
            );
        }
    }
}
