//! A value that changes over time.

/// The changes of a value, in order of time.
#[derive(Debug, Clone, PartialEq)]
pub(crate) struct Series<T>(Vec<(u64, T)>);

impl<T> Default for Series<T> {
    fn default() -> Self {
        Self(Vec::new())
    }
}

impl<T: PartialEq> Series<T> {
    /// Sets the value from this time on, or from the last change if that is later.
    pub fn set(&mut self, at_ns: u64, value: T) {
        match self.0.last() {
            Some((_, last)) if *last == value => {}
            last => self.0.push((last.map_or(at_ns, |it| it.0.max(at_ns)), value)),
        }
    }

    pub fn last(&self) -> Option<&T> {
        self.0.last().map(|it| &it.1)
    }

    pub fn at(&self, at_ns: u64) -> Option<&T> {
        self.until(at_ns).last().map(|it| &it.1)
    }

    /// Like [`Self::at`], assuming that the first value held from the start.
    pub fn at_or_first(&self, at_ns: u64) -> Option<&T> {
        self.at(at_ns).or_else(|| self.0.first().map(|it| &it.1))
    }

    /// The changes up to and including this time.
    pub fn until(&self, at_ns: u64) -> &[(u64, T)] {
        &self.0[..self.0.partition_point(|it| it.0 <= at_ns)]
    }

    /// The changes after this time.
    pub fn after(&self, at_ns: u64) -> &[(u64, T)] {
        &self.0[self.until(at_ns).len()..]
    }
}
