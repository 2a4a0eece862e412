//! SVG drawing primitives and the palette. All text is escaped here.

use std::fmt::Write;

use crate::escape::markup;
use crate::timeline::cell::width;

/// Character width in pixels.
pub(super) const CHARACTER: f64 = 6.7;
/// Line height in pixels.
pub(super) const LINE: f64 = 13.0;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct Colour(pub &'static str);

impl Colour {
    pub(super) const TEXT: Colour = Colour("#1a1a1a");
    pub(super) const FAINT: Colour = Colour("#6b6b6b");
    pub(super) const GRID: Colour = Colour("#dddddd");
    pub(super) const BACKGROUND: Colour = Colour("#ffffff");
    /// Distinct from every client colour, and always paired with a ring and a label.
    pub(super) const VIOLATION: Colour = Colour("#c2001d");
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

    pub(super) fn of_client(client: u8) -> Colour {
        Colour::CLIENTS[usize::from(client) % Colour::CLIENTS.len()]
    }
}

/// A point, in pixels from the upper left corner.
pub(super) type Point = (f64, f64);

pub(super) struct Canvas {
    svg: String,
    /// Makes element ids unique within a page.
    id: String,
    /// Outlines text in the background colour, so that it stays legible over arrows.
    pub(super) has_halo: bool,
}

impl Canvas {
    pub(super) fn new(size: Point, id: &str, title: &str, description: &str) -> Canvas {
        let (width, height) = size;
        let mut canvas = Canvas {
            svg: String::new(),
            id: markup(id),
            has_halo: false,
        };
        canvas.put(format_args!(
            "<svg xmlns=\"http://www.w3.org/2000/svg\" role=\"img\" width=\"{width:.0}\" \
             height=\"{height:.0}\" viewBox=\"0 0 {width:.0} {height:.0}\" font-size=\"11\" \
             font-family=\"ui-monospace, 'DejaVu Sans Mono', Menlo, Consolas, monospace\">\
             <title>{}</title><desc>{}</desc>",
            markup(title),
            markup(description)
        ));
        canvas.put(format_args!(
            "<defs><pattern id=\"{}\" width=\"6\" height=\"6\" \
             patternUnits=\"userSpaceOnUse\" patternTransform=\"rotate(45)\">\
             <rect width=\"6\" height=\"6\" fill=\"#f2f2f2\"/>\
             <rect width=\"2\" height=\"6\" fill=\"#9a9a9a\"/></pattern></defs>\
             <rect x=\"0.5\" y=\"0.5\" width=\"{:.1}\" height=\"{:.1}\" rx=\"6\" fill=\"{}\" \
             stroke=\"{}\"/>",
            canvas.hatching(),
            width - 1.0,
            height - 1.0,
            Colour::BACKGROUND.0,
            Colour::GRID.0
        ));
        canvas
    }

    fn hatching(&self) -> String {
        format!("fencepost-zzz{}", self.id)
    }

    pub(super) fn finish(mut self) -> String {
        self.svg.push_str("</svg>\n");
        self.svg
    }

    pub(super) fn line(&mut self, from: Point, to: Point, colour: Colour, thickness: f64) {
        self.put(format_args!(
            "<line x1=\"{:.1}\" y1=\"{:.1}\" x2=\"{:.1}\" y2=\"{:.1}\" stroke=\"{}\" \
             stroke-width=\"{thickness}\"/>",
            from.0, from.1, to.0, to.1, colour.0
        ));
    }

    pub(super) fn dashed(&mut self, from: Point, to: Point, colour: Colour, thickness: f64) {
        self.put(format_args!(
            "<line x1=\"{:.1}\" y1=\"{:.1}\" x2=\"{:.1}\" y2=\"{:.1}\" stroke=\"{}\" \
             stroke-width=\"{thickness}\" stroke-dasharray=\"3 3\"/>",
            from.0, from.1, to.0, to.1, colour.0
        ));
    }

    /// An arrowhead from the centre of its base to its tip.
    pub(super) fn head(&mut self, from: Point, to: Point, colour: Colour) {
        let (x, y) = ((to.0 - from.0) / 2.2, (to.1 - from.1) / 2.2);
        self.put(format_args!(
            "<path d=\"M{:.1} {:.1}L{:.1} {:.1}L{:.1} {:.1}Z\" fill=\"{}\"/>",
            to.0,
            to.1,
            from.0 - y,
            from.1 + x,
            from.0 + y,
            from.1 - x,
            colour.0
        ));
    }

    /// A filled rectangle.
    pub(super) fn tint(&mut self, at: Point, size: Point, colour: Colour, opacity: f64) {
        self.put(format_args!(
            "<rect x=\"{:.1}\" y=\"{:.1}\" width=\"{:.1}\" height=\"{:.1}\" fill=\"{}\" \
             fill-opacity=\"{opacity}\"/>",
            at.0, at.1, size.0, size.1, colour.0
        ));
    }

    pub(super) fn hatched(&mut self, at: Point, size: Point) {
        self.put(format_args!(
            "<rect x=\"{:.1}\" y=\"{:.1}\" width=\"{:.1}\" height=\"{:.1}\" \
             fill=\"url(#{})\" stroke=\"{}\"/>",
            at.0,
            at.1,
            size.0,
            size.1,
            self.hatching(),
            Colour::FAINT.0
        ));
    }

    pub(super) fn disc(&mut self, centre: Point, radius: f64, colour: Colour) {
        self.put(format_args!(
            "<circle cx=\"{:.1}\" cy=\"{:.1}\" r=\"{radius}\" fill=\"{}\"/>",
            centre.0, centre.1, colour.0
        ));
    }

    pub(super) fn ring(&mut self, centre: Point, radius: f64, colour: Colour) {
        self.put(format_args!(
            "<circle cx=\"{:.1}\" cy=\"{:.1}\" r=\"{radius}\" fill=\"{}\" stroke=\"{}\" \
             stroke-width=\"2\"/>",
            centre.0,
            centre.1,
            Colour::BACKGROUND.0,
            colour.0
        ));
    }

    pub(super) fn cross(&mut self, centre: Point, colour: Colour) {
        let (x, y) = centre;
        self.line((x - 5.0, y - 5.0), (x + 5.0, y + 5.0), colour, 2.0);
        self.line((x - 5.0, y + 5.0), (x + 5.0, y - 5.0), colour, 2.0);
    }

    pub(super) fn text(&mut self, x: f64, y: f64, text: &str, colour: Colour) {
        self.put(format_args!(
            "<text x=\"{x:.1}\" y=\"{y:.1}\" fill=\"{}\"{}>{}</text>",
            colour.0,
            self.halo(),
            markup(text)
        ));
    }

    pub(super) fn bold(&mut self, x: f64, y: f64, text: &str, colour: Colour) {
        self.put(format_args!(
            "<text x=\"{x:.1}\" y=\"{y:.1}\" font-weight=\"bold\" fill=\"{}\"{}>{}</text>",
            colour.0,
            self.halo(),
            markup(text)
        ));
    }

    fn halo(&self) -> &'static str {
        match self.has_halo {
            true => " stroke=\"#ffffff\" stroke-width=\"3\" paint-order=\"stroke\"",
            false => "",
        }
    }

    fn put(&mut self, text: std::fmt::Arguments<'_>) {
        let written = self.svg.write_fmt(text);
        debug_assert!(written.is_ok(), "a String takes whatever is written to it");
    }
}

pub(super) fn text_width(text: &str) -> f64 {
    let columns = u32::try_from(width(text)).unwrap_or(u32::MAX);
    f64::from(columns) * CHARACTER
}
