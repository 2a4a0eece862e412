//! [`ClientFamily`]: one configuration with each number of clients, and the numbers that a verdict is about.

use std::sync::Arc;

use fencepost_loader::{CLIENT_COUNT, Model, ModelFile, Override, SpecError};
use fencepost_search::views::{self, ViewFindings};
use fencepost_search::{Failure, Limit, Limits};
use fencepost_semantics::property::PropertySet;

/// The configurations that differ only in their number of clients.
#[derive(Debug)]
pub(crate) struct ClientFamily {
    file: ModelFile,
    variant: Option<String>,
    /// Without those that set a number of clients.
    overrides: Vec<Override>,
}

/// The numbers of clients that a verdict is about, in a check that asks for any number.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum ClientScope {
    /// It is proved for all of them.
    Any,
    /// The verdict is for this number alone.
    Exactly(usize),
    /// It is neither proved for all of them nor violated.
    Undecided {
        /// The numbers for which it is proved, in order.
        proved: Vec<usize>,
        abstraction: AbstractionFailure,
        /// The first number whose search gave no verdict, and the reason.
        stopped: Option<(usize, String)>,
    },
}

/// Why the view abstraction gave no proof.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum AbstractionFailure {
    /// It does not cover a construct: a noun phrase, and its place as "file:line".
    Unsupported(String, Option<String>),
    /// It contains a violation or a cutoff, which may be spurious.
    Imprecise,
    Limit(Limit),
    /// It gave a proof, but not for the smallest numbers of clients.
    Partial(usize),
}

impl ClientFamily {
    /// `None` unless the configuration asks for any number of clients.
    pub(super) fn of(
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
            })
        })
    }

    /// Why more clients would be more than further copies of the same one.
    pub(super) fn reused_count(&self, model: &Model) -> Option<AbstractionFailure> {
        let (name, place) =
            self.file
                .reused_count(self.variant.as_deref(), &self.overrides, model)?;
        Some(AbstractionFailure::Unsupported(
            format!("another use of `{name}`, the parameter behind `copies`"),
            Some(place),
        ))
    }

    /// The count comes last, as `--clients` does.
    pub(super) fn overrides(&self, count: usize) -> Vec<Override> {
        let count = Override::new(CLIENT_COUNT, &count.to_string());
        [&self.overrides, std::slice::from_ref(&count)].concat()
    }

    pub(super) fn model(&self, count: usize) -> Result<Model, SpecError> {
        let model = self
            .file
            .model(self.variant.as_deref(), &self.overrides(count));
        model.map_err(fencepost_loader::first)
    }

    pub(super) fn prove(
        &self,
        asked: PropertySet,
        limits: &Limits,
    ) -> Result<ViewFindings, Failure> {
        let program = |count| self.model(count).ok().map(|it| it.program);
        views::prove(&program, asked, limits)
    }
}
