//! Finds the intervals that overlap a window, in logarithmic time for each.

/// Intervals `[begin, end)` in the order of their beginnings.
#[derive(Debug, Clone, Default)]
pub(crate) struct Intervals {
    begins: Vec<u64>,
    /// A complete binary tree of the highest end below each node. Node `n` has the children `2n`
    /// and `2n + 1`, and the second half holds the leaves.
    ends: Vec<u64>,
}

impl Intervals {
    pub(crate) fn new(sorted: impl Iterator<Item = (u64, u64)>) -> Self {
        let (begins, leaves): (Vec<u64>, Vec<u64>) = sorted.unzip();
        let width = leaves.len().next_power_of_two();
        let mut ends = vec![0; 2 * width];
        ends[width..][..leaves.len()].copy_from_slice(&leaves);
        for node in (1..width).rev() {
            ends[node] = ends[2 * node].max(ends[2 * node + 1]);
        }
        Self { begins, ends }
    }

    /// The positions of the intervals that overlap `[from, to]`, in order.
    pub(crate) fn overlapping(&self, (from, to): (u64, u64)) -> impl Iterator<Item = usize> {
        let (begun, width) = (self.begins.partition_point(|it| *it <= to), self.ends.len() / 2);
        // Each node comes with the positions of its leaves.
        let mut nodes = vec![(1, 0..width)];
        std::iter::from_fn(move || {
            loop {
                let (node, leaves) = nodes.pop()?;
                if leaves.start >= begun || self.ends[node] <= from {
                    continue;
                }
                if node >= width {
                    return Some(leaves.start);
                }
                let middle = leaves.start.midpoint(leaves.end);
                nodes
                    .extend([(2 * node + 1, middle..leaves.end), (2 * node, leaves.start..middle)]);
            }
        })
    }
}
