//! How long waits and grants can be, from the code.

use fencepost_language::program::{Code, Expr, Instruction, Literal, Program, Type};

use super::Unsupported;
use super::shape::unsupported;

/// The longest that each lock's field is set for; 0 if only without end.
pub(super) fn longest_grants(program: &Program) -> Result<Vec<u16>, Unsupported> {
    let mut longest = vec![0; program.locks.len()];
    let mut later = Vec::new();
    for line in program.codes.iter().flat_map(|code| &code.lines) {
        let Instruction::Grant {
            place,
            length: Some(length),
            ..
        } = line
        else {
            continue;
        };
        let Type::Grant(lock) = place.ty else {
            continue;
        };
        match highest(length) {
            Some(high) => raise(&mut longest, lock, high),
            None => later.push(lock),
        }
    }
    // What is as long as another grant has left is no longer than the longest.
    let most = longest.iter().copied().max().unwrap_or(0);
    for lock in later {
        if most == 0 {
            return unsupported("a grant whose length has no bound");
        }
        raise(&mut longest, lock, i32::from(most));
    }
    Ok(longest)
}

fn raise(longest: &mut [u16], lock: u8, high: i32) {
    if let Some(known) = longest.get_mut(usize::from(lock)) {
        *known = (*known).max(u16::try_from(high.max(0)).unwrap_or(u16::MAX));
    }
}

/// For how many ticks code can wait at most.
pub(super) fn longest_wait(code: &Code) -> Result<u16, Unsupported> {
    let mut longest = 0;
    for line in &code.lines {
        let waits: Vec<&Expr> = match line {
            Instruction::Wait { least, most } => std::iter::once(least).chain(most).collect(),
            Instruction::Await {
                within: Some(within),
                ..
            } => vec![within],
            Instruction::Call(call) => call.within.iter().collect(),
            _ => Vec::new(),
        };
        for wait in waits {
            let high = highest(wait)
                .ok_or_else(|| Unsupported(format!("a wait without a bound in `{}`", code.name)))?;
            longest = longest.max(u16::try_from(high.max(0)).unwrap_or(u16::MAX));
        }
    }
    Ok(longest)
}

/// The highest number that an expression can be, if that can be told.
fn highest(expr: &Expr) -> Option<i32> {
    match expr {
        Expr::Value(Literal::Number(number)) => Some(*number),
        Expr::Load(place) => match place.ty {
            Type::Number { high, .. } => Some(high),
            _ => None,
        },
        Expr::LeftOf(place) => match place.ty {
            Type::Timer(most) => Some(most.into()),
            _ => None,
        },
        Expr::Plus(a, b) => Some(highest(a)? + highest(b)?),
        Expr::Minus(a, b) => Some(highest(a)? - lowest(b)?),
        Expr::Choose(_, a, b) => Some(highest(a)?.max(highest(b)?)),
        _ => None,
    }
}

fn lowest(expr: &Expr) -> Option<i32> {
    match expr {
        Expr::Value(Literal::Number(number)) => Some(*number),
        Expr::Load(place) => match place.ty {
            Type::Number { low, .. } => Some(low),
            _ => None,
        },
        Expr::LeftOf(_) => Some(0),
        Expr::Plus(a, b) => Some(lowest(a)? + lowest(b)?),
        Expr::Minus(a, b) => Some(lowest(a)? - highest(b)?),
        Expr::Choose(_, a, b) => Some(lowest(a)?.min(lowest(b)?)),
        _ => None,
    }
}
