//! The `write`s and `effect`s of holders that no execution reaches. No proof says anything about them.

use std::collections::BTreeMap;

use fencepost_language::analysis::constants::{Access, accesses, enabled_accesses};
use fencepost_language::program::{CodeId, Instruction, Pc, Program};
use fencepost_loader::Model;
use fencepost_semantics::coverage::UncoveredKind;
use fencepost_semantics::property::Uses;

use crate::run::search::Search;

/// One instruction of such a statement.
#[derive(Clone, Copy, Debug)]
pub struct UnrunWrite {
    pub code: CodeId,
    pub pc: Pc,
    /// Whether a client that is no holder may reach it.
    pub runs_without_lock: bool,
}

impl Search {
    /// The program without the code that never runs. `None` if there is no such code, or the search was not complete.
    fn executed_program(&self) -> Option<Program> {
        let coverage = self.found.coverage.as_ref();
        let coverage = coverage.filter(|coverage| !coverage.never.is_empty())?;
        let mut executed = coverage.pruned(&self.query.model.program);
        for gap in &coverage.never {
            if matches!(gap.what, UncoveredKind::Code | UncoveredKind::Line) {
                executed.codes[usize::from(gap.code)].lines[usize::from(gap.pc)] =
                    Instruction::Stop;
            }
        }
        Some(executed)
    }

    /// The model, in which code that never runs shares no data.
    pub(crate) fn executed_model(&self) -> &Model {
        let model = &self.query.model;
        let restrict = || Some(Box::new(model.sharing_only(&self.executed_program()?)));
        self.executed
            .get_or_init(restrict)
            .as_deref()
            .unwrap_or(model)
    }
}

/// Each such statement, unless a parameter turns it off. Empty if the search was not complete.
pub fn unrun_writes(search: &Search) -> Vec<UnrunWrite> {
    let Some(executed) = search.executed_program() else {
        return Vec::new();
    };
    let program = &search.query.model.program;
    let uses = Uses::of(program);
    let takes_lock = |access: &Access| {
        let mut locks = (0..).take(program.locks.len());
        locks.any(|lock| {
            uses.can_hold(access.client, lock) || uses.can_be_granted(access.client, lock)
        })
    };
    let ran = by_statement(program, accesses(&executed));
    let unrun = by_statement(program, enabled_accesses(program))
        .into_iter()
        .filter_map(|(place, copies)| {
            let ran = ran.get(&place).map_or(&[][..], Vec::as_slice);
            let is_missing = |is_kind: &dyn Fn(&Access) -> bool| {
                copies.iter().any(is_kind) && !ran.iter().any(is_kind)
            };
            (is_missing(&takes_lock) || is_missing(&|access| access.is_by_holder)).then(|| {
                UnrunWrite {
                    code: copies[0].code,
                    pc: copies[0].pc,
                    runs_without_lock: !ran.is_empty(),
                }
            })
        });
    unrun.collect()
}

/// The writes and effects by their source text and offset. A procedure or a `repeat` has several for one statement.
fn by_statement(program: &Program, all: Vec<Access>) -> BTreeMap<(u16, usize), Vec<Access>> {
    let mut statements = BTreeMap::<_, Vec<_>>::new();
    for access in all {
        if !matches!(access.line(program), Instruction::Read(_)) {
            let code = &program.codes[usize::from(access.code)];
            let place = (code.source, code.spans[usize::from(access.pc)].start);
            statements.entry(place).or_default().push(access);
        }
    }
    statements
}
