//! Computes upper bounds for the lengths of waits and leases, by interval arithmetic over the declared types.
//!
//! The compiled model stores each timer in a *slot*, which is an integer of the state with a fixed maximum. These bounds become
//! the maxima, so they must not be too low.
//!
//! Lengths are in *ticks*, the model's unit of time. A *timed* program has real durations instead of ticks, and uses one fixed
//! bound. A *grant* is a server's record that a client has a lock, and a *lease* is a grant that expires. A clock that jumps back
//! makes its timers run longer, so the bounds of leases and timers include `set_back`, the largest total backward jump.

use fencepost_language::program::{Code, Expr, Instruction, Literal, Program, Type};

/// The bound of every countdown in a timed program, where a countdown holds the code of a duration or refers to a timer.
pub(super) const MAX_COUNTDOWN: u16 = 60_000;

/// Returns the length of the longest lease of each lock. The length is 0 if the lock's grants never expire.
pub(super) fn max_leases(program: &Program) -> Result<Vec<u16>, String> {
    // For each instruction that grants a lease: the index of the lock, and the upper bound of the length if it has one.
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
    // A length without a bound is the time that is left of another lease, so the longest bounded lease is used for it.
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

/// Returns the length of the longest wait or timeout in the code of one thread, handler or operation.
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

/// Returns the upper bound of a duration, or `None` if it does not have one. The bound is clamped to the range of `u16`, because a
/// duration outside that range is an error when it is evaluated.
fn max_ticks(program: &Program, expr: &Expr) -> Option<u16> {
    if program.timing.is_some() {
        return Some(MAX_COUNTDOWN);
    }
    Some(u16::try_from(bound(program, expr, true)?.max(0)).unwrap_or(u16::MAX))
}

/// Returns the upper bound of an expression if `upper` is true, and otherwise its lower bound. Returns `None` if the types in the
/// expression do not give a bound.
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
        // A difference is largest where `b` is smallest, so `b` contributes its opposite bound.
        Expr::Minus(a, b) => bound(program, a, upper)? - bound(program, b, !upper)?,
        Expr::Choose(_, a, b) if upper => bound(program, a, upper)?.max(bound(program, b, upper)?),
        Expr::Choose(_, a, b) => bound(program, a, upper)?.min(bound(program, b, upper)?),
        _ => return None,
    })
}
