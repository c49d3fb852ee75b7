//! `export`: writes a history for Jepsen and Knossos, a register (a key) at a time; one of
//! transactions for Elle, in one piece; or a whole run as an archive.
//!
//! In: a history in any format that we read. Out: EDN, on stdout for one key or for transactions,
//! otherwise a file for each key. Operations that EDN cannot express are refused, or counted on
//! stderr (`histories::export` lists them). Judges nothing.

use super::named_run;
use crate::{
    cli::ExportArgs,
    failure::{Exit, Failure},
};
use campaigns::redacted_run::RedactedRun;
use checker::Collector;
use histories::{
    Key, ReadError,
    export::{Keys, Splitter, edn, elle},
    jsonl::Text,
};
use judge::diagnosis::counterexamples::file_name;
use run_directory::{OutputKind, RunDirectory, output::EDN_MARK, run_archive};
use std::{
    collections::BTreeMap,
    ffi::OsStr,
    path::{Path, PathBuf},
};
use text::words::counted;

/// Exports a history.
pub fn command(args: &ExportArgs) -> Result<Exit, Failure> {
    // Earlier releases made a directory of such a name, and may write to it again.
    let is_archive = |it: &&Path| it.extension().is_some_and(|end| end == "zip") && !it.is_dir();
    if let Some(file) = args.out.as_deref().filter(is_archive) {
        if let Some(run) = named_run::whole_run(&args.history) {
            return archive(&run, file, &inputs(args));
        }
        text::note("only a run has an archive, so --out names a directory of EDN files");
    }
    let run = named_run::whole_run(&args.history);
    let redacted = run.as_ref().map(RedactedRun::of).transpose()?;
    let path = match redacted.as_ref().filter(|redacted| redacted.is_copy()) {
        Some(copy) => named_run::history(copy.directory().path())?,
        None => named_run::history(&args.history)?,
    };
    if let Some(file) = &args.parquet {
        return parquet(args, &path, file);
    }
    if args.out.as_ref().is_some_and(|out| is_parquet(out.as_os_str())) {
        return parquet(args, &path, Path::new("history.parquet"));
    }
    if let Some(file) = args.out.as_ref().filter(|it| it.extension().is_some_and(is_parquet)) {
        return parquet(args, &path, file);
    }
    let (keys, transactions) = read(&path, args)?;
    if let Some(transactions) = transactions {
        return whole(args, &keys, &transactions);
    }
    match (&args.key, &args.out) {
        (Some(name), _) => one(&keys, &name.as_bytes().to_vec())?,
        (None, Some(folder)) => all(&keys, folder, &inputs(args))?,
        (None, None) if keys.calls.len() == 1 => {
            let only = keys.calls.keys().next().cloned().unwrap_or_default();
            one(&keys, &only)?;
        }
        (None, None) => {
            return Err(Failure::usage(format!(
                "the history has {} keys, and Knossos reads one register at a time: pass --key \
                 for one key, or --out DIR for all of them",
                keys.calls.len()
            )));
        }
    }
    if keys.left_out > 0 {
        text::note(format_args!(
            "left out: {} that key-only scans returned, without a value",
            counted(keys.left_out, "key")
        ));
    }
    Ok(Exit::Valid)
}

/// Returns the files that the command may read, and that could be taken for earlier exports.
fn inputs(args: &ExportArgs) -> [PathBuf; 2] {
    [args.typed.clone(), args.history.join("history.edn")]
}

fn archive(run: &RunDirectory, file: &Path, inputs: &[PathBuf]) -> Result<Exit, Failure> {
    OutputKind::Archive.check_path(file, inputs)?;
    file.parent().map_or(Ok(()), std::fs::create_dir_all).map_err(|error| {
        Failure::target_or_disk(format!("cannot write {}: {error}", file.display()))
    })?;
    run_archive::pack(RedactedRun::with_reports(run)?.directory(), file)?;
    text::result(format_args!("wrote the run to {}", file.display()));
    Ok(Exit::Valid)
}

fn is_parquet(extension: &OsStr) -> bool {
    extension == "parquet"
}

#[cfg(feature = "parquet")]
fn parquet(args: &ExportArgs, history: &Path, file: &Path) -> Result<Exit, Failure> {
    OutputKind::Parquet.check_path(file, &inputs(args))?;
    let open = if args.history.is_dir() {
        histories::source::stream_found
    } else {
        histories::source::stream
    };
    let source =
        open(history, args.reading.options()).map(|it| it.assuming(args.reading.conventions()));
    let rows = super::parquet_file::write(
        source.map_err(|error| judge::unreadable(history, &error))?,
        history,
        file,
    )?;
    text::result(format_args!("wrote {} to {}", counted(rows, "event"), file.display()));
    Ok(Exit::Valid)
}

#[cfg(not(feature = "parquet"))]
fn parquet(_: &ExportArgs, _: &Path, _: &Path) -> Result<Exit, Failure> {
    Err(Failure::usage(
        "this jepsen-tikv was built without Parquet: build it with `cargo install --path . --features parquet`",
    ))
}

/// Writes a history of transactions.
fn whole(args: &ExportArgs, keys: &Keys, text: &str) -> Result<Exit, Failure> {
    if args.key.is_some() {
        return Err(Failure::usage(
            "transactions span several keys, so they are exported together: omit --key",
        ));
    }
    if !keys.calls.is_empty() {
        text::note("left out: operations that are not transactions");
    }
    let Some(folder) = &args.out else {
        text::data(text.trim_end());
        return Ok(Exit::Valid);
    };
    let file = folder.join("history.edn");
    create_folder(folder)?;
    let text = format!("; {EDN_MARK} {}\n{text}", env!("CARGO_PKG_VERSION"));
    OutputKind::Edn.write(&file, text.as_bytes(), &inputs(args))?;
    text::result(format_args!("wrote the transactions to {}", file.display()));
    Ok(Exit::Valid)
}

/// Returns the calls on each key, and the transactions as text if there are any.
fn read(path: &Path, args: &ExportArgs) -> Result<(Keys, Option<String>), Failure> {
    let refused = |error: ReadError| judge::unreadable(path, &error);
    let (mut splitter, mut transactions) = (Splitter::default(), elle::ElleText::default());
    let named = !args.history.is_dir();
    let open = if named { histories::source::stream } else { histories::source::stream_found };
    let source =
        open(path, args.reading.options()).map_err(refused)?.assuming(args.reading.conventions());
    // The checker selects the ranges of each key, unless it rejects the history.
    let mut collector = args.key.is_none().then(Collector::new);
    let visited = source.visit(|event| {
        collector.take_if(|collector| collector.observe(event).is_err());
        splitter.observe(event);
        transactions.observe(event);
        Ok::<(), ReadError>(())
    });
    visited.map_err(refused)?;
    if transactions.locking > 0 {
        text::note(format_args!(
            "{} read the newest values and locked them, which Elle cannot express: it may report \
             false positives; use --txn-mode optimistic",
            counted(transactions.locking, "pessimistic transaction")
        ));
    }
    if transactions.deleting > 0 {
        text::note(format_args!(
            "{} deleted keys, which Elle treats as a return to the initial state: it may report \
             false positives",
            counted(transactions.deleting, "transaction")
        ));
    }
    if transactions.weakened > 0 {
        text::note(format_args!(
            "{} scanned, locked without reading or read at the maximum timestamp, which Elle \
             cannot express: it may miss anomalies such as phantoms",
            counted(transactions.weakened, "transaction")
        ));
    }
    let keys = match (&args.key, collector) {
        (Some(key), _) => splitter.finish_key(&key.as_bytes().to_vec()),
        (None, Some(collector)) if splitter.has_many_ranges() => {
            splitter.finish_abridged(&abridged_keys(collector, args))
        }
        (None, _) => splitter.finish(),
    };
    Ok((keys, transactions.finish()))
}

/// Selects the operations that decide each key that many ranges cover.
fn abridged_keys(collector: Collector, args: &ExportArgs) -> BTreeMap<Key, Vec<u64>> {
    let abridged = collector.finish().abridged_keys();
    if !abridged.is_empty() && args.out.is_some() {
        text::note(format_args!(
            "left out: scans and range deletes that cannot change the verdict, on {}; --key \
             exports a key with all of them",
            counted(abridged.len(), "key")
        ));
    }
    abridged
}

/// Returns the text that stands for a key in messages and in a file's name.
fn shown(key: &Key) -> String {
    Text(key.clone()).to_string()
}

fn one(keys: &Keys, key: &Key) -> Result<(), Failure> {
    let Some(calls) = keys.calls.get(key) else {
        return Err(Failure::usage(format!("the history does not contain the key {}", shown(key))));
    };
    if keys.with_ttl.contains(key) {
        return Err(Failure::usage(format!(
            "the key {} was put with a TTL: Knossos registers do not expire, so it cannot be \
             exported",
            shown(key)
        )));
    }
    text::data(edn::text(&shown(key), calls).trim_end());
    Ok(())
}

fn create_folder(folder: &Path) -> Result<(), Failure> {
    std::fs::create_dir_all(folder).map_err(|error| {
        Failure::target_or_disk(format!("cannot write to {}: {error}", folder.display()))
    })
}

fn all(keys: &Keys, folder: &Path, inputs: &[PathBuf]) -> Result<(), Failure> {
    let mut files = Vec::new();
    for (number, (key, calls)) in keys.calls.iter().enumerate() {
        if keys.with_ttl.contains(key) {
            continue;
        }
        // The number distinguishes keys whose names look the same in a file's name.
        let file = folder.join(format!("{number}-{}.edn", file_name(&shown(key))));
        OutputKind::Edn.check_path(&file, inputs)?;
        files.push((file, key, calls));
    }
    create_folder(folder)?;
    for (file, key, calls) in &files {
        run_directory::plain_file::write_unsynced(file, edn::text(&shown(key), calls).as_bytes())?;
    }
    let written = counted(files.len(), "key");
    text::result(format_args!("wrote {written} to {}", folder.display()));
    let is_packed = |end: &OsStr| {
        ["gz", "tar", "tgz", "xz", "zip", "zst"].iter().any(|it| end.eq_ignore_ascii_case(it))
    };
    if folder.extension().is_some_and(|end| end != "zip" && is_packed(end)) {
        text::note("this is a directory of EDN files; for an archive, end the name with .zip");
    }
    if !keys.with_ttl.is_empty() {
        text::note(format_args!(
            "left out: {} written with a TTL",
            counted(keys.with_ttl.len(), "key")
        ));
    }
    Ok(())
}
