//! The state of each bug's triage, which lasts from night to night.
//!
//! It is in `failing-plans/triage/KEY/`, so a CI cache of the saved plans has it. `case.json`
//! (format version 1) has the bug, the failure that is sought, the saved plans that showed it, and
//! whether its search is finished. Beside it are the failed `plan.json` with its `rounds/`, and the
//! journal and results of `shrink`. The files may be somebody else's, so they choose no program.

use crate::{
    CampaignError,
    attempts::Sought,
    earlier_rounds::EarlierRounds,
    ledger::Found,
    nightly::{failing_plans::FailingPlans, targets::Origin},
    old_secrets::OldSecrets,
    shrink::{Wanted, episodes},
    statistics::Runs,
};
use findings::Subject;
use judge::Verdict;
use plan::Plan;
use run_directory::{
    RunDirectory, file_name,
    plain_file::{self, SMALL_BYTES_MAX},
    write_whole,
};
use serde::{Deserialize, Serialize};
use std::{
    collections::BTreeSet,
    fs, io,
    path::{Path, PathBuf},
};

const FORMAT: &str = "jepsen-tikv triage";
const VERSION: u32 = 1;
const FILE: &str = "case.json";

/// The triage of one bug.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
#[expect(clippy::struct_excessive_bools, reason = "they are the fields of a file")]
pub struct Case {
    format: String,
    version: u32,
    pub identity: String,
    pub title: String,
    pub wanted: Wanted,
    /// The known issue that its first run was started to show.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub issue: Option<String>,
    /// The names of the saved plans that showed it.
    pub saved: Vec<String>,
    /// True once the smallest plan has failed on a fresh cluster.
    pub has_reproducer: bool,
    /// The runs of that plan when it last failed, and the programs that they had.
    #[serde(default)]
    pub runs: Runs,
    #[serde(default)]
    pub failed_on: String,
    /// True if it has since passed often enough on another build.
    #[serde(default)]
    pub is_fixed: bool,
    /// The targets of the night that began it, and the place of its own among them.
    #[serde(default)]
    targets: Vec<String>,
    #[serde(default)]
    target: Option<usize>,
    /// True once there is no further step to try.
    pub is_searched: bool,
    /// True if no later nightly run has anything to add, unless it shows the bug.
    pub is_finished: bool,
    #[serde(skip)]
    pub folder: PathBuf,
}

/// The folder of all cases.
#[derive(Debug)]
pub struct Cases {
    folder: PathBuf,
    failing: FailingPlans,
}

/// Returns a bug's name in file names.
pub fn key(identity: &str) -> String {
    let is_plain = |it: char| it.is_ascii_alphanumeric() || it == '-';
    let kind: String = identity.chars().take_while(|it| is_plain(*it)).take(40).collect();
    file_name::of(&format!("{kind}-{}", plan::hash(identity.as_bytes())))
}

impl Cases {
    pub fn of(nights: &Path) -> Self {
        let failing = FailingPlans::of(nights);
        Self { folder: failing.path().join("triage"), failing }
    }

    /// Returns a bug's case. One that is damaged is begun anew when its bug shows.
    pub fn read(&self, identity: &str) -> Option<Case> {
        self.read_folder(self.folder.join(key(identity))).filter(|it| it.identity == identity)
    }

    fn read_folder(&self, folder: PathBuf) -> Option<Case> {
        if self.folder.is_symlink() || folder.is_symlink() {
            return None;
        }
        let mut case: Case = plain_file::json(&folder.join(FILE), SMALL_BYTES_MAX).ok()?;
        // Earlier releases stored whole commands, also in the names of saved plans.
        let plan = plain_file::json(&RunDirectory::at(folder.clone()).plan(), SMALL_BYTES_MAX);
        OldSecrets::of_plan(&plan.unwrap_or_default()).hide_in_record(&mut case.saved);
        case.targets =
            case.targets.iter().map(|target| plan::config::hidden_line(target)).collect();
        let is_ours = case.format == FORMAT && case.version == VERSION;
        (is_ours && folder.ends_with(key(&case.identity))).then_some(Case { folder, ..case })
    }

    /// Returns a sentence about each case that cannot be read.
    pub fn damaged(&self) -> Vec<String> {
        let entries = fs::read_dir(&self.folder).into_iter().flatten().flatten();
        let damaged = entries.filter(|it| self.read_folder(it.path()).is_none());
        let name = |it: fs::DirEntry| it.file_name().display().to_string();
        let sentence =
            |name| format!("skipped the triage {name}: its files are damaged or foreign");
        damaged.map(name).collect::<BTreeSet<_>>().into_iter().map(sentence).collect()
    }

    /// Returns the cases that have a saved plan. Deleting the last of those also removes its case.
    pub fn with_saved_plans(&self) -> Vec<Case> {
        let entries = fs::read_dir(&self.folder).into_iter().flatten().flatten();
        let mut all: Vec<_> = entries.filter_map(|it| self.read_folder(it.path())).collect();
        all.retain(|it| !it.saved.is_empty());
        let plans = self.failing.all();
        let is_retired = |it: &mut Case| plans.iter().all(|plan| !it.saved.contains(&plan.name));
        for case in all.extract_if(.., is_retired) {
            let _ = fs::remove_dir_all(case.folder);
        }
        all.sort_by(|one, other| one.identity.cmp(&other.identity));
        all
    }

    /// Returns the names of the saved plans for which `is_own` holds, given a step's label and a
    /// run's plan name.
    pub fn saved(&self, is_own: impl Fn(&str, &str) -> bool) -> Vec<String> {
        let all = self.failing.all().into_iter();
        all.filter(|it| is_own(&it.label(), it.first_run())).map(|it| it.name).collect()
    }

    /// Begins a bug's case from a run that showed it, in place of any earlier one.
    pub fn begin(
        &self,
        bug: &Found,
        run: &RunDirectory,
        issue: Option<&str>,
        saved: Vec<String>,
        origin: Option<Origin<'_>>,
    ) -> Result<Case, CampaignError> {
        let lacks = || CampaignError::Unexpected("its run has no verdict with this failure".into());
        let judged = Verdict::read(run)?.ok_or_else(lacks)?;
        let sought = Sought::named(&judged, &bug.identity).ok_or_else(lacks)?;
        // A search has shrunk its episodes already.
        let episode = judged.findings.iter().find_map(|it| match it.subject {
            Some(Subject::Episode(number)) if sought.is(it) => Some(run.episode(number)),
            _ => None,
        });
        let plan = Plan::read(&episode.filter(|it| it.is_file()).unwrap_or_else(|| run.plan()))?;
        let folder = self.folder.join(key(&bug.identity));
        self.make_empty(&folder).map_err(|it| CampaignError::File("create", folder.clone(), it))?;
        EarlierRounds::read(run.path(), &plan)?.write_run(&folder, &plan)?;
        let case = Case {
            format: FORMAT.into(),
            version: VERSION,
            identity: bug.identity.clone(),
            title: bug.title.clone(),
            wanted: Wanted::of(sought, &plan, &judged),
            issue: issue.map(Into::into),
            saved,
            has_reproducer: false,
            runs: Runs::default(),
            failed_on: String::new(),
            is_fixed: false,
            targets: origin.map(|it| it.targets.to_vec()).unwrap_or_default(),
            target: origin.map(|it| it.number),
            is_searched: false,
            is_finished: false,
            folder,
        };
        case.write().map(|()| case)
    }

    fn make_empty(&self, folder: &Path) -> io::Result<()> {
        if self.folder.is_symlink() {
            return Err(io::Error::other("its parent is a link, which is not followed here"));
        }
        match fs::remove_dir_all(folder) {
            Err(error) if error.kind() != io::ErrorKind::NotFound => Err(error),
            _ => fs::create_dir_all(folder),
        }
    }
}

impl Case {
    pub fn write(&self) -> Result<(), CampaignError> {
        Ok(write_whole(&self.folder.join(FILE), &serde_json::to_vec_pretty(self)?)?)
    }

    pub fn origin(&self) -> Option<Origin<'_>> {
        Some(Origin { targets: &self.targets, number: self.target? })
    }

    /// The file of the plan that failed first.
    pub fn plan(&self) -> PathBuf {
        RunDirectory::at(self.folder.clone()).plan()
    }

    pub fn episode(&self) -> PathBuf {
        self.folder.join(episodes::FILE)
    }
}
