//! Lets an operation remember across a `wait` that it has written, so that a later refusal is no refused write.

use crate::program::control_flow::{reach, reach_from};
use crate::program::{Base, Code, Expr, Instruction, Literal, Place, Type, Variable};
use crate::syntax::ast::Span;

/// No local of a model can have this name.
const NAME: &str = "has written";

impl Code {
    /// Adds the local, if the operation can write, then wait, and then refuse.
    pub(crate) fn remember_writes(&mut self) -> Result<(), Span> {
        let is_write = |line: &Instruction| matches!(line, Instruction::Write(..));
        let after_write = reach(&self.lines, &is_write, &|_| false);
        let is_wait = |at: &usize| {
            matches!(
                self.lines[*at],
                Instruction::Wait { .. } | Instruction::WaitUntil(_)
            )
        };
        let lines = 0..self.lines.len();
        let waits = lines.filter(|at| after_write[*at] && is_wait(at)).collect();
        let reached = reach_from(&self.lines, waits, &|_| false);
        let refuses =
            |at: usize| matches!(self.lines[at], Instruction::Refuse | Instruction::NoAnswer);
        if !(0..self.lines.len()).any(|at| reached[at] && refuses(at)) {
            return Ok(());
        }
        let local = u16::try_from(self.locals.len()).expect("the number of locals is limited");
        self.locals.push(Variable {
            name: NAME.to_owned(),
            ty: Type::YesNo,
            initial: Literal::YesNo(false),
            survives: false,
        });
        let flag = Place {
            base: Base::Local(local),
            path: Vec::new(),
            ty: Type::YesNo,
        };
        let set = Instruction::Set(flag, Expr::Value(Literal::YesNo(true)));
        self.insert_before(|_, line| Vec::from_iter(is_write(line).then(|| set.clone())))
    }

    /// The local that says whether this operation has written, if it needs one. A refusal reads it.
    #[must_use]
    pub fn written_flag(&self) -> Option<u16> {
        (0..)
            .zip(&self.locals)
            .find(|(_, it)| it.name == NAME)
            .map(|(at, _)| at)
    }
}
