//! The `write`s and `effect`s of holders that no execution reaches. No proof says anything about them.

use std::collections::BTreeMap;

use fencepost_language::analysis::constants::accesses;
use fencepost_language::program::control_flow::reach_from;
use fencepost_language::program::{CodeId, Instruction, Pc};
use fencepost_semantics::coverage::{Uncovered, UncoveredKind};
use fencepost_semantics::property::Uses;

use crate::search::Search;

/// One instruction for each such statement, unless a parameter turns it off. Empty if the search was not complete.
pub fn unrun_writes(search: &Search) -> Vec<(CodeId, Pc)> {
    let program = &search.query.model.program;
    let Some(coverage) = search
        .found
        .coverage
        .as_ref()
        .filter(|coverage| !coverage.never.is_empty())
    else {
        return Vec::new();
    };
    let (pruned, uses) = (coverage.pruned(program), Uses::of(program));
    let has_run = |code: CodeId, pc: Pc| {
        let is_gap = |at: usize| {
            coverage
                .never
                .iter()
                .any(|Uncovered { code: of, pc, what }| {
                    (*of, usize::from(*pc)) == (code, at)
                        && matches!(what, UncoveredKind::Code | UncoveredKind::Line)
                })
        };
        let lines = &pruned.codes[usize::from(code)].lines;
        !is_gap(pc.into()) && reach_from(lines, vec![0], &is_gap)[usize::from(pc)]
    };
    let is_holder = |client| {
        let mut locks = (0..).take(program.locks.len());
        locks.any(|lock| uses.can_hold(client, lock) || uses.can_be_granted(client, lock))
    };
    // A procedure or a `repeat` has several instructions for one statement.
    let mut statements = BTreeMap::<_, Vec<_>>::new();
    for access in accesses(program) {
        if !matches!(access.line(program), Instruction::Read(_)) {
            let code = &program.codes[usize::from(access.code)];
            let place = (code.source, code.spans[usize::from(access.pc)].start);
            statements.entry(place).or_default().push(access);
        }
    }
    let unrun = statements.into_values().filter(|copies| {
        copies.iter().all(|copy| !has_run(copy.code, copy.pc))
            && copies.iter().any(|copy| is_holder(copy.client))
    });
    unrun.map(|copies| (copies[0].code, copies[0].pc)).collect()
}
