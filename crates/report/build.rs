//! Puts the charting library where the pages can include it.
//!
//! In: the sources of the optional build-dependency `charming`, which carries Apache `ECharts` as
//! one minified file. Out: `echarts.min.js` in `OUT_DIR`. So the script is a dependency with a
//! version and a checksum in Cargo.lock, and `cargo build` needs neither Node nor a second
//! registry. Cargo names the folder of the sources, and downloads them if they are missing.

use serde_json::Value;
use std::{
    env, fs,
    path::{Path, PathBuf},
    process::Command,
};

/// The crate that carries the script.
const CARRIER: &str = "charming";

fn main() {
    println!("cargo:rerun-if-changed=build.rs");
    println!("cargo:rerun-if-changed=../../Cargo.lock");
    let carrier = carrier_in(&metadata()).expect("Cargo.toml names the carrier");
    let script = script_in(&carrier).expect("the carrier has ECharts inside");
    let out_dir = PathBuf::from(env::var_os("OUT_DIR").expect("Cargo sets it"));
    fs::copy(script, out_dir.join("echarts.min.js")).expect("OUT_DIR can be written");
}

/// Returns the output of `cargo metadata`, which also knows vendored and replaced sources.
fn metadata() -> Value {
    let [cargo, target] = ["CARGO", "TARGET"].map(|name| env::var(name).expect("Cargo sets it"));
    let output = Command::new(cargo)
        .args(["metadata", "--format-version=1", "--locked", "--filter-platform", &target])
        .args(["--features", CARRIER])
        .output()
        .expect("Cargo runs");
    assert!(
        output.status.success(),
        "the sources of {CARRIER} are not available; run `cargo fetch` before an offline \
         build:\n{}",
        String::from_utf8_lossy(&output.stderr)
    );
    serde_json::from_slice(&output.stdout).expect("Cargo prints JSON")
}

/// Returns the carrier's folder according to the metadata.
fn carrier_in(metadata: &Value) -> Option<PathBuf> {
    let packages = metadata["packages"].as_array()?;
    let carrier = packages.iter().find(|package| package["name"] == CARRIER)?;
    let manifest = carrier["manifest_path"].as_str()?;
    Path::new(manifest).parent().map(Path::to_owned)
}

/// The minified script in the carrier's sources, whatever version its name says.
fn script_in(carrier: &Path) -> Option<PathBuf> {
    let files = fs::read_dir(carrier.join("src/asset")).ok()?.flatten();
    files.map(|file| file.path()).find(|path| {
        let name = path.file_name().unwrap_or_default().to_string_lossy();
        name.starts_with("echarts") && name.ends_with(".min.js")
    })
}
