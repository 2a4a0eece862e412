//! Renders a trace as an SVG swimlane diagram, with time running to the right.
//!
//! The SVG is self-contained and embeddable: no style sheet, script or class names. Colours are
//! based on the colour-blind-safe Okabe-Ito palette, and never carry information alone.

mod arrows;
mod lanes;
mod leases;
mod paint;
mod scene;

use fencepost_language::document::wording::counted;

use super::{Trace, time};
use paint::{Canvas, Colour};
use scene::Scene;

/// A rendered SVG and the geometry of its steps.
#[derive(Clone, Debug)]
pub struct Picture {
    /// The picture as SVG.
    pub svg: String,
    /// Width in pixels.
    pub width: f64,
    /// The x range of each step. Folded steps share one.
    pub places: Vec<(f64, f64)>,
    /// The y range of the lanes.
    pub lanes: (f64, f64),
}

/// Renders the trace's steps, leases, pauses, values and violations.
#[must_use]
pub fn draw(trace: &Trace) -> String {
    picture(trace, "").svg
}

/// Like [`draw`], with geometry. `id` must be unique among the pictures on a page.
#[must_use]
pub fn picture(trace: &Trace, id: &str) -> Picture {
    let scene = Scene::new(trace);
    Picture {
        svg: paint(trace, &scene, id),
        width: scene.width,
        places: (0..trace.steps.len())
            .filter_map(|position| scene.slot_of(position))
            .map(|slot| (slot.left, slot.right))
            .collect(),
        lanes: (scene::TOP, scene.axis),
    }
}

fn paint(trace: &Trace, scene: &Scene<'_>, id: &str) -> String {
    let size = (scene.width, scene.height);
    let mut canvas = Canvas::new(size, id, "Timeline", &description(trace));
    lanes::draw_background(scene, &mut canvas);
    arrows::draw(scene, &mut canvas);
    leases::draw(scene, &mut canvas);
    lanes::draw(scene, &mut canvas);
    draw_loop(scene, &mut canvas);
    for (line, y) in scene.legend_text().iter().zip(scene.legend_lines()) {
        canvas.text(scene::LEFT, y, line, Colour::FAINT);
    }
    if scene.slots.is_empty() {
        canvas.text(
            scene::LEFT,
            scene::TOP - 12.0,
            "nothing has happened yet",
            Colour::FAINT,
        );
    }
    canvas.finish()
}

fn description(trace: &Trace) -> String {
    format!(
        "{} from {} to {}, with {}",
        counted(trace.steps.len(), "event"),
        time::instant(trace.program(), 0),
        time::instant(trace.program(), trace.last_tick()),
        trace.faults()
    )
}

/// Brackets the cycle of a lasso.
fn draw_loop(scene: &Scene<'_>, canvas: &mut Canvas) {
    let Some(from) = scene.loop_from else { return };
    let y = scene::TOP - 14.0;
    canvas.line((from, y), (scene.right, y), Colour::VIOLATION, 2.0);
    canvas.line((from, y), (from, y + 8.0), Colour::VIOLATION, 2.0);
    canvas.line(
        (scene.right, y),
        (scene.right, y + 8.0),
        Colour::VIOLATION,
        2.0,
    );
    canvas.text(from, y - 5.0, "repeats for ever", Colour::VIOLATION);
}
