//! Runs the schedules of jobs that releases 0.12 and 0.13 have saved, whose entries look like `"0 system: read-row (a = 1)"`.
//!
//! Each entry is translated to an action of the current model of jobs. A *worker* handles one unit of work, the *team* is the list of
//! all workers in the current model, and a `Roster` builds that list. A *key* is the name of a lock. The saved format has these
//! rules:
//!
//! - `a` is the number of a worker. A number above the count of workers stands for a worker's late request.
//! - A fault does not name a worker. It strikes the first worker that it could strike, or with `#2` the second.
//! - All workers of a scheduled job had the same run, and a failed run started again. Here a further worker repeats the failed run.
//!
//! Comments in the past tense describe the rules of those releases, which determine what an entry means.

use fencepost_document::SpecError;
use fencepost_document::wording::quoted;
use fencepost_job::{Action, Answer, Execution, MAX_WORKERS};
use fencepost_job_line::program::{Routine, Step, members};
use fencepost_job_line::{Design, Fault, Operation, Trigger};
use fencepost_job_story::names;

use super::{Entry, Roster};

const PREFIX: &str = "0 system: ";

/// Whether a schedule has the earlier format, judging by its first entry.
pub(super) fn applies_to(first: &Entry<'_>) -> bool {
    first.text.starts_with(PREFIX)
}

/// One parsed entry of a saved schedule.
struct Event<'a> {
    name: &'a str,
    /// The names and values in the entry's parentheses, such as `a = 1`.
    binders: Vec<(&'a str, usize)>,
    /// The index among the events with the same name.
    instance: usize,
}

impl<'a> Event<'a> {
    fn of(entry: &Entry<'a>) -> Event<'a> {
        let text = entry.text.trim_prefix(PREFIX);
        let (text, number) = text.split_once(" #").unwrap_or((text, "1"));
        let (name, binders) = text.trim_suffix(')').split_once(" (").unwrap_or((text, ""));
        let binder = |text: &'a str| {
            text.split_once(" = ")
                .and_then(|(name, value)| Some((name, value.parse().ok()?)))
        };
        Event {
            name,
            binders: binders.split(", ").filter_map(binder).collect(),
            instance: number.parse().unwrap_or(1usize).saturating_sub(1),
        }
    }

    /// The index of the attempt, or of the unit of work for a key per message.
    fn index(&self) -> usize {
        self.binders
            .first()
            .map_or(0, |(_, number)| number.saturating_sub(1))
    }
}

/// A worker of the saved schedule.
struct Worker {
    /// The worker's indexes in the team. The worker gets a further index whenever it repeats a scheduled run.
    indexes: Vec<usize>,
    has_started: bool,
    /// Whether its attempt has failed, and it has not started again.
    has_failed: bool,
}

struct Migration<'a> {
    design: &'a Design,
    execution: Execution,
    workers: Vec<Worker>,
    /// Whether today's rules have given a step another result, so that later entries may be impossible.
    has_diverged: bool,
}

/// Runs the entries in two passes. The first builds the team from the entries that start a worker, and the second follows all
/// entries.
pub(super) fn run(design: &Design, entries: &[Entry<'_>]) -> Result<Execution, SpecError> {
    let (mut roster, mut workers) = (Roster::new(design), Vec::<Worker>::new());
    for entry in entries {
        let (event, index) = (Event::of(entry), roster.members.len());
        let last = workers.last().map(|worker| worker.indexes[0]);
        let trigger = |index: usize| design.jobs[roster.members[index].job].trigger;
        if let Some(number) = event.name.strip_prefix("start-job-") {
            let number = number.parse().ok();
            match last.filter(|last| {
                Some(roster.members[*last].job + 1) == number && trigger(*last).is_schedule()
            }) {
                Some(last) => roster.join(entry, Some(last))?,
                None => roster.start(entry, number)?,
            }
        } else if event.name == "fault, redelivery" {
            roster.join(entry, last)?;
        } else {
            let repeats = |worker: &&mut Worker| {
                event.name == "start-again" && trigger(worker.indexes[0]) == Trigger::Schedule
            };
            if let Some(worker) = workers.get_mut(event.index()).filter(repeats) {
                roster.join(entry, Some(worker.indexes[0]))?;
                worker.indexes.push(index);
            }
            continue;
        }
        workers.push(Worker {
            indexes: vec![index],
            has_started: false,
            has_failed: false,
        });
    }
    let mut migration = Migration {
        design,
        execution: roster.execution(&entries[0])?,
        workers,
        has_diverged: false,
    };
    for entry in entries {
        if migration.follow(&Event::of(entry)).is_none() && !migration.has_diverged {
            return Err(entry.error(format!(
                "{} cannot happen at this point",
                quoted(entry.text)
            )));
        }
    }
    Ok(migration.execution)
}

impl Migration<'_> {
    /// Follows one event of the saved schedule. Returns `None` if the event cannot happen.
    fn follow(&mut self, event: &Event<'_>) -> Option<()> {
        if event.name.starts_with("start-job-") || event.name == "fault, redelivery" {
            self.workers
                .iter_mut()
                .find(|worker| !worker.has_started)?
                .has_started = true;
            return Some(());
        }
        if let Some(key) = event.name.strip_prefix("fault, lost lock") {
            return self.free(key, event.instance, Some(Fault::LostLock));
        }
        if let Some(key) = event.name.strip_prefix("expire-lock") {
            // In the current model, a key that no `try lock` can observe is free immediately, so it may not need to expire.
            return self.free(key, 0, None).or(Some(()));
        }
        match event.name {
            "start-again" => {
                let worker = self.workers.get_mut(event.index())?;
                worker.has_failed = false;
                let finished = (worker.indexes.len() > 1).then(|| worker.indexes.remove(0));
                finished.and_then(|finished| self.take(Action::Step(finished)));
                Some(())
            }
            "succeed" => self
                .take(Action::Step(self.workers.get(event.index())?.indexes[0]))
                .map(drop),
            "fault, worker crash" => self.fail(Fault::Crash, event.instance),
            "fault, lost answer" => self.fail(Fault::LostAnswer, event.instance),
            "fault, late request" => self.fail(Fault::LateRequest, event.instance),
            _ => self.step(event),
        }
    }

    /// Takes the action if it is enabled, and returns the response that its worker got.
    fn take(&mut self, action: Action) -> Option<Answer> {
        self.execution
            .enabled(&Fault::ALL)
            .contains(&action)
            .then(|| self.execution.push(action))?;
        Some(self.execution.events.last()?.effects.answer)
    }

    /// Takes a key from its holder, or lets the key expire if `fault` is `None`. `words` is the start of the key's name, and
    /// `instance` chooses among the holders.
    fn free(&mut self, words: &str, instance: usize, fault: Option<Fault>) -> Option<()> {
        let letters =
            |text: &str| String::from_iter(text.chars().filter(char::is_ascii_alphanumeric));
        let keys = &self.execution.team.program.keys;
        let candidates =
            (0..keys.len()).filter(|key| letters(&keys[*key]).starts_with(&letters(words)));
        let key = candidates.min_by_key(|key| keys[*key].len())?;
        let frees = |action: &Action| {
            matches!(*action, Action::LoseLock(_, own) | Action::Expire(_, own) if own == key)
                && action.fault() == fault
        };
        let mut actions = Vec::from_iter(
            self.execution
                .enabled(&self.design.faults)
                .into_iter()
                .filter(frees),
        );
        actions.sort_by_key(|action| self.execution.state().workers[action.worker()].member.unit);
        self.take(*actions.get(instance)?).map(drop)
    }

    /// Applies a fault to a worker. `instance` counts only the workers that the earlier releases allowed this fault to strike.
    fn fail(&mut self, fault: Fault, instance: usize) -> Option<()> {
        let (team, state) = (&self.execution.team, self.execution.state());
        let can_strike = |worker: &&mut Worker| {
            let own = &state.workers[worker.indexes[0]];
            let (job, Some(attempt)) = (
                team.job(own.member),
                own.attempt
                    .filter(|_| worker.has_started && !worker.has_failed),
            ) else {
                return false;
            };
            match fault {
                Fault::LostAnswer => {
                    attempt.step > 0
                        && (fails_anywhere(job)
                            || !job.steps[attempt.step - 1].uses_lock
                            || attempt.step == job.steps.len() && ends_with_request(self.design))
                }
                Fault::LateRequest => {
                    own.late.is_none()
                        && attempt.step < job.steps.len()
                        && (fails_anywhere(job) || can_be_late(self.design, job, attempt.step))
                }
                _ => true,
            }
        };
        let worker = self
            .workers
            .iter_mut()
            .filter(can_strike)
            .nth(instance)
            .filter(|_| self.design.faults.contains(&fault))?;
        let (index, own) = (worker.indexes[0], &state.workers[worker.indexes[0]]);
        worker.has_failed = true;
        let action = match fault {
            Fault::Crash => Action::Crash(index),
            Fault::LateRequest
                if can_be_late(self.design, team.job(own.member), own.attempt?.step) =>
            {
                Action::Delay(index)
            }
            _ => Action::LoseAnswer(index),
        };
        self.take(action).map(drop)
    }

    /// Follows a step of a worker, or the arrival of a late request. The prefixes `skipped-` and `refused-` give the step's saved
    /// result.
    fn step(&mut self, event: &Event<'_>) -> Option<()> {
        let (team, state) = (&self.execution.team, self.execution.state());
        let action = match self.workers.get(event.index()) {
            Some(worker) => self.read_or_step(worker.indexes[0], event),
            None => {
                // The entry is the late request of the worker `index - count`. The file does not say how many workers the check had,
                // so each possible count is tried.
                let mut counts = [self.design.workers]
                    .into_iter()
                    .chain(self.workers.len().max(2)..=MAX_WORKERS);
                counts.find_map(|count| {
                    let member = team.members
                        [self.workers.get(event.index().checked_sub(count)?)?.indexes[0]];
                    let first = self.workers[event.index() - count].indexes[0];
                    let senders = [first].into_iter().chain(0..team.members.len());
                    senders
                        .filter(|index| team.members[*index] == member)
                        .find(|index| state.workers[*index].late.is_some())
                        .map(Action::Deliver)
                })?
            }
        };
        let name = event.name.trim_prefix("skipped-").trim_prefix("refused-");
        let step = names::step(team, state, action)?.to_string();
        // The first word of the saved name must be the first word of the step that comes next.
        (step.split(' ').next() == name.split('-').next()).then_some(())?;
        let was_executed = name == event.name;
        let own = &state.workers[action.worker()];
        let key = team.next_step(own).map_or(0, Step::locked_key);
        // A key that had outlived its holder was free immediately, unless a message could be skipped because of it.
        if let Some(holder) = team
            .holder(state, own.member, key)
            .filter(|_| was_executed && matches!(action, Action::Step(_)))
        {
            self.take(Action::Expire(holder, members(key).next()?));
        }
        let answer = self.take(action)?;
        let was_refused = event.name.starts_with("refused-");
        if let Some(worker) = self.workers.get_mut(event.index()) {
            worker.has_failed = was_refused;
        }
        // A scheduled run that finds its key taken used to fail, and now relies on the holder.
        let is_same = (answer == Answer::Executed) == was_executed
            && ((answer == Answer::Refused) == was_refused || step.starts_with("try"));
        self.has_diverged |= !is_same;
        Some(())
    }

    /// The action for a worker's step. Each binder after the first is 1 if the step has read an old value of a row from a replica. If
    /// there are such binders, this chooses the newest moment at which that many rows were out of date.
    fn read_or_step(&self, worker: usize, event: &Event<'_>) -> Action {
        let (state, wanted) = (
            self.execution.state(),
            event
                .binders
                .iter()
                .skip(1)
                .filter(|(_, is_old)| *is_old == 1)
                .count(),
        );
        let own = &state.workers[worker];
        let rows = self
            .execution
            .team
            .next_step(own)
            .map_or(0, |step| step.replicated_rows);
        let is_old_enough = |action: &Action| match *action {
            Action::ReadOld(index, old) if index == worker && wanted > 0 => {
                members(rows & !own.current_rows(old)).count() >= wanted
            }
            _ => false,
        };
        self.execution
            .enabled(&[])
            .into_iter()
            .rfind(is_old_enough)
            .unwrap_or(Action::Step(worker))
    }
}

/// Whether the earlier releases let an error strike this job at every step.
fn fails_anywhere(job: &Routine) -> bool {
    let skips = |operation: &Operation| operation.is_try() && job.trigger == Trigger::Message;
    job.source
        .operations()
        .any(|operation| skips(operation) || operation.is_advisory_lock())
}

/// Whether the earlier releases could lose a response after the last step of some job. They could then lose it at the end of every
/// job.
fn ends_with_request(design: &Design) -> bool {
    design.jobs.iter().any(|job| {
        job.steps
            .last()
            .is_some_and(|step| !step.has(Operation::uses_lock))
    })
}

/// Whether the earlier releases let the request of this step arrive late.
fn can_be_late(design: &Design, job: &Routine, step: usize) -> bool {
    let occurs = |test: fn(&Operation) -> bool| design.operations().any(test);
    let has_effect = |operation: &Operation| {
        operation.is_effect()
            || operation.has_token()
            || operation.sets_record() && occurs(Operation::tests_record)
            || operation.uses_cache() && occurs(Operation::fills_cache)
    };
    job.source.steps[step].has(has_effect) && !job.steps[step].is_guarded()
}
