//! Draws the shapes of the *strip*, an overview of a counterexample in which time runs to the right.
//!
//! A *bar* shows a period, such as a lease or a pause. A *mark* shows a single event, such as a write. A *break* is a part of the
//! time axis that is not to scale. All sizes are in pixels.

use super::story::{BarKind, MarkKind};
use crate::svg::elements::Symbol;
use crate::svg::paint::{Canvas, Colour, Point};

/// The height of a bar.
pub(super) const HEIGHT: f64 = 15.0;
/// The length of the pointed tip of a bar whose period continues.
const TIP: f64 = 6.0;

/// Draws a bar from `left` to `right`, whose middle is at the height `y`. If `goes_on` is true, the bar ends in a pointed tip.
pub(super) fn bar(
    canvas: &mut Canvas,
    kind: BarKind,
    (left, right): (f64, f64),
    y: f64,
    goes_on: bool,
    colour: Colour,
) {
    // The argument of `outlined` is the opacity of the fill.
    let paint = match kind {
        BarKind::Lease | BarKind::Minority => colour.outlined(0.45),
        BarKind::Promise => colour.outlined(0.18) + " stroke-dasharray=\"3 2\"",
        BarKind::InFlight => Colour::SERVER.outlined(0.6),
        BarKind::Holder => colour.outlined(0.06),
        BarKind::Paused => canvas.hatched(),
        BarKind::Absent => Colour::SERVER.outlined(0.3),
        BarKind::Repeats(style) => Colour::of_text(style).outlined(0.12),
    };
    let half = if kind.is_thin() { 2.0 } else { HEIGHT / 2.0 };
    let (top, bottom, corner) = (
        y - half,
        y + half,
        if goes_on { right - TIP } else { right },
    );
    canvas.polygon(
        &[
            (left, top),
            (corner, top),
            (right, y),
            (corner, bottom),
            (left, bottom),
        ],
        &paint,
    );
}

/// Draws the mark of an event. If `fails` is true, the mark uses the colour of a violation.
pub(super) fn mark(canvas: &mut Canvas, kind: MarkKind, at: Point, fails: bool) {
    let ink = if fails {
        Colour::VIOLATION
    } else {
        Colour::SERVER
    };
    // A badge is a letter in a box. Its last two arguments are the colours of the box and the letter, and the radius of the
    // corners.
    match kind {
        MarkKind::Read => canvas.badge(at, "R", (Colour::BACKGROUND, ink), 8),
        MarkKind::Write => canvas.badge(at, "W", (ink, Colour::BACKGROUND), 0),
        MarkKind::Effect => canvas.badge(at, "E", (ink, Colour::BACKGROUND), 8),
        MarkKind::Attempt => canvas.badge(at, "?", (Colour::BACKGROUND, ink), 8),
        MarkKind::Refused => canvas.symbol(at, Symbol::Refused, ink),
        MarkKind::Lost => canvas.cross(at),
        MarkKind::Crash => canvas.symbol(at, Symbol::Crash, ink),
        MarkKind::Fault => canvas.symbol(at, Symbol::Fault, ink),
    }
}

/// Shades a part of the strip from `top` to the axis, which becomes a zigzag there.
pub(super) fn axis_break(canvas: &mut Canvas, (left, right): (f64, f64), top: f64, axis: f64) {
    canvas.tint(
        (left, top),
        (right - left, axis + 3.0 - top),
        Colour::SHADE,
        1.0,
    );
    // The corners of the zigzag are 3 pixels apart, and alternate between 2.5 pixels above and below the axis.
    let corners = (0..).map(|it| {
        (
            left + 1.5 + 3.0 * f64::from(it),
            axis - 2.5 + 5.0 * f64::from(it % 2),
        )
    });
    let corners = corners.take_while(|it| it.0 < right);
    let points = [(left, axis)]
        .into_iter()
        .chain(corners)
        .chain([(right, axis)]);
    canvas.polyline(&Vec::from_iter(points), Colour::SERVER);
}
