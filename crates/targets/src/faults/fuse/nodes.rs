//! The nodes that the kernel knows of one mount, by number: where each lies in the backing
//! directory.
//!
//! In: names that were looked up, changed or removed. Out: paths. A file has one node, however many
//! names it has, and all of them are kept: the kernel caches names, so it does not look one up
//! again after another hard link was removed.

use std::{
    collections::HashMap,
    path::{Path, PathBuf},
};

/// The number of the root.
const ROOT: u64 = 1;

#[derive(Debug)]
struct Node {
    /// The names that the kernel looked up and that still exist.
    names: Vec<PathBuf>,
    /// The place of the name that was removed last.
    grave: Option<PathBuf>,
    inode: u64,
    lookups: u64,
}

/// The nodes of a mount.
#[derive(Debug, Default)]
pub(crate) struct Nodes {
    by_number: HashMap<u64, Node>,
    by_inode: HashMap<u64, u64>,
    last: u64,
}

impl Nodes {
    pub(crate) fn new(root: &Path) -> Self {
        let root = Node { names: vec![root.to_owned()], grave: None, inode: 0, lookups: 1 };
        Self { by_number: HashMap::from([(ROOT, root)]), by_inode: HashMap::new(), last: ROOT }
    }

    /// The numbers of all nodes.
    pub(crate) fn numbers(&self) -> Vec<u64> {
        self.by_number.keys().copied().collect()
    }

    /// The path of a node.
    pub(crate) fn path(&self, node: u64) -> Option<&Path> {
        let node = self.by_number.get(&node)?;
        node.names.last().or(node.grave.as_ref()).map(PathBuf::as_path)
    }

    /// The inode number of a node in the backing directory.
    pub(crate) fn inode(&self, node: u64) -> u64 {
        self.by_number.get(&node).map_or(0, |node| node.inode)
    }

    /// Counts a lookup of a file, and returns its node.
    pub(crate) fn look_up(&mut self, inode: u64, path: &Path) -> u64 {
        let number = *self.by_inode.entry(inode).or_insert_with(|| {
            self.last += 1;
            self.last
        });
        let node = self.by_number.entry(number).or_insert_with(|| Node {
            names: Vec::new(),
            grave: None,
            inode,
            lookups: 0,
        });
        if !node.names.iter().any(|name| name == path) {
            node.names.push(path.to_owned());
        }
        node.lookups += 1;
        number
    }

    /// Forgets lookups.
    pub(crate) fn forget(&mut self, number: u64, lookups: u64) {
        let Some(node) = self.by_number.get_mut(&number) else { return };
        node.lookups = node.lookups.saturating_sub(lookups);
        if node.lookups == 0 && number != ROOT {
            if self.by_inode.get(&node.inode) == Some(&number) {
                self.by_inode.remove(&node.inode);
            }
            self.by_number.remove(&number);
        }
    }

    /// Notes that a name was moved to a grave. `last` = the file has no other name, so that its
    /// inode number may be used again.
    pub(crate) fn removed(&mut self, path: &Path, grave: &Path, last: bool) {
        for (number, node) in &mut self.by_number {
            let Some(at) = node.names.iter().position(|name| name == path) else { continue };
            node.names.remove(at);
            node.grave = Some(grave.to_owned());
            if last && self.by_inode.get(&node.inode) == Some(number) {
                self.by_inode.remove(&node.inode);
            }
        }
    }

    /// Notes that all below a path is elsewhere.
    pub(crate) fn moved(&mut self, from: &Path, to: &Path) {
        self.rename(&[(from, to)]);
    }

    /// Notes that two paths changed places.
    pub(crate) fn swapped(&mut self, one: &Path, other: &Path) {
        self.rename(&[(one, other), (other, one)]);
    }

    fn rename(&mut self, moves: &[(&Path, &Path)]) {
        for name in self.by_number.values_mut().flat_map(|node| &mut node.names) {
            let there = moves.iter().find_map(|&(from, to)| {
                let rest = name.strip_prefix(from).ok()?;
                Some(if rest.as_os_str().is_empty() { to.into() } else { to.join(rest) })
            });
            if let Some(there) = there {
                *name = there;
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_file_is_reached_by_whichever_hard_link_is_left() {
        let names = ["/r/snap/a.sst", "/r/db/1.sst"].map(Path::new);
        for (removed, left) in [(names[0], names[1]), (names[1], names[0])] {
            let mut nodes = Nodes::new(Path::new("/r"));
            let [file, link] = names.map(|name| nodes.look_up(8, name));
            nodes.removed(removed, Path::new("/graves/1"), false);
            assert_eq!((link, nodes.path(file)), (file, Some(left)));
        }
    }

    #[test]
    fn a_moved_directory_takes_its_files_along_and_a_used_inode_number_is_another_node() {
        let mut nodes = Nodes::new(Path::new("/r"));
        let (dir, file) =
            (nodes.look_up(7, Path::new("/r/d")), nodes.look_up(8, Path::new("/r/d/f")));
        nodes.moved(Path::new("/r/d"), Path::new("/r/e"));
        assert_eq!(nodes.path(file), Some(Path::new("/r/e/f")));
        assert_eq!(nodes.look_up(8, Path::new("/r/e/f")), file);
        nodes.removed(Path::new("/r/e/f"), Path::new("/graves/1"), true);
        assert_eq!(nodes.path(file), Some(Path::new("/graves/1")));
        assert_ne!(nodes.look_up(8, Path::new("/r/new")), file);
        nodes.forget(file, 2);
        assert_eq!((nodes.path(file), nodes.path(dir)), (None, Some(Path::new("/r/e"))));
    }
}
