//! A history in segments is one history, whoever reads it, whatever became of its files.

use std::fs;
use std::path::Path;
use std::sync::mpsc;

use histories::jsonl::segments::{compressed_segment_path, segment_path};
use histories::{
    Answer, Event, Header, Operation, Outcome, Process, ReadError, RecordedEvent, Recorder,
    RecorderOptions, What, jsonl, source,
};

const OPERATIONS: u64 = 300;

/// Records so many operations to segments of a kilobyte, and says what was recorded.
fn record(path: &Path) -> Vec<Event> {
    let mut header = Header::default();
    header.fields.insert("target".into(), "a cluster".into());
    let (listener, received) = mpsc::channel();
    let options = RecorderOptions { segment_bytes_max: Some(1 << 10), listener: Some(listener) };
    let recorder = Recorder::create(path, &header, options).expect("a new file");
    let handle = recorder.handle();
    for number in 0..OPERATIONS {
        let put = Operation::Put {
            key: b"k".to_vec(),
            value: number.to_string().into_bytes(),
            ttl_s: None,
        };
        let process = Process::Client(0);
        handle.record(RecordedEvent::new(2 * number, process, What::Invoke(put.clone())));
        let done = What::Complete(put, Outcome::Ok(Answer::Done));
        handle.record(RecordedEvent::new(2 * number + 1, process, done));
    }
    assert_eq!(recorder.finish().expect("there is room"), OPERATIONS * 2);
    received.iter().collect()
}

/// The header's target, and all events, read by line and read fast, which is the same.
fn read(path: &Path) -> Result<(String, Vec<Event>), ReadError> {
    let by_line: Vec<Event> = jsonl::open(path)?.collect::<Result<_, _>>()?;
    let opened = source::open(path, histories::ReadOptions::default())?;
    let target = opened.header.fields["target"].as_str().unwrap_or_default().to_owned();
    let (length, position) = (opened.position.length(), opened.position.clone());
    let mut fast = 0;
    opened.visit(|event| {
        assert_eq!(event.index, by_line[fast].index);
        assert_eq!(event.time_ns, by_line[fast].time_ns);
        fast += 1;
        Ok::<(), ReadError>(())
    })?;
    assert_eq!(fast, by_line.len());
    assert_eq!(Some(position.read()), length, "progress ends at the end");
    Ok((target, by_line))
}

#[test]
fn segments_are_compressed_and_read_as_one() {
    let directory = tempfile::tempdir().expect("a directory");
    let path = directory.path().join("history.jsonl");
    let recorded = record(&path);
    assert_eq!(recorded.len() as u64, OPERATIONS * 2, "whoever listens hears all of it");
    assert_eq!(read(&path).expect("whole"), ("a cluster".to_owned(), recorded));
    let count = fs::read_dir(directory.path()).expect("there").count() as u64;
    assert!(count > 10, "{count}");
    for number in 1..count {
        assert!(compressed_segment_path(&path, number).is_file(), "{number} of {count}");
        assert!(!segment_path(&path, number).exists());
    }
    let first = fs::read(compressed_segment_path(&path, 1)).expect("readable");
    let last = fs::metadata(&path).expect("there").len();
    assert!(first.starts_with(&[0x28, 0xb5, 0x2f, 0xfd]) && last < 2 << 10);
}

#[test]
fn segments_one_behind_the_other_are_a_history() {
    let directory = tempfile::tempdir().expect("a directory");
    let path = directory.path().join("history.jsonl");
    let recorded = record(&path);
    let mut whole = Vec::new();
    let mut number = 1;
    while let Ok(bytes) = fs::read(compressed_segment_path(&path, number)) {
        whole.extend(zstd::decode_all(&bytes[..]).expect("compressed whole"));
        number += 1;
    }
    whole.extend(fs::read(&path).expect("readable"));
    let one = directory.path().join("one.jsonl");
    fs::write(&one, whole).expect("written");
    assert_eq!(read(&one).expect("whole").1, recorded);
}

#[test]
fn segment_that_is_not_compressed_yet_is_read_as_well() {
    let directory = tempfile::tempdir().expect("a directory");
    let path = directory.path().join("history.jsonl");
    let recorded = record(&path);
    // As after a kill between two steps of the recorder: a plain one, one of both kinds, one half
    // compressed, a next one that nobody has moved.
    let plain = |number| {
        let bytes = fs::read(compressed_segment_path(&path, number)).expect("readable");
        let text = zstd::decode_all(&bytes[..]).expect("compressed whole");
        fs::write(segment_path(&path, number), text).expect("written");
    };
    for number in [1, 2, 4] {
        plain(number);
    }
    for number in [1, 4] {
        fs::remove_file(compressed_segment_path(&path, number)).expect("removed");
    }
    fs::write(directory.path().join("history.jsonl.000004.zst.part"), "half").expect("written");
    fs::write(directory.path().join("history.jsonl.next"), "").expect("written");
    assert_eq!(read(&path).expect("whole").1, recorded);
}

#[test]
fn segment_that_is_missing_or_alone_is_refused_in_words() {
    let directory = tempfile::tempdir().expect("a directory");
    let path = directory.path().join("history.jsonl");
    record(&path);
    let third = compressed_segment_path(&path, 3);
    let alone = read(&third).expect_err("a middle one").to_string();
    assert!(alone.contains("later segment"), "{alone}");
    let torn = fs::read(&third).expect("readable");
    fs::write(&third, &torn[..torn.len() / 2]).expect("written");
    assert!(read(&path).is_err(), "what is torn in the middle is no history");
    fs::remove_file(&third).expect("removed");
    let missing = read(&path).expect_err("a hole").to_string();
    assert!(missing.contains("history.jsonl.000003.zst"), "{missing}");
}

#[test]
fn errors_name_the_segment_and_the_line_in_it() {
    let directory = tempfile::tempdir().expect("a directory");
    let path = directory.path().join("history.jsonl");
    record(&path);
    let whole = |number| {
        let bytes = fs::read(compressed_segment_path(&path, number)).expect("there");
        zstd::decode_all(bytes.as_slice()).expect("zstd")
    };
    let second = String::from_utf8(whole(2)).expect("text");
    let refused = || read(&path).expect_err("refused").in_history(&path);
    let at = |name: &str| directory.path().join(name).display().to_string();

    // The third line of the second segment, compressed or not.
    let lines: Vec<&str> = second.lines().collect();
    let broken = second.replacen(lines[2], "{\"index\":7}", 1);
    fs::remove_file(compressed_segment_path(&path, 2)).expect("removed");
    fs::write(segment_path(&path, 2), &broken).expect("written");
    let said = refused();
    let place = at("history.jsonl.000002");
    assert!(said.starts_with(&format!("{place}: line 3: missing field")), "{said}");
    let bytes = zstd::encode_all(broken.as_bytes(), 1).expect("zstd");
    fs::write(compressed_segment_path(&path, 2), &bytes).expect("written");
    let said = refused();
    assert!(said.starts_with(&format!("{place}.zst: line 3: missing field")), "{said}");

    // The end of its last line, or of the compressed file, is missing.
    let torn = zstd::encode_all(&second.as_bytes()[..second.len() - 9], 1).expect("zstd");
    fs::write(compressed_segment_path(&path, 2), torn).expect("written");
    let said = refused();
    assert!(said.starts_with(&format!("{place}.zst: line {}: ", lines.len())), "{said}");
    let whole = zstd::encode_all(second.as_bytes(), 1).expect("zstd");
    fs::write(compressed_segment_path(&path, 2), &whole[..whole.len() / 2]).expect("written");
    let said = refused();
    assert!(said.starts_with(&format!("{place}.zst: line ")), "{said}");
    assert!(said.contains("ends in the middle of a line"), "{said}");

    // Damage that has no line.
    let mut damaged = whole.clone();
    damaged[10..20].fill(0xff);
    fs::write(compressed_segment_path(&path, 2), damaged).expect("written");
    assert!(refused().contains(&format!("{place}.zst")), "{}", refused());

    // The last segment, and a history in one file.
    fs::write(compressed_segment_path(&path, 2), whole).expect("written");
    let last = fs::read_to_string(&path).expect("there");
    let lines: Vec<&str> = last.lines().collect();
    assert!(lines.len() > 2, "{last}");
    fs::write(&path, last.replacen(lines[1], "{}", 1)).expect("written");
    assert!(
        refused().starts_with(&format!("{}: line 2: missing", path.display())),
        "{}",
        refused()
    );
    let alone = directory.path().join("alone.jsonl");
    fs::write(&alone, "{\"format\":\"jepsen-tikv history\",\"version\":1}\n{}\n").expect("written");
    let said = jsonl::open(&alone).expect("opened").next().expect("one").expect_err("refused");
    assert!(said.in_history(&alone).starts_with(&format!("{}: line 2: ", alone.display())));
}
