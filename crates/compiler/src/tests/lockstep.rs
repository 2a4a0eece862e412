//! The compiler against the interpreter, on random programs.

use fencepost_test_support::rng::seeds;

use super::each_random_program;
use crate::lockstep::{all, lockstep, whole};

#[test]
fn compiled_random_programs_match_the_interpreter() {
    let seeds = seeds(20, 300);
    let count = seeds.clone().count();
    let compared = each_random_program(seeds, |program| lockstep(program, all(), whole(), 500));
    let states: usize = compared.iter().sum();
    assert!(states > 10 * count, "{states}");
}
