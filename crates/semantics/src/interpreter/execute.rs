//! Executes one event, with given choices or with each combination of them.

use super::cutoff::Cutoffs;
use super::enabled::pause_rule;
use super::event::{Choices, Event};
use super::instance::Instance;
use super::run::{Fallible, ModelError, Run};
use super::signal::Signal;
use super::state::State;
use super::{Interpreter, Observation, Successor};
use crate::cancel;

/// The result of an event, and its signals with the number of observations before each.
pub(super) type Executed = (Successor, Vec<(usize, Signal)>);

impl Interpreter {
    /// Executes an event once per combination of its choices, except those that exceed a bound. Returns whether a
    /// fault-free one did.
    pub(super) fn each_outcome(
        &self,
        state: &State,
        event: &Event,
        highest: &[u16],
        cutoffs: &Cutoffs,
        visit: &mut impl FnMut(Event, Fallible<Executed>, &[Observation]),
    ) -> bool {
        let (mut script, mut is_cut) = (Some(Choices::new()), false);
        while let Some(next) = script {
            cancel::checkpoint();
            let (mut state, mut seen) = (state.clone(), Vec::with_capacity(16));
            let mut run = Run::new(self, &mut state, &mut seen, next, highest);
            let result = run.dispatch(event);
            run.cutoff.into_iter().for_each(|it| cutoffs.note(it));
            is_cut |= run.is_pruned && run.faults == 0;
            script = run.chooser.next();
            let Run {
                is_pruned,
                chooser,
                faults,
                inexact_class,
                taken,
                signals,
                ..
            } = run;
            if !is_pruned {
                let executed = result.map(|()| {
                    (
                        Successor {
                            state,
                            faults,
                            lagged: inexact_class,
                            taken,
                        },
                        signals,
                    )
                });
                visit(event.clone().with(chooser.chosen), executed, &seen);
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
        let mut next = state.clone();
        let (faults, inexact_class, taken, signals) = {
            let script = event.choices().cloned().unwrap_or_default();
            let mut run = Run::new(self, &mut next, seen, script, highest);
            run.latest_id = *latest_id;
            run.dispatch(event)?;
            *latest_id = run.latest_id;
            (run.faults, run.inexact_class, run.taken, run.signals)
        };
        let successor = Successor {
            state: next,
            faults,
            lagged: inexact_class,
            taken,
        };
        Ok((successor, signals))
    }
}

impl Run<'_> {
    pub(super) fn dispatch(&mut self, event: &Event) -> Fallible<()> {
        self.perform(event)?;
        self.follow_timers()?;
        self.count_down()?;
        self.settle()
    }

    /// Executes an event without updating the beliefs and deadlines that follow from the state.
    pub(super) fn perform(&mut self, event: &Event) -> Fallible<()> {
        match event {
            Event::Resume(of) => self.resume(*of),
            Event::Act { thread, .. } => self.act(*thread)?,
            Event::Pause(of) => {
                if let Some(rule) = pause_rule(self.program(), self.state, *of) {
                    self.pause(*of, rule);
                }
            }
            Event::Proceed { thread, server, .. } => self.proceed(*thread, *server)?,
            Event::Deliver { letter: id, .. } => self.deliver(*id)?,
            Event::Handle {
                client, handler, ..
            } => self.handle(*client, *handler)?,
            Event::Arrive { client, notice } => {
                let notices = &mut self.state.clients[usize::from(*client)].notices;
                if let Some(pending) = &mut notices[usize::from(*notice)] {
                    pending.late = None;
                }
            }
            Event::Serve {
                service,
                server,
                act,
                bound,
                ..
            } => {
                let (service, server, number) = (*service, *server, *act);
                let bound = bound.clone();
                self.run_internal_action(&Instance {
                    service,
                    server,
                    number,
                    bound,
                })?;
            }
            Event::Fault {
                service,
                server,
                fault,
                bound,
                ..
            } => {
                let (service, server, number) = (*service, *server, *fault);
                let bound = bound.clone();
                self.fault(&Instance {
                    service,
                    server,
                    number,
                    bound,
                })?;
            }
            Event::Recover { machine, .. } => self.recover(*machine)?,
            Event::Restart { machine, .. } => self.restart(*machine)?,
            Event::Crash(machine) => self.crash(*machine),
            Event::Part { .. } => self.partition()?,
            Event::Heal => self.heal(),
            Event::Begin { .. } => self.initialise()?,
            Event::Jump { rule, clock, .. } => match event.as_time() {
                Some(time) => self.pass_time(time),
                None => self.jump(*rule, *clock)?,
            },
            Event::Tick => self.tick()?,
        }
        Ok(())
    }
}
