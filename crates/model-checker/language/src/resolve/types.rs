//! Rules for the types of the model language: which types are compatible, which can be `none`, their default values, and their
//! names in messages.
//!
//! Some of the types are specific to Fencepost. A *choice* is an enumeration of words. A *counter* is an unbounded number, such as
//! a fencing token, and an *instant* is a reading of a clock. A *grant* is a server's record of which client has a lock. `Data` is
//! a value that a lock protects, `Copy` is a snapshot of such a value, and `Version` is its version number.

use fencepost_document::wording::listed;

use crate::analysis::types::contains;
use crate::program::{Domain, Literal, Type};

/// What the resolver knows so far about the type of an expression.
#[derive(Clone, Debug, PartialEq)]
pub(super) enum Ty {
    /// Not inferred yet, or the result of a reported error.
    Unknown,
    /// The word `none` or `nobody`, which belongs to many types.
    None,
    /// The expression has this type.
    Is(Type),
}

impl Ty {
    pub(super) fn known(&self) -> Option<&Type> {
        match self {
            Ty::Is(ty) => Some(ty),
            Ty::Unknown | Ty::None => None,
        }
    }
}

pub(super) fn number(low: i32, high: i32) -> Type {
    Type::Number {
        low,
        high,
        optional: false,
    }
}

/// Returns the set of a type's values, if they can be enumerated, as they must be for the indexes of a table.
pub(super) fn as_domain(ty: &Type) -> Option<Domain> {
    Some(match ty {
        Type::Client => Domain::Client,
        Type::Server(service) => Domain::Server(*service),
        Type::Number { low, high, .. } => Domain::Number(*low, *high),
        Type::Choice { words, .. } => Domain::Choice(words[..].into()),
        Type::YesNo => Domain::YesNo,
        _ => return None,
    })
}

pub(super) fn duration() -> Type {
    Type::Duration { optional: false }
}

/// The type of a response that is always `none`. It is an enumeration whose only value has a name that no model can declare.
pub(super) fn only_none() -> Type {
    Type::Choice {
        words: vec!["(none)".to_string()],
        optional: true,
    }
}

/// Whether the only value is 0, which is both a number and a duration.
pub(super) fn is_zero(ty: &Type) -> bool {
    matches!(
        ty,
        Type::Number {
            low: 0,
            high: 0,
            ..
        }
    )
}

pub(super) fn contains_timer(ty: &Type) -> bool {
    contains(ty, &|it| matches!(it, Type::Timer(_)))
}

/// Whether `source` is assignable to `target`, ignoring ranges. A grant can be read and assigned as the client that has it.
pub(super) fn is_assignable(target: &Type, source: &Type) -> bool {
    match (target, source) {
        (Type::Number { .. }, Type::Number { .. })
        | (Type::Duration { .. }, Type::Duration { .. })
        | (Type::YesNo, Type::YesNo)
        | (Type::Client, Type::Client | Type::Grant(_))
        | (Type::Grant(_), Type::Client | Type::Grant(_))
        | (Type::Id, Type::Id)
        | (Type::Counter(_), Type::Counter(_))
        | (Type::Timer(_), Type::Timer(_))
        | (Type::Instant { .. }, Type::Instant { .. }) => true,
        (Type::Choice { words, .. }, Type::Choice { words: others, .. }) => words == others,
        (Type::Server(one), Type::Server(other)) => one == other,
        (Type::Queue(one, _), Type::Queue(other, _)) | (Type::Set(one, _), Type::Set(other, _)) => {
            is_assignable(one, other)
        }
        (Type::Record(fields), Type::Record(others)) => {
            fields.len() == others.len()
                && fields
                    .iter()
                    .zip(others)
                    .all(|((name, ty), (other, given))| name == other && is_assignable(ty, given))
        }
        (Type::Table(domain, one), Type::Table(other, given)) => {
            let has_same_indices = match (domain, other) {
                // The entries are copied by position.
                (Domain::Choice(words), Domain::Choice(others)) => words.len() == others.len(),
                _ => domain == other,
            };
            has_same_indices && is_assignable(one, given)
        }
        (Type::Copy(one), Type::Copy(other) | Type::Data(other))
        | (Type::Version(one), Type::Version(other)) => one == other,
        // The literal 0 is both a number and a duration.
        _ => target.is_duration() && is_zero(source) || is_zero(target) && source.is_duration(),
    }
}

/// Whether a declared variable of this type can be `none`.
pub fn can_be_none(ty: &Type) -> bool {
    match ty {
        Type::Number { optional, .. }
        | Type::Duration { optional }
        | Type::Choice { optional, .. } => *optional,
        Type::Client
        | Type::Server(_)
        | Type::Id
        | Type::Counter(_)
        | Type::Instant { .. }
        | Type::Grant(_)
        | Type::Copy(_)
        | Type::Version(_) => true,
        Type::YesNo
        | Type::Timer(_)
        | Type::Queue(..)
        | Type::Set(..)
        | Type::Record(_)
        | Type::Table(..)
        | Type::Data(_) => false,
    }
}

/// Returns the help for code that needs a value of this type, but may get `none`. Errors during loading and errors during the
/// search both use this help.
#[must_use]
pub fn how_to_avoid_none(ty: &Type) -> Option<&'static str> {
    match ty {
        Type::Number { .. } | Type::Duration { .. } | Type::Choice { .. } => Some(
            "if a call, `first` or `any` can give `none`, assign it to an undeclared variable \
             (`result = …`), test `if result is none`, and then copy `result` to the declared \
             variable",
        ),
        Type::YesNo => Some(
            "a failed call gives `no`; before you use `first` or `any`, test that there is a \
             match, as in `if q is not empty`",
        ),
        Type::Record(_) => Some(
            "assign the record to an undeclared variable (`result = …`); then test \
             `if call was refused or call timed out` after a call, or `if result in q` after \
             `first` or `any`",
        ),
        _ => None,
    }
}

/// Returns the type that also allows `none`. Only numbers, durations and choices change.
pub(super) fn optional(ty: &Type) -> Type {
    let mut ty = ty.clone();
    if let Type::Number { optional, .. }
    | Type::Duration { optional }
    | Type::Choice { optional, .. } = &mut ty
    {
        *optional = true;
    }
    ty
}

/// The value with which a variable of this type starts if its declaration does not give a value.
pub(super) fn initial(ty: &Type) -> Literal {
    match ty {
        Type::Number { low, optional, .. } => match optional {
            true => Literal::None,
            false => Literal::Number(*low),
        },
        Type::Choice { optional, .. } => match optional {
            true => Literal::None,
            false => Literal::Choice(0),
        },
        Type::Duration { optional: false } => Literal::Number(0),
        Type::YesNo => Literal::YesNo(false),
        Type::Duration { optional: true }
        | Type::Client
        | Type::Server(_)
        | Type::Id
        | Type::Instant { .. }
        | Type::Copy(_)
        | Type::Version(_) => Literal::None,
        Type::Counter(_) => Literal::Lowest,
        Type::Timer(_) | Type::Queue(..) | Type::Set(..) | Type::Grant(_) | Type::Data(_) => {
            Literal::Empty
        }
        Type::Record(fields) => {
            Literal::Record(fields.iter().map(|(_, field)| initial(field)).collect())
        }
        Type::Table(_, member) => Literal::Each(Box::new(initial(member))),
    }
}

/// The type in words, with its article.
pub fn type_name(ty: &Type) -> String {
    match ty {
        _ if *ty == only_none() => "only none".to_string(),
        Type::YesNo => "a `yes/no` value".to_string(),
        Type::Number { .. } => "a number".to_string(),
        Type::Duration { .. } => "a duration".to_string(),
        Type::Choice { words, .. } => format!("one of {}", listed(words, "or")),
        Type::Client => "a client".to_string(),
        Type::Server(_) => "a server".to_string(),
        Type::Id => "an id".to_string(),
        Type::Counter(_) => "a counter".to_string(),
        Type::Timer(_) => "a timer".to_string(),
        Type::Instant { .. } => "an instant".to_string(),
        Type::Queue(member, _) => format!("a queue (each member is {})", type_name(member)),
        Type::Set(member, _) => format!("a set (each member is {})", type_name(member)),
        Type::Record(_) => "a record".to_string(),
        Type::Table(_, member) => format!("a table (each entry is {})", type_name(member)),
        Type::Grant(_) => "a grant".to_string(),
        Type::Data(_) => "data".to_string(),
        Type::Copy(_) => "a snapshot".to_string(),
        Type::Version(_) => "a version".to_string(),
    }
}
