//! Words what the resolver has noticed about the durations and annotations in code.

use std::collections::BTreeSet;

use fencepost_document::duration;
use fencepost_document::wording::quoted;
use fencepost_language::program::site::Site;
use fencepost_language::program::work::Unclear;
use fencepost_language::program::{CodeId, Program};
use fencepost_language::resolve::{Remark, RemarkKind};
use fencepost_language::syntax::ast::Span;

use crate::code::Source;
use crate::threads::Declaration;
use crate::warning::Warning;

/// The roundings, one phrase each, and the warnings.
pub(crate) fn worded(
    remarks: &BTreeSet<Remark>,
    sources: &[Source],
) -> (Vec<String>, Vec<Warning>) {
    let (mut rounded, mut warnings) = (Vec::new(), Vec::new());
    for remark in remarks {
        let (source, span) = (
            &sources[usize::from(remark.source)],
            remark.span.0..remark.span.1,
        );
        let (line, column) = source.line_and_column(&span);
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
            RemarkKind::Steps(nanos) => warnings.push(Warning {
                origin: source.origin().to_string(),
                line,
                column,
                message: format!(
                    "{text} has no unit, so it counts steps and means {}; write a duration such as `{}`, \
                     or a parameter that each timed variant sets",
                    duration::format(nanos),
                    duration::literal(nanos)
                ),
            }),
        }
    }
    (rounded, warnings)
}

/// The annotations that may hide a defect.
pub(crate) fn about_annotations(program: &Program, sources: &[Source]) -> Vec<Warning> {
    let name = |code: CodeId| quoted(&program.codes[usize::from(code)].name);
    let warn = |(code, pc, _): Site, span: Option<Span>, message| {
        let code = &program.codes[usize::from(code)];
        let source = &sources[usize::from(code.source)];
        let (line, column) =
            source.line_and_column(span.as_ref().unwrap_or(&code.spans[usize::from(pc)]));
        Warning {
            origin: source.origin().to_string(),
            line,
            column,
            message,
        }
    };
    let mark = program.marked_watchdog().map(|(site, worker)| {
        let message = format!(
            "this mark also excuses a lock that is renewed after {} has hung or ended, so \
             a leak may go unseen; mark the work instead of the renewals",
            name(worker)
        );
        warn(site, None, message)
    });
    let mut warnings = Vec::from_iter(mark);
    for (&site @ (code, _, lock), why) in &program.annotations.work.unclear {
        let declaration = Declaration::in_sources(program, sources, code);
        let thread = declaration
            .as_ref()
            .map_or_else(|| name(code), |it| quoted(&it.name));
        let lock = &program.locks[usize::from(lock)].name;
        let message = match why {
            Unclear::Background => format!(
                "this `under` begins no work, because the thread {thread} is `background`; if it works under the lock, \
                 remove `background`, and otherwise remove this `under`"
            ),
            Unclear::NoHolder => "this `under` begins no work, because no client on its node has a `hold`; make this \
                 code a thread of the holder, or remove the `under` and state the exclusion as an invariant"
                .to_owned(),
            Unclear::SeveralHolders => "this `under` begins no work, because several clients on its node have a \
                 `hold`; make this code a thread of the holder that it works for"
                .to_owned(),
            Unclear::Unstated => format!(
                "the thread {thread} does not say whether it works under `{lock}`; if it does, add `under {lock}` where \
                 that work begins and `drop {lock}` where it ends, and otherwise move it to a client of its own, or \
                 declare it `background`"
            ),
        };
        let span = declaration
            .filter(|_| *why == Unclear::Unstated)
            .map(|it| it.span);
        let warning = warn(site, span, message);
        // Copies with their own parameters have the same text.
        if !warnings.contains(&warning) {
            warnings.push(warning);
        }
    }
    warnings
}
