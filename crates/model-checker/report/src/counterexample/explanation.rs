//! Explains a counterexample in words, and adds the source location of a user property's condition or of a missing annotation.
//!
//! A *trace* is the replayed sequence of steps of a counterexample, and a `row` is the result of one property. An explanation has
//! a *cause*, which says what went wrong, and *notes* with further advice. An *annotation* is a keyword, such as `want`, with which a
//! model states what a client intends. A *symptom* is a known defect of a design that the trace shows.

use fencepost_check::PropertyResult;
use fencepost_loader::{Model, ModelFile};
use fencepost_output::terminal::wrapped;
use fencepost_semantics::property::CheckId;
use fencepost_trace::Trace;
use fencepost_trace::escape::printable;
use fencepost_trace::explanation::{Explanation, Symptom};
use fencepost_trace::timeline::View;

use crate::hints::annotations::advice;

/// The view of a trace that refers to the lines of the model file.
pub(crate) fn view<'a>(model: &'a Model, file: &'a str, verbose: bool) -> View<'a> {
    View {
        sources: &model.sources,
        // With `--storage`, the lines are generated and the user has not seen them, so only `--verbose` refers to them.
        file: if verbose || model.storage.is_none() {
            file
        } else {
            ""
        },
        verbose,
    }
}

fn of(model: &Model, file: &str, trace: &Trace, property: CheckId) -> Explanation {
    let mut explanation = Explanation::of(trace, property, view(model, file, false));
    explanation.notes.extend(match condition(model, trace) {
        Some((file, line, _)) => Some(format!("The condition is at {}:{line}.", printable(file))),
        // An annotation cannot fix a deadlock, so none is suggested.
        None if explanation.symptoms.contains(&Symptom::Deadlock) => None,
        None => advice(model, trace, property).map(|it| format!("{it}.")),
    });
    explanation.notes.extend(
        fencepost_check::verdict::verdict_words::needed_pace(trace.program()).map(String::from),
    );
    explanation
}

/// The explanation of a row's counterexample. It begins with the meaning of each flag that has let a request replace a lease.
fn of_row(row: &PropertyResult, trace: &Trace) -> Explanation {
    let mut explanation = of(row.model(), &row.plan.origin, trace, row.check());
    if !explanation.names_in_test.is_empty() {
        let mut flags = row.plan.described();
        flags.retain(|flag| {
            flag.value == "true"
                && !flag.summary.is_empty()
                && explanation.names_in_test.contains(&flag.key)
        });
        let sentences = flags.iter().map(|flag| {
            let meaning = flag.summary.trim_end_matches('.');
            printable(&format!("`{}` is on: {meaning}. ", flag.key))
        });
        explanation
            .cause
            .insert_str(0, &String::from_iter(sentences));
    }
    explanation
}

/// The cause and the notes in one paragraph. `file` is the origin of the model file.
pub(crate) fn explain(model: &Model, file: &str, trace: &Trace, property: CheckId) -> String {
    of(model, file, trace, property).paragraph()
}

/// The explanation of the counterexample of a row.
pub fn explain_row(row: &PropertyResult, trace: &Trace) -> String {
    of_row(row, trace).paragraph()
}

/// Why the property is violated, if it has a counterexample.
pub fn cause(row: &PropertyResult) -> Option<String> {
    Some(of_row(row, &row.trace()?).cause)
}

/// Like [`cause`], and defines the variables of the built-in store and lock service that the cause quotes. The user has not written
/// that code.
pub(crate) fn cause_with_terms(row: &PropertyResult) -> Option<String> {
    let explanation = of_row(row, &row.trace()?);
    let (mut cause, quoted) = (explanation.cause, explanation.quoted_names);
    if quoted.contains("bar") && row.plan.model.fencing().is_some() {
        cause += " `bar` is the highest token that the store has seen.";
    }
    if quoted.contains("last") && row.plan.file.as_deref().is_some_and(ModelFile::is_short) {
        cause += " `last` is the latest token that a lock server has given out.";
    }
    Some(cause)
}

/// The part of the cause that says what happens to the lock, if there is one.
pub(crate) fn loss_of_lock(row: &PropertyResult) -> Option<String> {
    Some(of_row(row, &row.trace()?).loss_of_lock).filter(|text| !text.is_empty())
}

/// The defects of the design that the counterexample shows, if there is one.
pub(crate) fn symptoms(row: &PropertyResult) -> Vec<Symptom> {
    row.trace()
        .map_or_else(Vec::new, |trace| of_row(row, &trace).symptoms)
}

pub(crate) fn is_split_vote(row: &PropertyResult) -> bool {
    row.check().is_progress() && symptoms(row).contains(&Symptom::SplitVote)
}

/// The lines of the model file that the cause names, after a blank line, or nothing.
pub(crate) fn excerpt(row: &PropertyResult, trace: &Trace) -> String {
    let lines = of_row(row, trace).lines;
    let Some((first, last)) = lines.keys().next().zip(lines.keys().next_back()) else {
        return String::new();
    };
    let width = last.to_string().len();
    let mut text = format!(
        "\n{:width$}--> {}:{first}\n",
        "",
        printable(&row.plan.origin)
    );
    text.extend(
        lines
            .iter()
            .map(|(number, line)| format!("{number:width$} | {line}\n")),
    );
    text
}

/// Formats the notes as a paragraph after a blank line. The result is empty if there are no notes.
pub(crate) fn notes(row: &PropertyResult, trace: &Trace) -> String {
    match &of_row(row, trace).notes[..] {
        [] => String::new(),
        notes => format!("\n{}\n", wrapped(&notes.join(" "), "", "")),
    }
}

/// The cause above a timeline, and the notes below it.
pub(crate) fn around(timeline: &str, row: &PropertyResult, trace: &Trace) -> String {
    let explanation = of_row(row, trace);
    format!(
        "{}\n\n{timeline}{}",
        wrapped(&explanation.cause, "", ""),
        notes(row, trace)
    )
}

/// The file, line and column of the condition.
pub(crate) fn condition<'a>(model: &'a Model, trace: &Trace) -> Option<(&'a str, usize, usize)> {
    let evidence = trace.evidence()?;
    let source = model.sources.get(usize::from(evidence.source))?;
    let (line, column) = source.line_and_column(&evidence.span);
    Some((source.origin(), line, column))
}
