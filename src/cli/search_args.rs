//! The search options that several commands share: the engine, threads, limits and cluster.
//!
//! An *engine* is an implementation of the search. A *timed* model, which has real durations
//! instead of ticks, always uses the *zone engine*. A *cluster* is a group of processes that share
//! one search, and its process 0 writes the reports. A `Session` has the engine and the limits for
//! all searches of a command. The limits apply to the whole command, not to each search.

use std::num::NonZero;
use std::path::PathBuf;
use std::sync::Arc;
use std::sync::atomic::AtomicBool;
use std::time::{Duration, Instant};

use clap::Args;
use fencepost_check::{Backend, CheckPlan, JobEngine, Session};
use fencepost_document::{duration, read};
use fencepost_search::fast::{Fast, Reductions};
use fencepost_search::parallel::cluster::{Cluster, agree_on_limits};
use fencepost_search::{Engine, Limits, Plain, ProgressHandle, SharedUsage, StaterightBfs};

use super::errors::cluster_error;
use super::format::name;
use super::output::emit_stderr;
use super::progress::Progress;
use super::watch::Revision;
use super::{CliError, ctrl_c};

#[derive(Args, Clone)]
#[command(next_help_heading = "Search options")]
pub(super) struct SearchArgs {
    /// The search engine to use; a model with real durations needs the default engine
    #[arg(long, value_name = "ENGINE", value_enum, default_value_t = EngineKind::Fast)]
    engine: EngineKind,

    /// The number of threads for the search, from 1 to 128 [default: one per core; 1 for the plain engine]
    #[arg(long, value_name = "N", value_parser = clap::value_parser!(u8).range(1..=128))]
    threads: Option<u8>,

    /// Turn off the optimisations that reduce the number of states to search
    ///
    /// These are symmetry reduction, which treats identical clients or servers as interchangeable, and the shortcuts for
    /// large models. They change the number of states, but not the results.
    #[arg(long)]
    no_reductions: bool,

    /// Stop a search after N states, as the report counts them; properties that are not yet decided are reported as unknown
    #[arg(long, value_name = "N", value_parser = at_least_one)]
    max_states: Option<u64>,

    /// The memory limit for the search and its report, in MiB [default: the free memory]
    ///
    /// Building a long counterexample can exceed the limit by up to 50 bytes for each state that was visited.
    #[arg(long, value_name = "MIB", value_parser = at_least_one)]
    max_memory: Option<u64>,

    /// The time limit for the whole command, in seconds or with a unit, such as 90, 5m or 1h30m
    ///
    /// If the command runs several searches, they share this time.
    #[arg(long, value_name = "DURATION", value_parser = time_limit)]
    timeout: Option<Duration>,

    /// Spread the search over several machines, which this file lists with one host:port on each line (see
    /// docs/guides/cluster.md)
    #[arg(long, value_name = "FILE", requires = "process", hide = true)]
    pub(super) hosts: Option<PathBuf>,

    /// The position of this process in the --hosts file, counted from 0; process 0 writes the report
    #[arg(long, value_name = "I", requires = "hosts", hide = true)]
    process: Option<usize>,
}

#[derive(Clone, Copy, PartialEq, Eq, clap::ValueEnum)]
enum EngineKind {
    /// A parallel search that compresses states and uses symmetry reduction
    Fast,
    /// A breadth-first search on one thread, without compression
    Plain,
    /// The breadth-first search of the stateright library; its counterexamples may have more faults or steps than necessary
    Stateright,
}

/// Settings for a sweep: `threads` single-threaded searches at a time, under shared limits.
pub(super) struct SweepSearch {
    pub(super) limits: Limits,
    pub(super) threads: NonZero<usize>,
}

impl SearchArgs {
    /// Checks the options that do not depend on a model, and reads the list of hosts.
    pub(super) fn validate(&self) -> Result<Option<Cluster>, CliError> {
        self.check_engine_options()?;
        self.cluster()
    }

    /// Whether this process leaves the reports to process 0 of a cluster.
    pub(super) fn is_worker(&self) -> bool {
        self.process.is_some_and(|process| process > 0)
    }

    /// Starts a session. `cluster` comes from [`SearchArgs::validate`], and the timeout counts from
    /// `begin`. Ctrl-C stops the searches. With `--watch`, saving a model also stops them, because
    /// that ends the `revision`.
    pub(super) fn session(
        &self,
        cluster: Option<Cluster>,
        begin: Instant,
        revision: Option<&Revision>,
    ) -> Result<Session, CliError> {
        let mut limits = match revision {
            Some(revision) => self.limits(&revision.interrupt),
            None => self.limits(&ctrl_c::register(None)),
        };
        limits.spent.since = Some(begin);
        let backend = self.backend(cluster, &limits)?;
        if let Backend::Cluster(_, cluster) = &backend {
            agree_on_limits(cluster, &mut limits).map_err(cluster_error)?;
        }
        Ok(Session {
            show_progress: |limits| Box::new(Progress::show(limits)),
            ..self.new_session(backend, &limits)
        })
    }

    /// Starts a session for a check of `explore`, whose progress is shown on a web page.
    pub(super) fn session_for_page(
        &self,
        interrupt: &Arc<AtomicBool>,
        progress: &Arc<ProgressHandle>,
    ) -> Result<Session, CliError> {
        let mut limits = self.limits(interrupt);
        limits.watch = Some(Arc::clone(progress));
        Ok(self.new_session(self.backend(None, &limits)?, &limits))
    }

    fn new_session(&self, backend: Backend, limits: &Limits) -> Session {
        let job_engine = match self.engine {
            EngineKind::Fast if !self.no_reductions => JobEngine::Reduced,
            EngineKind::Fast | EngineKind::Plain => JobEngine::Plain,
            EngineKind::Stateright => JobEngine::Stateright(self.threads()),
        };
        Session {
            job_engine,
            ..Session::new(backend, limits)
        }
    }

    fn backend(&self, cluster: Option<Cluster>, limits: &Limits) -> Result<Backend, CliError> {
        let threads = self.threads();
        let Some(cluster) = cluster else {
            return Ok(self.local_backend(threads));
        };
        let session = cluster.meet(threads, limits, &|notice| emit_stderr(notice));
        Ok(Backend::Cluster(
            self.fast(threads),
            session.map_err(cluster_error)?,
        ))
    }

    pub(super) fn local_backend(&self, threads: usize) -> Backend {
        match self.engine {
            EngineKind::Fast => Backend::Fast(self.fast(threads)),
            EngineKind::Plain | EngineKind::Stateright => {
                Backend::Interpreted(self.engine(threads))
            }
        }
    }

    pub(super) fn local_session(&self, subcommand: &str) -> Result<Session, CliError> {
        self.reject_hosts(subcommand)?;
        self.session(self.validate()?, Instant::now(), None)
    }

    /// The engine and limits of `study`.
    pub(super) fn study(&self) -> Result<(Box<dyn Engine + Sync>, Limits), CliError> {
        self.reject_hosts("study")?;
        self.check_engine_options()?;
        Ok((
            self.engine(self.threads()),
            self.limits(&ctrl_c::register(None)),
        ))
    }

    /// The limits and the number of threads for the cells of `sweep`.
    pub(super) fn cells(&self, stop: &Arc<AtomicBool>) -> Result<SweepSearch, CliError> {
        self.reject_hosts("sweep")?;
        self.check_engine_options()?;
        let threads = NonZero::new(self.threads()).unwrap_or(NonZero::<usize>::MIN);
        let mut limits = self.limits(stop);
        limits.watch = None;
        Ok(SweepSearch { limits, threads })
    }

    /// Rejects the options that cannot apply to the plan.
    pub(super) fn check_plan(&self, plan: &CheckPlan) -> Result<(), CliError> {
        match (&plan.model.program.timing, &plan.variant) {
            (None, _) => Ok(()),
            (_, None) => self.check_timed(&plan.name),
            (_, Some(variant)) => self.check_timed(&format!("variant {variant} of {}", plan.name)),
        }
    }

    /// Rejects the options that the zone engine would ignore.
    pub(super) fn check_timed(&self, subject: &str) -> Result<(), CliError> {
        let option = match self.engine {
            EngineKind::Fast if self.hosts.is_none() => return Ok(()),
            EngineKind::Fast => "--hosts".to_string(),
            other => format!("--engine {}", name(other)),
        };
        Err(CliError::invalid(format!(
            "{subject} has real durations, and {option} only supports ticks\n\nOmit {option} to \
             use the engine for real durations on this machine, or choose a --variant without \
             `time.step`."
        )))
    }

    pub(super) fn reject_hosts(&self, subcommand: &str) -> Result<(), CliError> {
        if self.hosts.is_none() {
            return Ok(());
        }
        Err(CliError::invalid(format!(
            "`{subcommand}` searches on one machine only\n\nLeave out --hosts; `check` can search \
             together with other processes."
        )))
    }

    /// Rejects the options that the selected engine does not support. The engines other than `fast`
    /// exist to cross-check its results, and do not support a cluster or a memory limit. The plain
    /// engine has one thread, and stateright counts its states only at the end.
    fn check_engine_options(&self) -> Result<(), CliError> {
        let option = match self.engine {
            EngineKind::Fast => return Ok(()),
            _ if self.hosts.is_some() => "--hosts",
            _ if self.max_memory.is_some() => "--max-memory",
            EngineKind::Stateright if self.max_states.is_some() => "--max-states",
            EngineKind::Plain if self.threads.is_some_and(|threads| threads > 1) => "--threads",
            _ => return Ok(()),
        };
        let engine = name(self.engine);
        Err(CliError::invalid(format!(
            "--engine {engine} does not support {option}\n\nOmit {option}, or omit --engine to use the fast engine."
        )))
    }

    fn cluster(&self) -> Result<Option<Cluster>, CliError> {
        let (Some(file), Some(process)) = (&self.hosts, self.process) else {
            return Ok(None);
        };
        let text = read::text(file, "the list of hosts").map_err(super::errors::spec_error)?;
        let cluster = Cluster::from_list(&text, process);
        cluster
            .map(Some)
            .map_err(|failure| CliError::invalid(failure.message))
    }

    pub(super) fn max_states(&self) -> Option<usize> {
        self.max_states.and_then(|it| usize::try_from(it).ok())
    }

    /// The memory limit in bytes.
    pub(super) fn max_memory(&self) -> Option<usize> {
        let mib = usize::try_from(self.max_memory?).ok()?;
        Some(mib.saturating_mul(1 << 20))
    }

    fn limits(&self, interrupt: &Arc<AtomicBool>) -> Limits {
        if self.max_memory.is_some() && fencepost_memory::resident().is_none() {
            emit_stderr(
                "warning: this system does not report memory use, so a search can exceed --max-memory; \
                 mount /proc, or add --max-states",
            );
        }
        Limits {
            states: self.max_states(),
            memory: self.max_memory(),
            time: self.timeout,
            interrupt: Some(Arc::clone(interrupt)),
            watch: Some(Arc::default()),
            spent: SharedUsage::default(),
        }
        .begun()
    }

    fn reductions(&self) -> Reductions {
        if self.no_reductions {
            Reductions::NONE
        } else {
            Reductions::ALL
        }
    }

    fn engine(&self, threads: usize) -> Box<dyn Engine + Sync> {
        match self.engine {
            EngineKind::Plain => Box::new(Plain),
            EngineKind::Stateright => Box::new(StaterightBfs { threads }),
            EngineKind::Fast => Box::new(self.fast(threads)),
        }
    }

    fn fast(&self, threads: usize) -> Fast {
        Fast {
            threads,
            reductions: self.reductions(),
        }
    }

    fn threads(&self) -> usize {
        let cores = || std::thread::available_parallelism().map_or(1, NonZero::get);
        self.threads.map_or_else(cores, usize::from)
    }
}

/// A positive duration. A bare integer counts seconds.
pub(super) fn time_limit(text: &str) -> Result<Duration, String> {
    if text.parse::<u64>().is_ok() {
        return at_least_one(text).map(Duration::from_secs);
    }
    match duration::parse(text)? {
        0 => Err("the limit must be positive; to have no limit, leave the option out".to_string()),
        nanos => Ok(Duration::from_nanos(nanos.unsigned_abs())),
    }
}

pub(super) fn at_least_one(text: &str) -> Result<u64, String> {
    match text.parse() {
        Ok(0) => {
            Err("the limit must be at least 1; to have no limit, leave the option out".to_string())
        }
        Ok(number) => Ok(number),
        Err(error) => Err(format!("{error}")),
    }
}

#[cfg(test)]
mod tests {
    use std::time::Duration;

    use clap::Parser;

    use super::SearchArgs;

    #[derive(Parser)]
    struct CommandLine {
        #[command(flatten)]
        search: SearchArgs,
    }

    #[test]
    fn a_timeout_takes_seconds_or_a_unit() {
        for (text, seconds) in [
            ("300", 300),
            ("45s", 45),
            ("5m", 300),
            ("2.5m", 150),
            ("1h30m", 5400),
            ("90000ms", 90),
        ] {
            let parsed = CommandLine::try_parse_from(["fencepost", "--timeout", text]).unwrap();
            let expected = Some(Duration::from_secs(seconds));
            assert_eq!(parsed.search.timeout, expected, "{text}");
        }
    }
}
