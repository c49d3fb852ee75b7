//! Adopts the directory of a cluster that a release without state records created.
//!
//! In: a cluster's directory that has no record in the user's state directory. Out: whether it may
//! be started, and its migrated shape. Such a directory cannot be told from one that came out of an
//! archive, so it is treated as data:
//!
//! - Its PIDs, commands and fault journal are never read. Only the lock shows whether it runs.
//! - It must belong to this user and contain no link or special file, so that nothing is written
//!   outside it.
//! - The stores that its PD remembers must be on this machine, so that no other host is contacted.
//! - Of its shape, only the settings that the release could write are used.
//!
//! The first start creates the record, after which it is an ordinary cluster.

use super::{directory::ClusterDirectory, spec::Spec};
use plan::config::ClusterShape;
use run_directory::plain_file::{self, CLUSTER_BYTES_MAX};
use serde::Deserialize;
use std::{
    fs, io,
    net::{IpAddr, SocketAddr},
    os::unix::fs::{FileTypeExt, MetadataExt},
    path::{Path, PathBuf},
};
use targets::kinds::local_cluster::ClusterFile;

/// The greatest number of files and folders to inspect.
const ENTRIES_MAX: usize = 200_000;

/// The reason why a directory is not adopted.
#[derive(Debug, thiserror::Error)]
pub enum NotAdopted {
    #[error("cannot read {}: {}", .0.display(), .1)]
    Unreadable(PathBuf, #[source] io::Error),
    #[error("{} belongs to another user", .0.display())]
    OtherUser(PathBuf),
    #[error("{} is a link or a special file", .0.display())]
    NotPlain(PathBuf),
    #[error("it contains more than {ENTRIES_MAX} files")]
    TooLarge,
    #[error("its PD has a store at {0:?}; if that is this machine, pass it as --host")]
    OtherHost(String),
}

/// The part of PD's `state.json` that makes processes open connections.
#[derive(Deserialize)]
struct PdState {
    stores: Vec<StoreAddresses>,
}

#[derive(Deserialize)]
struct StoreAddresses {
    address: String,
    peer_address: String,
    status_address: String,
}

/// Returns true if the directory is private to this user and describes an embedded cluster that
/// never had a state record.
pub fn predates_records(directory: &ClusterDirectory) -> bool {
    let is_private = |it: fs::Metadata| it.is_dir() && is_own(&it) && it.mode() & 0o022 == 0;
    fs::symlink_metadata(directory.path()).is_ok_and(is_private)
        && matches!(Spec::read(directory), Ok(Some(_)))
        && ClusterFile::read(&directory.cluster())
            .is_some_and(|file| file.target == "embedded" && file.record.is_empty())
}

/// Checks that processes which listen on `host` can be started on the directory's data.
pub fn check(directory: &ClusterDirectory, host: IpAddr) -> Result<(), NotAdopted> {
    check_files(directory.path())?;
    check_addresses(&directory.data().join("pd1/state.json"), host)
}

/// Returns the current form of an adopted cluster's shape.
pub fn migrated(old: &ClusterShape) -> ClusterShape {
    ClusterShape {
        stores: old.stores,
        replicas: old.replicas,
        regions: old.regions,
        region_max_keys: old.region_max_keys,
        profile: old.profile,
        read: old.read,
        // These clusters accepted a TTL without being asked to, and their clients may rely on it.
        enable_ttl: true,
        ..ClusterShape::default()
    }
}

fn is_own(metadata: &fs::Metadata) -> bool {
    metadata.uid() == nix::unistd::geteuid().as_raw()
}

fn check_files(root: &Path) -> Result<(), NotAdopted> {
    // A killed supervisor leaves its socket behind; the next one replaces it.
    let socket = root.join("control.sock");
    let mut pending = vec![root.to_owned()];
    let mut entries = 0;
    while let Some(path) = pending.pop() {
        let unreadable = |error| NotAdopted::Unreadable(path.clone(), error);
        let metadata = fs::symlink_metadata(&path).map_err(unreadable)?;
        if !is_own(&metadata) {
            return Err(NotAdopted::OtherUser(path));
        }
        if metadata.is_dir() {
            for entry in fs::read_dir(&path).map_err(unreadable)? {
                entries += 1;
                if entries > ENTRIES_MAX {
                    return Err(NotAdopted::TooLarge);
                }
                pending.push(entry.map_err(unreadable)?.path());
            }
            continue;
        }
        let is_plain = metadata.is_file() && metadata.nlink() == 1;
        if !(is_plain || path == socket && metadata.file_type().is_socket()) {
            return Err(NotAdopted::NotPlain(path));
        }
    }
    Ok(())
}

fn check_addresses(pd_state: &Path, host: IpAddr) -> Result<(), NotAdopted> {
    let state: PdState = plain_file::read(pd_state, CLUSTER_BYTES_MAX)
        .and_then(|text| Ok(serde_json::from_slice(&text)?))
        .map_err(|error| NotAdopted::Unreadable(pd_state.to_owned(), error))?;
    let is_local = |address: &str| {
        address.parse::<SocketAddr>().is_ok_and(|it| it.ip().is_loopback() || it.ip() == host)
    };
    let mut addresses =
        state.stores.into_iter().flat_map(|it| [it.address, it.peer_address, it.status_address]);
    match addresses.find(|address| !address.is_empty() && !is_local(address)) {
        Some(address) => Err(NotAdopted::OtherHost(address)),
        None => Ok(()),
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use plan::config::{DiskMode, NetworkMode};
    use serde_json::json;
    use std::net::Ipv4Addr;

    #[test]
    fn stores_must_be_on_loopback_or_on_the_given_host() {
        let folder = tempfile::tempdir().expect("a directory");
        let path = folder.path().join("state.json");
        let accepts = |address: &str, host: Ipv4Addr| {
            let store = json!({"address": address, "peer_address": "", "status_address": ""});
            fs::write(&path, json!({"stores": [store]}).to_string()).expect("written");
            check_addresses(&path, host.into()).is_ok()
        };
        // The addresses are only compared: nothing here opens a socket.
        assert!(accepts("127.0.0.1:20160", Ipv4Addr::LOCALHOST));
        assert!(accepts("192.0.2.1:20160", Ipv4Addr::new(192, 0, 2, 1)));
        assert!(!accepts("192.0.2.1:20160", Ipv4Addr::LOCALHOST));
        assert!(!accepts("store.invalid:20160", Ipv4Addr::LOCALHOST));
    }

    #[test]
    fn migration_drops_settings_that_the_release_did_not_have() {
        let default = ClusterShape::default();
        let edited = ClusterShape {
            stores: 4,
            network: NetworkMode::Namespaces,
            disk_faults: DiskMode::Fuse,
            ..default.clone()
        };
        assert_eq!(migrated(&edited), ClusterShape { stores: 4, enable_ttl: true, ..default });
    }
}
