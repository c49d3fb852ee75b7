//! Finds the record of a crash in a server's log or output.
//!
//! In: text. Out: message, source location and timestamp of the first FATAL record (text or JSON
//! format), Rust or Go panic, or abort message of the C and C++ runtimes. Later records are usually
//! consequences of the first.

use histories::{
    fault::ExitDiagnosis,
    log_fields::{group, unquoted},
};
use std::collections::BTreeMap;

/// The number of characters kept of a message.
const MESSAGE_MAX: usize = 600;
/// Messages that runtimes print before they abort a process.
const ABORTS: [&str; 9] = [
    "pthread_create failed",
    ": Assertion `",
    "terminate called ",
    "pure virtual method called",
    "double free or corruption",
    "free(): invalid",
    "stack smashing detected",
    "has overflowed its stack",
    "memory allocation of ",
];

/// The FATAL record after which TiKV keeps running: it could not write one of its log files.
const LOGGER_ERROR: &str = "logger encountered error";

/// Precedes the name of the gRPC method in which a Go server panicked. The message and the file of
/// a nil dereference say too little to tell one such bug from another.
pub(crate) const IN_METHOD: &str = " in the gRPC method ";

/// The fields of a log line, under the names that the JSON format gives them.
type Fields = BTreeMap<String, String>;

/// Returns the first record of a text, not yet classified.
pub(super) fn first(text: &str) -> Option<ExitDiagnosis> {
    let lines: Vec<&str> = text.lines().collect();
    lines.iter().enumerate().find_map(|(at, line)| match line.chars().next()? {
        '[' => logged(&text_fields(line)?),
        '{' => logged(&json_fields(line)?),
        _ => printed(line, &lines[at + 1..]),
    })
}

fn is_fatal(level: &str) -> bool {
    matches!(level, "FATAL" | "PANIC")
}

fn text_fields(mut line: &str) -> Option<Fields> {
    let time = group(&mut line)?;
    group(&mut line).filter(|level| is_fatal(level))?;
    let head = [("time", time), ("caller", group(&mut line)?), ("message", group(&mut line)?)];
    let named = std::iter::from_fn(|| group(&mut line)).filter_map(|it| it.split_once('='));
    Some(named.chain(head).map(|(name, value)| (name.to_owned(), unquoted(value))).collect())
}

fn json_fields(line: &str) -> Option<Fields> {
    let record: serde_json::Value = serde_json::from_str(line).ok()?;
    record["level"].as_str().filter(|level| is_fatal(level))?;
    let fields = record.as_object()?.iter();
    Some(fields.filter_map(|(name, it)| Some((name.clone(), it.as_str()?.to_owned()))).collect())
}

fn logged(fields: &Fields) -> Option<ExitDiagnosis> {
    let field = |name: &str| fields.get(name).map(String::as_str);
    let head = field("message").filter(|it| *it != LOGGER_ERROR)?;
    let causes = ["error", "err", "recover"].into_iter().filter_map(field).map(without_repetition);
    let message: Vec<&str> = std::iter::once(head).chain(causes).collect();
    // The caller of a panic record is the panic handler, which is the same for all panics.
    let panicked =
        || go_frame(field("stack")?.lines().skip_while(|line| !line.contains("runtime/panic.go")));
    let location = field("location").or_else(panicked).or_else(|| field("caller"));
    let logged_at = fields.get("time").cloned();
    Some(ExitDiagnosis { logged_at, ..record(&message.join(": "), location) })
}

/// Drops the second copy of a cause, which PD's wrapped errors end with.
fn without_repetition(error: &str) -> &str {
    let mut splits = error.match_indices(": ").map(|(at, _)| (&error[..at], &error[at + 2..]));
    splits.find(|(head, rest)| head.ends_with(rest)).map_or(error, |(head, _)| head)
}

fn printed(line: &str, following: &[&str]) -> Option<ExitDiagnosis> {
    if line.starts_with("panic: ") || line.starts_with("fatal error: ") {
        let method = grpc_method(following).map_or_default(|name| format!("{IN_METHOD}{name}"));
        return Some(record(&format!("{line}{method}"), go_frame(following.iter().copied())));
    }
    if line.starts_with("thread '")
        && let Some((_, location)) = line.split_once(" panicked at ")
    {
        return Some(record(following.first().unwrap_or(&line), location.strip_suffix(':')));
    }
    // Only the next line tells whether the machine was at fault, as when it refuses a thread.
    if line.starts_with("terminate called ") && line.contains("std::system_error") {
        return Some(record(&format!("{line} {}", following.first().unwrap_or(&"")), None));
    }
    ABORTS.iter().any(|it| line.contains(it)).then(|| record(line, None))
}

/// Returns the first frame of a Go stack trace outside of the runtime and the logger.
fn go_frame<'a>(lines: impl Iterator<Item = &'a str>) -> Option<&'a str> {
    let mut files = lines.filter_map(|line| line.strip_prefix('\t')?.split(' ').next());
    files.find(|it| it.contains(".go:") && !it.contains("runtime/") && !it.contains("/zap@"))
}

/// Returns the method that the first goroutine of a stack trace served. Its generated handler is
/// called `PACKAGE._SERVICE_METHOD_Handler`.
fn grpc_method<'a>(lines: &[&'a str]) -> Option<&'a str> {
    let frames = lines.iter().skip_while(|line| !line.starts_with("goroutine "));
    let mut frames = frames.take_while(|line| !line.is_empty());
    frames.find_map(|line| Some(line.split_once("_Handler(")?.0.rsplit_once('_')?.1))
}

fn record(message: &str, location: Option<&str>) -> ExitDiagnosis {
    let message = message.split_whitespace().collect::<Vec<_>>().join(" ");
    ExitDiagnosis {
        message: Some(findings::signature::shortened(&message, MESSAGE_MAX)),
        location: location.filter(|it| *it != "<unknown>").map(str::to_owned),
        ..ExitDiagnosis::default()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_abort_for_lack_of_a_thread_keeps_its_reason() {
        for head in [
            "terminate called after throwing an instance of 'std::system_error'\n  what(): ",
            "runtime/cgo: pthread_create failed:",
        ] {
            let record = first(&format!("{head} Resource temporarily unavailable\n"));
            assert!(record.and_then(|it| it.message).is_some_and(|it| it.ends_with("unavailable")));
        }
    }

    #[test]
    fn message_and_location_are_found_in_every_format() {
        for (text, quote) in [
            (
                r#"[t] [FATAL] [lib.rs:5] ["[region 6] \"a\""] [backtrace="0: [x]\n"] [location=a/b.rs:7]"#,
                r#"[region 6] "a" (a/b.rs:7)"#,
            ),
            (
                r#"[t] [FATAL] [main.go:2] ["failed"] [error="[PD:x]y: z: y: z"] [stack="m\n\t/a/main.go:2"]"#,
                "failed: [PD:x]y: z (main.go:2)",
            ),
            (
                r#"[t] [FATAL] [log.go:9] [panic] [recover=nil] [stack="l\n\tlog.go:9\np\n\t/runtime/panic.go:1\nf\n\t/a.go:3"]"#,
                "panic: nil (/a.go:3)",
            ),
            (r#"[t] [FATAL] [lib.rs:5] [torn] [backtrace="0: "#, "torn (lib.rs:5)"),
            (
                r#"{"level":"FATAL","caller":"l.rs:1","message":"m","location":"b.rs:2"}"#,
                "m (b.rs:2)",
            ),
            (
                "panic: nil\n\npanic()\n\t/runtime/panic.go:1 +0x1\nf()\n\t/a.go:3 +0x2",
                "panic: nil (/a.go:3)",
            ),
            (
                "panic: nil\n\ngoroutine 7:\nf()\n\t/a.go:3\npdpb._PD_GetStore_Handler({0x1})\n\t/b.go:4",
                "panic: nil in the gRPC method GetStore (/a.go:3)",
            ),
            (
                "panic: nil\n\ngoroutine 7:\nf()\n\t/a.go:3\n\ngoroutine 8:\npdpb._PD_Tso_Handler({0x1})",
                "panic: nil (/a.go:3)",
            ),
            ("thread 'a' (7) panicked at src/a.rs:1:2:\nno leader", "no leader (src/a.rs:1:2)"),
            ("pure virtual method called", "pure virtual method called"),
        ] {
            let log = format!("[t] [INFO] [a.rs:1] [up]\n\n{text}\n[t] [FATAL] [z.rs:1] [later]\n");
            assert_eq!(first(&log).and_then(|it| it.quote()).as_deref(), Some(quote));
        }
    }

    #[test]
    fn an_error_of_the_logger_is_no_crash() {
        assert_eq!(
            first(r#"[t] [FATAL] [mod.rs:4] ["logger encountered error"] [err=full]"#),
            None
        );
    }

    #[test]
    fn a_record_quoted_in_another_line_is_none() {
        assert_eq!(first(r#"[t] [WARN] [a.rs:1] ["[FATAL] panic: terminate called "]"#), None);
    }
}
