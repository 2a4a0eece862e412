//! The slice of a program without its timers. Only leases, messages, constant timeouts and operations keep time.
//!
//! It has every execution of the program, less the pauses and the threads that only serve timers, and far fewer states.
//! `docs/internals/soundness.md` has the argument. Each line keeps its position, so the annotations and the dead
//! variables of the program stay valid.

use std::collections::BTreeSet;

use crate::program::{
    Base, CodeId, Domain, Expr, Instruction, Literal, Place, Program, Type, Variable,
};

/// The result of [`Program::without_timing`].
#[derive(Debug)]
pub struct Untimed {
    /// Its threads and handlers run at any pace.
    pub program: Program,
    /// The threads that never run in it, and the operations that they call.
    pub omitted: BTreeSet<CodeId>,
    /// Whether some `hold` has lost its `while`.
    pub has_longer_holds: bool,
}

impl Program {
    /// The slice, unless it could lack an execution or an error of this program.
    #[must_use]
    pub fn without_timing(&self) -> Option<Untimed> {
        let mut lines = self.codes.iter().flat_map(|code| &code.lines);
        let has_longer_holds =
            lines.any(|line| matches!(line, Instruction::Hold { while_, .. } if while_.is_some()));
        // Whether a contender's `want` nests depends on its timer.
        let has_timed_contenders = has_longer_holds && !self.annotations.contenders.is_empty();
        // A user property can read timers, and beliefs in either polarity.
        if self.properties.selected.is_some() || has_timed_contenders || !self.only_tests_timers() {
            return None;
        }
        let mut program = self.at_any_pace();
        let threads = program.omit_threads(self);
        program.relax_rules()?;
        program.relax_lines(self)?;
        program.rewrite_expressions(|expr| {
            // The test stays, with its errors and its effect on the next label.
            if expr.is_timer_test() {
                *expr = Expr::Is(expr.clone().into(), ANY_RESULT.into());
            }
        });
        Some(Untimed {
            program,
            omitted: self.with_callees(threads),
            has_longer_holds,
        })
    }

    /// Keeps the threads that only serve timers from running, and returns their code.
    fn omit_threads(&mut self, original: &Program) -> BTreeSet<CodeId> {
        let mut omitted = BTreeSet::new();
        for (kind, before) in self.kinds.iter_mut().zip(&original.kinds) {
            for (number, thread) in (0..).zip(&mut kind.threads) {
                let (Ok(index), true) = (
                    u16::try_from(kind.state.len()),
                    original.only_serves_timers(before, number),
                ) else {
                    continue;
                };
                thread.stopped = true;
                omitted.insert(thread.code);
                // A queue for one member records that the thread was started, so that starting it twice is still an error.
                let (base, ty) = (Base::Client(index), Type::Queue(Type::YesNo.into(), 1));
                kind.state.push(Variable {
                    name: thread.name.clone(),
                    ty: ty.clone(),
                    initial: Literal::Empty,
                    survives: false,
                });
                let (path, member) = (Vec::new(), Expr::Value(Literal::YesNo(true)));
                let started = Place { base, path, ty };
                for code in before.codes() {
                    for line in &mut self.codes[code].lines {
                        if *line == Instruction::StartThread(number) {
                            *line = Instruction::Push(started.clone(), member.clone());
                        } else if *line == Instruction::StopThread(number) {
                            *line = Instruction::Remove(started.clone(), member.clone());
                        }
                    }
                }
            }
        }
        omitted
    }

    /// If any `when` rule reads a timer, turns all into actions, which are optional and have no priority. `None` if
    /// that could hide a cycle of rules.
    fn relax_rules(&mut self) -> Option<()> {
        let codes = self.rule_codes().into_iter();
        let mut lines = codes.flat_map(|code| &self.codes[code].lines);
        let is_timed = self.rules().any(|rule| rule.condition.reads_timer())
            || lines.any(Instruction::reads_timer);
        (!is_timed || self.rules_terminate()).then_some(())?;
        for service in &mut self.services {
            for action in &mut service.acts {
                if is_timed {
                    (action.is_optional, action.within) = (true, 0);
                }
                weaken(&mut action.condition, true, &action.binders)?;
            }
            for fault in &mut service.faults {
                if let Some(condition) = &mut fault.condition {
                    weaken(condition, true, &fault.binders)?;
                }
            }
        }
        Some(())
    }

    fn relax_lines(&mut self, original: &Program) -> Option<()> {
        let number = |number| Expr::Value(Literal::Number(number));
        // A thread at any pace can give up, or wait for the answer. In ticks, it waits at a lost call only with time left.
        let timeout = match self.timing {
            Some(_) => number(0),
            None => Expr::Choose(ANY_RESULT.into(), number(1).into(), number(0).into()),
        };
        for (id, code) in self.codes.iter_mut_enumerated() {
            // With a message delay, waits are what limits the messages in flight.
            let skips_waits = original.network.is_instant()
                && original.threads.iter().any(|thread| thread.code == id);
            for line in &mut code.lines {
                match line {
                    _ if skips_waits && original.is_constant_wait(line) => {
                        *line = Instruction::NextTick;
                    }
                    Instruction::StartTimer(_, length @ Expr::Value(_)) => *length = number(0),
                    Instruction::Hold { while_, .. } => *while_ = None,
                    Instruction::WaitUntil(condition) => weaken(condition, true, &[])?,
                    Instruction::Call(call)
                        if call.within.as_ref().is_some_and(Expr::is_rest_of_timer) =>
                    {
                        call.within = Some(timeout.clone());
                    }
                    _ => {}
                }
            }
        }
        Some(())
    }
}

const ANY_RESULT: Expr = Expr::AnyOf(Domain::YesNo, None);

/// Replaces the tests of timers in a guard by the results that favour `value`. `None` if one of them can be an error.
fn weaken(guard: &mut Expr, value: bool, binders: &[Domain]) -> Option<()> {
    match guard {
        Expr::Not(inner) => weaken(inner, !value, binders),
        Expr::And(left, right) | Expr::Or(left, right) => {
            weaken(left, value, binders)?;
            weaken(right, value, binders)
        }
        _ if guard.reads_timer() => {
            (guard.is_infallible(binders)).then(|| *guard = Expr::Value(Literal::YesNo(value)))
        }
        _ => Some(()),
    }
}
