//! Records where the source text uses each parameter.
//!
//! The instructions cannot show this, because they contain only the parameters' values, and omit the code that those values turn
//! off.
//!
//! A *parameter* is a setting of the model that the user can change, for example with `--set`. A *code* is one routine, such as a
//! thread or an operation. A variable is identified by `source`, the index of the source text that it belongs to, and by its
//! `Base`.

use std::collections::BTreeSet;

use super::{Base, CodeId, Expr, Instruction, Literal, Variable};

/// Distinguishes a variable that is constant only for the current parameters from a variable that is constant for all parameters.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct ParameterUses {
    /// The routines that mention a parameter.
    pub(crate) codes: BTreeSet<CodeId>,
    /// The names of the variables whose initial value mentions a parameter.
    pub(crate) initialised: BTreeSet<String>,
    assignments: Vec<Assignment>,
}

/// An assignment to a variable of the state, even in code that is turned off.
#[derive(Clone, Debug, PartialEq)]
struct Assignment {
    source: u16,
    base: Base,
    /// The assigned value, if it is a literal in a routine that does not mention a parameter.
    literal: Option<Literal>,
}

impl ParameterUses {
    /// Records the assignments of an instruction. If its routine mentions a parameter, the routine must already be in
    /// [`ParameterUses::codes`].
    pub(crate) fn record(&mut self, code: CodeId, source: u16, line: &Instruction) {
        let literal = match line {
            Instruction::Set(_, Expr::Value(value)) if !self.codes.contains(&code) => Some(value),
            _ => None,
        };
        let bases = line.written_places().map(|place| place.base);
        for base in bases.filter(|base| !matches!(base, Base::Local(_))) {
            self.assignments.push(Assignment {
                source,
                base,
                literal: literal.cloned(),
            });
        }
    }

    /// Whether other values of the parameters could give the variable a value that differs from its current initial value.
    pub(crate) fn may_control(&self, source: u16, base: Base, variable: &Variable) -> bool {
        self.initialised.contains(&variable.name)
            || self.assignments.iter().any(|assignment| {
                (assignment.source, assignment.base) == (source, base)
                    && assignment.literal.as_ref() != Some(&variable.initial)
            })
    }
}
