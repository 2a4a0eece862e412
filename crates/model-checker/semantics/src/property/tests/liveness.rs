//! Tests of the liveness facts, marks and acceptance conditions.

use fencepost_language::program::{ClientId, LockId, Pc, ThreadId};

use super::*;
use crate::interpreter::observation::ClearedBy;
use crate::interpreter::observation::Observation::*;
use crate::interpreter::signal::Activity;
use crate::property::acceptance::AcceptanceCondition;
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
    let loops = harness.monitors.acceptance();
    loops
        .into_iter()
        .filter(|one| one.property == property.into() && fits(one))
        .collect()
}

fn marks_of(history: &[Observation]) -> Vec<u32> {
    let output = Harness::new(&Small::default().program()).watch(history);
    let named = marks::TICK | marks::WROTE | marks::WANTED | marks::granted(LockId(0)).unwrap();
    output.iter().map(|output| output.marks & named).collect()
}

#[test]
fn an_attempt_is_open_until_the_client_holds_the_lock_or_gives_up() {
    let stuck =
        |history: &[Observation]| could_be_in(Property::StuckLock, history, ALL_CLIENTS).len();
    assert_eq!(stuck(&[]), 0);
    assert_eq!(stuck(&[Wanted(A, LockId(0))]), 1);
    assert_eq!(
        stuck(&[Wanted(A, LockId(0)), Wanted(B, LockId(0)), Ticked]),
        1
    );
    for end in [Rests(A), Dropped(A, LockId(0)), held(A, 1)] {
        assert_eq!(stuck(&[Wanted(A, LockId(0)), end.clone()]), 0, "{end:?}");
    }
    assert_eq!(
        stuck(&[Wanted(A, LockId(0)), granted(A, 3)]),
        1,
        "it may never learn of a grant"
    );
    assert_eq!(stuck(&[Wanted(A, LockId(0)), held(B, 1)]), 1);
    assert_eq!(
        could_be_in(Property::StuckLock, &[Wanted(A, LockId(0))], ONLY_B),
        [],
        "a paused client does not ask"
    );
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
        ends(
            &[&expired[..], &[Dropped(A, LockId(0))]].concat(),
            ALL_CLIENTS
        ),
        0
    );
    let forgotten = Cleared {
        lock: LockId(0),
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
fn observations_set_their_transition_marks() {
    let granting = marks::granted(LockId(0)).unwrap();
    assert_eq!(
        marks_of(&[
            Wanted(A, LockId(0)),
            Wanted(A, LockId(0)),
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
        marks_of(&[Wanted(A, LockId(0)), Rests(A), Wanted(A, LockId(0))]),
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
        place.ty = fencepost_language::program::Type::Grant(LockId(1));
    }
    small.acquire.push(inner);
    small.worker.splice(
        7..7,
        [
            Instruction::Want(LockId(1)),
            Instruction::Step,
            Instruction::Drop(LockId(1)),
        ],
    );
    small.program()
}

/// Where the worker of [`nested_locks`] is marked `indefinitely`.
const MARKED: Pc = 8;
const AT_MARK: Activity = Activity {
    at: Some(MARKED),
    is_paused: false,
};
const ELSEWHERE: Activity = Activity {
    at: Some(0),
    is_paused: false,
};

/// Whether the lasso `prefix`, `cycle`, `cycle`, … violates a property. Each cycle ends with a
/// tick. A's thread has the given activity throughout, and B's is not at a mark.
fn accepts(
    property: Property,
    prefix: &[Observation],
    cycle: &[Observation],
    of_a: Activity,
) -> bool {
    let mut program = nested_locks();
    program
        .annotations
        .indefinitely
        .insert((program.threads[ThreadId(0)].code, MARKED));
    let mut harness = Harness::new(&program);
    harness.watch(&[prefix, cycle].concat());
    let activity = |thread| {
        if thread == thread_of(A) {
            of_a
        } else {
            ELSEWHERE
        }
    };
    let (mut marks, mut always, mut ever) = (0, u64::MAX, 0);
    for seen in cycle.iter().chain([&Ticked]) {
        marks |= harness.observe(seen).marks;
        let facts = harness
            .monitors
            .facts_with(&harness.memory, ALL_CLIENTS, &activity);
        assert_eq!(facts >> harness.monitors.facts_used(), 0);
        (always, ever) = (always & facts, ever | facts);
    }
    let is_met = |it: &AcceptanceCondition| {
        it.property == property.into()
            && always & it.with == it.with
            && ever & it.without == 0
            && marks & it.never == 0
            && it.each.iter().all(|each| marks & each != 0)
            && it
                .fair
                .iter()
                .all(|(mark, fact)| marks & mark != 0 || ever & fact != 0)
    };
    let is_violated = harness.monitors.acceptance().iter().any(is_met);
    assert!(!is_violated || harness.monitors.relaxed_acceptance().iter().any(is_met));
    is_violated
}

fn granted_for_ever(client: ClientId, lock: LockId) -> Observation {
    Granted {
        lock,
        server: 0,
        client,
        lease: None,
        thread: Some(thread_of(client)),
    }
}

fn released(client: ClientId, lock: LockId) -> Observation {
    GivenBack {
        lock,
        server: 0,
        client,
        thread: thread_of(client),
    }
}

#[test]
fn only_a_healthy_holder_excuses_waiting() {
    let waiting = [
        granted_for_ever(A, LockId(0)),
        held(A, 1),
        Wanted(B, LockId(0)),
    ];
    let stopped = Activity {
        at: None,
        ..AT_MARK
    };
    let paused = Activity {
        is_paused: true,
        ..AT_MARK
    };
    for property in [Property::StuckLock, Property::WorkDone] {
        let is_violated =
            |more: &[Observation], of_a| accepts(property, &[&waiting, more].concat(), &[], of_a);
        assert!(!is_violated(&[], AT_MARK));
        for hung in [ELSEWHERE, stopped, paused] {
            assert!(is_violated(&[], hung), "{hung:?}");
        }
        assert!(
            is_violated(&[Dropped(A, LockId(0))], AT_MARK),
            "it does not believe that it holds the lock"
        );
        assert!(
            is_violated(&[released(A, LockId(0))], AT_MARK),
            "it has no quorum"
        );
        assert!(
            is_violated(&[Wanted(A, LockId(0))], AT_MARK),
            "it waits for its own lock"
        );
        assert!(
            !is_violated(&[granted_for_ever(B, LockId(0))], AT_MARK),
            "the other client with a quorum asks"
        );
    }
}

#[test]
fn a_holder_that_asks_in_vain_for_another_lock_is_not_healthy() {
    let waiting = [
        granted_for_ever(A, LockId(0)),
        held(A, 1),
        Wanted(B, LockId(0)),
    ];
    let stuck = |cycle: &[Observation]| accepts(Property::StuckLock, &waiting, cycle, AT_MARK);
    // Nobody has a `hold` for lock 1, so a client gets it by a notice. B keeps getting it, so only lock 0 can be stuck.
    let gets_inner = |client| {
        [
            Wanted(client, LockId(1)),
            granted_for_ever(client, LockId(1)),
            TookNotice(client, 0),
            released(client, LockId(1)),
        ]
    };
    assert!(!stuck(&gets_inner(B)));
    assert!(!stuck(&gets_inner(A)));
    assert!(
        stuck(
            &[
                &gets_inner(B)[..],
                &[Wanted(A, LockId(1)), Dropped(A, LockId(1))]
            ]
            .concat()
        ),
        "a try-lock loop"
    );
    assert!(
        stuck(
            &[
                &gets_inner(B)[..],
                &[Wanted(A, LockId(1)), TookNotice(A, 0)]
            ]
            .concat()
        ),
        "a notice without a quorum"
    );
}

#[test]
fn endless_attempts_without_writes_violate_work_done_unless_another_client_is_healthy() {
    let owner = [granted_for_ever(A, LockId(0)), held(A, 1)];
    let cases: [(&[_], &[_]); 3] = [
        (&[], &[Wanted(A, LockId(0)), Rests(A)]),
        (
            &[],
            &[
                Wanted(A, LockId(0)),
                granted_for_ever(A, LockId(0)),
                released(A, LockId(0)),
            ],
        ),
        (&owner, &[Wanted(A, LockId(0)), held(A, 1)]),
    ];
    let no_work = |prefix, cycle: &[_]| accepts(Property::WorkDone, prefix, cycle, AT_MARK);
    for (prefix, cycle) in cases {
        assert!(no_work(prefix, cycle), "{cycle:?}");
        assert!(
            !no_work(prefix, &[cycle, &[wrote(A)]].concat()),
            "{cycle:?}"
        );
    }
    assert!(!no_work(&owner, &[Wanted(B, LockId(0)), Rests(B)]));
}
