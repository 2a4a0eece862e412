//! Draws the timeline of an execution as SVG. Each actor has a vertical line, its *lane*, and time runs down. Each row shows a
//! step, with arrows for messages, bars for leases, pauses and crashes, and the step's text to the right of the lanes.

use fencepost_escape::markup;

use super::timeline::{Row, Timeline};
use crate::semantics::step::Input;

/// The height of a row. All sizes are in pixels.
const ROW: usize = 22;
/// The estimated width of a character.
const CHARACTER: usize = 7;
/// The width of the left margin, which shows the times.
const MARGIN: usize = 72;
const INK: &str = "#1c2733";
const LEASE: &str = "#2e9e6b";
const PAUSED: &str = "#f0b429";
const DOWN: &str = "#9aa5b1";
const VIOLATION: &str = "#c81e1e";

pub(crate) fn svg(timeline: &Timeline<'_>) -> String {
    let mut body = text(6, ROW, INK, "time");
    let bottom = (timeline.rows.len() + 2) * ROW;
    // `lanes` has the x coordinate of each actor's line, and `left` is where the next lane, or finally the text, begins.
    let (mut lanes, mut left) = (Vec::new(), MARGIN);
    for name in &timeline.plan.machine.settings.names {
        let width = name.chars().count().max(4) * CHARACTER + 8;
        let x = left + width / 2;
        body += &format!("<g text-anchor='middle'>{}</g>", text(x, ROW, INK, name));
        body += &format!("<path d='M{x} {}V{bottom}' stroke='#d5dbe1'/>", ROW + 10);
        lanes.push(x);
        left += width;
    }
    for (index, row) in timeline.rows.iter().enumerate() {
        let y = (index + 2) * ROW;
        let colour = if row.is_violation { VIOLATION } else { INK };
        body += &bars(row, &lanes, y);
        body += &arrows(row, &lanes, y);
        body += &text(6, y, INK, &row.time);
        body += &text(left + 8, y, colour, &row.text);
    }
    let legend = [(LEASE, "has a lease"), (PAUSED, "paused"), (DOWN, "down")];
    for (index, (colour, label)) in legend.into_iter().enumerate() {
        let x = MARGIN + index * 110;
        body += &bar(x, bottom + ROW / 2, colour);
        body += &text(x + 14, bottom + ROW, INK, label);
    }
    let longest = timeline
        .rows
        .iter()
        .map(|it| it.text.chars().count())
        .fold(40, usize::max);
    let (width, height) = (left + 16 + longest * CHARACTER, bottom + 2 * ROW);
    format!(
        "<svg xmlns='http://www.w3.org/2000/svg' viewBox='0 0 {width} {height}' font-family='sans-serif' \
         font-size='13' style='background:white;width:100%;max-width:{width}px'>{body}</svg>"
    )
}

/// Draws the bars that mark leases, pauses and crashes in one row. `lanes` has the x coordinate of each actor.
fn bars(row: &Row, lanes: &[usize], y: usize) -> String {
    let mut bars = String::new();
    for leases in row.world.ledger.leases_by_client() {
        bars += &bar(lanes[leases[0].client] - 9, y, LEASE);
    }
    for (x, process) in lanes.iter().zip(&row.world.actors) {
        if process.pause.is_some() {
            bars += &bar(x + 1, y, PAUSED);
        } else if process.state.is_none() {
            bars += &bar(x + 1, y, DOWN);
        }
    }
    bars
}

/// Draws an arrow for each message of the row, dashed if the message is lost, and a dot for any other move.
fn arrows(row: &Row, lanes: &[usize], y: usize) -> String {
    let shapes = row.moves.iter().map(|made| {
        let x = lanes[made.actor];
        let (from, dashes) = match &made.input {
            Input::Receive(it) | Input::ReceiveCopy(it) => (lanes[it.src], "none"),
            Input::Lose(it) => (lanes[it.src], "3"),
            _ => return format!("<circle cx='{x}' cy='{y}' r='3' fill='{INK}'/>"),
        };
        // The horizontal distance from the tip of the arrowhead to its base.
        let back = if from < x { -8 } else { 8 };
        format!(
            "<path d='M{from} {y}H{x}' stroke='{INK}' stroke-dasharray='{dashes}'/>\
             <path d='M{x} {y}l{back} -4v8z' fill='{INK}'/>"
        )
    });
    shapes.collect()
}

fn bar(x: usize, y: usize, colour: &str) -> String {
    format!(
        "<rect x='{x}' y='{y}' width='8' height='{ROW}' fill='{colour}' shape-rendering='crispEdges'/>"
    )
}

fn text(x: usize, y: usize, colour: &str, content: &str) -> String {
    format!(
        "<text x='{x}' y='{y}' dy='4' fill='{colour}'>{}</text>",
        markup(content)
    )
}
