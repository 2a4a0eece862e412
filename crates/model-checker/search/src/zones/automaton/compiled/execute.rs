//! Executes an action in a compiled state of a model with real durations. The stages are the same as in
//! [`interpreted`](crate::zones::automaton::interpreted).
//!
//! A compiled state has *slots*, which are the model's variables, and a list of running *timers*. A *countdown* is a slot that refers
//! to a timer. An *action* is an event before its choices are made, and each way of making them gives an *outcome*. An action's
//! `guard` is the index of the timer that it waits for.
//!
//! - An *expiry* is the event in which a timer ends.
//! - A *remainder* is an extra timer that ends when another timer has a given time left, so that code can test `left of`. A *ghost*
//!   is a timer that only the *monitors* see, which detect violations.
//! - A *wake-up* is the end of a thread's wait, or the reply that makes the thread ready. The search can *merge* it with the thread's
//!   next step or pause. The timer then has *slack*: its end may be postponed until that step.
//! - *Marks* are the bits of a transition that liveness conditions test.

use fencepost_compiler::ir::{Input, Procedure, Trace};
use fencepost_compiler::timed::DEADLINES;
use fencepost_semantics::interpreter::cutoff::{Cutoff, Cutoffs};
use fencepost_semantics::interpreter::timed::{
    Settlement, Site, Timer, end_timer, handle, remove_timer, shift_timers, timer_of,
};
use fencepost_semantics::interpreter::{Event, Observation, TimeEvent};
use fencepost_semantics::next_state::NextState;

use super::rules::Rules;
use super::vectors::{CHUNK, State};
use crate::parallel::Ranks;
use crate::zones::automaton::action::Action;
use crate::zones::automaton::graph::Built;
use crate::zones::automaton::outcome::{Context, Label, Outcome};
use crate::zones::wakeups::has_woken;

/// Memory that one action after another reuses.
#[derive(Default)]
pub(super) struct Buffers {
    trace: Trace,
    ranks: Ranks,
    /// States that are no longer needed.
    pub(super) spares: Vec<State>,
}

/// One execution of an action. Its functions return `None` if the interpreter has to take over.
pub(super) struct Execution<'a> {
    pub(super) rules: &'a Rules,
    pub(super) context: Context<'a>,
    pub(super) buffers: &'a mut Buffers,
    pub(super) built: &'a mut Built,
}

/// A transition with the timers that its event began with.
struct Transition<'a> {
    source: &'a State,
    /// The timers of the source, after an expiry has been applied to them.
    timers: &'a [Timer],
    target: &'a [u16],
    trace: &'a Trace,
}

impl Execution<'_> {
    /// Builds the initial state.
    pub(super) fn initial(&mut self) -> Option<State> {
        let mut state = State {
            slots: self.rules.timed.rules.initial(),
            ..State::default()
        };
        state
            .slots
            .resize(state.slots.len().next_multiple_of(CHUNK), 0);
        self.settle(&mut state, &[])?;
        self.rename(&mut state)?;
        Some(state)
    }

    /// Appends the outcomes of an action to a list.
    pub(super) fn outcomes(
        &mut self,
        source: &State,
        action: &Action,
        outcomes: &mut Vec<Outcome<State>>,
    ) -> Option<()> {
        let (rules, slots) = (self.rules, &source.slots[..]);
        let timer = action.guard.map(|it| &source.timers[it]);
        // The thread that this action wakes up, if the wake-up can be merged.
        let wakes = match timer.map(|it| it.site) {
            Some(Site::Wait(thread)) => Some(thread),
            _ => rules.receiver_of_reply(slots, &action.event),
        };
        let wakes = wakes.filter(|it| rules.place(slots, *it).has_wakeups);
        self.execute(source, &action.event, outcomes)?;
        if let Some(thread) = wakes.filter(|_| timer.is_some_and(|it| it.slack > 0)) {
            // Replace each outcome that wakes the thread by the outcomes of the thread's next steps and pauses. Their labels get the
            // wake-up as `event`, and the step or pause as `then`.
            for wakeup in smallvec::SmallVec::<_, 2>::from_iter(outcomes.drain(..)) {
                if !has_woken(wakeup.label.faults, &wakeup.target.timers, thread) {
                    outcomes.push(wakeup);
                    continue;
                }
                let (first, state) = (outcomes.len(), &wakeup.target);
                for command in rules.steps_and_pauses(&state.slots, thread)? {
                    let event = command.event.as_ref()?;
                    self.run(state, None, (&command.body, command.marks), event, outcomes)?;
                }
                for Outcome { label, .. } in &mut outcomes[first..] {
                    let then = std::mem::replace(&mut label.event, wakeup.label.event.clone());
                    label.then = Some(then);
                }
                self.buffers.spares.push(wakeup.target);
            }
        }
        for outcome in outcomes {
            outcome.label.wakes = wakes;
            self.reduce(&mut outcome.target)?;
        }
        Some(())
    }

    /// Appends the outcomes of one event, without merging wake-ups.
    fn execute(
        &mut self,
        source: &State,
        event: &Event,
        outcomes: &mut Vec<Outcome<State>>,
    ) -> Option<()> {
        let timed = &self.rules.timed;
        let Event::Time(TimeEvent::Expiry(timer)) = *event else {
            let command = self.rules.command(event, &source.slots)?;
            return self.run(
                source,
                None,
                (&command.body, command.marks),
                event,
                outcomes,
            );
        };
        let mut expired = self.buffers.spares.pop().unwrap_or_default();
        expired.slots.clone_from(&source.slots);
        expired.timers.clone_from(&source.timers);
        end_timer(&mut expired.timers, timer);
        self.expose_remainders(&mut expired)?;
        // All expiries share one procedure, which reads from this slot which timer ends. Its transitions have no marks.
        expired.slots[usize::from(timed.expiring)] = handle(timer);
        self.run(source, Some(&expired), (&timed.expiry, 0), event, outcomes)?;
        self.buffers.spares.push(expired);
        Some(())
    }

    /// Runs a procedure, whose transitions have the given marks. An expiry runs in a changed copy of the source.
    fn run(
        &mut self,
        source: &State,
        expired: Option<&State>,
        (body, marks): (&Procedure, u32),
        event: &Event,
        outcomes: &mut Vec<Outcome<State>>,
    ) -> Option<()> {
        let (start, mut is_supported) = (expired.unwrap_or(source), true);
        let mut trace = std::mem::take(&mut self.buffers.trace);
        let rules = self.rules;
        let result = rules.evaluate(&start.slots, |evaluator| {
            evaluator.trace(body, &mut trace, &mut |faults, target, trace| {
                let transition = Transition {
                    source,
                    timers: &start.timers,
                    target,
                    trace,
                };
                let mut label = Label {
                    event: event.clone().with(trace.choices.clone()),
                    wakes: None,
                    then: None,
                    code: Label::code(Some(&trace.lines)),
                    faults: faults.into(),
                    marks,
                };
                match self.finish(&transition, &mut label.marks) {
                    Some(target) => outcomes.extend(target.map(|target| Outcome { target, label })),
                    None => is_supported = false,
                }
            })
        });
        self.built.findings.cutoffs |= trace.cutoffs.bits();
        is_supported &= result.is_ok() && !trace.cutoffs.contains(Cutoff::LiveIds);
        self.buffers.trace = trace;
        is_supported.then_some(())
    }

    /// Gives the target of a transition its timers, runs the monitors and normalises the result. The inner result is
    /// `None` if the transition is discarded.
    fn finish(&mut self, transition: &Transition<'_>, marks: &mut u32) -> Option<Option<State>> {
        let (product, trace) = (self.context.product, transition.trace);
        let mut state = self.buffers.spares.pop().unwrap_or_default();
        transition.target.clone_into(&mut state.slots);
        state.slots[usize::from(self.rules.timed.expiring)] = 0;
        let mut old = std::borrow::Cow::Borrowed(transition.timers);
        // A jump of a clock moves the timers that run on it.
        if let Some(Input::Observation(Observation::Jumped { clock, by }, _)) = trace.inputs.first()
        {
            shift_timers(
                old.to_mut(),
                self.context.program().timing.as_ref()?,
                *clock,
                *by,
            );
        }
        if !self.settle(&mut state, &old)? {
            let cutoffs = Cutoffs::default();
            cutoffs.note(Cutoff::MovedTimer);
            self.built.findings.cutoffs |= cutoffs.bits();
            return Some(None);
        }

        let memory = &mut state.slots[self.rules.system().monitor_slots.start.into()..];
        let mut watch = product.watch(memory, &transition.source.timers, &mut state.timers);
        for input in &trace.inputs {
            match input {
                Input::Signal(signal) => watch.signal(signal),
                Input::Observation(seen, is_new) => watch.observe(seen, *is_new),
            }
        }
        (*marks, state.violated) = (*marks | watch.marks, watch.violated);
        if self
            .rules
            .normaliser
            .may_change(&transition.source.slots, &state.slots)
        {
            self.rename(&mut state)?;
        }
        let lagged = trace.lagged.last().copied();
        (self.context).note(self.built, &trace.lines, &trace.branches, lagged);
        Some(Some(state))
    }

    /// Builds the list of timers after an event. Returns false if the event must be discarded.
    fn settle(&mut self, state: &mut State, old: &[Timer]) -> Option<bool> {
        let program = self.context.program();
        state.timers.clear();
        let timing = program.timing.as_ref()?;
        let settlement = Settlement::begin(&mut self.rules.countdowns(state), program, timing, old);
        settlement.add_remainders(&mut state.timers);
        for (site, slot) in &self.rules.timed.deadlines {
            // The command has left an index into `DEADLINES` in this slot, which is reset here.
            let code = std::mem::take(&mut state.slots[usize::from(*slot)]);
            if let Some(deadline) = DEADLINES[usize::from(code)] {
                settlement.add_deadline(&mut state.timers, *site, deadline);
            }
        }
        settlement.add_ghosts(&mut state.timers);
        self.expose_remainders(state)?;
        Some(!settlement.changes_clock)
    }

    /// Tells the commands which timers have more time left than each remainder. A slot has room for 16 timers.
    fn expose_remainders(&self, state: &mut State) -> Option<()> {
        let slots = &self.rules.timed.remainders;
        if slots.is_empty() {
            return Some(());
        }
        slots
            .iter()
            .for_each(|it| state.slots[usize::from(*it)] = 0);
        for timer in &state.timers {
            if let Site::Remainder { of, left } = timer.site {
                state.slots[usize::from(slots[usize::from(left)])] |=
                    1_u16.checked_shl(of.into())?;
            }
        }
        Some(())
    }

    /// Replaces the counters and ids by their ranks. The encoding has room for only a few ids of each pool.
    fn rename(&mut self, state: &mut State) -> Option<()> {
        let (normaliser, ranks) = (&self.rules.normaliser, &mut self.buffers.ranks);
        normaliser.rename(&mut state.slots, ranks);
        (normaliser.most_ids(ranks) < self.rules.system().fresh_id.into()).then_some(())
    }

    /// Applies the reductions that the automaton's options ask for.
    fn reduce(&mut self, state: &mut State) -> Option<()> {
        if self.context.options.is_relaxed {
            for (id, thread) in self.rules.timed.threads.iter_enumerated() {
                if let Some(next) = self.rules.place(&state.slots, id).after_empty_wait {
                    state.slots[usize::from(thread.location)] = next;
                }
            }
        }
        if self.context.options.merges_wakeups {
            self.deliver_early_replies(state)?;
            self.postpone_wakeups(state)?;
            self.built.has_merged |= state.timers.iter().any(|it| it.slack > 0);
        }
        Some(())
    }

    /// Delivers the replies that decide nothing on the same edge that sends them, and removes the timers of their delays.
    fn deliver_early_replies(&mut self, state: &mut State) -> Option<()> {
        let (rules, timed) = (self.rules, &self.rules.timed);
        let Some(procedure) = &timed.early_replies else {
            return Some(());
        };
        // Remember each reply's countdown and its slot. The procedure clears the slots of the replies that it delivers.
        let replies = timed.messages.iter().filter(|it| it.is_reply(&state.slots));
        let delays = replies.map(|it| usize::from(it.delay));
        let mut replies: smallvec::SmallVec<_, 8> =
            delays.map(|it| (state.slots[it], it)).collect();
        if replies.is_empty() {
            return Some(());
        }
        rules.update(procedure, &mut state.slots);
        // Removing a timer renumbers the later timers, so the last timer is removed first.
        replies.sort_unstable();
        for (countdown, slot) in replies.into_iter().rev() {
            if let Some(timer) = timer_of(countdown).filter(|_| state.slots[slot] == 0) {
                remove_timer(&mut rules.countdowns(state), self.context.program(), timer);
                self.built.has_merged = true;
            }
        }
        self.expose_remainders(state)
    }

    /// Gives slack to the timers of waits and replies whose wake-ups can be merged.
    fn postpone_wakeups(&self, State { slots, timers, .. }: &mut State) -> Option<()> {
        let (timed, step) = (
            &self.rules.timed,
            self.context.program().timing.as_ref()?.step,
        );
        let threads = timed.threads.iter_enumerated();
        let waits = threads.filter_map(|(id, thread)| Some((id, thread.wait?)));
        let replies = timed.messages.iter().filter(|it| it.is_reply(slots));
        for (thread, slot) in waits.chain(replies.map(|it| (it.sender, it.delay))) {
            if let Some(timer) = timer_of(slots[usize::from(slot)]) {
                timers[timer].postpone(step, || self.rules.place(slots, thread).has_wakeups);
            }
        }
        Some(())
    }
}
