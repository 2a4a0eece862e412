//! Recognises *infallible* expressions, whose evaluation can never cause a runtime error of the model.
//!
//! An example of such an error is an index that is `none` or out of range. A simplification of the model may leave out only
//! infallible expressions, because leaving out any other expression could hide an error. The tests here are conservative: they
//! return `false` for every form that they do not know to be safe.
//!
//! A *place* is a variable or a part of a variable. A *binder* is a variable that a construct such as `for any client c`
//! introduces, and its *domain* is the set of values that it ranges over.

use crate::program::{Base, Domain, Expr, Literal, PathStep, Place, Type};

impl Expr {
    /// Whether the expression has a value in every state. If the first local variables are binders, `binders` has their domains.
    pub(crate) fn is_infallible(&self, binders: &[Domain]) -> bool {
        self.subexpressions().all(|part| match part {
            Expr::Load(place)
            | Expr::IsRunning(place)
            | Expr::LengthOf(place)
            | Expr::In(_, place) => place.has_valid_indexes(binders),
            Expr::Less(left, right) => [left, right].into_iter().all(|side| is_time(side)),
            Expr::LeftOf(place) => is_time(part) && place.has_valid_indexes(binders),
            _ => matches!(
                part,
                Expr::Value(_)
                    | Expr::Caller
                    | Expr::MeClient
                    | Expr::MeServer
                    | Expr::Not(_)
                    | Expr::And(..)
                    | Expr::Or(..)
                    | Expr::Is(..)
            ),
        })
    }

    /// Whether the expression is infallible, and a variable of this type can take each of its values.
    pub(crate) fn fits(&self, ty: &Type) -> bool {
        let is_in_range = match (self, ty) {
            (Expr::Value(Literal::Number(number)), Type::Number { low, high, .. }) => {
                (low..=high).contains(&number)
            }
            (Expr::Value(literal), _) if *literal != Literal::None => true,
            (Expr::Load(source), Type::Timer(_)) => matches!(source.ty, Type::Timer(_)),
            (_, Type::Client | Type::Server(_) | Type::Id | Type::Counter(_)) => true,
            _ => false,
        };
        is_in_range && self.is_infallible(&[])
    }
}

/// Whether the expression is a constant number or the time that is left of a timer. Neither can be `none`, so comparing them
/// cannot fail.
fn is_time(expr: &Expr) -> bool {
    match expr {
        Expr::LeftOf(place) => matches!(place.ty, Type::Timer(_)),
        _ => matches!(expr, Expr::Value(Literal::Number(_))),
    }
}

impl Place {
    /// Whether no index can be `none` or out of range.
    pub(crate) fn has_valid_indexes(&self, binders: &[Domain]) -> bool {
        self.path.iter().all(|step| match step {
            PathStep::Field(_) => true,
            PathStep::Index(Expr::Caller | Expr::MeClient, domain) => *domain == Domain::Client,
            // A variable is a safe index if it is a binder that ranges over exactly the table's indexes.
            PathStep::Index(Expr::Load(index), domain) => {
                matches!(index.base, Base::Local(local) if binders.get(usize::from(local)) == Some(domain))
            }
            PathStep::Index(..) => false,
        })
    }
}
