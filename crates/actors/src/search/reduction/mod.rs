//! Partial-order reduction: makes the search smaller by postponing the moves that no other actor and no property can notice.
//! For example, a client that counts five replies sends nothing until the last reply, so the search does not need a state for
//! each subset of the replies.
//!
//! - A *move* is one actor's receipt of a message, or the firing of one of its timers.
//! - A move is *invisible* if nothing outside its actor can notice it. For example, it must not send a message or start a
//!   timer. `inbox.rs` tests the exact conditions. Every other step is *visible*.
//! - An actor's *inbox* has its pending messages and timers, and the *sequences* of invisible moves that they allow. The first
//!   sequence, `sequences[0]`, is always the empty sequence, which stands for the actor as it is in the current state. An inbox
//!   therefore has an invisible move only if it has more than one sequence.
//! - A *world* is a state of the whole system, and a *zone* is a set of possible values of its clocks.
//! - A *link* holds the messages in flight from one actor to another.
//!
//! An invisible move is postponed until its actor takes a visible step, or until time must pass. The search does not store the
//! states in between. `docs/internals/actor-reduction.md` explains why no violation is lost.

mod inbox;
mod set;
#[cfg(test)]
mod tests;

use std::collections::HashMap;
use std::sync::Mutex;
use std::time::Duration;

use fencepost_dbm::Zone;
use foldhash::fast::FixedState;

use self::inbox::{Inbox, Visibility};
use self::set::Set;
use crate::limit::Limit::{AtMost, Unlimited};
use crate::plan::{Plan, Property};
use crate::semantics::condition::Condition;
use crate::semantics::enabled::{SHORT_LINK, enabled, is_redundant};
use crate::semantics::step::{Input, Move, Step};
use crate::semantics::transition::Machine;
use crate::semantics::value::hash;
use crate::semantics::world::World;

/// The most combinations of the actors' states that `changes_condition` evaluates. If there are more, it assumes that some
/// combination changes a condition, which is safe because fewer moves are then postponed.
const MAX_COMBINATIONS: usize = 512;

/// The reduction for one search.
pub(super) struct Reduction {
    /// The conditions of the checked `invariant` and `sometimes` properties.
    conditions: Vec<Condition>,
    /// The most messages that a link may hold while moves are postponed. Nothing is postponed in a state with a longer link, so
    /// that postponed deliveries do not fill the link.
    longest_link: usize,
    /// A cache of the results of `changes_condition`. The key is a hash of the actors and of the states that they can reach.
    known_changes: Mutex<HashMap<u64, bool, FixedState>>,
}

impl Reduction {
    /// Returns `None` if the plan turns the reduction off, or if the reduction would be unsound or not worthwhile for the plan.
    pub(super) fn new(plan: &Plan) -> Option<Self> {
        let machine = &plan.machine;
        let applies = plan.uses_reduction
            // With any other delay, each postponed message keeps a clock, which adds zones.
            && matches!(machine.settings.delay, AtMost(Duration::ZERO) | Unlimited)
            // If the network is a set of messages, a delivery does not remove its message.
            && !machine.settings.network_is_set()
            && machine.settings.lockstep.is_empty()
            && machine.boundaries.is_empty()
            && machine.watchdogs.is_empty();
        let conditions = plan.checked().filter_map(|property| match property {
            Property::Invariant(condition) | Property::Sometimes(condition) => Some(condition),
            Property::BuiltIn(_) | Property::NeverLongerThan(..) => None,
        });
        applies.then(|| Reduction {
            conditions: conditions.cloned().collect(),
            longest_link: SHORT_LINK.min(plan.max_in_flight / 2),
            known_changes: Mutex::default(),
        })
    }

    /// Finds the invisible moves of a state. Returns `None` if the state has no invisible move, has too many of them, has a
    /// link that is too long, or has already failed. The search then expands the state without the reduction.
    pub(super) fn invisible_moves<'a>(
        &self,
        machine: &'a Machine,
        world: &'a World,
        zone: &'a Zone,
    ) -> Option<InvisibleMoves<'a>> {
        let mut links = world.network.links();
        if world.failure.is_some() || links.any(|link| link.len() > self.longest_link) {
            return None;
        }
        let recipients = Set::from_iter(world.pending().map(|input| input.actor));
        let running = recipients.iter().filter(|actor| !world.is_paused(*actor));
        let read = |actor, visibility| Inbox::new(machine, world, zone, actor, visibility);
        let inboxes = running.map(|actor| read(actor, Visibility::default()));
        let mut inboxes = inboxes.collect::<Option<Vec<_>>>()?;
        // The inboxes above assume that no change of state and no end of a lease can be noticed. Reading an inbox again with
        // more visible moves only removes sequences, so these two results remain safe afterwards.
        let visibility = Visibility {
            of_states: self.changes_condition(machine, world, &inboxes),
            of_releases: contested_releases(world, &inboxes),
        };
        for inbox in inboxes.iter_mut().filter(|inbox| inbox.sequences.len() > 1) {
            if visibility.of_states || !(inbox.released & visibility.of_releases).is_empty() {
                *inbox = read(inbox.actor, visibility)?;
            }
        }
        let has_any = inboxes.iter().any(|inbox| inbox.sequences.len() > 1);
        has_any.then_some(InvisibleMoves {
            machine,
            world,
            zone,
            inboxes,
        })
    }

    /// Whether any combination of the actors' sequences changes the value of a condition.
    fn changes_condition(&self, machine: &Machine, world: &World, inboxes: &[Inbox]) -> bool {
        if self.conditions.is_empty() {
            return false;
        }
        let mut states = Vec::from_iter(inboxes.iter().map(|inbox| (inbox.actor, inbox.states())));
        states.retain(|(_, own)| own.len() > 1);
        let counts = states.iter().map(|(_, own)| own.len());
        let combinations = counts.fold(1, usize::saturating_mul);
        if combinations == 1 || combinations > MAX_COMBINATIONS {
            return combinations > 1;
        }
        let differs_anywhere = |condition: &Condition| {
            let now = condition.holds(&machine.settings, world);
            let mut later = world.clone();
            (0..combinations).any(|mut combination| {
                for (actor, own) in &states {
                    later.actors[*actor].state = Some(own[combination % own.len()].clone());
                    combination /= own.len();
                }
                condition.holds(&machine.settings, &later) != now
            })
        };
        let mut known = self.known_changes.lock().expect("panics are caught");
        *known
            .entry(hash(&(&world.actors, &states)))
            .or_insert_with(|| self.conditions.iter().any(differs_anywhere))
    }
}

/// Returns the clients that can lose a lease on one server, and get a lease from another server in that server's next step. The
/// order of these two events decides whether the client's leases reach the quorum anew, which starts a new grant. The end of
/// such a client's lease must therefore be visible.
fn contested_releases(world: &World, inboxes: &[Inbox]) -> Set {
    // An inbox shows what messages and timers lead to. It does not show the handlers for a random choice, a deferred deadline
    // or a start, and any of these handlers might grant a lease.
    let has_other_handlers = !world.choices.is_empty()
        || !world.deferred.is_empty()
        || world.actors.iter().any(|process| !process.is_up());
    let mut contested = Set::default();
    for own in inboxes.iter().filter(|inbox| !inbox.released.is_empty()) {
        if has_other_handlers {
            contested |= own.released;
        }
        for other in inboxes.iter().filter(|other| other.actor != own.actor) {
            contested |= own.released & other.granted;
        }
    }
    contested
}

/// The invisible moves of one state.
pub(super) struct InvisibleMoves<'a> {
    machine: &'a Machine,
    world: &'a World,
    zone: &'a Zone,
    /// The inbox of each actor that is not paused and that has a pending message or timer.
    inboxes: Vec<Inbox<'a>>,
}

/// A sequence of invisible moves of one actor, and the visible steps that the actor can take after the sequence.
pub(super) struct Branch<'a> {
    /// The invisible moves, in order.
    pub(super) prelude: &'a [Move],
    /// The world after the prelude.
    pub(super) world: &'a World,
    /// The part of the state's zone in which the prelude is possible.
    pub(super) zone: &'a Zone,
    /// The visible steps that can follow the prelude.
    pub(super) steps: &'a [Step],
}

impl InvisibleMoves<'_> {
    /// Whether a step is invisible in the current state, that is, after the empty sequence.
    pub(super) fn contains(&self, step: &Step) -> bool {
        let mut inboxes = self.inboxes.iter();
        inboxes.any(|inbox| inbox.is_invisible_after(&inbox.sequences[0], step))
    }

    /// Visits each way in which invisible moves lead to a visible step of their actor. The empty sequence is skipped, because
    /// the caller takes the visible steps of the current state itself.
    pub(super) fn before_steps(&self, visit: &mut dyn FnMut(Branch<'_>)) {
        let machine = self.machine;
        for inbox in &self.inboxes {
            for sequence in &inbox.sequences[1..] {
                if sequence.has_visible_step
                    && let Some(zone) = inbox.guard(sequence, self.zone)
                {
                    let mut moves = Vec::new();
                    inbox.add_moves(sequence, &mut moves);
                    let prelude = Step::Moves(moves);
                    let world = machine.next(self.world, &prelude);
                    let mut steps = enabled(machine, &world);
                    steps.retain(|step| {
                        let first = &step.moves()[0];
                        // A pause only follows the empty sequence: invisible moves wait for the end of the pause.
                        first.actor == inbox.actor
                            && !matches!(first.input, Input::Pause(_))
                            && !inbox.is_invisible_after(sequence, step)
                            && !is_redundant(machine, &world, step)
                    });
                    visit(Branch {
                        prelude: prelude.moves(),
                        world: &world,
                        zone: &zone,
                        steps: &steps,
                    });
                }
            }
        }
    }

    /// Visits each combination of one sequence per actor after which time can pass, with the part of the zone in which the
    /// combination is possible. An actor that can pause may contribute the empty sequence even if it has a move that is due.
    pub(super) fn before_time_passes(&self, visit: &mut dyn FnMut(&[Move], &Zone)) {
        if self.inboxes.iter().all(Inbox::can_let_time_pass) {
            combine_sequences(&self.inboxes, self.zone, &mut Vec::new(), visit);
        }
    }
}

/// Extends `moves` with one sequence of each inbox in every possible way, and visits each result that is not empty.
fn combine_sequences(
    inboxes: &[Inbox],
    zone: &Zone,
    moves: &mut Vec<Move>,
    visit: &mut dyn FnMut(&[Move], &Zone),
) {
    let Some((inbox, others)) = inboxes.split_first() else {
        if !moves.is_empty() {
            visit(moves, zone);
        }
        return;
    };
    let earlier = moves.len();
    for sequence in &inbox.sequences {
        if let Some(zone) = inbox.guard_before_tick(sequence, zone) {
            inbox.add_moves(sequence, moves);
            combine_sequences(others, &zone, moves, visit);
            moves.truncate(earlier);
        }
    }
}
