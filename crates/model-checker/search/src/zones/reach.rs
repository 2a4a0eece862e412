//! Forward reachability over zones, as a fixed point. It keeps no paths.
//!
//! A *location* is a state of a model with real durations, without the ages of its timers. A *zone* is a set of such ages. One
//! zone *subsumes* another if it allows everything that the other allows. The search adds the successors of each zone until every new
//! zone is subsumed by a stored zone.
//!
//! An `Abstraction` chooses the over-approximation in which successors are computed. Time is normally measured in *true time*. With
//! drifting clocks, a search can instead measure it on one clock, the *reference*.

use std::borrow::Cow;
use std::collections::{BTreeMap, BTreeSet, HashMap, VecDeque};
use std::rc::Rc;

use fencepost_language::program::ThreadId;
use fencepost_semantics::interpreter::Event;
use smallvec::SmallVec;

use super::abstraction::Abstraction;
use super::automaton::{Automaton, INITIAL};
use super::dbm::{self, Zone};
use super::edge::{Edge, EdgeId, LocationId};
use crate::Progress;
use crate::turn::Size;

/// How the zones of one location are combined.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Join {
    /// Into their convex hull. This over-approximates, and makes the order of independent events irrelevant.
    Hull,
    /// Into the set of the zones that no other zone subsumes.
    Union,
}

/// A zone, and what keeps it from being joined with others.
#[derive(Clone)]
pub(super) struct Part {
    zone: Zone,
    /// In a model that allows only one pause, the thread that this pause has stopped. A hull of zones with different such threads
    /// would let two clients be late at the same time.
    delayed: Option<ThreadId>,
    /// The clock on which its time is measured, unless that is true time.
    reference: Option<u8>,
}

/// The zones that have been reached so far.
pub(super) struct Reach {
    pub(super) abstraction: Abstraction,
    join: Join,
    /// The zones of each location. Each is a pair of the part (`.0`) and whether it still waits to be explored (`.1`).
    stored: HashMap<LocationId, SmallVec<(Part, bool), 1>, foldhash::fast::FixedState>,
    /// The finished search that this search continues. Its zones are copied when their location is reached again.
    earlier: Option<Rc<Reach>>,
    /// Whether new locations with few timers come first. That finds violations sooner, because most need little
    /// concurrency. Breadth-first order reaches the fixed point in fewer steps.
    pub(super) prefers_few_timers: bool,
    /// The locations with waiting zones, by priority. The lowest key goes first.
    waiting: BTreeMap<usize, VecDeque<LocationId>>,
    /// See [`Hints::revisits_last`](crate::Hints::revisits_last).
    pub(super) revisits_last: bool,
    /// With that hint, the known locations whose zones have grown.
    revisits: BTreeSet<LocationId>,
    /// For each edge, whether the search has taken it.
    taken: Vec<bool>,
    /// Each edge that was taken in the time of a clock, with the number of that clock in its source.
    pub(super) references: BTreeSet<(EdgeId, u8)>,
    /// The number of stored zones.
    pub(super) zones: usize,
    /// An upper bound on the number of pairs of zones that were tested for subsumption.
    pub(super) comparisons: u64,
}

impl Reach {
    pub(super) fn new(abstraction: Abstraction, join: Join) -> Reach {
        Reach {
            abstraction,
            join,
            stored: HashMap::default(),
            earlier: None,
            prefers_few_timers: false,
            waiting: BTreeMap::new(),
            revisits_last: false,
            revisits: BTreeSet::new(),
            taken: Vec::new(),
            references: BTreeSet::new(),
            zones: 0,
            comparisons: 0,
        }
    }

    pub(super) fn from_initial(
        automaton: &mut Automaton,
        abstraction: Abstraction,
        join: Join,
    ) -> Reach {
        let initial = abstraction.initial(automaton, 0);
        let mut reach = Reach::new(abstraction, join);
        reach.add(automaton, INITIAL, initial);
        reach
    }

    /// Continues a finished search, after deadlines have been extended in some of its locations.
    pub(super) fn resumed(
        automaton: &mut Automaton,
        earlier: &Rc<Reach>,
        extended: impl Iterator<Item = LocationId>,
    ) -> Reach {
        let mut reach = Reach::new(earlier.abstraction.clone(), earlier.join);
        reach.earlier = Some(Rc::clone(earlier));
        for at in extended {
            automaton.note_growth();
            for mut part in earlier.parts_at(at).cloned() {
                part.zone = reach.abstraction.wait(automaton, at, part.zone);
                reach.add_part(automaton, at, part);
            }
        }
        reach
    }

    /// A complete search from the initial state, along the edges that `allows` accepts.
    pub(super) fn complete(
        automaton: &mut Automaton,
        abstraction: Abstraction,
        join: Join,
        allows: &dyn Fn(EdgeId, &Edge) -> bool,
    ) -> Reach {
        let mut reach = Reach::from_initial(automaton, abstraction, join);
        while reach.next(automaton, allows).is_some() {}
        reach
    }

    pub(super) fn size(&self) -> Size {
        Size {
            states: self.zones,
            frontier: self.waiting.values().map(VecDeque::len).sum::<usize>() + self.revisits.len(),
        }
    }

    pub(super) fn has_reached(&self, at: LocationId) -> bool {
        self.stored.contains_key(&at)
    }

    pub(super) fn zones_at(&self, at: LocationId) -> impl Iterator<Item = &Zone> {
        self.parts_at(at).map(|it| &it.zone)
    }

    pub(super) fn parts_at(&self, at: LocationId) -> impl Iterator<Item = &Part> {
        self.stored.get(&at).into_iter().flatten().map(|it| &it.0)
    }

    pub(super) fn has_taken(&self, edge: EdgeId) -> bool {
        self.taken.get(edge) == Some(&true)
    }

    pub(super) fn taken(&self) -> impl Iterator<Item = EdgeId> {
        (0..self.taken.len()).filter(|it| self.taken[*it])
    }

    /// Forgets that it has taken any edge outside `edges`.
    pub(super) fn keep_taken(&mut self, edges: &BTreeSet<EdgeId>) {
        for (edge, is_taken) in self.taken.iter_mut().enumerate() {
            *is_taken &= edges.contains(&edge);
        }
    }

    /// Adds a zone, unless a stored zone subsumes it.
    pub(super) fn add(&mut self, automaton: &Automaton, at: LocationId, zone: Zone) {
        let (delayed, reference) = (None, self.abstraction.rates.reference());
        self.add_part(
            automaton,
            at,
            Part {
                zone,
                delayed,
                reference,
            },
        );
    }

    /// The abstraction in which a part's zone is meant.
    fn abstraction_of(&self, part: &Part) -> Cow<'_, Abstraction> {
        let own = part.reference.map(|it| self.abstraction.measured_on(it));
        own.map_or(Cow::Borrowed(&self.abstraction), Cow::Owned)
    }

    fn add_part(&mut self, automaton: &Automaton, at: LocationId, mut part: Part) {
        let windows = self.abstraction_of(&part).windows(automaton, at);
        let subsumes = |one: &Part, other: &Part| {
            one.reference == other.reference && dbm::subsumes(&one.zone, &other.zone, &windows)
        };
        let stored = self.stored.entry(at).or_insert_with(|| {
            let earlier = self.earlier.as_ref().and_then(|it| it.stored.get(&at));
            self.zones += earlier.map_or(0, SmallVec::len);
            earlier.cloned().unwrap_or_default()
        });
        self.comparisons += stored.len() as u64;
        crate::meter::count_comparisons(stored.len() as u64);
        if stored.iter().rev().any(|it| subsumes(&it.0, &part)) {
            return;
        }
        if self.join == Join::Hull {
            let kind = (part.delayed, part.reference);
            let alike = stored
                .iter()
                .filter(|it| (it.0.delayed, it.0.reference) == kind);
            alike.for_each(|it| part.zone.join(&it.0.zone));
        }
        // The location is queued unless it already has a waiting zone, and therefore is in the queue.
        if stored.iter().all(|it| !it.1) {
            if self.revisits_last && !stored.is_empty() {
                self.revisits.insert(at);
            } else {
                let goes_by_timers = self.prefers_few_timers && stored.is_empty();
                let key = if goes_by_timers {
                    part.zone.clocks()
                } else {
                    usize::MAX
                };
                self.waiting.entry(key).or_default().push_back(at);
            }
        }
        self.zones -= stored.len();
        stored.retain(|it| !subsumes(&part, &it.0));
        stored.push((part, true));
        self.zones += stored.len();
    }

    /// Adds the successors of a zone along the edges that `allows` accepts.
    pub(super) fn expand(
        &mut self,
        automaton: &mut Automaton,
        at: LocationId,
        part: &Part,
        allows: &dyn Fn(EdgeId, &Edge) -> bool,
    ) {
        let progress = Progress {
            states: self.zones,
            depth: 0,
            waiting: self.size().frontier,
        };
        crate::cancel::report(progress, false);
        let abstraction = self.abstraction_of(part).into_owned();
        let successors = abstraction.successors(automaton, at, &part.zone, allows);
        self.taken.resize(automaton.edges.len(), false);
        for (edge, zone) in successors {
            self.taken[edge] = true;
            self.references.extend(part.reference.map(|it| (edge, it)));
            let reference = abstraction.renamed(automaton, edge).rates.reference();
            let edge = &automaton.edges[edge];
            let delayed = delayed_after(automaton, edge, part.delayed);
            self.add_part(
                automaton,
                edge.to,
                Part {
                    zone,
                    delayed,
                    reference,
                },
            );
        }
    }

    /// Explores the next location that has waiting zones.
    pub(super) fn next(
        &mut self,
        automaton: &mut Automaton,
        allows: &dyn Fn(EdgeId, &Edge) -> bool,
    ) -> Option<LocationId> {
        let at = self.pop()?;
        self.explore(automaton, at, allows);
        Some(at)
    }

    /// Takes the next location from the queue. It is not queued again until it has been explored.
    pub(super) fn pop(&mut self) -> Option<LocationId> {
        let next = self.waiting.values_mut().find_map(VecDeque::pop_front);
        next.or_else(|| self.revisits.pop_first())
    }

    /// Adds the successors of a location's waiting zones.
    pub(super) fn explore(
        &mut self,
        automaton: &mut Automaton,
        at: LocationId,
        allows: &dyn Fn(EdgeId, &Edge) -> bool,
    ) {
        let stored = self.stored.entry(at).or_default().iter_mut();
        let parts: SmallVec<Part, 2> = stored
            .filter_map(|it| std::mem::take(&mut it.1).then(|| it.0.clone()))
            .collect();
        parts
            .iter()
            .for_each(|part| self.expand(automaton, at, part, allows));
    }
}

/// The value of [`Part::delayed`] after an edge.
fn delayed_after(automaton: &Automaton, edge: &Edge, before: Option<ThreadId>) -> Option<ThreadId> {
    let program = automaton.program();
    let thread = match (
        edge.then.as_ref().unwrap_or(&edge.event),
        &program.adversary.pauses[..],
    ) {
        (Event::Pause(target), [rule]) if rule.count == Some(1) => {
            program.threads_paused_by(*target).next()?
        }
        _ => before?,
    };
    let symmetry = automaton.symmetry.as_ref();
    Some(symmetry.map_or(thread, |it| it.thread(&edge.permutation, thread)))
}
