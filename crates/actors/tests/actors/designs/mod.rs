//! Small locks as users write them, each with its fault and its repair.

mod advice;
pub(crate) mod beliefs;
mod retries;
mod second_attempts;
mod starts_and_tokens;

use std::{borrow::Cow, fmt::Debug, hash::Hash, ops::Range, sync::Arc, time::Duration};

use fencepost_actors::System;
use stateright::actor::{Actor, Id, Out};

const DATA: [&str; 2] = ["stale-overwrite", "lost-update"];

/// The lock is the first actor of each design.
fn lock() -> Id {
    0.into()
}

fn ms(millis: u64) -> Duration {
    Duration::from_millis(millis)
}

fn after(millis: u64) -> Range<Duration> {
    ms(millis)..ms(millis)
}

pub(crate) trait Part: Clone + Debug + Eq + Hash + Send + Sync + 'static {}

impl<T: Clone + Debug + Eq + Hash + Send + Sync + 'static> Part for T {}

enum Input<M, T> {
    /// With what the actor has saved.
    Start(Option<u64>),
    Receive(Id, M),
    Fire(T),
}

type Handler<S, M, T> = dyn Fn(&str, Input<M, T>, &mut S, &mut Out<Node<S, M, T>>) + Send + Sync;

/// All actors of a design share one handler, which is told their name.
pub(crate) struct Node<S: Part + Default, M: Part, T: Part> {
    name: &'static str,
    handler: Arc<Handler<S, M, T>>,
}

fn nodes<S: Part + Default, M: Part, T: Part>(
    names: &[&'static str],
    handler: impl Fn(&str, Input<M, T>, &mut S, &mut Out<Node<S, M, T>>) + Send + Sync + 'static,
) -> Vec<Node<S, M, T>> {
    let handler: Arc<Handler<S, M, T>> = Arc::new(handler);
    Vec::from_iter(names.iter().map(|name| Node {
        name,
        handler: handler.clone(),
    }))
}

fn timed<S: Part + Default, M: Part, T: Part>(nodes: Vec<Node<S, M, T>>) -> System<Node<S, M, T>> {
    System::new(ms(100)).actors(nodes).assume_no_real_clock()
}

impl<S: Part + Default, M: Part, T: Part> Actor for Node<S, M, T> {
    type Msg = M;
    type State = S;
    type Timer = T;
    type Random = ();
    type Storage = u64;

    fn on_start(&self, _: Id, saved: &Option<u64>, o: &mut Out<Self>) -> S {
        let mut state = S::default();
        (self.handler)(self.name, Input::Start(*saved), &mut state, o);
        state
    }

    fn on_msg(&self, _: Id, state: &mut Cow<S>, src: Id, msg: M, o: &mut Out<Self>) {
        (self.handler)(self.name, Input::Receive(src, msg), state.to_mut(), o);
    }

    fn on_timeout(&self, _: Id, state: &mut Cow<S>, timer: &T, o: &mut Out<Self>) {
        (self.handler)(self.name, Input::Fire(timer.clone()), state.to_mut(), o);
    }

    fn name(&self) -> String {
        self.name.to_owned()
    }
}
