//! The options that several commands share to select a configuration of a model.
//!
//! A *configuration* is a model with a variant and overrides applied. An *override* changes one
//! setting. It comes from `--set`, or from an option such as `--fencing` that stands for a setting.

use clap::Args;
use clap::builder::PossibleValuesParser;
use fencepost_check::plan::arguments::fencing_rules;
use fencepost_document::{Location, SourceText, SpecError};
use fencepost_language::settings::client::MAX_CLIENTS;
use fencepost_loader::{
    CLIENT_COUNT, FENCING, IgnoredOption, Model, ModelFile, Override, STORAGE, SingleFault,
    Storage, in_applied_order,
};
use fencepost_report::closing::warning;
use fencepost_trace::escape::printable;

use super::CliError;
use super::errors::{spec_error, spec_errors};
use super::failure::Failure;
use super::output::emit_stderr;
use crate::resolve::file_kind::FileKind;
use crate::resolve::{self, Skipped};

#[derive(Args)]
pub(super) struct OverrideArgs {
    /// Check the lock together with this kind of storage, instead of the store in the model
    ///
    /// With `sql`, a client reads a row and writes it back. With `s3`, it reads an object and replaces it. With `api`, it
    /// calls an external service, which must happen once for each job.
    ///
    /// Unless you pass --variant, the lock's client has the settings that it ships with, including its real timeouts, and it
    /// can pause once for any length of time.
    #[arg(long, value_name = "KIND", value_parser = Storage::ALL.map(Storage::name))]
    storage: Option<String>,

    /// How the store rejects a client that has lost the lock, such as off, on, reads or cas
    ///
    /// With `off`, the store accepts every write. With `on`, it rejects a write whose fencing token is lower than the
    /// highest token that it has seen. With `reads`, it checks and remembers the tokens of reads too. With `cas`, it uses
    /// optimistic locking: it rejects a write if the data has changed since the client read it.
    ///
    /// `--storage sql` also accepts `issued`, `--storage s3` accepts `if-match`, and `--storage api` accepts
    /// `idempotency-key`. `fencepost explain RULE` shows how to implement them. The less common rules `strict`, `owner` and
    /// `ask` are described in docs/reference/short-form.md.
    #[arg(long, value_name = "RULE", value_parser = PossibleValuesParser::new(fencing_rules()), hide_possible_values = true)]
    fencing: Option<String>,

    /// The number of identical clients; `check` also accepts `any`, to try a proof for any number of clients
    #[arg(long, value_name = "N|any", value_parser = client_count)]
    clients: Option<String>,

    /// Change a parameter or a setting of the model, as in lock.ttl=20, lock.servers=3 or client.A.rounds=2
    ///
    /// With --storage or --job, the report has a table with a row for each kind of fault. The setting only-fault restricts
    /// the check to the faults that you name, and only-fault=none checks what happens when nothing fails.
    ///
    /// With --storage, work=45s sets the longest time that the work takes, and pause=2s sets the longest pause of a client.
    /// Use unlock=before-commit if your code releases the lock before its transaction commits.
    #[arg(long, value_name = "KEY=VALUE")]
    set: Vec<String>,
}

#[derive(Args)]
pub(super) struct ModelArgs {
    #[command(flatten)]
    changes: OverrideArgs,

    /// Use this variant, which is a named configuration in the model file
    #[arg(long, value_name = "NAME")]
    pub(super) variant: Option<String>,
}

fn client_count(text: &str) -> Result<String, String> {
    let is_count = text.parse().is_ok_and(|it| (1..=MAX_CLIENTS).contains(&it));
    if is_count || text == "any" {
        Ok(text.to_owned())
    } else {
        Err(format!(
            "expected a number from 1 to {MAX_CLIENTS}, or `any`"
        ))
    }
}

impl ModelArgs {
    /// Returns the overrides for a command that does not use the pipeline of `check`. Fails if an
    /// override would have no effect because another key takes precedence, or if `only-fault` lists
    /// several faults.
    pub(super) fn obeyed_overrides(&self, file: &ModelFile) -> Result<Vec<Override>, CliError> {
        let overrides = self.overrides()?;
        if overrides.iter().any(SingleFault::is_list) {
            return Err(CliError::invalid(
                "only `check` accepts several faults in `only-fault`; name one fault at a time",
            ));
        }
        match IgnoredOption::overruled(file, self.variant.as_deref(), &overrides).first() {
            Some(option) => Err(spec_error(option.error())),
            None => Ok(overrides),
        }
    }

    pub(super) fn overrides(&self) -> Result<Vec<Override>, CliError> {
        self.changes.overrides()
    }

    /// Returns the overrides for `check`, the only command that accepts `--clients any`.
    pub(super) fn overrides_with_any_clients(&self) -> Result<Vec<Override>, CliError> {
        self.changes.all()
    }
}

impl OverrideArgs {
    pub(super) fn overrides(&self) -> Result<Vec<Override>, CliError> {
        let overrides = self.all()?;
        let is_any = |it: &Override| {
            [CLIENT_COUNT, "clients"].contains(&it.key()) && it.entry().node.text() == Some("any")
        };
        if overrides.iter().any(is_any) {
            Err(CliError::invalid(
                "only `check` accepts `any` as the number of clients; give a number, such as \
                 `--clients 3`",
            ))
        } else {
            Ok(overrides)
        }
    }

    /// Returns all overrides in the order in which they are applied: `--storage`, `--fencing`, each
    /// `--set`, `--clients`, and then `only-fault`. It is an error to set a key twice.
    fn all(&self) -> Result<Vec<Override>, CliError> {
        let storage = self
            .storage
            .iter()
            .map(|kind| Ok(of_option("--storage", STORAGE, kind)));
        let fencing = self
            .fencing
            .iter()
            .map(|rule| Ok(of_option("--fencing", FENCING, rule)));
        let set = self.set.iter().map(|set| Override::parse(set));
        let clients = self
            .clients
            .iter()
            .map(|it| Ok(of_option("--clients", CLIENT_COUNT, it)));
        let overrides: Vec<_> = storage
            .chain(fencing)
            .chain(set)
            .chain(clients)
            .collect::<Result<_, _>>()
            .map_err(spec_error)?;
        match duplicate_key(&overrides) {
            Some(key) => Err(CliError::invalid(format!(
                "`{key}` is set twice on the command line; remove one of the two settings"
            ))),
            None => Ok(in_applied_order(overrides)),
        }
    }
}

/// The first key that occurs again later in the list.
fn duplicate_key(overrides: &[Override]) -> Option<String> {
    let key = |set: &Override| {
        set.argument()
            .split('=')
            .next()
            .map(|key| key.trim().to_string())
    };
    let keys: Vec<_> = overrides.iter().filter_map(key).collect();
    let (_, repeated) = (1..)
        .zip(&keys)
        .find(|(later, key)| keys[*later..].contains(key))?;
    Some(repeated.clone())
}

/// Prints on standard error what an incomplete model must still state, and which limits of the real
/// system its parameters break. This is for the commands whose output has no place for warnings.
pub(super) fn print_problems(model: &Model) {
    print_omissions(&model.omissions);
    for limit in &model.broken_limits {
        emit_stderr(&warning::line(&limit.warning));
    }
}

pub(super) fn print_omissions(omissions: &[SpecError]) {
    for omission in omissions {
        emit_stderr(&omission.render(false));
    }
}

/// Loads the model that an argument names. It is an error if the argument is a directory with
/// several models.
pub(super) fn one_model(subcommand: &str, argument: &str) -> Result<ModelFile, Failure> {
    let inputs = resolve::inputs(argument, false, &mut Skipped::default());
    match <[_; 1]>::try_from(inputs) {
        Ok([input]) => {
            let input = input.map_err(|missing| spec_errors(missing.errors))?;
            input.load().map_err(|broken| {
                let failure = Failure::from(spec_errors(broken.errors)).in_input_if(true);
                failure.after_reading(&broken.origin, FileKind::Model)
            })
        }
        Err(inputs) => Err(CliError::invalid(format!(
            "`{subcommand}` takes one model at a time, and {} has {}; name one of its files",
            printable(argument),
            inputs.len()
        ))
        .into()),
    }
}

/// Returns the override that an option such as `--fencing` stands for. An error in the override quotes the option as the
/// user typed it.
fn of_option(option: &str, key: &str, value: &str) -> Override {
    let place = Location::new(&SourceText::argument(option, value), 0..value.len());
    Override::literal(key, place.clone(), value, place)
}
