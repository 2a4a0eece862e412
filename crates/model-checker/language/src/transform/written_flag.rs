//! Adds a hidden local variable with which an operation remembers, across a `wait`, that it has already written.
//!
//! An *operation* is the code with which a server handles a request, and it can end with `refuse` or `no answer`. The checker
//! counts that as a rejected write only if the operation has not written anything. The interpreter tracks this within one event,
//! but an operation that waits continues in a later event, and so needs a variable.

use crate::program::control_flow::{reach, reach_from};
use crate::program::{Base, Code, Expr, Instruction, Literal, Place, Type, Variable};
use crate::syntax::ast::Span;

/// The name of the variable. It contains a space, so it cannot conflict with a variable of the model.
const NAME: &str = "has written";

impl Code {
    /// Adds the variable and sets it before each write, if the operation can write, then wait, and then reject the request. If the
    /// code would become too long, returns the span of the line at which that happens.
    pub(crate) fn remember_writes(&mut self) -> Result<(), Span> {
        let is_write = |line: &Instruction| matches!(line, Instruction::Write(..));
        // For each line, whether it can be reached from a write. The closure that returns `false` means that no line ends a path.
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

    /// The index of the local variable that says whether this operation has written, if the operation needs that variable. It is
    /// read when the operation rejects a request.
    #[must_use]
    pub fn written_flag(&self) -> Option<u16> {
        (0..)
            .zip(&self.locals)
            .find(|(_, it)| it.name == NAME)
            .map(|(at, _)| at)
    }
}
