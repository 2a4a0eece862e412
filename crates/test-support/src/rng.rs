//! A seeded xorshift generator, and helpers that run a test over a range of seeds.

use std::ops::Range;

use crate::effort::scale;

/// Numbers that look random, the same for the same seed.
#[derive(Clone, Debug)]
pub struct Rng(u64);

impl Rng {
    pub fn new(seed: u64) -> Rng {
        Rng(seed.wrapping_mul(0x9E37_79B9_7F4A_7C15) ^ 0x1234_5678_9ABC_DEF1)
    }

    /// A number below this.
    pub fn below(&mut self, most: usize) -> usize {
        self.0 ^= self.0 << 13;
        self.0 ^= self.0 >> 7;
        self.0 ^= self.0 << 17;
        usize::try_from((self.0 >> 11) % most as u64).expect("it is below a number")
    }

    /// Once in so many times.
    pub fn once_in(&mut self, times: usize) -> bool {
        self.below(times) == 0
    }

    pub fn one<T: Clone>(&mut self, of: &[T]) -> T {
        of[self.below(of.len())].clone()
    }
}

/// The seeds of a test: as many as the quick or exhaustive run uses, or those that the environment variable
/// `FENCEPOST_RANDOM` says, for a longer run: the first so many (`10000`), or a range (`5000..6000`).
pub fn seeds(quick: u64, exhaustive: u64) -> Range<u64> {
    let Ok(asked) = std::env::var("FENCEPOST_RANDOM") else {
        return 0..scale(quick, exhaustive);
    };
    let number = |text: &str| {
        let number = text.trim().parse();
        number.unwrap_or_else(|_| panic!("FENCEPOST_RANDOM={asked} is no number and no range"))
    };
    match asked.split_once("..") {
        Some((first, end)) => number(first)..number(end),
        None => 0..number(&asked),
    }
}

/// What a check finds of each seed. If something is wrong with some, the test fails: it says of each in a line
/// what it is, and shows the first in full.
pub fn each_seed<T>(seeds: Range<u64>, check: impl Fn(u64) -> Result<T, String>) -> Vec<T> {
    let mut found = Vec::new();
    let mut first = None;
    let mut wrong = String::new();
    for seed in seeds {
        match check(seed) {
            Ok(it) => found.push(it),
            Err(what) => {
                wrong += &format!("\n{seed}: {}", what.lines().next().unwrap_or_default());
                first.get_or_insert(what);
            }
        }
    }
    if let Some(first) = first {
        panic!("{wrong}\n\n{first}");
    }
    found
}
