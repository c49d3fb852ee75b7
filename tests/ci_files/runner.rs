//! Runs the shell steps of a workflow or an action as GitHub's runner does, with mock programs.

use std::{
    fs,
    os::unix::process::ExitStatusExt,
    path::{Path, PathBuf},
    process::Command,
};
use yaml_rust2::{Yaml, YamlLoader};

/// A repository without issues, which saves the text of a new one.
const GH: &str =
    r#"[ "$2" != list ] || exec echo []; echo gh "$@"; for last; do :; done; cp "$last" issue.md"#;

pub struct Runner {
    directory: tempfile::TempDir,
    /// The values of expressions; a later one overrides. Any other expression is empty.
    values: Vec<(String, String)>,
    /// What all steps have printed.
    pub log: String,
    /// The files that the steps have uploaded.
    pub uploaded: Vec<String>,
}

/// Reads a file of the repository.
pub fn source(name: &str) -> String {
    fs::read_to_string(Path::new(env!("CARGO_MANIFEST_DIR")).join(name)).expect(name)
}

pub fn yaml(text: &str) -> Yaml {
    YamlLoader::load_from_str(text).expect("YAML").remove(0)
}

fn entries(mapping: &Yaml) -> impl Iterator<Item = (&str, &Yaml)> {
    mapping.as_hash().into_iter().flatten().map(|(key, it)| (key.as_str().expect("text"), it))
}

impl Runner {
    pub fn new() -> Self {
        let directory = tempfile::tempdir().expect("a directory");
        let values = vec![("matrix.target".into(), "embedded".into())];
        let mut runner = Self { directory, values, log: String::new(), uploaded: Vec::new() };
        // No step may reach the network.
        runner.mock("curl", "exit 7");
        runner.mock("sudo", "echo sudo \"$@\"");
        runner.mock("gh", GH);
        let scripts = Path::new(env!("CARGO_MANIFEST_DIR")).join(".github");
        std::os::unix::fs::symlink(scripts, runner.path(".github")).expect("linked");
        runner
    }

    /// Puts a program on the path. A shell writes it, because a file that a concurrently forked
    /// process holds open cannot be executed.
    pub fn mock(&mut self, name: &str, script: &str) {
        let install = format!("mkdir -p bin; echo \"$TEXT\" >bin/{name}; chmod +x bin/{name}");
        assert_eq!(self.shell(&install, &[("TEXT", format!("#!/bin/sh\n{script}"))]), 0);
    }

    pub fn read(&self, name: &str) -> String {
        fs::read_to_string(self.path(name)).unwrap_or_default()
    }

    pub fn write(&self, name: &str, text: &str) {
        let path = self.path(name);
        fs::create_dir_all(path.parent().expect("a folder")).expect("created");
        fs::write(path, text).expect("written");
    }

    /// Returns the value of an expression.
    pub fn value(&self, name: &str) -> &str {
        self.values.iter().rfind(|it| it.0 == name).map_or("", |it| &it.1)
    }

    /// Runs `action.yml`, and returns its exit code.
    pub fn action(&mut self, inputs: &[(&str, &str)]) -> i32 {
        let action = yaml(&source("action.yml"));
        let defaults = entries(&action["inputs"])
            .map(|(name, input)| (name, input["default"].as_str().expect("a default")));
        let all = defaults.chain([("binary", "bin/jepsen-tikv")]).chain(inputs.iter().copied());
        self.values.extend(all.map(|(name, value)| (format!("inputs.{name}"), value.into())));
        self.steps(action["runs"]["steps"].as_vec().expect("steps")).first().copied().unwrap_or(0)
    }

    /// Returns the exit codes of the steps that failed. To cancel the job, a mock creates the file
    /// `cancelled` and signals the process `$STEP`.
    pub fn steps(&mut self, steps: &[Yaml]) -> Vec<i32> {
        let mut failures = Vec::new();
        for step in steps {
            let condition = step["if"].as_str().unwrap_or_default();
            let runs = condition.contains("always()")
                || if self.path("cancelled").exists() {
                    condition.contains("cancelled()")
                } else {
                    condition.contains("failure()") != failures.is_empty()
                };
            if runs && step["uses"].as_str().is_some_and(|it| it.contains("upload-artifact")) {
                self.upload(step["with"]["path"].as_str().expect("paths"));
            }
            let Some(script) = step["run"].as_str().filter(|_| runs) else { continue };
            let variables: Vec<_> = entries(&step["env"])
                .map(|(name, value)| (name, self.expand(value.as_str().expect("text"))))
                .collect();
            fs::write(self.path("outputs"), "").expect("written");
            let code = self.shell(&self.expand(script), &variables);
            failures.extend((code != 0).then_some(code));
            let id = step["id"].as_str().unwrap_or_default();
            for (name, value) in self.read("outputs").lines().filter_map(|it| it.split_once('=')) {
                self.values.push((format!("steps.{id}.outputs.{name}"), value.into()));
            }
        }
        failures
    }

    pub fn shell(&mut self, script: &str, variables: &[(&str, String)]) -> i32 {
        let (home, added) = (self.directory.path(), self.read("path").replace('\n', ":"));
        // A shell cannot trap a signal that the tests were started to ignore.
        let output = Command::new("env")
            .args(["--default-signal=INT", "bash", "--noprofile", "--norc", "-eo", "pipefail"])
            .args(["-c", &format!("export STEP=$$\n{script}")])
            .current_dir(home)
            .env_clear()
            .env("PATH", format!("{added}{}/bin:/usr/bin:/bin", home.display()))
            .envs([("HOME", home), ("RUNNER_TEMP", home)])
            .env("GITHUB_OUTPUT", self.path("outputs"))
            .env("GITHUB_STEP_SUMMARY", self.path("summary"))
            .env("GITHUB_PATH", self.path("path"))
            .envs(variables.iter().cloned())
            .output()
            .expect("bash runs");
        self.log += &String::from_utf8_lossy(&[output.stdout, output.stderr].concat());
        output.status.code().or(output.status.signal().map(|it| 128 + it)).expect("an exit code")
    }

    fn upload(&mut self, paths: &str) {
        let list = "for it in $PATHS; do [ ! -e $it ] || find -L $it -type f; done >uploaded";
        assert_eq!(self.shell(list, &[("PATHS", self.expand(paths))]), 0);
        self.uploaded.extend(self.read("uploaded").lines().map(str::to_owned));
    }

    fn expand(&self, text: &str) -> String {
        let Some((before, rest)) = text.split_once("${{ ") else { return text.into() };
        let (name, after) = rest.split_once(" }}").expect("a closed expression");
        format!("{before}{}{}", self.value(name), self.expand(after))
    }

    fn path(&self, name: &str) -> PathBuf {
        self.directory.path().join(name)
    }
}
