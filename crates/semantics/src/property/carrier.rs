//! Adapts [`CheckId`]s to the released types, which only know [`Property`].
//!
//! In those types, the property that a program is specialised for appears as a built-in one, its *carrier*. Only
//! adapters use this module. A property without a carrier is left out of the released types.

use std::collections::BTreeMap;

use fencepost_document::collections::IntoTree;
use fencepost_language::program::Program;

use super::acceptance::AcceptanceCondition;
use super::{CheckId, CheckSet, Property};

/// The name of a key in the released types.
pub fn of(check: CheckId) -> Option<Property> {
    const CARRIERS: [(CheckId, Property); 4] = [
        (CheckId::LeakedLock, Property::StuckLock),
        (CheckId::Starvation, Property::StuckLock),
        (CheckId::UserSafety, Property::GrantOverlap),
        (CheckId::UserLiveness, Property::BeliefWithoutEnd),
    ];
    let carrier = || CARRIERS.iter().find(|it| it.0 == check).map(|it| it.1);
    check.built_in().or_else(carrier)
}

/// The key that the caller of a released function means.
pub fn resolve(program: &Program, check: impl Into<CheckId>) -> CheckId {
    let check = check.into();
    let is_carried = |it: &CheckId| of(*it).map(CheckId::from) == Some(check);
    CheckId::selected_in(program)
        .filter(is_carried)
        .unwrap_or(check)
}

/// [`resolve`] for each member.
pub fn resolve_all(program: &Program, asked: PropertySet) -> CheckSet {
    asked.0.iter().map(|it| resolve(program, it)).collect()
}

/// The released form of a table.
pub fn table<V: Clone>(table: &BTreeMap<CheckId, V>) -> BTreeMap<Property, V> {
    let entries = table.iter();
    entries
        .filter_map(|(key, it)| Some((of(*key)?, it.clone())))
        .into_map()
}

/// The released form of acceptance conditions.
pub fn loops(conditions: &[AcceptanceCondition]) -> Vec<AcceptanceCondition<Property>> {
    let conditions = conditions.iter();
    conditions
        .filter_map(|it| Some(with_key(it, of(it.property)?)))
        .collect()
}

/// The conditions of a model that implements only the released methods.
pub fn conditions(loops: &[AcceptanceCondition<Property>]) -> Vec<AcceptanceCondition> {
    loops
        .iter()
        .map(|it| with_key(it, it.property.into()))
        .collect()
}

fn with_key<A, B>(condition: &AcceptanceCondition<A>, property: B) -> AcceptanceCondition<B> {
    AcceptanceCondition {
        property,
        with: condition.with,
        without: condition.without,
        never: condition.never,
        each: condition.each.clone(),
        fair: condition.fair.clone(),
    }
}

/// A set of properties.
// It keeps the true keys, so released fields can hold them. Only the released methods show carriers.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash, PartialOrd, Ord)]
pub struct PropertySet(CheckSet);

impl PropertySet {
    /// The empty set.
    pub const EMPTY: PropertySet = PropertySet(CheckSet::EMPTY);

    /// The keys of the members.
    #[inline]
    pub fn checks(self) -> CheckSet {
        self.0
    }

    /// Adds a property.
    #[inline]
    pub fn insert(&mut self, property: Property) {
        self.0.insert(property);
    }

    /// Whether the property is in the set.
    #[must_use]
    #[inline]
    pub fn contains(self, property: Property) -> bool {
        !self.is_empty() && self.0.iter().any(|it| of(it) == Some(property))
    }

    /// The union of two sets.
    #[must_use]
    #[inline]
    pub fn union(self, other: PropertySet) -> PropertySet {
        PropertySet(self.0.union(other.0))
    }

    /// Whether there is no property in the set.
    #[must_use]
    #[inline]
    pub fn is_empty(self) -> bool {
        self.0.is_empty()
    }

    /// The properties in the set, in the order of reports.
    pub fn iter(self) -> impl Iterator<Item = Property> {
        Property::ALL
            .into_iter()
            .filter(move |it| self.contains(*it))
    }
}

impl From<CheckSet> for PropertySet {
    #[inline]
    fn from(checks: CheckSet) -> PropertySet {
        PropertySet(checks)
    }
}

impl FromIterator<Property> for PropertySet {
    fn from_iter<I: IntoIterator<Item = Property>>(properties: I) -> PropertySet {
        PropertySet(properties.into_iter().collect())
    }
}
