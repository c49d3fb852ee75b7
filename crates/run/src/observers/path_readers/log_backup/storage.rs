//! Reads what the stores have added to the storage of a log backup.

use histories::jsonl::Text;
use prost::Message;
use proto::read_paths::{LoggedCommits, wire::LogMetadata};
use std::{
    collections::BTreeSet,
    fs, io,
    path::{Path, PathBuf},
};

/// A store uploads a file of metadata last, and a restore knows only the files that one names.
const METADATA: &str = "v1/backupmeta";

/// The stores that have uploaded files, and the key and timestamp of each new commit in those.
#[derive(Debug, Default)]
pub(super) struct Added {
    pub uploaders: Vec<u64>,
    pub commits: Vec<(Text, u64)>,
}

#[derive(Debug)]
pub(super) struct Uploads {
    directory: PathBuf,
    read: BTreeSet<PathBuf>,
    uploaders: BTreeSet<u64>,
    commits: LoggedCommits,
}

impl Uploads {
    pub fn new(directory: &Path) -> Self {
        let (read, uploaders, commits) = Default::default();
        Self { directory: directory.into(), read, uploaders, commits }
    }

    /// Lets every commit count as new when a store uploads it again.
    pub fn forget_commits(&mut self) {
        self.commits.forget();
    }

    /// Returns what was added since the last success.
    pub fn take_new(&mut self) -> io::Result<Added> {
        let entries = match fs::read_dir(self.directory.join(METADATA)) {
            Err(error) if error.kind() == io::ErrorKind::NotFound => return Ok(Added::default()),
            entries => entries?,
        };
        for entry in entries {
            let path = entry?.path();
            if path.extension().is_some_and(|it| it == "meta") && !self.read.contains(&path) {
                self.read_upload(&path)?;
                self.read.insert(path);
            }
        }
        let commits = self.commits.take_new().into_iter().map(|(key, ts)| (Text(key), ts));
        let uploaders = std::mem::take(&mut self.uploaders).into_iter().collect();
        Ok(Added { uploaders, commits: commits.collect() })
    }

    fn read_upload(&mut self, path: &Path) -> io::Result<()> {
        let metadata = LogMetadata::decode(&*fs::read(path)?)?;
        for file in &metadata.files {
            let bytes = fs::read(self.directory.join(&file.path))?;
            let malformed = || io::Error::other(format!("{} is malformed", file.path));
            for slice in file.slices.iter().filter(|slice| slice.is_put) {
                let rest = bytes.get(slice.range_offset as usize..);
                let compressed = rest.and_then(|rest| rest.get(..slice.range_length as usize));
                let records = zstd::decode_all(compressed.ok_or_else(malformed)?)?;
                self.commits.read(&slice.cf, &records).ok_or_else(malformed)?;
            }
        }
        self.uploaders.insert(metadata.store_id.cast_unsigned());
        Ok(())
    }
}
