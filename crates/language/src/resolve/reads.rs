//! Keeps `read value` and `return value` consistent: each implies the other where it is needed.

use super::paths::successors;
use super::visit::each_expr;
use crate::program::{Base, Code, DataPlace, Expr, Instruction, Literal, Place, Type, Variable};

/// Returning a protected value, directly or through a local, reads it.
pub(super) fn read_what_is_returned(code: &mut Code) {
    let lines = code.lines.clone();
    let returns = |place: &Place| {
        let mut found = false;
        for line in lines
            .iter()
            .filter(|line| matches!(line, Instruction::Return(_)))
        {
            each_expr(line, &mut |expr| {
                found |= matches!(expr, Expr::Load(it) if it.base == place.base);
            });
        }
        found
    };
    code.insert_before(|at, line| {
        let mut reads = Vec::new();
        if matches!(line, Instruction::Return(_))
            || matches!(line, Instruction::Set(place, _) if returns(place))
        {
            each_expr(line, &mut |expr| {
                if let Expr::SnapshotOf(data) = expr
                    && is_reached_unread(&lines, at, data)
                {
                    reads.push(Instruction::Read(data.clone()));
                }
            });
        }
        reads
    });
}

/// Whether some path reaches a line without a read or write of the value.
fn is_reached_unread(lines: &[Instruction], target: usize, data: &DataPlace) -> bool {
    let mut reached = vec![false; lines.len()];
    let mut todo = vec![0];
    while let Some(at) = todo.pop() {
        let reads =
            matches!(&lines[at], Instruction::Read(it) | Instruction::Write(it, _) if it == data);
        if !std::mem::replace(&mut reached[at], true) && !reads {
            todo.extend(successors(lines, at));
        }
    }
    reached[target]
}

/// Makes every positive answer carry a snapshot of the value that the operation reads.
pub(super) fn answer_with_snapshot(code: &mut Code, data: &DataPlace) {
    let mut snapshot = Expr::SnapshotOf(data.clone());
    let mut after_read = code
        .lines
        .iter()
        .skip_while(|line| !matches!(line, Instruction::Read(_)));
    let writes = code
        .lines
        .iter()
        .any(|line| matches!(line, Instruction::Write(..)));
    if !writes
        && after_read
            .any(|line| matches!(line, Instruction::Wait { .. } | Instruction::WaitUntil(_)))
    {
        // The value may be replaced while the operation waits. The answer is what was read.
        let local = u16::try_from(code.locals.len()).expect("the number of locals is limited");
        let ty = Type::Copy(data.first);
        code.locals.push(Variable {
            name: "read".to_owned(),
            ty: ty.clone(),
            initial: Literal::None,
            survives: false,
        });
        let kept = Place {
            base: Base::Local(local),
            path: Vec::new(),
            ty,
        };
        code.insert_before(|_, line| match line {
            Instruction::Read(_) => vec![Instruction::Set(kept.clone(), snapshot.clone())],
            _ => Vec::new(),
        });
        snapshot = Expr::Load(kept);
    }
    for line in &mut code.lines {
        if matches!(line, Instruction::End) || *line == Instruction::Return(Vec::new()) {
            *line = Instruction::Return(vec![snapshot.clone()]);
        }
    }
}
