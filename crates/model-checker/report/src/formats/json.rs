//! The JSON report of `check`, specified in `docs/report.schema.json`. Field names are part of the format.
//!
//! The report has one *run* for each configuration of a model or of jobs that was checked. Each type whose name ends in `View` is the
//! JSON form of a result. The schema describes all fields. These names are unusual:
//!
//! - `world` is a one-line description of the model, and `mistake` is a run-time error of the model.
//! - `omissions` are the errors of an incomplete model, which is searched but cannot pass.
//! - `standing` says how a verdict affects the result of the check.
//! - `promise` says what a proof of the property means, and `violation` says what a counterexample means.
//! - `hollow` says why a proof is vacuous, that is, why the situation that the property is about never occurs.
//!
//! In the code, a `row` is the result for one property, and *advice* is the fix and the comparison that follow the verdicts.

use std::collections::BTreeMap;

use fencepost_check::advice::compare::Comparison;
use fencepost_check::{CheckResult, CheckedFix, Kind, PropertyResult, Warning};
use fencepost_loader::{ExpectedVerdict, Override};
use fencepost_search::meter::Work;
use fencepost_semantics::choice::Choice;
use fencepost_semantics::property::{Level, PropertyId};
use fencepost_trace::view::{self, LeaseView, StepWithTime};
use serde::Serialize;

use super::parts::json::{ErrorView, error_view, standing};
use crate::closing::warning;
use crate::counterexample::address;
use crate::scope::assumptions::Assumptions;
use crate::scope::{clients, coverage};
use crate::tables::fault_table::Table;
use crate::{Invocation, Replayed, Results, job};

/// The format version. It increases when a field changes meaning or is removed, but not when a field is added.
pub const FORMAT: u32 = 1;

/// Renders the report as indented JSON with a trailing newline.
///
/// # Errors
/// If JSON serialisation fails.
pub fn report(results: Results<'_>, invocation: &Invocation) -> Result<String, serde_json::Error> {
    let mut runs = Vec::from_iter(
        results
            .models
            .iter()
            .map(|check| Run::Model(Box::new(run_view(check, invocation)))),
    );
    // Each check of jobs is inserted among the models at the position that its plan records.
    for check in results.jobs.iter().rev() {
        runs.insert(
            check.plan.position.min(runs.len()),
            Run::Jobs(job::json::run(check, invocation)),
        );
    }
    let report = Report {
        format: FORMAT,
        fencepost: env!("CARGO_PKG_VERSION"),
        exit_code: results.conclusion().exit_code(),
        runs,
    };
    serde_json::to_string_pretty(&report).map(|text| text + "\n")
}

#[derive(Serialize)]
struct Report<'a> {
    format: u32,
    fencepost: &'static str,
    exit_code: u8,
    runs: Vec<Run<'a>>,
}

#[derive(Serialize)]
#[serde(untagged)]
enum Run<'a> {
    Model(Box<RunView<'a>>),
    Jobs(serde_json::Value),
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
    #[serde(skip_serializing_if = "Option::is_none")]
    views: Option<u64>,
    work: Work,
    seconds: f64,
    complete: bool,
    cut_off: Option<String>,
    /// A model error; `properties` is then empty.
    mistake: Option<ErrorView<'a>>,
    #[serde(skip_serializing_if = "Vec::is_empty")]
    omissions: Vec<ErrorView<'a>>,
    empty_check: Option<&'static str>,
    never_taken: Vec<String>,
    #[serde(skip_serializing_if = "<[_]>::is_empty")]
    rounded: &'a [String],
    #[serde(skip_serializing_if = "Vec::is_empty")]
    warnings: Vec<serde_json::Value>,
    properties: Vec<PropertyView<'a>>,
    #[serde(skip_serializing_if = "Option::is_none")]
    fix: Option<FixView<'a>>,
    #[serde(skip_serializing_if = "Option::is_none")]
    tried_faults: Option<Table<'a>>,
    #[serde(skip_serializing_if = "Option::is_none")]
    single_faults: Option<serde_json::Value>,
}

#[derive(Serialize)]
struct FixView<'a> {
    options: String,
    hypothetical: bool,
    proves: Vec<&'static str>,
    bounds: &'a [String],
    worse: Vec<&'static str>,
    not_fixed: Vec<&'static str>,
    no_longer_checked: Vec<&'static str>,
}

#[derive(Serialize)]
struct ComparisonView {
    options: String,
    is_fix: bool,
    sentence: String,
    verdict: String,
    original_step: Option<usize>,
    step: Option<usize>,
    loop_from: Option<usize>,
    steps: Vec<StepWithTime>,
}

#[derive(Serialize)]
struct PropertyView<'a> {
    name: &'static str,
    level: &'static str,
    verdict: &'static str,
    /// "any number of clients" or "2 clients", if any number was asked for.
    #[serde(skip_serializing_if = "Option::is_none")]
    scope: Option<String>,
    #[serde(skip_serializing_if = "Option::is_none")]
    proved_up_to_clients: Option<usize>,
    standing: &'static str,
    expected: Option<&'static str>,
    expected_line: Option<usize>,
    promise: String,
    violation: String,
    /// Why the proof is vacuous.
    hollow: Option<String>,
    /// Always `null`. The run has the warnings, but version 1 of the format requires this field.
    warning: (),
    /// The limit of the checker, or the bound, that leaves the verdict unknown.
    #[serde(skip_serializing_if = "Option::is_none")]
    undecided: Option<String>,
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
    choices: &'a [Choice],
    steps: Vec<StepWithTime>,
    leases: Vec<LeaseView>,
    command: String,
    explorer: String,
    #[serde(skip_serializing_if = "Option::is_none")]
    comparison: Option<ComparisonView>,
}

fn run_view<'a>(check: &'a CheckResult, invocation: &Invocation) -> RunView<'a> {
    let (plan, statistics) = (&check.plan, check.statistics());
    // Variants have advice only if another report asks for it, which must not change this report.
    let (judged_by, has_advice, storage) = match check.kind() {
        Kind::Variant => ("expectations", false, None),
        Kind::Model => ("properties", true, None),
        Kind::Storage(storage) => ("properties", true, Some(storage)),
    };
    RunView {
        model: &plan.name,
        origin: &plan.origin,
        variant: plan.variant.as_deref(),
        set: plan.overrides.iter().map(Override::argument).collect(),
        world: plan.model.line(),
        bounds: check.bounds(),
        assumptions: Assumptions::of_configuration(check),
        judged_by,
        time_unit: fencepost_trace::time::unit(&plan.model.program),
        work: plan.meter.total(),
        states: statistics.states,
        transitions: statistics.transitions,
        depth: statistics.depth,
        views: check.any_clients.as_ref().map(|it| it.views.views),
        seconds: statistics.time.as_secs_f64(),
        complete: check.cut_off().is_none() && check.model_error().is_none(),
        cut_off: check.cut_off().map(|limit| limit.to_string()),
        mistake: check
            .model_error()
            .map(|error| error_view(&error.error, &error.path)),
        omissions: Vec::from_iter(
            plan.model
                .omissions
                .iter()
                .map(|error| error_view(error, &[])),
        ),
        empty_check: check.empty_check(),
        never_taken: coverage::lines(check),
        rounded: plan.model.rounded(),
        warnings: check.warnings().map(warning_view).collect(),
        properties: check
            .properties()
            .map(|row| property_view(check, row, has_advice, invocation))
            .collect(),
        fix: (check.advice.fix.checked.as_ref())
            .filter(|_| has_advice)
            .map(fix_view),
        single_faults: storage.map(|own| crate::storage::table::json(own, invocation)),
        tried_faults: Table::of(check, invocation),
    }
}

fn fix_view(fix: &CheckedFix) -> FixView<'_> {
    let names = |properties: &[PropertyId]| properties.iter().map(|it| it.name()).collect();
    let effect = &fix.effect;
    FixView {
        options: fix.candidate.arguments(),
        hypothetical: fix.candidate.is_hypothetical,
        proves: names(&effect.proved),
        bounds: &effect.bounds,
        // Each item is a property and its verdict with the fix.
        worse: effect.worse.iter().map(|it| it.0.name()).collect(),
        not_fixed: names(&effect.remaining),
        no_longer_checked: names(&effect.lapsed),
    }
}

fn comparison_view(case: &Replayed) -> Option<ComparisonView> {
    let comparison = Comparison::of(case.check, case.row, &case.trace)?;
    Some(ComparisonView {
        options: comparison.options,
        is_fix: comparison.is_fix,
        sentence: comparison.sentence,
        verdict: comparison.verdict,
        original_step: comparison.original_step,
        step: comparison.step,
        loop_from: comparison.trace.loop_from,
        steps: view::steps_with_times(&comparison.trace),
    })
}

fn warning_view(it: Warning<'_>) -> serde_json::Value {
    let (file, line, column) = warning::place(it);
    serde_json::json!({
        "kind": "code",
        "property": it.row().map(PropertyResult::name),
        "message": warning::message(it),
        "file": file,
        "line": line,
        "column": column,
    })
}

fn property_view<'a>(
    check: &'a CheckResult,
    row: &'a PropertyResult,
    has_advice: bool,
    invocation: &Invocation,
) -> PropertyView<'a> {
    let (info, expected) = (row.info(), row.plan.expectation(row.id));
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
            id if id.is_leak(&row.model().program) => "progress",
            _ => "user",
        },
        verdict: row.word(),
        scope: clients::scope(row),
        proved_up_to_clients: clients::largest_proved(row),
        standing: standing(row.status),
        expected: expected.map(|expected| row.info().word(expected.verdict.word())),
        expected_line: expected
            .filter(|expected| expected.verdict != ExpectedVerdict::Unknown)
            .map(|expected| expected.line),
        promise: info.promise(),
        violation: info.violation(),
        hollow: row.vacuity(),
        warning: (),
        undecided: crate::hints::annotations::obstacle(row)
            .filter(|_| row.verdict.counterexample().is_none()),
        counterexample: Replayed::of(check, row)
            .map(|case| counterexample_view(&case, has_advice, invocation)),
    }
}

fn counterexample_view<'a>(
    case: &Replayed<'a>,
    has_advice: bool,
    invocation: &Invocation,
) -> CounterexampleView<'a> {
    // The first link leads to the timeline page, and the second to stateright's Explorer.
    let [explorer, _] = address::links(invocation.explorer, case.check, case.row, case.found);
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
        command: invocation.recheck(&case.row.plan, case.row.id),
        explorer,
        comparison: has_advice.then(|| comparison_view(case)).flatten(),
    }
}
