//! Finds out whether a TiKV binary was built with failpoints, without starting a store.

use crate::{blocking, servers::configuration_check};
use std::{
    fs::File,
    io::{self, Read},
    path::Path,
};

/// A response of the status server that is compiled in only with the feature `failpoints`.
const BUILD_MARKER: &[u8] = b"Added fail point with name";
const CHUNK_BYTES: u64 = 4 << 20;

/// Returns true if a program is a TiKV with failpoints. `--version` lists the features only of a
/// build by `make`, and the file shows them only if it is not a wrapper.
pub fn has_failpoints(program: &Path) -> bool {
    let is_listed =
        |line: &str| line.starts_with("Enable Features:") && line.contains("failpoints");
    let version = || blocking(async { configuration_check::version(program).await.ok() });
    crate::process::programs::resolve(program)
        .is_ok_and(|it| has_build_marker(&it).unwrap_or_default())
        || version().is_some_and(|printed| printed.lines().any(is_listed))
}

fn has_build_marker(program: &Path) -> io::Result<bool> {
    let (mut file, mut chunk) = (File::open(program)?, Vec::new());
    while file.by_ref().take(CHUNK_BYTES).read_to_end(&mut chunk)? > 0 {
        if memchr::memmem::find(&chunk, BUILD_MARKER).is_some() {
            return Ok(true);
        }
        chunk.drain(..chunk.len().saturating_sub(BUILD_MARKER.len()));
    }
    Ok(false)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_build_is_recognised_across_chunks() {
        let program = tempfile::NamedTempFile::new().expect("a file");
        let mut bytes = vec![0; CHUNK_BYTES as usize - 5];
        for has_marker in [false, true] {
            std::fs::write(program.path(), &bytes).expect("written");
            assert_eq!(has_build_marker(program.path()).expect("readable"), has_marker);
            bytes.extend(BUILD_MARKER);
        }
    }
}
