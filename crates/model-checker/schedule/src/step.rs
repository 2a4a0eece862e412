//! Parses a client's `steps` list. Ticks must be strictly increasing.
//!
//! The list belongs to a schedule, which is a file that fixes one execution of a model. An entry such as `"16 write"` has a time and a
//! step. The step is either a *label* in the client's code or a description from a timeline. The *short form* is a model that has
//! settings instead of code, and whose labels are therefore fixed.

use fencepost_document::fields::Field;
use fencepost_document::node::Node;
use fencepost_document::wording::{did_you_mean, listed, quoted};
use fencepost_document::{Errors, Location, SpecError};
use fencepost_language::program::{ClientId, Program};
use fencepost_trace::time::{short, title};

use crate::plan::ScheduledStep;
use crate::time;

pub(super) fn read_all(
    field: &Field<'_>,
    program: &Program,
    client: ClientId,
    errors: &mut Errors,
) -> Vec<(ScheduledStep, Location)> {
    let Some(nodes) = errors.take(field.list("steps")) else {
        return Vec::new();
    };
    if nodes.is_empty() {
        errors.push(field.must_be("a list of at least one step"));
    }
    let mut steps: Vec<(ScheduledStep, Location)> = Vec::new();
    for node in nodes {
        let Some(written) = errors.take(read(node, program, client)) else {
            continue;
        };
        let last = steps.last();
        if let Some((before, place)) = last.filter(|(before, _)| before.tick >= written.tick) {
            let title = format!(
                "the {}s of the steps must increase, but {} comes after {}",
                title(program),
                short(program, written.tick),
                short(program, before.tick)
            );
            errors.push(
                SpecError::at(&node.place, title, "this step must be later")
                    .beside(place, "the previous step")
                    .note(program.timing.as_ref().map_or(
                        "a client can take only one step in a tick",
                        |_| "give each step its own time; 1 ns apart is enough",
                    )),
            );
        }
        steps.push((written, node.place.clone()));
    }
    steps
}

fn read(node: &Node, program: &Program, client: ClientId) -> Result<ScheduledStep, SpecError> {
    let (tick, name) = time::entry(node, "a step", "16 write", program)?;
    Ok(ScheduledStep {
        tick,
        step: step(&name, node, program, client)?,
    })
}

fn step(name: &str, node: &Node, program: &Program, client: ClientId) -> Result<String, SpecError> {
    let has_label = |client| labels(program, client).iter().any(|label| label == name);
    let mut clients = program.clients.keys();
    // Labels have no spaces, so a name with a space is a description, which is validated when the schedule runs. A known label that
    // this client does not have is also reported then, together with its tick.
    if name.contains(' ') || SHORT_FORM_STEPS.contains(&name) || clients.any(has_label) {
        return Ok(name.to_string());
    }
    let labels = labels(program, client);
    let known = if labels
        .iter()
        .all(|label| SHORT_FORM_STEPS.contains(&label.as_str()))
    {
        SHORT_FORM_STEPS.iter().map(ToString::to_string).collect()
    } else {
        labels
    };
    let title = format!("there is no step {}", quoted(name));
    let label = format!("the steps are {}", listed(known.iter(), "and"));
    Err(SpecError::at(&node.place, title, label).help(did_you_mean(name, known.iter())))
}

/// The steps of the short form.
const SHORT_FORM_STEPS: [&str; 7] = [
    "acquire",
    "read",
    "write",
    "release",
    "check",
    "check-deadline",
    "seal",
];

/// The labels of a client's first thread, in the order of its text.
fn labels(program: &Program, client: ClientId) -> Vec<String> {
    let thread = program.clients[client].threads.start;
    let mut labels = Vec::new();
    for point in &program.thread_code(thread).rests {
        if let Some(label) = &point.label
            && !labels.contains(label)
        {
            labels.push(label.clone());
        }
    }
    labels
}
