//! Restores the deadlines that acceleration lifted from a path, by inserting rounds of the busy loops.
//!
//! This is an exact zone search that may only take the path's next edge or an edge of one of its busy loops.
//!
//! A *busy loop* is a cycle that one thread can run alone, such as polling, and a *round* is one pass through that cycle. An
//! *accelerated* path leaves those rounds out: it *lifts* (ignores) the deadline for the thread's next step instead. An *exact*
//! path obeys all deadlines. A *location* is a state of the model without the ages of its timers, and an *edge* is a step from one
//! location to the next. A *zone* is a set of possible ages of the timers. An *anchor* is a position of the path that the caller
//! needs to find again in the result.

use std::borrow::Cow;
use std::cmp::Reverse;
use std::collections::HashMap;

use fencepost_document::collections::IntoTree;
use fencepost_language::program::ThreadId;
use fencepost_language::program::timing::Nanos;
use fencepost_semantics::interpreter::Event;
use fencepost_semantics::interpreter::timed::Site;

use super::abstraction::Abstraction;
use super::automaton::{Automaton, INITIAL};
use super::dbm::{Window, Zone, subsumes};
use super::edge::{EdgeId, LocationId};
use super::label::Label;
use super::paths::Paths;
use super::rates::Rates;
use super::times::Constraints;
use super::{busy_waits, repetition};
use crate::hints::{Clocks, Loops};

/// The search gives up after this many zones.
const MAX_ZONES: usize = 500_000;

/// The search also gives up after this many zones that get neither further along the path nor later in time.
const MAX_BACKTRACKING: usize = 5_000;

/// A new zone is only compared with this many recent ones of its location.
const RECENT: usize = 8;

/// Chooses the times before which the edges of a path are not taken.
type EarliestTimes = fn(&mut Automaton, &[EdgeId], &Clocks, Loops) -> Option<Vec<Nanos>>;

/// A path that was found with acceleration.
pub(super) struct Accelerated<'a> {
    pub(super) path: &'a [EdgeId],
    pub(super) loops: Loops,
    /// The positions of the edges that must start in their original location.
    pub(super) anchors: &'a [usize],
    /// Where the result may end.
    pub(super) is_goal: &'a dyn Fn(&Automaton, LocationId) -> bool,
}

impl Accelerated<'_> {
    /// An exact path, and the positions of the anchors in it.
    pub(super) fn unroll(
        &self,
        automaton: &mut Automaton,
        clocks: &Clocks,
    ) -> Option<(Vec<EdgeId>, Vec<usize>)> {
        if Constraints::of(automaton, self.path, clocks, Loops::None)
            .solve_with(1)
            .is_some()
        {
            return Some((self.path.to_vec(), self.anchors.to_vec()));
        }
        // The shortest waits can leave no room for whole rounds.
        if automaton.options.is_shrinking
            && let Some(found) = self.fill_waits(automaton, clocks, busy_waits::shortest_times)
        {
            return Some(found);
        }
        self.fill_waits(automaton, clocks, |automaton, path, clocks, loops| {
            Constraints::of(automaton, path, clocks, loops).solve_with(1)
        })
    }

    fn fill_waits(
        &self,
        automaton: &mut Automaton,
        clocks: &Clocks,
        times: EarliestTimes,
    ) -> Option<(Vec<EdgeId>, Vec<usize>)> {
        let earliest = times(automaton, self.path, clocks, self.loops)?;
        for aligns in [false, true] {
            let repetitions =
                repetition::for_long_waits(automaton, self.path, &earliest, clocks, aligns);
            if repetitions.is_empty() {
                break;
            }
            let mut path = self.path.to_vec();
            repetitions
                .iter()
                .rev()
                // Each repetition is a position and the edge to insert there.
                .for_each(|it| path.insert(it.0, it.1));
            let moved = |anchor: &usize| anchor + repetitions.partition_point(|it| it.0 < *anchor);
            let shortened = Accelerated {
                path: &path,
                anchors: &Vec::from_iter(self.anchors.iter().map(moved)),
                ..*self
            };
            if let Some(found) = shortened.insert_rounds(automaton, clocks, times) {
                return Some(found);
            }
        }
        self.insert_rounds(automaton, clocks, times)
    }

    fn insert_rounds(
        &self,
        automaton: &mut Automaton,
        clocks: &Clocks,
        times: EarliestTimes,
    ) -> Option<(Vec<EdgeId>, Vec<usize>)> {
        let earliest = times(automaton, self.path, clocks, self.loops)?;
        let insertable = self.insertable(automaton);
        let exact = Abstraction::with_rates(Loops::None, Rates::Fixed(clocks.rates.clone()));
        // The extra clock is absolute time.
        let absolute = Window::until(earliest[self.path.len()]);
        let (mut paths, mut positions) = (Paths::default(), vec![0]);
        // The search continues with the node that is furthest along the path, and then with the latest in time.
        let mut waiting = [(
            (0, 0, Reverse(paths.add(None))),
            (INITIAL, exact.initial(automaton, 1)),
        )]
        .into_map();
        let mut stored: HashMap<(usize, LocationId), Vec<Zone>> = HashMap::new();
        let (mut furthest, mut backtracked) = ((0, 0), 0);
        while let Some(((position, time, Reverse(node)), (at, zone))) = waiting.pop_last() {
            if (position == self.path.len() || self.anchors.is_empty())
                && (self.is_goal)(automaton, at)
            {
                let links = paths.links(node);
                let anchors = self
                    .anchors
                    .iter()
                    .map(|anchor| links.partition_point(|it| positions[it.0] <= *anchor) - 1);
                return Some((paths.to(node), anchors.collect()));
            }
            backtracked = if (position, time) > furthest
                && position < self.path.len()
                && time <= absolute.min
            {
                0
            } else {
                backtracked + 1
            };
            furthest = furthest.max((position, time));
            if paths.len() > MAX_ZONES || backtracked > MAX_BACKTRACKING {
                return None;
            }
            let mut successors = Vec::new();
            let next = self.path.get(position).copied();
            let repeats =
                next.and_then(|it| Some((it, automaton.edges[it].event.as_repetition()?)));
            if let Some((next, length)) = repeats {
                if automaton.edges[next].from == at {
                    let Some(end) = repetition::end(automaton, &exact, at, &zone, length) else {
                        // It is too late for the repetition, and further rounds would not help.
                        continue;
                    };
                    let end = repetition::with_new_steps(automaton, at, end, length);
                    successors.extend(
                        end.map(|it| (position + 1, (next, exact.follow(automaton, next, &it)))),
                    );
                }
            } else if let Some(next) = next
                && (automaton.edges[next].from == at || !self.anchors.contains(&position))
                && let Some(zone) = Zone::at_least(
                    Cow::Borrowed(&zone),
                    zone.clocks() - 1,
                    earliest[position + 1],
                )
            {
                let label = Label::of(automaton, next);
                let all = exact
                    .successors(automaton, at, &zone, &|_, _| true)
                    .into_iter();
                successors.extend(
                    all.filter(|it| Label::of(automaton, it.0) == label)
                        .map(|it| (position + 1, it)),
                );
            }
            let all = exact
                .successors(automaton, at, &zone, &|_, _| true)
                .into_iter();
            successors.extend(
                all.filter(|it| insertable[position].contains(&Label::of(automaton, it.0)))
                    .map(|it| (position, it)),
            );
            for (position, (edge, zone)) in successors {
                let to = automaton.edges[edge].to;
                let mut windows = exact.windows(automaton, to).to_vec();
                windows.push(absolute);
                let recent = stored.entry((position, to)).or_default();
                if !recent.iter().any(|known| subsumes(known, &zone, &windows)) {
                    recent.truncate(RECENT - 1);
                    recent.insert(0, zone.clone());
                    positions.push(position);
                    let key = (
                        position,
                        zone.latest(zone.clocks() - 1),
                        Reverse(paths.add(Some((node, edge)))),
                    );
                    waiting.insert(key, (to, zone));
                }
            }
        }
        None
    }

    /// For each position, the edges of the loops in which threads have been since their last edge on the path.
    fn insertable(&self, automaton: &mut Automaton) -> Vec<Vec<Label>> {
        let mut open: Vec<(ThreadId, Label)> = Vec::new();
        let mut insertable = Vec::new();
        for edge in self.path {
            let at = automaton.edges[*edge].from;
            for timer in 0..automaton.timers(at).len() {
                let Site::Step(thread) = automaton.timers(at)[timer].site else {
                    continue;
                };
                for edge in automaton.cheapest_loop(at, thread, self.loops) {
                    let entry = (thread, Label::of(automaton, edge));
                    if !open.contains(&entry) {
                        open.push(entry);
                    }
                }
            }
            insertable.push(open.iter().map(|it| it.1.clone()).collect());
            if let Event::Act { thread, .. } = automaton.edges[*edge].event {
                open.retain(|it| it.0 != thread);
            }
        }
        insertable.push(open.into_iter().map(|it| it.1).collect());
        insertable
    }
}
