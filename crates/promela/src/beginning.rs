//! What variables begin with that can begin with any value: a free choice before anything else happens.

use fencepost_language::initial_state::VariableOwner;

use super::addr::Var;
use super::groups::Group;
use super::text::{Block, Stmt, not, set};
use super::world::Maker;

impl Maker<'_> {
    /// The first transition, and what says that it has happened; nothing if all beginnings are known.
    pub(super) fn beginning(&mut self) -> Option<(String, Group)> {
        let program = self.program;
        let open = program.open_variables(&program.homes());
        if open.is_empty() {
            return None;
        }
        let has_begun = self.one("the beginning is settled", 1, 0);
        let mut block: Block = open
            .into_iter()
            .flat_map(|(home, at)| any_value(self.variable_of(home, at)))
            .collect();
        block.push(set(&has_begun, "1"));
        let group = Group {
            label: "the beginning".to_owned(),
            guard: not(&has_begun),
            block,
            executes: false,
        };
        Some((has_begun, group))
    }

    /// A variable of somebody, by its position.
    fn variable_of(&self, home: VariableOwner, at: usize) -> &Var {
        let world = &self.world;
        let all = match home {
            VariableOwner::Service(service) => &world.shared[usize::from(service)],
            VariableOwner::Server(service, server) => {
                &world.servers[usize::from(service)][usize::from(server)]
            }
            VariableOwner::Node(node) => &world.nodes[usize::from(node)],
            VariableOwner::Client(client) => &world.clients[usize::from(client)],
        };
        &all[at]
    }
}

/// Each of its numbers becomes any that it can be. `none` is not among them.
fn any_value(var: &Var) -> Block {
    let numbers = var.numbers().into_iter().zip(var.shape.numbers());
    let choices = numbers.map(|(number, scalar)| {
        let values = scalar.low..=scalar.high;
        let ways = values.map(|value| ("true".to_owned(), vec![set(&number, &value.to_string())]));
        Stmt::Any(ways.collect(), Vec::new())
    });
    choices.collect()
}
