//! Locks whose leases never overlap, although two clients can be at work.

use fencepost_actors::Observation::{Received, Sent, Timeout};
use fencepost_actors::{Checkable, Event, Limit::Unlimited, System, Verdict};
use stateright::actor::{Id, model_timeout};

use super::Input::{Fire, Receive, Start};
use super::{DATA, Node, after, lock, ms, nodes, timed};
use crate::toy::assert_contains;

const BELIEF: &str = "belief-overlap";

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub(crate) enum Msg {
    Acquire(u8),
    Granted(u8),
    Release(u8),
    Write(u8),
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub(crate) enum Timer {
    Ask,
    GiveUp,
    Done,
    Valid(u8),
    Expiry,
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub(crate) struct State {
    holder: Option<(Id, u8)>,
    attempt: u8,
    waits: bool,
    /// One bit for each attempt whose deadline has not passed.
    open: u8,
}

type Design = System<Node<State, Msg, Timer>>;

#[track_caller]
fn assert_overlaps(system: System<impl Checkable>) -> String {
    let report = system.check().unwrap();
    report.assert_proved("grant-overlap");
    report.assert_violated(BELIEF);
    assert_eq!(report.exit_code(), 1, "{report}");
    report.to_string()
}

#[track_caller]
fn assert_excludes(system: System<impl Checkable>) {
    let report = system.check().unwrap();
    report.assert_passed();
    report.assert_proved(BELIEF);
}

/// A client works from the answer that it accepts until it releases the lock.
fn with_work(system: Design, compares_attempt: bool) -> Design {
    system.events(move |seen| match seen {
        Received {
            dst,
            msg: &Msg::Granted(attempt),
            state,
            ..
        } if state.accepts(attempt, compares_attempt) => Some(Event::start_work(dst)),
        Sent {
            src,
            msg: Msg::Release(_),
            ..
        } => Some(Event::end_work(src)),
        _ => None,
    })
}

impl State {
    fn accepts(&self, attempt: u8, compares_attempt: bool) -> bool {
        self.waits && (attempt == self.attempt || !compares_attempt)
    }

    fn next_attempt(&mut self) -> Msg {
        (self.attempt, self.waits) = (self.attempt + 1, true);
        Msg::Acquire(self.attempt)
    }
}

/// A client that has waited for a second releases the lock, to clean up, and asks again.
fn giving_up(compares_attempt: bool) -> Design {
    let actors = nodes(
        &["Lock", "A", "B"],
        move |name, input, state: &mut State, o| match input {
            Start(_) if name != "Lock" => o.set_timer(Timer::Ask, model_timeout()),
            Fire(Timer::Ask) => {
                o.send(lock(), state.next_attempt());
                o.set_timer(Timer::GiveUp, after(1000));
            }
            Fire(_) => {
                state.waits = false;
                o.send(lock(), Msg::Release(0));
                if state.attempt < 2 {
                    o.set_timer(Timer::Ask, after(100));
                }
            }
            Receive(src, Msg::Acquire(attempt)) if state.holder.is_none() => {
                state.holder = Some((src, 0));
                o.send(src, Msg::Granted(attempt));
            }
            Receive(src, Msg::Release(_)) if state.holder == Some((src, 0)) => state.holder = None,
            Receive(_, Msg::Granted(attempt)) if state.accepts(attempt, compares_attempt) => {
                state.waits = false;
                o.cancel_timer(Timer::GiveUp);
                o.set_timer(Timer::Done, after(5000));
            }
            _ => {}
        },
    );
    with_grants(timed(actors).delay(ms(800)))
}

fn with_grants(system: Design) -> Design {
    system.events(|seen| match seen {
        Sent {
            src,
            dst,
            msg: Msg::Granted(_),
            ..
        } => Some(Event::grant(src, dst, Unlimited)),
        Received {
            src,
            dst,
            msg: &Msg::Release(attempt),
            state,
            ..
        } if state.holder == Some((src, attempt)) => Some(Event::release(dst, src)),
        _ => None,
    })
}

pub(crate) fn overlapping_without_data() -> Design {
    with_work(giving_up(false), false)
}

#[test]
fn a_late_answer_to_an_abandoned_attempt_lets_two_clients_work() {
    let report = assert_overlaps(overlapping_without_data());
    assert_contains(&report, "has not ended the work");
    assert_contains(report, "^ violates belief-overlap");
    assert_excludes(with_work(giving_up(true), true));
}

#[test]
fn a_program_without_work_events_is_told_so() {
    let report = giving_up(false).check().unwrap();
    report.assert_passed();
    assert_eq!(report.verdict(BELIEF), None);
    assert_contains(
        report,
        "belief-overlap (two clients in the critical section at the same time): no step had",
    );
}

#[test]
fn a_program_keeps_its_own_property_of_that_name() {
    let own = || giving_up(false).invariant(BELIEF, |_| true);
    let report = own().check().unwrap();
    report.assert_proved(BELIEF);
    assert!(!report.to_string().contains("start_work"), "{report}");
    assert_contains(with_work(own(), false).check().unwrap_err(), "is taken");
}

#[test]
fn the_property_can_be_the_only_one() {
    let alone = || giving_up(false).skip(["grant-overlap", "double-grant"]);
    assert_contains(alone().check().unwrap_err(), "no property to check");
    let reached_at_once = with_work(alone(), false).sometimes("starts", |_| true);
    reached_at_once.check().unwrap().assert_violated(BELIEF);
}

#[test]
fn work_that_ends_in_its_first_step_proves_nothing() {
    let system = giving_up(false).events(|seen| match seen {
        Received {
            dst,
            msg: Msg::Granted(_),
            ..
        } => vec![Event::start_work(dst), Event::end_work(dst)],
        _ => vec![],
    });
    assert_eq!(
        system.check().unwrap().verdict(BELIEF),
        Some(Verdict::Vacuous)
    );
}

#[test]
fn copies_of_an_earlier_attempt_let_two_clients_work() {
    let system = |compares_attempt, copies: u32| {
        let actors = nodes(
            &["Lock", "A", "B"],
            move |name, input, state: &mut State, o| match input {
                Start(_) if name != "Lock" => o.set_timer(Timer::Ask, model_timeout()),
                Fire(Timer::Ask) => o.send(lock(), state.next_attempt()),
                Fire(_) => {
                    o.send(lock(), Msg::Release(state.attempt));
                    if state.attempt < 2 && name == "A" {
                        o.set_timer(Timer::Ask, model_timeout());
                    }
                }
                Receive(src, Msg::Acquire(attempt)) if state.holder.is_none() => {
                    state.holder = Some((src, attempt));
                    o.send(src, Msg::Granted(attempt));
                }
                Receive(src, Msg::Release(attempt)) if state.holder == Some((src, attempt)) => {
                    state.holder = None;
                }
                Receive(_, Msg::Granted(attempt)) if state.accepts(attempt, compares_attempt) => {
                    state.waits = false;
                    o.set_timer(Timer::Done, model_timeout());
                }
                _ => {}
            },
        );
        let system = System::untimed().actors(actors).assume_no_real_clock();
        with_work(
            with_grants(system.reordering().duplicates(copies)),
            compares_attempt,
        )
    };
    assert_overlaps(system(false, 1));
    assert_overlaps(system(false, 2));
    assert_excludes(system(true, 2));
}

/// A lease lasts 60 s, and A renews it every 20 s. A client works until 59.9 s after its last request, or else
/// after the answer, which can take 5 s.
fn renewing(counts_from_request: bool) -> Design {
    let actors = nodes(
        &["Lock", "A", "B"],
        move |name, input, state: &mut State, o| match input {
            Start(_) if name != "Lock" => o.set_timer(Timer::Ask, model_timeout()),
            Fire(Timer::Ask) => {
                state.attempt += 1;
                state.open |= 1 << state.attempt;
                if counts_from_request {
                    o.set_timer(Timer::Valid(state.attempt), after(59_900));
                }
                o.send(lock(), Msg::Acquire(state.attempt));
                if state.attempt < 3 && name == "A" {
                    o.set_timer(Timer::Ask, after(20_000));
                }
            }
            Fire(Timer::Valid(attempt)) => {
                state.open &= !(1 << attempt);
                state.holder.take_if(|(_, last)| *last == attempt);
            }
            Fire(_) => state.holder = None,
            Receive(src, Msg::Acquire(attempt))
                if *state.holder.get_or_insert((src, 0)) == (src, 0) =>
            {
                o.set_timer(Timer::Expiry, after(60_000));
                o.send(src, Msg::Granted(attempt));
            }
            Receive(src, Msg::Granted(attempt)) if state.open & 1 << attempt != 0 => {
                state.holder = Some((src, attempt));
                if !counts_from_request {
                    o.set_timer(Timer::Valid(attempt), after(59_900));
                }
            }
            _ => {}
        },
    );
    timed(actors)
        .delay(ms(5000))
        .losses(Unlimited)
        .deadlines(|timer| matches!(timer, Timer::Valid(_)))
        .events(|seen| match seen {
            Sent {
                src,
                dst,
                msg: Msg::Granted(_),
                ..
            } => Some(Event::renew(src, dst, ms(60_000))),
            Received {
                dst,
                msg: Msg::Granted(attempt),
                state,
                ..
            } if state.open & 1 << attempt != 0 => Some(Event::start_work(dst)),
            Timeout {
                id,
                timer: &Timer::Valid(attempt),
                state,
                ..
            } if state.holder == Some((lock(), attempt)) => Some(Event::end_work(id)),
            _ => None,
        })
}

#[test]
fn a_lease_must_be_counted_from_the_request() {
    assert_contains(assert_overlaps(renewing(false)), "'s lease expires at");
    assert_excludes(renewing(true));
    assert_overlaps(renewing(true).drift([1, 2], 1));
}

#[test]
fn a_deadline_ends_the_work_of_a_paused_client() {
    assert_excludes(renewing(true).pauses([1, 2], 1, Unlimited));
}

/// A lease lasts 10 s. A client works for `work` milliseconds, and writes its token at the start or at the end.
pub(crate) fn writing(work: u64, writes_last: bool, has_fence: bool) -> Design {
    let actors = nodes(
        &["Lock", "A", "B", "Store"],
        move |name, input, state: &mut State, o| match input {
            Start(_) if name.len() == 1 => o.set_timer(Timer::Ask, model_timeout()),
            Fire(Timer::Ask) => o.send(lock(), Msg::Acquire(0)),
            Fire(Timer::Done) if writes_last => o.send(3.into(), Msg::Write(state.attempt)),
            Fire(Timer::Expiry) => state.holder = None,
            Receive(src, Msg::Acquire(_)) if state.holder.is_none() => {
                (state.holder, state.attempt) = (Some((src, 0)), state.attempt + 1);
                o.set_timer(Timer::Expiry, after(10_000));
                o.send(src, Msg::Granted(state.attempt));
            }
            Receive(_, Msg::Granted(token)) => {
                state.attempt = token;
                o.set_timer(Timer::Done, after(work));
                if !writes_last {
                    o.send(3.into(), Msg::Write(token));
                }
            }
            Receive(_, Msg::Write(token)) if has_fence => state.attempt = state.attempt.max(token),
            _ => {}
        },
    );
    timed(actors).events(|seen| match seen {
        Sent {
            src,
            dst,
            msg: Msg::Granted(_),
            ..
        } => Some(Event::grant(src, dst, ms(10_000))),
        Received {
            dst,
            msg: Msg::Granted(_),
            ..
        } => Some(Event::start_work(dst)),
        Timeout {
            id,
            timer: Timer::Done,
            ..
        } => Some(Event::end_work(id)),
        Received {
            src,
            dst,
            msg: Msg::Write(token),
            state,
            ..
        } if *token >= state.attempt => Some(Event::blind_write(dst, src)),
        _ => None,
    })
}

#[test]
fn a_paused_client_is_at_work_and_a_crashed_one_is_not() {
    let short = || writing(1000, true, true).skip(DATA);
    assert_excludes(short());
    assert_overlaps(short().pauses([1], 1, Unlimited));
    assert_excludes(short().crashes([1], 1));
}

#[test]
fn a_fence_makes_the_overlap_tolerated() {
    let system = writing(1000, true, true).pauses([1], 1, Unlimited);
    let report = system.check().unwrap();
    report.assert_violated(BELIEF);
    report.assert_passed();
    assert_contains(&report, "belief-overlap   tolerated: ");
    assert!(!report.to_string().contains("violates"), "{report}");
}

#[test]
fn writes_that_happen_to_arrive_in_order_excuse_no_overlap() {
    let system = writing(15_000, false, false);
    system.check().unwrap().assert_proved("stale-overwrite");
    assert_overlaps(system);
}
