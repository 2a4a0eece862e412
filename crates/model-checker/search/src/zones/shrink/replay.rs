//! Follows an edited script with zones. It inserts the events that the next entry needs, and skips impossible entries.
//!
//! It never inserts a fault and never backtracks over an entry, so its cost is linear in the length of the script.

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

/// The zones that one search for missing events may use.
const MAX_ZONES: usize = 48;

/// In that search, an event of another thread counts as this many of the entry's own.
const OTHER_THREAD: usize = 4;

/// An inserted event replaces an equal one among this many next entries.
const LOOKAHEAD: usize = 8;

/// At most this many rules and timers are taken promptly after one entry. They can start each other for ever.
const MAX_PROMPT: usize = 32;

pub(super) struct Replay<'a> {
    automaton: &'a mut Automaton,
    abstraction: Abstraction,
    /// The zones that it has computed.
    pub(super) zones: usize,
    pub(super) prompt: Option<Prompt>,
}

/// Lets each rule run as soon as it can, and timers end after one entry.
#[derive(Clone, Copy)]
pub(super) struct Prompt {
    /// The edge of that entry. Unless it is a pause, the timers of threads go on.
    pub(super) after: Option<EdgeId>,
    /// Longer timers go on too.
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

    /// A path to a goal. At most `failures` searches for missing events may be in vain.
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
            // Its message or timer has been removed.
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

    /// Removes the entry whose event has been inserted early. The entries of `waiting` keep their order.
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

    fn take(&mut self, at: LocationId, zone: &Zone, entry: &Entry) -> Option<(EdgeId, Zone)> {
        let mut actions = self.actions(at, entry);
        // A link can have several messages with the same outcome.
        let original = self.automaton.edges[entry.edge].event.without_choices();
        actions.order_by(|it| self.automaton.actions(at)[*it].event != original);
        let mut actions = actions.into_iter();
        actions.find_map(|it| self.follow(at, zone, it, Some(entry)))
    }

    /// Takes the edge of an action that has an entry's outcome. Without an entry, it takes the first without a fault.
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

    /// The cheapest events after which an entry is possible, and its own edge.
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
