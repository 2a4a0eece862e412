//! What is settled before anything else happens: what variables begin with, and how clocks run.

use fencepost_language::initial_state::VariableOwner;
use fencepost_language::program::Type;
use fencepost_semantics::next_state::SlotType;

use super::layout::{Belongs, Lay, Layout, Var};
use super::lower::address;
use super::run::{Done, Run};
use super::value::Val;

impl Lay<'_> {
    /// The slot that says whether there is something to settle.
    pub(super) fn beginning(&mut self) {
        if self.program.is_open() {
            let (name, belongs) = ("the beginning is open".into(), Belongs::default());
            self.layout.not_begun = Some(self.slot(name, 1, belongs, SlotType::Plain, 1));
        }
    }
}

impl Layout {
    /// A variable of somebody, by its position.
    pub(super) fn variable_of(&self, home: VariableOwner, at: usize) -> &Var {
        let all = match home {
            VariableOwner::Service(service) => &self.shared[usize::from(service)],
            VariableOwner::Server(service, server) => {
                &self.servers[usize::from(service)][usize::from(server)]
            }
            VariableOwner::Node(node) => &self.nodes[usize::from(node)],
            VariableOwner::Client(client) => &self.clients[usize::from(client)],
        };
        &all[at]
    }
}

impl Run<'_> {
    /// Whether everything is settled.
    pub(super) fn has_begun(&self) -> bool {
        let not_begun = self.world.layout.not_begun;
        not_begun.is_none_or(|slot| self.cells[usize::from(slot)] == 0)
    }

    /// Settles what is open at the beginning, in any way that it can be.
    pub(super) fn settle_all(&mut self) -> Done<()> {
        let program = &self.world.program;
        self.settle(&program.open_variables(&program.homes()))?;
        self.set_clocks()?;
        if let Some(not_begun) = self.world.layout.not_begun {
            self.cells[usize::from(not_begun)] = 0;
        }
        Ok(())
    }

    /// Variables begin with any of their values.
    pub(super) fn settle(&mut self, variables: &[(VariableOwner, usize)]) -> Done<()> {
        let world = self.world;
        for (home, at) in variables {
            let begins = self.any_value(&world.program.variables_of(*home)[*at].ty)?;
            self.store(&address(world.layout.variable_of(*home, *at)), &begins)?;
        }
        Ok(())
    }

    /// Any value of a type; for a table one for each of its members.
    fn any_value(&mut self, ty: &Type) -> Done<Val> {
        let world = self.world;
        let shapes = world.layout.shapes(&world.program);
        if let Type::Table(domain, of) = ty {
            let members = 0..shapes.size(domain);
            let each = members.map(|_| self.any_value(of)).collect::<Done<_>>()?;
            return Ok(Val::Many(each));
        }
        let values = world.program.beginnings(ty);
        let chosen = self.choose(values.len())?;
        match shapes.constant(&values[chosen], Some(ty)) {
            Ok(value) => Ok(value),
            Err(what) => super::run::wrong(what),
        }
    }
}
