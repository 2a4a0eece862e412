//! The JSON report of `check`, specified in `docs/json.md`. Field names are part of the format.

use std::collections::BTreeMap;

use fencepost_semantics::property::{Level, PropertyId};
use fencepost_trace::view::{self, LeaseView, StepWithTime};
use serde::Serialize;

use super::assumptions::Assumptions;
use super::{Case, Invocation, coverage, warning};
use crate::check::{Conclusion, Configuration, PassCriterion, Row, Run, RuntimeError, Status};
use crate::explore;

/// The format version. It increases when a field changes meaning or is removed, not when one is added.
pub const FORMAT: u32 = 1;

/// Renders the report as indented JSON with a trailing newline.
///
/// # Errors
/// If JSON serialisation fails.
pub fn report(
    runs: &[Run],
    conclusion: Conclusion,
    invocation: &Invocation,
) -> Result<String, serde_json::Error> {
    let report = Report {
        format: FORMAT,
        fencepost: env!("CARGO_PKG_VERSION"),
        exit_code: conclusion.exit_code(),
        runs: Configuration::all(runs)
            .map(|it| run_view(it, invocation))
            .collect(),
    };
    serde_json::to_string_pretty(&report).map(|text| text + "\n")
}

#[derive(Serialize)]
struct Report<'a> {
    format: u32,
    fencepost: &'static str,
    exit_code: u8,
    runs: Vec<RunView<'a>>,
}

#[derive(Serialize)]
struct RunView<'a> {
    model: &'a str,
    origin: &'a str,
    variant: Option<&'a str>,
    set: Vec<String>,
    world: String,
    bounds: Vec<String>,
    assumptions: Assumptions,
    judged_by: &'static str,
    #[serde(skip_serializing_if = "Option::is_none")]
    time_unit: Option<&'static str>,
    states: usize,
    transitions: usize,
    depth: usize,
    seconds: f64,
    complete: bool,
    cut_off: Option<String>,
    /// A model error; `properties` is then empty.
    mistake: Option<ErrorView<'a>>,
    empty_check: Option<&'static str>,
    never_taken: Vec<String>,
    properties: Vec<PropertyView<'a>>,
}

#[derive(Serialize)]
struct ErrorView<'a> {
    message: &'a str,
    file: Option<&'a str>,
    line: Option<usize>,
    column: Option<usize>,
    path: &'a [String],
}

#[derive(Serialize)]
struct PropertyView<'a> {
    name: &'static str,
    level: &'static str,
    verdict: &'static str,
    standing: &'static str,
    expected: Option<&'static str>,
    expected_line: Option<usize>,
    promise: String,
    violation: String,
    /// Why the proof is vacuous.
    hollow: Option<String>,
    /// Set if the property is newer than the file format and would otherwise fail the check.
    warning: Option<String>,
    /// The limit of the checker, or the bound, that leaves the verdict unknown.
    #[serde(skip_serializing_if = "Option::is_none")]
    undecided: Option<&'static str>,
    counterexample: Option<CounterexampleView<'a>>,
}

#[derive(Serialize)]
struct CounterexampleView<'a> {
    explanation: String,
    /// What the condition of a user property read.
    #[serde(skip_serializing_if = "Option::is_none")]
    values: Option<BTreeMap<String, String>>,
    faults: String,
    loop_from: Option<usize>,
    choices: &'a [usize],
    steps: Vec<StepWithTime>,
    leases: Vec<LeaseView>,
    command: String,
    explorer: String,
}

fn run_view<'a>(configuration: Configuration<'a>, invocation: &Invocation) -> RunView<'a> {
    let run = &configuration.runs[0];
    RunView {
        model: &run.job.name,
        origin: &run.job.origin,
        variant: run.job.variant.as_deref(),
        set: run
            .job
            .overrides
            .iter()
            .map(fencepost_language::document::Override::argument)
            .collect(),
        world: run.job.model.line(),
        bounds: configuration.bounds(),
        assumptions: Assumptions::of_configuration(configuration),
        judged_by: match run.job.judge {
            PassCriterion::Expectations(_) => "expectations",
            PassCriterion::Properties { .. } => "properties",
        },
        time_unit: fencepost_trace::time::unit(&run.job.model.program),
        states: configuration.states(),
        transitions: configuration.transitions(),
        depth: configuration.depth(),
        seconds: configuration.seconds(),
        complete: configuration.cut_off().is_none() && configuration.error().is_none(),
        cut_off: configuration.cut_off().map(|limit| limit.to_string()),
        mistake: configuration.error().map(error_view),
        empty_check: configuration.empty_check(),
        never_taken: coverage::lines(run),
        properties: configuration
            .rows()
            .map(|(run, row)| property_view(run, row, invocation))
            .collect(),
    }
}

fn error_view(mistake: &RuntimeError) -> ErrorView<'_> {
    let place = mistake.error.line_and_column();
    ErrorView {
        message: mistake.error.title(),
        file: mistake.error.origin(),
        line: place.map(|(line, _)| line),
        column: place.map(|(_, column)| column),
        path: &mistake.path,
    }
}

fn property_view<'a>(run: &'a Run, row: &'a Row, invocation: &Invocation) -> PropertyView<'a> {
    let (property, info) = (row.property, run.info(row));
    let expected = match &run.job.judge {
        PassCriterion::Expectations(expected) => expected.get(&property),
        PassCriterion::Properties { .. } => None,
    };
    PropertyView {
        name: info.name(),
        level: match info.id {
            PropertyId::BuiltIn(property) => match property.level() {
                Level::Grants => "grants",
                Level::Beliefs => "beliefs",
                Level::Effects => "effects",
                Level::Progress => "progress",
            },
            PropertyId::Starvation => "progress",
            _ => "user",
        },
        verdict: run.word(row),
        standing: standing(row.standing),
        expected: expected
            .map(|expected| run.info(row).word(expected.verdict.word()))
            .or_else(|| {
                (matches!(run.job.judge, PassCriterion::Expectations(_))
                    && run.job.model.expected_unknown.contains(property))
                .then_some("unknown")
            }),
        expected_line: expected.map(|expected| expected.line),
        promise: info.promise(),
        violation: info.violation(),
        hollow: run.vacuity(row),
        warning: warning::of_row(run, row),
        undecided: run
            .outcome
            .undecided(property)
            .filter(|_| row.verdict.counterexample().is_none()),
        counterexample: Case::of(run, row).map(|case| counterexample_view(&case, invocation)),
    }
}

fn standing(standing: Status) -> &'static str {
    match standing {
        Status::Good => "good",
        Status::Violated => "violated",
        Status::Finding => "finding",
        Status::Note => "note",
        Status::Unknown => "unknown",
        Status::Unexpected(_) => "unexpected",
        Status::NoExpectation => "no-expectation",
    }
}

fn counterexample_view<'a>(case: &Case<'a>, invocation: &Invocation) -> CounterexampleView<'a> {
    let [explorer, _] = explore::links(invocation.explorer, case.run, case.row, case.found);
    CounterexampleView {
        explanation: case.explanation(),
        values: case
            .trace
            .evidence()
            .map(|it| it.values.into_iter().collect()),
        faults: case.trace.faults().to_string(),
        loop_from: case.found.loop_from,
        choices: &case.found.choices,
        steps: view::steps_with_times(&case.trace),
        leases: view::leases(&case.trace),
        command: invocation.check(&case.run.job, case.row.property),
        explorer,
    }
}
