//! Upper bounds of waits and leases, by interval arithmetic over the declared types.
//!
//! The bounds size the timer slots, so they must not be too low.

use fencepost_language::program::{Code, Expr, Instruction, Literal, Program, Type};

/// The bound of every countdown in a timed program, where a countdown holds the code of a duration or refers to a timer.
pub(super) const MAX_COUNTDOWN: u16 = 60_000;

/// The longest lease of each lock; 0 if its grants never expire.
pub(super) fn max_leases(program: &Program) -> Result<Vec<u16>, String> {
    let mut grants = Vec::new();
    for line in program.codes.iter().flat_map(|code| &code.lines) {
        if let Instruction::Grant {
            place,
            length: Some(length),
            ..
        } = line
            && let Type::Grant(lock) = place.ty
        {
            grants.push((usize::from(lock), max_ticks(program, length)));
        }
    }
    // A length without a bound is the remainder of another lease.
    let longest = grants
        .iter()
        .filter_map(|it| it.1)
        .max()
        .filter(|it| *it > 0);
    let mut leases = vec![0; program.locks.len()];
    for (lock, length) in grants {
        let length = length
            .or(longest)
            .ok_or("the length of a lease does not have an upper limit")?;
        if length > 0 {
            leases[lock] = length
                .saturating_add(program.adversary.clocks.set_back())
                .max(leases[lock]);
        }
    }
    Ok(leases)
}

/// The longest wait or timeout in some code.
pub(super) fn max_wait(program: &Program, code: &Code) -> Result<u16, String> {
    let durations = code.lines.iter().flat_map(|line| match line {
        Instruction::Wait {
            least: min,
            most: max,
        } => [Some(min), max.as_ref()],
        Instruction::Await { within, .. } => [within.as_ref(), None],
        Instruction::Call(call) => [call.within.as_ref(), None],
        _ => [None, None],
    });
    let longest = durations
        .flatten()
        .try_fold(0, |longest, it| Some(max_ticks(program, it)?.max(longest)));
    longest.ok_or_else(|| format!("a wait in `{}` does not have an upper limit", code.name))
}

/// A duration outside the range of `u16` is an error when it is evaluated.
fn max_ticks(program: &Program, expr: &Expr) -> Option<u16> {
    if program.timing.is_some() {
        return Some(MAX_COUNTDOWN);
    }
    Some(u16::try_from(bound(program, expr, true)?.max(0)).unwrap_or(u16::MAX))
}

/// The upper or lower bound of an expression, if its type gives one.
fn bound(program: &Program, expr: &Expr, upper: bool) -> Option<i32> {
    Some(match expr {
        Expr::Value(Literal::Number(number)) => *number,
        Expr::LeftOf(_) if !upper => 0,
        Expr::Load(place) | Expr::LeftOf(place) => match place.ty {
            Type::Number { high, .. } if upper => high,
            Type::Number { low, .. } => low,
            Type::Timer(max) if upper => {
                i32::from(max) + i32::from(program.adversary.clocks.set_back())
            }
            _ => return None,
        },
        Expr::Plus(a, b) => bound(program, a, upper)? + bound(program, b, upper)?,
        Expr::Minus(a, b) => bound(program, a, upper)? - bound(program, b, !upper)?,
        Expr::Choose(_, a, b) if upper => bound(program, a, upper)?.max(bound(program, b, upper)?),
        Expr::Choose(_, a, b) => bound(program, a, upper)?.min(bound(program, b, upper)?),
        _ => return None,
    })
}
