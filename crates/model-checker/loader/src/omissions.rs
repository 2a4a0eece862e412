//! Finds the [omissions](Model::omissions) in a model's code.
//!
//! An *omission* makes a model incomplete. It is something that the code must still state, or a
//! construct that no search can check. An incomplete model is still searched, but its check cannot
//! pass.

use fencepost_document::SpecError;
use fencepost_language::failed_calls::timeout_in_handler;
use fencepost_language::program::{Expr, Instruction};

use crate::model::Model;
use crate::{library, threads};

impl Model {
    pub(super) fn omissions_in_code(&self) -> Vec<SpecError> {
        (self.unnamed_lock().into_iter())
            .chain(threads::undeclared(self))
            .chain(self.token_as_job())
            .chain(self.timeout_in_handler())
            .collect()
    }

    /// The omissions that this model has and `other` does not have. If this model is `other` with
    /// changed settings, these are the omissions that the change has caused.
    pub fn omissions_beyond<'a>(&'a self, other: &'a Model) -> impl Iterator<Item = &'a SpecError> {
        let is_known = |own: &SpecError| {
            let mut known = other.omissions.iter();
            known.any(|known| known.title() == own.title())
        };
        self.omissions.iter().filter(move |own| !is_known(own))
    }

    /// Finds an `indefinitely` that does not name a lock, although its client can hold several
    /// locks. This annotation (a *mark*) says that a holder may keep its lock forever on purpose.
    fn unnamed_lock(&self) -> Option<SpecError> {
        let (code, pc, lock) = self.program.unnamed_mark()?;
        let code = &self.program.codes[code];
        let error = SpecError::at(
            &self.sources[usize::from(code.source)].place(&code.spans[usize::from(pc)]),
            "`indefinitely` does not say which lock the client may keep",
            "this client can hold several locks",
        );
        Some(error.help([format!(
            "name the lock, as in `indefinitely {}`; separate several locks with commas",
            self.program.locks[lock].name
        )]))
    }

    /// Finds a handler that would have to wait for the timeout of a lost call. A handler cannot
    /// wait, because it must finish in one step.
    fn timeout_in_handler(&self) -> Option<SpecError> {
        let (code, line) = timeout_in_handler(&self.program)?;
        let error = SpecError::at(
            &self.sources[usize::from(code.source)].place(&code.spans[line]),
            "a handler cannot wait for the timeout of a lost call",
            "a handler must finish in one step",
        );
        Some(error.help([
            "make the call from a thread instead, or remove `within` if a lost \
             call fails immediately",
        ]))
    }

    /// Finds a call of the operation `call` of `library/api` whose argument is the lock's token.
    /// The argument must identify the job. With the token, every attempt would count as a new job.
    fn token_as_job(&self) -> Option<SpecError> {
        let program = &self.program;
        let place = program.codes.iter().find_map(|code| {
            // An expression is a token if the same code passes it to `hold`.
            let is_token = |value: &Expr| {
                let mut lines = code.lines.iter();
                lines.any(|line| matches!(line, Instruction::Hold { with: Some(token), .. } if token == value))
            };
            let line = code.lines.iter().position(|line| {
                let (Instruction::Call(call) | Instruction::Send(call)) = line else {
                    return false;
                };
                let callee = program.callee(call);
                let source = program.codes[callee.code].source;
                callee.name == "call"
                    && self.sources[usize::from(source)].code() == library::API.code
                    && call.args.first().is_some_and(is_token)
            })?;
            Some(self.sources[usize::from(code.source)].place(&code.spans[line]))
        })?;
        let error = SpecError::at(
            &place,
            "the argument of `call` must be the job",
            "this argument is the lock's token",
        );
        Some(
            error.help([
                "to send the token as the idempotency key, use `call-with-key(job, token)`",
            ]),
        )
    }
}
