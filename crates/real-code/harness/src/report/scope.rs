//! The parts of the report of `fencepost test` that say what the search has covered and what it has not, and the warnings.
//!
//! The test runs either *workers*, which are small programs that use a lock library, or *copies* of a whole application.
//!
//! - A *schedule* describes one run. Its *workload* says how long each worker works under the lock.
//! - A *round* is one acquisition, the work and the release. A worker prints `hold` when it believes that it has the lock, and `drop`
//!   before it releases the lock. It *lingers* if its process stays alive after its last round.
//! - A *yield* is not a fault. It only lets the requests of the other workers go first.
//! - The *horizon* is the number of leases for which a run goes on after its last fault or progress.
//! - A *part* is the share of the search that `--partition` selects.
//! - A *server file* describes a server for which Fencepost has no built-in support.

use fencepost_document::collections::IntoTree;

use super::wording::{count, joined};
use super::{Report, Status};
use crate::fault_kind::Kind;
use crate::findings::Lifetime;
use crate::names::name_of;
use crate::server_kind::ServerKind;

const SHORTENED_RUNS: &str = " To save time, the test ended a run early if a passing run had \
     reached the same data and files at the same time, and did not start a job that was known \
     to change nothing. This assumes that the program does not keep state anywhere else; \
     FENCEPOST_TRACE=0 runs everything.";

fn alternatives(texts: &[String]) -> String {
    joined(
        texts.iter().map(|it| format!("`{}`", it.escape_debug())),
        " or ",
    )
}

impl Report {
    /// Further sentences about what the servers, `--fork` and shortened runs keep from the search, or nothing.
    pub(super) fn server_bounds(&self) -> String {
        let (ignored, mut text) = (&self.findings.ignored_requests, String::new());
        if !ignored.is_empty() {
            text = format!(
                " Faults were not injected at requests with {}.",
                alternatives(ignored)
            );
        }
        text += &self.atomic_statements();
        if self.options.fork && self.status_of_findings() == Status::Passed {
            text += " With --fork, the program's imports did not run again at each start.";
            if self.findings.has_late_imports {
                text += " That includes the packages that the program imports later, except in one schedule of each kind.";
            }
        }
        if self.findings.can_shorten_runs && self.status_of_findings() == Status::Passed {
            text += SHORTENED_RUNS;
        }
        if self.findings.has_ordered_waiters {
            text += " Sessions that waited in PostgreSQL were tried in only one order, oldest \
                 connection first.";
        }
        text
    }

    /// After a pass, a sentence that counts the schedules in which a worker could not take another round after the fault.
    pub(super) fn missing_rounds(&self) -> String {
        let missing = &self.findings.missing_rounds;
        let has_passed = self.status_of_findings() == Status::Passed;
        if missing.is_empty() || self.options.schedule.is_some() || !has_passed {
            return String::new();
        }
        format!(
            " Taking the lock again after the fault was not tested in {} with {}.",
            count(missing.len(), "schedule"),
            joined(missing.values().into_set(), " or ")
        )
    }

    /// A sentence on each database whose statements can overlap in production in ways that the test has not tried.
    fn atomic_statements(&self) -> String {
        let options = &self.options;
        let servers = match options.application {
            Some(application) => Vec::from_iter(application.servers.iter().map(|it| it.kind)),
            None => vec![options.server],
        };
        let sentences = servers.iter().enumerate().filter_map(|(index, server)| {
            Some(match server.file() {
                Some(file) => format!(" {} ran each request atomically.", file.name),
                None if *server != ServerKind::Postgres || options.schedule.is_some() => {
                    return None;
                }
                // The first server is special because it alone gets the replicas of `--replicas`, which rule out overlaps.
                None if !options.overlaps_statements(index == 0) => {
                    " PostgreSQL ran each statement atomically.".to_owned()
                }
                None => " A PostgreSQL statement overlapped with others only before its commit."
                    .to_owned(),
            })
        });
        joined(sentences.into_set(), "")
    }

    /// What the runs without faults have shown about the lock.
    pub(super) fn lock(&self) -> Option<String> {
        let traits = (self.schedules() > 0).then_some(&self.findings.traits)?;
        let quoted = |key: &Vec<u8>| format!("`{}`", key.escape_ascii());
        let mut text = match &traits.lock_key {
            Some(key) => format!("The lock's key is {}", quoted(key)),
            None => "The test did not find a key that shows who holds the lock".to_owned(),
        };
        if !traits.other_keys.is_empty() {
            text += &format!(
                " (--lock-key can choose {})",
                joined(traits.other_keys.iter().map(quoted), " or ")
            );
        }
        if traits.ends_with_connection {
            text += ". The lock ends with its holder's connection";
        }
        Some(
            text + if traits.lifetime == Lifetime::Unlimited {
                ". The test did not see the lock expire, so an expired lease cannot explain a \
                 violation."
            } else if traits.has_fixed_lease {
                ". A holder never renews its lease."
            } else if traits.renews && !traits.extends_lease {
                ". The test did not see a holder's requests extend its lease."
            } else {
                "."
            },
        )
    }

    /// The kinds of fault that the search should have tried and could not, each with the reason.
    pub(super) fn untested(&self) -> Vec<(Kind, &'static str)> {
        let (options, findings) = (&self.options, &self.findings);
        let has_searched = options.schedule.is_none() && options.faults > 0 && self.schedules() > 0;
        let kinds = Kind::faults().filter(|it| {
            has_searched
                && options.tries(*it)
                && !findings.applied_kinds.contains(it)
                && !findings.kinds_of_other_parts.contains(it)
        });
        let with_reason = |kind: Kind| {
            let reason = if options.application.is_none()
                && kind.needs_consent()
                && !findings.traits.consents.contains(&kind)
            {
                "the workers do not opt in to these faults (`fencepost new --worker` writes a \
                 worker that does)"
            } else if findings.was_stopped && options.supports(kind) {
                "the search was stopped"
            } else if options.application.is_some() {
                "the passing runs do not have a request at which such a fault can be injected"
            } else {
                "these workers do not send this server a request at which such a fault can be \
                 injected"
            };
            (kind, reason)
        };
        kinds.map(with_reason).collect()
    }

    pub(super) fn warnings(&self) -> Vec<String> {
        let findings = &self.findings;
        let subject = self.options.application.map_or("worker", |_| "program");
        // A schedule is planned from an earlier run. It has diverged if it did not repeat that run's steps up to its new fault.
        let diverged = findings.diverged.first().map(|first| {
            format!(
                "Warning: {} did not repeat the steps before the fault (the first is {first}). \
                 The {subject} or a server has a race or randomness that the seed does not \
                 control, so running the test again may find more.",
                count(findings.diverged.len(), "schedule")
            )
        });
        let undecoded = findings.undecoded.iter().map(|(server, schedule)| {
            format!(
                "Warning: some traffic with {server} was forwarded without being decoded, first in {schedule}. \
                 Timelines do not show its content, its requests may get fewer faults, and the locks of a \
                 session that it opens have no known owner."
            )
        });
        let is_interrupted = findings.was_stopped && !findings.has_ended_at_failure;
        let stopped =
            (is_interrupted && !findings.examples.is_empty()).then(|| match &findings.error {
                Some(error) => format!(
                    "Warning: an error ended the search, so there may be more findings: {error}"
                ),
                None if self.options.application.is_some() => {
                    "Warning: the search was stopped before it could confirm its last findings \
                     with a second run and with a longer run."
                        .to_owned()
                }
                None => "Warning: the search was stopped before it could confirm its last \
                     findings with a second run."
                    .to_owned(),
            });
        let early_end = self.early_end().filter(|_| findings.was_stopped);
        let early_end = early_end.map(|it| format!("Warning: {it}."));
        let mut warnings = match self.options.application {
            Some(_) => Vec::from_iter(self.refusal_warning()),
            None => self.worker_warnings(),
        };
        let loose_matches = findings.loose_match_warning.clone();
        let shared = [diverged, loose_matches, stopped, early_end];
        warnings.extend(shared.into_iter().flatten().chain(undecoded));
        warnings
    }

    fn worker_warnings(&self) -> Vec<String> {
        let findings = &self.findings;
        let drops_late = findings.traits.drops_late.then(|| {
            "Warning: a worker releases the lock before it prints `drop`, which looks like an overlap. Print `drop` first.".to_owned()
        });
        let exits = (!findings.traits.lingers && self.schedules() > 0).then(|| {
            let cause = if findings.traits.reports_errors {
                "a worker exits before its support file can keep it running after the release. \
                 Check that the release does not end the process"
            } else {
                "the workers exit immediately, which ends their sessions and watchdogs. Make them \
                 sleep for FENCEPOST_LINGER_MS milliseconds before they exit"
            };
            format!("Warning: leaked locks were not tested, because {cause}.")
        });
        // The count is one holder for each permit, and two waiters.
        let (options, needed) = (&self.options, self.options.permits() + 2);
        let lacks_worker = options.server.file().is_some()
            && options.schedule.is_none()
            && options.most_workers() < needed;
        let releases = lacks_worker.then(|| {
            format!(
                "Warning: the test cannot see this server's \
             keys, so it needs --workers {needed} to detect a worker that releases another \
             worker's lock."
            )
        });
        let added_worker = findings.added_worker_obstacle.as_ref().map(|reason| {
            format!(
                "Warning: the test could not add a second waiting worker, because {reason}. \
                 `--workers {needed}` shows that worker's output, and `--workers {}` turns this \
                 warning off.",
                needed - 1
            )
        });
        [
            added_worker,
            releases,
            drops_late,
            exits,
            self.ignored_acquisition_warning(),
        ]
        .into_iter()
        .flatten()
        .chain(self.ambiguities())
        .collect()
    }

    /// Warns if the test has not applied an entry of the server file's ignored requests, because the entry matches the acquisition.
    fn ignored_acquisition_warning(&self) -> Option<String> {
        let mut names = self.options.server.file()?.ignored.names();
        names.retain(|it| !self.findings.ignored_requests.contains(it));
        (!names.is_empty() && self.schedules() > 0).then(|| {
            format!(
                "Warning: the server file ignores requests with {}, but the request that \
                 acquires the lock matches too, so the test does not ignore them. Use \
                 `ignored-patterns` to match only handshakes and heartbeats.",
                alternatives(&names)
            )
        })
    }

    /// Says how many faults a schedule could have. `findings.schedules[2]` counts the schedules with two faults that have run.
    pub(super) fn fault_bound(&self) -> String {
        let (options, findings) = (&self.options, &self.findings);
        let faults = match (options.faults, findings.over_budget) {
            (0, _) => "no faults".to_owned(),
            (1, _) => "one fault".to_owned(),
            (_, 0) => "up to two faults".to_owned(),
            (_, left) => format!(
                "one fault, and {} of at least {} schedules with two (--budget)",
                findings.schedules[2],
                findings.schedules[2] + left
            ),
        };
        if options.is_part() {
            format!("{} of the schedules with {faults}", options.partition())
        } else {
            faults
        }
    }

    pub(super) fn bounds(&self) -> String {
        if self.options.application.is_some() {
            return self.application_bounds();
        }
        let (options, findings) = (&self.options, &self.findings);
        let horizon = format!(
            "A run ends {} leases after its last fault or progress.",
            options.horizon
        );
        let keepalive =
            if options.server.relies_on_keepalives() || findings.traits.outlives_isolation {
                " TCP keepalives are not simulated, so the test does not report a lock that stays \
             with the session of a worker that is cut off."
            } else {
                ""
            };
        let (rounds, servers) = (self.missing_rounds(), self.server_bounds());
        let threads = if findings.traits.has_threads {
            "faults are injected into A's two threads only when they release the lock"
        } else {
            "races between a worker's threads are not explored"
        };
        format!(
            "Bounds: {}. {horizon} Clocks do not drift, and {threads}.{rounds}{keepalive}{servers}",
            self.searched()
        )
    }

    /// What the schedules had in common: "with 2 workers and at most one fault each: pause".
    pub(super) fn searched_in_brief(&self) -> String {
        let (options, findings) = (&self.options, &self.findings);
        let noun = options.application.map_or("workers", |_| "copies");
        let mut text = format!("with {} {noun} and ", options.most_workers());
        text += &match (options.faults, options.is_part()) {
            (1, false) => "at most one fault each".to_owned(),
            _ => self.fault_bound(),
        };
        let kinds = Vec::from_iter(Kind::faults().filter(|it| findings.applied_kinds.contains(it)));
        text += &match kinds.len() {
            0 => String::new(),
            1..=3 => format!(": {}", joined(kinds.iter().map(name_of), ", ")),
            more => format!(", of {more} kinds"),
        };
        match options.application {
            Some(_) => text + ". Most repeated requests are not tested with faults",
            None if options.workloads().len() < 3 => {
                text + &format!(". Only the {}", self.workloads())
            }
            None => text,
        }
    }

    /// The workloads, faults and orders of the search.
    fn searched(&self) -> String {
        let (options, findings) = (&self.options, &self.findings);
        let (tried, untried): (Vec<_>, Vec<_>) = Kind::faults()
            .filter(|it| it.applies_to_workers() && options.has_servers_for(*it))
            .partition(|it| options.tries(*it));
        // The report names the kinds that were tried or the kinds that were not, whichever list is shorter.
        let kinds = match (options.faults, untried.len()) {
            (0, _) | (_, 0) => String::new(),
            (_, untried) if tried.len() < untried => {
                format!(", only {}", joined(tried.iter().map(name_of), ", "))
            }
            _ => format!(", but no {}", joined(untried.iter().map(name_of), ", ")),
        };
        let faults = self.fault_bound();
        let has_yields = options.yields() > 0 && options.faults > 0 && options.tries(Kind::Crash);
        // Two waiters can race for the lock only if there are two workers more than permits.
        let takeovers = match options.permits() + 2 {
            needed if options.adds_worker() && findings.added_worker_obstacle.is_none() => {
                format!(
                    "; a second waiting worker in a few schedules (--workers {needed} adds \
                     it to all schedules)"
                )
            }
            needed if options.most_workers() < needed => {
                format!("; one waiting worker (--workers {needed} lets two waiting workers race)")
            }
            _ if has_yields => ", and one yield after a crash".to_owned(),
            _ => String::new(),
        };
        let scope = match &options.schedule {
            Some(schedule) => format!("only {schedule}"),
            None => format!(
                "{}; {faults}{kinds}; in runs without faults, up to {} (a yield lets the other \
                 workers go first){takeovers}",
                self.workloads(),
                count(options.yields(), "yield")
            ),
        };
        let rounds = match &options.schedule {
            Some(schedule) => count(options.rounds_in(schedule), "round"),
            None if findings.added_rounds > 0 => format!(
                "1 round, and 2 rounds in {}",
                count(findings.added_rounds, "schedule")
            ),
            None => count(options.rounds(), "round"),
        };
        let permits = count(options.permits(), "permit");
        format!("{scope}; {rounds}; {permits}")
    }

    fn workloads(&self) -> String {
        let workloads = self.options.workloads();
        let noun = if workloads.len() == 1 {
            "workload"
        } else {
            "workloads"
        };
        format!("{noun} {}", joined(workloads, " and "))
    }
}
