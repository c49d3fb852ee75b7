//! Merges verdicts: those of the [`parts`] of a long run, and of the [`shards`] of one history.

pub mod parts;
pub mod shards;
#[cfg(test)]
mod tests;
