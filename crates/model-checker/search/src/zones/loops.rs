//! Detection of busy loops: cycles that one thread can run alone without changing the location.
//!
//! Each round of such a loop lets only a little more time pass, so an exact search needs one zone per round. The
//! search therefore lifts the thread's step deadline in that location. Lifting a deadline only adds behaviour, so
//! this module affects speed and never soundness.
//!
//! A *location* is a state of the model without the ages of its timers, and an *edge* is a step from one location to the next. A
//! *zone* is a set of possible ages of the timers. The *step deadline* is the timer within which a thread must take its next step,
//! and to *lift* it is to ignore it. A value of `Loops` is a level that says which loops count, such as only the loops without
//! faults.

use std::collections::VecDeque;

use fencepost_language::program::ThreadId;
use fencepost_semantics::interpreter::Event;
use fencepost_semantics::interpreter::timed::Site;
use smallvec::SmallVec;

use super::acceleration::Looping;
use super::automaton::Automaton;
use super::dbm::Kind;
use super::edge::{EdgeId, LocationId};
use super::rates::Rates;
use crate::hints::Loops;

/// The most locations that the search for one loop visits.
const MAX_VISITED: usize = 48;

impl Automaton {
    /// Whether a timer is a deadline that the search ignores. Once a deadline is lifted, it stays lifted.
    pub(super) fn is_lifted(&mut self, at: LocationId, timer: usize, loops: Loops) -> bool {
        self.lifts(at, self.windows(at, &Rates::Any)[timer].kind, loops)
    }

    /// Whether the search ignores the deadline of a timer of this kind in a location.
    #[inline]
    pub(super) fn lifts(&mut self, at: LocationId, kind: Kind, loops: Loops) -> bool {
        match kind {
            Kind::Step(thread) if loops != Loops::None => {
                self.is_busy(at, thread, self.level(thread, loops))
            }
            _ => false,
        }
    }

    fn is_busy(&mut self, at: LocationId, thread: ThreadId, loops: Loops) -> bool {
        // Each entry of the cache is a thread, a level, and what is known about that thread's loop at that level.
        let known = self
            .loop_cache(at)
            .iter()
            .position(|it| (it.0, it.1) == (thread, loops));
        let entry = known.unwrap_or_else(|| {
            let code = self.program().threads[thread].code;
            let pc = self.pc(at, thread);
            let statement = self.loop_history.number((code, pc, loops));
            self.loop_cache(at)
                .push((thread, loops, Looping::Unsearched(statement)));
            self.loop_cache(at).len() - 1
        });
        let statement = match self.loop_cache(at)[entry].2 {
            Looping::Known(is_busy) => return is_busy,
            Looping::Unsearched(statement) => statement,
        };
        if !self.loop_history.is_promising(statement) {
            return false;
        }
        let is_busy = self.busy_loop(at, thread, loops).is_some();
        if is_busy {
            self.loop_history.note_loop(statement);
        }
        self.loop_cache(at)[entry].2 = Looping::Known(is_busy);
        is_busy
    }

    /// The level that applies to a thread. The loops of a reliable thread must not have faults.
    fn level(&self, thread: ThreadId, loops: Loops) -> Loops {
        if self.options.reliable.contains(&thread) {
            loops.min(Loops::WithoutFaults)
        } else {
            loops
        }
    }

    /// Returns a busy loop, without faults if such a loop exists. The result is empty if there is no loop.
    pub(super) fn cheapest_loop(
        &mut self,
        at: LocationId,
        thread: ThreadId,
        loops: Loops,
    ) -> Vec<EdgeId> {
        let mut levels = [loops.min(Loops::WithoutFaults), self.level(thread, loops)].into_iter();
        let found = levels.find_map(|it| self.busy_loop(at, thread, it));
        found.unwrap_or_default()
    }

    /// A cycle of one thread through a location, which leaves all other timers running.
    pub(super) fn busy_loop(
        &mut self,
        start: LocationId,
        thread: ThreadId,
        loops: Loops,
    ) -> Option<Vec<EdgeId>> {
        if loops == Loops::None {
            return None;
        }
        let is_kept = |site: Site| {
            site.thread() != Some(thread) && !matches!(site, Site::Step(_) | Site::Handler(..))
        };
        let timers = self.timers(start);
        let kept: SmallVec<usize, 8> = (0..timers.len())
            .filter(|it| is_kept(timers[*it].site))
            .collect();
        let mut visited = vec![start];
        let mut waiting = VecDeque::from([(start, thread, kept, Vec::new())]);
        while let Some((at, thread, kept, path)) = waiting.pop_front() {
            for action in self.next_actions(at, thread, loops, at == start) {
                for id in self.edges_of(at, action) {
                    let edge = &self.edges[id];
                    let kept = kept.iter().map(|it| edge.carry(*it)).collect::<Option<_>>();
                    let Some(kept) = kept.filter(|_| edge.faults == 0 || loops == Loops::All)
                    else {
                        continue;
                    };
                    let path = [&path[..], &[id]].concat();
                    if edge.to == start {
                        return Some(path);
                    }
                    if visited.len() < MAX_VISITED && !visited.contains(&edge.to) {
                        visited.push(edge.to);
                        let symmetry = self.symmetry.as_ref();
                        let thread =
                            symmetry.map_or(thread, |it| it.thread(&edge.permutation, thread));
                        waiting.push_back((edge.to, thread, kept, path));
                    }
                }
            }
        }
        None
    }

    /// Returns the action that a thread takes next when it runs alone, which is the action with the lowest rank below. With
    /// `may_pause`, the result can also have the thread's pause.
    fn next_actions(
        &self,
        at: LocationId,
        thread: ThreadId,
        loops: Loops,
        may_pause: bool,
    ) -> impl Iterator<Item = usize> + use<> {
        let targets = self.program().pauses_of_thread(thread);
        let has_deadline = self
            .timers(at)
            .iter()
            .any(|it| it.site == Site::Step(thread));
        // The next pause can begin before the thread has to take its step.
        let is_short_gap = |timer: usize| {
            let (timer, timing) = (&self.timers(at)[timer], self.program().timing.as_ref());
            matches!(timer.site, Site::PauseGap(of) if targets.contains(&of))
                && timing.is_some_and(|it| timer.most <= it.step)
        };
        let actions = self.actions(at);
        let ranked = actions.iter().enumerate().filter_map(|(number, action)| {
            let rank = match &action.event {
                Event::Resume(of) if targets.contains(of) => 0,
                _ if loops == Loops::All
                    && !may_pause
                    && action.guard.is_some_and(is_short_gap) =>
                {
                    0
                }
                event if self.thread(at, event, action.guard) != Some(thread) => return None,
                Event::Deliver { .. } | Event::Proceed { .. } => 1,
                Event::Act { .. } => has_deadline.then_some(2)?,
                _ => (loops > Loops::WithoutWaits).then_some(3)?,
            };
            Some((rank, number))
        });
        let pause = actions
            .iter()
            .position(|it| matches!(it.event, Event::Pause(of) if targets.contains(&of)));
        ranked
            .min()
            .map(|it| it.1)
            .into_iter()
            .chain(pause.filter(|_| may_pause && loops == Loops::All))
    }
}
