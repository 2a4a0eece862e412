//! Draws messages as SVG arrows from the send to the delivery or loss.

use fencepost_language::program::{ClientId, Program, ServerId, ServiceId};
use fencepost_semantics::interpreter::Response;

use super::paint::{Canvas, Colour, Point};
use super::scene::{SERVER_ROW, Scene};
use crate::calls::{self, Stage, Tracked};

/// Distance between a mark's centre and an arrow's end.
const GAP: f64 = 7.0;

/// Clearance of an arrow that stays within a lane.
const ABOVE: f64 = 6.0;

/// A request or reply on a delayed network.
struct Message {
    client: ClientId,
    /// The sender, if it is a server.
    from: Option<(ServiceId, ServerId)>,
    service: ServiceId,
    server: ServerId,
    /// The position of the sending step.
    sent: usize,
    /// The position of the delivery or loss.
    ended: usize,
    is_reply: bool,
    is_lost: bool,
    is_refused: bool,
}

impl Message {
    fn of(program: &Program, tracked: &Tracked) -> Option<Message> {
        let (call, (sent, previous)) = (&tracked.call, tracked.previous?);
        let is_reply = matches!(call.stage, Stage::ReplyLost | Stage::ReplyDelivered);
        let link = program.network.links[program.network.link_of(call.thread)?];
        (is_reply || previous == Stage::Sent).then(|| Message {
            client: program.client_of(call.thread),
            from: link.from.server,
            service: call.service,
            server: call.server,
            sent,
            ended: tracked.position,
            is_reply,
            is_lost: matches!(call.stage, Stage::RequestLost | Stage::ReplyLost),
            is_refused: call.stage == Stage::Executed(Response::No),
        })
    }
}

pub(super) fn draw(scene: &Scene<'_>, canvas: &mut Canvas) {
    let mut drawn: Vec<(Point, Point)> = Vec::new();
    let calls = calls::tracked(scene.trace);
    for message in calls
        .iter()
        .filter_map(|it| Message::of(scene.trace.program(), it))
    {
        let Some((from, to)) = ends(scene, &message) else {
            continue;
        };
        // Servers that share a lane share an arrow.
        if drawn.contains(&(from, to)) {
            continue;
        }
        drawn.push((from, to));
        canvas.has_halo = true;
        draw_message(canvas, &message, from, to);
    }
}

fn draw_message(canvas: &mut Canvas, message: &Message, from: Point, to: Point) {
    let colour = Colour::of_client(message.client);
    let length = (to.0 - from.0).hypot(to.1 - from.1);
    if length <= 2.0 * GAP {
        return;
    }
    if from.1.to_bits() == to.1.to_bits() {
        return draw_within_lane(canvas, message, from, to);
    }
    let at = |distance: f64| {
        let share = distance / length;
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
    match message.is_reply {
        true => canvas.dashed(at(GAP), end, colour, 1.2),
        false => canvas.line(at(GAP), end, colour, 1.2),
    }
    match message.is_lost {
        true => canvas.cross(end, colour),
        false => canvas.head(at(length - GAP - 7.0), end, colour),
    }
    if message.is_refused {
        canvas.cross(to, colour);
    }
}

/// Routes a message within one service above that lane's marks.
fn draw_within_lane(canvas: &mut Canvas, message: &Message, from: Point, to: Point) {
    let colour = Colour::of_client(message.client);
    let height = from.1 - GAP - ABOVE;
    let (up, down) = ((from.0 + ABOVE, height), (to.0 - ABOVE, height));
    canvas.line((from.0 + 3.0, from.1 - GAP), up, colour, 1.2);
    if message.is_lost {
        let middle = f64::midpoint(up.0, down.0);
        canvas.line(up, (middle, height), colour, 1.2);
        canvas.cross((middle, height), colour);
        return;
    }
    canvas.line(up, down, colour, 1.2);
    canvas.head(down, (to.0 - 3.0, to.1 - GAP), colour);
}

/// An arrow's endpoints; `None` if a lane is not drawn.
fn ends(scene: &Scene<'_>, message: &Message) -> Option<(Point, Point)> {
    if scene.slot_of(message.sent)?.row.is_repetition
        && scene.slot_of(message.ended)?.row.is_repetition
    {
        return None;
    }
    let lane = scene
        .clients
        .iter()
        .find(|(client, _)| *client == message.client)?;
    let client = lane.1 + 24.0;
    if message.is_reply {
        let from = scene.slot_of(message.sent)?.mark();
        let to = reply_end(scene, message.ended, message.client)?;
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

/// The y of a server's marks: its service's lane, or else its lease row.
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

/// The x at which a reply ends: the client's next step in that tick, or else the tick's start.
fn reply_end(scene: &Scene<'_>, position: usize, client: ClientId) -> Option<f64> {
    let tick = scene.trace.steps[position].tick;
    let next_step = scene.slots.iter().find(|slot| {
        let row = &slot.row;
        row.position >= position
            && row.tick == tick
            && row.actions.iter().any(|(actor, ..)| *actor == client)
    });
    let begins = || scene.begin_of(tick);
    next_step.map(super::scene::Slot::mark).or_else(begins)
}
