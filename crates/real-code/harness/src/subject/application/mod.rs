//! Tests an application, which its owner's checks judge.
//!
//! [`calibration`], [`second_copy`] and [`loose_matches`] make sure that a pass would mean something, and [`plan`] chooses the
//! schedules. Each of their [`runs`] begins with the [`setup`], and ends with the [`checks`]. If they hold, [`recovery`] compares each copy with its [`usual`]
//! conduct. If one fails, [`healing`] lets the run go on, [`comparison`] finds the writes, [`errors`] and
//! [`leases`] that set it apart from passing runs, and [`premise`] decides whether a repair follows.
//!
//! A run that reaches the [`state`] of one of the [`earlier_runs`] can take a [`shortcut`].
//!
//! A *copy* is one instance of the application, and a *lone* copy runs without rivals. A *check* is the user's query or command that
//! examines the data after a run. A *schedule* is the faults of one run, and an *extension* adds one fault or change of order to a
//! schedule. An *example* is a violation with the schedule that shows it. With `--fork`, a *fork server* imports a Python program once for
//! all runs. *Late imports* are packages that the program would import only later, and that the fork server imports in advance.

mod calibration;
mod checks;
mod comparison;
mod diagnosis;
mod difference;
mod driver;
mod earlier_runs;
mod environment;
mod errors;
mod excerpt;
mod expected_request;
mod fact;
mod healing;
mod inputs;
mod late_imports;
mod leases;
mod loose_matches;
mod origin;
mod plan;
mod premise;
mod recovery;
mod runs;
mod second_copy;
mod setup;
mod shortcut;
mod state;
mod taken_lock;
mod usual;
mod writes;

use std::collections::{BTreeMap, BTreeSet, HashSet};
use std::sync::Arc;

use fencepost_document::collections::IntoTree;

use self::comparison::PassingRuns;
use self::inputs::Inputs;
use self::shortcut::Shortcut;
use self::usual::Usual;
use self::writes::Targets;
use crate::application::{Application, Baseline};
use crate::defect::Defect;
use crate::error::Result;
use crate::fault_kind::Kind;
use crate::findings::{Example, Findings, Observations, Sequel};
use crate::options::Options;
use crate::property::Property;
use crate::report::rules::Rules;
use crate::runner::lane::Lane;
use crate::runner::pool::Pool;
use crate::runner::record::{Deviation, Record};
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
    usual: Usual,
    passing: Arc<PassingRuns>,
    /// `None` unless `setup` can be replayed.
    setup_inputs: Option<Arc<Inputs>>,
    /// Whether its processes are traced, to find their [`Inputs`].
    logs_files: bool,
    shortcut: Shortcut,
    /// What the checks read.
    checked: Targets,
    /// The modules that a fork server imports beforehand, once they are known.
    late_imports: Option<String>,
    /// Whether a failure has recurred without those late imports.
    has_confirmed_failure: bool,
    /// How the copies that wait for their turn differ from a lone copy, in the run without faults.
    standbys: Vec<Deviation>,
    /// The defects that have been found, each with its kinds of fault.
    found: BTreeSet<(Defect, String)>,
    /// Whether the search may start again with more time for the copies to recover, if a failed check passes later.
    can_lengthen_recovery: bool,
    /// Whether faults are also tried at ignored requests that may be ordinary data. This is true only in the search of [`loose_matches`].
    faults_loose_matches: bool,
    /// The instants that were tried in other orders: the kinds of fault before each, and the patterns of its requests.
    reordered: HashSet<(String, Vec<String>)>,
    /// The kinds of fault and the patterns of requests that a planned schedule combines, and whether its rivals are late.
    planned: HashSet<(Kind, String, bool)>,
    /// The examples whose runs were extended and whose timelines were shortened.
    reviewed: BTreeSet<(Property, Schedule)>,
    /// The values that the checks have seen in those examples.
    reviewed_values: BTreeSet<(Property, String)>,
}

impl ApplicationTest {
    pub(super) fn new(
        application: &'static Application,
        options: &Options,
        can_lengthen_recovery: bool,
        can_import_late: bool,
    ) -> Self {
        ApplicationTest {
            application,
            options: options.clone(),
            baseline: Baseline::default(),
            usual: Usual::default(),
            passing: Arc::default(),
            setup_inputs: None,
            logs_files: false,
            shortcut: Shortcut::Never,
            checked: Targets::default(),
            late_imports: (!can_import_late).then(String::new),
            has_confirmed_failure: false,
            standbys: Vec::new(),
            found: BTreeSet::new(),
            can_lengthen_recovery,
            faults_loose_matches: false,
            reordered: HashSet::new(),
            planned: HashSet::new(),
            reviewed: BTreeSet::new(),
            reviewed_values: BTreeSet::new(),
        }
    }

    /// Once all checks fail, a further fault shows nothing new.
    fn has_passing_check(&self, record: &Record) -> bool {
        record.failures.len() < self.application.checks.len()
    }

    /// For each failed check, the example that a report would show, and one for each other value that it has seen.
    fn examples_to_review(&mut self, findings: &Findings) -> Vec<Example> {
        let rules = Rules::new(&self.options, findings);
        let checks = self.application.checks.iter().map(Property::Check);
        // The flag beside each example says whether the report shows that example.
        let best = checks.filter_map(|it| Some((rules.best_example(it)?, true)));
        let all = findings.examples.values().flat_map(BTreeMap::values);
        let new = best
            .chain(all.map(|it| (it, false)))
            .filter(|(example, is_shown)| {
                let property = example.violation.property;
                example.failure.as_ref().is_some_and(|failure| {
                    let is_new_value = self
                        .reviewed_values
                        .insert((property, failure.seen.clone()));
                    (is_new_value || *is_shown)
                        && self.reviewed.insert((property, example.schedule.clone()))
                })
            });
        new.map(|it| it.0.clone()).collect()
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
        (*self, findings.server) = pool.run(self, |test, lane| {
            let servers = Vec::from_iter(lane.nodes.iter().map(Node::version)).join(", ");
            Ok((calibration::calibrate(test, lane)?, servers))
        })?;
        findings.baseline = self.baseline.clone();
        findings.can_replay_setup = self.setup_inputs.is_some();
        let servers = self.application.servers.iter();
        let files = servers.filter_map(|it| it.kind.file());
        let ignored = files.flat_map(|it| it.ignored.names()).into_set();
        findings.ignored_requests = Vec::from_iter(ignored);
        // A second copy that cannot even start would spoil the search, so that is tested now, at the first write. The other requests
        // are tested only before a pass.
        let requests = &mut self.baseline.lone_requests;
        let first_write = requests.iter().position(|it| it.is_write);
        let first_write = first_write.map(|it| requests.remove(it));
        second_copy::require(self, pool, first_write.as_slice())
    }

    fn guard_run(&self, outcome: &Outcome, findings: &mut Findings) {
        findings.refused.extend(&outcome.record.refused);
        let schedule = &outcome.trial.schedule;
        self.note_unjudged(schedule, &outcome.record, findings);
        let first = findings.first_of_each_kind.entry(schedule.kinds());
        first.or_insert_with(|| (schedule.clone(), outcome.record.digest()));
        findings.shortened_runs += usize::from(outcome.record.is_shortened);
        findings.planned_schedules += usize::from(outcome.trial.prefix.is_some());
    }

    fn guard_pass(&self, pool: &mut Pool<'_>, findings: &mut Findings) -> Result<()> {
        let mut requests = self.baseline.lone_requests.clone();
        requests.retain(|it| self.options.partition().has_request(it.number));
        second_copy::require(self, pool, &requests)?;
        loose_matches::search_again(self, pool, findings)?;
        self.confirm_pass_without_late_imports(pool, findings)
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
        if outcome.has_diverged() {
            // The program depends on something that the test does not control.
            self.shortcut = Shortcut::Never;
        }
        if !self.has_passing_check(record) || outcome.has_diverged() {
            return Vec::new();
        }
        let mut extensions = self.yields(schedule, record);
        if has_room {
            extensions.extend(self.faults(schedule, record));
        }
        self.put_off_repetitions(schedule, record, &mut extensions);
        extensions
    }

    /// Each run already includes the time to recover.
    fn plan_longer_runs(&mut self, _: &Outcome) -> Vec<Trial> {
        Vec::new()
    }

    fn judge(&self, lane: &mut Lane, trial: Trial) -> Result<Outcome> {
        // A trial has a prefix if it was planned from an earlier run, and only such a run may be shortened. A schedule without a
        // prefix starts the search, confirms a failure, or comes from `--schedule`.
        let (mut record, mut violations) = self
            .run_trial(lane, &trial, trial.prefix.is_some())
            .map_err(|it| self.options.with_repeat_command(it, &trial.schedule))?;
        violations.retain(|violation| trial.is_new(violation));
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

    fn failures(&self, findings: &Findings) -> Vec<(String, Schedule)> {
        Rules::new(&self.options, findings).failures()
    }

    fn review(&mut self, pool: &mut Pool<'_>, findings: &mut Findings) -> Result<()> {
        for (class, examples) in &findings.examples {
            for defect in &class.defects {
                self.found
                    .extend(examples.keys().map(|it| (*defect, it.clone())));
            }
        }
        // If the time to recover is fixed, a longer run only adds to the explanation, so the failures can be shown now.
        if !self.can_lengthen_recovery {
            self.confirm_failure_without_late_imports(pool, findings)?;
            if findings.must_start_again() {
                return Ok(());
            }
            pool.show_failures(&self.failures(findings));
        }
        let examples = self.examples_to_review(findings);
        let test = self.clone();
        let (reviewed, end) = pool.map_until_stopped(examples, 0, move |lane, example| {
            let example = test.shortened(lane, example)?;
            test.with_sequel(lane, example)
        });
        for example in reviewed {
            let failure = example.failure.as_ref();
            let known = findings
                .examples
                .entry(example.violation.class())
                .or_default();
            known.insert(example.schedule.kinds(), example.clone());
            if let Some(Sequel::Heals { after, recovery }) = failure.and_then(|it| it.sequel)
                && self.can_lengthen_recovery
                && findings.longer_recovery < Some(recovery)
            {
                findings.longer_recovery = Some(recovery);
                findings.slow_recovery = Some((example.schedule, after));
            }
        }
        end.and(pool.check_stop())?;
        self.confirm_failure_without_late_imports(pool, findings)?;
        self.decide_on_shortcut(pool, findings)
    }
}
