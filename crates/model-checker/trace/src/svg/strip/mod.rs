//! Draws the *strip*, an overview of a whole trace in which time runs to the right. Each client has *bars* for its leases and pauses,
//! and *marks* for its reads and writes. A server appears only if it has a fault.
//!
//! The module `story` decides what is drawn, `scale` computes its x coordinate, and `signs` draws its shape. A bar or a fault is
//! labelled with its name if there is room, and the legend has the other names.
//!
//! The *owner* of a horizontal line is the client or server that the line describes. The *outcome* is the violation or rejection with
//! which the trace ends. A *break* is a part of the time axis that is not to scale. Ranges are pairs of a left and a right x, in
//! pixels.

mod scale;
mod signs;
mod story;

use std::collections::{BTreeMap, BTreeSet};

use fencepost_document::wording::truncated;

use super::elements::Actor;
use super::paint::{Canvas, Colour, MARGIN, length, text_width};
use super::rows::Rows;
use crate::timeline::cell::TextStyle;
use crate::{phrase, time};
use scale::{MARK, Scale, Stop};
use story::{Bar, BarKind, Instant, Line, MarkKind, Story};

/// The distance between two lines, and what a new owner adds to it.
const LINE: f64 = 18.0;
const OWNER_GAP: f64 = 6.0;
/// The y at which the lines start, below the outcome.
const TOP: f64 = 20.0;
/// How far a bar that goes on reaches beyond the last step.
const TAIL: f64 = 18.0;
/// The space around a name.
const PADDING: f64 = 4.0;
/// The most characters of an owner's name.
const NAME: usize = 14;
/// The width of a sign in the legend, with the space after it.
const SIGN: f64 = 22.0;

#[derive(Clone, Copy, PartialEq)]
enum Sign {
    Bar(BarKind),
    Mark(MarkKind),
    Break,
}

/// A line of the story at its place.
struct Placed<'a> {
    owner: Option<Actor>,
    line: &'a Line,
    y: f64,
    labels: Vec<Label<'a>>,
}

/// The text on a bar or beside a mark.
struct Label<'a> {
    sign: Sign,
    name: &'a str,
    text: String,
    x: f64,
}

struct Strip<'a> {
    rows: &'a Rows<'a>,
    story: &'a Story<'a>,
    scale: Scale,
    /// The ends of the axis, with the tail.
    left: f64,
    right: f64,
}

/// Draws the strip as SVG. Returns `None` if nothing happens that a strip shows.
pub(super) fn draw(rows: &Rows<'_>, id: &str, width: f64) -> Option<String> {
    let story = Story::of(rows);
    let names = story
        .lines
        .keys()
        .map(|it| text_width(&owner_name(rows, it.0)));
    let names = names
        .reduce(f64::max)?
        .max(text_width(time::title(rows.trace.program())));
    let (left, right) = (MARGIN + names + MARK, width - MARGIN);
    let strip = Strip {
        rows,
        story: &story,
        scale: Scale::new(&stops(&story), (left, right - TAIL)),
        left,
        right,
    };
    Some(strip.paint(id))
}

fn owner_name(rows: &Rows<'_>, owner: Option<Actor>) -> String {
    let program = rows.trace.program();
    match owner {
        Some(Actor::Client(it) | Actor::Thread(it, _)) => {
            truncated(&phrase::name(program, it), NAME)
        }
        Some(Actor::Server(service, server)) => {
            truncated(&phrase::service(program, service), NAME)
                + &phrase::some(program, " ", service, &[server])
        }
        None => String::new(),
    }
}

/// The instants that need a place on the time axis, each with what must fit there.
fn stops(story: &Story<'_>) -> BTreeMap<Instant, Stop> {
    let outcome = story.outcome.as_ref().map(|it| it.at);
    let fixed = [Instant::default(), story.end].into_iter().chain(outcome);
    let mut stops = BTreeMap::from_iter(fixed.map(|it| (it, Stop::default())));
    for line in story.lines.values() {
        for bar in &line.bars {
            let needs_room = !bar.kind.is_thin();
            stops.entry(bar.from).or_default().starts_bar |= needs_room;
            if let Some(to) = bar.to {
                stops.entry(to).or_default().ends_bar |= needs_room;
            }
        }
        for mark in &line.marks {
            stops.entry(mark.at).or_default().has_mark = true;
        }
    }
    stops
}

/// Whether a range does not overlap any of the ranges in `taken`.
fn is_free((left, right): (f64, f64), taken: &[(f64, f64)]) -> bool {
    taken.iter().all(|it| it.1 <= left || right <= it.0)
}

impl<'a> Strip<'a> {
    fn x(&self, at: Instant) -> f64 {
        self.scale.places[&at]
    }

    fn x_range(&self, bar: &Bar) -> (f64, f64) {
        (self.x(bar.from), bar.to.map_or(self.right, |it| self.x(it)))
    }

    fn place(&self) -> Vec<Placed<'a>> {
        let mut lines: Vec<Placed<'a>> = Vec::new();
        for (&(owner, _), line) in &self.story.lines {
            let y = match lines.last() {
                Some(last) if last.owner == owner => last.y + LINE,
                Some(last) => last.y + LINE + OWNER_GAP,
                None => TOP + PADDING + LINE / 2.0,
            };
            let labels = self.labels(line);
            lines.push(Placed {
                owner,
                line,
                y,
                labels,
            });
        }
        lines
    }

    /// The names for which a line has room: in a bar, or else beside the first bar or fault of that name.
    fn labels(&self, line: &'a Line) -> Vec<Label<'a>> {
        let around = |at| (self.x(at) - MARK / 2.0, self.x(at) + MARK / 2.0);
        let mut taken = Vec::from_iter(line.marks.iter().map(|it| around(it.at)));
        let inside = line.bars.iter().filter_map(|it| self.label_in(it, &taken));
        let mut labels = Vec::from_iter(inside);
        taken.extend(line.bars.iter().map(|it| self.x_range(it)));
        let bars = line
            .bars
            .iter()
            .map(|it| (Sign::Bar(it.kind), &it.name, self.x_range(it)));
        let faults = line
            .marks
            .iter()
            .filter(|it| matches!(it.kind, MarkKind::Crash | MarkKind::Fault));
        let faults = faults.map(|it| (Sign::Mark(it.kind), &it.name, around(it.at)));
        for (sign, name, (left, right)) in faults.chain(bars) {
            if matches!(sign, Sign::Bar(kind) if kind.is_thin()) {
                continue;
            }
            let width = text_width(name) + 2.0 * PADDING;
            // The space beyond the name shows to which neighbour it belongs.
            // Each side is the x at which the label would start, and the range that must be free for it.
            let sides = [
                (right, (right, right + width + MARK)),
                (left - width, (left - width - MARK, left)),
            ];
            let fits = |&(x, room): &(f64, _)| {
                self.left <= x && x + width <= self.right && is_free(room, &taken)
            };
            if labels.iter().all(|it| it.name != name)
                && let Some((x, _)) = sides.into_iter().find(fits)
            {
                taken.push((x, x + width));
                labels.push(Label {
                    sign,
                    name,
                    text: name.clone(),
                    x: x + PADDING,
                });
            }
        }
        labels
    }

    /// The name of a bar, with its duration if it ends and that fits between the marks.
    fn label_in(&self, bar: &'a Bar, marks: &[(f64, f64)]) -> Option<Label<'a>> {
        if bar.kind.is_thin() {
            return None;
        }
        let ((left, right), name) = (self.x_range(bar), &bar.name);
        let ends = bar
            .to
            .filter(|it| it.time > bar.from.time && bar.kind != BarKind::Promise);
        let full = ends.map(|to| {
            let duration = time::duration(self.rows.trace.program(), to.time - bar.from.time);
            format!("{name}, {duration}")
        });
        full.into_iter().chain([name.clone()]).find_map(|text| {
            let width = text_width(&text) + 2.0 * PADDING;
            let mut starts = [left].into_iter().chain(marks.iter().map(|it| it.1));
            let x = starts
                .find(|&x| left <= x && x + width <= right && is_free((x, x + width), marks))?;
            Some(Label {
                sign: Sign::Bar(bar.kind),
                name,
                text,
                x: x + PADDING,
            })
        })
    }

    /// The entries of the legend, which explain the signs that are not labelled in the strip. Each entry has its label, its colour and
    /// the index of its line in the legend.
    fn legend(&self, lines: &[Placed<'a>]) -> Vec<(Label<'a>, Colour, usize)> {
        let mut named =
            BTreeSet::from_iter(lines.iter().flat_map(|it| &it.labels).map(|it| it.name));
        let signs = lines.iter().flat_map(|placed| {
            let bars = placed
                .line
                .bars
                .iter()
                .map(|it| (Sign::Bar(it.kind), &*it.name));
            let marks = placed
                .line
                .marks
                .iter()
                .map(|it| (Sign::Mark(it.kind), &*it.name));
            bars.chain(marks).map(|it| (it, placed.colour()))
        });
        let breaks = self.scale.breaks.first();
        let breaks = breaks.map(|_| ((Sign::Break, "not to scale"), Colour::SERVER));
        let (mut entries, mut x, mut line) = (Vec::new(), MARGIN, 0);
        for ((sign, name), colour) in signs
            .chain(breaks)
            .filter(|((_, name), _)| named.insert(name))
        {
            let width = SIGN + text_width(name);
            if x + width > self.right {
                (x, line) = (MARGIN, line + 1);
            }
            entries.push((
                Label {
                    sign,
                    name,
                    text: name.to_owned(),
                    x,
                },
                colour,
                line,
            ));
            x += width + MARGIN;
        }
        entries
    }

    fn paint(&self, id: &str) -> String {
        let lines = self.place();
        let axis = lines.last().map_or(TOP, |it| it.y) + LINE - PADDING;
        let legend = self.legend(&lines);
        let legend_y = |line| axis + 2.0 * LINE - PADDING + length(line) * LINE;
        let height = legend_y(legend.last().map_or(0, |it| it.2 + 1)) - PADDING;
        let description =
            "The leases, faults, reads and writes, with time running from left to right";
        let mut canvas = Canvas::new((self.right + MARGIN, height), "Overview", description);
        canvas.define_hatching(id);
        self.draw_axis(&mut canvas, axis);
        self.draw_outcome(&mut canvas, axis);
        for own in lines.chunk_by(|one, next| one.owner == next.owner) {
            let name = owner_name(self.rows, own[0].owner);
            let (top, bottom) = (own[0].y, own[own.len() - 1].y);
            let rule = top - (LINE + OWNER_GAP) / 2.0;
            canvas.line((MARGIN, rule), (self.right, rule), Colour::GRID, 1.0);
            canvas.group("owner", &name, |canvas| {
                canvas.text(
                    (MARGIN, f64::midpoint(top, bottom)),
                    &name,
                    "",
                    TextStyle::Plain,
                );
                own.iter().for_each(|it| self.draw_line(canvas, it));
            });
        }
        for (Label { sign, text, x, .. }, colour, line) in legend {
            let (range, y) = ((x, x + SIGN - 5.0), legend_y(line));
            // The `false` arguments draw a bar that ends within the trace, and a mark that is not a failure.
            match sign {
                Sign::Bar(kind) => signs::bar(&mut canvas, kind, range, y, false, colour),
                Sign::Mark(kind) => signs::mark(&mut canvas, kind, (x + MARK / 2.0, y), false),
                Sign::Break => signs::axis_break(&mut canvas, range, y - 7.0, y + 4.0),
            }
            canvas.text((x + SIGN, y), "", &text, TextStyle::Idle);
        }
        canvas.finish()
    }

    fn draw_line(&self, canvas: &mut Canvas, placed: &Placed<'_>) {
        let y = placed.y;
        for bar in &placed.line.bars {
            let (left, right) = self.x_range(bar);
            if !bar.kind.is_thin() {
                // The line of the outcome must not cross the bar's text.
                canvas.tint(
                    (left, y - signs::HEIGHT / 2.0),
                    (right - left, signs::HEIGHT),
                    Colour::BACKGROUND,
                    0.8,
                );
            }
            canvas.group("period", &bar.name, |it| {
                signs::bar(
                    it,
                    bar.kind,
                    (left, right),
                    y,
                    bar.to.is_none(),
                    placed.colour(),
                );
            });
        }
        for label in &placed.labels {
            if label.sign == Sign::Bar(BarKind::Paused) {
                let size = (text_width(&label.text) + PADDING, signs::HEIGHT - 2.0);
                canvas.tint(
                    (label.x - PADDING / 2.0, y - size.1 / 2.0),
                    size,
                    Colour::BACKGROUND,
                    0.9,
                );
            }
            canvas.text((label.x, y), "", &label.text, TextStyle::Plain);
        }
        // Of the equal marks on one pixel, only the last would be seen.
        let pixel = |at| self.x(at).round();
        let piles = placed
            .line
            .marks
            .chunk_by(|one, next| one.name == next.name && pixel(one.at) == pixel(next.at));
        for mark in piles.filter_map(<[_]>::last) {
            canvas.group("event", &mark.name, |it| {
                signs::mark(it, mark.kind, (self.x(mark.at), y), mark.fails);
            });
        }
    }

    fn draw_outcome(&self, canvas: &mut Canvas, axis: f64) {
        let Some(outcome) = &self.story.outcome else {
            return;
        };
        let (x, width) = (self.x(outcome.at), text_width(&outcome.text));
        let left = (x - width / 2.0).min(self.right - width).max(MARGIN);
        canvas.group("outcome", &outcome.text, |it| {
            it.text((left, TOP / 2.0), "", &outcome.text, outcome.style);
            // A loop has no instant at which it fails.
            if self.rows.trace.loop_from.is_none() {
                it.line(
                    (x, TOP - 2.0),
                    (x, axis),
                    Colour::of_text(outcome.style),
                    1.5,
                );
            }
        });
    }

    /// Draws the time axis, and labels as many times as fit. The start and the end of the trace come first, then the ends of bars, and
    /// then the other times. The end of a lease often comes just before the violation, so its label may move left to make room.
    fn draw_axis(&self, canvas: &mut Canvas, y: f64) {
        let (program, text_y) = (self.rows.trace.program(), y + LINE - PADDING);
        canvas.line((self.left, y), (self.right, y), Colour::SERVER, 1.0);
        for range in &self.scale.breaks {
            canvas.group("break", "", |it| signs::axis_break(it, *range, TOP, y));
        }
        canvas.text((MARGIN, text_y), "", time::title(program), TextStyle::Idle);
        // Several events can have the same time. For each time, find the x of its first and of its last event.
        let mut extents = BTreeMap::new();
        for (at, &x) in &self.scale.places {
            extents.entry(at.time).or_insert((x, x)).1 = x;
        }
        let bars = self.story.lines.values().flat_map(|it| &it.bars);
        let leases = bars.clone().filter(|bar| bar.kind == BarKind::Lease);
        let lease_ends = Vec::from_iter(leases.filter_map(|bar| bar.to));
        let edges = bars.flat_map(|it| it.to.into_iter().chain([it.from]));
        let instants = [Instant::default(), self.story.end]
            .into_iter()
            .chain(edges);
        let mut taken = Vec::new();
        for at in instants.chain(self.scale.places.keys().copied()) {
            let Some((first, last)) = extents.remove(&at.time) else {
                continue;
            };
            let text = time::short(program, at.time);
            let width = text_width(&text);
            let centred =
                (f64::midpoint(first, last) - width / 2.0).min(self.right + PADDING - width);
            let moved = lease_ends.contains(&at).then_some(first - PADDING - width);
            let fits = |left: &f64| is_free((left - MARGIN, left + width + MARGIN), &taken);
            if let Some(left) = [centred].into_iter().chain(moved).find(fits) {
                taken.push((left, left + width));
                // The events of one time share a bracket.
                canvas.polyline(
                    &[(first, y), (first, y + 6.0), (last, y + 6.0), (last, y)],
                    Colour::SERVER,
                );
                canvas.text((left, text_y), "", &text, TextStyle::Plain);
            }
        }
    }
}

impl Placed<'_> {
    fn colour(&self) -> Colour {
        self.owner.map_or(Colour::SERVER, Colour::of)
    }
}
