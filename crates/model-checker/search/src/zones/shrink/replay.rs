//! Replays an edited counterexample of a timed model, to find out whether it still reaches its goal, such as a violation.
//!
//! A counterexample is shrunk by editing its *script*, which is a list with one *entry* for each event. After an edit, an entry may
//! need events that the script does not have, or may have become impossible. The replay inserts the events that the next entry needs,
//! and skips impossible entries. It never inserts a fault and never backtracks over an entry, so its cost is linear in the length of
//! the script.
//!
//! - A *location* is a state of the model without the ages of its timers. A *zone* is a set of possible ages of those timers, so the
//!   replay can follow a path without choosing concrete times.
//! - An *action* is an event that a location offers, and its *guard* is the timer that the event waits for. An action has one *edge*
//!   to another location for each of its outcomes.
//! - A *rule* is a `when` block of a service, which the service runs by itself.

use std::collections::{BTreeMap, VecDeque};

use fencepost_document::collections::OrderBy;
use fencepost_language::program::ThreadId;
use fencepost_language::program::timing::Nanos;
use fencepost_semantics::interpreter::{Event, runs_action};

use super::script::{ActionKey, Entry, Script, has_deadline, share_client};
use crate::hints::Loops;
use crate::zones::abstraction::Abstraction;
use crate::zones::automaton::{Action, Automaton, INITIAL};
use crate::zones::dbm::Zone;
use crate::zones::edge::{EdgeId, LocationId};
use crate::zones::paths::{Paths, Visited};
use crate::zones::rates::Rates;

/// The largest number of zones that one search for missing events may visit before it gives up.
const MAX_ZONES: usize = 48;

/// The cost of inserting an event of another thread than the entry's. An event of the entry's own thread costs 1, so the search
/// prefers such events.
const OTHER_THREAD: usize = 4;

/// If an inserted event equals one of this many next entries, that entry is removed, because its event has now happened.
const LOOKAHEAD: usize = 8;

/// The largest number of rules and timer expiries that a `Prompt` adds after one entry. A limit is needed because they can start each
/// other forever.
const MAX_PROMPT: usize = 32;

pub(super) struct Replay<'a> {
    automaton: &'a mut Automaton,
    abstraction: Abstraction,
    /// The number of zones that the replay has computed, which measures its effort.
    pub(super) zones: usize,
    pub(super) prompt: Option<Prompt>,
}

/// Asks the replay to take some events as early as possible, without waiting for their entries. Each rule runs as soon as it can, and
/// timers expire directly after one chosen entry.
#[derive(Clone, Copy)]
pub(super) struct Prompt {
    /// The edge of the entry after which timers expire. A timer that a thread waits for expires there only if that entry is a pause.
    pub(super) after: Option<EdgeId>,
    /// Timers that can last longer than this duration are left running.
    pub(super) longest: Nanos,
}

/// Some edges, and the zone after them.
type Continuation = (Vec<EdgeId>, Zone);

impl<'a> Replay<'a> {
    pub(super) fn new(automaton: &'a mut Automaton, script: &Script, loops: Loops) -> Self {
        automaton.options.reliable.clone_from(&script.reliable);
        Replay {
            automaton,
            abstraction: Abstraction::with_rates(loops, Rates::Fixed(script.clocks.rates.clone())),
            zones: 0,
            prompt: None,
        }
    }

    /// Replays the entries, and returns the path if it reaches a goal. `failures` is the number of searches for missing events that
    /// may fail. Each failed search skips its entry.
    pub(super) fn run(
        &mut self,
        entries: &[Entry],
        mut failures: usize,
        is_goal: &dyn Fn(&Automaton, LocationId) -> bool,
    ) -> Option<Vec<EdgeId>> {
        let (mut at, mut zone) = (INITIAL, self.abstraction.initial(self.automaton, 0));
        let (mut path, mut entries) = (Vec::new(), VecDeque::from_iter(entries));
        let (mut prompt, mut previous) = (0, None);
        while !is_goal(self.automaton, at) {
            if prompt < MAX_PROMPT
                && let Some((edge, next)) = self.take_prompt(at, &zone, previous)
            {
                (at, zone, prompt) = (self.automaton.edges[edge].to, next, prompt + 1);
                path.push(edge);
                continue;
            }
            let entry = entries.pop_front()?;
            let is_step = matches!(entry.action, ActionKey::Step(..));
            let is_fault = self.automaton.edges[entry.edge].faults > 0;
            // An entry is obsolete if the message or timer that it refers to has been removed.
            let is_obsolete = !is_step && !is_fault && self.actions(at, entry).is_empty();
            let (edges, next) = match self.take(at, &zone, entry) {
                Some((edge, zone)) => (vec![edge], zone),
                None if entry.omits_fault || is_obsolete && !entries.is_empty() => continue,
                None if failures == 0 => return None,
                None => match self.search(at, &zone, entry) {
                    Some(found) => found,
                    None => {
                        failures -= 1;
                        continue;
                    }
                },
            };
            let (last, inserted) = edges.split_last()?;
            for edge in inserted {
                self.remove_equal(&mut entries, *edge, entry.thread);
            }
            (at, zone) = (self.automaton.edges[*last].to, next);
            (prompt, previous) = (0, Some(entry.edge));
            path.extend(edges);
        }
        Some(path)
    }

    /// Takes a rule or else the end of a timer, as [`Prompt`] says.
    fn take_prompt(
        &mut self,
        at: LocationId,
        zone: &Zone,
        previous: Option<EdgeId>,
    ) -> Option<(EdgeId, Zone)> {
        let (automaton, Prompt { after, longest }) = (&*self.automaton, self.prompt?);
        let after = after.filter(|_| previous == after);
        let is_pause =
            after.is_some_and(|edge| matches!(automaton.edges[edge].event, Event::Pause(_)));
        let actions = automaton.actions(at);
        let is_rule = |action: &usize| {
            let event = &actions[*action].event;
            matches!(event, Event::Serve { .. }) && !runs_action(automaton.program(), event)
        };
        let is_expiry = |action: &usize| {
            let Action { event, guard } = &actions[*action];
            let timer = guard.map(|timer| &automaton.timers(at)[timer]);
            after.is_some()
                && event.as_time().is_some()
                && timer.is_some_and(|timer| {
                    timer.most <= longest && (is_pause || timer.site.thread().is_none())
                })
        };
        let all = 0..actions.len();
        let due = Vec::from_iter(all.clone().filter(is_rule).chain(all.filter(is_expiry)));
        due.into_iter()
            .find_map(|action| self.follow(at, zone, action, None))
    }

    /// Removes the entry whose event has been inserted early. `waiting` is the thread of the entry for which the event was inserted.
    /// No entry of that thread is removed, so its entries keep their order.
    fn remove_equal(
        &self,
        entries: &mut VecDeque<&Entry>,
        edge: EdgeId,
        waiting: Option<ThreadId>,
    ) {
        let inserted = Entry::of(self.automaton, edge);
        let equal = entries.iter().take(LOOKAHEAD).position(|it| {
            it.action == inserted.action
                && it.has_outcome(self.automaton, &self.automaton.edges[edge])
        });
        if let Some(equal) = equal.filter(|_| waiting.is_none() || inserted.thread != waiting) {
            entries.remove(equal);
        }
    }

    /// The actions of a location that an entry can stand for.
    fn actions(&self, at: LocationId, entry: &Entry) -> Vec<usize> {
        let all = self.automaton.actions(at);
        let key = |it: &Action| ActionKey::of(self.automaton, at, &it.event, it.guard);
        Vec::from_iter((0..all.len()).filter(|it| key(&all[*it]) == entry.action))
    }

    /// Takes the edge that an entry stands for, if that is possible without inserting other events.
    fn take(&mut self, at: LocationId, zone: &Zone, entry: &Entry) -> Option<(EdgeId, Zone)> {
        let mut actions = self.actions(at, entry);
        // A link can have several messages with the same outcome.
        let original = self.automaton.edges[entry.edge].event.without_choices();
        actions.order_by(|it| self.automaton.actions(at)[*it].event != original);
        let mut actions = actions.into_iter();
        actions.find_map(|it| self.follow(at, zone, it, Some(entry)))
    }

    /// Takes the edge of an action that has an entry's outcome. Without an entry, it takes the action's first edge that has no fault.
    fn follow(
        &mut self,
        at: LocationId,
        zone: &Zone,
        action: usize,
        entry: Option<&Entry>,
    ) -> Option<(EdgeId, Zone)> {
        crate::cancel::checkpoint();
        let automaton = &mut *self.automaton;
        let guard = automaton.actions(at)[action].guard;
        let enabled = self.abstraction.enable(automaton, at, guard, zone)?;
        self.zones += 1;
        let edge = automaton.edges_of(at, action).find(|it| {
            let edge = &automaton.edges[*it];
            entry.map_or(edge.faults == 0, |it| it.has_outcome(automaton, edge))
        })?;
        Some((edge, self.abstraction.follow(automaton, edge, &enabled)))
    }

    /// Searches for the cheapest sequence of events that makes an entry possible. The result ends with the entry's own edge.
    fn search(&mut self, start: LocationId, zone: &Zone, entry: &Entry) -> Option<Continuation> {
        let mut paths = Paths::default();
        let mut zones = vec![zone.clone()];
        let mut visited = Visited::default();
        let windows = self.abstraction.windows(self.automaton, start);
        visited.insert(start, zone, &windows);
        let root = paths.add(None);
        // An action is executed only when it is the cheapest one left.
        let mut waiting = BTreeMap::new();
        let first = self.insertable(start, entry).into_iter();
        waiting.extend(first.map(|(action, cost)| ((cost, root, action), start)));
        while paths.len() < MAX_ZONES {
            let ((cost, parent, action), from) = waiting.pop_first()?;
            let Some((edge, zone)) = self.follow(from, &zones[parent], action, None) else {
                continue;
            };
            let at = self.automaton.edges[edge].to;
            if !visited.insert(at, &zone, &self.abstraction.windows(self.automaton, at)) {
                continue;
            }
            let node = paths.add(Some((parent, edge)));
            if let Some((last, zone)) = self.take(at, &zone, entry) {
                return Some(([paths.to(node), vec![last]].concat(), zone));
            }
            zones.push(zone);
            let next = self.insertable(at, entry).into_iter();
            waiting.extend(next.map(|(action, more)| ((cost + more, node, action), at)));
        }
        None
    }

    /// The actions that may be inserted before an entry, each with its cost. Other clients take only the steps that
    /// are due, and a thread's messages arrive in one order.
    fn insertable(&self, at: LocationId, entry: &Entry) -> Vec<(usize, usize)> {
        let automaton = &*self.automaton;
        let (mut all, mut receivers) = (Vec::new(), Vec::new());
        for (number, action) in automaton.actions(at).iter().enumerate() {
            let thread = automaton.thread(at, &action.event, action.guard);
            let is_insertable = match action.event {
                Event::Act { thread, .. } => {
                    has_deadline(automaton, at, thread)
                        || share_client(automaton, [Some(thread), entry.thread])
                }
                Event::Deliver { .. } => {
                    let is_first = !receivers.contains(&thread);
                    receivers.push(thread);
                    is_first
                }
                Event::Jump { .. }
                | Event::Pause(_)
                | Event::Fault { .. }
                | Event::Restart { .. }
                | Event::Crash(_)
                | Event::Part { .. }
                | Event::Begin { .. } => false,
                _ => !runs_action(automaton.program(), &action.event),
            };
            let cost = if thread == entry.thread {
                1
            } else {
                OTHER_THREAD
            };
            all.extend(is_insertable.then_some((number, cost)));
        }
        all
    }
}
