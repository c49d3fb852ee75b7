//! `coverage`: the combinations of fault, victim, region, operation and fate that runs tried, and
//! first those that none did.
//!
//! In: `coverage.json` of a runs directory, and the combinations that can exist. Out: tables, as
//! text and as a page.

mod page;
mod tables;

use crate::{
    cli::CoverageArgs,
    failure::{Exit, Failure},
};
use campaigns::coverage::{CoverageMap, TargetCoverage, possible};
use judge::coverage::{CoverageCell, Sometimes};
use run_directory::OutputKind;
use std::collections::BTreeSet;
use text::words::counted;

/// The runs that are shown, and the combinations that can exist on their targets.
struct Shown {
    /// The targets' names, with the number of runs on each.
    targets: String,
    runs: TargetCoverage,
    possible: BTreeSet<CoverageCell>,
}

/// Prints the tables, and writes the page if it is wanted.
pub fn command(args: &CoverageArgs) -> Result<Exit, Failure> {
    let map = CoverageMap::read(&args.runs_dir)?.ok_or_else(|| {
        let sentence = format!(
            "no runs are recorded in {}: run `jepsen-tikv test`, or pass another --runs-dir",
            args.runs_dir.display()
        );
        Failure::new(Exit::NoInput, sentence)
    })?;
    let shown = Shown::of(&map, args.target.as_deref())?;
    let table = match &args.fault {
        Some(fault) => tables::of_fault(&shown, fault),
        None => tables::overview(&shown),
    };
    if table.rows.is_empty() {
        let sentence = "there is no such fault on these targets: `jepsen-tikv nemeses` lists them";
        return Err(Failure::usage(sentence));
    }
    text::result(shown.headline());
    table.lines().iter().for_each(text::result);
    let events = tables::server_events(&shown, args.fault.as_deref());
    if !events.rows.is_empty() {
        text::result("Events in the stores' logs");
        events.lines().iter().for_each(text::result);
    }
    for line in shown.situations() {
        text::result(line);
    }
    if let Some(path) = &args.html {
        OutputKind::Coverage.write(path, page::html(&shown).as_bytes(), &[])?;
        text::result(format_args!("page     {}", path.display()));
    }
    Ok(Exit::Valid)
}

impl Shown {
    fn of(map: &CoverageMap, target: Option<&str>) -> Result<Self, Failure> {
        let is_selected = |name: &str| target.is_none_or(|it| it == name);
        let names: Vec<&String> = map.targets.keys().filter(|name| is_selected(name)).collect();
        if names.is_empty() {
            let all: Vec<&str> = map.targets.keys().map(String::as_str).collect();
            let sentence = format!(
                "no runs are recorded for the target {}; there are runs on {}",
                target.unwrap_or_default(),
                all.join(", ")
            );
            return Err(Failure::usage(sentence));
        }
        let configs = crate::commands::catalogues::nemeses::targets();
        let tested = configs.iter().filter(|it| names.iter().any(|name| *name == it.name()));
        let counted = names.iter().map(|name| format!("{} {name}", map.targets[*name].runs));
        Ok(Self {
            targets: counted.collect::<Vec<_>>().join(", "),
            runs: map.of(target),
            possible: tested.flat_map(possible).collect(),
        })
    }

    fn headline(&self) -> String {
        let tried = self.possible.iter().filter(|cell| self.runs.cells.contains_key(cell)).count();
        format!(
            "{} of {} combinations were never tried in {} ({})",
            self.possible.len() - tried,
            self.possible.len(),
            counted(self.runs.runs, "run"),
            self.targets
        )
    }

    /// The situations, those that no run reached first, each with its number of runs.
    fn situations(&self) -> Vec<String> {
        let runs = |it: Sometimes| self.runs.sometimes.get(&it).copied().unwrap_or_default();
        let mut all: Vec<(u64, Sometimes)> =
            Sometimes::looked_for().map(|it| (runs(it), it)).collect();
        all.sort_unstable();
        let line = |(runs, it): &(u64, Sometimes)| {
            let times = if *runs == 0 { "never".into() } else { counted(runs, "run") };
            format!("{times:>10}  {}", it.description())
        };
        std::iter::once("Situations".to_owned()).chain(all.iter().map(line)).collect()
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use judge::coverage::ServerEvent;

    fn shown(cells: &[(&str, u64)]) -> Shown {
        let cells = cells.iter().map(|(cell, met)| ((*cell).to_owned().into(), *met)).collect();
        let server_events = [("split".into(), [(ServerEvent::Split, 3)].into())].into();
        let sometimes = [(Sometimes::OldRoute, 2)].into();
        let runs = TargetCoverage { runs: 3, cells, sometimes, server_events };
        let [.., simulated] = crate::commands::catalogues::nemeses::targets();
        let possible = possible(&simulated).collect();
        Shown { targets: "3 simulated".into(), runs, possible }
    }

    #[test]
    fn never_tried_comes_first_and_lines_fit() {
        let shown = shown(&[
            ("pause-leader/leader/idle/put/unknown", 7),
            ("pause-leader/leader/not-known/get/ok", 1),
        ]);
        let all = tables::overview(&shown).lines();
        let last = all.last().expect("a line");
        assert!(last.starts_with("pause-leader"), "{last}");
        assert!(last.contains("1 of 24") && last.ends_with('1'), "{last}");
        let row = |name: &str| all.iter().any(|line| line.starts_with(name));
        assert!(row("merge-rollback") && row("pause-pd-leader"), "a simulation has all");
        let of_one = tables::of_fault(&shown, "pause-leader").lines();
        let tried = of_one.iter().position(|line| line.contains("put") && line.ends_with('7'));
        assert_eq!(tried, Some(of_one.len() - 2), "{of_one:#?}");
        assert!(of_one.iter().any(|line| line.contains("scan") && line.ends_with('–')));
        let events = tables::server_events(&shown, None).rows;
        assert_eq!(events, [["split", "never", "never", "3", "never", "never"]]);
        let situations = shown.situations();
        assert!(
            situations[1].contains("never") && situations.last().expect("one").contains("2 runs")
        );
        for line in all.iter().chain(&of_one).chain(&situations) {
            assert!(line.chars().count() <= 100, "{line}");
        }
    }

    #[test]
    fn the_page_has_every_fault_and_nothing_becomes_markup() {
        let page = page::html(&shown(&[("<b>/leader/idle/put/ok", 1)]));
        assert!(page.contains("&lt;b&gt;") && !page.contains("<b>"));
        assert_eq!(
            page.matches("<details").count(),
            48,
            "each fault of a simulation, and the other"
        );
    }
}
