//! `State`, through which the user's code reads the states of the actors. It wraps a `World`, the internal state of the whole
//! system, which stores the actors' values without their types.

use std::fmt;
use std::hash::{Hash, Hasher};
use std::marker::PhantomData;
use std::sync::Arc;

use stateright::actor::Id;

use crate::output::wording;
use crate::semantics::reaction::Checkable;
use crate::semantics::settings::Settings;
use crate::semantics::value::Value;
use crate::semantics::world::World;

/// A state of a [`System`](crate::System), as an invariant sees it. Compare only states of the same system.
pub struct State<A> {
    pub(crate) world: World,
    /// These settings are present only in stateright's Explorer, which prints a state with `Debug`. They provide the names of the
    /// actors and the length of a tick.
    pub(crate) settings: Option<Arc<Settings>>,
    actor: PhantomData<fn() -> A>,
}

impl<A: Checkable> State<A> {
    pub(crate) fn new(world: World) -> Self {
        State {
            world,
            settings: None,
            actor: PhantomData,
        }
    }

    /// The state of an actor, or `None` while it is down. Panics if there is no such actor.
    ///
    /// An actor that has not started has the state that it will start with, unless it is down until a
    /// [late start](crate::System::late_starts).
    pub fn actor(&self, id: impl Into<Id>) -> Option<&A::State> {
        let process = &self.world.actors[usize::from(id.into())];
        process.state.as_ref().map(Value::get)
    }

    /// The states of the actors that are not down, including the paused ones.
    pub fn actors(&self) -> impl Iterator<Item = &A::State> {
        (0..self.world.actors.len()).filter_map(|id| self.actor(id))
    }

    /// What an actor has last saved. Panics if there is no such actor.
    pub fn storage(&self, id: impl Into<Id>) -> Option<&A::Storage> {
        let process = &self.world.actors[usize::from(id.into())];
        process.storage.as_ref().map(Value::get)
    }
}

// These traits are implemented by hand, because deriving them would require `A` to implement them too.
impl<A: Checkable> Clone for State<A> {
    fn clone(&self) -> Self {
        State {
            settings: self.settings.clone(),
            ..State::new(self.world.clone())
        }
    }
}

impl<A> PartialEq for State<A> {
    fn eq(&self, other: &Self) -> bool {
        self.world == other.world
    }
}

impl<A> Eq for State<A> {}

impl<A> Hash for State<A> {
    fn hash<H: Hasher>(&self, hasher: &mut H) {
        self.world.hash(hasher);
    }
}

impl<A> fmt::Debug for State<A> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match &self.settings {
            Some(settings) => f.write_str(&wording::state(settings, &self.world)),
            None => self.world.fmt(f),
        }
    }
}
