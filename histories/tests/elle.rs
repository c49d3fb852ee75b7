//! Transactions in Elle's form: what is taken, what is refused, and that an export comes back.

use histories::export::elle;
use histories::import::read_edn;
use histories::{Event, Operation, What, jsonl};

fn read(text: &str) -> Result<Vec<Event>, histories::ReadError> {
    read_edn(text, None).events.into_iter().collect()
}

fn exported(events: &[Event]) -> Option<String> {
    let mut text = elle::ElleText::default();
    for event in events {
        text.observe(event.borrowed());
    }
    text.finish()
}

#[test]
fn an_export_is_imported_as_it_was() {
    let text = "[{:process 0, :type :invoke, :f :txn, :value [[:append 1 -2] [:r \"1 a\" nil]], :time 1, :index 0}
 {:process 1, :type :invoke, :f :txn, :value [[:append 1 \"05\"]], :time 2, :index 1}
 {:process 0, :type :ok, :f :txn, :value [[:append 1 -2] [:r \"1 a\" [3 \"x\"]]], :time 3, :index 2}
 {:process 1, :type :fail, :f :txn, :value [[:append 1 \"05\"]], :time 4, :index 3}]\n";
    // Keys and values of two kinds are told apart by how they are spelled.
    assert_eq!(exported(&read(text).expect("well-formed")).as_deref(), Some(text));
}

#[test]
fn events_are_exported_in_the_order_of_their_times() {
    let event = |process, kind, value, time, index| {
        format!(
            r#"{{"index":{index},"time":{time},"process":{process},"type":"{kind}","f":"txn","value":{{"steps":[["w","x","{value}"]]}}}}"#
        )
    };
    // The recorder took client 1's invocation in after the end of client 0's call.
    let recorded = [
        r#"{"format":"jepsen-tikv history","version":2}"#.to_owned(),
        event(0, "invoke", 1, 1, 0),
        event(0, "ok", 1, 9, 1),
        event(1, "invoke", 2, 5, 2),
        event(0, "invoke", 3, 9, 3),
        event(1, "ok", 2, 9, 4),
    ];
    let recorded = recorded.join("\n");
    let reader = jsonl::Reader::new(recorded.as_bytes()).expect("a header");
    let events: Vec<Event> = reader.collect::<Result<_, _>>().expect("well-formed");
    let text = exported(&events).expect("transactions");
    let clients: Vec<&str> = text.lines().map(|line| &line[11..24]).collect();
    // The last call never ended, which Elle does not take.
    let expected = [
        "0, :type :inv",
        "1, :type :inv",
        "0, :type :ok,",
        "1, :type :ok,",
        "0, :type :inv",
        "0, :type :inf",
    ];
    assert_eq!(clients, expected, "{text}");
}

#[test]
fn registers_and_operations_without_a_name_are_taken() {
    let text = "{:process 0, :type :invoke, :value [[:w :x 1] [:w :y nil] [:r :x nil]]}\n\
        {:process 0, :type :ok, :value [[:w :x 1] [:w :y nil] [:r :x 1]]}";
    let events = read(text).expect("well-formed");
    let What::Invoke(Operation::Transaction(request)) = &events[0].what else {
        panic!("{events:?}")
    };
    assert_eq!(
        request.steps.iter().map(histories::Step::name).collect::<Vec<_>>(),
        ["w", "delete", "r"]
    );
}

#[test]
fn what_has_two_meanings_is_refused() {
    let invoked = |process: u32, f: &str, value: &str| {
        format!("{{:process {process}, :type :invoke, :f :{f}, :value {value}}}\n")
    };
    let txn = |process, value| invoked(process, "txn", value);
    for (text, named) in [
        (txn(0, "[[:append 1 1] [:w 2 1]]"), "both lists (append) and single values (w)"),
        (txn(0, "[[:r 1 [1]] [:w 2 1]]"), "both lists (append) and single values (w)"),
        (
            txn(0, "[[:w 1 1]]") + &invoked(1, "read", "nil"),
            "a read in a file with a transaction on line 1",
        ),
        (txn(0, "[[:swap 1 1]]"), "is none of them"),
        (txn(0, "7"), "is none of them"),
        (
            txn(0, "[[:w 1 1]]") + "{:process 0, :type :ok, :f :txn, :value [[:w 1 2]]}",
            "different steps",
        ),
    ] {
        let refusal = read(&text).expect_err("refused").to_string();
        assert!(refusal.contains(named), "{text} {refusal}");
    }
}

#[test]
fn a_history_without_transactions_has_nothing_for_elle() {
    let reader = jsonl::Reader::new(include_str!("golden.jsonl").as_bytes()).expect("a header");
    let events: Vec<Event> = reader.collect::<Result<_, _>>().expect("well-formed");
    assert_eq!(exported(&events), None);
    let reader = jsonl::Reader::new(include_str!("golden-2.jsonl").as_bytes()).expect("a header");
    let events: Vec<Event> = reader.collect::<Result<_, _>>().expect("well-formed");
    let text = exported(&events).expect("transactions");
    assert!(text.contains("[:r \"l\" [1 :hex-ff]] [:append \"l\" 2]"), "{text}");
}

#[test]
fn scans_and_inserts_are_exported_as_reads_and_writes() {
    let steps = r#"[["scan","1",{"end":"9","pairs":[["2","3"]]}],["insert","4","5"],["lock","6",null],["assert-absent","7",null]]"#;
    let recorded = format!(
        r#"{{"format":"jepsen-tikv history","version":2}}
{{"index":0,"time":1,"process":0,"type":"invoke","f":"txn","value":{{"steps":{steps}}}}}
{{"index":1,"time":2,"process":0,"type":"ok","f":"txn","value":{{"steps":{steps}}}}}
{{"index":2,"time":3,"process":0,"type":"invoke","f":"txn","value":{{"mode":"latest","steps":[["r","2",null]]}}}}"#
    );
    let reader = jsonl::Reader::new(recorded.as_bytes()).expect("a header");
    let events: Vec<Event> = reader.collect::<Result<_, _>>().expect("well-formed");
    let expected = "[{:process 0, :type :invoke, :f :txn, :value [[:r 7 nil] [:r 4 nil] [:w 4 5]], :time 1, :index 0}
 {:process 0, :type :ok, :f :txn, :value [[:r 7 nil] [:r 2 3] [:r 4 nil] [:w 4 5]], :time 2, :index 1}]\n";
    assert_eq!(exported(&events).as_deref(), Some(expected));
}
