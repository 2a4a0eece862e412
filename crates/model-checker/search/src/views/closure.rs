//! The fixpoint: the least set of views that has the initial one and is closed under the steps of members and outsiders.
//!
//! It alternates between expanding all new views, which also records the effects of their steps, and a round of joins.
//! Each view is expanded once, and joined once with each pair of effects.
//!
//! A *view* is the global state together with two clients. It stands for states with any number of further clients, the
//! *outsiders*. A *single* is the global state together with one client. The *actor* takes a step, and the step's *effect* is how
//! it changes the single of another client, the *observer*. A *join* applies the effects of one outsider's step to both clients of
//! a view.

use fencepost_semantics::next_state::NextState;
use fencepost_semantics::property::CheckSet;

use super::Unsupported;
use super::effects::{Effects, Move};
use super::join::Joiner;
use super::pair::Pair;
use super::store::{View, Views};
use super::traps::{Candidate, InstantStep};
use crate::cancel;
use crate::limits::Progress;

pub(super) struct Closure {
    pub(super) pair: Pair,
    pub(super) views: Views,
    /// The properties that some step of a view violates.
    pub(super) violated: CheckSet,
    pub(super) joins: u64,
    effects: Effects,
    joiner: Joiner,
    /// How many views have been expanded.
    expanded: usize,
    /// How many views have been in a round of joins.
    joined: usize,
    rounds: usize,
    /// The views in which time may stop.
    pub(super) candidates: Vec<Candidate>,
}

impl Closure {
    pub(super) fn new(pair: Pair) -> Closure {
        let codec = &pair.instance.codec;
        let mut views = Views::new(&codec.shape);
        let initial = views.view_of_pair(&codec.decode(&pair.instance.model.initial()));
        views.all.insert(initial);
        Closure {
            views,
            violated: CheckSet::EMPTY,
            joins: 0,
            effects: Effects::new(&codec.shape),
            joiner: Joiner::new(&codec.shape),
            expanded: 0,
            joined: 0,
            rounds: 0,
            candidates: Vec::new(),
            pair,
        }
    }

    /// Expands one view, or runs one round of joins. Returns whether the set may still grow.
    pub(super) fn advance(&mut self) -> Result<bool, Unsupported> {
        match self.views.all.get_index(self.expanded) {
            Some(view) => {
                self.expand(*view)?;
                self.expanded += 1;
                self.check_limits(self.expanded);
                Ok(true)
            }
            None => {
                self.join_all()?;
                Ok(self.expanded < self.views.all.len())
            }
        }
    }

    fn check_limits(&self, count: usize) {
        let progress = Progress {
            states: self.views.all.len(),
            depth: self.rounds,
            waiting: self.views.all.len() - self.expanded,
        };
        cancel::report(progress, count.is_multiple_of(cancel::MEMORY_STRIDE));
    }

    fn expand(&mut self, view: View) -> Result<(), Unsupported> {
        let codec = &self.pair.instance.codec;
        let (state, mut ordered) = (self.views.state(view), Vec::new());
        let mut candidate = None;
        for [observer, actor] in [[0, 1], [1, 0]] {
            codec
                .shape
                .project(&state, &[observer, actor], &mut ordered);
            let source = codec.encode(&ordered);
            let before = codec.decode(&source);
            let (single, width) = (view.singles[observer], codec.shape.single_width());
            let mut no_effect = None;
            if observer == 0 {
                candidate = self.pair.candidate(&source);
            }
            // In `source` and in each target, client 0 is the observer and client 1 is the actor.
            for step in self.pair.steps(&source, observer == 1)? {
                self.violated = self.violated.union(step.violated);
                // Most steps change only their actor.
                let is_private = step.target[..width] == before[..width];
                let first = if is_private {
                    single
                } else {
                    self.views.single(&step.target, 0)
                };
                let after = self.views.single(&step.target, 1);
                let target = self.views.view(&step.target, [(0, first), (1, after)]);
                self.views.all.insert(target);
                if let Some(candidate) = &mut candidate
                    && step.is_instant
                {
                    candidate.steps.push(InstantStep {
                        edges: [(single, first), (view.singles[actor], after)],
                        is_certain: step.is_certain,
                        queue: step.queue,
                    });
                }
                if let Some(group) = step.action {
                    let mut intern = || self.effects.intern(single, &before, &step.target);
                    let effect = if is_private {
                        *no_effect.get_or_insert_with(intern)
                    } else {
                        intern()
                    };
                    let before = view.singles[actor];
                    self.effects.record(
                        Move {
                            before,
                            group,
                            after,
                        },
                        effect,
                    );
                }
            }
        }
        self.candidates
            .extend(candidate.filter(|it| !it.steps.is_empty()));
        Ok(())
    }

    fn join_all(&mut self) -> Result<(), Unsupported> {
        self.effects.begin_round();
        for index in 0..self.expanded {
            let view = self.views.all[index];
            let pairs = self.effects.on_both(view.singles, index >= self.joined);
            if !pairs.is_empty() {
                let state = self.views.state(view);
                for effects in pairs {
                    self.joins += 1;
                    if let Some(target) = self
                        .joiner
                        .join(&state, effects.map(|it| self.effects.values(it)))?
                    {
                        self.add_joined(target);
                    }
                }
            }
            if index.is_multiple_of(64) {
                self.check_limits(index);
            }
        }
        self.effects.end_round();
        (self.joined, self.rounds) = (self.expanded, self.rounds + 1);
        Ok(())
    }

    /// Adds the view that a join has produced, unless it is impossible, as when the head of the queue is behind another member. An
    /// impossible view changes when it is encoded as a state of the model and decoded again.
    fn add_joined(&mut self, mut state: Vec<u16>) {
        let view = self.views.view_of_pair(&state);
        if !self.views.all.contains(&view) {
            let codec = &self.pair.instance.codec;
            self.views.of_pair.normalise(&mut state);
            let mut encoded = codec.decode(&codec.encode(&state));
            self.views.of_pair.normalise(&mut encoded);
            if encoded == state {
                self.views.all.insert(view);
            }
        }
    }
}
