//! Tests of a thread's basis, from observations and signals alone. The oracle's tests cover whole programs.

use super::*;
use crate::interpreter::Observation::*;
use crate::interpreter::Provenance;
use crate::interpreter::observation::Window;
use crate::interpreter::signal::{Agent, Invocation, Signal};
use fencepost_language::program::{ClientId, DataId, ServiceId, ThreadId};

/// The threads of the client A are 0 and 1, and B has thread 2.
const OTHER: ThreadId = ThreadId(2);

fn harness() -> Harness {
    let service =
        "shared\n  d: data\noperation any-access\n  either\n    read d\n  or\n    write d\n";
    let access = "s.any-access at any server";
    let threads = format!("thread one\n  a: {access}\n  b: serve s.d\nthread two\n  {access}\n");
    Harness::new(&resolved(service, [&threads, access], None))
}

impl Harness {
    /// Whether an instant call with these observations loses an update.
    fn call(&mut self, thread: ThreadId, during: &[Observation], is_answered: bool) -> bool {
        let call = Invocation {
            thread,
            service: ServiceId(0),
            operation: 0,
        };
        self.monitors
            .observe_signal(&mut self.memory, &Signal::CallBegins(call));
        let outputs = self.watch(during);
        let reply = is_answered.then_some(Signal::ReplyArrives(call, 0));
        for signal in reply.into_iter().chain([Signal::CallEnds(call)]) {
            self.monitors.observe_signal(&mut self.memory, &signal);
        }
        outputs
            .iter()
            .any(|it| it.violated.contains(Property::LostUpdate))
    }

    fn reads(&mut self, thread: ThreadId) {
        self.call(thread, &[Read(thread, DataId(0))], true);
    }

    fn loses(&mut self, thread: ThreadId) -> bool {
        self.call(thread, &[wrote(thread)], true)
    }

    fn serves_stale(&mut self, from: Provenance) -> bool {
        self.serves_stale_in(from, Window::Now)
    }

    fn serves_stale_in(&mut self, from: Provenance, window: Window) -> bool {
        self.watch(&[Served(ThreadId(0), DataId(0), from, window)])[0]
            .violated
            .contains(Property::StaleRead)
    }
}

#[test]
fn a_read_counts_once_it_is_answered() {
    for is_answered in [false, true] {
        let mut harness = harness();
        assert!(!harness.loses(OTHER));
        harness.call(ThreadId(0), &[Read(ThreadId(0), DataId(0))], is_answered);
        assert_eq!(harness.loses(ThreadId(0)), !is_answered);
    }
}

#[test]
fn a_write_needs_an_answer_only_if_the_call_computed_it() {
    let is_next_lost = |during: &[Observation], is_answered| {
        let mut harness = harness();
        assert!(!harness.call(ThreadId(0), during, is_answered));
        harness.loses(ThreadId(0))
    };
    let increment = [Read(ThreadId(0), DataId(0)), wrote(ClientId(0))];
    assert!(!is_next_lost(&increment, true));
    assert!(is_next_lost(&increment, false));
    assert!(!is_next_lost(&[wrote(ClientId(0))], false));
}

#[test]
fn a_thread_has_the_read_of_another_only_if_that_starts_it() {
    for is_started in [false, true] {
        let mut harness = harness();
        harness.loses(OTHER);
        harness.reads(ThreadId(0));
        if is_started {
            harness.monitors.observe_signal(
                &mut harness.memory,
                &Signal::Starts(Agent::Thread(ThreadId(0)), ThreadId(1)),
            );
        }
        assert_eq!(harness.loses(ThreadId(1)), !is_started);
    }
}

#[test]
fn serving_a_replaced_value_is_a_stale_read() {
    let mut harness = harness();
    assert!(
        !harness.serves_stale(Provenance::LastRead),
        "the initial value is current"
    );
    harness.loses(OTHER);
    assert!(harness.serves_stale(Provenance::LastRead));
    harness.reads(ThreadId(0));
    assert!(!harness.serves_stale(Provenance::LastRead));
    harness.loses(OTHER);
    assert!(harness.serves_stale(Provenance::LastRead));
    assert!(harness.serves_stale(Provenance::Kept(false)));
    assert!(!harness.serves_stale(Provenance::Kept(true)));
}

#[test]
fn a_basis_that_is_replaced_during_a_request_is_stale_in_the_next() {
    let mut harness = harness();
    harness.reads(ThreadId(0));
    harness.loses(OTHER);
    harness.loses(OTHER);
    assert!(!harness.serves_stale_in(Provenance::LastRead, Window::Request));
    assert!(harness.serves_stale_in(Provenance::LastRead, Window::Now));
    harness
        .monitors
        .observe_signal(&mut harness.memory, &Signal::BeginsRequest(ThreadId(0)));
    harness.loses(OTHER);
    assert!(harness.serves_stale_in(Provenance::LastRead, Window::Request));
}

#[test]
fn a_write_does_not_outdate_another_value() {
    let small = fixtures::Small {
        data: vec![None; 2],
        ..Default::default()
    };
    let other = Wrote {
        thread: thread_of(B),
        data: DataId(1),
        from: Provenance::Nothing,
    };
    assert_eq!(
        violated_in(
            &small.program(),
            &[Read(thread_of(A), DataId(0)), other, wrote(A)]
        ),
        [""; 0]
    );
}
