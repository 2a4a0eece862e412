//! Computes the successors of a state (a *world*) whose countdowns are represented by a zone. A *zone* is a set of possible
//! clock values, described by bounds on each clock and on the differences between clocks.
//!
//! A *countdown* is the time that is left on a timer, a message, a pause or a lease, in *ticks*, the unit of time. Each running
//! countdown has a *clock*, whose value is minus the ticks that are left. A clock therefore rises to zero, and there are finitely many
//! zones. The length of a timer or a pause is chosen when it starts. All bounds are whole ticks and include their ends, so zones reach
//! exactly the states that single ticks would reach.
//!
//! A message or timer is *due* if it must be handled before more time can pass. A *guard* is the part of a zone in which a step is
//! possible. A *deadline* is a timer that fires even while its actor is paused. Servers in *lockstep* take their matching moves in a
//! single step. *Invisible* moves are the moves that the `reduction` module postpones.

use std::borrow::Cow;

use fencepost_dbm::{Time, Zone};
use smallvec::SmallVec;

use super::reduction::{Branch, Reduction};
use super::symmetry::{Renaming, sort_servers};
use crate::semantics::countdown::{Countdown, Window};
use crate::semantics::enabled::{can_pause, enabled, is_redundant, starts};
use crate::semantics::settings::Settings;
use crate::semantics::step::{Input, Move, Step};
use crate::semantics::transition::Machine;
use crate::semantics::world::World;

pub(super) struct Successor<'a> {
    /// The invisible moves before the step, in the same instant.
    pub(super) prelude: &'a [Move],
    /// `None` if there is only a prelude, or only countdowns have run out.
    pub(super) step: Option<&'a Step>,
    /// The values of the earlier clocks at which the step leads here.
    pub(super) guard: &'a Zone,
    /// How the interchangeable servers were renumbered, so that worlds that differ only in the servers' ids become equal.
    pub(super) renaming: Renaming,
    /// For each clock, the earlier clock that it continues.
    pub(super) sources: Vec<Option<usize>>,
    pub(super) world: World,
    /// The values of the clocks just after the step.
    pub(super) zone: Zone,
}

/// Which of the possible steps a search takes.
#[derive(Clone, Copy)]
pub(super) enum Selection<'a> {
    All,
    /// Only the steps that `keep_prompt` keeps. While a message can arrive, these steps are the delivery or loss of the first
    /// message, and the faults of its recipient.
    Prompt,
    Reduced(&'a Reduction),
}

/// A callback that receives the prelude and the step of a successor, its world, and the guard.
type Arrive<'a> = &'a mut dyn FnMut(&[Move], Option<&Step>, World, &Zone);

/// Visits the successors of a state, or the initial states if `state` is `None`.
pub(super) fn successors(
    machine: &Machine,
    state: Option<(&World, &Zone)>,
    selection: Selection<'_>,
    visit: &mut dyn FnMut(Successor<'_>),
) {
    let settings = &machine.settings;
    let arrive: Arrive = &mut |prelude, step, mut world, guard| {
        let renaming = sort_servers(&settings.interchangeable, &mut world, guard);
        let (sources, zone) = assign_clocks(settings, &mut world, guard);
        visit(Successor {
            prelude,
            step,
            guard,
            renaming,
            sources,
            world,
            zone,
        });
    };
    let Some((world, zone)) = state else {
        for start in starts(machine) {
            let started = machine.next(&machine.before_start(), &start);
            arrive(&[], Some(&start), started, &Zone::zero(0));
        }
        return;
    };
    let invisible = match selection {
        Selection::Reduced(reduction) => reduction.invisible_moves(machine, world, zone),
        Selection::All | Selection::Prompt => None,
    };
    let mut steps = enabled(machine, world);
    steps.retain(|step| {
        !invisible.as_ref().is_some_and(|moves| moves.contains(step))
            && !is_redundant(machine, world, step)
    });
    if let Selection::Prompt = selection {
        keep_prompt(&mut steps);
    }
    let direct = Branch {
        prelude: &[],
        world,
        zone,
        steps: &steps,
    };
    take_steps(machine, direct, arrive);
    if let Some(invisible) = invisible {
        invisible.before_steps(&mut |branch| take_steps(machine, branch, arrive));
        invisible.before_time_passes(&mut |moves, guard| {
            let next = machine.next(world, &Step::Moves(moves.to_vec()));
            arrive(moves, None, next, guard);
        });
    }
    // If nothing is due, time can pass until a countdown that needs no step, such as a lease, runs out. Each set of countdowns that
    // can run out together gives a successor.
    if zone.clocks() > 0 && world.failure.is_none() && world.due_actors().next().is_none() {
        let clocks = Vec::from_iter(world.expiring().filter_map(Countdown::clock));
        let mut later = zone.clone();
        later.delay(&vec![Some(0); zone.clocks()]);
        split(&later, &clocks, &mut Vec::new(), &mut |part, at_zero| {
            if !at_zero.is_empty() {
                arrive(&[], None, run_out(world.clone(), at_zero), part);
            }
        });
    }
}

fn take_steps(machine: &Machine, branch: Branch<'_>, arrive: Arrive<'_>) {
    let settings = &machine.settings;
    let Branch {
        prelude,
        world,
        zone,
        steps,
    } = branch;
    for step in steps {
        let first = &step.moves()[0];
        if let Input::Pause(_) = first.input {
            let own = world.pending().filter(|input| input.actor == first.actor);
            let clocks = Vec::from_iter(own.filter_map(|input| input.latest.clock()));
            split(zone, &clocks, &mut Vec::new(), &mut |part, at_zero| {
                let paused = run_out(machine.next(world, step), at_zero);
                if let Some(guard) = pause_guard(settings, &paused, part, first.actor) {
                    arrive(prelude, Some(step), paused, &guard);
                }
            });
        } else if let Some(guard) = guard(settings, world, zone, first.actor, &first.input) {
            let next = machine.next(world, step);
            if step.holds(first.actor) {
                let suspended = next.pending().filter(|input| input.is_suspended);
                let clocks = Vec::from_iter(suspended.filter_map(|input| input.latest.clock()));
                split(&guard, &clocks, &mut Vec::new(), &mut |part, at_zero| {
                    arrive(prelude, Some(step), run_out(next.clone(), at_zero), part);
                });
            } else {
                arrive(prelude, Some(step), next, &guard);
            }
        }
    }
}

/// While a message can arrive, keeps only the steps that deliver or lose the first one, and the
/// faults of its recipient. Few messages are then in flight, so a search gets far ahead in time.
fn keep_prompt(steps: &mut Vec<Step>) {
    let link = |made: &Move| Some((made.input.envelope()?.src, made.actor));
    if let Some(first @ (_, recipient)) = steps.iter().find_map(|step| link(&step.moves()[0])) {
        steps.retain(|step| {
            let made = &step.moves()[0];
            link(made).map_or(made.actor == recipient && made.fault.is_some(), |own| {
                own == first
            })
        });
    }
}

/// Lets time pass until a step is due, or until the last tick before a countdown runs out.
pub(super) fn let_time_pass(world: &World, mut zone: Zone) -> Zone {
    if zone.clocks() > 0 && world.due_actors().next().is_none() {
        let mut limits: SmallVec<_, 16> = std::iter::repeat_n(Some(0), zone.clocks()).collect();
        for clock in world.expiring().filter_map(Countdown::clock) {
            limits[clock] = Some(-1);
        }
        zone.delay(&limits);
    }
    zone
}

/// The part of the zone in which a move is possible.
fn guard<'a>(
    settings: &Settings,
    world: &World,
    zone: &'a Zone,
    actor: usize,
    input: &Input,
) -> Option<Cow<'a, Zone>> {
    let window = match input {
        Input::Timeout(fired) if !settings.lockstep.contains(&actor) => {
            let timer = world
                .timers
                .iter()
                .find(|set| set.actor == actor && set.timer == *fired);
            timer.map(|timer| timer.window)
        }
        Input::Resume => world.actors[actor].pause,
        _ => None,
    };
    match window.and_then(|window| window.latest.clock()) {
        Some(clock) => Zone::at_least(Cow::Borrowed(zone), clock, 0),
        None => Some(Cow::Borrowed(zone)),
    }
}

/// The part of the zone in which a pause that has just begun cannot be postponed: a deadline of
/// its actor is due, or another step is and a tick can follow.
fn pause_guard<'a>(
    settings: &Settings,
    world: &World,
    zone: &'a Zone,
    actor: usize,
) -> Option<Cow<'a, Zone>> {
    if world.due_actors().any(|due| due == actor) {
        return Some(Cow::Borrowed(zone));
    }
    world
        .pending()
        .find(|input| input.actor == actor && input.latest.is_zero())?;
    world
        .pending()
        .filter(|input| !input.is_suspended && !can_pause(settings, world, input.actor))
        .try_fold(Cow::Borrowed(zone), |zone, input| {
            match input.latest.clock() {
                Some(clock) => Zone::at_most(zone, clock, -1),
                None => (!input.latest.is_zero()).then_some(zone),
            }
        })
}

/// Splits a zone by which of the `clocks` are zero, and visits each part with the list of the clocks that are zero in it.
fn split(
    zone: &Zone,
    clocks: &[usize],
    at_zero: &mut Vec<usize>,
    visit: &mut dyn FnMut(&Zone, &[usize]),
) {
    let Some((&clock, others)) = clocks.split_first() else {
        return visit(zone, at_zero);
    };
    if let Some(part) = Zone::at_least(Cow::Borrowed(zone), clock, 0) {
        at_zero.push(clock);
        split(&part, others, at_zero, visit);
        at_zero.pop();
    }
    if let Some(part) = Zone::at_most(Cow::Borrowed(zone), clock, -1) {
        split(&part, others, at_zero, visit);
    }
}

/// Sets the countdowns of these clocks to zero.
fn run_out(mut world: World, clocks: &[usize]) -> World {
    world.count_down(|countdown| {
        if countdown
            .clock()
            .is_some_and(|clock| clocks.contains(&clock))
        {
            *countdown = Countdown::ZERO;
        }
    });
    world
}

/// Gives each running countdown a clock, in the order of the world, and drops the other clocks. Returns, for each new clock, the old
/// clock that it continues, and the zone of the new clocks.
fn assign_clocks(settings: &Settings, world: &mut World, old: &Zone) -> (Vec<Option<usize>>, Zone) {
    let mut clocks = Clocks {
        sources: Vec::with_capacity(2 * old.clocks()),
        new: Vec::new(),
    };
    for timer in &mut world.timers {
        if settings.lockstep.contains(&timer.actor) {
            // Timers fire together if they are ready, so the world must show which are.
            clocks.add_exact(&mut timer.window.earliest);
            clocks.add(&mut timer.window.latest, 0);
        } else {
            // A pause lasts at least a tick, so a timer that waits for it need not end sooner.
            let is_suspended = world.actors[timer.actor].pause.is_some() && !timer.is_deadline;
            clocks.add_window(&mut timer.window, u32::from(is_suspended));
        }
    }
    for message in &mut world.network.messages {
        // Less time to arrive allows nothing new, and makes more zones include each other.
        let is_expiring = world.actors[message.dst].pause.is_some();
        clocks.add(&mut message.latest, u32::from(is_expiring));
    }
    for pause in world
        .actors
        .iter_mut()
        .flat_map(|process| &mut process.pause)
    {
        // A pause lasts at least one tick.
        clocks.add_window(pause, 1);
    }
    let leases = world
        .ledger
        .leases
        .iter_mut()
        .map(|lease| &mut lease.ticks_left);
    for countdown in leases.chain(&mut world.watchdogs) {
        clocks.add_exact(countdown);
    }
    let mut zone = old.assign(clocks.sources.iter().copied());
    for NewClock {
        clock,
        fewest,
        most,
    } in clocks.new
    {
        zone.reset_between(
            clock,
            most.map(|most| -Time::from(most)),
            -Time::from(fewest),
        );
    }
    (clocks.sources, zone)
}

struct Clocks {
    sources: Vec<Option<usize>>,
    new: Vec<NewClock>,
}

/// A clock with the range of the ticks that it starts with.
struct NewClock {
    clock: usize,
    fewest: u32,
    most: Option<u32>,
}

impl Clocks {
    /// Gives the countdown a clock, unless it is zero or never ends. A countdown that has just started lasts at least `fewest` ticks.
    fn add(&mut self, countdown: &mut Countdown, fewest: u32) {
        if !matches!(*countdown, Countdown::ZERO | Countdown::Never) {
            self.push(countdown, fewest);
        }
    }

    fn add_exact(&mut self, countdown: &mut Countdown) {
        self.add(countdown, countdown.ticks().unwrap_or(0));
    }

    fn add_window(&mut self, window: &mut Window, at_least: u32) {
        match window.earliest {
            Countdown::Ticks(fewest @ 1..) => self.push(&mut window.latest, fewest),
            _ => self.add(&mut window.latest, at_least),
        }
        window.earliest = Countdown::ZERO;
    }

    fn push(&mut self, countdown: &mut Countdown, fewest: u32) {
        let clock = self.sources.len();
        if countdown.clock().is_none() {
            self.new.push(NewClock {
                clock,
                fewest,
                most: countdown.ticks(),
            });
        }
        self.sources.push(countdown.clock());
        *countdown = Countdown::Clock(clock.try_into().expect("a zone fits in memory"));
    }
}
