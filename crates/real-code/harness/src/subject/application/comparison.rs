//! Explains a failing run of an application by comparing it with runs that pass. Nothing here decides a verdict.
//!
//! A *copy* is one instance of the application, and a *lone run* is a run in which one copy works alone. A *check* is the user's query or
//! command that examines the data after a run. Most writes differ between two runs in their tokens and times, so only the writes that the
//! failing check can see are compared.
//!
//! The result is built from *facts*, each of which is a sentence for the report and a remark at a *position* (a step) of the timeline.
//! A *premise* is a recognised kind of failure for which the report knows a fix. *Targets* are keys or tables.

use std::collections::BTreeSet;

use fencepost_document::collections::{IntoTree, OrderBy};

use super::difference::{Difference, Finding, Runs};
use super::errors::{self, NewError, new_errors};
use super::excerpt::excerpt;
use super::fact::Fact;
use super::writes::{Targets, Write, WriteKind, writes};
use super::{leases, origin, premise};
use crate::findings::{Comparison, Premise};
use crate::runner::record::{Exchange, Record};
use crate::server::codec::text::without_identifiers;
use crate::time::Millis;

/// What has gone wrong in a run.
pub(super) struct Harm<'a> {
    /// What the report says about the failure.
    pub(super) message: &'a str,
    /// What the failing check has read.
    pub(super) seen: &'a Targets,
    /// Whether the failing check sees what it saw before any copy ran.
    pub(super) is_untouched: bool,
    /// The timeline matters up to this step.
    pub(super) end: usize,
    /// The step that shows the failure, if the failure is the exit of a copy.
    pub(super) result: Option<usize>,
}

/// The writes and the kinds of error of one passing run.
#[derive(Debug, Default)]
struct PassingRun {
    writes: Vec<Write>,
    errors: BTreeSet<String>,
}

impl PassingRun {
    fn of(record: &Record) -> PassingRun {
        PassingRun {
            writes: writes(record),
            errors: record.errors.iter().map(errors::kind).into_set(),
        }
    }
}

#[derive(Debug, Default)]
pub(super) struct PassingRuns {
    /// A lone run after which the checks have passed, with the errors of all lone runs.
    lone: PassingRun,
    /// The writes of another lone run.
    other_writes: Vec<Write>,
    /// The run of all copies without a fault. Empty unless the checks pass after it.
    together: PassingRun,
    /// The kinds of the writes in lone runs.
    kinds: BTreeSet<WriteKind>,
    /// The kinds of write that go on after a lone copy's work is done.
    routine: BTreeSet<WriteKind>,
    /// The patterns of the requests in lone runs, with their replies.
    patterns: BTreeSet<String>,
    /// The keys that expire in lone runs.
    expiring: BTreeSet<String>,
}

impl PassingRuns {
    /// Collects what passing runs do. The checks have passed after the last of the `lone` runs, and after the run of all copies
    /// `together`. `work` is the time by which a lone copy has done its work.
    pub(super) fn of(lone: &[Record], together: Option<&Record>, work: Millis) -> PassingRuns {
        let mut runs = Vec::from_iter(lone.iter().map(writes));
        let kinds_from = |time: Millis| {
            let writes = runs.iter().flatten().filter(|it| it.point.at.time >= time);
            writes.map(|it| it.kind.clone()).into_set()
        };
        PassingRuns {
            kinds: kinds_from(0),
            routine: kinds_from(work),
            lone: PassingRun {
                writes: runs.pop().unwrap_or_default(),
                errors: lone
                    .iter()
                    .flat_map(|it| &it.errors)
                    .map(errors::kind)
                    .into_set(),
            },
            other_writes: runs.pop().unwrap_or_default(),
            together: together.map(PassingRun::of).unwrap_or_default(),
            patterns: lone
                .iter()
                .flat_map(|it| &it.exchanges)
                .map(|it| it.pattern.clone())
                .into_set(),
            expiring: lone
                .iter()
                .flat_map(|it| &it.expiries)
                .map(|it| without_identifiers(&it.key))
                .into_set(),
        }
    }

    /// Whether a lone copy sends this request too, and gets the same reply.
    pub(super) fn is_usual(&self, exchange: &Exchange) -> bool {
        self.patterns.contains(&exchange.pattern)
    }

    /// Keeps, in each run, only the writes that the check can see. A check may read a view or a pattern of keys, so that no write names
    /// its targets. In that case all writes to the check's servers count, except for the routine writes.
    fn as_seen<'a>(
        &'a self,
        failing: &'a [Write],
        together: &'a [Write],
        seen: &Targets,
    ) -> Runs<'a> {
        let is_named = failing
            .iter()
            .chain(&self.lone.writes)
            .any(|it| seen.names(it));
        let is_seen = |it: &&Write| {
            if is_named {
                seen.has(it.point.node, &it.access)
            } else {
                !self.routine.contains(&it.kind) && seen.has_server(it.point.node)
            }
        };
        Runs {
            failing: failing.iter().filter(is_seen).collect(),
            passing: self.lone.writes.iter().filter(is_seen).collect(),
            other: self.other_writes.iter().filter(is_seen).collect(),
            together: together.iter().filter(is_seen).collect(),
            routine: &self.routine,
        }
    }

    pub(super) fn compare(&self, record: &Record, harm: &Harm<'_>) -> Comparison {
        // A copy can fail in the run without faults, although the checks hold.
        let is_exit_without_fault = record.faults().next().is_none() && harm.result.is_some();
        let together = if is_exit_without_fault {
            &PassingRun::default()
        } else {
            &self.together
        };
        let (all, errors) = (
            writes(record),
            new_errors(record, &self.lone.errors, &together.errors),
        );
        // Whether a server keeps rejecting a request for the data that the check reads.
        let is_refused = errors
            .iter()
            .any(|it| it.request().is_some_and(|it| harm.seen.has_any_of(it)) && it.lasts());
        let runs = self.as_seen(&all, &together.writes, harm.seen);
        // In both cases some work has not been done, and nothing shows that a write has damaged the data.
        let finding = if is_refused || harm.is_untouched {
            runs.missing()
        } else {
            runs.first_difference(record)
        };
        // A write that comes after the failing exit cannot have caused that exit.
        let finding = finding.filter(|it| {
            matches!(it.difference, Difference::Missing)
                || harm.result.is_none_or(|exit| it.write.position() <= exit)
        });
        let (mut facts, mut end, mut premise) = (Vec::new(), harm.end, None);
        let harmful = finding
            .as_ref()
            .filter(|it| !matches!(it.difference, Difference::Missing));
        let position = harmful.map_or(harm.end, |it| it.write.position());
        // `expiry` is the fact that a key has expired before that position, and `is_lease` says whether that key was a lease.
        let (expiry, is_lease) = leases::expired(record, &all, &self.expiring, position).unzip();
        if let Some(finding) = harmful {
            end = match finding.difference {
                Difference::LostUpdate([.., write]) => position.max(write.at.step + 1),
                _ => position,
            };
            premise = premise::of_write(record, finding, is_lease == Some(true));
            facts.extend(self.origin(record, &all, finding, harm.seen));
            facts.extend(expiry);
        } else if let Some(fact) = leases::kept_after_error(record, &self.patterns) {
            premise = Some(Premise::SkippedCleanup);
            facts.push(fact);
        } else if let Some((write, fact)) = leases::left_behind(record, &all, &self.patterns) {
            premise = leases::claims_without_expiry(write).then_some(Premise::NoExpiry);
            facts.push(fact);
        } else if !is_refused {
            facts.extend(expiry);
        }
        if is_exit_without_fault && let Some(fact) = errors.iter().find_map(NewError::collision) {
            premise.get_or_insert(Premise::Collision);
            facts.push(fact);
        }
        let is_missing = harmful.is_none();
        facts.extend(errors.iter().map(|it| it.fact(harm.message)));
        let last = facts
            .iter()
            .fold(position, |last, it| last.max(it.position));
        let mut targets = if finding.is_some() {
            Targets::default()
        } else {
            harm.seen.clone()
        };
        facts.extend(finding.map(|it| Fact {
            position: if is_missing { last } else { position },
            targets: Targets::of_write(it.write),
            remark: it.remark,
            sentence: it.sentence,
        }));
        facts.order_by(|it| it.position);
        let (mut remarks, mut sentences) = (Vec::new(), String::new());
        for fact in facts {
            targets.merge(&fact.targets);
            sentences += format!(" {}", fact.sentence).trim_end();
            remarks.push((fact.position, fact.remark));
        }
        Comparison {
            sentences,
            premise,
            excerpt: excerpt(record, &targets, &remarks, end, harm.result),
            remarks,
            outputs: record.outputs.to_vec(),
        }
    }

    /// The earlier step that has led to a damaging write, if there is such a step.
    fn origin(
        &self,
        record: &Record,
        all: &[Write],
        finding: &Finding<'_>,
        seen: &Targets,
    ) -> Option<Fact> {
        let origin = match finding.difference {
            Difference::LostUpdate([read, rival, _]) => {
                origin::shared_claim(record, seen, [read, rival])
            }
            _ => origin::second_start(all, finding.write),
        };
        origin
            .or_else(|| origin::unusual(record, all, &self.kinds))
            .filter(|it| it.position < finding.write.position())
    }
}

#[cfg(test)]
mod tests;
