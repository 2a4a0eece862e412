//! Finds the writes and effects that are in the code of a lock's holder, but that no execution ever
//! runs. A proof about them is *vacuous*: it holds only because the statement is never reached.
//!
//! An *effect* is an action outside the model's data, such as sending a mail. An *access* is a
//! write or an effect at one place in the code, by one client. A *blind* write does not depend on
//! an earlier read. The search's *coverage* records which code never ran.

use fencepost_language::analysis::constants::{Access, accesses, enabled_accesses};
use fencepost_language::program::{Basis, Instruction, Program};
use fencepost_semantics::coverage::UncoveredKind;
use fencepost_semantics::property::{Property, PropertyId, Uses};
use fencepost_trace::escape::printable;

use crate::place::source_line;
use crate::run::search::Search;

impl Search {
    /// Why a proof of this property says nothing about some write or effect: "no holder ever reaches `write x` (m.toml:9)".
    pub(crate) fn unrun_write(&self, id: PropertyId) -> Option<String> {
        let program = &self.query.model.program;
        // Whether the property is about this kind of access.
        let is_judged = |access: &&Access| match (id.built_in(), access.line(program)) {
            (Some(Property::StaleOverwrite), Instruction::Write(..))
            | (Some(Property::DuplicateEffect), Instruction::Effect(..))
            | (Some(Property::StaleDecision), Instruction::Write(..) | Instruction::Effect(..)) => {
                true
            }
            (Some(Property::LostUpdate), Instruction::Write(_, basis)) => *basis != Basis::Blind,
            _ => false,
        };
        let unrun = self.unrun_writes.get_or_init(|| self.find_unrun_writes());
        let access = unrun.iter().find(is_judged)?;
        let (place, text) = source_line(&self.query.model, access.code, access.pc);
        Some(format!(
            "no holder ever reaches `{}` ({place})",
            printable(&text)
        ))
    }

    /// Returns the accesses that never run, without the accesses that a parameter turns off. The
    /// list is empty if the search was not complete.
    fn find_unrun_writes(&self) -> Vec<Access> {
        let Some(executed) = self.executed_program() else {
            return Vec::new();
        };
        let program = &self.query.model.program;
        let (uses, ran) = (Uses::of(program), accesses(&executed));
        let takes_lock = |access: &Access| {
            let mut locks = program.locks.keys();
            locks.any(|lock| {
                uses.can_hold(access.client, lock) || uses.can_be_granted(access.client, lock)
            })
        };
        let mut unrun = enabled_accesses(program);
        // A procedure has a copy of its statements in each operation that uses it.
        let statement = |access: &Access| {
            let code = &program.codes[access.code];
            (code.source, code.spans[usize::from(access.pc)].start)
        };
        let gaps = Vec::from_iter(self.found.coverage.iter().flat_map(|it| &it.never));
        unrun.retain(|access| {
            // If the whole operation never runs, only another copy of the same statement can stand
            // for the access. Otherwise any comparable access can.
            let is_called = !gaps
                .iter()
                .any(|gap| gap.code == access.code && matches!(gap.what, UncoveredKind::Code));
            let is_covered_by = |other: &Access| {
                (is_called || statement(other) == statement(access))
                    && stands_for(program, other, access)
            };
            takes_lock(access) && !ran.iter().any(is_covered_by)
        });
        unrun
    }

    /// The program without the code that never runs. `None` if there is no such code, or the search was not complete.
    fn executed_program(&self) -> Option<Program> {
        let coverage = self.found.coverage.as_ref();
        let coverage = coverage.filter(|coverage| !coverage.never.is_empty())?;
        Some(coverage.executed(&self.query.model.program))
    }
}

/// Whether the access `ran` tests the properties at least as much as `other` would. Because of this
/// rule, a branch that only repairs a value after a crash does not make a proof vacuous while
/// crashes are disabled.
fn stands_for(program: &Program, ran: &Access, other: &Access) -> bool {
    let has_same_subject = match (ran.line(program), other.line(program)) {
        (Instruction::Write(_, ran_basis), Instruction::Write(_, basis)) => {
            let written = ran.values(program);
            (*ran_basis != Basis::Blind || *basis == Basis::Blind)
                && other
                    .values(program)
                    .iter()
                    .any(|data| written.contains(data))
        }
        (Instruction::Effect(ran_effect, _), Instruction::Effect(effect, _)) => {
            ran_effect == effect
        }
        _ => false,
    };
    has_same_subject && ran.client == other.client && (ran.is_by_holder || !other.is_by_holder)
}
