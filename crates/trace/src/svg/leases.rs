//! Draws leases as SVG bars, with a filled start and an open end.

use fencepost_semantics::interpreter::{ClearedBy, Observation};

use super::paint::{Canvas, Colour};
use super::scene::{LEFT, SERVER_ROW, Scene, ServerLane, lease_label};
use crate::phrase::{self, capital};
use crate::{LeaseEnd, LeaseInterval};

pub(super) fn draw(scene: &Scene<'_>, canvas: &mut Canvas) {
    for lane in &scene.servers {
        draw_lane(scene, canvas, lane);
    }
    for slot in &scene.slots {
        if let Some(mark) = &slot.lock_mark {
            canvas.bold(slot.left + 4.0, scene.lock_mark, mark, Colour::VIOLATION);
        }
    }
}

fn draw_lane(scene: &Scene<'_>, canvas: &mut Canvas, lane: &ServerLane<'_>) {
    canvas.bold(LEFT, lane.top + 8.0, &name_of(scene, lane), Colour::FAINT);
    for (granted, lease, row) in &lane.leases {
        let y = lane.top + 30.0 + f64::from(*row) * SERVER_ROW;
        draw_lease(scene, canvas, y, *granted, lease);
    }
}

/// "Coordinator", "Servers 1, 2 of 3"; of which lock, where there are several.
fn name_of(scene: &Scene<'_>, lane: &ServerLane<'_>) -> String {
    let program = scene.trace.program();
    let lock = &program.locks[usize::from(lane.lock)];
    let servers = || phrase::servers(program, lane.lock, &lane.servers);
    match (program.locks.len(), phrase::servers_of(program, lane.lock)) {
        (1, 1) => capital(&phrase::service(program, lock.service)),
        (1, _) => capital(&servers()),
        (_, 1) => phrase::plain(&lock.name),
        _ => format!("{}: {}", phrase::plain(&lock.name), servers()),
    }
}

fn draw_lease(
    scene: &Scene<'_>,
    canvas: &mut Canvas,
    y: f64,
    granted: usize,
    lease: &LeaseInterval,
) {
    let Some(slot) = scene.slot_of(granted) else {
        return;
    };
    let colour = Colour::of_client(lease.client);
    let begin = slot.mark();
    match end_of(scene, granted, lease) {
        Some(end) => {
            let end = end.max(begin);
            canvas.line((begin, y), (end, y), colour, 4.0);
            canvas.ring((end, y), 4.0, colour);
        }
        None => {
            canvas.line((begin, y), (scene.right, y), colour, 4.0);
            canvas.dashed((scene.right, y), (scene.width - 6.0, y), colour, 4.0);
        }
    }
    canvas.disc((begin, y), 4.5, colour);
    canvas.text(
        slot.left + 4.0,
        y - 7.0,
        &lease_label(scene.trace, lease),
        Colour::TEXT,
    );
}

/// The x of a lease's end; `None` beyond the picture.
fn end_of(scene: &Scene<'_>, granted: usize, lease: &LeaseInterval) -> Option<f64> {
    let end = lease.end?;
    let given_back = lease.ended == Some(LeaseEnd::Released) && lease.end != lease.promised;
    if given_back {
        let releases = |seen: &Observation| {
            matches!(seen, Observation::Cleared { lock, server, client, by: ClearedBy::Client(by), .. }
                if (*lock, *server, *client, *by)
                    == (lease.lock, lease.server, lease.client, lease.client))
        };
        let position = scene.trace.steps[granted..]
            .iter()
            .position(|step| step.seen.iter().any(releases))?;
        return scene
            .slot_of(granted + position)
            .map(super::scene::Slot::mark);
    }
    scene.begin_of(end)
}
