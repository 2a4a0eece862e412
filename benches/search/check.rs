//! A complete `check` of one configuration.

use std::process::Command;

use serde_json::Value;

use crate::command::{Fallible, Fencepost, Run};

/// Properties that hold in every measured model, so that a search for them visits all states.
pub(crate) const SAFETY: &str = "--property grant-overlap --property double-grant";

/// Adds [`SAFETY`] to a model's arguments, unless they name a property.
pub(crate) fn with_safety(model: &str) -> String {
    if model.contains("--property") {
        model.to_owned()
    } else {
        format!("{model} {SAFETY}")
    }
}

pub(crate) struct Check {
    pub(crate) run: Run,
    pub(crate) states: u64,
    /// The verdicts and counterexamples, as in the JSON report.
    pub(crate) properties: Vec<Value>,
}

impl Check {
    /// Checks without reductions, so that the states do not depend on the strategy for large models.
    pub(crate) fn command(fencepost: &Fencepost, arguments: &str, threads: u8) -> Command {
        let line = format!("check {arguments} --threads {threads} --no-reductions --format json");
        fencepost.command(line.split_whitespace())
    }

    pub(crate) fn new(fencepost: &Fencepost, arguments: &str, threads: u8) -> Fallible<Check> {
        Check::of(&mut [Check::command(fencepost, arguments, threads)])
    }

    /// Checks a model for [`SAFETY`].
    pub(crate) fn safety(fencepost: &Fencepost, model: &str, threads: u8) -> Fallible<Check> {
        Check::new(fencepost, &with_safety(model), threads)
    }

    /// Runs commands side by side, of which one prints a report.
    pub(crate) fn of(commands: &mut [Command]) -> Fallible<Check> {
        let run = Run::of(commands)?;
        let json = run.json()?;
        let Some([report]) = json["runs"].as_array().map(Vec::as_slice) else {
            return Err("several configurations; choose one with `--variant`".into());
        };
        if report["complete"] != true {
            return Err(format!("stopped by {}", report["cut_off"]).into());
        }
        let properties = report["properties"].as_array().ok_or("no verdicts")?;
        Ok(Check {
            states: report["states"].as_u64().ok_or("no state count")?,
            properties: properties.clone(),
            run,
        })
    }

    pub(crate) fn seconds_per_state(&self) -> f64 {
        self.run.seconds / self.states as f64
    }

    /// Fails unless another search of the same model found as many states.
    pub(crate) fn compare_states(&self, other: &str, states: u64) -> Fallible<()> {
        if states != self.states {
            return Err(format!("{other} found {states} states instead of {}", self.states).into());
        }
        Ok(())
    }
}
