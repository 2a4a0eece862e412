//! A program in ticks as a timed program, whose number of zones does not depend on the length of a lease.
//!
//! Tick `t` is the instant `t`, at which real time allows the events in every order. `docs/internals/soundness.md` has the argument.

use std::collections::BTreeSet;

use crate::program::timing::{MAX_DURATIONS, Nanos, Timing};
use crate::program::{Expr, Instruction, Literal, Program, Ticks, Type};

/// The real length of a tick. Any would do.
pub const TICK: Nanos = 1_000_000_000;

impl Program {
    /// The timed program whose threads and handlers run at any pace, unless it could lack an execution or an error of this one.
    #[must_use]
    pub fn in_real_time(&self) -> Option<Program> {
        let lines = self.codes.iter().flat_map(|code| &code.lines);
        let copies = Vec::from_iter(lines.filter_map(copied_timer));
        let mut reads_time = false;
        self.each_expression(&mut |_, expr| {
            let is_copy = || copies.iter().any(|copy| std::ptr::eq(*copy, expr));
            reads_time |=
                matches!(expr, Expr::Now | Expr::LeftOf(_)) || expr.takes_timer() && !is_copy();
        });
        let has_true_clocks = self.adversary.clocks.all.is_empty();
        // A rule that stays enabled can stop a tick, but gets a new deadline in real time.
        let is_possible = self.timing.is_none()
            && self.properties.selected.is_none()
            && has_true_clocks
            && !reads_time
            && self.rules_terminate();
        let mut program = is_possible.then(|| self.at_any_pace())?;
        let mut all = BTreeSet::from([0]);
        program.rewrite_durations(&mut |ticks| {
            all.insert(ticks);
            ticks
        })?;
        (all.len() <= usize::from(MAX_DURATIONS)).then_some(())?;
        let index = |ticks| {
            (0..)
                .zip(&all)
                .find_map(|(index, own)| (*own == ticks).then_some(index))
        };
        program.rewrite_durations(&mut |ticks| index(ticks).unwrap_or_default())?;
        let durations = all.iter().map(|ticks| TICK * Nanos::from(*ticks));
        program.timing = Some(Timing::new(TICK, durations.collect()));
        program.mode.has_fast_steps = false;
        Some(program)
    }

    /// Those of a program without pauses and clocks. `None` if one is no constant.
    fn rewrite_durations(&mut self, rewrite: &mut dyn FnMut(Ticks) -> Ticks) -> Option<()> {
        let (mut fixed, mut operands) = (Vec::<&mut Ticks>::new(), Vec::<&mut Expr>::new());
        for line in self.codes.iter_mut().flat_map(|code| &mut code.lines) {
            match line {
                Instruction::Grant {
                    length, promised, ..
                } => operands.extend(length.iter_mut().chain(promised)),
                Instruction::StartTimer(_, length) => operands.push(length),
                Instruction::Wait { least, most } => {
                    operands.extend([least].into_iter().chain(most));
                }
                Instruction::Await { within, .. } => operands.extend(within),
                Instruction::Call(call) | Instruction::Send(call) => {
                    operands.extend(&mut call.within);
                }
                Instruction::Notify { within, .. } => fixed.push(within),
                _ => {}
            }
        }
        let rules = self
            .services
            .iter_mut()
            .flat_map(|service| &mut service.acts);
        fixed.extend(rules.map(|rule| &mut rule.within));
        fixed.extend(self.locks.iter_mut().flat_map(|lock| &mut lock.longest));
        fixed.extend(
            self.adversary
                .partition
                .iter_mut()
                .flat_map(|rule| &mut rule.length),
        );
        for delay in self.network.delays.iter_mut().flatten() {
            fixed.extend([&mut delay.least, &mut delay.most]);
        }
        for ticks in fixed {
            *ticks = rewrite(*ticks);
        }
        for operand in operands {
            let Expr::Value(Literal::Number(number)) = operand else {
                return None;
            };
            *number = rewrite(Ticks::try_from(*number).ok()?).into();
        }
        Some(())
    }
}

/// The value of an assignment of one timer to another, unless it can be too long for that, which is an error only in ticks.
fn copied_timer(line: &Instruction) -> Option<&Expr> {
    let Instruction::Set(target, value @ Expr::Load(source)) = line else {
        return None;
    };
    matches!((&source.ty, &target.ty), (Type::Timer(longest), Type::Timer(room)) if longest <= room)
        .then_some(value)
}
