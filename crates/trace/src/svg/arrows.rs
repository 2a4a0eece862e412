//! Messages as arrows from lane to lane: from where each was sent to where it arrived.

use fencepost_language::program::{ClientId, ServerId, ServiceId};

use super::paint::{Canvas, Ink, Point};
use super::scene::{SERVER_ROW, Scene};
use crate::messages::{self, Message};

/// So far from the middle of a mark an arrow begins and ends.
const GAP: f64 = 7.0;

/// So far above the marks of a lane an arrow goes that stays in it.
const ABOVE: f64 = 6.0;

pub(super) fn draw(scene: &Scene<'_>, canvas: &mut Canvas) {
    let mut drawn: Vec<(Point, Point)> = Vec::new();
    for message in messages::of(scene.trace) {
        let Some((from, to)) = ends(scene, &message) else {
            continue;
        };
        // Servers that behave alike share a lane, and what is sent to them an arrow.
        if drawn.contains(&(from, to)) {
            continue;
        }
        drawn.push((from, to));
        canvas.has_rims = true;
        draw_message(canvas, &message, from, to);
    }
}

fn draw_message(canvas: &mut Canvas, message: &Message, from: Point, to: Point) {
    let ink = Ink::of_client(message.client);
    let length = (to.0 - from.0).hypot(to.1 - from.1);
    if length <= 2.0 * GAP {
        return;
    }
    if from.1.to_bits() == to.1.to_bits() {
        return draw_within_lane(canvas, message, from, to);
    }
    let at = |way: f64| {
        let share = way / length;
        (
            from.0 + share * (to.0 - from.0),
            from.1 + share * (to.1 - from.1),
        )
    };
    let end = if message.is_lost {
        at(length / 2.0)
    } else {
        at(length - GAP)
    };
    match message.is_answer {
        true => canvas.dashed(at(GAP), end, ink, 1.2),
        false => canvas.line(at(GAP), end, ink, 1.2),
    }
    match message.is_lost {
        true => canvas.cross(end, ink),
        false => canvas.head(at(length - GAP - 7.0), end, ink),
    }
    if message.is_refused {
        canvas.cross(to, ink);
    }
}

/// A message from server to server of one service passes above what happens there meanwhile.
fn draw_within_lane(canvas: &mut Canvas, message: &Message, from: Point, to: Point) {
    let ink = Ink::of_client(message.client);
    let height = from.1 - GAP - ABOVE;
    let (up, down) = ((from.0 + ABOVE, height), (to.0 - ABOVE, height));
    canvas.line((from.0 + 3.0, from.1 - GAP), up, ink, 1.2);
    if message.is_lost {
        let middle = f64::midpoint(up.0, down.0);
        canvas.line(up, (middle, height), ink, 1.2);
        canvas.cross((middle, height), ink);
        return;
    }
    canvas.line(up, down, ink, 1.2);
    canvas.head(down, (to.0 - 3.0, to.1 - GAP), ink);
}

/// Where a message begins and ends; `None` if one of its lanes is not in the picture.
fn ends(scene: &Scene<'_>, message: &Message) -> Option<(Point, Point)> {
    let lane = scene
        .clients
        .iter()
        .find(|(client, _)| *client == message.client)?;
    let client = lane.1 + 24.0;
    if message.is_answer {
        let from = scene.slot_of(message.sent)?.mark();
        let to = heard(scene, message.ended, message.client)?;
        return Some((
            (
                from,
                at_server(scene, (message.service, message.server), message.sent)?,
            ),
            (to, client),
        ));
    }
    let from = scene.slot_of(message.sent)?.mark();
    let to = scene.slot_of(message.ended)?.mark();
    let sender = match message.from {
        Some(server) => at_server(scene, server, message.sent)?,
        None => client,
    };
    let server = (message.service, message.server);
    Some((
        (from, sender),
        (to, at_server(scene, server, message.ended)?),
    ))
}

/// How far down the marks of a server are: in the lane of its service, or where it grants a lease.
fn at_server(
    scene: &Scene<'_>,
    (service, server): (ServiceId, ServerId),
    position: usize,
) -> Option<f64> {
    let mut services = scene.services.iter();
    if let Some((_, top)) = services.find(|(other, _)| *other == service) {
        return Some(top + 24.0);
    }
    let program = scene.trace.program();
    let lane = scene.servers.iter().find(|lane| {
        let lock = &program.locks[usize::from(lane.lock)];
        lock.service == service && (lock.shared || lane.servers.contains(&server))
    })?;
    let mut leases = lane.leases.iter();
    let row = leases
        .find(|(granted, ..)| *granted == position)
        .map_or(0, |(.., row)| *row);
    Some(lane.top + 30.0 + f64::from(row) * SERVER_ROW)
}

/// Where a client hears an answer that arrives in the step at this position: where it goes on in the same
/// tick, or else where that begins.
fn heard(scene: &Scene<'_>, position: usize, client: ClientId) -> Option<f64> {
    let tick = scene.trace.steps[position].tick;
    let goes_on = scene.slots.iter().find(|slot| {
        let row = &slot.row;
        row.position >= position
            && row.tick == tick
            && row.deeds.iter().any(|(actor, ..)| *actor == client)
    });
    let begins = || scene.begin_of(tick);
    goes_on.map(super::scene::Slot::mark).or_else(begins)
}
