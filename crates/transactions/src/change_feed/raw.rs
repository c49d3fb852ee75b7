//! Bounds the timestamp of a raw put that no subscription delivered.
//!
//! A client does not learn that timestamp. It lies above those of the delivered puts that ended
//! before the put began, and below those of the ones that began after it ended.

/// The delivered puts of one key.
#[derive(Debug)]
pub(crate) struct Neighbours {
    /// By the event that ended each put: the highest timestamp up to it.
    ended: Vec<(u64, u64)>,
    /// By the event that began each put: the lowest timestamp from it onward.
    began: Vec<(u64, u64)>,
}

impl Neighbours {
    /// Takes the timestamp of each put, and the numbers of the events that began and ended it.
    pub fn new(puts: impl Iterator<Item = (u64, (u64, u64))>) -> Self {
        let (mut ended, mut began): (Vec<_>, Vec<_>) =
            puts.map(|(ts, (began, ended))| ((ended, ts), (began, ts))).unzip();
        ended.sort_unstable();
        began.sort_unstable();
        for at in 1..ended.len() {
            ended[at].1 = ended[at].1.max(ended[at - 1].1);
        }
        for at in (1..began.len()).rev() {
            began[at - 1].1 = began[at - 1].1.min(began[at].1);
        }
        Self { ended, began }
    }

    /// Returns `(after, until]` for the put between these events.
    pub fn window(&self, (began, ended): (u64, u64)) -> (u64, u64) {
        let earlier = &self.ended[..self.ended.partition_point(|it| it.0 < began)];
        let later = &self.began[self.began.partition_point(|it| it.0 <= ended)..];
        (earlier.last().map_or(0, |it| it.1), later.first().map_or(u64::MAX, |it| it.1))
    }
}
