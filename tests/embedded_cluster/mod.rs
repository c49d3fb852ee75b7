//! The embedded cluster as users run it: whole processes, stock clients, and the data that survives
//! a kill.

mod conformance;
mod down_store;
mod durability;
mod full_disk;
pub mod stock_clients;

pub use stock_clients::go_worker;
