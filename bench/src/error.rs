//! The error of every measurement.

pub type AnyError = Box<dyn std::error::Error>;
