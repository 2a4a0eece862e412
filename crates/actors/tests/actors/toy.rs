//! An actor that is one closure.

use std::{borrow::Cow, ops::Range, time::Duration};

use fencepost_actors::System;
use stateright::actor::{Actor, Id, Out, model_timeout};

pub(crate) const SECOND: Duration = Duration::from_secs(1);
/// The state that the invariant `good` forbids.
pub(crate) const BAD: u32 = 99;

#[derive(Clone, Copy, Hash)]
pub(crate) enum Input {
    Start(Option<u32>),
    Msg(u32),
    Timeout(u32),
    Random(u32),
}

type Handler = dyn Fn(Input, &mut u32, &mut Out<Toy>) + Send + Sync;

pub(crate) struct Toy(Box<Handler>);

pub(crate) fn toy(handler: impl Fn(Input, &mut u32, &mut Out<Toy>) + Send + Sync + 'static) -> Toy {
    Toy(Box::new(handler))
}

pub(crate) fn idle() -> Toy {
    toy(|_, _, _| {})
}

/// Counts from 1 to `end`, with one state for each number. The save keeps its last step visible.
pub(crate) fn counter(end: u32) -> Toy {
    toy(move |_, state, o| {
        *state += 1;
        o.save(0);
        if *state < end {
            o.set_timer(0, model_timeout());
        }
    })
}

pub(crate) fn after(seconds: u32) -> Range<Duration> {
    seconds * SECOND..seconds * SECOND
}

/// Its actors start together, so that their timers name absolute times.
pub(crate) fn system(toys: impl IntoIterator<Item = Toy>) -> System<Toy> {
    let system = System::new(SECOND).actors(toys).start_together();
    system
        .assume_no_real_clock()
        .invariant("good", |state| state.actors().all(|it| *it != BAD))
}

#[track_caller]
pub(crate) fn assert_contains(text: impl ToString, part: &str) {
    assert!(
        text.to_string().contains(part),
        "no {part:?} in:\n{}",
        text.to_string()
    );
}

impl Actor for Toy {
    type Msg = u32;
    type State = u32;
    type Timer = u32;
    type Random = u32;
    type Storage = u32;

    fn on_start(&self, _: Id, storage: &Option<u32>, o: &mut Out<Self>) -> u32 {
        let mut state = 0;
        self.0(Input::Start(*storage), &mut state, o);
        state
    }

    fn on_msg(&self, _: Id, state: &mut Cow<u32>, _: Id, msg: u32, o: &mut Out<Self>) {
        self.0(Input::Msg(msg), state.to_mut(), o);
    }

    fn on_timeout(&self, _: Id, state: &mut Cow<u32>, timer: &u32, o: &mut Out<Self>) {
        self.0(Input::Timeout(*timer), state.to_mut(), o);
    }

    fn on_random(&self, _: Id, state: &mut Cow<u32>, choice: &u32, o: &mut Out<Self>) {
        self.0(Input::Random(*choice), state.to_mut(), o);
    }
}
