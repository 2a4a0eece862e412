//! [`Model`]: one configuration of a model file, after its variant and overrides are applied and
//! its code is resolved.
//!
//! A *variant* is a named set of settings in the file, and an *override* is a setting from the
//! command line. A file in the *short form* has only settings, and a file in the *long form* has
//! code. A *storage* is the built-in store that `--storage` selects, and the *work* is a client's
//! read and write of that storage. A *timed* model has real durations, and any other model counts
//! time in *ticks*. The *adversary* decides which faults happen.

use std::sync::{Arc, OnceLock};

use fencepost_document::SpecError;
use fencepost_language::analysis::shared_data::SharedData;
use fencepost_language::program::faults::FaultKind;
use fencepost_language::program::{ClientId, Program};
use fencepost_semantics::property::PropertyId;

use super::broken_limit::BrokenLimit;
use super::code::Source;
use super::fencing::Fencing;
use super::short::shape::{Arrival, Short};
use super::storage::kinds::Storage;
use super::storage::procedure::Delivery;
use super::storage::single_fault::StorageFaults;
use super::storage::work::Stopping;
use super::warning::Warning;

/// A model that is ready to be checked.
#[derive(Clone, Debug)]
pub struct Model {
    /// The resolved program.
    pub program: Arc<Program>,
    /// The source texts, indexed by [`fencepost_language::program::Code::source`].
    pub sources: Arc<[Source]>,
    /// The parameters, with their values in this variant.
    pub parameters: Vec<fencepost_language::resolve::declaration::Parameter>,
    pub(super) bounds: Vec<String>,
    pub(super) fencing: Option<Fencing>,
    /// The storage that has replaced the model's own store, if any.
    pub storage: Option<Storage>,
    /// The settings of the single faults that the report on a storage lists. A model without a storage has the default value here.
    pub storage_faults: StorageFaults,
    /// The settings of the built-in client code for the storage. `None` if the model has its own code for that work.
    pub work: Option<StorageWork>,
    /// The `require` key. Without it, every property is required except the notes, whose violations are only informational.
    pub(super) required: Option<Vec<PropertyId>>,
    /// The `accept` key, as far as it applies to this configuration.
    pub accepted: Vec<PropertyId>,
    /// The analysis of the data that clients share. It is computed when it is first needed.
    pub(super) shared_data: OnceLock<SharedData>,
    /// The one-line summary of the settings.
    pub(super) line: String,
    /// The phrases of the one-line summary, `line`, that describe crashes, clocks and the network.
    pub(super) environment: Vec<String>,
    pub(super) rounded: Vec<String>,
    pub(super) warnings: Vec<Warning>,
    /// The limits of the real system that the parameters do not meet.
    pub broken_limits: Vec<BrokenLimit>,
    /// The settings of the short form, if the file is in that form.
    pub(super) short: Option<Arc<Short>>,
    /// The numeric settings of a long form.
    pub(super) set: Vec<(String, u16)>,
    /// What the file must still state. An incomplete model is searched, but its check cannot pass.
    pub omissions: Vec<SpecError>,
}

/// The settings of the built-in procedure `work-on-storage`, in a model that calls it.
#[derive(Clone, Debug)]
pub struct StorageWork {
    /// The value of `--fencing`.
    pub rule: String,
    /// The timeout of a write, in the notation of the model file.
    pub timeout: String,
    /// Candidate fixes for a lock that fails even without a fault. Each candidate is a list of values for `--set`.
    pub repairs: Vec<Vec<String>>,
    /// The longest time that the work takes, which is the value of `work`. `None` if the model does
    /// not have that parameter.
    pub longest: Option<String>,
    /// Whether the client releases the lock before it commits, because `unlock` is `before-commit`.
    pub unlocks_early: bool,
    /// The setting that stops the work when the client may have lost the lock. `None` if the model
    /// does not name such a setting.
    pub stopping: Option<Stopping>,
    /// What can happen to the calls that the work makes to the store.
    pub(crate) delivery: Delivery,
}

impl Model {
    /// The same model, but a step takes at most one tick instead of exactly one tick, so that
    /// threads can overtake each other. See [`Program::without_lockstep`].
    #[must_use]
    pub fn without_lockstep(&self) -> Model {
        Model {
            program: Arc::new(self.program.without_lockstep()),
            ..self.clone()
        }
    }

    /// Yields the model, and then its versions with [larger links](Program::with_larger_links), which a search may have needed. A
    /// link is a connection, and its size is the number of messages that can be in flight on it.
    pub fn with_growing_links(self) -> impl Iterator<Item = Model> {
        let larger = |model: &Model| {
            Some(Model {
                program: Arc::new(model.program.with_larger_links()?),
                ..model.clone()
            })
        };
        std::iter::successors(Some(self), larger)
    }

    /// Enlarges the model's links until they hold as many messages as the links of `other`, which a
    /// search may have enlarged. If the links cannot grow that far, returns the largest version.
    #[must_use]
    pub fn with_links_like(self, other: &Program) -> Model {
        let lacks_room =
            |model: &Model| model.program.network.least_room < other.network.least_room;
        let sizes = self.clone().with_growing_links();
        sizes
            .reduce(|model, larger| if lacks_room(&model) { larger } else { model })
            .unwrap_or(self)
    }

    /// The bounds that qualify a proof, one phrase each. A search may add others, such as counter
    /// bounds.
    #[must_use]
    pub fn bounds(&self) -> Vec<String> {
        self.bounds.clone()
    }

    /// The values that could not be represented exactly, and what is checked instead; one phrase each.
    #[must_use]
    pub fn rounded(&self) -> &[String] {
        &self.rounded
    }

    /// The warnings about parameters beyond their limits, and about options that nothing reads.
    #[must_use]
    pub fn warnings(&self) -> &[Warning] {
        &self.warnings
    }

    /// Whether the work calls an outside service, and so has an effect that cannot be undone.
    #[must_use]
    pub fn calls_service(&self) -> bool {
        self.storage == Some(Storage::Api)
    }

    /// The fencing rule, if the model names one.
    #[must_use]
    pub fn fencing(&self) -> Option<Fencing> {
        self.fencing
    }

    /// A one-line summary of the settings that affect verdicts.
    #[must_use]
    pub fn line(&self) -> String {
        self.line.clone()
    }

    /// The number of clients.
    #[must_use]
    pub fn client_count(&self) -> usize {
        self.program.clients.len()
    }

    /// A client's name; empty for an unknown id.
    #[must_use]
    pub fn client_name(&self, client: ClientId) -> &str {
        let client = self.program.clients.get(client);
        client.map_or("", |client| &client.name)
    }

    /// When a client first requests the lock. Only a short-form model that counts ticks can specify
    /// a tick for this.
    #[must_use]
    pub fn arrives(&self, client: ClientId) -> Arrival {
        let setup = self
            .short
            .as_ref()
            .filter(|short| !short.times.is_timed())
            .and_then(|short| short.clients.get(usize::from(client)));
        setup.map_or(Arrival::Any, |setup| setup.arrives)
    }

    /// Whether any pause is allowed.
    #[must_use]
    pub fn has_pauses(&self) -> bool {
        self.program.allows(FaultKind::Pause)
    }

    /// Whether the adversary may pause the client, or a thread of it.
    #[must_use]
    pub fn is_pausable(&self, client: ClientId) -> bool {
        let known = self.program.clients.get(client);
        let mut threads = known.into_iter().flat_map(|it| it.threads.clone());
        threads.any(|it| {
            self.program
                .allows_pause(&self.program.pauses_of_thread(it))
        })
    }
}
