//! Builds a variant of a model in which the threads of a client share their holds, to detect a missing `under`.
//!
//! A model states its intent with annotations: `want` begins an attempt to get a lock, and a thread acts as holder from
//! `hold` to `drop`. A thread with its own `want` is a *contender*. Its holds are its own, so they conflict with those
//! of its *rivals*, the other contenders of its client. A holder's second `want` and `hold` *nest*, and need a `drop`
//! of their own. The annotation `under` overrides both rules: the thread then acts for its client, and shares its hold.
//!
//! The variant has an `under` wherever the author may have meant one. If a counterexample violates nothing in the
//! variant, the report advises `under`. A `Site` is a routine, the instruction that an `under` precedes, and a lock.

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

/// Where a contender may mean to act for its client: after a `want` as holder and, if it has rivals, at a `hold`, at a
/// `drop` that it can reach without a `want`, and where it reads a variable of its client or node.
fn shared_holds(program: &Program) -> Vec<Site> {
    let mut sites = Vec::new();
    for (&(code, lock), contender) in &program.annotations.contenders {
        let lines = lines(program, code);
        let wants = program.codes[code].inner_wants(lock);
        sites.extend(wants.into_iter().map(|pc| (code, pc + 1, lock)));
        if contender.has_rivals {
            // For each line, whether the thread can reach it from its start without passing a `want`.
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
