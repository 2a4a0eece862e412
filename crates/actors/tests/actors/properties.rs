//! The built-in properties, on actors that send fixed messages at fixed times.

use std::borrow::Cow;

use fencepost_actors::Observation::{Received, Sent, Timeout};
use fencepost_actors::{Event, Limit::Unlimited, System, Verdict};
use stateright::actor::{Actor, Id, Out};

use crate::toy::{SECOND, after, assert_contains};
use Msg::*;

const A: usize = 0;
const B: usize = 1;
const STORE: usize = 2;
const S1: usize = 3;
const S2: usize = 4;
const S3: usize = 5;

/// `Grant` and `Renew` have a lease in seconds, and a token.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
enum Msg {
    Grant(u32, u64),
    Renew(u32, u64),
    Lock,
    IgnoredLock,
    Unlock,
    /// Asks the server to end the lease of this client.
    Delete(usize),
    Read,
    Value,
    IgnoredValue,
    Write,
    OtherWrite,
    BlindWrite,
    ValueAt(u64),
    /// With its basis and its new version.
    WriteFrom(u64, u64),
}

/// The second, the sender, the recipient and the message.
type Line = (u32, usize, usize, Msg);

struct Scripted(Vec<Line>);

impl Actor for Scripted {
    type Msg = Msg;
    type State = u8;
    type Timer = Line;
    type Random = ();
    type Storage = ();

    fn on_start(&self, id: Id, _: &Option<()>, o: &mut Out<Self>) -> u8 {
        for line in self.0.iter().filter(|it| id == it.1.into()) {
            o.set_timer(*line, after(line.0));
        }
        0
    }

    fn on_timeout(&self, _: Id, _: &mut Cow<u8>, line: &Line, o: &mut Out<Self>) {
        o.send(line.2.into(), line.3);
    }

    fn on_msg(&self, _: Id, values: &mut Cow<u8>, src: Id, msg: Msg, o: &mut Out<Self>) {
        match msg {
            Read => o.send(src, Value),
            Value | ValueAt(_) | Lock => *values.to_mut() += 1,
            _ => {}
        }
    }
}

fn script(lines: &[Line]) -> System<Scripted> {
    let actors = (0..=S3).map(|_| Scripted(lines.to_vec()));
    System::new(SECOND)
        .actors(actors)
        .start_together()
        .assume_no_real_clock()
        .events(|seen| match seen {
            Sent { src, dst, msg, .. } => match *msg {
                Grant(lease, _) => Some(Event::grant(src, dst, lease * SECOND)),
                Renew(lease, _) => Some(Event::renew(src, dst, lease * SECOND)),
                Lock | IgnoredLock => Some(Event::grant(src, dst, Unlimited)),
                ValueAt(version) => Some(Event::versioned_read(src, dst, version)),
                Value | IgnoredValue => Some(Event::read(src, dst)),
                _ => None,
            },
            Received { src, dst, msg, .. } => match *msg {
                Grant(_, token) | Renew(_, token) => Some(Event::token(dst, token)),
                Delete(client) => Some(Event::release(dst, client.into())),
                Write | OtherWrite => Some(Event::write(dst, src)),
                WriteFrom(basis, new) => Some(Event::versioned_write(dst, src, basis, new)),
                BlindWrite => Some(Event::blind_write(dst, src)),
                _ => None,
            },
            Timeout { id, timer, .. } if timer.3 == Unlock => {
                Some(Event::release(id, timer.2.into()))
            }
            _ => None,
        })
}

#[track_caller]
fn assert_violates(system: System<Scripted>, expected: &[&str]) {
    let report = system.check().unwrap();
    let failed = report
        .verdicts()
        .filter(|it| matches!(it.1, Verdict::Violated | Verdict::Unknown));
    assert_eq!(Vec::from_iter(failed.map(|it| it.0)), expected, "{report}");
    expected.iter().for_each(|it| report.assert_violated(it));
}

/// A has the lock from 1 to 4, and B from 4 to 7.
fn handover(lines: &[Line]) -> System<Scripted> {
    script(&[&[(1, S1, A, Grant(3, 1)), (4, S1, B, Grant(3, 2))], lines].concat())
}

#[test]
fn a_correct_handover_proves_everything() {
    let system = handover(&[
        (2, A, STORE, Write),
        (5, B, STORE, Read),
        (6, B, STORE, Write),
    ]);
    system.check().unwrap().assert_passed();
}

#[test]
fn only_grant_overlap_finds_a_server_that_votes_twice() {
    assert_violates(
        script(&[(1, S1, A, Lock), (2, S1, B, Lock)]).quorum(2),
        &["grant-overlap"],
    );
    assert_violates(
        script(&[(1, S1, A, Lock), (2, S1, A, Unlock), (3, S1, B, Lock)]),
        &[],
    );
}

#[test]
fn only_double_grant_finds_a_quorum_that_is_too_small() {
    let votes = [(1, S1, A, Lock), (1, S2, A, Lock), (2, S3, B, Lock)];
    assert_violates(script(&votes), &["double-grant"]);
    assert_violates(script(&votes).quorum(2), &[]);
}

#[test]
fn only_token_order_finds_a_repeated_token() {
    assert_violates(handover(&[(7, S1, A, Grant(1, 2))]), &["token-order"]);
    // Tokens follow the order of the grants, however late they arrive.
    assert_violates(handover(&[(7, S1, A, Grant(1, 3))]).delay(Unlimited), &[]);
}

#[test]
fn only_stale_overwrite_finds_a_former_holder_that_reads_again() {
    let lines = [
        (5, B, STORE, Write),
        (6, A, STORE, Read),
        (7, A, STORE, Write),
    ];
    assert_violates(handover(&lines), &["stale-overwrite"]);
}

#[test]
fn only_lost_update_finds_a_read_before_the_grant() {
    let with = |write| {
        handover(&[
            (1, B, STORE, Read),
            (2, A, STORE, Write),
            (5, B, STORE, write),
        ])
    };
    assert_violates(with(Write), &["lost-update"]);
    assert_violates(with(BlindWrite), &[]);
}

#[test]
fn an_ignored_answer_is_not_a_read() {
    let with = |answer| {
        handover(&[
            (2, A, STORE, Write),
            (5, STORE, B, answer),
            (6, B, STORE, Write),
        ])
    };
    assert_violates(with(Value), &[]);
    assert_violates(with(IgnoredValue), &["lost-update"]);
}

#[test]
fn a_late_write_keeps_the_grant_and_the_basis_that_it_was_sent_with() {
    let lines = [
        (1, S1, A, Grant(1, 1)),
        (5, A, STORE, Write),
        (6, A, STORE, OtherWrite),
    ];
    assert_violates(script(&lines).delay(2 * SECOND).duplicates(1), &[]);
    assert_violates(
        script(&lines).delay(2 * SECOND).reordering(),
        &["lost-update"],
    );
    let regranted = script(&[&lines[..], &[(6, S1, A, Grant(1, 2))]].concat());
    assert_violates(
        regranted.delay(2 * SECOND).reordering(),
        &["stale-overwrite", "lost-update"],
    );
}

#[test]
fn a_read_that_misses_the_clients_own_write_loses_it() {
    let lines = [
        (1, S1, A, Lock),
        (3, STORE, A, Value),
        (4, A, STORE, Write),
        (9, A, STORE, Write),
    ];
    assert_violates(script(&lines), &[]);
    assert_violates(script(&lines).delay(SECOND), &["lost-update"]);
}

#[test]
fn a_retry_that_overtakes_the_original_loses_nothing() {
    let with = |between| {
        let lines = [
            (1, S1, A, Lock),
            (5, A, STORE, Write),
            between,
            (7, A, STORE, Write),
        ];
        script(&lines).delay(2 * SECOND).reordering()
    };
    assert_violates(with((6, A, STORE, Write)), &[]);
    assert_violates(with((6, A, STORE, Delete(A))), &[]);
    assert_violates(with((6, A, STORE, OtherWrite)), &["lost-update"]);
}

#[test]
fn a_release_that_the_holder_did_not_request_excuses_no_overlap() {
    for (grant, release, expected) in [
        (Grant(9, 1), (2, A, S1, Delete(A)), Verdict::Proved),
        (Grant(9, 1), (2, B, S1, Delete(B)), Verdict::Violated),
        (Grant(9, 1), (2, B, S1, Delete(A)), Verdict::Unknown),
        (Lock, (2, B, S1, Delete(A)), Verdict::Unknown),
        (Grant(9, 1), (2, S1, A, Unlock), Verdict::Unknown),
        (Grant(1, 1), (2, S1, A, Unlock), Verdict::Proved),
    ] {
        let system = script(&[(1, S1, A, grant), release, (3, S1, B, Lock)]);
        let report = system.check().unwrap();
        for property in ["grant-overlap", "double-grant"] {
            assert_eq!(report.verdict(property), Some(expected), "{report}");
        }
    }
}

#[test]
fn a_second_grant_does_not_excuse_a_client_that_keeps_its_first() {
    let with = |grant| {
        handover(&[
            (5, B, STORE, BlindWrite),
            (7, S1, A, grant),
            (8, A, STORE, BlindWrite),
        ])
    };
    assert_violates(with(Grant(3, 3)), &[]);
    assert_violates(with(IgnoredLock), &["stale-overwrite"]);
    assert_contains(
        with(Lock).check().unwrap(),
        "token-order      unknown: a client writes under a grant without a token",
    );
}

#[test]
fn the_writes_of_a_proxy_do_not_build_on_each_other() {
    let writes = [(2, S2, STORE, Write), (5, S2, STORE, OtherWrite)];
    let report = handover(&writes).check().unwrap();
    assert_eq!(report.verdict("lost-update"), Some(Verdict::Unknown));
    // Without a lock, every writer is a client.
    script(&writes)
        .check()
        .unwrap()
        .assert_proved("lost-update");
}

#[test]
fn resources_are_independent() {
    assert_violates(
        handover(&[(5, B, STORE, Write), (6, A, S3, Write), (7, A, S3, Write)]),
        &[],
    );
}

#[test]
fn a_renewal_extends_the_lease_and_continues_only_the_last_grant() {
    assert_violates(
        handover(&[(2, S1, A, Renew(3, 1))]),
        &["grant-overlap", "double-grant"],
    );
    assert_violates(handover(&[(8, S1, B, Renew(1, 2))]), &[]);
    assert_violates(handover(&[(8, S1, A, Renew(1, 1))]), &["token-order"]);
}

#[test]
fn a_lease_survives_a_fast_timer_and_a_crash() {
    let lines = [(2, S1, A, Grant(2, 1)), (6, S1, B, Grant(2, 2))];
    let overlaps = ["grant-overlap", "double-grant"];
    assert_violates(
        script(&lines).skip(["token-order"]).drift([S1], 50),
        &overlaps,
    );
    assert_violates(
        handover(&[]).skip(["token-order"]).crashes([S1], 1),
        &overlaps,
    );
}

#[test]
fn a_client_keeps_its_token_only_until_another_grant() {
    assert_violates(handover(&[(8, S1, B, Grant(1, 2))]), &[]);
    assert_violates(handover(&[(8, S1, B, Grant(1, 1))]), &["token-order"]);
    // The restarted server grants again, with the same token, while its first lease runs.
    assert_violates(script(&[(1, S1, A, Grant(9, 1))]).crashes([S1], 1), &[]);
    // B's grant counts although it has no token.
    let lines = [
        (1, S1, A, Grant(1, 1)),
        (3, S1, B, Lock),
        (4, S1, B, Unlock),
        (5, S1, A, Grant(1, 1)),
    ];
    assert_violates(script(&lines), &["token-order"]);
    assert_violates(script(&lines).delay(Unlimited), &["token-order"]);
}

#[test]
fn an_overlap_on_one_server_gets_no_advice_on_the_quorum() {
    let votes = [
        (1, S1, A, Lock),
        (2, S2, A, Lock),
        (3, S2, B, Lock),
        (4, S3, B, Lock),
    ];
    let report = script(&votes)
        .quorum(2)
        .skip(["grant-overlap"])
        .check()
        .unwrap();
    assert_contains(&report, "actor 4 grants actor 1 a lease");
    assert!(!report.to_string().contains("majority"), "{report}");
    let apart = script(&[(1, S1, A, Lock), (2, S3, B, Lock)]);
    assert_contains(apart.check().unwrap(), "Require a majority");
}

#[test]
fn what_cannot_be_judged_is_unknown() {
    let report = script(&[(1, A, STORE, Write)]).check().unwrap();
    assert_contains(report, "stale-overwrite  unknown: a client writes before");
    let report = handover(&[]).quorum(2).check().unwrap();
    assert_contains(
        report,
        "token-order    unknown: a client takes a token without a quorum",
    );
    let report = handover(&[(2, A, STORE, Write)])
        .crashes([STORE], 1)
        .check()
        .unwrap();
    assert_contains(report, "lost-update      unknown: a resource crashes");
}

#[test]
fn one_grant_and_one_write_prove_nothing() {
    let report = script(&[(1, S1, A, Grant(3, 1)), (2, A, STORE, Write)])
        .check()
        .unwrap();
    assert_eq!(
        Vec::from_iter(report.verdicts().map(|it| it.1)),
        [Verdict::Vacuous; 5]
    );
    assert_eq!(report.exit_code(), 3);
}

#[test]
#[should_panic = "not every property is proved"]
fn a_vacuous_property_does_not_pass_beside_a_proof() {
    let report = handover(&[(2, A, STORE, Write)]).check().unwrap();
    report.assert_passed();
}

#[test]
#[should_panic = "\"lost-update\" is vacuous"]
fn a_vacuous_property_fails_an_assertion() {
    let report = handover(&[(2, A, STORE, Write)]).check().unwrap();
    report.assert_proved("lost-update");
}

#[test]
fn a_property_whose_events_no_step_has_is_not_checked() {
    let leases = [(1, S1, A, Lock), (2, S1, A, Unlock), (3, S1, B, Lock)];
    let report = script(&leases).check().unwrap();
    report.assert_passed();
    assert_eq!(report.verdicts().count(), 2);
    for line in [
        "token-order: no step had an `Event::token`",
        "stale-overwrite, lost-update: no step had an `Event::write`",
    ] {
        assert_contains(&report, line);
    }
    let blind = handover(&[(2, A, STORE, BlindWrite), (5, B, STORE, BlindWrite)]);
    let report = blind.check().unwrap();
    report.assert_passed();
    report.assert_proved("stale-overwrite");
    assert_eq!(report.verdict("lost-update"), None);
}

#[test]
fn a_mapping_without_any_event_or_with_only_reads_of_the_data_is_vacuous() {
    let silent = script(&[]).invariant("true", |_| true).check().unwrap();
    assert_eq!(silent.verdict("grant-overlap"), Some(Verdict::Vacuous));
    let reading = handover(&[(2, A, STORE, Read)]).check().unwrap();
    assert_eq!(reading.verdict("lost-update"), Some(Verdict::Vacuous));
}

#[test]
fn events_that_may_lie_beyond_a_limit_leave_their_property_unknown() {
    let system = handover(&[(9, B, STORE, Write)])
        .skip(["grant-overlap", "double-grant", "token-order"])
        .sometimes("starts", |_| true);
    let report = system.max_states(5).check().unwrap();
    assert_eq!(report.verdict("lost-update"), Some(Verdict::Unknown));
}

#[test]
fn a_failed_check_still_finds_the_later_events() {
    let lines = [
        (2, S1, B, Grant(1, 1)),
        (5, B, STORE, Write),
        (6, A, STORE, Write),
    ];
    handover(&lines)
        .check()
        .unwrap()
        .assert_violated("lost-update");
}

#[test]
fn an_event_in_the_wrong_step_is_an_error() {
    let (a, server) = (Id::from(A), Id::from(S1));
    for (event, expected) in [
        (
            Event::grant(a, server, SECOND),
            "a step of actor 3 is mapped to an event of actor 0",
        ),
        (
            Event::grant(server, a, SECOND / 2),
            "a lease of 500ms does not fit",
        ),
        (Event::release(server, 9.into()), "an event names Id(9)"),
        (Event::write(server, a), "receives nothing from it"),
        (Event::read(server, B.into()), "sends it nothing"),
    ] {
        let system = handover(&[]).events(move |_| Some(event));
        assert_contains(system.check().unwrap_err(), expected);
    }
}

#[test]
fn a_version_shows_that_a_write_uses_the_older_of_two_reads() {
    for first in [WriteFrom(0, 1), BlindWrite] {
        let with = |write| {
            handover(&[
                (1, STORE, B, ValueAt(0)),
                (2, A, STORE, first),
                (5, STORE, B, ValueAt(1)),
                (6, B, STORE, write),
            ])
        };
        assert_violates(with(Write), &[]);
        assert_violates(with(WriteFrom(1, 2)).duplicates(1), &[]);
        assert_violates(with(WriteFrom(0, 1)), &["lost-update"]);
        assert_contains(
            with(WriteFrom(1, 1)).check().unwrap(),
            "unknown: a write does not increment",
        );
    }
}

#[test]
fn a_client_without_a_quorum_must_not_take_the_token_of_another() {
    let votes = [
        (1, S1, A, Lock),
        (2, S2, A, Grant(1, 7)),
        (4, S3, B, Grant(1, 7)),
    ];
    assert_violates(script(&votes).quorum(2), &["token-order"]);
}
