//! The help texts beside those of the flags: examples in each command's long help, and the
//! program's commands in groups.
//!
//! In: the command line as derived from the flags' types. Out: the same with texts added; what it
//! accepts stays as it was. clap has no groups of commands, so the program's help is a template.

mod examples;

use crate::cli::applicable;
use clap::{Arg, ArgAction, Command};
use std::fmt::Write;

/// The groups of commands, in the order of the help.
const GROUPS: [(&str, &[&str]); 5] = [
    ("Run", &["test", "scenario", "simulate", "replay"]),
    ("Results", &["report", "serve", "check", "verify", "minimize", "export"]),
    ("Clusters", &["cluster", "load", "ycsb", "count", "target-check", "heal"]),
    (
        "Many runs",
        &["fuzz", "shrink", "when", "bisect", "nightly", "coverage", "self-test", "monitor"],
    ),
    ("Tools", &["nemeses", "defects", "plan", "doctor", "completions", "man"]),
];

/// The commands that `-h` and `--help` show. They include all that the guides use.
const COMMON: [&str; 16] = [
    "test",
    "simulate",
    "replay",
    "report",
    "serve",
    "check",
    "minimize",
    "export",
    "cluster",
    "target-check",
    "heal",
    "fuzz",
    "shrink",
    "bisect",
    "nightly",
    "doctor",
];

/// The commands of the README. Their short help has the examples too, and every flag of those.
const MAIN: [&str; 3] = ["test", "fuzz", "nightly"];
/// The longest example that fits on one line.
const EXAMPLE_MAX: usize = 98;

/// Adds the examples and the common commands to the whole command line.
pub fn added_to(command: Command) -> Command {
    let more = "See `jepsen-tikv help --all` for the other commands.\n";
    let listed = groups(&command, |name| COMMON.contains(&name)) + "\n" + more;
    let template = template(&command, &listed);
    with_flags(with_examples(command, "").mut_subcommand("test", compact), "")
        .help_template(template)
}

/// Makes the program's help list every command.
pub fn of_all_commands(command: Command) -> Command {
    let template = template(&command, &groups(&command, |_| true));
    command.help_template(template)
}

fn template(command: &Command, commands: &str) -> String {
    format!(
        "{{before-help}}{{about-with-newline}}\n{{usage-heading}} {{usage}}\n\n{commands}\n{}\n\
         {{options}}{{after-help}}",
        heading(command, "Options")
    )
}

/// The flags that the guides use with a command, and that its short help would otherwise lack.
fn of_guides(command_path: &str) -> &'static [&'static str] {
    match command_path {
        "test" => &[
            "version",
            "pd",
            "topology",
            "kubernetes",
            "ssh",
            "allow-faults",
            "stores",
            "api-version",
            "nemesis-interval",
            "workload",
            "keys",
            "rate",
            "failover-max",
            "recovery-max",
            "seed",
        ],
        "target-check" => &["pd", "tiup-cluster", "topology", "kubernetes", "ssh", "allow-faults"],
        "simulate" => &["rate", "fail-fast"],
        "nightly" => &["version"],
        _ => &[],
    }
}

/// Chooses the flags in the help of a command and all below it.
fn with_flags(command: Command, command_path: &str) -> Command {
    let command = command.mut_subcommands(|below| {
        let command_path = format!("{command_path} {}", below.get_name());
        with_flags(below, command_path.trim())
    });
    let command = command.mut_args(|arg| {
        let is_used = arg.get_long().is_some_and(|it| of_guides(command_path).contains(&it));
        if is_used { arg.hide_short_help(false) } else { arg }
    });
    applicable::hide_others(command, command_path)
}

/// Cuts the short help of `test` down to the flags of its examples, without a section of its own
/// for `-h`.
fn compact(command: Command) -> Command {
    let help = Arg::new("help").short('h').long("help").action(ArgAction::Help);
    command
        .mut_args(|arg| {
            let is_hidden = !is_in_examples(&arg, "test");
            arg.hide_short_help(is_hidden)
        })
        .disable_help_flag(true)
        .arg(help.help("Print help; --help has more flags").help_heading("Output"))
        .help_template(
            "{about-with-newline}{usage-heading} {usage}\n{before-help}{all-args}{after-help}",
        )
}

/// Returns the groups as text: a heading each, and a line for each command.
fn groups(command: &Command, is_shown: impl Fn(&str) -> bool) -> String {
    let mut text = String::new();
    for (name, commands) in GROUPS {
        let _ = writeln!(text, "{}", heading(command, name));
        for name in commands.iter().filter(|name| is_shown(name)) {
            let about = command.find_subcommand(name).and_then(Command::get_about);
            let style = command.get_styles().get_literal();
            let about = about.map_or_default(ToString::to_string);
            let _ = writeln!(text, "  {style}{name:12}{style:#}  {about}");
        }
    }
    text
}

/// Returns a heading in the style of clap's own.
fn heading(command: &Command, name: &str) -> String {
    let style = command.get_styles().get_header();
    format!("{style}{name}:{style:#}")
}

/// Adds the examples to a command and all below it.
fn with_examples(command: Command, command_path: &str) -> Command {
    let command = command.mut_subcommands(|below| {
        let command_path = format!("{command_path} {}", below.get_name());
        with_examples(below, command_path.trim())
    });
    let Some(examples) = examples::of(command_path) else { return command };
    let heading = heading(&command, "Examples");
    let lines: Vec<String> = examples.iter().map(|it| continued(it)).collect();
    let examples = format!("{heading}\n  {}", lines.join("\n  "));
    let shown = |arg: Arg| {
        if is_in_examples(&arg, command_path) { arg.hide_short_help(false) } else { arg }
    };
    let command = if MAIN.contains(&command_path) {
        command.before_help(&examples).mut_args(shown)
    } else {
        command
    };
    // Every help begins with what the program or the command is.
    if command_path.is_empty() {
        command.after_long_help(format!(
            "{examples}

{}",
            crate::failure::Exit::table()
        ))
    } else {
        command.before_long_help(examples).help_template(
            "{about-with-newline}\n{before-help}{usage-heading} {usage}\n\n{all-args}{after-help}",
        )
    }
}

fn is_in_examples(arg: &Arg, command_path: &str) -> bool {
    let all = examples::of(command_path).unwrap_or_default().join(" ");
    all.split(' ').filter_map(|it| it.strip_prefix("--")).any(|it| Some(it) == arg.get_long())
}

/// Breaks a long example before its target, as a shell would accept it.
fn continued(example: &str) -> String {
    example.replacen(" --target", " \\\n      --target", usize::from(example.len() > EXAMPLE_MAX))
}

#[cfg(test)]
mod tests {
    use super::{
        super::{Cli, parse_from},
        *,
    };
    use crate::{
        cli::{applicable::tests::listed, tests::documented::in_markdown},
        failure::Exit,
    };
    use clap::CommandFactory;

    /// Every visible command, with its words after the program's name.
    fn visible(command: &Command, command_path: &str, found: &mut Vec<(String, Command)>) {
        found.push((command_path.to_owned(), command.clone()));
        for below in command.get_subcommands().filter(|it| !it.is_hide_set()) {
            visible(below, format!("{command_path} {}", below.get_name()).trim(), found);
        }
    }

    fn all() -> Vec<(String, Command)> {
        let mut found = Vec::new();
        visible(&added_to(Cli::command()).term_width(100), "", &mut found);
        found
    }

    /// The short help in 100 columns.
    fn short(command_path: &[&str]) -> String {
        let mut command = added_to(Cli::command()).term_width(100);
        command.build();
        let found = command_path.iter().fold(&mut command, |command, name| {
            command.find_subcommand_mut(name).expect("a command")
        });
        found.render_help().to_string()
    }

    #[test]
    fn every_visible_command_is_in_exactly_one_group() {
        let mut grouped: Vec<&str> = GROUPS.iter().flat_map(|(_, names)| *names).copied().collect();
        grouped.sort_unstable();
        let command = Cli::command();
        let visible = command.get_subcommands().filter(|it| !it.is_hide_set());
        let mut visible: Vec<&str> = visible.map(Command::get_name).collect();
        visible.sort_unstable();
        assert_eq!(grouped, visible);
    }

    #[test]
    fn only_the_full_help_lists_the_rare_commands() {
        let full = of_all_commands(added_to(Cli::command())).render_help().to_string();
        let lists = |help: &str, name: &str| help.contains(&format!("\n  {name} "));
        for name in GROUPS.iter().flat_map(|(_, names)| *names) {
            assert!(lists(&full, name), "{name}");
            assert_eq!(lists(&short(&[]), name), COMMON.contains(name), "{name}");
        }
    }

    #[test]
    fn every_command_has_two_examples_of_itself_that_parse() {
        for (command_path, mut command) in all() {
            let examples =
                examples::of(&command_path).unwrap_or_else(|| panic!("{command_path} has none"));
            let long = command.render_long_help().to_string();
            let about = command.get_about().expect("a description").to_string();
            assert!(long.starts_with(&about), "{long}");
            for example in &examples {
                assert!(
                    example.starts_with(format!("jepsen-tikv {command_path}").trim()),
                    "{example}"
                );
                assert!(long.contains(&continued(example)), "{long}");
                let typed = example.split(['>', '|']).next().expect("a command");
                if let Err(refused) = parse_from(typed.split_whitespace()) {
                    panic!("{example}: {refused}");
                }
            }
            assert_ne!(examples[0], examples[1]);
        }
    }

    #[test]
    fn the_short_help_of_every_command_fits_a_screen() {
        let mut long = Vec::new();
        for (command_path, _) in all() {
            let text = short(&command_path.split_whitespace().collect::<Vec<_>>());
            let lines = text.lines().count();
            let most = match command_path.as_str() {
                // The guides use more of their flags.
                "test" => 56,
                "nightly" => 44,
                _ => 40,
            };
            if lines > most {
                long.push(format!("{command_path} -h has {lines} lines:\n{text}"));
            }
            for line in text.lines() {
                assert!(line.chars().count() <= 100, "{command_path} -h: {line}");
            }
        }
        assert!(long.is_empty(), "{}", long.join("\n"));
    }

    #[test]
    fn the_short_help_of_test_is_grouped_by_what_people_change() {
        let text = short(&["test"]);
        let places = ["What to test:", "Faults:", "Workload:", "Time:", "Output:"]
            .map(|heading| text.find(heading).expect(heading));
        assert!(places.is_sorted(), "{text}");
        assert!(!text.contains("--pause-ms-min") && !text.contains("Exit codes"), "{text}");
    }

    #[test]
    fn the_short_help_has_the_commands_of_the_readme_and_their_flags() {
        let lines = include_str!("../../../README.md").lines();
        let commands: Vec<_> = lines.filter_map(|it| it.strip_prefix("    jepsen-tikv ")).collect();
        assert!(commands.len() >= MAIN.len());
        for command in commands {
            let words: Vec<&str> = command.split(' ').collect();
            let help = short(&words[..1]);
            assert!(help.contains(&continued(&format!("jepsen-tikv {command}"))), "{help}");
            for flag in words.iter().filter(|it| it.starts_with("--")) {
                let mut rows =
                    help.lines().filter(|it| !it.contains(" PATH ") && !it.starts_with("  jepsen"));
                assert!(rows.any(|it| it.contains(flag)), "{flag}: {help}");
            }
        }
    }

    #[test]
    fn the_short_help_has_the_commands_of_the_guides_and_their_flags() {
        let mut missing = Vec::new();
        for guide in ["test-a-cluster", "debugging", "nightly"] {
            let path = format!("{}/docs/{guide}.md", env!("CARGO_MANIFEST_DIR"));
            let text = std::fs::read_to_string(path).expect(guide);
            let lines =
                in_markdown(&text.split("\\\n").map(str::trim).collect::<Vec<_>>().join(" "));
            assert!(!lines.is_empty(), "{guide}");
            for line in lines {
                let words: Vec<&str> = line.split_whitespace().skip(1).collect();
                assert!(COMMON.contains(&words[0]), "{line}");
                let nested = words.get(..2).filter(|it| examples::of(&it.join(" ")).is_some());
                let listed = listed(nested.unwrap_or(&words[..1]), false);
                let flags = words.iter().filter(|it| it.starts_with("--"));
                let flags = flags.filter(|flag| listed.iter().all(|it| it != **flag));
                missing.extend(flags.map(|flag| format!("{flag} of {line}")));
            }
        }
        assert!(missing.is_empty(), "{missing:#?}");
    }

    #[test]
    fn a_mistyped_command_is_asked_about() {
        let refused = parse_from(["jepsen-tikv", "tset"]).expect_err("refused");
        assert_eq!(refused.exit, Exit::Usage);
        assert!(refused.sentence.contains("'test'"), "{refused}");
    }
}
