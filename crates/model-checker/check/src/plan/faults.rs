//! Names the faults that a model allows, and those that it does not.

use fencepost_language::program::clocks::Rate;
use fencepost_language::program::faults::FaultKind;
use fencepost_language::program::{Program, Service};
use fencepost_semantics::interpreter::Observation;
use fencepost_trace::Trace;

/// Whether a report should speak of faults. Single servers with durable state and nothing but actions have none that matter.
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

pub fn off(program: &Program) -> Vec<String> {
    if are_relevant(program) {
        describe(program, false)
    } else {
        Vec::new()
    }
}

pub fn on(program: &Program) -> Vec<String> {
    describe(program, true)
}

/// The faults that last for the whole of a counterexample, and that it therefore does not count.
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

pub(crate) fn are_off(program: &Program) -> bool {
    describe(program, true).is_empty()
}

/// "faults: pauses, restarts (redis)".
pub fn allowed(program: &Program) -> String {
    match describe(program, true).join(", ").as_str() {
        "" => "no faults".to_owned(),
        faults => format!("faults: {faults}"),
    }
}

/// The faults that are on, or those that are off. Each names its targets, unless those are all.
fn describe(program: &Program, is_on: bool) -> Vec<String> {
    let mut phrases = Vec::new();
    for (kind, targets) in program.faults() {
        let matching = targets.iter().filter(|target| target.is_on == is_on);
        let names = Vec::from_iter(matching.map(|target| target.name.clone()));
        match kind {
            // A report states the delays separately, with their lengths.
            FaultKind::MessageDelay => {}
            FaultKind::Declared => phrases.extend(names),
            _ if names.is_empty() && (is_on || !targets.is_empty()) => {}
            _ if names.len() == targets.len() => phrases.push(kind.label().to_owned()),
            _ => phrases.push(format!("{} ({})", kind.label(), names.join(", "))),
        }
    }
    phrases
}
