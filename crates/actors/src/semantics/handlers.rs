//! Calls the user's actors and event mapping, and caches the results.

use std::borrow::Cow;
use std::collections::{BTreeMap, HashMap};
use std::ops::Range;
use std::panic::{AssertUnwindSafe, catch_unwind};
use std::sync::{Arc, Mutex};
use std::time::Duration;

use foldhash::fast::FixedState;
use stateright::actor::{Actor, Command, Id, Out};

use super::value::{Interner, Value};
use crate::event::{Event, Observation};

/// An [`Actor`] whose types can be shared with the thread of the search. Every such actor implements this trait.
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

/// Why an execution cannot go on.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub(crate) enum Failure {
    Panic(String),
    /// The system is described wrongly.
    Invalid(String),
}

/// Runs the user's code.
pub(crate) fn catch_panic<T>(code: impl FnOnce() -> T) -> Result<T, Failure> {
    catch_unwind(AssertUnwindSafe(code)).map_err(|payload| {
        let formatted = payload.downcast_ref::<String>().map(String::as_str);
        let message = formatted.or(payload.downcast_ref::<&str>().copied());
        Failure::Panic(message.unwrap_or("no message").to_owned())
    })
}

/// A handler with its arguments.
#[derive(Clone, PartialEq, Eq, Hash)]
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
#[derive(Default, PartialEq)]
pub(crate) struct Commands {
    pub(crate) sends: Vec<(usize, Value)>,
    /// By the timer's key. No range cancels the timer.
    pub(crate) timers: BTreeMap<u64, (Value, Option<Range<Duration>>)>,
    pub(crate) choices: BTreeMap<String, Vec<Value>>,
    pub(crate) save: Option<Value>,
}

pub(crate) struct Reaction {
    pub(crate) state: Value,
    pub(crate) commands: Commands,
    pub(crate) events: Vec<Event>,
}

pub(crate) type Mapping<A> = Arc<dyn Fn(Observation<'_, A>, &mut Vec<Event>) + Send + Sync>;
type Dispatch = dyn Fn(usize, &Call, &mut Interner) -> Reaction + Send + Sync;
type Cache = HashMap<(usize, Call), Result<Arc<Reaction>, Failure>, FixedState>;

pub(crate) struct Handlers {
    dispatch: Box<Dispatch>,
    memory: Mutex<(Interner, Cache)>,
}

impl Handlers {
    pub(crate) fn new<A: Checkable>(actors: Vec<Arc<A>>, mapping: Mapping<A>) -> Self {
        Handlers {
            dispatch: Box::new(move |id, call, values| {
                react(&*actors[id], id.into(), call, &mapping, values)
            }),
            memory: Mutex::default(),
        }
    }

    /// A new call runs twice, to expose a handler that depends on more than its arguments.
    pub(crate) fn call(&self, actor: usize, call: Call) -> Result<Arc<Reaction>, Failure> {
        let (values, cache) = &mut *self.memory.lock().expect("panics are caught");
        let result = cache.entry((actor, call)).or_insert_with_key(|(_, call)| {
            let mut run = || catch_panic(|| (self.dispatch)(actor, call, values));
            let (first, second) = (run()?, run()?);
            if first.state != second.state || first.commands != second.commands {
                return Err(Failure::Invalid(NOT_DETERMINISTIC.to_owned()));
            }
            Ok(Arc::new(first))
        });
        result.clone()
    }
}

const NOT_DETERMINISTIC: &str = "a handler gave two results for the same arguments; keep all that changes in the \
    actor's state, and use `set_timer` and `choose_random` instead of the real clock and random numbers";

fn react<A: Checkable>(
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
    for command in out.iter() {
        if let Command::Send(dst, msg) = command {
            mapping(
                Observation::Sent {
                    src: id,
                    dst: *dst,
                    msg,
                    state: &next,
                },
                &mut events,
            );
        }
    }
    Reaction {
        state: values.intern(next.into_owned()),
        commands: Commands::new(out, values),
        events,
    }
}

impl Commands {
    fn new<A: Checkable>(out: Out<A>, values: &mut Interner) -> Self {
        let mut all = Commands::default();
        for command in out {
            match command {
                Command::Send(dst, msg) => all.sends.push((dst.into(), values.intern(msg))),
                Command::SetTimer(timer, range) => all.set(values.intern(timer), Some(range)),
                Command::CancelTimer(timer) => all.set(values.intern(timer), None),
                Command::ChooseRandom(key, mut options) => {
                    options.sort();
                    let options = options.into_iter().map(|it| values.intern(it));
                    all.choices.insert(key, options.collect());
                }
                Command::Save(storage) => all.save = Some(values.intern(storage)),
            }
        }
        all.sends.sort_by_key(|(dst, _)| *dst);
        all
    }

    fn set(&mut self, timer: Value, range: Option<Range<Duration>>) {
        self.timers.insert(timer.key(), (timer, range));
    }
}
