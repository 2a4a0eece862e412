//! Tests of which properties apply to which programs.

use fencepost_language::program::{Base, Basis, Expr, Instruction, LockId, Type};

use super::*;
use crate::property::fixtures::{
    LOCK, RELEASE, Small, call, checked_release, hold, number, place, value,
};

fn not_asked(small: &Small) -> Vec<(&'static str, String)> {
    let program = small.program();
    let reason = |property: Property| Some((property.name(), property.not_asked(&program)?));
    Property::ALL.into_iter().filter_map(reason).collect()
}

fn names(small: &Small) -> Vec<&'static str> {
    not_asked(small).into_iter().map(|(name, _)| name).collect()
}

/// A program with some of the worker's instructions removed.
fn without(is_left_out: impl Fn(&Instruction) -> bool) -> Small {
    let mut small = Small::default();
    for line in small.worker.iter_mut().filter(|line| is_left_out(line)) {
        *line = Instruction::Step;
    }
    small
}

#[test]
fn every_property_applies_to_the_full_test_program() {
    assert_eq!(not_asked(&Small::default()), []);
}

#[test]
fn a_property_needs_the_instructions_that_it_observes() {
    assert_eq!(
        names(&without(|line| matches!(line, Instruction::Effect(..)))),
        ["duplicate-effect", "stale-decision"]
    );
    assert_eq!(
        names(&without(|line| matches!(line, Instruction::Serve(_)))),
        ["stale-read"]
    );
    // The retried acquisition still asks for the lock.
    assert!(names(&without(|line| matches!(line, Instruction::Want(_)))).is_empty());
    let is_annotation =
        |line: &Instruction| matches!(line, Instruction::Want(_) | Instruction::Hold { .. });
    assert!(names(&without(is_annotation)).ends_with(&["stuck-lock", "work-done"]));
    assert_eq!(
        names(&without(|line| matches!(line, Instruction::Hold { .. }))),
        [
            "token-order",
            "belief-overlap",
            "stale-decision",
            "belief-without-end"
        ]
    );
}

#[test]
fn token_order_needs_a_hold_with_a_token() {
    let mut small = Small::default();
    let held = small
        .worker
        .iter()
        .position(|line| *line == hold())
        .unwrap();
    small.worker[held] = Instruction::Hold {
        lock: LockId(0),
        while_: None,
        with: None,
    };
    let reason = "no `hold` has a fencing token (`hold with …`)";
    assert_eq!(not_asked(&small), [("token-order", reason.to_owned())]);
}

#[test]
fn uncalled_operations_make_no_property_apply() {
    let small = without(|line| matches!(line, Instruction::Call(call) if call.service != LOCK));
    assert_eq!(
        names(&small),
        [
            "stale-overwrite",
            "lost-update",
            "stale-decision",
            "false-rejection",
            "unlocked-write",
            "work-done"
        ]
    );
}

#[test]
fn properties_about_grants_need_a_grant() {
    let small = Small {
        acquire: vec![Instruction::Refuse],
        ..Small::default()
    };
    assert_eq!(
        names(&small),
        [
            "grant-overlap",
            "double-grant",
            "token-order",
            "foreign-release",
            "stale-overwrite",
            "false-rejection",
            "unlocked-write"
        ]
    );
}

#[test]
fn an_owner_check_rules_out_foreign_release() {
    let small = |release: Vec<Instruction>| {
        names(&Small {
            release,
            ..Small::default()
        })
    };
    assert_eq!(small(checked_release()), ["foreign-release"]);
    // A wait invalidates the owner check.
    let mut slow = checked_release();
    slow.insert(
        1,
        Instruction::Wait {
            least: number(0),
            most: None,
        },
    );
    slow[0] = Instruction::Branch(crate::property::fixtures::owner_is(Expr::Caller), 3);
    assert_eq!(small(slow), [""; 0]);
    let never = without(|line| *line == call(LOCK, RELEASE, None));
    assert_eq!(names(&never), ["foreign-release"]);
}

#[test]
fn false_rejection_needs_a_write_that_can_be_refused() {
    let write = vec![
        Instruction::Step,
        Instruction::Write(value(), Basis::LastRead),
        Instruction::End,
    ];
    let small = Small {
        write,
        ..Small::default()
    };
    assert_eq!(names(&small), ["false-rejection"]);
}

#[test]
fn lost_update_does_not_apply_to_blind_writes() {
    let mut small = Small::default();
    small.write[1] = Instruction::Write(value(), Basis::Blind);
    assert_eq!(names(&small), ["lost-update"]);
}

#[test]
fn untrackable_jobs_trip_a_guard() {
    let mut small = Small::default();
    assert!(!Property::has_untracked_jobs(&small.program()));
    let record = place(Base::Local(0), Type::Record(Vec::new()));
    small
        .worker
        .push(Instruction::Effect(0, Some(Expr::Load(record))));
    assert!(not_asked(&small).is_empty());
    assert!(Property::has_untracked_jobs(&small.program()));
}

#[test]
fn too_many_clients_for_the_liveness_facts_trip_a_guard() {
    let small = |count| Small {
        clients: vec!["A"; count],
        ..Small::default()
    };
    let lacks_loops = |count| {
        Monitors::new(&small(count).program(), Property::ALL.into_iter().collect()).lacks_loops()
    };
    assert!(!lacks_loops(21));
    assert!(lacks_loops(45));
}

#[test]
fn names_round_trip_and_properties_are_sorted() {
    for property in Property::ALL {
        assert_eq!(Property::from_name(property.name()), Some(property));
    }
    let order: Vec<_> = Property::ALL.into_iter().collect();
    assert!(order.is_sorted());
}
