//! Finds runs of lost requests, such as the heartbeats during an outage, so that the timeline can show each run as one row.
//!
//! A *position* is the index of a step in the trace. A step is *covered* if the row of an earlier loss already stands for it.

use std::collections::{BTreeMap, BTreeSet};

use fencepost_document::collections::IntoTree;
use fencepost_semantics::interpreter::Observation;

use crate::calls::{self, Call, Stage};
use crate::narrate::grouped;
use crate::queries::is_passive;
use crate::{Trace, phrase, time};

/// The smallest number of similar steps that are summarised. Fewer steps are shown individually.
pub(crate) const MIN_REPEATS: usize = 4;

/// A series of steps that lose the same request of one thread, during which no such request arrives.
pub(crate) struct LossRun {
    pub call: Call,
    positions: Vec<usize>,
}

#[derive(Default)]
pub(crate) struct LossRuns {
    /// The runs, by the position of their first loss.
    runs: BTreeMap<usize, LossRun>,
    /// The later losses, and the repeated steps in which their thread sends and times out.
    covered: BTreeSet<usize>,
}

impl LossRun {
    /// "A's keep alive: 78 lost, 21 s to 61 s".
    pub(crate) fn text(&self, trace: &Trace) -> String {
        let (program, call) = (trace.program(), &self.call);
        let ends = [0, self.positions.len() - 1].map(|it| self.positions[it]);
        let [from, to] = ends.map(|it| time::instant(program, trace.steps[it].tick));
        let servers: Vec<_> = calls::of_step(trace, ends[0])
            .iter()
            .map(|it| it.server)
            .collect();
        format!(
            "{}'s {}{}: {} lost, {from} to {to}",
            phrase::name(program, program.client_of(call.thread)),
            phrase::operation(program, call.service, call.operation),
            phrase::some(program, " on ", call.service, &servers),
            trace.occurrences(&self.positions)
        )
    }
}

impl LossRuns {
    pub(crate) fn of(trace: &Trace) -> LossRuns {
        let mut all = LossRuns::default();
        let lost = (0..trace.steps.len())
            .filter_map(|it| Some((it, lost_request(trace, it)?)))
            .into_map();
        for (_, class) in grouped(lost.keys().map(|it| (kind(trace, *it), *it))) {
            // A run ends where the trace's repeating loop begins, and where the request gets through.
            let continues = |one: &usize, next: &usize| {
                !trace
                    .loop_from
                    .is_some_and(|it| (one + 1..=*next).contains(&it))
                    && !(one + 1..*next).any(|it| executes(trace, it, &lost[one]))
            };
            for positions in class
                .chunk_by(continues)
                .filter(|it| it.len() >= MIN_REPEATS)
            {
                let call = lost[&positions[0]].clone();
                all.add(
                    trace,
                    LossRun {
                        call,
                        positions: positions.to_vec(),
                    },
                );
            }
        }
        all
    }

    fn add(&mut self, trace: &Trace, run: LossRun) {
        let (first, last) = (run.positions[0], run.positions[run.positions.len() - 1]);
        let thread = trace.program().sender(run.call.thread);
        let only_retries = |position: &usize| {
            let resends = |it: &Call| it.stage == Stage::Sent && it.has_callee_of(&run.call);
            trace.steps[*position].runs(thread)
                && is_uneventful(trace, *position)
                && calls::of_step(trace, *position).iter().all(resends)
        };
        for class in trace.similar((first + 1..last).filter(only_retries)) {
            self.covered.extend(&class[1..]);
        }
        self.covered.extend(&run.positions[1..]);
        self.runs.insert(first, run);
    }

    pub(crate) fn starting_at(&self, position: usize) -> Option<&LossRun> {
        self.runs.get(&position)
    }

    /// Whether the row of an earlier loss stands for this step.
    pub(crate) fn covers(&self, position: usize) -> bool {
        self.covered.contains(&position)
    }
}

/// Returns a key that is equal for steps that lose the same requests and run the same code, whichever wait they come from.
fn kind(trace: &Trace, position: usize) -> impl PartialEq {
    let program = trace.program();
    let calls = calls::of_step(trace, position).into_iter();
    let requests = calls.map(|it| {
        (
            program.sent_by(it.thread),
            it.service,
            it.operation,
            it.server,
        )
    });
    let lines = trace.steps[position].lines.iter();
    let lines = lines.filter(|it| !trace.instruction(**it).is_some_and(is_passive));
    (requests.collect::<Vec<_>>(), lines.collect::<Vec<_>>())
}

/// Returns the lost request, if losing that request is all that the step does.
fn lost_request(trace: &Trace, position: usize) -> Option<Call> {
    let before = trace.before(position);
    if trace.steps[position].faults == 0 && before.node.state.partition.is_none() {
        return None;
    }
    let calls = calls::of_step(trace, position);
    let first = calls.first()?;
    let is_lost = |it: &Call| {
        it.stage != Stage::ReplyLost
            && it.has_callee_of(first)
            && it.is_lost(trace.program(), before)
    };
    (calls.iter().all(is_lost) && is_uneventful(trace, position)).then(|| first.clone())
}

/// Whether the step neither violates a property nor does anything that a property watches.
fn is_uneventful(trace: &Trace, position: usize) -> bool {
    use Observation::{Believes, Effect, Held, Served};
    let step = &trace.steps[position];
    let matters = |it: &_| {
        matches!(
            it,
            Held { .. } | Believes { .. } | Effect { .. } | Served(..)
        )
    };
    step.violated.is_empty() && !step.observes(matters)
}

/// Whether the step executes a request of the same client, operation and server as `call`.
fn executes(trace: &Trace, position: usize, call: &Call) -> bool {
    trace.steps[position].observes(|seen| {
        matches!(*seen, Observation::Called { thread, service, operation, server, .. }
            if (service, operation, server) == (call.service, call.operation, call.server)
                && trace.client_of(thread) == trace.client_of(call.thread))
    })
}
