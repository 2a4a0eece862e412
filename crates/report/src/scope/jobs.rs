//! What the verdicts on jobs assume.

use fencepost_document::wording::{counted, joined};
use fencepost_job::{Design, Fault};

/// The words of the faults that the jobs could have, but that `only-fault` has turned off.
pub(super) fn faults_off(design: &Design) -> Vec<String> {
    let is_off = |fault: &Fault| fault.applies_to(&design.jobs) && !design.faults.contains(fault);
    Fault::ALL
        .into_iter()
        .filter(is_off)
        .map(|fault| fault.word().to_owned())
        .collect()
}

/// "each with one piece of work", and how the faults combine.
pub(super) fn rules(design: &Design) -> Vec<String> {
    let which = if design.jobs.len() > 1 {
        "any job and "
    } else {
        ""
    };
    let mix = (!design.faults.is_empty()).then(|| "any mix of the faults".to_owned());
    [format!("each with {which}one piece of work")]
        .into_iter()
        .chain(mix)
        .collect()
}

/// "2 workers, each with one piece of work; any mix of the faults".
pub(crate) fn assumptions(design: &Design) -> String {
    let text = format!(
        "{}, {}",
        counted(design.workers, "worker"),
        rules(design).join("; ")
    );
    match faults_off(design) {
        off if off.is_empty() => text,
        off => format!("{text}; NOT CHECKED: {}", joined(off, "and")),
    }
}
