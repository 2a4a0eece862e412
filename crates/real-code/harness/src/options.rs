//! The command-line options of `fencepost test`, their validation, and the settings that follow from them.
//!
//! The doc comments of the options are the text of `--help`.
//!
//! A test runs either *workers*, which are small programs that use a lock library, or *copies* of an *application*, which is the
//! user's own program. A *schedule* is the work and the faults of one run, and a *search* runs many schedules. A *workload* says how
//! long each worker works under the lock, and a *round* is one acquisition with its work and its release. In a *yield*, a worker
//! lets the other workers go first. The *store* is the server with the data that the lock protects. A *defect* is a known kind of
//! bug.

use std::num::NonZeroUsize;
use std::ops::RangeInclusive;
use std::path::{Path, PathBuf};
use std::sync::LazyLock;
use std::time::Duration;

use clap::builder::PossibleValue;
use clap::{Args, ValueEnum, value_parser};
use fencepost_document::wording::for_a_shell;

use crate::application::{Application, DURATIONS};
use crate::defect::Defect;
use crate::error::{Error, Result};
use crate::expectations::Expectations;
use crate::fault::Trigger;
use crate::fault_kind::Kind;
use crate::fork::{FORK_ADVICE, ForkedCommand};
use crate::names::{MOST_WORKERS, name_of};
use crate::partition::Partition;
use crate::property::Property;
use crate::schedule::Schedule;
use crate::server_file::ServerFile;
use crate::server_kind::{ServerKind, ServerParser};
use crate::time::{Millis, duration_literal};
use crate::workload::{Work, Workload};

const APPLICATIONS: &str = "Only for an application (FILE)";
const WORKERS: &str = "Only for workers (-- COMMAND)";

const DEFAULT_LEASE: Millis = 2000;
const DEFAULT_BUDGET: usize = 1000;
const DEFAULT_YIELDS: u8 = 2;
/// An application needs only one yield. Its schedules also start copies late and end pauses early, which gives the orders that a
/// second yield would give.
const APPLICATION_YIELDS: u8 = 1;
const DEFAULT_HORIZON: u64 = 6;

/// The kind of server that has the data.
#[derive(Clone, Copy, Debug, PartialEq, Eq, ValueEnum)]
pub(crate) enum StoreKind {
    Redis,
    #[value(alias = "postgresql")]
    Postgres,
    Etcd,
    S3,
}

impl StoreKind {
    pub(crate) fn server(self) -> ServerKind {
        match self {
            StoreKind::Redis => ServerKind::Redis,
            StoreKind::Postgres => ServerKind::Postgres,
            StoreKind::Etcd => ServerKind::Etcd,
            StoreKind::S3 => ServerKind::S3,
        }
    }

    /// Where this kind of server keeps the data, in words for a message.
    pub(crate) fn place(self) -> &'static str {
        match self {
            StoreKind::Redis => "the key `data`, without a prefix, in database 0",
            StoreKind::Postgres => "the column `value` of the table `data`",
            StoreKind::Etcd => "the key `data`, without a prefix,",
            StoreKind::S3 => "the object `data` in the bucket `fencepost`",
        }
    }
}

/// A reason for findings that does not fail the test.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Accepted {
    /// What any lock that expires allows without a fence at the data.
    Lease,
    Defect(Defect),
}

impl ValueEnum for Accepted {
    fn value_variants<'a>() -> &'a [Accepted] {
        static ALL: LazyLock<Vec<Accepted>> = LazyLock::new(|| {
            let defects = Defect::value_variants()
                .iter()
                .copied()
                .map(Accepted::Defect);
            [Accepted::Lease].into_iter().chain(defects).collect()
        });
        &ALL
    }

    fn to_possible_value(&self) -> Option<PossibleValue> {
        match self {
            Accepted::Lease => Some(PossibleValue::new("lease")),
            Accepted::Defect(defect) => defect.to_possible_value(),
        }
    }
}

/// What to run, and under which schedules.
#[derive(Args, Clone, Debug)]
#[command(about = None, long_about = None)]
pub struct Options {
    /// The lock server to start: one of these names, or the path of a server file. Fencepost runs the commands in a server file
    #[arg(long, value_parser = ServerParser, default_value = "redis", help_heading = WORKERS)]
    pub(crate) server: ServerKind,

    /// The data store to start. If it is of the same kind as --server, one server has both the lock and the data, except with Redis
    #[arg(long, value_enum, default_value = "redis", help_heading = WORKERS)]
    pub(crate) store: StoreKind,

    /// The number of independent Redis servers. A worker needs a majority of them to hold the lock
    #[arg(long, value_name = "N", default_value_t = 1, value_parser = value_parser!(u8).range(1..=9), help_heading = WORKERS)]
    pub(crate) nodes: u8,

    /// The number of Redis or PostgreSQL replicas behind the lock's port. With replicas, the test also injects failovers
    #[arg(long, value_name = "N", default_value_t = 0, value_parser = value_parser!(u8).range(0..=4), help_heading = "Set-up")]
    pub(crate) replicas: u8,

    /// The key, node or advisory lock that shows who holds the lock [default: found by trying each candidate]
    #[arg(long, value_name = "KEY", help_heading = WORKERS)]
    pub(crate) lock_key: Option<String>,

    /// The lease (the lock's time to live) that workers are told to use. The lengths of work and faults are multiples of it
    #[arg(long, value_name = "DURATION", default_value = "2s", value_parser = lease, help_heading = WORKERS)]
    pub(crate) lease: Millis,

    /// The number of workers, or of copies of an application [default: one more than --permits, and another worker in a few schedules]
    #[arg(long, value_name = "N", value_parser = value_parser!(u8).range(2..=MOST_WORKERS as i64), help_heading = "Set-up")]
    workers: Option<u8>,

    /// How many workers may hold the lock at the same time, for a semaphore
    #[arg(long, value_name = "N", default_value_t = 1, value_parser = value_parser!(u8).range(1..MOST_WORKERS as i64), help_heading = WORKERS)]
    permits: u8,

    /// How many times each worker takes the lock, with the same lock object [default: 1, and 2 in some schedules]
    #[arg(long, value_name = "N", value_parser = value_parser!(u8).range(1..=20), help_heading = WORKERS)]
    rounds: Option<u8>,

    /// How long worker A, or each worker, works: short, long or endless, as in `long,short` (repeatable) [default: all three]
    #[arg(long, value_name = "WORK", help_heading = WORKERS)]
    workload: Vec<Workload>,

    /// Start a Python script, module or console script faster, by running its imports once and forking the process for each start
    #[arg(long, help_heading = "Set-up")]
    pub(crate) fork: bool,

    /// The seed for the random numbers of the programs under test
    #[arg(long, value_name = "N", default_value_t = 1, help_heading = "Set-up")]
    pub(crate) seed: u16,

    /// The maximum number of faults in one schedule. A schedule is one run, with its faults at particular requests
    #[arg(long, value_name = "N", default_value_t = 1, value_parser = value_parser!(u8).range(0..=2), help_heading = "Schedules")]
    pub(crate) faults: u8,

    /// The kinds of fault to inject, separated by commas. `fencepost explain` lists them [default: all except restart-empty, delete-key
    /// and jumps of a server's clock]
    #[arg(
        long,
        value_name = "KIND",
        hide_possible_values = true,
        value_enum,
        value_delimiter = ',',
        help_heading = "Schedules"
    )]
    kinds: Vec<Kind>,

    /// The maximum number of times that a worker lets the other workers go first in one schedule [default: 2, or 1 for an application]
    #[arg(long, value_name = "N", value_parser = value_parser!(u8).range(0..=8), help_heading = "Schedules")]
    yields: Option<u8>,

    /// The maximum number of schedules with two faults. They are a repeatable sample of all such schedules [default: 1000]
    #[arg(long, value_name = "SCHEDULES", help_heading = "Schedules")]
    budget: Option<NonZeroUsize>,

    /// How long a run continues after its last fault or its last progress, in leases
    #[arg(long, value_name = "LEASES", default_value_t = DEFAULT_HORIZON, value_parser = value_parser!(u64).range(3..=1000), help_heading = WORKERS)]
    pub(crate) horizon: u64,

    /// How long the copies of an application get to recover after the last fault [default: the file's `recovery`]
    #[arg(long, value_name = "DURATION", value_parser = recovery, help_heading = APPLICATIONS)]
    pub(crate) recovery: Option<Millis>,

    /// Run only this schedule, as in `short,short/A:3:pause`, and print its whole timeline
    #[arg(long, value_name = "SCHEDULE", conflicts_with_all = ["workers", "workload", "faults", "kinds", "yields", "budget", "expect"], help_heading = "Schedules")]
    pub(crate) schedule: Option<Schedule>,

    /// Stop at the first confirmed failure that is neither accepted nor expected
    #[arg(long, conflicts_with = "schedule", help_heading = "Schedules")]
    pub(crate) fail_fast: bool,

    /// Run only part K of N of the search, as in `2/8`. The whole test passes if all N parts pass
    #[arg(
        long,
        value_name = "K/N",
        conflicts_with = "schedule",
        help_heading = "Schedules"
    )]
    partition: Option<Partition>,

    /// Whether a failure without any fault ends the search of an application that has no expectations.
    #[arg(skip)]
    pub ends_at_failure_without_fault: bool,

    /// The number of schedules to run in parallel. The result does not depend on it [default: the number of cores, at most 8]
    #[arg(long, value_name = "N", value_parser = value_parser!(u8).range(1..=64), help_heading = "Schedules")]
    threads: Option<u8>,

    /// Stop after this much real time, as in `90s` or `5m`, and report what was found so far
    #[arg(long, value_name = "DURATION", value_parser = timeout, help_heading = "Schedules")]
    pub(crate) timeout: Option<Duration>,

    /// The defects that do not fail the test, separated by commas. `fencepost explain` lists them. The name `lease` accepts the failures
    /// that any expiring lock has if the data store does not reject late writes
    #[arg(
        long,
        value_enum,
        value_name = "NAME",
        value_delimiter = ',',
        hide_possible_values = true
    )]
    pub(crate) accept: Vec<Accepted>,

    /// Fail the test if there is a warning
    #[arg(long)]
    pub(crate) deny_warnings: bool,

    /// What runs in place of workers. Like a server file, it is kept until the process exits.
    #[arg(skip)]
    pub(crate) application: Option<&'static Application>,

    /// The content of the file that `expect` names.
    #[arg(skip)]
    pub(crate) expectations: Expectations,

    /// Pass only if the findings match the expectations in this TOML file
    #[arg(long, value_name = "FILE")]
    pub expect: Option<PathBuf>,

    /// The command that starts one worker
    #[arg(last = true, required = true, value_name = "COMMAND", help_heading = WORKERS)]
    pub command: Vec<String>,
}

/// Parses a duration. Returns `None` unless the duration is a whole number of milliseconds within `range`.
fn millis(text: &str, range: RangeInclusive<Millis>) -> Result<Option<Millis>, String> {
    let duration = fencepost_document::duration::parse_lenient(text)?;
    let whole = Millis::try_from(duration.as_millis()).ok();
    Ok(whole.filter(|it| Duration::from_millis(*it) == duration && range.contains(it)))
}

fn lease(text: &str) -> Result<Millis, String> {
    millis(text, 100..=600_000)?
        .ok_or_else(|| "the lease must be from 100ms to 10m, in whole milliseconds".to_owned())
}

fn recovery(text: &str) -> Result<Millis, String> {
    millis(text, DURATIONS)?.ok_or_else(|| {
        "the recovery time must be from 100ms to 24h, in whole milliseconds".to_owned()
    })
}

/// A bare number is seconds, as in the other commands.
fn timeout(text: &str) -> Result<Duration, String> {
    let seconds = text.parse().map(Duration::from_secs);
    seconds.or_else(|_| fencepost_document::duration::parse_lenient(text))
}

impl Options {
    /// Returns these options, adapted to the program that an application file describes. The file's command, lease and servers take
    /// precedence.
    ///
    /// # Errors
    /// If the file cannot be read or is invalid.
    pub fn with_application(&self, file: &Path) -> Result<Options> {
        let application: &Application = Box::leak(Application::read(file)?.into());
        Ok(Options {
            application: Some(application),
            command: vec![application.run.clone()],
            lease: application.lease,
            server: application.servers[0].kind,
            store: StoreKind::Redis,
            nodes: 1,
            ..self.clone()
        })
    }

    pub(crate) fn properties(&self) -> Vec<Property> {
        self.application.map_or_else(
            || Property::all().collect(),
            |it| {
                let checks = it.checks.iter().map(Property::Check);
                checks
                    .chain([Property::CopyRecovery, Property::CopyExit])
                    .collect()
            },
        )
    }

    /// Rejects a schedule or a fault that is meant for the other kind of test.
    fn validate_subject(&self) -> Result<()> {
        let is_application = self.application.is_some();
        let fits = |schedule: &Schedule| {
            let mut ends = schedule.faults.iter().filter_map(|it| it.until);
            schedule.is_of_application() == is_application
                && ends.all(|it| matches!(it, Trigger::Request(_)) == is_application)
                && (!is_application || schedule.faults.iter().all(|it| it.connection.is_none()))
                && (!is_application || schedule.has_default_times() && !schedule.has_threads)
        };
        let (applies, other): (fn(Kind) -> bool, _) = if is_application {
            (Kind::applies_to_application, "workers")
        } else {
            (Kind::applies_to_workers, "an application")
        };
        let impossible = Kind::faults().find(|it| self.names_kind(*it) && !applies(*it));
        Err(Error::new(
            match (self.schedule.iter().all(fits), impossible) {
                (false, _) if is_application => {
                    "this --schedule is for workers. For an application, \
                 write a schedule such as `none`, `A:3:pause` or `A:3:pause-until-request-2`"
                        .into()
                }
                (false, _) => {
                    "this --schedule is for an application. A schedule for workers starts \
                 with its workload, as in short,short/A:3:pause-until-hold"
                        .into()
                }
                (true, Some(kind)) => format!(
                    "`{}` is a fault only for {other}; leave it out",
                    name_of(&kind)
                ),
                (true, None) if self.recovery.is_some() && !is_application => {
                    "--recovery is only for an application; for workers, use --horizon".into()
                }
                (true, None) => return Ok(()),
            },
        ))
    }

    /// Rejects the options that the server of a server file does not support.
    fn validate_for(&self, file: &ServerFile) -> Result<()> {
        let problem = if self.lease < file.shortest_lease {
            let lease = duration_literal(file.shortest_lease);
            format!(
                "the shortest lease of {} is {lease}; add --lease {lease}",
                file.name
            )
        } else if self.lease < 10 * file.timer_resolution {
            format!(
                "`timer-resolution` is {}, which is more than a tenth of the lease; lower it, or raise --lease",
                duration_literal(file.timer_resolution)
            )
        } else if self.names_kind(Kind::Restart) && !file.supports(Kind::Restart) {
            "`restart` needs a server that keeps its data; set `saves-data`, or use restart-empty"
                .into()
        } else if self.lock_key.is_some() || self.names_kind(Kind::DeleteKey) {
            "the test cannot see the keys of this server; leave out --lock-key and delete-key"
                .into()
        } else {
            return Ok(());
        };
        Err(file.error(&problem))
    }

    /// Checks the combinations of options that clap cannot check.
    ///
    /// # Errors
    /// If an option does not fit another option, the server or the application.
    pub fn validate(&self) -> Result<()> {
        self.validate_subject()?;
        let fits = |it: &&Accepted| {
            matches!(it, Accepted::Defect(it) if it.is_of_application())
                == self.application.is_some()
        };
        if let Some(name) = self.accept.iter().find(|it| !fits(it)).map(name_of) {
            return Err(Error::new(match self.application {
                Some(_) => format!(
                    "`--accept {name}` is for lock libraries. For the checks of an application, \
                     use --expect. With an application, --accept takes only crash-loop, \
                     stalled-copy and unexpected-exit"
                ),
                None => format!("`{name}` applies only to an application; leave it out"),
            }));
        }
        if self.nodes > 1 && self.server != ServerKind::Redis {
            return Err(Error::new("only Redis can have several --nodes"));
        }
        self.validate_replicas()?;
        if let (Some(file), None) = (self.server.file(), self.application) {
            self.validate_for(file)?;
        }
        if self.shares_store() && self.names_kind(Kind::RestartEmpty) {
            return Err(Error::new(
                "restart-empty would also delete the data on the lock's server; choose another --store",
            ));
        }
        if self.rounds.is_some() && self.schedule.as_ref().is_some_and(Schedule::adds_round) {
            return Err(Error::new(
                "/twice and /again set the rounds; leave out --rounds",
            ));
        }
        if self.rounds() == 1 && self.schedule.as_ref().is_some_and(|it| it.rest.is_some()) {
            return Err(Error::new(
                "the schedule has a rest, which is the time that a worker waits between two \
                 rounds; add --rounds 2",
            ));
        }
        if self.budget.is_some() && self.faults < 2 {
            return Err(Error::new(
                "--budget limits the schedules with two faults; add --faults 2",
            ));
        }
        if self.fork && self.forked_command().is_none() {
            return Err(Error::new(FORK_ADVICE));
        }
        if let Some(order) = self.kinds.iter().find(|it| it.is_order()) {
            let name = name_of(order);
            return Err(Error::new(format!(
                "`{name}` is not a fault; use --yields N"
            )));
        }
        if self.permits > 1
            && self
                .workloads()
                .iter()
                .any(|it| it.0.len() <= self.permits())
        {
            return Err(Error::new(format!(
                "{} --permits need at least {} workers, because otherwise no worker would have \
                 to wait",
                self.permits,
                self.permits + 1
            )));
        }
        let mut lengths = self.workload.iter().map(|it| it.0.len());
        match self.workers {
            Some(workers) if lengths.any(|it| it > 1 && it != usize::from(workers)) => {
                Err(Error::new(format!(
                    "each --workload must list one length of work, or one length \
                     for each of the {workers} --workers"
                )))
            }
            _ => Ok(()),
        }
    }

    fn validate_replicas(&self) -> Result<()> {
        let impossible =
            Kind::faults().find(|it| self.names_kind(*it) && !self.has_servers_for(*it));
        Err(Error::new(match impossible.as_ref().map(name_of) {
            Some(kind) if self.replicas == 0 => {
                format!("`{kind}` promotes a replica; add --replicas 1")
            }
            None if self.replicas == 0 => return Ok(()),
            _ if !matches!(self.server, ServerKind::Redis | ServerKind::Postgres) => {
                let hint = self
                    .application
                    .map_or("", |_| "; list such a server first in `[servers]`");
                format!("only Redis and PostgreSQL can have --replicas{hint}")
            }
            _ if self.nodes > 1 => "--replicas needs one primary; leave out --nodes".into(),
            _ if self.shares_store() => {
                "a failover would also lose the data on the lock's server; choose another --store"
                    .into()
            }
            Some(kind) => format!(
                "`{kind}` needs Redis, because PostgreSQL restarts to become a replica; use failover or lag-failover"
            ),
            None => return Ok(()),
        }))
    }

    /// Whether the servers allow this kind of fault. A failover needs a replica, and only Redis can keep its connections during a
    /// failover.
    pub(crate) fn has_servers_for(&self, kind: Kind) -> bool {
        !kind.promotes_replica()
            || self.replicas > 0 && (self.server == ServerKind::Redis || !kind.keeps_connections())
    }

    /// Whether the lock's server is also the data store.
    pub(crate) fn shares_store(&self) -> bool {
        self.store != StoreKind::Redis && self.store.server() == self.server
    }

    /// `None` unless the program is one command that runs Python.
    fn python_command(&self) -> Option<ForkedCommand<'_>> {
        let Some(application) = self.application else {
            let words = Vec::from_iter(self.command.iter().map(String::as_str));
            return ForkedCommand::of(&words, Path::new(""));
        };
        let run =
            Some(application.run.trim()).filter(|it| !it.contains([';', '&', '|', '<', '\n']))?;
        ForkedCommand::of(&Vec::from_iter(run.split(' ')), &application.directory)
    }

    /// The command to fork, or `None` without `--fork`.
    pub(crate) fn forked_command(&self) -> Option<ForkedCommand<'_>> {
        self.fork.then(|| self.python_command())?
    }

    /// Whether `--fork` is not given, although it would be accepted.
    pub fn could_fork(&self) -> bool {
        !self.fork && self.python_command().is_some()
    }

    pub(crate) fn partition(&self) -> Partition {
        self.partition.unwrap_or(Partition::WHOLE)
    }

    /// Whether `--partition` selects only a part of the search.
    pub(crate) fn is_part(&self) -> bool {
        self.partition() != Partition::WHOLE
    }

    /// The workloads to run. If `--workload` gives only one length of work, that length is for the workers that get the lock first,
    /// and the other workers do short work.
    pub(crate) fn workloads(&self) -> Vec<Workload> {
        if let Some(schedule) = &self.schedule {
            return vec![schedule.workload.clone()];
        }
        if self.application.is_some() {
            return vec![Schedule::of_copies(self.workers.unwrap_or(2).into()).workload];
        }
        let of = |holder| {
            Workload::of(
                holder,
                self.permits(),
                self.workers.unwrap_or(self.permits + 1).into(),
            )
        };
        let mut workloads: Vec<_> = if self.workload.is_empty() {
            Work::value_variants().iter().copied().map(of).collect()
        } else {
            (self.workload.iter())
                .map(|it| {
                    if it.0.len() == 1 {
                        of(it.0[0])
                    } else {
                        it.clone()
                    }
                })
                .collect()
        };
        workloads.sort();
        workloads.dedup();
        workloads
    }

    pub(crate) fn most_workers(&self) -> usize {
        let workloads = self.workloads();
        // A schedule with two threads may have only one worker. The runs that first learn how the lock behaves still need a second
        // worker, as they do in a search.
        let least = 1 + usize::from(self.schedule.as_ref().is_some_and(|it| it.has_threads));
        workloads
            .iter()
            .map(|it| it.0.len())
            .fold(least, usize::max)
    }

    /// Whether a search lets the statements of a PostgreSQL server overlap.
    pub(crate) fn overlaps_statements(&self, is_first_server: bool) -> bool {
        !(is_first_server && self.replicas > 0) && self.yields() > 0
    }

    /// Whether a few schedules get one more worker than the workloads have.
    pub(crate) fn adds_worker(&self) -> bool {
        let is_number_stated = self.workers.is_some()
            || self.schedule.is_some()
            || self.workload.iter().any(|it| it.0.len() > 1);
        !is_number_stated
            && self.most_workers() < MOST_WORKERS
            && self.faults > 0
            && (self.tries(Kind::Crash) || self.tries(Kind::Cancel))
    }

    /// The time that the copies of an application get to recover, if `--recovery` or the application's file gives that time.
    pub(crate) fn stated_recovery(&self) -> Option<Millis> {
        self.recovery.or(self.application?.recovery)
    }

    pub(crate) fn accepts_lease(&self) -> bool {
        self.accept.contains(&Accepted::Lease)
    }

    pub(crate) fn accepts(&self, defect: Defect) -> bool {
        self.accept.contains(&Accepted::Defect(defect))
    }

    /// Whether `--kinds` or `--schedule` explicitly asks for this kind of fault.
    pub(crate) fn names_kind(&self, kind: Kind) -> bool {
        self.kinds.contains(&kind) || self.schedule.iter().any(|it| it.has(|it| it == kind))
    }

    /// Whether this kind of fault can be injected into the programs and servers of this test.
    pub(crate) fn supports(&self, kind: Kind) -> bool {
        match self.application {
            Some(it) => {
                kind.applies_to_application() && it.servers.iter().any(|it| it.kind.supports(kind))
            }
            // A `WorkError` comes from the store, and every store supports it.
            None => {
                kind == Kind::WorkError || kind.applies_to_workers() && self.server.supports(kind)
            }
        }
    }

    /// Whether a search injects this kind of fault, either because `--kinds` lists it or by default.
    pub(crate) fn tries(&self, kind: Kind) -> bool {
        let is_default = !kind.breaks_server() && self.has_servers_for(kind) && self.supports(kind);
        self.kinds.contains(&kind) || self.kinds.is_empty() && is_default
    }

    pub(crate) fn yields(&self) -> u8 {
        self.yields.unwrap_or(if self.application.is_some() {
            APPLICATION_YIELDS
        } else {
            DEFAULT_YIELDS
        })
    }

    pub(crate) fn permits(&self) -> usize {
        self.permits.into()
    }

    pub(crate) fn rounds(&self) -> usize {
        self.rounds.unwrap_or(1).into()
    }

    pub(crate) fn rounds_in(&self, schedule: &Schedule) -> usize {
        self.rounds() + usize::from(schedule.adds_round())
    }

    /// Whether some schedules get a second round.
    pub(crate) fn adds_round(&self) -> bool {
        self.rounds.is_none()
    }

    pub(crate) fn budget(&self) -> usize {
        self.budget.map_or(DEFAULT_BUDGET, NonZeroUsize::get)
    }

    pub(crate) fn threads(&self) -> usize {
        let cores = || std::thread::available_parallelism().map_or(1, |it| it.get().min(8));
        self.threads.map_or_else(cores, usize::from)
    }

    /// The command that runs one schedule again.
    pub(crate) fn repeat_command(&self, schedule: &Schedule) -> String {
        let is_worker = self.application.is_none();
        let settings = [
            (is_worker && self.server != ServerKind::Redis)
                .then(|| format!("--server {}", self.server.argument())),
            (self.store != StoreKind::Redis).then(|| format!("--store {}", name_of(&self.store))),
            (self.nodes != 1).then(|| format!("--nodes {}", self.nodes)),
            (self.replicas != 0).then(|| format!("--replicas {}", self.replicas)),
            (is_worker && self.lease != DEFAULT_LEASE).then(|| format!("--lease {}ms", self.lease)),
            (self.horizon != DEFAULT_HORIZON).then(|| format!("--horizon {}", self.horizon)),
            (self.recovery).map(|it| format!("--recovery {}", duration_literal(it))),
            (self.permits != 1).then(|| format!("--permits {}", self.permits)),
            (self.rounds() != 1).then(|| format!("--rounds {}", self.rounds())),
            (self.lock_key.as_ref()).map(|it| format!("--lock-key={}", for_a_shell(it))),
            (!self.accept.is_empty()).then(|| {
                format!(
                    "--accept {}",
                    Vec::from_iter(self.accept.iter().map(name_of)).join(",")
                )
            }),
            self.deny_warnings.then(|| "--deny-warnings".to_owned()),
            (self.seed != 1).then(|| format!("--seed {}", self.seed)),
            self.fork.then(|| "--fork".to_owned()),
        ];
        let settings: String = settings
            .iter()
            .flatten()
            .map(|it| format!("{it} "))
            .collect();
        match self.application.map(|it| for_a_shell(&it.path)) {
            Some(file) => format!("fencepost test {file} {settings}--schedule {schedule}"),
            None => format!(
                "fencepost test {settings}--schedule {schedule} -- {}",
                self.quoted_command()
            ),
        }
    }

    /// Adds the command that repeats the schedule to the error of a run.
    pub(crate) fn with_repeat_command(&self, error: Error, schedule: &Schedule) -> Error {
        let command = self.repeat_command(schedule);
        match error {
            Error::Failed(message) => Error::new(format!("{message}\n  Repeat it:  {command}")),
            Error::Interrupted => error,
        }
    }

    pub(crate) fn quoted_command(&self) -> String {
        let words = self.command.iter().map(String::as_str);
        shlex::try_join(words).unwrap_or_else(|_| self.command.join(" "))
    }
}
