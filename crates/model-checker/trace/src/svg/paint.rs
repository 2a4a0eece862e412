//! SVG drawing primitives, symbols and the palette. All text is escaped here.
//!
//! Coordinates are in pixels, and a `Point` is a pair of x and y, or of a width and a height. A *lifeline* is the vertical line of a
//! client or a server. A *symbol* marks a step on a lifeline, and a *bar* shows a period such as a lease or a pause. A message's
//! *fate* is whether it arrives, is lost or is still in flight. The plain numbers in this file are the sizes and opacities of the
//! shapes.

use std::fmt::Write;

use super::elements::{Actor, Condition, Fate, Symbol};
use crate::escape::markup;
use crate::timeline::cell::{TextStyle, width};

/// Character width in pixels.
pub(super) const CHARACTER: f64 = 7.3;
/// Line height in pixels.
pub(super) const LINE: f64 = 15.0;
pub(super) const MARGIN: f64 = 10.0;
/// The distance between a lifeline and the end of an arrow.
pub(super) const GAP: f64 = 5.0;
/// The distance from the middle of a line of text to its baseline.
const BASELINE: f64 = 4.0;
/// The length of an arrowhead.
const HEAD: f64 = 7.0;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct Colour(&'static str);

impl Colour {
    pub(super) const TEXT: Colour = Colour("#1a1a1a");
    pub(super) const FAINT: Colour = Colour("#767676");
    pub(super) const LIFELINE: Colour = Colour("#bbbbbb");
    pub(super) const GRID: Colour = Colour("#e2e2e2");
    pub(super) const HEADER: Colour = Colour("#f4f5f7");
    pub(super) const SERVER: Colour = Colour("#444444");
    pub(super) const SHADE: Colour = Colour("#eceef1");
    pub(super) const BACKGROUND: Colour = Colour("#ffffff");
    /// The colour of a violation. It is distinct from every client colour, and always paired with a label.
    pub(super) const VIOLATION: Colour = Colour("#c2001d");
    /// The colour of something that is reported, but does not fail the check.
    const NOTE: Colour = Colour("#8a6100");
    /// The colour of step numbers, which is the same as on the pages.
    const NUMBER: Colour = Colour("#0a58ca");
    const CLIENTS: [Colour; 8] = [
        Colour("#0072b2"),
        Colour("#e69f00"),
        Colour("#009e73"),
        Colour("#cc79a7"),
        Colour("#56b4e9"),
        Colour("#b5a800"),
        Colour("#000000"),
        Colour("#888888"),
    ];

    pub(super) fn of(actor: Actor) -> Colour {
        match actor {
            Actor::Client(client) | Actor::Thread(client, _) => {
                Colour::CLIENTS[usize::from(client) % Colour::CLIENTS.len()]
            }
            Actor::Server(..) => Colour::SERVER,
        }
    }

    pub(super) fn of_text(style: TextStyle) -> Colour {
        match style {
            TextStyle::Violation => Colour::VIOLATION,
            TextStyle::Note => Colour::NOTE,
            TextStyle::Idle => Colour::FAINT,
            _ => Colour::TEXT,
        }
    }

    /// The attributes of a shape with this outline and a lighter fill.
    pub(super) fn outlined(self, opacity: f64) -> String {
        format!(
            "fill=\"{0}\" fill-opacity=\"{opacity}\" stroke=\"{0}\"",
            self.0
        )
    }

    pub(super) fn of_bar(condition: Condition) -> Colour {
        match condition {
            Condition::Holder(client, _)
            | Condition::Lease(client, _)
            | Condition::Promise(client, _)
            | Condition::Timer(Some(client), _) => Colour::of(Actor::Client(client)),
            Condition::Paused | Condition::Down | Condition::Timer(None, _) => Colour::SERVER,
        }
    }
}

/// A point, in pixels from the upper left corner.
pub(super) type Point = (f64, f64);

pub(super) struct Canvas {
    svg: String,
    /// The id of the hatching pattern, unique within a page.
    hatching: String,
}

impl Canvas {
    pub(super) fn new((width, height): Point, title: &str, description: &str) -> Canvas {
        let mut canvas = Canvas {
            svg: String::new(),
            hatching: String::new(),
        };
        canvas.put(format_args!(
            "<svg xmlns=\"http://www.w3.org/2000/svg\" role=\"img\" width=\"{width:.0}\" \
             height=\"{height:.0}\" viewBox=\"0 0 {width:.0} {height:.0}\" font-size=\"12\" \
             font-family=\"ui-monospace, 'DejaVu Sans Mono', Menlo, Consolas, monospace\">\
             <title>{}</title><desc>{}</desc>",
            markup(title),
            markup(description)
        ));
        canvas.tint((0.0, 0.0), (width, height), Colour::BACKGROUND, 1.0);
        canvas
    }

    /// Defines the pattern of a pause.
    pub(super) fn define_hatching(&mut self, id: &str) {
        let id = format!("fencepost-pause{}", markup(id));
        self.put(format_args!(
            "<defs><pattern id=\"{id}\" width=\"6\" height=\"6\" \
             patternUnits=\"userSpaceOnUse\" patternTransform=\"rotate(45)\">\
             <rect width=\"6\" height=\"6\" fill=\"#f2f2f2\"/>\
             <rect width=\"2\" height=\"6\" fill=\"#9a9a9a\"/></pattern></defs>"
        ));
        self.hatching = id;
    }

    /// The attributes of a pause.
    pub(super) fn hatched(&self) -> String {
        format!("fill=\"url(#{})\" stroke=\"#6b6b6b\"", self.hatching)
    }

    pub(super) fn finish(mut self) -> String {
        self.svg.push_str("</svg>\n");
        self.svg
    }

    /// Groups what `draw` draws, under the attribute `data-{key}`.
    pub(super) fn group(&mut self, key: &str, value: &str, draw: impl FnOnce(&mut Canvas)) {
        self.put(format_args!("<g data-{key}=\"{}\">", markup(value)));
        draw(self);
        self.svg.push_str("</g>");
    }

    pub(super) fn line(&mut self, from: Point, to: Point, colour: Colour, thickness: f64) {
        self.stroke(from, to, colour, thickness, "");
    }

    /// Draws a line. `more` has further SVG attributes, each preceded by a space.
    fn stroke(&mut self, from: Point, to: Point, colour: Colour, thickness: f64, more: &str) {
        self.put(format_args!(
            "<line x1=\"{:.1}\" y1=\"{:.1}\" x2=\"{:.1}\" y2=\"{:.1}\" stroke=\"{}\" \
             stroke-width=\"{thickness}\"{more}/>",
            from.0, from.1, to.0, to.1, colour.0
        ));
    }

    /// A filled rectangle.
    pub(super) fn tint(&mut self, at: Point, size: Point, colour: Colour, opacity: f64) {
        let paint = format!("fill=\"{}\" fill-opacity=\"{opacity}\"", colour.0);
        self.rectangle(at, size, &paint);
    }

    fn rectangle(&mut self, at: Point, size: Point, paint: &str) {
        self.put(format_args!(
            "<rect x=\"{:.1}\" y=\"{:.1}\" width=\"{:.1}\" height=\"{:.1}\" {paint}/>",
            at.0, at.1, size.0, size.1
        ));
    }

    pub(super) fn polygon(&mut self, points: &[Point], paint: &str) {
        self.put(format_args!(
            "<polygon points=\"{}\" {paint}/>",
            listed(points)
        ));
    }

    pub(super) fn polyline(&mut self, points: &[Point], colour: Colour) {
        self.put(format_args!(
            "<polyline points=\"{}\" fill=\"none\" stroke=\"{}\"/>",
            listed(points),
            colour.0
        ));
    }

    /// The mark of a lost message.
    pub(super) fn cross(&mut self, at: Point) {
        self.shape(at, "m-4 -4l8 8m0 -8l-8 8", Colour::TEXT, Colour::TEXT, 2.2);
    }

    /// Draws an SVG path whose commands are relative to `at`.
    fn shape(&mut self, at: Point, path: &str, fill: Colour, outline: Colour, thickness: f64) {
        self.put(format_args!(
            "<path d=\"M{:.1} {:.1}{path}\" fill=\"{}\" stroke=\"{}\" \
             stroke-width=\"{thickness}\" stroke-linejoin=\"round\"/>",
            at.0, at.1, fill.0, outline.0
        ));
    }

    fn circle(&mut self, at: Point, radius: f64, fill: Colour, outline: Colour) {
        self.put(format_args!(
            "<circle cx=\"{:.1}\" cy=\"{:.1}\" r=\"{radius}\" fill=\"{}\" stroke=\"{}\" \
             stroke-width=\"1.6\"/>",
            at.0, at.1, fill.0, outline.0
        ));
    }

    pub(super) fn symbol(&mut self, at: Point, symbol: Symbol, colour: Colour) {
        let (paper, ink) = (Colour::BACKGROUND, Colour::TEXT);
        match symbol {
            Symbol::Step => self.circle(at, 3.2, colour, colour),
            // A read is a light badge with round corners, and a write is a filled badge with square corners.
            Symbol::Read(token) => self.badge(at, &token.to_string(), (paper, colour), 8),
            Symbol::Write(Some(token)) => self.badge(at, &token.to_string(), (colour, paper), 0),
            Symbol::Write(None) => self.shape(at, "m-5 -5h10v10h-10z", colour, colour, 1.0),
            Symbol::Refused => {
                self.circle(at, 5.5, paper, ink);
                self.shape(at, "m-4 4l8 -8", paper, ink, 1.6);
            }
            Symbol::Fault => self.shape(at, "m0 -7l7 12h-14z", paper, ink, 1.8),
            Symbol::Crash => {
                let bolt = "m3 -10l-9 12h5l-2 8l9 -12h-5z";
                self.shape(at, bolt, Colour("#f0e442"), ink, 1.3);
            }
        }
    }

    /// A number or letter in a box whose corners have this radius.
    pub(super) fn badge(
        &mut self,
        at: Point,
        text: &str,
        (fill, ink): (Colour, Colour),
        radius: u8,
    ) {
        let (text, outline) = (markup(text), Colour::SERVER.0);
        let width = text_width(&text).max(11.0) + 4.0;
        let paint = format!("rx=\"{radius}\" fill=\"{}\" stroke=\"{outline}\"", fill.0);
        self.rectangle((at.0 - width / 2.0, at.1 - 7.5), (width, 15.0), &paint);
        self.put(format_args!(
            "<text x=\"{:.1}\" y=\"{:.1}\" fill=\"{}\" font-weight=\"bold\" \
             text-anchor=\"middle\">{text}</text>",
            at.0,
            at.1 + BASELINE,
            ink.0
        ));
    }

    /// A dotted line from the bars at these x, leftmost first, to their label.
    pub(super) fn leader(&mut self, bars: &[f64], label: Point, colour: Colour) {
        let style = " stroke-dasharray=\"1 2\"";
        self.stroke((bars[0], label.1), label, colour, 1.0, style);
        for x in bars {
            self.shape(
                (*x, label.1),
                "m0 -4l4 4l-4 4l-4 -4z",
                Colour::BACKGROUND,
                colour,
                1.2,
            );
        }
    }

    /// Draws a message between two points. The second point is the tip of the arrowhead, or the place where the message is lost or has
    /// got to.
    pub(super) fn arrow(&mut self, ends: [Point; 2], is_reply: bool, fate: Fate, colour: Colour) {
        let [from, to] = ends;
        let dashes = if is_reply {
            " stroke-dasharray=\"4 3\""
        } else {
            ""
        };
        let opacity = if fate == Fate::InFlight { 0.35 } else { 0.9 };
        let style = format!("{dashes} stroke-opacity=\"{opacity}\"");
        self.stroke(from, to, colour, 1.2, &style);
        match fate {
            Fate::Arrives => {
                let base = towards(to, from, HEAD);
                // The head is a triangle. Its two back corners lie 0.4 of its length to each side of `base`.
                let (x, y) = (base.0 - to.0, base.1 - to.1);
                let head = format!(
                    "l{:.1} {:.1}l{:.1} {:.1}z",
                    x - 0.4 * y,
                    y + 0.4 * x,
                    0.8 * y,
                    -0.8 * x
                );
                self.shape(to, &head, colour, colour, 0.5);
            }
            Fate::Lost => self.cross(to),
            Fate::InFlight => {
                let envelope = "m-5 -3.5h10v7h-10zl5 4l5 -4";
                self.shape(to, envelope, Colour::BACKGROUND, colour, 1.2);
            }
        }
    }

    /// The bar of a condition, centred on `x`.
    pub(super) fn bar(&mut self, x: f64, (top, bottom): (f64, f64), condition: Condition) {
        let (wide, ends) = ((12.0, bottom - top), ((x, top), (x, bottom)));
        let colour = Colour::of_bar(condition);
        match condition {
            Condition::Paused => self.rectangle((x - 6.0, top), wide, &self.hatched()),
            Condition::Down => self.tint((x - 6.0, top), wide, Colour::TEXT, 0.45),
            Condition::Holder(..) => {
                self.rectangle((x - 2.0, top), (4.0, bottom - top), &colour.outlined(0.2));
            }
            Condition::Lease(..) => self.line(ends.0, ends.1, colour, 4.0),
            Condition::Promise(..) => {
                self.stroke(ends.0, ends.1, colour, 4.0, " stroke-dasharray=\"2 3\"");
            }
            Condition::Timer(..) => {
                self.line(ends.0, ends.1, colour, 2.0);
                self.line((x - 4.0, top), (x + 4.0, top), colour, 2.0);
            }
        }
    }

    /// Draws the lower end of a timer's bar: an arrowhead if the timer still runs, and otherwise a crossbar.
    pub(super) fn timer_end(&mut self, at: Point, runs: bool, colour: Colour) {
        let path = if runs { "l-3.5 -7h7z" } else { "m-4 0h8" };
        self.shape(at, path, colour, colour, if runs { 1.0 } else { 2.0 });
    }

    /// A line of text that starts with `subject` in bold. `at` is the middle of its left edge.
    pub(super) fn text(&mut self, at: Point, subject: &str, rest: &str, style: TextStyle) {
        let colour = Colour::of_text(style);
        let weight = match style {
            TextStyle::Violation | TextStyle::Note | TextStyle::Title => " font-weight=\"bold\"",
            _ => "",
        };
        let subject = match subject {
            "" => String::new(),
            _ if style == TextStyle::Idle => markup(subject),
            _ => format!("<tspan font-weight=\"bold\">{}</tspan>", markup(subject)),
        };
        self.put(format_args!(
            "<text x=\"{:.1}\" y=\"{:.1}\" fill=\"{}\"{weight}>{subject}{}</text>",
            at.0,
            at.1 + BASELINE,
            colour.0,
            markup(rest)
        ));
    }

    /// The number of a step. `at` is the middle of its right edge.
    pub(super) fn number(&mut self, at: Point, text: &str) {
        self.put(format_args!(
            "<text x=\"{:.1}\" y=\"{:.1}\" fill=\"{}\">{}</text>",
            at.0 - text_width(text),
            at.1 + BASELINE,
            Colour::NUMBER.0,
            markup(text)
        ));
    }

    pub(super) fn centred(&mut self, at: Point, text: &str, is_bold: bool) {
        let left = (at.0 - text_width(text) / 2.0, at.1);
        if is_bold {
            self.text(left, text, "", TextStyle::Plain);
        } else {
            self.text(left, "", text, TextStyle::Plain);
        }
    }

    fn put(&mut self, text: std::fmt::Arguments<'_>) {
        let written = self.svg.write_fmt(text);
        assert!(written.is_ok(), "a String takes whatever is written to it");
    }
}

fn listed(points: &[Point]) -> String {
    Vec::from_iter(points.iter().map(|(x, y)| format!("{x:.1},{y:.1}"))).join(" ")
}

/// The point at this distance from `from` on the line to `to`.
pub(super) fn towards(from: Point, to: Point, distance: f64) -> Point {
    let (x, y) = (to.0 - from.0, to.1 - from.1);
    let share = distance / x.hypot(y).max(1.0);
    (from.0 + share * x, from.1 + share * y)
}

/// Converts a count to a floating-point number, for computing lengths.
pub(super) fn length(count: usize) -> f64 {
    f64::from(u32::try_from(count).unwrap_or(u32::MAX))
}

pub(super) fn text_width(text: &str) -> f64 {
    length(width(text)) * CHARACTER
}

pub(super) fn lines_height(lines: usize) -> f64 {
    length(lines) * LINE
}
