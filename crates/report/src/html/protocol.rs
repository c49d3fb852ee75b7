//! The part of a failure that only transactions and feeds have.

use explain::Protocol;
use maud::{Markup, html};

pub fn html(it: &Protocol) -> Markup {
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
