//! Shared search options (engine, threads, limits, cluster) and the search session built from them.
//!
//! Limits apply to the whole command, not to each search.

use std::cell::Cell;
use std::num::NonZero;
use std::path::PathBuf;
use std::sync::Arc;
use std::sync::atomic::AtomicBool;
use std::time::Duration;

use clap::Args;
use fencepost::check::{Conclusion, Job, Run, RuntimeError};
use fencepost::report::human;
use fencepost_language::document::read;
use fencepost_loader::Model;
use fencepost_search::fast::{Fast, Reductions};
use fencepost_search::parallel::cluster::{Cluster, ClusterSession};
use fencepost_search::{
    Cause, Engine, Failure, Limits, Reference, SharedUsage, StaterightBfs, Task,
};
use fencepost_semantics::property::PropertySet;

use super::output::emit_stderr;
use super::outputs::name;
use super::progress::Progress;
use super::{CliError, CliResult, ctrl_c};

#[derive(Args)]
#[command(next_help_heading = "Search options")]
pub(super) struct SearchArgs {
    /// Search engine; all give the same verdicts
    #[arg(long, value_name = "ENGINE", value_enum, default_value_t = EngineKind::Fast)]
    engine: EngineKind,

    /// Number of search threads, 1 to 128 [default: one per core; 1 for the plain engine]
    #[arg(long, value_name = "N", value_parser = clap::value_parser!(u8).range(1..=128))]
    threads: Option<u8>,

    /// Disable symmetry reduction over servers and identical clients
    #[arg(long)]
    no_reductions: bool,

    /// Stop once more than N distinct states are found, summed over all searches; undecided properties are unknown
    #[arg(long, value_name = "N", value_parser = at_least_one)]
    max_states: Option<u64>,

    /// Memory limit in MiB; reconstructing a deep counterexample may exceed it by up to 50 bytes per visited state
    #[arg(long, value_name = "MIB", value_parser = at_least_one)]
    max_memory: Option<u64>,

    /// Time limit for the whole command, in seconds
    #[arg(long, value_name = "SECONDS", value_parser = at_least_one)]
    timeout: Option<u64>,

    /// Search on a cluster: a file with one host:port per line, identical for all processes (see docs/cluster.md)
    #[arg(long, value_name = "FILE", requires = "process")]
    hosts: Option<PathBuf>,

    /// Index of this process in --hosts, from 0; process 0 writes the report
    #[arg(long, value_name = "I", requires = "hosts")]
    process: Option<usize>,
}

#[derive(Clone, Copy, PartialEq, Eq, clap::ValueEnum)]
enum EngineKind {
    /// Parallel search over compressed states, with symmetry reduction
    Fast,
    /// Sequential breadth-first search over uncompressed states
    Plain,
    /// stateright's breadth-first search; counterexamples may not be the cheapest
    Stateright,
}

/// The searches of one command, with its cluster connection if there is one.
pub(super) struct Search<'a> {
    args: &'a SearchArgs,
    /// Ctrl-C, in any process of a cluster, makes all remaining verdicts unknown.
    limits: Limits,
    /// States counted by finished searches.
    found: Cell<usize>,
    session: Option<ClusterSession>,
}

impl Search<'_> {
    /// Returns `None` if another process of the cluster writes the report.
    pub(super) fn run_job(&self, job: Job) -> Result<Option<Run>, CliError> {
        let model = job.model.clone();
        let search_error = |failure: Failure| search_error(&failure, &model);
        let limits = self.remaining_limits();
        let _progress = Progress::show(&limits);
        match &self.session {
            Some(session) if !session.reports() => {
                // Join every search that the reporting process runs.
                let asked = job.asked.iter().copied().collect();
                fencepost_search::explore(self, &model, asked, &limits).map_err(search_error)?;
                Ok(None)
            }
            _ => {
                let run = Run::of(job, self, &limits).map_err(search_error)?;
                self.found.set(self.found.get() + run.outcome.states);
                Ok(Some(run))
            }
        }
    }

    pub(super) fn remaining_limits(&self) -> Limits {
        let mut limits = self.limits.clone();
        limits.spent.states = self.found.get();
        limits
    }

    /// Runs the jobs of one configuration. After a model error, that is its only result.
    pub(super) fn run_configuration(&self, jobs: &[Job]) -> Result<Vec<Run>, CliError> {
        let mut runs = Vec::new();
        for job in jobs {
            match self.run_job_keeping_errors(job.clone())? {
                Some(run) if run.mistake.is_some() => return Ok(vec![run]),
                run => runs.extend(run),
            }
        }
        Ok(runs)
    }

    /// Records a model error in the run, so that later jobs still run. A cluster aborts instead.
    fn run_job_keeping_errors(&self, job: Job) -> Result<Option<Run>, CliError> {
        if self.session.is_some() {
            return self.run_job(job);
        }
        let limits = self.remaining_limits();
        let _progress = Progress::show(&limits);
        let failure = match Run::of(job.clone(), self, &limits) {
            Ok(run) => {
                self.found.set(self.found.get() + run.outcome.states);
                return Ok(Some(run));
            }
            Err(failure) => failure,
        };
        match RuntimeError::of(&failure, &job.model) {
            Some(mistake) => Ok(Some(Run::mistaken(job, mistake))),
            None => Err(search_error(&failure, &job.model)),
        }
    }

    pub(super) fn is_worker(&self) -> bool {
        self.session
            .as_ref()
            .is_some_and(|session| !session.reports())
    }

    /// Sends the exit code to the other processes and returns it.
    pub(super) fn finish(self, exit_code: u8) -> CliResult {
        let Some(session) = self.session else {
            return Ok(exit_code);
        };
        session.finish(Some(exit_code)).map_err(cluster_error)
    }

    pub(super) fn wait_for_report(self) -> CliResult {
        let Some(session) = self.session else {
            return Ok(Conclusion::Holds.exit_code());
        };
        let name = session.name();
        let code = session.finish(None).map_err(cluster_error)?;
        emit_stderr(&format!("{name} has finished; process 0 has the report"));
        Ok(code)
    }
}

/// Settings for a sweep: `threads` single-threaded searches at a time, under shared limits.
pub(super) struct SweepSearch {
    pub(super) engine: Box<dyn Engine + Sync>,
    pub(super) limits: Limits,
    pub(super) threads: NonZero<usize>,
}

impl SearchArgs {
    pub(super) fn search(&self) -> Result<Search<'_>, CliError> {
        self.check_engine_options()?;
        let cluster = self.cluster()?;
        let interrupt = Arc::default();
        ctrl_c::register(Arc::clone(&interrupt), None);
        let limits = self.limits(&interrupt);
        let meet =
            |cluster: Cluster| cluster.meet(self.threads(), &limits, &|notice| emit_stderr(notice));
        let session = cluster.map(meet).transpose().map_err(cluster_error)?;
        Ok(Search {
            args: self,
            limits,
            found: Cell::new(0),
            session,
        })
    }

    pub(super) fn local_search(&self, subcommand: &str) -> Result<Search<'_>, CliError> {
        self.reject_hosts(subcommand)?;
        self.search()
    }

    pub(super) fn cells(
        &self,
        subcommand: &str,
        stop: &Arc<AtomicBool>,
    ) -> Result<SweepSearch, CliError> {
        self.reject_hosts(subcommand)?;
        self.check_engine_options()?;
        let threads = NonZero::new(self.threads()).unwrap_or(NonZero::<usize>::MIN);
        let mut limits = self.limits(stop);
        limits.watch = None;
        Ok(SweepSearch {
            engine: self.engine(1),
            limits,
            threads,
        })
    }

    /// Rejects the options that cannot apply to the job.
    pub(super) fn check_job(&self, job: &Job) -> Result<(), CliError> {
        match (&job.model.program.timing, &job.variant) {
            (None, _) => Ok(()),
            (_, None) => self.check_timed(&job.name),
            (_, Some(variant)) => self.check_timed(&format!("variant {variant} of {}", job.name)),
        }
    }

    /// Rejects the options that the zone engine would ignore.
    pub(super) fn check_timed(&self, subject: &str) -> Result<(), CliError> {
        let option = match self.engine {
            EngineKind::Fast if self.hosts.is_none() => return Ok(()),
            EngineKind::Fast => "--hosts".to_string(),
            other => format!("--engine {}", name(other)),
        };
        Err(CliError::InvalidInput(format!(
            "error: {subject} is timed, and {option} only supports ticks\n\nOmit {option} to use the zone \
             engine on this machine, or choose a --variant without `time.step`."
        )))
    }

    fn reject_hosts(&self, subcommand: &str) -> Result<(), CliError> {
        if self.hosts.is_none() {
            return Ok(());
        }
        Err(CliError::InvalidInput(format!(
            "error: `{subcommand}` searches on one machine only\n\nLeave out --hosts; `check` can search \
             together with other processes."
        )))
    }

    /// The other engines are cross-checks: they have no cluster mode or memory accounting, the plain one
    /// is sequential, and stateright counts its states only at the end.
    fn check_engine_options(&self) -> Result<(), CliError> {
        let is = |engine| self.engine == engine;
        let has_threads = self.threads.is_some_and(|threads| threads > 1);
        let given = [
            ("--hosts", self.hosts.is_some(), is(EngineKind::Fast)),
            (
                "--max-memory",
                self.max_memory.is_some(),
                is(EngineKind::Fast),
            ),
            (
                "--max-states",
                self.max_states.is_some(),
                !is(EngineKind::Stateright),
            ),
            ("--threads", has_threads, !is(EngineKind::Plain)),
        ];
        let refused = given.iter().find(|(_, is_given, can)| *is_given && !can);
        let Some((option, _, _)) = refused else {
            return Ok(());
        };
        let engine = name(self.engine);
        Err(CliError::InvalidInput(format!(
            "error: --engine {engine} does not support {option}\n\nOmit {option}, or omit --engine to use the fast engine."
        )))
    }

    fn cluster(&self) -> Result<Option<Cluster>, CliError> {
        let (Some(file), Some(process)) = (&self.hosts, self.process) else {
            return Ok(None);
        };
        let wrong = |message: String| CliError::InvalidInput(format!("error: {message}"));
        let text = read::text(file, "the list of hosts").map_err(super::errors::spec_error)?;
        let cluster = Cluster::from_list(&text, process);
        cluster.map(Some).map_err(|failure| wrong(failure.message))
    }

    fn limits(&self, interrupt: &Arc<AtomicBool>) -> Limits {
        let max = |max: Option<u64>| max.and_then(|max| usize::try_from(max).ok());
        Limits {
            states: max(self.max_states),
            memory: max(self.max_memory).map(|mib| mib.saturating_mul(1 << 20)),
            time: self.timeout.map(Duration::from_secs),
            interrupt: Some(Arc::clone(interrupt)),
            watch: Some(Arc::default()),
            spent: SharedUsage::default(),
        }
        .begun()
    }

    fn fast(&self) -> Fast {
        let reductions = if self.no_reductions {
            Reductions::NONE
        } else {
            Reductions::ALL
        };
        Fast {
            threads: self.threads(),
            reductions,
        }
    }

    fn engine(&self, threads: usize) -> Box<dyn Engine + Sync> {
        match self.engine {
            EngineKind::Plain => Box::new(Reference),
            EngineKind::Stateright => Box::new(StaterightBfs { threads }),
            EngineKind::Fast => Box::new(Fast {
                threads,
                ..self.fast()
            }),
        }
    }

    fn threads(&self) -> usize {
        let cores = || std::thread::available_parallelism().map_or(1, NonZero::get);
        self.threads.map_or_else(cores, usize::from)
    }
}

impl Engine for Search<'_> {
    fn local(&self) -> Option<Box<dyn Engine>> {
        Some(self.args.engine(self.args.threads()))
    }

    fn explore(&self, task: &Task, limits: &Limits) -> Result<fencepost_search::Outcome, Failure> {
        match &self.session {
            Some(session) => self.args.fast().explore_together(task, limits, session),
            None => self.args.engine(self.args.threads()).explore(task, limits),
        }
    }

    fn explore_and_rule_out(
        &self,
        task: &Task,
        liveness: PropertySet,
        limits: &Limits,
    ) -> Result<(fencepost_search::Outcome, PropertySet), Failure> {
        match &self.session {
            Some(session) => {
                let fast = self.args.fast();
                let outcome = fast.rule_out_together(task, liveness, limits, session)?;
                Ok((outcome, PropertySet::EMPTY))
            }
            None => {
                let engine = self.args.engine(self.args.threads());
                engine.explore_and_rule_out(task, liveness, limits)
            }
        }
    }
}

pub(super) fn at_least_one(text: &str) -> Result<u64, String> {
    match text.parse() {
        Ok(0) => Err("it has to be at least 1; leave it out for no limit".to_string()),
        Ok(number) => Ok(number),
        Err(error) => Err(format!("{error}")),
    }
}

pub(super) fn search_error(failure: &Failure, model: &Model) -> CliError {
    classify(failure.cause, human::failure(failure, model))
}

fn cluster_error(failure: Failure) -> CliError {
    classify(failure.cause, format!("error: {failure}"))
}

fn classify(cause: Cause, message: String) -> CliError {
    match cause {
        Cause::Model | Cause::Hosts | Cause::Absent | Cause::Mismatch => {
            CliError::InvalidInput(message)
        }
        Cause::World | Cause::Start | Cause::Stopped | Cause::Lost => CliError::Internal(message),
    }
}
