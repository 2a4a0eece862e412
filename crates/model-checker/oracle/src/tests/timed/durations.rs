//! Drift, backoff, gaps between pauses and full links, against the grid and the oracle.

use fencepost_test_support::effort::scale;
use fencepost_test_support::random_durations;
use fencepost_test_support::rng::{each_seed, seeds};

use super::{Effort, agrees_on_safety, agrees_with_grid, compare, effort, is_exact, model};

#[test]
#[ignore = "slow"]
fn written_durations_agree_with_a_grid_and_with_the_oracle() {
    let compared = each_seed(seeds(6, 60), |seed| {
        let text = random_durations::timed(seed);
        let agrees = || {
            let program = model(&text)?.program;
            let effort = Effort {
                states: scale(1_000, 3_000),
                executions: 10,
                walks: scale(1, 3),
                ..effort()
            };
            let Some(zones) = compare(&program, effort)?.filter(is_exact) else {
                return Ok(false);
            };
            agrees_on_safety(&program, &zones)?;
            // The grid has the smallest links, which a burst of pings exceeds.
            if text.contains("ping") && !program.network.is_instant() {
                Ok(false)
            } else {
                agrees_with_grid(&program, &zones, scale(1_000, 6_000))
            }
        };
        agrees().map_err(|why: String| format!("{why}\n{text}"))
    });
    let count = compared.iter().filter(|it| **it).count();
    println!("{count} of {} programs compared", compared.len());
    assert!(3 * count >= compared.len());
}
