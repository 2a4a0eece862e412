//! [`PropertyId`]: one identifier for built-in and user properties, with their report sentences.
//!
//! A *user property* is declared in a `[property.NAME]` table of the model file. `starvation`, `leaked-lock`, `assertions` and
//! each user property need a search of their own, on a copy of the program in which that property is *selected*. A *goal* is a
//! user property that asks whether some state can be reached.

use std::collections::BTreeSet;
use std::fmt;
use std::sync::{Arc, Mutex, PoisonError};

use fencepost_language::program::Program;
use fencepost_language::program::properties::{NamedProperty, PropertyKind, Selection};

use super::Property;

/// Identifies a built-in property, or one that a model states.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, PartialOrd, Ord)]
#[non_exhaustive]
pub enum PropertyId {
    /// A built-in property that is checked by default.
    BuiltIn(Property),
    /// `starvation`, which is checked only when it is requested or expected.
    Starvation,
    /// `assertions`: all `assert` statements of the model.
    Assertions,
    /// A `[property.NAME]` table, or [`PropertyId::LEAKED_LOCK`].
    Named(&'static str),
}

impl PropertyId {
    /// `leaked-lock`. In a model that has a table of this name, it means that table.
    pub const LEAKED_LOCK: PropertyId = PropertyId::Named("leaked-lock");

    /// The identifier with this name. Whether a model declares it is not checked.
    #[must_use]
    pub fn from_name(name: &str) -> PropertyId {
        match name {
            "starvation" => PropertyId::Starvation,
            "assertions" => PropertyId::Assertions,
            _ => Property::from_name(name)
                .map_or_else(|| PropertyId::Named(intern(name)), PropertyId::BuiltIn),
        }
    }

    /// The property's name in model files, on the command line and in reports.
    #[must_use]
    pub fn name(self) -> &'static str {
        match self {
            PropertyId::BuiltIn(property) => property.name(),
            PropertyId::Starvation => "starvation",
            PropertyId::Assertions => "assertions",
            PropertyId::Named(name) => name,
        }
    }
}

#[doc(hidden)]
impl PropertyId {
    /// The properties that a program states, in report order.
    pub fn stated_in(program: &Program) -> Vec<PropertyId> {
        let stated = &program.properties;
        let assertions = (!stated.assertions.is_empty()).then_some(PropertyId::Assertions);
        let named = stated
            .named
            .iter()
            .map(|it| PropertyId::Named(intern(&it.name)));
        assertions.into_iter().chain(named).collect()
    }

    /// The properties that need no declaration.
    pub fn predefined() -> impl Iterator<Item = PropertyId> {
        Property::ALL.into_iter().map(PropertyId::BuiltIn).chain([
            PropertyId::LEAKED_LOCK,
            PropertyId::Starvation,
            PropertyId::Assertions,
        ])
    }

    /// The property that this name means in a program. A `[property.NAME]` table can have the name of a built-in property, and then
    /// replaces it.
    pub fn in_program(self, program: &Program) -> PropertyId {
        self.declaration(program)
            .map_or(self, |_| PropertyId::Named(self.name()))
    }

    /// Whether this is the built-in `leaked-lock`, and not a user property of the same name.
    pub fn is_leak(self, program: &Program) -> bool {
        self == PropertyId::LEAKED_LOCK && self.declaration(program).is_none()
    }

    /// The built-in property, or `None` for any other property, which needs a search of its own.
    pub fn built_in(self) -> Option<Property> {
        match self {
            PropertyId::BuiltIn(property) => Some(property),
            _ => None,
        }
    }

    /// The property that is selected in this copy of a program, if any.
    pub fn selected_in(program: &Program) -> Option<PropertyId> {
        Some(match program.properties.selected? {
            Selection::Starvation => PropertyId::Starvation,
            Selection::Assertions => PropertyId::Assertions,
            Selection::LeakedLock => PropertyId::LEAKED_LOCK,
            Selection::Named(_) => PropertyId::Named(intern(&program.selected_property()?.name)),
        })
    }

    /// The program that checks this property; `None` for [`PropertyId::BuiltIn`] and undeclared names.
    pub fn select(&self, program: &Program) -> Option<Arc<Program>> {
        let mut named = program.properties.named.iter();
        Some(Arc::new(program.select(match self {
            PropertyId::BuiltIn(_) => return None,
            PropertyId::Starvation => Selection::Starvation,
            PropertyId::Assertions => Selection::Assertions,
            _ if self.is_leak(program) => Selection::LeakedLock,
            PropertyId::Named(name) => Selection::Named(named.position(|it| it.name == *name)?),
        })))
    }

    /// The table of the model file that declares the property, if there is one.
    pub fn declaration<'a>(&self, program: &'a Program) -> Option<&'a NamedProperty> {
        program
            .properties
            .named
            .iter()
            .find(|it| it.name == self.name())
    }

    /// Why the property does not apply to a program; `None` if it does.
    pub fn not_asked(&self, program: &Program) -> Option<String> {
        match self {
            PropertyId::BuiltIn(property) => property.not_asked(program),
            PropertyId::Starvation => Property::StuckLock.not_asked(program),
            _ if self.is_leak(program) => Property::DoubleGrant
                .not_asked(program)
                .or_else(|| Property::StuckLock.not_asked(program)),
            _ if PropertyId::stated_in(program).contains(self) => None,
            PropertyId::Assertions => Some("no code has an `assert`".to_owned()),
            PropertyId::Named(name) => Some(format!("the model has no `[property.{name}]`")),
        }
    }

    /// Whether the property is a goal. For a goal, an execution that reaches it is a success, and a proof that there is no such
    /// execution is a failure.
    pub fn is_goal(&self, program: &Program) -> bool {
        self.declaration(program)
            .is_some_and(|it| it.kind == PropertyKind::Reachable)
    }

    /// Whether the property is about infinite executions, so that a counterexample ends in a loop that repeats forever.
    pub fn is_liveness(&self, program: &Program) -> bool {
        match self {
            PropertyId::BuiltIn(property) => property.is_about_loops(),
            PropertyId::Starvation => true,
            _ if self.is_leak(program) => true,
            _ => self
                .declaration(program)
                .is_some_and(|it| it.kind == PropertyKind::Response(None)),
        }
    }

    /// The sentence for a property that holds, or a goal that is reached.
    pub fn promise(&self, program: &Program) -> String {
        match self {
            PropertyId::BuiltIn(property) => sentences(*property, program).0.to_owned(),
            PropertyId::Starvation => {
                "no running client asks forever while only others get the lock".to_owned()
            }
            PropertyId::Assertions => "no `assert` ever fails".to_owned(),
            _ if self.is_leak(program) => "no abandoned lock is held forever".to_owned(),
            PropertyId::Named(name) => self
                .declaration(program)
                .map_or(*name, |it| it.summary.as_ref().unwrap_or(&it.formula))
                .to_owned(),
        }
    }

    /// The sentence for a property that is violated, or a goal that is unreachable.
    pub fn violation(&self, program: &Program) -> String {
        match self {
            PropertyId::BuiltIn(property) => sentences(*property, program).1.to_owned(),
            PropertyId::Starvation => {
                "a running client asks forever and never gets the lock, while others do".to_owned()
            }
            PropertyId::Assertions => "an `assert` fails".to_owned(),
            _ if self.is_leak(program) => "a lock is never released".to_owned(),
            PropertyId::Named(_) => format!("not true: {}", self.promise(program)),
        }
    }
}

/// The sentence for a built-in property that holds, and the sentence for its violation. The wording depends on the program: a shared
/// lock allows more than one holder, and holders of different locks never conflict.
fn sentences(property: Property, program: &Program) -> (&'static str, &'static str) {
    let has_shared = program.locks.keys().any(|it| program.sharing.is_shared(it));
    match property {
        Property::GrantOverlap if has_shared => (
            "no more leases of one server overlap than their locks allow",
            "more leases of one server overlap than their locks allow",
        ),
        Property::DoubleGrant if has_shared => (
            "no more clients have a quorum of valid leases than their locks allow",
            "more clients have a quorum of valid leases than their locks allow",
        ),
        Property::BeliefOverlap if has_shared => (
            "no more clients believe that they hold a lock than the lock allows",
            "more clients believe that they hold a lock than the lock allows",
        ),
        Property::GrantOverlap if program.locks.len() > 1 => (
            "no two leases of one lock on one server ever overlap",
            "two leases of one lock on one server overlap",
        ),
        Property::DoubleGrant if program.locks.len() > 1 => (
            "no two clients ever have a quorum of valid leases on one lock at the same time",
            "two clients have a quorum of valid leases on one lock at the same time",
        ),
        Property::BeliefOverlap if program.locks.len() > 1 => (
            "no two clients ever believe that they hold the same lock at the same time",
            "two clients believe that they hold the same lock at the same time",
        ),
        _ => (property.promise(), property.violation()),
    }
}

impl From<Property> for PropertyId {
    fn from(property: Property) -> PropertyId {
        PropertyId::BuiltIn(property)
    }
}

impl From<&str> for PropertyId {
    fn from(name: &str) -> PropertyId {
        PropertyId::from_name(name)
    }
}

impl fmt::Display for PropertyId {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.pad(self.name())
    }
}

/// Returns a `&'static str` for a name, which stateright needs. The memory of each distinct name is leaked once.
fn intern(name: &str) -> &'static str {
    static NAMES: Mutex<BTreeSet<&str>> = Mutex::new(BTreeSet::new());
    let mut names = NAMES.lock().unwrap_or_else(PoisonError::into_inner);
    if let Some(known) = names.get(name) {
        return known;
    }
    let name: &str = name.to_owned().leak();
    names.insert(name);
    name
}
