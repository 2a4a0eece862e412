//! The static analysis for the property `stale-decision`, which detects check-then-act races.
//!
//! The property is violated if a lock's holder reads a value, another holder replaces that value, and the first holder then acts on
//! its read. This analysis finds which threads read a value as holders, which of their calls *rely* on that read, and where the read
//! *ends*, so that later actions no longer count as based on it. `docs/internals/data-rules.md` has the rules.
//!
//! A *hold* is the time from a client's `hold` to its `drop`, in which the client acts as the lock's holder, and `want` asks for the
//! lock. An *effect* is an external side effect. A write is *blind* if it is not computed from a read of the value. A *code* is one
//! routine, and the *siblings* of a thread are all threads of its client. A handler counts as the first thread of its client.
//!
//! The monitor, which checks the property during the search, shares this analysis with the oracle, which confirms counterexamples.

mod answers;
mod operations;

use std::collections::BTreeSet;

use self::operations::{Value, is_action};
use super::work::begins_by_asking;
use crate::program::control_flow::{ends, reach};
use crate::program::{CodeId, DataId, Instruction, LockId, Program, ServiceId, ThreadId};

/// A service and the number of one of its operations.
pub type OperationId = (ServiceId, u8);

/// A thread that can act on an earlier read of a value, which another holder can replace.
#[derive(Clone, Debug)]
pub struct Decider {
    /// The thread.
    pub thread: ThreadId,
    /// The value, on each of its servers.
    pub replicas: Vec<DataId>,
    /// The threads of other holders.
    pub rivals: BTreeSet<ThreadId>,
    /// The operations whose writes and effects rely on the read.
    pub relying: BTreeSet<OperationId>,
    /// The effects that the thread can cause, itself or through its calls.
    pub effects: BTreeSet<u8>,
    /// The effects in the thread's own code.
    pub own_effects: BTreeSet<u8>,
    /// Whether a write of the value itself relies on the read. Otherwise only `lost-update` judges that write.
    pub modifies_in_place: bool,
    /// Whether an operation can refuse because of what it has read.
    pub learns_from_refusals: bool,
    /// The writing operations whose answer the thread can ignore. What they read cannot make a replaced read current again.
    pub ignored_calls: BTreeSet<OperationId>,
    /// The operations that end the read whatever they answer, because the thread then turns to another value.
    pub ending_calls: BTreeSet<OperationId>,
    /// The values whose accepted write ends the read, because that write commits the decision.
    pub ending_writes: BTreeSet<DataId>,
    /// Whether the read lasts beyond the hold, because the thread can write the value after its `drop`.
    pub outlasts_hold: bool,
}

/// When a thread is under a hold.
#[derive(Clone, Debug)]
pub struct Holding {
    /// Whether the thread is always under a hold, because it works for a holder and never takes a lock itself.
    pub is_constant: bool,
    /// The locks that its client can work under. Empty if the thread never works under a lock.
    pub locks: Vec<HeldLock>,
}

/// A lock of a [`Holding`].
#[derive(Clone, Copy, Debug)]
pub struct HeldLock {
    /// The lock.
    pub lock: LockId,
    /// How many nested holds of the thread are counted.
    pub max_depth: u16,
    /// Whether the thread is under the hold of the thread that starts it.
    pub is_inherited: bool,
}

/// A predicate that selects instructions.
type Test<'a> = &'a dyn Fn(&Instruction) -> bool;

impl Program {
    /// Each pair of a thread and a value that `stale-decision` must follow. The property applies if there is any.
    #[must_use]
    pub fn deciders(&self) -> Vec<Decider> {
        let mut all = Vec::new();
        for data in self.data.keys() {
            let (program, replicas) = (self, self.replicas(data));
            // A replicated value is handled once, at its first replica.
            if replicas[0] == data {
                let value = Value { program, replicas };
                // The operations that rely on a read: at index 0 if the client ignores the response to that read, and at 1 if it uses it.
                let relying = [false, true]
                    .map(|is_used| self.operations_where(|code| value.is_relied_on(code, is_used)));
                all.extend(self.threads.keys().filter_map(|thread| {
                    let is_used = self.uses_read(thread, &value);
                    self.decider(thread, &value, &relying[usize::from(is_used)], is_used)
                }));
            }
        }
        all
    }

    /// When a thread is under a hold.
    #[must_use]
    pub fn holding(&self, thread: ThreadId) -> Holding {
        let (id, code) = (self.threads[thread].code, self.thread_code(thread));
        let number = u8::from(thread) - u8::from(self.siblings(thread).start);
        let mut of_client = self.siblings(thread).flat_map(|other| self.lines_of(other));
        let is_started = of_client.any(|line| *line == Instruction::StartThread(number));
        let held = |lock| {
            let (want, drop) = (Instruction::Want(lock), Instruction::Drop(lock));
            let is_inherited =
                is_started && !self.is_background(id) && !begins_by_asking(self, thread, lock);
            let after_drop = reach(&code.lines, &|line| *line == drop, &|line| *line == want);
            // A `drop` that can follow another `drop`, without a `want` between them, closes an outer hold.
            let drops_twice = code
                .lines
                .iter()
                .zip(after_drop)
                .any(|it| it == (&drop, true));
            let can_nest = is_inherited || drops_twice && !code.inner_wants(lock).is_empty();
            let max_depth = if can_nest { code.max_depth(lock) } else { 1 };
            HeldLock {
                lock,
                max_depth: u16::try_from(max_depth).unwrap_or(u16::MAX),
                is_inherited,
            }
        };
        let takes_lock =
            |line: &Instruction| matches!(line, Instruction::Want(_) | Instruction::Hold { .. });
        Holding {
            is_constant: !self.is_background(id) && !code.lines.iter().any(takes_lock),
            locks: self.locks_of_work(thread).into_iter().map(held).collect(),
        }
    }

    /// The locks that a thread can work under: the locks that its client holds or names in an `under`. For a `background` thread,
    /// only the code that runs as that thread counts.
    fn locks_of_work(&self, thread: ThreadId) -> Vec<LockId> {
        let names = |code: CodeId, lock| {
            let lines = &self.codes[code].lines;
            (0..lines.len()).any(|at| lines[at].holds(lock) || self.is_under(code, at, lock))
        };
        let codes = if self.is_background(self.threads[thread].code) {
            self.codes_run_as(thread)
        } else {
            self.codes_of(self.client_of(thread)).collect()
        };
        let locks = self.locks.keys();
        locks
            .filter(|lock| codes.iter().any(|code| names(*code, *lock)))
            .collect()
    }

    /// The thread's own code and, for the first thread of a client, the handlers.
    fn codes_run_as(&self, thread: ThreadId) -> BTreeSet<CodeId> {
        let is_first = self.siblings(thread).start == thread;
        let handlers = self
            .kind_of_thread(thread)
            .other_codes()
            .filter(|_| is_first);
        handlers.chain([self.threads[thread].code]).collect()
    }

    /// Whether two threads can work for different holders of one lock, or of conflicting locks.
    fn are_different_holders(&self, one: ThreadId, other: ThreadId) -> bool {
        let [own, theirs] = [one, other].map(|thread| self.client_of(thread));
        let other_locks = self.locks_of_work(other);
        self.locks_of_work(one).into_iter().any(|lock| {
            let mut family = self
                .sharing
                .family(lock)
                .filter(|it| other_locks.contains(it));
            if own == theirs {
                one != other && family.next().is_some() && self.rivals(own, lock).next().is_some()
            } else {
                family.any(|it| self.holders_for(own, lock) != self.holders_for(theirs, it))
            }
        })
    }

    fn operations_where(&self, test: impl Fn(CodeId) -> bool) -> BTreeSet<OperationId> {
        let mut found = BTreeSet::new();
        for (id, service) in self.services.iter_enumerated() {
            let numbered = (0..).zip(&service.operations);
            found.extend(numbered.filter(|it| test(it.1.code)).map(|it| (id, it.0)));
        }
        found
    }

    /// Whether one of these routines, or an operation that they call, has a line that satisfies `test`.
    fn can_reach(&self, codes: BTreeSet<CodeId>, test: Test<'_>) -> bool {
        let mut all = self.with_callees(codes).into_iter();
        all.any(|code| self.codes[code].lines.iter().any(test))
    }

    /// Whether a line is a call or `send` whose operation can execute a line that satisfies `test`.
    fn requests(&self, line: &Instruction, test: Test<'_>) -> bool {
        (line.request()).is_some_and(|call| self.can_reach([self.callee(call).code].into(), test))
    }

    /// Whether a thread, or a thread that it starts, can get from a line that satisfies `from` to a line that satisfies `to`, without
    /// passing a line that satisfies `barrier` or beginning a new hold.
    fn can_follow(
        &self,
        thread: ThreadId,
        from: Test<'_>,
        barrier: Test<'_>,
        to: Test<'_>,
    ) -> bool {
        let mut others = self.siblings(thread).filter(|other| *other != thread);
        let is_in_other_thread = others.any(|other| self.thread_code(other).lines.iter().any(to));
        let holding = self.holding(thread);
        let has_one_section = matches!(holding.locks[..], [HeldLock { max_depth: 1, .. }]);
        self.codes_run_as(thread).into_iter().any(|id| {
            let code = &self.codes[id];
            let closes = |line: &Instruction| match line {
                Instruction::Want(lock) => has_one_section && code.inner_wants(*lock).is_empty(),
                _ => barrier(line),
            };
            let mut reached = code.lines.iter().zip(reach(&code.lines, from, &closes));
            reached.any(|(line, is_reached)| {
                is_reached
                    && (to(line)
                        || is_in_other_thread && matches!(line, Instruction::StartThread(_)))
            })
        })
    }

    /// Whether the client of a thread uses the answer to a call that reads the value.
    fn uses_read(&self, thread: ThreadId, value: &Value<'_>) -> bool {
        self.codes_of(self.client_of(thread)).any(|code| {
            let lines = &self.codes[code].lines;
            lines.iter().filter_map(Instruction::request).any(|call| {
                value.is_read_before(self.callee(call).code, ends) && answers::is_used(lines, call)
            })
        })
    }

    /// Describes how a thread can act on its read of a value. Returns `None` if its client never reads the value or never acts on the
    /// read, or if no other holder can write the value.
    ///
    /// `relying` has the operations that rely on the read, and `is_used` is the result of [`Program::uses_read`].
    fn decider(
        &self,
        thread: ThreadId,
        value: &Value<'_>,
        relying: &BTreeSet<OperationId>,
        is_used: bool,
    ) -> Option<Decider> {
        let is_effect = |line: &Instruction| matches!(line, Instruction::Effect(..));
        let is_write = |line: &Instruction| matches!(line, Instruction::Write(..));
        let called = |line: &Instruction| line.request().map(|call| (call.service, call.operation));
        let relies = |line: &Instruction| called(line).is_some_and(|it| relying.contains(&it));
        let calls_read = |line: &Instruction, is_end: fn(&Instruction) -> bool| {
            (line.request())
                .is_some_and(|call| value.is_read_before(self.callee(call).code, is_end))
        };
        // A thread can inherit a read from its starter, or pass it on to a thread that it starts, so all threads of the client count.
        let of_client = || self.siblings(thread).flat_map(|other| self.lines_of(other));
        if !of_client().any(|line| relies(line) || is_effect(line))
            || !of_client().any(|line| calls_read(line, ends))
        {
            return None;
        }
        let rivals = BTreeSet::from_iter(self.threads.keys().filter(|other| {
            self.can_reach(self.codes_run_as(*other), &|line| value.may_write(line))
                && self.are_different_holders(thread, *other)
        }));
        if rivals.is_empty() {
            return None;
        }

        let writes_value = |line: &Instruction| self.requests(line, &|it| value.may_write(it));
        let only_reads = |line: &Instruction| {
            self.requests(line, &|it| matches!(it, Instruction::Read(_)))
                && !self.requests(line, &is_action)
        };
        let reads_again = |line: &Instruction| only_reads(line) && calls_read(line, ends);
        // `lost-update` judges a plain read-modify-write. It does not cover an operation that reads the value again, or a blind write.
        let escapes_lost_update =
            |line: &Instruction| value.may_read(line) || is_used && value.may_write_blindly(line);
        let modifies = |line: &Instruction| {
            relies(line) && writes_value(line) && self.requests(line, &escapes_lost_update)
        };
        let has_effect =
            |line: &Instruction| is_effect(line) || relies(line) && self.requests(line, &is_effect);
        let writes_any = |line: &Instruction| relies(line) && self.requests(line, &is_write);
        // A call ends the read if no effect or write that relies on the read can follow before the thread reads again.
        let ends_at_call = |operation: &OperationId| {
            let from = |line: &Instruction| called(line) == Some(*operation);
            !self.can_follow(thread, &from, &reads_again, &|line| {
                has_effect(line) || modifies(line)
            }) && !self.can_follow(thread, &from, &only_reads, &writes_any)
        };
        // A write ends the read if the thread cannot continue with a further write based on it before it reads the value again.
        let ends_at_write = |data: &DataId| {
            let writes = |line: &Instruction| matches!(line, Instruction::Write(to, _) if to.values(&self.data).contains(data));
            let from = |line: &Instruction| self.requests(line, &writes);
            let goes_on = |line: &Instruction| {
                if value.replicas.contains(data) {
                    modifies(line)
                } else {
                    writes_value(line) || writes_any(line)
                }
            };
            !self.can_follow(thread, &from, &reads_again, &goes_on)
        };
        let acts = |line: &Instruction| {
            relies(line) || is_effect(line) || matches!(line, Instruction::StartThread(_))
        };
        let decides_again =
            |line: &Instruction| reads_again(line) || matches!(line, Instruction::Want(_));
        let ignored_calls = self.codes_run_as(thread).into_iter().flat_map(|code| {
            let lines = &self.codes[code].lines;
            let is_ignored = |at: &usize| {
                self.requests(&lines[*at], &is_action)
                    && answers::is_ignored_by(lines, *at, &acts, &decides_again)
            };
            let ignored = (0..lines.len()).filter(is_ignored);
            Vec::from_iter(ignored.filter_map(|at| called(&lines[at])))
        });
        let effects_in = |codes: BTreeSet<CodeId>| -> BTreeSet<u8> {
            let lines = codes.into_iter().flat_map(|code| &self.codes[code].lines);
            let effects = lines.filter_map(|line| match line {
                Instruction::Effect(effect, _) => Some(*effect),
                _ => None,
            });
            effects.collect()
        };
        let own = || self.lines_of(thread);
        let is_drop = |line: &Instruction| matches!(line, Instruction::Drop(_));
        Some(Decider {
            thread,
            replicas: value.replicas.clone(),
            rivals,
            relying: relying.clone(),
            effects: effects_in(self.with_callees(self.codes_run_as(thread))),
            own_effects: effects_in(self.codes_run_as(thread)),
            modifies_in_place: own().any(modifies),
            learns_from_refusals: own()
                .any(|line| calls_read(line, |end| *end == Instruction::Refuse)),
            ignored_calls: ignored_calls.collect(),
            ending_calls: (own().filter(|line| writes_value(line)).filter_map(called))
                .filter(ends_at_call)
                .collect(),
            ending_writes: self.data.keys().filter(ends_at_write).collect(),
            outlasts_hold: self.can_follow(thread, &is_drop, &reads_again, &writes_value),
        })
    }
}
