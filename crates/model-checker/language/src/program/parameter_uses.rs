//! Records where the source text uses each parameter.
//!
//! The instructions cannot show this, because they contain only the parameters' values, and omit the code that those values turn
//! off.

use std::collections::BTreeSet;

use super::{Base, CodeId, Expr, Instruction, Literal, Variable};

/// Tells a constant that a parameter may control from one that is fixed in the text.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct ParameterUses {
    /// The codes that name a parameter.
    pub(crate) codes: BTreeSet<CodeId>,
    /// The variables whose initial value names one.
    pub(crate) initialised: BTreeSet<String>,
    assignments: Vec<Assignment>,
}

/// An assignment to a variable of the state, even in code that is turned off.
#[derive(Clone, Debug, PartialEq)]
struct Assignment {
    source: u16,
    base: Base,
    /// The value, if it is a literal in a code without parameters.
    literal: Option<Literal>,
}

impl ParameterUses {
    /// Records the assignments of a line. [`ParameterUses::codes`] must already have its code, if that belongs there.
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

    /// Whether other parameters could give a variable another value than its initial one.
    pub(crate) fn may_control(&self, source: u16, base: Base, variable: &Variable) -> bool {
        self.initialised.contains(&variable.name)
            || self.assignments.iter().any(|assignment| {
                (assignment.source, assignment.base) == (source, base)
                    && assignment.literal.as_ref() != Some(&variable.initial)
            })
    }
}
