//! Builds the shell commands that reports suggest for reproducing a result.
//!
//! A *plan* is what one check was asked to do: the model, its variant, its overrides and its properties. An *override* is a setting
//! from the command line, such as `--set ttl=30s`. `Harms` is a set of the properties of jobs (`--job`).

use fencepost_check::job::JobPlan;
use fencepost_check::plan::arguments::all_arguments;
use fencepost_check::{CheckPlan, Query};
use fencepost_document::wording::for_a_shell;
use fencepost_job_line::Harms;
use fencepost_loader::{DEFAULT_MODEL, Override, as_typed, jobs};
use fencepost_semantics::property::PropertyId;

/// The program name and Explorer address to use in suggested commands.
#[derive(Clone, Debug)]
pub struct Invocation {
    /// `fencepost`, or `cargo run --` in a checkout.
    pub program: String,
    /// The listen address of `explore`.
    pub explorer: std::net::SocketAddr,
}

impl Invocation {
    /// The command that adds each further fault to the plan.
    pub(crate) fn try_faults(&self, plan: &CheckPlan) -> String {
        self.with_accepted("check", plan, plan.named_properties()) + " --try-faults"
    }

    /// The command that repeats the plan's check with `--verbose`, which decides every property.
    pub(crate) fn verbose(&self, plan: &CheckPlan) -> String {
        self.with_accepted("check", plan, &[]) + " --verbose"
    }

    /// The command that records the verdicts of the plan's variant.
    pub(crate) fn save_expect(&self, plan: &CheckPlan) -> String {
        self.command("check", plan, &[]) + " --save-expect"
    }

    /// The command that checks the model with these overrides.
    #[must_use]
    pub fn check_all(&self, model: &str, overrides: &[Override]) -> String {
        self.check_variant(model, None, overrides)
    }

    /// As [`Invocation::check_all`], for a variant.
    pub(crate) fn check_variant(
        &self,
        model: &str,
        variant: Option<&str>,
        overrides: &[Override],
    ) -> String {
        format!(
            "{} check {}",
            self.program,
            arguments(model, variant, overrides)
        )
        .trim_end()
        .to_string()
    }

    /// The subcommand that repeats one search of the plan, which has these properties.
    pub(crate) fn repeat(
        &self,
        subcommand: &str,
        plan: &CheckPlan,
        properties: &[PropertyId],
    ) -> String {
        let is_in_first = |it: &PropertyId| Query::is_in_first(&plan.model, properties, *it);
        let is_default = !plan.asked_by_name && properties.iter().all(is_in_first);
        self.with_accepted(subcommand, plan, if is_default { &[] } else { properties })
    }

    /// The `margin` command, which varies one key of the plan. Unlike the other commands, it must name even the default model.
    pub(crate) fn margin(&self, plan: &CheckPlan, key: &str, properties: &[PropertyId]) -> String {
        let [model, key] = [&plan.argument, key].map(for_a_shell);
        let options = options(plan.variant.as_deref(), &plan.overrides);
        let properties = Vec::from_iter(properties.iter().map(|it| it.name())).join(",");
        let command = format!("{} margin {model} {key} {options}", self.program);
        if properties.is_empty() {
            command.trim_end().to_owned()
        } else {
            format!("{command}--property {properties}")
        }
    }

    /// As [`Invocation::command`], with the plan's `--accept` unless `--property` excludes it.
    pub(crate) fn with_accepted(
        &self,
        subcommand: &str,
        plan: &CheckPlan,
        properties: &[PropertyId],
    ) -> String {
        let accepted = plan.accepted.iter().filter(|_| properties.is_empty());
        self.command(subcommand, plan, properties)
            + &String::from_iter(accepted.map(|id| format!(" --accept {id}")))
    }

    pub(crate) fn command(
        &self,
        subcommand: &str,
        plan: &CheckPlan,
        properties: &[PropertyId],
    ) -> String {
        let model = arguments(&plan.argument, plan.variant.as_deref(), &plan.overrides);
        let properties: String = properties
            .iter()
            .map(|id| format!("--property {id} "))
            .collect();
        let compare = plan
            .compare
            .as_deref()
            .map(|it| format!("--compare {} ", for_a_shell(it)));
        let compare = compare.unwrap_or_default();
        let command = format!("{} {subcommand} {model}{compare}{properties}", self.program);
        command.trim_end().to_string()
    }

    /// The command for these jobs. Unless it names `properties`, it has the plan's `--accept`.
    pub fn of_jobs(&self, subcommand: &str, plan: &JobPlan, properties: Harms) -> String {
        let model = arguments(
            plan.file.argument(),
            plan.variant.as_deref(),
            &plan.overrides,
        );
        let (option, names) = if properties.is_empty() {
            ("accept", plan.accepted)
        } else {
            ("property", properties)
        };
        let options = String::from_iter(
            names
                .iter()
                .map(|harm| format!("--{option} {} ", harm.name())),
        );
        format!("{} {subcommand} {model}{options}", self.program)
            .trim_end()
            .to_owned()
    }

    /// The command that checks one property of the plan.
    pub fn recheck(&self, plan: &CheckPlan, id: PropertyId) -> String {
        self.command("check", plan, &[id])
    }
}

/// Returns the arguments that select the model, the variant and the overrides. Each argument is followed by a space.
fn arguments(model: &str, variant: Option<&str>, overrides: &[Override]) -> String {
    let options = options(variant, overrides);
    // Omit the default model unless it would be the only argument.
    let has_jobs = overrides.iter().any(|set| set.key() == jobs::JOBS);
    let default = if has_jobs {
        jobs::IDEAL_LOCK
    } else {
        DEFAULT_MODEL
    };
    if model == default && !options.is_empty() {
        options
    } else {
        format!("{} {options}", for_a_shell(model))
    }
}

/// Returns the arguments that select the variant and the overrides, without the model. Each argument is followed by a space.
fn options(variant: Option<&str>, overrides: &[Override]) -> String {
    let variant = variant
        .into_iter()
        .flat_map(|name| ["--variant".to_string(), name.to_string()]);
    variant
        .chain(as_typed(overrides).iter().flat_map(all_arguments))
        .map(|argument| format!("{} ", for_a_shell(&argument)))
        .collect()
}
