//! Forward reachability over zones, as a fixed point. It keeps no paths.

use std::collections::{BTreeMap, HashMap, VecDeque};

use fencepost_language::program::ThreadId;
use fencepost_semantics::interpreter::Event;
use smallvec::SmallVec;

use super::automaton::{Automaton, Edge, EdgeId, INITIAL, LocationId};
use super::dbm::Zone;
use super::successor::Abstraction;
use crate::Progress;

/// How the zones of one location are combined.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Join {
    /// Into their convex hull. This over-approximates, and makes the order of independent events irrelevant.
    Hull,
    /// Into the set of those that no other subsumes.
    Union,
}

/// A zone, and what keeps it from being joined with others.
#[derive(Clone)]
pub(super) struct Part {
    zone: Zone,
    /// A thread that the only pause has stopped. A hull across these would let two clients be late at once.
    delayed: Option<ThreadId>,
}

/// The zones that have been reached so far.
pub(super) struct Reach {
    pub(super) abstraction: Abstraction,
    join: Join,
    /// Each zone, and whether it waits to be explored.
    stored: HashMap<LocationId, SmallVec<[(Part, bool); 1]>, foldhash::fast::FixedState>,
    /// Whether new locations with few timers come first. That finds violations sooner, because most need little
    /// concurrency. Breadth-first order reaches the fixed point in fewer steps.
    pub(super) prefers_few_timers: bool,
    /// The locations with waiting zones, by priority.
    waiting: BTreeMap<usize, VecDeque<LocationId>>,
    taken: Vec<bool>,
    pub(super) zones: usize,
}

impl Reach {
    pub(super) fn new(abstraction: Abstraction, join: Join) -> Reach {
        Reach {
            abstraction,
            join,
            stored: HashMap::default(),
            prefers_few_timers: false,
            waiting: BTreeMap::new(),
            taken: Vec::new(),
            zones: 0,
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

    /// Adds a zone, unless a known one subsumes it.
    pub(super) fn add(&mut self, automaton: &Automaton, at: LocationId, zone: Zone) {
        let delayed = None;
        self.add_part(automaton, at, Part { zone, delayed });
    }

    fn add_part(&mut self, automaton: &Automaton, at: LocationId, mut part: Part) {
        let windows = self.abstraction.windows(automaton, at);
        let stored = self.stored.entry(at).or_default();
        if stored
            .iter()
            .rev()
            .any(|it| it.0.zone.subsumes(&part.zone, &windows))
        {
            return;
        }
        if self.join == Join::Hull {
            let alike = stored.iter().filter(|it| it.0.delayed == part.delayed);
            alike.for_each(|it| part.zone.join(&it.0.zone));
        }
        if stored.iter().all(|it| !it.1) {
            let key = match self.prefers_few_timers && stored.is_empty() {
                true => part.zone.clocks(),
                false => usize::MAX,
            };
            self.waiting.entry(key).or_default().push_back(at);
        }
        self.zones -= stored.len();
        stored.retain(|it| !part.zone.subsumes(&it.0.zone, &windows));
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
            waiting: self.waiting.values().map(VecDeque::len).sum(),
        };
        crate::cancel::report(progress, false);
        let successors = self
            .abstraction
            .successors(automaton, at, &part.zone, allows);
        self.taken.resize(automaton.edges.len(), false);
        for (edge, zone) in successors {
            self.taken[edge] = true;
            let edge = &automaton.edges[edge];
            let delayed = delayed_after(automaton, edge, part.delayed);
            self.add_part(automaton, edge.to, Part { zone, delayed });
        }
    }

    /// Explores the next location that has waiting zones.
    pub(super) fn next(
        &mut self,
        automaton: &mut Automaton,
        allows: &dyn Fn(EdgeId, &Edge) -> bool,
    ) -> Option<LocationId> {
        let at = self.waiting.values_mut().find_map(VecDeque::pop_front)?;
        let stored = self.stored.entry(at).or_default().iter_mut();
        let parts: SmallVec<[Part; 2]> = stored
            .filter_map(|it| std::mem::take(&mut it.1).then(|| it.0.clone()))
            .collect();
        parts
            .iter()
            .for_each(|part| self.expand(automaton, at, part, allows));
        Some(at)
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
