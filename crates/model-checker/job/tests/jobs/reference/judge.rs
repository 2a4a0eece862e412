//! Compares the outcome of an execution with the serial orders, and names the violations.

use super::Violations;
use super::data::{Attempt, Call, Data, Request, Row, Stop, Terms};
use super::design::{Action, Change, Job, Step, Trigger};
use super::state::{Phase, State};
use super::team::Team;

struct SerialOrder {
    left_out: Vec<usize>,
    /// The result, after the next runs of the jobs that poll.
    data: Data,
}

pub(super) struct Judge<'a> {
    team: &'a Team<'a>,
    orders: Vec<SerialOrder>,
}

impl<'a> Judge<'a> {
    pub(super) fn new(team: &'a Team<'a>, terms: &mut Terms) -> Judge<'a> {
        let mut judge = Judge {
            team,
            orders: Vec::new(),
        };
        let units = team.units.len();
        judge.add_orders(Data::new(team.design, units), (0..units).collect(), terms);
        judge
    }

    /// Adds an order, and every order that continues it with some of the units that it left out.
    fn add_orders(&mut self, data: Data, left_out: Vec<usize>, terms: &mut Terms) {
        for &unit in &left_out {
            let mut longer = data.clone();
            self.run_alone(&mut longer, self.team.job_of(unit), unit, terms);
            let others = left_out.iter().copied().filter(|other| *other != unit);
            self.add_orders(longer, others.collect(), terms);
        }
        let data = self.after_polling(data, terms);
        self.orders.push(SerialOrder { left_out, data });
    }

    fn run_alone(&self, data: &mut Data, job: &Job, unit: usize, terms: &mut Terms) {
        let design = self.team.design;
        let mut attempt = Attempt::new(design);
        for step in &job.steps {
            if let Step::Transaction { parts, .. } = step {
                let request = Request {
                    design,
                    job,
                    unit,
                    parts,
                    moment: None,
                };
                if let Err(stop) =
                    data.execute(request, &mut attempt, terms, &mut Violations::new())
                {
                    data.units[unit].was_skipped_by_read_pending |=
                        stop == Stop::SkippedByReadPending;
                    return;
                }
            }
        }
    }

    fn units(&self) -> impl Iterator<Item = usize> {
        0..self.team.units.len()
    }

    /// Adds the next run of each job that polls and has a worker.
    fn after_polling(&self, mut data: Data, terms: &mut Terms) -> Data {
        for unit in self.units().filter(|unit| self.team.job_of(*unit).polls()) {
            self.run_alone(&mut data, self.team.job_of(unit), unit, terms);
        }
        data
    }

    /// Adds one run of each of the jobs, as a new unit of work.
    fn after_next_runs(&self, data: &Data, jobs: &[&Job], terms: &mut Terms) -> Data {
        let mut data = data.clone();
        for job in jobs {
            let unit = data.units.len();
            data.units.push(Default::default());
            self.run_alone(&mut data, job, unit, terms);
        }
        data
    }

    /// Whether each worker of a unit of work has failed.
    fn failures(&self, state: &State, unit: usize) -> impl Iterator<Item = bool> {
        let workers = state.workers.iter().zip(&self.team.workers);
        let own = workers.filter(move |(_, own)| **own == unit);
        own.map(|(worker, _)| {
            worker.phase
                == Phase::Ended {
                    has_succeeded: false,
                }
        })
    }

    /// A worker that retries never ends with a failure, so its unit is never left out.
    fn may_be_left_out(&self, state: &State, unit: usize) -> bool {
        self.failures(state, unit).all(|has_failed| has_failed)
    }

    /// The scheduled jobs that do not poll, and that get a next run if the outcome is not allowed.
    fn jobs_with_next_run(&self, state: &State) -> Vec<&'a Job> {
        let gets_next_run = |(index, job): &(usize, &Job)| {
            let failed_runs: Vec<usize> = self
                .units()
                .filter(|unit| self.team.units[*unit] == *index)
                .filter(|unit| self.failures(state, *unit).any(|has_failed| has_failed))
                .collect();
            let writes = job
                .parts()
                .any(|part| matches!(part.action, Action::Change(_, Change::Write { .. })));
            let hides_a_loss = writes
                && failed_runs
                    .iter()
                    .any(|unit| state.data.units[*unit].executed != 0);
            job.trigger == Trigger::Schedule
                && !job.polls()
                && !failed_runs.is_empty()
                && !hides_a_loss
        };
        let jobs = self.team.design.jobs.iter().enumerate();
        jobs.filter(gets_next_run).map(|(_, job)| job).collect()
    }

    /// Reports the violations of an execution that has ended.
    pub(super) fn judge(&self, state: &State, terms: &mut Terms, violations: &mut Violations) {
        if state.data.has_stale_cache() {
            violations.insert("stale-cache");
        }
        if self.units().any(|unit| {
            self.team.job_of(unit).trigger == Trigger::Message
                && !state.data.units[unit].was_skipped_by_read_pending
                && self.is_incomplete(&state.data, unit)
        }) {
            violations.insert("lost-work");
        }

        let outcome = self.after_polling(state.data.clone(), terms);
        let is_possible = |order: &&SerialOrder| {
            order
                .left_out
                .iter()
                .all(|unit| self.may_be_left_out(state, *unit))
        };
        let orders: Vec<&Data> = self
            .orders
            .iter()
            .filter(is_possible)
            .map(|order| &order.data)
            .collect();
        if orders.iter().any(|order| self.equals(&outcome, order)) {
            return;
        }
        let jobs = self.jobs_with_next_run(state);
        let later = self.after_next_runs(&outcome, &jobs, terms);
        if !orders
            .iter()
            .any(|order| self.equals(&later, &self.after_next_runs(order, &jobs, terms)))
        {
            violations.extend(self.names(state, &outcome, &orders));
        }
    }

    /// Whether a unit of work has never executed a change, or a call that must not be lost.
    fn is_incomplete(&self, data: &Data, unit: usize) -> bool {
        self.team.job_of(unit).parts().any(|part| {
            matches!(
                part.action,
                Action::Change(..)
                    | Action::Call {
                        may_be_lost: false,
                        ..
                    }
            ) && data.units[unit].executed & (1 << part.id) == 0
        })
    }

    fn has_same_skipped_requests(&self, outcome: &Data, order: &Data) -> bool {
        let is_skipped = |data: &Data, unit: usize| data.units[unit].was_skipped_by_read_pending;
        self.units()
            .filter(|unit| self.team.job_of(*unit).trigger == Trigger::Request)
            .all(|unit| is_skipped(outcome, unit) == is_skipped(order, unit))
    }

    fn equals(&self, outcome: &Data, order: &Data) -> bool {
        let copies =
            |data: &Data, call: &Call| data.calls.iter().filter(|other| *other == call).count();
        // The final run of a job that polls can repeat a call in a serial order too, which does not excuse the repeat.
        let has_repeated_call = (outcome.calls.array_windows())
            .any(|[one, next]| (one.part, one.unit) == (next.part, next.unit));
        !has_repeated_call
            && has_same_rows(outcome, order, |_| true)
            && self.has_same_skipped_requests(outcome, order)
            && outcome
                .calls
                .iter()
                .all(|call| copies(outcome, call) <= copies(order, call))
            && order
                .calls
                .iter()
                .all(|call| call.may_be_lost || copies(outcome, call) == copies(order, call))
    }

    /// The names of an outcome that is not allowed.
    fn names(&self, state: &State, outcome: &Data, orders: &[&Data]) -> Violations {
        let calls = || {
            outcome
                .calls
                .chunk_by(|a, b| (a.part, a.unit) == (b.part, b.unit))
        };
        let fits = |order: &&Data| {
            calls().all(|copies| order.calls.contains(&copies[0]))
                && self.has_same_skipped_requests(outcome, order)
        };
        let fitting: Vec<&Data> = orders.iter().copied().filter(fits).collect();
        let compared = if fitting.is_empty() { orders } else { &fitting };
        let differ = |counts: fn(&Row) -> bool| {
            !compared
                .iter()
                .any(|order| has_same_rows(outcome, order, counts))
        };
        let are_rows_wrong = differ(|_| true);
        let has_lost_work = self.units().any(|unit| {
            let facts = outcome.units[unit];
            let may_do_nothing = self.may_be_left_out(state, unit)
                && !self.team.job_of(unit).polls()
                || facts.was_skipped_by_read_pending;
            self.is_incomplete(outcome, unit) && !(facts.executed == 0 && may_do_nothing)
        });
        let is_unexplained =
            !has_lost_work && differ(|row| !row.has_lost_update && !row.has_repeat);

        let conditions = [
            ("duplicate-effect", calls().any(|copies| copies.len() > 1)),
            (
                "duplicate-effect",
                are_rows_wrong && outcome.rows.iter().any(|row| row.has_repeat),
            ),
            ("lost-work", has_lost_work),
            (
                "lost-update",
                are_rows_wrong && outcome.rows.iter().any(|row| row.has_lost_update),
            ),
            ("stale-decision", fitting.is_empty()),
            (
                "stale-decision",
                is_unexplained && outcome.has_change_after_read,
            ),
            (
                "interleaved-writes",
                is_unexplained && !outcome.has_change_after_read,
            ),
        ];
        let names: Violations = conditions
            .into_iter()
            .filter_map(|(name, applies)| applies.then_some(name))
            .collect();
        if names.is_empty() {
            Violations::from(["lost-work"])
        } else {
            names
        }
    }
}

/// Compares the rows of the outcome for which `counts` is true with the rows of a serial order.
fn has_same_rows(outcome: &Data, order: &Data, counts: fn(&Row) -> bool) -> bool {
    let mut pairs = outcome
        .rows
        .iter()
        .zip(&order.rows)
        .filter(|(row, _)| counts(row));
    pairs.all(|(a, b)| a.content.base == b.content.base && a.content.items == b.content.items)
}
