//! Test sizes for the quick and the exhaustive run; see `docs/internals/testing.md`.

use proptest::test_runner::{Config, FileFailurePersistence, RngSeed};

/// Returns `exhaustive` with `FENCEPOST_EXHAUSTIVE=1`, and `quick` otherwise.
pub fn scale<T>(quick: T, exhaustive: T) -> T {
    let is_exhaustive = std::env::var_os("FENCEPOST_EXHAUSTIVE").is_some_and(|value| value != "0");
    if is_exhaustive { exhaustive } else { quick }
}

/// A proptest configuration with a fixed seed. `PROPTEST_CASES` and `PROPTEST_RNG_SEED` override it.
///
/// Failing cases of `NAME.rs` are saved in `NAME.regressions`, and run first from then on.
pub fn cases(quick: u32, exhaustive: u32) -> Config {
    Config {
        rng_seed: RngSeed::Fixed(1),
        failure_persistence: Some(Box::new(FileFailurePersistence::WithSource("regressions"))),
        ..Config::with_cases(scale(quick, exhaustive))
    }
}

/// Every eighth item in the quick run, and all items in the exhaustive run.
pub fn sample<T>(items: impl IntoIterator<Item = T>) -> impl Iterator<Item = T> {
    items.into_iter().step_by(scale(8, 1))
}
