//! Tests of the embedded PD, the stores and their simulation, as gRPC and HTTP clients see them.
//!
//! As unit tests of `cluster`, they would compile and optimise both servers a second time. Cargo
//! sets the optimisation level per package, so they have their own.

mod pd;
mod simulation;
mod store;
