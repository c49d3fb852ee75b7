//! The part of a failure that only transactions and feeds have.

use crate::{
    pages::parts::{self, TableColumn::Prose},
    terminal::transactions::requests::{COLUMNS, caption, cells},
};
use explain::{KeyRequests, Protocol};
use maud::{Html, html};

pub fn html(it: &Protocol) -> Html {
    html! {
        @if let Some((wrong, earlier)) = it.feed.split_last() {
            ol.feed aria-label="The subscription" {
                @for step in earlier { li { (step) } }
                li.marked { span { "✗ " } b { (wrong) } }
            }
        }
        @if let Some(rule) = &it.rule {
            p { b { "Broken rule: " } (rule.statement) ": " (rule.evidence) "." }
        }
        @if let Some(sentence) = &it.missing_commit { p { b { "Write: " } (sentence) "." } }
        @if let Some(all) = &it.requests { (requests(all)) }
        @if it.timestamps.named().next().is_some() {
            details {
                summary { "Timestamps, from the lowest" }
                ol { @for ts in it.timestamps.named() { li {
                    span { (ts.name) " " } span { code { (ts.value) } " " (ts.of.join(", ")) }
                } } }
            }
        }
    }
}

fn requests(all: &KeyRequests) -> Html {
    let rows = html! { @for request in &all.listed {
        @let [time, others @ ..] = cells(request);
        tr class=[request.is_suspect.then_some("drawn")] {
            td { @if request.is_suspect { "▸ " } (time) }
            @for cell in others { td { (cell) } }
        }
    } };
    html! {
        @if let Some(sentence) = &all.lock { p { b { "Lock: " } (sentence) "." } }
        details.requests {
            summary { (caption(all, all.listed.len())) }
            (parts::table("Requests", &COLUMNS.map(Prose), &rows))
        }
    }
}
