//! `System`, the builder with which a user describes stateright actors, their clock, their faults and the properties to check.
//!
//! Each method only records a setting in the `Plan`, which `System::check` validates and searches. A *handler* is a method of an actor,
//! such as `on_msg`. An *event* says what a message or a timeout means for the lock, such as a grant or a write.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;
use std::time::Duration;

use fencepost_escape::printable;

use crate::error::Error;
use crate::event::{Event, Observation};
use crate::limit::Limit;
use crate::plan::{Plan, Property};
use crate::report::Report;
use crate::semantics::condition::Condition;
use crate::semantics::handlers::Handlers;
use crate::semantics::property::BuiltIn;
use crate::semantics::reaction::{Checkable, Mapping};
use crate::semantics::settings::{Fault, FaultKind, Settings};
use crate::semantics::transition::Machine;
use crate::semantics::world::{Process, World};
use crate::state::State;
use stateright::actor::Id;

/// Actors with a clock, faults and properties. The [crate's documentation](crate) has an example.
///
/// No method rejects its arguments: [`check`](Self::check) reports any mistake.
#[must_use = "a system does nothing until it is checked"]
pub struct System<A: Checkable> {
    actors: Vec<Arc<A>>,
    mapping: Mapping<A>,
    pub(crate) plan: Plan,
}

/// # Actors and time
impl<A: Checkable> System<A> {
    /// A system whose time passes in steps of `tick`, which must divide every duration.
    /// A shorter tick does not slow [`check`](Self::check) down.
    ///
    /// A timer fires at any tick of its range, including the end. One that is set to stateright's `model_timeout()`,
    /// the range from zero to zero, fires at any time or never. So does a random choice.
    pub fn new(tick: Duration) -> Self {
        Self::with(Settings::new(Some(tick)))
    }

    /// A system without a clock, in which timers and messages take any time.
    ///
    /// Messages keep their order and arrive once. For the network of stateright's default `ActorModel`, add
    /// `.reordering().duplicates(Unlimited)`.
    pub fn untimed() -> Self {
        Self::with(Settings::new(None))
    }

    fn with(settings: Settings) -> Self {
        let mapping: Mapping<A> = Arc::new(|_, _| {});
        let handlers = Arc::new(Handlers::new(Vec::new(), mapping.clone()));
        let plan = Plan {
            machine: Machine {
                settings,
                handlers,
                deadlines: Vec::new(),
                watchdogs: Vec::new(),
                folds_resends: false,
                boundaries: Vec::new(),
                has_conditions: false,
            },
            tests_for_real_clock: true,
            uses_reduction: true,
            states_after_failure: Limit::Unlimited,
            max_memory: Limit::AtMost(4096),
            properties: Vec::new(),
            skipped: Vec::new(),
            has_named_properties: false,
            repairs: BTreeMap::new(),
            max_states: Limit::AtMost(2_000_000),
            max_in_flight: 16,
            timeout: Limit::AtMost(Duration::from_mins(5)),
        };
        System {
            actors: Vec::new(),
            mapping,
            plan,
        }
    }

    /// Adds actors, whose ids count from 0 in this order. Reports call them by `Actor::name`.
    pub fn actors(mut self, actors: impl IntoIterator<Item = A>) -> Self {
        self.actors.extend(actors.into_iter().map(Arc::new));
        let names: Vec<_> = self.actors.iter().map(|it| printable(&it.name())).collect();
        let distinct = names
            .iter()
            .enumerate()
            .map(|(id, name)| match name.as_str() {
                "" => format!("actor {id}"),
                _ if names.iter().filter(|it| *it == name).count() > 1 => format!("{name} {id}"),
                _ => name.clone(),
            });
        self.plan.machine.settings.names = distinct.collect();
        self.with_new_handlers()
    }

    /// Assumes that the actors start in the same instant, as if `on_start` described a system that is already running.
    ///
    /// Otherwise each starts at any time, and at the latest when its first message arrives. A common start can hide a
    /// race, and the report says that it is assumed. It does not apply to [late starts](Self::late_starts).
    pub fn start_together(mut self) -> Self {
        self.plan.machine.settings.starts_together = true;
        self
    }

    /// Lets these actors be down until they start, which is at any time or never. So they can miss messages.
    ///
    /// A further call adds actors.
    pub fn late_starts(mut self, actors: impl IntoIterator<Item = impl Into<Id>>) -> Self {
        let late = &mut self.plan.machine.settings.late_starters;
        *late = indices(late.iter().copied().chain(indices(actors)));
        self
    }

    /// Names the timers that stand for a comparison with the clock, such as `now() < valid_until`.
    ///
    /// A deadline fires on time even during a pause, so no later handler misses it. Only the
    /// actor's state changes then: its messages, new timers, saves and events wait for the pause,
    /// except those that start or end work.
    pub fn deadlines(
        mut self,
        is_deadline: impl Fn(&A::Timer) -> bool + Send + Sync + 'static,
    ) -> Self {
        self.plan
            .machine
            .deadlines
            .push(Arc::new(move |timer| is_deadline(timer.get())));
        self
    }

    /// Leaves out the test for handlers that read the real clock, which delays a proof by up to a
    /// second. The report says so.
    pub fn assume_no_real_clock(mut self) -> Self {
        self.plan.tests_for_real_clock = false;
        self
    }

    /// Rebuilds the handlers from the current actors and mapping, which also discards the cached results of earlier calls.
    fn with_new_handlers(mut self) -> Self {
        let handlers = Handlers::new(self.actors.clone(), self.mapping.clone());
        self.plan.machine.handlers = Arc::new(handlers);
        self
    }
}

/// # Faults
///
/// All are off by default. A `count` applies to a whole execution, and is shared by the actors of that call. A further
/// call adds a count of its own.
impl<A: Checkable> System<A> {
    /// Lets these actors pause, each time for up to `length`. A pause begins between two handlers,
    /// or after a handler has run and before its messages leave.
    ///
    /// The messages and timeouts of a paused actor wait for it. One pause can follow another at once.
    pub fn pauses(
        self,
        actors: impl IntoIterator<Item = impl Into<Id>>,
        count: impl Into<Limit<u32>>,
        length: impl Into<Limit<Duration>>,
    ) -> Self {
        self.fault(
            FaultKind::Pause(indices(actors), length.into()),
            count.into(),
        )
    }

    /// Lets each message take any time from zero to `delay`.
    pub fn delay(mut self, delay: impl Into<Limit<Duration>>) -> Self {
        self.plan.machine.settings.delay = delay.into();
        self
    }

    /// Lets the network lose messages.
    pub fn losses(self, count: impl Into<Limit<u32>>) -> Self {
        self.fault(FaultKind::Loss, count.into())
    }

    /// Lets the network deliver a message again, within that message's [delay](Self::delay).
    pub fn duplicates(self, count: impl Into<Limit<u32>>) -> Self {
        self.fault(FaultKind::Duplicate, count.into())
    }

    /// Lets a message overtake an earlier one with the same sender and recipient.
    pub fn reordering(mut self) -> Self {
        self.plan.machine.settings.reordering = true;
        self
    }

    /// Lets these actors crash, and restart from their storage at any time or never.
    ///
    /// A crash falls between two handlers, or between a handler's `send` and its `save`, in either order.
    /// An actor loses its state, its timers, its random choices, and the messages that arrive while it is down.
    pub fn crashes(
        self,
        actors: impl IntoIterator<Item = impl Into<Id>>,
        count: impl Into<Limit<u32>>,
    ) -> Self {
        self.fault(FaultKind::Crash(indices(actors)), count.into())
    }

    /// Lets each timer of these actors fire early or late, by up to `percent` of its duration.
    pub fn drift(mut self, actors: impl IntoIterator<Item = impl Into<Id>>, percent: u32) -> Self {
        self.plan
            .machine
            .settings
            .drifts
            .push((indices(actors), percent));
        self
    }

    fn fault(mut self, kind: FaultKind, count: Limit<u32>) -> Self {
        self.plan
            .machine
            .settings
            .faults
            .push(Fault { kind, count });
        self
    }
}

/// # Properties
impl<A: Checkable> System<A> {
    /// Maps messages and timeouts to [events](Event), and turns on the [built-in properties](crate#properties).
    ///
    /// `mapping` returns an `Option` or a `Vec`. A further call adds its events to those of the first.
    pub fn events<I: IntoIterator<Item = Event>>(
        mut self,
        mapping: impl Fn(Observation<'_, A>) -> I + Send + Sync + 'static,
    ) -> Self {
        let earlier = self.mapping;
        self.mapping = Arc::new(move |seen, events| {
            earlier(seen, events);
            events.extend(mapping(seen));
        });
        if !self.plan.machine.settings.has_events {
            self.plan.machine.settings.has_events = true;
            self.plan
                .properties
                .extend(BuiltIn::ALL.map(Property::BuiltIn));
            self.prefer_own_belief_overlap();
        }
        self.with_new_handlers()
    }

    /// Sets how many servers must give a client a lease before it has the lock. The default is 1.
    pub fn quorum(mut self, servers: usize) -> Self {
        self.plan.machine.settings.quorum = servers;
        self
    }

    /// Adds a condition that must hold in every state.
    pub fn invariant(
        self,
        name: &str,
        holds: impl Fn(&State<A>) -> bool + Send + Sync + 'static,
    ) -> Self {
        self.property(Property::Invariant(condition(name, holds)))
    }

    /// Adds a condition that must never hold for longer than `longest` without a break, such as
    /// "A waits for the lock". The time counts once all actors have started. It is vacuous if the
    /// condition never holds after that.
    pub fn never_longer_than(
        self,
        name: &str,
        longest: Duration,
        holds: impl Fn(&State<A>) -> bool + Send + Sync + 'static,
    ) -> Self {
        self.property(Property::NeverLongerThan(condition(name, holds), longest))
    }

    /// Adds a condition that must hold in some state of some execution, as in stateright.
    pub fn sometimes(
        self,
        name: &str,
        holds: impl Fn(&State<A>) -> bool + Send + Sync + 'static,
    ) -> Self {
        self.property(Property::Sometimes(condition(name, holds)))
    }

    fn property(mut self, property: Property) -> Self {
        self.plan.machine.has_conditions = true;
        self.plan.properties.push(property);
        self.prefer_own_belief_overlap();
        self.plan.update_watchdogs();
        self
    }

    /// Lets a user's property named `belief-overlap` replace the built-in property. Programs could use this name before it was built
    /// in, and they must keep working.
    fn prefer_own_belief_overlap(&mut self) {
        if self.plan.has_own_belief_overlap() {
            let properties = &mut self.plan.properties;
            properties.retain(|property| !property.is(BuiltIn::BeliefOverlap));
        }
    }

    /// Sets what the report gives as the `Fix` for these properties, whatever the counterexample shows.
    pub fn suggest_fix<'a>(
        mut self,
        properties: impl IntoIterator<Item = &'a str>,
        advice: &str,
    ) -> Self {
        for name in properties {
            self.plan.repairs.insert(name.to_owned(), advice.to_owned());
        }
        self
    }

    /// Leaves out properties. The report lists them, and also those whose events no step has.
    pub fn skip<'a>(mut self, properties: impl IntoIterator<Item = &'a str>) -> Self {
        self.plan
            .skipped
            .extend(properties.into_iter().map(str::to_owned));
        self.plan.update_watchdogs();
        self
    }
}

/// # The search
///
/// If the search reaches a limit, each property without a counterexample is *unknown*.
impl<A: Checkable> System<A> {
    /// Searches only the states in which `holds` is true, like stateright's `within_boundary`.
    ///
    /// The report prints `description` among its bounds. A further call adds a boundary.
    /// A [time limit](Self::never_longer_than) that is running is followed to its end.
    pub fn boundary(
        mut self,
        description: &str,
        holds: impl Fn(&State<A>) -> bool + Send + Sync + 'static,
    ) -> Self {
        self.plan.machine.has_conditions = true;
        self.plan
            .machine
            .boundaries
            .push(condition(description, holds));
        self
    }

    /// Declares that these servers differ only in their ids, which saves states and hides nothing.
    ///
    /// [`check`](Self::check) gives an error if a handler, an event, a fault or a condition tells
    /// them apart. So no state or message may contain their ids. A further call adds to the group.
    pub fn interchangeable(mut self, servers: impl IntoIterator<Item = impl Into<Id>>) -> Self {
        let group = &mut self.plan.machine.settings.interchangeable;
        *group = indices(group.iter().copied().chain(indices(servers)));
        self.with_new_handlers()
    }

    /// Assumes that these servers act as one: equal messages to or from them, and equal timeouts, are a single step.
    ///
    /// Five servers then take no more states than one. This **hides split votes**, and the report says so. Also check
    /// fewer servers without it. Servers in lockstep cannot pause, crash or drift.
    pub fn lockstep(mut self, servers: impl IntoIterator<Item = impl Into<Id>>) -> Self {
        self.plan.machine.settings.lockstep = indices(servers);
        self
    }

    /// Turns the partial-order reduction off, which otherwise postpones the moves that no other actor and no
    /// property can notice. The search then stores every order of them, and gives the same verdicts.
    pub fn no_reductions(mut self) -> Self {
        self.plan.uses_reduction = false;
        self
    }

    /// Limits the number of states. The default is two million.
    pub fn max_states(mut self, states: impl Into<Limit<usize>>) -> Self {
        self.plan.max_states = states.into();
        self
    }

    /// Limits the resident memory of the whole process, in megabytes. The default is 4096.
    pub fn max_memory(mut self, megabytes: impl Into<Limit<usize>>) -> Self {
        self.plan.max_memory = megabytes.into();
        self
    }

    /// Limits the messages in flight from one actor to another. The default is 16.
    pub fn max_in_flight(mut self, messages: usize) -> Self {
        self.plan.max_in_flight = messages;
        self
    }

    /// Limits the real time of the search. The default is five minutes.
    pub fn timeout(mut self, timeout: impl Into<Limit<Duration>>) -> Self {
        self.plan.timeout = timeout.into();
        self
    }

    /// Searches every execution with stateright, breadth-first and on one thread.
    ///
    /// # Errors
    /// If the system is described wrongly. A violation is not an error, but a verdict in the report.
    pub fn check(&self) -> Result<Report, Error> {
        Report::check(&mut self.plan.clone(), |_, _, _| {}).map(|(report, _)| report)
    }
}

fn condition<A: Checkable>(
    name: &str,
    holds: impl Fn(&State<A>) -> bool + Send + Sync + 'static,
) -> Condition {
    let predicate = move |actors: &[Process]| {
        holds(&State::new(World {
            actors: actors.to_vec(),
            ..World::default()
        }))
    };
    Condition::new(name, Arc::new(predicate))
}

fn indices(actors: impl IntoIterator<Item = impl Into<Id>>) -> Vec<usize> {
    let distinct: BTreeSet<Id> = actors.into_iter().map(Into::into).collect();
    distinct.into_iter().map(usize::from).collect()
}
