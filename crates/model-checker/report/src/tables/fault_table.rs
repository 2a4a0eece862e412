//! The table of `--try-faults`, worded for all formats, and as text.
//!
//! With `--try-faults`, a check is repeated with one more kind of fault at a time. Each repetition is a *trial*, and has a row that
//! says whether the required properties survive the fault.

use std::fmt::Write as _;

use fencepost_check::{CheckResult, FaultOutcome, FaultRow};
use fencepost_document::wording::counted;
use fencepost_output::terminal::wrapped;
use fencepost_trace::escape::printable;
use serde::Serialize;

use crate::invocation::Invocation;
use crate::options::ReportOptions;

pub(crate) const TITLES: [&str; 4] = ["Fault", "Result", "Details", "Command"];

/// Field names are part of the JSON format.
#[derive(Serialize)]
pub(crate) struct Table<'a> {
    #[serde(skip)]
    pub heading: String,
    not_tried: Option<&'a String>,
    pub rows: Vec<Row<'a>>,
}

#[derive(Serialize)]
pub(crate) struct Row<'a> {
    #[serde(skip)]
    pub outcome: FaultOutcome,
    fault: &'a str,
    result: &'static str,
    properties: Vec<&'static str>,
    notes: &'a [String],
    command: Option<String>,
    states: usize,
}

impl<'a> Table<'a> {
    pub(crate) fn of(check: &'a CheckResult, invocation: &Invocation) -> Option<Table<'a>> {
        let (table, plan) = (check.advice.fault_table.as_ref()?, &check.plan);
        let mut scope = String::new();
        if plan.has_any_clients() {
            scope += &format!(
                ", for {}",
                counted(plan.model.program.clients.len(), "client")
            );
        }
        if let Some(variant) = plan.variant.as_ref().filter(|_| plan.checks_expectations()) {
            scope += &format!(", in variant {variant} (--variant selects another)");
        }
        Some(Table {
            heading: match table {
                Ok(_) => format!("The required properties with one more fault{scope}:"),
                Err(reason) => format!("No further fault was tried: {reason}."),
            },
            not_tried: table.as_ref().err(),
            rows: table
                .iter()
                .flatten()
                .map(|it| Row::of(it, invocation))
                .collect(),
        })
    }

    /// Renders the table as text. Commands get their own lines, and are never wrapped.
    pub(crate) fn text(&self, options: &ReportOptions) -> String {
        let paint = options.paint();
        let mut text = wrapped(&printable(&self.heading), "", "") + "\n";
        let width = self
            .rows
            .iter()
            .map(|it| it.fault.chars().count())
            .max()
            .unwrap_or(0);
        for row in &self.rows {
            let [fault, result, details, command] = row.cells().map(|it| printable(&it));
            let indent = " ".repeat(width + 4);
            let colon = if details.is_empty() { "" } else { ": " };
            let rest = wrapped(
                &format!("{result}{colon}{details}"),
                &indent,
                &format!("{indent}  "),
            );
            let painted = match row.outcome {
                FaultOutcome::Survives => paint.good(&result),
                FaultOutcome::Breaks => paint.bad(&result),
                FaultOutcome::PartlyJudged | FaultOutcome::Undecided => paint.note(&result),
                FaultOutcome::Enabled | FaultOutcome::NotApplicable => result.clone(),
            };
            let _ = writeln!(
                text,
                "  {fault:width$}  {}",
                rest.trim_start().replacen(&result, &painted, 1)
            );
            if !command.is_empty() {
                let _ = writeln!(text, "      {command}");
            }
        }
        text
    }
}

impl<'a> Row<'a> {
    fn of(row: &'a FaultRow, invocation: &Invocation) -> Row<'a> {
        let trial = row.trial.as_ref();
        let properties = Vec::from_iter(
            trial
                .iter()
                .flat_map(|it| &it.properties)
                .map(|it| it.name()),
        );
        let command = trial.map(|it| {
            let check = invocation.command("check", &it.plan, &[]);

            format!("{check} --property {}", properties.join(","))
        });
        Row {
            outcome: row.outcome,
            fault: &row.fault,
            result: match row.outcome {
                FaultOutcome::Survives => "survives",
                FaultOutcome::PartlyJudged => "partly judged",
                FaultOutcome::Breaks => "breaks",
                FaultOutcome::Undecided => "undecided",
                FaultOutcome::Enabled => "already enabled",
                FaultOutcome::NotApplicable => "does not apply",
            },
            properties,
            notes: &row.notes,
            command,
            states: trial.map_or(0, |it| it.states),
        }
    }

    /// Returns the row's cells in the order of [`TITLES`]. They are not escaped yet.
    pub(crate) fn cells(&self) -> [String; 4] {
        let broken = (self.outcome == FaultOutcome::Breaks).then(|| self.properties.join(", "));
        let details = [broken.as_slice(), self.notes].concat().join("; ");
        let command = self
            .command
            .clone()
            .filter(|_| matches!(self.outcome, FaultOutcome::Breaks | FaultOutcome::Undecided));
        [
            self.fault.to_owned(),
            self.result.to_owned(),
            details,
            command.unwrap_or_default(),
        ]
    }
}
