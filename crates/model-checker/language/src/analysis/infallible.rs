//! The expressions that are never an error of the model. Leaving out any other could hide an error.

use crate::program::{Base, Domain, Expr, Literal, PathStep, Place, Type};

impl Expr {
    /// Whether it has a value in every state. `binders` has the domains of the first locals, if they are bound variables.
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

    /// Whether it is infallible, and a variable of this type can take each of its values.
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

/// Whether it is a constant or the rest of a timer, neither of which is `none`.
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
            PathStep::Index(Expr::Load(index), domain) => {
                matches!(index.base, Base::Local(local) if binders.get(usize::from(local)) == Some(domain))
            }
            PathStep::Index(..) => false,
        })
    }
}
