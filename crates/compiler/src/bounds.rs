//! How long waits and grants can be, from the code.

use fencepost_language::program::{Code, Expr, Instruction, Literal, Program, Type};

/// The longest that each lock's field is set for; 0 if only without end.
pub(super) fn longest_grants(program: &Program) -> Result<Vec<u16>, String> {
    let back = program.adversary.clocks.set_back();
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
        match highest(length, back) {
            Some(high) => raise(&mut longest, lock, high),
            None => later.push(lock),
        }
    }
    // What is as long as another grant has left is no longer than the longest.
    let most = longest.iter().copied().max().unwrap_or(0);
    for lock in later {
        if most == 0 {
            return Err("the length of a grant has no bound".into());
        }
        raise(&mut longest, lock, i32::from(most));
    }
    for longest in longest.iter_mut().filter(|longest| **longest > 0) {
        *longest = longest.saturating_add(back);
    }
    Ok(longest)
}

fn raise(longest: &mut [u16], lock: u8, high: i32) {
    if let Some(known) = longest.get_mut(usize::from(lock)) {
        *known = (*known).max(u16::try_from(high.max(0)).unwrap_or(u16::MAX));
    }
}

/// For how many ticks code can wait at most, if clocks can be set back by so many.
pub(super) fn longest_wait(code: &Code, back: u16) -> Result<u16, String> {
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
            let high = highest(wait, back)
                .ok_or_else(|| format!("`{}` waits for a time without a bound", code.name))?;
            longest = longest.max(u16::try_from(high.max(0)).unwrap_or(u16::MAX));
        }
    }
    Ok(longest)
}

/// The highest number that an expression can be, if that can be told. What runs on a clock that is set back
/// has `back` ticks more.
fn highest(expr: &Expr, back: u16) -> Option<i32> {
    match expr {
        Expr::Value(Literal::Number(number)) => Some(*number),
        Expr::Load(place) => match place.ty {
            Type::Number { high, .. } => Some(high),
            _ => None,
        },
        Expr::LeftOf(place) => match place.ty {
            Type::Timer(most) => Some(i32::from(most) + i32::from(back)),
            _ => None,
        },
        Expr::Plus(a, b) => Some(highest(a, back)? + highest(b, back)?),
        Expr::Minus(a, b) => Some(highest(a, back)? - lowest(b, back)?),
        Expr::Choose(_, a, b) => Some(highest(a, back)?.max(highest(b, back)?)),
        _ => None,
    }
}

fn lowest(expr: &Expr, back: u16) -> Option<i32> {
    match expr {
        Expr::Value(Literal::Number(number)) => Some(*number),
        Expr::Load(place) => match place.ty {
            Type::Number { low, .. } => Some(low),
            _ => None,
        },
        Expr::LeftOf(_) => Some(0),
        Expr::Plus(a, b) => Some(lowest(a, back)? + lowest(b, back)?),
        Expr::Minus(a, b) => Some(lowest(a, back)? - highest(b, back)?),
        Expr::Choose(_, a, b) => Some(lowest(a, back)?.min(lowest(b, back)?)),
        _ => None,
    }
}
