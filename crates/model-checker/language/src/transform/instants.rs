//! Keeps the values of instants finite in a model that counts time in ticks, so that the search has finitely many states.
//!
//! An *instant* is a clock reading (`now`), which code may *move* by adding or subtracting an *addend*. A data-flow analysis finds
//! how far instants can be moved, and so which differences between instants no comparison can observe.
//!
//! An instant is stored relative to now. Additions can bring two past instants closer by at most the furthest that an instant is
//! moved up plus the furthest that an instant is moved down. The *horizon* exceeds that sum, reaches the latest instant that can be
//! computed, and includes the spread of the clocks. So no comparison can measure a wider gap.
//!
//! The type of an instant has the bounds `past` and `ahead`, in ticks before and after now. There are three cases:
//!
//! - If every comparison has an operand from the current tick, instants older than the horizon are merged (`past == ahead`).
//! - Otherwise their order is kept, and only gaps wider than the horizon shrink to the horizon (`past > ahead`).
//! - If a variable feeds itself (`t = t + 5`), no horizon exists. The addition is guarded, and cuts the search off when its operand
//!   may be inexact or its result is out of range. The search then does not follow that execution any further.

use std::collections::BTreeMap;

use fencepost_document::collections::IntoTree;

use crate::analysis::instant_flow::{Facts, Flow, is_instant, largest};
use crate::program::operands::Operand;
use crate::program::{CodeId, Expr, Instruction, Literal, Program, Ticks, Type};
use crate::transform::rewrite::Part;

/// The oldest instant that can be stored. A program that reaches it gets no proof.
const MAX_AGE: Ticks = 30_000;

/// Bounds on how the instants that an expression can give have been moved since they were read from the clock.
#[derive(Clone, Copy, Default, PartialEq, Eq)]
struct Reach {
    /// The greatest sum of the absolute values of an instant's addends.
    moved: u64,
    /// The lowest sum of an instant's addends.
    earliest: i64,
    /// The highest sum of an instant's addends.
    latest: i64,
    /// How far an instant has been moved up since the tick in which it was read.
    up: u64,
    /// How far an instant has been moved down: below now in the tick in which it was read, and by any addend afterwards.
    down: u64,
    /// Whether an instant can come from an earlier tick.
    is_old: bool,
}

impl Facts for Reach {
    fn read(_: CodeId) -> Reach {
        Reach::default()
    }

    fn moved(self, addends: &[i64]) -> Reach {
        let low = addends.iter().copied().min().unwrap_or(0);
        let high = addends.iter().copied().max().unwrap_or(0);
        let (up, down) = if self.is_old {
            (
                self.up + high.max(0).unsigned_abs(),
                self.down + low.min(0).unsigned_abs(),
            )
        } else {
            (0, (self.earliest + low).min(0).unsigned_abs())
        };
        Reach {
            moved: self.moved + largest(addends),
            earliest: self.earliest + low,
            latest: self.latest + high,
            up,
            down,
            ..self
        }
    }

    fn stored(self, lasts: bool, total: u64) -> Reach {
        let is_old = self.is_old || lasts;
        // `total` is the sum of the sizes of all addends in the program, so only a cycle of assignments exceeds it. All such values
        // become `total + 1`, which lets the analysis reach a fixed point.
        if self.moved > total {
            Reach {
                moved: total + 1,
                is_old,
                ..Reach::default()
            }
        } else {
            Reach { is_old, ..self }
        }
    }

    fn join(self, other: Reach) -> Reach {
        Reach {
            moved: self.moved.max(other.moved),
            earliest: self.earliest.min(other.earliest),
            latest: self.latest.max(other.latest),
            up: self.up.max(other.up),
            down: self.down.max(other.down),
            is_old: self.is_old || other.is_old,
        }
    }
}

impl Program {
    /// Sets the bounds of every instant type, and guards the additions that need it.
    pub(crate) fn bound_instants(&mut self, max_addend: Ticks, clock_spread: Ticks) {
        let mut reads_clock = false;
        self.each_expression(&mut |_, expr| reads_clock |= *expr == Expr::Now);
        if !reads_clock {
            return;
        }
        let source = self.clone();
        let flow = Flow::<Reach>::of(&source, max_addend.into());
        let mut all = Reach::default();
        source.each_expression(&mut |code, expr| {
            all = all.join(flow.value(code, expr).unwrap_or_default());
        });
        // If a variable feeds itself, no horizon is exact. The bounds are then multiples of `total`, and `guard` protects them.
        let (moved, reach) = if all.moved > flow.total {
            (2 * flow.total, 4 * flow.total + 1)
        } else {
            (
                all.moved,
                (all.up + all.down + 1).max(all.latest.unsigned_abs()),
            )
        };
        let horizon = reach + u64::from(clock_spread);
        let is_current = |code, expr: &Expr| flow.value(code, expr).is_none_or(|it| !it.is_old);
        // If stored instants are compared with each other, each instant of a state can need a gap of one horizon.
        let gaps = if source.compares_stored(is_instant, &is_current) {
            source.max_instants() as u64 + 2
        } else {
            1
        };
        let fit = |ticks: u64| Ticks::try_from(ticks).unwrap_or(MAX_AGE).min(MAX_AGE);
        for (code, it) in self.codes.iter_mut_enumerated() {
            it.lines
                .iter_mut()
                .for_each(|line| flow.guard(code, line, fit(moved)));
        }
        self.rewrite(&mut |part| {
            if let Part::Type(Type::Instant { past, ahead }) = part {
                (*past, *ahead) = (fit(horizon.saturating_mul(gaps)), fit(horizon));
            }
        });
    }

    /// An upper bound on the number of instants in one state.
    fn max_instants(&self) -> usize {
        let count = |ty: &Type| ty.count(is_instant, self);
        let all = |variables: &[crate::program::Variable]| {
            variables.iter().map(|it| count(&it.ty)).sum::<usize>()
        };
        let notices: usize = self
            .notices
            .iter()
            .flat_map(|it| &it.value)
            .map(count)
            .sum();
        let clients = self
            .clients
            .iter()
            .map(|it| notices + all(&self.kinds[usize::from(it.kind)].state));
        let nodes = self.nodes.iter().map(|it| all(&it.state));
        let threads = self
            .threads
            .iter()
            .map(|it| all(&self.codes[it.code].locals));
        let services = self.services.iter().map(|service| {
            let waiting = service.operations.iter().filter(|it| it.waits);
            let call = waiting.map(|it| {
                all(&self.codes[it.code].locals) + it.answers.iter().map(count).sum::<usize>()
            });
            let calls = self.threads_and_messages() * call.max().unwrap_or(0);
            all(&service.shared) + usize::from(service.servers) * (all(&service.state) + calls)
        });
        clients.chain(nodes).chain(threads).chain(services).sum()
    }

    /// Whether the instants of this program need a wider range than can be stored.
    pub fn instants_overflow(&self) -> bool {
        let is_full = |ty: &Type| matches!(ty, Type::Instant { past: MAX_AGE, .. });
        let mut overflows = false;
        self.each_expression(&mut |_, expr| {
            overflows |= expr.operands().into_iter().any(
                |it| matches!(it, Operand::Place(place, _) if place.ty.count(is_full, self) > 0),
            );
        });
        overflows
    }
}

/// Maps each past instant to its new value, in which every gap between it and now that is wider than the horizon has shrunk to the
/// horizon. Instants are relative to now, so a past instant is negative.
pub fn shrink_gaps(instants: impl Iterator<Item = i32>, horizon: i32) -> BTreeMap<i32, i32> {
    let mut shrunk: BTreeMap<i32, i32> = instants.map(|at| (at, at)).into_map();
    let (mut old, mut new) = (0, 0);
    for (at, to) in shrunk.range_mut(..0).rev() {
        new -= horizon.min(old - at);
        (old, *to) = (*at, new);
    }
    shrunk
}

impl Flow<'_, Reach> {
    /// Makes each stored addition on a cycle overflow, which cuts the search off, if its operand is older than `exact`.
    fn guard(&self, code: CodeId, line: &mut Instruction, exact: Ticks) {
        let stored = match line {
            Instruction::Set(_, value)
            | Instruction::Push(_, value)
            | Instruction::Notify {
                value: Some(value), ..
            } => std::slice::from_mut(value),
            Instruction::Return(values) => values,
            Instruction::Call(call) | Instruction::Send(call) => &mut call.args,
            _ => return,
        };
        stored
            .iter_mut()
            .for_each(|value| self.guard_value(code, value, exact));
    }

    fn guard_value(&self, code: CodeId, value: &mut Expr, exact: Ticks) {
        let from_now = |ticks| {
            Box::new(Expr::Plus(
                Box::new(Expr::Now),
                Box::new(Expr::Value(Literal::Number(ticks))),
            ))
        };
        match value {
            Expr::Choose(_, a, b) => {
                self.guard_value(code, a, exact);
                self.guard_value(code, b, exact);
            }
            Expr::Record(fields) => fields
                .iter_mut()
                .for_each(|it| self.guard_value(code, it, exact)),
            Expr::Plus(at, _) | Expr::Minus(at, _)
                if self.value(code, at).is_some_and(|it| it.moved > self.total) =>
            {
                let is_inexact = Expr::Less(at.clone(), from_now(-i32::from(exact)));
                *value = Expr::Choose(
                    Box::new(is_inexact),
                    // This value is beyond the range of every instant, so storing it cuts the search off.
                    from_now(4 * i32::from(MAX_AGE)),
                    Box::new(value.clone()),
                );
            }
            _ => {}
        }
    }
}
