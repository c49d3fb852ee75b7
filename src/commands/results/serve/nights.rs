//! The pages of a folder of nightly runs, and the files that they link to.

use super::{inside::inside, responses, templates::encoded};
use axum::response::{IntoResponse, Redirect, Response};
use campaigns::nightly::{has_old_secrets, is_artifact, night_at, page_of};
use run_directory::plain_file;
use std::{io, path::Path};

const PAGE: &str = "index.html";
/// The name of the served folder, if that is a night itself.
const ROOT: &str = "this";

/// Leads to the page of the last night, if the folder has nights.
pub fn last(root: &Path) -> Option<Response> {
    let night = night_at(root)?;
    let name = if night.parent() == Some(root) { night.file_name()?.to_str()? } else { ROOT };
    let name = encoded(name);
    Some(Redirect::temporary(&format!("nights/{name}/{PAGE}")).into_response())
}

/// Answers with a night's page, or with a file among those that CI keeps.
pub fn file(root: &Path, path: &str) -> Option<Response> {
    let (name, rest) = path.split_once('/')?;
    let night = if name == ROOT { root.to_owned() } else { inside(root, name)? };
    let night = Some(night).filter(|it| night_at(it).as_ref() == Some(it))?;
    if rest == PAGE && (!is_artifact(&night) || has_old_secrets(&night)) {
        return Some(page_of(&night).map_or_else(responses::failed, responses::page));
    }
    if has_old_secrets(&night) {
        return Some(responses::failed(
            "this file has commands or credentials that an earlier release stored: \
             `jepsen-tikv export` writes an archive without them",
        ));
    }
    let file = inside(&night, rest).filter(|_| rest == PAGE || rest.starts_with("failing/"))?;
    // A copy of a run's report may run its scripts, as the original does.
    let kind = if file.extension()? == "html" { "report.html" } else { rest };
    let mut opened = plain_file::open(&file).ok()?;
    Some(responses::file(kind, responses::streamed(move |to| io::copy(&mut opened, to).map(drop))))
}
