//! The conditions of the partial-order reduction. Each system gets a wrong verdict without its own.

use std::{ops::Range, time::Duration};

use fencepost_actors::Observation::{Received, Sent};
use fencepost_actors::Verdict::{self, Proved, Unknown, Violated};
use fencepost_actors::{Event, Limit::Unlimited, Observation, System};
use stateright::actor::{Id, Out, model_timeout};

use crate::toy::Input::{Msg, Random, Start, Timeout};
use crate::toy::{BAD, SECOND, Toy, after, assert_contains, idle, system, toy};

// The messages that `lock_events` maps. A token is the message minus `TOKEN`.
const GRANTED: u32 = 50;
const RELEASE: u32 = 51;
const TOKEN: u32 = 60;

/// Requires the verdict with and without the reduction.
#[track_caller]
fn assert_verdict(system: System<Toy>, property: &str, expected: Verdict) {
    let reduced = system.check().unwrap();
    let full = system.no_reductions().check().unwrap();
    assert_eq!(full.verdict(property), Some(expected), "{full}");
    assert_eq!(reduced.verdict(property), Some(expected), "{reduced}");
}

/// The states with and without the reduction.
fn states(system: System<Toy>) -> [usize; 2] {
    [system.check(), system.no_reductions().check()].map(|report| report.unwrap().states())
}

/// No message is ever due, so an invisible move is made only before a visible one.
fn slow(toys: impl IntoIterator<Item = Toy>) -> System<Toy> {
    system(toys).delay(Unlimited)
}

fn send(o: &mut Out<Toy>, dst: usize, msg: u32) {
    o.send(dst.into(), msg);
}

/// Sends these messages to `dst` when it starts.
fn sender(dst: usize, messages: &'static [u32]) -> Toy {
    toy(move |input, _, o| {
        if let Start(_) = input {
            messages.iter().for_each(|msg| send(o, dst, *msg));
        }
    })
}

/// Its state is the sum of its messages, until that is `bad_sum`.
fn adder(bad_sum: u32) -> Toy {
    toy(move |input, sum, _| {
        if let Msg(number) = input {
            *sum += number;
            if *sum == bad_sum {
                *sum = BAD;
            }
        }
    })
}

/// Answers message 1 with a grant to `client`.
fn server(client: usize) -> Toy {
    toy(move |input, _, o| {
        if let Msg(1) = input {
            send(o, client, GRANTED);
        }
    })
}

fn lock_events(seen: Observation<Toy>) -> Option<Event> {
    match seen {
        Sent {
            src,
            dst,
            msg: &GRANTED,
            ..
        } => Some(Event::grant(src, dst, Unlimited)),
        Sent { src, msg, .. } if *msg >= TOKEN => Some(Event::token(src, (msg - TOKEN).into())),
        Received {
            src,
            dst,
            msg: &RELEASE,
            ..
        } => Some(Event::release(dst, src)),
        _ => None,
    }
}

#[test]
fn counted_replies_add_no_states() {
    let voters = || [sender(3, &[1]), sender(3, &[1]), sender(3, &[1]), adder(9)];
    assert_eq!(states(system(voters())), [2, 8]);
    assert_eq!(states(slow(voters())), [1, 8]);
}

#[test]
fn a_bounded_delay_turns_the_reduction_off() {
    let [reduced, full] = states(
        system([sender(1, &[1, 1, 1]), adder(9)])
            .delay(SECOND)
            .losses(1),
    );
    assert_eq!(reduced, full);
    let asker = toy(|input, state, o| match input {
        Start(_) => o.set_timer(0, model_timeout()),
        _ => *state += 1,
    });
    let [reduced, full] = states(system([sender(1, &[1]), asker]).delay(SECOND));
    assert_eq!(reduced, full);
}

#[test]
fn lockstep_turns_the_reduction_off() {
    let caller = toy(|_, _, o| o.broadcast(&Id::vec_from(1..3), &1));
    let servers = system([caller, adder(9), adder(9), sender(4, &[1, 1]), adder(9)]);
    assert_eq!(states(servers.lockstep([1, 2])), [6, 6]);
}

#[test]
fn a_boundary_turns_the_reduction_off() {
    let follower = toy(|input, state, o| match input {
        Start(_) => o.set_timer(0, model_timeout()),
        _ => {
            *state = 1;
            send(o, 3, 1);
        }
    });
    let system = slow([sender(1, &[1]), adder(9), follower, adder(1)])
        .boundary("in turn", |state| state.actor(2) <= state.actor(1));
    assert_verdict(system, "good", Violated);
}

#[test]
fn a_time_limit_turns_the_reduction_off() {
    let system = slow([sender(1, &[1]), adder(9)])
        .never_longer_than("brief", SECOND, |state| state.actor(1) == Some(&1));
    assert_verdict(system, "brief", Violated);
}

#[test]
fn a_send_is_visible() {
    let relay = toy(|input, _, o| {
        if let Msg(number) = input {
            send(o, 2, number);
        }
    });
    assert_verdict(slow([sender(1, &[1]), relay, adder(1)]), "good", Violated);
}

#[test]
fn a_new_timer_is_visible() {
    let actor = toy(|input, state, o| match input {
        Msg(_) => o.set_timer(0, after(1)),
        Timeout(_) => *state = BAD,
        _ => {}
    });
    assert_verdict(slow([sender(1, &[1]), actor]), "good", Violated);
}

#[test]
fn a_new_choice_is_visible() {
    let actor = toy(|input, state, o| match input {
        Msg(_) => o.choose_random("choice", vec![0]),
        Random(_) => *state = BAD,
        _ => {}
    });
    assert_verdict(slow([sender(1, &[1]), actor]), "good", Violated);
}

#[test]
fn a_save_is_visible() {
    let actor = toy(|input, _, o| {
        if let Msg(number) = input {
            o.save(number);
        }
    });
    let system =
        slow([sender(1, &[1]), actor]).invariant("empty", |state| state.storage(1).is_none());
    assert_verdict(system, "empty", Violated);
}

/// Actor 2 receives a message from each of the others, and does nothing but the event.
fn on_receipt(event: fn(Id, Id) -> Event) -> System<Toy> {
    slow([sender(2, &[1]), sender(2, &[1]), idle()]).events(move |seen| match seen {
        Received { src, dst, .. } => Some(event(dst, src)),
        _ => None,
    })
}

#[test]
fn an_event_is_visible() {
    let grants = on_receipt(|server, client| Event::grant(server, client, Unlimited));
    assert_verdict(grants, "grant-overlap", Violated);
    assert_verdict(on_receipt(Event::write), "lost-update", Violated);
}

#[test]
fn the_start_of_work_is_visible() {
    let system = slow([sender(1, &[1]), sender(0, &[1])]).events(|seen| match seen {
        Received { dst, .. } => Some(Event::start_work(dst)),
        _ => None,
    });
    assert_verdict(system, "belief-overlap", Violated);
}

#[test]
fn a_release_of_another_client_is_visible() {
    let system = slow([idle(), sender(2, &[1]), sender(0, &[GRANTED])])
        .events(lock_events)
        .events(|seen| match seen {
            Received { dst, msg: 1, .. } => Some(Event::release(dst, 0.into())),
            _ => None,
        });
    assert_verdict(system, "grant-overlap", Unknown);
}

#[test]
fn a_release_by_another_actor_is_an_error() {
    let system = on_receipt(|_, client| Event::release(client, client));
    assert_contains(system.check().unwrap_err(), "is mapped to an event of");
}

#[test]
fn a_panic_is_visible() {
    let actor = toy(|input, state, _| match input {
        Msg(1) => *state = 1,
        Msg(_) => panic!("the second message"),
        _ => {}
    });
    assert_verdict(slow([sender(1, &[1, 2]), actor]), "panic", Violated);
}

/// The same write is a retry, unless its client has read before it sends it.
#[test]
fn the_answer_to_a_read_is_visible() {
    let client = toy(|input, state, o| match input {
        Start(_) => {
            [1, 2].into_iter().for_each(|msg| send(o, 1, msg));
            o.set_timer(0, after(1));
        }
        Timeout(_) => send(o, 1, 2),
        _ => *state = 1,
    });
    let resource = toy(|input, _, o| {
        if let Msg(1) = input {
            send(o, 0, 3);
        }
    });
    let system = slow([client, resource]).events(|seen| match seen {
        Sent {
            src, dst, msg: 3, ..
        } => Some(Event::versioned_read(src, dst, 0)),
        Received {
            src, dst, msg: 2, ..
        } => Some(Event::versioned_write(dst, src, 0, 1)),
        _ => None,
    });
    assert_verdict(system, "lost-update", Violated);
}

/// One message stands for all resends. The receiver needs three of them after another message.
#[test]
fn a_folded_resend_is_visible() {
    let resender = toy(|input, _, o| {
        if let Timeout(_) = input {
            send(o, 2, 1);
        }
        o.set_timer(0, model_timeout());
    });
    let receiver = toy(|input, state, _| match (input, *state) {
        (Msg(1), 1 | 2) | (Msg(2), 0) => *state += 1,
        (Msg(1), 3) => *state = BAD,
        _ => {}
    });
    assert_verdict(
        slow([resender, sender(2, &[2]), receiver]),
        "good",
        Violated,
    );
}

/// No single move changes the invariant. Ten actors have too many combinations to try.
#[test]
fn a_condition_notices_the_moves_of_several_actors() {
    for count in [2, 10] {
        let caller = toy(move |_, _, o| o.broadcast(&Id::vec_from(1..=count), &1));
        let system = slow([caller])
            .actors((0..count).map(|_| adder(9)))
            .invariant("some", move |state| {
                state.actors().sum::<u32>() as usize != count
            });
        assert_verdict(system, "some", Violated);
    }
}

#[test]
fn sometimes_notices_a_move() {
    let system =
        slow([sender(1, &[1]), adder(9)]).sometimes("one", |state| state.actor(1) == Some(&1));
    assert_verdict(system, "one", Proved);
}

/// The client takes token 5 from actor 1, releases that lease, and asks the second server.
/// For that lease it takes token 3, which is too low if the lease starts a new grant.
fn two_servers(second: Toy) -> System<Toy> {
    let client = toy(|input, grants, o| match (input, *grants) {
        (Msg(GRANTED), 0) => {
            *grants = 1;
            send(o, 0, TOKEN + 5);
            send(o, 1, RELEASE);
            send(o, 2, 1);
        }
        (Msg(GRANTED), _) => send(o, 0, TOKEN + 3),
        _ => {}
    });
    slow([client, sender(0, &[GRANTED]), second]).events(lock_events)
}

#[test]
fn a_grant_elsewhere_notices_a_release() {
    assert_verdict(two_servers(server(0)), "token-order", Violated);
}

#[test]
fn a_grant_by_a_choice_notices_a_release() {
    let chooser = toy(|input, _, o| match input {
        Msg(_) => o.choose_random("choice", vec![0]),
        Random(_) => send(o, 0, GRANTED),
        _ => {}
    });
    assert_verdict(two_servers(chooser), "token-order", Violated);
}

#[test]
fn a_grant_at_a_start_notices_a_release() {
    let system = two_servers(sender(0, &[GRANTED])).late_starts([2]);
    assert_verdict(system, "token-order", Violated);
}

/// The second server grants at a deadline. The client releases only after that, so the grant
/// follows the release only if it waits for the end of a pause.
#[test]
fn a_grant_after_a_pause_notices_a_release() {
    let client = toy(|input, grants, o| match (input, *grants) {
        (Msg(GRANTED), 0) => {
            *grants = 1;
            o.set_timer(0, after(2));
        }
        (Timeout(_), _) => {
            *grants = 2;
            send(o, 0, TOKEN + 5);
            send(o, 1, RELEASE);
        }
        (Msg(GRANTED), 2) => send(o, 0, TOKEN + 3),
        _ => {}
    });
    let second = toy(|input, _, o| match input {
        Start(_) => o.set_timer(1, after(1)),
        _ => send(o, 0, GRANTED),
    });
    let system = slow([client, sender(0, &[GRANTED]), second])
        .events(lock_events)
        .deadlines(|timer| *timer == 1)
        .pauses([2], 1, Unlimited);
    assert_verdict(system, "token-order", Violated);
}

/// The first server handles the release, and pauses before it answers message 2. Only then does
/// the client ask the second server, and it takes its token only if the answer has still not come.
#[test]
fn a_grant_in_a_pause_notices_an_earlier_release() {
    let client = toy(|input, state, o| match (input, *state) {
        (Msg(GRANTED), 0) => {
            *state = 1;
            send(o, 0, TOKEN + 5);
            send(o, 1, RELEASE);
            send(o, 1, 2);
            o.set_timer(0, after(1));
        }
        (Timeout(0), _) => send(o, 2, 1),
        (Msg(GRANTED), _) => o.set_timer(1, after(1)),
        (Timeout(1), 1) => send(o, 0, TOKEN + 3),
        (Msg(3), _) => *state = 2,
        _ => {}
    });
    let first = toy(|input, _, o| match input {
        Start(_) => send(o, 0, GRANTED),
        Msg(2) => send(o, 0, 3),
        _ => {}
    });
    let system = system([client, first, server(0)])
        .events(lock_events)
        .pauses([1], 1, Unlimited);
    assert_verdict(system, "token-order", Violated);
}

/// The deadline must fire after the first message, and the second must wait for another second.
#[test]
fn a_deadline_in_a_pause_notices_an_earlier_move() {
    let actor = toy(|input, state, o| match (input, *state) {
        (Start(_), _) => o.set_timer(0, after(1)),
        (Msg(1), 0) | (Timeout(_), 1) => *state += 1,
        (Msg(2), 2) => send(o, 2, 1),
        _ => *state = 9,
    });
    let observer = toy(|input, state, o| match (input, *state) {
        (Start(_), _) => o.set_timer(1, after(2)),
        (Timeout(_), _) => *state = 1,
        (Msg(_), 1) => *state = BAD,
        _ => {}
    });
    let system = system([sender(1, &[1, 2]), actor, observer])
        .deadlines(|timer| *timer == 0)
        .pauses([1], 1, Unlimited);
    assert_verdict(system, "good", Violated);
}

/// Actor 1 grants to actor 0, which takes token 5, and then to actor 2. That client hears of its
/// grant only before its crash, and takes token 3 after it.
#[test]
fn a_crash_can_follow_an_invisible_move() {
    let first = toy(|input, _, o| {
        if let Msg(GRANTED) = input {
            send(o, 0, TOKEN + 5);
            send(o, 1, 1);
        }
    });
    let server = toy(|input, _, o| match input {
        Start(_) => send(o, 0, GRANTED),
        _ => send(o, 2, GRANTED),
    });
    let second = toy(|input, state, o| match input {
        Start(None) => o.save(0),
        Start(Some(_)) => send(o, 0, TOKEN + 3),
        _ => *state = 1,
    });
    let system = slow([first, server, second]).events(lock_events);
    assert_verdict(system.crashes([2], 1), "token-order", Violated);
}

#[test]
fn a_choice_can_follow_an_invisible_move() {
    let actor = toy(|input, state, o| match (input, *state) {
        (Start(_), _) => o.choose_random("choice", vec![0]),
        (Msg(_), _) => *state = 1,
        (Random(_), 1) => *state = BAD,
        _ => {}
    });
    assert_verdict(slow([sender(1, &[1]), actor]), "good", Violated);
}

#[test]
fn a_loss_or_a_duplicate_can_follow_an_invisible_move() {
    let adding_to = |sum| slow([sender(1, &[1, 2, 4]), adder(sum)]);
    assert_verdict(adding_to(5).losses(1), "good", Violated);
    assert_verdict(adding_to(9).duplicates(1), "good", Violated);
}

/// Actor 2 answers late only if it pauses, while actor 3 gets rid of its message.
#[test]
fn an_actor_can_pause_after_the_invisible_moves_of_others() {
    let asker = toy(|input, state, o| match (input, *state) {
        (Start(_), _) => {
            o.set_timer(0, after(1));
            send(o, 2, 1);
        }
        (Msg(_), _) => *state = 1,
        (Timeout(_), 0) => *state = BAD,
        _ => {}
    });
    let system = system([asker, sender(3, &[1]), server(0), adder(9)]);
    assert_verdict(system.pauses([2], 1, Unlimited), "good", Violated);
}

/// Both orders end in the same state, but only the second has the client act on its grant.
#[test]
fn orders_that_ignore_different_messages_stay_apart() {
    let client = toy(|input, state, o| match input {
        Start(_) => o.set_timer(0, after(1)),
        Msg(_) => *state = 1,
        _ => send(o, 0, TOKEN + 3),
    });
    let rival = toy(|input, _, o| {
        if let Msg(GRANTED) = input {
            send(o, 0, TOKEN + 5);
        }
    });
    let server = toy(|input, _, o| {
        if let Start(_) = input {
            o.broadcast(&Id::vec_from([1, 3]), &GRANTED);
        }
    });
    let system = system([sender(3, &[1]), rival, server, client]).events(lock_events);
    assert_verdict(system, "token-order", Violated);
}

/// Both orders end in the same state, but only the second keeps the lease.
#[test]
fn orders_that_release_different_leases_stay_apart() {
    let server = toy(|input, count, o| match input {
        Start(_) => {
            send(o, 0, GRANTED);
            o.set_timer(0, after(1));
        }
        Msg(_) => *count += 1,
        _ => send(o, 1, GRANTED),
    });
    let system = system([sender(2, &[1]), sender(2, &[1]), server])
        .events(lock_events)
        .events(|seen| match seen {
            Received {
                src,
                dst,
                msg: 1,
                state: 0,
                ..
            } if src == 0.into() => Some(Event::release(dst, src)),
            _ => None,
        });
    assert_verdict(system, "grant-overlap", Violated);
}

/// Turns bad if timer 0 or 1, which cancel each other, fires before 2 s. A timer that can fire at
/// any time finds that out: it starts one of 2 s, which then beats one of 4 s from the start.
fn early_timer_is_bad(first: Range<Duration>, second: Range<Duration>) -> System<Toy> {
    system([toy(move |input, state, o| match (input, *state) {
        (Start(_), _) => {
            o.set_timer(0, first.clone());
            o.set_timer(1, second.clone());
            o.set_timer(2, model_timeout());
            o.set_timer(4, after(4));
        }
        (Timeout(fired @ (0 | 1)), _) => {
            *state = 1;
            o.cancel_timer(1 - fired);
        }
        (Timeout(2), 1) => o.set_timer(3, after(2)),
        (Timeout(3), 1) => *state = BAD,
        (Timeout(4), 1) => *state = 2,
        _ => {}
    })])
}

#[test]
fn orders_that_fire_different_timers_stay_apart() {
    let early = || SECOND..3 * SECOND;
    assert_verdict(early_timer_is_bad(early(), after(3)), "good", Violated);
    assert_verdict(early_timer_is_bad(after(3), early()), "good", Violated);
}

#[test]
fn a_postponed_timer_does_not_fire_early() {
    assert_verdict(early_timer_is_bad(after(3), after(3)), "good", Proved);
}

#[test]
fn postponed_messages_keep_their_order() {
    let system = || {
        let receiver = toy(|input, sum, o| match (input, *sum) {
            (Start(_), _) => o.set_timer(0, model_timeout()),
            (Msg(number), _) => *sum += number,
            (Timeout(_), 2) => send(o, 2, 1),
            _ => {}
        });
        slow([sender(1, &[1, 2]), receiver, adder(1)])
    };
    assert_verdict(system(), "good", Proved);
    assert_verdict(system().reordering(), "good", Violated);
}

#[test]
fn postponed_messages_do_not_fill_a_link() {
    let stream = toy(|_, sent, o| {
        *sent += 1;
        send(o, 1, 1);
        if *sent < 20 {
            o.set_timer(0, model_timeout());
        }
    });
    assert_verdict(slow([stream, adder(20)]), "good", Violated);
}

#[test]
fn a_link_that_postponed_messages_fill_hides_no_violation() {
    let bursts = toy(|input, _, o| match input {
        Start(_) => {
            (0..4).for_each(|_| send(o, 1, 1));
            o.set_timer(0, model_timeout());
        }
        _ => (0..14).for_each(|_| send(o, 1, 1)),
    });
    assert_verdict(slow([bursts, adder(18)]), "good", Violated);
}

#[test]
fn an_actor_can_have_any_number_of_timers() {
    let actor = toy(|input, state, o| match input {
        Start(_) => (0..70).for_each(|timer| o.set_timer(timer, after(1 + timer))),
        Timeout(69) => *state = BAD,
        _ => {}
    });
    assert_verdict(system([actor]), "good", Violated);
}

/// Actor 3 loops until it is stopped. Actor 2 stops it only if message 2 comes first, and the other
/// order is invisible. So the loop can be ended from each state that the reduced search stores.
#[test]
fn an_invisible_move_can_stop_the_clock() {
    let judge = toy(|input, state, o| match (input, *state) {
        (Msg(1), _) => *state = 1,
        (Msg(2), 0) => send(o, 3, 1),
        _ => {}
    });
    let spinner = toy(|input, is_stopped, o| match (input, *is_stopped) {
        (Msg(1), _) => {
            *is_stopped = 1;
            o.save(1);
        }
        (_, 0) => send(o, 3, 0),
        _ => {}
    });
    let system = system([sender(2, &[2]), sender(2, &[1]), judge, spinner]);
    assert_contains(system.check().unwrap(), "keep time from passing");
    assert_verdict(system, "good", Unknown);
}
