//! The released functions that run a search.

use std::sync::Arc;

use fencepost_language::program::Program;
use fencepost_loader::Model;
use fencepost_search::{Failure, Findings, Limits, Task, Until, driver, reference};
use fencepost_semantics::property::{CheckId, Property, PropertySet};
use fencepost_semantics::space::StateSpace;

use super::engine::{Engine, adapted};
use super::results::Outcome;

/// Splits properties into search passes: one for all safety properties and one per liveness property.
#[must_use]
pub fn walks(asked: PropertySet) -> Vec<PropertySet> {
    let (liveness, safety): (Vec<_>, Vec<_>) = asked.iter().partition(|it| it.is_about_loops());
    let liveness = liveness.into_iter().map(|it: Property| vec![it]);
    let passes = [safety].into_iter().chain(liveness);
    passes
        .filter(|it| !it.is_empty())
        .map(PropertySet::from_iter)
        .collect()
}

/// Checks a model in as many passes as needed. The counts are those of the first pass, which has the most monitor
/// state and visits every state. All passes share the timeout.
///
/// # Errors
///
/// As [`Engine::explore`].
pub fn explore(
    engine: &(impl Engine + ?Sized),
    model: &Model,
    asked: PropertySet,
    limits: &Limits,
) -> Result<Outcome, Failure> {
    let program = Arc::clone(&model.program);
    let task = Task { program, asked };
    let checked = driver::check_until(&*adapted(engine), &task, Until::Complete, limits)?;
    let earlier = checked
        .earlier
        .first()
        .map(|it| (&it.program, &it.findings));
    let (_, findings) = in_one_program((&checked.program, &checked.findings), earlier);
    Ok(Outcome::of(&findings))
}

/// An [`Outcome`] has the paths of one program only. If a limit left the last program without any, takes those from
/// before the restart.
pub(crate) fn in_one_program(
    (program, findings): (&Arc<Program>, &Findings),
    earlier: Option<(&Arc<Program>, &Findings)>,
) -> (Arc<Program>, Findings) {
    let mut findings = findings.clone();
    let Some((program, earlier)) = earlier.filter(|_| findings.violations.is_empty()) else {
        return (Arc::clone(program), findings);
    };
    findings.merge(earlier.clone());
    (Arc::clone(program), findings)
}

/// Explores any state space and checks the given properties.
///
/// # Errors
///
/// A run-time error of the model or a panic of the checker.
pub fn walk<S: StateSpace>(
    space: &S,
    asked: PropertySet,
    limits: &Limits,
) -> Result<Outcome, Failure> {
    // The space has the true keys, and its program is unknown here.
    let mut asked = asked.checks();
    if asked.contains(Property::GrantOverlap) {
        asked.insert(CheckId::UserSafety);
    }
    reference::search_space(space, asked, Until::Complete, limits).map(|it| Outcome::of(&it))
}
