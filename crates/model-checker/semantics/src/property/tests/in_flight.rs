//! Tests of what an in-flight message inherits from its sender: the grant and the
//! lease that a release targets.

use fencepost_language::program::{CodeId, DataId, LockId, ServiceId, ThreadId};

use super::*;
use crate::interpreter::Observation::*;
use crate::property::fixtures::{ACQUIRE, RELEASE, Small, WRITE};

// With one lock server, the ids of A's messages to the lock service and to the store.
const L1: ThreadId = ThreadId(2);
const L2: ThreadId = ThreadId(3);
const S1: ThreadId = ThreadId(4);
const S2: ThreadId = ThreadId(5);

fn with_timeouts(small: &Small) -> Program {
    let mut program = small.program();
    give_up(&mut program);
    with_delay(program)
}

fn violates(property: &str, history: &[Observation]) -> bool {
    violated_in(&with_timeouts(&Small::default()), history).contains(&property)
}

fn acquired(message: ThreadId) -> Observation {
    Granted {
        lock: LockId(0),
        server: 0,
        client: A,
        lease: Some(1),
        thread: Some(message),
    }
}

fn released(message: ThreadId) -> Observation {
    Cleared {
        lock: LockId(0),
        server: 0,
        client: A,
        by: ClearedBy::Client(A),
        thread: Some(message),
    }
}

#[test]
fn a_release_is_late_if_a_later_request_overtakes_it() {
    let overtaken = [
        sent(A, L1, RELEASE),
        sent(A, L2, ACQUIRE),
        acquired(L2),
        Gone(L2),
    ];
    let then = |property, rest: &[_]| violates(property, &[&overtaken, rest].concat());
    assert!(then("foreign-release", &[released(L1)]));
    assert!(
        then("double-grant", &[released(L1), granted(B, 1)]),
        "the lease stays live"
    );
    assert!(then(
        "foreign-release",
        &[
            duplicated(L1, L2),
            Gone(L1),
            Renumbered { from: L2, to: L1 },
            released(L1)
        ]
    ));

    let in_order = [
        sent(A, L1, ACQUIRE),
        sent(A, L2, RELEASE),
        acquired(L1),
        released(L2),
        granted(B, 1),
    ];
    assert!(!violates("foreign-release", &in_order));
    assert!(!violates("double-grant", &in_order));
    let one_operation = [sent(A, L1, RELEASE), acquired(L1), released(L1)];
    assert!(!violates("foreign-release", &one_operation));
}

#[test]
fn a_release_on_another_route_is_late_if_it_was_sent_under_an_earlier_lease() {
    let late = |history: &[_]| violates("foreign-release", &[history, &[released(L1)]].concat());
    assert!(late(&[
        granted(A, 1),
        sent(A, L1, RELEASE),
        Ticked,
        granted(A, 1)
    ]));
    assert!(
        !late(&[granted(A, 1), sent(A, L1, RELEASE), granted(A, 1)]),
        "a renewal"
    );
    assert!(
        !late(&[granted(A, 1), sent(A, L1, RELEASE), granted(B, 1)]),
        "another client's lease"
    );
    assert!(
        !late(&[sent(A, L1, RELEASE), granted(A, 1)]),
        "it targets the next lease"
    );
    assert!(
        late(&[
            granted(A, 1),
            sent(A, L2, RELEASE),
            Ticked,
            granted(A, 1),
            sent(L2, L1, RELEASE)
        ]),
        "forwarded"
    );
}

#[test]
fn leases_of_different_servers_are_released_separately() {
    let program = with_timeouts(&Small {
        servers: 2,
        ..Small::default()
    });
    let history = [
        granted(A, 1),
        sent(A, L1, RELEASE),
        granted_by(1, A, Some(1)),
        released(L1),
        granted(B, 1),
    ];
    assert_eq!(violated_in(&program, &history), ["double-grant"]);

    let message = program
        .network
        .link(
            fencepost_language::program::Sender::of(thread_of(B)),
            ServiceId(0),
            1,
        )
        .map(|at| program.network.links[at].first);
    let lease = || granted_by(1, B, Some(1));
    let release = Cleared {
        lock: LockId(0),
        server: 1,
        client: B,
        by: ClearedBy::Client(B),
        thread: message,
    };
    let history = [
        lease(),
        sent(B, message.unwrap(), RELEASE),
        Ticked,
        lease(),
        release,
    ];
    assert_eq!(violated_in(&program, &history), ["foreign-release"]);
}

#[test]
fn a_write_stays_under_the_grant_at_the_time_of_sending() {
    let copied = [
        duplicated(S1, S2),
        Gone(S1),
        Renumbered { from: S2, to: S1 },
    ];
    for moves in [&[][..], &copied] {
        let stale = |before: &[_], after: &[_]| {
            let grants = [granted(A, 1), Ticked, granted(B, 1)];
            violates(
                "stale-overwrite",
                &[
                    &grants,
                    before,
                    &[sent(A, S1, WRITE)],
                    moves,
                    after,
                    &[wrote(S1)],
                ]
                .concat(),
            )
        };
        assert!(!stale(&[], &[]));
        assert!(stale(&[wrote(B)], &[granted(A, 1)]));
        assert!(stale(&[], &[granted(A, 1), wrote(B)]));
        assert!(!stale(&[granted(A, 1)], &[wrote(B)]));
    }
}

#[test]
fn a_removed_message_leaves_no_state() {
    let after = |messages: &[_]| {
        let mut harness = Harness::new(&with_timeouts(&Small::default()));
        harness.watch(&[
            granted(A, 1),
            Read(thread_of(A), DataId(0)),
            granted(B, 1),
            wrote(B),
        ]);
        harness.watch(messages);
        assert_eq!(harness.remembered("A to store (1): order of its grant"), 0);
        harness.memory
    };
    assert_eq!(
        after(&[sent(A, L1, RELEASE), sent(A, S1, WRITE), Gone(L1), Gone(S1)]),
        after(&[])
    );
    let renumbered = [
        sent(A, S1, WRITE),
        sent(A, S2, WRITE),
        Gone(S1),
        Renumbered { from: S2, to: S1 },
        Gone(S1),
    ];
    assert_eq!(after(&renumbered), after(&[]));
}

#[test]
fn releases_are_tracked_only_where_they_can_be_overtaken() {
    use fencepost_language::program::{Expr, Literal, LossKind, LossRule};
    let tracked = |change: fn(&mut Program)| {
        let mut program = with_delay(Small::default().program());
        change(&mut program);
        let links = can_be_late(&program, &Uses::of(&program), LockId(0)).len();
        assert_eq!(
            late_calls::any_can_be_late(&program, &Uses::of(&program), LockId(0)),
            links > 0
        );
        links
    };
    assert_eq!(tracked(|_| ()), 0);
    assert_eq!(tracked(give_up), 2);
    assert_eq!(
        tracked(|it| it.network.links[1].from.server = Some((ServiceId(0), 0))),
        0,
        "a second route to another service"
    );
    assert_eq!(
        tracked(|it| it.network.delays[0].as_mut().unwrap().reorders = true),
        2
    );
    assert_eq!(
        tracked(|it| it.adversary.losses.push(LossRule {
            service: ServiceId(0),
            operation: None,
            what: LossKind::Nothing,
            budget: Some(1)
        })),
        2
    );
    assert_eq!(
        tracked(|it| it.codes[CodeId(2)]
            .lines
            .insert(0, Instruction::WaitUntil(Expr::Value(Literal::YesNo(true))))),
        2,
        "the release blocks"
    );
    assert_eq!(
        tracked(|it| it.threads[ThreadId(1)].client = A),
        2,
        "two threads of one client"
    );
    assert_eq!(
        tracked(|it| it.network.links[0].from.server = Some((ServiceId(1), 0))),
        1,
        "sent by a server"
    );
    assert_eq!(
        tracked(|it| it.codes[CodeId(4)]
            .lines
            .push(fixtures::call(ServiceId(0), RELEASE, None))),
        2,
        "forwarded by the store"
    );
}
