//! A model's code for a page, with numbered links to the steps that ran its marked lines.
//!
//! A line has a *mark* for each step of the counterexample that executed it. A *block* is one
//! titled piece of the code.

use std::fmt::Write as _;

use fencepost_job_line::Job;
use fencepost_trace::code_listing::{CodeBlock, CodeLine, CodeListing};
use fencepost_trace::escape::markup;

use super::figure::Steps;
use super::parts::prose;

/// Renders the listing. If any block has marks, the blocks without marks are collapsed.
pub(crate) fn html(listing: &CodeListing, steps: &Steps<'_>) -> String {
    let is_marked = |block: &CodeBlock| block.lines.iter().any(|it| !it.marks.is_empty());
    let has_marks = listing.blocks.iter().any(is_marked);
    let mut html = String::from("<div class=\"code scrolls\" tabindex=\"0\">");
    for block in &listing.blocks {
        let _ = write!(
            html,
            "<details{}><summary>{} <small>{}</small></summary>{}</details>",
            if has_marks && !is_marked(block) {
                ""
            } else {
                " open"
            },
            markup(&block.title),
            prose(&block.file),
            String::from_iter(block.lines.iter().map(|it| line(it, steps)))
        );
    }
    html + "</div>"
}

/// Each job with one step on a line.
pub(crate) fn of_jobs(jobs: &[Job]) -> String {
    let block = |(number, job): (usize, &Job)| {
        let steps = (1..).zip(&job.steps).map(|(line, step)| {
            format!("<p data-line=\"{line}\">{}</p>", markup(&step.to_string()))
        });
        let text = job.to_string();
        let trigger = markup(text.split(':').next().unwrap_or_default());
        format!(
            "<details open><summary>Job {number} <small>{trigger}</small></summary>{}</details>",
            String::from_iter(steps)
        )
    };
    format!(
        "<div class=\"code scrolls\" tabindex=\"0\">{}</div>",
        String::from_iter((1..).zip(jobs).map(block))
    )
}

fn line(line: &CodeLine, steps: &Steps<'_>) -> String {
    let (number, text) = (line.number, markup(&line.text));
    if line.marks.is_empty() {
        return format!("<p data-line=\"{number}\">{text}</p>");
    }
    let marks = line.marks.iter().map(|mark| {
        let what = match &mark.effects[..] {
            [] => mark.who.clone(),
            effects => format!("{}: {}", mark.who, effects.join("; ")),
        };
        format!(
            "<a {}><b>{}</b> {}</a>",
            steps.attributes(mark.position),
            mark.position + 1,
            markup(&what)
        )
    });
    format!(
        "<div class=\"marked\"><p data-line=\"{number}\">{text}</p>{}</div>",
        String::from_iter(marks)
    )
}
