//! What a model says but no search can check: an error since format 8, and a warning before.

use fencepost_document::node::Node;
use fencepost_document::{Location, SpecError};
use fencepost_language::failed_calls::timeout_in_handler;
use fencepost_language::program::{Expr, Instruction};
use fencepost_semantics::property::PropertyId;

use crate::library;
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

    /// `call` of `library/api` takes a job. With the lock's token, every attempt would be a new one.
    pub(super) fn check_jobs(&mut self) -> Result<(), SpecError> {
        let program = &self.program;
        let place = program.codes.iter().find_map(|code| {
            let is_token = |value: &Expr| {
                let mut lines = code.lines.iter();
                lines.any(|line| matches!(line, Instruction::Hold { with: Some(token), .. } if token == value))
            };
            let line = code.lines.iter().position(|line| {
                let (Instruction::Call(call) | Instruction::Send(call)) = line else {
                    return false;
                };
                let callee = program.callee(call);
                let source = program.codes[usize::from(callee.code)].source;
                callee.name == "call"
                    && self.sources[usize::from(source)].code() == library::API.code
                    && call.args.first().is_some_and(is_token)
            })?;
            Some(self.sources[usize::from(code.source)].place(&code.spans[line]))
        });
        place.map_or(Ok(()), |place| {
            let remedy = "to send it as the idempotency key, use `call-with-key(job, token)`";
            self.reject(
                &place,
                "`call` takes the job",
                "this is the lock's token",
                remedy,
            )
        })
    }

    fn reject(
        &mut self,
        place: &Location,
        title: &str,
        reason: &str,
        remedy: &str,
    ) -> Result<(), SpecError> {
        if self.format.number >= 8 {
            return Err(SpecError::at(place, title, reason).help([remedy]));
        }
        let message = format!("{title}: {reason}; {remedy}. Since format 8, this is an error");
        self.warnings.push(Warning::at(place, message));
        Ok(())
    }
}
