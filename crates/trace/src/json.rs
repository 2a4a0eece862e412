//! JSON export: every step with its observations and the state after it. `docs/json.md` and
//! `docs/trace.schema.json` define the format.

use serde::Serialize;

use super::view::{self, LeaseView, ObservationView, StepView};
use super::{Metadata, Snapshot, Trace};

/// The format version. Removing or redefining a field increments it; adding one does not.
pub const FORMAT: u32 = 1;

/// The trace as indented JSON, with a trailing newline.
///
/// # Errors
///
/// If serialisation fails, which these types should never cause.
pub fn draw(trace: &Trace, metadata: &Metadata) -> serde_json::Result<String> {
    let mut snapshots = trace.snapshots();
    let document = Document {
        format: FORMAT,
        fencepost: env!("CARGO_PKG_VERSION"),
        metadata,
        loop_from: trace.loop_from,
        initial: snapshots.next(),
        steps: steps(trace, snapshots),
        leases: view::leases(trace),
    };
    serde_json::to_string_pretty(&document).map(|text| text + "\n")
}

#[derive(Serialize)]
struct Document<'a> {
    format: u32,
    fencepost: &'static str,
    #[serde(flatten)]
    metadata: &'a Metadata,
    loop_from: Option<usize>,
    initial: Option<Snapshot>,
    steps: Vec<FullStep<'a>>,
    leases: Vec<LeaseView>,
}

#[derive(Serialize)]
struct FullStep<'a> {
    #[serde(flatten)]
    step: StepView,
    seen: Vec<ObservationView<'a>>,
    state: Snapshot,
}

fn steps(trace: &Trace, after: impl Iterator<Item = Snapshot>) -> Vec<FullStep<'_>> {
    let full = |((view, step), state): ((StepView, &super::Step), Snapshot)| {
        let seen = step.seen.iter();
        FullStep {
            step: view,
            seen: seen
                .map(|seen| ObservationView::of(trace.program(), seen))
                .collect(),
            state,
        }
    };
    let entries = view::steps(trace).into_iter().zip(&trace.steps);
    entries.zip(after).map(full).collect()
}
