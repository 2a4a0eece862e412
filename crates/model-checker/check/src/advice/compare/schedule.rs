//! A [`Schedule`] holds the steps of a counterexample that a replay has to follow in another
//! configuration, for example with a fix. Where that configuration has additional steps, the
//! schedule suggests which choices they should make.
//!
//! A *move* is a step with its *actor*, which is the thread, message or timer that takes it, and
//! its *facts*, which are its outcomes. A replay must reproduce the *essential* facts. Two facts
//! have the same *topic* if they are about the same kind of event of the same client. A step is
//! *due* if it must happen before more time can pass.

use fencepost_language::program::ClientId;
use fencepost_semantics::interpreter::Event;
use fencepost_trace::Trace;

use super::facts::{self, Fact};
use super::rerun::{Move, Rerun};

/// How many steps ahead and back the search for a similar step looks.
const HORIZON: usize = 200;

pub(super) struct Schedule {
    moves: Vec<Move>,
    /// The name of the client that takes each step, or that the step's fault affects.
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

    /// Whether the other configuration does not have the step `at`. This is assumed if the step has
    /// no essential fact, and the `actual` facts, which its actor would produce in the replay,
    /// already match that actor's next essential step.
    pub(super) fn is_left_out(&self, at: usize, actual: &[Fact]) -> bool {
        let is_essential = |it: &Move| it.facts.iter().any(Fact::is_essential);
        let wanted = self.at(at);
        let mut own = self.ahead(at).filter(|it| it.actor == wanted.actor);
        !is_essential(wanted)
            && own
                .find(|it| is_essential(it))
                .is_some_and(|next| facts::missing(&facts::needed(&next.facts), actual).is_empty())
    }

    /// Whether the `refused` call is not part of the step `at`, and succeeds in a later step.
    pub(super) fn succeeds_only_after(&self, at: usize, refused: &Fact) -> bool {
        let mut later = self.ahead(at + 1).flat_map(|it| &it.facts);
        !self.at(at).facts.iter().any(|it| it.has_topic_of(refused))
            && later.any(|it| it.has_topic_of(refused) && !it.is_refusal())
    }

    /// Returns a due step of the replay, with the choices that its actor makes next in the
    /// schedule, or else made last. If the next thing that happens to the actor's client in the
    /// schedule is a pause, returns that pause instead.
    pub(super) fn due_step(&self, at: usize, run: &Rerun) -> Option<Move> {
        let actor = run.due()?;
        // Each item is a move and the name of its client.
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
