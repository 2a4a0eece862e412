//! Declares the keys that a TOML table may have.
//!
//! The same declaration is used to reject unknown keys, to give an example in an error message, and to build the schema with which
//! editors complete and explain the key.

/// A key of a table. `S` is `()` unless the key is part of a schema.
#[derive(Clone, Copy, Debug)]
pub struct Key<S = ()> {
    /// The key as it is written.
    pub name: &'static str,
    /// An example of a valid value, as it is written in TOML, for error messages.
    pub example: &'static str,
    /// The explanation of the key that editors show.
    pub description: &'static str,
    /// The function that builds the schema of the key's values, or `()`.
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
