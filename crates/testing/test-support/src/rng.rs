//! A seeded xorshift generator, and helpers that run a test over a range of seeds.

use std::ops::Range;

use crate::effort::scale;

/// A deterministic pseudo-random generator.
#[derive(Clone, Debug)]
pub struct Rng(u64);

impl Rng {
    pub fn new(seed: u64) -> Rng {
        Rng(seed.wrapping_mul(0x9E37_79B9_7F4A_7C15) ^ 0x1234_5678_9ABC_DEF1)
    }

    /// A number in `0..bound`.
    pub fn below(&mut self, bound: usize) -> usize {
        self.0 ^= self.0 << 13;
        self.0 ^= self.0 >> 7;
        self.0 ^= self.0 << 17;
        usize::try_from((self.0 >> 11) % bound as u64).expect("it is below a usize")
    }

    /// True with probability `1 / times`.
    pub fn once_in(&mut self, times: usize) -> bool {
        self.below(times) == 0
    }

    /// A uniformly chosen item.
    pub fn one<T: Clone>(&mut self, of: &[T]) -> T {
        of[self.below(of.len())].clone()
    }
}

/// The seeds of a test in the quick or exhaustive run. The environment variable `FENCEPOST_RANDOM` overrides them
/// with a count (`10000`), a range (`5000..6000`), or a first seed (`5000..`), which keeps their number.
pub fn seeds(quick: u64, exhaustive: u64) -> Range<u64> {
    let Ok(asked) = std::env::var("FENCEPOST_RANDOM") else {
        return 0..scale(quick, exhaustive);
    };
    let number = |text: &str| {
        let number = text.trim().parse();
        number
            .unwrap_or_else(|_| panic!("FENCEPOST_RANDOM={asked} is neither a number nor a range"))
    };
    match asked.split_once("..") {
        Some((first, "")) => number(first)..number(first) + scale(quick, exhaustive),
        Some((first, end)) => number(first)..number(end),
        None => 0..number(&asked),
    }
}

/// The results of a check on each seed. If some fail, panics with one line for each and the first failure in full.
pub fn each_seed<T>(seeds: Range<u64>, check: impl Fn(u64) -> Result<T, String>) -> Vec<T> {
    let mut results = Vec::new();
    let mut first = None;
    let mut failures = String::new();
    for seed in seeds {
        match check(seed) {
            Ok(it) => results.push(it),
            Err(why) => {
                failures += &format!("\n{seed}: {}", why.lines().next().unwrap_or_default());
                first.get_or_insert(why);
            }
        }
    }
    if let Some(first) = first {
        panic!("{failures}\n\n{first}");
    }
    results
}
