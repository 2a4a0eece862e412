//! The text report of `fencepost run`: timeline, verdicts and explanations for one schedule.

use std::collections::BTreeMap;
use std::fmt::Write as _;

use fencepost_language::document::{Override, SpecError};
use fencepost_semantics::property::Property;
use fencepost_trace::{explanation, timeline};

use super::Invocation;
use super::advice::advice;
use super::colour::Paint;
use super::human::verdict_columns;
use super::options::{ReportOptions, WIDTH, ruled, wrapped};
use crate::schedule::{Execution, ScheduleFile};

/// The `check` command for the configuration in which the schedule ran.
///
/// # Errors
/// Never for a schedule that has been parsed.
pub fn search(
    file: &ScheduleFile,
    overrides: &[Override],
    ran: &Execution,
    invocation: &Invocation,
) -> Result<String, SpecError> {
    let changes = whole(file.overrides(overrides)?, ran);
    Ok(invocation.check_all(file.model.argument(), &changes))
}

/// Renders the report. `name` is the schedule's command-line argument; `search` comes from [`search`].
#[must_use]
pub fn run(
    name: &str,
    file: &ScheduleFile,
    search: &str,
    ran: &Execution,
    look: &ReportOptions,
) -> String {
    format!(
        "{}\n{}\nThe value at the end is {}.\n\n{}{}\n{}\n\n  {search}\n",
        heading(name, file, ran, look),
        drawing(ran, look),
        ran.value(),
        verdicts(ran, look),
        stories(ran, look),
        wrapped(CLAIM, "", ""),
    )
}

const CLAIM: &str = "This is one schedule. A violation on it is real; that something is not violated \
                     on it proves nothing about any other schedule. To explore them all:";

/// Without any override, `check` would run all variants.
fn whole(mut overrides: Vec<Override>, ran: &Execution) -> Vec<Override> {
    let key = "resource.fencing";
    if let Some(fencing) = ran.model.fencing()
        && !overrides.iter().any(|set| set.argument().starts_with(key))
    {
        overrides.insert(0, Override::new(key, fencing.name()));
    }
    overrides
}

fn heading(name: &str, file: &ScheduleFile, ran: &Execution, look: &ReportOptions) -> String {
    let paint = Paint { color: look.color };
    let mut text = format!("{}\n", paint.strong(&format!("{name}, a written schedule")));
    for line in [&file.summary, &file.source].into_iter().flatten() {
        let _ = writeln!(text, "{}", wrapped(line, "", "  "));
    }
    let world = format!("Model {}: {}", file.model.name, ran.model.line());
    let _ = writeln!(text, "{}", wrapped(&world, "", ""));
    text
}

fn drawing(ran: &Execution, look: &ReportOptions) -> String {
    let style = timeline::Style {
        width: WIDTH,
        color: look.color,
        legend: true,
    };
    timeline::draw_marked(&ran.trace, ran.violations(), style)
}

fn verdicts(ran: &Execution, look: &ReportOptions) -> String {
    let asked = ran.asked.iter();
    asked.map(|property| verdict(ran, property, look)).collect()
}

fn verdict(ran: &Execution, property: Property, look: &ReportOptions) -> String {
    let paint = Paint { color: look.color };
    let name = format!("{:<18}", property.name());
    let Some(tick) = ran.violated_at(property).first().copied() else {
        return verdict_columns(&name, &paint.good("not violated"), "");
    };
    let word = if property.is_note() {
        "reached"
    } else {
        "violated"
    };
    let word = format!("{:<19}  ", format!("{word}, tick {tick}"));
    let decides = ran.deciding_violations().contains(property);
    let beyond = if decides || ran.model.notes(property) {
        ""
    } else {
        " (beyond what this rule promises)"
    };
    let word = if decides {
        paint.bad(&word)
    } else {
        paint.note(&word)
    };
    verdict_columns(&name, &word, &format!("{}{beyond}", property.violation()))
}

/// One explanation per tick in which a property is first violated.
fn stories(ran: &Execution, look: &ReportOptions) -> String {
    let mut by_tick: BTreeMap<u64, Vec<Property>> = BTreeMap::new();
    for property in ran.violations().iter() {
        if let Some(tick) = ran.violated_at(property).first() {
            by_tick.entry(*tick).or_default().push(property);
        }
    }
    let stories = by_tick
        .values()
        .map(|properties| story(ran, properties, look));
    stories.collect()
}

fn story(ran: &Execution, properties: &[Property], look: &ReportOptions) -> String {
    let paint = Paint { color: look.color };
    let deciding = ran.deciding_violations();
    let decides = properties
        .iter()
        .any(|property| deciding.contains(*property));
    let names: Vec<_> = properties.iter().map(|property| property.name()).collect();
    let title = ruled(&names.join(", "));
    let title = if decides {
        paint.bad(&title)
    } else {
        paint.note(&title)
    };
    let first = properties.first().copied();
    let story = first.map_or(String::new(), |first| {
        explanation::explain(&ran.trace, first)
    });
    let advice = first
        .and_then(|first| advice(first, ran.model.fencing()?))
        .filter(|_| !decides)
        .map_or(String::new(), |advice| {
            format!("\n{}\n", wrapped(advice, "", ""))
        });
    format!("\n{title}\n\n{}\n{advice}", wrapped(&story, "", ""))
}
