//! Built-in service components that models include with `use = "library/store"`.

use std::sync::Arc;

use fencepost_language::document::SourceText;
use fencepost_language::document::keys::{Key, key};

use crate::fencing::Fencing;

#[derive(Debug)]
pub(super) struct Piece {
    pub name: &'static str,
    pub code: &'static str,
    pub parameters: &'static [Wanted],
    /// Its fencing rule, if fixed instead of set by a parameter.
    pub fencing: Option<Fencing>,
}

#[derive(Debug)]
pub(super) struct Wanted {
    pub key: Key,
    /// The allowed words; empty for a number.
    pub one_of: &'static [&'static str],
    /// `None` if the parameter is required.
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

pub(super) const LOCK: &Piece = &piece!("lock", &[TTL, EXPIRY], None);
pub(super) const STORE: &Piece = &piece!("store", &[FENCING], None);
pub(super) const VERSIONED_STORE: &Piece = &piece!("versioned-store", &[], Some(Fencing::Cas));
pub(super) const LOCK_AND_STORE: &Piece =
    &piece!("lock-and-store", &[TTL, EXPIRY], Some(Fencing::Owner));
pub(super) const ASKING_STORE: &Piece = &piece!("asking-store", &[], Some(Fencing::Ask));

pub(super) const PIECES: [&Piece; 5] = [LOCK, STORE, VERSIONED_STORE, LOCK_AND_STORE, ASKING_STORE];

/// Code templates for the steps of short-form clients.
pub(super) const STEPS: &str = include_str!("../library/steps.lock");

impl Piece {
    pub(super) fn named(name: &str) -> Option<&'static Piece> {
        PIECES.into_iter().find(|piece| piece.name == name)
    }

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
