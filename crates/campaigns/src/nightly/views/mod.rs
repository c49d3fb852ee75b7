//! Renders a summary for people and CI systems. Decides nothing.

mod card;
mod triage_lines;
pub mod outputs;
pub mod annotations;
pub mod junit;
pub mod markdown;
pub mod page;
pub mod table;
