//! Proofs for any number of identical clients, by view abstraction (Abdulla, Haziza and Holík).
//!
//! A *view* is the global state and two clients, its *members*. All other clients are *hidden*, and are also called *outsiders*.
//! [`prove`] computes a set of views that has every projection of every reachable state onto two clients, for every number of
//! clients. That set is the *closure*. The *actor* of a step is the client that takes it.
//!
//! | Module | Job |
//! |---|---|
//! | `scope`, `queue`, `sites` | Which programs are accepted |
//! | `shape`, `codec`, `store` | Views, and how they correspond to compiled states |
//! | `hidden`, `pair` | The steps of a view's members |
//! | `effects`, `join` | The steps of outsiders |
//! | `closure` | The fixpoint |
//! | `traps` | Whether time can stop |
//! | `cross_check` | A test of the result against real clients |
//!
//! # The abstraction
//!
//! For names and ids, a view keeps only which of them are equal. For counters, grants (periods in which a client has the lock) and
//! places in a queue, it keeps only their order. The set of views is closed under these rules:
//!
//! 1. A client of a view takes a step, or a step without a client happens: a tick, or a server's rule, action or
//!    fault.
//! 2. A hidden client takes a step. It is applied to the view of A and B if the same step of some client C occurs in
//!    a view of A and C and in one of B and C, with the same change of the global state.
//!
//! For example, the view of A and B must allow for a hidden client taking the free lock. It does if C can take the
//! lock beside A, and also beside B.
//!
//! The first rule runs the ordinary compiled model of two clients. If a variable names a hidden client, that client
//! has no code, rules or faults there.
//!
//! # Why it is sound
//!
//! Every accepted construct keeps this condition: *if any number of clients can take a step, so can each view that
//! contains its actor, with the same result; a step without an actor is possible in every view.* By induction, every
//! projection of every reachable state is then a view, since the second rule combines the two views that contain the
//! actor. A violation, a run-time error or a cutoff involves the actor and at most one other client, so it occurs in
//! a view too. (A *cutoff* is a reason why a search leaves out executions, such as a full connection.) The converse fails: a view can
//! be spurious, so the abstraction never reports a violation.

mod closure;
mod codec;
mod cross_check;
mod effects;
mod hidden;
mod join;
mod pair;
mod queue;
mod scope;
mod shape;
mod sites;
mod store;
#[cfg(test)]
mod tests;
mod traps;

use std::collections::BTreeSet;
use std::sync::Arc;

use fencepost_language::program::Program;
use fencepost_language::syntax::ast::Span;
use fencepost_semantics::interpreter::cutoff::Cutoff;
use fencepost_semantics::property::{CheckSet, Property};
use fencepost_semantics::static_cutoffs::known_in_advance;
use serde::{Deserialize, Serialize};
use web_time::Instant;

use self::closure::Closure;
use self::cross_check::cross_check;
use self::pair::{Instance, Pair};
use self::scope::Scope;
use crate::cancel::{self, Deadline};
use crate::driver::pauses;
use crate::failure::{Cause, Failure};
use crate::findings::Findings;
use crate::limits::{Limit, Limits};
use crate::meter::{self, End, Meter, Unit};
use crate::plain_search::guarded;

/// How many states of three real clients are expanded to check a proof.
const CHECKED_STATES: usize = 4000;

/// The properties that [`prove`] can prove.
pub const PROPERTIES: [Property; 5] = [
    Property::GrantOverlap,
    Property::DoubleGrant,
    Property::BeliefOverlap,
    Property::StaleOverwrite,
    Property::LostUpdate,
];

/// What the view abstraction established. It never shows that a property is violated.
#[derive(Clone, Debug, Default, Serialize, Deserialize)]
pub struct ViewFindings {
    /// The properties that hold for every number of clients from [`ViewFindings::from`] on, within the model's own bounds.
    /// Limits and cutoffs are already taken into account. Whether a proof is vacuous is left to an ordinary search.
    pub proved: CheckSet,
    /// The properties that hold unless some number of clients keeps time from passing. This set includes
    /// [`ViewFindings::proved`].
    pub proved_if_time_passes: CheckSet,
    /// The number of clients in a view. Fewer clients need an ordinary search.
    pub from: usize,
    /// Why the abstraction does not apply to the program.
    pub unsupported: Option<Unsupported>,
    /// The number of views.
    pub views: u64,
    /// The number of times that the step of an outsider was applied to a view.
    pub joins: u64,
    /// The limit that stopped the search, if any.
    pub limit: Option<Limit>,
    /// The ways in which executions were left out, or not judged.
    pub cutoffs: BTreeSet<Cutoff>,
    /// What the proofs assume, to be printed with them: "`line` has room for every client".
    pub assumptions: Vec<String>,
}

/// A construct for which the abstraction has no soundness argument.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Unsupported {
    /// A noun phrase, such as "the length of a queue of clients".
    pub construct: String,
    /// The index of its source text, as in `Code::source`, and its span there.
    pub location: Option<(u16, Span)>,
}

impl Unsupported {
    fn new(construct: impl Into<String>) -> Unsupported {
        Unsupported {
            construct: construct.into(),
            location: None,
        }
    }

    fn asymmetry() -> Unsupported {
        Unsupported::new("faults, clocks or initial values that differ between clients")
    }
}

/// Tries to prove the asked properties among [`PROPERTIES`] for any number of clients.
///
/// `with_clients(n)` is the program with `n` copies of its client, or `None` if it cannot have that many.
/// Unlimited pauses are first replaced by slow clients, as in any large proof.
///
/// # Errors
/// On an internal error of the checker. A run-time error of the model only prevents the proofs, because a view can be
/// spurious.
pub fn prove(
    with_clients: &dyn Fn(usize) -> Option<Arc<Program>>,
    asked: CheckSet,
    limits: &Limits,
    meter: &Meter,
) -> Result<ViewFindings, Failure> {
    let asked: CheckSet = PROPERTIES
        .into_iter()
        .filter(|property| asked.contains(*property))
        .collect();
    let reduced = |count| pauses::reduced(&*with_clients(count)?, asked).map(Arc::new);
    let found = prove_as_given(&reduced, asked, limits, meter)?;
    if found.proved == asked || found.limit.is_some() {
        return Ok(found);
    }
    prove_as_given(with_clients, asked, limits, meter)
}

/// Tries the proofs on the programs of `with_clients`, without replacing their pauses.
fn prove_as_given(
    with_clients: &dyn Fn(usize) -> Option<Arc<Program>>,
    asked: CheckSet,
    limits: &Limits,
    meter: &Meter,
) -> Result<ViewFindings, Failure> {
    let mut findings = ViewFindings {
        from: 2,
        ..ViewFindings::default()
    };
    let search = || {
        guarded(
            || search(with_clients, asked, meter, &mut findings),
            Vec::new,
        )
    };
    let internal = |message| Failure::new(Cause::Internal, format!("view abstraction: {message}"));
    // From the outside in, the three results are those of the deadline, of the guard against panics, and of the search.
    match Deadline::new(limits, Instant::now()).run(search) {
        Ok(Ok(Ok(()))) => {}
        Ok(Ok(Err(Obstacle::Unsupported(construct)))) => findings.unsupported = Some(construct),
        Ok(Ok(Err(Obstacle::Mismatch(message)))) => return Err(internal(message)),
        Ok(Err(panic)) => return Err(internal(panic.message)),
        Ok(Ok(Err(Obstacle::Limit(limit)))) | Err(limit) => findings.limit = Some(limit),
    }
    Ok(findings)
}

/// Why a search ended without a proof.
enum Obstacle {
    Unsupported(Unsupported),
    /// A state of real clients contradicts the views, which is a bug in the checker.
    Mismatch(String),
    Limit(Limit),
}

impl From<Unsupported> for Obstacle {
    fn from(construct: Unsupported) -> Obstacle {
        Obstacle::Unsupported(construct)
    }
}

/// One model with two, three and four clients.
#[derive(Clone)]
struct Family {
    programs: [Arc<Program>; 3],
    scope: Scope,
}

impl Family {
    fn new(with_clients: &dyn Fn(usize) -> Option<Arc<Program>>) -> Result<Family, Unsupported> {
        let load = |count| {
            let program = with_clients(count).filter(|it| it.clients.len() == count);
            program.ok_or_else(|| {
                Unsupported::new(format!(
                    "a model that cannot have {count} identical clients"
                ))
            })
        };
        let programs = [load(2)?, load(3)?, load(4)?];
        let scope = Scope::of(&programs[0], &[&programs[1], &programs[2]])?;
        Ok(Family { programs, scope })
    }

    /// The family of a derived program, if the derivation applies.
    fn derived(&self, derive: fn(&Program) -> Option<Program>) -> Option<Family> {
        let [two, three, four] = self.programs.each_ref().map(|it| derive(it).map(Arc::new));
        Some(Family {
            programs: [two?, three?, four?],
            scope: self.scope.clone(),
        })
    }

    /// Returns an empty closure, and the compiled models of three and four real clients.
    fn compile(&self, asked: CheckSet) -> Result<(Closure, [Instance; 2]), Unsupported> {
        let [two, three, four] = &self.programs;
        let pair = Pair::new(two, &self.scope, asked)?;
        let real = [
            Instance::new(three, &self.scope, asked)?,
            Instance::new(four, &self.scope, asked)?,
        ];
        if real
            .iter()
            .all(|it| it.codec.shape == pair.instance.codec.shape)
        {
            Ok((Closure::new(pair), real))
        } else {
            Err(Unsupported::new(
                "state that depends on the number of clients",
            ))
        }
    }
}

/// Computes closures until one closure proves all the properties that are left. Each closure starts again, either without the
/// monitors of the properties that the previous closure could not prove, or with a weaker assumption.
fn search(
    with_clients: &dyn Fn(usize) -> Option<Arc<Program>>,
    mut asked: CheckSet,
    meter: &Meter,
    result: &mut ViewFindings,
) -> Result<(), Obstacle> {
    let mut given = Family::new(with_clients)?;
    // The queues of notifications are exact at first. If a queue overflows, handlers that may run any number of times replace them.
    let mut notices: fn(&Program) -> Option<Program> = Program::without_merged_notices;
    let mut can_repeat_handlers = given.derived(Program::with_repeated_handlers).is_some();
    while !asked.is_empty() {
        let family = given.derived(notices).unwrap_or_else(|| given.clone());
        let (mut closure, [three, _]) = family.compile(asked)?;
        let known = family
            .programs
            .iter()
            .flat_map(|it| known_in_advance(it, asked));
        let mut findings = Findings {
            asked,
            cutoffs: known.collect(),
            ..Findings::default()
        };
        let reason = "a proof for any number of clients";
        let closed = meter.measure(reason, &family.programs[0], asked, Unit::View, || {
            let closed = cancel::catch(|| close(&mut closure, &mut findings, result));
            meter::count(closure.views.all.len() as u64, closure.joins);
            let end = match &closed {
                Ok(Ok(lost)) if lost.is_empty() => End::Finished,
                Ok(_) => End::Abandoned,
                Err(_) => End::CutOff,
            };
            (closed, end)
        });
        // `lost` has the properties that this closure cannot prove. If a cutoff can be avoided, the search is repeated with a
        // changed program.
        let lost = closed.map_err(Obstacle::Limit)??;
        if findings.cutoffs.contains(&Cutoff::ForgottenGrant)
            && let Some(keeping) = given.derived(Program::with_kept_grants)
        {
            given = keeping;
        } else if findings.cutoffs.contains(&Cutoff::FullLink)
            && let Some(larger) = given.derived(Program::with_larger_links)
        {
            given = larger;
        } else if findings.cutoffs.contains(&Cutoff::NoticeQueue) && can_repeat_handlers {
            (notices, can_repeat_handlers) = (Program::with_repeated_handlers, false);
        } else if lost.is_empty() {
            cross_check(&mut closure, &three, CHECKED_STATES).map_err(Obstacle::Mismatch)?;
            let proved = asked
                .iter()
                .filter(|it| findings.verdict(*it, &[]).is_proof());
            result.proved_if_time_passes = proved.collect();
            result.cutoffs.extend(&findings.cutoffs);
            // The proofs become unconditional only if no number of clients can keep time from passing.
            traps::exclude(closure.candidates)?;
            result.proved = result.proved_if_time_passes;
            let queue = given.scope.queue.iter();
            result.assumptions = queue
                .map(|it| format!("`{}` has room for every client", it.name))
                .collect();
            break;
        } else {
            result.cutoffs.extend(findings.cutoffs);
            asked = asked.iter().filter(|it| !lost.contains(*it)).collect();
        }
    }
    Ok(())
}

/// Advances a closure until it is complete, or until some properties cannot be proved. Returns the properties that cannot be
/// proved.
fn close(
    closure: &mut Closure,
    findings: &mut Findings,
    result: &mut ViewFindings,
) -> Result<CheckSet, Unsupported> {
    loop {
        let may_grow = closure.advance()?;
        if cancel::is_pending() {
            return Ok(findings.asked);
        }
        (result.views, result.joins) = (closure.views.all.len() as u64, closure.joins);
        findings
            .cutoffs
            .extend(closure.pair.instance.model.cutoffs().met());
        let obstructed = findings
            .asked
            .iter()
            .filter(|it| findings.obstacle(*it).is_some());
        let lost = closure.violated.union(obstructed.collect());
        if !lost.is_empty() {
            return Ok(lost);
        }
        if !may_grow {
            findings.complete(lost);
            return Ok(lost);
        }
    }
}
