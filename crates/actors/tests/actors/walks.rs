//! Random walks beside a large search.

use fencepost_actors::{System, Verdict};

use crate::toy::{BAD, Toy, assert_contains, counter, system};

/// Only actor 0 gets bad, after 98 steps. The breadth-first search stays far from there.
fn wide() -> System<Toy> {
    let others = (0..8).map(|_| counter(4));
    system([counter(BAD)]).actors(others).max_states(3_000)
}

#[test]
fn a_deep_violation_is_found_and_shrunk_in_the_same_way_each_time() {
    let report = wide().check().unwrap().to_string();
    assert_contains(&report, "counterexample to good (98 steps)");
    assert_eq!(wide().check().unwrap().to_string(), report);
}

#[test]
fn a_walk_stays_within_the_boundary_and_proves_nothing() {
    let system = wide().boundary("a gap", |state| state.actor(0) != Some(&50));
    let report = system.check().unwrap();
    assert_eq!(report.verdict("good"), Some(Verdict::Unknown), "{report}");
}
