//! Gives advice on a model that is missing an annotation, and names the line at which to add the annotation.
//!
//! An *annotation* is a keyword that tells the checker what a client intends or believes. `want` says that the client asks for the
//! lock. `hold` and `drop` begin and end the time in which it believes that it holds the lock. `under` says that a thread works under
//! its client's newest *grant*, which is one period of having the lock. `indefinitely`, also called a *mark*, says that a holder may
//! stay at a statement forever.
//!
//! A *cutoff* is a reason why the search left out some executions, which prevents a proof. A *witness* is the evidence for a violation
//! that the oracle, an independent check, finds in a counterexample. A *notice* is a notification from a server to a client. A
//! `(CodeId, Pc)` is a block of code and the index of an instruction in it, and a `LockId` after them is the lock concerned.

use fencepost_check::PropertyResult;
use fencepost_language::program::{CodeId, Instruction, LockId, Pc, Program};
use fencepost_loader::Model;
use fencepost_oracle::Witness;
use fencepost_search::Undecided;
use fencepost_semantics::interpreter::Observation;
use fencepost_semantics::interpreter::cutoff::Cutoff;
use fencepost_semantics::property::{CheckId, Property};
use fencepost_trace::Trace;
use indexmap::IndexSet;

use crate::hints::evidence::{annotation, statement, witness};
use crate::hints::threads;

const WAKEUP: &str = ". If a notification only wakes a thread, set a variable in an `on notice` handler, and let \
     the thread `wait until` the variable is set";

/// Explains which safeguard of the checker prevents a proof, and names the line to change if that line is known.
pub fn obstacle(row: &PropertyResult) -> Option<String> {
    if let Some(reason) = crate::scope::clients::obstacle(row) {
        return Some(reason);
    }
    let (model, program) = (row.model(), &row.model().program);
    let located = match row.search.obstacle(row.id)? {
        Undecided::Cutoff(Cutoff::MissingWant) => program
            .missing_want()
            .or_else(|| program.requests_without_want().pop_first())
            .map(|(code, pc, lock)| {
                format!(
                    "the model does not say where a client asks for the lock; add `{}` before {}",
                    annotation("want", program, lock),
                    statement(model, code, pc)
                )
            }),
        Undecided::Cutoff(Cutoff::MissingUnder) => program.writes_without_under().first().map(
            |&(code, pc, lock)| {
                format!(
                    "a thread's write does not belong to any grant, although its node has had the \
                 lock; add `{}` where the thread decides to write, before {}",
                    annotation("under", program, lock),
                    statement(model, code, pc)
                )
            },
        ),
        Undecided::Cutoff(cutoff) => {
            let pruned = || site(&row.search.found.coverage.as_ref()?.pruned(program), cutoff);
            let site = site(program, cutoff).or_else(pruned);
            let sites = site.map_or_else(
                || candidates(program, cutoff),
                |(code, pc, _)| vec![(code, pc)],
            );
            let places: IndexSet<String> = sites
                .into_iter()
                .map(|(code, pc)| statement(model, code, pc))
                .collect();
            let remedy = if cutoff == Cutoff::NoticeQueue {
                WAKEUP
            } else {
                ""
            };
            (!places.is_empty()).then(|| {
                format!(
                    "at {}, {}{remedy}",
                    Vec::from_iter(places).join(" or "),
                    cutoff.reason()
                )
            })
        }
        _ => None,
    };
    located.or_else(|| row.obstacle().map(str::to_owned))
}

/// Lists the lines that can cause a cutoff, for the cases in which only the search knows the exact line.
fn candidates(program: &Program, cutoff: Cutoff) -> Vec<(CodeId, Pc)> {
    let lines = |is_cause: &dyn Fn(&Instruction) -> bool| -> Vec<(CodeId, Pc)> {
        let codes = program.reachable_codes().into_iter();
        codes
            .flat_map(|code| {
                let lines = (0..).zip(&program.codes[code].lines);
                lines
                    .filter(|it| is_cause(it.1))
                    .map(move |it| (code, it.0))
            })
            .collect()
    };
    match cutoff {
        Cutoff::NoticeQueue => {
            let overflows = |notice| {
                program
                    .clients
                    .keys()
                    .any(|it| !program.notice_queue(it, notice).merges)
            };
            lines(&|it| matches!(it, Instruction::Notify { notice, .. } if overflows(*notice)))
        }
        Cutoff::Jobs => lines(&|it| matches!(it, Instruction::Effect { .. })),
        _ => Vec::new(),
    }
}

/// The line that causes a cutoff.
fn site(program: &Program, cutoff: Cutoff) -> Option<(CodeId, Pc, LockId)> {
    let annotations = &program.annotations;
    match cutoff {
        Cutoff::InstantSection => program.instant_section(),
        Cutoff::UnclearHolder => program.unclear_holder(),
        Cutoff::UnderWithoutGrant => annotations
            .under
            .iter()
            .find_map(|it| program.delegation(it.0, it.2)),
        Cutoff::Nesting => annotations.contenders.keys().find_map(|&(code, lock)| {
            Some((code, *program.codes[code].inner_wants(lock).last()?, lock))
        }),
        _ => None,
    }
}

/// What to write if a counterexample only shows that the model has not stated its intent. Has no full stop.
pub fn advice(model: &Model, trace: &Trace, property: CheckId) -> Option<String> {
    shared_hold(model, trace, property)
        .or_else(|| missing_mark(model, trace, property))
        .or_else(|| of_witness(model, trace, property))
}

/// Gives advice on a violation that disappears if the threads of a client share their holds and do not nest them.
fn shared_hold(model: &Model, trace: &Trace, property: CheckId) -> Option<String> {
    let program = &model.program;
    program.annotations.contenders.first_key_value()?;
    witness(program, trace, property)?;
    if witness(&model.with_shared_holds().program, trace, property).is_some() {
        return None;
    }
    let describe = |(code, pc, lock)| {
        (
            statement(model, code, pc),
            annotation("under", program, lock),
        )
    };
    let nests = site(program, Cutoff::Nesting).map(describe);
    let nests = nests.map(|(want, under)| {
        format!(
            "If a client already holds the lock, another `want` and `hold` start a nested \
             critical section, which needs its own `drop`. If {want} only acquires the same lock \
             again, add `{under}` after it"
        )
    });
    let mut contenders = program.annotations.contenders.iter();
    let want = contenders
        .find(|it| it.1.has_rivals)
        .and_then(|(&(code, lock), _)| {
            let mut lines = (0..).zip(&program.codes[code].lines);
            let (pc, _) = lines.find(|it| *it.1 == Instruction::Want(lock))?;
            Some((code, pc, lock))
        });
    let shares = want.map(describe).map(|(want, under)| {
        format!(
            "Each thread with a {want} counts as a separate holder of the lock. If the threads \
             are meant to share the lock, add `{under}` where a thread starts to use it, for \
             example directly after its `want`"
        )
    });
    Some(Vec::from_iter(nests.into_iter().chain(shares)).join(". "))
}

/// Gives the advice that belongs to the kind of the violation's witness.
fn of_witness(model: &Model, trace: &Trace, property: CheckId) -> Option<String> {
    const NO_WORK: &str = "If it is correct that nothing is left to write, end the client with `stop`, or accept \
         `work-done`";
    let program = &model.program;
    if matches!(
        property.built_in(),
        Some(Property::BeliefOverlap | Property::ForeignRelease | Property::BeliefWithoutEnd)
    ) {
        program.annotations.work.workers.first()?;
        return threads::advice(model, &witness(program, trace, property)?);
    }
    if property == Property::GrantOverlap.into() {
        return crate::hints::promises::advice(model, trace, &witness(program, trace, property)?);
    }
    if !property.is_liveness()
        && property != Property::LostUpdate.into()
        && property != Property::FalseRejection.into()
    {
        return None;
    }
    // These are the observations in the loop that a liveness counterexample repeats forever.
    let mut repeated = trace
        .loop_from
        .iter()
        .flat_map(|it| &trace.steps[*it..])
        .flat_map(|it| &it.seen);
    match witness(program, trace, property)? {
        Witness::LeakedMinorities(_) => Some(
            "Release the lock on all servers after a failed attempt too, or let the leases expire"
                .to_owned(),
        ),
        Witness::FailingLeader(_) => Some(NO_WORK.to_owned()),
        Witness::NoWorkDone(_)
            if repeated
                .clone()
                .any(|it| matches!(it, Observation::Held { .. }))
                && !repeated.any(|it| matches!(it, Observation::WriteRefused(..))) =>
        {
            Some(NO_WORK.to_owned())
        }
        Witness::StuckLock(it) | Witness::NoWorkDone(it) | Witness::LeakedLock(it)
            if !it.holders.is_empty() =>
        {
            let (code, pc, _) = program.unnamed_mark()?;
            Some(format!(
                "Each `indefinitely` applies to only one lock. If the holder may keep several \
                 locks at {}, name each lock, as in `{}`",
                statement(model, code, pc),
                annotation("indefinitely", program, it.holders[0].lock)
            ))
        }
        other => crate::hints::replicas::advice(model, trace, &other),
    }
}

/// Gives advice on a counterexample that ends in an endless loop, in which a holder keeps the lock and no mark allows that. The advice
/// says where the holder stays, and has no full stop.
fn missing_mark(model: &Model, trace: &Trace, property: CheckId) -> Option<String> {
    let program = &model.program;
    let places = fencepost_trace::explanation::unmarked_holders(trace, property)
        .into_iter()
        // A holder can also pass a mark at moments when it has no quorum, and a further mark would not help then. A mark in a watchdog
        // (a thread that renews the lease) would hide the leaked lock.
        .filter(|(thread, pc)| {
            let code = program.threads[*thread].code;
            !program.annotations.is_marked(code, *pc)
                && program.watchdogs().all(|(watchdog, ..)| watchdog != code)
        })
        .map(|(thread, pc)| {
            let code = program.threads[thread].code;
            let is_waiting = program.thread_code(thread).lines[usize::from(pc)].can_wait();
            let verb = if is_waiting {
                "stays at"
            } else {
                "keeps repeating"
            };
            format!(
                "{} {verb} {}",
                program.thread_name(thread),
                statement(model, code, pc)
            )
        });
    let places: Vec<String> = places.collect();
    (!places.is_empty()).then(|| {
        format!(
            "{}. If a holder may do that forever, mark the statement where it stays, or the `loop` that it repeats, with `indefinitely`",
            places.join(", and ")
        )
    })
}
