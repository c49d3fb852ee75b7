//! Writes generated histories to files.

use std::fs::File;
use std::io::{BufWriter, Write};
use std::path::Path;

use histories::{Header, jsonl::Writer};

use crate::error::AnyError;
use crate::generate;

/// Writes a whole history of this shape.
pub fn write_history(file: &Path, shape: &generate::Shape) -> Result<(), AnyError> {
    let mut writer = writer(file, shape.seed)?;
    generate::generate(shape, |event| writer.write(&event))?;
    writer.finish()?;
    Ok(())
}

/// Opens a history file; `-` is standard output.
pub fn writer(file: &Path, seed: u64) -> Result<Writer<BufWriter<Box<dyn Write>>>, AnyError> {
    let sink: Box<dyn Write> = if file.as_os_str() == "-" {
        Box::new(std::io::stdout().lock())
    } else {
        Box::new(File::create(file)?)
    };
    let mut header = Header::default();
    header.fields.insert("seed".to_owned(), seed.into());
    Ok(Writer::new(BufWriter::with_capacity(1 << 20, sink), &header)?)
}
