//! Executes one event, with given choices or with each combination of them.
//!
//! A *choice* selects one of several outcomes that the model allows, and a *script* is the list of choices for one execution of an
//! event. *Observations* and *signals* are what the event reports to the monitors of the properties. A *cutoff* is a reason why a
//! search may have missed executions or violations, such as a full connection.

use std::borrow::Cow;
use std::mem::take;
use std::sync::{Arc, OnceLock};

use fencepost_language::program::{DeadVariables, Program};
use fencepost_language::transform::notifications::NotificationQueue;

use super::cutoff::Cutoffs;
use super::enabled::pause_rule;
use super::event::Event;
use super::instance::Choices;
use super::run::{Fallible, ModelError, Run};
use super::signal::Signal;
use super::state::State;
use super::{Interpreter, Observation, Successor};
use crate::cancel;

/// The result of an event, and its signals with the number of observations before each.
pub(super) type Executed = (Successor, Vec<(usize, Signal)>);

/// The most spare states that a workspace keeps. Few events have more outcomes than this.
const MAX_SPARES: usize = 8;

/// What a caller that executes many events of one program keeps between them, to save work.
#[derive(Debug, Default)]
pub struct Workspace {
    /// A copy of the state in which the next event begins.
    pub copy: Option<State>,
    /// States whose memory further copies reuse.
    spares: Vec<State>,
    observations: Vec<Observation>,
    dead_when_stopped: Vec<DeadVariables>,
    notice_queues: Vec<OnceLock<Arc<NotificationQueue>>>,
}

impl Workspace {
    /// The workspace for a program.
    #[must_use]
    pub fn new(program: &Program) -> Workspace {
        let threads = program.threads.keys();
        Workspace {
            dead_when_stopped: threads.map(|it| program.forget_when_stopped(it)).collect(),
            notice_queues: (0..program.clients.len() * program.notices.len())
                .map(|_| OnceLock::new())
                .collect(),
            ..Workspace::default()
        }
    }

    /// Takes a state that is no longer needed.
    pub fn recycle(&mut self, state: State) {
        if self.spares.len() < MAX_SPARES {
            self.spares.push(state);
        }
    }
}

impl Interpreter {
    /// Executes an event once for each combination of its choices, and visits every outcome that does not exceed a bound. Returns
    /// whether an outcome without faults has exceeded a bound.
    pub(super) fn each_outcome(
        &self,
        state: &State,
        event: &Event,
        highest: &[u16],
        cutoffs: &Cutoffs,
        workspace: &mut Workspace,
        visit: &mut impl FnMut(Event, Fallible<Executed>, &[Observation]),
    ) -> bool {
        let (mut script, mut is_cut) = (Some(Choices::new()), false);
        while let Some(next) = script {
            cancel::checkpoint();
            let mut run = Run::new(self, state, next, highest);
            if let Some(copy) = workspace.copy.take() {
                debug_assert_eq!(copy, *state);
                run.state.0 = Cow::Owned(copy);
            } else if let Some(mut spare) = workspace.spares.pop() {
                spare.clone_from(state);
                debug_assert_eq!(spare, *state);
                run.state.0 = Cow::Owned(spare);
            }
            run.dead_when_stopped = &workspace.dead_when_stopped;
            run.notice_queues = &workspace.notice_queues;
            run.output.observations = take(&mut workspace.observations);
            run.output.observations.clear();
            run.output.observations.reserve(16);
            let result = run.dispatch(event);
            if let Some(cutoff) = run.output.cutoff {
                cutoffs.note(cutoff);
            }
            is_cut |= run.output.is_pruned && run.output.faults == 0;
            script = run.chooser.next();
            if !run.output.is_pruned {
                let chosen = take(&mut run.chooser.chosen);
                let seen = take(&mut run.output.observations);
                visit(
                    event.clone().with(chosen),
                    result.map(|()| run.finish()),
                    &seen,
                );
                workspace.observations = seen;
            }
        }
        is_cut
    }

    /// Executes an event and appends its observations to `seen`. `highest` holds the maximum of
    /// each counter class, monitors included.
    ///
    /// # Errors
    /// On a run-time error in the model.
    pub fn apply(
        &self,
        state: &State,
        event: &Event,
        highest: &[u16],
        seen: &mut Vec<Observation>,
    ) -> Result<Successor, ModelError> {
        Ok(self.execute(state, event, highest, &mut 0, seen)?.0)
    }

    /// As [`Interpreter::apply`], with the signals. New ids are above `latest_id`, which is updated.
    pub(super) fn execute(
        &self,
        state: &State,
        event: &Event,
        highest: &[u16],
        latest_id: &mut u16,
        seen: &mut Vec<Observation>,
    ) -> Fallible<Executed> {
        let script = event.choices().cloned().unwrap_or_default();
        let mut run = Run::new(self, state, script, highest);
        (run.scratch.latest_id, run.output.observations) = (*latest_id, take(seen));
        let result = run.dispatch(event);
        *seen = take(&mut run.output.observations);
        result?;
        *latest_id = run.scratch.latest_id;
        Ok(run.finish())
    }
}

impl Run<'_> {
    fn finish(self) -> Executed {
        let successor = Successor {
            state: self.state.0.into_owned(),
            faults: self.output.faults,
            lagged: self.output.inexact_class,
            taken: self.output.executed,
        };
        (successor, self.output.signals)
    }

    pub(super) fn dispatch(&mut self, event: &Event) -> Fallible<()> {
        self.perform(event)?;
        self.follow_timers()?;
        self.count_down()?;
        self.settle()
    }

    /// Executes an event without updating what follows from the state: the deadlines, and which clients believe that they hold a
    /// lock.
    pub(super) fn perform(&mut self, event: &Event) -> Fallible<()> {
        match *event {
            Event::Resume(of) => self.resume(of),
            Event::Act { thread, .. } => self.act(thread)?,
            Event::Pause(of) => {
                if let Some(rule) = pause_rule(self.program(), &self.state, of) {
                    self.pause(of, rule);
                }
            }
            Event::Proceed { thread, server, .. } => self.proceed(thread, server)?,
            Event::Deliver { message: id, .. } => self.deliver(id)?,
            Event::Handle {
                client, handler, ..
            } => self.handle(client, handler)?,
            Event::Arrive { client, notice } => {
                let notices = &mut self.state.clients[client].notices;
                if let Some(pending) = &mut notices[usize::from(notice)] {
                    pending.late = None;
                }
            }
            Event::Serve {
                instance: ref action,
                ..
            } => self.run_internal_action(action)?,
            Event::Fault {
                instance: ref fault,
                ..
            } => self.fault(fault)?,
            Event::Recover { machine, .. } => self.recover(machine)?,
            Event::Restart { machine, .. } => self.restart(machine)?,
            Event::Crash(machine) => self.crash(machine),
            Event::Part { .. } => self.partition()?,
            Event::Heal => self.heal(),
            Event::Begin { .. } => self.initialise()?,
            Event::Jump { rule, clock, .. } => self.jump(rule, clock)?,
            Event::Time(time) => self.pass_time(time),
            Event::Tick => self.tick()?,
        }
        Ok(())
    }
}
