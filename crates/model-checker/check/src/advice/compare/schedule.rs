//! [`Schedule`]: the steps to follow, and what they suggest where the other configuration has steps of its own.

use fencepost_language::program::ClientId;
use fencepost_semantics::interpreter::Event;
use fencepost_trace::Trace;

use super::facts::{self, Fact};
use super::rerun::{Move, Rerun};

/// How many steps ahead and back a similar one is looked for.
const HORIZON: usize = 200;

pub(super) struct Schedule {
    moves: Vec<Move>,
    /// The client that each step concerns, also by a fault.
    clients: Vec<Option<String>>,
}

impl Schedule {
    pub(super) fn of(trace: &Trace) -> Schedule {
        let program = trace.program();
        let steps = trace.steps.iter().enumerate();
        let moves =
            steps.map_while(|(at, it)| Move::new(&trace.model, trace.before(at), &it.event));
        let name = |client: ClientId| program.clients[client].name.clone();
        let clients = trace.steps.iter().map(|it| it.client(program).map(name));
        Schedule {
            moves: moves.collect(),
            clients: clients.collect(),
        }
    }

    pub(super) fn len(&self) -> usize {
        self.moves.len()
    }

    pub(super) fn at(&self, position: usize) -> &Move {
        &self.moves[position]
    }

    /// The client that a step concerns.
    pub(super) fn client(&self, position: usize) -> Option<&str> {
        self.clients[position].as_deref()
    }

    fn ahead(&self, from: usize) -> impl Iterator<Item = &Move> {
        self.moves[from..].iter().take(HORIZON)
    }

    /// Whether the other configuration lacks this step: it has nothing essential, and its actor would do the `actual`
    /// facts of its next essential step instead.
    pub(super) fn is_left_out(&self, at: usize, actual: &[Fact]) -> bool {
        let is_essential = |it: &Move| it.facts.iter().any(Fact::is_essential);
        let wanted = self.at(at);
        let mut own = self.ahead(at).filter(|it| it.actor == wanted.actor);
        !is_essential(wanted)
            && own
                .find(|it| is_essential(it))
                .is_some_and(|next| facts::missing(&facts::needed(&next.facts), actual).is_empty())
    }

    /// Whether the `refused` call is no part of this step, and succeeds in a later one.
    pub(super) fn succeeds_only_after(&self, at: usize, refused: &Fact) -> bool {
        let mut later = self.ahead(at + 1).flat_map(|it| &it.facts);
        !self.at(at).facts.iter().any(|it| it.has_topic_of(refused))
            && later.any(|it| it.has_topic_of(refused) && !it.is_refusal())
    }

    /// A step that keeps time from passing, with the choices that its actor makes next in the schedule, or made last.
    /// If the next thing that happens to its client is a pause, that begins instead.
    pub(super) fn due_step(&self, at: usize, run: &Rerun) -> Option<Move> {
        let actor = run.due()?;
        let mut concerned = self.ahead(at).zip(&self.clients[at..]);
        if let Some((next, _)) = concerned.find(|it| it.1.is_some() && *it.1 == actor.client)
            && matches!(next.step.event, Event::Pause(_))
            && actor.is_thread
            && let Some(pause) = run.best(&next.actor, Some(next))
        {
            return Some(pause);
        }
        let past = self.moves[..at].iter().rev().take(HORIZON);
        run.best(
            &actor,
            self.ahead(at).chain(past).find(|it| it.actor == actor),
        )
    }
}
