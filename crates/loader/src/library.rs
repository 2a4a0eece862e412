//! The library: pieces in the language that several models share (`use = "library/store"`).

use std::sync::Arc;

use fencepost_language::document::SourceText;
use fencepost_language::document::keys::{Key, key};

use crate::fencing::Fencing;

/// A piece of the library: the code of a service, and the parameters that it wants to be told.
#[derive(Debug)]
pub(super) struct Piece {
    /// What `use` calls it.
    pub name: &'static str,
    /// Its code.
    pub code: &'static str,
    /// Its parameters, as keys of the service that uses it.
    pub parameters: &'static [Wanted],
    /// The rule by which it refuses writes, if it protects a value and the parameter `fencing` does not
    /// say it.
    pub fencing: Option<Fencing>,
}

/// A parameter of a piece.
#[derive(Debug)]
pub(super) struct Wanted {
    /// Its name, with an example.
    pub key: Key,
    /// The words that it chooses from; a number if there are none.
    pub one_of: &'static [&'static str],
    /// Its value if nothing is said; it has to be said without.
    pub default: Option<&'static str>,
}

const TTL: Wanted = Wanted {
    key: key("ttl", "10"),
    one_of: &[],
    default: None,
};

const EXPIRY: Wanted = Wanted {
    key: key("expiry", r#""clock""#),
    one_of: &["clock", "never"],
    default: Some("clock"),
};

const FENCING: Wanted = Wanted {
    key: key("fencing", r#""on""#),
    one_of: &["off", "on", "reads", "strict"],
    default: None,
};

macro_rules! piece {
    ($name:literal, $parameters:expr, $fencing:expr) => {
        Piece {
            name: concat!("library/", $name),
            code: include_str!(concat!("../library/", $name, ".lock")),
            parameters: $parameters,
            fencing: $fencing,
        }
    };
}

/// A lock service.
pub(super) const LOCK: &Piece = &piece!("lock", &[TTL, EXPIRY], None);
/// A value behind a fence that compares tokens.
pub(super) const STORE: &Piece = &piece!("store", &[FENCING], None);
/// A value with a version.
pub(super) const VERSIONED_STORE: &Piece = &piece!("versioned-store", &[], Some(Fencing::Cas));
/// Lock and value in one.
pub(super) const LOCK_AND_STORE: &Piece =
    &piece!("lock-and-store", &[TTL, EXPIRY], Some(Fencing::Owner));
/// A value whose store asks the lock service.
pub(super) const ASKING_STORE: &Piece = &piece!("asking-store", &[], Some(Fencing::Ask));

/// Every piece.
pub(super) const PIECES: [&Piece; 5] = [LOCK, STORE, VERSIONED_STORE, LOCK_AND_STORE, ASKING_STORE];

/// The steps from which the short form puts its clients together.
pub(super) const STEPS: &str = include_str!("../library/steps.lock");

impl Piece {
    /// The piece of this name.
    pub(super) fn named(name: &str) -> Option<&'static Piece> {
        PIECES.into_iter().find(|piece| piece.name == name)
    }

    /// Its code as a text of its own, for messages.
    pub(super) fn text(&self) -> Arc<SourceText> {
        SourceText::file(format!("models/{}.lock (built in)", self.name), self.code)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn pieces_parse_and_say_what_their_parameters_mean() {
        for piece in PIECES {
            let (_, mistakes) = fencepost_language::parse(piece.code);
            assert_eq!(mistakes, [], "{}", piece.name);
            for wanted in piece.parameters {
                let name = wanted.key.name;
                assert!(
                    piece.code.contains(&format!("#     {name}")),
                    "{} says nothing about {name}",
                    piece.name
                );
            }
        }
    }
}
