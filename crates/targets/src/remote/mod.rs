//! The ways to other machines: `shell` runs ssh and kubectl with the scripts that execute there,
//! `host_shell` is one connection to a host, and `kubernetes` finds pods and launches the tester's.

pub(crate) mod host_shell;
pub mod kubernetes;
pub mod shell;
