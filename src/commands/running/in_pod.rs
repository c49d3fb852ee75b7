//! Runs a command with `--kubernetes` in a pod: the same arguments and settings, and its files.

use crate::{
    cli::{
        Cli, Command, VERSION,
        flags::kubernetes::{KubernetesArgs, in_pod},
    },
    failure::{Exit, Failure},
};
use campaigns::attempts::children::SETTINGS_PREFIX;
use run::{interrupt::SignalListener, preflight::consent};
use run_directory::shown_path;
use std::path::{Path, PathBuf};
use targets::{
    UnderTestError,
    remote::kubernetes::{Launcher, Task, is_in_pod},
};

/// The path in the pod of the run that is replayed or shrunk. The argument may be a link.
const SOURCE: &str = "JEPSEN_POD_SOURCE";
/// The directory, among the runs, for the files of a pod whose launcher died.
const RECOVERED: &str = "recovered";

/// The flags of a command that matter outside its pod.
struct Flags<'a> {
    cluster: &'a KubernetesArgs,
    allows_faults: bool,
    runs_dir: &'a mut PathBuf,
    source: Option<&'a mut PathBuf>,
}

fn flags(command: &mut Command) -> Result<Option<Flags<'_>>, Failure> {
    let (target, runs_dir, source) = match command {
        Command::Test(it) => {
            it.check_admin()?;
            (it.target.kubernetes()?, &mut it.runs_dir, None)
        }
        Command::Scenario(it) => (it.target.kubernetes()?, &mut it.runs_dir, None),
        Command::TargetCheck(it) => (it.target.kubernetes()?, &mut it.runs_dir, None),
        Command::Replay(it) => (it.named.kubernetes(), &mut it.runs_dir, Some(&mut it.run)),
        Command::Shrink(it) => (it.named.kubernetes(), &mut it.runs_dir, Some(&mut it.run)),
        _ => return Ok(None),
    };
    Ok(Some(Flags { cluster: target.0, allows_faults: target.1, runs_dir, source }))
}

/// Runs the command in a pod if it asks for one. In that pod, this only adapts its paths.
pub fn command(cli: &mut Cli) -> Result<Option<Exit>, Failure> {
    if let Command::Heal(args) = &cli.command
        && let Some(name) = &args.cluster.kubernetes
    {
        let saved_in = args.directory.as_deref().unwrap_or(Path::new("runs")).join(RECOVERED);
        if !launcher(name, &args.cluster)?.heal(&saved_in)? {
            text::result(format_args!("nothing to heal beside {name}"));
        }
        return Ok(Some(Exit::Valid));
    }
    let shrinks = matches!(cli.command, Command::Shrink(_));
    let Some(flags) = flags(&mut cli.command)? else { return Ok(None) };
    let Some(name) = &flags.cluster.kubernetes else { return Ok(None) };
    if is_in_pod() {
        *flags.runs_dir = in_pod(flags.runs_dir);
        if let Some((source, path)) = flags.source.zip(std::env::var_os(SOURCE)) {
            *source = path.into();
        }
        return Ok(None);
    }
    text::results_to_stderr();
    let mut launcher = launcher(name, flags.cluster)?;
    let task = task(&flags, cli.config.as_deref(), shrinks)?;
    launcher.heal(&flags.runs_dir.join(RECOVERED))?;
    launcher.announce(|what| Ok(flags.allows_faults || consent::is_given(what, "to allow it")?))?;
    launch(&mut launcher, &task).map(Some)
}

fn launcher(name: &str, flags: &KubernetesArgs) -> Result<Launcher, Failure> {
    let mut launcher = Launcher::new(name, flags.image.as_deref())?;
    if let Some(overrides) = &flags.pod_overrides {
        launcher.override_pods(overrides)?;
    }
    Ok(launcher)
}

fn launch(launcher: &mut Launcher, task: &Task) -> Result<Exit, Failure> {
    run::interrupt::heal_at_ctrl_z();
    let listener = SignalListener::start()?;
    let interrupt = listener.interrupt();
    let signals = || interrupt.urgency() as u8;
    let code = launcher.run(task, &signals);
    if !matches!(code, Err(UnderTestError::NotUndone(_))) {
        text::complain(launcher.undo_lost_run());
    }
    if matches!(code, Err(UnderTestError::Process(_))) && signals() > 0 {
        return Err(Failure::new(Exit::Interrupted, "interrupted before the verdict"));
    }
    let code = code?;
    for (remote, local) in task.outputs.iter().filter(|(remote, local)| remote != local) {
        text::note(format_args!("the pod's {} is {} here", remote.display(), local.display()));
    }
    Exit::ALL.into_iter().find(|it| it.code() == code).ok_or_else(|| {
        Failure::target_or_disk(format!("the tester died in its pod, with exit status {code}"))
    })
}

fn task(flags: &Flags<'_>, config: Option<&Path>, shrinks: bool) -> Result<Task, Failure> {
    let unreadable = |path: &Path, error: std::io::Error| {
        Failure::new(Exit::of_unread(&error), format!("cannot read {}: {error}", path.display()))
    };
    let mut task = Task::default();
    task.version = Some(VERSION.into());
    task.arguments = std::env::args_os().skip(1).collect();
    for (name, value) in std::env::vars_os() {
        if name.to_string_lossy().starts_with(SETTINGS_PREFIX) || name == "NO_COLOR" {
            task.variables.push([name, value].join("=".as_ref()));
        }
    }
    let (mut files, mut directories) =
        (Vec::from_iter(config.map(PathBuf::from)), vec![flags.runs_dir.clone()]);
    if let Some(source) = flags.source.as_deref() {
        plan::Plan::named(source)?;
        let source = std::fs::canonicalize(source).map_err(|error| unreadable(source, error))?;
        let source = PathBuf::from(shown_path(&source));
        task.variables.push(format!("{SOURCE}={}", in_pod(&source).display()).into());
        if shrinks {
            let folder = PathBuf::from(shown_path(&campaigns::shrink::folder(&source)?));
            files.push(folder.join("journal.jsonl"));
            directories.push(folder);
        }
        files.extend([source.join("plan.json"), source.join("verdict.json"), source]);
    }
    for file in files.iter().filter(|it| it.is_file()) {
        task.inputs
            .push((in_pod(file), std::fs::read(file).map_err(|error| unreadable(file, error))?));
    }
    for directory in directories {
        let tried =
            std::fs::create_dir_all(&directory).and_then(|()| tempfile::tempfile_in(&directory));
        tried
            .map_err(|error| run_directory::RunDirectoryError::Create(directory.clone(), error))?;
        task.outputs.push((in_pod(&directory), directory));
    }
    Ok(task)
}
