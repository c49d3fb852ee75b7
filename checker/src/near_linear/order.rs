//! Step 8, on demand: an order of the operations that explains their answers.
//!
//! Each block goes to a moment at which it can stand: a forward zone to its beginning, a backward
//! one to a moment of its own that lies strictly inside no forward zone. Where absence matters, the
//! sweep that places deletes places the blocks, too. Inside a block a writer comes before its
//! readers, and these in the order of invocation: a call invoked later can wait longer.

use super::{
    Block, Blocks, KeyEffect, NEVER, OperationSource, ValueId, absence, block, written,
    zones::{self, Zone},
};
use hashbrown::HashMap;
use rustc_hash::FxBuildHasher;

/// The readers of each value, and of absence, in the order of invocation.
type ReadersOf = HashMap<Option<ValueId>, Vec<usize>, FxBuildHasher>;

/// Returns the operations in an order that explains their answers, by index; `None` if there is
/// none, or if a value was written twice. Operations of unknown outcome that nobody observed are
/// left out.
pub fn order(ops: &(impl OperationSource + ?Sized)) -> Option<Vec<usize>> {
    let blocks = Blocks::of(ops).ok()?;
    block::check(ops, &blocks).ok()?;
    let zones = zones::of(ops, &blocks);
    zones::check(&zones).ok()?;
    let readers = readers(ops);
    let has_operations = |block: &&Block| {
        let mut parts = blocks.parts(ops, block);
        parts.any(|part| part.writer.is_some() || part.readers.ends().is_some())
    };
    // Only a block without operations has no zone.
    let placed = blocks.list.iter().filter(has_operations).zip(&zones);
    let mut order = Vec::new();
    if blocks.absence_matters {
        let by_witness: HashMap<usize, &Block, FxBuildHasher> =
            placed.map(|(block, zone)| (zone.witnesses()[0], block)).collect();
        for step in absence::check::<Vec<usize>>(ops, &blocks, &zones).ok()? {
            match by_witness.get(&step) {
                Some(block) => put(ops, &blocks, **block, &readers, &mut order),
                None => order.push(step),
            }
        }
    } else {
        let mut forward: Vec<&Zone> = zones.iter().filter(|zone| zone.is_forward()).collect();
        forward.sort_unstable_by_key(|zone| (!zone.initial, zone.smallest_return));
        let mut placed: Vec<((u64, bool), &Block)> =
            placed.map(|(block, zone)| (moment(zone, &forward), block)).collect();
        placed.sort_by_key(|(moment, _)| *moment);
        for (_, block) in placed {
            put(ops, &blocks, *block, &readers, &mut order);
        }
    }
    Some(order)
}

fn readers(ops: &(impl OperationSource + ?Sized)) -> ReadersOf {
    let mut readers = ReadersOf::default();
    for (index, op) in (0..ops.count()).map(|index| (index, ops.at(index))) {
        if let KeyEffect::Read(value) = op.call
            && op.returned != NEVER
        {
            readers.entry(value).or_default().push(index);
        }
    }
    for readers in readers.values_mut() {
        readers.sort_by_key(|index| ops.at(*index).invoked);
    }
    readers
}

/// Appends a block's operations.
fn put(
    ops: &(impl OperationSource + ?Sized),
    blocks: &Blocks,
    block: Block,
    readers: &ReadersOf,
    order: &mut Vec<usize>,
) {
    for part in blocks.parts(ops, &block) {
        let value = match part.writer {
            // The initial absence.
            None => None,
            Some(writer) => {
                order.push(writer);
                // A delete that is a block has no readers.
                let Some(value) = written(ops.at(writer).call) else { continue };
                Some(value)
            }
        };
        order.extend(readers.get(&value).into_iter().flatten());
    }
}

/// The moment to which a block goes; at the same one backward zones come first. The forward zones
/// are in order.
fn moment(zone: &Zone, forward: &[&Zone]) -> (u64, bool) {
    if zone.is_forward() {
        return (zone.smallest_return, !zone.initial);
    }
    let at = zone.largest_invocation;
    let begun = forward.partition_point(|other| other.initial || other.smallest_return < at);
    let last = begun.checked_sub(1).map(|last| forward[last]);
    // If a forward zone holds its beginning, that one ends no later than it does: otherwise both
    // would clash.
    (last.map_or(at, |last| last.largest_invocation.max(at)), false)
}
