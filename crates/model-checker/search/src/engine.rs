//! The [`Engine`] trait: one search of one program, which yields [`Findings`] or a reason to restart.
//!
//! The *driver* decides which searches to run, and describes each search as a `Pass`. A *safety* property is violated by a finite path.
//! A *liveness* property is violated by a *lasso*, which is a path that ends in a loop. A *monitor* is the extra state with which a
//! search watches a property. States are visited in the order of their *cost*: first the number of faults, and then the number of
//! steps.
//!
//! To keep the states few, a search makes optimistic assumptions, and is *restarted* without an assumption that turns out to be false.
//! For example, it assumes that each *promise* (one server's commitment that a client has the lock) equals its *grant* (the period in
//! which the client has the lock). It also stores only the order (the *ranks*) of counters. A *timed* program has real durations, and
//! is searched with *zones*, which are sets of timer values.

use std::sync::Arc;

use fencepost_language::program::{ClassId, Program};
use fencepost_semantics::property::{CheckId, CheckSet};
use serde::{Deserialize, Serialize};

use crate::driver::sizes::Sizes;
use crate::failure::Failure;
use crate::findings::Findings;
use crate::hints::Hints;
use crate::limits::Limits;
use crate::meter::{self, End, Unit};
use crate::parallel::cluster::ClusterSession;
use crate::turn::{Continuation, Turn};

/// A program and the properties to check.
#[derive(Clone, Debug)]
pub struct Task {
    /// The program to explore.
    pub program: Arc<Program>,
    /// The properties to check.
    pub asked: CheckSet,
}

/// The input of one search.
#[derive(Clone, Debug)]
pub struct Pass {
    /// The program to explore.
    pub program: Arc<Program>,
    /// The properties whose monitors take part.
    pub asked: CheckSet,
    /// When the search may end.
    pub until: Until,
    /// The search may also end with the first cost at which it has more states, and is then
    /// [answered](crate::Stop::Answered).
    pub enough_states: Option<usize>,
    /// The search may be [suspended](Findings::suspended) after this.
    pub turn: Option<Turn>,
    /// The search of an earlier pass over the same program, if the engine has kept it.
    pub continuation: Continuation,
    /// A set of properties and a number of states. If one of these properties is violated, and the states have doubled since, the
    /// search may end once it has this number of states.
    pub urgent: (CheckSet, usize),
    /// Whether a violated liveness property gets its lasso. Otherwise it may stay [open](Findings::open).
    pub builds_lassos: bool,
    /// Whether a violation of safety gets its path. Otherwise it may stay
    /// [undecided](Findings::undecided).
    pub builds_paths: bool,
    /// Whether the compiler may assume that promises equal their grants.
    pub derives_promises: bool,
    /// Whether symmetry reduction may rename clients.
    pub renames_clients: bool,
    /// Whether the program needs the interpreter.
    pub is_interpreted: bool,
    /// What the caller hands to the search.
    pub hints: Hints,
    /// Why the search is needed.
    pub reason: &'static str,
}

impl Pass {
    /// A complete search with every reduction.
    #[must_use]
    pub fn new(task: &Task) -> Pass {
        Pass {
            program: Arc::clone(&task.program),
            asked: task.asked,
            until: Until::Complete,
            enough_states: None,
            turn: None,
            continuation: Continuation::default(),
            urgent: Default::default(),
            builds_lassos: true,
            builds_paths: true,
            derives_promises: true,
            renames_clients: true,
            // A snapshot is a client's copy of a value that it has read. The compiled model does not record which of several values a
            // snapshot was read from, so such a program needs the interpreter.
            is_interpreted: task.program.timing.is_none() && task.program.has_ambiguous_snapshots(),
            hints: Hints::default(),
            reason: "first search",
        }
    }

    pub(crate) fn asking(&self, asked: CheckSet) -> Pass {
        Pass {
            asked,
            ..self.clone()
        }
    }

    /// The asked safety properties.
    #[must_use]
    pub fn safety(&self) -> CheckSet {
        self.asked.filter(|it| !it.is_liveness())
    }

    /// The asked liveness properties.
    #[must_use]
    pub fn liveness(&self) -> CheckSet {
        self.asked.filter(CheckId::is_liveness)
    }

    /// Runs a search, and records its work in the meter.
    pub(crate) fn metered<E>(
        &self,
        search: impl FnOnce(&Pass) -> Result<Findings, E>,
    ) -> Result<Findings, E> {
        let unit = if self.program.timing.is_some() {
            Unit::Zone
        } else {
            Unit::State
        };
        let search = || match search(self) {
            Ok(found) => {
                meter::count_unless_counted(found.statistics.states, found.statistics.transitions);
                let end = found.limit().map_or(End::Finished, |_| End::CutOff);
                (Ok(found), end)
            }
            error => (error, End::Abandoned),
        };
        self.hints
            .meter
            .measure(self.reason, &self.program, self.asked, unit, search)
    }
}

/// When a search may end. It always finishes the states of one cost, so that its result is deterministic.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Until {
    /// Only when no state is left.
    Complete,
    /// Once every asked property is violated.
    AllViolated,
    /// Once any property is violated.
    AnyViolated,
}

impl Until {
    /// Whether a search has its answer, if it has found violations of these safety properties.
    pub(crate) fn is_met(self, asked: CheckSet, violated: CheckSet) -> bool {
        match self {
            Until::Complete => false,
            Until::AllViolated => !asked.is_empty() && violated.union(asked) == violated,
            Until::AnyViolated => !violated.is_empty(),
        }
    }
}

/// Serialises a [`ClassId`], whose crate does not wait for serde to be built.
#[derive(Serialize, Deserialize)]
#[serde(remote = "ClassId")]
struct ClassNumber(u8);

/// Why a search must be repeated. `docs/internals/soundness.md` has a table of these.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Restart {
    /// A promise differed from the grant that it was derived from.
    UnderivedPromise,
    /// A cycle that may violate liveness depends on the names of clients.
    AsymmetricCycle,
    /// More ids were live than the compiled model has room for.
    TooManyIds,
    /// A counter of this class was raised although it was not the highest, or different keys were compared.
    InexactRanks(#[serde(with = "ClassNumber")] ClassId),
    /// A proof may depend on merged notices.
    MergedNotices,
    /// A client may have used a grant that was assumed to be dead.
    ForgottenGrant,
}

impl Restart {
    /// The reason of the next search.
    pub(crate) fn reason(self) -> &'static str {
        match self {
            Restart::UnderivedPromise => "again, because a promise differed from its grant",
            Restart::AsymmetricCycle => "again, because a cycle may depend on client symmetry",
            Restart::TooManyIds => "again in the interpreter, because too many ids were live",
            Restart::InexactRanks(_) => "again, because the ranks of counters were inexact",
            Restart::MergedNotices => "again, because a proof may depend on merged notifications",
            Restart::ForgottenGrant => "again, because a grant was used after `want`",
        }
    }
}

/// Why a search has no findings.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Abort {
    /// An assumption of the search failed, so nothing that it found is valid.
    Restart(Restart),
    /// An error of the model, the checker or the cluster.
    Failure(Failure),
}

impl From<Restart> for Abort {
    fn from(reason: Restart) -> Abort {
        Abort::Restart(reason)
    }
}

impl From<Failure> for Abort {
    fn from(failure: Failure) -> Abort {
        Abort::Failure(failure)
    }
}

/// A state-space search algorithm. Only the [driver](crate::driver) should call it.
pub trait Engine {
    /// Searches the program of the pass, within the limits.
    ///
    /// # Errors
    /// If the search fails or must be repeated.
    fn search(&self, pass: &Pass, limits: &Limits) -> Result<Findings, Abort>;

    /// The processes that run the same passes, and get the same findings.
    fn cluster(&self) -> Option<&ClusterSession> {
        None
    }

    /// Whether the driver may split a large search by property, and search reductions of the program.
    fn allows_splitting(&self) -> bool {
        false
    }

    /// Where the driver and the zone engine change their plans.
    fn sizes(&self) -> Sizes {
        Sizes::default()
    }
}
