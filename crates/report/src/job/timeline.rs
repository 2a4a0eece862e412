//! [`Timeline`]: a counterexample of jobs, with a column for each worker and each thing that they touch.

use std::collections::BTreeSet;

use fencepost_check::PropertyResult;
use fencepost_check::verdict::story::story;
use fencepost_check::verdict::verdict_words::TOLERATED;
use fencepost_document::wording::counted;
use fencepost_job::{Finding, Harm, Line, LineKind, Story, Translation, worker_name};
use fencepost_trace::Trace;
use fencepost_trace::svg::recorded::{Kind, Step};

use super::drawing;

/// Cells are never wrapped to less than this.
const NARROWEST: usize = 12;

pub struct Timeline {
    pub story: Story,
    harm: Harm,
}

impl Timeline {
    /// `None` unless the row has jobs and a counterexample.
    pub(crate) fn of(row: &PropertyResult) -> Option<Timeline> {
        Some(Timeline {
            story: row.story()?.clone(),
            harm: Harm::named(row.name())?,
        })
    }

    /// The steps up to the violation of this property, which the trace must monitor.
    pub fn of_path(translation: &Translation, trace: &Trace, property: &str) -> Option<Timeline> {
        let harm = Harm::named(property)?;
        let story = story(translation, trace, harm)?;
        Some(Timeline { story, harm })
    }

    /// "a counterexample to lost-update: 1 fault".
    pub(crate) fn title(&self) -> String {
        format!(
            "a counterexample to {}: {}",
            self.harm.name(),
            self.faults()
        )
    }

    fn faults(&self) -> String {
        let faults = self
            .story
            .lines
            .iter()
            .filter(|line| line.kind == LineKind::Fault);
        match faults.count() {
            0 => "no fault".to_owned(),
            count => counted(count, "fault"),
        }
    }

    /// The headings, and then the cells of each line. With `is_merged`, all things share one column.
    fn grid(&self, lines: &[&Line], is_merged: bool) -> Vec<Vec<String>> {
        let story = &self.story;
        let cells = lines.iter().flat_map(|line| &line.cells);
        let things = BTreeSet::from_iter(cells.map(|cell| &cell.thing).filter(|_| !is_merged));
        let row = |line: &&Line| {
            let own = (0..story.workers.len())
                .map(|worker| (worker == line.worker).then(|| line.text.clone()));
            let cells = things
                .iter()
                .map(|thing| line.cells.iter().find(|cell| cell.thing == **thing));
            let cells = own.chain(cells.map(|cell| Some(cell?.text.clone())));
            Vec::from_iter(
                cells
                    .map(Option::unwrap_or_default)
                    .chain(is_merged.then(|| self.effects(line))),
            )
        };
        let mut headings = story.workers.clone();
        headings.extend(things.iter().map(|thing| story.heading(thing)));
        headings.extend(is_merged.then(|| "what it touches".to_owned()));
        [headings]
            .into_iter()
            .chain(lines.iter().map(row))
            .collect()
    }

    /// "row: v1, record: done".
    pub(crate) fn effects(&self, line: &Line) -> String {
        let cells = line
            .cells
            .iter()
            .map(|cell| format!("{}: {}", self.story.heading(&cell.thing), cell.text));
        Vec::from_iter(cells).join(", ")
    }

    /// Beyond `height` rows, it leaves out the steps that do not bear on the harm. The cause needs all others.
    pub(crate) fn text(&self, width: usize, height: usize) -> String {
        let all = Vec::from_iter(&self.story.lines);
        let relevant = Vec::from_iter(self.story.lines.iter().filter(|line| line.is_relevant));
        let text = self.draw(&all, width);
        if text.lines().count() <= height || relevant.len() == all.len() {
            return text;
        }
        let more = counted(all.len() - relevant.len(), "more step");
        format!("{}(--verbose shows {more})\n", self.draw(&relevant, width))
    }

    fn draw(&self, lines: &[&Line], width: usize) -> String {
        let total = |widths: &[usize]| widths.iter().map(|own| own + 2).sum::<usize>() - 2;
        let mut grid = self.grid(lines, false);
        if total(&widths(&grid)) > width + width / 4 {
            grid = self.grid(lines, true);
        }
        let mut widths = widths(&grid);
        while total(&widths) > width
            && let Some(widest) = widths
                .iter_mut()
                .max()
                .filter(|widest| **widest > NARROWEST)
        {
            *widest -= 1;
        }
        grid.insert(1, widths.iter().map(|own| "-".repeat(*own)).collect());
        let text = String::from_iter(grid.iter().map(|row| wrapped_row(row, &widths)));
        let (marker, end) = (format!("<-- {}", self.story.finding.words), total(&widths));
        if end + marker.len() < width {
            let last = text.lines().last().map_or(0, textwrap::core::display_width);
            format!(
                "{}{} {marker}\n",
                text.trim_end(),
                " ".repeat(end.saturating_sub(last))
            )
        } else {
            format!("{text}{marker:>end$}\n")
        }
    }

    /// The rows of a sequence diagram.
    pub(crate) fn steps(&self) -> Vec<Step> {
        let of_line = |line: &Line| {
            let kind = drawing::kind(line.kind);
            let effects = Some(self.effects(line)).filter(|text| !text.is_empty());
            let effects = effects.map(|text| format!(" ({text})")).unwrap_or_default();
            let mut step = Step::new(kind, format!("{}{effects}", line.text));
            step.client = Some(worker_name(line.worker));
            step.server = (line.cells.first().filter(|_| kind != Kind::Fault))
                .map(|cell| self.story.heading(&cell.thing));
            step.ends_hold = line.ends_attempt;
            step
        };
        let harm = Step::new(Kind::Violation, self.story.finding.words.to_owned());
        self.story.lines.iter().map(of_line).chain([harm]).collect()
    }

    /// The rows below a drawn path: what does not happen, and the harm.
    pub(crate) fn ending(&self, is_tolerated: bool) -> Vec<Step> {
        let Finding {
            words, last_lines, ..
        } = &self.story.finding;
        let of_line = |line: &Line| Step {
            client: Some(worker_name(line.worker)),
            ..Step::new(Kind::Plain, line.text.clone())
        };
        let harm = if is_tolerated {
            Step::new(Kind::Tolerated, format!("{TOLERATED}: {words}"))
        } else {
            Step::new(Kind::Violation, (*words).to_owned())
        };
        last_lines.iter().map(of_line).chain([harm]).collect()
    }
}

/// The sentence for a violated property. That of jobs names the step or the row.
pub(crate) fn violation(row: &PropertyResult) -> String {
    Timeline::of(row).map_or_else(
        || row.info().violation(),
        |timeline| timeline.story.finding.possibility,
    )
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
