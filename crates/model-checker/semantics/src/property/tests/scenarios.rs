//! Tests each safety monitor on short histories: a violation, and the nearest non-violation.

use fencepost_language::program::{
    Base, ClassId, ClientId, DataId, Expr, Instruction, LockId, ServiceId, Type,
};

use super::*;
use crate::interpreter::observation::Observation::*;
use crate::interpreter::observation::{ClearedBy, ObservedValue, Provenance};
use crate::property::fixtures::{Small, owner, place};

/// What the history violates, with one server.
fn violated(history: &[Observation]) -> Vec<&'static str> {
    violated_in(&Small::default().program(), history)
}

fn cleared(client: ClientId, by: ClearedBy) -> Observation {
    Cleared {
        lock: LockId(0),
        server: 0,
        client,
        by,
        thread: match by {
            ClearedBy::Client(by) => Some(thread_of(by)),
            ClearedBy::Contract | ClearedBy::Nobody => None,
        },
    }
}

#[test]
fn leases_overlap_only_if_they_share_a_tick() {
    let overlap = |history: &[Observation]| violated(history).contains(&"grant-overlap");
    assert!(!overlap(&[granted(A, 1), Ticked, granted(B, 5)]));
    assert!(overlap(&[granted(A, 2), Ticked, granted(B, 5)]));
    assert!(
        !overlap(&[
            granted(A, 2),
            cleared(A, ClearedBy::Client(A)),
            granted(B, 5)
        ]),
        "given back"
    );
    assert!(
        !overlap(&[
            granted(A, 2),
            cleared(A, ClearedBy::Contract),
            granted(B, 5)
        ]),
        "broken by contract"
    );
    assert!(
        overlap(&[granted(A, 2), cleared(A, ClearedBy::Nobody), granted(B, 5)]),
        "forgotten, and it runs on"
    );
    assert!(
        !overlap(&[granted(A, 2), Ticked, granted(A, 5)]),
        "its own is prolonged"
    );
    assert!(!overlap(&[granted(A, 0), granted(B, 5)]), "an empty one");
}

#[test]
fn a_release_ends_a_lease_that_the_server_has_forgotten() {
    let back = GivenBack {
        lock: LockId(0),
        server: 0,
        client: A,
        thread: thread_of(A),
    };
    assert_eq!(
        violated(&[
            granted(A, 5),
            cleared(A, ClearedBy::Nobody),
            back,
            granted(B, 5)
        ]),
        [""; 0]
    );
}

#[test]
fn the_later_end_of_a_promise_counts() {
    let overlap = |history: &[Observation]| violated(history).contains(&"grant-overlap");
    assert!(overlap(&[
        granted(A, 3),
        granted(A, 1),
        Ticked,
        granted(B, 5)
    ]));
    assert!(overlap(&[
        granted(A, 1),
        granted(A, 3),
        Ticked,
        granted(B, 5)
    ]));
    assert!(!overlap(&[
        granted(A, 1),
        granted(A, 1),
        Ticked,
        granted(B, 5)
    ]));
}

#[test]
fn a_promise_without_end_outlives_all_others() {
    let program = Small {
        longest: vec![None],
        ..Small::default()
    }
    .program();
    let mut history = vec![granted_by(0, A, None), granted(A, 2)];
    history.extend([Ticked, Ticked, Ticked, granted(B, 5)]);
    assert!(violated_in(&program, &history).contains(&"grant-overlap"));
}

#[test]
fn two_live_quorums_are_a_double_grant() {
    let first = [granted(A, 2), held(A, 1), Ticked, Dropped(A, LockId(0))];
    let second = [granted(B, 2), held(B, 2)];
    assert_eq!(
        violated(&[&first[..], &second].concat()),
        ["grant-overlap", "double-grant"]
    );
    assert_eq!(
        violated(&[&first[..], &[Ticked], &second].concat()),
        [""; 0]
    );
}

#[test]
fn a_quorum_needs_distinct_servers() {
    let program = Small {
        servers: 3,
        quorum: 2,
        ..Small::default()
    }
    .program();
    let double = |history: &[Observation]| violated_in(&program, history).contains(&"double-grant");
    let by = |server, client| granted_by(server, client, Some(5));
    assert!(
        !double(&[by(0, A), Ticked, by(0, A), by(1, B), by(2, B)]),
        "one server twice is one server"
    );
    assert!(double(&[by(0, A), by(1, A), by(1, B), by(2, B)]));
}

#[test]
fn a_replica_that_joins_a_promise_counts_and_ends_with_it() {
    let joining = Instruction::Grant {
        place: owner(),
        to: Expr::Caller,
        length: None,
        promised: None,
        joins: true,
    };
    let acquire = [vec![joining], crate::property::fixtures::acquire()].concat();
    let program = Small {
        servers: 2,
        quorum: 2,
        acquire,
        ..Small::default()
    }
    .program();
    let joined = |server, client| Joined {
        lock: LockId(0),
        server,
        client,
    };
    let mut harness = Harness::new(&program);
    let grants = |output: Vec<MonitorOutput>| {
        output
            .iter()
            .filter_map(|output| output.grant)
            .collect::<Vec<_>>()
    };
    assert_eq!(
        grants(harness.watch(&[joined(1, A), granted(A, 3), Ticked, joined(1, A)])),
        [(LockId(0), A)]
    );
    assert_eq!(harness.remembered("promise lock[2] to A: left"), 2);
    harness.watch(&[cleared(A, ClearedBy::Client(A))]);
    assert_eq!(harness.remembered("promise lock[2] to A"), 0);
}

#[test]
fn tokens_must_increase() {
    let next = |client, token| {
        [
            granted(client, 1),
            held(client, token),
            Ticked,
            Dropped(client, LockId(0)),
        ]
    };
    let order = |one, other| violated(&[next(A, one), next(B, other)].concat());
    assert_eq!(order(1, 2), [""; 0]);
    assert_eq!(order(2, 2), ["token-order"]);
    assert_eq!(order(2, 1), ["token-order"]);
}

#[test]
fn a_renewal_or_a_late_hold_does_not_violate_token_order() {
    let order = |history: &[Observation]| violated(history).contains(&"token-order");
    assert!(
        !order(&[granted(A, 9), held(A, 1), granted(A, 9), held(A, 1)]),
        "renewed"
    );
    assert!(
        !order(&[granted(A, 1), Ticked, granted(B, 9), held(B, 2), held(A, 1)]),
        "late"
    );
    assert!(
        order(&[granted(A, 1), held(A, 1), Ticked, granted(A, 9), held(A, 1)]),
        "granted anew"
    );
}

#[test]
fn another_clients_call_ends_a_live_grant() {
    assert_eq!(
        violated(&[granted(A, 9), cleared(A, ClearedBy::Client(B))]),
        ["foreign-release"]
    );
    assert_eq!(
        violated(&[granted(A, 9), cleared(A, ClearedBy::Client(A))]),
        [""; 0]
    );
    assert_eq!(
        violated(&[granted(A, 9), cleared(A, ClearedBy::Nobody)]),
        [""; 0]
    );
    assert_eq!(
        violated(&[granted(A, 9), cleared(A, ClearedBy::Contract)]),
        [""; 0]
    );
    assert_eq!(
        violated(&[granted(A, 1), Ticked, cleared(A, ClearedBy::Client(B))]),
        [""; 0],
        "not live"
    );
}

#[test]
fn two_simultaneous_holders_are_a_belief_overlap() {
    let believes = |client, now| Believes {
        client,
        lock: LockId(0),
        now,
    };
    let overlap = |history: &[Observation]| violated(history).contains(&"belief-overlap");
    assert!(overlap(&[held(A, 1), held(B, 2)]));
    assert!(!overlap(&[held(A, 1), held(A, 2)]));
    assert!(!overlap(&[held(A, 1), Dropped(A, LockId(0)), held(B, 2)]));
    assert!(!overlap(&[held(A, 1), believes(A, false), held(B, 2)]));
    assert!(overlap(&[
        held(A, 1),
        believes(A, false),
        held(B, 2),
        believes(A, true)
    ]));
}

// Study guide, 5.6.
#[test]
fn an_older_grants_write_after_a_newer_ones_is_stale() {
    let both = [granted(A, 1), Ticked, granted(B, 9)];
    let history = |writes: &[Observation]| violated(&[&both[..], writes].concat());
    assert_eq!(
        history(&[wrote(B), wrote(A)]),
        ["stale-overwrite", "unlocked-write"]
    );
    assert_eq!(
        history(&[wrote(A), wrote(B)]),
        ["unlocked-write"],
        "in order"
    );
    assert_eq!(
        history(&[wrote(B), WriteRefused(thread_of(A), DataId(0))]),
        [""; 0],
        "a refused write lands on nothing"
    );
    let regranted = [wrote(B), Dropped(A, LockId(0)), granted(A, 9), wrote(A)];
    assert!(
        !history(&regranted).contains(&"stale-overwrite"),
        "a new grant is not the old one"
    );
    let without = [wrote(B), Dropped(A, LockId(0)), wrote(A)];
    assert!(
        history(&without).contains(&"stale-overwrite"),
        "`drop` does not end the grant"
    );
}

#[test]
fn writes_are_tracked_per_value() {
    let program = Small {
        data: vec![Some(LockId(0)), Some(LockId(0))],
        ..Small::default()
    }
    .program();
    let writes = |client, data| Wrote {
        thread: thread_of(client),
        data,
        from: Provenance::Nothing,
    };
    let stale = |last| {
        let history = [
            granted(A, 1),
            Ticked,
            granted(B, 9),
            writes(B, DataId(0)),
            last,
        ];
        violated_in(&program, &history).contains(&"stale-overwrite")
    };
    assert!(stale(writes(A, DataId(0))));
    assert!(!stale(writes(A, DataId(1))));
}

#[test]
fn a_write_based_on_a_replaced_value_is_a_lost_update() {
    let lost = |history: &[Observation]| violated(history).contains(&"lost-update");
    let reads = |client| Read(thread_of(client), DataId(0));
    assert!(lost(&[reads(A), reads(B), wrote(B), wrote(A)]));
    assert!(
        !lost(&[reads(B), wrote(B), reads(A), wrote(A)]),
        "read after the other's write"
    );
    assert!(
        !lost(&[reads(A), wrote(A), wrote(A)]),
        "its own write is what it goes on from"
    );
    assert!(
        lost(&[reads(A), reads(B), wrote(A), wrote(B), wrote(A)]),
        "but not over B's"
    );
    let from = |client, from| Wrote {
        thread: thread_of(client),
        data: DataId(0),
        from,
    };
    assert!(
        !lost(&[reads(A), reads(B), wrote(B), from(A, Provenance::Nothing)]),
        "blind"
    );
    assert!(lost(&[from(A, Provenance::Kept(false))]));
    assert!(!lost(&[from(A, Provenance::Kept(true)), wrote(A)]));
}

#[test]
fn only_the_newest_live_holders_write_is_falsely_refused() {
    let refused = WriteRefused(thread_of(A), DataId(0));
    assert_eq!(
        violated(&[granted(A, 9), refused.clone()]),
        ["false-rejection"]
    );
    assert_eq!(
        violated(&[granted(A, 1), Ticked, refused.clone()]),
        [""; 0],
        "expired"
    );
    assert_eq!(
        violated(&[granted(A, 1), Ticked, granted(B, 9), refused.clone()]),
        [""; 0],
        "superseded"
    );
    let dropped = [
        granted(A, 1),
        Ticked,
        granted(B, 9),
        Dropped(B, LockId(0)),
        granted(A, 9),
        refused,
    ];
    assert_eq!(
        violated(&dropped),
        ["grant-overlap", "double-grant", "false-rejection"]
    );
}

#[test]
fn the_newest_grant_stays_the_newest_until_its_client_is_idle() {
    let mut harness = Harness::new(&Small::default().program());
    harness.watch(&[granted(A, 1), Ticked, granted(B, 9)]);
    let order = |harness: &Harness| {
        [
            "A: order of its grant",
            "B: order of its grant",
            "newest grant stands",
        ]
        .map(|name| harness.remembered(name))
    };
    assert_eq!(order(&harness), [1, 2, 1]);
    harness.watch(&[Dropped(B, LockId(0))]);
    assert_eq!(order(&harness), [1, 2, 1]);
    harness.watch(&[Idle(B, LockId(0))]);
    assert_eq!(order(&harness), [1, 0, 0], "A was not granted last");
    harness.watch(&[Idle(A, LockId(0))]);
    assert_eq!(order(&harness), [0, 0, 0]);
}

/// The outputs for a sequence of `pay` effects whose job has this type.
fn paying_for(ty: Type, jobs: &[ObservedValue]) -> Vec<MonitorOutput> {
    let mut small = Small::default();
    let job = Expr::Load(place(Base::Local(0), ty));
    small.worker.push(Instruction::Effect(0, Some(job)));
    let history: Vec<_> = jobs
        .iter()
        .map(|job| Effect {
            thread: thread_of(A),
            effect: 0,
            job: *job,
        })
        .collect();
    Harness::new(&small.program()).watch(&history)
}

#[test]
fn a_repeated_job_is_a_duplicate_effect() {
    let twice = |ty: Type, one, other| {
        let once = paying_for(ty.clone(), &[one, other]);
        assert!(
            once.iter().all(|output| output.violated.is_empty()),
            "{one:?}, {other:?}"
        );
        let twice = paying_for(ty, &[one, other, one]);
        assert!(
            twice[2].violated.contains(Property::DuplicateEffect),
            "{one:?}, {other:?}"
        );
    };
    let numbers = Type::Number {
        low: 3,
        high: 5,
        optional: true,
    };
    twice(
        numbers.clone(),
        ObservedValue::Number(3),
        ObservedValue::Number(5),
    );
    twice(numbers, ObservedValue::Number(4), ObservedValue::None);
    let words = Type::Choice {
        words: vec!["one".to_owned(), "other".to_owned()],
        optional: false,
    };
    twice(words, ObservedValue::Choice(0), ObservedValue::Choice(1));
    twice(
        Type::YesNo,
        ObservedValue::YesNo(true),
        ObservedValue::YesNo(false),
    );
    twice(
        Type::Client,
        ObservedValue::Client(A),
        ObservedValue::Client(B),
    );
    twice(
        Type::Server(ServiceId(0)),
        ObservedValue::Server(0),
        ObservedValue::None,
    );
    twice(Type::Id, ObservedValue::Id(17), ObservedValue::Id(1));
    twice(
        Type::Counter(ClassId(0)),
        ObservedValue::Counter(2),
        ObservedValue::Counter(1),
    );
    twice(
        Type::Counter(ClassId(0)),
        ObservedValue::Counter(0),
        ObservedValue::Counter(1),
    );
}

#[test]
fn the_job_list_holds_eight_ids_and_frees_those_that_are_dropped() {
    let ids: Vec<_> = (1..=9).map(ObservedValue::Id).collect();
    let full: Vec<_> = paying_for(Type::Id, &ids)
        .iter()
        .map(|output| output.is_full)
        .collect();
    assert_eq!(full, [vec![false; 8], vec![true]].concat());

    let mut small = Small::default();
    small
        .worker
        .push(Instruction::Effect(0, Some(Expr::FreshId)));
    let mut harness = Harness::new(&small.program());
    let paid = |id| Effect {
        thread: thread_of(A),
        effect: 0,
        job: ObservedValue::Id(id),
    };
    harness.watch(&[paid(3), paid(1), paid(2)]);
    let list = harness.monitors.lists()[0].clone();
    let list = usize::from(list.start)..usize::from(list.end);
    assert_eq!(harness.memory[list.clone()], [0, 0, 0, 0, 0, 1, 2, 3]);
    harness.memory[list.end - 1] = 0;
    harness.monitors.sort(&mut harness.memory);
    assert_eq!(harness.memory[list], [0, 0, 0, 0, 0, 0, 1, 2]);
}

#[test]
fn a_token_shown_late_must_lie_between_those_of_earlier_and_later_grants() {
    const C: ClientId = ClientId(2);
    let program = Small {
        clients: vec!["A", "B", "C"],
        ..Small::default()
    }
    .program();
    for order in [
        [A, B, C],
        [A, C, B],
        [B, A, C],
        [B, C, A],
        [C, A, B],
        [C, B, A],
    ] {
        for digits in 0..27 {
            let tokens = [digits / 9, digits / 3 % 3, digits % 3];
            let shown = order.map(|client| held(client, tokens[usize::from(client)]));
            let history = [[A, B, C].map(|client| granted(client, 1)), shown].concat();
            assert_eq!(
                violated_in(&program, &history).contains(&"token-order"),
                tokens != [0, 1, 2],
                "{history:?}"
            );
        }
    }
    let second_token = [
        granted(A, 1),
        granted(B, 1),
        held(B, 3),
        held(B, 1),
        held(A, 2),
    ];
    assert!(!violated(&second_token).contains(&"token-order"));
    let no_grant = [
        granted(B, 1),
        held(B, 2),
        granted(A, 1),
        Ticked,
        Idle(A, LockId(0)),
        held(A, 1),
    ];
    assert!(!violated(&no_grant).contains(&"token-order"));
}

#[test]
fn a_write_under_no_grant_or_the_same_grant_is_not_stale() {
    let stale = |history: &[Observation]| violated(history).contains(&"stale-overwrite");
    assert!(!stale(&[granted(B, 9), wrote(B), wrote(A)]));
    assert!(!stale(&[granted(B, 9), wrote(B), wrote(B)]));
    let overtaken = [granted(A, 1), Ticked, granted(B, 9), wrote(B)];
    assert!(!stale(
        &[&overtaken[..], &[Idle(A, LockId(0)), wrote(A)]].concat()
    ));
}

#[test]
fn a_grant_is_forgotten_at_want_unless_the_search_keeps_all_grants() {
    let history = [
        granted(A, 1),
        Ticked,
        granted(B, 9),
        wrote(B),
        Wanted(A, LockId(0)),
        wrote(A),
    ];
    let stale = |program: &Program| violated_in(program, &history).contains(&"stale-overwrite");
    let program = Small::default().program();
    assert!(!stale(&program));
    assert!(stale(&program.with_kept_grants().unwrap()));
}

#[test]
fn a_grant_ends_early_only_if_its_client_cannot_use_it() {
    let stale = |small: &Small, lease, end| {
        let history = [
            granted(A, lease),
            Ticked,
            granted(B, 9),
            wrote(B),
            end,
            wrote(A),
        ];
        violated_in(&small.program(), &history).contains(&"stale-overwrite")
    };
    let mut small = Small::default();
    assert!(stale(&small, 9, Wanted(A, LockId(0))), "the lease is live");
    assert!(!stale(&small, 9, Idle(A, LockId(0))));
    small.acquire[0] = Instruction::Step;
    assert!(
        stale(&small, 9, Idle(A, LockId(0))),
        "acquiring again renews the lease"
    );
    assert!(!stale(&small, 1, Idle(A, LockId(0))));
}

#[test]
fn a_write_is_checked_against_the_lock_of_its_value() {
    let small = Small {
        longest: vec![Some(10); 2],
        data: vec![Some(LockId(1))],
        ..Small::default()
    };
    assert_eq!(
        violated_in(&small.program(), &[granted(A, 9), wrote(A)]),
        ["unlocked-write"]
    );
}

#[test]
fn refusing_a_live_but_superseded_holder_is_correct() {
    let refused = |history: &[Observation]| violated(history).contains(&"false-rejection");
    assert!(!refused(&[
        granted(A, 9),
        granted(B, 9),
        WriteRefused(thread_of(A), DataId(0))
    ]));
    assert!(!refused(&[
        granted(A, 9),
        granted(B, 1),
        Ticked,
        Idle(B, LockId(0)),
        WriteRefused(thread_of(A), DataId(0))
    ]));
    assert!(refused(&[
        granted(A, 1),
        granted(B, 9),
        Ticked,
        Idle(A, LockId(0)),
        WriteRefused(thread_of(B), DataId(0))
    ]));
}

#[test]
fn a_grant_begins_only_with_a_new_quorum() {
    let begins = |quorum, before: &[_], seen, is_new| {
        let mut harness = Harness::new(
            &Small {
                servers: 2,
                quorum,
                ..Small::default()
            }
            .program(),
        );
        harness.watch(before);
        harness
            .monitors
            .observe_with(&mut harness.memory, &seen, is_new)
            .grant
            .is_some()
    };
    assert!(
        begins(1, &[granted(A, 9)], granted(A, 9), true),
        "reacquired after an eviction"
    );
    assert!(
        !begins(2, &[granted(A, 9)], granted(A, 9), false),
        "one server twice"
    );
    assert!(
        !begins(
            1,
            &[],
            Joined {
                lock: LockId(0),
                server: 1,
                client: A
            },
            false
        ),
        "no lease to copy"
    );
}

#[test]
fn a_lease_outlives_a_foreign_release() {
    assert!(
        violated(&[
            granted(A, 9),
            cleared(A, ClearedBy::Client(B)),
            granted(B, 9)
        ])
        .contains(&"double-grant")
    );
}

#[test]
fn grant_ranks_stay_dense() {
    let mut harness = Harness::new(&Small::default().program());
    harness.watch(&[granted(A, 1), Ticked, granted(B, 9), Idle(A, LockId(0))]);
    assert_eq!(harness.remembered("B: order of its grant"), 1);
}
