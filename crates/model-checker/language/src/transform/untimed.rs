//! Builds the *slice* of a program: a simplified copy without its timers, in which safety is cheaper to prove.
//!
//! In the slice, only leases, messages, constant timeouts and operations keep time.
//!
//! The slice has every execution of the program, apart from the pauses and the threads that only serve timers, but has far fewer
//! states. `docs/internals/soundness.md` has the argument. Each line keeps its position, so the annotations and the dead
//! variables of the program stay valid.
//!
//! A thread at *any pace* can be arbitrarily slow, so it can imitate a pause or a wait. A *construct* is a feature of the language,
//! or a fault, that the program uses. A *guard* is the condition of a service's rule, action or fault, or of a `wait until`. A
//! *rule* must run when its guard holds, whereas an *action* may run. A *hold* is the time in which a client believes that it holds
//! a lock.

use std::collections::BTreeSet;

use crate::program::constructs::{Construct, Constructs, accepts_all};
use crate::program::{
    Base, CodeId, Domain, Expr, Instruction, Literal, Place, Program, Type, Variable,
};

/// The result of [`Program::without_timing`].
#[derive(Debug)]
pub struct Untimed {
    /// The program without timers. Its threads and handlers run at any pace.
    pub program: Program,
    /// The threads that never run in the slice, and the operations that they call.
    pub omitted: BTreeSet<CodeId>,
    /// Whether the slice has removed the `while` timer of some `hold`.
    pub has_longer_holds: bool,
}

/// Whether the slice has every execution and every error of a program that uses this construct. Each use of a timer must
/// also be a test, a timeout or the end of a hold, which [`Program::without_timing`] checks.
#[must_use]
pub fn accepts(construct: Construct, used: &Constructs) -> bool {
    use Construct::*;
    match construct {
        // The slice keeps these statements, with their durations.
        Choice | RenamedValue | DataAccess | Effect | GrantWithoutLease | Lease
        | ShorterPromise | ReplicatedGrant | Release | Hold | Contenders | ClockReading
        | ComputedDuration | UnboundedWait | ThreadControl | SharedNode | Call | FailureTest
        | Broadcast | Send | ServerSend | NoAnswer | OperationWait | OperationWaitUntil
        | Notice | DelayedNotice | Await | AwaitTimeout | Handler | FailureDetector
        | SharedState | RestartHandler => true,
        // The slice keeps these faults too.
        DeclaredFault | Crash | Restart | Partition | BoundedPartition | LostRequest
        | LostAnswer | Duplicate | MessageDelay | UnboundedDelay | Reordering | InFlightBound
        | SeparateClock | ClockOffset | ClockDrift | ClockJump => true,
        // A thread at any pace can delay its next step instead, or give up a call at any later time.
        AnyPace | LockstepPace | Pause | BoundedPause | BoundedWait | Timeout => true,
        // A test of a timer has any result, and in a guard it has the result that enables the guard.
        Timer | TimerCopy | TimeLeft | WaitUntil | Action => true,
        // Either all rules keep their priority, or all rules become actions.
        UrgentRule | RuleWithDeadline | RuleCycle => true,
        // Rules that have become actions cannot stop time, so the slice would miss that error.
        TimerInRule => !used.contains(&RuleCycle),
        // The hold lasts until its `drop`. But whether a contender's `want` nests depends on the timer.
        TimedHold => !used.contains(&Contenders),
        // A choice cannot stand for the value of a timer.
        TimerValue => false,
        // These constructs can stop time in the model, which is an error that threads at any pace can hide.
        HandlerCall | WaitingLoop => false,
    }
}

impl Program {
    /// Builds the slice. Returns `None` if the slice could miss an execution or an error of this program.
    #[must_use]
    pub fn without_timing(&self) -> Option<Untimed> {
        let used = self.constructs();
        // A user-defined property can read timers, and can require either that a client believes that it holds a lock or that it
        // does not. The slice changes both timers and beliefs.
        let is_accepted = self.properties.selected.is_none()
            && accepts_all(accepts, &used)
            && self.only_tests_timers();
        let mut program = is_accepted.then(|| self.at_any_pace())?;
        let threads = program.omit_threads(self);
        program.relax_rules(used.contains(&Construct::TimerInRule))?;
        program.relax_lines(self)?;
        program.rewrite_expressions(|expr| {
            // The test stays, with its errors and its effect on the next label.
            if expr.is_timer_test() {
                *expr = Expr::Is(expr.clone().into(), ANY_RESULT.into());
            }
        });
        Some(Untimed {
            program,
            omitted: self.with_callees(threads),
            has_longer_holds: used.contains(&Construct::TimedHold),
        })
    }

    /// Keeps the threads that only serve timers from running, and returns their code.
    fn omit_threads(&mut self, original: &Program) -> BTreeSet<CodeId> {
        let mut omitted = BTreeSet::new();
        for (kind, before) in self.kinds.iter_mut().zip(&original.kinds) {
            for (number, thread) in (0..).zip(&mut kind.threads) {
                let (Ok(index), true) = (
                    u16::try_from(kind.state.len()),
                    original.only_serves_timers(before, number),
                ) else {
                    continue;
                };
                thread.stopped = true;
                omitted.insert(thread.code);
                // A queue for one member records that the thread was started, so that starting it twice is still an error.
                let (base, ty) = (Base::Client(index), Type::Queue(Type::YesNo.into(), 1));
                kind.state.push(Variable {
                    name: thread.name.clone(),
                    ty: ty.clone(),
                    initial: Literal::Empty,
                    survives: false,
                });
                let (path, member) = (Vec::new(), Expr::Value(Literal::YesNo(true)));
                let started = Place { base, path, ty };
                for code in before.codes() {
                    for line in &mut self.codes[code].lines {
                        if *line == Instruction::StartThread(number) {
                            *line = Instruction::Push(started.clone(), member.clone());
                        } else if *line == Instruction::StopThread(number) {
                            *line = Instruction::Remove(started.clone(), member.clone());
                        }
                    }
                }
            }
        }
        omitted
    }

    /// Removes the timers from the guards of services. If a rule reads a timer, all rules become actions, which are
    /// optional and have no priority. Returns `None` if a test that it would remove can be an error.
    fn relax_rules(&mut self, is_timed: bool) -> Option<()> {
        for service in &mut self.services {
            for action in &mut service.acts {
                if is_timed {
                    (action.is_optional, action.within) = (true, 0);
                }
                weaken(&mut action.condition, true, &action.binders)?;
            }
            for fault in &mut service.faults {
                if let Some(condition) = &mut fault.condition {
                    weaken(condition, true, &fault.binders)?;
                }
            }
        }
        Some(())
    }

    fn relax_lines(&mut self, original: &Program) -> Option<()> {
        let number = |number| Expr::Value(Literal::Number(number));
        // A thread at any pace can give up, or wait for the answer. In ticks, it waits at a lost call only with time left.
        let timeout = match self.timing {
            Some(_) => number(0),
            None => Expr::Choose(ANY_RESULT.into(), number(1).into(), number(0).into()),
        };
        for (id, code) in self.codes.iter_mut_enumerated() {
            // With a message delay, waits are what limits the messages in flight.
            let skips_waits = original.network.is_instant()
                && original.threads.iter().any(|thread| thread.code == id);
            for line in &mut code.lines {
                match line {
                    _ if skips_waits && original.is_constant_wait(line) => {
                        *line = Instruction::NextTick;
                    }
                    Instruction::StartTimer(_, length @ Expr::Value(_)) => *length = number(0),
                    Instruction::Hold { while_, .. } => *while_ = None,
                    Instruction::WaitUntil(condition) => weaken(condition, true, &[])?,
                    Instruction::Call(call)
                        if call.within.as_ref().is_some_and(Expr::is_rest_of_timer) =>
                    {
                        call.within = Some(timeout.clone());
                    }
                    _ => {}
                }
            }
        }
        Some(())
    }
}

/// A nondeterministic yes or no. The search follows both results.
const ANY_RESULT: Expr = Expr::AnyOf(Domain::YesNo, None);

/// Replaces each test of a timer in a guard by the constant that helps the guard evaluate to `value`. Returns `None` if evaluating
/// such a test can be an error.
fn weaken(guard: &mut Expr, value: bool, binders: &[Domain]) -> Option<()> {
    match guard {
        Expr::Not(inner) => weaken(inner, !value, binders),
        Expr::And(left, right) | Expr::Or(left, right) => {
            weaken(left, value, binders)?;
            weaken(right, value, binders)
        }
        _ if guard.reads_timer() => {
            (guard.is_infallible(binders)).then(|| *guard = Expr::Value(Literal::YesNo(value)))
        }
        _ => Some(()),
    }
}
