//! Chooses the next search of a check.
//!
//! The driver can search several versions of a model, each named by a `Width`. A *narrow* version has fewer executions than the
//! model, so it can only find violations. A *wide* version has more executions but often fewer states, and it can only prove
//! properties. The narrowest version is usually *lockstep*, in which each thread takes exactly one step per tick.
//!
//! The strategy has these stages:
//!
//! 1. A *probe*, which is a short search, looks for early violations in the narrowest version.
//! 2. A *shortcut* tries to prove the remaining properties in the widest version.
//! 3. A property that is violated there is only a *suspect*. The strategy looks for its violation in each version, from the
//!    narrowest *upwards*.
//!
//! A search that ends undecided is repeated with more states. A large search is suspended, so that its `alternatives` can be tried.
//! Without shortcuts, as in a model with real durations, every property is searched from the narrowest version upwards.
//!
//! A real execution *exercises* a property if it reaches the situation that the property is about, which shows that a proof is not
//! vacuous. A *lasso* is the counterexample to a liveness property: a path that ends in a loop. The multiples of state counts in this
//! file are tuning choices, which decide how the effort is shared between searches.

use fencepost_semantics::coverage::Coverage;
use fencepost_semantics::interpreter::cutoff::Cutoff;
use fencepost_semantics::property::{CheckId, CheckSet, Property};

use super::approximations::Width;
use super::board::{Aim, Attempt, Board, Status};
use super::sizes::Sizes;
use super::{alternatives, groups};
use crate::exercise::exercises;
use crate::findings::{Stop, Undecided};
use crate::hints::{Demand, STATES_PER_ZONE, UNPROVABLE};

/// What the engine and the caller allow.
#[derive(Clone, Copy, Debug, Default)]
pub(super) struct Strategy {
    /// Whether wide versions are tried before the narrow versions are finished.
    pub(super) takes_shortcuts: bool,
    /// Whether a large proof may be split into separate searches for groups of properties.
    pub(super) splits: bool,
    /// Whether a large search may be suspended for its alternatives.
    pub(super) suspends: bool,
    pub(super) demand: Demand,
}

/// The search that one property needs next.
#[derive(Clone, Copy, PartialEq, Eq)]
struct Need {
    aim: Aim,
    width: Width,
    states: Option<usize>,
}

fn need(aim: Aim, width: Width, states: Option<usize>) -> Option<Need> {
    Some(Need { aim, width, states })
}

impl Strategy {
    /// Returns the next search, or `None` if nothing is left to try.
    pub(super) fn next(&self, board: &Board) -> Option<Attempt> {
        let (programs, all) = (board.programs, board.common.asked);
        // A search without any property, which only measures or exercises the model.
        let bare = |width, states| Attempt {
            aim: Aim::Size,
            width,
            asked: CheckSet::EMPTY,
            states,
            turn: None,
            builds_lassos: true,
        };
        if all.is_empty() && !self.demand.to_exercise.is_empty() {
            return Some(bare(Width::Model, Some(self.states_to_exercise(board)?)));
        }
        if all.is_empty() {
            return board
                .searches
                .is_empty()
                .then(|| bare(programs.narrowest, self.demand.states_left));
        }
        // The first result of `limits` says whether a limit has stopped a search.
        let suspends = self.suspends && self.demand.states_left.is_none() && !limits(board).0;
        if let Some(alternative) = suspends.then(|| alternatives::next(board)).flatten() {
            return Some(alternative);
        }
        let needs = all
            .iter()
            .filter_map(|id| Some((id, self.need(board, id)?)));
        let (first, need) = needs.min_by_key(|(id, need)| urgency(board, *id, need))?;
        let Need { aim, width, states } = need;
        // The most urgent property determines the search. All properties that need the same search share it.
        let mut asked = all.filter(|id| {
            self.need(board, id) == Some(need)
                && (aim != Aim::Counterexample || id.is_liveness() == first.is_liveness())
        });
        // Without `stuck-lock`, the monitor of `leaked-lock` would multiply the states that the other properties need.
        if first != CheckId::LeakedLock
            && board.rows[&first].holds_at == Some(Width::Lockstep)
            && !asked.contains(Property::StuckLock)
        {
            asked = asked.filter(|id| id != CheckId::LeakedLock);
        }
        let builds_lassos = first.is_liveness()
            && aim != Aim::Shortcut
            && (aim == Aim::Counterexample || programs.is_timed() || !has_safety(all));
        if builds_lassos && !programs.is_timed() {
            asked = groups::with_same_lassos(programs.program(width), first, asked);
        } else if aim == Aim::Proof
            && self.splits
            && tried(board, first, width) >= board.sizes.large
        {
            // The proof is large. First measure the model without monitors. If that is small, the monitors cause the size, so the
            // properties are proved one group at a time.
            let group = groups::with_one_monitor(programs.program(width), asked);
            match board
                .searches
                .iter()
                .find(|(done, _)| done.aim == Aim::Size)
            {
                None if group != asked && self.demand.states_left.is_none() => {
                    return Some(bare(width, Some(board.sizes.small_model())));
                }
                Some((_, size)) if size.stop == Stop::Complete => asked = group,
                _ => {}
            }
        }
        let is_unprovable = asked.iter().all(|id| self.is_unprovable(board, id));
        let limits = [
            states,
            is_unprovable.then_some(UNPROVABLE),
            self.demand.states_left,
        ];
        let states = limits.into_iter().flatten().min();
        let mut attempt = Attempt {
            aim,
            width,
            asked,
            states,
            turn: None,
            builds_lassos,
        };
        if suspends && aim != Aim::Counterexample {
            attempt.asked = alternatives::continued(board, attempt).unwrap_or(asked);
            attempt.turn = alternatives::turn(board, attempt);
        }
        let is_new = board
            .searches
            .last()
            .is_none_or(|(last, _)| *last != attempt);
        (is_new && states != Some(0)).then_some(attempt)
    }

    /// The size of the next search for executions that exercise the properties which are proved elsewhere.
    fn states_to_exercise(&self, board: &Board) -> Option<usize> {
        let Some((last, found)) = board.searches.last() else {
            return Some(board.sizes.probe_per_property());
        };
        let (model, everything) = (board.programs.program(Width::Model), Coverage::default());
        let is_needed = found.stop == Stop::Answered
            && !exercises(model, found, self.demand.to_exercise, &everything);
        last.states.filter(|_| is_needed)?.checked_mul(4)
    }

    /// The search that a property needs next, or `None` if it is decided or given up.
    ///
    /// A wider program has more executions. A program that is no wider than the model can refute a property, and a program that has
    /// all of the model's executions can prove it. `low` is the narrowest program that is still to be searched for this property.
    /// A *shortcut* tries to prove the property in the `widest` program first.
    ///
    /// The first arm that matches wins, so each arm relies on those above it.
    fn need(&self, board: &Board, id: CheckId) -> Option<Need> {
        let (programs, row) = (board.programs, board.rows[&id]);
        let (low, widest) = (programs.after(row.holds_at), programs.widest(id));
        let tried = |width| tried(board, id, width);
        let upwards = |aim| need(aim, low, None);
        let (is_stopped, may_fall_back) = limits(board);
        let is_given_up = |width| self.is_unprovable(board, id) && tried(width) >= UNPROVABLE;
        match row.status {
            // The status is final. This arm is first because most guards below ignore the status.
            Status::Unviolated(_) | Status::Refuted(_) | Status::Undecided(_) => None,
            // A limit ends all searching, even for a suspect. The exception is a single shortcut that was too large,
            // so below this arm `is_stopped` means that case.
            _ if is_stopped && !may_fall_back => None,
            // An optional property that a bound has made unprovable gets only a limited search for a violation, and
            // has had it. This precedes `Suspected`, which could ask for the same search again.
            _ if is_given_up(low) => None,
            // The violation may exist only in a wider program, or does not have its path or lasso yet. This precedes the next two
            // arms, so that a suspect is pursued even after a shortcut was too large.
            Status::Suspected => {
                // A loop that needs faster steps should not wait for a large search in lockstep.
                let probes =
                    id.is_liveness() && low == Width::Lockstep && is_from_shortcut(board, id);
                match [low, Width::Model]
                    .into_iter()
                    .find(|width| tried(*width) == 0)
                {
                    Some(width) if probes => {
                        need(Aim::Counterexample, width, Some(board.sizes.probe()))
                    }
                    _ => upwards(Aim::Counterexample),
                }
            }
            // The shortcut was too large, but the narrowest program may fit within the limit.
            _ if is_stopped && row.holds_at.is_none() => upwards(Aim::Probe),
            // The property holds in a narrower program, and a wider one is likely to meet the limit again. With
            // `total_states` it goes on, since that replaces the limit for a property that holds in lockstep.
            _ if is_stopped && self.demand.total_states.is_none() => None,
            // A proof with faster steps could hide that time stops, which a complete search in lockstep would show.
            // This precedes the next arm, because no proof is confirmed until that search is complete.
            Status::Unconfirmed(_) if board.awaits_lockstep() => {
                need(Aim::Proof, Width::Lockstep, None)
            }
            // The proof could be vacuous in the model, so growing probes look for real executions that exercise the
            // property. This precedes the arms below, which would prove it again. An alternative can reach code that
            // the model never does, so its proof is given up after a while, and the property is treated as open.
            Status::Unconfirmed(proof)
                if !board.searches[proof].0.width.is_alternative()
                    || tried(low) < board.sizes.first_suspension() =>
            {
                need(
                    Aim::Probe,
                    low,
                    Some(8 * tried(low).max(board.sizes.probe() / 4)),
                )
            }
            // Without shortcuts, the programs are searched from the narrowest upwards. The same goes after a shortcut
            // has met an error or needed a restart, since either may be spurious. The arms below assume shortcuts.
            _ if !self.takes_shortcuts || board.has_failed_shortcut => upwards(Aim::Proof),
            // Only a violation can decide the property, and a narrower program has none. The narrowest took over a
            // quarter of the states that such a property gets, so a wider one is not worth trying.
            _ if self.is_unprovable(board, id)
                && largest(board) > UNPROVABLE / 4
                && row.holds_at.is_some() =>
            {
                None
            }
            // The shortcut has used up the states of an unprovable property, but `low` has not, and may have a
            // violation. This precedes the last arm, which would ask for the same shortcut again.
            _ if is_given_up(widest) => upwards(Aim::Counterexample),
            // Nothing says yet whether the property holds. So probes of `low`, which find early violations, alternate
            // with growing turns of the shortcut. If `low` is the widest program, there is no shortcut to take.
            Status::Open | Status::Unconfirmed(_) => {
                let probe = self.probe(board, low).max(tried(widest) / 4);
                if low.can_refute() && tried(low) < probe {
                    need(Aim::Probe, low, Some(probe))
                } else if low == widest {
                    upwards(Aim::Proof)
                } else {
                    let turn = board
                        .sizes
                        .first_turn()
                        .max(tried(widest).saturating_mul(Sizes::GROWTH));
                    need(Aim::Shortcut, widest, Some(turn))
                }
            }
        }
    }

    /// The number of states for the first probe of a version, or 0 if the probe's work would be thrown away.
    fn probe(&self, board: &Board, width: Width) -> usize {
        let asked = board.common.asked;
        let count = asked.iter().count();
        let states = match asked.iter().map(|id| board.programs.widest(id)).max() {
            Some(Width::WithoutPauses) => board
                .sizes
                .probe()
                .min(count * board.sizes.probe_per_property()),
            // Faster steps multiply the values of real counters.
            _ if width == Width::Lockstep
                && board.common.cutoffs.contains(&Cutoff::CounterBound) =>
            {
                board.sizes.large
            }
            widest if widest > Some(width) => board.sizes.probe(),
            _ if self.splits
                && count > 1
                && has_safety(asked.filter(|id| board.rows[&id].status == Status::Open)) =>
            {
                board.sizes.large
            }
            _ => 0,
        };
        // The narrowest version is already large compared with the probe, so a probe of a wider version would not get far.
        let is_in_vain = width > board.programs.narrowest
            && 2 * largest(board) > states.min(board.sizes.large / 2);
        if is_in_vain { 0 } else { states }
    }

    /// Whether the property is optional, and a bound that the search has reached already prevents its proof.
    fn is_unprovable(&self, board: &Board, id: CheckId) -> bool {
        let is_at_bound = matches!(
            board.common.obstacle(id),
            Some(Undecided::Cutoff(
                Cutoff::CounterBound | Cutoff::InFlightBound | Cutoff::FullLink
            ))
        );
        is_at_bound && self.demand.optional.contains(id)
    }

    /// A *decisive* violation answers the check, and the other properties then share a limited number of states. This starts that
    /// budget after such a violation, or subtracts the last search from it.
    pub(super) fn charge(&mut self, board: &Board) {
        let (demand, Some((attempt, found))) = (&mut self.demand, board.searches.last()) else {
            return;
        };
        let is_timed = board.programs.is_timed();
        let has_failed = found
            .violations
            .keys()
            .any(|id| demand.decisive.contains(*id));
        let is_unfinished = found.stop == Stop::Answered && has_safety(found.open());
        if let Some(left) = &mut demand.states_left {
            let spent = found.statistics.states * if is_timed { STATES_PER_ZONE } else { 1 };
            let is_spent = attempt.states == Some(*left) && !has_changed(board);
            *left = if is_spent {
                0
            } else {
                left.saturating_sub(spent)
            };
        } else if has_failed && attempt.can_refute() {
            // The zone engine continues by itself after a violation, so an unfinished search has already used the budget.
            let is_spent = is_timed && is_unfinished;
            demand.states_left = Some(if is_spent {
                0
            } else {
                demand.states_after_failure
            });
        }
    }
}

/// The size of the largest search of the narrowest program.
fn largest(board: &Board) -> usize {
    let searches = board.searches.iter();
    let narrow = searches.filter(|(attempt, _)| attempt.width == board.programs.narrowest);
    narrow
        .map(|(_, found)| found.statistics.states)
        .max()
        .unwrap_or(0)
}

fn has_safety(asked: CheckSet) -> bool {
    asked.iter().any(|id| !id.is_liveness())
}

/// Whether the last search was complete, or has changed a status.
fn has_changed(board: &Board) -> bool {
    board
        .searches
        .last()
        .is_some_and(|(_, found)| found.stop == Stop::Complete)
        || board
            .rows
            .values()
            .any(|row| row.since == board.searches.len())
}

/// The sort key of a property's next search, where the lowest key goes first. Suspects go first, except for expensive searches for
/// loops. So the verdicts on safety stand if a limit stops the search for those loops.
fn urgency(board: &Board, id: CheckId, need: &Need) -> impl Ord + use<> {
    let is_cheap = !id.is_liveness()
        || !board.programs.is_timed()
            && (need.width == board.programs.narrowest || need.states.is_some());
    let is_suspect = need.aim == Aim::Counterexample;
    (
        !(is_suspect && is_cheap),
        id.is_liveness(),
        is_suspect,
        need.width,
    )
}

/// The largest allowance of states that was not enough to decide a property in this version, since the property got its status.
fn tried(board: &Board, id: CheckId, width: Width) -> usize {
    let searches = board.searches[board.rows[&id].since..].iter();
    let used_up = searches.filter(|(attempt, found)| {
        let is_early =
            matches!(attempt.aim, Aim::Proof | Aim::Shortcut) && found.open() != attempt.asked;
        let is_cut_short = is_early || found.limit().is_some() || found.suspended.is_some();
        attempt.width == width && attempt.asked.contains(id) && !is_cut_short
    });
    used_up
        .filter_map(|(attempt, _)| attempt.states)
        .max()
        .unwrap_or(0)
}

/// Whether the search that gave the property its status was a shortcut.
fn is_from_shortcut(board: &Board, id: CheckId) -> bool {
    let earlier = &board.searches[..board.rows[&id].since];
    earlier
        .last()
        .is_some_and(|(attempt, _)| attempt.aim == Aim::Shortcut)
}

/// Whether a limit has stopped a search, and whether a narrower program may still fit within it.
fn limits(board: &Board) -> (bool, bool) {
    let stopped = board
        .searches
        .iter()
        .filter_map(|(attempt, found)| Some((attempt.aim, found.limit()?)));
    match Vec::from_iter(stopped)[..] {
        [] => (false, false),
        [(Aim::Shortcut, limit)] => (true, limit.is_size()),
        _ => (true, false),
    }
}

#[cfg(test)]
mod tests;
