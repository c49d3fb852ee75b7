//! The routes of the live page's server: the page, its events, and at the end the run's report.
//!
//! In: observations. Out: HTTP. A request that a foreign page made a browser send is refused by its
//! `Host`.

use super::watch::{ForPages, Past};
use axum::{
    Router,
    extract::State,
    http::StatusCode,
    response::{
        Html, IntoResponse, Response,
        sse::{Event, KeepAlive, Sse},
    },
    routing::get,
};
use report::pages::serving::loopback_only;
use run_directory::plain_file;
use std::{convert::Infallible, io::Read, sync::Arc};
use tokio_stream::{Stream, StreamExt, once, wrappers::BroadcastStream};

/// Returns the routes of the page and its events.
pub fn pages(title: &str, pd: &str, past: Past) -> Router {
    let html: Arc<str> = super::page::html(title, pd).into();
    Router::new()
        .route("/", get(move || std::future::ready(Html(html.to_string()))))
        .route("/events", get(events))
        .route("/report.html", get(report))
        .with_state(past)
        .layer(axum::middleware::from_fn(loopback_only))
}

/// Sends the past first, then every update. A page that falls behind is cut off, connects again and
/// gets the past.
async fn events(State(past): State<Past>) -> Sse<impl Stream<Item = Result<Event, Infallible>>> {
    let past_end = past.end();
    let (past, listener) = past.listen();
    let first = Event::default().event("past").data(past);
    let updates = BroadcastStream::new(listener).map_while(Result::ok).map(|event| match event {
        ForPages::Update(json) => Event::default().event("sample").data(&*json),
        ForPages::Phase(text) => Event::default().event("phase").data(&*text),
        ForPages::End(json) => Event::default().event("end").data(&*json),
    });
    // A page that comes late finds the run ended.
    let end = past_end.and_then(|end| serde_json::to_string(&end).ok());
    let end = tokio_stream::iter(end.map(|json| Event::default().event("end").data(json)));
    Sse::new(once(first).chain(end).chain(updates).map(Ok)).keep_alive(KeepAlive::default())
}

/// The report of the run that has ended. A page keeps it, since this server ends with the run.
async fn report(State(past): State<Past>) -> Response {
    let Some(file) = past.end().and_then(|end| end.file) else {
        return StatusCode::NOT_FOUND.into_response();
    };
    let read = tokio::task::spawn_blocking(move || {
        let mut text = String::new();
        plain_file::open(&file)?.read_to_string(&mut text).map(|_| text)
    });
    match read.await {
        Ok(Ok(text)) => Html(text).into_response(),
        _ => StatusCode::NOT_FOUND.into_response(),
    }
}
