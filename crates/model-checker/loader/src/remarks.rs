//! Turns the resolver's remarks about durations and annotations in a model's code into messages.
//!
//! An *omission* is an error about an incomplete model: the model is still searched, but its check cannot pass. An *annotation*,
//! such as `hold` or `under`, tells the checker what a client believes or intends. A *mark* is the annotation `indefinitely`, which
//! says that work under a lock may last for ever.

use std::collections::BTreeSet;

use fencepost_document::wording::quoted;
use fencepost_document::{SpecError, duration};
use fencepost_language::program::site::Site;
use fencepost_language::program::work::Unclear;
use fencepost_language::program::{CodeId, Program};
use fencepost_language::resolve::{Remark, RemarkKind};
use fencepost_language::syntax::ast::Span;

use crate::code::Source;
use crate::threads::Declaration;

/// Returns a phrase for each duration that was rounded, and an omission for each time without a unit. A time that equals one step
/// does not need a unit.
pub(crate) fn worded(
    program: &Program,
    remarks: &BTreeSet<Remark>,
    sources: &[Source],
) -> (Vec<String>, Vec<SpecError>) {
    let step = program.timing.as_ref().map(|timing| timing.step);
    let (mut rounded, mut omissions) = (Vec::new(), Vec::new());
    for remark in remarks {
        let (source, span) = (
            &sources[usize::from(remark.source)],
            remark.span.0..remark.span.1,
        );
        let text = quoted(source.code().get(span.clone()).unwrap_or_default());
        match remark.kind {
            RemarkKind::Rounded(to) => {
                let line = crate::origin::line_number(source, &span);
                let to = to.map_or("the nanosecond".to_string(), duration::format);
                let phrase = format!("{text} (line {line}) is rounded to {to}");
                if !rounded.contains(&phrase) {
                    rounded.push(phrase);
                }
            }
            RemarkKind::Steps(nanos) if Some(nanos) == step => {}
            RemarkKind::Steps(nanos) => {
                let meaning = format!(
                    "without a unit, this number counts steps, so it means {}",
                    duration::format(nanos)
                );
                let error =
                    SpecError::at(&source.place(&span), format!("{text} has no unit"), meaning);
                omissions.push(error.help(["add the unit, such as `s` or `ms`, or use a parameter that each timed variant sets"]));
            }
        }
    }
    (rounded, omissions)
}

/// An omission for each annotation that may hide a defect.
pub(crate) fn about_annotations(program: &Program, sources: &[Source]) -> Vec<SpecError> {
    let name = |code: CodeId| quoted(&program.codes[code].name);
    let place = |(code, pc, _): Site, span: Option<Span>| {
        let code = &program.codes[code];
        sources[usize::from(code.source)]
            .place(span.as_ref().unwrap_or(&code.spans[usize::from(pc)]))
    };
    let mark = program.marked_watchdog().map(|(site, worker)| {
        let label = format!(
            "it allows this thread to keep renewing the lock after {} has hung or ended",
            name(worker)
        );
        SpecError::at(
            &place(site, None),
            "this `indefinitely` can hide a lock that is never released",
            label,
        )
        .help([
            "remove this `indefinitely`; if the work itself may last forever, write \
             `indefinitely` in the code of the work",
        ])
    });
    let mut omissions = Vec::from_iter(mark);
    for (&site @ (code, _, lock), why) in &program.annotations.work.unclear {
        let declaration = Declaration::in_sources(program, sources, code);
        let thread = declaration
            .as_ref()
            .map_or_else(|| name(code), |it| quoted(&it.name));
        let lock = &program.locks[lock].name;
        let no_work = || "this `under` does not start any work under the lock".to_owned();
        let (title, label, help) = match why {
            Unclear::Background => (
                no_work(),
                format!("the thread {thread} is declared as `background`"),
                "if the thread works under the lock, remove `background`; otherwise remove this \
                 `under`"
                    .to_owned(),
            ),
            Unclear::NoHolder => (
                no_work(),
                "no client on the same node has a `hold`".to_owned(),
                "make this code a thread of the client that holds the lock, or remove the \
                 `under` and check mutual exclusion with an `always` property"
                    .to_owned(),
            ),
            Unclear::SeveralHolders => (
                no_work(),
                "several clients on the same node have a `hold`, so it is unclear whose lock is \
                 meant"
                    .to_owned(),
                "make this code a thread of the client whose lock it relies on".to_owned(),
            ),
            Unclear::Unstated => (
                format!("the thread {thread} does not say whether it works under `{lock}`"),
                "its client can hold that lock while this thread runs".to_owned(),
                format!(
                    "if the thread relies on the lock, add `under {lock}` where that work \
                     begins and `drop {lock}` where it ends; otherwise declare the thread as \
                     `background`, or move it to a client of its own"
                ),
            ),
        };
        let span = declaration
            .filter(|_| *why == Unclear::Unstated)
            .map(|declaration| declaration.span);
        let omission = SpecError::at(&place(site, span), title, label).help([help]);
        // Copies of a client that have their own parameters share the same source text, and so can give the same message.
        if !omissions.contains(&omission) {
            omissions.push(omission);
        }
    }
    omissions
}
