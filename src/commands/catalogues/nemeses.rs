//! `nemeses`: the faults, what each needs, and the targets that offer it.

use crate::failure::Exit;
use nemesis::{Capability, Deck, Family, FaultSpec, Verb, Who};
use plan::{
    can_suffer,
    config::{AttachConfig, BinariesConfig, PlaygroundConfig, TargetConfig},
};
use report::Form;

/// The column in which the effects begin.
const MARGIN: usize = 23;

/// Prints the list, the table of targets, or the manual's reference page.
pub fn command(matrix: bool, reference: bool) -> Exit {
    let lines = if reference {
        reference_lines()
    } else if matrix {
        matrix_lines()
    } else {
        list(Form::of_stdout().width)
    };
    lines.iter().for_each(text::result);
    Exit::Valid
}

/// The list: the faults below a heading with the targets that offer them.
fn list(width: usize) -> Vec<String> {
    let targets = targets();
    let mut groups: Vec<(String, Vec<(&str, String)>)> = Vec::new();
    for kind in FaultSpec::all() {
        let offered = offered(kind, &targets);
        let needs = kind.needs().map_or_else(String::new, |needs| format!(" Needs {needs}."));
        let fault = (kind.name, format!("{}{needs}", kind.description));
        match groups.iter_mut().find(|(heading, _)| *heading == offered) {
            Some((_, faults)) => faults.push(fault),
            None => groups.push((offered, vec![fault])),
        }
    }
    let all = "Most faults that the target supports, overlapping. Add no-NAME to leave one out.";
    groups[0].1.extend([("mix", all.to_owned()), ("none", "No fault.".to_owned())]);
    let loss =
        "Kills a leader's store for good; PD must replace its replicas. Needs a spare store.";
    groups.push(("embedded, binaries".into(), vec![(Deck::LOSE_STORE, loss.into())]));
    let action = |&(name, _, sizes): &(&str, Verb, &[&str])| match sizes {
        [] => name.to_owned(),
        _ => format!("{name} ({})", sizes.join(" or ")),
    };
    let actions: Vec<_> = Verb::WORDS.iter().map(action).collect();
    groups.push((
        "ACTION@VICTIM[=SIZE] aims a fault (docs/experiments.md)".into(),
        vec![("ACTION (SIZE)", actions.join(", ")), ("VICTIM", Who::FORMS.into())],
    ));
    let mut lines = vec![
        "Faults for --nemesis NAME[,NAME…], grouped by the targets that support them".to_owned(),
    ];
    for (offered, faults) in groups {
        lines.extend([String::new(), offered]);
        for (name, effect) in faults {
            let names = std::iter::once(name).chain(std::iter::repeat(""));
            let effects = text::words::wrapped(&effect, width.clamp(60, 120) - MARGIN);
            lines.extend(
                names
                    .zip(effects)
                    .map(|(name, effect)| format!("  {name:room$}{effect}", room = MARGIN - 2)),
            );
        }
    }
    lines
}

/// The names of the targets that offer a fault, with their conditions.
fn offered(kind: &FaultSpec, targets: &[TargetConfig]) -> String {
    if kind.fault.victim.is_domain() {
        return "attach with --tiup-cluster or --topology (docs/hosts.md has more)".into();
    }
    if kind.fault.action == Verb::DeletePod {
        return "attach with --kubernetes (docs/kubernetes.md has more)".into();
    }
    let with_condition = |target: &TargetConfig| match rights(kind, target, User::Any) {
        "–" => None,
        "command" => Some(format!("{} (with --kill-command)", target.name())),
        "FUSE" => Some(format!("{} (with /dev/fuse)", target.name())),
        "FUSE/cgroup" => Some(format!("{} (with /dev/fuse or control groups)", target.name())),
        "FUSE/tmpfs" => Some(format!("{} (with /dev/fuse, or for root)", target.name())),
        "failpoints" => Some(format!("{} (built with failpoints)", target.name())),
        "upgrade" => Some(format!("{} (with --upgrade-to)", target.name())),
        "cgroup" => Some(format!("{} (with control groups)", target.name())),
        _ => Some(target.name().to_owned()),
    };
    let names: Vec<String> = targets.iter().filter_map(with_condition).collect();
    if names.len() == targets.len() { "every target".to_owned() } else { names.join(", ") }
}

/// The user who runs the tester.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum User {
    Root,
    Other,
    /// Either: both need the same.
    Any,
}

/// Returns what a fault needs on a target, for a user.
fn rights(kind: &FaultSpec, target: &TargetConfig, user: User) -> &'static str {
    let needs = |capability| kind.fault.requires(capability);
    let needs_groups = needs(Capability::Freezer) || needs(Capability::Memory);
    let signals = needs(Capability::Pause) && !needs(Capability::Kill);
    match target.capabilities() {
        _ if can_suffer(target, kind.name).is_err() => "–",
        it if it.controls_tikv() && needs(Capability::Failpoints) => "failpoints",
        it if it.controls_tikv() && needs(Capability::SecondBinary) => "upgrade",
        it if it.own_processes => match user {
            User::Other if kind.family == Family::Disk => "userns",
            User::Other if needs_groups => "scope",
            // Without FUSE root still has one of these.
            _ if needs(Capability::SlowDisks) => "FUSE/cgroup",
            _ if needs(Capability::FullDisks) => "FUSE/tmpfs",
            _ if kind.family == Family::Disk || needs(Capability::Mount) => "FUSE",
            _ if needs_groups => "cgroup",
            _ => "yes",
        },
        // Processes that somebody else started belong to that user.
        it if !it.virtual_time && signals => "own",
        it if it.shared && needs(Capability::Kill) => "command",
        _ => "yes",
    }
}

/// The table of faults, targets and users, in Markdown.
fn matrix_lines() -> Vec<String> {
    let [embedded, binaries, others @ ..] = targets();
    let started = [embedded, binaries].into_iter();
    let started = started.flat_map(|it| [(it.clone(), User::Root), (it, User::Other)]);
    let columns: Vec<_> = started.chain(others.map(|target| (target, User::Any))).collect();
    let name = |(target, user): &(TargetConfig, User)| match user {
        User::Root => format!("{}, root", target.name()),
        User::Other => format!("{}, others", target.name()),
        User::Any => target.name().to_owned(),
    };
    let row = |cells: Vec<String>| format!("| {} |", cells.join(" | "));
    let head = row(std::iter::once("fault".to_owned()).chain(columns.iter().map(name)).collect());
    let line = format!("|{}", "---|".repeat(columns.len() + 1));
    let of = |kind: &FaultSpec| {
        let cells = columns.iter().map(|(target, user)| rights(kind, target, *user).to_owned());
        row(std::iter::once(format!("`{}`", kind.name)).chain(cells).collect())
    };
    // Where the remaining faults work depends on what the survey of a running cluster finds.
    let is_listed = |kind: &&FaultSpec| {
        kind.fault.requires(Capability::Binaries)
            || FaultSpec::searchable().any(|searched| searched.name == kind.name)
    };
    [head, line].into_iter().chain(FaultSpec::all().iter().filter(is_listed).map(of)).collect()
}

/// The page `docs/fault-reference.md`.
fn reference_lines() -> Vec<String> {
    let mut lines = vec![
        "# Fault reference".to_owned(),
        String::new(),
        "Generated by `jepsen-tikv nemeses --reference`. [Faults](nemeses.md) explains the \
         mechanisms and their limits."
            .to_owned(),
    ];
    let mut all: Vec<_> = FaultSpec::all().iter().collect();
    all.sort_by_key(|it| (it.family, it.fault.requires(Capability::Kill)));
    for kinds in all.chunk_by(|a, b| a.family == b.family) {
        let heading = format!("## {} faults", kinds[0].family.name());
        let table = ["| Name | Effect | Needs | Confirmed by |", "|---|---|---|---|"];
        lines.extend(["", &heading, "", table[0], table[1]].map(str::to_owned));
        lines.extend(kinds.iter().map(|kind| {
            let (name, effect) = (kind.name, kind.description);
            let needs = kind.needs().unwrap_or_else(|| "–".to_owned());
            let confirmation = kind.confirmed_by.description();
            format!("| `{name}` | {effect} | {needs} | {confirmation} |")
        }));
    }
    let legend = "The [legend](nemeses.md#where-each-works) explains the cells.";
    lines.extend(["", "## Targets", "", legend, ""].map(str::to_owned));
    let mut groups: Vec<(Vec<String>, String)> = Vec::new();
    for line in matrix_lines() {
        let (name, cells) = line[1..].split_once('|').unwrap_or_default();
        match groups.iter_mut().find(|(_, same)| same == cells) {
            Some((names, _)) => names.push(name.trim().to_owned()),
            None => groups.push((vec![name.trim().to_owned()], cells.to_owned())),
        }
    }
    lines.extend(groups.iter().map(|(names, cells)| format!("| {} |{cells}", names.join(", "))));
    lines
}

/// A target of each kind.
pub fn targets() -> [TargetConfig; 5] {
    let (tikv_server, pd_server) = ("tikv-server".into(), "pd-server".into());
    [
        TargetConfig::Embedded,
        TargetConfig::Binaries(BinariesConfig {
            tikv_server,
            pd_server,
            upgrades: true,
            ..BinariesConfig::default()
        }),
        TargetConfig::Playground(PlaygroundConfig {
            tiup: "tiup".into(),
            version: None,
            region_split_size: None,
        }),
        TargetConfig::Attach(AttachConfig {
            kill_command: Some("kill-store {store}".into()),
            start_command: Some("start-store {store}".into()),
            ..AttachConfig::local("127.0.0.1:2379")
        }),
        TargetConfig::Simulated,
    ]
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_manual_has_the_current_reference() {
        let page = concat!(env!("CARGO_MANIFEST_DIR"), "/docs/fault-reference.md");
        let page = std::fs::read_to_string(page).expect("the page");
        assert!(
            page.lines().eq(reference_lines()),
            "generate it: jepsen-tikv nemeses --reference > docs/fault-reference.md"
        );
    }

    #[test]
    fn processes_of_others_are_signalled_by_their_user_or_root() {
        let [embedded, binaries, _, attached, simulated] = targets();
        for (kind, target, root, other) in [
            ("pause-two", &embedded, "yes", "yes"),
            ("pause-two", &attached, "own", "own"),
            ("transfer-leader", &attached, "yes", "yes"),
            ("partition-one", &attached, "–", "–"),
            ("partition-client", &attached, "yes", "yes"),
            ("partition-one", &embedded, "yes", "yes"),
            ("kill-two", &attached, "command", "command"),
            ("slow-disk", &embedded, "FUSE/cgroup", "userns"),
            ("disk-full", &binaries, "FUSE/tmpfs", "userns"),
            ("power-failure", &embedded, "FUSE", "userns"),
            ("clock-jump", &binaries, "yes", "yes"),
            ("freeze", &embedded, "cgroup", "scope"),
            ("freeze", &simulated, "yes", "yes"),
        ] {
            let found = [User::Root, User::Other]
                .map(|user| rights(&FaultSpec::named(kind).expect(kind), target, user));
            assert_eq!(found, [root, other], "{kind}");
        }
    }

    #[test]
    fn each_fault_says_where_it_works() {
        let said = |kind: &str| offered(&FaultSpec::named(kind).expect(kind), &targets());
        assert_eq!(said("pause-two"), "every target");
        assert_eq!(said("kill-one"), "embedded, binaries, attach (with --kill-command), simulated");
        assert_eq!(said("partition-ring"), "embedded, binaries, simulated");
        let of_clocks = "embedded, binaries, simulated";
        assert_eq!(["clock-skew", "clock-jump"].map(said), [of_clocks; 2]);
    }

    #[test]
    fn the_list_has_every_name_once_and_fits_the_terminal() {
        let lines = list(100);
        for name in Deck::known_names() {
            let of_it = lines.iter().filter(|line| line.starts_with(&format!("  {name} ")));
            assert_eq!(of_it.count(), 1, "{name}");
        }
        assert!(lines.iter().all(|line| line.chars().count() <= 100), "{lines:#?}");
        assert!(lines.iter().any(|line| line.ends_with("Needs 4 stores.")), "{lines:#?}");
    }
}
