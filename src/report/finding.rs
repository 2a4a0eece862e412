//! The counterexample section of the text report: timeline, explanation and commands to reproduce it.

use std::sync::Arc;

use fencepost_language::document::wording::counted;
use fencepost_search::Verdict;
use fencepost_trace::{Trace, timeline};

use super::advice;
use super::case::Replayed;
use super::colour::Paint;
use super::options::{ReportOptions, WIDTH, ruled, wrapped};
use crate::check::{PropertyResult, Status};
use crate::explore;
use crate::report::explanation::explain;

/// The timeline and explanation, without commands.
pub(super) fn narrative(row: &PropertyResult) -> Option<String> {
    let trace = row.trace()?;
    let drawing = timeline::draw(&trace, row.marker(), timeline::Style::default());
    let words = wrapped(&explain(row.model(), &trace, row.marker()), "", "");
    Some(format!("{drawing}\n{words}\n"))
}

pub(super) fn explanation(row: &PropertyResult) -> Option<String> {
    Some(explain(row.model(), &row.trace()?, row.marker()))
}

/// Notes and goals get a timeline only if they were selected by name.
pub(super) fn finding(case: &Replayed, options: &ReportOptions) -> String {
    match is_drawn(case.row) {
        true => counterexample(case, options),
        false => note(case, options),
    }
}

fn is_drawn(row: &PropertyResult) -> bool {
    !matches!(row.status, Status::Note | Status::Good) || row.plan.asked_by_name
}

fn note(case: &Replayed, options: &ReportOptions) -> String {
    let row = case.row;
    let title = format!(
        "{} is {}, with {}",
        row.name(),
        row.word(),
        cost(&case.trace)
    );
    format!(
        "\n{}\n\n{}\n{}\nShow it:  {}\n",
        heading(row, &title, options),
        wrapped(&case.explanation(), "", ""),
        advice_on(row),
        options.invocation.recheck(&row.plan, row.id)
    )
}

pub(super) fn counterexample(case: &Replayed, options: &ReportOptions) -> String {
    let (row, invocation) = (case.row, &options.invocation);
    let style = timeline::Style {
        width: WIDTH,
        color: options.color,
        legend: is_first(case),
    };
    let heading = heading(row, &title(row, &case.trace), options);
    let drawing = timeline::draw(&case.trace, row.marker(), style);
    let narrative = wrapped(&case.explanation(), "", "");
    let again = invocation.recheck(&row.plan, row.id);
    let browse = invocation.repeat("explore", &row.plan, &row.search.query.properties);
    let [address, stateright] = explore::links(invocation.explorer, row, case.found);
    format!(
        "\n{heading}\n\n{drawing}\n{narrative}\n{}\nShow it again:  {again}\nBrowse it:      {browse}\n\
         then open       {stateright}\nor the timeline {address}\n",
        advice_on(row)
    )
}

/// "the cheapest counterexample to lost-update: 1 pause, 20 steps".
pub(super) fn title(row: &PropertyResult, trace: &Trace) -> String {
    let (name, is_cheapest) = (row.name(), !row.search.findings.may_be_suboptimal);
    let what = match row.verdict {
        Verdict::Reached(_) => format!("an example of {name}"),
        _ if trace.program().timing.is_some() => match is_cheapest || trace.faults().total() == 0 {
            true => format!("a counterexample to {name} with the fewest faults"),
            false => format!("a counterexample to {name}, perhaps not with the fewest faults"),
        },
        // A lasso minimises faults and steps in its stem; another may have a shorter cycle.
        _ if is_cheapest && trace.loop_from.is_some() => {
            format!("the counterexample to {name} that reaches its loop soonest")
        }
        _ if is_cheapest => format!("the cheapest counterexample to {name}"),
        _ => format!("a counterexample, perhaps not the cheapest, to {name}"),
    };
    format!("{what}: {}", cost(trace))
}

/// Only the first timeline of a search gets a legend.
fn is_first(case: &Replayed) -> bool {
    let rows = case.check.rows_by_weight();
    let mut rows = rows.filter(|row| Arc::ptr_eq(&row.search, &case.row.search));
    let first = rows.find(|row| row.verdict.counterexample().is_some() && is_drawn(row));
    first.is_some_and(|first| first.id == case.row.id)
}

fn heading(row: &PropertyResult, title: &str, options: &ReportOptions) -> String {
    let paint = Paint {
        color: options.color,
    };
    let heading = ruled(title);
    match row.status {
        Status::Finding | Status::Note => paint.note(&heading),
        Status::Good => paint.good(&heading),
        _ => paint.bad(&heading),
    }
}

/// "1 pause, 20 steps"
fn cost(trace: &Trace) -> String {
    format!("{}, {}", trace.faults(), counted(trace.steps.len(), "step"))
}

fn advice_on(row: &PropertyResult) -> String {
    match advice::of_finding(row) {
        Some(advice) => format!("\n{}\n", wrapped(advice, "", "")),
        None => String::new(),
    }
}
