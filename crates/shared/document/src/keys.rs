//! Declarations of keys.

/// A key of a table. `S` is `()` unless the key is part of a schema.
#[derive(Clone, Copy, Debug)]
pub struct Key<S = ()> {
    /// The key as it is written.
    pub name: &'static str,
    /// A right-hand side that is allowed, for error messages.
    pub example: &'static str,
    /// What editors show about it.
    pub description: &'static str,
    /// Builds the schema of its values.
    pub schema: S,
}

/// A key with its example.
pub const fn key(name: &'static str, example: &'static str) -> Key {
    Key {
        name,
        example,
        description: "",
        schema: (),
    }
}

impl Key {
    /// Adds the description.
    pub const fn about(self, description: &'static str) -> Key {
        Key {
            description,
            ..self
        }
    }

    /// Adds the schema of its values.
    pub const fn takes<T>(self, schema: fn() -> T) -> Key<fn() -> T> {
        Key {
            name: self.name,
            example: self.example,
            description: self.description,
            schema,
        }
    }
}

/// The names of these keys.
pub fn names<S>(keys: &[Key<S>]) -> impl Iterator<Item = &'static str> {
    keys.iter().map(|key| key.name)
}
