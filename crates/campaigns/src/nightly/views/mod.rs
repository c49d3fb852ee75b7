//! Renders a summary for people and CI systems. Decides nothing.

pub mod annotations;
pub mod junit;
pub mod markdown;
pub mod page;
pub mod table;
