//! Compressed files: zstd and gzip are uncompressed while they are read; other kinds of archives
//! are refused by name.
//!
//! In: bytes, as they come, a few at a time or many. Out: plain bytes. The kind is detected from
//! the first bytes, not from a name. Damage is an error of the kind [`io::ErrorKind::InvalidData`]
//! that says what is damaged; a missing end is [`io::ErrorKind::UnexpectedEof`], an archive of
//! another kind [`io::ErrorKind::Unsupported`].

use std::io::{self, BufRead, BufReader, Read};

use flate2::bufread::MultiGzDecoder;

use crate::error::ReadError;
use crate::peeked::Peeked;

/// Far smaller than a batch of lines, which is therefore read past the buffer, without a copy.
pub(crate) const BUFFER_BYTES: usize = 32 << 10;
/// The uncompressed bytes after an error that are searched for damage.
const SEARCHED_BYTES_MAX: u64 = 1 << 30;
/// The number of bytes that identify every kind but tar.
const MAGIC_BYTES: usize = 7;
/// The offset of the bytes that identify tar.
const TAR_MAGIC_AT: usize = 257;

/// Kinds that are refused: their first bytes, and advice to the user.
const FOREIGN: [(&[u8], &str); 7] = [
    (b"JEPSEN\0", "Jepsen's binary test.jepsen: check history.edn in the same directory instead"),
    (b"PK\x03\x04", "a zip archive: unpack it and pass the extracted history"),
    (b"BZh", "compressed with bzip2: decompress it with bunzip2"),
    (b"\xfd7zXZ\0", "compressed with xz: decompress it with unxz"),
    (b"\x04\x22\x4d\x18", "compressed with lz4: decompress it with unlz4"),
    (b"7z\xbc\xaf\x27\x1c", "a 7z archive: unpack it and pass the extracted history"),
    (b"\x7fELF", "an executable"),
];

/// Plain bytes of a source that may be compressed.
pub(crate) struct Plain {
    pub(crate) bytes: Box<dyn BufRead + Send>,
    /// True if the bytes are uncompressed on the way, so that damage may make wrong ones of them
    /// before it is noticed.
    pub(crate) is_compressed: bool,
}

/// Returns the plain bytes of a file that may be compressed with zstd or gzip.
pub fn decompressed(file: std::fs::File) -> io::Result<Box<dyn BufRead + Send>> {
    Ok(uncompressed(file)?.bytes)
}

/// Reads plain bytes of a source that may be compressed.
pub(crate) fn uncompressed(source: impl Read + Send + 'static) -> io::Result<Plain> {
    let mut source = Peeked::new(source);
    source.hold(MAGIC_BYTES)?;
    let first = source.held();
    if let Some((_, what)) = FOREIGN.iter().find(|(magic, _)| first.starts_with(magic)) {
        return Err(io::Error::new(io::ErrorKind::Unsupported, format!("it is {what}")));
    }
    let (is_zstd, is_gzip) = (is_zstd(first), is_gzip(first));
    let source = BufReader::with_capacity(BUFFER_BYTES, source);
    let bytes: Box<dyn BufRead + Send> = if is_zstd {
        let decoder = zstd::stream::read::Decoder::with_buffer(source)?;
        let source = Uncompressed { decoder, kind: "zstd", ended: None };
        Box::new(BufReader::with_capacity(BUFFER_BYTES, source))
    } else if is_gzip {
        let decoder = MultiGzDecoder::new(source);
        let source = Uncompressed { decoder, kind: "gzip", ended: None };
        Box::new(BufReader::with_capacity(BUFFER_BYTES, source))
    } else {
        Box::new(source)
    };
    Ok(Plain { bytes, is_compressed: is_zstd || is_gzip })
}

/// The kind of archive that uncompressed bytes are, with advice to the user; `None` if they are
/// none.
pub(crate) fn archive(bytes: &[u8]) -> Option<&'static str> {
    if bytes.get(TAR_MAGIC_AT..).is_some_and(|rest| rest.starts_with(b"ustar")) {
        return Some("a tar archive: unpack it and pass the extracted history");
    }
    if is_zstd(bytes) || is_gzip(bytes) {
        return Some("compressed twice: decompress it once (with gunzip or unzstd)");
    }
    FOREIGN.iter().find(|(magic, _)| bytes.starts_with(magic)).map(|(_, what)| *what)
}

/// Returns the cause of an error in uncompressed bytes: damage of the compressed file if there is
/// any behind them, the error itself otherwise. A checksum comes after the bytes that it is about.
pub(crate) fn cause(error: ReadError, rest: &mut impl Read) -> ReadError {
    match io::copy(&mut rest.take(SEARCHED_BYTES_MAX), &mut io::sink()) {
        Err(damage) if damage.kind() == io::ErrorKind::InvalidData => damage.into(),
        _ => error,
    }
}

fn is_gzip(first: &[u8]) -> bool {
    first.starts_with(&[0x1f, 0x8b])
}

/// Returns true for a frame of zstd, or one that it skips.
fn is_zstd(first: &[u8]) -> bool {
    match first {
        [0x28, 0xb5, 0x2f, 0xfd, ..] => true,
        [low, 0x2a, 0x4d, 0x18, ..] => low & 0xf0 == 0x50,
        _ => false,
    }
}

/// A decoder that marks errors of its input apart from errors of the disk, and repeats them on
/// later reads.
struct Uncompressed<D> {
    decoder: D,
    kind: &'static str,
    ended: Option<(io::ErrorKind, String)>,
}

impl<D: Read> Read for Uncompressed<D> {
    fn read(&mut self, buffer: &mut [u8]) -> io::Result<usize> {
        if let Some((kind, reason)) = &self.ended {
            return Err(io::Error::new(*kind, reason.clone()));
        }
        self.decoder.read(buffer).map_err(|error| {
            if error.raw_os_error().is_some() || error.kind() == io::ErrorKind::Interrupted {
                return error;
            }
            let compression = self.kind;
            let (kind, reason) = if error.kind() == io::ErrorKind::UnexpectedEof {
                let reason = format!("it is compressed with {compression}, and its end is missing");
                (error.kind(), reason)
            } else {
                let damaged = format!("it is compressed with {compression} and damaged: {error}");
                (io::ErrorKind::InvalidData, damaged)
            };
            self.ended = Some((kind, reason.clone()));
            io::Error::new(kind, reason)
        })
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use std::io::{Cursor, Write};

    /// Returns one byte at a time, as a slow pipe does.
    struct Slow(Cursor<Vec<u8>>);

    impl Read for Slow {
        fn read(&mut self, buffer: &mut [u8]) -> io::Result<usize> {
            let end = buffer.len().min(1);
            self.0.read(&mut buffer[..end])
        }
    }

    fn read(bytes: &[u8]) -> io::Result<Vec<u8>> {
        let mut plain = Vec::new();
        uncompressed(Slow(Cursor::new(bytes.to_vec())))?.bytes.read_to_end(&mut plain)?;
        Ok(plain)
    }

    fn gzip(text: &[u8]) -> Vec<u8> {
        let mut writer = flate2::write::GzEncoder::new(Vec::new(), flate2::Compression::fast());
        writer.write_all(text).expect("memory");
        writer.finish().expect("memory")
    }

    #[test]
    fn compressed_bytes_are_read_whatever_arrives_first() {
        let text = b"plain text, several times: plain text, plain text".as_slice();
        let zstd = zstd::encode_all(text, 1).expect("memory");
        let skippable = [&[0x50, 0x2a, 0x4d, 0x18, 2, 0, 0, 0, 9, 9], zstd.as_slice()].concat();
        let twice = [gzip(text), gzip(text)].concat();
        for (bytes, plain) in [
            (text, text),
            (&zstd, text),
            (&skippable, text),
            (&gzip(text), text),
            (&twice, &[text, text].concat()),
            (b"", b""),
            (b"{", b"{"),
        ] {
            assert_eq!(read(bytes).expect("readable"), plain);
        }
    }

    #[test]
    fn damage_and_missing_ends_are_told_apart_and_other_kinds_are_named() {
        let text: Vec<u8> = (0..100_000_u32).flat_map(u32::to_le_bytes).collect();
        let zstd = zstd::encode_all(text.as_slice(), 1).expect("memory");
        // Damage in the header of a zstd block; anywhere in gzip, which has a checksum.
        for (compressed, at) in [(gzip(&text), 1000), (zstd, 6)] {
            let cut = &compressed[..compressed.len() / 2];
            let error = read(cut).map(|plain| plain.len()).expect_err("cut");
            assert_eq!(error.kind(), io::ErrorKind::UnexpectedEof, "{error}");
            let mut damaged = compressed.clone();
            damaged[at..at + 40].fill(0xff);
            let error = read(&damaged).map(|plain| plain.len()).expect_err("damaged");
            assert_eq!(error.kind(), io::ErrorKind::InvalidData, "{error}");
            assert!(error.to_string().contains("damaged"), "{error}");
        }
        let error = read(b"PK\x03\x04....").expect_err("zip");
        assert_eq!(error.kind(), io::ErrorKind::Unsupported, "{error}");
        assert!(error.to_string().contains("zip archive"), "{error}");
    }
}
