//! The pages of a folder of nightly runs, and the files that they link to.

use super::{inside::inside, responses, templates::encoded};
use axum::response::{IntoResponse, Redirect, Response};
use campaigns::nightly::{has_old_secrets, is_artifact, night_at, served_page};
use run_directory::plain_file;
use std::{io, path::Path};

const PAGE: &str = "index.html";
/// The name of a night that is served without others. Under it, a stored page turns off its links to them.
const ALONE: &str = "this";
/// The beginnings of the paths that a page links to, apart from run directories.
const LINKED: [&str; 4] = [PAGE, "summary.md", "issues/", "failing/"];

/// Leads to the page of the last night, if the folder has nights.
pub fn last(root: &Path) -> Option<Response> {
    let night = night_at(root)?;
    let is_alone = night.parent() != Some(root) || is_artifact(&night);
    let name = encoded(if is_alone { ALONE } else { night.file_name()?.to_str()? });
    Some(Redirect::temporary(&format!("nights/{name}/{PAGE}")).into_response())
}

/// Answers with a night's page, or with a file that the page links to.
pub fn file(root: &Path, path: &str) -> Option<Response> {
    let (name, rest) = path.split_once('/')?;
    let night = if name == ALONE { night_at(root)? } else { inside(root, name)? };
    let night = Some(night).filter(|it| night_at(it).as_ref() == Some(it))?;
    if rest == PAGE && (!is_artifact(&night) || has_old_secrets(&night)) {
        return Some(served_page(&night, root).map_or_else(responses::failed, responses::page));
    }
    if rest.starts_with("runs/") {
        let file = inside(&night, rest)?;
        let path = encoded(file.strip_prefix(root).ok()?.to_str()?);
        return Some(Redirect::temporary(&format!("/runs/{path}")).into_response());
    }
    if has_old_secrets(&night) {
        return Some(responses::failed(
            "this file has commands or credentials that an earlier release stored: \
             `jepsen-tikv export` writes an archive without them",
        ));
    }
    let is_linked = LINKED.iter().any(|beginning| rest.starts_with(beginning));
    let file = inside(&night, rest).filter(|_| is_linked)?;
    // A copy of a run's report may run its scripts, as the original does.
    let kind = if file.extension()? == "html" { "report.html" } else { rest };
    let mut opened = plain_file::open(&file).ok()?;
    Some(responses::file(kind, responses::streamed(move |to| io::copy(&mut opened, to).map(drop))))
}
