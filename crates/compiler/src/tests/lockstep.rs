//! The compiler against the interpreter, on random programs.

use fencepost_test_support::random_program::each;
use fencepost_test_support::rng::seeds;

use crate::lockstep::{all, lockstep, whole};

#[test]
fn random_programs_are_compiled_as_they_are_interpreted() {
    let seeds = seeds(20, 300);
    let count = seeds.clone().count();
    let walked = each(seeds, |program| lockstep(program, all(), whole(), 500));
    let states: usize = walked.iter().sum();
    assert!(states > 10 * count, "{states}");
}
