//! Seeded random actors give the same evidence with ticks, exact zones, merged zones and symmetry.

mod duplicates;

use std::borrow::Cow;
use std::collections::{BTreeSet, HashSet};
use std::hash::Hash;
use std::ops::Range;
use std::sync::{Arc, Mutex};
use std::time::Duration;

use stateright::actor::{Actor, Id, Out, model_timeout};

use super::findings::{Confirmed, Fact};
use super::pass::Pass;
use super::precision::Precision;
use crate::event::{Event, Observation};
use crate::limit::Limit::Unlimited;
use crate::plan::{Plan, Property};
use crate::semantics::enabled::{can_wait, enabled, starts};
use crate::semantics::reaction::Call;
use crate::semantics::start::waiting_for;
use crate::semantics::step::Step;
use crate::semantics::transition::Machine;
use crate::semantics::value::hash;
use crate::semantics::world::World;
use crate::system::System;

const SECOND: Duration = Duration::from_secs(1);
const SERVERS: [usize; 2] = [2, 3];
/// A system with more states in ticks is not compared.
const MAX_STATES: usize = 30_000;

pub(super) fn dice(seed: impl Hash) -> impl FnMut(u32) -> u32 {
    let mut last = hash(&seed);
    move |sides| {
        last = hash(&last);
        u32::try_from(last % u64::from(sides)).unwrap()
    }
}

/// A client reacts three times, and a server twice. The tens of the state count that.
struct Random {
    seed: u64,
}

impl Random {
    fn react(&self, id: Id, state: &mut u32, input: u32, src: Option<Id>, o: &mut Out<Self>) {
        let role = usize::from(id).min(SERVERS[0]);
        if *state >= if role == SERVERS[0] { 20 } else { 30 } {
            return;
        }
        let mut roll = dice((self.seed, role, *state, input));
        *state = *state / 10 * 10 + 10 + roll(4);
        for _ in 0..1 + roll(2) {
            let earliest = roll(4) * SECOND;
            match (roll(12), src) {
                (0..4, Some(src)) => o.send(src, roll(3)),
                (4, _) => o.send(Id::from(roll(2) as usize), roll(3)),
                (5, _) => o.broadcast(&Id::vec_from(SERVERS), &roll(3)),
                (6, _) => o.cancel_timer(roll(2)),
                (7, _) => o.save(roll(2)),
                (8, _) => o.set_timer(2, model_timeout()),
                _ => o.set_timer(roll(2), earliest..SECOND.max(earliest + roll(2) * SECOND)),
            }
        }
    }
}

impl Actor for Random {
    type Msg = u32;
    type State = u32;
    type Timer = u32;
    type Random = ();
    type Storage = u32;

    fn on_start(&self, id: Id, saved: &Option<u32>, o: &mut Out<Self>) -> u32 {
        let mut state = saved.unwrap_or(0);
        // Four actors that all start at their own time are too many for most searches in ticks.
        if usize::from(id) < SERVERS[0] || self.seed.is_multiple_of(3) {
            self.react(id, &mut state, 9, None, o);
        }
        state
    }

    fn on_msg(&self, id: Id, state: &mut Cow<u32>, src: Id, msg: u32, o: &mut Out<Self>) {
        self.react(id, state.to_mut(), msg, Some(src), o);
    }

    fn on_timeout(&self, id: Id, state: &mut Cow<u32>, timer: &u32, o: &mut Out<Self>) {
        self.react(id, state.to_mut(), timer + 3, None, o);
    }
}

fn random_system(seed: u64) -> System<Random> {
    let mut roll = dice(seed);
    let lease = (1 + roll(3)) * SECOND;
    let mut system = System::new(SECOND)
        .actors((0..4).map(|_| Random { seed }))
        .delay(roll(3) * SECOND)
        .events(move |seen| match seen {
            Observation::Sent { src, dst, .. } if dst < 2.into() => {
                Some(Event::grant(src, dst, lease))
            }
            Observation::Received { src, dst, msg, .. } if src.max(dst) < 2.into() => {
                Some(if *msg == 0 {
                    Event::token(dst, 1)
                } else {
                    Event::write(dst, src)
                })
            }
            _ => None,
        })
        .never_longer_than("odd", roll(4) * SECOND, |state| {
            state.actor(0).is_some_and(|own| own % 2 == 1)
        });
    system = match roll(13) {
        0 => system.pauses([0, 1], 2, SECOND),
        1 => system.pauses(0..4, 1, Unlimited),
        2 => system
            .pauses(SERVERS, 1, 2 * SECOND)
            .deadlines(|timer| *timer == 0),
        3 => system
            .pauses([0, 1], 1, 2 * SECOND)
            .deadlines(|timer| *timer < 2),
        4 => system.crashes(SERVERS, 1),
        5 => system.losses(1).drift([0], 100),
        6 => system.duplicates(1).reordering(),
        7 => system.lockstep(SERVERS).pauses([0], 1, SECOND),
        8 => system.delay(Unlimited).reordering(),
        9 => system.delay(Unlimited).reordering().duplicates(Unlimited),
        10 => system.duplicates(Unlimited),
        11 => system.lockstep(SERVERS).crashes([0], 1),
        _ => system.pauses([0], 1, 3 * SECOND).crashes([0], 1),
    };
    if roll(5) == 0 {
        system = system.late_starts([1]);
    }
    if roll(4) == 0 {
        system = system.start_together();
    }
    (0..8).fold(system, |system, number| {
        system.invariant(&number.to_string(), move |state| {
            dice((state.actor(0), state.actors().sum::<u32>()))(40) != number
        })
    })
}

/// Unlike in a check, no actor starts at once unless it must.
fn initial_worlds(machine: &Machine) -> Vec<World> {
    let mut world = machine.before_start();
    if machine.settings.starts_together {
        let started = |start| machine.next(&world, &start);
        return starts(machine).into_iter().map(started).collect();
    }
    for (actor, process) in world.actors.iter_mut().enumerate() {
        if !process.is_unstarted {
            *process = waiting_for(&machine.call(actor, Call::Start { storage: None }).unwrap());
        }
    }
    vec![world]
}

/// Takes every step, tick by tick and without any reduction.
fn search_ticks(plan: &Plan) -> Option<Confirmed> {
    let machine = &plan.machine;
    let mut open = initial_worlds(machine);
    let (mut visited, mut confirmed) = (HashSet::new(), Confirmed::new(plan));
    while let Some(world) = open.pop() {
        if visited.len() > MAX_STATES {
            return None;
        }
        if visited.insert(hash(&world)) {
            for fact in Fact::all_of(plan, &world) {
                confirmed.add(fact, Vec::new());
            }
            let mut steps = enabled(machine, &world);
            steps.extend(can_wait(&machine.settings, &world, 1).then_some(Step::Wait(1)));
            open.extend(steps.iter().map(|step| machine.next(&world, step)));
        }
    }
    Some(confirmed)
}

/// Returns whether the system was small enough.
fn compare(seed: u64) -> bool {
    let reached = Arc::new(Mutex::new(BTreeSet::new()));
    let take_reached = || std::mem::take(&mut *reached.lock().unwrap());
    let system = || {
        let reached = reached.clone();
        random_system(seed).invariant("recorded", move |state| {
            reached
                .lock()
                .unwrap()
                .insert([0, 1, 2, 3].map(|id| state.actor(id).copied()));
            true
        })
    };
    let mut plans = vec![system().plan];
    let Some(expected) = search_ticks(&plans[0]) else {
        return false;
    };
    let in_ticks = take_reached();
    if plans[0].machine.settings.lockstep.is_empty() {
        plans.push(system().interchangeable(SERVERS).plan);
    }
    for (symmetry, plan) in plans.iter().enumerate() {
        for precision in [Precision::Exact, Precision::Merged] {
            let case = format!("seed {seed}, {precision:?}, symmetry {symmetry}");
            let found = Pass::new(plan, precision, |_, _, _| {}).run();
            assert!(found.is_complete, "{case}");
            for property in 0..expected.evidence.len() {
                assert!(!found.is_in_doubt(property), "{case}");
                assert_eq!(
                    found.confirmed.worst(property),
                    expected.worst(property),
                    "{case}"
                );
            }
            // The test for symmetry shows the invariant every order of the servers.
            let in_zones = take_reached();
            if precision == Precision::Exact {
                assert_eq!(in_zones, in_ticks, "{case}");
            }
        }
    }
    true
}

fn compare_all(seeds: Range<u64>) {
    let compared = seeds.clone().filter(|seed| compare(*seed)).count();
    assert!(
        2 * compared > seeds.count(),
        "only {compared} systems were small enough"
    );
}

/// Without conditions, the search leaves out most pauses that keep messages back.
#[test]
#[ignore = "slow"]
fn random_actors_agree_on_the_built_in_properties_alone() {
    for seed in 0..40 {
        let mut plan = random_system(seed).plan;
        plan.properties.retain(Property::is_built_in);
        plan.update_watchdogs();
        plan.machine.has_conditions = false;
        let can_pause = plan
            .machine
            .settings
            .faults
            .iter()
            .any(|fault| fault.pauses(0));
        if can_pause && let Some(expected) = search_ticks(&plan) {
            let found = Pass::new(&plan, Precision::Merged, |_, _, _| {}).run();
            for property in 0..expected.evidence.len() {
                assert_eq!(
                    found.confirmed.worst(property),
                    expected.worst(property),
                    "seed {seed}"
                );
            }
        }
    }
}

#[test]
#[ignore = "slow"]
fn a_few_random_actors_agree() {
    compare_all(0..6);
}

#[test]
#[ignore = "slow"]
fn many_random_actors_agree() {
    compare_all(6..200);
}
