//! [`Board`]: what the searches so far have shown about each property.
//!
//! A check runs several searches, on versions of the model that have fewer or more executions than the model itself (see
//! `approximations.rs`). The driver chooses each search from the status that the board records.
//!
//! - A `Width` names a version. A *narrower* version has fewer executions, and a *wider* version has more. A violation is certainly
//!   real only in a version that is no wider than the model. In a wider version it may be *spurious*.
//! - *Lockstep* is the narrowest version, in which each thread takes exactly one step per tick. The model itself also allows *faster
//!   steps*.
//! - An *alternative* is one of two very wide versions: the *slice* without timing, or the program in real time.
//! - A *cutoff* is a reason why a search has left out some executions. It prevents the proof of each property that it affects.
//! - A real execution *exercises* a property if it reaches the situation that the property is about. Without such an execution, a
//!   proof on a wider version could be *vacuous* (trivially true) in the model.
//! - A *lasso* is the counterexample to a liveness property: a path that ends in a cycle.

use std::collections::BTreeMap;

use fencepost_semantics::property::{CheckId, CheckSet};

use super::approximations::{Approximations, Width};
use super::sizes::Sizes;
use crate::engine::Restart;
use crate::exercise::exercises;
use crate::findings::{Findings, Statistics, Stop, Undecided};
use crate::turn::Turn;

/// What a search is for.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Aim {
    /// A short search, which decides a small model and finds the early violations of a large model.
    Probe,
    /// A search without the properties' monitors, which measures the size of the model.
    Size,
    /// A search that is expected to find no violation.
    Proof,
    /// A search that is expected to find no violation, and that runs ahead of the search of a narrower program. It can
    /// therefore only prove properties, and does not build the path to a violation.
    Shortcut,
    /// A search that is expected to find a violation.
    Counterexample,
}

/// One search.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct Attempt {
    pub(super) aim: Aim,
    pub(super) width: Width,
    pub(super) asked: CheckSet,
    /// The search may end soon after it has found this many states.
    pub(super) states: Option<usize>,
    /// If this is set, the search may be suspended after this turn, and continued later.
    pub(super) turn: Option<Turn>,
    pub(super) builds_lassos: bool,
}

impl Attempt {
    /// Whether a violation that this search finds is real, and gets a counterexample.
    pub(super) fn can_refute(&self) -> bool {
        self.width.can_refute() && self.aim != Aim::Shortcut
    }
}

/// What is known about one property. The numbers are indices into [`Board::searches`].
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Status {
    /// No search has decided the property or seen a possible violation.
    Open,
    /// A search has seen a possible violation.
    Suspected,
    /// A search has found no violation, but its proof waits for real executions that exercise the property, or for the
    /// [search in lockstep](Board::awaits_lockstep).
    Unconfirmed(usize),
    /// The property is proved, unless a cutoff affects it.
    Unviolated(usize),
    /// This search has found a counterexample.
    Refuted(usize),
    Undecided(Undecided),
}

/// The board's record for one property.
#[derive(Clone, Copy, Debug)]
pub(super) struct Row {
    pub(super) status: Status,
    /// The index of the first search that has begun while the property had this status.
    pub(super) since: usize,
    /// The widest program so far that has no violation, but is too narrow for a proof.
    pub(super) holds_at: Option<Width>,
    /// Whether the slice without timing has failed to prove the property.
    pub(super) needs_timing: bool,
    /// Whether the program in real time has failed to prove the property.
    pub(super) needs_ticks: bool,
}

pub(super) struct Board<'a> {
    pub(super) programs: &'a Approximations,
    pub(super) sizes: Sizes,
    pub(super) rows: BTreeMap<CheckId, Row>,
    pub(super) searches: Vec<(Attempt, Findings)>,
    /// The cutoffs and bounds that the verdicts are subject to.
    pub(super) common: Findings,
    /// Whether a shortcut has met a model error or needs a restart. Either may be spurious.
    pub(super) has_failed_shortcut: bool,
}

impl<'a> Board<'a> {
    pub(super) fn new(programs: &'a Approximations, sizes: Sizes, common: Findings) -> Board<'a> {
        let open = Row {
            status: Status::Open,
            since: 0,
            holds_at: None,
            needs_timing: false,
            needs_ticks: false,
        };
        Board {
            programs,
            sizes,
            rows: common.asked.iter().map(|id| (id, open)).collect(),
            searches: Vec::new(),
            common,
            has_failed_shortcut: false,
        }
    }

    /// Records the findings of a search, and updates the status of each property.
    ///
    /// # Errors
    /// If a property can be decided only with exact queues of notifications, instead of merged queues.
    pub(super) fn record(&mut self, attempt: Attempt, found: Findings) -> Result<(), Restart> {
        if attempt.width.can_refute() {
            self.common.merge(found.without_verdicts());
        }
        self.searches.push((attempt, found));
        for (id, mut row) in self.rows.clone() {
            let before = row.status;
            let is_decided = matches!(before, Status::Refuted(_) | Status::Unviolated(_));
            if attempt.asked.contains(id) && !is_decided {
                self.update(id, &mut row)?;
            }
            if let Status::Unconfirmed(proof) = row.status {
                row.status = self.confirm(id, proof)?;
            }
            if row.status != before {
                row.since = self.searches.len();
            }
            self.rows.insert(id, row);
        }
        Ok(())
    }

    /// The total number of states of all searches. A suspended search counts only when it has ended.
    pub(super) fn finished_states(&self) -> usize {
        let finished = self
            .searches
            .iter()
            .filter(|(_, found)| found.suspended.is_none());
        finished.map(|(_, found)| found.statistics.states).sum()
    }

    /// Updates the row of one property with the findings of the last search.
    fn update(&self, id: CheckId, row: &mut Row) -> Result<(), Restart> {
        let last = self.searches.len() - 1;
        let (attempt, found) = &self.searches[last];
        let (width, is_violated) = (attempt.width, found.violations.contains_key(&id));
        let doubt = found.undecided.get(&id).copied();
        if width.is_alternative() {
            // A cutoff that only the alternative meets would weaken the verdict.
            let is_valid = found.cutoffs.is_subset(&self.common.cutoffs);
            if is_valid && holds(found, id) {
                row.status = Status::Unconfirmed(last);
            }
            // A search that has ended at the violation of another property says nothing about this property.
            let is_open =
                found.suspended.is_some() || doubt.is_none() && !found.undecided.is_empty();
            let has_failed = if width == Width::RealTime {
                &mut row.needs_ticks
            } else {
                &mut row.needs_timing
            };
            *has_failed = !is_valid || !is_open;
            return Ok(());
        }
        row.status = if holds(found, id) {
            // A proof needs a version that covers all of the model's executions. But if a cutoff already prevents the proof, no
            // wider program can remove that cutoff.
            let is_obstructed = width >= Width::Model && self.common.obstacle(id).is_some();
            if width < self.programs.covering && !is_obstructed {
                row.holds_at = Some(width);
                row.status
            } else {
                Status::Unconfirmed(last)
            }
        } else if is_violated && attempt.can_refute() {
            Status::Refuted(last)
        } else if !is_violated && doubt.is_none() && found.stop != Stop::Complete {
            // The search has ended early, and has learnt nothing about this property.
            row.status
        } else if attempt.aim == Aim::Shortcut || id.is_liveness() && !attempt.builds_lassos {
            // The violation needs another search, which builds its path or its lasso.
            Status::Suspected
        } else if width.can_refute() || found.limit().is_some() {
            // A violation in a wider program may be spurious.
            let doubt = doubt.filter(|why| width.can_refute() || *why != Undecided::NotRebuilt);
            Status::Undecided(doubt.unwrap_or(Undecided::NotSearched))
        } else if width == Width::ClockRanges {
            Status::Undecided(self.programs.doubt_about_clocks())
        } else {
            // The violation is in a wider version that approximates the queues of notifications.
            return Err(Restart::MergedNotices);
        };
        Ok(())
    }

    /// Whether a proof with faster steps could hide that time stops, which the unfinished search in lockstep would show.
    /// A thread that can always step again looks like progress, while handlers or operations keep the tick from ending.
    pub(super) fn awaits_lockstep(&self) -> bool {
        let is_complete = |(attempt, found): &(Attempt, Findings)| {
            attempt.width == Width::Lockstep && found.stop == Stop::Complete
        };
        self.programs.narrowest == Width::Lockstep
            && !self.searches.iter().any(is_complete)
            && !(self.programs.program(Width::Model)).only_rules_can_stop_time()
    }

    /// Compares the proof of the search with index `proof` with the real executions so far, and returns the property's new status.
    /// The proof is accepted if a real execution exercises the property, if the proof is itself known to be vacuous, or if the model
    /// itself has been searched completely.
    fn confirm(&mut self, id: CheckId, proof: usize) -> Result<Status, Restart> {
        if self.awaits_lockstep() {
            return Ok(Status::Unconfirmed(proof));
        }
        let (attempt, wider) = &self.searches[proof];
        let of_alternative = wider
            .coverage
            .clone()
            .filter(|_| attempt.width.is_alternative());
        let of_alternative =
            of_alternative.map(|coverage| self.programs.translate(attempt.width, coverage));
        let (model, proved) = (
            self.programs.program(Width::Model),
            CheckSet::from_iter([id]),
        );
        let is_witness = |(real, found): &(Attempt, Findings)| {
            real.width.can_refute()
                && real.asked.contains(id)
                && found.coverage.is_some()
                && found.vacuity(id).is_none()
                && (of_alternative.iter()).all(|coverage| exercises(model, found, proved, coverage))
        };
        let is_exercised = wider.vacuity(id).is_some() || self.searches.iter().any(is_witness);
        // Repeated handlers can reach bounds that the model does not.
        let has_real_cutoffs = self.programs.covering != Width::RepeatedHandlers
            || wider.cutoffs.is_subset(&self.common.cutoffs);
        let of_model = (self.searches.iter())
            .position(|(real, found)| real.width == Width::Model && holds(found, id));
        if has_real_cutoffs && (is_exercised || of_model.is_some()) {
            self.common.cutoffs.extend(&wider.cutoffs);
            return Ok(Status::Unviolated(of_model.unwrap_or(proof)));
        }
        match (of_model, attempt.width) {
            (None, _) => Ok(Status::Unconfirmed(proof)),
            (Some(_), Width::RepeatedHandlers) => Err(Restart::MergedNotices),
            (Some(_), _) => Ok(Status::Suspected),
        }
    }

    /// Returns the verdicts, with the counterexamples that replay in the version `width`. `rest` is the reason why the strategy has
    /// left properties open, if the reason is not a limit.
    pub(super) fn findings(&self, width: Width, rest: Option<Undecided>) -> Findings {
        let mut all = self.common.clone();
        let mut proofs = Vec::new();
        for (&id, row) in &self.rows {
            match row.status {
                Status::Refuted(search) => {
                    let (attempt, found) = &self.searches[search];
                    if attempt.width == width {
                        all.violations.insert(id, found.violations[&id].clone());
                        all.may_be_suboptimal |= found.may_be_suboptimal;
                    }
                }
                Status::Unviolated(search) => {
                    let (_, found) = &self.searches[search];
                    all.unviolated.insert(id);
                    if found.without_subject.contains(id) {
                        all.without_subject.insert(id);
                    }
                    proofs.push(search);
                }
                _ if self.lacks_time_for_path(id) => {
                    all.undecided.insert(id, Undecided::NotRebuilt);
                }
                Status::Undecided(why) => _ = all.undecided.insert(id, why),
                _ if all.obstacle(id).is_some() => {}
                _ => all.undecided.extend(rest.map(|why| (id, why))),
            }
        }
        let complete = || {
            self.searches
                .iter()
                .filter(|(_, found)| found.stop == Stop::Complete)
        };
        // Take the last complete search of the model, because an earlier timed search for safety may have covered a relaxation,
        // which has more behaviour.
        let of_model = complete().rfind(|(attempt, _)| attempt.width == Width::Model);
        // An alternative executes more code than the model can, so the coverage of any other proof is preferred.
        let of_proof = (proofs.iter().map(|at| &self.searches[*at]))
            .min_by_key(|(attempt, _)| attempt.width.is_alternative());
        if let Some((attempt, found)) = of_model.or(of_proof) {
            let translate = |coverage| self.programs.translate(attempt.width, coverage);
            all.coverage = found.coverage.clone().map(translate);
        }
        let is_decided =
            |row: &Row| matches!(row.status, Status::Refuted(_) | Status::Unviolated(_));
        // Once every property is decided, only a limit that stopped the last search is reported.
        let relevant = if self.rows.values().all(is_decided) {
            1
        } else {
            usize::MAX
        };
        let mut latest = self.searches.iter().rev().take(relevant);
        if let Some(limit) = latest.find_map(|(_, found)| found.limit()) {
            (all.stop, all.finished) = (Stop::Limit(limit), all.unviolated);
        } else if complete().next().is_some() {
            all.stop = Stop::Complete;
        }
        all.statistics = self.statistics(&proofs);
        all
    }

    /// Whether a search has seen a real violation, but a timeout or an interrupt has come before its counterexample.
    fn lacks_time_for_path(&self, id: CheckId) -> bool {
        let limit = self.searches.last().and_then(|(_, found)| found.limit());
        limit.is_some_and(|limit| !limit.is_size())
            && self.searches.iter().any(|(attempt, found)| {
                attempt.width.can_refute()
                    && found.undecided.get(&id) == Some(&Undecided::NotRebuilt)
            })
    }

    /// The statistics to report. In ticks, they are the size of the first search if that search is complete, and otherwise the
    /// size of the proofs or of the last search.
    fn statistics(&self, proofs: &[usize]) -> Statistics {
        let is_small = self
            .searches
            .first()
            .is_some_and(|(_, found)| found.stop == Stop::Complete);
        let mut sum = Statistics::default();
        for (number, (attempt, found)) in self.searches.iter().enumerate() {
            let counts = match proofs {
                _ if self.programs.is_timed() => attempt.width < Width::RepeatedHandlers,
                _ if is_small => number == 0,
                [] => number + 1 == self.searches.len(),
                [first, ..] => {
                    number == *first || proofs.contains(&number) && !attempt.builds_lassos
                }
            };
            if counts {
                sum = sum.plus(found.statistics);
            }
        }
        sum
    }
}

/// Whether a search has visited every state of its program without a violation.
fn holds(found: &Findings, id: CheckId) -> bool {
    found.unviolated.contains(id)
        && !found.violations.contains_key(&id)
        && !found.undecided.contains_key(&id)
        && (found.limit().is_none() || found.finished.contains(id))
}
