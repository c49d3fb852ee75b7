//! Renders a summary for people and CI systems. Decides nothing.

pub mod annotations;
pub mod card;
pub mod issue;
pub mod junit;
pub mod markdown;
pub mod outputs;
pub mod page;
pub mod table;
pub mod time_lines;
pub mod triage_lines;
