//! Tests of the liveness facts, marks and acceptance conditions.

use super::*;
use crate::interpreter::observation::ClearedBy;
use crate::interpreter::observation::Observation::*;
use crate::next_state::AcceptanceCondition;
use crate::property::fixtures::Small;

const EVERYBODY: &dyn Fn(ClientId) -> bool = &|_| true;
const ONLY_B: &dyn Fn(ClientId) -> bool = &|client| client == B;

/// The loops of a property that can stay in the history's last state without another `want`.
fn could_be_in(
    property: Property,
    history: &[Observation],
    is_running: &dyn Fn(ClientId) -> bool,
) -> Vec<AcceptanceCondition> {
    let mut harness = Harness::new(&Small::default().program());
    harness.watch(history);
    let facts = harness.monitors.facts(&harness.memory, is_running);
    let fits = |one: &AcceptanceCondition| {
        facts & one.with == one.with
            && facts & one.without == 0
            && one.fair.iter().all(|(_, fact)| facts & fact != 0)
    };
    let loops = harness.monitors.loops();
    loops
        .into_iter()
        .filter(|one| one.property == property && fits(one))
        .collect()
}

fn marks_of(history: &[Observation]) -> Vec<u32> {
    let output = Harness::new(&Small::default().program()).watch(history);
    let named = marks::TICK | marks::WROTE | marks::WANTED | marks::granted(0).unwrap();
    output.iter().map(|output| output.marks & named).collect()
}

#[test]
fn an_attempt_is_open_until_the_client_is_granted_the_lock_or_rests() {
    let stuck =
        |history: &[Observation]| could_be_in(Property::StuckLock, history, EVERYBODY).len();
    assert_eq!(stuck(&[]), 0);
    assert_eq!(stuck(&[Wanted(A, 0)]), 1);
    assert_eq!(stuck(&[Wanted(A, 0), Wanted(B, 0), Ticked]), 1);
    for end in [granted(A, 3), Rests(A), Dropped(A, 0), held(A, 1)] {
        assert_eq!(stuck(&[Wanted(A, 0), end.clone()]), 0, "{end:?}");
    }
    assert_eq!(
        stuck(&[Wanted(A, 0), granted(B, 3)]),
        1,
        "somebody else's grant does not close it"
    );
}

#[test]
fn a_lock_is_not_stuck_while_a_running_client_holds_it_under_a_promise() {
    let history = [granted(A, 3), held(A, 1), Wanted(B, 0)];
    let stuck = |history: &[Observation], who| could_be_in(Property::StuckLock, history, who).len();
    assert_eq!(stuck(&history, EVERYBODY), 0, "a healthy leader");
    assert_eq!(stuck(&history, ONLY_B), 1, "a dead one");
    assert_eq!(
        stuck(
            &[&history[..], &[Ticked, Ticked, Ticked]].concat(),
            EVERYBODY
        ),
        1,
        "one without a promise"
    );
    assert_eq!(stuck(&[Wanted(A, 0)], ONLY_B), 0, "the dead want nothing");
}

#[test]
fn a_stuck_loop_has_a_tick_and_no_grant() {
    let loops = could_be_in(Property::StuckLock, &[Wanted(A, 0)], EVERYBODY);
    assert_eq!(Some(loops[0].never), marks::granted(0));
    assert_eq!(loops[0].each, [marks::TICK]);
}

#[test]
fn a_belief_without_a_promise() {
    let ends =
        |history: &[Observation], who| could_be_in(Property::BeliefWithoutEnd, history, who).len();
    let held = [granted(A, 1), held(A, 1)];
    let expired = [&held[..], &[Ticked]].concat();
    assert_eq!(ends(&held, EVERYBODY), 0, "a promise runs");
    assert_eq!(ends(&expired, EVERYBODY), 1);
    assert_eq!(
        ends(&expired, ONLY_B),
        0,
        "who is paused for ever does nothing"
    );
    assert_eq!(
        ends(&[&expired[..], &[Dropped(A, 0)]].concat(), EVERYBODY),
        0
    );
    let forgotten = Cleared {
        lock: 0,
        server: 0,
        client: A,
        by: ClearedBy::Nobody,
        thread: None,
    };
    assert_eq!(
        ends(&[&held[..], &[forgotten]].concat(), EVERYBODY),
        0,
        "promised all the same"
    );
}

#[test]
fn work_is_done_where_writes_are_accepted() {
    assert!(could_be_in(Property::WorkDone, &[], EVERYBODY).is_empty());
    let loops = could_be_in(Property::WorkDone, &[Wanted(A, 0)], EVERYBODY);
    assert_eq!(loops.len(), 2, "with grants and without");
    assert!(
        loops
            .iter()
            .all(|it| it.never & marks::WROTE != 0 && it.each.contains(&marks::TICK))
    );
}

#[test]
fn marks_say_what_happens() {
    let granting = marks::granted(0).unwrap();
    assert_eq!(
        marks_of(&[
            Wanted(A, 0),
            Wanted(A, 0),
            granted(A, 1),
            granted(A, 2),
            Ticked,
            wrote(A)
        ]),
        [
            marks::WANTED,
            marks::WANTED,
            granting,
            0,
            marks::TICK,
            marks::WROTE
        ]
    );
    assert_eq!(
        marks_of(&[Wanted(A, 0), Rests(A), Wanted(A, 0)]),
        [marks::WANTED, 0, marks::WANTED]
    );
}
