//! Runs one handler of a user's actor, and records the result (a *reaction*) in a form that does not depend on the user's types.
//!
//! States, messages and timers are interned as `Value`s. The user's *mapping* translates the messages and timeouts into *events*,
//! such as a grant or a write. A *crash point* is a place among a handler's commands where a crash leaves a message sent but the
//! state not saved, or the reverse.

use std::borrow::Cow;
use std::collections::BTreeMap;
use std::ops::Range;
use std::sync::Arc;
use std::time::Duration;

use stateright::actor::{Actor, Command, Id, Out};

use super::value::{Interner, Value};
use crate::event::{Event, Kind, Observation};

/// An [`Actor`] whose types can be shared with the thread of the search. Every such actor
/// implements this trait.
pub trait Checkable:
    Actor<
        Msg: Send + Sync,
        State: Send + Sync,
        Timer: Send + Sync,
        Random: Send + Sync,
        Storage: Send + Sync,
    > + Send
    + Sync
    + 'static
{
}

impl<A> Checkable for A
where
    A: Actor + Send + Sync + 'static,
    A::Msg: Send + Sync,
    A::State: Send + Sync,
    A::Timer: Send + Sync,
    A::Random: Send + Sync,
    A::Storage: Send + Sync,
{
}

/// A handler with its arguments.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub(crate) enum Call {
    Start {
        storage: Option<Value>,
    },
    Message {
        state: Value,
        src: usize,
        msg: Value,
    },
    Timeout {
        state: Value,
        timer: Value,
    },
    Random {
        state: Value,
        choice: Value,
    },
}

/// The net effect of a handler's commands, in a canonical order.
#[derive(Clone, Default, PartialEq)]
pub(crate) struct Commands {
    /// The recipient and the content of each message, sorted by recipient.
    pub(crate) sends: Vec<(usize, Value)>,
    /// The timers that are set, by their keys. A range of `None` cancels the timer.
    pub(crate) timers: BTreeMap<u64, (Value, Option<Range<Duration>>)>,
    pub(crate) choices: BTreeMap<String, Vec<Value>>,
    pub(crate) save: Option<Value>,
}

#[derive(Clone, PartialEq)]
pub(crate) struct Effects {
    pub(crate) commands: Commands,
    pub(crate) events: Vec<Event>,
}

#[derive(Clone, PartialEq)]
pub(crate) struct Reaction {
    pub(crate) state: Value,
    pub(crate) effects: Effects,
    /// The points before each `save` that follows a `send`, and before the first `send` after a `save`.
    pub(crate) crash_points: Vec<CrashPoint>,
}

#[derive(Clone, PartialEq)]
pub(crate) struct CrashPoint {
    pub(crate) is_before_save: bool,
    /// What has happened up to here.
    pub(crate) effects: Effects,
}

impl CrashPoint {
    /// Sets the events that have happened before the crash. A read is left out if its response has not been sent.
    fn set_events(&mut self, so_far: &[Event]) {
        let Effects { commands, events } = &mut self.effects;
        *events = so_far.to_vec();
        events.retain(|event| {
            !matches!(event.kind, Kind::Read(_)) || commands.sends_to(event.client)
        });
    }
}

impl Reaction {
    pub(crate) fn has_event(&self, is_wanted: fn(Kind) -> bool) -> bool {
        self.effects
            .events
            .iter()
            .any(|event| is_wanted(event.kind))
    }

    /// Whether the handler did nothing: it left the state `before` unchanged, and had no commands and no events.
    pub(crate) fn is_idle(&self, before: Option<&Value>) -> bool {
        let Effects { commands, events } = &self.effects;
        before == Some(&self.state) && *commands == Commands::default() && events.is_empty()
    }
}

pub(crate) type Mapping<A> = Arc<dyn Fn(Observation<'_, A>, &mut Vec<Event>) + Send + Sync>;

pub(crate) fn react<A: Checkable>(
    actor: &A,
    id: Id,
    call: &Call,
    mapping: &Mapping<A>,
    values: &mut Interner,
) -> Reaction {
    let (mut out, mut events) = (Out::new(), Vec::new());
    let mut next;
    match call {
        Call::Start { storage } => {
            let storage = storage.as_ref().map(Value::get).cloned();
            next = Cow::Owned(actor.on_start(id, &storage, &mut out));
        }
        Call::Message { state, src, msg } => {
            let (state, src, dst, msg) = (state.get(), Id::from(*src), id, msg.get());
            mapping(
                Observation::Received {
                    src,
                    dst,
                    msg,
                    state,
                },
                &mut events,
            );
            next = Cow::Borrowed(state);
            actor.on_msg(id, &mut next, src, msg.clone(), &mut out);
        }
        Call::Timeout { state, timer } => {
            let (state, timer) = (state.get(), timer.get());
            mapping(Observation::Timeout { id, timer, state }, &mut events);
            next = Cow::Borrowed(state);
            actor.on_timeout(id, &mut next, timer, &mut out);
        }
        Call::Random { state, choice } => {
            next = Cow::Borrowed(state.get());
            actor.on_random(id, &mut next, choice.get(), &mut out);
        }
    }
    let mut effects = Effects {
        commands: Commands::default(),
        events,
    };
    let mut crash_points = Vec::<CrashPoint>::new();
    let mut follows_save = false;
    for command in out {
        let is_save = matches!(command, Command::Save(_));
        let is_crash_point = match command {
            Command::Save(_) => !effects.commands.sends.is_empty(),
            Command::Send(..) => follows_save,
            _ => false,
        };
        if is_crash_point {
            let mut point = CrashPoint {
                is_before_save: is_save,
                effects: effects.clone(),
            };
            point.set_events(&effects.events);
            crash_points.push(point);
        }
        follows_save |= is_save;
        if let Command::Send(dst, msg) = &command {
            follows_save = false;
            let sent = Observation::Sent {
                src: id,
                dst: *dst,
                msg,
                state: &*next,
            };
            mapping(sent, &mut effects.events);
            // A saved write or grant has happened, even if its event is mapped to an answer that never leaves.
            if let Some(point) = crash_points.last_mut().filter(|last| !last.is_before_save) {
                point.set_events(&effects.events);
            }
        }
        effects.commands.add::<A>(command, values);
    }
    Reaction {
        state: values.intern(next.into_owned()),
        effects,
        crash_points,
    }
}

impl Commands {
    pub(crate) fn sends_to(&self, actor: usize) -> bool {
        self.sends.iter().any(|(dst, _)| *dst == actor)
    }

    fn add<A: Checkable>(
        &mut self,
        command: Command<A::Msg, A::Timer, A::Random, A::Storage>,
        values: &mut Interner,
    ) {
        match command {
            Command::Send(dst, msg) => {
                self.sends.push((dst.into(), values.intern(msg)));
                self.sends.sort_by_key(|(dst, _)| *dst);
            }
            Command::SetTimer(timer, range) => self.set(values.intern(timer), Some(range)),
            Command::CancelTimer(timer) => self.set(values.intern(timer), None),
            Command::ChooseRandom(key, mut options) => {
                options.sort();
                let options = options.into_iter().map(|option| values.intern(option));
                self.choices.insert(key, options.collect());
            }
            Command::Save(storage) => self.save = Some(values.intern(storage)),
        }
    }

    fn set(&mut self, timer: Value, range: Option<Range<Duration>>) {
        self.timers.insert(timer.key(), (timer, range));
    }
}
