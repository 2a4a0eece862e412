//! Describes, by source line, the code and branches that a complete search never executed.

use fencepost_check::prelude::*;
use fencepost_check::{CheckResult, place};
use fencepost_language::program::{CodeId, Pc};
use fencepost_loader::Model;
use fencepost_semantics::coverage::{Uncovered, UncoveredKind};

pub(super) fn lines(check: &CheckResult) -> Vec<String> {
    let Some(first) = check.searches().first() else {
        return Vec::new();
    };
    let model = &first.query.model;
    let mut lines: Vec<String> = Vec::new();
    let mut last = None;
    for uncovered in first.found().coverage.iter().flat_map(|it| &it.never) {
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

/// The location and the text of the source line of an instruction.
pub(super) fn source_line(model: &Model, code: CodeId, pc: Pc) -> (String, String) {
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
