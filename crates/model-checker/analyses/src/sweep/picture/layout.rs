//! Geometry of a sweep image, in pixels from the upper left corner.
//!
//! The image shows a grid with one cell for each combination of the swept settings. From top to bottom, it has a title, a subtitle,
//! the plot, a legend and a caption. `BODY` and `TITLE` are font sizes.

use fencepost_document::harmless;

use super::paint::{BODY, TITLE};
use crate::sweep::{Axis, Grid, Kind, sentences};

pub(super) type Point = (i32, i32);

const WIDTH: i32 = 800;
pub(super) const MARGIN: i32 = 20;
/// The space left of the plot, for the vertical axis's labels and name.
const LEFT: i32 = 92;
/// The space below the plot, for the horizontal axis's labels and name.
const BELOW: i32 = 62;
/// Line height as a multiple of the font size.
const LEADING: f64 = 1.45;
const LARGEST_CELL: i32 = 64;
const MAX_PLOT_HEIGHT: i32 = 600;

pub(super) struct Layout {
    pub title: Vec<String>,
    /// The subtitle, which lists the fixed settings.
    pub fixed: Vec<String>,
    pub legend: Vec<Kind>,
    pub caption: Vec<String>,
    columns: i32,
    rows: i32,
    /// The y coordinate of the plot's top edge.
    top: i32,
    /// The width and the height of the plot.
    plot: (i32, i32),
}

impl Layout {
    pub(super) fn of(grid: &Grid) -> Layout {
        let count = |number: usize| i32::try_from(number).unwrap_or(i32::MAX);
        let (columns, rows) = (count(grid.columns()).max(1), count(grid.rows()).max(1));
        let title = lines(&heading(grid), TITLE);
        let fixed = fixed(grid).map_or(Vec::new(), |fixed| lines(&fixed, BODY));
        let sentences = sentences::verdicts(grid);
        let caption = sentences.iter().flat_map(|sentence| lines(sentence, BODY));
        let room = WIDTH - LEFT - MARGIN;
        let cell_width = (room / columns).min(LARGEST_CELL);
        let plot_width = if cell_width < 1 {
            room
        } else {
            cell_width * columns
        };
        let cell_height = (MAX_PLOT_HEIGHT / rows).min(cell_width.max(8)).max(1);
        let cell_height = cell_height.max(y_label_height(grid) / rows + 1);
        let shown = |kind: &Kind| grid.count(*kind) > 0;
        Layout {
            top: fixed_top(title.len()) + text_height(fixed.len(), BODY) + MARGIN / 2,
            title,
            fixed,
            legend: Kind::ALL.into_iter().filter(shown).collect(),
            caption: caption.collect(),
            columns,
            rows,
            plot: (plot_width, (cell_height * rows).min(MAX_PLOT_HEIGHT)),
        }
    }

    pub(super) fn size(&self) -> (u32, u32) {
        let height = self.caption_line(self.caption.len()) + MARGIN / 2;
        (WIDTH.unsigned_abs(), height.unsigned_abs())
    }

    /// The upper left corner of the cell in this column and row, counted from the lower left.
    pub(super) fn corner(&self, column: usize, row: usize) -> Point {
        (self.x(column), self.y(row + 1))
    }

    /// The left edge of a column. One past the last column gives the plot's right edge.
    pub(super) fn x(&self, column: usize) -> i32 {
        LEFT + share(self.plot.0, column, self.columns)
    }

    /// The lower edge of a row. One past the last row gives the plot's top edge.
    pub(super) fn y(&self, row: usize) -> i32 {
        self.top + self.plot.1 - share(self.plot.1, row, self.rows)
    }

    /// The width or height of a cell, whichever is less; 0 for cells smaller than a pixel.
    pub(super) fn cell(&self) -> i32 {
        (self.plot.0 / self.columns).min(self.plot.1 / self.rows)
    }

    pub(super) fn x_label(&self) -> Point {
        (LEFT + self.plot.0 / 2, self.y(0) + 32)
    }

    pub(super) fn y_label(&self) -> Point {
        (MARGIN + BODY / 2, self.top + self.plot.1 / 2)
    }

    pub(super) fn legend_line(&self, line: usize) -> Point {
        (MARGIN, self.y(0) + BELOW + text_height(line, BODY + 4))
    }

    pub(super) fn caption_line(&self, line: usize) -> i32 {
        let legend = self.legend_line(self.legend.len()).1;
        legend + MARGIN / 2 + text_height(line, BODY)
    }
}

pub(super) fn heading(grid: &Grid) -> String {
    format!("Sweep of {}", grid.title())
}

fn fixed(grid: &Grid) -> Option<String> {
    // Keep each name on the same line as its value.
    let numbers: Vec<_> = grid
        .fixed
        .iter()
        .map(|one| sentences::non_breaking(one))
        .collect();
    (!numbers.is_empty()).then(|| format!("The same in every cell: {}", numbers.join(", ")))
}

/// Returns the top edge of the subtitle, below a title with this many lines.
pub(super) fn fixed_top(title: usize) -> i32 {
    MARGIN + text_height(title, TITLE)
}

/// The plot height that the vertical axis's name needs.
fn y_label_height(grid: &Grid) -> i32 {
    let letters = grid.up().map_or(0, |axis| axis_name(axis).chars().count());
    i32::try_from(letters).unwrap_or(0) * BODY * 6 / 10
}

pub(super) fn axis_name(axis: &Axis) -> String {
    format!("{} ({})", axis.label(), axis.short())
}

/// Returns `length * parts / all`, without overflowing.
fn share(length: i32, parts: usize, all: i32) -> i32 {
    let parts = i64::try_from(parts).unwrap_or(i64::MAX);
    let pixels = i64::from(length).saturating_mul(parts) / i64::from(all);
    i32::try_from(pixels).unwrap_or(length)
}

pub(super) fn text_height(lines: usize, size: i32) -> i32 {
    let lines = i32::try_from(lines).unwrap_or(i32::MAX / size / 2);
    #[allow(
        clippy::cast_possible_truncation,
        reason = "some thousand pixels at most"
    )]
    let height = (f64::from(lines * size) * LEADING) as i32;
    height
}

/// Wraps text to the image width, slightly overestimating glyph widths.
fn lines(text: &str, size: i32) -> Vec<String> {
    // A character is assumed to be 58% as wide as the font size.
    let letters = (WIDTH - 2 * MARGIN) * 100 / (size * 58);
    let options = textwrap::Options::new(usize::try_from(letters).unwrap_or(40))
        .word_splitter(textwrap::WordSplitter::NoHyphenation);
    let text = harmless(text).replace(['\n', '\r', '\t'], " ");
    let lines = textwrap::wrap(&text, options).into_iter();
    lines.map(|line| sentences::with_spaces(&line)).collect()
}
