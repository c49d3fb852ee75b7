//! Compiles `wire.proto`. The messages that it imports are those of the crate `proto`.

fn main() -> Result<(), Box<dyn std::error::Error>> {
    println!("cargo:rerun-if-changed=wire.proto");
    tonic_prost_build::configure()
        .extern_path(".errorpb", "::proto::errorpb")
        .extern_path(".kvrpcpb", "::proto::unreleased::kvrpcpb")
        .extern_path(".metapb", "::proto::metapb")
        .compile_fds(protox::compile(["wire.proto"], [".", "../proto/proto"])?)?;
    Ok(())
}
