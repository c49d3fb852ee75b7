//! Responses to browsers: pages, JSON, and files streamed while they are read.
//!
//! In: bodies. Out: responses with their media type and permissions. A run may come from somebody
//! else. So its files are shown as text, and its report may run scripts but contact nobody, this
//! server included.

use axum::{
    body::Body,
    http::{
        HeaderValue, StatusCode,
        header::{self, CONTENT_SECURITY_POLICY, CONTENT_TYPE},
    },
    response::{Html, IntoResponse, Response},
};
use std::io::{self, Write};
use tokio::sync::mpsc::{Sender, channel};
use tokio_stream::wrappers::ReceiverStream;

/// The size of a chunk, bytes; a channel holds several for a slow reader.
const CHUNK: usize = 64 << 10;
const WAITING_MAX: usize = 8;
const FILE_POLICY: &str = "sandbox; default-src 'none'";
/// A report's scripts draw. The sandbox gives them no origin, so they cannot ask for other runs.
const REPORT_POLICY: &str = "sandbox allow-scripts allow-downloads allow-popups allow-top-navigation-by-user-activation; \
     default-src 'none'; style-src 'unsafe-inline'; script-src 'unsafe-inline'; img-src data:; base-uri 'none'; \
     form-action 'none'; frame-ancestors 'none'";

/// A page of this server's own.
pub fn page(html: String) -> Response {
    plain(([(CONTENT_SECURITY_POLICY, "frame-ancestors 'none'")], Html(html)))
}

/// JSON, or "not modified" if the browser has it already.
pub fn json(text: String, known: Option<&HeaderValue>) -> Response {
    let tag = format!("\"{:08x}\"", crc32fast::hash(text.as_bytes()));
    if known.is_some_and(|known| *known == tag) {
        return plain(StatusCode::NOT_MODIFIED);
    }
    plain(([(CONTENT_TYPE, "application/json"), (header::ETAG, &tag)], text))
}

/// A run's file. Only the report is served as a page.
pub fn file(name: &str, body: Body) -> Response {
    let (media_type, policy) = match name.rsplit_once('.').unwrap_or_default() {
        ("report", "html") => ("text/html; charset=utf-8", REPORT_POLICY),
        (
            _,
            "json" | "jsonl" | "log" | "txt" | "toml" | "journal" | "edn" | "html" | "xml" | "md",
        ) => ("text/plain; charset=utf-8", FILE_POLICY),
        _ => ("application/octet-stream", FILE_POLICY),
    };
    plain(([(CONTENT_TYPE, media_type), (CONTENT_SECURITY_POLICY, policy)], body))
}

/// An archive, which the browser saves as `NAME.zip`.
pub fn archive(name: &str, body: Body) -> Response {
    let name = run_directory::file_name::of(name);
    let saved = [(header::CONTENT_DISPOSITION, format!("attachment; filename=\"{name}.zip\""))];
    let kind = [(CONTENT_TYPE, "application/zip"), (CONTENT_SECURITY_POLICY, FILE_POLICY)];
    plain((kind, saved, body))
}

/// The response for a missing thing.
pub fn missing() -> Response {
    plain((StatusCode::NOT_FOUND, "no such run or file\n"))
}

/// The response for a thing that exists but could not be served.
pub fn failed(why: impl std::fmt::Display) -> Response {
    plain((StatusCode::INTERNAL_SERVER_ERROR, format!("{why}\n")))
}

/// Adds the headers of every response: no guessing of types, no reuse without asking, no referrer
/// to other pages.
fn plain(response: impl IntoResponse) -> Response {
    let headers = [
        (header::X_CONTENT_TYPE_OPTIONS, "nosniff"),
        (header::CACHE_CONTROL, "no-cache"),
        (header::REFERRER_POLICY, "no-referrer"),
    ];
    (headers, response).into_response()
}

/// A body that a thread, which may block, writes while it is sent. The body ends early if the
/// thread fails or the reader leaves.
pub fn streamed<F>(make: F) -> Body
where
    F: FnOnce(&mut dyn Write) -> io::Result<()> + Send + 'static,
{
    let (sender, receiver) = channel(WAITING_MAX);
    tokio::task::spawn_blocking(move || {
        let mut sending = io::BufWriter::with_capacity(CHUNK, Sending(sender.clone()));
        let result = make(&mut sending).and_then(|()| sending.flush());
        if let Err(error) = result {
            // The connection is cut, so that the reader notices that the body is incomplete.
            let _ = sender.blocking_send(Err(error));
        }
    });
    Body::from_stream(ReceiverStream::new(receiver))
}

struct Sending(Sender<io::Result<Vec<u8>>>);

impl Write for Sending {
    fn write(&mut self, bytes: &[u8]) -> io::Result<usize> {
        let gone = |_| io::Error::from(io::ErrorKind::BrokenPipe);
        self.0.blocking_send(Ok(bytes.to_vec())).map_err(gone)?;
        Ok(bytes.len())
    }

    fn flush(&mut self) -> io::Result<()> {
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_bug_report_is_shown_as_text() {
        let response = file("bug-report.md", Body::empty());
        assert_eq!(response.headers()[CONTENT_TYPE], "text/plain; charset=utf-8");
    }
}
