//! Lays out and paints a diagram: step numbers and times on the left, then the lanes, then the text of each row.
//!
//! The diagram is a sequence diagram in which time runs downwards, and all lengths are in pixels. A *lane* is the column of a client
//! or a server, with a vertical *lifeline*. A *mark* is a symbol on a lifeline, a *bar* shows a period such as a lease, and a *leader*
//! is the dotted line from a bar to its label. The *compact* layout has narrower lanes, and puts each time above the text of its row.

use std::collections::BTreeMap;

use fencepost_document::collections::IntoTree;
use fencepost_document::wording::counted;

use super::elements::{Actor, Condition, Fate, Symbol};
use super::figures::{Arrow, Figures};
use super::lanes::{Lane, Lanes, Owners};
use super::legend::{Legend, Sign};
use super::paint::{
    CHARACTER, Canvas, Colour, GAP, MARGIN, Point, length, lines_height, text_width, towards,
};
use super::rows::{Additions, Label, Layout, Moment, Rows};
use crate::time;

/// If the usual lanes leave fewer columns for the text, the layout is compact.
const USUAL_COLUMNS: usize = 34;
const MIN_COLUMNS: usize = 24;
/// In a compact layout, the fraction of the width that lies to the left of the text.
const COMPACT_SHARE: f64 = 0.4;
/// How far before the receiver's lifeline a lost message ends.
const SHORT: f64 = 15.0;
/// The gap between the end of a request's arrow and a mark with a token.
const TOKEN_GAP: f64 = 9.0;

pub(super) struct Scene<'a> {
    rows: &'a Rows<'a>,
    figures: &'a Figures,
    is_compact: bool,
    /// The x at which the step numbers end.
    numbers_end: f64,
    pub lanes: Lanes,
    pub layout: Layout,
    /// The labels of the bars, sorted by row.
    labels: Vec<Label>,
    legend: Legend,
    pub width: f64,
}

impl<'a> Scene<'a> {
    /// Lays out a diagram. The diagram is wider than `width` if its lanes leave less than [`MIN_COLUMNS`] for the text.
    pub(super) fn new(
        rows: &'a Rows<'a>,
        figures: &'a Figures,
        owners: &Owners,
        width: f64,
    ) -> Scene<'a> {
        let numbers_end = |is_compact| {
            let numbers = (0..rows.all.len()).flat_map(|it| rows.numbers(it, is_compact));
            GAP + numbers
                .map(|it| text_width(&it))
                .fold(2.0 * CHARACTER, f64::max)
        };
        let times = (0..rows.all.len()).filter_map(|it| rows.time_label(it));
        let times = times
            .map(|it| text_width(&it))
            .fold(4.0 * CHARACTER, f64::max);
        // Try the usual layout first. The argument of `numbers_end` says whether the layout is compact.
        let mut lanes = Lanes::placed(owners.clone(), numbers_end(false) + MARGIN + times);
        let is_compact = lanes.right + length(USUAL_COLUMNS) * CHARACTER + 2.0 * MARGIN > width;
        let numbers_end = numbers_end(is_compact);
        if is_compact {
            let left = numbers_end + GAP;
            lanes = Lanes::compact(owners.clone(), left, COMPACT_SHARE * width - left);
        }
        let needed = |columns| lanes.right + MARGIN + length(columns) * CHARACTER + GAP;
        let fitting = (MIN_COLUMNS..).take_while(|it| needed(*it) <= width);
        let columns = fitting.last().unwrap_or(MIN_COLUMNS);
        let width = needed(columns).max(width).ceil();
        let spans = lanes.all.iter().flat_map(|it| &it.spans);
        let labels = spans.flat_map(|it| &it.labels).into_set();
        let labels: Vec<_> = labels.into_iter().cloned().collect();
        let additions = Additions {
            tokens: &figures.tokens,
            labels: &labels,
        };
        let layout = Layout::new(rows, &additions, lanes.header_height, columns, is_compact);
        Scene {
            legend: Legend::new(rows, figures, &lanes, layout.bottom, width),
            rows,
            figures,
            is_compact,
            numbers_end,
            lanes,
            layout,
            labels,
            width,
        }
    }

    pub(super) fn height(&self) -> f64 {
        self.legend.bottom
    }

    /// The y range of a step's row; empty if it has none.
    pub(super) fn y_range(&self, position: usize) -> (f64, f64) {
        let moment = self.rows.moment(position);
        let row = self.rows.index(position);
        match row.filter(|it| moment.is_at_marks || self.rows.is_folded(*it)) {
            Some(row) => (self.layout.bands[row].top, self.layout.bands[row].bottom),
            None => (self.layout.y(moment), self.layout.y(moment)),
        }
    }

    /// The x range of the lanes that have a mark in a step's row, or of all lanes if the row has no mark.
    pub(super) fn x_range(&self, position: usize) -> (f64, f64) {
        let row = self.rows.index(position);
        let has_mark = |lane: &&Lane| {
            row.is_some_and(|row| self.figures.marks.contains_key(&(lane.actors[0], row)))
        };
        let mut marked = self.lanes.all.iter().filter(has_mark);
        match marked.next() {
            Some(first) => (first.left, marked.next_back().unwrap_or(first).right),
            None => (self.lanes.left, self.lanes.right),
        }
    }

    pub(super) fn paint(&self, id: &str) -> String {
        let (trace, program) = (self.rows.trace, self.rows.trace.program());
        let description = format!(
            "{} from {} to {}, with {}",
            counted(trace.steps.len(), "step"),
            time::instant(program, 0),
            time::instant(program, trace.last_tick()),
            trace.faults()
        );
        let mut canvas = Canvas::new((self.width, self.height()), "Timeline", &description);
        canvas.define_hatching(id);
        self.draw_rows(&mut canvas);
        for lane in &self.lanes.all {
            canvas.group("lane", &lane.name(program), |it| self.draw_lane(it, lane));
        }
        self.draw_leaders(&mut canvas);
        // Servers that share a lane share their arrows.
        let is_first = |actor: Actor| self.lanes.of(actor).actors[0] == actor;
        for arrow in &self.figures.arrows {
            if is_first(arrow.from.0) && is_first(arrow.to.0) {
                self.draw_arrow(&mut canvas, arrow);
            }
        }
        for (&(actor, row), &symbol) in &self.figures.marks {
            if is_first(actor) {
                let at = self.point((actor, Moment::at(row)));
                canvas.group("mark", Sign::Mark(symbol).meaning(), |it| {
                    it.symbol(at, symbol, Colour::of(actor));
                });
            }
        }
        self.lanes.draw_names(&mut canvas, self.width);
        self.legend.draw(&mut canvas);
        canvas.finish()
    }

    fn point(&self, (actor, moment): (Actor, Moment)) -> Point {
        (self.lanes.of(actor).x, self.layout.y(moment))
    }

    fn draw_rows(&self, canvas: &mut Canvas) {
        let rule = |canvas: &mut Canvas, y, colour| {
            canvas.line((0.0, y), (self.width, y), colour, 1.0);
        };
        let time_x = MARGIN
            + if self.is_compact {
                self.lanes.right
            } else {
                self.numbers_end
            };
        for (index, band) in self.layout.bands.iter().enumerate() {
            band.draw_background(
                canvas,
                self.width,
                self.rows.time_label(index).as_deref(),
                time_x,
            );
            let numbers = self.rows.numbers(index, self.is_compact);
            canvas.group("number", &numbers.concat(), |it| {
                for (line, text) in numbers.iter().enumerate() {
                    it.number((self.numbers_end, band.marks() + lines_height(line)), text);
                }
            });
            canvas.group("row", &index.to_string(), |it| {
                band.draw_text(it, self.lanes.right);
            });
        }
        for band in &self.layout.remarks {
            band.draw_text(canvas, self.lanes.right);
        }
        // Two remarks enclose a loop that repeats forever. Draw a bracket around the loop.
        if let [first, .., last] = &self.layout.remarks[..] {
            let (top, bottom) = (first.top + 2.0, last.bottom);
            let colour = Colour::of_text(self.rows.loop_style());
            rule(canvas, top, colour);
            rule(canvas, bottom, colour);
            canvas.line((2.0, top), (2.0, bottom), colour, 4.0);
        }
        rule(canvas, self.layout.bottom, Colour::GRID);
    }

    /// The lifeline and its bars.
    fn draw_lane(&self, canvas: &mut Canvas, lane: &Lane) {
        if lane.has_lifeline {
            let (top, bottom) = (self.lanes.header_height, self.layout.bottom);
            canvas.line((lane.x, top), (lane.x, bottom), Colour::LIFELINE, 1.0);
        }
        for (x, span) in lane.bars() {
            let range = (self.layout.y(span.from), self.layout.y(span.to));
            canvas.group("bar", Sign::Bar(span.condition).meaning(), |it| {
                it.bar(x, range, span.condition);
                if let Condition::Timer(..) = span.condition {
                    it.timer_end((x, range.1), span.lasts, Colour::of_bar(span.condition));
                }
            });
        }
    }

    /// Joins each label to its bars.
    fn draw_leaders(&self, canvas: &mut Canvas) {
        let mut bars = BTreeMap::new();
        for (x, span) in self.lanes.all.iter().flat_map(Lane::bars) {
            for label in &span.labels {
                let entry = bars.entry(label);
                entry.or_insert((span.condition, Vec::new())).1.push(x);
            }
        }
        for band in &self.layout.bands {
            for (index, line) in band.lines.iter().enumerate() {
                let Some(label) = line.label.map(|it| &self.labels[it]) else {
                    continue;
                };
                let (condition, bars) = &bars[label];
                let end = (
                    self.lanes.right + MARGIN - 2.0,
                    band.marks() + lines_height(index),
                );
                canvas.group("label", &label.name, |it| {
                    it.leader(bars, end, Colour::of_bar(*condition));
                });
            }
        }
    }

    fn draw_arrow(&self, canvas: &mut Canvas, arrow: &Arrow) {
        let (mut from, mut to) = (self.point(arrow.from), self.point(arrow.to));
        if arrow.is_reply && arrow.from.1 == arrow.to.1 {
            // Each end of an arrow is an actor and a moment. An immediate reply is drawn a little below its request.
            (from.1, to.1) = (from.1 + 7.0, to.1 + 7.0);
        }
        let mark = self.figures.marks.get(&(arrow.to.0, arrow.to.1.row));
        let has_token = matches!(mark, Some(Symbol::Read(_) | Symbol::Write(Some(_))));
        let end = match arrow.fate {
            Fate::Arrives if has_token => towards(to, from, TOKEN_GAP),
            Fate::Arrives => towards(to, from, GAP),
            Fate::Lost | Fate::InFlight => {
                let share = (SHORT / (to.0 - from.0).abs().max(1.0)).min(0.5);
                let above = if arrow.fate == Fate::Lost { 0.0 } else { GAP };
                (to.0 + share * (from.0 - to.0), to.1 - above)
            }
        };
        let colour = Colour::of(Actor::Client(arrow.client));
        let meaning = Sign::Arrow(arrow.fate, arrow.is_reply).meaning();
        canvas.group("arrow", meaning, |it| {
            it.arrow([from, end], arrow.is_reply, arrow.fate, colour);
        });
    }
}
