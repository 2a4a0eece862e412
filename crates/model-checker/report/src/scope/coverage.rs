//! Describes, by source line, the code and branches that a complete search never executed.

use fencepost_check::{CheckResult, source_line};
use fencepost_loader::Model;
use fencepost_semantics::coverage::{Uncovered, UncoveredKind};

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

fn what(model: &Model, uncovered: &Uncovered, text: &str) -> String {
    let code = &model.program.codes[uncovered.code];
    match uncovered.what {
        UncoveredKind::Code => format!("`{}` never happens", code.name),
        UncoveredKind::Line => format!("`{text}` is never reached"),
        UncoveredKind::NeverSo | UncoveredKind::AlwaysSo => {
            format!("`{text}` always takes the same branch")
        }
    }
}
