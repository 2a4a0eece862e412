//! Splits a command into parts that read less of the state, so that the transition cache needs fewer entries.
//!
//! A *command*, which the search calls a *group*, is a guarded piece of code that gives the transitions of one event. A state is a
//! vector of integers called *slots*. The search caches a command's transitions, and the *key* of the cache is the values of the
//! slots that the command reads. A *footprint* lists the slots that some code reads and writes. A command ends with *updates*,
//! which recompute deadlines and evaluate the user's invariant in the *target*, the state after the transition.
//!
//! A part fixes the command's first choices, or the values of some slots, such as an index or a program counter. It runs the
//! command's own code; only the dependency analysis uses what is fixed.
//!
//! Invariant: in every state, the transitions of the parts, one part after the other, are those of the command. Choices are
//! enumerated depth first, and only one value of a slot applies. If a part [omits the invariant](Part::without_invariant),
//! that holds once the caller has evaluated the invariant in the targets.

use std::sync::Arc;

use fencepost_semantics::next_state::{Group, Slots, TransitionLabel};

use crate::Compiled;
use crate::ir::{Analysis, Footprint, Procedure, Restriction, Stmt, unite};

/// The greatest number of parts of one command. This and the following limits are tuning choices: they change only how fast the
/// search is, because splitting never changes the transitions.
pub(crate) const MAX_PARTS: usize = 512;
/// The most alternatives of a choice, or values of a slot, at which a part is split.
const MAX_WIDTH: u8 = 32;
/// The most choices that a part fixes.
const MAX_DEPTH: usize = 8;
/// How many slots are tried for a split. The first slots that the code reads are tried, because guards and indices come before
/// what they select.
const CANDIDATES: usize = 8;
/// A split must leave at most this share of the keys.
const MAX_SHARE: f64 = 0.6;

/// Some of the transitions of a command.
#[derive(Clone, Debug)]
pub struct Part {
    compiled: Arc<Compiled>,
    command: usize,
    restriction: Restriction,
    /// How many of the command's updates it considers. It omits the last one if that evaluates the invariant.
    updates: usize,
    /// The command's body, without the updates that this part does not need.
    body: Arc<Procedure>,
    footprint: Footprint,
    /// The number of parts into which this part may still be split.
    allowance: usize,
}

impl Part {
    /// All transitions of a group.
    #[must_use]
    pub fn whole(compiled: &Arc<Compiled>, group: usize) -> Part {
        Part::with_updates(compiled, group, compiled.system().commands[group].updates)
    }

    /// All transitions of a group, without the evaluation of the [invariant](crate::ir::System::invariant) in their
    /// targets, which the caller must add. `None` if the group does not evaluate the invariant.
    #[must_use]
    pub fn without_invariant(compiled: &Arc<Compiled>, group: usize) -> Option<Part> {
        let system = compiled.system();
        let command = &system.commands[group];
        let evaluates = matches!(command.body.blocks[0].last(),
            Some(Stmt::Call { procedure, .. }) if Some(*procedure) == system.invariant);
        evaluates.then(|| Part::with_updates(compiled, group, command.updates - 1))
    }

    fn with_updates(compiled: &Arc<Compiled>, group: usize, updates: usize) -> Part {
        let restriction = Restriction {
            slots: compiled.system().groups[group].needs.clone(),
            choices: Vec::new(),
        };
        Part::new(compiled, group, restriction, updates, MAX_PARTS)
    }

    /// Whether it is, or was split from, a part [without the invariant](Part::without_invariant).
    #[must_use]
    pub fn omits_invariant(&self) -> bool {
        self.updates < self.compiled.system().commands[self.command].updates
    }

    fn new(
        compiled: &Arc<Compiled>,
        index: usize,
        restriction: Restriction,
        updates: usize,
        allowance: usize,
    ) -> Part {
        let system = compiled.system();
        let (command, violated) = (
            &system.commands[index],
            system.violated.as_ref().map(|it| it.0),
        );
        let procedure = |block: &[Stmt]| Procedure {
            locals: command.body.locals,
            blocks: vec![block.to_vec()],
            ..Procedure::default()
        };
        let all = &command.body.blocks[0];
        let (own, calls) = all.split_at(all.len() - command.updates);
        let mut body = procedure(own);
        let mut footprint =
            Analysis::restricted(system, &restriction).footprint(Some(&command.guard), Some(&body));
        for update in calls[..updates].chunks(1) {
            let used =
                Analysis::new(system, &system.derived).footprint(None, Some(&procedure(update)));
            if footprint
                .writes
                .iter()
                .any(|it| used.reads.contains(it) || used.writes.contains(it))
            {
                body.blocks[0].extend_from_slice(update);
                unite(&mut footprint.reads, &used.reads);
                unite(&mut footprint.writes, &used.writes);
            }
        }
        unite(&mut footprint.writes, violated.as_slice());
        Part {
            compiled: Arc::clone(compiled),
            command: index,
            restriction,
            updates,
            body: Arc::new(body),
            footprint,
            allowance,
        }
    }

    /// The part as a transition group: its label, its read and write sets, and the slot values that it needs.
    #[must_use]
    pub fn group(&self) -> Group {
        let (needs, mut reads) = (self.restriction.slots.clone(), self.footprint.reads.clone());
        needs.iter().for_each(|it| unite(&mut reads, &[it.0]));
        Group {
            label: self.compiled.system().groups[self.command].label.clone(),
            reads,
            writes: self.footprint.writes.clone(),
            needs,
        }
    }

    /// See [`Analysis::tested_timers`].
    #[must_use]
    pub fn tested_timers(&self) -> Vec<u16> {
        let system = self.compiled.system();
        let guard = &system.commands[self.command].guard;
        Analysis::restricted(system, &self.restriction).tested_timers(guard, &self.body)
    }

    /// Visits each transition of this part with its successor state, before the search renumbers the counters and ids in that state.
    ///
    /// # Errors
    /// On a run-time error in the model.
    pub fn fire(
        &self,
        state: &Slots,
        visit: &mut dyn FnMut(TransitionLabel, &Slots),
    ) -> Result<(), String> {
        let Restriction { slots, choices } = &self.restriction;
        if slots.iter().all(|it| state[usize::from(it.0)] == it.1) {
            self.compiled
                .transitions(self.command, Some((&self.body, choices)), state, visit)?;
        }
        Ok(())
    }

    /// Smaller parts with the same transitions, if they read less.
    #[must_use]
    pub fn split(&self) -> Option<Vec<Part>> {
        self.split_at_choices().or_else(|| self.split_at_slot())
    }

    /// Splits at the next nondeterministic choice, and then recursively at the later choices, because a choice may narrow the reads
    /// only together with later choices.
    fn split_at_choices(&self) -> Option<Vec<Part>> {
        if self.restriction.choices.len() == MAX_DEPTH {
            return None;
        }
        let children = self.children(self.footprint.alternatives, &|it, value| {
            it.choices.push(value);
        })?;
        let leaves = |it: Part| it.split_at_choices().unwrap_or_else(|| vec![it]);
        let parts: Vec<_> = children.into_iter().flat_map(leaves).collect();
        // At least half of the parts must read less. Each other part would repeat the beginning of the command, and gain nothing.
        let narrower = parts.iter().filter(|it| self.share(it) <= MAX_SHARE);
        (2 * narrower.count() >= parts.len()).then_some(parts)
    }

    /// Splits into one part for each value of a slot. It chooses the slot for which the parts have the fewest possible keys in total.
    fn split_at_slot(&self) -> Option<Vec<Part>> {
        let (mut tried, mut best, mut least) = (Vec::new(), None, MAX_SHARE);
        for &slot in &self.footprint.ordered_reads {
            if tried.len() < CANDIDATES
                && !tried.contains(&slot)
                && self.values(slot) > 1
                && let Some(parts) = self.children(self.values(slot), &|it, value| {
                    it.slots.push((slot, value.into()));
                })
            {
                tried.push(slot);
                let share = parts.iter().map(|it| self.share(it)).sum();
                if share < least {
                    (best, least) = (Some(parts), share);
                }
            }
        }
        best
    }

    /// One part for each value in `0..count`, which `fix` adds to the restriction. Parts that do nothing are left out. The result is
    /// `None` if there would be too many parts.
    fn children(&self, count: i32, fix: &dyn Fn(&mut Restriction, u8)) -> Option<Vec<Part>> {
        let count = u8::try_from(count).ok().filter(|it| *it <= MAX_WIDTH)?;
        let allowance = self
            .allowance
            .checked_div(count.into())
            .filter(|it| *it > 0)?;
        let child = |value| {
            let mut restriction = self.restriction.clone();
            fix(&mut restriction, value);
            Part::new(
                &self.compiled,
                self.command,
                restriction,
                self.updates,
                allowance,
            )
        };
        // The prelude, which is the code that runs before the guard, can fail or record coverage even if the guard is false.
        let has_prelude = !self.compiled.system().commands[self.command]
            .guard
            .prelude
            .is_empty();
        Some(
            (0..count)
                .map(child)
                .filter(|it| has_prelude || it.footprint.is_enabled)
                .collect(),
        )
    }

    /// How many values a slot can have in a source state.
    fn values(&self, slot: u16) -> i32 {
        if self.restriction.slots.iter().any(|it| it.0 == slot) {
            1
        } else {
            i32::from(self.compiled.system().slots[usize::from(slot)].most) + 1
        }
    }

    /// The number of possible keys of another part, relative to this one.
    fn share(&self, other: &Part) -> f64 {
        let bits = |part: &Part| -> f64 {
            let reads = part.footprint.reads.iter();
            reads.map(|it| f64::from(part.values(*it)).log2()).sum()
        };
        (bits(other) - bits(self)).exp2()
    }
}
