//! The composition of all monitors and their ghost state into one slice of the state vector.
//!
//! Every monitor checks an observation before the ghost state records it.
//!
//! A *monitor* follows an execution in order to decide a property. The *ghost state* is what the monitors remember about the
//! execution, and it never affects the model. A *cutoff* is a reason why some executions cannot be judged, so it prevents a
//! proof.
//!
//! - The interpreter reports what happens as *observations*, and adds detail in *signals*.
//! - The monitors keep their state in `memory`, a list of numbered *slots*. The *footprint* of an observation or a signal is the set
//!   of slots that it can read and write, in any state.
//! - The *ledger* is the part of the ghost state that records the leases. A *grant* begins when a client's leases reach a quorum, and
//!   is *dead* once no code can use it any more.
//! - An *attempt* is open from a `want` until an *acquisition* gives the client the lock, or until the client gives up.
//! - A liveness property is violated by a cycle that meets an *acceptance condition*. Such a condition refers to *marks*, which are
//!   bits of a transition, and to *facts*, which are bits of a state.

use std::ops::Range;
use std::sync::Arc;

use fencepost_language::program::mode::UnlockedWrites;
use fencepost_language::program::properties::Ghost;
use fencepost_language::program::{ClientId, LockId, Pc, Program, ServerId, ThreadId};

use super::acquisition::Acquisition;
use super::attempts::Party;
use super::belief_overlap::{self, BeliefOverlap};
use super::context::Input;
use super::double_grant::DoubleGrant;
use super::duplicate_effect::DuplicateEffect;

use super::acceptance::AcceptanceCondition;
use super::false_rejection::FalseRejection;
use super::foreign_release::ForeignRelease;
use super::ghost_state::GhostState;
use super::grant_order::{DeadGrant, GrantOrder, GrantOrderSlots};
use super::grant_overlap::GrantOverlap;
use super::layout::{Footprint, Layout, SlotIndex};
use super::liveness::Liveness;
use super::lost_update::LostUpdate;
use super::monitor::{Monitor, MonitorResult};
use super::stale_decision::StaleDecision;
use super::stale_overwrite::StaleOverwrite;
use super::stale_read::StaleRead;
use super::subjects::Subjects;
use super::token_order::TokenOrder;
use super::turnover::Turnover;
use super::unlocked_write::{UnlockedWrite, WriteWithoutGrant};
use super::uses::Uses;
use super::{CheckId, CheckSet, Property, ledger};
use crate::interpreter::cutoff::Cutoff;
use crate::interpreter::observation::Observation;
use crate::interpreter::signal::{Activity, Signal};
use crate::slots::{Slot, TickPart};

/// The monitors of the checked properties and their shared ghost state.
///
/// Other properties cost no slots. Callers should omit those that [`Property::not_asked`] rejects.
#[derive(Clone, Debug)]
pub struct Monitors {
    asked: CheckSet,
    slots: Vec<Slot>,
    /// The name of the first slot that did not fit into the state, if there are too many slots.
    excess: Option<String>,
    pub(super) ghost: GhostState,
    monitors: Vec<(CheckId, Arc<dyn Monitor>)>,
    liveness: Liveness,
    /// The servers at which each client has released a lock, for `leaked-lock`.
    turnover: Turnover,
    /// For each property and lock, the clients that have taken part in what the property is about.
    subjects: Arc<Subjects>,

    parts: Vec<TickPart>,
    lists: Vec<Range<SlotIndex>>,
    /// Whether a checked property depends on who acts as holder.
    reads_beliefs: bool,
}

/// The result of one observation.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct MonitorOutput {
    /// The properties that the observation violates.
    pub violated: CheckSet,
    /// The observation's liveness marks (see [`crate::property::marks`]).
    pub marks: u32,
    /// The grant that begins, if a checked property reads the ledger.
    pub grant: Option<(LockId, ClientId)>,
    /// Whether an effect has more than eight live jobs, so that `duplicate-effect` cannot be
    /// proved.
    pub is_full: bool,
}

/// The result of one signal.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct SignalOutput {
    /// The signal's liveness marks.
    pub marks: u32,
    /// The cutoff that the signal raises if it is a call without the `want` that the call needs.
    pub missing_want: Option<Cutoff>,
    /// The cutoff that the signal raises if it writes guarded data, or shows a token, without being under a grant.
    pub missing_grant: Option<Cutoff>,
    /// The cutoff that the signal raises if it is a `hold` that is nested too deeply to be counted.
    pub unseen_hold: Option<Cutoff>,
    /// The properties that the signal violates.
    pub violated: CheckSet,
}

impl SignalOutput {
    /// The cutoffs that the signal raises.
    pub fn cutoffs(self) -> impl Iterator<Item = Cutoff> {
        self.missing_want
            .into_iter()
            .chain(self.missing_grant)
            .chain(self.unseen_hold)
    }
}

/// Checks that the monitors fit in a state. Monitors that do not fit do not watch anything, so no search may take a step with
/// them.
///
/// # Errors
/// With a message for the author of the model.
pub fn check_size(monitors: &Monitors) -> Result<(), String> {
    monitors.excess.as_ref().map_or(Ok(()), |name| {
        Err(format!(
            "the monitors need more than 65,535 values; `{name}` is the first that does not fit. \
             Check fewer properties, or use fewer protected values, locks, threads or servers"
        ))
    })
}

impl Monitors {
    /// Monitors of these properties, for this program.
    #[must_use]
    pub fn new(program: &Program, asked: CheckSet) -> Monitors {
        let is_empty = asked.is_empty();
        let asked = asked.filter(|it| !it.is_user());
        let uses = Uses::of(program);
        let mut layout = Layout::default();
        let ghost = GhostState::new(&mut layout, program, &uses, asked);
        let monitors: Vec<_> = asked
            .iter()
            .filter_map(|property| {
                Some((property, monitor(&mut layout, program, &uses, property)?))
            })
            .collect();
        let turnover = Turnover::new(&mut layout, program, asked);
        let excess = layout.excess.take();
        if excess.is_some() && !is_empty {
            return Monitors {
                excess,
                ..Monitors::new(program, CheckSet::EMPTY)
            };
        }

        let mut ghosts = program
            .selected_property()
            .into_iter()
            .flat_map(|it| it.ghosts());
        Monitors {
            reads_beliefs: ghost.beliefs.all().next().is_some()
                || ghosts.any(|it| matches!(it, Ghost::Holds(..))),
            asked,
            slots: layout.finish(),
            excess,
            liveness: Liveness::new(program, &uses, &ghost, asked),
            subjects: Arc::new(Subjects::new(program, asked)),
            parts: ghost.ledger.parts(),
            lists: monitors
                .iter()
                .flat_map(|(_, monitor)| monitor.lists())
                .collect(),
            ghost,
            turnover,
            monitors,
        }
    }

    /// The properties to check.
    #[must_use]
    pub fn asked(&self) -> CheckSet {
        self.asked
    }

    /// What these monitors and their clones have observed, in any state.
    #[must_use]
    pub fn subjects(&self) -> &Subjects {
        &self.subjects
    }

    /// The monitors' slots. Rank slots are unbounded here, as their range depends on the whole
    /// state.
    #[must_use]
    pub fn slots(&self) -> &[Slot] {
        &self.slots
    }

    /// The initial values of the slots.
    #[must_use]
    pub fn initial(&self) -> Vec<u16> {
        vec![0; self.slots.len()]
    }

    /// Checks an observation and updates `memory`.
    pub fn observe(&self, memory: &mut [u16], seen: &Observation) -> MonitorOutput {
        self.observe_with(memory, seen, false)
    }

    /// Records a signal in `memory`.
    pub fn observe_signal(&self, memory: &mut [u16], signal: &Signal) -> SignalOutput {
        if let Signal::Acts(thread, _, true) = signal {
            self.subjects.add_rival(*thread);
        }
        let diverges = self.ghost.bases.diverges(memory, signal) != 0;
        let mut output = SignalOutput {
            violated: diverges
                .then_some(Property::LostUpdate)
                .into_iter()
                .collect(),
            unseen_hold: self.nesting(signal),
            marks: self.liveness.signal_marks(&self.ghost, memory, signal)
                | self.fulfil(memory, self.acquisition(signal)),
            missing_want: self
                .ghost
                .lacks_want(memory, signal)
                .then_some(Cutoff::MissingWant),
            missing_grant: self
                .ghost
                .ledger
                .orders()
                .filter_map(|it| it.cutoff(memory, signal))
                .max(),
        };
        self.ghost.signal(memory, signal);
        if self.checks_work() && belief_overlap::work_overlaps(&self.ghost, memory, signal) {
            output.violated.insert(Property::BeliefOverlap);
        }
        output
    }

    /// The footprint of [`Monitors::observe_signal`]; `None` if the signal means nothing to the checked properties.
    #[must_use]
    pub fn signal_footprint(&self, signal: &Signal) -> Option<Footprint> {
        let mut footprint = Footprint::default();
        self.ghost.add_signal_footprint(signal, &mut footprint);
        for (_, client, lock) in self.ghost.workers.begun_by(signal) {
            belief_overlap::add_reads(&self.ghost, (client, lock), &mut footprint);
        }
        let has_mark = self
            .liveness
            .add_signal_footprint(&self.ghost, signal, &mut footprint)
            | self.add_acquisition(self.acquisition(signal), &mut footprint);
        (has_mark || self.nesting(signal).is_some() || footprint != Footprint::default())
            .then(|| footprint.finish())
    }

    /// Whether a thread at work can be part of an overlap that is checked.
    fn checks_work(&self) -> bool {
        !self.ghost.workers.is_empty() && self.asked.contains(Property::BeliefOverlap)
    }

    fn nesting(&self, signal: &Signal) -> Option<Cutoff> {
        (self.reads_beliefs && matches!(signal, Signal::NestsTooDeep)).then_some(Cutoff::Nesting)
    }

    /// The way in which a signal may give a client or a thread the lock that it has asked for.
    fn acquisition(&self, signal: &Signal) -> Option<Acquisition> {
        let rival = |thread| Party {
            client: self.ghost.client(thread),
            rival: Some(thread),
        };
        match *signal {
            Signal::Answered(agent, true) => Some(Acquisition::Answer(
                self.ghost.client_of(agent),
                agent.thread(),
            )),
            Signal::Holds(thread, lock) => Some(Acquisition::Hold(rival(thread), lock)),
            Signal::Acts(thread, lock, true) => Some(Acquisition::Timer(rival(thread), lock)),
            _ => None,
        }
    }

    /// Ends the attempts that an acquisition fulfils, and returns their marks.
    fn fulfil(&self, memory: &mut [u16], acquisition: Option<Acquisition>) -> u32 {
        let (
            GhostState {
                attempts, ledger, ..
            },
            mut marks,
        ) = (&self.ghost, 0);
        if let Some(acquisition) = acquisition {
            attempts.fulfil(
                ledger,
                &self.ghost.rivals,
                memory,
                acquisition,
                |party, lock| {
                    marks |= self.liveness.gets(party, lock);
                },
            );
        }
        marks
    }

    fn add_acquisition(&self, acquisition: Option<Acquisition>, footprint: &mut Footprint) -> bool {
        acquisition.is_some_and(|it| {
            self.ghost.attempts.add_acquisition(
                &self.ghost.ledger,
                &self.ghost.rivals,
                it,
                footprint,
            )
        })
    }

    /// Whether a signal raises [`Cutoff::ReplicaSnapshot`].
    pub(crate) fn is_inexact(&self, memory: &[u16], signal: &Signal) -> bool {
        self.ghost.bases.is_inexact(memory, signal)
    }

    /// Whether a checked property depends on which attempts are open.
    pub fn tracks_attempts(&self) -> bool {
        !self.ghost.attempts.askers.is_empty()
    }

    /// Whether the liveness marks tell clients apart, which rules out client symmetry.
    pub fn names_clients(&self) -> bool {
        self.liveness.names_clients
    }

    /// Whether the liveness properties need more facts or marks than there are bits for.
    pub fn lacks_loops(&self) -> bool {
        self.liveness.is_incomplete
    }

    /// As [`Monitors::observe`]; `is_new` is whether [`Signal::NewGrant`] precedes the observation.
    pub fn observe_with(
        &self,
        memory: &mut [u16],
        seen: &Observation,
        is_new: bool,
    ) -> MonitorOutput {
        // An `Idle` observation, and in some models a `Wanted`, lets the monitors forget a grant, but only if the grant is dead.
        if let Some((client, lock, condition)) = self.ending(seen) {
            let is_dead = match condition {
                DeadGrant::Always => true,
                DeadGrant::WithoutQuorum => !self.ghost.ledger.holds_quorum(memory, lock, client),
                DeadGrant::Never => false,
            };
            if is_dead {
                self.check(memory, &Observation::Idle(client, lock), false);
            }
        }
        match seen {
            Observation::Idle(..) => MonitorOutput::default(),
            _ => self.check(memory, seen, is_new),
        }
    }

    /// The client and lock whose grant an observation can end, and on which condition.
    fn ending(&self, seen: &Observation) -> Option<(ClientId, LockId, DeadGrant)> {
        let (Observation::Idle(_, lock) | Observation::Wanted(_, lock)) = *seen else {
            return None;
        };
        let (client, condition) = self.ghost.ledger.order(lock)?.ending(seen)?;
        Some((client, lock, condition))
    }

    fn check(&self, memory: &mut [u16], seen: &Observation, is_new: bool) -> MonitorOutput {
        let grant = self.ghost.ledger.begins(memory, seen, is_new);
        let input = Input { seen, grant };
        let mut output = MonitorOutput {
            marks: self.liveness.marks(&self.ghost, memory, &input),
            grant,
            ..MonitorOutput::default()
        };
        let mut violated = CheckSet::EMPTY;
        for (property, monitor) in &self.monitors {
            match monitor.check(&self.ghost, memory, &input) {
                MonitorResult::Holds => {}
                MonitorResult::Violated => violated.insert(*property),
                MonitorResult::Full => output.is_full = true,
            }
        }
        output.violated = violated;
        self.subjects.record(&self.ghost, memory, &input);
        if let Some((lock, client)) = self.turnover.record(&self.ghost.ledger, memory, seen) {
            output.marks |= self.liveness.is_granted(client, lock);
        }
        self.ghost.record(memory, &input);
        output.marks |= self.fulfil(memory, Acquisition::of(seen));
        output
    }

    /// The footprint of [`Monitors::observe`]. It does not depend on an observation's lease length,
    /// token, job or provenance.
    #[must_use]
    pub fn touches(&self, seen: &Observation) -> Footprint {
        let mut footprint = self.footprint_of(seen);
        if let Some((client, lock, _)) = self.ending(seen) {
            for at in self.footprint_of(&Observation::Idle(client, lock)).writes {
                footprint.change(at);
                self.ghost
                    .ledger
                    .add_quorum_reads(lock, client, &mut footprint);
            }
        }
        footprint.finish()
    }

    fn footprint_of(&self, seen: &Observation) -> Footprint {
        let input = Input {
            seen,
            grant: self.ghost.ledger.could_begin(seen),
        };
        let mut footprint = Footprint::default();
        self.ghost.add_footprint(&input, &mut footprint);
        self.turnover
            .add_footprint(&self.ghost.ledger, seen, &mut footprint);
        let acquisition = match *seen {
            // Whether the timer of a `hold` runs is only known in a state.
            Observation::Held { client, lock, .. } => Some(Acquisition::Hold(client.into(), lock)),
            _ => Acquisition::of(seen),
        };
        self.add_acquisition(acquisition, &mut footprint);
        self.subjects
            .add_footprint(&self.ghost, &input, &mut footprint);
        self.liveness
            .add_footprint(&self.ghost, &input, &mut footprint);
        for (_, monitor) in &self.monitors {
            monitor.add_footprint(&self.ghost, &input, &mut footprint);
        }
        footprint
    }

    /// For each lease that can expire, the slots that a tick updates independently of all other slots.
    #[must_use]
    pub fn parts(&self) -> Vec<TickPart> {
        self.parts.clone()
    }

    /// Ticks one of the [`Monitors::parts`]. Ticking all equals observing [`Observation::Ticked`].
    pub fn tick_part(&self, part: usize, memory: &mut [u16]) {
        if let [runs, left] = self.parts[part].slots[..] {
            ledger::tick(memory, runs, left);
        }
    }

    /// Pairs of slots where the first is 1 if the second is non-zero, and 0 otherwise. Most steps read only the first slot, so their
    /// results depend on fewer distinct values.
    #[must_use]
    pub fn derived(&self) -> Vec<(u16, u16)> {
        self.ghost.ledger.derived()
    }

    /// The slots for whether a lease is live and for its remaining ticks; `None` if it is not
    /// tracked.
    #[must_use]
    pub fn promise(
        &self,
        lock: LockId,
        server: ServerId,
        client: ClientId,
    ) -> Option<(u16, Option<u16>)> {
        self.ghost.ledger.place(lock, server, client)
    }

    /// The slots for the order of grants, of each lock for which it is tracked.
    pub fn grant_orders(&self) -> impl Iterator<Item = GrantOrderSlots> {
        self.ghost.ledger.orders().map(GrantOrder::layout)
    }

    /// Slot ranges that must be sorted again after normalisation.
    #[must_use]
    pub fn lists(&self) -> &[Range<u16>] {
        &self.lists
    }

    /// Sorts the [`Monitors::lists`].
    pub fn sort(&self, memory: &mut [u16]) {
        for list in &self.lists {
            memory[usize::from(list.start)..usize::from(list.end)].sort_unstable();
        }
    }

    /// The liveness facts of a state, one bit each. A client is running unless its node or all its
    /// threads are paused.
    #[must_use]
    pub fn facts(&self, memory: &[u16], is_running: &dyn Fn(ClientId) -> bool) -> u64 {
        self.facts_with(memory, is_running, &|thread| Activity {
            at: Some(Pc::MAX), // At no annotated statement.
            is_paused: !is_running(self.ghost.client(thread)),
        })
    }

    /// As [`Monitors::facts`], given what each thread is doing.
    pub fn facts_with(
        &self,
        memory: &[u16],
        is_running: &dyn Fn(ClientId) -> bool,
        activity: &dyn Fn(ThreadId) -> Activity,
    ) -> u64 {
        self.liveness
            .facts(&self.ghost, memory, is_running, activity)
    }

    /// The number of fact bits in use, at most [`super::MOST_FACTS`].
    #[must_use]
    pub fn facts_used(&self) -> usize {
        self.liveness.facts_used()
    }

    /// The read set of [`Monitors::facts`].
    #[must_use]
    pub fn facts_read(&self) -> Vec<u16> {
        let mut footprint = Footprint::default();
        self.liveness.add_fact_reads(&self.ghost, &mut footprint);
        footprint.finish().reads
    }

    /// The acceptance conditions. The caller adds thread fairness to [`AcceptanceCondition::fair`].
    #[must_use]
    pub fn acceptance(&self) -> Vec<AcceptanceCondition> {
        self.liveness.loops.clone()
    }

    /// See [`Checks::relaxed`](crate::next_state::Checks::relaxed).
    #[must_use]
    pub fn relaxed_acceptance(&self) -> Vec<AcceptanceCondition> {
        self.liveness.relaxed_loops.clone()
    }
}

/// The monitor of a safety property.
fn monitor(
    layout: &mut Layout,
    program: &Program,
    uses: &Uses<'_>,
    check: CheckId,
) -> Option<Arc<dyn Monitor>> {
    Some(match check.built_in()? {
        Property::GrantOverlap => Arc::new(GrantOverlap),
        Property::DoubleGrant => Arc::new(DoubleGrant),
        Property::TokenOrder => Arc::new(TokenOrder::new(layout, program, uses)),
        Property::ForeignRelease => Arc::new(ForeignRelease),
        Property::BeliefOverlap => Arc::new(BeliefOverlap),
        Property::StaleOverwrite => Arc::new(StaleOverwrite),
        Property::LostUpdate => Arc::new(LostUpdate),
        Property::StaleRead => Arc::new(StaleRead),
        Property::DuplicateEffect => Arc::new(DuplicateEffect::new(layout, program, uses)),
        Property::StaleDecision => Arc::new(StaleDecision),
        Property::FalseRejection => Arc::new(FalseRejection),
        Property::UnlockedWrite => match program.mode.unlocked_writes {
            UnlockedWrites::Tolerated | UnlockedWrites::Forbidden => Arc::new(UnlockedWrite),
            UnlockedWrites::ForbiddenWithoutGrant => {
                Arc::new(WriteWithoutGrant::new(layout, program))
            }
        },
        Property::BeliefWithoutEnd | Property::StuckLock | Property::WorkDone => return None,
    })
}
