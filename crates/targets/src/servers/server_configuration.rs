//! The configuration of a cluster of real binaries: which file each server gets, and whether the
//! servers accept it.
//!
//! In: the plan's target and shape. Out: `config/` in the run directory, and the master key for
//! encryption at rest in `data/`. Later settings win: the tester's, those of `--stress`, the user's.

use crate::{
    UnderTestError, blocking,
    servers::{
        configuration_check, configuration_files,
        lacks::{Lack, Subject},
    },
};
use parking_lot::Mutex;
use plan::{
    config::{BinariesConfig, ClusterShape, Config, ServerSetting, Servers, TargetConfig},
    stress::{DrawnGroup, GROUPS, Version},
};
use run_directory::write_whole;
use std::{
    collections::{BTreeMap, BTreeSet},
    fs::{self, File},
    io::{self, Write},
    os::unix::fs::OpenOptionsExt,
    path::{Path, PathBuf},
};

const SHARED_FILE: &str = "tikv.toml";

/// The programs and files that passed their check, which takes a process for each key.
static ACCEPTED: Mutex<BTreeSet<(PathBuf, String)>> = Mutex::new(BTreeSet::new());
/// The keys of each tikv-server, if it lists them.
static KEYS: Mutex<BTreeMap<PathBuf, Option<BTreeSet<String>>>> = Mutex::new(BTreeMap::new());

/// Returns the version that a tikv-server prints, if it prints one.
pub fn tikv_version(program: &Path) -> Option<Version> {
    Version::printed(&blocking(async { configuration_check::version(program).await.ok() })?)
}

/// Returns the drawn stress groups whose keys the tikv-server has. Versions do not tell, because
/// keys are backported. A program that does not list its keys gets every group.
pub fn stress_in_force(programs: &BinariesConfig) -> impl Iterator<Item = &DrawnGroup> {
    programs.stress_groups().iter().filter(|group| lacking_key(programs, group).is_none())
}

fn lacking_key<'a>(programs: &BinariesConfig, group: &'a DrawnGroup) -> Option<&'a str> {
    group.settings.iter().map(ServerSetting::key).find(|key| lacks_key(programs, key))
}

fn lacks_key(BinariesConfig { tikv_server, .. }: &BinariesConfig, key: &str) -> bool {
    let mut all = KEYS.lock();
    let list = || blocking(configuration_check::keys(tikv_server));
    let keys = all.entry(tikv_server.clone()).or_insert_with(list);
    keys.as_ref().is_some_and(|keys| !keys.contains(key))
}

/// Returns the stress groups that are left out, and the tester's settings that the stores ignore.
pub(crate) fn lacking_settings(programs: &BinariesConfig, shape: &ClusterShape) -> Vec<Lack> {
    let plain = BinariesConfig { settings: Vec::new(), stress: None, ..programs.clone() };
    let file = text(&plain, shape, Servers::Stores, None).parse().unwrap_or_default();
    let optional = programs.settings.iter().filter(|it| it.is_optional());
    let mut own: BTreeSet<String> = optional.map(|it| it.key().to_owned()).collect();
    own.extend(dotted_keys(&file));
    let own = own.into_iter().filter(|key| lacks_key(programs, key));
    let own = own
        .map(|key| Lack { subject: Subject::Setting(key), why: "TiKV has no such setting".into() });
    let is_replaced = |group: &&DrawnGroup| {
        stress_in_force(programs).any(|it| follows(it, group) || follows(group, it))
    };
    let groups =
        programs.stress_groups().iter().filter(|it| !is_replaced(it)).filter_map(|group| {
            let why = format!("TiKV lacks the setting {}", lacking_key(programs, group)?);
            Some(Lack { subject: Subject::StressGroup(group.name.clone()), why })
        });
    own.chain(groups).collect()
}

/// Returns true if the keys of `new` took the place of those of `old`. No TiKV has both.
fn follows(new: &DrawnGroup, old: &DrawnGroup) -> bool {
    let [new, old] = [new, old].map(|drawn| GROUPS.iter().find(|it| it.name == drawn.name));
    new.zip(old).is_some_and(|(new, old)| old.until == Some(new.since))
}

fn dotted_keys(table: &toml::Table) -> Vec<String> {
    let below = |(name, value): (&String, &toml::Value)| match value.as_table() {
        Some(section) => dotted_keys(section).iter().map(|it| format!("{name}.{it}")).collect(),
        None => vec![name.clone()],
    };
    table.iter().flat_map(below).collect()
}

/// Has the servers check the user's settings. Leaves no file behind.
pub fn reject_bad_settings(config: &Config) -> Result<(), UnderTestError> {
    match &config.target {
        TargetConfig::Binaries(programs) => check(programs, &config.cluster),
        _ => Ok(()),
    }
}

/// Checks and writes the configuration files of a cluster. Returns the paths of PD's and of the one
/// that stores share.
pub fn write_configuration(
    programs: &BinariesConfig,
    shape: &ClusterShape,
    run_path: &Path,
) -> Result<(PathBuf, PathBuf), UnderTestError> {
    check(programs, shape)?;
    write_unchecked(programs, shape, run_path)
}

/// Writes those files, even if the servers will refuse them.
pub(crate) fn write_unchecked(
    programs: &BinariesConfig,
    shape: &ClusterShape,
    run_path: &Path,
) -> Result<(PathBuf, PathBuf), UnderTestError> {
    let folder = run_path.join("config");
    fs::create_dir_all(&folder).map_err(UnderTestError::Io)?;
    let pd = folder.join("pd.toml");
    let of_pd: Vec<_> = given(programs, Servers::Pd).collect();
    write_whole(&pd, configuration_files::pd(shape.replicas, &of_pd).as_bytes())?;
    let is_encrypted = all_settings(programs).any(|it| it.key().starts_with("security.encryption"));
    let key = is_encrypted.then(|| master_key(run_path)).transpose().map_err(UnderTestError::Io)?;
    for (name, servers) in store_files(programs) {
        write_whole(&folder.join(name), text(programs, shape, servers, key.as_deref()).as_bytes())?;
    }
    Ok((pd, folder.join(SHARED_FILE)))
}

/// Returns a store's configuration file: the shared one, unless it has settings of its own.
pub fn configuration_of(programs: &BinariesConfig, shared: &Path, store: u32) -> PathBuf {
    let own = store_files(programs).into_iter().find(|(_, of)| *of == Servers::Store(store));
    own.map_or_else(|| shared.to_owned(), |(name, _)| shared.with_file_name(name))
}

/// Returns the names of the stores' files, and the stores that use each.
fn store_files(programs: &BinariesConfig) -> BTreeMap<String, Servers> {
    // A shrunk plan may have stress settings for a store that a fault adds later.
    let numbers = all_settings(programs).filter_map(store_of);
    let own = numbers.map(|it| (format!("tikv-{it}.toml"), Servers::Store(it)));
    own.chain([(SHARED_FILE.to_owned(), Servers::Stores)]).collect()
}

fn store_of(setting: &ServerSetting) -> Option<u32> {
    if let Servers::Store(number) = setting.servers() { Some(number) } else { None }
}

fn drawn(programs: &BinariesConfig) -> impl Iterator<Item = &ServerSetting> {
    stress_in_force(programs).flat_map(|group| &group.settings)
}

pub(crate) fn all_settings(programs: &BinariesConfig) -> impl Iterator<Item = &ServerSetting> {
    drawn(programs).chain(&programs.settings)
}

/// Returns the user's settings for exactly these servers.
fn given(programs: &BinariesConfig, servers: Servers) -> impl Iterator<Item = &ServerSetting> {
    programs.settings.iter().filter(move |it| it.servers() == servers)
}

/// Returns the settings that apply to a store, with its own last.
fn applying<'a>(
    settings: impl Iterator<Item = &'a ServerSetting>,
    servers: Servers,
) -> Vec<&'a ServerSetting> {
    let applies = |it: &&ServerSetting| [Servers::Stores, servers].contains(&it.servers());
    let mut settings: Vec<_> = settings.filter(applies).collect();
    settings.sort_by_key(|it| it.servers() != Servers::Stores);
    settings
}

fn text(
    programs: &BinariesConfig,
    shape: &ClusterShape,
    servers: Servers,
    master_key: Option<&Path>,
) -> String {
    let mut further = master_key.map_or_default(configuration_files::master_key);
    if programs.consistency_check {
        further.extend(configuration_files::consistency_check(shape.profile, programs));
    }
    let settings =
        [applying(drawn(programs), servers), applying(programs.settings.iter(), servers)];
    let size = programs.region_split_size.as_deref();
    configuration_files::tikv_with(shape, size, further, &settings.concat())
}

fn check(programs: &BinariesConfig, shape: &ClusterShape) -> Result<(), UnderTestError> {
    let of_pd: Vec<_> = given(programs, Servers::Pd).collect();
    check_file(&programs.pd_server, configuration_files::pd(shape.replicas, &of_pd), &of_pd)?;
    store_files(programs).into_values().try_for_each(|servers| {
        let settings = applying(programs.settings.iter().filter(|it| !it.is_optional()), servers);
        check_file(&programs.tikv_server, text(programs, shape, servers, None), &settings)
    })
}

fn check_file(
    program: &Path,
    text: String,
    given: &[&ServerSetting],
) -> Result<(), UnderTestError> {
    let file = (program.to_owned(), text);
    if given.is_empty() || ACCEPTED.lock().contains(&file) {
        return Ok(());
    }
    let keys: Vec<&str> = given.iter().map(|setting| setting.key()).collect();
    let checked =
        blocking(async { Some(configuration_check::check(program, &file.1, &keys).await) });
    checked.ok_or_else(|| UnderTestError::Unexpected("the settings were not checked".into()))??;
    ACCEPTED.lock().insert(file);
    Ok(())
}

/// Creates a random master key, unless existing data has one. Returns its absolute path.
#[expect(clippy::disallowed_methods, reason = "only real stores encrypt")]
fn master_key(run_path: &Path) -> io::Result<PathBuf> {
    let folder = std::path::absolute(run_path.join("data"))?;
    fs::create_dir_all(&folder)?;
    let path = folder.join("master.key");
    match File::options().write(true).create_new(true).mode(0o600).open(&path) {
        Ok(mut file) => {
            let [high, low]: [u128; 2] = rand::random();
            writeln!(file, "{high:032x}{low:032x}")?;
        }
        Err(error) if error.kind() == io::ErrorKind::AlreadyExists => {}
        Err(error) => return Err(error),
    }
    Ok(path)
}

#[cfg(test)]
mod tests {
    use super::*;
    use plan::stress::{DrawnGroup, Stress};

    fn programs(drawn: &[&str], given: &[&str]) -> BinariesConfig {
        let parse = |all: &[&str]| all.iter().map(|it| it.parse().expect("a setting")).collect();
        let groups = Some(vec![DrawnGroup { name: "a".into(), settings: parse(drawn) }]);
        BinariesConfig {
            settings: parse(given),
            stress: Some(Stress { tikv_version: None, groups }),
            consistency_check: true,
            ..BinariesConfig::default()
        }
    }

    #[test]
    fn the_user_wins_over_stress_and_over_the_consistency_check() {
        let off = "raftstore.consistency-check-interval=0s";
        let programs = programs(&["2:a=1", "2:b=1", "b=2", "3:b=3"], &["a=4", off]);
        let file = text(&programs, &ClusterShape::default(), Servers::Store(2), None);
        let file: toml::Table = file.parse().expect("TOML");
        assert_eq!((file["a"].as_integer(), file["b"].as_integer()), (Some(4), Some(1)));
        assert_eq!(file["raftstore"]["consistency-check-interval"].as_str(), Some("0s"));
    }

    #[test]
    fn settings_that_a_build_does_not_list_are_named() {
        let (shape, own) = (ClusterShape::default(), "storage.block-cache.capacity");
        let programs =
            BinariesConfig { tikv_server: "listing".into(), ..programs(&["b.c=1"], &[]) };
        let lacking = |keys| {
            KEYS.lock().insert(programs.tikv_server.clone(), keys);
            lacking_settings(&programs, &shape)
                .iter()
                .map(|it| it.subject.name())
                .collect::<Vec<_>>()
        };
        assert!(lacking(None).is_empty());
        let file = text(&programs, &shape, Servers::Stores, None).parse().expect("TOML");
        let mut keys = BTreeSet::from_iter(dotted_keys(&file));
        assert!(lacking(Some(keys.clone())).is_empty());
        keys.retain(|it| it != own && it != "b.c");
        assert_eq!(lacking(Some(keys)), [own, "the stress group a"]);
    }

    #[test]
    fn a_group_is_not_missed_if_the_build_has_its_counterpart() {
        let [new, old] = ["gc-compaction", "region-compaction"].map(|name| {
            let group = GROUPS.iter().find(|it| it.name == name).expect("a group");
            group.with_last_variant().expect("settings")
        });
        let groups = Some(vec![new.clone(), old.clone()]);
        let programs = BinariesConfig {
            tikv_server: "one of two".into(),
            stress: Some(Stress { tikv_version: None, groups }),
            ..BinariesConfig::default()
        };
        let missed = |listed: &[ServerSetting]| {
            let keys = listed.iter().map(|it| it.key().to_owned()).collect();
            KEYS.lock().insert(programs.tikv_server.clone(), Some(keys));
            let lacks = lacking_settings(&programs, &ClusterShape::default());
            lacks.iter().filter(|it| matches!(it.subject, Subject::StressGroup(_))).count()
        };
        assert_eq!([missed(&new.settings), missed(&old.settings), missed(&[])], [0, 0, 2]);
    }

    #[test]
    fn encryption_gets_a_master_key_that_outlasts_a_restart() {
        let programs = programs(&["security.encryption.data-encryption-method=aes128-ctr"], &[]);
        let run = tempfile::tempdir().expect("a directory");
        let key = || {
            let written = write_configuration(&programs, &ClusterShape::default(), run.path());
            let file = fs::read_to_string(written.expect("written").1).expect("read");
            let file: toml::Table = file.parse().expect("TOML");
            let path =
                file["security"]["encryption"]["master-key"]["path"].as_str().expect("a path");
            assert!(Path::new(path).starts_with(run.path().join("data")));
            fs::read_to_string(path).expect("a key")
        };
        let first = key();
        assert_eq!((first.len(), &first), (65, &key()));
    }
}
