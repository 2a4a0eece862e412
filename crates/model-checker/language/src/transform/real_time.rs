//! Converts a program that counts time in whole ticks into a *timed* program, in which time is continuous.
//!
//! A search in ticks has a state for each remaining length of a lease. A timed search stores *zones*, which are sets of clock
//! values, and their number does not depend on the length of a lease. The conversion may add executions, but must not lose any.
//!
//! A *construct* is a feature of the language, or a fault, that the program uses. An *urgent rule* is a rule of a service that must
//! run as soon as its condition holds.
//!
//! Tick `t` is the instant `t`, at which real time allows the events in every order. `docs/internals/soundness.md` has the argument.

use std::collections::BTreeSet;

use crate::program::constructs::{Construct, Constructs, accepts_all};
use crate::program::timing::{MAX_DURATIONS, Nanos, Timing};
use crate::program::{Expr, Instruction, Literal, Program, Ticks};

/// The length of a tick in the timed program. Any other length would work too.
pub const TICK: Nanos = 1_000_000_000;

/// Whether the timed program has every execution and every error of a program in ticks that uses this construct.
#[must_use]
pub fn accepts(construct: Construct, used: &Constructs) -> bool {
    use Construct::*;
    match construct {
        // These constructs take no time, and mean the same in both programs.
        Choice | RenamedValue | DataAccess | Effect | GrantWithoutLease | Release | Hold
        | Contenders | ThreadControl | SharedNode | Call | FailureTest | Broadcast | Send
        | ServerSend | NoAnswer | Notice | Await | Handler | FailureDetector | SharedState
        | RestartHandler | WaitUntil | OperationWaitUntil | UrgentRule | TimerInRule => true,
        // A tick ends all these countdowns together. In real time they expire one by one at the same instant, and an
        // urgent rule does not exclude an expiry, so no rule has to run between them.
        Lease | ShorterPromise | ReplicatedGrant | TimedHold | Timer | TimerCopy | BoundedWait
        | UnboundedWait | Timeout | OperationWait | AwaitTimeout => true,
        // An urgent rule excludes these events in both programs, and real time allows them at any instant at which
        // ticks allow them.
        Action | DelayedNotice | DeclaredFault | Crash | Restart | Partition | LostRequest
        | LostAnswer | Duplicate | MessageDelay | UnboundedDelay | Reordering | InFlightBound => {
            true
        }
        // A thread at any pace can delay its next step instead.
        AnyPace | LockstepPace | Pause | BoundedPause => true,
        // A tick forces these events even while an urgent rule is due. In real time they are ordinary events, which
        // have to wait for that rule, so some orders would be missing.
        RuleWithDeadline | BoundedPartition => !used.contains(&UrgentRule),
        // A timed program stores indexes of durations, and only ticks have the error of a timer that is too long.
        ComputedDuration | TimerValue => false,
        // Ticks round these readings in their own way.
        TimeLeft | ClockReading | SeparateClock | ClockOffset | ClockDrift | ClockJump => false,
        // These constructs can stop time in ticks, which is an error that real time need not have.
        RuleCycle | HandlerCall | WaitingLoop => false,
    }
}

impl Program {
    /// The timed program whose threads and handlers run at any pace, if it [`accepts`] every construct of this program.
    #[must_use]
    pub fn in_real_time(&self) -> Option<Program> {
        let is_accepted = self.timing.is_none()
            && self.properties.selected.is_none()
            && accepts_all(accepts, &self.constructs());
        is_accepted.then(|| self.in_real_time_unchecked())?
    }

    /// The conversion without its conditions. The result may miss executions, so it cannot support a proof. The tests
    /// use it to show that they would notice a missing condition.
    #[must_use]
    pub fn in_real_time_unchecked(&self) -> Option<Program> {
        let mut program = self.at_any_pace();
        // The first pass only collects the durations. The second pass replaces each duration by its index in the sorted list.
        let mut all = BTreeSet::from([0]);
        program.rewrite_durations(&mut |ticks| {
            all.insert(ticks);
            ticks
        })?;
        (all.len() <= usize::from(MAX_DURATIONS)).then_some(())?;
        let index = |ticks| {
            (0..)
                .zip(&all)
                .find_map(|(index, own)| (*own == ticks).then_some(index))
        };
        program.rewrite_durations(&mut |ticks| index(ticks).unwrap_or_default())?;
        let durations = all.iter().map(|ticks| TICK * Nanos::from(*ticks));
        program.timing = Some(Timing::new(TICK, durations.collect()));
        program.mode.has_fast_steps = false;
        Some(program)
    }

    /// Rewrites the durations of a program without pauses and clocks. Returns `None` if a duration is not a constant.
    fn rewrite_durations(&mut self, rewrite: &mut dyn FnMut(Ticks) -> Ticks) -> Option<()> {
        let (mut fixed, mut operands) = (Vec::<&mut Ticks>::new(), Vec::<&mut Expr>::new());
        for line in self.codes.iter_mut().flat_map(|code| &mut code.lines) {
            match line {
                Instruction::Grant {
                    length, promised, ..
                } => operands.extend(length.iter_mut().chain(promised)),
                Instruction::StartTimer(_, length) => operands.push(length),
                Instruction::Wait { least, most } => {
                    operands.extend([least].into_iter().chain(most));
                }
                Instruction::Await { within, .. } => operands.extend(within),
                Instruction::Call(call) | Instruction::Send(call) => {
                    operands.extend(&mut call.within);
                }
                Instruction::Notify { within, .. } => fixed.push(within),
                _ => {}
            }
        }
        let rules = self
            .services
            .iter_mut()
            .flat_map(|service| &mut service.acts);
        fixed.extend(rules.map(|rule| &mut rule.within));
        fixed.extend(self.locks.iter_mut().flat_map(|lock| &mut lock.longest));
        fixed.extend(
            self.adversary
                .partition
                .iter_mut()
                .flat_map(|rule| &mut rule.length),
        );
        for delay in self.network.delays.iter_mut().flatten() {
            fixed.extend([&mut delay.least, &mut delay.most]);
        }
        for ticks in fixed {
            *ticks = rewrite(*ticks);
        }
        for operand in operands {
            let Expr::Value(Literal::Number(number)) = operand else {
                return None;
            };
            *number = rewrite(Ticks::try_from(*number).ok()?).into();
        }
        Some(())
    }
}
