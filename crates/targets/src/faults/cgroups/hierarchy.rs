//! The places in which this process may make control groups.
//!
//! In: `/proc/self/mountinfo` and `/proc/self/cgroup`. Out: for each control a directory of the
//! kernel's, in which new groups have it. Groups are made below the tester's own one, so that its
//! limits hold for them too, or beside it: a group of version 2 that has processes gives no
//! controllers to groups below it.

use std::{
    fs, io,
    os::unix::fs::MetadataExt,
    path::{Component, Path, PathBuf},
    process::{Command, Stdio},
};

/// A control that a group can have.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Control {
    /// Freezes all processes of the group.
    Freezer,
    /// Limits the group's memory.
    Memory,
    /// Limits what the group's disks do in a second.
    Disk,
}

/// A directory in which groups with a control can be made.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Place {
    /// The directory.
    pub parent: PathBuf,
    /// True for version 2, whose groups have every control.
    pub unified: bool,
}

/// The advice to a user who may make no groups.
const ADVICE: &str = "run as root, or in a control group delegated by systemd: systemd-run --user \
                      --scope jepsen-tikv ...";

impl Control {
    /// The controller's name in version 1.
    fn name(self) -> &'static str {
        match self {
            Self::Freezer => "freezer",
            Self::Memory => "memory",
            Self::Disk => "blkio",
        }
    }

    /// The controller's name in version 2, where each group can be frozen.
    fn unified_name(self) -> Option<&'static str> {
        match self {
            Self::Freezer => None,
            Self::Memory => Some("memory"),
            Self::Disk => Some("io"),
        }
    }

    /// The places of this process that may have this control, the best first.
    pub(crate) fn places(self) -> Vec<Place> {
        places_of(self.name())
    }

    /// Finds a place for groups with this control, and tries it. The error says why there is none.
    pub fn place(self) -> Result<Place, String> {
        let mut why =
            format!("this system has no control groups with the {} controller", self.name());
        for place in self.places() {
            match place.try_out(self) {
                Ok(()) => return Ok(place),
                Err(error) => why = format!("{}: {error}", place.parent.display()),
            }
        }
        Err(format!("{why}; {ADVICE}"))
    }
}

impl Place {
    /// Makes a group, moves a process into it, and removes it again.
    pub(super) fn try_out(&self, control: Control) -> io::Result<()> {
        if let Some(name) = control.unified_name().filter(|_| self.unified) {
            let given = fs::read_to_string(self.parent.join("cgroup.subtree_control"))?;
            if !given.split_whitespace().any(|it| it == name) {
                return Err(io::Error::other(format!(
                    "the {name} controller is not enabled for its child groups"
                )));
            }
        }
        let group = self.parent.join(format!("jepsen-tikv-probe-{}", std::process::id()));
        fs::create_dir(&group)?;
        let mut child = Command::new("sleep").arg("60").stdin(Stdio::null()).spawn();
        let moved = child
            .as_mut()
            .map_err(|error| io::Error::other(error.to_string()))
            .and_then(|child| fs::write(group.join("cgroup.procs"), child.id().to_string()));
        if let Ok(child) = &mut child {
            let _ = (child.kill(), child.wait());
        }
        super::remove(&group)?;
        moved
    }
}

/// Returns the device below a path by its numbers, as control groups name it: `8:0`.
pub fn device_of(path: &Path) -> Result<String, String> {
    let known = fs::metadata(path).map_err(|error| format!("{}: {error}", path.display()))?;
    let (major, minor) = (rustix::fs::major(known.dev()), rustix::fs::minor(known.dev()));
    let device = PathBuf::from(format!("/sys/dev/block/{major}:{minor}"));
    // A partition is as slow as its whole disk.
    let whole = if device.join("partition").exists() { "../dev" } else { "dev" };
    fs::read_to_string(device.join(whole)).map(|it| it.trim().to_owned()).map_err(|_| {
        format!(
            "{} is not on a block device that can be throttled; put --runs-dir on one",
            path.display()
        )
    })
}

/// The places of this process that may have a controller, named as in version 1.
pub(crate) fn places_of(controller: &str) -> Vec<Place> {
    let read = |file| fs::read_to_string(file).unwrap_or_default();
    places(controller, &read("/proc/self/mountinfo"), &read("/proc/self/cgroup"))
}

/// The places that may have a controller, the best first.
fn places(controller: &str, mounts: &str, own: &str) -> Vec<Place> {
    let mut unified = Vec::new();
    let mut of_controller = Vec::new();
    for line in mounts.lines() {
        let Some((mount, kind)) = line.split_once(" - ") else { continue };
        let fields: Vec<&str> = mount.split(' ').collect();
        let kind: Vec<&str> = kind.split(' ').collect();
        let ([_, _, _, root, at, ..], [kind, _, options]) = (&*fields, &*kind) else { continue };
        let has_it = options.split(',').any(|it| it == controller);
        let controllers = match *kind {
            "cgroup2" => "",
            "cgroup" if has_it => controller,
            _ => continue,
        };
        let is_ours = |line: &&str| {
            let named = line.split(':').nth(1).unwrap_or_default();
            named.split(',').any(|it| it == controllers)
        };
        let Some(path) = own.lines().find(is_ours).and_then(|it| it.splitn(3, ':').nth(2)) else {
            continue;
        };
        let Ok(below) = Path::new(path).strip_prefix(root) else { continue };
        // A container may not see the group that it is in.
        if below.components().any(|part| part == Component::ParentDir) {
            continue;
        }
        let parent = Path::new(at).join(below);
        if controllers.is_empty() {
            let grandparent = parent.parent().filter(|it| it.starts_with(at)).map(Path::to_owned);
            unified.extend([Some(parent), grandparent].into_iter().flatten());
        } else {
            of_controller.push(Place { parent, unified: false });
        }
    }
    let unified = unified.into_iter().map(|parent| Place { parent, unified: true });
    unified.chain(of_controller).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    fn found(control: Control, mounts: &str, own: &str) -> Vec<String> {
        let places = places(control.name(), mounts, own).into_iter();
        places.map(|it| format!("{} {}", it.parent.display(), it.unified)).collect()
    }

    #[test]
    fn both_versions_are_found_and_the_second_first() {
        let mounts = "33 32 0:30 / /sys/fs/cgroup/memory rw - cgroup cgroup rw,memory\n\
                      34 32 0:31 / /sys/fs/cgroup/freezer rw - cgroup cgroup rw,freezer\n\
                      35 32 0:32 / /sys/fs/cgroup/unified rw - cgroup2 cgroup2 rw\n\
                      36 32 0:33 / /tmp rw - tmpfs tmpfs rw\n";
        let own = "4:memory:/a/b\n6:freezer:/\n0::/\n";
        let unified = "/sys/fs/cgroup/unified/ true";
        assert_eq!(
            found(Control::Memory, mounts, own),
            [unified, "/sys/fs/cgroup/memory/a/b false"]
        );
        assert_eq!(
            found(Control::Freezer, mounts, own),
            [unified, "/sys/fs/cgroup/freezer/ false"]
        );
    }

    #[test]
    fn a_users_session_has_groups_below_and_beside_its_own() {
        let mounts =
            "26 25 0:23 / /sys/fs/cgroup rw,nosuid shared:4 - cgroup2 cgroup2 rw,nsdelegate";
        let own = "0::/user.slice/user-1000.slice/user@1000.service/app.slice/run-7.scope\n";
        let slice = "/sys/fs/cgroup/user.slice/user-1000.slice/user@1000.service/app.slice";
        let expected = [format!("{slice}/run-7.scope true"), format!("{slice} true")];
        assert_eq!(found(Control::Memory, mounts, own), expected);
        assert!(found(Control::Memory, mounts, "0::/../other\n").is_empty(), "not ours to see");
    }
}
