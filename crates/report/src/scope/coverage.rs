//! Describes, by source line, the code and branches that a complete search never executed.

use fencepost_check::{CheckResult, Conclusion, UnrunWrite, place, unrun_writes};
use fencepost_document::wording::joined;
use fencepost_language::program::{CodeId, Pc};
use fencepost_loader::Model;
use fencepost_semantics::coverage::{Uncovered, UncoveredKind};
use fencepost_trace::escape::printable;

pub(crate) fn lines(check: &CheckResult) -> Vec<String> {
    let Some(first) = check.searches.first() else {
        return Vec::new();
    };
    let model = &first.query.model;
    let mut lines: Vec<String> = Vec::new();
    let mut last = None;
    for uncovered in first.found.coverage.iter().flat_map(|it| &it.never) {
        let (place, text) = source_line(model, uncovered.code, uncovered.pc);
        // Report each source line once.
        if last.as_ref() == Some(&place) {
            continue;
        }
        lines.push(format!("{place}: {}", what(model, uncovered, &text)));
        last = Some(place);
    }
    lines
}

/// The location and the quoted text of each `write` or `effect` that never runs in a check that passes.
fn unrun(check: &CheckResult) -> Vec<(String, String)> {
    let has_passed = check.conclusion() == Conclusion::Holds;
    let mut searches = check.searches.iter().filter(|_| has_passed);
    let Some(search) = searches.find(|search| search.found.coverage.is_some()) else {
        return Vec::new();
    };
    let statement = |write: UnrunWrite| {
        let (place, text) = source_line(&search.query.model, write.code, write.pc);
        let whose = if write.runs_without_lock {
            "a holder's "
        } else {
            ""
        };
        (place, format!("{whose}`{}`", printable(&text)))
    };
    unrun_writes(search).into_iter().map(statement).collect()
}

/// "`write result` NEVER RUNS", if that is so in each of these checks.
pub(crate) fn unrun_in_brief(checks: &[&CheckResult]) -> Option<String> {
    let (first, others) = checks.split_first()?;
    let mut all = unrun(first);
    all.retain(|statement| others.iter().all(|other| unrun(other).contains(statement)));
    let verb = if all.len() == 1 { "RUNS" } else { "RUN" };
    let texts = Vec::from_iter(all.into_iter().map(|(_, text)| text));
    (!texts.is_empty()).then(|| format!("{} NEVER {verb}", joined(texts, "and")))
}

/// The same for the closing block.
pub(crate) fn unrun_in_full(check: &CheckResult) -> Option<String> {
    let all = unrun(check).into_iter();
    let all = Vec::from_iter(all.map(|(place, text)| format!("{text} ({place})")));
    (!all.is_empty()).then(|| {
        format!(
            "No execution reaches {}, so the proofs do not cover that work; --verbose shows the branch that is never taken.",
            joined(all, "or")
        )
    })
}

/// The location and the text of the source line of an instruction.
pub(crate) fn source_line(model: &Model, code: CodeId, pc: Pc) -> (String, String) {
    let code = &model.program.codes[usize::from(code)];
    let Some(source) = model.sources.get(usize::from(code.source)) else {
        return (code.name.clone(), String::new());
    };
    let span = code.spans.get(usize::from(pc)).cloned().unwrap_or_default();

    let before = source.code().get(..span.start).unwrap_or_default();
    let begin = before.rfind('\n').map_or(0, |at| at + 1);
    let text = source
        .code()
        .get(begin..)
        .and_then(|rest| rest.lines().next())
        .unwrap_or_default();
    let text = text.split('#').next().unwrap_or_default().trim();
    (place(source, &span), text.to_string())
}

fn what(model: &Model, uncovered: &Uncovered, text: &str) -> String {
    let code = &model.program.codes[usize::from(uncovered.code)];
    match uncovered.what {
        UncoveredKind::Code => format!("`{}` never happens", code.name),
        UncoveredKind::Line => format!("`{text}` is never reached"),
        UncoveredKind::NeverSo | UncoveredKind::AlwaysSo => {
            format!("`{text}` always goes the same way")
        }
    }
}
