//! Compiles `src/faults/clocks/preload.c` for the target into `clocks.so`, which the crate embeds.

use std::{env, path::PathBuf};

const SOURCE: &str = "src/faults/clocks/preload.c";

#[expect(clippy::disallowed_methods, reason = "Cargo passes its settings in the environment")]
fn main() {
    println!("cargo:rerun-if-changed={SOURCE}");
    let library = PathBuf::from(env::var_os("OUT_DIR").expect("Cargo sets it")).join("clocks.so");
    let compiler = cc::Build::new().opt_level(2).debug(false).get_compiler();
    let mut command = std::process::Command::new(compiler.path());
    // The library runs in the store, so it is shared even if the tester is static.
    command.args(compiler.args().iter().filter(|it| *it != "-static"));
    // C23, by the only name that GCC 13 on GitHub's runners has for it.
    command.args(["-std=gnu2x", "-shared", "-fPIC", "-nostdlib", "-fno-stack-protector"]);
    if env::var("CARGO_CFG_TARGET_ARCH").is_ok_and(|it| it == "aarch64") {
        // Outlined atomics are in libgcc, which is not linked.
        command.arg("-mno-outline-atomics");
    }
    // Lazy binding would enter the dynamic linker during a call.
    command.args(["-Wl,-z,now", SOURCE, "-o"]).arg(library);
    assert!(command.status().is_ok_and(|it| it.success()), "{command:?} failed");
}
