//! The self-contained HTML report, with all verdicts and counterexamples.
//!
//! Content is rendered here, so it is readable and printable without JavaScript; `page.js` adds
//! navigation. Text from a model is always escaped, as HTML or as JSON that the script inserts as text.
//!
//! A *case* is the section for one counterexample, and its *moves* are the data with which the script steps through it. The *block* is
//! the summary in the page's header, with the result, the cause and the fix. A *comparison* replays a counterexample's steps with the
//! fix or in another variant. The placeholder `worlds` receives the verdicts of each checked configuration.

use fencepost_check::advice::compare::Comparison;
use fencepost_check::{CheckResult, Conclusion};
use fencepost_trace::escape::{json_in_html, markup};

use super::moves::Moves;
use super::{case, header, jobs, overview, panels, tried_faults, verdicts};
use crate::counterexample::file_names::stems;
use crate::counterexample::finding;
use crate::{Invocation, Replayed, Results, Subject};

const TEMPLATE: &str = include_str!("page.html");
const KEYS: &str = include_str!("keys.html");
/// After a pass, the counterexamples are folded under this heading, because they would look like a failure.
const ALLOWED: &str = "<summary><h2>What can still happen without failing the check</h2></summary>";
const STYLE: [&str; 3] = [
    include_str!("base.css"),
    panels::STYLE,
    include_str!("page.css"),
];
const SCRIPT: [&str; 2] = [panels::SCRIPT, include_str!("page.js")];

/// Renders the HTML report.
///
/// # Errors
/// If JSON serialisation fails.
pub fn render(results: Results<'_>, invocation: &Invocation) -> serde_json::Result<String> {
    let (checks, (job_ids, ids), is_alone) = (results.models, stems(results), results.len() == 1);
    let has_variants = (results.subjects())
        .any(|subject| matches!(subject, Subject::Variants(_) | Subject::JobVariants(_)));
    let has_own_block = is_alone && !has_variants;
    let of_jobs = || results.jobs.iter().zip(&job_ids);
    let job_sections = of_jobs()
        .enumerate()
        .map(|(index, (check, ids))| jobs::section(index, check, ids, is_alone));
    let sections = (results.jobs.len()..).zip(checks.iter().zip(&ids));
    let sections = job_sections.chain(
        sections.map(|(index, (check, ids))| verdicts::section(index, check, ids, is_alone)),
    );
    let in_block = checks
        .first()
        .filter(|_| has_own_block)
        .and_then(finding::first_drawn);
    let answer = header::answer(checks).filter(|_| results.jobs.is_empty());
    let job_cases = |are_failures| {
        of_jobs().map(move |(check, ids)| jobs::cases(check, ids, are_failures, has_own_block))
    };
    // The failures of jobs come first, then the counterexamples of models, and last the other counterexamples of jobs.
    let mut cases = String::from_iter(job_cases(true));
    let mut moves = Vec::new();
    let mut comparison_in_block = None;
    for (check, ids) in checks.iter().zip(&ids) {
        for row in check.properties_by_weight() {
            let (id, is_in_block) = (&ids[&row.id], in_block.is_some_and(|it| it.id == row.id));
            let Some(case) = Replayed::of(check, row) else {
                continue;
            };
            let comparison = Comparison::of(check, row, &case.trace);
            cases += &case::section(&case, comparison.as_ref(), id, is_in_block, invocation);
            moves.push(Moves::of(
                &case,
                id,
                answer
                    .as_ref()
                    .is_some_and(|it| it.variant == check.plan.variant),
            ));
            if is_in_block {
                comparison_in_block = comparison;
            }
        }
    }
    cases.extend(job_cases(false));
    let mut opening = header::of_report(results, answer.as_ref(), comparison_in_block, invocation);
    opening.extend(
        checks
            .iter()
            .filter_map(|it| tried_faults::section(it, is_alone, invocation)),
    );
    if !is_alone {
        opening += &overview::configurations(results, &job_ids, &ids);
    } else if !cases.is_empty() {
        cases.insert_str(
            0,
            "<nav id=\"others\" aria-label=\"Counterexamples\" hidden></nav>\n",
        );
    }
    // The counterexamples of variants stay open, since they are the violations that the file expects.
    if !cases.is_empty() && !has_variants && results.conclusion() == Conclusion::Holds {
        cases = format!("<details id=\"allowed\">{ALLOWED}\n{cases}</details>");
    }
    let has_steps = !moves.is_empty();
    // The braces move the value into a temporary, so that its memory is freed as soon as it has been converted.
    let moves = serde_json::to_string(&{ moves })?;
    fencepost_memory::reserve(2 * (cases.len() + moves.len()));
    let moves = json_in_html(&{ moves });
    Ok(fill(
        TEMPLATE,
        &[
            ("title", &markup(&header::models(results))),
            ("style", &STYLE.concat()),
            ("opening", &opening),
            ("worlds", &String::from_iter(sections)),
            ("cases", &cases),
            ("terms", &terms(results)),
            ("keys", if has_steps { KEYS } else { "" }),
            ("moves", &moves),
            ("script", &SCRIPT.concat()),
            ("version", env!("CARGO_PKG_VERSION")),
        ],
    ))
}

/// The glossary entries for the kinds of model and of time that occur.
fn terms(Results { models, jobs, .. }: Results<'_>) -> String {
    let is_timed = |check: &CheckResult| check.plan.model.program.timing.is_some();
    let mut html = String::new();
    if !jobs.is_empty() {
        html += include_str!("job_terms.html");
    }
    if !models.iter().all(is_timed) {
        html += "<dt>tick</dt><dd>The model's unit of time. Clients cannot read this true time, but \
             only their own clocks. A client that is not paused normally takes one step per \
             tick.</dd>";
    }
    if models.iter().any(is_timed) {
        html += "<dt>×N</dt><dd>N similar steps in one row. The row shows the values of the last \
             step.</dd>";
    }
    if !models.is_empty() {
        html += include_str!("model_terms.html");
    }
    html
}

/// Substitutes placeholders in one pass, so inserted text is never expanded.
pub fn fill(template: &str, parts: &[(&str, &str)]) -> String {
    let mut page = String::new();
    for piece in template.split("{{") {
        match piece.split_once("}}") {
            Some((place, rest)) => {
                let part = parts.iter().find(|(name, _)| *name == place);
                page += part.map_or("", |(_, part)| part);
                page += rest;
            }
            None => page += piece,
        }
    }
    page
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn inserted_text_is_not_expanded() {
        assert_eq!(
            TEMPLATE.matches("{{").count(),
            11,
            "the version stands in two places"
        );
        let page = fill(TEMPLATE, &[("title", "{{style}}"), ("style", "x")]);
        assert!(page.contains("{{style}}"), "a part is not looked into");
    }

    #[test]
    fn the_page_loads_nothing_from_elsewhere() {
        for part in [TEMPLATE, &STYLE.concat(), &SCRIPT.concat()] {
            assert!(!part.contains("http:") && !part.contains("https:") && !part.contains("url("));
        }
        assert!(TEMPLATE.contains("default-src 'none'"));
    }
}
