//! The addresses of `serve`, with the responses behind them.
//!
//! | address | response |
//! |---|---|
//! | `/` | the list, or in a folder of nights a redirect to the last one's page |
//! | `/nights/NIGHT/FILE` | a night's `index.html`, drawn on request, or a file that it links to |
//! | `/runs/` | the list, also in a folder of nights |
//! | `/runs.json` | the list as data; polled every other second, with the known version as an `ETag` |
//! | `/runs/RUN/` | a run: facts and files |
//! | `/runs/RUN/report.html` | its report; drawn on request if there is none |
//! | `/runs/RUN/FILE` | a file of it, as text |
//! | `/archive/RUN` | all its files as a `.zip` |
//! | `/panels/RUN` | the data of its panels |
//! | `/compare?a=RUN&b=RUN` | two runs side by side |
//!
//! In: requests. Out: responses. A run is looked up by its path before anything is read, see
//! `inside`.

use super::{
    comparison,
    inside::inside,
    nights,
    responses::{self, failed, missing},
    row,
    runs::Runs,
    templates,
};
use axum::{
    Router,
    extract::{Path, Query, State, rejection::QueryRejection},
    http::{HeaderMap, StatusCode, header},
    response::{IntoResponse, Redirect, Response},
    routing::get,
};
use campaigns::{nightly::night_at, redacted_run::RedactedRun};
use report::html;
use report::pages::{serving, visible_data};
use run_directory::{plain_file, run_archive, run_files};
use serde::Deserialize;
use std::{io, net::SocketAddr, sync::Arc};
use tokio::{sync::Semaphore, task::spawn_blocking};

/// The permit to draw. One run is drawn at a time: a large history takes memory.
static DRAWING: Semaphore = Semaphore::const_new(1);

/// Returns all routes. A server for this machine only refuses requests under any other host name.
pub fn pages(runs: Arc<Runs>, addr: SocketAddr) -> Router {
    let router = Router::new()
        .route("/", get(home))
        .route("/runs/", get(list))
        .route("/runs.json", get(rows))
        .route("/runs/{*path}", get(of_run))
        .route("/archive/{*id}", get(zip))
        .route("/panels/{*id}", get(panels))
        .route("/nights/{*path}", get(of_night))
        .route("/compare", get(compare))
        .fallback(|| async { missing() })
        .with_state(runs);
    serving::guarded(router, addr)
}

async fn home(State(runs): State<Arc<Runs>>) -> Response {
    blocking(move || nights::last(runs.root()).unwrap_or_else(|| list_page(&runs))).await
}

async fn list(State(runs): State<Arc<Runs>>) -> Response {
    blocking(move || list_page(&runs)).await
}

fn list_page(runs: &Runs) -> Response {
    responses::page(templates::list(runs.root(), night_at(runs.root()).is_some()))
}

async fn of_night(State(runs): State<Arc<Runs>>, Path(path): Path<String>) -> Response {
    blocking(move || nights::file(runs.root(), &path).unwrap_or_else(missing)).await
}

async fn rows(State(runs): State<Arc<Runs>>, headers: HeaderMap) -> Response {
    // Names and targets may come from somebody else, and curl shows them in a terminal.
    let list = move || visible_data(serde_json::json!(runs.list())).to_string();
    blocking(move || responses::json(list(), headers.get(header::IF_NONE_MATCH))).await
}

/// Answers with a run's page, its report, or one of its files.
async fn of_run(State(runs): State<Arc<Runs>>, Path(path): Path<String>) -> Response {
    let Some((run, id, rest)) = runs.split(&path) else { return missing() };
    if rest.is_empty() && !path.ends_with('/') {
        // The links of a page are relative to its address.
        let last = templates::encoded(id.rsplit('/').next().unwrap_or_default());
        return Redirect::to(&format!("{last}/")).into_response();
    }
    if rest.is_empty() {
        let id = id.to_owned();
        let page = move || {
            templates::run(&row::read(&run, &id), &run_files::of(run.path()), row::has_report(&run))
        };
        return blocking(move || responses::page(page())).await;
    }
    let _permit = DRAWING.acquire().await;
    let name = rest.to_owned();
    blocking(move || RedactedRun::with_reports(&run).map_or_else(failed, |run| file(run, &name)))
        .await
}

fn file(redacted: RedactedRun, name: &str) -> Response {
    let run = redacted.directory();
    if name == "report.html" && !run.html().exists() {
        let report =
            |html: String| responses::file(name, redacted.with_original_path(&html).into());
        return match html::drawn(run) {
            Ok(html) => report(html),
            Err(_) if !row::has_report(run) => Redirect::temporary("./").into_response(),
            Err(error) => failed(error),
        };
    }
    let is_listed = run_files::of(run.path()).iter().any(|kept| kept.name == name);
    let Some(file) = inside(run.path(), name).filter(|_| is_listed) else { return missing() };
    let Ok(mut opened) = plain_file::open(&file) else { return missing() };
    let send = move |to: &mut dyn io::Write| {
        let _kept_until_sent = redacted;
        io::copy(&mut opened, to).map(drop)
    };
    responses::file(name, responses::streamed(send))
}

async fn zip(State(runs): State<Arc<Runs>>, Path(id): Path<String>) -> Response {
    let Some(run) = runs.find(&id) else { return missing() };
    let name = id.replace('/', "-");
    let folder = name.clone();
    let body = responses::streamed(move |to| {
        let redacted =
            RedactedRun::with_reports(&run).map_err(|error| io::Error::other(error.to_string()))?;
        let path = redacted.directory().path();
        run_archive::stream(path, &folder, &run_files::of(path), to).map(drop)
    });
    responses::archive(&name, body)
}

async fn panels(State(runs): State<Arc<Runs>>, Path(id): Path<String>) -> Response {
    let Some(run) = runs.find(&id) else { return missing() };
    let _permit = DRAWING.acquire().await;
    let json = |panels: serde_json::Value| responses::json(panels.to_string(), None);
    let draw = move |run: RedactedRun| html::panels_of(run.directory()).map_or_else(failed, json);
    blocking(move || RedactedRun::of(&run).map_or_else(failed, draw)).await
}

#[derive(Deserialize)]
struct Compared {
    a: String,
    b: String,
}

async fn compare(
    State(runs): State<Arc<Runs>>,
    query: Result<Query<Compared>, QueryRejection>,
) -> Response {
    let Ok(Query(Compared { a, b })) = query else {
        return (StatusCode::BAD_REQUEST, "two runs are required: /compare?a=RUN&b=RUN\n")
            .into_response();
    };
    let page = move || Some(templates::comparison([&a, &b], &comparison::lines(&runs, [&a, &b])?));
    blocking(move || page().map_or_else(missing, responses::page)).await
}

/// Makes a response on a thread that may wait for files.
async fn blocking(respond: impl FnOnce() -> Response + Send + 'static) -> Response {
    spawn_blocking(respond).await.unwrap_or_else(failed)
}
