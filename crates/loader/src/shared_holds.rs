//! A model in which threads share their holds. If a counterexample is none there, a report advises `under`.

use std::sync::Arc;

use fencepost_language::program::control_flow::reach_from;
use fencepost_language::program::operands::{Access, Operand};
use fencepost_language::program::site::Site;
use fencepost_language::program::{Base, CodeId, Instruction, Pc, Program};

use super::model::Model;

impl Model {
    /// The model in which threads share their holds, and acquire again without nesting, wherever they may mean to.
    #[must_use]
    pub fn with_shared_holds(&self) -> Model {
        let mut model = self.clone();
        let annotations = &mut Arc::make_mut(&mut model.program).annotations;
        annotations.under.extend(shared_holds(&self.program));
        model
    }
}

/// Where a contender may mean to act for its client: at a `hold`, where it consults a variable of its client, at a `drop`
/// that needs no `want`, and after a `want` as holder.
fn shared_holds(program: &Program) -> Vec<Site> {
    let mut sites = Vec::new();
    for (&(code, lock), contender) in &program.annotations.contenders {
        let lines = lines(program, code);
        let wants = program.codes[code].inner_wants(lock);
        sites.extend(wants.into_iter().map(|pc| (code, pc + 1, lock)));
        if contender.has_rivals {
            let is_idle = reach_from(lines, vec![0], &|it| lines[it] == Instruction::Want(lock));
            let shares = |(_, (line, is_idle)): &(Pc, (&Instruction, bool))| {
                line.holds(lock) || *is_idle && **line == Instruction::Drop(lock)
            };
            let own = (0..)
                .zip(lines.iter().zip(is_idle))
                .filter(shares)
                .map(|it| it.0);
            sites.extend(
                own.chain(decisions(program, code))
                    .map(|pc| (code, pc, lock)),
            );
        }
    }
    sites
}

/// The lines at which a routine reads a variable of its client or node.
fn decisions(program: &Program, code: CodeId) -> Vec<Pc> {
    let reads_state = |line: &Instruction| {
        line.operands().any(|it| matches!(it, Operand::Place(place, Access::Read) if matches!(place.base, Base::Client(_) | Base::Node(_))))
    };
    (0..)
        .zip(lines(program, code))
        .filter(|it| reads_state(it.1))
        .map(|it| it.0)
        .collect()
}

fn lines(program: &Program, code: CodeId) -> &[Instruction] {
    &program.codes[code].lines
}
