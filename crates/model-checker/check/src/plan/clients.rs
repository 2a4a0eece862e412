//! [`ClientFamily`]: one configuration with each number of clients, and the numbers that a verdict is about.
//!
//! These types serve `--clients any`, which tries to prove a property for every number of clients. A *member* of the family is the
//! model with one particular number. `copies` is the key that says how many instances of a client a model has, and its value can be
//! computed from a parameter.

use std::sync::Arc;

use fencepost_document::SpecError;
use fencepost_loader::{CLIENT_COUNT, Model, ModelFile, Override};
use fencepost_search::meter::Meter;
use fencepost_search::views::{self, ViewFindings};
use fencepost_search::{Failure, Limit, Limits, Steps};
use fencepost_semantics::property::CheckSet;

/// The configurations that differ only in their number of clients.
#[derive(Clone, Debug)]
pub(crate) struct ClientFamily {
    file: ModelFile,
    variant: Option<String>,
    /// The overrides of the configuration, without the overrides that set a number of clients.
    overrides: Vec<Override>,
    /// A parameter behind `copies` that changes with the number.
    parameter: Option<String>,
}

/// The numbers of clients that a verdict is about, in a check that asks for any number.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum ClientScope {
    /// The property is proved for every number of clients.
    Any,
    /// The verdict is for this number alone.
    Exactly(usize),
    /// The property is not proved for every number of clients, and no violation was found.
    Undecided {
        /// The numbers of clients for which the property is proved, in order.
        proved: Vec<usize>,
        abstraction: AbstractionFailure,
        /// A number whose search gave no verdict, and the reason.
        stopped: Option<(usize, String)>,
    },
}

/// Why the view abstraction, which is the method of proof for any number of clients, gave no proof.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum AbstractionFailure {
    /// The abstraction does not support a construct of the model. The fields are a noun phrase for it, and its place as "file:line".
    Unsupported(String, Option<String>),
    /// The abstraction contains a violation or a cutoff, which may be spurious.
    Imprecise,
    Limit(Limit),
    /// The abstraction gave a proof, but the proof does not cover the smallest numbers of clients.
    Partial(usize),
}

impl ClientFamily {
    /// Returns the family of a configuration, or `None` unless the configuration asks for any number of clients.
    pub(crate) fn of(
        file: &ModelFile,
        variant: Option<&str>,
        overrides: &[Override],
    ) -> Option<Arc<ClientFamily>> {
        let others = overrides.iter().filter(|it| !file.counts_clients(it));
        file.asks_for_any_clients(variant, overrides).then(|| {
            Arc::new(ClientFamily {
                file: file.clone(),
                variant: variant.map(String::from),
                overrides: others.cloned().collect(),
                parameter: None,
            })
        })
    }

    /// Handles a model that also uses the parameter behind `copies` for something else. Returns the family in which that parameter
    /// follows the number of clients, and the reason why the abstraction cannot prove it.
    pub(crate) fn with_reused_count(
        &self,
        model: &Model,
    ) -> Option<(ClientFamily, AbstractionFailure)> {
        let (name, place) =
            self.file
                .reused_count(self.variant.as_deref(), &self.overrides, model)?;
        let construct = format!("another use of `{name}`, the parameter behind `copies`");
        let mut family = self.clone();
        family
            .overrides
            .retain(|it| it.key().trim_start_matches("parameter.") != name);
        family.parameter = Some(name);
        Some((
            family,
            AbstractionFailure::Unsupported(construct, Some(place)),
        ))
    }

    /// The model with this many clients, and its overrides. The count comes last, as `--clients` does.
    pub(crate) fn member(&self, count: usize) -> Result<(Model, Vec<Override>), SpecError> {
        let set = |key: &str, value: usize| [Override::new(key, &value.to_string())];
        let build = |key: &str, value: usize| {
            let overrides = [&self.overrides[..], &set(key, value)].concat();
            let model = self.file.model(self.variant.as_deref(), &overrides);
            Ok((model.map_err(fencepost_loader::first)?, overrides))
        };
        let Some(name) = &self.parameter else {
            return build(CLIENT_COUNT, count);
        };
        // The parameter can differ from the number of clients, as in `copies = "standbys + 1"`, so several values are tried.
        let (model, mut overrides) = (0..=2 * count)
            .flat_map(|it| build(name, it))
            .find(|(model, _)| model.program.clients.len() == count)
            .ok_or_else(|| SpecError::new("no value of the parameter was found for this number"))?;
        overrides.extend(set(CLIENT_COUNT, count));
        Ok((model, overrides))
    }

    pub(crate) fn prove(
        &self,
        asked: CheckSet,
        steps: Steps,
        limits: &Limits,
        meter: &Meter,
    ) -> Result<ViewFindings, Failure> {
        let program = |count| {
            self.member(count)
                .ok()
                .map(|(model, _)| steps.of(&model.program))
        };
        views::prove(&program, asked, limits, meter)
    }
}
