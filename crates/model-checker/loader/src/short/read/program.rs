//! Reads the `program` of a client in a short-form model, and validates the order of its steps.
//!
//! The program is a list of step names, such as `["acquire", "read", "write", "release"]`.

use fencepost_document::fields::{Field, must_be};
use fencepost_document::node::Node;
use fencepost_document::wording::{did_you_mean, listed, quoted};
use fencepost_document::{Errors, SpecError};

use crate::short::keys::MAX_STEPS;
use crate::short::shape::Step;

pub(super) fn read(field: &Field<'_>, errors: &mut Errors) -> Option<Vec<Step>> {
    let nodes = errors.take(field.list("steps"))?;
    if let Some(node) = nodes.get(MAX_STEPS) {
        let title = format!("a program can have at most {MAX_STEPS} steps");
        errors.push(SpecError::at(
            &node.place,
            title,
            "this step exceeds the limit",
        ));
        return None;
    }
    let steps: Vec<_> = nodes
        .iter()
        .map(|node| errors.take(step(&field.path, node)))
        .collect();
    // Check the order only if all steps are valid.
    let steps: Vec<_> = steps.into_iter().collect::<Option<_>>()?;
    if steps.first() != Some(&Step::Acquire) {
        errors.push(first_is_no_acquire(nodes.first().unwrap_or(field.node)));
    }
    for (position, node) in nodes.iter().enumerate().skip(1) {
        errors.take(check_order(&steps[..position], steps[position], node));
    }
    Some(steps)
}

fn step(path: &str, node: &Node) -> Result<Step, SpecError> {
    let words = || Step::ALL.into_iter().map(Step::name);
    let text = node.text().unwrap_or_default();
    Step::ALL
        .into_iter()
        .find(|step| step.name() == text)
        .ok_or_else(|| {
            let what = format!("a step of {}", quoted(path));
            must_be(&what, &listed(words(), "or"), node).help(did_you_mean(text, words()))
        })
}

fn first_is_no_acquire(node: &Node) -> SpecError {
    SpecError::at(
        &node.place,
        "a program must begin with `acquire`",
        "`acquire` has to come first",
    )
    .note("every other step needs a lease, and the client does not have a lease before `acquire`")
}

/// Checks a step other than the first. `before` has the steps that precede it.
fn check_order(before: &[Step], step: Step, node: &Node) -> Result<(), SpecError> {
    match step {
        Step::Acquire => Err(SpecError::at(
            &node.place,
            "a program can have only one `acquire`",
            "a second `acquire`",
        )
        .note(
            "a program describes one round, and the client repeats the program as often as \
             `rounds` allows",
        )),
        Step::Write if !before.contains(&Step::Read) => Err(SpecError::at(
            &node.place,
            "this `write` does not have a `read` before it",
            "the client has not read a value yet",
        )
        .note("a write appends the client's letter to the value that it has read")
        .help(["put a `read` before it"])),
        _ => Ok(()),
    }
}
