//! A counterexample of jobs in each format of `--trace-format`.
//!
//! A *job* is the user's code, described in one line such as `on request: lock; write row; unlock`.

use std::slice;

use fencepost_loader::Override;
use fencepost_output::terminal::wrapped;
use fencepost_trace::{Metadata, itf, svg};
use serde_json::{Value, json};

use super::{JobCase, drawing};
use crate::{Invocation, Results, TraceFormat, html};

impl JobCase<'_> {
    /// HTML shows the whole check. The other formats show only this counterexample.
    pub fn draw(&self, format: TraceFormat, invocation: &Invocation) -> serde_json::Result<String> {
        Ok(match format {
            TraceFormat::Timeline => {
                let (title, cause) = (self.story.title(), wrapped(&self.story.cause(), "", ""));
                format!(
                    "{title}\n\n{cause}\n\n{}\nShow it again:  {}\n",
                    self.timeline(),
                    self.command(invocation)
                )
            }
            TraceFormat::Svg => svg::recorded::diagram(&drawing::of_timeline(&self.story)).svg,
            TraceFormat::Html => {
                html::render(Results::of_jobs(slice::from_ref(self.check)), invocation)?
            }
            TraceFormat::Mermaid => self.mermaid(),
            TraceFormat::Itf => itf::of_variables(self.steps(), &self.metadata(invocation))?,
            TraceFormat::Json => serde_json::to_string_pretty(&self.document(invocation)?)? + "\n",
        })
    }

    fn metadata(&self, invocation: &Invocation) -> Metadata {
        let plan = &self.check.plan;
        Metadata {
            model: plan.name.clone(),
            variant: plan.variant.clone(),
            set: plan.overrides.iter().map(Override::argument).collect(),
            world: plan.jobs.design.line(),
            property: self.story.harm.name(),
            verdict: "violated",
            explanation: self.story.cause(),
            faults: self.faults(),
            command: self.command(invocation),
        }
    }

    /// Builds the JSON trace in the format of `docs/trace.schema.json`. Jobs do not have time,
    /// servers or leases, so those fields are zero or empty.
    fn document(&self, invocation: &Invocation) -> serde_json::Result<Value> {
        let state = |variables: Vec<(String, String)>| {
            json!({
                "tick": 0,
                "servers": [],
                "clients": [],
                "resource": { "value": [], "bar": null },
                "variables": Value::from_iter(variables),
                "values": {},
            })
        };
        let steps = self.steps().map(|(event, variables, violated)| {
            json!({
                "tick": 0,
                "event": event,
                "value": "",
                "violated": violated,
                "seen": [],
                "calls": [],
                "rule": null,
                "accesses": [],
                "state": state(variables),
            })
        });
        let mut document = serde_json::to_value(self.metadata(invocation))?;
        for (key, value) in [
            ("format", json!(fencepost_trace::json::FORMAT)),
            ("fencepost", json!(env!("CARGO_PKG_VERSION"))),
            (
                "parameters",
                json!({ "workers": self.execution.team.members.len() }),
            ),
            ("services", json!([])),
            ("loop_from", Value::Null),
            ("witness", Value::Null),
            ("initial", state(Vec::new())),
            ("steps", steps.collect()),
            ("leases", json!([])),
        ] {
            document[key] = value;
        }
        Ok(document)
    }
}
