//! Serves transactional requests: a leader's commands and lock waits, and a store's garbage
//! collection. The rules that they apply are in `transactions`, which knows no peer.

mod collection;
mod commands;
mod waits;
