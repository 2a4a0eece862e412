//! Parses a schedule's `[[client]]` table: either arrival, rounds and pauses, or explicit steps.
//!
//! A *schedule* is a file that fixes one execution of a model. A *free-running* client arrives at a given time, runs its program a
//! given number of times (its *rounds*), and takes steps whenever it is not paused. The *locations* record where each part is in the
//! file, for later error messages.

use fencepost_document::fields::{Field, Fields};
use fencepost_document::node::Node;
use fencepost_document::wording::{did_you_mean, listed, quoted};
use fencepost_document::{Errors, SpecError};
use fencepost_language::program::{ClientId, Program};
use fencepost_loader::{Arrival, Model};
use fencepost_trace::time::{instant, interval, short};

use crate::locations::ClientLocations;
use crate::plan::{ClientSchedule, FreeRunning, Pause};
use crate::{keys, step, time};

pub(super) struct ParsedClient {
    pub client: ClientId,
    pub schedule: ClientSchedule,
    pub locations: ClientLocations,
    pub name: fencepost_document::text::Location,
}

/// Parses one `[[client]]` table. Returns `None` if the name is missing or not in the model.
pub(super) fn read(node: &Node, model: &Model, errors: &mut Errors) -> Option<ParsedClient> {
    let fields = errors.fields("client", "", node, keys::CLIENT)?;
    let name = errors.take(fields.required("name"))?;
    let client = errors.take(named(&name, model))?;
    let locations = ClientLocations::new(&name.node.place);
    let fields = fields.renamed(format!("client.{}", model.client_name(client)));
    let (schedule, locations) = match fields.optional("steps") {
        Some(steps) => written_steps(&fields, &steps, locations, model, client, errors),
        None => free(
            &fields,
            &model.program,
            model.arrives(client),
            locations,
            errors,
        ),
    };
    Some(ParsedClient {
        client,
        schedule,
        locations,
        name: name.node.place.clone(),
    })
}

pub(super) fn named(field: &Field<'_>, model: &Model) -> Result<ClientId, SpecError> {
    let name = field.text()?;
    let names = || model.client_ids().map(|client| model.client_name(client));
    let found = model
        .client_ids()
        .find(|client| model.client_name(*client) == name);
    found.ok_or_else(|| {
        let title = format!("the model has no client {}", quoted(name));
        let label = format!("its clients are {}", listed(names(), "and"));
        SpecError::at(&field.node.place, title, label).help(did_you_mean(name, names()))
    })
}

fn written_steps(
    fields: &Fields<'_>,
    field: &Field<'_>,
    mut locations: ClientLocations,
    model: &Model,
    client: ClientId,
    errors: &mut Errors,
) -> (ClientSchedule, ClientLocations) {
    for key in ["arrives", "rounds", "pauses"] {
        if let Some(other) = fields.optional(key) {
            let title = format!("a client cannot have both `steps` and `{key}`");
            errors.push(
                SpecError::at(&other.node.place, title, "conflicts with `steps`")
                    .beside(&field.node.place, "steps given here")
                    .note("with `steps`, the client is paused whenever no step is listed"),
            );
        }
    }
    let steps = step::read_all(field, &model.program, client, errors);
    let (steps, nodes): (Vec<_>, Vec<_>) = steps.into_iter().unzip();
    locations.steps = nodes;
    (ClientSchedule::Steps(steps), locations)
}

fn free(
    fields: &Fields<'_>,
    program: &Program,
    arrival: Arrival,
    mut locations: ClientLocations,
    errors: &mut Errors,
) -> (ClientSchedule, ClientLocations) {
    let arrives = match (fields.optional("arrives"), arrival) {
        (None, Arrival::At(tick)) => Some(tick.into()),
        _ => errors.take(fields.required("arrives")).and_then(|field| {
            locations.client = field.node.place.clone();
            errors.take(time::read(&field, 0, program))
        }),
    };
    let rounds = fields.optional("rounds");
    let rounds = errors.take(rounds.map_or(Ok(1), |field| field.whole(1..=100)));
    let arrives = arrives.unwrap_or(0);
    let pauses = fields.optional("pauses");
    let pauses = pauses.map(|field| pauses_of(&field, program, arrives, &mut locations, errors));
    let free = FreeRunning {
        arrives,
        rounds: rounds.unwrap_or(1),
        pauses: pauses.unwrap_or_default(),
    };
    (ClientSchedule::Free(free), locations)
}

fn pauses_of(
    field: &Field<'_>,
    program: &Program,
    arrives: u64,
    locations: &mut ClientLocations,
    errors: &mut Errors,
) -> Vec<Pause> {
    let mut pauses: Vec<Pause> = Vec::new();
    let nodes = errors.take(field.list("pauses, as in `[{ from = 2, to = 16 }]`"));
    for node in nodes.unwrap_or_default() {
        let Some(stop) = pause(&field.path, node, program, errors) else {
            continue;
        };
        if stop.from < arrives {
            let title = format!(
                "this pause starts at {}, but the client only arrives at {}",
                instant(program, stop.from),
                instant(program, arrives)
            );
            errors.push(SpecError::at(
                &node.place,
                title,
                "a client cannot pause before it arrives",
            ));
        }
        if let Some(before) = pauses.last().filter(|before| !is_after(stop, **before)) {
            let title = format!(
                "{} and {} overlap or touch",
                interval(program, before.from, before.to),
                interval(program, stop.from, stop.to)
            );
            let other = &locations.pauses[pauses.len() - 1];
            errors.push(
                SpecError::at(&node.place, title, "this pause")
                    .beside(other, "the previous pause")
                    .note("list pauses in time order, with a gap between them"),
            );
        }
        pauses.push(stop);
        locations.pauses.push(node.place.clone());
    }
    pauses
}

fn pause(path: &str, node: &Node, program: &Program, errors: &mut Errors) -> Option<Pause> {
    let fields = errors.fields(path, "", node, keys::PAUSE)?;
    let from = fields.required("from");
    let from = errors.take(from.and_then(|field| time::read(&field, 0, program)));
    let Some(field) = fields.optional("to") else {
        return from.map(|from| Pause { from, to: None });
    };
    let to = errors.take(time::read(&field, 0, program));
    let (from, to) = (from?, to?);
    if to <= from {
        let [from, to] = [from, to].map(|it| short(program, it));
        let title = format!("a pause from {from} to {to} does not end after it starts");
        errors.push(
            SpecError::at(
                &field.node.place,
                title,
                format!("`to` must be later than {from}"),
            )
            .note("the client stops at `from` and acts again at `to`"),
        );
        return None;
    }
    Some(Pause { from, to: Some(to) })
}

/// Whether a pause begins after the previous pause has ended. The client must get to act between two pauses.
fn is_after(stop: Pause, before: Pause) -> bool {
    before.to.is_some_and(|to| to < stop.from)
}
