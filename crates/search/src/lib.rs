//! State-space search. An [`Engine`] turns a program into an [`Outcome`].
//!
//! - [`Fast`], the default, searches the compiled model explicitly ([`parallel`]) or symbolically.
//! - [`Reference`] searches the interpreter's states and is the oracle for the others.
//! - [`StaterightBfs`] is an independent cross-check.
//!
//! Each of them hands a timed program to the zone engine.
//!
//! [`explore`] drives an engine. It splits the properties into passes, and searches again whenever
//! an abstraction turns out to be inexact.

pub(crate) mod cancel;
mod engine;
pub mod fast;
pub mod lasso;
pub mod memory;
pub mod outcome;
pub mod parallel;
mod reductions;
pub mod reference;
pub mod result;
pub mod sequential;
pub mod size;
pub mod stateright_bfs;
pub(crate) mod symbolic;
#[cfg(test)]
mod tests;
mod threads;
mod zones;

use std::sync::Arc;

pub use engine::{Engine, Task};
pub use fast::Fast;
pub use fencepost_semantics::coverage::Coverage;
pub use outcome::{
    Cause, Counterexample, Failure, Limit, Limits, Outcome, Progress, ProgressHandle, SharedUsage,
    Verdict,
};
pub use reference::Reference;
pub use stateright_bfs::StaterightBfs;

use fencepost_language::program::Program;
use fencepost_loader::Model;
use fencepost_semantics::interpreter::cutoff::Cutoff;
use fencepost_semantics::property::{Property, PropertySet};

/// Splits properties into search passes: one for all safety properties and one per liveness
/// property.
///
/// A liveness pass carries no other monitors. Their state would have to repeat too, making the
/// lasso longer and dependent on what else is checked. Whether a cycle exists does not depend on
/// them, so the first pass rules out what it can ([`Engine::explore_and_rule_out`]).
#[must_use]
pub fn walks(asked: PropertySet) -> Vec<PropertySet> {
    let at_once: PropertySet = asked
        .iter()
        .filter(|property| !property.is_about_loops())
        .collect();
    let liveness = asked.iter().filter(|property| property.is_about_loops());
    let liveness = liveness.map(|property| [property].into_iter().collect());
    std::iter::once(at_once)
        .chain(liveness)
        .filter(|asked: &PropertySet| !asked.is_empty())
        .collect()
}

/// Checks a model in as many passes ([`walks`]) as needed. The counts are those of the first pass,
/// which has the most monitor state. All passes share the timeout.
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
    explore_program(engine, &model.program, asked, limits)
}

pub(crate) fn explore_program(
    engine: &(impl Engine + ?Sized),
    program: &Arc<Program>,
    asked: PropertySet,
    limits: &Limits,
) -> Result<Outcome, Failure> {
    Ok(explore_widened(engine, program, asked, limits)?.0)
}

/// Like [`explore`], and also returns the program finally searched, in which counterexamples
/// replay.
pub fn explore_widened(
    engine: &(impl Engine + ?Sized),
    program: &Arc<Program>,
    asked: PropertySet,
    limits: &Limits,
) -> Result<(Outcome, Arc<Program>), Failure> {
    let limits = &limits.begun();
    let (mut outcome, searched) = explore_values(engine, program, asked, limits)?;
    let is_proved = |it: &Property| outcome.verdict(*it, &[]) == Verdict::Proved;
    let proved: PropertySet = asked.iter().filter(is_proved).collect();
    // In a cluster only the first process has an outcome.
    if proved.is_empty() || outcome.states == 0 {
        return Ok((outcome, searched));
    }
    let (Some(wider), Some(exact)) = (
        program.with_repeated_handlers(),
        program.without_merged_notices(),
    ) else {
        return Ok((outcome, searched));
    };
    let search = |program, asked| match engine.local() {
        Some(local) => explore_values(&*local, &Arc::new(program), asked, limits),
        None => explore_values(engine, &Arc::new(program), asked, limits),
    };
    match search(wider, proved) {
        Ok((wider, _))
            if wider.violations.is_empty()
                && wider.bounds.iter().all(|it| outcome.bounds.contains(it)) =>
        {
            outcome.cut_off = wider.cut_off;
            outcome.time += wider.time;
            Ok((outcome, searched))
        }
        Err(failure) if failure.cause != Cause::Model => Err(failure),
        // What the over-approximation found may be spurious.
        _ => match search(exact, asked) {
            // The path to this error does not replay in the caller's program.
            Err(failure) if failure.cause == Cause::Model => {
                Err(Failure::new(Cause::Model, failure.message))
            }
            result => result,
        },
    }
}

/// Searches until the abstractions of counters, ids and snapshots are exact or have reported a cutoff.
fn explore_values(
    engine: &(impl Engine + ?Sized),
    program: &Arc<Program>,
    asked: PropertySet,
    limits: &Limits,
) -> Result<(Outcome, Arc<Program>), Failure> {
    let mut program = Arc::clone(program);
    let mut bounds = Vec::new();
    // The compiled model does not record which of several values a snapshot is of.
    let mut needs_interpreter = program.has_ambiguous_snapshots();
    loop {
        let task = Task {
            program: Arc::clone(&program),
            asked,
        };
        let mut outcome = match needs_interpreter {
            true => all_passes(&Reference, &task, limits)?,
            false => all_passes(engine, &task, limits)?,
        };
        if outcome.has_met(Cutoff::LiveIds) {
            needs_interpreter = true;
            continue;
        }
        let Some(class) = outcome.lagged else {
            let met = Cutoff::ALL.into_iter().filter(|it| outcome.has_met(*it));
            bounds.extend(met.map(|it| it.reason().to_owned()));
            bounds.extend(
                outcome
                    .bounds
                    .into_iter()
                    .filter(|it| it.starts_with(zones::UNCONFIRMED)),
            );
            outcome.bounds = bounds;
            outcome = task.qualify(outcome);
            // The caller confirms these proofs.
            outcome.bounds.retain(|it| it != engine::MERGED_NOTICES);
            return Ok((outcome, program));
        };
        // The rank abstraction is inexact for this class: bound its counters and start over.
        let mut bounded = Program::clone(&program);
        let class = &mut bounded.classes[usize::from(class)];
        class.ranks = false;
        bounds.push(format!(
            "{} counts up to {}",
            class.members.join(", "),
            class.bound
        ));
        program = Arc::new(bounded);
    }
}

fn all_passes(
    engine: &(impl Engine + ?Sized),
    task: &Task,
    limits: &Limits,
) -> Result<Outcome, Failure> {
    if task.program.timing.is_some() {
        return Reference.explore(task, limits);
    }
    let mut walks = walks(task.asked).into_iter();
    let first = walks.next().unwrap_or(PropertySet::EMPTY);
    let liveness = walks.clone().fold(PropertySet::EMPTY, PropertySet::union);
    let is_liveness = first.iter().any(Property::is_about_loops);
    let (mut outcome, ruled_out) = match is_liveness || liveness.is_empty() {
        true => (
            engine.explore(&task.asking(first), limits)?,
            PropertySet::EMPTY,
        ),
        false => engine.explore_and_rule_out(&task.asking(first), liveness, limits)?,
    };
    for walk in walks {
        if walk.iter().all(|property| ruled_out.contains(property)) {
            continue;
        }
        // Even after a cutoff, because all processes of a cluster must run the same passes.
        let next = engine.explore(&task.asking(walk), limits)?;
        outcome.violations.extend(next.violations);
        outcome.cut_off = outcome.cut_off.or(next.cut_off);
        outcome.bounds.extend(next.bounds);
        outcome.cheapest &= next.cheapest;
        outcome.time += next.time;
        outcome.lagged = outcome.lagged.or(next.lagged);
    }
    outcome.asked = task.asked;
    Ok(outcome)
}
