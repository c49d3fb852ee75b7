//! A run as it may be published, whichever release recorded it.
//!
//! In: a run directory, which is never changed. Out: that directory if it has nothing private, and
//! otherwise a temporary copy without credentials, arguments of commands, and other applications'
//! keys. The report and the bug report of the copy are written anew.

use crate::{
    CampaignError, bug_report,
    old_secrets::{OldSecrets, replace_strings},
};
use run_directory::{
    RunDirectory,
    plain_file::{self, PLAN_BYTES_MAX, VERDICT_BYTES_MAX},
    run_files,
};
use serde_json::Value;
use std::{
    fs::{self, File},
    io::{self, BufRead, BufWriter, Read, Write},
    path::Path,
};
use targets::redaction::Redaction;
use tempfile::TempDir;

/// The longest line of a history.
const LINE_BYTES_MAX: u64 = 256 << 20;

/// A run without anything private.
#[derive(Debug)]
pub struct RedactedRun {
    run: RunDirectory,
    /// The folder around a copy, and the original's path for its readers.
    copy: Option<(TempDir, String)>,
}

/// What the files of one run must lose.
struct Filter {
    secrets: OldSecrets,
    redaction: Option<Redaction>,
}

/// The contents of a run's file.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Contents {
    /// A history, or the samples of the cluster.
    Events,
    ServerLog,
    ClientLog,
    Json,
    Text,
    /// Written anew from the other files.
    Report,
}

impl RedactedRun {
    /// Examines a run, and copies it if it has to.
    pub fn of(run: &RunDirectory) -> Result<Self, CampaignError> {
        let failed = |error| CampaignError::File("redact", run.path().into(), error);
        let filter = Filter::of(run).map_err(failed)?;
        if filter.is_needless(run) {
            return Ok(Self { run: run.clone(), copy: None });
        }
        let folder = tempfile::tempdir().map_err(failed)?;
        // A report's title is the last two names of its path.
        let real = run.path().canonicalize().map_err(failed)?;
        let mut names: Vec<_> = real.iter().skip(1).map(|name| name.to_string_lossy()).collect();
        let names = names.split_off(names.len().saturating_sub(2)).join("/");
        let copy = folder.path().join(filter.secrets.hide_in(&names));
        filter.copy_all(run.path(), &copy).map_err(failed)?;
        let shown = filter.secrets.hide_in(&run_directory::shown(run));
        Ok(Self { run: RunDirectory::at(copy), copy: Some((folder, shown)) })
    }

    /// Like [`Self::of`], and a copy gets the reports that the run has.
    pub fn with_reports(run: &RunDirectory) -> Result<Self, CampaignError> {
        let redacted = Self::of(run)?;
        if redacted.is_copy() {
            // The evidence is worth having without a report.
            if run.html().exists()
                && let Some(page) = text::complain(report::html::drawn(&redacted.run))
            {
                let page = redacted.with_original_path(&page);
                run_directory::write_whole(&redacted.run.html(), page.as_bytes())?;
            }
            if bug_report::path(run).exists() {
                text::complain(bug_report::write(&redacted.run));
            }
        }
        Ok(redacted)
    }

    /// The directory to read. It exists as long as this value.
    pub fn directory(&self) -> &RunDirectory {
        &self.run
    }

    /// Returns true if the original has something private.
    pub fn is_copy(&self) -> bool {
        self.copy.is_some()
    }

    /// Lets the commands on a page of the copy name the original.
    pub fn with_original_path(&self, page: &str) -> String {
        let Some((_, original)) = &self.copy else { return page.to_owned() };
        let in_page = |path: &str| maud::html! { (text::shell::shell_word(path)) }.into_string();
        page.replace(&in_page(&run_directory::shown(&self.run)), &in_page(original))
    }
}

impl Contents {
    fn of(name: &str) -> Self {
        let (folder, file) = name.rsplit_once('/').unwrap_or(("", name));
        let (_, extensions) = file.split_once('.').unwrap_or_default();
        let has_extension = |wanted| extensions.split('.').any(|extension| extension == wanted);
        match file {
            "bug-report.md" => Self::Report,
            "clients.log" => Self::ClientLog,
            _ if has_extension("html") => Self::Report,
            _ if has_extension("jsonl") => Self::Events,
            _ if has_extension("json") => Self::Json,
            _ if folder.ends_with("logs") && has_extension("log") => Self::ServerLog,
            _ => Self::Text,
        }
    }
}

impl Filter {
    fn of(run: &RunDirectory) -> io::Result<Self> {
        let plan: Value = plain_file::json(&run.plan(), PLAN_BYTES_MAX).unwrap_or_default();
        let mut redaction = match plan::migrate::config(&plan) {
            Ok(config) => Redaction::of(&config),
            Err(error) if plan["config"]["target"]["kind"] == "attach" => {
                return Err(io::Error::other(format!("its plan.json is damaged: {error}")));
            }
            Err(_) => None,
        };
        if let Some(redaction) = &mut redaction {
            redaction.client =
                plan["config"]["workload"]["client-command"].as_str().map(Into::into);
            // What is recorded today lacks the arguments already.
            redaction.client.take_if(|command| command.is_hidden());
        }
        Ok(Self { secrets: OldSecrets::of_plan(&plan), redaction })
    }

    /// Verdicts and reports follow from the plan, the events and the logs, so only these are read.
    fn is_needless(&self, run: &RunDirectory) -> bool {
        let has_foreign_keys = |name: &str| {
            matches!(
                Contents::of(name),
                Contents::Events | Contents::ServerLog | Contents::ClientLog
            ) && self.copy(run.path(), name, &mut io::sink()).unwrap_or(true)
        };
        let is_shared = self.redaction.as_ref().is_some_and(|redaction| redaction.keys.is_some());
        self.secrets.is_empty()
            && !(is_shared
                && run_files::of(run.path()).iter().any(|file| has_foreign_keys(&file.name)))
    }

    fn copy_all(&self, run: &Path, copy: &Path) -> io::Result<()> {
        fs::create_dir_all(copy)?;
        for file in run_files::of(run) {
            let contents = Contents::of(&file.name);
            if contents == Contents::Report {
                continue;
            }
            let plain_name =
                file.name.strip_suffix(".zst").filter(|_| contents == Contents::Events);
            let path = copy.join(plain_name.unwrap_or(&file.name));
            fs::create_dir_all(path.parent().unwrap_or(copy))?;
            let mut to = BufWriter::new(File::create(path)?);
            match self.copy(run, &file.name, &mut to) {
                // An archive that the user keeps in the run cannot be redacted, and stays empty.
                Err(error) if error.kind() == io::ErrorKind::Unsupported => {}
                copied => copied.and_then(|_| to.flush())?,
            }
        }
        Ok(())
    }

    /// Returns true if the copy differs from the file.
    fn copy(&self, run: &Path, name: &str, to: &mut dyn Write) -> io::Result<bool> {
        let (path, contents) = (run.join(name), Contents::of(name));
        if contents == Contents::Json
            && let Ok(mut value) = plain_file::json::<Value>(&path, VERDICT_BYTES_MAX)
        {
            self.derived_json(&mut value);
            serde_json::to_writer_pretty(&mut *to, &value)?;
            return to.write_all(b"\n").map(|()| true);
        }
        let mut source = histories::decompressed(plain_file::open(&path)?)?;
        let (mut bytes, mut differs) = (Vec::new(), false);
        while source.by_ref().take(LINE_BYTES_MAX).read_until(b'\n', &mut bytes)? > 0 {
            let is_whole = bytes.pop_if(|last| *last == b'\n').is_some();
            let line = String::from_utf8_lossy(&bytes);
            let redacted = self.line(contents, &line);
            // The last line of a run in progress may be torn.
            differs |= is_whole && redacted != line;
            to.write_all(if redacted == line { &bytes } else { redacted.as_bytes() })?;
            to.write_all(if is_whole { b"\n" } else { b"" })?;
            bytes.clear();
        }
        Ok(differs)
    }

    fn line(&self, contents: Contents, line: &str) -> String {
        let keys = self.redaction.as_ref().and_then(|redaction| redaction.keys.as_ref());
        match (contents, keys) {
            (Contents::Events, _) => self.event(line),
            (Contents::ServerLog, Some(keys)) => keys.redact_log(&self.secrets.hide_in(line)),
            (Contents::ServerLog, None) => line.to_owned(),
            (Contents::ClientLog, _) => {
                let line = self.secrets.hide_in(line);
                let redaction = self.redaction.as_ref();
                redaction.map(|redaction| redaction.client_text(&line)).unwrap_or(line)
            }
            _ => self.sentence(line),
        }
    }

    fn event(&self, line: &str) -> String {
        let is_operation = line.starts_with("{\"index\":") && !line.contains("\"nemesis\"");
        if is_operation && !line.contains("\"error\"") {
            return line.to_owned();
        }
        // Of a torn line, only the fact that it is torn remains.
        let Ok(stored) = serde_json::from_str::<Value>(line) else {
            return line.chars().take(1).collect();
        };
        let mut value = stored.clone();
        if !is_operation {
            self.secrets.hide_in_json(&mut value);
        } else if let Some(error) = value.get_mut("error") {
            self.secrets.hide_in_json(error);
        }
        if let Some(attempts) = value.get_mut("attempts") {
            self.secrets.hide_in_json(attempts);
        }
        if let Some(redaction) = self.redaction.as_ref().filter(|_| stored.get("format").is_none())
        {
            redaction.json(&mut value);
        }
        if value == stored { line.to_owned() } else { value.to_string() }
    }

    /// A verdict quotes errors and logs in its sentences. A plan has none.
    fn derived_json(&self, value: &mut Value) {
        self.secrets.hide_in_json(value);
        if let Some(redaction) = self.redaction.as_ref().filter(|_| value.get("config").is_none()) {
            redaction.json(value);
            let sentence =
                |text: &str| if text.contains(' ') { self.sentence(text) } else { text.into() };
            replace_strings(value, &sentence);
        }
    }

    fn sentence(&self, text: &str) -> String {
        let text = self.secrets.hide_in(text);
        let keys = self.redaction.as_ref().and_then(|redaction| redaction.keys.as_ref());
        keys.map(|keys| keys.redact_error(&text)).unwrap_or(text)
    }
}
