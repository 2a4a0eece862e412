//! A system with its properties and the limits of its search.

use std::sync::Arc;
use std::time::Duration;

use fencepost_escape::printable;

use crate::error::Error;
use crate::limit::Limit;
use crate::semantics::handlers::{Failure, catch_panic};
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
    pub(crate) max_states: Limit<usize>,
    pub(crate) max_in_flight: usize,
    pub(crate) timeout: Limit<Duration>,
}

#[derive(Clone)]
pub(crate) enum Property {
    BuiltIn(BuiltIn),
    Invariant(String, Arc<dyn Fn(&World) -> bool + Send + Sync>),
}

impl Property {
    pub(crate) fn name(&self) -> &str {
        match self {
            Property::BuiltIn(it) => it.name(),
            Property::Invariant(name, _) => name,
        }
    }

    pub(crate) fn is_built_in(&self) -> bool {
        matches!(self, Property::BuiltIn(_))
    }

    /// The worst that a state, or the step into it, shows.
    pub(crate) fn evidence(&self, world: &World) -> Result<Option<Evidence>, Failure> {
        match self {
            _ if world.failure.is_some() => Ok(None),
            Property::BuiltIn(property) => {
                let own = world.ledger.evidence.iter().filter(|it| it.0 == *property);
                Ok(own.map(|it| it.1).max())
            }
            Property::Invariant(_, holds) => match catch_panic(|| holds(world))? {
                true => Ok(Some(Evidence::Held)),
                false => Ok(Some(Evidence::Violated)),
            },
        }
    }
}

impl Plan {
    pub(crate) fn checked(&self) -> impl Iterator<Item = &Property> {
        self.properties
            .iter()
            .filter(|it| !self.skipped.iter().any(|name| name == it.name()))
    }

    /// Checks these properties, and skips the others.
    pub(crate) fn select(&mut self, names: &[String]) -> Result<(), Error> {
        self.require_known(names)?;
        let all = self.properties.iter().map(|it| it.name().to_owned());
        self.skipped = all.filter(|it| !names.contains(it)).collect();
        Ok(())
    }

    pub(crate) fn validate(&self) -> Result<(), Error> {
        if self.checked().next().is_none() {
            return Err(Error(
                "there is no property to check; add `events` or an `invariant`".to_owned(),
            ));
        }
        let mut taken = vec![PANIC];
        for name in self.properties.iter().map(Property::name) {
            if taken.contains(&name) {
                return Err(Error(format!(
                    "the name {name:?} is taken; rename the invariant"
                )));
            }
            taken.push(name);
        }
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
