//! [`CheckId`]: the key of a property in monitors, engines, the oracle and traces, and sets of such keys.
//!
//! A *user property* is a property that the model states itself. Among these, a *goal* is a condition that should be reachable, and
//! a *response* says that a condition must become true after a trigger. A *lasso* is a counterexample to liveness: a path, the
//! *stem*, followed by a cycle that repeats forever. The *ledger* is the checker's record of the servers' leases.

use fencepost_language::program::Program;
use serde::de::Error;
use serde::{Deserialize, Deserializer, Serialize, Serializer};

use super::{Level, Property, PropertyId};

/// A property as a search knows it. A search has at most one user property: the one that its program
/// [selects](Program::select).
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, PartialOrd, Ord)]
pub enum CheckId {
    /// A member of [`Property`].
    BuiltIn(Property),
    /// `leaked-lock`.
    LeakedLock,
    /// `starvation`.
    Starvation,
    /// The assertions, an invariant, a goal, or a response with a deadline.
    UserSafety,
    /// A response without a deadline.
    UserLiveness,
}

/// A key is serialised as a number, so that it can be a key in JSON.
impl Serialize for CheckId {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        self.bit().serialize(serializer)
    }
}

impl<'de> Deserialize<'de> for CheckId {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<CheckId, D::Error> {
        let first = CheckSet(u32::deserialize(deserializer)?).iter().next();
        first.ok_or_else(|| D::Error::custom("unknown property"))
    }
}

impl CheckId {
    const OTHERS: [CheckId; 4] = [
        CheckId::LeakedLock,
        CheckId::Starvation,
        CheckId::UserSafety,
        CheckId::UserLiveness,
    ];

    /// The key of a property of this program.
    pub fn of(program: &Program, id: PropertyId) -> CheckId {
        match id {
            PropertyId::BuiltIn(property) => property.into(),
            PropertyId::Starvation => CheckId::Starvation,
            _ if id.is_leak(program) => CheckId::LeakedLock,
            _ if id.is_liveness(program) => CheckId::UserLiveness,
            _ => CheckId::UserSafety,
        }
    }

    /// The key of the property that a program has selected, if any.
    pub fn selected_in(program: &Program) -> Option<CheckId> {
        PropertyId::selected_in(program).map(|id| CheckId::of(program, id))
    }

    /// The property that has this key in a search of the program.
    pub fn id(self, program: &Program) -> PropertyId {
        match self {
            CheckId::BuiltIn(property) => property.into(),
            CheckId::LeakedLock => PropertyId::LEAKED_LOCK,
            CheckId::Starvation => PropertyId::Starvation,
            CheckId::UserSafety | CheckId::UserLiveness => {
                PropertyId::selected_in(program).expect("the program selects its user property")
            }
        }
    }

    /// The member of [`Property`], if it is one.
    pub fn built_in(self) -> Option<Property> {
        match self {
            CheckId::BuiltIn(property) => Some(property),
            _ => None,
        }
    }

    /// Whether the model states the property.
    pub fn is_user(self) -> bool {
        matches!(self, CheckId::UserSafety | CheckId::UserLiveness)
    }

    /// Whether its counterexamples are lassos.
    pub fn is_liveness(self) -> bool {
        match self {
            CheckId::BuiltIn(property) => property.is_about_loops(),
            CheckId::LeakedLock | CheckId::Starvation | CheckId::UserLiveness => true,
            CheckId::UserSafety => false,
        }
    }

    /// Whether it depends on who asks for the lock, and on which holders are healthy.
    pub fn is_progress(self) -> bool {
        match self {
            CheckId::BuiltIn(property) => property.level() == Level::Progress,
            CheckId::LeakedLock | CheckId::Starvation => true,
            CheckId::UserSafety | CheckId::UserLiveness => false,
        }
    }

    /// Whether it needs the ledger of grants.
    pub fn reads_ledger(self) -> bool {
        self.is_progress() || self.built_in().is_some_and(Property::reads_ledger)
    }

    #[inline]
    fn bit(self) -> u32 {
        1 << match self {
            CheckId::BuiltIn(property) => property as usize,
            other => {
                let index = CheckId::OTHERS.iter().position(|it| *it == other);
                Property::ALL.len() + index.expect("every other key is listed")
            }
        }
    }
}

impl From<Property> for CheckId {
    #[inline]
    fn from(property: Property) -> CheckId {
        CheckId::BuiltIn(property)
    }
}

/// A set of [`CheckId`]s.
#[derive(
    Clone, Copy, Debug, Default, PartialEq, Eq, Hash, PartialOrd, Ord, Serialize, Deserialize,
)]
pub struct CheckSet(u32);

impl CheckSet {
    /// The empty set.
    pub const EMPTY: CheckSet = CheckSet(0);

    /// The property that a program is specialised for, if there is one.
    pub fn selected_in(program: &Program) -> CheckSet {
        CheckId::selected_in(program).into_iter().collect()
    }

    /// Adds a member.
    #[inline]
    pub fn insert(&mut self, check: impl Into<CheckId>) {
        self.0 |= check.into().bit();
    }

    /// Whether it has this member.
    #[inline]
    pub fn contains(self, check: impl Into<CheckId>) -> bool {
        self.0 & check.into().bit() != 0
    }

    /// The union of two sets.
    #[must_use]
    #[inline]
    pub fn union(self, other: CheckSet) -> CheckSet {
        CheckSet(self.0 | other.0)
    }

    /// The members that pass a test.
    #[must_use]
    pub fn filter(self, test: impl Fn(CheckId) -> bool) -> CheckSet {
        self.iter().filter(|it| test(*it)).collect()
    }

    /// Whether it has no member.
    #[inline]
    pub fn is_empty(self) -> bool {
        self.0 == 0
    }

    /// The members, in the order of reports.
    pub fn iter(self) -> impl Iterator<Item = CheckId> {
        let built_in = Property::ALL.into_iter().map(CheckId::BuiltIn);
        built_in
            .chain(CheckId::OTHERS)
            .filter(move |it| self.contains(*it))
    }

    /// The members that are a [`Property`].
    pub fn built_in(self) -> impl Iterator<Item = Property> {
        self.iter().filter_map(CheckId::built_in)
    }
}

impl<T: Into<CheckId>> FromIterator<T> for CheckSet {
    fn from_iter<I: IntoIterator<Item = T>>(checks: I) -> CheckSet {
        CheckSet(checks.into_iter().fold(0, |all, it| all | it.into().bit()))
    }
}
