//! What time changes, in parts that do not look at one another.

use std::collections::{BTreeMap, BTreeSet};

use fencepost_language::instants::shrink_gaps;
use fencepost_semantics::interpreter::observation::Observation;
use fencepost_semantics::next_state::TickPart;

use super::clockwork;
use super::layout::{Layout, Timed};
use super::run::Run;
use super::script::Script;
use super::sets::condition_reads;
use super::value::{Scalar, Val};
use super::world::World;

/// One thing that time does.
#[derive(Clone, Debug)]
enum Hand {
    /// One of the parts of the monitors.
    Monitor(usize),
    /// A grant comes nearer to its end.
    Grant { to: u16, left: u16 },
    /// A timer comes nearer to its end.
    Timer(u16),
    /// A reading of a clock is further in the past.
    Instant(u16),
    /// Wide gaps between these instants shrink.
    Gaps(Vec<(u16, Scalar)>),
    /// A belief may end with its timer.
    Belief(usize),
    /// A thread can act again.
    Acted(u16),
    /// A thread, or an operation, waits one tick less.
    Waits(u16),
    /// A pause comes nearer to its end.
    Pause(u16),
    /// A partition comes nearer to its end.
    Partition,
    /// An act that may be late can be late no longer than it could.
    Countdown(u16),
    /// Countdowns begin and end with the conditions of their acts.
    Conditions(usize),
    /// A notice that may be late.
    Notice(u16),
    /// Time passes on a clock that can differ from true time, for something that runs on it.
    OnClock(usize),
    /// Such a clock goes on to its next beat.
    Beat(usize),
    /// What is under way on a link comes nearer.
    Link(usize),
}

/// What time does, part by part.
#[derive(Clone, Debug, Default)]
pub(super) struct Time {
    pub(super) parts: Vec<TickPart>,
    hands: Vec<Vec<Hand>>,
}

impl Time {
    pub(super) fn new(world: &World) -> Time {
        let hands = hands(world);
        let slots: Vec<BTreeSet<u16>> = hands.iter().map(|hand| slots(world, hand)).collect();
        let mut time = Time::default();
        for members in together(&slots) {
            let all: BTreeSet<u16> = members.iter().flat_map(|at| &slots[*at]).copied().collect();
            let label = members
                .first()
                .and_then(|at| slots[*at].first())
                .copied()
                .unwrap_or(0);
            time.parts.push(TickPart {
                label: world.layout.slots[usize::from(label)].name.clone(),
                slots: all.into_iter().collect(),
            });
            // Within a part, things happen in the order in which they are listed.
            time.hands
                .push(members.into_iter().map(|at| hands[at].clone()).collect());
        }
        time
    }

    /// Lets time pass for one part.
    pub(super) fn tick(&self, world: &World, part: usize, state: &mut [u16]) {
        for hand in &self.hands[part] {
            tick(world, hand, state);
        }
    }
}

/// Everything that time does, in order: promises in true time first, then clocks, threads and pauses.
fn hands(world: &World) -> Vec<Hand> {
    let layout = &world.layout;
    let mut hands: Vec<Hand> = (0..world.monitors.parts().len())
        .map(Hand::Monitor)
        .collect();
    hands.extend(layout.timed.iter().map(|timed| match timed {
        Timed::Grant { to, left } => Hand::Grant {
            to: *to,
            left: *left,
        },
        Timed::Timer(slot) => Hand::Timer(*slot),
        Timed::Instant(slot) | Timed::OrderedInstant(slot, _) => Hand::Instant(*slot),
    }));
    let ordered = layout.timed.iter().filter_map(|timed| match timed {
        Timed::OrderedInstant(slot, scalar) => Some((*slot, *scalar)),
        _ => None,
    });
    let ordered: Vec<_> = ordered.collect();
    if !ordered.is_empty() {
        hands.push(Hand::Gaps(ordered));
    }
    hands.extend((0..layout.on_clocks.len()).map(Hand::OnClock));
    hands.extend((0..layout.clocks.len()).map(Hand::Beat));
    hands.extend((0..layout.beliefs.len()).map(Hand::Belief));
    for thread in &layout.threads {
        hands.push(Hand::Acted(thread.acted));
        hands.extend(thread.left.map(Hand::Waits));
        let calls = thread.calls.values().flatten();
        hands.extend(calls.filter_map(|call| call.left).map(Hand::Waits));
    }
    let letters = layout.letters.iter();
    hands.extend(letters.filter_map(|letter| letter.waits).map(Hand::Waits));
    let bounded = layout.pauses.iter().filter(|pause| pause.most > 1);
    hands.extend(bounded.map(|pause| Hand::Pause(pause.paused)));
    let partition = layout.partition.iter();
    let bounded = partition.filter(|partition| partition.length > 0);
    hands.extend(bounded.map(|_| Hand::Partition));
    hands.extend(
        layout
            .countdowns
            .values()
            .map(|slot| Hand::Countdown(*slot)),
    );
    let acts = world.acts.iter().enumerate();
    hands.extend(
        acts.filter(|(_, act)| act.countdown.is_some())
            .map(|(at, _)| Hand::Conditions(at)),
    );
    let late = layout
        .notices
        .iter()
        .flatten()
        .flatten()
        .filter(|slots| slots.within > 0);
    hands.extend(late.map(|slots| Hand::Notice(slots.state)));
    let on_clocks: BTreeSet<u16> = layout.on_clocks.iter().map(|slot| slot.left).collect();
    hands.retain(|hand| match hand {
        Hand::Grant { left: slot, .. }
        | Hand::Timer(slot)
        | Hand::Waits(slot)
        | Hand::Countdown(slot) => !on_clocks.contains(slot),
        _ => true,
    });
    hands.extend((0..layout.links.len()).map(Hand::Link));
    hands
}

fn slots(world: &World, hand: &Hand) -> BTreeSet<u16> {
    let layout = &world.layout;
    match hand {
        Hand::Monitor(part) => {
            let parts = world.monitors.parts();
            parts[*part]
                .slots
                .iter()
                .map(|slot| layout.monitors.start + slot)
                .collect()
        }
        Hand::Gaps(instants) => instants.iter().map(|(slot, _)| *slot).collect(),
        Hand::Grant { to, left } => BTreeSet::from([*to, *left]),
        Hand::Timer(slot)
        | Hand::Instant(slot)
        | Hand::Acted(slot)
        | Hand::Waits(slot)
        | Hand::Pause(slot)
        | Hand::Countdown(slot)
        | Hand::Notice(slot) => BTreeSet::from([*slot]),
        Hand::Partition => {
            let partition = layout.partition.iter();
            let slots = partition.flat_map(|slots| slots.cut_off.values().chain([&slots.lasts]));
            slots.copied().collect()
        }
        Hand::OnClock(slot) => {
            let slot = &layout.on_clocks[*slot];
            let clock = layout.clocks[usize::from(slot.clock)].beat;
            slot.slots().chain(clock).collect()
        }
        Hand::Beat(clock) => layout.clocks[*clock].beat.into_iter().collect(),
        Hand::Link(link) => {
            let link = &layout.links[*link];
            let letters = layout.letters[link.letters.clone()].iter();
            let slots = letters.flat_map(|letter| [letter.stage, letter.left]);
            slots.chain([link.due]).collect()
        }
        Hand::Belief(belief) => {
            let belief = &layout.beliefs[*belief];
            let (client, lock) = (belief.client, belief.lock);
            let now = false;
            let touched = world
                .monitors
                .touches(&Observation::Believes { client, lock, now });
            let remembered = touched.reads.iter().chain(&touched.writes);
            let mut slots: BTreeSet<u16> = remembered
                .map(|slot| layout.monitors.start + slot)
                .collect();
            slots.insert(belief.slot);
            slots.extend(&belief.timers);
            slots
        }
        Hand::Conditions(act) => {
            let act = &world.acts[*act];
            let mut slots = condition_reads(world, &act.condition);
            slots.extend(act.countdown);
            slots
        }
    }
}

/// Things that have a slot in common, gathered, in the order of the first of each.
fn together(slots: &[BTreeSet<u16>]) -> Vec<Vec<usize>> {
    let mut group: Vec<usize> = (0..slots.len()).collect();
    let mut first: BTreeMap<u16, usize> = BTreeMap::new();
    for (at, slots) in slots.iter().enumerate() {
        for slot in slots {
            let other = *first.entry(*slot).or_insert(at);
            let (from, to) = (group[at], group[other]);
            let (from, to) = (from.max(to), from.min(to));
            group
                .iter_mut()
                .filter(|number| **number == from)
                .for_each(|number| *number = to);
        }
    }
    let mut groups: BTreeMap<usize, Vec<usize>> = BTreeMap::new();
    for (at, number) in group.into_iter().enumerate() {
        groups.entry(number).or_default().push(at);
    }
    groups.into_values().collect()
}

fn tick(world: &World, hand: &Hand, state: &mut [u16]) {
    let layout: &Layout = &world.layout;
    let mut less = |slot: u16| {
        let cell = &mut state[usize::from(slot)];
        *cell = cell.saturating_sub(1);
        *cell
    };
    match hand {
        Hand::Monitor(part) => {
            let memory = usize::from(layout.monitors.start)..usize::from(layout.monitors.end);
            world.monitors.tick_part(*part, &mut state[memory]);
        }
        Hand::Grant { to, left } => {
            let before = state[usize::from(*left)];
            if before > 0 {
                state[usize::from(*left)] = before - 1;
                if before == 1 {
                    state[usize::from(*to)] = 0;
                }
            }
        }
        Hand::Timer(slot) | Hand::Waits(slot) => {
            less(*slot);
        }
        Hand::Instant(slot) => {
            let cell = &mut state[usize::from(*slot)];
            *cell = if *cell > 1 { *cell - 1 } else { *cell };
        }
        Hand::Belief(belief) => {
            let belief = &layout.beliefs[*belief];
            if belief.timer(state).is_some_and(|timer| state[timer] == 0) {
                let (client, lock) = (belief.client, belief.lock);
                let now = false;
                let memory = usize::from(layout.monitors.start)..usize::from(layout.monitors.end);
                world.monitors.observe(
                    &mut state[memory],
                    &Observation::Believes { client, lock, now },
                );
            }
        }
        Hand::Gaps(instants) => {
            let scalar = instants[0].1;
            let values = instants.iter().filter_map(|(slot, _)| {
                match scalar.decode(state[usize::from(*slot)]) {
                    Val::Int(at) => Some((usize::from(*slot), at)),
                    _ => None,
                }
            });
            let values: Vec<_> = values.collect();
            let shrunk = shrink_gaps(values.iter().map(|(_, at)| *at), scalar.high);
            for (slot, at) in values {
                state[slot] = scalar
                    .encode(&Val::Int(shrunk[&at]))
                    .expect("it moves towards now");
            }
        }
        Hand::Acted(slot) => state[usize::from(*slot)] = 0,
        Hand::Pause(slot) => {
            // A pause without bound is 1, and one of so many ticks is 1 more.
            let cell = &mut state[usize::from(*slot)];
            *cell = match *cell {
                0 | 1 => *cell,
                2 => 0,
                left => left - 1,
            };
        }
        Hand::Partition => {
            let partition = layout.partition.iter();
            partition.for_each(|partition| partition.tick(state));
        }
        Hand::Countdown(slot) => {
            let cell = &mut state[usize::from(*slot)];
            *cell = if *cell > 1 { *cell - 1 } else { *cell };
        }
        Hand::Conditions(act) => {
            let mut script = Script::default();
            let mut run = Run::new(world, state, &mut script);
            // A condition that cannot be worked out is an error at the next step, which looks at it too.
            let _ = run.count_acts_down(&[*act]);
            let slot = world.acts[*act].countdown.map_or(0, usize::from);
            let counted = run.cells[slot];
            state[slot] = counted;
        }
        Hand::OnClock(slot) => {
            let slot = &layout.on_clocks[*slot];
            slot.pass(clockwork::moves(world, slot.clock, state), state);
        }
        Hand::Beat(clock) => clockwork::beat(world, *clock, state),
        Hand::Link(number) => {
            let link = &layout.links[*number];
            for letter in &layout.letters[link.letters.clone()] {
                less(letter.left);
            }
            let due = layout.is_due(*number, state);
            state[usize::from(link.due)] = due.into();
        }
        Hand::Notice(slot) => {
            let cell = &mut state[usize::from(*slot)];
            *cell = if *cell > 2 { *cell - 1 } else { *cell };
        }
    }
}
