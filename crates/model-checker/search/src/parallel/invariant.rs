//! Evaluates an invariant or a reachability goal in the targets of a batch's transitions.
//!
//! The compiler appends the condition to every command that can change it. If the condition reads a variable of each
//! process, so does each of those commands, and the transition cache rarely hits. The plan therefore caches such commands
//! without the condition, and the search runs the condition as a [`Circuit`] on the targets in which its slots have changed.
//! The resulting states are exactly those that the whole commands lead to.
//!
//! A *command* is a guarded rule of the compiled model, and a *slot* is one of its variables. The *transition cache* stores a command's
//! effect under the values of the slots that it reads. The *target* of a transition is the state that it leads to. A circuit evaluates
//! the condition in many states at the same time, and each of these states has one *lane*.

use fencepost_compiler::ir::{Circuit, LANES, Lanes, System};

use super::columns::Columns;
use super::pack::Packing;
use super::transitions::Transitions;

/// A condition that reads at most this many bits stays in the commands, because it adds few keys to the cache.
const MAX_CACHED_BITS: u32 = 4;

#[derive(Debug)]
pub(super) struct Invariant {
    circuit: Circuit,
    /// The words of a state that the condition reads, each with the bits that it reads.
    reads: Vec<(usize, u64)>,
    /// The slot that records the violations of a transition.
    violated: Option<u16>,
}

/// One thread's buffers.
#[derive(Debug, Default)]
pub(super) struct Evaluation {
    /// The numbers of the transitions whose targets wait for the condition.
    waiting: Vec<usize>,
    /// For each word of a state, its value in each lane.
    words: Vec<[u64; LANES]>,
    wires: Vec<Lanes>,
}

impl Invariant {
    /// `None` if the model has no such condition, or if the condition stays in the commands.
    pub(super) fn of(system: &System, packing: &Packing) -> Option<Invariant> {
        let circuit = Circuit::of(system, &system.procedures[system.invariant?])?;
        let slots: Vec<u16> = circuit.reads().collect();
        let mask = packing.mask(&slots);
        let is_wide = mask.iter().map(|it| it.count_ones()).sum::<u32>() > MAX_CACHED_BITS;
        let is_stored = system.derived.iter().all(|it| !slots.contains(&it.slot));
        let words = mask.into_iter().enumerate();
        (is_wide && is_stored).then(|| Invariant {
            circuit,
            reads: words.filter(|(_, bits)| *bits != 0).collect(),
            violated: system.violated.as_ref().map(|(slot, _)| *slot),
        })
    }

    /// Among the transitions from number `first` on, notes those that change a slot of the condition.
    pub(super) fn note_changes(
        &self,
        states: &Columns,
        transitions: &Transitions,
        first: usize,
        Evaluation { waiting, .. }: &mut Evaluation,
    ) {
        let mut len = waiting.len();
        waiting.resize(len + transitions.len() - first, 0);
        for (number, source) in transitions.sources.iter().enumerate().skip(first) {
            let (target, mut changes) = (transitions.target(number), 0);
            for &(word, bits) in &self.reads {
                changes |= (target[word] ^ states.words[word][usize::from(*source)]) & bits;
            }
            waiting[len] = number;
            len += usize::from(changes != 0);
        }
        waiting.truncate(len);
    }

    /// Records the value of the condition, and any violation, in the targets of the noted transitions. Returns the sources
    /// of the transitions in which the condition has an error.
    pub(super) fn evaluate(
        &self,
        packing: &Packing,
        transitions: &mut Transitions,
        evaluation: &mut Evaluation,
    ) -> Vec<u8> {
        let (width, mut failed) = (transitions.words, Vec::new());
        let words = &mut evaluation.words;
        words.resize(width, [0; LANES]);
        for numbers in evaluation.waiting.chunks(LANES) {
            for &(word, _) in &self.reads {
                for (lane, number) in words[word].iter_mut().zip(numbers) {
                    *lane = transitions.targets[number * width + word];
                }
            }
            // A slot without a field is always 0.
            let mut load = |slot, lanes: &mut Lanes| match packing.field(slot) {
                Some(field) => field.in_each(&words[usize::from(field.word)], lanes),
                None => lanes.fill(0),
            };
            let effects = self.circuit.run(&mut evaluation.wires, &mut load);
            let mut store = |slot, values: &Lanes, keeps_old_bits: bool| {
                let Some(field) = packing.field(slot) else {
                    return;
                };
                let kept = if keeps_old_bits { !0 } else { !field.mask() };
                for (number, value) in numbers.iter().zip(values) {
                    let word = &mut transitions.targets[number * width + usize::from(field.word)];
                    *word = *word & kept | u64::from(value.cast_unsigned()) << field.shift;
                }
            };
            // The condition's own slots are overwritten. Its violations are added to those that the target already has.
            for (slot, values) in effects.writes() {
                store(slot, values, false);
            }
            if let Some(slot) = self.violated.filter(|_| *effects.violated() != [0; LANES]) {
                store(slot, effects.violated(), true);
            }
            if *effects.stops() != [0; LANES] {
                let stopped = numbers.iter().zip(effects.stops()).filter(|it| *it.1 != 0);
                failed.extend(stopped.map(|(number, _)| transitions.sources[*number]));
            }
        }
        evaluation.waiting.clear();
        failed
    }
}
