//! An over-approximation of a timed program in which only leases, messages and operations keep time.
//!
//! Every execution of the program has a counterpart with the same grants, reads and writes, and with beliefs that
//! last at least as long. It has far fewer locations, and suffices for properties that do not depend on timing.

use crate::program::{Domain, Expr, Fault, Instruction, Literal, Program};
use crate::transform::rewrite::Part;

impl Program {
    /// The program with threads at any pace instead of pauses, and with any result for each test of a timer.
    /// The caller must ignore the deadlines of handlers. `None` if an operation waits for a timer, or code has `left of`.
    pub fn without_timers(&self) -> Option<Program> {
        let mut measures = false;
        self.each_expression(&mut |_, it| measures |= matches!(it, Expr::LeftOf(_)));
        let operations = self.services.iter().flat_map(|it| &it.operations);
        let mut lines = operations.flat_map(|it| &self.codes[usize::from(it.code)].lines);
        if measures
            || lines
                .any(|it| matches!(it, Instruction::WaitUntil(condition) if tests_timer(condition)))
        {
            return None;
        }
        let mut program = self.at_any_pace();
        program.relax_rules();
        for (id, code) in (0..).zip(&mut program.codes) {
            // With a message delay, waits are what limits the messages in flight.
            let skips_waits =
                self.network.is_instant() && self.threads.iter().any(|it| it.code == id);
            for line in &mut code.lines {
                match line {
                    Instruction::StartTimer(_, Expr::Value(length)) => *length = Literal::Number(0),
                    Instruction::Hold { while_, .. } => *while_ = None,
                    Instruction::WaitUntil(condition) => assume(condition, true),
                    Instruction::Wait { .. } if skips_waits => *line = Instruction::NextTick,
                    _ => {}
                }
            }
        }
        program.rewrite(&mut |part| {
            if let Part::Expr(test @ Expr::IsRunning(_)) = part {
                *test = Expr::Is(test.clone().into(), Expr::AnyOf(Domain::YesNo, None).into());
            }
        });
        Some(program)
    }

    /// If a `when` rule tests a timer, turns all rules into faults, which are optional and have no priority.
    fn relax_rules(&mut self) {
        let is_timed = self
            .services
            .iter()
            .flat_map(|it| &it.acts)
            .any(|it| tests_timer(&it.condition));
        for service in &mut self.services {
            if is_timed {
                service
                    .faults
                    .extend(service.acts.drain(..).map(|it| Fault {
                        name: it.name,
                        binders: it.binders,
                        of_each_server: it.of_each_server,
                        condition: Some(it.condition),
                        budget: None,
                        code: it.code,
                        span: it.span,
                    }));
            }
            service
                .faults
                .iter_mut()
                .flat_map(|it| &mut it.condition)
                .for_each(|it| assume(it, true));
        }
    }
}

fn tests_timer(condition: &Expr) -> bool {
    condition
        .subexpressions()
        .any(|it| matches!(it, Expr::IsRunning(_)))
}

/// Replaces the tests of timers by the results that favour `value`.
fn assume(condition: &mut Expr, value: bool) {
    match condition {
        Expr::Not(inner) => assume(inner, !value),
        Expr::And(a, b) | Expr::Or(a, b) => {
            assume(a, value);
            assume(b, value);
        }
        _ if tests_timer(condition) => *condition = Expr::Value(Literal::YesNo(value)),
        _ => {}
    }
}
