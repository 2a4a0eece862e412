//! The report of a run that does not have a result, in each format. Every CI tool must read this
//! report as a failure.
//!
//! A command writes this report to its output files when it starts to work, so that an interrupted
//! run does not leave an old result behind. It writes the report again, with the error, if it
//! fails.

use std::time::Duration;

use fencepost_check::Conclusion;
use fencepost_output::block::Block;
use fencepost_output::sanitise::Sanitised;
use fencepost_output::test_suite::{Case, Suite};
use fencepost_report::html::findings::of_error;
use serde_json::{Value, json};

use super::CliError;
use super::failure::{Details, Failure};
use super::format::{Format, as_markdown, base, junit_xml};

const DID_NOT_FINISH: &str = "error: this run of Fencepost did not finish\n\n\
    Fencepost writes this report when it starts to work, and replaces it with the result.\n\
    The run is still in progress, or it was stopped before it had a result.\n";

/// The command whose JSON schema a report must obey.
#[derive(Clone, Copy)]
pub(super) enum Schema {
    Check,
    Test,
    Audit,
    Sweep,
    Margin,
    Run,
}

pub(super) struct Unfinished<'a> {
    message: String,
    exit_code: u8,
    details: Option<&'a Details>,
}

impl Unfinished<'_> {
    /// The report that stays if the process is killed.
    pub(super) fn at_start() -> Unfinished<'static> {
        Unfinished {
            message: DID_NOT_FINISH.to_owned(),
            exit_code: Conclusion::Unknown.exit_code(),
            details: None,
        }
    }

    /// The report for a run that has ended with an error.
    pub(super) fn after(failure: &Failure) -> Unfinished<'_> {
        let message = failure.error.message();
        let message = anstream::adapter::strip_str(message.as_str()).to_string();
        Unfinished {
            message: format!("{}\n", message.trim_end()),
            exit_code: failure.error.exit_code(),
            details: failure.details.as_ref(),
        }
    }

    /// `file` is where an annotation points if the error has no location of its own.
    pub(super) fn render(
        &self,
        format: Format,
        schema: Schema,
        file: &str,
    ) -> Result<Sanitised, CliError> {
        Ok(match (format, self.details) {
            (Format::Human, _) => Sanitised::plain(&self.message),
            (Format::Markdown, _) => as_markdown(&self.message),
            (Format::Html, _) => Sanitised::plain(&of_error(&self.message)),
            (Format::Json, _) => Sanitised::json(&format!("{:#}\n", self.json(schema))),
            (Format::Junit, Some(details)) => junit_xml(&details.suites)?,
            (Format::Junit, None) => junit_xml(&[self.suite()])?,
            (Format::Github, Some(details)) => Sanitised::annotations(&details.annotations),
            (Format::Github, None) => {
                let (block, rest) = self.block();
                let title = "Fencepost did not finish".to_owned();
                // The annotation points to line 1 and column 1 of the file.
                Sanitised::annotations(&block.annotation(title, (file, 1, 1), rest).render(&base()))
            }
        })
    }

    /// Returns a summary block with the first line of the message, and the remaining lines.
    fn block(&self) -> (Block, &str) {
        let (first, rest) = self.message.split_once('\n').unwrap_or_default();
        let block = Block::new(Conclusion::ModelError, first.trim_prefix("error: "));
        (block, rest.trim_start_matches('\n'))
    }

    fn suite(&self) -> Suite {
        let (block, rest) = self.block();
        let case = Case {
            class: "fencepost".to_owned(),
            name: "run".to_owned(),
            time: None,
            outcome: block.outcome("did not finish", rest),
        };
        Suite {
            name: "fencepost".to_owned(),
            time: Duration::ZERO,
            cases: vec![case],
            output: None,
        }
    }

    /// The fields that the schema requires are present, but empty.
    fn json(&self, schema: Schema) -> Value {
        let error = self.message.trim_prefix("error: ").trim_end();
        let mut report = match schema {
            Schema::Check => json!({ "runs": [] }),
            Schema::Run => json!({ "model": "", "properties": [] }),
            Schema::Sweep => json!({
                "model": "", "variant": null, "set": [], "origin": "", "fencing": null, "axes": [],
                "complete": false, "cut_off": null, "warnings": [], "boundaries": [], "formula": null,
                "cells": [],
            }),
            Schema::Margin => json!({
                "model": "", "variant": null, "set": [], "key": "", "properties": [], "unit": null,
                "configured": null, "from": 0, "to": 0, "resolution": 0, "monotone": false,
                "summary": error, "points": [], "intervals": [], "edge": null, "reason": null,
                "tolerate": null, "cause": null, "data": null, "as_configured": null, "warnings": [],
                "cut_off": null, "explanation_cut_off": null,
            }),
            Schema::Audit => json!({
                "files": [], "events": 0, "grants": 0, "locks": 0, "clients": 0, "span_ns": null,
                "typical_lease_ns": null, "empty_check": error, "properties": [], "terms": [],
                "legal_order": false, "near_misses": [], "refused_writes": 0, "assumptions": [],
                "warnings": [],
            }),
            Schema::Test => json!({
                "status": "unknown", "command": [], "server": "", "store": "", "lock_key": null,
                "accept": null, "accepted": [], "warnings": [], "untested": [], "failures": [],
                "defects": [], "new_defects": [], "gone_defects": [], "properties": [], "timeline": null,
                "bounds": {
                    "nodes": 0, "lease_ms": 0, "workloads": [], "faults": 0, "kinds": [], "yields": 0,
                    "rounds": 0, "permits": 0, "horizon_leases": 0, "seed": 0, "text": "",
                },
                "schedules": {
                    "run": 0, "over_budget": 0, "diverged": 0, "cut_short": 0, "rival_gave_up": 0,
                    "stopped": true, "digest": "",
                },
            }),
        };
        report["format"] = 1.into();
        report["fencepost"] = env!("CARGO_PKG_VERSION").into();
        report["exit_code"] = self.exit_code.into();
        report["error"] = error.into();
        report
    }
}
