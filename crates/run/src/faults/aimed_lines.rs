//! The progress lines of aimed faults, where they differ from those of their kinds.

use histories::{FaultEvent, FaultStep, fault::field};
use serde_json::Value;

/// Returns the line for the step that begins an aimed disturbance.
pub(crate) fn sentence(invoked: &FaultEvent) -> Option<String> {
    let scope = invoked.value().get("scope")?;
    let victims = names(&scope["victims"])?;
    let to = names(&scope["link"]).map_or_default(|it| format!(" to {it}"));
    let sent = format!("messages from {victims}{to}");
    Some(match invoked.step {
        FaultStep::StartPartition if scope["clients"] == true => {
            format!("cut {victims} off from all other servers and from clients")
        }
        FaultStep::StartDelay => {
            format!("delayed {sent} by {} ms", invoked.get(field::DELAY_MS_MAX)?)
        }
        FaultStep::StartLoss => {
            format!("dropping {} % of {sent}", invoked.get(field::LOST_PER_MILLE)? as f64 / 10.0)
        }
        FaultStep::StartSlowNetwork => {
            format!("limited {sent} to {} KiB/s", invoked.get(field::KIB_PER_S)?)
        }
        FaultStep::StartSlowDisk => match scope["disk_delay_ms"].as_u64() {
            Some(ms) => format!("added {ms} ms to each disk operation of {victims}"),
            None => {
                format!("made the disk of {victims} {} times slower", invoked.get(field::TIMES)?)
            }
        },
        FaultStep::StartHungDisk => format!("the disk of {victims} hangs"),
        _ => return None,
    })
}

fn names(places: &Value) -> Option<String> {
    let name = |it: &Value| match it.as_str() {
        Some("pd") => "PD".into(),
        Some(member) => member.into(),
        None => format!("store-{it}"),
    };
    Some(places.as_array()?.iter().map(name).collect::<Vec<_>>().join(", "))
}
