//! The initial state, and the `Begin` event that chooses nondeterministic initial values and clock
//! rates.

use fencepost_language::program::Type;
use fencepost_language::program::initial_state::VariableOwner;

use super::run::{Fallible, Run};
use super::state::{State, Value, from_value};
use super::{Choices, Interpreter};

impl Interpreter {
    /// The initial state.
    #[must_use]
    pub fn initial(&self) -> State {
        let state = State::initial(&self.program);
        let mut run = Run::new(self, &state, Choices::new(), &[]);
        // Internal actions can be enabled initially. An error in a guard is reported by the first
        // step, which evaluates it again.
        let _ = run.count_down();
        run.settle().expect("no instant is stored yet");
        run.state.0.into_owned()
    }
}

impl Run<'_> {
    /// Makes all initial choices.
    pub(super) fn initialise(&mut self) -> Fallible<()> {
        let program = self.program();
        self.choose_initial(&program.open_variables(&program.homes()))?;
        self.set_clocks()?;
        self.state.has_begun = true;
        Ok(())
    }

    /// Chooses the initial values of these variables.
    pub(super) fn choose_initial(&mut self, variables: &[(VariableOwner, usize)]) -> Fallible<()> {
        let program = self.program();
        for (owner, at) in variables {
            let begins = self.any_value(&program.variables_of(*owner)[*at].ty)?;
            self.state.of_mut(*owner)[*at] = begins;
        }
        Ok(())
    }

    /// Any value of a type; for a table one for each of its members.
    fn any_value(&mut self, ty: &Type) -> Fallible<Value> {
        let program = self.program();
        if let Type::Table(domain, of) = ty {
            let members = 0..domain.size(program);
            let each = members
                .map(|_| self.any_value(of))
                .collect::<Fallible<_>>()?;
            return Ok(Value::Table(each));
        }
        let values = program.beginnings(ty);
        let chosen = self.choose(values.len())?;
        Ok(from_value(program, &values[chosen], ty))
    }
}
