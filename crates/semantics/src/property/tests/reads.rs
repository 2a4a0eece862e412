//! Tests of a thread's last read when replies are lost and when threads share their reads.

use fencepost_language::program::Machine;

use super::*;
use crate::interpreter::Observation::*;
use crate::interpreter::signal::Signal;

/// Whether A's write is a lost update after `before` and an instant call that spans `during`.
fn is_lost(before: &[Observation], during: &[Observation], is_answered: bool) -> bool {
    let mut program = fixtures::Small::default().program();
    let read = &mut program.services[1].operations[0];
    (read.can_read, read.waits) = (vec![0], true);
    let mut harness = Harness::new(&program);
    let slots = harness.monitors.signal_slots(A, 0);
    assert_eq!(slots.len(), 2, "the last read and the unanswered one");
    assert_eq!(harness.monitors.touches(&Read(A, 0)).reads.len(), 2);
    harness.watch(before);
    harness
        .monitors
        .signal(&mut harness.memory, &Signal::ReadBegins(A, 0));
    harness.watch(during);
    harness
        .monitors
        .signal(&mut harness.memory, &Signal::ReadEnds(A, 0, is_answered));
    for at in slots.into_iter().map(usize::from) {
        assert!(harness.memory[at] <= harness.monitors.slots()[at].most);
    }
    harness.watch(&[wrote(A)])[0]
        .violated
        .contains(Property::LostUpdate)
}

#[test]
fn a_read_counts_once_it_is_answered() {
    let outdated = [Read(A, 0), wrote(B)];
    assert!(!is_lost(&outdated, &[Read(A, 0), Stopped(B)], true));
    assert!(is_lost(&outdated, &[Read(A, 0)], false));
    assert!(is_lost(&outdated, &[Read(A, 0), Stopped(A)], true));
    assert!(
        is_lost(&outdated, &[Forgot(B, 0)], true),
        "the call read nothing"
    );
    assert!(is_lost(&[], &outdated, true));
    assert!(!is_lost(&[], &outdated, false));
}

#[test]
fn a_write_needs_an_answer_only_if_the_call_computed_it() {
    let (read, increment) = ([Read(A, 0)], [Read(A, 0), wrote(A)]);
    assert!(!is_lost(&read, &increment, true));
    assert!(is_lost(&read, &increment, false));
    assert!(!is_lost(&read, &[wrote(A)], false));
}

#[test]
fn a_shared_read_lasts_until_its_own_node_restarts() {
    let service = "shared\n  d: data\noperation get\n  read d\noperation put\n  write d\n";
    let split =
        "thread one\n  load: s.get at any server\nthread two\n  save: s.put at any server\n";
    let program = resolved(service, [split, "save: s.put at any server\n"], None);
    let lost = |node| {
        let history = [
            Read(0, 0),
            wrote(2),
            Restarted(Machine::Node(node)),
            wrote(1),
        ];
        violated_in(&program, &history).contains(&"lost-update")
    };
    assert!(!lost(A));
    assert!(lost(B));
}

#[test]
fn a_write_does_not_outdate_another_value() {
    let small = fixtures::Small {
        data: vec![None; 2],
        ..Default::default()
    };
    let other = Wrote {
        thread: B,
        data: 1,
        from: crate::interpreter::Provenance::Nothing,
    };
    assert_eq!(
        violated_in(&small.program(), &[Read(A, 0), other, wrote(A)]),
        [""; 0]
    );
}
