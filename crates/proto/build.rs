//! Compiles the `.proto` files with `protox`, a compiler in Rust: the user's machine needs no
//! `protoc`.
use std::fs;

fn main() -> Result<(), Box<dyn std::error::Error>> {
    println!("cargo:rerun-if-changed=proto");
    println!("cargo:rerun-if-changed=src/read_paths/wire.proto");

    // The read paths import messages of the other files, whose code the next step writes.
    tonic_prost_build::configure()
        .extern_path(".errorpb", "crate::errorpb")
        .extern_path(".kvrpcpb", "crate::kvrpcpb")
        .extern_path(".metapb", "crate::metapb")
        .compile_fds(protox::compile(["wire.proto"], ["src/read_paths", "proto"])?)?;

    let mut files = Vec::new();
    for entry in fs::read_dir("proto")? {
        files.push(entry?.file_name());
    }
    files.sort();
    let descriptors = protox::compile(&files, ["proto"])?;
    tonic_prost_build::configure().generate_default_stubs(true).compile_fds(descriptors)?;
    Ok(())
}
