//! Helpers for the advice that cites parts of a model: the witness of a violation, statements and
//! annotations.
//!
//! A *witness* names the clients and steps that make up a violation. It comes from the *oracle*,
//! the independent definition of each property. An *annotation* is a keyword, such as `hold` or
//! `drop`, that says what a client believes. An instruction is identified by its piece of `code`
//! and its index `pc`.

use fencepost_language::program::{CodeId, LockId, Pc, Program};
use fencepost_loader::Model;
use fencepost_loader::origin::line_number;
use fencepost_oracle::Witness;
use fencepost_semantics::property::CheckId;
use fencepost_trace::Trace;

use fencepost_check::source_line;

pub(crate) fn witness(program: &Program, trace: &Trace, property: CheckId) -> Option<Witness> {
    let events = trace.steps.iter().map(|it| it.event.clone());
    fencepost_oracle::witness(program, property, events.collect(), trace.loop_from).ok()
}

/// The annotation as the user would write it. It names the lock only if the model has several
/// locks.
pub(crate) fn annotation(word: &str, program: &Program, lock: LockId) -> String {
    match &program.locks.raw[..] {
        [_] => word.to_owned(),
        locks => format!("{word} {}", locks[usize::from(lock)].name),
    }
}

/// Quotes the source line of an instruction, with its place.
pub(crate) fn statement(model: &Model, code: CodeId, pc: Pc) -> String {
    let (place, text) = source_line(model, code, pc);
    format!("`{text}` ({place})")
}

/// The line of an instruction in the model's file.
pub(crate) fn line_of(model: &Model, code: CodeId, pc: Pc) -> String {
    let code = &model.program.codes[code];
    let source = &model.sources[usize::from(code.source)];
    line_number(source, &code.spans[usize::from(pc)])
}
