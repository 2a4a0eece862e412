//! What is settled before anything else happens: what variables begin with, and how clocks run.

use fencepost_language::initial_state::VariableOwner;
use fencepost_language::program::Type;

use super::run::{Done, Run};
use super::state::{State, Value, from_value};
use super::{Choices, Interpreter};

impl Interpreter {
    /// The state before anything has happened.
    #[must_use]
    pub fn initial(&self) -> State {
        let mut state = State::initial(&self.program);
        let mut seen = Vec::new();
        let mut run = Run::new(self, &mut state, &mut seen, Choices::new(), &[]);
        // What servers do by themselves can be due from the beginning. A condition that cannot be worked out is a
        // mistake at the first step, which looks at it too.
        let _ = run.count_down();
        state
    }
}

impl Run<'_> {
    /// Settles what is open at the beginning, in any way that it can be.
    pub(super) fn settle_all(&mut self) -> Done<()> {
        let program = self.program();
        self.settle(&program.open_variables(&program.homes()))?;
        self.set_clocks()?;
        self.state.has_begun = true;
        Ok(())
    }

    /// Variables begin with any of their values.
    pub(super) fn settle(&mut self, variables: &[(VariableOwner, usize)]) -> Done<()> {
        let program = self.program();
        for (home, at) in variables {
            let begins = self.any_value(&program.variables_of(*home)[*at].ty)?;
            self.state.of_mut(*home)[*at] = begins;
        }
        Ok(())
    }

    /// Any value of a type; for a table one for each of its members.
    fn any_value(&mut self, ty: &Type) -> Done<Value> {
        let program = self.program();
        if let Type::Table(domain, of) = ty {
            let members = 0..super::domain::size(program, domain);
            let each = members.map(|_| self.any_value(of)).collect::<Done<_>>()?;
            return Ok(Value::Table(each));
        }
        let values = program.beginnings(ty);
        let chosen = self.choose(values.len())?;
        Ok(from_value(program, &values[chosen], ty))
    }
}
