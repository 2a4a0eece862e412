//! The shared options that select a configuration of a model.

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
    /// What the lock protects, in place of the model's own store
    ///
    /// sql: a row that is read and written back. s3: an object that is read and replaced. api: a
    /// call to an outside service, made once for each job. Without --variant, the client is as it
    /// ships, with real timeouts and one pause of any length.
    #[arg(long, value_name = "KIND", value_parser = Storage::ALL.map(Storage::name))]
    storage: Option<String>,

    /// How the store refuses an outdated holder, such as off, on, reads or cas
    ///
    /// off: it accepts everything. on: it refuses a write whose token is below the highest seen.
    /// reads: it does that for reads too. cas: it compares versions instead.
    ///
    /// With --storage, sql also takes issued, s3 takes if-match, and api takes idempotency-key.
    /// docs/reference/short-form.md has the rarer rules strict, owner and ask.
    #[arg(long, value_name = "RULE", value_parser = PossibleValuesParser::new(fencing_rules()), hide_possible_values = true)]
    fencing: Option<String>,

    /// Number of identical clients; `check` also takes `any`
    #[arg(long, value_name = "N|any", value_parser = client_count)]
    clients: Option<String>,

    /// Override a model parameter or key, such as lock.ttl=20, lock.servers=3 or client.A.rounds=2
    ///
    /// With --storage or --job, only-fault checks only some rows of the table of faults, as in only-fault=none.
    /// With --storage, work=45s and pause=2s set the longest work and pause, and unlock=before-commit
    /// lets the commit follow the unlock.
    #[arg(long, value_name = "KEY=VALUE")]
    set: Vec<String>,
}

#[derive(Args)]
pub(super) struct ModelArgs {
    #[command(flatten)]
    changes: OverrideArgs,

    /// Model variant to use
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
    /// The overrides of a command that does not use the pipeline, unless one loses to another key.
    pub(super) fn obeyed_overrides(&self, file: &ModelFile) -> Result<Vec<Override>, CliError> {
        let overrides = self.overrides()?;
        if overrides.iter().any(SingleFault::is_list) {
            return Err(CliError::invalid(
                "only `check` takes several rows for `only-fault`; name one row at a time",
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

    /// For `check`, the only command that takes any number of clients.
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
                "only `check` takes any number of clients; give a number, such as `--clients 3`",
            ))
        } else {
            Ok(overrides)
        }
    }

    /// `--storage`, `--fencing`, each `--set` in order, `--clients`, then `only-fault`. No key may come twice.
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
                "`{key}` is set twice on the command line; leave one of the two out"
            ))),
            None => Ok(in_applied_order(overrides)),
        }
    }
}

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

/// For the commands whose output has no place for warnings.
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

/// Its errors quote the option that the user has typed.
fn of_option(option: &str, key: &str, value: &str) -> Override {
    let place = Location::new(&SourceText::argument(option, value), 0..value.len());
    Override::literal(key, place.clone(), value, place)
}
