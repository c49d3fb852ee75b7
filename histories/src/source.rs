//! Opens a history in any format that we read: our own, and those of Jepsen, tipocket and etcd.
//! All but etcd's can be streamed.
//!
//! In: a path, and the user's options. Out: a [`Source`]: the header, then every event, once.

use std::fmt;
use std::io::{BufRead, BufReader, Read};
use std::path::{Path, PathBuf};

use encoding_rs_io::DecodeReaderBytesBuilder;

use crate::beginning::{self, Beginning};
use crate::borrowed::EventRef;
use crate::compressed;
use crate::edn::Dialect;
use crate::error::ReadError;
use crate::event::{Attempt, Event, Header};
use crate::folder::{self, Holds};
use crate::import::{
    self, Assumed, Conventions, FilePosition, FilePositions, Imported, Importer,
    ImpossibleResponse, edn_history, read_etcd_files, text_log, tipocket,
};
use crate::jsonl::{self, Position, Reader, ValueReader};
use crate::limits::{ETCD_BYTES_MAX, Limit, MemoryGuard};
use crate::operation::Value;
use crate::peeked::Peeked;
use crate::window::Window;

/// The formats that are read.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Format {
    /// Our own, `history.jsonl`.
    Jsonl,
    /// Jepsen's and Knossos' EDN.
    Edn,
    /// Text logs of Jepsen, Knossos and Porcupine, and Jepsen's history.txt.
    Log,
    /// Lines of tipocket.
    Tipocket,
    /// Operations of etcd's robustness tests, `operations.json`.
    Etcd,
    /// Jepsen's events in JSON, as elle-cli reads them.
    Json,
}

impl Format {
    /// Returns the value of a register that a user's text stands for in this format; `None` for
    /// absence.
    pub fn value(self, text: &str) -> Option<Value> {
        match self {
            Self::Edn | Self::Log | Self::Json => import::value_of(text),
            Self::Jsonl | Self::Tipocket | Self::Etcd => Some(text.as_bytes().to_vec()),
        }
    }
}

/// The user's word on a history; whatever it leaves open is detected from the file.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub struct ReadOptions {
    /// The format.
    pub format: Option<Format>,
    /// True if values in EDN and text logs are `[key value]` (`jepsen.independent`), false if not.
    pub independent: Option<bool>,
}

/// An opened history.
pub struct Source {
    /// The header's free fields. The header of an imported history lists the parts left out as
    /// `left-out`.
    pub header: Header,
    /// The history's format.
    pub format: Format,
    /// The position up to which the file is read.
    pub position: Position,
    /// The place in the file of the event of each index; of an imported history that is read whole.
    /// [`Self::visit_with_attempts`] finds those of a streamed one.
    pub places: Vec<FilePosition>,
    events: Events,
}

enum Events {
    Streamed(Reader<Box<dyn BufRead + Send>>),
    Values(ValueReader),
    Imported(Box<Importer<'static>>),
    Read(Vec<Result<Event, ReadError>>, Vec<ImpossibleResponse>),
}

impl Source {
    /// Passes every event to the listener, up to the first error, the listener's or our own. Our
    /// own format is parsed on rayon's current pool; the listener is called by one thread at a
    /// time.
    pub fn visit<E: From<ReadError> + Send>(
        self,
        mut listener: impl FnMut(EventRef<'_>) -> Result<(), E> + Send,
    ) -> Result<(), E> {
        match self.events {
            Events::Streamed(reader) => reader.visit(listener),
            Events::Values(reader) => reader.visit(|event, _| listener(event)),
            Events::Imported(importer) => importer.visit(None, listener).map(drop),
            Events::Read(events, _) => {
                events.into_iter().try_for_each(|event| listener(event?.borrowed()))
            }
        }
    }

    /// Like [`Self::visit`], with the attempts that a client recorded. Returns the positions of an
    /// imported history's invocations, and what its import inferred.
    pub fn visit_with_attempts<E: From<ReadError> + Send>(
        mut self,
        mut listener: impl FnMut(EventRef<'_>, &[Attempt]) -> Result<(), E> + Send,
    ) -> Result<(FilePositions, Assumed), E> {
        let mut positions = FilePositions::listed(std::mem::take(&mut self.places));
        let mut assumed = Assumed::default();
        match self.events {
            Events::Streamed(reader) => reader.deliver(&mut listener, None)?,
            Events::Values(reader) => reader.visit(listener)?,
            Events::Imported(importer) => {
                assumed = importer.visit(Some(&mut positions), |event| listener(event, &[]))?;
            }
            Events::Read(events, _) => {
                events.into_iter().try_for_each(|event| listener(event?.borrowed(), &[]))?;
            }
        }
        Ok((positions, assumed))
    }

    /// Like [`Self::visit_with_attempts`], for two listeners that may run in parallel. One may get
    /// events that follow an event that the other has refused.
    pub fn visit_both<E: From<ReadError> + Send>(
        self,
        mut first: impl FnMut(EventRef<'_>, &[Attempt]) -> Result<(), E> + Send,
        mut second: impl FnMut(EventRef<'_>, &[Attempt]) -> Result<(), E> + Send,
    ) -> Result<(FilePositions, Assumed), E> {
        if let Events::Streamed(reader) = self.events {
            reader.deliver(&mut first, Some(&mut second))?;
            return Ok((FilePositions::listed(self.places), Assumed::default()));
        }
        self.visit_with_attempts(|event, attempts| {
            first(event, attempts)?;
            second(event, attempts)
        })
    }

    /// Reads a streamed history in EDN, JSON or a text log by these conventions. Other formats
    /// define their own.
    #[must_use]
    pub fn assuming(mut self, conventions: Conventions) -> Self {
        match &mut self.events {
            Events::Imported(it) if self.format != Format::Tipocket => it.assume(conventions),
            _ => {}
        }
        self
    }

    /// Returns true if only the operations of each client are ordered, so that the times of
    /// different clients must not be compared. All operations are transactions then.
    pub fn lacks_real_time(&self) -> bool {
        matches!(&self.events, Events::Imported(importer) if importer.lacks_real_time())
    }

    /// Returns true if this is a streamed import whose times are only the order of its lines.
    pub fn lacks_times(&self) -> bool {
        matches!(&self.events, Events::Imported(importer) if !importer.has_times())
    }

    /// Returns the responses that the format itself rules out. The history is invalid if there are
    /// any, whatever its events are.
    pub fn impossible_responses(&self) -> &[ImpossibleResponse] {
        match &self.events {
            Events::Read(_, impossible) => impossible,
            _ => &[],
        }
    }

    /// Returns the value that the user's text for the initial state stands for; `None` for absence.
    pub fn initial(&mut self, text: &str) -> Option<Value> {
        match &mut self.events {
            Events::Imported(importer) if self.format != Format::Tipocket => importer.initial(text),
            _ => self.format.value(text),
        }
    }

    /// Reads an import into memory, which fills [`Self::places`].
    fn read_imports(self) -> Self {
        match self.events {
            Events::Imported(importer) => {
                Self::imported(self.format, self.position, (importer.collect(), Vec::new()))
            }
            _ => self,
        }
    }

    fn imported(
        format: Format,
        position: Position,
        (imported, impossible): (Imported, Vec<ImpossibleResponse>),
    ) -> Self {
        let Imported { events, places, left_out } = imported;
        let mut header = Header::default();
        if !left_out.is_empty() {
            header.fields.insert("left-out".into(), left_out.join(" and ").into());
        }
        Self { header, format, position, places, events: Events::Read(events, impossible) }
    }
}

/// Returns true if a folder holds a history of another project.
pub fn is_history_folder(folder: &Path) -> bool {
    folder.is_dir() && !matches!(folder::history_in(folder), Ok(Holds::Nothing) | Err(_))
}

/// Opens a history that the user names. This is a file of any kind, plain or compressed with zstd
/// or gzip, a folder of Jepsen or etcd, or `-` for standard input. The format is detected from the
/// file's beginning unless it is given.
pub fn stream(path: &Path, options: ReadOptions) -> Result<Source, ReadError> {
    if path.is_dir() {
        return open_folder(path, options);
    }
    opened(path, jsonl::open_bytes(path)?, options)
}

/// Opens a history in a run directory, which may be somebody else's: a plain file, see
/// [`crate::plain_file`].
pub fn stream_found(path: &Path, options: ReadOptions) -> Result<Source, ReadError> {
    if path.is_dir() {
        return open_folder(path, options);
    }
    opened(path, jsonl::open_found(path)?, options)
}

/// Like [`stream`], but reads the history of another project into memory.
pub fn open(path: &Path, options: ReadOptions) -> Result<Source, ReadError> {
    stream(path, options).map(Source::read_imports)
}

/// Like [`stream_found`], but reads the history of another project into memory.
pub fn open_found(path: &Path, options: ReadOptions) -> Result<Source, ReadError> {
    stream_found(path, options).map(Source::read_imports)
}

fn opened(
    path: &Path,
    (bytes, position): (Box<dyn BufRead + Send>, Position),
    options: ReadOptions,
) -> Result<Source, ReadError> {
    let mut bytes = Peeked::new(decoded(MemoryGuard::new(bytes)));
    let detected = beginning::look(&mut bytes, options.format).map_err(|error| {
        if position.is_compressed() { compressed::cause(error, &mut bytes) } else { error }
    });
    let Beginning { format, is_lines } = detected?;
    let mut importer = match format {
        Format::Jsonl => return open_jsonl(bytes, is_lines, position),
        Format::Etcd => return open_etcd(path, bytes, position),
        Format::Edn => edn_history::importer(Window::new(bytes), Dialect::Edn, options.independent),
        Format::Json => {
            edn_history::importer(Window::new(bytes), Dialect::Json, options.independent)
        }
        Format::Log => text_log::importer(Window::new(bytes), options.independent),
        Format::Tipocket => tipocket::importer(Window::new(bytes)),
    };
    importer.is_compressed = position.is_compressed();
    let events = Events::Imported(Box::new(importer));
    Ok(Source { header: Header::default(), format, position, places: Vec::new(), events })
}

/// Returns a text in UTF-8, without a byte order mark. UTF-8 passes unchecked and without a copy,
/// because the parsers check it, and name the line at fault.
fn decoded(bytes: impl Read + Send + 'static) -> Box<dyn BufRead + Send> {
    let text = DecodeReaderBytesBuilder::new().utf8_passthru(true).strip_bom(true).build(bytes);
    Box::new(BufReader::with_capacity(compressed::BUFFER_BYTES, text))
}

fn open_etcd(path: &Path, bytes: impl Read, position: Position) -> Result<Source, ReadError> {
    if let Some(report) = folder::report_around(path) {
        return Err(ReadError::Foreign {
            reason: format!(
                "it has the operations of one client, which cannot be checked without the others: \
                 pass the directory {}",
                report.display()
            ),
        });
    }
    let text = text(bytes, ETCD_BYTES_MAX)?;
    Ok(Source::imported(Format::Etcd, position, read_etcd_files(&[(None, &text)])))
}

fn open_jsonl(
    mut bytes: Peeked<Box<dyn BufRead + Send>>,
    is_lines: bool,
    position: Position,
) -> Result<Source, ReadError> {
    let format = Format::Jsonl;
    if !is_lines {
        let (header, reader) = ValueReader::new(Window::new(bytes), position.is_compressed())?;
        let events = Events::Values(reader);
        return Ok(Source { header, format, position, places: Vec::new(), events });
    }
    let held = bytes.held();
    let blank = held.len() - held.trim_ascii_start().len();
    let lines = memchr::memchr_iter(b'\n', &held[..blank]).count() as u64;
    bytes.advance(blank);
    let bytes = Box::new(bytes) as Box<dyn BufRead + Send>;
    let reader = Reader::behind(bytes, lines, position.is_compressed())?;
    let header = reader.header().clone();
    let events = Events::Streamed(reader);
    Ok(Source { header, format, position, places: Vec::new(), events })
}

/// Reads a file of etcd, which may have this many bytes.
fn text(bytes: impl Read, room: u64) -> Result<String, ReadError> {
    let mut text = Vec::new();
    MemoryGuard::new(bytes).take(room + 1).read_to_end(&mut text)?;
    if text.len() as u64 > room {
        return Err(Limit::Etcd.at(memchr::memchr_iter(b'\n', &text).count() as u64 + 1));
    }
    String::from_utf8(text).map_err(|error| {
        let read = error.utf8_error().valid_up_to();
        let line = memchr::memchr_iter(b'\n', &error.as_bytes()[..read]).count() + 1;
        ReadError::Foreign { reason: format!("line {line} is not UTF-8 text") }
    })
}

/// Opens the history in a folder of Jepsen or etcd.
fn open_folder(folder: &Path, options: ReadOptions) -> Result<Source, ReadError> {
    match folder::history_in(folder)? {
        Holds::One(file) => stream_found(&file, options),
        Holds::Clients(files) => open_clients(folder, &files),
        Holds::Nothing => Err(ReadError::Foreign {
            reason: "the directory contains no history.jsonl, no history.edn, history.txt or \
                 jepsen.log (Jepsen), and no client-*/operations.json (etcd)"
                .to_owned(),
        }),
    }
}

/// Opens the files of several clients as one history.
fn open_clients(folder: &Path, files: &[PathBuf]) -> Result<Source, ReadError> {
    let mut texts = Vec::new();
    let (mut position, mut room) = (Position::default(), ETCD_BYTES_MAX);
    for file in files {
        let (bytes, read) = jsonl::open_found(file)?;
        let name = file.strip_prefix(folder).unwrap_or(file).display().to_string();
        let mut bytes = Peeked::new(decoded(bytes));
        if bytes.hold(1)? && bytes.held().is_empty() {
            let reason = format!(
                "{name} is empty: etcd's tests write no file for a client without operations, so \
                 its contents were lost"
            );
            return Err(ReadError::Foreign { reason });
        }
        let named = |error| ReadError::Foreign { reason: format!("{name}: {error}") };
        beginning::look(&mut bytes, Some(Format::Etcd)).map_err(named)?;
        let text = text(bytes, room)?;
        room -= text.len() as u64;
        texts.push((Some(name), text));
        position = read;
    }
    let texts: Vec<_> = texts.iter().map(|(name, text)| (name.clone(), text.as_str())).collect();
    Ok(Source::imported(Format::Etcd, position, read_etcd_files(&texts)))
}

impl fmt::Debug for Source {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Source")
            .field("header", &self.header)
            .field("format", &self.format)
            .finish_non_exhaustive()
    }
}
