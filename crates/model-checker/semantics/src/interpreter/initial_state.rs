//! Builds the initial state of a model, and executes the event `Begin`.
//!
//! There is only one initial state. A variable that is declared `= any`, called an *open* variable, gets its value in `Begin`,
//! which also chooses the rates of the clocks. Each combination of these choices gives another successor of the initial state.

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
        // The actions and rules of the services can be enabled from the start, so their deadlines must start now. An error in a
        // guard is ignored here, because the first step evaluates the guard again and reports the error.
        let _ = run.count_down();
        run.settle().expect("no instant is stored yet");
        run.state.0.into_owned()
    }
}

impl Run<'_> {
    /// Executes `Begin`, which makes all initial choices.
    pub(super) fn initialise(&mut self) -> Fallible<()> {
        let program = self.program();
        self.choose_initial(&program.open_variables(&program.homes()))?;
        self.set_clocks()?;
        self.state.has_begun = true;
        Ok(())
    }

    /// Chooses the initial values of these variables. Each is given as its owner and its index among the variables of that owner.
    pub(super) fn choose_initial(&mut self, variables: &[(VariableOwner, usize)]) -> Fallible<()> {
        let program = self.program();
        for (owner, at) in variables {
            let begins = self.any_value(&program.variables_of(*owner)[*at].ty)?;
            self.state.of_mut(*owner)[*at] = begins;
        }
        Ok(())
    }

    /// Chooses any value of a type. For a table, it chooses a value for each entry separately.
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
