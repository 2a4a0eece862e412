//! The results of a search by `test`, before they are compared with the user's expectations.
//!
//! A *schedule* says which work and which faults one run has. An *excuse* is a reason, such as a pause, for which a violation is not the
//! fault of the lock library.
//!
//! A *worker* is a process that uses the lock library under test, and a *copy* is a process of an application under test. A *rival* is
//! another worker or copy that wants the same lock. A worker prints `hold` and `drop` when it starts and stops believing that it holds
//! the lock, and one *round* is one acquisition with its work and its release. A *support file* is the code that Fencepost supplies
//! for writing a worker. The lock's *key* is the entry on the server that shows who has the lock. A run's *horizon* is the time at
//! which it is planned to end.

use std::collections::{BTreeMap, BTreeSet};
use std::net::SocketAddr;

use fencepost_audit::{Event, Property as Audited};
use fencepost_document::collections::IntoTree;
use fencepost_document::wording::truncated;

use crate::application::Baseline;
use crate::defect::{Defect, Evidence};
use crate::fault_kind::Kind;
use crate::property::{Cause, Property};
use crate::schedule::Schedule;
use crate::time::Millis;

/// A line of a timeline.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(crate) struct Step {
    pub(crate) time: Millis,
    /// `None` for what servers and time do.
    pub(crate) worker: Option<usize>,
    pub(crate) action: Action,
    /// The server of a message.
    pub(crate) server: Option<String>,
    pub(crate) text: String,
    /// Each command or statement of a request.
    pub(crate) commands: Vec<String>,
    /// The server's immediate response to these commands, if any.
    pub(crate) answer: String,
    pub(crate) pattern: Option<Pattern>,
}

/// What a step has in common with its repetitions, such as further polls.
#[derive(Clone, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub(crate) struct Pattern {
    /// The server of a request that has a number.
    pub(crate) node: Option<usize>,
    pub(crate) request: String,
    pub(crate) answer: Option<String>,
}

impl Pattern {
    /// Creates the pattern of a step whose repetitions must have exactly the same text.
    pub(crate) fn of_text(text: &str) -> Pattern {
        Pattern {
            request: text.to_owned(),
            ..Pattern::default()
        }
    }

    pub(crate) fn has_request_of(&self, other: &Pattern) -> bool {
        (self.node, &self.request) == (other.node, &other.request)
    }
}

/// How reports show a request with its answer.
pub(crate) fn with_answer(request: &str, answer: &str) -> String {
    if answer.is_empty() {
        request.to_owned()
    } else {
        format!("{request} → {answer}")
    }
}

/// What a line of a timeline shows.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Action {
    /// A request and its answer.
    Call,
    /// A request that is not answered at once.
    Request,
    /// A message from the server.
    Notice,
    /// An injected fault.
    Fault,
    /// The worker begins to believe that it holds the lock.
    Hold,
    /// The worker stops believing that it holds the lock, or its process ends.
    Drop,
    /// A violation in the rows before.
    Violation,
    /// Anything else.
    #[default]
    Other,
}

#[derive(Clone, Debug)]
pub(crate) struct Violation {
    pub(crate) property: Property,
    pub(crate) cause: Cause,
    /// The excuse for the violation, or all defects behind it, followed by any clues to its cause.
    pub(crate) evidence: Vec<Evidence>,
    pub(crate) message: String,
    /// The number of steps up to the violation.
    pub(crate) steps: usize,
}

impl Violation {
    pub(crate) fn defects(&self) -> BTreeSet<Defect> {
        self.evidence.iter().filter_map(Evidence::defect).into_set()
    }

    pub(crate) fn class(&self) -> Class {
        Class {
            property: self.property,
            cause: self.cause,
            defects: self.defects(),
        }
    }
}

/// The identity of a finding. Violations with the same property, cause and defects count as the same finding.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct Class {
    pub(crate) property: Property,
    pub(crate) cause: Cause,
    pub(crate) defects: BTreeSet<Defect>,
}

impl Class {
    /// Whether this class already explains `other`, which was found in a schedule with one more fault. An expectation that accepts
    /// this class must also accept `other`.
    pub(crate) fn explains(&self, other: &Class) -> bool {
        let has_cause = self.cause == other.cause
            || self.cause == Cause::Library && other.cause != Cause::Lease;
        let has_defects = self.defects.is_empty()
            || !other.defects.is_empty() && other.defects.is_subset(&self.defects);
        self.property == other.property && has_cause && has_defects
    }
}

/// What a failing run of an application shows, if a known repair follows from it.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Premise {
    /// A rival writes between a copy's read and its write.
    LostUpdate,
    /// Two copies run the same statement at once.
    Overlap,
    /// Without a fault, a copy repeats its rival's write.
    Race,
    /// The process that a fault has held up repeats its rival's write.
    LateWrite { has_lost_lease: bool },
    /// Any other repetition of a write after a fault.
    Repetition,
    /// Without a fault, a copy exits after the server has refused the write that its rival has just made.
    Collision,
    /// Requests keep finding a key that was claimed without an expiry.
    NoExpiry,
    /// After an error in its work, a copy keeps the lock from all others.
    SkippedCleanup,
    /// A copy sends no more of its usual requests after it has lost a connection or got an error.
    Silence,
}

/// A check that has failed after a run.
#[derive(Clone, Debug)]
pub(crate) struct Failure {
    /// The output or the exit code of the check, for a report.
    pub(crate) seen: String,
    /// The faults of the failing run, in a sentence or two.
    pub(crate) cause: String,
    /// What the check sees if the run goes on. Only an example that a report shows is sure to have a sequel.
    pub(crate) sequel: Option<Sequel>,
}

/// Some steps of a run, with remarks. Each remark has the number of steps that precede it.
#[derive(Clone, Debug, Default)]
pub(crate) struct Excerpt {
    pub(crate) steps: Vec<Step>,
    pub(crate) remarks: Vec<(usize, String)>,
}

/// A failing run of an application, compared with a passing run.
#[derive(Clone, Debug, Default)]
pub(crate) struct Comparison {
    /// The differences. Each sentence starts with a space.
    pub(crate) sentences: String,
    pub(crate) premise: Option<Premise>,
    /// The remarks for the whole timeline, each with the number of steps that precede it.
    pub(crate) remarks: Vec<(usize, String)>,
    /// The steps that have led to the failure.
    pub(crate) excerpt: Excerpt,
    /// The last lines that each copy has printed.
    pub(crate) outputs: Vec<Vec<String>>,
}

/// What a check sees if its failing run goes on.
#[derive(Clone, Copy, Debug)]
pub(crate) enum Sequel {
    /// The check still fails this much later.
    Persists(Millis),
    /// The check passes in the end, but the search was stopped before it knew why.
    Unmeasured,
    /// A write of the program makes the check pass, this long `after` the faults end. A run with this `recovery` would include the
    /// write.
    Heals { after: Millis, recovery: Millis },
}

/// A violation in a schedule that has shown it twice, unless the search was stopped in between.
#[derive(Clone, Debug)]
pub(crate) struct Example {
    pub(crate) schedule: Schedule,
    pub(crate) violation: Violation,
    /// The steps of the run, up to the violation and all of its evidence.
    pub(crate) steps: Vec<Step>,
    /// The details of the failure, if the violation is a failed check of an application.
    pub(crate) failure: Option<Failure>,
    /// The comparison with a passing run. Only an application has it.
    pub(crate) comparison: Option<Comparison>,
}

impl Example {
    /// How many of the example's steps precede the violation. The check of an application runs after all steps.
    pub(crate) fn violation_position(&self) -> usize {
        self.failure
            .as_ref()
            .map_or(self.violation.steps, |_| self.steps.len())
    }
}

/// A request by which a lone holder renews or checks its lock.
#[derive(Clone, Debug, Default)]
pub(crate) struct Renewal {
    /// The [pattern](Step::pattern) of the request, without the server and the reply.
    pub(crate) request: String,
    /// The whole pattern, if the request got a reply within the first lease.
    pub(crate) success: Option<Pattern>,
    /// Whether the request is sent during endless work, and not only before the write.
    pub(crate) is_periodic: bool,
}

/// How long a lock without a key stays with a holder that falls silent.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) enum Lifetime {
    /// The lock stays for one lease. This is assumed unless a probe shows another lifetime.
    #[default]
    Lease,
    /// The lock is judged as if it stayed for one lease, but the rival that shows its end may have gone on without the lock.
    Unconfirmed,
    /// The measured timeout of a lock that ends with its connection.
    Timeout(Millis),
    /// The lock stays for longer than any run.
    Unlimited,
}

/// What the runs without rivals and faults have shown about the workers.
#[derive(Clone, Debug, Default)]
pub(crate) struct Traits {
    /// The key whose owner holds the lock. Without such a key, nothing is known about what the server has granted.
    pub(crate) lock_key: Option<Vec<u8>>,
    /// The other keys that could be the lock's key, but fit less well.
    pub(crate) other_keys: Vec<Vec<u8>>,
    pub(crate) is_semaphore: bool,
    /// Whether a holder neither renews its lease nor watches it: it sends nothing to the lock servers, and never stops.
    pub(crate) has_fixed_lease: bool,
    /// Whether a holder sends requests to the lock servers during its work.
    pub(crate) renews: bool,
    /// Whether a holder's requests during its work were seen to keep the lock for longer.
    pub(crate) extends_lease: bool,
    /// Whether a lone holder sends a request to a lock server after its `drop`.
    pub(crate) releases: bool,
    /// Whether a lone holder ends endless work by itself.
    pub(crate) stops_alone: bool,
    /// Whether a worker holds equally long whatever its work, which a worker without a support file may.
    pub(crate) ignores_work: bool,
    /// Whether every worker has a support file that reports errors.
    pub(crate) reports_errors: bool,
    /// Whether worker A can run two threads that compete for the lock.
    pub(crate) has_threads: bool,
    /// The [patterns](Step::pattern) of a worker that is alone, up to the end of its first lease.
    pub(crate) usual_exchanges: BTreeSet<Pattern>,
    /// The patterns of its requests during its work.
    pub(crate) heartbeats: BTreeSet<Pattern>,
    pub(crate) renewals: Vec<Renewal>,
    /// How many requests a worker sends before it asks for the lock.
    pub(crate) setup_requests: usize,
    /// For a lock without a key, whether the lock ends when its holder's connection closes.
    pub(crate) ends_with_connection: bool,
    /// Whether such a lock stays with an isolated holder, until TCP keepalives would end it.
    pub(crate) outlives_isolation: bool,
    pub(crate) lifetime: Lifetime,
    /// Whether workers live on after their last round.
    pub(crate) lingers: bool,
    /// Whether a worker releases the lock before it prints `drop`.
    pub(crate) drops_late: bool,
    pub(crate) has_tokens: bool,
    /// Whether an experiment has shown that no data is lost if a holder loses its lock just before its write.
    pub(crate) has_fence: bool,
    /// Whether the lock distinguishes its holders by an owner value that they send.
    pub(crate) compares_owner: bool,
    /// The owner value, if the first two workers send the same value when each runs alone.
    pub(crate) constant_owner: Option<String>,
    /// The kinds of fault that [need consent](Kind::needs_consent), and to which a worker has consented.
    pub(crate) consents: BTreeSet<Kind>,
    /// The workers that write.
    pub(crate) writers: BTreeSet<usize>,
}

impl Traits {
    /// Whether only the holder's connection is known to keep the lock, so that no defect can concern a renewal.
    pub(crate) fn is_session_only(&self) -> bool {
        self.ends_with_connection && !self.renews
    }

    /// Whether the test sees what two holders do to the data.
    pub(crate) fn judges_data(&self) -> bool {
        self.obstacle(Audited::LostUpdate.into()).is_none()
    }

    /// Why a property cannot be judged, if it cannot.
    pub(crate) fn obstacle(&self, property: Property) -> Option<&'static str> {
        let grants = (self.lock_key.is_none()).then_some("the test cannot see who holds the lock");
        let writes = (self.writers.is_empty()).then_some("no worker writes `data`");
        match property {
            Property::Audited(Audited::BeliefOverlap)
            | Property::BeliefWithoutEnd
            | Property::StuckLock
            | Property::HoldWithoutGrant
            | Property::WorkerFailure
            | Property::UnexpectedError
            | Property::UnfinishedWork
            | Property::SlowHandover
            | Property::WaitingCost
            | Property::WorkerExit
            | Property::IdleLock
            | Property::SecondUse
            | Property::UseAfterFault
            | Property::RenewalMargin
            | Property::CopyRecovery
            | Property::CopyExit
            | Property::Check(_) => None,
            Property::WorkDone => writes,
            _ if self.is_semaphore => Some("a semaphore has several holders"),
            Property::Audited(Audited::TokenOrder) => (!self.has_tokens).then_some(
                "the workers do not print a fencing token with \
                     `hold`",
            ),
            Property::Audited(Audited::StaleOverwrite | Audited::LostUpdate) => writes,
            Property::Audited(Audited::UnlockedWrite) => grants.or(writes),
            Property::Audited(_)
            | Property::ShortLease
            | Property::GrowingLease
            | Property::UnreleasedLock => grants,
            Property::LeakedLock => {
                grants.or((!self.lingers).then_some("the workers exit immediately"))
            }
        }
    }
}

/// Why a run has ended before its horizon.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum EarlyEnd {
    StepLimit,
    BusyWait,
}

/// Why a commit has not waited, although its schedule delays it.
#[derive(Clone, Copy, Debug)]
pub(crate) enum UndelayedCommit {
    /// The request that contains the commit has turned `synchronous_commit` off.
    Asynchronous,
    /// The database has an unlogged table.
    Unlogged,
}

/// The requests of a waiter while a rival holds.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct Wait {
    /// Whether the waiter spins. The proxy then holds its requests back, so their number means nothing.
    pub(crate) spins: bool,
    /// The length of the wait, which is never zero.
    pub(crate) length: Millis,
    pub(crate) requests: u64,
}

/// What a run shows that may or may not be a defect. It becomes a warning.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Ambiguity {
    /// A worker has an error that may only mean that the lock is taken, but has not declared it as such.
    UndeclaredError,
    /// The test cannot tell whether an error comes from the lock, because the worker does not report the lock's errors.
    UnreportedError,
    /// A waiter gets a released lock late, which can also be caused by slow polling or a minimum holding time.
    LateHandover,
    /// A holder stops with a wide margin before the end of its lease.
    EarlyStop,
    /// Renewals are among the ignored requests, and so get no faults.
    IgnoredRenewal,
}

/// What runs show besides violations. Each measurement is the longest that any run has shown.
#[derive(Clone, Debug, Default)]
pub(crate) struct Observations {
    /// The time from a `drop` to a waiter's `hold`, without a fault.
    pub(crate) handover: Option<Millis>,
    /// The time from a holder's crash to a waiter's `hold`.
    pub(crate) takeover: Option<Millis>,
    pub(crate) wait: Option<Wait>,
    /// The first ambiguity of each kind, with its schedule and a description of what happened.
    pub(crate) ambiguities: BTreeMap<Ambiguity, (Schedule, String)>,
    /// The properties for which this run proves nothing, because no rival has asked for the lock in time. `merge` leaves this field
    /// out.
    pub(crate) without_rival: BTreeSet<Property>,
}

impl Observations {
    pub(crate) fn merge(&mut self, other: &Observations) {
        self.handover = self.handover.max(other.handover);
        self.takeover = self.takeover.max(other.takeover);
        self.wait = self.wait.max(other.wait);
        for (kind, example) in &other.ambiguities {
            self.ambiguities
                .entry(*kind)
                .or_insert_with(|| example.clone());
        }
    }
}

/// How far a test is.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Progress {
    /// The schedules that have run.
    pub done: usize,
    /// The number of schedules that are known so far. The number grows, because a run shows where the next faults can go.
    pub planned: usize,
    /// The defects and properties that fail the test so far.
    pub violated: usize,
}

/// News of a running test.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Update {
    /// Sent several times a second.
    Progress(Progress),
    /// The first confirmed failure of a defect, property or check. The report may show a shorter schedule.
    Failure {
        /// What has failed.
        name: String,
        /// As `--schedule` takes it.
        schedule: String,
    },
    /// One run has a new failure. [`Update::Failure`] or [`Update::Dismissal`] follows, unless the test ends first.
    UnconfirmedFailure {
        /// What has failed.
        name: String,
        /// As `--schedule` takes it.
        schedule: String,
    },
    /// An unconfirmed failure does not count.
    Dismissal {
        /// What had failed.
        name: String,
        /// Why, as a clause.
        reason: String,
    },
    /// What the test is doing, such as "running A:7:pause again". `None` while it only tries new schedules.
    Activity(Option<String>),
}

/// The whole run of `--schedule`.
#[derive(Clone, Debug)]
pub(crate) struct SingleRun {
    pub(crate) timeline: Vec<Step>,
    pub(crate) history: Vec<Event<'static>>,
}

#[derive(Clone, Debug, Default)]
pub(crate) struct Findings {
    pub(crate) server: String,
    pub(crate) traits: Traits,
    pub(crate) baseline: Baseline,
    pub(crate) observations: Observations,
    /// For each class, the shortest example with each combination of [kinds](Schedule::kinds) of fault.
    pub(crate) examples: BTreeMap<Class, BTreeMap<String, Example>>,
    /// Violations that did not recur when their schedule ran again.
    pub(crate) unconfirmed: BTreeMap<Class, Schedule>,
    /// The failures whose confirmation a stop has cut short, by name.
    pub(crate) undecided: BTreeMap<String, Example>,
    /// The number of schedules that were run, by their number of faults.
    pub(crate) schedules: [usize; 3],
    /// The kinds of fault that have happened in these schedules.
    pub(crate) applied_kinds: BTreeSet<Kind>,
    /// A digest of the schedules and of the order of their steps.
    pub(crate) digest: u64,
    /// Schedules with two faults that the budget left out.
    pub(crate) over_budget: usize,
    /// How many schedules have violated each property, by their kinds of fault.
    pub(crate) violation_counts: BTreeMap<(Property, String), usize>,
    /// The wrong values that an application's checks have seen, each with its first schedule.
    pub(crate) seen_values: BTreeMap<(Property, String), Schedule>,
    /// The addresses outside the test that an application tried to connect to.
    pub(crate) refused: BTreeSet<SocketAddr>,
    /// How many of the schedules were planned from an earlier run, and so could diverge from it. Only a subject that
    /// must repeat most of them counts them.
    pub(crate) planned_schedules: usize,
    /// Schedules that did not repeat the steps before their last fault.
    pub(crate) diverged: Vec<Schedule>,
    /// Schedules that ended before their horizon.
    pub(crate) cut_short: Vec<(EarlyEnd, Schedule)>,
    /// The schedules in which a worker never held and gave up without a fault of its own, each with that worker.
    pub(crate) gave_up: Vec<(usize, Schedule)>,
    /// The kinds of server with traffic that was not decoded, each with the first such schedule.
    pub(crate) undecoded: BTreeMap<&'static str, Schedule>,
    /// The number of schedules in which a worker has begun an added round.
    pub(crate) added_rounds: usize,
    /// The schedules in which a worker had no round after the faults, each with what prevented it.
    pub(crate) missing_rounds: BTreeMap<Schedule, &'static str>,
    /// Why the schedules with an added worker were left out.
    pub(crate) added_worker_obstacle: Option<String>,
    /// The entries for ignored requests in the server file that were applied. An entry that matches the acquisition is not applied.
    pub(crate) ignored_requests: Vec<String>,
    /// The texts of the ignored requests in which an entry may have matched only data, by pattern.
    pub(crate) loose_matches: BTreeMap<String, String>,
    pub(crate) loose_match_warning: Option<String>,
    /// Whether the test has chosen the order of sessions that waited together.
    pub(crate) has_ordered_waiters: bool,
    pub(crate) can_replay_setup: bool,
    /// Whether runs could leave out the parts that earlier runs had already shown.
    pub(crate) can_shorten_runs: bool,
    /// How many runs have left out such parts.
    pub(crate) shortened_runs: usize,
    /// The first schedule with a commit that could not be delayed.
    pub(crate) undelayed_commit: Option<(UndelayedCommit, Schedule)>,
    /// For each property, how many schedules could not have shown its violation, and why the first could not.
    pub(crate) unjudged: BTreeMap<Property, (usize, &'static str)>,
    /// For each property, the first schedule with a sign of its violation that was not examined, because a check had failed.
    pub(crate) unexamined: BTreeMap<Property, Schedule>,
    /// For each kind of fault, the first schedule of an application and the digest of its steps.
    pub(crate) first_of_each_kind: BTreeMap<String, (Schedule, u64)>,
    /// Whether the fork server of `--fork` runs the program's late imports ahead of time. Only the schedules in `first_of_each_kind`
    /// have then also run without that.
    pub(crate) has_late_imports: bool,
    /// Whether the search must start again, because the late imports have changed a result.
    pub(crate) rejects_late_imports: bool,
    /// Ends the search, so that it can start again with this `recovery`.
    pub(crate) longer_recovery: Option<Millis>,
    /// The schedule that made the search start again with a longer `recovery`, and how long the copies needed to recover in it.
    pub(crate) slow_recovery: Option<(Schedule, Millis)>,
    /// The kinds of fault that were planned, but belong to other parts of the search.
    pub(crate) kinds_of_other_parts: BTreeSet<Kind>,
    /// Whether a timeout, Ctrl-C, an error or a failure ended the search.
    pub(crate) was_stopped: bool,
    /// Whether `--timeout` has stopped the search.
    pub(crate) has_timed_out: bool,
    pub(crate) has_ended_at_failure: bool,
    /// The error that ended the search, if it came after a finding.
    pub(crate) error: Option<String>,
    pub(crate) single_run: Option<SingleRun>,
}

impl Findings {
    pub(crate) fn count_unjudged(&mut self, property: Property, reason: &'static str) {
        self.unjudged.entry(property).or_insert((0, reason)).0 += 1;
    }

    pub(crate) fn must_start_again(&self) -> bool {
        self.longer_recovery.is_some() || self.rejects_late_imports
    }

    pub(crate) fn shown_loose_matches(&self) -> String {
        let texts = Vec::from_iter(self.loose_matches.values().map(|it| format!("`{it}`")));
        truncated(&texts.join(", "), 400)
    }

    /// Sets the warning about `loose_matches`, if there are any such matches.
    pub(crate) fn warn_of_loose_matches(&mut self, consequence: &str) {
        self.loose_match_warning = (!self.loose_matches.is_empty()).then(|| {
            format!(
                "Warning: these requests were ignored because they contain a text that the \
                 server file lists, but that text may be part of their data: {}. {consequence}. \
                 Match handshakes and heartbeats from their start, with `^` in \
                 `ignored-patterns`.",
                self.shown_loose_matches()
            )
        });
    }
}
