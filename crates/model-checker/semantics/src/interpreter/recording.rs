//! Records the [journal](super::journal) of an event, which lists the variables that this step of the model reads and writes. A
//! journal is not recorded during a search. `Product::journal` executes the event again to obtain it.

use fencepost_language::program::initial_state::VariableOwner;
use fencepost_language::program::{Base, ClientId, ServiceId};

use super::journal::{Entry, Location, Scope};
use super::run::{Executor, Frame, ModelError, Run};
use super::signal::Agent;
use super::{Event, Product, ProductState};

impl Product {
    /// The reads and writes of an event in order, including the reads of the condition that enables the event.
    ///
    /// # Errors
    /// On a run-time error in the model.
    pub fn journal(&self, node: &ProductState, event: &Event) -> Result<Vec<Entry>, ModelError> {
        let script = event.choices().cloned().unwrap_or_default();
        let highest = self.highest(node);
        let mut run = Run::new(&self.world, &node.state, script, &highest);
        run.output.journal = Some(Vec::new());
        run.perform(event)?;
        Ok(run.output.journal.unwrap_or_default())
    }
}

impl Run<'_> {
    /// Adds an entry to the journal. If no journal is being recorded, the entry is not even computed.
    pub(super) fn record(&mut self, entry: impl FnOnce(&Self) -> Entry) {
        if self.output.journal.is_some() {
            let entry = entry(self);
            self.output.journal.get_or_insert_default().push(entry);
        }
    }

    /// Translates a variable as the running code names it (`base`) into a location that includes the variable's owner. `path`
    /// selects a table entry or a field within the variable.
    pub(super) fn location(&self, frame: &Frame, base: Base, path: &[usize]) -> Location {
        // The ids 0 here and below are placeholders, for code that does not run for a client or on a server.
        let client = self.client_of(frame.executor).unwrap_or(ClientId(0));
        let (service, server) = match frame.executor {
            Executor::Server {
                service, server, ..
            } => (service, server),
            Executor::Thread(_) => (ServiceId(0), 0),
        };
        let (scope, variable) = match base {
            Base::Server(it) => (Scope::State(VariableOwner::Server(service, server)), it),
            Base::Shared(it) => (Scope::State(VariableOwner::Service(service)), it),
            Base::Client(it) => (Scope::State(VariableOwner::Client(client)), it),
            Base::Node(it) => {
                let node = self.program().clients[client].node;
                (Scope::State(VariableOwner::Node(node)), it)
            }
            Base::Local(it) => match self.agent(frame) {
                Some(Agent::Thread(thread)) => (Scope::Thread(thread), it),
                _ => (Scope::Routine(frame.code), it),
            },
        };
        Location {
            scope,
            variable,
            path: path.to_vec(),
        }
    }
}
