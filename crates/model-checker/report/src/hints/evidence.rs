//! What advice about a model cites: the witness of a violation, statements and annotations.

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

pub(crate) fn annotation(word: &str, program: &Program, lock: LockId) -> String {
    match &program.locks.raw[..] {
        [_] => word.to_owned(),
        locks => format!("{word} {}", locks[usize::from(lock)].name),
    }
}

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
