//! The reports of `fencepost run`: timeline, verdicts and explanations for one schedule.
//!
//! A *schedule* is a file that prescribes the order of the steps and faults in one execution of a model. An *override* is a setting
//! that changes the model, as `--set` does. A *deciding* violation is a violation of a required property, which fails the run.
//!
//! An `Execution` monitors the built-in properties. Its `others` are replays of the same steps, for the properties that need a
//! monitor of their own.

use std::collections::BTreeMap;
use std::fmt::Write as _;

use fencepost_check::verdict::verdict_words::TOLERATED;
use fencepost_document::SpecError;
use fencepost_language::settings::Override;
use fencepost_output::terminal::width;
use fencepost_output::terminal::{ruled, wrapped};
use fencepost_schedule::{Execution, ScheduleFile};
use fencepost_semantics::property::CheckId;
use fencepost_trace::{time, timeline};

use crate::Invocation;
use crate::counterexample::explanation::explain;
use crate::hints::advice::advice;
use crate::options::ReportOptions;
use crate::tables::property_table::verdict_columns;

/// Returns the `check` command that searches all schedules of the configuration in which this schedule ran.
///
/// # Errors
/// Never for a schedule that has been parsed.
pub fn search(
    file: &ScheduleFile,
    overrides: &[Override],
    execution: &Execution,
    invocation: &Invocation,
) -> Result<String, SpecError> {
    let mut changes = changes(file, overrides)?;
    if file.variant().is_none() {
        changes = with_fencing(changes, execution);
    }
    Ok(invocation.check_variant(file.model.argument(), file.variant(), &changes))
}

/// The schedule's settings and the overrides. Each key comes once, because `check` rejects a key that is set twice.
pub(crate) fn changes(
    file: &ScheduleFile,
    overrides: &[Override],
) -> Result<Vec<Override>, SpecError> {
    let mut changes = file.overrides(&[])?;
    changes.retain(|own| overrides.iter().all(|given| given.key() != own.key()));
    changes.extend_from_slice(overrides);
    Ok(changes)
}

/// Renders the report. `name` is the schedule's command-line argument; `search` comes from [`search`].
/// With `verbose`, it also lists the code and data of every step.
#[must_use]
pub fn run(
    name: &str,
    file: &ScheduleFile,
    search: &str,
    execution: &Execution,
    options: &ReportOptions,
    verbose: bool,
) -> String {
    let view = timeline::View {
        sources: &execution.model.sources,
        file: &file.model.origin,
        verbose,
    };
    let value = if execution.model.program.data.is_empty() {
        String::new()
    } else {
        format!("The value at the end is {}.\n\n", execution.value())
    };
    let all = || [execution].into_iter().chain(&execution.others);
    format!(
        "{}\n{}\n{value}{}{}\n{}\n\n  {search}\n",
        heading(name, file, &execution.model.line(), options),
        drawing(execution, &view, options),
        all().map(|it| verdicts(it, options)).collect::<String>(),
        all()
            .map(|it| explanations(it, view.file, options))
            .collect::<String>(),
        wrapped(CAVEAT, "", ""),
    )
}

/// The verdicts as JSON, specified in `docs/run.schema.json`.
pub fn json(
    file: &ScheduleFile,
    execution: &Execution,
    exit_code: u8,
) -> serde_json::Result<String> {
    let mut properties = Vec::new();
    for run in [execution].into_iter().chain(&execution.others) {
        for property in run.asked.iter() {
            let (info, is_found) = (run.info(property), run.violations().contains(property));
            let negation = if is_found { "" } else { "not " };
            properties.push(serde_json::json!({
                "name": info.name(),
                "verdict": format!("{negation}{}", info.word("violated")),
                "fails": run.deciding_violations().contains(property),
                "explanation": is_found.then(|| explanation(run, &file.model.origin, property)),
            }));
        }
    }
    document(file, &properties, exit_code)
}

/// Wraps the verdicts in the top-level object of the JSON report.
pub(crate) fn document(
    file: &ScheduleFile,
    properties: &[serde_json::Value],
    exit_code: u8,
) -> serde_json::Result<String> {
    let report = serde_json::json!({
        "format": 1,
        "fencepost": env!("CARGO_PKG_VERSION"),
        "exit_code": exit_code,
        "model": file.model.name,
        "properties": properties,
    });
    Ok(serde_json::to_string_pretty(&report)? + "\n")
}

pub(crate) const CAVEAT: &str = "This is only one execution. Its violations are real, but other executions can have \
     violations that it does not show. To explore all executions:";

/// Adds the model's fencing rule as an override. Without any override, `check` would run all variants of the model.
fn with_fencing(mut overrides: Vec<Override>, execution: &Execution) -> Vec<Override> {
    let key = "resource.fencing";
    if let Some(fencing) = execution.model.fencing()
        && !overrides.iter().any(|set| set.key() == key)
    {
        overrides.insert(0, Override::new(key, fencing.name()));
    }
    overrides
}

pub(crate) fn heading(
    name: &str,
    file: &ScheduleFile,
    model: &str,
    options: &ReportOptions,
) -> String {
    let paint = options.paint();
    let mut text = format!("{}\n", paint.strong(&format!("{name}, a written schedule")));
    for line in [&file.summary, &file.source].into_iter().flatten() {
        let _ = writeln!(text, "{}", wrapped(line, "", "  "));
    }
    let model_line = format!("Model {}: {model}", file.model.name);
    let _ = writeln!(text, "{}", wrapped(&model_line, "", ""));
    text
}

fn drawing(execution: &Execution, view: &timeline::View<'_>, options: &ReportOptions) -> String {
    let style = timeline::Style {
        width: width(),
        color: options.color,
        legend: true,
    };
    let others: Vec<_> = execution
        .others
        .iter()
        .map(|it| (&it.trace, it.violations()))
        .collect();
    view.draw_replays((&execution.trace, execution.violations()), &others, style)
}

fn verdicts(execution: &Execution, options: &ReportOptions) -> String {
    let asked = execution.asked.iter();
    asked
        .map(|property| verdict(execution, property, options))
        .collect()
}

/// Renders the line for one property, with the time of its first violation if there is one.
fn verdict(execution: &Execution, property: CheckId, options: &ReportOptions) -> String {
    let paint = options.paint();
    let info = execution.info(property);
    let Some(tick) = execution.violated_at(property).first().copied() else {
        let word = if info.is_goal() {
            "not reached"
        } else {
            "not violated"
        };
        return verdict_columns(info.name(), word, |it| paint.good(it), "");
    };
    let decides = execution.deciding_violations().contains(property);
    let word = if decides || info.is_goal() {
        info.word("violated")
    } else {
        TOLERATED
    };
    let word = format!("{word}, {}", time::instant(&execution.model.program, tick));
    let style = |word: &str| {
        if decides {
            paint.bad(word)
        } else {
            paint.note(word)
        }
    };
    verdict_columns(info.name(), &word, style, &info.meaning(true))
}

/// Renders one explanation for each tick in which a property is first violated.
fn explanations(execution: &Execution, file: &str, options: &ReportOptions) -> String {
    let mut by_tick: BTreeMap<u64, Vec<CheckId>> = BTreeMap::new();
    for property in execution.violations().iter() {
        if let Some(tick) = execution.violated_at(property).first() {
            by_tick.entry(*tick).or_default().push(property);
        }
    }
    let explanations = by_tick
        .values()
        .map(|properties| story(execution, file, properties, options));
    explanations.collect()
}

/// Explains the violations that first occur in the same tick. The title names all of them, and the text describes the first.
fn story(
    execution: &Execution,
    file: &str,
    properties: &[CheckId],
    options: &ReportOptions,
) -> String {
    let paint = options.paint();
    let deciding = execution.deciding_violations();
    let decides = properties
        .iter()
        .any(|property| deciding.contains(*property));
    let names: Vec<_> = properties
        .iter()
        .map(|it| execution.info(*it).name())
        .collect();
    let title = ruled(&names.join(", "));
    let title = if decides {
        paint.bad(&title)
    } else {
        paint.note(&title)
    };
    let story = explanation(execution, file, properties[0]);
    let fencing = execution.model.fencing();
    let advice = fencing
        .and_then(|it| advice(properties[0].built_in()?, it))
        .filter(|_| !decides)
        .map_or(String::new(), |advice| {
            format!("\n{}\n", wrapped(advice, "", ""))
        });
    format!("\n{title}\n\n{}\n{advice}", wrapped(&story, "", ""))
}

fn explanation(run: &Execution, file: &str, property: CheckId) -> String {
    explain(&run.model, file, &run.trace, property)
}
