//! The compiler against the interpreter, on random programs.

use fencepost_test_support::rng::seeds;

use super::{each_random_program, load};
use crate::lockstep::{all, lockstep, whole};

#[test]
#[ignore = "slow"]
fn compiled_random_programs_match_the_interpreter() {
    let seeds = seeds(20, 300);
    let count = seeds.clone().count();
    let compared = each_random_program(seeds, |program| lockstep(program, all(), whole(), 500));
    let states: usize = compared.iter().sum();
    assert!(states > 10 * count, "{states}");
}

#[test]
fn failed_calls_first_members_and_first_waits_match_the_interpreter() {
    for text in [
        include_str!("../../../../../tests/soundness/refusal-or-timeout.toml"),
        include_str!("../../../../../tests/soundness/refusal-or-silence.toml"),
        include_str!("../../../../../tests/soundness/field-of-first.toml"),
        include_str!("../../../../../tests/soundness/first-wait-range.toml"),
        include_str!("../../../../../tests/soundness/yes-no-among-values.toml"),
    ] {
        let states = lockstep(&load(text).unwrap(), all(), whole(), 1_000);
        assert!(states.unwrap_or_else(|it| panic!("{it}")) > 10, "{text}");
    }
}

#[test]
#[ignore = "slow"]
fn pauses_after_a_test_and_on_a_shared_node_match_the_interpreter() {
    for text in [
        include_str!("../../../../../tests/soundness/check-then-write.toml"),
        include_str!("../../../../../tests/soundness/wait-until-then-write.toml"),
        include_str!("../../../../../tests/soundness/pause-of-a-client-with-a-handler.toml"),
    ] {
        let states = lockstep(&load(text).unwrap(), all(), whole(), 1_000);
        assert!(states.unwrap_or_else(|it| panic!("{it}")) > 20, "{text}");
    }
}

#[test]
fn actions_and_quantifiers_match_the_interpreter() {
    for seed in seeds(5, 60) {
        let text = fencepost_test_support::random_actions::text(seed);
        let states = lockstep(&load(&text).expect(&text), all(), whole(), 100);
        assert!(
            states.unwrap_or_else(|it| panic!("{it}\n{text}")) > 3,
            "{text}"
        );
    }
}
