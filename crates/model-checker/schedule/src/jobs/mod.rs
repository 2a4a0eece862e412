//! Schedules of jobs. Each entry of their `path` has a worker and what it does, as in `"A: write row"`.
//!
//! A *schedule* is a file that fixes one execution. This module writes such files, and executes them. A *job* is a piece of code that
//! is described in one line, and a *worker* is a process that runs it. A *unit of work* is one request, message or scheduled run, and
//! several workers can have the same unit, as when a message is delivered twice. `migration` executes the schedules of earlier
//! releases.

mod migration;

use std::sync::Arc;

use fencepost_document::fields::{Field, Fields};
use fencepost_document::wording::{counted, listed, quoted};
use fencepost_document::{Location, SpecError};
use fencepost_job::{Execution, MAX_WORKERS, Member, Team};
use fencepost_job_line::program::Program;
use fencepost_job_line::{Design, Fault, Trigger};
use fencepost_job_story::{Playback, names};
use fencepost_language::settings::Override;

use crate::{path, save};

/// A path of jobs has at most this many entries. Its symbolic values must fit into their type.
const MAX_ENTRIES: usize = 2_000;

pub(super) struct Entry<'a> {
    text: &'a str,
    place: &'a Location,
}

impl Entry<'_> {
    fn error(&self, title: impl Into<String>) -> SpecError {
        SpecError::at(
            self.place,
            title,
            "the jobs cannot follow the path from this entry on",
        )
    }

    /// Splits the entry into the worker's index (A to Z are 0 to 25) and the words after it. Spaces and letter case make no difference.
    fn parts(&self) -> Option<(usize, String)> {
        let (name, words) = self.text.split_once(':')?;
        let worker =
            (0..26).find(|index| names::worker(*index).eq_ignore_ascii_case(name.trim()))?;
        Some((
            worker,
            Vec::from_iter(words.split_whitespace())
                .join(" ")
                .to_lowercase(),
        ))
    }
}

/// The schedule of an execution. The arguments before it are those of [`save::text`].
pub fn text(
    name: &str,
    variant: Option<&str>,
    overrides: &[Override],
    summary: &str,
    execution: &Execution,
) -> String {
    let team = &execution.team;
    let starts = (0..team.members.len()).map(|worker| names::start(team, worker));
    let events = execution.events.iter().zip(&execution.states);
    let all = starts.chain(events.map(|(event, state)| names::action(team, state, event.action)));
    let entries = all.zip(Playback::of(execution).lines).map(|(words, line)| {
        (
            format!("{}: {words}", names::worker(line.worker)),
            Some(line.effects()).filter(|effects| !effects.is_empty()),
        )
    });
    save::heading(name, variant, overrides, summary)
        + &save::with_comments("path", entries.collect())
}

pub(super) fn entries<'a>(fields: &Fields<'a>) -> Result<Vec<Entry<'a>>, Vec<SpecError>> {
    let read = || {
        if let Some(field) = path::EXCLUDED
            .into_iter()
            .chain(["loop", "lockstep"])
            .find_map(|key| fields.optional(key))
        {
            return Err(field.error("cannot be used with jobs; list the steps in `path` instead"));
        }
        let field = fields.required("path")?;
        let nodes = field.list("steps, as in `[\"A: starts job 1\", \"A: lock\"]`")?;
        if !(1..=MAX_ENTRIES).contains(&nodes.len()) {
            return Err(field.must_be(&format!("a list of 1 to {MAX_ENTRIES} steps")));
        }
        let entry = |node| {
            Ok(Entry {
                text: Field {
                    path: field.path.clone(),
                    node,
                }
                .text()?,
                place: &node.place,
            })
        };
        nodes.iter().map(entry).collect()
    };
    read().map_err(|error| vec![error])
}

pub(super) fn run(design: &Design, entries: &[Entry<'_>]) -> Result<Execution, SpecError> {
    let mut execution = if migration::applies_to(&entries[0]) {
        migration::run(design, entries)?
    } else {
        follow(design, entries)?
    };
    execution.finish();
    Ok(execution)
}

/// Executes the entries in two passes. The first pass collects the workers that start, and the second takes their steps.
fn follow(design: &Design, entries: &[Entry<'_>]) -> Result<Execution, SpecError> {
    let (mut roster, mut steps) = (Roster::new(design), Vec::new());
    for entry in entries {
        let form = || entry.error("an entry needs a worker and a step, as in `A: write row`");
        let (worker, words) = entry.parts().ok_or_else(form)?;
        let (job, other) = (
            words.strip_prefix(names::STARTS_JOB),
            words.strip_prefix(names::STARTS_SAME_WORK),
        );
        if job.or(other).is_none() {
            steps.push((entry, worker, words));
        } else if worker != roster.members.len() {
            return Err(entry.error(format!(
                "workers must start in alphabetical order, so the next worker to start is {}",
                names::worker(roster.members.len())
            )));
        } else if let Some(other) = other {
            roster.join(
                entry,
                (0..worker).find(|index| names::worker(*index).eq_ignore_ascii_case(other)),
            )?;
        } else {
            roster.start(entry, job.and_then(|number| number.parse().ok()))?;
        }
    }
    let mut execution = roster.execution(&entries[0])?;
    for (entry, worker, words) in steps {
        let enabled = execution.enabled(&design.faults);
        let name = |action| names::action(&execution.team, execution.state(), action);
        let Some(action) = enabled
            .iter()
            .find(|own| own.worker() == worker && name(**own).to_lowercase() == words)
        else {
            let others = Vec::from_iter(
                enabled
                    .iter()
                    .map(|own| format!("{}: {}", names::worker(own.worker()), name(*own))),
            );
            let help = (!others.is_empty())
                .then(|| format!("the possible entries are {}", listed(&others, "and")));
            return Err(entry
                .error(format!(
                    "{} cannot happen at this point",
                    quoted(entry.text)
                ))
                .help(help));
        };
        execution.push(*action);
    }
    Ok(execution)
}

/// The workers that a path starts.
struct Roster<'a> {
    design: &'a Design,
    program: Arc<Program>,
    members: Vec<Member>,
}

impl<'a> Roster<'a> {
    fn new(design: &'a Design) -> Roster<'a> {
        Roster {
            design,
            program: Arc::new(Program::of(&design.jobs)),
            members: Vec::new(),
        }
    }

    /// Adds a worker with a new unit of work of the job with this number, from 1. A job that polls has only one unit.
    fn start(&mut self, entry: &Entry<'_>, number: Option<usize>) -> Result<(), SpecError> {
        let count = self.program.jobs.len();
        let job = number.filter(|number| (1..=count).contains(number));
        let job = job.ok_or_else(|| {
            entry.error(format!(
                "there is no such job; the model has {}",
                counted(count, "job")
            ))
        })? - 1;
        let poller = self
            .members
            .iter()
            .find(|member| member.job == job && self.program.jobs[job].polled_rows != 0);
        let unit = self
            .members
            .iter()
            .map(|member| member.unit + 1)
            .max()
            .unwrap_or(0);
        self.add(entry, poller.copied().unwrap_or(Member { job, unit }))
    }

    /// Adds a worker with the unit of work of this earlier worker.
    fn join(&mut self, entry: &Entry<'_>, other: Option<usize>) -> Result<(), SpecError> {
        let member = *other
            .and_then(|other| self.members.get(other))
            .ok_or_else(|| entry.error("the other worker that this entry names has not started"))?;
        match self.program.jobs[member.job].trigger {
            Trigger::Request => Err(entry.error("two workers cannot handle the same request")),
            Trigger::Message if !self.design.faults.contains(&Fault::Redelivery) => Err(entry
                .error(
                    "two workers cannot handle the same message, because the fault \
                     `redelivery` is turned off",
                )),
            _ => self.add(entry, member),
        }
    }

    fn add(&mut self, entry: &Entry<'_>, member: Member) -> Result<(), SpecError> {
        if self.members.len() == MAX_WORKERS {
            return Err(entry.error(format!("a schedule can have at most {MAX_WORKERS} workers")));
        }
        self.members.push(member);
        Ok(())
    }

    fn execution(&self, first: &Entry<'_>) -> Result<Execution, SpecError> {
        if self.members.is_empty() {
            return Err(first
                .error("the path does not start any worker")
                .help(["begin the path with \"A: starts job 1\""]));
        }
        let team = Team::new(&self.program, &self.members);
        let team = team.ok_or_else(|| {
            first.error(
                "the result cannot be checked, because these workers could \
                 run one after another in too many different orders",
            )
        })?;
        Ok(Execution::new(&Arc::new(team)))
    }
}
