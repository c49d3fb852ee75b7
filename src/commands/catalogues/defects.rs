//! `defects`: the embedded cluster's defects; of a named one also the plan that catches it, and the
//! evidence that shows it.

use crate::failure::{Exit, Failure};
use campaigns::self_test::{evidence, trials};
use cluster_settings::defects::Defect;
use plan::config::defect_named;
use report::Form;

/// The column in which the words begin.
const MARGIN: usize = 33;

/// Prints the list, or all about one defect.
pub fn command(name: Option<&str>) -> Result<Exit, Failure> {
    let width = Form::of_stdout().width.clamp(60, 120);
    let Some(name) = name else {
        for defect in Defect::every() {
            row(defect.name(), defect.breaks(), width);
        }
        text::result("");
        text::result(
            "jepsen-tikv defects NAME shows which run catches a defect, and the evidence.",
        );
        return Ok(Exit::Valid);
    };
    let defect = defect_named(name)?;
    row(defect.name(), defect.breaks(), width);
    let shown = evidence::of(defect);
    row("shown by", shown.evidence, width);
    row("because", shown.reason, width);
    text::result("caught by");
    // One line, so that it can be copied.
    let flags = trials::of(defect).plan.flags;
    text::result(format_args!("  jepsen-tikv test {flags} --defect {name}"));
    Ok(Exit::Valid)
}

/// Prints words beside their label.
fn row(label: &str, text: &str, width: usize) {
    let labels = std::iter::once(label).chain(std::iter::repeat(""));
    for (label, line) in labels.zip(text::words::wrapped(text, width - MARGIN)) {
        text::result(format_args!("{label:MARGIN$}{line}"));
    }
}
