//! Turns a path that the search has found into an execution with exact times, if such an execution exists.
//!
//! The search works with *worlds* (states without clock values) and *zones* (sets of clock values). A *trail* lists the hashes of
//! the states along a path. The search may have merged zones, so a trail is not always possible. It also renames interchangeable
//! servers, and *folds* repeated messages into one message.
//!
//! The replay follows the trail with exact zones (`follow`), chooses how long to wait after each step (`waits`), and restores the
//! servers' names (`with_true_names`). It then runs the result step by step, to confirm that every step is possible.

use std::borrow::Cow;

use fencepost_dbm::{Time, Zone};

use super::store::Fingerprint;
use super::symmetry::Renaming;
use super::zones::{Selection, let_time_pass, successors};
use crate::semantics::enabled::{can_wait, enabled};
use crate::semantics::step::{Input, Move, Path, Step};
use crate::semantics::transition::Machine;
use crate::semantics::world::World;

/// The number of alternative zones that are kept at each position of a trail. The trail of an exact search needs only the first.
const WIDTH: usize = 16;

/// One transition along the trail, copied from a `Successor`. It is unrelated to the links of the network.
struct Link {
    /// An index into the links of the step before.
    parent: usize,
    /// The moves of each step. Each move of the successor's `prelude`, which precedes its main step, is a step of its own.
    steps: Vec<Vec<Move>>,
    /// The clock values before the transition at which the transition is possible.
    guard: Zone,
    renaming: Renaming,
    /// For each clock after the transition, the clock that it continues, or `None` for a new clock.
    sources: Vec<Option<usize>>,
    /// The clock values immediately after the transition.
    on_arrival: Zone,
    world: World,
    /// The clock values after time has passed in `world`.
    zone: Zone,
}

/// Returns the execution and its last state. It has run without zones, symmetry or folding.
pub(super) fn replay(
    machine: &Machine,
    selection: Selection<'_>,
    trail: &[Fingerprint],
) -> Option<(Path, World)> {
    let links = follow(machine, selection, trail)?;
    let path = with_true_names(&links, &waits(&links)?)?;
    let machine = Machine {
        folds_resends: false,
        ..machine.clone()
    };
    let mut world = machine.next(&machine.before_start(), &path[0]);
    for step in &path[1..] {
        let is_possible = match step {
            Step::Wait(ticks) => can_wait(&machine.settings, &world, *ticks),
            Step::Moves(_) => enabled(&machine, &world).contains(step),
        };
        world = is_possible.then(|| machine.next(&world, step))?;
    }
    Some((path, world))
}

/// Goes through the worlds of the trail with exact zones.
fn follow(machine: &Machine, selection: Selection<'_>, trail: &[Fingerprint]) -> Option<Vec<Link>> {
    let mut layers: Vec<Vec<Link>> = Vec::new();
    for wanted in trail {
        let states = layers.last().map_or(vec![None], |links| {
            links
                .iter()
                .map(|link| Some((&link.world, &link.zone)))
                .collect()
        });
        let mut links: Vec<Link> = Vec::new();
        for (parent, state) in states.into_iter().enumerate() {
            successors(machine, state, selection, &mut |mut next| {
                let zone = let_time_pass(&next.world, next.zone.clone());
                let found = Fingerprint::new(&next.world, &zone);
                if found.world != wanted.world || links.iter().any(|link| link.zone == zone) {
                    return;
                }
                next.world.ledger.evidence.clear();
                let prelude = next.prelude.iter().map(|made| vec![made.clone()]);
                let link = Link {
                    parent,
                    steps: prelude
                        .chain(next.step.map(|step| step.moves().to_vec()))
                        .collect(),
                    guard: next.guard.clone(),
                    renaming: next.renaming,
                    sources: next.sources,
                    on_arrival: next.zone,
                    world: next.world,
                    zone,
                };
                links.insert(if found == *wanted { 0 } else { links.len() }, link);
            });
        }
        links.truncate(WIDTH);
        layers.push(links);
    }
    let mut chain: Vec<Link> = Vec::new();
    for links in layers.into_iter().rev() {
        chain.push(
            links
                .into_iter()
                .nth(chain.last().map_or(0, |child| child.parent))?,
        );
    }
    chain.reverse();
    Some(chain)
}

/// Returns the ticks that pass after each link. They are chosen from the last link backwards, so that no choice is a dead end.
fn waits(links: &[Link]) -> Option<Vec<Time>> {
    let mut values = point(Cow::Borrowed(&links.last()?.on_arrival))?;
    let mut waits = Vec::new();
    for link in links.iter().rev() {
        let excess = |(clock, value): (usize, &Time)| value - link.on_arrival.latest(clock);
        let wait = values.iter().enumerate().map(excess).fold(0, Time::max);
        let mut guard = Cow::Borrowed(&link.guard);
        for (source, value) in link.sources.iter().zip(values) {
            if let Some(clock) = source {
                guard = fix(guard, *clock, value - wait)?;
            }
        }
        values = point(guard)?;
        waits.push(wait);
    }
    waits.reverse();
    Some(waits)
}

/// A value for each clock, with as little time used up as possible.
fn point(mut zone: Cow<'_, Zone>) -> Option<Vec<Time>> {
    let mut clocks = Vec::from_iter(0..zone.clocks());
    clocks.sort_by_key(|clock| zone.earliest(*clock).is_none());
    for clock in clocks {
        let value = zone.earliest(clock).unwrap_or(zone.latest(clock));
        zone = fix(zone, clock, value)?;
    }
    Some((0..zone.clocks()).map(|clock| zone.latest(clock)).collect())
}

/// Restricts the zone to one value of a clock. Returns `None` if the zone does not allow that value.
fn fix(zone: Cow<'_, Zone>, clock: usize, value: Time) -> Option<Cow<'_, Zone>> {
    Zone::at_least(Zone::at_most(zone, clock, value)?, clock, value)
}

/// Undoes the sorting of the servers, and joins successive waits.
fn with_true_names(links: &[Link], waits: &[Time]) -> Option<Path> {
    let mut true_ids = Vec::from_iter(0..links[0].world.actors.len());
    let mut path = Path::new();
    for (link, wait) in links.iter().zip(waits) {
        for mut moves in link.steps.clone() {
            for made in &mut moves {
                made.actor = true_ids[made.actor];
                if let Input::Receive(sent) | Input::ReceiveCopy(sent) | Input::Lose(sent) =
                    &mut made.input
                {
                    sent.src = true_ids[sent.src];
                }
            }
            path.push(Step::Moves(moves));
        }
        for (new, id) in link.renaming.iter().flatten().zip(true_ids.clone()) {
            true_ids[*new] = id;
        }
        match (path.last_mut(), u32::try_from(*wait).ok()?) {
            (_, 0) => {}
            (Some(Step::Wait(earlier)), ticks) if ticks <= u32::MAX - *earlier => *earlier += ticks,
            (_, ticks) => path.push(Step::Wait(ticks)),
        }
    }
    Some(path)
}
