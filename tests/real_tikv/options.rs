//! The options of the transaction protocol that the embedded cluster lacks, each in one episode.

use super::execution::{kept_on_failure, programs};
use crate::interleavings::replay_episodes;
use serde_json::{Value, json};
use transactions::TransactionOption;

/// An episode on the keys a and b, whose clients all have one option.
struct Row {
    option: TransactionOption,
    /// Each is a kind, and then statements as `op:key`.
    clients: &'static [&'static str],
    /// Requests as `client:method:key`, with `:fate` unless they are delivered.
    steps: &'static str,
    /// The parts of a line in the episode's sequence that only the option causes.
    effect: &'static [&'static str],
}

const ROWS: &[Row] = &[
    Row {
        option: TransactionOption::FairLocking,
        clients: &["optimistic write:a", "pessimistic write:a"],
        steps: "2:PessimisticLock:a:lost 1:Commit:a",
        effect: &["force_lock", "→ locked with conflict"],
    },
    Row {
        option: TransactionOption::SharedLocks,
        clients: &["pessimistic write:a shared-lock:b"],
        steps: "",
        effect: &["Prewrite", "b:SharedLock", "→ ok"],
    },
    Row {
        option: TransactionOption::LockWaits,
        clients: &["pessimistic write:a", "pessimistic write:a"],
        steps: "1:PessimisticLock:a 2:PessimisticLock:a",
        effect: &["PessimisticLock", " wait "],
    },
    Row {
        option: TransactionOption::Pipelined,
        clients: &["optimistic write:a flush:a read:a"],
        steps: "",
        effect: &["BufferBatchGet", "→ a=T1.1"],
    },
    Row {
        option: TransactionOption::Assertions,
        clients: &["pessimistic write:a"],
        steps: "",
        effect: &["Prewrite", "assert_absent", "→ ok"],
    },
    Row {
        option: TransactionOption::RegionResolve,
        clients: &["optimistic write:a write:b", "optimistic read:b"],
        steps: "1:Commit:a 1:Commit:b:client-dies",
        effect: &["ResolveLock", "whole_region → ok"],
    },
    Row {
        option: TransactionOption::CheckTsReads,
        clients: &["optimistic write:a", "optimistic scan:b read:a"],
        steps: "2:Scan:b 1:Commit:a",
        effect: &["rc_check_ts → WriteConflict"],
    },
    Row {
        option: TransactionOption::CommitTsReads,
        clients: &["optimistic write:a", "optimistic read:a"],
        steps: "1:Commit:a",
        effect: &["need_commit_ts → a=T1.1"],
    },
    Row {
        option: TransactionOption::Tidb,
        clients: &["optimistic write:a"],
        steps: "",
        effect: &["Prewrite", "tidb → ok"],
    },
    Row {
        option: TransactionOption::Deadlines,
        clients: &["optimistic write:a"],
        steps: "",
        effect: &["Prewrite", "deadline → "],
    },
];

impl Row {
    fn episode(&self) -> Value {
        let client = |text: &&str| {
            let mut words = text.split(' ');
            let kind = words.next();
            let statements = words.map(|it| it.split_once(':').expect("op:key"));
            let statements: Value =
                statements.map(|(op, key)| json!({"op": op, "key": key})).collect();
            json!({"kind": kind, "options": [self.option], "statements": statements})
        };
        let step = |text: &str| {
            let parts: Vec<_> = text.split(':').chain(["delivered"]).collect();
            let client: u8 = parts[0].parse().expect("a client");
            json!({"step": "send", "client": client, "request": parts[1], "key": parts[2], "fate": parts[3]})
        };
        let clients: Value = self.clients.iter().map(client).collect();
        let steps: Value = self.steps.split_whitespace().map(step).collect();
        json!({"regions": [0, 1], "clients": clients, "steps": steps})
    }
}

#[test]
#[ignore = "needs real binaries in TIKV_SERVER and PD_SERVER: see docs/real-tikv.md"]
fn each_takes_effect_and_is_valid() {
    kept_on_failure(|place| {
        let episodes: Vec<_> = ROWS.iter().map(Row::episode).collect();
        let (code, said) = replay_episodes(place, &programs(), "", &episodes);
        println!("{said}");
        assert_eq!(code, Some(0));
        for Row { option, effect, .. } in ROWS {
            let is_shown = said.lines().any(|line| effect.iter().all(|it| line.contains(it)));
            assert!(is_shown, "{option:?}: no line has {effect:?}");
        }
    });
}

#[test]
fn each_has_an_episode() {
    let mut options = TransactionOption::ALL.to_vec();
    // The effects of `client-go` are its bugs, which `plans` expects. It also has range deletes, and the
    // probes have short waits.
    options.retain(|it| !it.is_embedded() && !it.is_load() && *it != TransactionOption::ClientGo);
    super::assert_covered(&options, ROWS.iter().map(|it| it.option));
}
