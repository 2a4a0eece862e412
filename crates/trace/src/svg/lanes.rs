//! Draws the SVG's time axis and its client and service lanes.

use fencepost_language::program::ClientId;

use super::paint::{Canvas, Colour, LINE, Point, text_width};
use super::scene::{HEAD, LEFT, Scene, Slot, TOP, fold_label, time_label};
use crate::phrase;
use crate::timeline::cell::TextStyle;
use crate::timeline::row::Row;

/// The grid, ticks and violation highlights.
pub(super) fn draw_background(scene: &Scene<'_>, canvas: &mut Canvas) {
    canvas.line(
        (LEFT, scene.axis),
        (scene.right, scene.axis),
        Colour::FAINT,
        1.0,
    );
    let lanes = scene.clients.iter().map(|(_, top)| *top);
    let tops = lanes.chain(scene.servers.iter().map(|lane| lane.top));
    for top in tops.chain(scene.services.iter().map(|(_, top)| *top)) {
        let y = top - 5.0;
        canvas.line((LEFT, y), (scene.right, y), Colour::GRID, 1.0);
    }
    let mut last = None;
    for slot in &scene.slots {
        if slot.is_violation {
            let size = (slot.right - slot.left, scene.axis - TOP);
            canvas.tint((slot.left, TOP), size, Colour::VIOLATION, 0.12);
        }
        draw_ticks(scene, canvas, slot, last);
        last = Some(slot.last_tick());
    }
}

fn draw_ticks(scene: &Scene<'_>, canvas: &mut Canvas, slot: &Slot, last: Option<u64>) {
    let y = scene.axis;
    if let Some(ticks) = slot.row.folded {
        let x = slot.middle();
        canvas.tint((x - 4.0, y - 3.0), (8.0, 6.0), Colour::BACKGROUND, 1.0);
        canvas.line((x - 7.0, y + 5.0), (x - 1.0, y - 5.0), Colour::FAINT, 1.5);
        canvas.line((x + 1.0, y + 5.0), (x + 7.0, y - 5.0), Colour::FAINT, 1.5);
        canvas.text(
            slot.left + 6.0,
            y + 18.0,
            &fold_label(scene.trace, ticks),
            Colour::FAINT,
        );
    } else if last != Some(slot.row.tick) {
        let label = time_label(scene.trace, slot.row.tick);
        canvas.text(slot.left + 4.0, y + 18.0, &label, Colour::TEXT);
    }
    for (label, line) in slot.clocks.iter().zip(1_u8..) {
        let y = y + 18.0 + f64::from(line) * LINE;
        canvas.text(slot.left + 4.0, y, label, Colour::FAINT);
    }
    if last != Some(slot.row.tick) {
        canvas.line((slot.left, TOP), (slot.left, y + 6.0), Colour::GRID, 1.0);
    }
}

pub(super) fn draw(scene: &Scene<'_>, canvas: &mut Canvas) {
    for (lane, (client, top)) in scene.clients.iter().enumerate() {
        let name = phrase::name(scene.trace.program(), *client);
        canvas.bold(LEFT, top + 8.0, &name, Colour::TEXT);
        draw_spans(scene, canvas, *top, "zzz", |row| {
            row.paused.contains(client)
        });
        draw_spans(scene, canvas, *top, "down", |row| row.down.contains(client));
        for slot in &scene.slots {
            draw_action(canvas, slot, &slot.labels[lane], *client, *top);
        }
    }
    for (lane, (service, top)) in scene.services.iter().enumerate() {
        let name = phrase::capital(&phrase::service(scene.trace.program(), *service));
        canvas.bold(LEFT, top + 8.0, &name, Colour::FAINT);
        for slot in &scene.slots {
            draw_service(canvas, slot, &slot.services[lane], *top);
        }
    }
}

/// Hatches the spans in which a client is paused or down.
fn draw_spans(
    scene: &Scene<'_>,
    canvas: &mut Canvas,
    top: f64,
    words: &str,
    is_inactive: impl Fn(&Row) -> bool,
) {
    let mut from = None;
    for slot in &scene.slots {
        match (is_inactive(&slot.row), from) {
            (true, None) => from = Some(slot.mark()),
            (false, Some(begin)) => {
                draw_span(canvas, begin, slot.left, top, words);
                from = None;
            }
            _ => {}
        }
    }
    if let Some(begin) = from {
        draw_span(canvas, begin, scene.right, top, words);
    }
}

fn draw_span(canvas: &mut Canvas, from: f64, to: f64, top: f64, words: &str) {
    canvas.hatched((from, top + 17.0), (to - from, 14.0));
    let middle = f64::midpoint(from, to);
    let half = (text_width(words) / 2.0).floor();
    let paper = half + 4.0;
    canvas.tint(
        (middle - paper, top + 19.0),
        (2.0 * paper, 10.0),
        Colour::BACKGROUND,
        0.9,
    );
    canvas.text(middle - half, top + 28.0, words, Colour::TEXT);
}

fn draw_action(
    canvas: &mut Canvas,
    slot: &Slot,
    label: &[(String, TextStyle)],
    client: ClientId,
    top: f64,
) {
    let Some((_, style)) = label.first() else {
        return;
    };
    let at = (slot.mark(), top + 24.0);
    let colour = Colour::of_client(client);
    match style {
        TextStyle::Violation => {
            canvas.ring(at, 8.0, Colour::VIOLATION);
            canvas.disc(at, 4.5, Colour::VIOLATION);
        }
        TextStyle::Refused => canvas.cross(at, colour),
        TextStyle::Plain | TextStyle::Title | TextStyle::Idle | TextStyle::Note => {
            canvas.disc(at, 4.5, colour);
        }
    }
    draw_label(canvas, (slot.left + 4.0, top + HEAD + LINE), label);
}

fn draw_label(canvas: &mut Canvas, at: Point, label: &[(String, TextStyle)]) {
    let (x, mut y) = at;
    for (line, style) in label {
        match style {
            TextStyle::Violation => canvas.bold(x, y, line, Colour::VIOLATION),
            TextStyle::Idle => canvas.text(x, y, line, Colour::FAINT),
            TextStyle::Note => canvas.bold(x, y, line, Colour::FAINT),
            TextStyle::Plain | TextStyle::Title | TextStyle::Refused => {
                canvas.text(x, y, line, Colour::TEXT);
            }
        }
        y += LINE;
    }
}

fn draw_service(canvas: &mut Canvas, slot: &Slot, label: &[(String, TextStyle)], top: f64) {
    let Some((_, style)) = label.first() else {
        return;
    };
    let at = (slot.mark(), top + 24.0);
    let colour = if slot.is_violation {
        Colour::VIOLATION
    } else {
        Colour::TEXT
    };
    match style {
        TextStyle::Refused => canvas.cross(at, colour),
        _ if slot.row.is_write => canvas.tint((at.0 - 6.0, at.1 - 6.0), (12.0, 12.0), colour, 1.0),
        _ => canvas.ring(at, 4.0, colour),
    }
    draw_label(canvas, (slot.left + 4.0, top + HEAD + LINE), label);
}
