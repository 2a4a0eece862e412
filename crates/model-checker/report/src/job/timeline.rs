//! The text timeline of a counterexample of jobs, with a column for each worker and for each thing that they touch.
//!
//! A *worker* is a process that runs a job, and a *thing* is something that its steps touch, such as a row or a lock. A `Story` has one
//! `Line` for each step. To *fold* steps is to hide them. The two flags of `Story::timeline` include the irrelevant steps before and
//! after the violation. That method returns the lines, and the number of lines up to the violation.

use std::collections::BTreeSet;

use fencepost_document::wording::counted;
use fencepost_job_story::{Line, Story};
use fencepost_output::terminal::width;
use fencepost_output::terminal::{ruled, wrapped};

use crate::options::ReportOptions;

/// Cells are never wrapped to less than this.
const NARROWEST: usize = 12;

/// Explains how the timeline names the values of a row.
const VERSIONS: &str = "(v0 is a row's initial value, v1 and v2 are later values, and \"from\" means \"computed from\")";

/// Every step of the counterexample.
pub(crate) fn in_full(story: &Story, width: usize) -> String {
    draw(story, story.timeline(true, true), width)
}

/// Folds the steps after the violation. Beyond `height` rows, it also folds the earlier steps that do not matter for it.
pub(crate) fn folded(story: &Story, width: usize, height: usize) -> String {
    let fits = draw(story, story.timeline(true, false), width)
        .lines()
        .count()
        < height;
    let shown = story.timeline(fits, false);
    let more = story.timeline(true, true).0.len() - shown.0.len();
    let note = (more > 0).then(|| format!("(--verbose shows {})\n", counted(more, "more step")));
    draw(story, shown, width) + &note.unwrap_or_default()
}

/// A counterexample under its title.
pub(super) fn titled(story: &Story, timeline: &str, options: &ReportOptions) -> String {
    format!(
        "{}\n{timeline}\n",
        options.paint().bad(&ruled(&story.title()))
    )
}

/// Every step of a counterexample, and its cause.
pub(super) fn with_cause(story: &Story, options: &ReportOptions) -> String {
    titled(story, &in_full(story, width()), options) + &wrapped(&story.cause(), "", "") + "\n\n"
}

/// The headings, and then the cells of each line. With `is_merged`, all things share one column.
fn grid(story: &Story, lines: &[&Line], is_merged: bool) -> Vec<Vec<String>> {
    let cells = lines.iter().flat_map(|line| &line.cells);
    let things = BTreeSet::from_iter(cells.map(|(thing, _)| thing).filter(|_| !is_merged));
    let workers = BTreeSet::from_iter(lines.iter().map(|line| line.worker));
    let row = |line: &&Line| {
        let own = workers
            .iter()
            .map(|worker| (*worker == line.worker).then(|| line.text.clone()));
        let cells = things
            .iter()
            .map(|thing| Some(line.cells.iter().find(|(own, _)| own == *thing)?.1.clone()));
        Vec::from_iter(
            own.chain(cells)
                .map(Option::unwrap_or_default)
                .chain(is_merged.then(|| line.effects())),
        )
    };
    let mut headings = Vec::from_iter(workers.iter().map(|worker| story.workers[*worker].clone()));
    headings.extend(things.iter().map(ToString::to_string));
    headings.extend(is_merged.then(|| "what it touches".to_owned()));
    [headings]
        .into_iter()
        .chain(lines.iter().map(row))
        .collect()
}

/// Draws the lines as a table. An arrow that names the violation follows the first `marked` lines.
fn draw(story: &Story, (lines, marked): (Vec<&Line>, usize), width: usize) -> String {
    let total = |widths: &[usize]| widths.iter().map(|own| own + 2).sum::<usize>() - 2;
    let mut rows = grid(story, &lines, false);
    // If the table is more than a quarter too wide, the things share one column. Then the widest columns shrink until it fits.
    if total(&widths(&rows)) > width + width / 4 {
        rows = grid(story, &lines, true);
    }
    let mut widths = widths(&rows);
    while total(&widths) > width
        && let Some(widest) = widths
            .iter_mut()
            .max()
            .filter(|widest| **widest > NARROWEST)
    {
        *widest -= 1;
    }
    rows.insert(1, widths.iter().map(|own| "-".repeat(*own)).collect());
    // The first two rows are the headings and the dashes under them.
    let (above, below) = rows.split_at(2 + marked);
    let [text, rest] = [above, below]
        .map(|rows| String::from_iter(rows.iter().map(|row| wrapped_row(row, &widths))));
    let (marker, end) = (format!("<-- {}", story.finding.words), total(&widths));
    let table = if end + marker.len() < width {
        let last = text.lines().last().map_or(0, textwrap::core::display_width);
        format!(
            "{}{} {marker}\n{rest}",
            text.trim_end(),
            " ".repeat(end.saturating_sub(last))
        )
    } else {
        format!("{text}{marker:>end$}\n{rest}")
    };
    if lines.iter().any(|line| line.is_read_modify_write) {
        table + &textwrap::fill(VERSIONS, width) + "\n"
    } else {
        table
    }
}

fn widths(grid: &[Vec<String>]) -> Vec<usize> {
    let widest = |column: usize| {
        let cells = grid.iter().filter_map(|row| row.get(column));
        cells
            .map(|text| textwrap::core::display_width(text))
            .max()
            .unwrap_or(0)
    };
    (0..grid[0].len()).map(widest).collect()
}

fn wrapped_row(row: &[String], widths: &[usize]) -> String {
    let wrap = |(text, width): (&String, &usize)| {
        let options = textwrap::Options::new(*width).subsequent_indent("  ");
        textwrap::fill(
            text,
            options.word_splitter(textwrap::WordSplitter::NoHyphenation),
        )
    };
    let cells = Vec::from_iter(row.iter().zip(widths).map(wrap));
    let height = cells
        .iter()
        .map(|text| text.lines().count())
        .max()
        .unwrap_or(0);
    let line = |index| {
        let padded = cells.iter().zip(widths).map(|(text, width)| {
            let part = text.lines().nth(index).unwrap_or_default();
            part.to_owned()
                + &" ".repeat((width + 2).saturating_sub(textwrap::core::display_width(part)))
        });
        String::from_iter(padded).trim_end().to_owned() + "\n"
    };
    (0..height).map(line).collect()
}
