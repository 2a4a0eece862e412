//! What to write if a thread is at work without the lock, or does not say whether it works under it.

use fencepost_check::prelude::*;
use fencepost_check::{PropertyResult, place};
use fencepost_language::program::{CodeId, Instruction};
use fencepost_loader::Model;
use fencepost_loader::threads::Declaration;
use fencepost_oracle::{Claim, Witness};
use fencepost_search::{Undecided, Verdict};
use fencepost_semantics::interpreter::cutoff::Cutoff;
use fencepost_semantics::property::Property;

use crate::evidence::annotation;

const HANDLER: &str = "A handler can run after the lock is released or lost. Let it test that before its `under`, or keep \
                       the lock until it has run. If it does no work under the lock, remove its `under`";

/// Why a thread of an older file prevents a proof.
pub(super) struct Obstacle {
    thread: Declaration,
    /// Has no full stop.
    pub message: String,
}

pub(super) fn obstacle(row: &PropertyResult) -> Option<Obstacle> {
    let Verdict::Unknown(Undecided::Cutoff(cutoff)) = row.verdict else {
        return None;
    };
    let is_guess = matches!(cutoff, Cutoff::EndedHold | Cutoff::EndedSharedHold);
    (is_guess || cutoff.may_lack_background() && cutoff != Cutoff::UnclearWork).then_some(())?;
    at_work(row).or_else(|| undeclared(row.model()))
}

/// The file, line and column of that thread.
pub(super) fn place_of(row: &PropertyResult) -> Option<(&str, usize, usize)> {
    let thread = obstacle(row)?.thread;
    let source = &row.model().sources[thread.source];
    let (line, column) = source.line_and_column(&thread.span);
    Some((source.origin(), line, column))
}

fn at_work(row: &PropertyResult) -> Option<Obstacle> {
    let search = row.search.enforced()?;
    let search = search.earlier_with(row.id).map_or(search, |it| it);
    let model = &search.query.model;
    let (code, claim) = worker(model, search.witness(row.id)?)?;
    let thread = Declaration::of(model, code)?;
    let when = match row.id.built_in() {
        Some(Property::ForeignRelease) => "when its client releases the lock",
        Some(Property::BeliefWithoutEnd) => "for ever without the lock",
        _ => "while another holds the lock",
    };
    let message = format!(
        "the thread `{}` can be at work {when}, and `format = 6` shows how. {}",
        thread.name,
        remedy(model, code, &claim)?
    );
    Some(Obstacle { thread, message })
}

fn undeclared(model: &Model) -> Option<Obstacle> {
    let thread = Declaration::of(model, *model.program.annotations().work.undeclared.first()?)?;
    let message = format!(
        "the thread {} does not say whether it works under the lock. If it does, add `under` where its work begins. \
         Otherwise write `{}`",
        located(model, &thread),
        thread.as_background
    );
    Some(Obstacle { thread, message })
}

/// For a counterexample with a thread at work. Has no full stop.
pub(super) fn advice(model: &Model, witness: &Witness) -> Option<String> {
    let Some((code, claim)) = worker(model, witness) else {
        let by_handler = witness.claims().iter().any(|it| it.at_work.is_some());
        return by_handler.then(|| HANDLER.to_owned());
    };
    remedy(model, code, &claim)
}

fn worker(model: &Model, witness: &Witness) -> Option<(CodeId, Claim)> {
    let mut claims = witness.claims().into_iter();
    claims.find_map(|it| {
        Some((
            model.program.threads[usize::from(it.at_work?.thread()?)].code,
            it,
        ))
    })
}

fn remedy(model: &Model, code: CodeId, claim: &Claim) -> Option<String> {
    let (thread, program) = (Declaration::of(model, code)?, &model.program);
    let mut text = format!(
        "Stop {} or wait for it before the lock is released or lost. If its work is over by then, put its own `{}` where the work ends",
        located(model, &thread),
        annotation("drop", program, claim.lock)
    );
    // On the thread that takes the lock, `background` can hide a defect.
    let takes_lock = program.codes[usize::from(code)]
        .lines
        .contains(&Instruction::Want(claim.lock));
    let harmless = match takes_lock {
        true => "takes the lock and tells other code, which does the work",
        false => "renews, watches or cleans up",
    };
    text += &format!(". If it only {harmless}, write `{}`", thread.as_background);
    Some(text)
}

fn located(model: &Model, thread: &Declaration) -> String {
    format!(
        "`{}` ({})",
        thread.name,
        place(&model.sources[thread.source], &thread.span)
    )
}
