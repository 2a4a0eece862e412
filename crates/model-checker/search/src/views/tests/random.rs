//! On random programs, the views cover every state of three and of four clients.

use fencepost_test_support::rng::{each_seed, seeds};
use fencepost_test_support::{random_clients, random_model};

use super::{Comparison, EXHAUSTIVE, Subject};

/// The percentages of programs that are in scope, and that were checked exhaustively.
fn compare(
    seeds: std::ops::Range<u64>,
    text: fn(u64) -> String,
    views: usize,
    states: usize,
) -> (usize, usize) {
    let comparisons = each_seed(seeds, |seed| {
        let text = text(seed);
        let comparison =
            Subject::new(&text).and_then(|it| it.compare(it.properties(), views, states));
        comparison.map_err(|why| format!("{why}\n{text}"))
    });
    let count = |kind| comparisons.iter().filter(|it| **it == kind).count();
    let (all, exhaustive) = (comparisons.len(), count(EXHAUSTIVE));
    let (in_scope, large) = (
        all - count(Comparison::OutOfScope),
        count(Comparison::TooManyViews),
    );
    println!(
        "{all} programs, {in_scope} in scope, {large} with too many views, {exhaustive} checked exhaustively"
    );
    (100 * in_scope / all, 100 * exhaustive / all)
}

#[test]
#[ignore = "slow"]
fn views_cover_clients_that_exchange_names_ids_and_counters() {
    let (in_scope, exhaustive) = compare(seeds(11, 66), random_clients::text, 3000, 30_000);
    assert!(
        in_scope >= 90 && exhaustive >= 70,
        "{in_scope}%, {exhaustive}%"
    );
}

#[test]
#[ignore = "slow"]
fn views_cover_programs_with_every_construct() {
    let (in_scope, exhaustive) = compare(seeds(20, 60), random_model::text, 2000, 3000);
    assert!(
        in_scope >= 20 && exhaustive > 0,
        "{in_scope}%, {exhaustive}%"
    );
}
