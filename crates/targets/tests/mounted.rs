//! The file system as a process sees it: what RocksDB, fjall and etcd need of a file system, each
//! condition of the disk, and power failures.
//!
//! The checks run inside the mount, in processes of their own: this program starts itself.

#![expect(clippy::disallowed_types, clippy::disallowed_methods, reason = "tests of real processes")]

use libtest_mimic::{Arguments, Trial};
use rand::SeedableRng;
use rand_chacha::ChaCha8Rng;
use std::{
    fs::{self, File, OpenOptions},
    io::{self, Read, Seek, SeekFrom, Write},
    os::{
        fd::AsFd,
        unix::{
            fs::{FileExt, MetadataExt, OpenOptionsExt, PermissionsExt, symlink},
            net::UnixStream,
            process::CommandExt,
        },
    },
    path::Path,
    process::{Child, Command, Stdio},
    sync::Arc,
    thread::sleep,
    time::{Duration, Instant},
};
use targets::faults::{
    backup_storage::BackupStorage,
    fuse::{Disk, DiskCondition, DiskOperation, Failing},
};

const O_DIRECT: i32 = rustix::fs::OFlags::DIRECT.bits() as i32;
const O_DSYNC: i32 = rustix::fs::OFlags::DSYNC.bits() as i32;
/// The longest wait for anything here.
const PATIENCE: Duration = Duration::from_secs(20);

fn main() {
    let arguments: Vec<String> = std::env::args().collect();
    let words: Vec<&str> = arguments.iter().map(String::as_str).collect();
    match words[1..] {
        ["enter", directory, check] => {
            targets::faults::fuse::enter(Path::new(directory), io::stdin().as_fd())
                .expect("mounted");
            let error = Command::new(words[0]).args(["inside", directory, check]).exec();
            panic!("cannot become the check: {error}");
        }
        // What `BackupStorage` expects of the tester's program.
        ["internal-exec", _, "--disk", directory, ..] => {
            targets::faults::fuse::enter(Path::new(directory), io::stdin().as_fd())
                .expect("mounted");
            io::stdin().read_to_end(&mut Vec::new()).expect("it waits until it is killed");
        }
        ["inside", directory, check] => inside(Path::new(directory), check),
        _ => outside(),
    }
}

fn outside() {
    let checks = [
        ("posix", posix as fn(&Place)),
        ("conditions", conditions),
        ("a_remembered_file_meets_the_disk_again", remembered),
        ("hung", hung),
        ("power_failure", power_failure),
        ("a_kill_keeps_what_was_written", kill_keeps),
        ("a_flipped_bit", flipped),
        ("a_hung_backup_storage", hung_backup_storage),
    ];
    let trials = checks.map(|(name, check)| {
        let trial = Trial::test(name, move || {
            let place = Place::new();
            check(&place);
            let mounts = fs::read_to_string("/proc/self/mounts").expect("read");
            assert!(!mounts.contains(&*place.dir.path().to_string_lossy()), "{mounts}");
            Ok(())
        });
        trial.with_kind("needs FUSE").with_ignored_flag(true)
    });
    libtest_mimic::run(&Arguments::from_args(), trials.into()).exit_if_failed();
}

/// A disk, and where it lies.
struct Place {
    dir: tempfile::TempDir,
    disk: Arc<Disk>,
}

impl Place {
    fn new() -> Self {
        let dir = tempfile::tempdir().expect("a directory");
        let disk = Disk::new(&dir.path().join("data"), &dir.path().join("graves"));
        Self { disk: disk.expect("made"), dir }
    }

    /// A file in the backing directory.
    fn read(&self, name: &str) -> Vec<u8> {
        fs::read(self.dir.path().join("data").join(name)).unwrap_or_default()
    }

    fn start(&self, check: &str) -> Child {
        let (ours, theirs) = UnixStream::pair().expect("a socket");
        let child = Command::new(std::env::current_exe().expect("a path"))
            .arg("enter")
            .arg(self.dir.path().join("data"))
            .arg(check)
            .stdin(Stdio::from(std::os::fd::OwnedFd::from(theirs)))
            .spawn()
            .expect("it starts");
        self.disk.serve(ours.as_fd()).expect("served");
        child
    }

    /// Waits until a check has written its file `ready`.
    fn await_ready(&self) {
        let until = Instant::now() + PATIENCE;
        while self.read("ready").is_empty() {
            assert!(Instant::now() < until, "it does not begin");
            sleep(Duration::from_millis(20));
        }
    }

    fn run(&self, check: &str) {
        let status = self.start(check).wait().expect("it ends");
        assert!(status.success(), "{check}: {status}");
    }

    /// Runs a check that kills itself.
    fn run_until_killed(&self, check: &str) {
        let status = self.start(check).wait().expect("it ends");
        assert_eq!(std::os::unix::process::ExitStatusExt::signal(&status), Some(9), "{check}");
    }
}

fn hung_backup_storage(_: &Place) {
    let storage = BackupStorage::new().expect("a directory");
    let blocked_upload = |name: &str, wait_ms: u64| {
        storage.hang().expect("mounted");
        let mut touch = Command::new("touch").arg(storage.link().join(name)).spawn().expect("runs");
        let until = Instant::now() + PATIENCE;
        let waits_in = || fs::read_to_string(format!("/proc/{}/wchan", touch.id())).expect("runs");
        while !["request_wait_answer", "fuse_"].iter().any(|it| waits_in().contains(it)) {
            assert!(Instant::now() < until, "it is not blocked");
            sleep(Duration::from_millis(20));
        }
        // The request may not have reached the file system's thread yet.
        sleep(Duration::from_millis(wait_ms));
        assert!(
            touch.try_wait().expect("it runs").is_none() && !storage.files().join(name).exists()
        );
        touch
    };
    for upload in ["first", "second"] {
        // On a busy machine, that thread can take seconds to get the request.
        let effect = [200, 2_000, 10_000].into_iter().find_map(|wait_ms| {
            let name = format!("{upload}-{wait_ms}");
            let mut touch = blocked_upload(&name, wait_ms);
            let effect = storage.restore().expect("healed");
            assert!(touch.wait().expect("it ends").success());
            assert!(storage.files().join(name).exists());
            effect
        });
        assert_eq!(effect.as_deref(), Some("1 operation waited"));
    }
    let mut touch = blocked_upload("last", 200);
    drop(storage);
    touch.wait().expect("dropping the storage ends its hang");
}

fn posix(place: &Place) {
    place.run("posix");
    assert_eq!(place.read("kept"), b"kept");
    let left = fs::read_dir(place.dir.path().join("graves")).expect("there").count();
    assert_eq!(left, 0, "everything was synced");
}

fn conditions(place: &Place) {
    fs::write(place.dir.path().join("data/old"), [7; 4096]).expect("written");
    place.disk.change(|it| *it = DiskCondition { full: true, ..DiskCondition::HEALTHY });
    place.run("full");
    let counts = place.disk.counts();
    assert!(counts.refused >= 2 && counts.failed == 0, "{counts:?}");
    for (which, check) in [
        (DiskOperation::Write, "write"),
        (DiskOperation::Sync, "sync"),
        (DiskOperation::Read, "read"),
    ] {
        let failing = Some(Failing { which, once: false });
        place.disk.change(|it| *it = DiskCondition { failing, ..DiskCondition::HEALTHY });
        place.run(check);
    }
    let once = Some(Failing { which: DiskOperation::Sync, once: true });
    place.disk.change(|it| *it = DiskCondition { failing: once, ..DiskCondition::HEALTHY });
    place.run("sync once");
    assert!(place.disk.counts().failed >= 4);
    place.disk.change(|it| *it = DiskCondition { times: 1_000, ..DiskCondition::HEALTHY });
    place.run("slow");
    assert!(place.disk.counts().slowed > 1);
    place.disk.change(|it| *it = DiskCondition::HEALTHY);
    place.run("healthy");
}

fn flipped(place: &Place) {
    for name in ["table", "log"] {
        fs::write(place.dir.path().join("data").join(name), vec![7; 100_000]).expect("written");
    }
    place.disk.change(|it| *it = DiskCondition { flips_in: &["table"], ..DiskCondition::HEALTHY });
    place.run("flipped");
    assert!(place.disk.counts().flipped >= 2 && place.disk.may_end_process());
    assert!(place.read("table") == vec![7; 100_000], "the file itself is right");
    place.disk.change(|it| *it = DiskCondition::HEALTHY);
    place.run("not flipped");
}

fn remembered(place: &Place) {
    fs::write(place.dir.path().join("data/old"), [7; 4096]).expect("written");
    let mut child = place.start("read again");
    place.await_ready();
    // The kernel reads ahead, and asks again if that fails once.
    let failing = Some(Failing { which: DiskOperation::Read, once: false });
    place.disk.change(|it| it.failing = failing);
    sleep(Duration::from_millis(300));
    assert_eq!(place.disk.counts().failed, 0, "the kernel remembers the file");
    place.disk.forget_cached();
    assert!(child.wait().expect("ours").success());
    assert!(place.disk.counts().failed > 0);
    place.disk.change(|it| *it = DiskCondition::HEALTHY);
}

fn hung(place: &Place) {
    let hung = DiskCondition { hung: true, ..DiskCondition::HEALTHY };
    for heals in [true, false] {
        place.disk.change(|it| *it = DiskCondition::HEALTHY);
        let mut child = place.start("wait");
        let until = Instant::now() + PATIENCE;
        place.await_ready();
        let before = place.disk.counts().hung;
        place.disk.change(|it| *it = hung);
        while place.disk.counts().hung == before {
            assert!(Instant::now() < until, "nothing waits");
            sleep(Duration::from_millis(20));
        }
        sleep(Duration::from_millis(300));
        assert!(child.try_wait().expect("ours").is_none(), "it went on");
        if heals {
            place.disk.change(|it| *it = DiskCondition::HEALTHY);
            assert!(child.wait().expect("ours").success());
        } else {
            child.kill().expect("ours");
            place.disk.release();
            child.wait().expect("ours");
        }
        fs::remove_file(place.dir.path().join("data/ready")).expect("there");
    }
}

fn power_failure(place: &Place) {
    let (mut kept, mut renamed) = (0, 0);
    for seed in 0..20 {
        let place = Place::new();
        place.run_until_killed("lose");
        place.disk.cut_power();
        let mut random = ChaCha8Rng::seed_from_u64(seed);
        let lost = place.disk.lose_unsynced(&mut random).expect("undone");
        assert_eq!(place.read("synced"), b"synced");
        assert_eq!(place.read("dsynced"), b"dsynced");
        let log = place.read("log");
        assert!(log.starts_with(&[1; 1000]), "{} bytes", log.len());
        assert!(log.len() <= 10_000 && lost.names <= 2, "{lost:?}");
        kept += u32::from(log.len() > 1000);
        renamed += u32::from(place.read("new") == b"old");
        if log.len() < 10_000 {
            assert_eq!(place.read("old"), b"old", "the rename came later");
        }
        // The process starts again on what is left.
        place.run("healthy");
    }
    assert!((1..20).contains(&kept) && renamed < 20, "{kept} logs kept more, {renamed} renamed");
    drop(place.disk.lose_unsynced(&mut ChaCha8Rng::seed_from_u64(1)));
}

fn kill_keeps(place: &Place) {
    place.run_until_killed("lose");
    assert_eq!(place.read("log").len(), 10_000);
    place.run("healthy");
    assert_eq!(place.read("new"), b"old");
}

/// The checks inside the mount.
fn inside(dir: &Path, check: &str) {
    let at = |name: &str| dir.join(name);
    let mounts = fs::read_to_string("/proc/self/mounts").expect("read");
    assert!(mounts.contains(&format!("jepsen-tikv {} ", dir.display())), "{mounts}");
    let error = |done: io::Result<()>| done.expect_err("it fails").raw_os_error();
    match check {
        "posix" => inside_posix(dir),
        "full" => {
            assert_eq!(error(fs::write(at("new"), b"x")), Some(28));
            let mut old = OpenOptions::new().read(true).write(true).open(at("old")).expect("open");
            assert_eq!(error(old.write_all_at(&[1; 10], 4090)), Some(28));
            old.write_all_at(&[1; 10], 10).expect("it needs no space");
            old.sync_all().expect("synced");
            old.seek(SeekFrom::Start(10)).expect("sought");
            let mut read = [0; 10];
            old.read_exact(&mut read).expect("read");
            assert_eq!(read, [1; 10]);
            assert_eq!(rustix::fs::statvfs(dir).expect("asked").f_bavail, 0);
        }
        "write" => {
            assert_eq!(error(fs::write(at("new"), b"x")), Some(5));
            let old = OpenOptions::new().write(true).open(at("old")).expect("open");
            assert_eq!(error(old.write_all_at(b"x", 0)), Some(5));
        }
        "sync" | "sync once" => {
            let old = OpenOptions::new().write(true).open(at("old")).expect("open");
            old.write_all_at(b"x", 0).expect("written");
            assert_eq!(error(old.sync_data()), Some(5));
            assert_eq!(old.sync_data().is_ok(), check == "sync once");
        }
        "read" => assert_eq!(error(fs::read(at("old")).map(drop)), Some(5)),
        "read again" => {
            let old = File::open(at("old")).expect("open");
            let read = || old.read_exact_at(&mut [0; 4096], 0);
            read().expect("read");
            fs::write(at("ready"), b"x").expect("written");
            let until = Instant::now() + PATIENCE;
            while read().is_ok() {
                assert!(Instant::now() < until, "it is still remembered");
                sleep(Duration::from_millis(5));
            }
            assert_eq!(error(read()), Some(5));
        }
        "flipped" | "not flipped" => {
            let read = || fs::read(at("table")).expect("read");
            let flipped_bits: u32 = read().iter().map(|byte| (byte ^ 7).count_ones()).sum();
            assert_eq!(flipped_bits, u32::from(check == "flipped"));
            assert!(read() == read(), "it is always the same bit");
            assert!(fs::read(at("log")).expect("read") == vec![7; 100_000], "a log has none");
        }
        "slow" => {
            let begun = Instant::now();
            fs::write(at("slow"), b"x").expect("written");
            assert!(begun.elapsed() > Duration::from_millis(20), "{:?}", begun.elapsed());
        }
        "healthy" => {
            fs::write(at("healthy"), b"x").expect("written");
            File::open(at("healthy")).expect("open").sync_all().expect("synced");
        }
        "wait" => {
            let ready = File::create(at("ready")).expect("made");
            ready.write_all_at(b"x", 0).expect("written");
            for _ in 0..50 {
                ready.write_all_at(b"x", 0).expect("written");
                sleep(Duration::from_millis(20));
            }
        }
        "lose" => {
            let synced = File::create(at("synced")).expect("made");
            synced.write_all_at(b"synced", 0).expect("written");
            let mut options = File::options();
            options.write(true).create_new(true).custom_flags(O_DSYNC);
            let dsynced = options.open(at("dsynced")).expect("made");
            dsynced.write_all_at(b"dsynced", 0).expect("written");
            fs::write(at("old"), b"old").expect("written");
            File::open(at("old")).expect("open").sync_all().expect("synced");
            let mut log = File::options().append(true).create(true).open(at("log")).expect("made");
            log.write_all(&[1; 1000]).expect("written");
            log.sync_data().expect("synced");
            synced.sync_all().expect("synced");
            for _ in 0..9 {
                log.write_all(&[2; 1000]).expect("written");
            }
            fs::rename(at("old"), at("new")).expect("renamed");
            let pid = rustix::process::getpid();
            let _ = rustix::process::kill_process(pid, rustix::process::Signal::KILL);
        }
        other => panic!("no check {other}"),
    }
}

fn inside_posix(dir: &Path) {
    let at = |name: &str| dir.join(name);
    // Rename over another file, also while that is open, and append.
    fs::write(at("kept"), b"new").expect("written");
    fs::write(at("target"), b"target").expect("written");
    let mut target = File::open(at("target")).expect("open");
    fs::rename(at("kept"), at("target")).expect("renamed");
    let mut text = String::new();
    target.read_to_string(&mut text).expect("read");
    assert_eq!(text, "target", "an open file keeps its bytes");
    assert_eq!(target.metadata().expect("open").nlink(), 0);
    let mut append = OpenOptions::new().append(true).open(at("target")).expect("open");
    append.write_all(b"er").expect("written");
    assert_eq!(fs::read(at("target")).expect("read"), b"newer");
    // A file that lost its name can be written and read on.
    let open = File::options().read(true).write(true).create_new(true).open(at("gone"));
    let open = open.expect("made");
    fs::remove_file(at("gone")).expect("removed");
    open.write_all_at(b"still there", 0).expect("written");
    open.sync_all().expect("synced");
    let mut read = [0; 11];
    open.read_exact_at(&mut read, 0).expect("read");
    assert_eq!(&read, b"still there");
    assert!(File::open(at("gone")).is_err());
    // Hard links and symbolic links.
    fs::hard_link(at("target"), at("link")).expect("linked");
    assert_eq!(fs::metadata(at("link")).expect("there").nlink(), 2);
    fs::remove_file(at("target")).expect("removed");
    assert_eq!(fs::read(at("link")).expect("read"), b"newer");
    assert_eq!(fs::metadata(at("link")).expect("there").nlink(), 1);
    // As in an ingestion that is retried: the newer link goes, and a sync makes that final.
    fs::hard_link(at("link"), at("clone")).expect("linked");
    fs::remove_file(at("clone")).expect("removed");
    File::open(at("")).and_then(|directory| directory.sync_all()).expect("synced");
    symlink("link", at("symbolic")).expect("linked");
    assert_eq!(fs::read(at("symbolic")).expect("read"), b"newer");
    assert_eq!(fs::read_link(at("symbolic")).expect("read"), Path::new("link"));
    // Directories: made, filled, listed, renamed with their files, removed, synced.
    fs::create_dir_all(at("one/two")).expect("made");
    for number in 0..500 {
        fs::write(at("one/two").join(format!("file {number}")), b"x").expect("written");
    }
    assert_eq!(fs::read_dir(at("one/two")).expect("listed").count(), 500);
    assert_eq!(fs::remove_dir(at("one/two")).expect_err("full").raw_os_error(), Some(39));
    fs::rename(at("one"), at("three")).expect("renamed");
    assert_eq!(fs::read(at("three/two/file 7")).expect("read"), b"x");
    fs::write(at("three/two/file 7"), b"yy").expect("written");
    assert_eq!(fs::metadata(at("three/two/file 7")).expect("there").len(), 2);
    fs::remove_dir_all(at("three")).expect("removed");
    assert!(!at("three").exists());
    File::open(dir).expect("open").sync_all().expect("synced");
    // Space that is reserved, cut and extended.
    let space = File::options().read(true).write(true).create_new(true).open(at("space"));
    let space = space.expect("made");
    let mode = rustix::fs::FallocateFlags::empty();
    rustix::fs::fallocate(&space, mode, 0, 1 << 20).expect("reserved");
    assert_eq!(space.metadata().expect("open").len(), 1 << 20);
    space.write_all_at(&[9; 8192], 100_000).expect("written");
    space.set_len(104_096).expect("cut");
    space.set_len(200_000).expect("extended");
    let mut read = [1; 8192];
    space.read_exact_at(&mut read, 100_000).expect("read");
    assert_eq!((&read[..4096], &read[4096..]), (&[9; 4096][..], &[0; 4096][..]));
    drop(File::options().write(true).truncate(true).open(at("space")).expect("open"));
    assert_eq!(fs::metadata(at("space")).expect("there").len(), 0);
    // Direct I/O, large writes, permissions, locks.
    let mut options = File::options();
    options.read(true).write(true).create_new(true).custom_flags(O_DIRECT);
    let direct = options.open(at("direct")).expect("made");
    let buffer = vec![5_u8; 3 * 4096];
    let start = buffer.as_ptr().align_offset(4096);
    direct.write_all_at(&buffer[start..start + 4096], 0).expect("written");
    assert_eq!(fs::read(at("direct")).expect("read"), [5; 4096]);
    let large: Vec<u8> = (0..5_000_000_u32).map(|number| number as u8).collect();
    fs::write(at("large"), &large).expect("written");
    assert_eq!(fs::read(at("large")).expect("read"), large);
    fs::set_permissions(at("large"), fs::Permissions::from_mode(0o600)).expect("set");
    assert_eq!(fs::metadata(at("large")).expect("there").mode() & 0o777, 0o600);
    let (one, other) = (File::open(at("large")), File::open(at("large")));
    let (one, other) = (one.expect("open"), other.expect("open"));
    one.lock().expect("locked");
    assert!(other.try_lock().is_err(), "somebody has it");
    // A program that is mapped into memory and run.
    fs::copy("/bin/true", at("program")).expect("copied");
    assert!(Command::new(at("program")).status().expect("it runs").success());
    fs::write(at("kept"), b"kept").expect("written");
    File::open(at("kept")).expect("open").sync_all().expect("synced");
}
