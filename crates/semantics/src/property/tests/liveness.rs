//! Tests of the liveness facts, marks and acceptance conditions.

use super::*;
use crate::interpreter::observation::ClearedBy;
use crate::interpreter::observation::Observation::*;
use crate::interpreter::signal::Activity;
use crate::next_state::AcceptanceCondition;
use crate::property::fixtures::Small;

const ALL_CLIENTS: &dyn Fn(ClientId) -> bool = &|_| true;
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
fn an_attempt_is_open_until_the_client_is_granted_the_lock_or_goes_idle() {
    let stuck =
        |history: &[Observation]| could_be_in(Property::StuckLock, history, ALL_CLIENTS).len();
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
    let stuck =
        |history: &[Observation], running| could_be_in(Property::StuckLock, history, running).len();
    assert_eq!(stuck(&history, ALL_CLIENTS), 0, "a healthy leader");
    assert_eq!(stuck(&history, ONLY_B), 1, "a dead one");
    assert_eq!(
        stuck(
            &[&history[..], &[Ticked, Ticked, Ticked]].concat(),
            ALL_CLIENTS
        ),
        1,
        "one without a promise"
    );
    assert_eq!(stuck(&[Wanted(A, 0)], ONLY_B), 0, "the dead want nothing");
}

#[test]
fn a_stuck_loop_has_a_tick_and_no_grant() {
    let loops = could_be_in(Property::StuckLock, &[Wanted(A, 0)], ALL_CLIENTS);
    assert_eq!(Some(loops[0].never), marks::granted(0));
    assert_eq!(loops[0].each, [marks::TICK]);
}

#[test]
fn belief_without_end_needs_a_running_believer_without_a_lease() {
    let ends = |history: &[Observation], running| {
        could_be_in(Property::BeliefWithoutEnd, history, running).len()
    };
    let held = [granted(A, 1), held(A, 1)];
    let expired = [&held[..], &[Ticked]].concat();
    assert_eq!(ends(&held, ALL_CLIENTS), 0, "a promise runs");
    assert_eq!(ends(&expired, ALL_CLIENTS), 1);
    assert_eq!(
        ends(&expired, ONLY_B),
        0,
        "who is paused for ever does nothing"
    );
    assert_eq!(
        ends(&[&expired[..], &[Dropped(A, 0)]].concat(), ALL_CLIENTS),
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
        ends(&[&held[..], &[forgotten]].concat(), ALL_CLIENTS),
        0,
        "promised all the same"
    );
}

#[test]
fn a_cycle_that_violates_work_done_has_a_tick_and_no_write() {
    assert!(could_be_in(Property::WorkDone, &[], ALL_CLIENTS).is_empty());
    let loops = could_be_in(Property::WorkDone, &[Wanted(A, 0)], ALL_CLIENTS);
    assert_eq!(loops.len(), 2, "with grants and without");
    assert!(
        loops
            .iter()
            .all(|it| it.never & marks::WROTE != 0 && it.each.contains(&marks::TICK))
    );
}

#[test]
fn observations_set_their_transition_marks() {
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

/// Clients that want lock 1 while they hold lock 0.
pub(super) fn nested_locks() -> Program {
    let mut small = Small {
        longest: vec![Some(10); 2],
        ..Small::default()
    };
    let mut inner = fixtures::grant();
    if let Instruction::Grant { place, .. } = &mut inner {
        place.ty = fencepost_language::program::Type::Grant(1);
    }
    small.acquire.push(inner);
    small.worker.splice(
        7..7,
        [
            Instruction::Want(1),
            Instruction::Step,
            Instruction::Drop(1),
        ],
    );
    small.program()
}

/// Whether the lasso `prefix`, `cycle`, `cycle`, … violates a property. Each cycle ends with a
/// tick. A's thread has the given activity throughout, and B's is active.
fn accepts(
    property: Property,
    prefix: &[Observation],
    cycle: &[Observation],
    of_a: Activity,
) -> bool {
    let mut harness = Harness::new(&nested_locks());
    harness.watch(&[prefix, cycle].concat());
    let activity = |thread| if thread == A { of_a } else { Activity::Active };
    let (mut marks, mut always, mut ever) = (0, u64::MAX, 0);
    for seen in cycle.iter().chain([&Ticked]) {
        marks |= harness.monitors.observe(&mut harness.memory, seen).marks;
        let facts = harness
            .monitors
            .facts_with(&harness.memory, ALL_CLIENTS, &activity);
        assert_eq!(facts >> harness.monitors.facts_used(), 0);
        (always, ever) = (always & facts, ever | facts);
    }
    harness.monitors.loops().iter().any(|it| {
        it.property == property
            && always & it.with == it.with
            && marks & it.never == 0
            && it.each.iter().all(|each| marks & each != 0)
            && it
                .fair
                .iter()
                .all(|(mark, fact)| marks & mark != 0 || ever & fact != 0)
    })
}

fn granted_for_ever(client: ClientId, lock: u8) -> Observation {
    Granted {
        lock,
        server: 0,
        client,
        lease: None,
        thread: Some(client),
    }
}

fn released(client: ClientId, lock: u8) -> Observation {
    GivenBack {
        lock,
        server: 0,
        client,
        thread: client,
    }
}

#[test]
fn only_a_live_holder_excuses_waiting() {
    let waiting = [granted_for_ever(A, 0), held(A, 1), Wanted(B, 0)];
    for property in [Property::StuckLock, Property::WorkDone] {
        assert!(!accepts(property, &waiting, &[], Activity::Active));
        for hung in [Activity::Stopped, Activity::Paused, Activity::Blocked(0)] {
            assert!(accepts(property, &waiting, &[], hung));
            assert!(accepts(
                property,
                &waiting,
                &[Dropped(A, 0), held(A, 1)],
                hung
            ));
        }
        // A has a lease but is not the holder, so its state is irrelevant.
        let other = [
            granted_for_ever(A, 0),
            granted_for_ever(B, 0),
            held(B, 1),
            Wanted(A, 0),
        ];
        assert!(!accepts(property, &other, &[], Activity::Blocked(0)));
    }
}

#[test]
fn a_holder_that_starves_on_another_lock_is_not_live() {
    let waiting = [granted_for_ever(A, 0), held(A, 1), Wanted(B, 0)];
    // B keeps taking lock 1, so only lock 0 can be stuck.
    let busy = [Wanted(B, 1), granted_for_ever(B, 1), released(B, 1)];
    let stuck = |cycle: &[Observation]| {
        accepts(
            Property::StuckLock,
            &waiting,
            &[&busy, cycle].concat(),
            Activity::Active,
        )
    };
    assert!(!stuck(&[]));
    assert!(stuck(&[Wanted(A, 1), Dropped(A, 1)]), "a try-lock loop");
    assert!(!stuck(&[
        Wanted(A, 1),
        granted_for_ever(A, 1),
        released(A, 1)
    ]));
    assert!(!stuck(&[
        Dropped(A, 0),
        Wanted(A, 1),
        Dropped(A, 1),
        held(A, 1)
    ]));
    let holds_inner = Held {
        client: A,
        lock: 1,
        token: None,
        now: true,
    };
    assert!(!stuck(&[Wanted(A, 1), holds_inner, Dropped(A, 1)]));
    assert!(!stuck(&[
        Wanted(A, 1),
        Dropped(A, 1),
        granted_for_ever(B, 0),
        released(B, 0),
        Wanted(B, 0)
    ]));
    let open = [&waiting[..], &[Wanted(A, 1)]].concat();
    assert!(accepts(Property::StuckLock, &open, &busy, Activity::Active));
}

#[test]
fn endless_attempts_without_writes_violate_work_done_unless_another_client_holds() {
    let owner = [granted_for_ever(A, 0), held(A, 1)];
    let cases: [(&[_], &[_]); 3] = [
        (&[], &[Wanted(A, 0), Rests(A)]),
        (&[], &[Wanted(A, 0), granted_for_ever(A, 0), released(A, 0)]),
        (&owner, &[Wanted(A, 0), held(A, 1)]),
    ];
    let no_work =
        |prefix, cycle: &[_]| accepts(Property::WorkDone, prefix, cycle, Activity::Active);
    for (prefix, cycle) in cases {
        assert!(no_work(prefix, cycle), "{cycle:?}");
        assert!(
            !no_work(prefix, &[cycle, &[wrote(A)]].concat()),
            "{cycle:?}"
        );
    }
    assert!(!no_work(&owner, &[Wanted(B, 0), Rests(B)]));
}
