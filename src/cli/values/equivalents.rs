//! Jepsen's words on our command line: its names of faults, and hints for its flags that have no
//! alias. `docs/glossary.md` has the table.

use clap::{
    Error,
    error::{ContextKind, ErrorKind},
};
use nemesis::{Deck, FaultSpec};

/// Returns our name of a fault: `mix` for `all`, and `kill@leader` for `kill-leader`.
pub fn fault_name(name: &str) -> String {
    let own = if name == "all" { "mix" } else { name };
    if Deck::parse(&[own]).is_ok() {
        return own.to_owned();
    }
    FaultSpec::aliased(own).map_or(own, |spec| spec.name).to_owned()
}

/// Explains what to use in place of one of Jepsen's flags.
pub fn hint(error: &Error) -> Option<String> {
    let flag = error.get(ContextKind::InvalidArg)?.to_string();
    let instead = match &*flag {
        _ if error.kind() != ErrorKind::UnknownArgument => return None,
        "--nodes" | "--node" | "--nodes-file" => {
            "`test --stores N` starts a cluster, and `test --target attach --pd HOST:PORT` uses yours"
        }
        "--test-count" => "use `simulate --runs N`, `fuzz --runs N` or `replay RUN --times N`",
        "--leave-db-running" => "start one with `cluster up`, and use `test --target attach`",
        "--username" | "--ssh-private-key" => "use `test --ssh USER@HOST` and --ssh-command",
        _ => return None,
    };
    Some(format!("this command has no {flag}: {instead}"))
}

#[cfg(test)]
mod tests {
    use crate::cli::parse_from;

    fn parsed(line: &str) -> Result<String, String> {
        let parsed = parse_from(format!("jepsen-tikv {line}").split(' '));
        parsed.map(|it| format!("{it:?}")).map_err(|it| it.sentence)
    }

    #[test]
    fn an_alias_means_what_our_word_means() {
        for (command, alias, ours) in [
            ("test", "--time-limit 9", "--time 9"),
            ("plan draw", "--time-limit 9", "--time 9"),
            ("simulate", "--time-limit 9 --test-count 2", "--time 9 --runs 2"),
            ("fuzz", "--time-limit 9 --nemesis all", "--for 9 --nemesis mix"),
            ("shrink run", "--time-limit 9", "--for 9"),
            ("nightly", "--budget 9", "--time-limit 9"),
            ("replay run", "--test-count 2", "--times 2"),
            (
                "test",
                "--nemesis kill-leader,slow-disk-leader",
                "--nemesis kill@leader,slow-disk@leader",
            ),
            ("test", "--workload list-append", "--workload append"),
            ("test", "--workload rw-register", "--workload txn-register"),
            ("test", "--pause-ms-max 30s", "--pause-ms-max 30000"),
            ("-v", "analyze run", "check run"),
        ] {
            let expected = parsed(&format!("{command} {ours}")).expect(ours);
            assert_eq!(parsed(&format!("{command} {alias}")), Ok(expected));
        }
    }

    #[test]
    fn no_name_of_ours_is_taken_for_an_alias() {
        for name in nemesis::Deck::known_names().into_iter().chain(["no-kill-all", "quake"]) {
            assert_eq!(super::fault_name(name), name);
        }
    }

    #[test]
    fn a_flag_without_an_alias_gets_a_hint() {
        for (line, hint) in [("test --nodes n1", "--stores"), ("test --test-count=3", "--runs")] {
            let sentence = parsed(line).expect_err(line);
            assert!(sentence.contains(hint) && !sentence.contains("--zones"), "{sentence}");
        }
    }
}
