//! Partial-order reduction: postpones the moves that no other actor and no property can notice.
//!
//! Such an *invisible* move waits until its actor takes a visible step, or until time must pass.
//! The search stores no state in between. `docs/internals/actor-reduction.md` has the argument.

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

/// With more combinations of the actors' states, a condition is assumed to tell them apart.
const MAX_COMBINATIONS: usize = 512;

pub(super) struct Reduction {
    /// Those of the invariants and of `sometimes`.
    conditions: Vec<Condition>,
    /// Nothing is postponed in a state with a longer link, so that postponing does not fill it.
    longest_link: usize,
    /// The answers of `changes_condition`, by the hash of its question.
    known_changes: Mutex<HashMap<u64, bool, FixedState>>,
}

impl Reduction {
    /// `None` unless the reduction is sound for the plan, and pays.
    pub(super) fn new(plan: &Plan) -> Option<Self> {
        let machine = &plan.machine;
        let applies = plan.uses_reduction
            // With another delay, each postponed message keeps a clock, which adds zones.
            && matches!(machine.settings.delay, AtMost(Duration::ZERO) | Unlimited)
            // In a set, no delivery uses its message up.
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

    /// The invisible moves of a state, unless it has none or too many.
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
        // More visible moves leave fewer sequences, so these two answers stay safe.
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

/// The clients that can lose a lease on one server, and get one from another in its next step.
/// The order of the two decides whether their leases reach the quorum anew, which starts a grant.
fn contested_releases(world: &World, inboxes: &[Inbox]) -> Set {
    // An inbox shows what messages and timers lead to, but not what these handlers do.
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

pub(super) struct InvisibleMoves<'a> {
    machine: &'a Machine,
    world: &'a World,
    zone: &'a Zone,
    /// Of each actor that is not paused, and has a message or a timer.
    inboxes: Vec<Inbox<'a>>,
}

/// Invisible moves of one actor, and the visible steps that it can take next.
pub(super) struct Branch<'a> {
    pub(super) prelude: &'a [Move],
    /// After the prelude.
    pub(super) world: &'a World,
    /// The part of the state's zone in which the prelude is possible.
    pub(super) zone: &'a Zone,
    pub(super) steps: &'a [Step],
}

impl InvisibleMoves<'_> {
    pub(super) fn contains(&self, step: &Step) -> bool {
        let mut inboxes = self.inboxes.iter();
        inboxes.any(|inbox| inbox.is_invisible_after(&inbox.sequences[0], step))
    }

    /// Visits each way in which invisible moves lead to a visible step of their actor.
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
                        // Invisible moves wait for the end of a pause.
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

    /// Visits the invisible moves after which each actor can let time pass, or else can pause.
    pub(super) fn before_time_passes(&self, visit: &mut dyn FnMut(&[Move], &Zone)) {
        if self.inboxes.iter().all(Inbox::can_let_time_pass) {
            combine_sequences(&self.inboxes, self.zone, &mut Vec::new(), visit);
        }
    }
}

/// Extends `moves` with a sequence of each inbox.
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
