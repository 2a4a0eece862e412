//! Follows a *schedule*, the steps of a counterexample, in another configuration of the model, and finds the first step whose outcome
//! differs. This shows, for example, at which step a fix prevents the violation.
//!
//! Steps are compared by their *facts*, such as "client A's write is rejected". The *essential* facts are the facts that a replay must
//! reproduce. Each step of the schedule is given to the same [`Actor`], and the same time passes between the steps. `at` is always a
//! position in the schedule.
//!
//! The other configuration may need more steps for the same facts, and these further steps are a *detour*. It may also need fewer
//! steps, so that facts come early. The *surplus* keeps these facts until the schedule asks for them, which *settles* them. Neither
//! case counts as a difference. But a detour that takes time can change the order of the schedule. An outcome that then differs may be
//! an accident, so the replay ends before it.
//!
//! A counterexample to a liveness property consists of a *stem* and a loop that repeats forever. A *round* is one run of that loop.

use fencepost_semantics::interpreter::{Event, Product, State};
use fencepost_trace::Trace;

use super::detour::{self, Detour};
use super::difference::{Difference, Kind};
use super::facts::{self, Fact, Topic};
use super::postponed;
use super::rerun::{Move, Rerun};
use super::schedule::Schedule;
use super::surplus::Surplus;

/// One delay of the schedule becomes at most this many steps.
const MAX_STEPS_OF_A_DELAY: usize = 2_000;

/// A loop is repeated until it closes, or the replay has this many further steps.
const MAX_LOOP_STEPS: usize = 600;

pub(super) struct Replayed {
    pub trace: Trace,
    /// See [`Comparison::origins`](super::Comparison::origins).
    pub origins: Vec<Option<usize>>,
    /// The first step that has another outcome, or cannot happen.
    pub difference: Option<Difference>,
    /// The step that is most likely to explain another verdict, for use if there is no `difference`.
    pub minor_difference: Option<Difference>,
    /// Whether every step of the schedule had its turn, and its loop has closed.
    pub is_complete: bool,
}

/// What stands for one step of the schedule.
enum Counterpart {
    /// The step of the same actor, if it has one.
    Own,
    Detour(Vec<Move>),
    /// The other configuration leaves the step out, or has had its facts already.
    Nothing,
    Impossible,
}

struct Replay<'a> {
    schedule: &'a Schedule,
    run: Rerun,
    origins: Vec<Option<usize>>,
    surplus: Surplus,
    /// The steps that were due before the schedule asked for them, with their positions in the replay.
    early: Vec<(usize, Move)>,
    difference: Option<Difference>,
    /// The first step with the same facts and another narration, or the last step of the schedule if it is one.
    reworded: Option<Difference>,
    /// Whether a detour has taken time, and done nothing else that is essential.
    is_delayed: bool,
}

pub(super) fn replay(original: &Trace, product: &Product) -> Replayed {
    let schedule = Schedule::of(original);
    let mut replay = Replay {
        schedule: &schedule,
        run: Rerun::new(product),
        origins: Vec::new(),
        surplus: Surplus::default(),
        early: Vec::new(),
        difference: None,
        reworded: None,
        is_delayed: false,
    };
    let stem = original.loop_from.unwrap_or(usize::MAX).min(schedule.len());
    let mut is_complete = (0..stem).all(|it| replay.follow(it));
    let mut loop_from = None;
    if is_complete && stem < schedule.len() {
        (is_complete, loop_from) = replay.repeat(stem);
    }
    replay.origins.truncate(replay.run.len());
    let first = replay
        .difference
        .as_ref()
        .filter(|_| original.loop_from.is_none());
    let postponed = first.and_then(|it| postponed::outcome(&mut replay.run, &schedule, it));
    let trace = Trace::replay(product, &replay.run.events(), loop_from);
    Replayed {
        trace: trace.unwrap_or(replay.run.trace),
        origins: replay.origins,
        difference: postponed.or(replay.difference),
        minor_difference: replay.surplus.first(Fact::is_major).or(replay.reworded),
        is_complete,
    }
}

impl Replay<'_> {
    /// Repeats the loop, which starts at position `stem`, until a round ends in a state in which some round began. Returns whether that
    /// happened, and the position in the replay at which that round began. If it does not happen, the replay ends with the round that
    /// has the difference.
    fn repeat(&mut self, stem: usize) -> (bool, Option<usize>) {
        let product = self.run.trace.model.clone();
        let limit = self.run.len() + MAX_LOOP_STEPS;
        let mut node = product.initial();
        // For each round so far: its position in the replay, and the state in which it began.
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
        let (length, was_same) = (self.run.len(), self.difference.is_none());
        let was_reordered = self.is_reordered();
        let goes_on = match self.schedule.at(at).step.event.duration() {
            0 => self.act(at),
            time => self.pass_time(at, time),
        };
        if was_same && self.difference.is_some() && (was_reordered || self.is_reordered()) {
            self.run.trace.steps.truncate(length);
            self.difference = Some(Difference {
                original: at,
                kind: Kind::Reordered,
            });
            return false;
        }
        goes_on && !self.run.is_exhausted() || {
            let kind = if self.run.is_exhausted() {
                Kind::Exhausted
            } else {
                Kind::Impossible
            };
            self.differs(at, kind);
            false
        }
    }

    fn is_reordered(&self) -> bool {
        self.is_delayed && self.surplus.is_out_of_order()
    }

    fn differs(&mut self, original: usize, kind: Kind) {
        self.difference.get_or_insert(Difference { original, kind });
    }

    /// Follows a step that takes no time. Returns whether that is possible.
    fn act(&mut self, at: usize) -> bool {
        let wanted = self.schedule.at(at);
        let mut clients = self.run.program().clients.iter();
        if (self.schedule.client(at)).is_some_and(|name| !clients.any(|it| it.name == name)) {
            return false;
        }
        if !matches!(wanted.step.event, Event::Begin { .. })
            && !self.run.state().has_begun
            && let Some(begin) = self.schedule.due_step(at, &self.run)
        {
            self.take(at, begin, &[]);
        }
        if self.was_taken_early(at) {
            return true;
        }
        let own = self.run.best(&wanted.actor, Some(wanted));
        match (self.counterpart(at, own.as_ref()), own) {
            (Counterpart::Own, Some(own)) => self.take_own(at, own),
            (Counterpart::Detour(moves), _) => self.take_all(at, moves),
            (Counterpart::Own | Counterpart::Nothing, _) => {}
            (Counterpart::Impossible, _) => return false,
        }
        true
    }

    /// Compares a step of the schedule with its actor's `own` next step, and records a difference.
    fn counterpart(&mut self, at: usize, own: Option<&Move>) -> Counterpart {
        let wanted = self.schedule.at(at);
        let actual = own.map_or(&[][..], |it| &it.facts);
        if facts::contradict(&wanted.facts, actual) {
            // If a request that the schedule rejects now has another outcome, the cause is the additional end of a lease, if any.
            let was_refused = facts::missing(&wanted.facts, actual)
                .iter()
                .any(Fact::is_refusal);
            if was_refused && self.difference.is_none() {
                self.difference = self.surplus.first(|it| it.topic == Topic::LeaseEnd);
            }
            self.differs(at, Kind::Changed(self.run.len()));
            return Counterpart::Own;
        }
        if self.schedule.is_left_out(at, actual) {
            return Counterpart::Nothing;
        }
        let needed = facts::needed(&wanted.facts);
        let lacking = facts::missing(&needed, actual);
        if self.surplus.has_all(&lacking) {
            self.surplus.settle(&lacking);
            return if !lacking.is_empty() && lacking == needed {
                Counterpart::Nothing
            } else {
                Counterpart::Own
            };
        }
        match self.difference {
            Some(_) => Counterpart::Own,
            None => self.try_detour(at, own, &lacking),
        }
    }

    /// Looks for further steps with the facts that `own` is `lacking`. Records a difference if an essential one is not found.
    fn try_detour(&mut self, at: usize, own: Option<&Move>, lacking: &[Fact]) -> Counterpart {
        let (wanted, start) = (self.schedule.at(at), self.run.len());
        match detour::search(&mut self.run, self.schedule, at, &self.surplus) {
            Detour::Arrives(moves) => Counterpart::Detour(moves),
            _ if !lacking.iter().any(Fact::is_essential) => Counterpart::Own,
            Detour::IsRefused(moves) => {
                self.difference = self.surplus.lost_hold(wanted);
                self.differs(at, Kind::Changed(start + moves.len() - 1));
                Counterpart::Detour(moves)
            }
            Detour::Fails => {
                let actual = own.map_or(&[][..], |it| &it.facts);
                self.difference = self.surplus.cause(wanted, lacking, actual);
                if self.difference.is_none() && own.is_none() {
                    return Counterpart::Impossible;
                }
                self.differs(at, Kind::Changed(start));
                Counterpart::Own
            }
        }
    }

    /// Whether the actor has taken this step already, with the same outcome or with the opposite of an essential one.
    fn was_taken_early(&mut self, at: usize) -> bool {
        let wanted = self.schedule.at(at);
        let essential = Vec::from_iter(wanted.facts.iter().filter(|it| it.is_essential()).cloned());
        let is_it = |(_, it): &(usize, Move)| {
            it.actor == wanted.actor
                && (it.facts == wanted.facts || facts::contradict(&essential, &it.facts))
        };
        let Some(index) = self.early.iter().position(is_it) else {
            return false;
        };
        let (position, taken) = self.early.remove(index);
        self.origins[position] = Some(at);
        if taken.facts != wanted.facts {
            self.differs(at, Kind::Changed(position));
        }
        self.surplus.settle(&taken.facts);
        true
    }

    /// Lets `time` pass, and takes the steps that become due in the meantime. Returns whether that is possible.
    fn pass_time(&mut self, at: usize, mut time: u64) -> bool {
        let wanted = self.schedule.at(at);
        if let Some(repetition) = self.run.repetition(&wanted.step.event) {
            self.take(at, repetition, &[]);
            time = 0;
        }
        for _ in 0..MAX_STEPS_OF_A_DELAY {
            if time == 0 {
                break;
            }
            let next = match self.run.delay(time) {
                Some(delay) => self.run.try_event(&delay),
                None => self.schedule.due_step(at, &self.run),
            };
            let Some(next) = next else {
                return false;
            };
            time -= next.step.event.duration();
            self.take_in_addition(at, next);
        }
        if time > 0 {
            self.differs(at, Kind::Exhausted);
            return false;
        }
        let lacking = self.surplus.settle(&wanted.facts);
        if self.difference.is_none()
            && let Some(fact) = lacking.iter().find(|it| it.is_ending())
        {
            self.difference = self.surplus.first(|it| it.has_topic_of(fact));
            self.differs(at, Kind::Omitted(self.run.len() - 1, fact.clone()));
        }
        true
    }

    fn take_own(&mut self, at: usize, own: Move) {
        let wanted = self.schedule.at(at);
        if own.summary != wanted.summary
            && (self.reworded.is_none() || at + 1 == self.schedule.len())
        {
            let kind = Kind::Changed(self.run.len());
            self.reworded = Some(Difference { original: at, kind });
        }
        self.take(at, own, &wanted.facts);
    }

    /// Takes the steps of a detour, which together stand for one step of the schedule.
    fn take_all(&mut self, at: usize, moves: Vec<Move>) {
        let wanted = self.schedule.at(at);
        let own = moves
            .iter()
            .filter(|it| it.actor.client == wanted.actor.client);
        let mut essential = own.flat_map(|it| &it.facts).filter(|it| it.is_essential());
        self.is_delayed |= moves.iter().any(|it| it.step.event.duration() > 0)
            && essential.all(|fact| wanted.facts.iter().any(|it| it.has_topic_of(fact)));
        for it in moves {
            if it.actor == wanted.actor {
                self.take(at, it, &[]);
            } else {
                self.take_in_addition(at, it);
            }
        }
        self.surplus.settle(&wanted.facts);
    }

    fn take_in_addition(&mut self, at: usize, it: Move) {
        if it.step.event.duration() == 0 {
            self.early.push((self.run.len(), it.clone()));
        }
        self.take(at, it, &[]);
    }

    /// Appends a step to the replay. The step's facts other than the `expected` facts become surplus.
    fn take(&mut self, at: usize, it: Move, expected: &[Fact]) {
        let position = self.run.len();
        let kind = if it.actor == self.schedule.at(at).actor && it.step.event.duration() == 0 {
            Kind::Changed(position)
        } else {
            Kind::Added(position)
        };
        let is_counterpart = it.actor == self.schedule.at(at).actor;
        self.origins.truncate(position);
        self.origins.push(is_counterpart.then_some(at));
        let source = Difference { original: at, kind };
        self.surplus.add(&it, expected, &source);
        self.run.trace.steps.push(it.step);
    }
}
