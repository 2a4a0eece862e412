//! A search that walks sets of states instead of states.
//!
//! Where messages travel between clients and several servers, what happens at one server hardly depends on
//! what happens at the others, and states are all combinations of that. There are soon too many of them to
//! be looked at one by one, but few sets of what can be combined with what. A state is cut into `blocks`, a
//! set of states is a decision `diagram` over them, and a group of transitions a `relation` that is learned
//! from the rules as the fast search learns it. Everything that can happen in a tick is done before time
//! goes on (`clock`). Liveness is decided on the reachable set afterwards (`cycles`).
//!
//! It finds out that nothing is violated, for states without any reduction. If something is, or may be, it
//! says nothing, and the cheapest counterexample is for others to find.

mod blocks;
mod cycles;
mod mdd;
mod normalise;
mod relation;
mod tick;

use std::collections::HashMap;
use std::time::Instant;

use fencepost_semantics::naive;
use fencepost_semantics::next_state::{Group, NextState, SlotSet, TransitionLabel};

use self::blocks::Blocks;
use self::mdd::{Diagrams, END, NONE, Set};
use self::normalise::Names;
use self::relation::{Relation, size};
use self::tick::Clock;
use super::result::SearchResult;
use super::{Limits, Progress, memory};

/// A search may make so many edges in any case, and then so many for each state.
const MANY: usize = 1 << 22;
const FOR_ONE: usize = 4;

/// The walk.
struct Walk<'a> {
    rules: &'a dyn NextState,
    limits: &'a Limits,
    begin: Instant,
    diagrams: Diagrams,
    blocks: Blocks,
    names: Names,
    clock: Clock,
    initial: Vec<u16>,
    /// The groups by their numbers, what each has learned, and the states from which it was followed.
    groups: Vec<usize>,
    relations: Vec<Relation<TransitionLabel>>,
    done: Vec<Set>,
    /// Of what can keep the tick from ending, where it does not.
    dues: Vec<Relation<()>>,
    ticks: usize,
}

/// Explores all states, if nothing that was asked can be violated by a transition. The answer has the
/// properties open that an infinite execution may violate.
pub(crate) fn explore(rules: &dyn NextState, limits: &Limits) -> Option<SearchResult> {
    let mut walk = Walk::new(rules, limits)?;
    let (all, transitions) = walk.explore()?;
    if walk.has_zero_time_cycle(all)? {
        return None; // The explicit search decides whether the cycle can be left.
    }
    rules.note_live_ids(walk.names.most_live_ids());
    let mut found = SearchResult::nothing(rules.asked());
    found.open = walk.open_properties(all)?;
    let number = |number: u64| usize::try_from(number).unwrap_or(usize::MAX);
    Some(SearchResult {
        states: number(walk.size(all)),
        transitions: number(transitions),
        time: walk.begin.elapsed(),
        ..found
    })
}

impl<'a> Walk<'a> {
    /// `None` if this is nothing for states in blocks.
    fn new(rules: &'a dyn NextState, limits: &'a Limits) -> Option<Walk<'a>> {
        if !rules.derived().is_empty() {
            return None;
        }
        let blocks = Blocks::new(rules);
        let violated = rules.violated().map(|(slot, _)| slot);
        // Where least is needed comes first: what arrives, before what can only happen then.
        let mut groups: Vec<usize> = (0..rules.groups().len()).collect();
        groups.sort_by_key(|group| rules.groups()[*group].needs.len());
        let relation = |group: &usize| {
            let Group {
                reads,
                writes,
                needs,
                ..
            } = &rules.groups()[*group];
            let slots = reads.iter().chain(writes).copied();
            let slots: SlotSet = slots.filter(|slot| Some(*slot) != violated).collect();
            Relation::new(&blocks, &slots, needs)
        };
        let relations: Vec<Relation<TransitionLabel>> = groups.iter().map(relation).collect();
        let dues = match rules.dues() {
            [] => std::slice::from_ref(rules.tick_reads()),
            dues => dues,
        };
        let mut initial = rules.initial();
        naive::rename(rules, &mut initial);
        Some(Walk {
            clock: Clock::new(rules, &blocks)?,
            dues: dues
                .iter()
                .map(|reads| Relation::new(&blocks, reads, &[]))
                .collect(),
            done: vec![NONE; groups.len()],
            begin: Instant::now(),
            diagrams: Diagrams::new(),
            names: Names::default(),
            ticks: 0,
            rules,
            limits,
            blocks,
            initial,
            groups,
            relations,
        })
    }

    /// All states, and how many transitions there are. `None` if something is violated or wrong, or if this
    /// leads nowhere.
    fn explore(&mut self) -> Option<(Set, u64)> {
        let initial = self.blocks.cut(&self.initial).into_iter().rev();
        let initial = initial.fold(END, |rest, value| self.diagrams.make(&[(value, rest)]));
        let (mut all, mut begun, mut beginning) = (NONE, NONE, initial);
        while beginning != NONE {
            begun = self.diagrams.union(begun, beginning);
            let tick = self.within_tick(beginning, self.size(all))?;
            all = self.diagrams.union(all, tick);
            let next = self.tick(tick)?;
            beginning = self.diagrams.minus(next, begun);
            self.ticks += 1;
        }
        let over = self.can_tick(all)?;
        let mut transitions = self.size(over);
        for relation in &mut self.relations {
            let more = relation.count(all, &self.diagrams, &self.blocks);
            transitions = transitions.saturating_add(more);
        }
        Some((all, transitions))
    }

    /// Everything that can happen from these states before time goes on. So many states are known besides.
    fn within_tick(&mut self, beginning: Set, known: u64) -> Option<Set> {
        let mut all = beginning;
        loop {
            let before = all;
            for number in 0..self.groups.len() {
                loop {
                    let new = self.diagrams.minus(all, self.done[number]);
                    if new == NONE {
                        break;
                    }
                    self.done[number] = self.diagrams.union(self.done[number], new);
                    let next = self.follow(number, new)?;
                    all = self.diagrams.union(all, next);
                }
            }
            self.check(known.saturating_add(self.size(all)))?;
            if all == before {
                return Some(all);
            }
        }
    }

    /// Where a group leads from these states. `None` if something is violated on the way.
    fn follow(&mut self, number: usize, set: Set) -> Option<Set> {
        let (rules, group) = (self.rules, self.groups[number]);
        let violated = rules.violated().map(|(slot, _)| usize::from(slot));
        let mut holds = true;
        let mut fire = |state: &[u16], visit: &mut dyn FnMut(TransitionLabel, &[u16])| {
            rules.fire(group, state, &mut |kind, after| {
                holds &= violated.is_none_or(|slot| after[slot] == 0);
                visit(kind, after);
            })
        };
        let both = (&mut self.diagrams, &mut self.blocks);
        let relation = &mut self.relations[number];
        let next = relation.lead(set, &self.initial, both, &mut fire);
        let next = next.ok().filter(|_| holds)?;
        Some(
            self.names
                .rename(next, &mut self.diagrams, &mut self.blocks),
        )
    }

    /// Those of these states in which the tick can end.
    fn can_tick(&mut self, set: Set) -> Option<Set> {
        self.without_dues(set, 0..self.dues.len())
    }

    /// Those of these states in which none of these dues blocks the tick.
    fn without_dues(&mut self, mut set: Set, dues: impl IntoIterator<Item = usize>) -> Option<Set> {
        let rules = self.rules;
        for due in dues {
            let relation = &mut self.dues[due];
            let both = (&mut self.diagrams, &mut self.blocks);
            let mut stay = |state: &[u16], visit: &mut dyn FnMut((), &[u16])| {
                let can_tick = match rules.dues() {
                    [] => rules.can_tick(state),
                    _ => !rules.is_due(due, state),
                };
                if can_tick {
                    visit((), state);
                }
                Ok(())
            };
            set = relation.lead(set, &self.initial, both, &mut stay).ok()?;
        }
        Some(set)
    }

    /// The successors of these states under the tick.
    fn tick(&mut self, set: Set) -> Option<Set> {
        let over = self.can_tick(set)?;
        let both = (&mut self.diagrams, &mut self.blocks);
        let next = self.clock.tick((over, 0), &self.initial, self.rules, both);
        Some(
            self.names
                .rename(next, &mut self.diagrams, &mut self.blocks),
        )
    }

    fn size(&self, set: Set) -> u64 {
        size(set, &self.diagrams, &mut HashMap::default())
    }

    /// `None` if a limit is reached, or if it takes more to say what states there are than there are states.
    fn check(&self, states: u64) -> Option<()> {
        let states = usize::try_from(states).unwrap_or(usize::MAX);
        let extent = Progress {
            states,
            depth: self.ticks,
            waiting: 0,
        };
        if let Some(watch) = &self.limits.watch {
            watch.tell(extent);
        }
        let made = self.diagrams.size();
        let is_worth_it = made < MANY || made / FOR_ONE < states;
        let is_over = self.limits.is_over(self.begin).is_some();
        (is_worth_it && !is_over && self.has_room()).then_some(())
    }

    /// Whether there is memory for as much again as one more tick may take.
    fn has_room(&self) -> bool {
        let groups = self.relations.iter().map(Relation::bytes);
        let learned: usize = groups.chain(self.dues.iter().map(Relation::bytes)).sum();
        let taken = learned + self.names.bytes() + self.diagrams.bytes();
        let most = self.limits.memory.unwrap_or(usize::MAX);
        let all = memory::resident().unwrap_or(taken);
        all.saturating_add(taken / 2) < most && memory::has_room_for(taken / 2)
    }
}
