//! Finds blocks of steps that repeat immediately, such as retries. A timeline *folds* the repetitions, which means that it shows
//! the block once, with a count.

/// Folding fewer steps than this would save nothing.
const FEWEST_FOLDED: usize = 4;

/// A block of `length` steps that begins at the index `start`, and is directly followed by copies of itself.
pub(super) struct Repeat {
    pub(super) start: usize,
    pub(super) length: usize,
    /// How often the block follows its first occurrence.
    pub(super) times: usize,
}

/// Returns the repeats in order and without overlap. At each position, it chooses the block that folds the most steps.
pub(super) fn find(steps: &[impl PartialEq]) -> Vec<Repeat> {
    let (mut found, mut start) = (Vec::new(), 0);
    while start < steps.len() {
        let rest = &steps[start..];
        // The lengths descend because `max_by_key` returns the last maximum, so that the shortest block wins a tie.
        let candidates = (1..=rest.len() / 2).rev().map(|length| {
            let copies = rest
                .chunks(length)
                .skip(1)
                .take_while(|block| **block == rest[..length]);
            Repeat {
                start,
                length,
                times: copies.count(),
            }
        });
        let folded = |repeat: &Repeat| repeat.length * repeat.times;
        let best = candidates
            .max_by_key(folded)
            .filter(|best| folded(best) >= FEWEST_FOLDED);
        start += best.as_ref().map_or(1, |best| best.length + folded(best));
        found.extend(best);
    }
    found
}
