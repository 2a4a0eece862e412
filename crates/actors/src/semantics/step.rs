//! Which steps a state allows.

use std::time::Duration;

use super::settings::{FaultKind, Settings};
use super::value::Value;
use super::world::World;
use crate::limit::Limit;

#[derive(Clone, Debug, PartialEq)]
pub(crate) enum Step {
    Tick,
    /// One move, or the matching moves of the actors in lockstep.
    Moves(Vec<Move>),
}

/// What happens to one actor.
#[derive(Clone, Debug, PartialEq)]
pub(crate) struct Move {
    pub(crate) actor: usize,
    pub(crate) input: Input,
    /// Whether time must wait for it.
    is_due: bool,
    /// The index of the fault that it uses up.
    pub(crate) fault: Option<usize>,
}

#[derive(Clone, Debug, PartialEq)]
pub(crate) enum Input {
    Start,
    Receive(Envelope),
    /// The message also stays in flight.
    ReceiveCopy(Envelope),
    Lose(Envelope),
    Timeout(Value),
    Choose(String, Value),
    Pause(Limit<Duration>),
    Resume,
    Crash,
    Restart,
}

#[derive(Clone, Debug, PartialEq)]
pub(crate) struct Envelope {
    pub(crate) src: usize,
    /// The number of earlier messages on its link.
    pub(crate) position: usize,
    pub(crate) msg: Value,
}

impl Step {
    pub(crate) fn is_due(&self) -> bool {
        matches!(self, Step::Moves(moves) if moves.iter().any(|it| it.is_due))
    }
}

impl Move {
    pub(crate) fn new(actor: usize, input: Input) -> Self {
        Move {
            actor,
            input,
            is_due: false,
            fault: None,
        }
    }

    fn within(mut self, deadline: Limit<u32>) -> Self {
        self.is_due = deadline.is_zero();
        self
    }

    /// Whether the moves differ only in which of the `servers` takes part.
    fn matches(&self, other: &Move, servers: &[usize]) -> bool {
        let are_peers = |a, b| a != b && servers.contains(&a) && servers.contains(&b);
        match (&self.input, &other.input) {
            (Input::Timeout(a), Input::Timeout(b)) => a == b && are_peers(self.actor, other.actor),
            (Input::Receive(a), Input::Receive(b)) => {
                let is_call = a.src == b.src && are_peers(self.actor, other.actor);
                let is_reply = self.actor == other.actor && are_peers(a.src, b.src);
                a.msg == b.msg && (is_call || is_reply)
            }
            _ => false,
        }
    }
}

pub(crate) fn enabled(settings: &Settings, world: &World) -> Vec<Step> {
    if world.failure.is_some() {
        return Vec::new();
    }
    let moves = ordinary_moves(settings, world);
    let faults = faults(settings, world, &moves);
    let mut groups: Vec<Vec<Move>> = Vec::new();
    for next in moves.into_iter().chain(faults) {
        let matches = |it: &Move| it.matches(&next, &settings.lockstep);
        match groups.iter_mut().find(|group| group.iter().all(matches)) {
            Some(group) => group.push(next),
            None => groups.push(vec![next]),
        }
    }
    let mut steps: Vec<_> = groups.into_iter().map(Step::Moves).collect();
    if settings.tick.is_some() && !steps.iter().any(Step::is_due) {
        steps.push(Step::Tick);
    }
    steps
}

fn ordinary_moves(settings: &Settings, world: &World) -> Vec<Move> {
    let mut moves = Vec::new();
    for link in world.network.links() {
        let deliverable = if settings.reordering {
            link
        } else {
            &link[..1]
        };
        for (position, it) in deliverable.iter().enumerate() {
            let envelope = Envelope {
                src: it.src,
                position,
                msg: it.msg.clone(),
            };
            let input = match world.actors[it.dst].state {
                Some(_) => Input::Receive(envelope),
                None => Input::Lose(envelope),
            };
            moves.push(Move::new(it.dst, input).within(it.deadline));
        }
    }
    for it in world.timers.iter().filter(|it| it.earliest == 0) {
        moves.push(Move::new(it.actor, Input::Timeout(it.timer.clone())).within(it.deadline));
    }
    for it in &world.choices {
        for option in &it.options {
            moves.push(Move::new(
                it.actor,
                Input::Choose(it.key.clone(), option.clone()),
            ));
        }
    }
    moves.retain(|it| !world.is_paused(it.actor));
    for (actor, process) in world.actors.iter().enumerate() {
        if let Some(pause) = process.pause.filter(|it| it.has_lasted_a_tick) {
            moves.push(Move::new(actor, Input::Resume).within(pause.deadline));
        } else if process.state.is_none() {
            moves.push(Move::new(actor, Input::Restart));
        }
    }
    moves
}

/// A message is lost only where it could be received instead. No actor can tell that from an earlier loss.
fn faults(settings: &Settings, world: &World, moves: &[Move]) -> Vec<Move> {
    let deliveries = moves.iter().filter_map(|it| match &it.input {
        Input::Receive(envelope) => Some((it.actor, envelope.clone())),
        _ => None,
    });
    let mut faults = Vec::new();
    for (index, fault) in settings.faults.iter().enumerate() {
        let mut add = |actor, input| {
            faults.push(Move {
                fault: Some(index),
                ..Move::new(actor, input)
            });
        };
        match &fault.kind {
            _ if world.faults_left[index].is_zero() => {}
            FaultKind::Loss => deliveries
                .clone()
                .for_each(|(dst, it)| add(dst, Input::Lose(it))),
            FaultKind::Duplicate => deliveries
                .clone()
                .for_each(|(dst, it)| add(dst, Input::ReceiveCopy(it))),
            FaultKind::Crash(actors) => {
                for actor in actors
                    .iter()
                    .filter(|it| world.actors[**it].state.is_some())
                {
                    add(*actor, Input::Crash);
                }
            }
            FaultKind::Pause(_, Limit::AtMost(Duration::ZERO)) => {}
            FaultKind::Pause(actors, length) => {
                if let Some(actor) = next_to_pause(settings, moves).filter(|it| actors.contains(it))
                {
                    add(actor, Input::Pause(*length));
                }
            }
        }
    }
    faults
}

/// A pause matters only if time passes while its actor has a step due. So every pause can be postponed until just
/// before such a tick, when all actors with a due step pause, in any fixed order.
fn next_to_pause(settings: &Settings, moves: &[Move]) -> Option<usize> {
    let can_wait = |due: &Move| {
        let mut kinds = settings.faults.iter().map(|it| &it.kind);
        matches!(due.input, Input::Receive(_) | Input::Timeout(_))
            && kinds
                .any(|it| matches!(it, FaultKind::Pause(actors, _) if actors.contains(&due.actor)))
    };
    let mut due = moves.iter().filter(|it| it.is_due);
    let first = due.clone().next()?;
    due.all(can_wait).then_some(first.actor)
}
