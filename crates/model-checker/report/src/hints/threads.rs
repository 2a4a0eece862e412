//! What to write if a thread is at work without the lock.

use fencepost_check::place;
use fencepost_language::program::{CodeId, Instruction};
use fencepost_loader::Model;
use fencepost_loader::threads::Declaration;
use fencepost_oracle::{Claim, Witness};

use crate::hints::evidence::annotation;

const HANDLER: &str = "A handler can run after the lock is released or lost. Make the handler check that the lock \
     is still held before its `under`, or keep the lock until the handler has run. If the handler \
     does no work under the lock, remove its `under`";

/// For a counterexample with a thread at work. Has no full stop.
pub(crate) fn advice(model: &Model, witness: &Witness) -> Option<String> {
    let Some((code, claim)) = worker(model, witness) else {
        let by_handler = witness.claims().iter().any(|it| it.at_work.is_some());
        return by_handler.then(|| HANDLER.to_owned());
    };
    remedy(model, code, &claim)
}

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
    text += &format!(". If the thread only {harmless}, write `{}`", thread.as_background);
    Some(text)
}

fn located(model: &Model, thread: &Declaration) -> String {
    format!(
        "`{}` ({})",
        thread.name,
        place(&model.sources[thread.source], &thread.span)
    )
}
