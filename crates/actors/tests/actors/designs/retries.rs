//! A lock whose clients resend each request, on stateright's default network.

use fencepost_actors::Observation::{Received, Sent};
use fencepost_actors::{Event, Limit::Unlimited, Report, System};
use stateright::actor::{Id, model_timeout};

use super::Input::{Fire, Receive, Start};
use super::{lock, nodes};

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
enum Msg {
    Acquire,
    Granted(u64),
    Read(u64),
    Value(u64),
    Write { token: u64, basis: u64 },
    Written,
    Release,
    Released,
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
struct State {
    /// Of a client, until it is answered.
    request: Option<Msg>,
    holder: Option<Id>,
    finished: Vec<Id>,
    token: u64,
    version: u64,
}

/// Without a fence, the store accepts a copy of an old write.
fn check(has_fence: bool) -> Report {
    let store = Id::from(1);
    let accepts = move |state: &State, token| token >= state.token || !has_fence;
    let actors = nodes(
        &["Lock", "Store", "A", "B"],
        move |name, input, state: &mut State, o| match (input, state.request.clone()) {
            (Start(_), _) if name.len() == 1 => {
                state.request = Some(Msg::Acquire);
                o.set_timer((), model_timeout());
            }
            (Fire(()), Some(request)) => {
                let is_for_lock = matches!(request, Msg::Acquire | Msg::Release);
                o.send(if is_for_lock { lock() } else { store }, request);
                o.set_timer((), model_timeout());
            }
            (Receive(_, Msg::Granted(token)), Some(Msg::Acquire)) => {
                state.request = Some(Msg::Read(token));
            }
            (Receive(_, Msg::Value(basis)), Some(Msg::Read(token))) => {
                state.request = Some(Msg::Write { token, basis });
            }
            (Receive(_, Msg::Written), Some(Msg::Write { .. })) => {
                state.request = Some(Msg::Release);
            }
            (Receive(_, Msg::Released), Some(Msg::Release)) => state.request = None,
            (Receive(src, Msg::Acquire), _) if !state.finished.contains(&src) => {
                state.token += u64::from(state.holder.is_none());
                if *state.holder.get_or_insert(src) == src {
                    o.send(src, Msg::Granted(state.token));
                }
            }
            (Receive(src, Msg::Release), _) => {
                state.holder.take_if(|holder| *holder == src);
                if !state.finished.contains(&src) {
                    state.finished.push(src);
                }
                o.send(src, Msg::Released);
            }
            (Receive(src, Msg::Read(token)), _) if accepts(state, token) => {
                state.token = token;
                o.send(src, Msg::Value(state.version));
            }
            (Receive(src, Msg::Write { token, basis }), _) if accepts(state, token) => {
                state.version = basis + 1;
                o.send(src, Msg::Written);
            }
            _ => {}
        },
    );
    let system = System::untimed().reordering().duplicates(Unlimited);
    let system = system.actors(actors).events(move |seen| match seen {
        Sent { src, dst, msg, .. } => match *msg {
            Msg::Granted(_) => Some(Event::grant(src, dst, Unlimited)),
            Msg::Read(token) => Some(Event::token(src, token)),
            Msg::Value(version) => Some(Event::versioned_read(src, dst, version)),
            _ => None,
        },
        Received {
            src,
            dst,
            msg,
            state,
            ..
        } => match *msg {
            Msg::Release => Some(Event::release(dst, src)),
            Msg::Write { token, basis } if accepts(state, token) => {
                Some(Event::versioned_write(dst, src, basis, basis + 1))
            }
            _ => None,
        },
        _ => None,
    });
    system
        .assume_no_real_clock()
        .max_states(20_000)
        .check()
        .unwrap()
}

#[test]
fn a_lock_with_retries_is_decided_on_the_default_network() {
    let report = check(true);
    report.assert_passed();
    assert_eq!(report.verdicts().count(), 5, "{report}");
    check(false).assert_violated("stale-overwrite");
}
