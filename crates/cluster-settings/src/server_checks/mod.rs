//! Checks shared by the HTTP servers of the embedded cluster and of `pages`: one on each request,
//! one at startup.

pub mod foreign_requests;
pub mod wall_clock;
