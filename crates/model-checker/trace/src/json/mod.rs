//! JSON export: every step with its observations and the state after it.
//! `docs/trace.schema.json` defines the format.
//!
//! An *observation* is something that the interpreter reports about a step, such as a new lease or a write. The *witness* lists the
//! steps that are the evidence for the violation. `loop_from` is the step from which a liveness counterexample repeats forever.

pub(crate) mod streamed;
mod typed;

use std::collections::{BTreeMap, BTreeSet};

use fencepost_language::resolve::declaration::{Constant, Parameter};
use fencepost_semantics::interpreter::Observation;
use fencepost_semantics::property::Property;
use serde::Serialize;
use serde_json::{Value as Json, json};

use self::streamed::{Streamed, indented};
use super::rule::{Rule, RuleKind};
use super::snapshot::{ClientState, ResourceState, ServerView};
use super::view::{self, LeaseView, ObservationView, StepWithTime};
use super::{Metadata, Trace, calls, time};
use crate::witness::witness;

/// The format version. Removing or redefining a field increments it; adding one does not.
pub const FORMAT: u32 = 1;

/// The trace as indented JSON, with a trailing newline.
///
/// # Errors
///
/// If serialisation fails, which these types should never cause.
pub fn draw(trace: &Trace, metadata: &Metadata) -> serde_json::Result<String> {
    document(trace, metadata, None)
}

/// Like [`draw`], with the model's parameters.
///
/// # Errors
///
/// As for [`draw`].
pub fn draw_with_parameters(
    trace: &Trace,
    metadata: &Metadata,
    parameters: &[Parameter],
) -> serde_json::Result<String> {
    let value = |it: &Constant| match it {
        Constant::Number(number) => json!(number),
        Constant::YesNo(flag) => json!(flag),
        Constant::Word(word) => json!(word),
    };
    let parameters = parameters.iter().map(|it| (&it.name, value(&it.value)));
    document(trace, metadata, Some(parameters.collect()))
}

fn document(
    trace: &Trace,
    metadata: &Metadata,
    parameters: Option<Json>,
) -> serde_json::Result<String> {
    let program = trace.program();
    let mut states = trace.snapshots().enumerate().map(|(position, snapshot)| {
        let values = program.data.iter().zip(&trace.before(position).values);
        State {
            tick: snapshot.tick,
            servers: trace.server_views(position),
            clients: snapshot.clients,
            resource: snapshot.resource,
            variables: snapshot.variables,
            values: values
                .map(|(it, value)| (&it.name, trace.client_names(value)))
                .collect(),
        }
    });
    let witness =
        Property::from_name(metadata.property).and_then(|it| witness(trace, it.into()).ok());
    let document = Document {
        format: FORMAT,
        fencepost: env!("CARGO_PKG_VERSION"),
        metadata,
        time_unit: time::unit(program),
        parameters,
        services: program
            .services
            .iter()
            .map(|it| typed::service(program, it))
            .collect(),
        loop_from: trace.loop_from,
        witness: witness.map(|it| it.steps()),
        initial: states.next(),
        steps: steps(trace, states),
        leases: view::leases(trace),
    };
    indented(&document)
}

#[derive(Serialize)]
struct Document<'a> {
    format: u32,
    fencepost: &'static str,
    #[serde(flatten)]
    metadata: &'a Metadata,
    #[serde(skip_serializing_if = "Option::is_none")]
    time_unit: Option<&'static str>,
    parameters: Option<Json>,
    services: Json,
    loop_from: Option<usize>,
    witness: Option<BTreeSet<usize>>,
    initial: Option<State>,
    steps: Streamed<'a, FullStep<'a>>,
    leases: Vec<LeaseView>,
}

#[derive(Serialize)]
struct FullStep<'a> {
    #[serde(flatten)]
    step: StepWithTime,
    seen: Vec<ObservationView<'a>>,
    calls: Json,
    rule: Option<Json>,
    #[serde(skip_serializing_if = "Option::is_none")]
    action: Option<Json>,
    accesses: Json,
    state: State,
}

#[derive(Serialize)]
struct State {
    tick: u64,
    servers: Vec<ServerView>,
    clients: Vec<ClientState>,
    resource: ResourceState,
    variables: BTreeMap<String, String>,
    values: Json,
}

fn steps<'a>(
    trace: &'a Trace,
    after: impl Iterator<Item = State> + 'a,
) -> Streamed<'a, FullStep<'a>> {
    let (program, calls) = (trace.program(), calls::tracked(trace));
    let full = move |(position, (view, state)): (usize, _)| {
        let step = &trace.steps[position];
        // The format names the client but not the thread, so `Forgot` observations of one client's threads would be duplicates.
        let mut forgotten = BTreeSet::new();
        let seen = step.seen.iter().filter(|seen| match **seen {
            Observation::Forgot(thread, data) => {
                forgotten.insert((program.client_of(thread), data))
            }
            _ => true,
        });
        let calls = calls[calls.partition_point(|it| it.position < position)..]
            .iter()
            .take_while(|it| it.position == position);
        FullStep {
            step: view,
            seen: seen.map(|it| ObservationView::of(program, it)).collect(),
            calls: calls.map(|it| typed::call(program, it)).collect(),
            rule: Rule::of(program, &step.event)
                .filter(|it| it.kind != RuleKind::Action)
                .map(|it| typed::rule(program, &it)),
            action: Rule::of(program, &step.event)
                .filter(|it| it.kind == RuleKind::Action)
                .map(|it| typed::rule(program, &it)),
            accesses: (0..step.seen.len())
                .filter_map(|at| access(trace, position, at))
                .collect(),
            state,
        }
    };
    let views = view::steps_with_times(trace).into_iter();
    Streamed::new(views.zip(after).enumerate().map(full))
}

/// Describes observation number `at` of the step at `position`, if the observation is a read or write of protected data.
fn access(trace: &Trace, position: usize, at: usize) -> Option<Json> {
    let (kind, thread, data) = match trace.steps[position].seen[at] {
        Observation::Read(thread, data) => ("read", thread, data),
        Observation::Wrote { thread, data, .. } => ("write", thread, data),
        _ => return None,
    };
    Some(json!({
        "kind": kind,
        "client": trace.program().clients[trace.client_of(thread)].name,
        "what": trace.program().data[data].name,
        "value": trace.client_names(trace.accessed(position, at, data)),
    }))
}
