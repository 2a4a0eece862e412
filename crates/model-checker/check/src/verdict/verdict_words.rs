//! How reports for people spell a proof. Model files and the formats for programs always say "proved".
//!
//! Most built-in properties are named after the failure that they exclude, so "lost-update proved" would read as if the
//! bug had been proved.

use fencepost_document::wording::joined;
use fencepost_job_line::Harm;
use fencepost_language::program::Program;
use fencepost_semantics::property::{Property, PropertyId};

/// Explains [`label`] below a table.
pub fn legend(has_bounds: bool) -> &'static str {
    if has_bounds {
        "\"never\" and \"always\" are proved only within the listed bounds, such as \"at most 1 \
         crash\""
    } else {
        "\"never\" and \"always\" are proved for every execution of this model"
    }
}

/// A violation that does not fail the check.
pub const TOLERATED: &str = "tolerated";

const IMPOSSIBLE: &str = " cannot happen";

/// Whether the property is named after what must not happen. Nothing is assumed about a user's own name, unless it is the name of a
/// property of jobs, which a model of a job can use.
pub fn names_failure(id: PropertyId, program: &Program) -> bool {
    match id.built_in() {
        Some(property) => !matches!(property, Property::TokenOrder | Property::WorkDone),
        None => {
            let is_harm = program.clients.is_empty() && Harm::named(id.name()).is_some();
            is_harm || id == PropertyId::Starvation || id.is_leak(program)
        }
    }
}

/// A verdict of `expect`, beside the property's name in a table: "lost-update never", "work-done always".
pub fn label(id: PropertyId, program: &Program, word: &'static str) -> &'static str {
    match (word, names_failure(id, program), id.built_in()) {
        ("proved", true, _) => "never",
        ("proved within bounds", true, _) => "never within bounds",
        ("proved", false, Some(_)) => "always",
        ("proved within bounds", false, Some(_)) => "always within bounds",
        _ => word,
    }
}

/// Returns the wording of a verdict after "is" in a sentence: "lost-update is proved impossible", "work-done is proved".
pub fn predicate(id: PropertyId, program: &Program, word: &'static str) -> &'static str {
    match (word, names_failure(id, program)) {
        ("proved", true) => "proved impossible",
        ("proved within bounds", true) => "proved impossible within bounds",
        _ => word,
    }
}

/// What a proof shows: "no update is lost", "stuck-lock cannot happen", "work-done holds".
pub fn claim(id: PropertyId, program: &Program) -> String {
    match about_data(id) {
        Some(claim) => claim.to_owned(),
        None if names_failure(id, program) => format!("{id}{IMPOSSIBLE}"),
        None if id == PropertyId::Assertions => "all assertions hold".to_owned(),
        None => format!("{id} holds"),
    }
}

fn about_data(id: PropertyId) -> Option<&'static str> {
    match id.built_in()? {
        Property::StaleOverwrite => Some("no write is stale"),
        Property::LostUpdate => Some("no update is lost"),
        Property::StaleRead => Some("no read is stale"),
        Property::DuplicateEffect => Some("no effect happens twice"),
        Property::StaleDecision => Some("no decision is stale"),
        _ => None,
    }
}

/// The [`claim`] of several proofs: "grant-overlap and double-grant cannot happen, and work-done holds".
pub fn claims(properties: &[PropertyId], program: &Program) -> String {
    let (mut impossible, mut others) = (Vec::new(), Vec::new());
    for &id in properties {
        if names_failure(id, program) && about_data(id).is_none() {
            impossible.push(id.to_string());
        } else {
            others.push(claim(id, program));
        }
    }
    let impossible = (!impossible.is_empty()).then(|| joined(impossible, "and") + IMPOSSIBLE);
    match (impossible, others.len()) {
        (None, _) => joined(others, "and"),
        (Some(impossible), 0) => impossible,
        (Some(impossible), 1) => format!("{impossible}, and {}", others[0]),
        (Some(impossible), _) => format!("{impossible}, {}", joined(others, "and")),
    }
}

/// Returns a sentence about the speed of steps, for a counterexample or a model error that no search in lockstep has found. In
/// *lockstep*, every thread that is ready takes exactly one step in each tick, the model's unit of time.
pub fn needed_pace(program: &Program) -> Option<&'static str> {
    program.mode.has_fast_steps.then(|| {
        if program.measures_time() {
            "This happens only if some steps take less than a tick, which does not count as a \
             fault."
        } else {
            "This happens only if one client or thread runs faster than another, which does not \
             count as a fault."
        }
    })
}
