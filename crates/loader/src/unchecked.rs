//! What a model says but no search can check: an error since format 8, and a warning before.

use fencepost_document::node::Node;
use fencepost_document::{Location, SpecError};
use fencepost_language::failed_calls::timeout_in_handler;
use fencepost_semantics::property::PropertyId;

use crate::model::Model;
use crate::warning::Warning;

impl Model {
    /// A requirement that cannot be checked is not met.
    pub(super) fn check_requirement(
        &mut self,
        id: PropertyId,
        node: &Node,
    ) -> Result<(), SpecError> {
        let Some(reason) = self.why_inapplicable(id) else {
            return Ok(());
        };
        let title = format!("`{id}` is required, but cannot be checked");
        let remedy = "model what it is about, or remove it from `require`";
        self.reject(&node.place, &title, &reason, remedy)
            .map_err(|error| error.help(["a variant can `set` a `require` of its own"]))
    }

    pub(super) fn check_handlers(&mut self) -> Result<(), SpecError> {
        let Some((code, line)) = timeout_in_handler(&self.program) else {
            return Ok(());
        };
        self.reject(
            &self.sources[usize::from(code.source)].place(&code.spans[line]),
            "a handler cannot wait for the timeout of a lost call",
            "it must finish in one step",
            "let a thread make the call, or remove `within` if it fails at once",
        )
    }

    fn reject(
        &mut self,
        place: &Location,
        title: &str,
        reason: &str,
        remedy: &str,
    ) -> Result<(), SpecError> {
        let error = SpecError::at(place, title, reason);
        if self.format.number >= 8 {
            return Err(error.help([remedy]));
        }
        let (line, column) = error.line_and_column().unwrap_or((1, 1));
        self.warnings.push(Warning {
            origin: place.text().origin.clone(),
            line,
            column,
            message: format!("{title}: {reason}; {remedy}. Since format 8, this is an error"),
        });
        Ok(())
    }
}
