//! Files of earlier versions, and of others, that describe something to heal: reported, never acted
//! on.
//!
//! In: a directory of runs. Out: a sentence for each process that such a file calls paused and that
//! is paused, and for each cluster that was not put back. A file can come from anybody, so no
//! process is started or signalled because of it, and only plain files of a bounded size are read.

use crate::process::ProcessIdentity;
use nemesis::ProcessState;
use run_directory::plain_file::{self, JOURNAL_BYTES_MAX};
use serde_json::Value;
use std::{
    collections::BTreeSet,
    fs,
    path::{Path, PathBuf},
};

/// The greatest depth of nested folders: nights/NIGHT/runs/CELL/TEST/RUN.
const DEPTH_MAX: usize = 7;
/// The greatest number of files and folders to visit.
const ENTRIES_MAX: usize = 200_000;

/// Reports below a directory that must be healed by hand.
pub fn left_below(directory: &Path) -> Vec<String> {
    let mut found = Vec::new();
    let mut entries_left = ENTRIES_MAX;
    collect(directory, 0, &mut entries_left, &mut found);
    found.sort();
    found.iter().flat_map(|path| reported(path)).collect()
}

fn collect(folder: &Path, depth: usize, entries_left: &mut usize, found: &mut Vec<PathBuf>) {
    for entry in fs::read_dir(folder).into_iter().flatten().flatten() {
        *entries_left = entries_left.saturating_sub(1);
        if *entries_left == 0 {
            return;
        }
        let (path, name) = (entry.path(), entry.file_name());
        match entry.file_type() {
            Ok(kind) if kind.is_dir() && depth < DEPTH_MAX && name != "data" && name != "logs" => {
                collect(&path, depth + 1, entries_left, found);
            }
            Ok(kind)
                if kind.is_file() && (name == "nemesis.journal" || name == "attached.json") =>
            {
                found.push(path);
            }
            _ => {}
        }
    }
}

fn reported(path: &Path) -> Vec<String> {
    let Ok(text) = plain_file::read(path, JOURNAL_BYTES_MAX) else { return Vec::new() };
    if path.ends_with("attached.json") {
        cluster_reported(path, &text)
    } else {
        processes_reported(path, &text)
    }
}

/// Reports clusters from files of version 1; later versions use the state directory instead.
fn cluster_reported(path: &Path, text: &[u8]) -> Vec<String> {
    let said: Value = serde_json::from_slice(text).unwrap_or_default();
    if said["version"] != 1 || said["done"] != false {
        return Vec::new();
    }
    vec![format!(
        "ignored {}, written by an earlier version or another user: it records that the cluster \
         at {} had max-replicas {} and has test keys under {}; if that test was yours, restore the \
         cluster with pd-ctl",
        path.display(),
        said["pd-endpoints"],
        said["max-replicas"],
        said["prefix"]
    )]
}

fn processes_reported(path: &Path, text: &[u8]) -> Vec<String> {
    let mut paused = BTreeSet::new();
    for line in text.split(|byte| *byte == b'\n') {
        let line: Value = serde_json::from_slice(line).unwrap_or_default();
        let process = |word: &str| {
            let said = &line[word];
            let pid = u32::try_from(said["pid"].as_u64()?).ok()?;
            said["host"].is_null().then_some((pid, said["start_ticks"].as_u64()?))
        };
        if let Some(process) = process("stopping") {
            paused.insert(process);
        } else if let Some(process) = process("resumed") {
            paused.remove(&process);
        }
    }
    let is_paused = |(pid, start_ticks): (u32, u64)| {
        let process = ProcessIdentity::of(pid)?;
        (process.start_ticks == start_ticks && process.state() == ProcessState::Paused)
            .then_some(process)
    };
    let report = |process: ProcessIdentity| {
        let pid = process.pid;
        format!(
            "ignored {}, written by an earlier version or another user: it lists {process}, which \
             is still paused; if your test paused it: kill -CONT {pid}",
            path.display()
        )
    };
    paused.into_iter().filter_map(is_paused).map(report).collect()
}
