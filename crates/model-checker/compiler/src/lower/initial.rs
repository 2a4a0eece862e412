//! Lowers nondeterministic initial values and clock settings.
//!
//! A system has a single initial state. Where the program leaves something open, the only enabled command in
//! that state enumerates the possibilities.
//!
//! To *lower* is to translate into the compiler's intermediate representation: the methods here emit code that the search runs later.
//! A *command* is a condition on the state (its *guard*) together with the code that can run when the guard holds. A variable is
//! *open* if it is declared `= any`. A clock's *offset* is its distance from real time, its *skew* is its distance from other clocks,
//! and its *phase* is its position in the cycle that models drift.

use fencepost_language::program::Type;
use fencepost_language::program::initial_state::VariableOwner;
use fencepost_semantics::interpreter::{Choices, Event};

use super::builder::Builder;
use super::command::Priority;
use super::scope::Address;
use super::value::Value;
use crate::ir::{Expr, Stmt, TRUE, all, any};

impl Builder<'_> {
    pub(super) fn initial_command(&mut self) {
        let Some(slot) = self.layout.uninitialised else {
            return;
        };
        self.command(
            "choose initial values".into(),
            Event::Begin {
                choices: Choices::new(),
            },
            Priority::Initial,
            vec![(slot, 1)],
            |_| TRUE,
            |b| {
                b.choose_values(&b.program.open_variables(&b.program.homes()));
                b.choose_clocks();
                b.set(slot, 0);
            },
        );
        self.urgent(false, |b| b.get(slot));
    }

    pub(super) fn choose_values(&mut self, variables: &[(VariableOwner, usize)]) {
        for &(owner, index) in variables {
            let value = self.any_value(&self.program.variables_of(owner)[index].ty);
            self.store(
                &Address::of(&self.layout.variables_of(owner)[index]),
                &value,
            );
        }
    }

    fn any_value(&mut self, ty: &Type) -> Value {
        if let Type::Table(domain, element) = ty {
            return Value::record(
                self.layout
                    .shapes(self.program)
                    .members(domain)
                    .map(|_| self.any_value(element)),
            );
        }
        let values: Vec<_> = self
            .program
            .beginnings(ty)
            .iter()
            .map(|it| self.literal(it, Some(ty)))
            .collect();
        Value::select(
            &self.choose(values.len()),
            &values.iter().collect::<Vec<_>>(),
        )
    }

    /// Chooses each clock's rate, phase and offset, and discards combinations that exceed the allowed skew.
    fn choose_clocks(&mut self) {
        let clocks = &self.program.adversary.clocks;
        // `offsets` has the chosen offset and the allowed skew of each earlier clock whose skew is limited.
        let (mut offsets, mut too_far) = (Vec::<(Expr, u16)>::new(), Vec::new());
        for (index, (clock, slots)) in clocks.all.iter().zip(&self.layout.clocks).enumerate() {
            let phase = self.choose(clock.beats.len());
            let offset = self
                .choose(clock.ahead.len())
                .select(clock.ahead.iter().copied());
            let offset = self.save(&offset);
            // In a program with real durations, the rate of a clock is not stored in the slots of the state.
            self.set(slots.phase.filter(|_| !self.is_timed()), phase);
            self.set(slots.offset, offset.minus(clocks.range(index).0));
            if let Some(skew) = clock.apart {
                let distance = |other: &Expr| offset.minus(other).max(other.minus(&offset));
                too_far.extend(
                    offsets
                        .iter()
                        .map(|(other, its_skew)| distance(other).gt(skew.max(*its_skew))),
                );
                offsets.push((offset, skew));
            }
        }
        // If only differences matter, one clock is taken to be exact.
        let redundant = all(offsets.iter().map(|(it, _)| it.is(0).not()))
            .and(clocks.relative && !offsets.is_empty());
        self.when(any(too_far).or(redundant), |b| b.emit(Stmt::Discard(None)));
    }
}
