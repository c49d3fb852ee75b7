//! [`ClusterReport`]: the servers' exits, health and internal work.
//!
//! A long run (`--rotate-keys`) is checked in consecutive *parts*, whose reports `merge` combines.

use crate::{
    json_fields::{Optional, json_fields},
    measurements::{crashes::ServerCrash, ended_processes::EndedByItself, modes},
    report::{CASES_MAX, Report, RunPart, extend_up_to},
};
use evidence::records::ending::Unhealthy;
use histories::fault::{ModeEffect, ServerActivity};

json_fields! {
    /// What the cluster did.
    #[derive(Debug, Clone, Default)]
    pub struct ClusterReport {
        /// The processes that exited although no fault killed them.
        pub exits: Vec<EndedByItself> => Optional("ended-by-themselves"),
        /// The server crashes among those exits, grouped by the signature of their fatal message.
        pub crashes: Vec<ServerCrash> => Optional("crashes"),
        /// The state of a cluster that stayed unhealthy after the faults.
        pub unhealthy: Option<Unhealthy> => Optional("not-whole"),
        /// How often each requested mode took effect. A mode is a deliberately false response
        /// (`--lie`) or a way of reading, such as `--replica-read`.
        pub modes: Vec<ModeEffect> => Optional("modes"),
        /// The stress settings and the internal work of real TiKV.
        pub server_activity: Option<ServerActivity> => Optional("server-activity"),
    }
}

impl Report for ClusterReport {
    fn merge(&mut self, next: &Self, part: &RunPart) {
        // `Merged` groups the crashes again, once it has all exits and faults.
        let Self { exits, crashes: _, unhealthy, modes, server_activity } = next;
        let moved = |exit: &EndedByItself| EndedByItself {
            at_ns: exit.at_ns + part.begin_ns,
            ..exit.clone()
        };
        extend_up_to(&mut self.exits, CASES_MAX, exits.iter().map(moved));
        if unhealthy.is_some() {
            self.unhealthy.clone_from(unhealthy);
        }
        for mode in modes {
            modes::add(&mut self.modes, mode.clone());
        }
        if let Some(activity) = server_activity {
            self.server_activity.get_or_insert_default().add(activity.clone());
        }
    }
}
