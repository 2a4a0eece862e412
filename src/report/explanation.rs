//! A trace's explanation, with the source location of a user property's condition or of a missing annotation.

use fencepost_loader::Model;
use fencepost_semantics::property::Property;
use fencepost_trace::Trace;
use fencepost_trace::escape::printable;

use super::annotations::advice;

pub(crate) fn explain(model: &Model, trace: &Trace, property: Property) -> String {
    let text = fencepost_trace::explanation::explain(trace, property);
    match condition(model, trace) {
        Some((file, line, _)) => format!("{text} The condition is at {}:{line}.", printable(file)),
        None => match advice(model, trace, property) {
            Some(advice) => format!("{text} {advice}."),
            None => text,
        },
    }
}

/// The file, line and column of the condition.
pub(super) fn condition<'a>(model: &'a Model, trace: &Trace) -> Option<(&'a str, usize, usize)> {
    let evidence = trace.evidence()?;
    let source = model.sources.get(usize::from(evidence.source))?;
    let (line, column) = source.line_and_column(&evidence.span);
    Some((source.origin(), line, column))
}
