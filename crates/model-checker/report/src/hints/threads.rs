//! Gives advice if a thread or a handler is still doing work that needs the lock after the lock was
//! released or lost.
//!
//! The *witness* of the violation has a `Claim` for each client involved, and its `at_work` names
//! the thread or handler that is doing such work. `under` marks work as protected by the lock,
//! `drop` marks the end of that work, and `background` declares a thread that does not do such
//! work.

use fencepost_check::place;
use fencepost_language::program::{CodeId, Instruction};
use fencepost_loader::Model;
use fencepost_loader::threads::Declaration;
use fencepost_oracle::{Claim, Witness};

use crate::hints::evidence::annotation;

const HANDLER: &str = "A handler can run after the lock is released or lost. Make the handler check that the lock \
     is still held before its `under`, or keep the lock until the handler has run. If the handler \
     does no work under the lock, remove its `under`";

/// Returns the advice, without a final full stop, or `None` if no thread or handler is doing such
/// work.
pub(crate) fn advice(model: &Model, witness: &Witness) -> Option<String> {
    let Some((code, claim)) = worker(model, witness) else {
        let by_handler = witness.claims().iter().any(|it| it.at_work.is_some());
        return by_handler.then(|| HANDLER.to_owned());
    };
    remedy(model, code, &claim)
}

/// Finds the first claim that is due to a thread, and returns the thread's code with that claim.
fn worker(model: &Model, witness: &Witness) -> Option<(CodeId, Claim)> {
    let mut claims = witness.claims().into_iter();
    claims.find_map(|it| Some((model.program.threads[it.at_work?.thread()?].code, it)))
}

fn remedy(model: &Model, code: CodeId, claim: &Claim) -> Option<String> {
    let (thread, program) = (Declaration::of(model, code)?, &model.program);
    let mut text = format!(
        "Stop {}, or wait for it to end, before the lock is released or lost. If the thread has \
         already finished its work by then, put `{}` in the thread where that work ends",
        located(model, &thread),
        annotation("drop", program, claim.lock)
    );
    // On the thread that takes the lock, `background` can hide a defect.
    let takes_lock = program.codes[code]
        .lines
        .contains(&Instruction::Want(claim.lock));
    let harmless = if takes_lock {
        "takes the lock and tells other code, which does the work"
    } else {
        "renews, watches or cleans up"
    };
    text += &format!(
        ". If the thread only {harmless}, write `{}`",
        thread.as_background
    );
    Some(text)
}

fn located(model: &Model, thread: &Declaration) -> String {
    format!(
        "`{}` ({})",
        thread.name,
        place(&model.sources[thread.source], &thread.span)
    )
}
