//! Decides from one thread's cache misses whether a bundle is split, and whether it bypasses the cache.
//!
//! Both affect only speed. A cache that fails early in a search may pay later, so it is tried again at growing intervals.

/// A miss takes about as long as this many evaluations without the cache.
const EVALUATIONS_PER_MISS: u64 = 5;

/// Splitting is worth trying if one in this many lookups misses.
const LOOKUPS_PER_MISS: u64 = 32;

/// The cache is tried again when the number of states has grown by this factor.
const BACKOFF: u64 = 4;

#[derive(Clone, Copy, Debug, Default)]
pub(super) struct Usage {
    /// The states in which the bundle was fired.
    states: u64,
    /// The number of states from which the cache is used.
    cached_from: u64,
    /// The misses since then.
    misses: u64,
}

impl Usage {
    pub(super) fn add(&mut self, states: usize, misses: u64) {
        self.states += states as u64;
        self.misses += misses;
    }

    pub(super) fn is_cached(self) -> bool {
        self.states >= self.cached_from
    }

    /// The first `warm_up` misses do not count.
    pub(super) fn misses_often(self, warm_up: u64) -> bool {
        self.misses > warm_up + self.states / LOOKUPS_PER_MISS
    }

    /// Whether the cache is faster than evaluating each state, or may still become so.
    pub(super) fn pays(self, warm_up: u64) -> bool {
        let lookups = self.states.saturating_sub(self.cached_from);
        !self.misses_often(2 * warm_up + lookups / EVALUATIONS_PER_MISS)
    }

    pub(super) fn suspend(&mut self) {
        (self.cached_from, self.misses) = (BACKOFF * self.states, 0);
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// How many of 10,000 batches use the cache, given the misses among the 100 states of each.
    fn cached_batches(misses: impl Fn(u64) -> u64) -> usize {
        let mut usage = Usage::default();
        let is_cached = |batch: &u64| {
            let is_cached = usage.is_cached();
            usage.add(100, if is_cached { misses(*batch) } else { 0 });
            if !usage.pays(1000) {
                usage.suspend();
            }
            is_cached
        };
        (0..10_000).filter(is_cached).count()
    }

    #[test]
    fn the_cache_is_used_while_it_hits() {
        assert_eq!(cached_batches(|_| 10), 10_000);
        assert!(cached_batches(|_| 100) < 1_000);
        let after_a_bad_start = cached_batches(|batch| if batch < 100 { 100 } else { 1 });
        assert!((9_000..10_000).contains(&after_a_bad_start));
    }
}
