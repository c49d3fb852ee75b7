//! A kind of episode that is a word. Each capital letter is a bug, and a leading `!` a further one.

use super::*;
use plan::episodes::fewer_steps;

#[derive(Debug, Clone, PartialEq)]
struct Bug(char, String);

#[derive(Default)]
struct Words {
    executed: u64,
    reported: Vec<(u32, u64, Bug)>,
}

impl Failure for Bug {
    type Episode = String;

    fn episode(&self) -> &String {
        &self.1
    }

    fn smaller(word: &String) -> Vec<String> {
        (0..word.len()).map(|at| [&word[..at], &word[at + 1..]].concat()).collect()
    }

    fn is_like(&self, other: &Self) -> bool {
        self.0 == other.0
    }

    fn can_replace(&self, _: &Self) -> bool {
        true
    }

    fn matters_beside(&self, _: &Self) -> bool {
        true
    }

    fn merge_into(&self, like: &mut [&mut Self]) -> Option<usize> {
        like.first().map(|_| 0)
    }

    fn shrink_time(&self) -> Duration {
        Duration::from_secs(1)
    }
}

impl Bench for Words {
    type Failure = Bug;
    type Trouble = ();

    fn elapsed(&self) -> Duration {
        Duration::from_millis(self.executed)
    }

    fn should_stop(&self) -> bool {
        false
    }

    fn has_example(&self, bug: &Bug) -> bool {
        bug.0 == 'S'
    }

    fn replay(&mut self, word: &String) -> Failures<Self> {
        self.attempt(word)
    }

    fn attempt(&mut self, word: &String) -> Failures<Self> {
        self.executed += 1;
        let bugs = word.char_indices().filter(|it| it.1.is_uppercase() || *it == (0, '!'));
        Ok(bugs.map(|(_, bug)| Bug(bug, word.clone())).collect())
    }

    fn confirm(&mut self, bug: &mut Bug, _: &mut Vec<Bug>) -> Result<bool, ()> {
        Ok(bug.0 != 'X')
    }

    fn found(&mut self, it: &Group<Bug>, is_new: bool) {
        self.reported.extend((!is_new).then(|| (it.number, it.episodes, it.failure.clone())));
    }
}

#[test]
fn a_search_shrinks_and_counts_confirmed_failures_and_keeps_those_that_shrinking_meets() {
    let mut findings = Findings::on(Words::default());
    let mut words = ["a!Ab", "cX", "ddA"].map(String::from).into_iter();
    let searched = findings.search(Duration::from_millis(50), |findings| {
        let failures = findings.bench.attempt(&words.next().unwrap_or_default())?;
        findings.add(failures, true)
    });
    let words = findings.finish();
    assert_eq!((searched, words.executed), (Ok(()), 50));
    assert_eq!(words.reported, [(1, 2, Bug('A', "A".into())), (2, 1, Bug('!', "!Ab".into()))]);
}

#[test]
fn a_bug_that_an_earlier_run_has_shown_is_reported_but_not_shrunk() {
    let mut findings = Findings::on(Words::default());
    findings.add(vec![Bug('S', "abS".into())], true).expect("no trouble");
    findings.shrink_all(|it| Some(it.shrink_time())).expect("no trouble");
    let words = findings.finish();
    assert_eq!((words.executed, words.reported), (0, vec![(1, 1, Bug('S', "abS".into()))]));
}

#[test]
fn a_replay_shrinks_only_for_its_time() {
    for (ms, smallest) in [(0, "abA"), (1, "bA"), (9, "A")] {
        let mut findings = Findings::on(Words::default());
        findings.replay(&["abA".into()], Duration::from_millis(ms)).expect("no trouble");
        assert_eq!(findings.finish().reported, [(1, 1, Bug('A', smallest.into()))]);
    }
}

#[test]
fn episodes_go_before_steps_and_neither_list_becomes_empty() {
    let fewer = fewer_steps(&[vec![1, 2], vec![3]]);
    assert_eq!(format!("{fewer:?}"), "[[[3]], [[1, 2]], [[2], [3]], [[1], [3]]]");
    assert!(fewer_steps::<u8>(&[]).is_empty());
}
