//! Tests a lock library through *workers*: small programs that print `hold` when they have the lock, and `drop` before they release it.
//!
//! [`calibration`] learns what the workers do alone (their *traits*), and [`plan`] chooses the *schedules*, which are the work and the
//! faults of each run. During a run, the [`driver`] lets the [`ledger`] turn the changes on the servers into a history, which the
//! [`judge`] checks.
//!
//! A *trial* is a planned schedule, and an *extension* adds one fault or change of order to a schedule. A *round* is one acquisition, the
//! work and the release. A *control* is a further run to compare with. A *fence* is a check by which the data store rejects the writes of
//! a former holder. A property is *unjudged* in a schedule that could not have shown its violation.

mod added_round;
mod added_worker;
mod after_fault;
mod after_fault_plan;
mod calibration;
mod contract;
mod data_port;
mod driver;
mod equal_owners;
mod fence;
mod file_checks;
mod judge;
mod late_rival;
mod ledger;
mod order;
mod owner_value;
mod plan;
mod probes;
mod renewals;
mod rounding;
mod setup;
mod waiting_rival;

use self::added_worker::AddedWorker;
use self::after_fault::struck_workers;
use self::judge::{Judge, Settings, blame_clock};
use self::setup::Setup;
use crate::error::Result;
use crate::fault::Fault;
use crate::fault_kind::Kind;
use crate::findings::{Findings, Traits};
use crate::ignored_requests::IgnoredRequests;
use crate::options::Options;
use crate::property::{Cause, Property};
use crate::report::rules::Rules;
use crate::runner::lane::Lane;
use crate::runner::pool::Pool;
use crate::runner::subject::Subject;
use crate::runner::trial::{Extension, Outcome, Priority, Trial};
use crate::schedule::Schedule;
use crate::server::nodes::{Layout, Store};

#[derive(Clone)]
pub(super) struct Workers {
    options: Options,
    traits: Traits,
    /// The requests that the lock server's file says to ignore, without the entries that match the acquisition.
    ignored: IgnoredRequests,
    after_fault: after_fault_plan::Plan,
    /// Whether the workers get the lock's port for the data too. See [`data_port`].
    has_one_port: bool,
}

impl Workers {
    pub(super) fn new(options: &Options) -> Workers {
        let ignored = options.server.file().map(|it| it.ignored.clone());
        Workers {
            options: options.clone(),
            traits: Traits::default(),
            ignored: ignored.unwrap_or_default(),
            after_fault: after_fault_plan::Plan::default(),
            has_one_port: false,
        }
    }

    fn setup(&self, schedule: &Schedule) -> Setup<'_> {
        Setup {
            rounds: self.options.rounds_in(schedule),
            lingers: self.traits.lingers,
            lock_key: self.traits.lock_key.as_deref(),
            ..Setup::ONE_ROUND
        }
    }

    /// Examines a schedule, and its round after the faults if it has one.
    fn examine_rounds(&self, lane: &mut Lane, trial: Trial) -> Result<Outcome> {
        if trial.schedule.has_round_after_fault() {
            self.examine_again(lane, trial)
        } else {
            self.examine(lane, trial)
        }
    }

    /// Runs a schedule, and the control runs that its violations need.
    fn examine(&self, lane: &mut Lane, trial: Trial) -> Result<Outcome> {
        let setup = self.setup(&trial.schedule);
        let outcome = self.examine_with(lane, trial, setup)?;
        if outcome.trial.schedule.has_same_clock {
            return self.try_equal_owners(lane, outcome);
        }
        self.try_late_rivals(lane, outcome)
    }

    fn examine_with(&self, lane: &mut Lane, trial: Trial, setup: Setup<'_>) -> Result<Outcome> {
        let (options, traits, schedule) = (&self.options, &self.traits, &trial.schedule);
        let record = self.run(lane, schedule, setup);
        let record = record.map_err(|it| options.with_repeat_command(it, schedule))?;
        let judge = Judge {
            settings: Settings::new(options, schedule),
            traits,
            schedule,
            record: &record,
        };
        let (mut violations, mut observations) = judge.examine(&mut |schedule, silence| {
            self.run(lane, schedule, Setup { silence, ..setup })
        })?;
        let run = (setup, &record);
        violations.extend(self.failures_after_fault(
            lane,
            schedule,
            run,
            &violations,
            &mut observations,
        )?);
        let unseen =
            self.unseen_releases(schedule, &record, setup.rounds, &struck_workers(schedule));
        if !unseen.is_empty() {
            observations.without_rival.insert(Property::UseAfterFault);
        }
        violations.retain(|violation| trial.is_new(violation));
        // No step shows that a worker reads its wall clock, so the evidence is a run in which the clock is right. A kind of fault has
        // a clock shift if it makes a clock wrong, whatever the lease, which is 0 here.
        let is_clock = |kind: Kind| kind.clock_shift(0).is_some() && !kind.breaks_server();
        if let Some(fault) = record.applied.iter().find(|it| is_clock(it.fault.kind))
            && violations.iter().any(|it| it.cause != Cause::Lease)
        {
            let mut control = schedule.clone();
            control.faults.retain(|it| !is_clock(it.kind));
            let control = self.examine(lane, Trial::of(control))?;
            blame_clock(&mut violations, &record, fault, &control.violations);
            violations.retain(|violation| trial.is_new(violation));
        }
        Ok(Outcome {
            trial,
            record,
            violations,
            observations,
        })
    }
}

impl Subject for Workers {
    fn layout(&self) -> Layout {
        let options = &self.options;
        let name = |number| match options.nodes {
            1 => "lock".to_owned(),
            _ => format!("lock{number}"),
        };
        Layout {
            store: if options.shares_store() {
                Store::Shared
            } else {
                Store::Separate(options.store.server())
            },
            servers: Vec::from_iter((1..=options.nodes).map(|it| (name(it), options.server))),
            replicas: options.replicas,
        }
    }

    fn calibrate(&mut self, pool: &mut Pool<'_>, findings: &mut Findings) -> Result<()> {
        if !self.ignored.names().is_empty() {
            self.ignored = pool.run(self, file_checks::without_acquisition)?;
        }
        (self.traits, findings.server) = calibration::calibrate(self, pool)?;
        // The data does not show what a reader has seen, and with `--accept lease` only the library is judged.
        let is_judged_by_data = self.traits.judges_data()
            && self.traits.writers.len() == self.options.most_workers()
            && !self.options.accepts_lease();
        self.traits.has_fence = is_judged_by_data && pool.run(self, Workers::has_fence)?;
        findings.traits = self.traits.clone();
        findings.ignored_requests = self.ignored.names();
        Ok(())
    }

    fn guard_run(&self, outcome: &Outcome, findings: &mut Findings) {
        self.note_missing_round(outcome, findings);
        let (record, schedule) = (&outcome.record, &outcome.trial.schedule);
        let has_added_round = schedule.adds_round() && added_round::was_begun(record);
        findings.added_rounds += usize::from(has_added_round);
        // A worker that gives up after a fault of its own is like one that crashes.
        let has_given_up = |worker: &usize| {
            let is_struck = |it: &Fault| {
                it.worker == *worker && !it.kind.is_order() && !it.kind.strikes_server()
            };
            let has_held = record.last_hold(*worker).is_some();
            !(has_held || record.is_waiting(*worker, 1) || schedule.faults.iter().any(is_struck))
        };
        if let Some(rival) = (0..schedule.workload.0.len()).find(has_given_up) {
            findings.gave_up.push((rival, schedule.clone()));
            return;
        }
        let judge = Judge {
            settings: Settings::new(&self.options, schedule),
            traits: &self.traits,
            schedule,
            record,
        };
        let starts = self.last_rounds(schedule, record, self.options.rounds_in(schedule));
        let has_fault = schedule.fault_count() > 0;
        let is_again = schedule.has_round_after_fault();
        for property in Property::all() {
            if property == Property::UseAfterFault {
                if outcome.observations.without_rival.contains(&property) {
                    // This reason replaces "no round has followed a fault", which this schedule has made untrue.
                    let reason = "the test cannot see a release, and no other worker was waiting for a \
                         release after a fault";
                    let (count, first_reason) = findings.unjudged.entry(property).or_default();
                    (*count, *first_reason) = (*count + 1, reason);
                } else if !has_fault || starts.iter().all(Option::is_none) {
                    findings.count_unjudged(
                        property,
                        "no worker took the lock again after a \
                         fault",
                    );
                }
            } else if property == Property::SecondUse && (is_again || !has_added_round) {
                findings.count_unjudged(
                    property,
                    "no schedule made a worker take the lock a \
                     second time",
                );
            } else if let Some(reason) = judge.why_not_judged(property, &outcome.observations) {
                findings.count_unjudged(property, reason);
            }
        }
    }

    /// Only warns about ignored requests that may have been matched by their data. A search with faults at those requests would prove
    /// nothing, because the judge would mistake heartbeats for renewals.
    fn guard_pass(&self, _: &mut Pool<'_>, findings: &mut Findings) -> Result<()> {
        findings.warn_of_loose_matches(
            "Faults were not injected at these requests, so a broken lock \
                 can pass if it uses them",
        );
        Ok(())
    }

    fn plan_roots(&self, pool: &mut Pool<'_>, findings: &mut Findings) -> Result<Vec<Trial>> {
        let mut roots = self.roots();
        if let Some(added) = AddedWorker::of(&self.options) {
            let obstacles = pool.map(self, vec![added.clone()], |workers, lane, it| {
                it.obstacle(workers, lane)
            });
            match obstacles?.remove(0) {
                None => roots.extend(added.roots()),
                obstacle => findings.added_worker_obstacle = obstacle,
            }
        }
        Ok(roots)
    }

    fn plan_extensions(&mut self, outcome: &Outcome, has_room: bool) -> Vec<Extension> {
        if outcome.trial.priority == Priority::AddedWorker
            && let Some(added) = AddedWorker::of(&self.options)
        {
            let faults = added.further_faults(outcome, &self.options).into_iter();
            return Vec::from_iter(
                faults.map(|(point, kind)| (point, kind, Priority::AddedWorker)),
            );
        }
        let mut extensions = self.yields(outcome);
        if has_room {
            let faults = self.further_faults(outcome);
            extensions.extend(order::prioritised(&faults, self.traits.setup_requests));
        }
        extensions
    }

    fn plan_longer_runs(&mut self, outcome: &Outcome) -> Vec<Trial> {
        if !self.traits.lingers || outcome.trial.schedule.has_same_clock {
            return Vec::new();
        }
        self.after_fault.trials_after(outcome, &self.options)
    }

    fn judge(&self, lane: &mut Lane, trial: Trial) -> Result<Outcome> {
        let mut outcome = self.examine_rounds(lane, trial)?;
        self.note_rounding(lane, &mut outcome)?;
        let schedule = &outcome.trial.schedule;
        if schedule.adds_round() && !schedule.has_round_after_fault() {
            return added_round::judge(self, lane, outcome);
        }
        Ok(outcome)
    }

    fn failures(&self, findings: &Findings) -> Vec<(String, Schedule)> {
        Rules::new(&self.options, findings).failures()
    }
}
