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
                let meaning = format!("it counts steps, and means {}", duration::format(nanos));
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
            "it excuses renewals after {} has hung or ended",
            name(worker)
        );
        SpecError::at(
            &place(site, None),
            "this mark can hide a leaked lock",
            label,
        )
        .help(["remove it, and mark the work if that may last for ever"])
    });
    let mut omissions = Vec::from_iter(mark);
    for (&site @ (code, _, lock), why) in &program.annotations.work.unclear {
        let declaration = Declaration::in_sources(program, sources, code);
        let thread = declaration
            .as_ref()
            .map_or_else(|| name(code), |it| quoted(&it.name));
        let lock = &program.locks[lock].name;
        let no_work = || "this `under` begins no work".to_owned();
        let (title, label, help) = match why {
            Unclear::Background => (
                no_work(),
                format!("the thread {thread} is `background`"),
                "if it works under the lock, remove `background`, and otherwise remove this `under`".to_owned(),
            ),
            Unclear::NoHolder => (
                no_work(),
                "no client on its node has a `hold`".to_owned(),
                "make this code a thread of the holder, or remove the `under` and state the exclusion as an invariant".to_owned(),
            ),
            Unclear::SeveralHolders => (
                no_work(),
                "several clients on its node have a `hold`".to_owned(),
                "make this code a thread of the holder that it works for".to_owned(),
            ),
            Unclear::Unstated => (
                format!("the thread {thread} does not say whether it works under `{lock}`"),
                "its client can hold that lock while it runs".to_owned(),
                format!(
                    "if it does, add `under {lock}` where that work begins and `drop {lock}` where it ends, and \
                     otherwise move it to a client of its own, or declare it `background`"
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
