//! What the step of one client does to the global fields and to another client, the observer.
//!
//! An *effect* is the observer's single before and after a step, normalised together. A *move* is the same step as its
//! actor sees it. If one move has an effect on each client of a view, an outsider can make that move.
//!
//! A *view* is the global state together with two clients. It stands for states with any number of further clients, the
//! *outsiders*. A *single* is the global state together with one client. The *actor* is the client that takes a step. To
//! *normalise* values is to renumber them, keeping only their equality or order. A *change* is the part of an effect that concerns
//! the global fields. A *round of joins* applies the recorded effects to the views (see `join.rs`).

use foldhash::fast::FixedState;
use indexmap::IndexSet;

use super::shape::{Normaliser, Shape, Sort};
use super::store::{Id, Interner, to_id};

/// A step: the actor's single before and after it, and its transition group.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub(super) struct Move {
    pub(super) before: Id,
    pub(super) group: usize,
    pub(super) after: Id,
}

#[derive(Debug)]
struct Effect {
    /// The global fields before and after.
    change: Id,
    changes_nothing: bool,
    /// The moves that have this effect. Sorted during a round of joins.
    moves: Vec<Id>,
    /// The moves with this effect that were already known in the last round of joins.
    joined: Vec<Id>,
}

impl Effect {
    fn has_new_moves(&self) -> bool {
        self.moves.len() > self.joined.len()
    }
}

/// The effects on one single.
#[derive(Debug, Default)]
struct Observer {
    /// Pairs of a change and an effect that has this change. They are sorted during a round of joins.
    effects: Vec<(Id, Id)>,
    has_new_moves: bool,
}

#[derive(Debug)]
pub(super) struct Effects {
    shape: Shape,
    of_effect: Normaliser,
    of_change: Normaliser,
    values: Interner,
    changes: Interner,
    moves: IndexSet<Move, FixedState>,
    effects: Vec<Effect>,
    /// The effects on each single, indexed by the id of the single.
    observers: Vec<Observer>,
}

impl Effects {
    pub(super) fn new(shape: &Shape) -> Effects {
        Effects {
            shape: shape.clone(),
            of_effect: Normaliser::new(&shape.sorts(1).repeat(2)),
            of_change: Normaliser::new(&shape.global.repeat(2)),
            values: Interner::default(),
            changes: Interner::default(),
            moves: IndexSet::default(),
            effects: Vec::new(),
            observers: Vec::new(),
        }
    }

    /// The observer's fields before and after an effect, each after the global ones.
    pub(super) fn values(&self, effect: Id) -> &[u16] {
        self.values.get(effect)
    }

    /// The effect of a step of the second client on the first. The states are not normalised.
    pub(super) fn intern(&mut self, observer: Id, before: &[u16], after: &[u16]) -> Id {
        let values = self.effect(before, after);
        let id = self.values.intern(&values);
        if id as usize == self.effects.len() {
            let globals = [before, after].map(|it| self.shape.globals(it));
            let mut change = globals.concat();
            self.renumber_latest(&mut change[globals[0].len()..]);
            self.of_change.normalise(&mut change);
            let change = self.changes.intern(&change);
            self.effects.push(Effect {
                change,
                changes_nothing: values == self.effect(before, before),
                moves: Vec::new(),
                joined: Vec::new(),
            });
            let count = self.observers.len().max(observer as usize + 1);
            self.observers.resize_with(count, Observer::default);
            self.observers[observer as usize].effects.push((change, id));
        }
        id
    }

    /// Records that a move has an effect.
    pub(super) fn record(&mut self, step: Move, effect: Id) {
        let step = to_id(self.moves.insert_full(step).0);
        self.effects[effect as usize].moves.push(step);
    }

    /// Grants and places in the queue are renumbered during a step, so their numbers before and after it do not
    /// compare. But another client's step can only clear such a field or put it under a new grant. The latest grant
    /// therefore gets a number above all, and every other field that is not cleared keeps its number.
    fn effect(&self, before: &[u16], after: &[u16]) -> Vec<u16> {
        let (globals, width) = (self.shape.global.len(), self.shape.single_width());
        let mut values = [&before[..width], &after[..width]].concat();
        self.renumber_latest(&mut values[width..]);
        for (sort, fields) in &self.of_effect.sorts {
            if matches!(sort, Sort::Grant(_) | Sort::Place) {
                let latest = fields
                    .first()
                    .filter(|it| **it < globals)
                    .map(|it| after[*it]);
                for &field in fields.iter().filter(|it| (globals..width).contains(it)) {
                    values[width + field] = match after[field] {
                        0 => 0,
                        value if Some(value) == latest => u16::MAX,
                        _ => before[field],
                    };
                }
            }
        }
        self.of_effect.normalise(&mut values);
        values
    }

    fn renumber_latest(&self, globals: &mut [u16]) {
        for (value, sort) in globals.iter_mut().zip(&self.shape.global) {
            if matches!(sort, Sort::Grant(_)) {
                *value = u16::MAX;
            }
        }
    }

    /// Prepares for [`Effects::on_both`].
    pub(super) fn begin_round(&mut self) {
        for observer in &mut self.observers {
            observer.effects.sort_unstable();
            observer.has_new_moves = false;
            for (_, effect) in &observer.effects {
                let effect = &mut self.effects[*effect as usize];
                if effect.has_new_moves() {
                    effect.moves.sort();
                    effect.moves.dedup();
                    observer.has_new_moves |= effect.has_new_moves();
                }
            }
        }
    }

    pub(super) fn end_round(&mut self) {
        for effect in self.effects.iter_mut().filter(|it| it.has_new_moves()) {
            effect.joined.clone_from(&effect.moves);
        }
    }

    /// The pairs of effects that one move has on two singles. Unless `is_new`, only the pairs that the last round did not have.
    pub(super) fn on_both(&self, singles: [Id; 2], is_new: bool) -> Vec<[Id; 2]> {
        let mut pairs = Vec::new();
        let [Some(first), Some(second)] = singles.map(|it| self.observers.get(it as usize)) else {
            return pairs;
        };
        if !(is_new || first.has_new_moves || second.has_new_moves) {
            return pairs;
        }
        for &(_, one) in &first.effects {
            let a = &self.effects[one as usize];
            let from = second.effects.partition_point(|it| it.0 < a.change);
            for &(_, other) in second.effects[from..]
                .iter()
                .take_while(|it| it.0 == a.change)
            {
                let b = &self.effects[other as usize];
                let is_open = || {
                    is_new
                        || (a.has_new_moves() || b.has_new_moves())
                            && !intersect(&a.joined, &b.joined)
                };
                if !(a.changes_nothing && b.changes_nothing)
                    && is_open()
                    && intersect(&a.moves, &b.moves)
                {
                    pairs.push([one, other]);
                }
            }
        }
        pairs
    }
}

/// Whether two sorted lists have a common member.
fn intersect(a: &[Id], b: &[Id]) -> bool {
    let (mut i, mut j) = (0, 0);
    while i < a.len() && j < b.len() {
        if a[i] == b[j] {
            return true;
        }
        (i, j) = (i + usize::from(a[i] < b[j]), j + usize::from(b[j] < a[i]));
    }
    false
}
