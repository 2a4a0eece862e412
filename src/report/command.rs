//! Builds the shell commands that reports suggest for reproducing a result.

use fencepost_language::document::Override;
use fencepost_semantics::property::{Property, PropertyInfo};
use fencepost_trace::escape::printable;

use crate::check::Job;

/// The program name and Explorer address to use in suggested commands.
#[derive(Clone, Debug)]
pub struct Invocation {
    /// `fencepost`, or `cargo run --` in a checkout.
    pub program: String,
    /// The listen address of `explore`.
    pub explorer: std::net::SocketAddr,
}

impl Invocation {
    /// The command that rechecks one property of the job.
    #[must_use]
    pub fn check(&self, job: &Job, property: Property) -> String {
        format!(
            "{} check {}--property {}",
            self.program,
            job_arguments(job),
            PropertyInfo::of(&job.model.program, property).name()
        )
    }

    /// The command that checks the model with these overrides.
    #[must_use]
    pub fn check_all(&self, model: &str, overrides: &[Override]) -> String {
        format!(
            "{} check {}",
            self.program,
            arguments(model, None, overrides)
        )
        .trim_end()
        .to_string()
    }

    /// The command that opens the job in the Explorer.
    #[must_use]
    pub fn explore(&self, job: &Job) -> String {
        self.repeat("explore", job)
    }

    /// The subcommand with the job's model, settings and properties.
    pub(super) fn repeat(&self, subcommand: &str, job: &Job) -> String {
        let named = job
            .asked
            .iter()
            .copied()
            .filter(|_| job.asked_by_name || job.selected().is_some());
        let properties: String = named
            .map(|property| {
                format!(
                    "--property {} ",
                    PropertyInfo::of(&job.model.program, property).name()
                )
            })
            .collect();
        format!(
            "{} {subcommand} {}{properties}",
            self.program,
            job_arguments(job)
        )
        .trim_end()
        .to_string()
    }
}

/// Each argument is followed by a space.
fn job_arguments(job: &Job) -> String {
    arguments(&job.argument, job.variant.as_deref(), &job.overrides)
}

fn arguments(model: &str, variant: Option<&str>, overrides: &[Override]) -> String {
    let nothing_else = variant.is_none() && overrides.is_empty();
    let variant = variant
        .into_iter()
        .flat_map(|name| ["--variant".to_string(), name.to_string()]);
    let set = overrides.iter().flat_map(override_arguments);
    // Omit the default model unless it would be the only argument.
    let model = Some(model.to_string())
        .filter(|argument| argument != fencepost_language::document::DEFAULT_MODEL || nothing_else);
    model
        .into_iter()
        .chain(variant)
        .chain(set)
        .map(|argument| format!("{} ", quoted(&argument)))
        .collect()
}

fn override_arguments(set: &Override) -> [String; 2] {
    let set = set.argument();
    match set.strip_prefix("resource.fencing=") {
        Some(rule) => ["--fencing".to_string(), rule.trim_matches('"').to_string()],
        None => ["--set".to_string(), set],
    }
}

/// Shell-quotes an argument. Control characters are replaced: a broken command is safer than a disguised one.
fn quoted(argument: &str) -> String {
    let quoted = shlex::try_quote(argument);
    printable(quoted.as_deref().unwrap_or(argument))
}
