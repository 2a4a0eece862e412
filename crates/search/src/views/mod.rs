//! Proofs for any number of identical clients, by view abstraction.

use std::collections::BTreeSet;
use std::sync::Arc;

use fencepost_language::program::Program;
use fencepost_language::syntax::ast::Span;
use fencepost_semantics::interpreter::cutoff::Cutoff;
use fencepost_semantics::property::{Property, PropertySet};

use crate::failure::Failure;
use crate::findings::Bound;
use crate::limits::{Limit, Limits};

/// The properties that [`prove`] can prove.
pub const PROPERTIES: [Property; 5] = [
    Property::GrantOverlap,
    Property::DoubleGrant,
    Property::BeliefOverlap,
    Property::StaleOverwrite,
    Property::LostUpdate,
];

/// What the view abstraction established. It never shows that a property is violated.
#[derive(Clone, Debug, Default)]
#[non_exhaustive]
pub struct ViewFindings {
    /// The properties that hold for every number of clients from [`ViewFindings::from`] on. Limits and cutoffs are
    /// already taken into account.
    pub proved: PropertySet,
    /// The number of clients in a view. Fewer clients need an ordinary search.
    pub from: usize,
    /// Why the abstraction does not apply to the program.
    pub unsupported: Option<Unsupported>,
    /// The number of views.
    pub views: u64,
    /// The number of states that were put together from several views.
    pub joins: u64,
    /// The limit that stopped the search, if any.
    pub limit: Option<Limit>,
    /// The ways in which executions were left out, or not judged.
    pub cutoffs: BTreeSet<Cutoff>,
    /// The bounds of the proofs, beyond those of the model.
    pub bounds: Vec<Bound>,
    /// What the proofs assume, to be printed with them: "`line` has room for every client".
    pub assumptions: Vec<String>,
}

/// A construct for which the abstraction has no soundness argument.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct Unsupported {
    /// A noun phrase, such as "the length of a queue of clients".
    pub construct: String,
    /// The index of its source text, as in `Code::source`, and its span there.
    pub location: Option<(u16, Span)>,
}

/// Tries to prove the asked properties among [`PROPERTIES`] for any number of clients.
///
/// `with_clients(n)` is the program with `n` copies of its client, or `None` if it cannot have that many.
///
/// # Errors
/// On an internal error of the checker. A run-time error of the model only prevents the proofs, because a view can be
/// spurious.
pub fn prove(
    with_clients: &dyn Fn(usize) -> Option<Arc<Program>>,
    asked: PropertySet,
    limits: &Limits,
) -> Result<ViewFindings, Failure> {
    let _ = (with_clients, asked, limits);
    Ok(ViewFindings {
        from: 2,
        unsupported: Some(Unsupported {
            construct: "this model".to_owned(),
            location: None,
        }),
        ..ViewFindings::default()
    })
}
