//! The output for shells and manuals: `completions` and `man`, made from the flags themselves.
//!
//! In: a shell's name, or a folder. Out: a script on stdout; pages on stdout or in the folder.

use crate::{
    cli::{CompletionsArgs, ManArgs, parsing::defaults, values::implied::leaked},
    failure::{Exit, Failure},
};
use clap::Command;
use clap_complete::Shell;
use run_directory::OutputKind;
use std::{io::Write, path::Path};

/// Prints the completion script for a shell. For Bash, fish and zsh, it also completes run
/// directories.
pub fn completions(args: &CompletionsArgs) -> Result<Exit, Failure> {
    let mut script = Vec::new();
    let mut offered = without_hidden(&defaults::command());
    clap_complete::generate(args.shell, &mut offered, "jepsen-tikv", &mut script);
    let mut script = with_fixed_labels(script);
    match args.shell {
        Shell::Bash => script.extend(BASH_RUNS.bytes()),
        Shell::Fish => script.extend(FISH_RUNS.bytes()),
        // clap's script ends with an `if` that calls or registers its function. Insert our wrapper
        // before that, and make the `if` use the wrapper.
        Shell::Zsh => {
            let text = String::from_utf8_lossy(&script);
            let (functions, last_if) = text.split_at(text.rfind("\nif [").unwrap_or(text.len()));
            let last_if = last_if.replace("    _jepsen-tikv ", "    _jepsen-tikv_runs ");
            let last_if = last_if.replace("compdef _jepsen-tikv ", "compdef _jepsen-tikv_runs ");
            script = [functions, ZSH_RUNS, &last_if].concat().into_bytes();
        }
        _ => {}
    }
    to_stdout(&script)
}

/// Prints or writes the pages.
pub fn man(args: &ManArgs) -> Result<Exit, Failure> {
    let Some(folder) = &args.out else {
        let mut page = Vec::new();
        clap_mangen::Man::new(defaults::command()).render(&mut page).map_err(Failure::software)?;
        return to_stdout(&page);
    };
    std::fs::create_dir_all(folder).map_err(|error| {
        Failure::target_or_disk(format!("cannot write pages to {}: {error}", folder.display()))
    })?;
    let mut command = defaults::command().disable_help_subcommand(true);
    command.build();
    write_pages(&command, folder)?;
    text::result(format_args!("wrote the manual pages to {}", folder.display()));
    Ok(Exit::Valid)
}

/// Writes the manual pages of a command and its visible subcommands.
fn write_pages(command: &Command, folder: &Path) -> Result<(), Failure> {
    let page = clap_mangen::Man::new(command.clone());
    let mut text = Vec::new();
    page.render(&mut text).map_err(Failure::software)?;
    OutputKind::ManualPage.write(&folder.join(page.get_filename()), &text, &[])?;
    for subcommand in command.get_subcommands().filter(|subcommand| !subcommand.is_hide_set()) {
        write_pages(subcommand, folder)?;
    }
    Ok(())
}

/// Offers the run directories below `runs` to the commands that take one, the newest first. Other
/// paths are completed by the shell itself.
const BASH_RUNS: &str = r#"
_jepsen_tikv_runs() {
    _jepsen__tikv "$@"
    case "${COMP_WORDS[1]}" in
        report|check|replay|shrink|when|minimize|export)
            if [[ $2 != -* && $3 != -* ]]; then
                local runs="runs/latest $(ls -1dt runs/*/*Z 2>/dev/null)"
                [[ -e runs/latest ]] && COMPREPLY=($(compgen -W "${runs}" -- "$2"))
            fi
            ;;
    esac
}
complete -F _jepsen_tikv_runs -o nosort -o bashdefault -o default jepsen-tikv
"#;

/// Offers run directories in fish, to the commands that take one.
const FISH_RUNS: &str = r#"
complete -c jepsen-tikv -n "__fish_seen_subcommand_from report check replay shrink when minimize export" -k -a "(test -e runs/latest; and printf '%s\n' runs/latest (command ls -1dt runs/*/*Z 2>/dev/null))"
"#;

/// Offers run directories in zsh, to the commands that take one. The function that clap made
/// completes everything else.
const ZSH_RUNS: &str = r#"
_jepsen-tikv_runs() {
    case "${words[2]}" in
        report|check|replay|shrink|when|minimize|export)
            if [[ "${PREFIX}" != -* && -e runs/latest ]]; then
                local -a runs=(runs/latest runs/*/*Z(N-/om))
                compadd -V runs -a runs
            fi
            ;;
    esac
    _jepsen-tikv "$@"
}
"#;

/// Fixes the `case` labels of the Bash script. `clap_complete` treats the hyphen in `jepsen-tikv`
/// as a separator of subcommands there, so the labels would never match.
fn with_fixed_labels(script: Vec<u8>) -> Vec<u8> {
    match String::from_utf8(script) {
        Ok(text) => text.replace("jepsen__subcmd__tikv", "jepsen__tikv").into_bytes(),
        Err(error) => error.into_bytes(),
    }
}

/// Returns the part of a command line that shells offer: no hidden command, and no hidden flag.
fn without_hidden(command: &Command) -> Command {
    let shown = command.get_subcommands().filter(|subcommand| !subcommand.is_hide_set());
    // Every command gets a flag for its help anyway.
    let args = command.get_arguments().filter(|arg| !arg.is_hide_set() && arg.get_id() != "help");
    Command::new(leaked(command.get_name().to_owned()))
        .about(command.get_about().cloned().unwrap_or_default())
        .version(command.get_version().map(|version| leaked(version.to_owned())))
        .args(args.cloned())
        .subcommands(shown.map(without_hidden))
}

/// Writes to stdout; a reader that went away early is not a failure.
fn to_stdout(text: &[u8]) -> Result<Exit, Failure> {
    match std::io::stdout().lock().write_all(text) {
        Err(error) if error.kind() != std::io::ErrorKind::BrokenPipe => {
            Err(Failure::target_or_disk(format!("cannot write to stdout: {error}")))
        }
        _ => Ok(Exit::Valid),
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use clap::ValueEnum;

    #[test]
    fn completions_know_the_names_and_no_hidden_command() {
        for shell in Shell::value_variants() {
            let mut script = Vec::new();
            let mut command = without_hidden(&defaults::command());
            clap_complete::generate(*shell, &mut command, "jepsen-tikv", &mut script);
            let script = String::from_utf8(script).expect("text");
            for hidden in ["internal-", "bench-recording", "tiflash"] {
                assert!(!script.contains(hidden), "{shell} offers {hidden}");
            }
            assert!(script.contains("nemesis-interval") && script.contains("pause-ms-min"));
            // These two shells complete no values of flags.
            if !matches!(shell, Shell::Elvish | Shell::PowerShell) {
                for name in ["partition-ring", "stale-read", "ycsb-a", "two-stores"] {
                    assert!(script.contains(name), "{shell} does not know {name}");
                }
            }
        }
    }
}
