//! A proof that is extended to longer pauses agrees with a search that has them from the start.

use fencepost_loader::{ModelFile, Override};
use fencepost_search::driver::{Steps, check_with};
use fencepost_search::{Hints, Limits, PauseRange, Plain, Task};
use fencepost_semantics::property::Property;

use fencepost_test_support::rng::{Rng, each_seed, seeds};

use super::thresholds::{ELECTION, SESSION, SINGLE};

const RANGE: PauseRange = PauseRange {
    longest: 40_000_000_000,
    resolution: 1_000_000,
};

/// The longest pause that the proof with 1 ms extends to, after checking it.
fn longest(text: &str, count: u32, settings: &[&str]) -> Option<i64> {
    let property = Property::BeliefOverlap;
    let search = |length: i64, pauses| {
        let rule = format!("adversary.pauses={{ count = {count}, length = '{length}ns' }}");
        let all = settings.iter().copied().chain([&*rule]);
        let overrides = Vec::from_iter(all.map(|it| Override::parse(it).unwrap()));
        let file = ModelFile::parse("test.toml", text).unwrap();
        let task = Task {
            program: file.program(None, &overrides).unwrap(),
            asked: [property].into_iter().collect(),
        };
        let limits = Limits {
            states: Some(20_000),
            ..Limits::default()
        };
        let hints = Hints {
            sketch: None,
            pauses,
            ..Hints::default()
        };
        check_with(
            &Plain,
            &task,
            Steps::AsGiven,
            fencepost_search::Until::AnyViolated,
            &hints,
            &limits,
        )
        .unwrap()
        .findings
    };
    let longest = search(RANGE.resolution, Some(RANGE)).longest_pause;
    let length = longest.filter(|it| it.proved.contains(property))?.length;
    let verdict = search(length, None).verdict(property, &[]);
    assert!(
        verdict.is_proof(),
        "{count} of {length} ns, {settings:?}\n{text}"
    );
    Some(length)
}

/// The work of 5 s leaves 24.931 s, and the thread has another step's time after each pause.
#[test]
#[ignore = "slow"]
fn the_proof_ends_at_the_threshold() {
    let lengths = [1, 2].map(|count| longest(SINGLE, count, &[]));
    assert_eq!(lengths, [Some(24_920_000_000), Some(12_455_000_000)]);
}

#[test]
#[ignore = "slow"]
fn random_configurations_are_safe_with_the_longest_pause() {
    let lengths = each_seed(seeds(24, 24), |seed| {
        let mut rng = Rng::new(seed);
        let (text, parameter, low, high) = rng.one(&[
            (SINGLE, "work", 0, 29_000),
            (SESSION, "margin", 1_000, 5_000),
            (ELECTION, "latency", 1, 2_500),
        ]);
        let value = format!("{parameter}={}ms", low + rng.below(high - low));
        let fault = rng.one(&["clock.drift=0", "clock.drift=1%", "network.loss=any"]);
        let count = rng.one(&[1, 1, 2]);
        Ok(longest(text, count, &[&value, fault]))
    });
    let is_edge = |it: &&i64| (RANGE.resolution + 1..RANGE.longest).contains(*it);
    let edges = lengths.iter().flatten().filter(is_edge).count();
    assert!(3 * edges >= lengths.len(), "{lengths:?}");
}
