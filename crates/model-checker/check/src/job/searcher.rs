//! [`Searcher`] runs the searches of one check of jobs, within the user's limits and its own limits, and caches their results.
//!
//! A *job* is a list of steps, such as `lock; call mail; unlock`. A *design* is the jobs with their number of workers and their faults,
//! and a *team* is one choice of the workers that start. A *harm* is a property of jobs that can be violated. The report is computed in
//! *parts*, such as the verdicts, the table of faults and the fix. All searches of one part share a limit on states.

use std::collections::HashMap;
use std::time::Duration;

use fencepost_job::{Findings, JobModel, MAX_WORKERS, Search};
use fencepost_job_line::{Design, Harm, Harms, Job};
use fencepost_loader::jobs::JobSet;
use fencepost_search::{Limit, Limits, Progress, memory};
use stateright::{Checker, Model};
use web_time::Instant;

use crate::run::session::{JobEngine, Session};

/// The limit on states for the verdicts with two workers. That many states take a few seconds.
const FOR_VERDICTS: usize = 1_600_000;

/// The states of all searches for one further part of the report, such as the table or the fix.
pub(super) const FOR_PART: usize = 450_000;

/// The states for one more worker than the jobs require.
const FOR_MORE_WORKERS: usize = 20_000;

/// The memory is measured once for this many states.
const MEMORY_STRIDE: usize = 1 << 14;

/// The searches for one part of the report.
#[derive(Clone, Debug)]
pub struct SearchWork {
    /// The name of the part, such as "the verdicts".
    pub purpose: &'static str,
    pub searches: usize,
    pub states: usize,
    pub transitions: usize,
    pub time: Duration,
}

/// What one search looks for. The first three fields are passed on to [`Search`].
#[derive(Clone, Copy, PartialEq, Eq, Hash)]
pub(super) struct Goal {
    /// The properties to check.
    pub wanted: Harms,
    /// After a violation of one of these properties, the search continues only for `states_after_failure` states.
    pub decisive: Harms,
    pub states_after_failure: usize,
    /// Whether a pass is followed by a short search with one more worker, unless the user has set their number.
    pub tries_more_workers: bool,
}

impl Goal {
    /// A search that ends this many states after its first violation, with only the required workers.
    pub(super) fn any_of(wanted: Harms, states_after_failure: usize) -> Goal {
        Goal {
            wanted,
            decisive: wanted,
            states_after_failure,
            tries_more_workers: false,
        }
    }

    /// The search whose result a report prints.
    pub(super) fn of_report(wanted: Harms, decisive: Harms, states_after_failure: usize) -> Goal {
        Goal {
            wanted,
            decisive,
            states_after_failure,
            tries_more_workers: true,
        }
    }
}

/// The result of one search.
#[derive(Clone)]
pub(super) struct Found {
    pub findings: Findings,
    /// The limit of the user or of the part, if it has stopped the search.
    pub limit: Option<Limit>,
}

pub(super) struct Searcher {
    limits: Limits,
    engine: JobEngine,
    has_exact_workers: bool,
    /// The number of workers of the user's jobs.
    workers: usize,
    /// The limit on the states of the current part.
    max_states: usize,
    pub searches: Vec<SearchWork>,
    known: HashMap<(Design, Goal), Found>,
}

impl Searcher {
    pub(super) fn new(session: &Session, jobs: &JobSet) -> Searcher {
        let limits = session
            .limits_per_check
            .as_ref()
            .unwrap_or(session.budget.limits())
            .begun();
        let mut searcher = Searcher {
            engine: session.job_engine,
            has_exact_workers: jobs.has_exact_workers,
            workers: jobs.design.workers,
            max_states: 0,
            searches: Vec::new(),
            known: HashMap::new(),
            limits,
        };
        searcher.begin_part("the verdicts", FOR_VERDICTS);
        searcher
    }

    /// Reduces a limit for jobs with more than two workers, because the time for a state grows with the number of workers.
    fn scaled(&self, states_with_two_workers: usize) -> usize {
        states_with_two_workers * 2 / self.workers
    }

    /// Gives the next searches a limit of their own, which `--max-states` replaces.
    pub(super) fn begin_part(&mut self, purpose: &'static str, states_with_two_workers: usize) {
        self.max_states = (self.limits.states).unwrap_or(self.scaled(states_with_two_workers));
        let time = Duration::ZERO;
        self.searches.push(SearchWork {
            purpose,
            searches: 0,
            states: 0,
            transitions: 0,
            time,
        });
    }

    /// The design that a check of other lines would have, with the same options.
    pub(super) fn with_jobs(&self, design: &Design, jobs: &[Job]) -> Design {
        let workers = if self.has_exact_workers {
            design.workers
        } else {
            Design::usual_workers(jobs)
        };
        Design {
            jobs: jobs.to_vec(),
            workers,
            faults: design.faults.clone(),
        }
    }

    pub(super) fn search(&mut self, design: &Design, goal: Goal) -> Found {
        let (key, wanted) = ((design.clone(), goal), goal.wanted);
        // A search that has found nothing does not depend on what it would have done after a violation.
        let key_of_pass = (
            design.clone(),
            Goal {
                decisive: Harms::NONE,
                states_after_failure: 0,
                ..goal
            },
        );
        let pass = self
            .known
            .get(&key_of_pass)
            .filter(|found| found.findings.paths.is_empty());
        if let Some(found) = pass.or(self.known.get(&key)) {
            return found.clone();
        }
        let search = Search {
            wanted,
            decisive: goal.decisive,
            states_after_failure: goal.states_after_failure,
            required_workers: design.workers,
            states_for_more_workers: self.scaled(FOR_MORE_WORKERS),
            has_reductions: self.engine == JobEngine::Reduced,
        };
        let (begin, more) = (
            Instant::now(),
            usize::from(goal.tries_more_workers && !self.has_exact_workers),
        );
        let found = match self.engine {
            // stateright searches only for the first part, the verdicts.
            JobEngine::Stateright(threads) if self.searches.len() == 1 => {
                self.with_stateright(design, wanted, threads)
            }
            _ => self.run(
                search,
                &JobModel::new(&design.with_workers((design.workers + more).min(MAX_WORKERS))),
            ),
        };
        if let Some(part) = self.searches.last_mut() {
            part.searches += 1;
            part.states += found.findings.states;
            part.transitions += found.findings.transitions;
            part.time += begin.elapsed();
        }
        if found.limit.is_none() {
            self.known.insert(
                if found.findings.paths.is_empty() {
                    key_of_pass
                } else {
                    key
                },
                found.clone(),
            );
        }
        found
    }

    /// Returns the wanted properties that the search finds violated, which is the empty set after a proof. Returns `None` if a limit
    /// has stopped the search without a result.
    pub(super) fn some_violations(&mut self, design: &Design, goal: Goal) -> Option<Harms> {
        let findings = self.search(design, goal).findings;
        let violated = findings.violated();
        (goal.wanted.is_empty()
            || !violated.is_empty()
            || findings.covered_workers >= design.workers)
            .then_some(violated)
    }

    fn limit(&self, states: usize) -> Option<Limit> {
        let spent = self.searches.last().map_or(0, |part| part.states);
        let unlimited = Limits {
            states: None,
            ..self.limits.clone()
        };
        let progress = Progress {
            states,
            ..Progress::default()
        };
        (unlimited.exceeded(Instant::now(), progress))
            .or((spent + states > self.max_states).then_some(Limit::States(self.max_states)))
    }

    fn run(&self, search: Search, model: &JobModel) -> Found {
        let (mut limit, mut due) = (None, MEMORY_STRIDE);
        let findings = search.run(model, &mut |states| {
            limit = self.limit(states);
            if states >= due {
                (limit, due) = (
                    limit.or_else(|| memory::lacks(&self.limits, 0)),
                    states + MEMORY_STRIDE,
                );
            }
            limit.is_none()
        });
        Found { findings, limit }
    }

    /// Searches with stateright. Its counterexamples are the shortest, but may not have the fewest faults.
    fn with_stateright(&self, design: &Design, wanted: Harms, threads: usize) -> Found {
        // stateright counts each state as often as it is generated, so its limit is a multiple of the limit on distinct states. It
        // cannot be stopped in another way.
        let generated = 4 * self.max_states;
        let mut builder = JobModel::new(design)
            .checker()
            .threads(threads)
            .target_state_count(generated);
        if let Some(time) = self.limits.time {
            builder = builder.timeout(time);
        }
        let checker = builder.spawn_bfs();
        while !checker.is_done() && self.limit(0).is_none() {
            std::thread::sleep(Duration::from_millis(2));
        }
        let (model, transitions) = (checker.model(), checker.state_count());
        let limit = self
            .limit(0)
            .or((transitions >= generated).then_some(Limit::States(self.max_states)));
        let has_all_teams = || (0..model.team_count()).all(|index| model.team(index).is_some());
        let path = |harm: Harm| {
            let path = model.path(&checker.discovery(harm.name())?.into_actions())?;
            Some((harm, (path.replay().faults().len(), path)))
        };
        let findings = Findings {
            paths: wanted.iter().filter_map(path).collect(),
            covered_workers: if limit.is_none() && has_all_teams() {
                design.workers
            } else {
                0
            },
            // This search does not find out, so the report states the assumption.
            relies_on_next_run: design
                .jobs
                .iter()
                .any(|job| job.trigger == fencepost_job_line::Trigger::Schedule),
            states: checker.unique_state_count(),
            transitions,
        };
        Found { findings, limit }
    }
}
