//! Compiles `proto/*.proto` with `protox`, a compiler in Rust: the user's machine needs no
//! `protoc`. The public modules lack the lines that end in `// unreleased`.
use std::{fs, path::PathBuf};

fn main() -> Result<(), Box<dyn std::error::Error>> {
    println!("cargo:rerun-if-changed=proto");
    let out = PathBuf::from(std::env::var_os("OUT_DIR").ok_or("cargo sets OUT_DIR")?);
    let (released, unreleased) = (out.join("released"), out.join("unreleased"));
    fs::create_dir_all(&released)?;
    fs::create_dir_all(&unreleased)?;
    let mut files = Vec::new();
    for entry in fs::read_dir("proto")? {
        let entry = entry?;
        let text = fs::read_to_string(entry.path())?;
        let lines: Vec<_> = text.lines().filter(|it| !it.ends_with("// unreleased")).collect();
        fs::write(released.join(entry.file_name()), lines.join("\n"))?;
        files.push(entry.file_name());
    }
    files.sort();
    let descriptors = protox::compile(&files, [&released])?;
    tonic_prost_build::configure().generate_default_stubs(true).compile_fds(descriptors)?;
    tonic_prost_build::configure()
        .out_dir(unreleased)
        .extern_path(".errorpb", "crate::errorpb")
        .extern_path(".metapb", "crate::metapb")
        .compile_fds(protox::compile(["kvrpcpb.proto"], ["proto"])?)?;
    Ok(())
}
