//! The rule: an execution must end as if each unit of work had run exactly once, one after another.
//!
//! A *unit of work* is one request, message or scheduled run, and a *team* is a set of workers with their jobs and units of work. A
//! *serial order* runs the units one after another without faults. This file computes the end states of all serial orders, and
//! compares the *outcome* of an execution with them: its rows, the calls that were received, and the requests that were skipped.
//!
//! The *next run* of a scheduled job may make up for a failed run. If the job *polls* with `read pending`, its next run always
//! happens. A `Harm` is a property that can be violated. A *slot* is one stored row, and a *cell* holds what one step has added to a
//! row or sent in a call, or 0 if the step has not happened. `docs/reference/job-rule.md` defines the rule exactly.

use std::collections::HashSet;

use fencepost_job_line::program::members;
use fencepost_job_line::{Harm, Harms, Trigger};
use foldhash::fast::FixedState;

use crate::action::Action;
use crate::request::Answer;
use crate::state::{CacheEntry, Member, State, Worker};
use crate::team::{Serial, Set, Team};
use crate::value::{Table, Values};

/// A team with more serial orders or values than this cannot be judged. A value is a 16-bit number, so this limit leaves room for
/// the further values that the replay of a counterexample makes.
const MAX_SERIAL: usize = 50_000;

/// What the rule and the other properties say about a state.
#[derive(Clone, Debug, Default)]
pub struct Judgement {
    pub harms: Harms,
    /// Whether the outcome is allowed only because the next run makes up for a failed run.
    pub relies_on_next_run: bool,
}

impl Team {
    /// Runs every subset of the units of work in every order. Returns `None` if there are too many orders.
    pub(crate) fn serial_orders(&self) -> Option<(Vec<Serial>, Table)> {
        let (mut table, mut all) = (Table::default(), Vec::new());
        let mut seen = HashSet::with_hasher(FixedState::default());
        // Each entry is the bit set of the units that have run, and the state after them.
        let mut open = vec![(
            0,
            State {
                workers: Vec::new(),
                ..self.initial()
            },
        )];
        while let Some((units, state)) = open.pop() {
            let values = &mut Values::Full(&mut table);
            for member in &self.units[..self.units.len() - self.next_runs.len()] {
                if units >> member.unit & 1 == 0 {
                    let next = (
                        units | 1 << member.unit,
                        self.run_alone(&state, [*member], values),
                    );
                    open.extend(seen.insert(next.clone()).then_some(next));
                }
            }
            let end = self.run_alone(&state, self.pollers.iter().copied(), values);
            let outcomes =
                (0..1 << self.next_runs.len()).map(|runs| self.with_next_runs(&end, runs, values));
            all.push(Serial {
                units,
                outcomes: outcomes.collect(),
            });
            if all.len().max(table.len()) > MAX_SERIAL {
                return None;
            }
        }
        Some((all, table))
    }

    /// The state after these members have run one after another, without faults. It has no workers.
    fn run_alone(
        &self,
        state: &State,
        order: impl IntoIterator<Item = Member>,
        values: &mut Values<'_>,
    ) -> State {
        let mut state = state.clone();
        for member in order {
            state.workers = vec![Worker::new(member)];
            while state.workers[0].attempt.is_some() {
                self.apply(&mut state, Action::Step(0), values);
            }
        }
        state.workers.clear();
        state
    }

    /// The state after the next runs in the bit set `runs`.
    fn with_next_runs(&self, state: &State, runs: Set, values: &mut Values<'_>) -> State {
        self.run_alone(
            state,
            members(runs).map(|index| self.next_runs[index]),
            values,
        )
    }

    /// Finds the properties that a state violates. The rule itself is applied only when the execution has ended.
    pub(crate) fn judge(&self, state: &State, values: &mut Values<'_>) -> Judgement {
        let mut judgement = Judgement {
            harms: state.violated,
            relies_on_next_run: false,
        };
        let harms = &mut judgement.harms;
        harms.add_if(self.is_deadlock(state), Harm::StuckLock);
        if !state.is_quiet() {
            return judgement;
        }
        harms.add_if(state.cache == Some(CacheEntry::Stale), Harm::StaleCache);
        harms.add_if(self.dropped_message(state).is_some(), Harm::LostWork);
        if !self.has_ended(state)
            || self
                .allowed(state, 0)
                .any(|serial| self.is_same(state, serial))
        {
            return judgement;
        }
        let runs = self.helpful_next_runs(state);
        judgement.relies_on_next_run = runs != 0 && {
            let later = self.with_next_runs(state, runs, values);
            self.allowed(state, runs)
                .any(|serial| self.is_same(&later, serial))
        };
        if !judgement.relies_on_next_run {
            judgement.harms |= self.names(state);
        }
        judgement
    }

    /// The allowed outcomes, after the next runs in the bit set `next_runs`, which is 0 for none. A serial order may leave out a unit
    /// of work only if all workers of that unit have failed.
    fn allowed(&self, state: &State, next_runs: Set) -> impl Iterator<Item = &State> + Clone {
        let required = state
            .workers
            .iter()
            .take(self.members.len())
            .filter(|worker| !worker.has_failed);
        let required = required.fold(0, |units, worker| units | 1 << worker.member.unit);
        let orders = self
            .serial
            .iter()
            .filter(move |serial| serial.units & required == required);
        orders.map(move |serial| &serial.outcomes[usize::from(next_runs)])
    }

    /// The next runs that may make up for a failed worker.
    fn helpful_next_runs(&self, state: &State) -> Set {
        let is_helpful = |next: Member| {
            let mut failed = state
                .workers
                .iter()
                .filter(|worker| worker.member.job == next.job && worker.has_failed)
                .peekable();
            // A `write` would replace the evidence of a run that is half done.
            failed.peek().is_some()
                && (!self.job(next).has_write
                    || failed.all(|worker| state.units[worker.member.unit].reached == 0))
        };
        let helpful = (0..self.next_runs.len()).filter(|index| is_helpful(self.next_runs[*index]));
        helpful.fold(0, |runs, index| runs | 1 << index)
    }

    /// Whether an execution has the same outcome as a serial order. A call `at most once` may be missing.
    fn is_same(&self, state: &State, serial: &State) -> bool {
        let is_missing = |&(cell, may_be_lost): &(usize, bool)| {
            !may_be_lost && state.cells[cell] != serial.cells[cell]
        };
        !state.has_repeated_call
            && (0..state.rows.len()).all(|slot| self.has_same_row(state, serial, slot))
            && self.calls_fit(state, serial)
            && !self.calls.iter().any(is_missing)
    }

    /// Whether the serial order has every call that was received, and skips the same requests.
    fn calls_fit(&self, state: &State, serial: &State) -> bool {
        let is_told_the_same = |member: &Member| {
            self.job(*member).trigger != Trigger::Request
                || state.units[member.unit].was_skipped == serial.units[member.unit].was_skipped
        };
        self.calls
            .iter()
            .all(|&(cell, _)| [0, serial.cells[cell]].contains(&state.cells[cell]))
            && self.members.iter().all(is_told_the_same)
    }

    fn has_same_row(&self, state: &State, serial: &State, slot: usize) -> bool {
        let (own, other) = (&state.rows[slot], &serial.rows[slot]);
        (own.value, own.ensured) == (other.value, other.ensured)
            && self.items[slot]
                .iter()
                .all(|&(cell, _)| state.cells[cell] == serial.cells[cell])
    }

    /// The serial orders with which the rows are compared: the orders whose calls fit, or all allowed orders if the calls fit none.
    fn comparable<'a>(&'a self, state: &'a State) -> impl Iterator<Item = &'a State> {
        let fits = self
            .allowed(state, 0)
            .any(|serial| self.calls_fit(state, serial));
        self.allowed(state, 0)
            .filter(move |serial| !fits || self.calls_fit(state, serial))
    }

    /// Chooses the properties that describe an outcome which is not allowed. The result is never empty.
    fn names(&self, state: &State) -> Harms {
        let are_rows_wrong = |is_compared: &dyn Fn(usize) -> bool| {
            !self.comparable(state).any(|serial| {
                (0..state.rows.len())
                    .all(|slot| !is_compared(slot) || self.has_same_row(state, serial, slot))
            })
        };
        let (is_wrong, has_lost_work) =
            (are_rows_wrong(&|_| true), self.unfinished(state).is_some());
        // Lost work explains all wrong rows, whereas a lost update or a repeated change explains only its own row.
        let is_unexplained = !has_lost_work
            && are_rows_wrong(&|slot| {
                !state.rows[slot].has_lost_update && !state.rows[slot].has_repeat
            });
        let has_decided = self.members.iter().any(|member| {
            let executed = &self.job(*member).steps[..state.units[member.unit].reached];
            executed.iter().any(|step| step.changes_after_read)
        });
        let calls_fit = self
            .allowed(state, 0)
            .any(|serial| self.calls_fit(state, serial));
        let mut harms = Harms::NONE;
        harms.add_if(
            state.has_repeated_call || is_wrong && state.rows.iter().any(|row| row.has_repeat),
            Harm::DuplicateEffect,
        );
        harms.add_if(
            is_wrong && state.rows.iter().any(|row| row.has_lost_update),
            Harm::LostUpdate,
        );
        harms.add_if(
            !calls_fit || is_unexplained && has_decided,
            Harm::StaleDecision,
        );
        harms.add_if(is_unexplained && !has_decided, Harm::InterleavedWrites);
        harms.add_if(has_lost_work || harms.is_empty(), Harm::LostWork);
        harms
    }

    /// The rows that differ from the most similar serial order, as indexes of [`Team::slot`].
    pub fn differences(&self, state: &State) -> Vec<usize> {
        let of_order = |serial| {
            Vec::from_iter(
                (0..state.rows.len()).filter(|slot| !self.has_same_row(state, serial, *slot)),
            )
        };
        self.comparable(state)
            .map(of_order)
            .min_by_key(Vec::len)
            .unwrap_or_default()
    }

    /// A unit of work that has not executed all its changes and calls, although it had to.
    pub fn unfinished(&self, state: &State) -> Option<Member> {
        self.members.iter().copied().find(|member| {
            let (job, unit) = (self.job(*member), state.units[member.unit]);
            let has_failed = state
                .workers
                .iter()
                .all(|worker| worker.member != *member || worker.has_failed);
            // A unit may do nothing at all if `read pending` has skipped it, or if all its workers have failed.
            let is_excused = unit.reached == 0 && (unit.was_skipped || has_failed);
            unit.reached < job.required_steps && !is_excused
        })
    }

    /// A message that was acknowledged although one of its steps never ran. A later message may hide that in the outcome.
    pub fn dropped_message(&self, state: &State) -> Option<Member> {
        self.members.iter().copied().find(|member| {
            let (job, unit) = (self.job(*member), state.units[member.unit]);
            job.trigger == Trigger::Message
                && unit.reached < job.required_steps
                && !unit.was_skipped
        })
    }

    /// Whether every worker that runs waits for a key that another of them holds.
    pub(crate) fn is_deadlock(&self, state: &State) -> bool {
        let is_blocked = |(index, worker): (usize, &Worker)| {
            let (Some(attempt), Some(step)) = (&worker.attempt, self.next_step(worker)) else {
                return worker.attempt.is_none();
            };
            let is_held = |holder: usize| state.workers[holder].held & step.locked_key() != 0;
            self.holder(state, worker.member, step.locked_key())
                .is_some_and(is_held)
                && self.answer(state, index, attempt, false, None) == Answer::Waits
        };
        state.workers.iter().any(|worker| worker.held != 0)
            && state.workers.iter().enumerate().all(is_blocked)
    }
}
