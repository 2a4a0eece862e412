//! Keeps `read value` and `return value` consistent: each implies the other where it is needed.
//!
//! A *protected value* is a `data` variable of a service. The checker records who has read which version of the value, in order to
//! find lost updates. A *snapshot* is a copy of the value, which is *current* until the value is written again.
//!
//! The functions here insert instructions. Their error is the place in the source at which the code would become too long.

use crate::program::control_flow::reach_from;
use crate::program::{
    Base, Code, DataPlace, Expr, Instruction, Literal, PathStep, Place, Type, Variable,
};
use crate::syntax::ast::Span;

/// Inserts a read wherever an operation returns a protected value, directly or through local variables, without having read it.
///
/// The read stands in front of the `return`, under the condition that the current value is really returned.
pub(super) fn read_what_is_returned(code: &mut Code) -> Result<(), Span> {
    let lines = code.lines.clone();
    let mut values = Vec::new();
    for expr in lines.iter().flat_map(Instruction::expressions) {
        if let Expr::SnapshotOf(data) = expr
            && !values.contains(data)
        {
            values.push(data.clone());
        }
    }
    code.insert_before(|at, line| {
        let exprs = match line {
            Instruction::Return(exprs) => &exprs[..],
            _ => &[],
        };
        let mut reads = Vec::new();
        for data in values.iter().filter(|it| is_reached_unread(&lines, at, it)) {
            for condition in exprs.iter().filter_map(|it| contains_current(it, data)) {
                if condition != YES {
                    reads.push(Instruction::Branch(condition, 0));
                }
                reads.push(Instruction::Read(data.clone()));
            }
        }
        reads
    })?;
    // The inserted branches have the placeholder target 0 and an empty span. Make each of them skip the read that follows it.
    for (at, after_read) in (0..code.lines.len()).zip(2..) {
        if let [
            Instruction::Branch(_, otherwise @ 0),
            Instruction::Read(_),
            ..,
        ] = &mut code.lines[at..]
            && code.spans[at].is_empty()
        {
            *otherwise = after_read;
        }
    }
    Ok(())
}

const YES: Expr = Expr::Value(Literal::YesNo(true));
const NO: Expr = Expr::Value(Literal::YesNo(false));

/// The condition under which an expression contains a current snapshot of `data`; `None` if it never does.
fn contains_current(expr: &Expr, data: &DataPlace) -> Option<Expr> {
    let or = |a, b| Expr::Or(Box::new(a), Box::new(b));
    match expr {
        Expr::SnapshotOf(it) => (it == data).then_some(YES),
        Expr::Choose(condition, a, b) => match [a, b].map(|it| contains_current(it, data)) {
            [None, None] => None,
            [a, b] => Some(Expr::Choose(
                condition.clone(),
                Box::new(a.unwrap_or(NO)),
                Box::new(b.unwrap_or(NO)),
            )),
        },
        Expr::Record(fields) => fields
            .iter()
            .filter_map(|it| contains_current(it, data))
            .reduce(or),
        Expr::Load(place) => match &place.ty {
            Type::Copy(it) if *it == data.first => Some(Expr::Is(
                Box::new(expr.clone()),
                Box::new(Expr::SnapshotOf(data.clone())),
            )),
            Type::Record(fields) => {
                let fields = (0..=u8::MAX).zip(fields).map(|(index, (_, ty))| {
                    let path = [&place.path[..], &[PathStep::Field(index)]].concat();
                    Expr::Load(Place {
                        base: place.base,
                        path,
                        ty: ty.clone(),
                    })
                });
                contains_current(&Expr::Record(fields.collect()), data)
            }
            _ => None,
        },
        _ => None,
    }
}

/// Whether some path reaches a line without a read or write of the value.
fn is_reached_unread(lines: &[Instruction], target: usize, data: &DataPlace) -> bool {
    let blocks = |line: &Instruction| matches!(line, Instruction::Read(it) | Instruction::Write(it, _) if it == data);
    reach_from(lines, vec![0], &|at| blocks(&lines[at]))[target]
}

/// Makes every positive answer carry a snapshot of the value that the operation reads.
pub(super) fn answer_with_snapshot(code: &mut Code, data: &DataPlace) -> Result<(), Span> {
    let mut snapshot = Expr::SnapshotOf(data.clone());
    let mut after_read = code
        .lines
        .iter()
        .skip_while(|line| !matches!(line, Instruction::Read(_)));
    if after_read.any(|line| match line {
        Instruction::Wait { .. } | Instruction::WaitUntil(_) => true,
        Instruction::Set(..) | Instruction::Push(..) | Instruction::Remove(..) => {
            data.index.is_some()
        }
        _ => false,
    }) {
        // The value or its index may change before the reply. The answer is what was last read or written.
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
        let keep = Instruction::Set(kept.clone(), snapshot);
        code.insert_before(|_, line| match line {
            Instruction::Read(it) | Instruction::Write(it, _) if it == data => vec![keep.clone()],
            _ => Vec::new(),
        })?;
        // The snapshot of a write is taken after it.
        for at in (1..code.lines.len()).rev() {
            if code.lines[at - 1] == keep && matches!(&code.lines[at], Instruction::Write(..)) {
                code.lines.swap(at - 1, at);
                code.spans.swap(at - 1, at);
            }
        }
        snapshot = Expr::Load(kept);
    }
    for line in &mut code.lines {
        if matches!(line, Instruction::End) || *line == Instruction::Return(Vec::new()) {
            *line = Instruction::Return(vec![snapshot.clone()]);
        }
    }
    Ok(())
}
