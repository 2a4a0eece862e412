//! A `Plan` has everything that a check of actors needs: the system, its properties and the limits of the search.
//!
//! The *machine* computes the steps of the system, and a *world* is one of its states. A *boundary* is a condition with which the
//! user limits the worlds that are searched. A *watchdog* counts down the time for which the condition of a `NeverLongerThan`
//! property may still hold. A *link* holds the messages in flight from one actor to another. *Evidence* says whether a world
//! violates a property, or is a case in which the property applies and holds. A property that has no evidence in any world is
//! *vacuous*.

use std::collections::BTreeMap;
use std::time::Duration;

use fencepost_escape::printable;

use crate::error::Error;
use crate::limit::Limit;
use crate::semantics::condition::Condition;
use crate::semantics::countdown::Countdown;
use crate::semantics::failure::Failure;
use crate::semantics::network::Message;
use crate::semantics::property::{BuiltIn, Evidence};
use crate::semantics::transition::Machine;
use crate::semantics::world::World;

/// The name under which a panic is reported.
pub(crate) const PANIC: &str = "panic";

#[derive(Clone)]
pub(crate) struct Plan {
    pub(crate) machine: Machine,
    pub(crate) properties: Vec<Property>,
    pub(crate) skipped: Vec<String>,
    /// Whether the user has named the checked properties, with `--property`.
    pub(crate) has_named_properties: bool,
    /// The user's advice, by the name of the violated property.
    pub(crate) repairs: BTreeMap<String, String>,
    pub(crate) tests_for_real_clock: bool,
    /// Whether the search may use the partial-order reduction.
    pub(crate) uses_reduction: bool,
    /// The number of states that a pass of the search spends on the other properties, once one property has a counterexample.
    pub(crate) states_after_failure: Limit<usize>,
    /// The memory limit, in megabytes.
    pub(crate) max_memory: Limit<usize>,
    pub(crate) max_states: Limit<usize>,
    /// The most messages that one link may hold.
    pub(crate) max_in_flight: usize,
    pub(crate) timeout: Limit<Duration>,
}

#[derive(Clone)]
pub(crate) enum Property {
    BuiltIn(BuiltIn),
    Invariant(Condition),
    Sometimes(Condition),
    NeverLongerThan(Condition, Duration),
}

impl Property {
    pub(crate) fn name(&self) -> &str {
        match self {
            Property::BuiltIn(it) => it.name(),
            Property::Invariant(condition)
            | Property::Sometimes(condition)
            | Property::NeverLongerThan(condition, _) => &condition.name,
        }
    }

    pub(crate) fn is_built_in(&self) -> bool {
        matches!(self, Property::BuiltIn(_))
    }

    pub(crate) fn violation(&self) -> String {
        match self {
            Property::BuiltIn(property) => property.violation().to_owned(),
            Property::Invariant(_) => "it is false in a reachable state".to_owned(),
            Property::Sometimes(_) => "no execution reaches it".to_owned(),
            Property::NeverLongerThan(_, longest) => format!("it lasts longer than {longest:?}"),
        }
    }

    pub(crate) fn vacuity(&self) -> &'static str {
        match self {
            Property::BuiltIn(property) => property.vacuity(),
            _ => "its condition never holds",
        }
    }

    /// Returns the worst evidence about this property in a state, or in the step that led to the state.
    pub(crate) fn evidence(
        &self,
        machine: &Machine,
        world: &World,
    ) -> Result<Option<Evidence>, Failure> {
        match self {
            _ if world.failure.is_some() => Ok(None),
            _ if world.is_beyond_boundary && !matches!(self, Property::NeverLongerThan(..)) => {
                Ok(None)
            }
            Property::BuiltIn(property) => {
                // The ledger's evidence is a list of pairs, each of a property and the evidence about it.
                let own = world.ledger.evidence.iter().filter(|it| it.0 == *property);
                Ok(own.map(|it| it.1).max())
            }
            Property::Invariant(condition) => {
                let holds = condition.holds(&machine.settings, world)?;
                Ok(Some(if holds {
                    Evidence::Held
                } else {
                    Evidence::Violated
                }))
            }
            Property::Sometimes(condition) => Ok(condition
                .holds(&machine.settings, world)?
                .then_some(Evidence::Held)),
            Property::NeverLongerThan(own, _) => {
                let index = machine.watchdog_of(&own.name);
                Ok(
                    match world.watchdogs[index.expect("a checked limit has a watchdog")] {
                        Countdown::Never => None,
                        Countdown::ZERO => Some(Evidence::Violated),
                        _ => Some(Evidence::Held),
                    },
                )
            }
        }
    }
}

impl Plan {
    /// Whether a state is searched: it is within the boundaries, has a time limit that began
    /// within them, or has a failure to report.
    pub(crate) fn contains(&self, world: &World) -> Result<bool, Failure> {
        if world.failure.is_some() {
            Ok(true)
        } else if world.is_beyond_boundary {
            Ok(world.watchdogs.iter().any(|left| *left != Countdown::Never))
        } else {
            self.machine.is_within_boundaries(world)
        }
    }

    /// Whether an execution may lead through this state: it is searched, and has no full link.
    pub(crate) fn searches(&self, world: &World) -> bool {
        self.contains(world) == Ok(true) && self.full_link(world).is_none()
    }

    /// Returns the first message of a link that has too many messages. If the network is a set, only copies of one message count.
    pub(crate) fn full_link<'a>(&self, world: &'a World) -> Option<&'a Message> {
        let is_full = |link: &&[Message]| {
            let copies = |one: &Message| link.iter().filter(|other| other.msg == one.msg).count();
            link.len() > self.max_in_flight
                && (!self.machine.settings.network_is_set()
                    || link.iter().any(|sent| copies(sent) > self.max_in_flight))
        };
        world.network.links().find(is_full)?.first()
    }

    /// Rebuilds the list of watchdogs. Call this after each change to the checked properties.
    pub(crate) fn update_watchdogs(&mut self) {
        let limits = self.checked().filter_map(|property| match property {
            Property::NeverLongerThan(condition, longest) => Some((condition.clone(), *longest)),
            _ => None,
        });
        self.machine.watchdogs = limits.collect();
    }

    pub(crate) fn checked(&self) -> impl Iterator<Item = &Property> {
        self.properties
            .iter()
            .filter(|it| !self.skipped.iter().any(|name| name == it.name()))
    }

    /// Divides the tick, the unit of time, by ten, so that a drifting timer can last a whole number of ticks. A drift is a whole
    /// percentage, so two calls are always enough.
    pub(crate) fn shorten_tick(&mut self) -> Result<(), Error> {
        let tick = self.machine.settings.duration(1);
        if tick / 10 * 10 != tick {
            return Err(Error(
                "this drift would need a tick shorter than one nanosecond; use rounder durations \
                 for the timers"
                    .to_owned(),
            ));
        }
        self.machine.settings.tick = Some(tick / 10);
        Ok(())
    }

    /// Checks these properties, and skips the others.
    pub(crate) fn select(&mut self, names: &[String]) -> Result<(), Error> {
        self.require_known(names)?;
        self.has_named_properties = true;
        let all = self.properties.iter().map(|it| it.name().to_owned());
        self.skipped = all.filter(|it| !names.contains(it)).collect();
        self.update_watchdogs();
        Ok(())
    }

    pub(crate) fn validate(&self) -> Result<(), Error> {
        if let Err(Failure::Invalid(message)) = self.machine.validate() {
            return Err(Error(message));
        }
        if self.checked().next().is_none() {
            return Err(Error(
                "there is no property to check; add `events` or an `invariant`".to_owned(),
            ));
        }
        let mut taken = vec![PANIC];
        for name in self.properties.iter().map(Property::name) {
            if taken.contains(&name) {
                return Err(Error(format!(
                    "the name {name:?} is taken; rename the property"
                )));
            }
            taken.push(name);
        }
        self.require_known(&Vec::from_iter(self.repairs.keys().cloned()))?;
        self.require_known(&self.skipped)
    }

    fn require_known(&self, names: &[String]) -> Result<(), Error> {
        let known: Vec<_> = self.properties.iter().map(Property::name).collect();
        match names.iter().find(|it| !known.contains(&it.as_str())) {
            Some(name) => Err(Error(format!(
                "there is no property {name:?}; choose from: {}",
                printable(&known.join(", "))
            ))),
            None => Ok(()),
        }
    }
}
