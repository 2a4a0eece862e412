//! Names the faults that a model allows, and those that it does not.
//!
//! A *target* is a client or service that a kind of fault can affect. A fault can be enabled for
//! some targets and disabled for others.

use fencepost_language::program::clocks::Rate;
use fencepost_language::program::faults::FaultKind;
use fencepost_language::program::{Program, Service};
use fencepost_semantics::interpreter::Observation;
use fencepost_trace::Trace;

/// Whether a report should mention faults. No fault matters in a model that has no clients, enabled
/// faults or time, and whose services are single servers with durable state and nothing but
/// optional actions.
pub fn are_relevant(program: &Program) -> bool {
    let is_exposed = |service: &Service| {
        service.servers > 1
            || !service.faults.is_empty()
            || service.state.iter().any(|it| !it.survives)
            || service.acts.iter().any(|it| !it.is_optional)
    };
    !program.clients.is_empty()
        || !are_off(program)
        || program.measures_time()
        || program.services.iter().any(is_exposed)
}

/// Names the faults that the model does not allow, if faults are relevant to it.
pub fn off(program: &Program) -> Vec<String> {
    if are_relevant(program) {
        describe(program, false)
    } else {
        Vec::new()
    }
}

/// Names the faults that the model allows.
pub fn on(program: &Program) -> Vec<String> {
    describe(program, true)
}

/// Names the faults that last for the whole of a counterexample, such as clock drift. They are not
/// single steps, so the counterexample's count of faults does not include them.
pub fn uncounted(program: &Program, trace: &Trace) -> Vec<String> {
    let seen = trace.steps.iter().flat_map(|it| &it.seen);
    let clocks = Vec::from_iter(seen.filter_map(|it| match *it {
        Observation::ClockSet { rate, ahead, .. } => Some((rate, ahead)),
        _ => None,
    }));
    let has_offset = clocks.iter().any(|(_, ahead)| *ahead != 0);
    let drifts = clocks.iter().any(|(rate, _)| *rate != Rate::TRUE);
    // A trace does not record whether a message has overtaken another.
    let may_reorder = program.allows(FaultKind::Reordering);
    let all = [
        has_offset.then(|| FaultKind::ClockOffset.label().to_owned()),
        drifts.then(|| FaultKind::ClockDrift.label().to_owned()),
        may_reorder.then(|| "possible reordering".to_owned()),
    ];
    all.into_iter().flatten().collect()
}

/// Whether the model does not allow any fault, apart from message delays.
pub(crate) fn are_off(program: &Program) -> bool {
    describe(program, true).is_empty()
}

/// Lists the allowed faults, as in "faults: pauses, restarts (redis)".
pub fn allowed(program: &Program) -> String {
    match describe(program, true).join(", ").as_str() {
        "" => "no faults".to_owned(),
        faults => format!("faults: {faults}"),
    }
}

/// Names the faults that are enabled if `is_on`, and otherwise the faults that are disabled. A
/// phrase names its targets unless it applies to all of them.
fn describe(program: &Program, is_on: bool) -> Vec<String> {
    let mut phrases = Vec::new();
    for (kind, targets) in program.faults() {
        let matching = targets.iter().filter(|target| target.is_on == is_on);
        let names = Vec::from_iter(matching.map(|target| target.name.clone()));
        match kind {
            // A report states the delays separately, with their lengths.
            FaultKind::MessageDelay => {}
            // A fault that the model declares itself is listed under its own name.
            FaultKind::Declared => phrases.extend(names),
            // No target matches. A kind of fault without any target is still listed as disabled, by
            // the next arm.
            _ if names.is_empty() && (is_on || !targets.is_empty()) => {}
            _ if names.len() == targets.len() => phrases.push(kind.label().to_owned()),
            _ => phrases.push(format!("{} ({})", kind.label(), names.join(", "))),
        }
    }
    phrases
}
