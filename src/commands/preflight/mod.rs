//! The commands that check whether tests can run: `doctor` on this machine, `target-check` on a
//! target.

mod check_list;
pub mod doctor;
pub mod target_check;
