//! Draws a sweep's cells, boundaries, axes, legend and caption on any `plotters` backend.
//!
//! A *sweep* checks a model over a grid of settings. The *kind* of a cell is its outcome, which the picture shows with a colour and
//! a marker. A *boundary* is the line between cells of different kinds. All sizes are in pixels.

use plotters::backend::DrawingBackend;
use plotters::element::{PathElement, Rectangle};
use plotters::style::{Color, ShapeStyle};

use super::layout::{Layout, MARGIN, Point, axis_name, fixed_top, text_height};
use super::markers::{Area, Drawn, marker};
use super::paint::{self, Anchor, BODY, INK, PAPER, TEXT, TITLE, background, line, text_style};
use crate::sweep::{Grid, Kind, ticks};

/// Cells smaller than this, in pixels, share a marker with their neighbours.
const MIN_MARKER_CELL: i32 = 9;

pub(super) fn draw<B: DrawingBackend>(area: &Area<B>, grid: &Grid, layout: &Layout) -> Drawn<B> {
    area.fill(&PAPER)?;
    let picture = Picture { area, grid, layout };
    picture.paragraph(&layout.title, TITLE, MARGIN)?;
    picture.paragraph(&layout.fixed, BODY, fixed_top(layout.title.len()))?;
    picture.backgrounds()?;
    picture.grid_lines()?;
    picture.markers()?;
    picture.boundaries()?;
    picture.x_axis()?;
    picture.y_axis()?;
    picture.legend()?;
    picture.paragraph(&layout.caption, BODY, layout.caption_line(0))
}

struct Picture<'a, B: DrawingBackend> {
    area: &'a Area<B>,
    grid: &'a Grid,
    layout: &'a Layout,
}

impl<B: DrawingBackend> Picture<'_, B> {
    fn write(&self, text: &str, at: Point, size: i32, anchor: Anchor) -> Drawn<B> {
        self.area.draw_text(text, &text_style(size, anchor), at)
    }

    fn paragraph(&self, lines: &[String], size: i32, top: i32) -> Drawn<B> {
        for (number, text) in lines.iter().enumerate() {
            let middle = top + text_height(number, size) + size / 2;
            self.write(text, (MARGIN, middle), size, Anchor::Left)?;
        }
        Ok(())
    }

    fn stroke(&self, points: Vec<Point>, style: ShapeStyle) -> Drawn<B> {
        self.area.draw(&PathElement::new(points, style))
    }

    fn kind(&self, column: usize, row: usize) -> Kind {
        self.grid.kind(column, row).unwrap_or(Kind::Unknown)
    }

    /// Merges adjacent cells of one kind into a single rectangle.
    fn backgrounds(&self) -> Drawn<B> {
        for row in 0..self.grid.rows() {
            let columns: Vec<usize> = (0..self.grid.columns()).collect();
            for run in columns.chunk_by(|one, other| self.kind(*one, row) == self.kind(*other, row))
            {
                let (Some(first), Some(last)) = (run.first(), run.last()) else {
                    continue;
                };
                let corners = [
                    self.layout.corner(*first, row),
                    (self.layout.x(last + 1), self.layout.y(row)),
                ];
                let color = background(self.kind(*first, row));
                self.area.draw(&Rectangle::new(corners, color.filled()))?;
            }
        }
        Ok(())
    }

    fn grid_lines(&self) -> Drawn<B> {
        if self.layout.cell() < 6 {
            return Ok(());
        }
        self.separate(line(PAPER, 1), |_, _| true)
    }

    fn markers(&self) -> Drawn<B> {
        let cell = self.layout.cell().max(1);
        let every = usize::try_from((MIN_MARKER_CELL + cell - 1) / cell).unwrap_or(1);
        let radius = (cell / 2 - 3).clamp(2, 5);
        for row in (0..self.grid.rows()).step_by(every) {
            for column in (0..self.grid.columns()).step_by(every) {
                let (left, top) = self.layout.corner(column, row);
                let (right, bottom) = (self.layout.x(column + 1), self.layout.y(row));
                let centre = (i32::midpoint(left, right), i32::midpoint(top, bottom));
                marker(self.area, self.kind(column, row), centre, radius)?;
            }
        }
        Ok(())
    }

    fn boundaries(&self) -> Drawn<B> {
        let (columns, rows) = (self.grid.columns(), self.grid.rows());
        let border = line(INK, if self.layout.cell() < 6 { 1 } else { 2 });
        self.separate(border, |a, b| a != b)?;
        let corners = [
            self.layout.corner(0, rows - 1),
            (self.layout.x(columns), self.layout.y(0)),
        ];
        self.area.draw(&Rectangle::new(corners, line(TEXT, 1)))
    }

    /// Draws a line between the neighbouring cells whose kinds pass a test.
    fn separate(&self, style: ShapeStyle, test: fn(Kind, Kind) -> bool) -> Drawn<B> {
        let (columns, rows) = (self.grid.columns(), self.grid.rows());
        let point = |column, row| (self.layout.x(column), self.layout.y(row));
        for column in 1..columns {
            let has_line = |row| test(self.kind(column - 1, row), self.kind(column, row));
            for (first, last) in runs(rows, has_line) {
                self.stroke(vec![point(column, first), point(column, last)], style)?;
            }
        }
        for row in 1..rows {
            let has_line = |column| test(self.kind(column, row - 1), self.kind(column, row));
            for (first, last) in runs(columns, has_line) {
                self.stroke(vec![point(first, row), point(last, row)], style)?;
            }
        }
        Ok(())
    }

    fn x_axis(&self) -> Drawn<B> {
        let axis = self.grid.across();
        let middle =
            |column: usize| i32::midpoint(self.layout.x(column), self.layout.x(column + 1));
        let picked = ticks::pick(axis.values(), |(one, left), (other, right)| {
            let letters = left.to_string().len() + right.to_string().len();
            // Half of each label must fit, at about 0.6 of the font size per digit, with a gap of twice the font size.
            let needed = i32::try_from(letters).unwrap_or(0) * BODY * 3 / 10 + 2 * BODY;
            middle(other) - middle(one) >= needed
        });
        let y = self.layout.y(0);
        for (column, value) in picked {
            let x = middle(column);
            self.stroke(vec![(x, y), (x, y + 5)], line(TEXT, 1))?;
            self.write(&value.to_string(), (x, y + 9), BODY, Anchor::Below)?;
        }
        self.write(&axis_name(axis), self.layout.x_label(), BODY, Anchor::Below)
    }

    fn y_axis(&self) -> Drawn<B> {
        let Some(axis) = self.grid.up() else {
            return Ok(());
        };
        let middle = |row: usize| i32::midpoint(self.layout.y(row), self.layout.y(row + 1));
        let picked = ticks::pick(axis.values(), |(one, _), (other, _)| {
            middle(one) - middle(other) >= 2 * BODY
        });
        let x = self.layout.x(0);
        for (row, value) in picked {
            let y = middle(row);
            self.stroke(vec![(x - 5, y), (x, y)], line(TEXT, 1))?;
            self.write(&value.to_string(), (x - 9, y), BODY, Anchor::Right)?;
        }
        self.write(
            &axis_name(axis),
            self.layout.y_label(),
            BODY,
            Anchor::Upwards,
        )
    }

    fn legend(&self) -> Drawn<B> {
        let side = BODY + 4;
        for (number, kind) in self.layout.legend.iter().enumerate() {
            let (x, y) = self.layout.legend_line(number);
            let corners = [(x, y), (x + side, y + side)];
            self.area
                .draw(&Rectangle::new(corners, paint::background(*kind).filled()))?;
            self.area.draw(&Rectangle::new(corners, line(TEXT, 1)))?;
            marker(self.area, *kind, (x + side / 2, y + side / 2), 5)?;
            let text = self.grid.legend_entry(*kind);
            self.write(&text, (x + side + 10, y + side / 2), BODY, Anchor::Left)?;
        }
        Ok(())
    }
}

/// The maximal half-open ranges on which the predicate holds.
fn runs(length: usize, is_true: impl Fn(usize) -> bool) -> Vec<(usize, usize)> {
    let mut runs: Vec<(usize, usize)> = Vec::new();
    for position in (0..length).filter(|position| is_true(*position)) {
        match runs.last_mut() {
            Some((_, end)) if *end == position => *end += 1,
            _ => runs.push((position, position + 1)),
        }
    }
    runs
}
