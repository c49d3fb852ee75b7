//! The drivers of read paths and of the change feed, without TiKV.
//!
//! A stand-in store serves the transactions. Its `front` answers the calls that only TiKV has: from
//! recordings in `feed` and `episodes`, and with a mock coprocessor in `concurrent`.

mod concurrent;
mod episodes;
mod feed;
mod front;
