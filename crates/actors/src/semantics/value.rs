//! Interned states, messages and timers of the user's actors.
//!
//! stateright identifies a state by its hash alone, and its own `HashableHashSet` hashes `({a}, {})` like `({}, {a})`.
//! Interning compares with `==`, and gives unequal values different keys, whatever their `Hash` does.

use std::any::Any;
use std::collections::HashMap;
use std::fmt::{self, Debug};
use std::hash::{BuildHasher, Hash, Hasher};
use std::mem;
use std::sync::Arc;

use foldhash::quality::FixedState;

pub(crate) trait Content: Any + Debug + Send + Sync {
    fn variant(&self) -> u64;
}

impl<T: Any + Debug + Send + Sync> Content for T {
    fn variant(&self) -> u64 {
        hash(&mem::discriminant(self))
    }
}

#[derive(Clone)]
pub(crate) struct Value(Arc<(u64, Box<dyn Content>)>);

impl Value {
    pub(crate) fn key(&self) -> u64 {
        self.0.0
    }

    /// Tells the variants of an enum apart. Equal values of any type have the same.
    pub(crate) fn variant(&self) -> u64 {
        (*self.0.1).variant()
    }

    pub(crate) fn get<T: Any>(&self) -> &T {
        self.downcast().expect("a value keeps its type")
    }

    fn downcast<T: Any>(&self) -> Option<&T> {
        (&*self.0.1 as &dyn Any).downcast_ref()
    }
}

impl PartialEq for Value {
    fn eq(&self, other: &Self) -> bool {
        self.key() == other.key()
    }
}

impl Eq for Value {}

impl Hash for Value {
    fn hash<H: Hasher>(&self, hasher: &mut H) {
        hasher.write_u64(self.key());
    }
}

impl Debug for Value {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.0.1.fmt(f)
    }
}

#[derive(Default)]
pub(crate) struct Interner(HashMap<u64, Value>);

impl Interner {
    pub(crate) fn intern<T: Content + Hash + PartialEq>(&mut self, content: T) -> Value {
        let mut key = hash(&content);
        while let Some(known) = self.0.get(&key) {
            if known.downcast() == Some(&content) {
                return known.clone();
            }
            key = key.wrapping_add(1);
        }
        let value = Value(Arc::new((key, Box::new(content))));
        self.0.insert(key, value.clone());
        value
    }
}

/// A hash that is the same in every run.
pub(crate) fn hash(content: &impl Hash) -> u64 {
    FixedState::default().hash_one(content)
}
