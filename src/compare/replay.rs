//! Follows a schedule in another configuration, and finds the first step whose outcome differs.
//!
//! Each step of the schedule is given to the same [`Actor`], and the same time passes between the steps. The other
//! configuration may need more steps for the same facts, which a detour supplies, or fewer, so that facts come early.
//! Neither is a difference.

use fencepost_semantics::interpreter::{Event, Product, State};
use fencepost_trace::Trace;
use fencepost_trace::requests::hindrance;

use super::actor::Actor;
use super::facts::{self, Fact};
use super::run::{Move, Run};

/// A detour has at most this many steps, and this many of them are those of the thread that takes it.
const MAX_DETOUR: usize = 60;
const MAX_OWN_STEPS: usize = 6;

/// A loop is repeated until it closes, or the replay has this many further steps.
const MAX_LOOP_STEPS: usize = 600;

/// Where the replay first differs from the schedule.
#[derive(Clone, Debug)]
pub(super) struct Difference {
    /// The position in the schedule.
    pub original: usize,
    pub kind: Kind,
}

#[derive(Clone, Debug)]
pub(super) enum Kind {
    /// The step at this position of the replay has another outcome.
    Changed(usize),
    /// The step at this position is not in the schedule.
    Added(usize),
    /// Time has passed up to the step at this position, without this fact.
    Omitted(usize, Fact),
    /// The replay ends, because the step cannot happen.
    Impossible,
    /// The replay ends at its limit on work.
    Exhausted,
}

impl Kind {
    pub(super) fn position(&self) -> Option<usize> {
        match *self {
            Kind::Changed(it) | Kind::Added(it) | Kind::Omitted(it, _) => Some(it),
            Kind::Impossible | Kind::Exhausted => None,
        }
    }
}

pub(super) struct Replayed {
    pub trace: Trace,
    /// The first step that has another outcome, or cannot happen.
    pub difference: Option<Difference>,
    /// The first step that has all the expected facts, and more that matter.
    pub addition: Option<Difference>,
    /// Whether every step of the schedule had its turn.
    pub is_complete: bool,
}

/// A fact that the schedule has not asked for yet.
struct Surplus {
    fact: Fact,
    actor: Actor,
    source: Difference,
}

struct Replay<'a> {
    schedule: &'a [Move],
    run: Run,
    surplus: Vec<Surplus>,
    /// The steps that were due before the schedule asked for them.
    early: Vec<Move>,
    difference: Option<Difference>,
}

pub(super) fn replay(original: &Trace, product: &Product) -> Replayed {
    let length = original.steps.len();
    let schedule = Vec::from_iter((0..length).map(|it| Move::of(original, it)));
    let mut replay = Replay {
        schedule: &schedule,
        run: Run::new(product, length),
        surplus: Vec::new(),
        early: Vec::new(),
        difference: None,
    };
    let stem = original.loop_from.unwrap_or(length);
    let mut is_complete = (0..stem).all(|it| replay.follow(it));
    let mut loop_from = None;
    if is_complete && stem < length {
        (is_complete, loop_from) = replay.repeat(stem);
    }
    let trace = Trace::replay(product, &replay.run.events(), loop_from);
    let trace = trace.unwrap_or(replay.run.trace);
    let matters = |it: &&Surplus| it.fact.is_essential() || it.fact.is_setback();
    let addition = replay.surplus.iter().find(matters);
    Replayed {
        addition: addition.map(|it| it.source.clone()),
        difference: replay.difference,
        is_complete,
        trace,
    }
}

impl Replay<'_> {
    /// Repeats the loop until a round ends in the state in which one began. Returns whether every step had its turn, and
    /// where that round began. If there is none, the replay ends with the round that has the difference.
    fn repeat(&mut self, stem: usize) -> (bool, Option<usize>) {
        let product = self.run.trace.model.clone();
        let limit = self.run.len() + MAX_LOOP_STEPS;
        let mut node = product.initial();
        let mut rounds: Vec<(usize, State)> = Vec::new();
        loop {
            let (from, to) = (rounds.last().map_or(0, |it| it.0), self.run.len());
            for step in &self.run.trace.steps[from..] {
                node = product.step(&node, &step.event).unwrap_or(node);
            }
            if let Some(round) = rounds.iter().find(|it| it.1 == node.state) {
                return (true, Some(round.0).filter(|it| *it < to));
            }
            rounds.push((to, node.state.clone()));
            if to > limit || !(stem..self.schedule.len()).all(|it| self.follow(it)) {
                break;
            }
        }
        if let Some(at) = self.difference.as_ref().and_then(|it| it.kind.position())
            && let Some(round) = rounds[1..].iter().find(|it| it.0 > at)
        {
            self.run.trace.steps.truncate(round.0);
        }
        (false, None)
    }

    /// Takes the step at this position of the schedule. Returns whether the replay can go on.
    fn follow(&mut self, at: usize) -> bool {
        let goes_on = match self.schedule[at].step.event.duration() {
            0 => self.act(at),
            time => self.pass_time(at, time),
        };
        goes_on && !self.run.is_exhausted() || {
            let kind = match self.run.is_exhausted() {
                true => Kind::Exhausted,
                false => Kind::Impossible,
            };
            self.differs(at, kind);
            false
        }
    }

    fn differs(&mut self, original: usize, kind: Kind) {
        self.difference.get_or_insert(Difference { original, kind });
    }

    fn act(&mut self, at: usize) -> bool {
        let wanted = &self.schedule[at];
        if !matches!(wanted.step.event, Event::Begin { .. })
            && !self.run.state().has_begun
            && let Some(begin) = self.due_step(at)
        {
            self.take(at, begin, &[], Kind::Added);
        }
        let is_it = |it: &Move| it.actor == wanted.actor && it.facts == wanted.facts;
        if let Some(index) = self.early.iter().position(is_it) {
            self.early.remove(index);
            self.settle(&wanted.facts);
            return true;
        }
        let own = self.run.best(&wanted.actor, Some(wanted));
        let actual = own.as_ref().map_or(&[][..], |it| &it.facts);
        let is_contradicted = facts::contradict(&wanted.facts, actual);
        let needed = needed(&wanted.facts);
        let lacking = facts::missing(&needed, actual);
        let has_happened = |all: &[Fact]| all.iter().all(|it| self.has_surplus(it));
        if is_contradicted {
            self.differs(at, Kind::Changed(self.run.len()));
        } else if has_happened(&lacking) {
            self.settle(&lacking);
            if !lacking.is_empty() && lacking == needed {
                return true;
            }
        } else if self.difference.is_none() {
            let start = self.run.len();
            let detour = self.detour(at, needed.clone());
            self.run.trace.steps.truncate(start);
            let is_essential = lacking.iter().any(Fact::is_essential);
            match detour {
                Ok(moves) => return self.take_all(at, moves),
                Err(_) if !is_essential => {}
                Err(moves) if !moves.is_empty() => {
                    let last = start + moves.len() - 1;
                    let is_own = moves[moves.len() - 1].actor == wanted.actor;
                    self.differs(at, if is_own { Kind::Changed } else { Kind::Added }(last));
                    return self.take_all(at, moves);
                }
                Err(_) => match self.cause(wanted, &lacking) {
                    Some(cause) => self.difference = Some(cause),
                    None if own.is_some() => self.differs(at, Kind::Changed(start)),
                    None => return false,
                },
            }
        }
        if let Some(own) = own {
            self.take(at, own, &wanted.facts, Kind::Changed);
        }
        true
    }

    fn pass_time(&mut self, at: usize, mut time: u64) -> bool {
        let wanted = &self.schedule[at];
        if let Some(repetition) = self.run.repetition(&wanted.step.event) {
            self.take(at, repetition, &[], Kind::Added);
            time = 0;
        }
        while time > 0 {
            let next = match self.run.delay(time) {
                Some(delay) => self.run.try_event(&delay),
                None => self.due_step(at),
            };
            let Some(next) = next else {
                return false;
            };
            time -= next.step.event.duration();
            if next.step.event.duration() == 0 {
                self.early.push(next.clone());
            }
            self.take(at, next, &[], Kind::Added);
        }
        let mut lacking = self.settle(&wanted.facts);
        lacking.retain(Fact::is_essential);
        if self.difference.is_none()
            && let Some(fact) = lacking.first()
        {
            let kind = Kind::Omitted(self.run.len() - 1, fact.clone());
            self.differs(at, kind);
        }
        true
    }

    /// A step that keeps time from passing, with the choices that its actor makes next in the schedule, or made last.
    fn due_step(&self, at: usize) -> Option<Move> {
        let actor = self.run.due()?;
        let (past, future) = self.schedule.split_at(at);
        let mut nearest = future.iter().chain(past.iter().rev());
        self.run.best(&actor, nearest.find(|it| it.actor == actor))
    }

    /// Lets the client of a step go on until the needed facts have happened, unless it has to wait. On failure, returns the
    /// steps up to its first setback, or none.
    fn detour(&mut self, at: usize, mut needed: Vec<Fact>) -> Result<Vec<Move>, Vec<Move>> {
        let wanted = &self.schedule[at];
        let (mut moves, mut setback) = (Vec::<Move>::new(), None);
        let is_own = |it: &&Move| it.actor == wanted.actor;
        while moves.len() < MAX_DETOUR && moves.iter().filter(is_own).count() < MAX_OWN_STEPS {
            let Some(next) = self.next_of_detour(at, &moves) else {
                break;
            };
            needed = facts::missing(&needed, &next.facts);
            let is_setback = facts::missing(&next.facts, &wanted.facts)
                .iter()
                .any(|it| it.is_setback() && it.client == wanted.actor.client)
                || facts::contradict(&wanted.facts, &next.facts);
            let is_contradicted = facts::contradict(&wanted.facts, &next.facts);
            self.run.trace.steps.push(next.step.clone());
            moves.push(next);
            if is_setback {
                setback.get_or_insert(moves.len());
            }
            if is_contradicted {
                break;
            }
            if needed.iter().all(|it| self.has_surplus(it)) {
                return Ok(moves);
            }
        }
        moves.truncate(setback.unwrap_or(0));
        Err(moves)
    }

    fn next_of_detour(&self, at: usize, taken: &[Move]) -> Option<Move> {
        let (wanted, run) = (&self.schedule[at], &self.run);
        if let Some(own) = run.best(&wanted.actor, Some(wanted)) {
            return Some(own);
        }
        let is_message = |it: &Event| matches!(it, Event::Deliver { .. } | Event::Proceed { .. });
        let is_clients = |it: &Actor| it.client.is_some() && it.client == wanted.actor.client;
        let helps = |it: &&Event| {
            is_message(it) || is_message(&wanted.step.event) && matches!(it, Event::Act { .. })
        };
        let enabled = run.enabled();
        let mut actors = enabled.iter().filter(helps).map(|it| run.actor(it));
        if let Some(actor) = actors.find(is_clients) {
            return run.best(&actor, None);
        }
        if run.due().is_some() {
            return self.due_step(at);
        }
        // Time passes only for a step or a message of the client, which the detour has set in motion.
        let mut own = taken.iter().rev().filter(|it| is_clients(&it.actor));
        let thread = own.find_map(|it| it.step.thread())?;
        let has_mail = run.state().letters.iter().any(|it| !it.is_empty());
        let is_calling = run.state().has_nothing_to_do(run.program(), thread) && has_mail;
        if !is_calling
            && hindrance(&run.trace, run.len(), thread)
                .is_some_and(|it| !it.contains("the answer to"))
        {
            return None;
        }
        run.try_event(enabled.iter().find(|it| it.duration() > 0)?)
    }

    /// Takes the steps of a detour, which together stand for one step of the schedule.
    fn take_all(&mut self, at: usize, moves: Vec<Move>) -> bool {
        let wanted = &self.schedule[at];
        for it in moves {
            let is_own = it.actor == wanted.actor;
            if !is_own && it.step.event.duration() == 0 {
                self.early.push(it.clone());
            }
            self.take(
                at,
                it,
                &[],
                if is_own { Kind::Changed } else { Kind::Added },
            );
        }
        self.settle(&wanted.facts);
        true
    }

    fn take(&mut self, at: usize, it: Move, expected: &[Fact], kind: fn(usize) -> Kind) {
        let source = Difference {
            original: at,
            kind: kind(self.run.len()),
        };
        for fact in facts::missing(&it.facts, expected) {
            self.surplus.push(Surplus {
                fact,
                actor: it.actor.clone(),
                source: source.clone(),
            });
        }
        self.run.trace.steps.push(it.step);
    }

    fn has_surplus(&self, fact: &Fact) -> bool {
        self.surplus.iter().any(|it| it.fact == *fact)
    }

    /// Takes these facts from the surplus, and returns those that it lacks.
    fn settle(&mut self, facts: &[Fact]) -> Vec<Fact> {
        let mut lacking = Vec::new();
        for fact in facts {
            match self.surplus.iter().rposition(|it| it.fact == *fact) {
                Some(index) => drop(self.surplus.remove(index)),
                None => lacking.push(fact.clone()),
            }
        }
        lacking
    }

    /// The earlier step that has led away from the facts that a step lacks: a setback of the same client, or else
    /// something that it did in addition.
    fn cause(&self, wanted: &Move, lacking: &[Fact]) -> Option<Difference> {
        let is_involved = |client: &Option<String>| {
            client.is_some()
                && (wanted.actor.client == *client || lacking.iter().any(|it| it.client == *client))
        };
        let related = self.surplus.iter();
        let related =
            related.filter(|it| is_involved(&it.fact.client) || is_involved(&it.actor.client));
        let mut setbacks = related.clone().filter(|it| it.fact.is_setback());
        let mut additions = related.filter(|it| it.fact.is_essential());
        let first = setbacks.next().or_else(|| additions.next())?;
        Some(first.source.clone())
    }
}

/// The facts by which a step is recognised: its essential ones, or all if it has none.
fn needed(facts: &[Fact]) -> Vec<Fact> {
    let essential = Vec::from_iter(facts.iter().filter(|it| it.is_essential()).cloned());
    match essential.is_empty() {
        true => facts.to_vec(),
        false => essential,
    }
}
