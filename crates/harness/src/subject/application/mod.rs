//! Tests an application, which its owner's checks judge.
//!
//! [`calibration`], [`second_copy`] and [`loose_matches`] make sure that a pass would mean something, and [`plan`] chooses the
//! schedules. Each of their [`runs`] ends with the [`checks`]. [`diagnosis`] words a failure.

mod calibration;
mod checks;
mod diagnosis;
mod driver;
mod environment;
mod loose_matches;
mod plan;
mod runs;
mod second_copy;

use std::collections::{BTreeSet, HashSet};

use crate::application::{Application, Baseline};
use crate::error::Result;
use crate::findings::{Findings, Observations};
use crate::options::Options;
use crate::property::Property;
use crate::report::rules::Rules;
use crate::runner::lane::Lane;
use crate::runner::pool::Pool;
use crate::runner::record::Record;
use crate::runner::subject::Subject;
use crate::runner::trial::{Extension, Outcome, Trial};
use crate::schedule::Schedule;
use crate::server::node::Node;
use crate::server::nodes::{Layout, Store};

#[derive(Clone)]
pub(super) struct ApplicationTest {
    application: &'static Application,
    options: Options,
    baseline: Baseline,
    /// Only in the search of [`loose_matches`].
    faults_loose_matches: bool,
    /// The instants that were tried in other orders: the kinds of fault before each, and the patterns of its requests.
    reordered: HashSet<(String, Vec<String>)>,
    /// The examples whose timelines are as short as they get.
    shortened: BTreeSet<(Property, Schedule)>,
}

impl ApplicationTest {
    pub(super) fn new(application: &'static Application, options: &Options) -> Self {
        ApplicationTest {
            application,
            options: options.clone(),
            baseline: Baseline::default(),
            faults_loose_matches: false,
            reordered: HashSet::new(),
            shortened: BTreeSet::new(),
        }
    }

    /// Once all checks fail, a further fault shows nothing new.
    fn has_passing_check(&self, record: &Record) -> bool {
        record.failures.len() < self.application.checks.len()
    }
}

impl Subject for ApplicationTest {
    fn layout(&self) -> Layout {
        let servers = self.application.servers.iter();
        Layout {
            store: Store::None,
            servers: Vec::from_iter(servers.map(|it| (it.prefix().to_lowercase(), it.kind))),
            replicas: self.options.replicas,
        }
    }

    fn calibrate(&mut self, pool: &mut Pool<'_>, findings: &mut Findings) -> Result<()> {
        (self.baseline, findings.server) = pool.run(self, |test, lane| {
            let servers = Vec::from_iter(lane.nodes.iter().map(Node::version)).join(", ");
            Ok((calibration::calibrate(test, lane)?, servers))
        })?;
        findings.baseline = self.baseline.clone();
        let servers = self.application.servers.iter();
        let files = servers.filter_map(|it| it.kind.file());
        let ignored = BTreeSet::from_iter(files.flat_map(|it| it.ignored.names()));
        findings.ignored_requests = Vec::from_iter(ignored);
        // A second copy that cannot even start would spoil the search. The other requests can wait for a pass.
        let requests = &mut self.baseline.lone_requests;
        let first_write = requests.iter().position(|it| it.is_write);
        let first_write = first_write.map(|it| requests.remove(it));
        second_copy::require(self, pool, first_write.as_slice())
    }

    fn guard_run(&self, outcome: &mut Outcome, findings: &mut Findings) {
        findings.refused.extend(&outcome.record.refused);
        findings.planned_schedules += usize::from(outcome.trial.prefix.is_some());
    }

    fn guard_pass(&self, pool: &mut Pool<'_>, findings: &mut Findings) -> Result<()> {
        second_copy::require(self, pool, &self.baseline.lone_requests)?;
        loose_matches::search_again(self, pool, findings)
    }

    /// The copies start together, or A starts first.
    fn plan_roots(&self, _: &mut Pool<'_>, _: &mut Findings) -> Result<Vec<Trial>> {
        let roots = [false, true].map(|is_late| Schedule {
            is_late,
            ..Schedule::of_copies(self.options.most_workers())
        });
        Ok(roots.map(Trial::of).into())
    }

    fn plan_extensions(&mut self, outcome: &Outcome, has_room: bool) -> Vec<Extension> {
        let (schedule, record) = (&outcome.trial.schedule, &outcome.record);
        if !self.has_passing_check(record) || outcome.has_diverged() {
            return Vec::new();
        }
        let mut extensions = self.yields(schedule, record);
        if has_room {
            extensions.extend(self.faults(schedule, record));
        }
        extensions
    }

    fn judge(&self, lane: &mut Lane, trial: Trial) -> Result<Outcome> {
        let (mut record, mut violations) = self
            .run_and_check(lane, &trial.schedule, None)
            .map_err(|it| self.options.with_repeat_command(it, &trial.schedule))?;
        violations.retain(|it| trial.is_new(it, self.options.policy));
        if self.has_passing_check(&record) {
            record.triggers = plan::early_ends(&record);
        }
        Ok(Outcome {
            trial,
            record,
            violations,
            observations: Observations::default(),
        })
    }

    fn count_failures(&self, findings: &Findings) -> usize {
        Rules::new(&self.options, findings).failing_names().len()
    }

    fn shorten(&mut self, pool: &mut Pool<'_>, findings: &mut Findings) -> Result<()> {
        let checks = self.options.properties().into_iter();
        let rules = Rules::new(&self.options, findings);
        let mut best = Vec::from_iter(checks.filter_map(|it| rules.best_example(it).cloned()));
        let shortened = &mut self.shortened;
        best.retain(|it| shortened.insert((it.violation.property, it.schedule.clone())));
        for example in pool.map(self, best, Self::shortened)? {
            let known = findings.examples.entry(example.violation.class());
            known.or_default().insert(example.schedule.kinds(), example);
        }
        Ok(())
    }
}
