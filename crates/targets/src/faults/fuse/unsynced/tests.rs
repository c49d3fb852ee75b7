//! The model of a power failure, compared with a simple one: all states that each file and the set
//! of names went through since they were synced.

use super::*;
use proptest::prelude::*;
use rand::SeedableRng;
use rand_chacha::ChaCha8Rng;

const NAMES: [&str; 4] = ["a", "b", "c", "d"];

#[derive(Debug, Clone)]
enum Step {
    Make(usize),
    Write { name: usize, offset: u64, byte: u8, length: usize },
    SetLen { name: usize, to: u64 },
    Remove(usize),
    Rename(usize, usize),
    Sync(usize),
    SyncNames,
}

fn step() -> impl Strategy<Value = Step> {
    let name = || 0..NAMES.len();
    prop_oneof![
        3 => name().prop_map(Step::Make),
        6 => (name(), 0..3_000_u64, 1..=255_u8, 1..2_500_usize)
            .prop_map(|(name, offset, byte, length)| Step::Write { name, offset, byte, length }),
        2 => (name(), 0..4_000_u64).prop_map(|(name, to)| Step::SetLen { name, to }),
        2 => name().prop_map(Step::Remove),
        2 => (name(), name()).prop_map(|(from, to)| Step::Rename(from, to)),
        3 => name().prop_map(Step::Sync),
        1 => Just(Step::SyncNames),
    ]
}

/// The states of a file since its last sync, the synced one first.
type States = Vec<Vec<u8>>;

#[derive(Default)]
struct Model {
    files: Vec<States>,
    /// The maps from names to files since the last sync, the synced one first.
    names: Vec<BTreeMap<usize, usize>>,
}

impl Model {
    fn now(&self) -> BTreeMap<usize, usize> {
        self.names.last().cloned().unwrap_or_default()
    }

    fn sync_names(&mut self) {
        self.names = vec![self.now()];
    }
}

/// Returns true if a disk may hold these bytes: a state, or the next one up to a sector's bound.
fn may_be(states: &[Vec<u8>], found: &[u8]) -> bool {
    let torn = |pair: &[Vec<u8>]| {
        let (before, after) = (&pair[0], &pair[1]);
        (0..=after.len()).step_by(SECTOR as usize).any(|bound| {
            let rest = before.get(bound..).unwrap_or_default();
            found == [&after[..bound], rest].concat()
        })
    };
    states.iter().any(|state| state == found) || states.windows(2).any(torn)
}

/// Does the steps on a directory, and in the model.
fn run(dir: &Path, backing: &mut Backing, steps: &[Step]) -> Model {
    let mut model = Model { names: vec![BTreeMap::new()], ..Model::default() };
    let path = |name: usize| dir.join(NAMES[name]);
    let open = |name: usize| {
        Arc::new(File::options().read(true).write(true).open(path(name)).expect("it is there"))
    };
    for step in steps {
        let now = model.now();
        let there = |name: &usize| now.get(name).copied();
        match step {
            Step::Make(name) if there(name).is_none() => {
                File::create_new(path(*name)).expect("made");
                backing.made(path(*name));
                model.files.push(vec![Vec::new()]);
                let mut after = now;
                after.insert(*name, model.files.len() - 1);
                model.names.push(after);
            }
            Step::Write { name, offset, byte, length } => {
                let Some(file) = there(name) else { continue };
                backing.write(&open(*name), &vec![*byte; *length], *offset).expect("written");
                let mut after = model.files[file].last().expect("a state").clone();
                let end = *offset as usize + length;
                after.resize(after.len().max(end), 0);
                after[*offset as usize..end].fill(*byte);
                model.files[file].push(after);
            }
            Step::SetLen { name, to } => {
                let Some(file) = there(name) else { continue };
                backing.set_len(&open(*name), *to).expect("set");
                let mut after = model.files[file].last().expect("a state").clone();
                after.resize(*to as usize, 0);
                model.files[file].push(after);
            }
            Step::Remove(name) if there(name).is_some() => {
                backing.remove(path(*name)).expect("removed");
                let mut after = now;
                after.remove(name);
                model.names.push(after);
            }
            Step::Rename(from, to) if from != to => {
                let Some(file) = there(from) else { continue };
                backing.rename(path(*from), path(*to), RenameFlags::empty()).expect("renamed");
                let mut after = now;
                after.remove(from);
                after.insert(*to, file);
                model.names.push(after);
            }
            Step::Sync(name) => {
                let Some(file) = there(name) else { continue };
                let mark = backing.mark();
                let inode = path(*name).metadata().expect("there").ino();
                backing.synced(Some(inode), mark);
                let last = model.files[file].pop().expect("a state");
                model.files[file] = vec![last];
                model.sync_names();
            }
            Step::SyncNames => {
                backing.synced(None, backing.mark());
                model.sync_names();
            }
            _ => {}
        }
    }
    model
}

fn found(dir: &Path) -> BTreeMap<usize, Vec<u8>> {
    let read = |(name, text): (usize, &&str)| Some((name, fs::read(dir.join(text)).ok()?));
    NAMES.iter().enumerate().filter_map(read).collect()
}

proptest! {
    #![proptest_config(ProptestConfig::with_cases(300))]

    #[test]
    fn what_was_synced_is_there_and_the_rest_is_a_state_that_was(
        steps in prop::collection::vec(step(), 1..40),
        seed in any::<u64>(),
    ) {
        let place = tempfile::tempdir().expect("a directory");
        let dir = place.path().join("data");
        fs::create_dir(&dir).expect("made");
        let mut backing = Backing::new(place.path().join("graves")).expect("made");
        let model = run(&dir, &mut backing, &steps);
        let unsynced = model.names.len() > 1 || model.files.iter().any(|it| it.len() > 1);
        let lost = backing.lose(&mut ChaCha8Rng::seed_from_u64(seed)).expect("undone");
        let found = found(&dir);
        let fits = |names: &BTreeMap<usize, usize>| {
            names.keys().eq(found.keys())
                && names.iter().all(|(name, file)| may_be(&model.files[*file], &found[name]))
        };
        prop_assert!(model.names.iter().any(fits), "{found:?} after {steps:?}");
        prop_assert!(unsynced || lost == Lost::default());
        // Nothing is left to lose.
        let again = backing.lose(&mut ChaCha8Rng::seed_from_u64(seed)).expect("undone");
        prop_assert_eq!(again, Lost::default());
        let left = fs::read_dir(place.path().join("graves")).expect("there").count();
        prop_assert_eq!(left, 0);
    }
}

#[test]
fn about_half_of_all_failures_take_everything_and_some_tear_a_write() {
    let (mut all, mut torn) = (0, 0);
    for seed in 0..100 {
        let place = tempfile::tempdir().expect("a directory");
        let mut backing = Backing::new(place.path().join("graves")).expect("made");
        let path = place.path().join("log");
        let file = Arc::new(
            File::options().read(true).write(true).create_new(true).open(&path).expect("made"),
        );
        backing.write(&file, &[1; 4096], 0).expect("written");
        backing.synced(Some(file.metadata().expect("open").ino()), backing.mark());
        for block in 1..10 {
            backing.write(&file, &[2; 4096], block * 4096).expect("written");
        }
        let lost = backing.lose(&mut ChaCha8Rng::seed_from_u64(seed)).expect("undone");
        let left = fs::read(&path).expect("there");
        assert_eq!(left[..4096], [1; 4096]);
        assert_eq!(lost.bytes, 10 * 4096 - left.len() as u64);
        assert_eq!(left.len() % SECTOR as usize, 0);
        all += u32::from(left.len() < 8192);
        torn += u32::from(lost.torn);
    }
    assert!((35..75).contains(&all) && torn > 10, "{all} lost everything, {torn} were torn");
}
