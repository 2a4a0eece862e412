//! `Compiled` gives the search engines the successors of a state. It implements the `NextState` interface (modelled on LTSmin's PINS)
//! by evaluating the compiler's intermediate representation (IR).
//!
//! - A state is a vector of small integers called *slots*. A *derived* slot is computed from other slots instead of being stored.
//! - A *command* is a condition with the code that can run when it holds. The transitions of command `i` are *group* `i`.
//! - A *tick* is the transition in which one unit of time passes. An *urgent* condition prevents the tick while it holds.
//! - The *monitors* are the code that checks the properties.
//! - Liveness is checked by looking for cycles that meet an *acceptance condition*. Such a condition refers to *facts*, which are bits
//!   that describe a state, and to *marks*, which are bits that describe a transition.
//! - *Weak fairness* excludes the cycles in which a thread could always take a step but never does.
//! - A *speculation* is a guess of the compiler that makes the states smaller. If it turns out wrong, the search must restart.
//!
//! Apart from the findings, which only grow, a compiled program is immutable.

use std::ops::Range;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering::Relaxed};

use fencepost_language::program::{ClassId, ClientId, Program, ServiceId, ThreadId};
use fencepost_semantics::fairness::IDLE_HANDLERS_BIT;
use fencepost_semantics::interpreter::cutoff::{Cutoff, Cutoffs};
use fencepost_semantics::interpreter::may_stop_time;
use fencepost_semantics::interpreter::signal::Activity;
use fencepost_semantics::next_state::{
    Checks, Group, NextState, Slot, SlotSet, Slots, TickPart, TransitionLabel,
};
use fencepost_semantics::property::{CheckSet, marks, response_conditions};

use crate::ir::{Analysis, Evaluator, Findings, Procedure, Query, System, ThreadStatus, unite};
use crate::{Coverage, Options, dead_slots, lower, symmetry, tick};

/// A program as a state vector and transition groups.
#[derive(Debug)]
pub struct Compiled {
    system: System,
    findings: Findings,
    /// The sets of slots that a tick updates independently of each other.
    parts: Vec<TickPart>,
    /// For each part, the indices of its updates in `System::tick`.
    part_updates: Vec<Vec<usize>>,
    urgent_reads: Vec<SlotSet>,
    tick_reads: SlotSet,
    checks: Checks,
    /// For each instance of a response property (one condition must eventually follow another) without a deadline: its status slot, and
    /// the fact that is set while that slot is not 0.
    pending: Vec<(u16, u64)>,
    symmetric_clients: Vec<Vec<ClientId>>,
    symmetric_services: Vec<ServiceId>,
    derived: Vec<u16>,
    lists: Vec<Range<u16>>,
}

/// Like [`Compiled::new`], but resets the variables of services whose values can no longer be read. The paths are the same as in the
/// interpreter, but there are fewer states.
///
/// # Errors
/// As [`Compiled::new`].
pub fn without_dead_slots(
    program: &Arc<Program>,
    asked: CheckSet,
    options: Options,
) -> Result<Compiled, String> {
    let mut system = lower(program, asked, options)?;
    dead_slots::reset(&mut system);
    Ok(Compiled::of(system))
}

impl Compiled {
    /// Compiles a program together with the monitors of some properties.
    ///
    /// # Errors
    /// If the program has no finite state vector, for example because a duration has no bound.
    pub fn new(
        program: &Arc<Program>,
        asked: CheckSet,
        options: Options,
    ) -> Result<Compiled, String> {
        lower(program, asked, options).map(Compiled::of)
    }

    pub(crate) fn of(system: System) -> Compiled {
        let mut analysis = Analysis::new(&system, &system.derived);
        let urgent_reads: Vec<_> = system
            .urgent
            .iter()
            .map(|it| analysis.reads(&it.condition))
            .collect();
        let mut tick_reads = Vec::new();
        unite(&mut tick_reads, &urgent_reads.concat());
        let (parts, part_updates) = tick::partition(&system);
        let mut acceptance = system.monitors.acceptance();
        let responses =
            response_conditions(&system.program, system.asked, system.monitors.facts_used());
        let pending: Vec<_> = system
            .pending
            .iter()
            .zip(&responses)
            .map(|(slot, it)| (*slot, it.with))
            .collect();
        acceptance.extend(responses);
        let mut relaxed = system.monitors.relaxed_acceptance();
        for condition in acceptance.iter_mut().chain(&mut relaxed) {
            condition
                .fair
                .extend(weak_fairness(&system, pending.len()).map(|(mark, fact, _)| (mark, fact)));
        }
        let first = system.monitor_slots.start;
        Compiled {
            findings: Findings::new(&system.program),
            // Weak fairness refers to particular threads, so the clients are then not interchangeable.
            symmetric_clients: if !relaxed.is_empty() && weak_fairness(&system, 0).next().is_some()
            {
                Vec::new()
            } else {
                symmetry::clients(&system.program, &system.monitors, &system.unpermuted)
            },
            symmetric_services: symmetry::services(&system.program, &system.unpermuted),
            derived: system.derived.iter().map(|it| it.slot).collect(),
            lists: system
                .monitors
                .lists()
                .iter()
                .map(|it| first + it.start..first + it.end)
                .collect(),
            parts,
            part_updates,
            urgent_reads,
            tick_reads,
            checks: Checks {
                asked: system.asked,
                // `violated` is the pair of a slot and the safety property of each of its bits.
                safety: system.violated.clone().unwrap_or_default().1,
                acceptance,
                relaxed,
            },
            pending,
            system,
        }
    }

    /// The program after merging servers.
    #[must_use]
    pub fn program(&self) -> &Arc<Program> {
        &self.system.program
    }

    /// The guarded commands that it evaluates.
    #[must_use]
    pub fn system(&self) -> &System {
        &self.system
    }

    /// The lines executed so far.
    #[must_use]
    pub fn coverage(&self) -> &Coverage {
        &self.findings.coverage
    }

    /// The properties whose *subject*, the situation that they are about, has not occurred so far. Their proofs would be vacuous.
    #[must_use]
    pub fn without_subject(&self) -> CheckSet {
        self.system.monitors.subjects().absent(self.like_clients())
    }

    /// The bounds that have been reached so far.
    pub fn cutoffs(&self) -> &Cutoffs {
        &self.findings.cutoffs
    }

    /// Whether a counter below the maximum of its class was incremented. Counters are stored as *ranks*, their positions among the
    /// counters of their class, which cannot represent that. If so, all results so far are invalid, and the search must restart with
    /// [`Compiled::bounded`].
    #[must_use]
    pub fn has_lagged(&self) -> bool {
        self.findings
            .inexact_ranks
            .iter()
            .any(|it| it.load(Relaxed))
    }

    /// The program with bounded integers instead of ranks for the counter classes whose ranks were inexact.
    #[must_use]
    pub fn bounded(&self, program: &Program) -> Program {
        let mut bounded = program.clone();
        for (class, is_inexact) in bounded.classes.iter_mut().zip(&self.findings.inexact_ranks) {
            class.ranks &= !is_inexact.load(Relaxed);
        }
        bounded
    }

    /// Whether a *promise*, the monitors' record of a server's lease, has differed from the server's grant field from which it is
    /// derived. If so, all results so far are invalid, and the search must restart without [`Options::derives_promises`].
    #[must_use]
    pub fn is_underived(&self) -> bool {
        self.findings.underived.load(Relaxed)
    }

    /// The flag of each speculation, with its bit in the set that processes exchange.
    fn speculations(&self) -> impl Iterator<Item = (u32, &AtomicBool)> {
        (0..u64::BITS).zip(
            [&self.findings.underived]
                .into_iter()
                .chain(&self.findings.inexact_ranks),
        )
    }

    /// Evaluates a query. A query that fails counts as true, because a command's guard evaluates the same condition and reports the
    /// error.
    fn holds(&self, query: &Query, state: &Slots) -> bool {
        Evaluator::with(&self.system, &self.findings, state, |it| it.holds(query)).unwrap_or(true)
    }

    /// Visits the transitions of a group. If the command has been split, `part` has the body of one part and the first choices that
    /// this part fixes. Returns whether a transition without a fault was discarded.
    pub(crate) fn transitions(
        &self,
        index: usize,
        part: Option<(&Procedure, &[u8])>,
        state: &Slots,
        visit: &mut dyn FnMut(TransitionLabel, &Slots),
    ) -> Result<bool, String> {
        let (group, command) = (&self.system.groups[index], &self.system.commands[index]);
        let (body, forced) = part.unwrap_or((&command.body, &[]));
        let fired = Evaluator::with(&self.system, &self.findings, state, |it| {
            Ok(it.holds(&command.guard)? && it.fire(body, command.marks, forced, visit)?)
        });
        fired.map_err(|error: &str| format!("{}: {error}", group.label))
    }

    fn activity(&self, thread: ThreadId, state: &Slots) -> Activity {
        let status = &self.system.threads[usize::from(thread)];
        let location = usize::from(state[usize::from(status.location)]);
        Activity {
            at: self
                .program()
                .thread_code(thread)
                .rests
                .get(location)
                .map(|it| it.pc),
            is_paused: is_paused(status, state),
        }
    }
}

fn is_paused(thread: &ThreadStatus, state: &Slots) -> bool {
    thread.pauses.iter().any(|it| state[usize::from(*it)] != 0)
}

/// Returns, for each thread with `pace = "any"`: the mark of its steps, the fact that says that it is idle, and the query that computes
/// this fact. These facts use the bits after the facts of the monitors and of the responses. Slow handlers share one entry without a
/// mark.
fn weak_fairness(
    system: &System,
    response_facts: usize,
) -> impl Iterator<Item = (u32, u64, &Query)> {
    let threads = ThreadId(0)
        .onwards()
        .zip(&system.threads)
        .filter_map(|(thread, it)| marks::acted(thread).zip(it.idle.as_ref()));
    threads
        .zip(system.monitors.facts_used() + response_facts..IDLE_HANDLERS_BIT)
        .map(|((mark, idle), bit)| (mark, 1 << bit, idle))
        .chain(
            system
                .idle_handlers
                .iter()
                .map(|(fact, idle)| (0, *fact, idle)),
        )
}

impl NextState for Compiled {
    fn slots(&self) -> &[Slot] {
        &self.system.slots
    }

    fn groups(&self) -> &[Group] {
        &self.system.groups
    }

    fn needs_nonzero(&self, group: usize) -> Option<u16> {
        self.system.commands[group].nonzero
    }

    fn disabling_values(&self, group: usize) -> &[u16] {
        self.system.commands[group].disabling
    }

    fn parts(&self) -> &[TickPart] {
        &self.parts
    }

    fn tick_reads(&self) -> &SlotSet {
        &self.tick_reads
    }

    fn initial(&self) -> Vec<u16> {
        self.system.initial.clone()
    }

    fn fire(
        &self,
        group: usize,
        state: &Slots,
        visit: &mut dyn FnMut(TransitionLabel, &Slots),
    ) -> Result<(), String> {
        self.transitions(group, None, state, visit).map(|_| ())
    }

    fn is_cut(&self, state: &Slots) -> bool {
        (0..self.groups().len())
            .any(|group| self.transitions(group, None, state, &mut |_, _| {}) == Ok(true))
    }

    fn recurring_urgencies(&self) -> Vec<usize> {
        let (urgent, may_stop) = (&self.system.urgent, may_stop_time(self.program()));
        (0..urgent.len())
            .filter(|it| may_stop && urgent[*it].recurs)
            .collect()
    }

    fn can_tick(&self, state: &Slots) -> bool {
        !self
            .system
            .urgent
            .iter()
            .any(|it| self.holds(&it.condition, state))
    }

    fn urgency_reads(&self) -> &[SlotSet] {
        &self.urgent_reads
    }

    fn is_urgent(&self, index: usize, state: &Slots) -> bool {
        self.holds(&self.system.urgent[index].condition, state)
    }

    fn tick(&self, part: usize, state: &mut Slots) {
        Evaluator::with(&self.system, &self.findings, &[], |evaluator| {
            for update in &self.part_updates[part] {
                evaluator.update(&self.system.tick[*update], state);
            }
        });
    }

    fn tick_kind(&self) -> TransitionLabel {
        TransitionLabel {
            faults: 0,
            marks: marks::TICK,
        }
    }

    fn violated(&self) -> Option<u16> {
        self.system.violated.as_ref().map(|(slot, _)| *slot)
    }

    fn facts(&self, state: &Slots) -> u64 {
        let System {
            program,
            threads,
            monitors,
            monitor_slots,
            ..
        } = &self.system;
        let is_running = |client: ClientId| {
            let mut own = program.clients[client].threads.clone();
            !own.all(|it| is_paused(&threads[usize::from(it)], state))
        };
        let memory = &state[monitor_slots.start.into()..monitor_slots.end.into()];
        let facts =
            monitors.facts_with(memory, &is_running, &|thread| self.activity(thread, state));
        let pending = self
            .pending
            .iter()
            .filter(|it| state[usize::from(it.0)] != 0);
        let facts = pending.fold(facts, |facts, it| facts | it.1);
        let idle = weak_fairness(&self.system, self.pending.len())
            .filter(|(_, _, idle)| self.holds(idle, state));
        idle.fold(facts, |facts, (_, fact, _)| facts | fact)
    }

    fn fact_reads(&self) -> SlotSet {
        let system = &self.system;
        let mut analysis = Analysis::new(system, &system.derived);
        let mut reads: SlotSet = system
            .monitors
            .facts_read()
            .iter()
            .map(|it| system.monitor_slots.start + it)
            .collect();
        reads.extend(self.pending.iter().map(|it| it.0));
        for thread in &system.threads {
            reads.push(thread.location);
            reads.extend(&thread.pauses);
            if let Some(query) = &thread.idle {
                unite(&mut reads, &analysis.reads(query));
            }
        }
        if let Some((_, query)) = &system.idle_handlers {
            unite(&mut reads, &analysis.reads(query));
        }
        // A derived slot is read through the slots that define it: the slot in its key, and its source.
        for it in system.derived.iter().rev() {
            if reads.contains(&it.slot) {
                reads.retain(|slot| *slot != it.slot);
                reads.extend([it.key.0].into_iter().chain(it.source));
            }
        }
        reads.sort_unstable();
        reads.dedup();
        reads
    }

    fn checks(&self) -> &Checks {
        &self.checks
    }

    fn like_clients(&self) -> &[Vec<ClientId>] {
        &self.symmetric_clients
    }

    fn like_servers(&self) -> &[ServiceId] {
        &self.symmetric_services
    }

    fn derived(&self) -> &[u16] {
        &self.derived
    }

    fn derive(&self, state: &mut Slots) {
        self.system.derive(state);
    }

    fn lists(&self) -> &[Range<u16>] {
        &self.lists
    }

    fn subject(&self) -> String {
        format!("{:?}", self.program())
    }

    fn failed_assumptions(&self) -> u64 {
        self.speculations()
            .map(|(bit, failed)| u64::from(failed.load(Relaxed)) << bit)
            .sum()
    }

    fn merge_failed_assumptions(&self, bits: u64) {
        for (bit, failed) in self.speculations() {
            failed.fetch_or(bits >> bit & 1 != 0, Relaxed);
        }
    }

    fn encoded_coverage(&self) -> Vec<u8> {
        [
            &self.cutoffs().bits().to_le_bytes()[..],
            &self.system.monitors.subjects().to_bytes(),
            &self.findings.coverage_bits().to_bytes(),
        ]
        .concat()
    }

    fn merge_coverage(&self, executed: &[u8]) {
        if let Some((cutoffs, rest)) = executed.split_first_chunk() {
            self.cutoffs().merge(u32::from_le_bytes(*cutoffs));
            let lines = self.system.monitors.subjects().merge(rest);
            self.findings.coverage_bits().merge(lines);
        }
    }

    fn key_stride(&self, class: ClassId) -> u16 {
        self.system
            .key_strides
            .get(&class)
            .map_or(u16::MAX, |it| *it)
    }

    fn note_live_ids(&self, count: usize) {
        if count >= self.system.fresh_id.into() {
            self.cutoffs().note(Cutoff::LiveIds);
        }
    }
}
