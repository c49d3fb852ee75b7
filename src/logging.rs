//! The amount and the form of the program's messages besides its results.
//!
//! In: `-q`, `-v`, `--log-format`. Out: a subscriber of `tracing` that writes to stderr; with `-q`
//! the notes on stderr are silenced. Results on stdout and the sentence of a failure are not
//! affected.

use crate::cli::{LogFormat, Verbosity};
use text::Log;
use tracing::Level;
use tracing_subscriber::filter::{LevelFilter, Targets};

/// The crates of this workspace that log.
const OUR_CRATES: [&str; 8] =
    ["campaigns", "client", "cluster", "jepsen_tikv", "nemesis", "report", "run", "targets"];

/// Starts logging, once in a process.
pub fn begin(verbosity: &Verbosity) {
    text::silence_notes(verbosity.quiet);
    if verbosity.verbose > 0 {
        text::say_more();
    }
    let level = match (verbosity.quiet, verbosity.verbose) {
        (true, _) => Level::ERROR,
        (false, 0) => Level::WARN,
        (false, 1) => Level::INFO,
        (false, 2) => Level::DEBUG,
        (false, _) => Level::TRACE,
    };
    // Libraries log only with more than one -v: their messages are another program's log.
    let others = if level > Level::INFO { level } else { Level::ERROR };
    // A client's operations have their errors; tikv-client also says each failed connection aloud,
    // and fuser each request of a disk that its process no longer waits for.
    let client =
        if level > Level::INFO { LevelFilter::from_level(level) } else { LevelFilter::OFF };
    let filter = Targets::new()
        .with_default(LevelFilter::from_level(others))
        .with_target("tikv_client", client)
        .with_target("fuser", client)
        .with_targets(OUR_CRATES.map(|target| (target, level)));
    let log = Log { json: verbosity.log_format == LogFormat::Json };
    // Without colours, so that an event contains nothing that a terminal obeys.
    let builder =
        tracing_subscriber::fmt().with_writer(move || log).with_ansi(false).with_max_level(level);
    // A second subscriber changes nothing; a process of the embedded cluster has its own.
    let _ = match verbosity.log_format {
        LogFormat::Text => install(builder.finish(), filter),
        LogFormat::Json => install(builder.json().finish(), filter),
    };
}

fn install<S>(subscriber: S, filter: Targets) -> Result<(), tracing_subscriber::util::TryInitError>
where
    S: tracing::Subscriber
        + for<'a> tracing_subscriber::registry::LookupSpan<'a>
        + Send
        + Sync
        + 'static,
{
    use tracing_subscriber::{layer::SubscriberExt as _, util::SubscriberInitExt as _};
    subscriber.with(filter).try_init()
}

#[cfg(test)]
mod tests {
    use std::{fs, path::Path};

    #[test]
    fn the_warnings_of_every_crate_of_ours_are_shown() {
        let root = Path::new(env!("CARGO_MANIFEST_DIR"));
        let parents = [root.to_owned(), root.join("crates")];
        let folders = parents.iter().flat_map(|it| fs::read_dir(it).expect("a folder").flatten());
        let logging = folders.filter(|folder| {
            let manifest = fs::read_to_string(folder.path().join("Cargo.toml"));
            manifest.is_ok_and(|it| it.contains("tracing.workspace"))
                && folder.file_name() != "workspace-hack"
        });
        let names = logging.map(|folder| folder.file_name().to_string_lossy().replace('-', "_"));
        let mut names: Vec<String> = names.chain(["jepsen_tikv".into()]).collect();
        names.sort();
        assert_eq!(names, super::OUR_CRATES);
    }
}
