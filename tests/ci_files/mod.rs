//! The shipped action, workflows and batch script, run against mock programs.

mod cancellation;
mod issues;
mod runner;
mod stages;

use crate::place::BINARY;
use runner::{Runner, source, yaml};
use yaml_rust2::Yaml;

const USAGE: i32 = 64;
const EMBEDDED: (&str, &str) = ("targets", "embedded");
/// A tester that finds a violation.
const FINDS: &str = "echo \"called: $*\"; mkdir -p nights/2; ln -sfn 2 nights/latest
    echo '# Found' >nights/2/summary.md; touch -d tomorrow nights/2/summary.md; exit 1";

/// A runner with a mock tester, and the cached results of an earlier run.
fn runner_with(tester: &str) -> Runner {
    let mut runner = Runner::new();
    runner.mock("jepsen-tikv", tester);
    let restore = "mkdir -p nights/1; ln -s 1 nights/latest; echo '# Earlier' >nights/1/summary.md";
    assert_eq!(runner.shell(restore, &[]), 0);
    runner
}

fn steps(workflow: &str, job: &str) -> Vec<Yaml> {
    yaml(workflow)["jobs"][job]["steps"].as_vec().expect(job).clone()
}

fn position(steps: &[Yaml], action: &str) -> usize {
    let uses = |step: &Yaml| step["uses"].as_str().is_some_and(|it| it.starts_with(action));
    steps.iter().position(uses).expect(action)
}

fn manual_workflow() -> String {
    let page = source("docs/ci.md");
    page.split("```").find_map(|it| it.strip_prefix("yaml")).expect("an example").to_owned()
}

/// The jobs that save results for the next run.
fn caching_jobs() -> [Vec<Yaml>; 2] {
    [("nightly", "night"), ("shards", "merge")]
        .map(|(file, job)| steps(&source(&format!(".github/workflows/{file}.yml")), job))
}

#[test]
fn the_action_exits_like_its_run_and_shows_the_summary() {
    let mut runner = runner_with(FINDS);
    let inputs = [("targets", "embedded\n\nembedded --read \"lease\""), ("flags", "--fresh -q")];
    assert_eq!(runner.action(&inputs), 1, "{}", runner.log);
    assert_eq!(runner.read("summary"), "# Found\n");
    let flags = "nightly.toml --out nights --github-annotations --fresh -q";
    assert!(runner.log.contains(flags), "{}", runner.log);
    let settings = runner.read("nightly.toml");
    assert_eq!(settings, "targets = [\"embedded\",\"embedded --read \\\"lease\\\"\"]\n");
}

#[test]
fn the_action_rejects_wrong_inputs_and_shows_no_older_summary() {
    for (input, message) in [
        (("targets", "attach"), "--pd"),
        (("config", "nightly.toml"), "::error::give either config, or targets and time"),
    ] {
        let mut runner = runner_with(&format!("'{BINARY}' \"$@\""));
        assert_eq!(runner.action(&[input, ("time", "5")]), USAGE, "{}", runner.log);
        assert!(runner.log.contains(message), "{}", runner.log);
        assert_eq!(runner.read("summary"), "");
        assert_eq!(runner.uploaded, [""; 0]);
    }
}

#[test]
fn the_action_requires_a_target_and_drops_no_input() {
    for (inputs, code) in [
        (&[][..], USAGE),
        (&[("config", "without.toml")], USAGE),
        (&[("config", "with.toml")], 0),
        (&[EMBEDDED, ("flags", "--fresh --target embedded")], USAGE),
        (&[EMBEDDED, ("release", "latest")], USAGE),
    ] {
        let mut runner = runner_with("echo \"called: $*\"");
        let files = "echo '# targets = []' >without.toml; echo \"targets = ['a']\" >with.toml";
        assert_eq!(runner.shell(files, &[]), 0);
        assert_eq!(runner.action(inputs), code, "{inputs:?}: {}", runner.log);
        assert_eq!(runner.log.contains("called: "), code == 0, "{}", runner.log);
    }
}

#[test]
fn the_action_overrides_the_time_limit_only_if_it_has_a_budget() {
    for (budget, is_passed) in [("", false), ("30m", true)] {
        let mut runner = runner_with("echo \"$@\"");
        assert_eq!(runner.action(&[EMBEDDED, ("budget", budget)]), 0, "{}", runner.log);
        assert_eq!(runner.log.contains(&format!("--budget {budget}")), is_passed, "{}", runner.log);
    }
}

#[test]
fn the_action_installs_tiup_only_for_a_target_that_needs_it() {
    for (target, code) in [
        ("binaries --version nightly", 0),
        ("embedded\nplayground", 0),
        ("binaries --tikv-server /playground/tikv --pd-server pd", USAGE),
    ] {
        let mut runner = runner_with("command -v tiup || exit 64");
        runner.mock("curl", "echo 'install -D /bin/true ~/.tiup/bin/tiup'");
        assert_eq!(runner.action(&[("targets", target)]), code, "{target}: {}", runner.log);
    }
}

#[test]
fn the_action_passes_its_baseline_on_as_one_word() {
    for (baseline, code) in [("v8.5.7", 0), ("binaries --tikv-server a --pd-server b", USAGE)] {
        let mut runner = runner_with("printf '<%s>' \"$@\"; command -v tiup || exit 64");
        runner.mock("curl", "echo 'install -D /bin/true ~/.tiup/bin/tiup'");
        assert_eq!(runner.action(&[EMBEDDED, ("baseline", baseline)]), code, "{}", runner.log);
        assert!(runner.log.contains(&format!("<--baseline><{baseline}>")), "{}", runner.log);
    }
}

#[test]
fn a_workflow_reports_its_own_run_and_never_the_cached_one() {
    for (steps, opens_issue) in caching_jobs().iter().zip([true, false]) {
        for (tester, code, summary, issue) in
            [(FINDS, 1, "# Found\n", "# Found"), ("exit 64", USAGE, "", "no summary")]
        {
            let mut runner = runner_with(tester);
            let failures = runner.steps(&steps[position(steps, "actions/cache/restore@")..]);
            assert_eq!(failures, [code], "{}", runner.log);
            assert_eq!(runner.read("summary"), summary);
            assert_eq!(runner.read("nights/latest/summary.md"), summary, "the artifact");
            assert_eq!(runner.read("nights/1/summary.md"), "# Earlier\n", "the trend");
            assert_eq!(runner.log.contains("gh issue create"), opens_issue);
            assert_eq!(runner.read("issue.md").contains(issue), opens_issue);
        }
    }
}

#[test]
fn failed_and_repeated_jobs_save_a_cache_that_the_next_one_restores() {
    for steps in caching_jobs().into_iter().chain([steps(&manual_workflow(), "nightly")]) {
        let restore = &steps[position(&steps, "actions/cache/restore@")]["with"];
        let save = &steps[position(&steps, "actions/cache/save@")];
        assert!(save["if"].as_str().expect("a condition").starts_with("always()"));
        assert_eq!(save["with"]["path"], restore["path"]);
        let paths = restore["path"].as_str().expect("paths");
        assert!(paths.lines().any(|it| ["nights", "nights/known-issues.json"].contains(&it)));
        let prefix = restore["restore-keys"].as_str().expect("a prefix");
        let suffix = save["with"]["key"].as_str().and_then(|key| key.strip_prefix(prefix));
        assert_eq!(suffix, Some("${{ github.run_id }}-${{ github.run_attempt }}"));
    }
}

#[test]
fn a_repeated_slurm_task_is_still_one_shard_of_ten() {
    let mut runner = runner_with("echo \"$@\"");
    let variables = [("SEED", "7"), ("SLURM_ARRAY_TASK_ID", "3"), ("SLURM_ARRAY_TASK_COUNT", "1")];
    let script = source("packaging/jepsen-tikv-shards.sbatch");
    assert_eq!(runner.shell(&script, &variables.map(|(name, it)| (name, it.into()))), 0);
    assert!(runner.log.contains("--shard 3/10 --out 7/3"), "{}", runner.log);
}

#[test]
fn a_slurm_task_begins_with_the_merged_results_but_cannot_hand_them_in() {
    let mut runner = runner_with("exit 64");
    let variables = [("SEED", "7".into()), ("SLURM_ARRAY_TASK_ID", "3".into())];
    let script = source("packaging/jepsen-tikv-shards.sbatch");
    assert_eq!(runner.shell(&script, &variables), USAGE, "{}", runner.log);
    assert_eq!(runner.read("7/3/1/summary.md"), "# Earlier\n");
    assert_eq!(runner.read("7/3/latest/summary.md"), "");
}

#[test]
fn the_merge_gets_a_folder_for_each_shard_even_if_only_one_was_uploaded() {
    let steps = steps(&source(".github/workflows/shards.yml"), "merge");
    for download in ["shards", "shards/shard-1 shards/shard-2"] {
        let mut runner = runner_with("[ \"$2\" = merge ] && cat \"$3/journal.jsonl\"");
        let script =
            format!("for it in {download}; do mkdir -p $it; echo a >$it/journal.jsonl; done");
        assert_eq!(runner.shell(&script, &[]), 0);
        let failures = runner.steps(&steps[position(&steps, "actions/cache/restore@")..]);
        assert_eq!(failures, [0; 0], "{}", runner.log);
    }
}

/// A new `ubuntu-latest` has broken the build of TiKV, and its sudo drops the environment.
#[test]
fn workflows_pin_their_runners_and_do_not_rely_on_sudo_for_variables() {
    let names = ["ci", "nightly", "release", "shards"];
    let ours = names.map(|it| source(&format!(".github/workflows/{it}.yml")));
    for workflow in ours.into_iter().chain([manual_workflow()]) {
        assert!(!workflow.contains("ubuntu-latest"), "{workflow}");
    }
    for (file, job, expected) in [
        ("ci", "ci", "ADVISORIES=1\n"),
        ("ci", "ci", "JAVA_HOME="),
        ("nightly", "slow-tests", "JAVA_HOME="),
        ("nightly", "real-binaries", "/tikv/tikv-server\n"),
        ("nightly", "real-binaries", "/pd/pd-server\n"),
        ("nightly", "kubernetes", "/tikv/tikv-server\n"),
        ("nightly", "failpoints", "/pd/pd-server\n"),
    ] {
        let mut runner = Runner::new();
        runner.mock("sudo", "[ \"$1\" = env ] && exec env -i \"$@\"");
        runner.mock("run", "env");
        let install = "ln -s bin .ci
            for it in tikv pd; do install -D /bin/true .tiup/components/$it/$it-server; done";
        assert_eq!(runner.shell(install, &[]), 0);
        let mut steps = steps(&source(&format!(".github/workflows/{file}.yml")), job);
        steps.retain(|it| it["run"].as_str().is_some_and(|it| it.contains(".ci/run")));
        assert_eq!(runner.steps(&steps), [0; 0], "{}", runner.log);
        assert!(runner.log.contains(expected), "{}", runner.log);
    }
}

#[test]
fn the_shard_templates_test_real_tikv_and_exit_like_their_run() {
    let job = yaml(&source("packaging/jepsen-tikv-shards.yaml"));
    let pod = job["spec"]["template"]["spec"]["containers"][0]["args"][0].as_str();
    let steps = steps(&source(".github/workflows/shards.yml"), "shard");
    let step = steps.iter().rev().find_map(|it| it["run"].as_str()).expect("a script");
    let step = step.replace("${{ matrix.shard }}", "1");
    let variables = [("SEED", "7".into()), ("SLURM_ARRAY_TASK_ID", "3".into())];
    for script in [pod.expect("a script"), &step, &source("packaging/jepsen-tikv-shards.sbatch")] {
        for code in 0..=3 {
            let mut runner = runner_with(&format!("echo \"$@\"; exit {code}"));
            assert_eq!(runner.shell(&format!("set +e\n{script}"), &variables), code, "{script}");
            assert!(runner.log.contains("--target binaries"), "{}", runner.log);
        }
    }
}

#[test]
fn the_services_test_real_tikv_and_succeed_only_with_exit_code_0() {
    for (name, target) in [("nightly", "binaries"), ("monitor", "attach")] {
        let unit = source(&format!("packaging/jepsen-tikv-{name}.service"));
        assert!(unit.contains(&format!("jepsen-tikv {name} --target {target}")), "{unit}");
        assert!(!unit.contains("SuccessExitStatus"), "{unit}");
    }
}

#[test]
fn property_tests_have_a_seed() {
    use proptest::test_runner::{Config, RngSeed};
    assert_ne!(Config::default().rng_seed, RngSeed::Random, "see .cargo/config.toml");
}

#[test]
fn each_nightly_run_gives_the_property_tests_another_seed_and_prints_it() {
    let steps = steps(&source(".github/workflows/nightly.yml"), "properties");
    let [first, second] = [(); 2].map(|()| {
        let mut runner = Runner::new();
        runner.mock("rustup", "true");
        runner.mock("run", "printf %s \"$PROPTEST_RNG_SEED\" >\"seed-$1\"");
        assert_eq!(runner.shell("ln -s bin .ci", &[]), 0);
        assert_eq!(runner.steps(&steps), [0; 0], "{}", runner.log);
        let seed = runner.read("seed-quick");
        assert_eq!(runner.read("seed-histories"), seed);
        assert!(runner.log.contains(&format!("PROPTEST_RNG_SEED={seed} ")), "{}", runner.log);
        seed.parse::<u64>().expect("a number")
    });
    assert_ne!(first, second);
}
