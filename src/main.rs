//! The program `jepsen-tikv`. Its code is in the library beside this, so that fuzz targets can call
//! the parsers.

use std::process::ExitCode;

/// musl's allocator has one lock for all threads. src/README.md compares the alternatives.
#[cfg(target_env = "musl")]
#[global_allocator]
static ALLOCATOR: mimalloc::MiMalloc = mimalloc::MiMalloc;

fn main() -> ExitCode {
    // Freed memory returns to the kernel at once, so that growing vectors leave no copies behind.
    #[cfg(target_env = "musl")]
    mimalloc::option_set(mimalloc::sys::mi_option_purge_delay, 0);
    jepsen_tikv::main()
}
