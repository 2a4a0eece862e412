//! [`Rules`]: which commands are enabled in a compiled state of a model with real durations, and how its clients and servers are
//! renamed.
//!
//! A compiled state has *slots*, which are the model's variables, and a list of running *timers*. A *countdown* is a slot that refers
//! to a timer. A *command* is a guard and a body, and it stands for one *event*. An *action* is an enabled event, together with the
//! timer that it waits for.
//!
//! Apart from the name of the type, a *rule* is a `when` rule of a service. While such a rule is *due*, it must run before any other
//! command. Time cannot pass while a rule is due or an *urgent* condition holds.
//!
//! Symmetry reduction stores only one of the states that differ in the names of identical clients or servers. A *domain* is a set of
//! such clients or servers. Its members are sorted by their *signatures*, which are hashes of their data, through *transpositions*,
//! which each exchange two members.

use std::collections::HashMap;

use fencepost_compiler::ir::{Command, Evaluator, Findings, Procedure, Query, System};
use fencepost_compiler::timed::{Message, Place, Timed};
use fencepost_language::program::{Program, ThreadId, TiVec};
use fencepost_semantics::interpreter::timed::{
    Countdown, Countdowns, Permutation, Site, SlotExchange, Symmetry, Timer, expiries, timer_of,
};
use fencepost_semantics::interpreter::{Event, TimeEvent};
use foldhash::fast::FixedState;
use smallvec::SmallVec;

use super::signature::Hasher;
use super::vectors::State;
use crate::parallel::Normaliser;
use crate::zones::automaton::action::{Action, Actions};
use crate::zones::automaton::outcome::Context;

/// A compiled program with the tables that a search derives from it.
///
/// Its functions return `None` if the state has a model error or exceeds a limit of the encoding.
pub(super) struct Rules {
    pub(super) timed: Timed,
    /// The evaluator needs this, but records nothing in it that the search reads.
    findings: Findings,
    /// At index 0, the commands that can be enabled while no rule is due. At index 1, the commands of the rules that are due.
    candidates: [Vec<Candidate>; 2],
    by_event: HashMap<Event, Vec<Candidate>, FixedState>,
    /// For each thread, the commands of its steps and of the pauses that can stop it.
    steps_and_pauses: TiVec<ThreadId, Vec<Candidate>>,
    pub(super) normaliser: Normaliser,
    /// For each transposition, the slots that it exchanges.
    exchanges: Vec<SlotExchange>,
    /// For each of the symmetry's domains, the hasher that computes the signatures.
    hashers: Vec<Hasher>,
}

/// A command, with a quick test that most states fail: the value of a slot must be in a range.
#[derive(Clone, Copy)]
struct Candidate {
    command: u32,
    slot: u16,
    /// The lowest and the highest value with which the command can be enabled.
    values: [u16; 2],
}

impl Candidate {
    fn new(system: &System, command: usize) -> Candidate {
        let (slot, values) = match (
            system.groups[command].needs.first(),
            system.commands[command].nonzero,
        ) {
            (Some(&(slot, value)), _) => (slot, [value, value]),
            (None, Some(slot)) => (slot, [1, u16::MAX]),
            // Nothing is known about the guard, so every state passes the test.
            (None, None) => (0, [0, u16::MAX]),
        };
        Candidate {
            command: u32::try_from(command).expect("the size of a program is limited"),
            slot,
            values,
        }
    }

    #[inline]
    fn is_possible(&self, slots: &[u16]) -> bool {
        (self.values[0]..=self.values[1]).contains(&slots[usize::from(self.slot)])
    }
}

impl Rules {
    /// Compiles the program. Returns `None` if it cannot be compiled, or if its compiled states cannot be renamed.
    pub(super) fn new(context: Context<'_>) -> Option<Rules> {
        let (timed, program) = (Timed::new(context.product).ok()?, context.program());
        let system = timed.rules.system();
        let (mut candidates, mut by_event) = ([Vec::new(), Vec::new()], HashMap::default());
        let mut steps_and_pauses: TiVec<_, _> =
            program.threads.iter().map(|_| Vec::new()).collect();
        for (number, command) in system.commands.iter().enumerate() {
            let (event, candidate) = (command.event.clone()?, Candidate::new(system, number));
            candidates[usize::from(timed.due_rules.contains(&number))].push(candidate);
            if let Event::Act { thread, .. } = event {
                steps_and_pauses[thread].push(candidate);
            }
            let same: &mut Vec<_> = by_event.entry(event).or_default();
            same.push(candidate);
        }
        // A thread's step comes before its pauses, even if the pause is listed with an earlier client.
        for candidate in &candidates[0] {
            if let Some(Event::Pause(target)) = system.commands[candidate.command as usize].event {
                let threads = program.threads_paused_by(target);
                threads.for_each(|it| steps_and_pauses[it].push(*candidate));
            }
        }
        let (mut exchanges, mut hashers) = (Vec::new(), Vec::new());
        if let Some(symmetry) = context.symmetry {
            exchanges = symmetry.exchanges(&system.slots)?;
            for domain in symmetry.domains() {
                let can_rename = !system.unpermuted.contains(domain);
                hashers.push(can_rename.then(|| Hasher::new(&timed, domain))?);
            }
        }
        Some(Rules {
            findings: Findings::new(program),
            candidates,
            by_event,
            steps_and_pauses,
            normaliser: Normaliser::of(&timed.rules),
            exchanges,
            hashers,
            timed,
        })
    }

    #[inline]
    pub(super) fn system(&self) -> &System {
        self.timed.rules.system()
    }

    #[inline]
    pub(super) fn evaluate<'a, T>(
        &'a self,
        slots: &'a [u16],
        evaluate: impl FnOnce(&mut Evaluator<'a, '_>) -> T,
    ) -> T {
        Evaluator::with(self.system(), &self.findings, slots, evaluate)
    }

    /// Applies a procedure that makes no choices and cannot fail.
    pub(super) fn update(&self, procedure: &Procedure, slots: &mut [u16]) {
        self.evaluate(&[], |it| it.update(procedure, slots));
    }

    fn holds(&self, query: &Query, slots: &[u16]) -> Option<bool> {
        self.evaluate(slots, |it| it.holds(query).ok())
    }

    /// Visits the enabled commands among some candidates.
    fn enabled<'a>(
        &'a self,
        candidates: &[Candidate],
        slots: &[u16],
        mut visit: impl FnMut(&'a Command),
    ) -> Option<()> {
        let commands = &self.system().commands;
        self.evaluate(slots, |evaluator| {
            for candidate in candidates.iter().filter(|it| it.is_possible(slots)) {
                let command = &commands[candidate.command as usize];
                if evaluator.holds(&command.guard).ok()? {
                    visit(command);
                }
            }
            Some(())
        })
    }

    /// The command of an event, which must be enabled. The guard of the last possible command therefore does not need to be
    /// evaluated.
    pub(super) fn command(&self, event: &Event, slots: &[u16]) -> Option<&Command> {
        let mut possible = self
            .by_event
            .get(event)?
            .iter()
            .filter(|it| it.is_possible(slots));
        let commands = &self.system().commands;
        let mut found = &commands[possible.next()?.command as usize];
        for other in possible {
            if !self.holds(&found.guard, slots)? {
                found = &commands[other.command as usize];
            }
        }
        Some(found)
    }

    /// The enabled steps and pauses of one thread.
    pub(super) fn steps_and_pauses(
        &self,
        slots: &[u16],
        thread: ThreadId,
    ) -> Option<SmallVec<&Command, 4>> {
        let mut commands = SmallVec::new();
        if !self.holds(&self.timed.is_rule_due, slots)? {
            self.enabled(&self.steps_and_pauses[thread], slots, |it| {
                commands.push(it);
            })?;
        }
        Some(commands)
    }

    /// Lists the actions of a state, and says whether time may pass in it.
    pub(super) fn actions(&self, context: Context<'_>, state: &State) -> Option<Actions> {
        let slots = &state.slots[..];
        let is_rule_due = self.holds(&self.timed.is_rule_due, slots)?;
        let mut all = Vec::with_capacity(16);
        let mut add = |event: Event| {
            let guard = match event {
                Event::Time(TimeEvent::Expiry(timer)) => Some(timer),
                Event::Deliver { message, .. } => {
                    timer_of(slots[usize::from(self.message(message).delay)])
                }
                _ => None,
            };
            all.push(Action { event, guard });
        };
        // No timer can end before the event `Begin`, which chooses the initial state.
        let mut has_begun = true;
        self.enabled(
            &self.candidates[usize::from(is_rule_due)],
            slots,
            |command| {
                has_begun &= !matches!(command.event, Some(Event::Begin { .. }));
                command.event.iter().cloned().for_each(&mut add);
            },
        )?;
        expiries(&state.timers).filter(|_| has_begun).for_each(add);
        let may_wait = self.evaluate(slots, |evaluator| {
            let mut urgent = self.system().urgent.iter();
            urgent.try_fold(!is_rule_due, |may_wait, it| {
                Some(may_wait && !evaluator.holds(&it.condition).ok()?)
            })
        })?;
        let only_wakes_thread = |event: &Event| {
            (self.receiver_of_reply(slots, event))
                .is_some_and(|it| self.place(slots, it).reply_only_wakes)
        };
        Some(Actions { all, may_wait }.reduced(context.options, &state.timers, only_wakes_thread))
    }

    #[inline]
    fn message(&self, id: ThreadId) -> &Message {
        let messages = &self.timed.messages;
        &messages[usize::from(id) - usize::from(messages[0].id)]
    }

    /// The thread to which an event delivers a reply, if the event does that.
    pub(super) fn receiver_of_reply(&self, slots: &[u16], event: &Event) -> Option<ThreadId> {
        let Event::Deliver { message, .. } = *event else {
            return None;
        };
        let message = self.message(message);
        message.is_reply(slots).then_some(message.sender)
    }

    /// The control location of a thread.
    #[inline]
    pub(super) fn place(&self, slots: &[u16], thread: ThreadId) -> &Place {
        let thread = &self.timed.threads[thread];
        &thread.places[usize::from(slots[usize::from(thread.location)])]
    }

    /// Renames a state's clients and servers into the standard order, and returns the permutation that it has applied.
    pub(super) fn normalise(&self, symmetry: &Symmetry, state: &mut State) -> Permutation {
        let permutation = symmetry.sort(
            &mut state.slots,
            |slots, class| self.hashers[class].signatures(slots),
            |slots, it| self.exchanges[it].apply(slots),
        );
        self.finish_renaming(symmetry, &permutation, state);
        permutation
    }

    /// Renames a state's clients and servers by a given permutation.
    pub(super) fn rename(&self, symmetry: &Symmetry, permutation: &Permutation, state: &mut State) {
        for transposition in permutation.transpositions() {
            self.exchanges[*transposition].apply(&mut state.slots);
        }
        self.finish_renaming(symmetry, permutation, state);
    }

    /// Renames the timers and sorts the monitors' slots again, after the slots have been exchanged.
    fn finish_renaming(&self, symmetry: &Symmetry, permutation: &Permutation, state: &mut State) {
        if !permutation.transpositions().is_empty() {
            symmetry.rename_timers(permutation, &mut self.countdowns(state));
            let System {
                monitors,
                monitor_slots,
                ..
            } = self.system();
            monitors.sort(&mut state.slots[usize::from(monitor_slots.start)..]);
        }
    }

    pub(super) fn countdowns<'a>(&'a self, state: &'a mut State) -> impl Countdowns + use<'a> {
        WithRules { rules: self, state }
    }
}

/// A compiled state in the form that the interpreter's code for timers expects, so that both share that code.
struct WithRules<'a> {
    rules: &'a Rules,
    state: &'a mut State,
}

impl Countdowns for WithRules<'_> {
    fn timers(&mut self) -> &mut Vec<Timer> {
        &mut self.state.timers
    }

    #[inline]
    fn each_countdown(&mut self, _: &Program, mut visit: impl FnMut(Countdown<'_>)) {
        let slots = &mut self.state.slots[..];
        for it in &self.rules.timed.countdowns {
            // A countdown is stored with the offset `base`, and the value 0 means that it does not have a timer.
            let mut value = slots[usize::from(it.slot)].saturating_sub(it.base);
            if value == 0 {
                continue;
            }
            let site = match it.site {
                Site::Wait(thread) if self.rules.place(slots, thread).waits_for_timer => {
                    Site::Variable(it.slot)
                }
                site => site,
            };
            visit(Countdown {
                site,
                owner: it.owner,
                min: it.min,
                value: &mut value,
            });
            slots[usize::from(it.slot)] = value + it.base;
        }
    }
}
