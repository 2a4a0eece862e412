//! The counterexample section of the text report: timeline, explanation and commands to reproduce it.

use fencepost_language::document::wording::counted;
use fencepost_search::{Counterexample, Verdict};
use fencepost_trace::{Trace, timeline};

use super::advice;
use super::colour::Paint;
use super::options::{ReportOptions, WIDTH, ruled, wrapped};
use crate::check::{Row, Run, Status};
use crate::explore;
use crate::report::explanation::explain;

/// The timeline and explanation, without commands.
pub(super) fn story(run: &Run, row: &Row) -> Option<String> {
    let trace = replayed(run, row)?;
    let drawing = timeline::draw(&trace, row.property, timeline::Style::default());
    let words = wrapped(&explain(&run.job.model, &trace, row.property), "", "");
    Some(format!("{drawing}\n{words}\n"))
}

pub(super) fn explanation(run: &Run, row: &Row) -> Option<String> {
    replayed(run, row).map(|trace| explain(&run.job.model, &trace, row.property))
}

fn replayed(run: &Run, row: &Row) -> Option<Trace> {
    let found = row.verdict.counterexample()?;
    Some(run.trace(found))
}

/// Notes and goals get a timeline only if they were selected by name.
pub(super) fn finding(
    run: &Run,
    row: &Row,
    found: &Counterexample,
    options: &ReportOptions,
) -> String {
    if !is_drawn(run, row) {
        return note(run, row, found, options);
    }
    counterexample(run, row, found, options)
}

fn is_drawn(run: &Run, row: &Row) -> bool {
    !matches!(row.standing, Status::Note | Status::Good) || run.job.asked_by_name
}

fn note(run: &Run, row: &Row, found: &Counterexample, options: &ReportOptions) -> String {
    let trace = run.trace(found);
    let story = explain(&run.job.model, &trace, row.property);
    let command = options.invocation.check(&run.job, row.property);
    let heading = heading(
        row,
        &format!(
            "{} is {}, with {}",
            run.name(row),
            run.word(row),
            cost(&trace)
        ),
        options,
    );
    let advice = advice_on(run, row);
    format!(
        "\n{heading}\n\n{}\n{advice}\nShow it:  {command}\n",
        wrapped(&story, "", "")
    )
}

pub(super) fn counterexample(
    run: &Run,
    row: &Row,
    found: &Counterexample,
    options: &ReportOptions,
) -> String {
    let trace = run.trace(found);
    let style = timeline::Style {
        width: WIDTH,
        color: options.color,
        legend: is_first(run, row),
    };
    let heading = heading(row, &title(run, row, &trace), options);
    let drawing = timeline::draw(&trace, row.property, style);
    let story = wrapped(&explain(&run.job.model, &trace, row.property), "", "");
    let again = options.invocation.check(&run.job, row.property);
    let browse = options.invocation.explore(&run.job);
    let [address, stateright] = explore::links(options.invocation.explorer, run, row, found);
    format!(
        "\n{heading}\n\n{drawing}\n{story}\n{}\nShow it again:  {again}\nBrowse it:      {browse}\n\
         then open       {stateright}\nor the timeline {address}\n",
        advice_on(run, row)
    )
}

/// "the cheapest counterexample to lost-update: 1 pause, 20 steps".
pub(super) fn title(run: &Run, row: &Row, trace: &Trace) -> String {
    let name = run.name(row);
    let what = match row.verdict {
        Verdict::Reached(_) => format!("an example of {name}"),
        _ if trace.program().timing.is_some() => {
            match run.outcome.cheapest || trace.faults().total() == 0 {
                true => format!("a counterexample to {name} with the fewest faults"),
                false => format!("a counterexample to {name}, perhaps not with the fewest faults"),
            }
        }
        // A lasso minimises faults and steps in its stem; another may have a shorter cycle.
        _ if run.outcome.cheapest && trace.loop_from.is_some() => {
            format!("the counterexample to {name} that reaches its loop soonest")
        }
        _ if run.outcome.cheapest => format!("the cheapest counterexample to {name}"),
        _ => format!("a counterexample, perhaps not the cheapest, to {name}"),
    };
    format!("{what}: {}", cost(trace))
}

/// Only the first timeline gets a legend.
fn is_first(run: &Run, row: &Row) -> bool {
    let first = run
        .rows_by_weight()
        .find(|(_, row)| row.verdict.counterexample().is_some() && is_drawn(run, row));
    first.is_some_and(|(_, first)| first.property == row.property)
}

fn heading(row: &Row, title: &str, options: &ReportOptions) -> String {
    let paint = Paint {
        color: options.color,
    };
    let heading = ruled(title);
    match row.standing {
        Status::Finding | Status::Note => paint.note(&heading),
        Status::Good => paint.good(&heading),
        _ => paint.bad(&heading),
    }
}

/// "1 pause, 20 steps"
fn cost(trace: &Trace) -> String {
    format!("{}, {}", trace.faults(), counted(trace.steps.len(), "step"))
}

fn advice_on(run: &Run, row: &Row) -> String {
    match advice::of_finding(run, row) {
        Some(advice) => format!("\n{}\n", wrapped(advice, "", "")),
        None => String::new(),
    }
}
