//! Tests of the analysis that decides which slots the monitors allocate, and their ranges.

use fencepost_language::program::{
    Base, DataId, Domain, Expr, IdRange, Literal, LockId, PathStep, Place, ServiceId, ThreadId,
    Type,
};

use super::*;
use crate::property::fixtures::{
    Small, binary, grant_to, load, number, owner, place, range, unknown,
};
use crate::property::uses::highest;

#[test]
fn a_lock_can_be_granted_to_a_client_that_never_calls() {
    // The recipient; whether A and B can be granted the lock; whether the grant can clear it.
    for (to, expected, clears) in [
        (Expr::Caller, [true, false], false),
        (Expr::Value(Literal::Client(B)), [false, true], true),
        (Expr::Value(Literal::None), [false, false], true),
        (load(Type::Client), [true, true], true),
    ] {
        let grant = grant_to(to);
        assert_eq!(Uses::cleared(&grant).is_some(), clears);
        let mut program = Small {
            acquire: vec![grant],
            ..Small::default()
        }
        .program();
        program.threads[ThreadId(1)].client = A;
        let uses = Uses::of(&program);
        assert_eq!(
            [A, B].map(|it| uses.can_be_granted(it, LockId(0))),
            expected
        );
        assert_eq!(uses.is_granted(LockId(0)), expected.contains(&true));
        assert_eq!(program.is_granted_to_others(LockId(0)), expected[1]);
        assert!(
            !uses.is_granted(LockId(1))
                && !program.is_granted_to_others(LockId(1))
                && !uses.can_be_granted(A, LockId(1))
        );
    }
}

#[test]
fn only_an_assignment_to_a_lock_clears_it() {
    let clears = |place| Uses::cleared(&Instruction::Set(place, load(Type::Client))).is_some();
    assert!(clears(owner()));
    assert!(!clears(fixtures::token()));
}

#[test]
fn an_indexed_field_can_be_any_lock_of_its_table() {
    let path = vec![PathStep::Index(number(2), Domain::Number(2, 6))];
    assert_eq!(
        Small::default()
            .program()
            .locks_of(&Place { path, ..owner() }),
        IdRange::new(LockId(0), LockId(5))
    );
}

#[test]
fn a_message_reaches_the_data_of_another_server_only_by_forwarding() {
    // Whether a message to server 0 can access the value of each server.
    let reached = |body: &str, writes| {
        let service = format!("state\n  d: data\noperation run\n  {body}\n");
        let program = resolved(
            &service,
            ["one: s.run at any server\n"; 2],
            Some(Delay::new(1, 1)),
        );
        [0, 1]
            .map(DataId)
            .map(|data| Uses::of(&program).can_touch(&program.network.links[0], data, writes))
    };
    assert_eq!(reached("read d", false), [true, false]);
    assert_eq!(reached("read d", true), [false, false]);
    assert_eq!(reached("write d blind", true), [true, false]);
    assert_eq!(
        reached("send put to others\noperation put\n  write d blind", true),
        [true, true]
    );
}

#[test]
fn lease_lengths_are_bounded_by_their_types() {
    let left = Expr::LeftOf(place(Base::Local(0), Type::Timer(4)));
    let either = Expr::Choose(unknown().into(), left.into(), load(range(0, 5)).into());
    assert_eq!(highest(&binary(Expr::Plus, either, number(3))), Some(8));
    let program = Small {
        longest: vec![None; 2],
        ..Small::default()
    }
    .program();
    assert_eq!(
        [0, 1]
            .map(LockId)
            .map(|lock| Uses::of(&program).longest_promise(&program, lock)),
        [10, 0]
    );
}

#[test]
fn unused_locks_and_values_need_no_slots() {
    let mut program = Small {
        longest: vec![None; 2],
        data: vec![None; 2],
        ..Small::default()
    }
    .program();
    program.services[ServiceId(1)].servers = 2;
    let uses = Uses::of(&program);
    assert!(!uses.can_write(A, DataId(1)));
    assert!(uses.clearing(LockId(1)).is_empty());
}
