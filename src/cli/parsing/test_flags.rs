//! Parses flags of `test` that come as text, from a settings file or the registry of known bugs.
//!
//! They pass the same parser and checks as a command line, but get no variables and no `--config`.

use super::arguments::parse_with;
use crate::{
    cli::{Cli, Command, TestArgs, flags::watching},
    failure::Failure,
};
use campaigns::{Rejection, Reproducer, RequestedTest};
use clap::CommandFactory;
use plan::config::{TargetConfig, hidden_line};
use targets::process::programs;

/// What the tests are parsed for.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Use {
    /// They will run on this machine, which must have their client program.
    Running,
    /// Only their plans are needed, as in a merge of shards.
    Planning,
}

/// Splits a text into words as a shell does.
pub fn words(text: &str) -> Result<Vec<String>, Rejection> {
    shlex::split(text)
        .ok_or_else(|| Rejection::because(format!("unclosed quote in {:?}", hidden_line(text))))
}

/// Parses the words that would follow `jepsen-tikv test`.
pub fn parse(flags: &[String], used_for: Use) -> Result<RequestedTest, Rejection> {
    let arguments = ["jepsen-tikv", "test"].into_iter().chain(flags.iter().map(String::as_str));
    let cli = parse_with(Cli::command(), arguments).map_err(|error| Rejection {
        reason: error.reason(),
        has_unexpected_word: error.has_unexpected_word(),
    })?;
    let Command::Test(args) = cli.command else { unreachable!("the command is test") };
    requested(&args, used_for).map_err(Rejection::because)
}

fn requested(args: &TestArgs, used_for: Use) -> Result<RequestedTest, Failure> {
    if args.rotate_keys.is_some() {
        return Err(Failure::usage(
            "--rotate-keys is not supported in a nightly run: use it with jepsen-tikv test",
        ));
    }
    let mut options = args.output_options();
    // The run will have no terminal.
    options.tui = false;
    watching::check(&options)?;
    let config = args.config()?;
    // The test may not run until hours later.
    programs::hold(&config)?;
    if used_for == Use::Running {
        programs::require_client(&config)?;
    }
    Ok(RequestedTest { request: args.request()?, config, options })
}

/// Parses the reproducer of a known bug for a target. Returns `None` unless the reproducer is flags
/// and the target can run it.
pub fn reproducer(bug: &str, target: &TargetConfig) -> Option<Result<RequestedTest, Rejection>> {
    let Some(Reproducer::Flags(text)) = Reproducer::of(bug) else { return None };
    let TargetConfig::Binaries(binaries) = target else { return None };
    // Some flags are rejected without real TiKV.
    let on_binaries = [
        "--target=binaries".to_owned(),
        format!("--tikv-server={}", binaries.tikv_server.display()),
        format!("--pd-server={}", binaries.pd_server.display()),
    ];
    Some(words(text).and_then(|flags| parse(&[&flags[..], &on_binaries].concat(), Use::Planning)))
}

#[cfg(test)]
mod tests {
    use super::*;
    use plan::config::BinariesConfig;

    #[test]
    fn every_reproducer_that_is_flags_has_a_plan() {
        let target = TargetConfig::Binaries(BinariesConfig {
            tikv_server: "/bin/false".into(),
            pd_server: "/bin/false".into(),
            ..BinariesConfig::default()
        });
        let mut count = 0;
        for bug in findings::known::REGISTRY {
            let Some(test) = reproducer(bug.name, &target) else { continue };
            assert_eq!(test.expect(bug.name).plan(7).expect(bug.name).config.seed, 7);
            count += 1;
        }
        assert!(count >= 2, "{count}");
    }
}
