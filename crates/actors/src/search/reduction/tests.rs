//! Seeded random actors give the same results with and without the reduction.
//! `tests/actors/partial_order.rs` has a small system for each of its conditions.

use std::borrow::Cow;
use std::collections::HashSet;
use std::ops::Range;
use std::sync::Arc;
use std::time::Duration;

use fencepost_dbm::Zone;
use stateright::actor::{Actor, Id, Out, model_timeout};

use super::Reduction;
use crate::event::{Event, Kind, Observation};
use crate::limit::Limit::{self, AtMost, Unlimited};
use crate::plan::Plan;
use crate::search::pass::search;
use crate::search::precision::Precision;
use crate::search::store::{Store, key};
use crate::search::tests::dice;
use crate::search::zones::{Selection, let_time_pass, successors};
use crate::semantics::countdown::Countdown;
use crate::semantics::step::{Input, Move, Step};
use crate::semantics::transition::{Machine, handlers_of};
use crate::semantics::world::World;
use crate::system::System;

const SECOND: Duration = Duration::from_secs(1);
/// The other two actors are clients, and each other's resources.
const SERVERS: [usize; 2] = [2, 3];

// What the messages mean to the ledger.
const GRANT: u32 = 0;
const RELEASE: u32 = 1;
const WRITE: u32 = 2;
const VALUE: u32 = 3;

const START: u32 = 9;

/// Many of its handlers have no command. The tens of its state count its reactions.
struct Random {
    seed: u64,
}

fn is_server(id: Id) -> bool {
    SERVERS.contains(&id.into())
}

impl Random {
    fn react(&self, id: Id, state: &mut u32, input: u32, src: Option<Id>, o: &mut Out<Self>) {
        let mut roll = dice((self.seed, usize::from(id).min(SERVERS[0]), *state, input));
        let is_ignored = if input == START {
            is_server(id) && !self.seed.is_multiple_of(5)
        } else {
            roll(8) == 0
        };
        if is_ignored || *state >= if is_server(id) { 40 } else { 50 } {
            return;
        }
        *state = *state / 10 * 10 + 10 + roll(3);
        let commands = match roll(5) {
            _ if input == START => 2,
            0 | 1 => 0,
            2 | 3 => 1,
            _ => 2,
        };
        for _ in 0..commands {
            let earliest = (1 + roll(2)) * SECOND;
            match (roll(16), src) {
                (0..8, Some(src)) if is_server(id) => o.send(src, roll(4) / 3),
                (0..6, _) if !is_server(id) => o.broadcast(&Id::vec_from(SERVERS), &roll(2)),
                (6..9, _) => o.send(Id::from(roll(2) as usize), WRITE + roll(2)),
                (9 | 10, _) => o.cancel_timer(roll(2)),
                (11, _) => match roll(3) {
                    0 => o.set_timer(2, model_timeout()),
                    1 => o.choose_random("choice", vec![0, 1]),
                    _ => o.save(roll(2)),
                },
                _ => o.set_timer(roll(2), earliest..earliest + roll(3) / 2 * SECOND),
            }
        }
    }
}

impl Actor for Random {
    type Msg = u32;
    type State = u32;
    type Timer = u32;
    type Random = u32;
    type Storage = u32;

    fn on_start(&self, id: Id, saved: &Option<u32>, o: &mut Out<Self>) -> u32 {
        let mut state = saved.unwrap_or(0);
        self.react(id, &mut state, START, None, o);
        state
    }

    fn on_msg(&self, id: Id, state: &mut Cow<u32>, src: Id, msg: u32, o: &mut Out<Self>) {
        self.react(id, state.to_mut(), msg, Some(src), o);
    }

    fn on_timeout(&self, id: Id, state: &mut Cow<u32>, timer: &u32, o: &mut Out<Self>) {
        self.react(id, state.to_mut(), 4 + timer, None, o);
    }

    fn on_random(&self, id: Id, state: &mut Cow<u32>, choice: &u32, o: &mut Out<Self>) {
        self.react(id, state.to_mut(), 7 + choice, None, o);
    }
}

fn event(seen: Observation<Random>, lease: Limit<Duration>) -> Option<Event> {
    match seen {
        Observation::Sent {
            src,
            dst,
            msg,
            state,
        } => match (*msg, is_server(src)) {
            (GRANT, true) => Some(Event::grant(src, dst, lease)),
            (WRITE, false) => Some(Event::token(src, u64::from(state % 10))),
            (VALUE, false) => Some(Event::versioned_read(src, dst, 0)),
            _ => None,
        },
        Observation::Received {
            src,
            dst,
            msg,
            state,
        } => match (*msg, is_server(dst)) {
            (RELEASE, true) if state % 10 < 2 => Some(Event::release(dst, src)),
            (WRITE, false) if !is_server(src) => Some(Event::versioned_write(dst, src, 0, 1)),
            (GRANT, false) if state % 10 == 0 => Some(Event::start_work(dst)),
            (VALUE, false) => Some(Event::end_work(dst)),
            _ => None,
        },
        Observation::Timeout { id, .. } if is_server(id) => None,
        Observation::Timeout { id, timer: 0, .. } => Some(Event::start_work(id)),
        Observation::Timeout { id, state, .. } => (state % 10 == 0).then(|| Event::end_work(id)),
    }
}

fn random_system(seed: u64) -> System<Random> {
    let mut roll = dice(seed);
    let lease = [AtMost(SECOND), AtMost(3 * SECOND), Unlimited][roll(3) as usize];
    let mut system = System::new(SECOND)
        .actors((0..4).map(|_| Random { seed }))
        .quorum(1 + roll(2) as usize)
        .events(move |seen| event(seen, lease));
    if roll(4) == 0 {
        system = system.delay(Unlimited);
    }
    for _ in 0..1 + roll(2) {
        system = match roll(14) {
            0 => system.pauses([0, 1], 2, SECOND),
            1 => system.pauses(0..4, 1, Unlimited),
            2 => system.pauses(SERVERS, 1, 2 * SECOND),
            3 => system.pauses([0], 1, SECOND).deadlines(|timer| *timer == 0),
            4 => system.pauses([0], 1, SECOND).crashes([0], 1),
            5 => system.crashes(SERVERS, 1),
            6 => system.losses(1),
            7 => system.duplicates(1),
            8 => system.reordering(),
            9 => system.late_starts([1]),
            10 => system.duplicates(Unlimited),
            _ => system,
        };
    }
    if roll(3) == 0 {
        system = system.start_together();
    }
    (0..4 * roll(2)).fold(system, |system, number| {
        system.invariant(&number.to_string(), move |state| {
            let servers: u32 = SERVERS.iter().flat_map(|id| state.actor(*id)).sum();
            dice((seed, state.actor(0), state.actor(1), servers))(120) != number
        })
    })
}

type State = (World, Arc<Zone>);

/// A search with exact zones that takes the selected steps, as far as `is_allowed` says.
/// It goes on from the `known` states, and gives up beyond `max_states`.
fn reach(
    machine: &Machine,
    known: Vec<State>,
    selection: Selection<'_>,
    is_allowed: impl Fn(&World, &Step) -> bool,
    max_states: usize,
) -> Option<Vec<State>> {
    let mut store = Store::default();
    for (world, zone) in &known {
        store.insert(Precision::Exact, None, key(world), world, zone.clone());
    }
    let mut expand = |from: Option<&State>| {
        let mut new = Vec::new();
        let state = from.map(|(world, zone)| (world, &**zone));
        successors(machine, state, selection, &mut |mut next| {
            next.world.ledger.evidence.clear();
            let (key, zone) = (key(&next.world), let_time_pass(&next.world, next.zone));
            let step = from.zip(next.step);
            if step.is_none_or(|((world, _), step)| is_allowed(world, step))
                && store.covers(key, &next.world, &zone) != Some(true)
            {
                let (_, zone) = store.insert(Precision::Exact, None, key, &next.world, zone.into());
                new.push((next.world, zone));
            }
        });
        new
    };
    let mut states = known;
    states.extend(expand(None));
    let mut next = 0;
    while next < states.len() && states.len() <= max_states {
        let new = expand(Some(&states[next]));
        states.extend(new);
        next += 1;
    }
    (states.len() <= max_states).then_some(states)
}

/// Whether a step could be left out at the end of an execution. This is simpler than the
/// reduction's own test, and allows more.
fn is_silent(machine: &Machine, world: &World, step: &Step) -> bool {
    let [
        Move {
            actor,
            input: input @ (Input::Receive(_) | Input::Timeout(_)),
            ..
        },
    ] = step.moves()
    else {
        return false;
    };
    handlers_of(world, *actor, input).into_iter().all(|call| {
        let effects = &machine.call(*actor, call).unwrap().effects;
        let mut timers = effects.commands.timers.values();
        effects.commands.sends.is_empty()
            && timers.all(|(_, range)| range.is_none())
            && effects
                .events
                .iter()
                .all(|event| event.kind == Kind::Release)
    })
}

/// The keys of the worlds in which no actor is paused, with their ledgers but without their times.
fn worlds(states: Vec<State>) -> HashSet<u64> {
    let mut keys = HashSet::new();
    for (mut world, _) in states {
        if world.actors.iter().all(|process| process.pause.is_none()) {
            world.count_down(|countdown| *countdown = Countdown::Never);
            keys.insert(key(&world));
        }
    }
    keys
}

/// Requires that silent steps lead from the reduced search to each world of the full one.
/// Returns whether anything was postponed, unless the system is too large or its network is a set.
fn compare_worlds(plan: &Plan, seed: u64, max_states: usize) -> Option<bool> {
    let machine = &plan.machine;
    let full = reach(machine, Vec::new(), Selection::All, |_, _| true, max_states)?;
    let reduction = Reduction::new(plan)?;
    let selection = Selection::Reduced(&reduction);
    let reduced = reach(machine, Vec::new(), selection, |_, _| true, usize::MAX)?;
    let is_smaller = reduced.len() < full.len();
    let is_silent = |world: &World, step: &Step| is_silent(machine, world, step);
    let completed = reach(machine, reduced, Selection::All, is_silent, usize::MAX)?;
    assert!(worlds(full).is_subset(&worlds(completed)), "seed {seed}");
    Some(is_smaller)
}

/// Compares whole searches, with merged zones, symmetry and replays.
fn compare_evidence(mut plan: Plan, seed: u64) {
    // The search would not wait for the first work event otherwise.
    plan.has_named_properties = true;
    let [reduced, full] = [true, false].map(|uses_reduction| {
        plan.uses_reduction = uses_reduction;
        let found = search(&plan, |_, _, _| {});
        assert!(found.confirmed.failure.is_none(), "seed {seed}");
        assert!(
            found.is_complete || found.confirmed.is_final(&plan),
            "seed {seed}"
        );
        let properties = 0..plan.checked().count();
        Vec::from_iter(
            properties.map(|index| (found.confirmed.worst(index), found.is_in_doubt(index))),
        )
    });
    assert_eq!(reduced, full, "seed {seed}");
}

fn compare_all(seeds: Range<u64>, max_states: usize) {
    let mut smaller = 0;
    for seed in seeds.clone() {
        let system = random_system(seed);
        if let Some(is_smaller) = compare_worlds(&system.plan, seed, max_states) {
            smaller += usize::from(is_smaller);
            let servers = SERVERS.into_iter().filter(|_| seed.is_multiple_of(2));
            compare_evidence(system.interchangeable(servers).plan, seed);
        }
    }
    assert!(
        4 * smaller > seeds.count(),
        "only {smaller} systems were small enough, and reduced"
    );
}

#[test]
fn a_few_random_actors_agree_with_the_full_search() {
    compare_all(0..100, 500);
}

#[test]
#[ignore = "slow"]
fn many_random_actors_agree_with_the_full_search() {
    compare_all(100..500, 3_000);
}
