//! Names the line at which a model lacks `want`, `under` or `indefinitely`.

use fencepost_language::program::{CodeId, LockId, Pc, Program};
use fencepost_loader::Model;
use fencepost_search::{Undecided, Verdict};
use fencepost_semantics::interpreter::cutoff::Cutoff;
use fencepost_semantics::property::Property;
use fencepost_trace::Trace;
use indexmap::IndexSet;

use super::coverage::source_line;
use crate::check::PropertyResult;

/// Why a guard prevents a proof, with the line to change if that is known.
pub(crate) fn obstacle(row: &PropertyResult) -> Option<String> {
    if let Some(reason) = super::clients::obstacle(row) {
        return Some(reason);
    }
    let (model, program) = (row.model(), &row.model().program);
    let located = match row.search.obstacle(row.id)? {
        Undecided::Cutoff(Cutoff::MissingWant) => program.missing_want().or_else(|| program.requests_without_want().pop_first()).map(|(code, pc, lock)| {
            format!(
                "the model does not say where a client asks for the lock; add `{}` before {}",
                annotation("want", program, lock),
                statement(model, code, pc)
            )
        }),
        Undecided::Cutoff(Cutoff::MissingUnder) => program.writes_without_under().first().map(|&(code, pc, lock)| {
            format!(
                "a thread writes under no grant although its node has had one; add `{}` where it decides to write, before {}",
                annotation("under", program, lock),
                statement(model, code, pc)
            )
        }),
        Undecided::Unconfirmed | Undecided::UnlistedRates if row.search.assumed_verdict(row.id).is_some_and(|it| it.is_proof()) => {
            let assumed = &row.search.assumed.as_ref()?.query.model.program;
            let marks = assumed.annotations().indefinitely.iter();
            let places: IndexSet<String> = marks.map(|it| statement(model, it.0, it.1)).collect();
            Some(format!(
                "a holder seems to keep the lock for ever. If it may, mark where it stays with `indefinitely`: {}",
                Vec::from_iter(places).join(" or ")
            ))
        }
        _ => None,
    };
    located.or_else(|| row.obstacle().map(str::to_owned))
}

/// For a lasso with a holder that no mark makes healthy, where that holder stays. Has no full stop.
pub(super) fn missing_mark(model: &Model, trace: &Trace, property: Property) -> Option<String> {
    let program = &model.program;
    let places = fencepost_trace::explanation::unmarked_holders(trace, property)
        .into_iter()
        // A holder can also pass a mark at moments when it has no quorum. A further mark would not help.
        .filter(|(thread, pc)| {
            let code = program.threads[usize::from(*thread)].code;
            !program.annotations().is_marked(code, *pc)
        })
        .map(|(thread, pc)| {
            let code = program.threads[usize::from(thread)].code;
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
            "{}. If a holder may do that for ever, mark the statement, or its `loop`, with `indefinitely`",
            places.join(", and ")
        )
    })
}

/// What a row lacks, without a full stop.
pub(super) fn of_row(row: &PropertyResult) -> Option<String> {
    match row.verdict {
        Verdict::Unknown(_) => obstacle(row),
        _ if row.id == Property::ForeignRelease.into() => late_release(row),
        _ => missing_mark(row.model(), &row.trace()?, row.marker()),
    }
}

/// For an older file, the release that is not late with an `under`.
fn late_release(row: &PropertyResult) -> Option<String> {
    let (model, program) = (row.model(), &row.model().program);
    let assumed = &row.search.assumed.as_ref()?.query.model.program;
    let &(code, pc, lock) = assumed
        .annotations()
        .under
        .iter()
        .find(|(code, pc, lock)| {
            let call = program.codes[usize::from(*code)].lines[usize::from(*pc)].request();
            call.is_some_and(|it| program.cleared_by(program.callee(it).code).contains(lock))
        })?;
    Some(format!(
        "a thread releases a grant that another thread has obtained. If it means to, add `{}` before {}",
        annotation("under", program, lock),
        statement(model, code, pc)
    ))
}

fn annotation(word: &str, program: &Program, lock: LockId) -> String {
    match &program.locks[..] {
        [_] => word.to_owned(),
        locks => format!("{word} {}", locks[usize::from(lock)].name),
    }
}

fn statement(model: &Model, code: CodeId, pc: Pc) -> String {
    let (place, text) = source_line(model, code, pc);
    format!("`{text}` ({place})")
}
