//! Decides what each `want`, `under` and `drop` does to the [work](super::work) of its routine.
//!
//! A thread is *at work* while it is in the critical section of a lock. In a model's code, `want` asks for a lock, `under` relies
//! on the client's grant, and `drop` stops acting as holder.
//!
//! A *routine* is the code of one thread, handler or operation, and a *line* is one of its instructions. A *grant* is one client's
//! tenure of a lock. A *label* starts a new atomic step. A *contender* is a thread that asks for the lock by itself.

use crate::program::control_flow::{reach_from, successors};
use crate::program::work::Change;
use crate::program::{Code, CodeId, Instruction, LockId, Pc, Program};
use crate::syntax::ast::Span;

impl Program {
    /// The lines of a routine that change whether it is at work under the lock, each with its change. An `under` directly before a
    /// `drop` only names a grant, and so changes nothing.
    pub(super) fn changes(&self, id: CodeId, lock: LockId) -> impl Iterator<Item = (Pc, Change)> {
        let code = self.code(id);
        let is_under = move |at| self.is_under(id, at, lock);
        let is_want = move |at: usize| code.lines[at] == Instruction::Want(lock);
        let is_drop = move |at: usize| code.lines[at] == Instruction::Drop(lock);
        let nested = code.inner_lines(lock, &is_under);
        let is_handler = self.is_handler(id);
        let change = move |at: usize| {
            if is_drop(at) {
                (!nested.contains(&at)).then_some(Change::Ends)
            } else if is_want(at) && !code.all_have(&code.statements_after(at), is_under) {
                (!nested.contains(&at)).then_some(Change::Asks)
            } else if !is_under(at)
                || code.all_have(&code.statements_after(at), is_drop)
                || is_handler && self.only_manages_lock(id, at, lock)
            {
                None
            } else if code.all_have(&code.statements_before(at), is_want) {
                Some(Change::JoinsIfHeld)
            } else {
                Some(Change::Joins {
                    is_outer: code.open_sections(lock)[at] == 0,
                })
            }
        };
        let all = Vec::from_iter((0..code.lines.len()).map(change));
        (0..=Pc::MAX).take(all.len()).filter_map(move |pc| {
            let change = all[usize::from(pc)]?;
            let resumes = change == Change::Ends
                && !is_handler
                && self.is_inner_section(id, &all, pc.into(), lock);
            Some((pc, if resumes { Change::Resumes } else { change }))
        })
    }

    /// Whether a `drop` closes the section of a `want`, and the thread goes on working after it. A thread that keeps
    /// asking for a hold of its own is a contender instead, even if a holder has started it.
    fn is_inner_section(
        &self,
        id: CodeId,
        changes: &[Option<Change>],
        drop: usize,
        lock: LockId,
    ) -> bool {
        let code = self.code(id);
        let (lines, depths) = (&code.lines, code.open_sections(lock));
        let ends_outer = |at| depths[at] == 0 && code.statement_has(at, &Instruction::Drop(lock));
        let after = reach_from(lines, successors(lines, drop), &ends_outer);
        let mut after = (0..lines.len()).filter(|at| after[*at]);
        let repeats = |at: usize| {
            changes[at] == Some(Change::Asks)
                && depths[at] == 0
                && reach_from(lines, vec![at], &ends_outer)[drop]
        };
        let works = |at| self.can_be_work(id, at, lock) || self.begins_step_of_work(id, at, lock);
        !ends_outer(drop)
            && !after.clone().any(repeats)
            && after.any(|at| ends_outer(at) || works(at))
    }

    /// Whether a line is a label whose step neither is about a lock nor just stops the thread.
    fn begins_step_of_work(&self, id: CodeId, at: usize, lock: LockId) -> bool {
        let lines = &self.code(id).lines;
        lines[at] == Instruction::Step && lines.get(at + 1) != Some(&Instruction::Stop) && {
            let step = reach_from(lines, successors(lines, at), &|it| lines[it].ends_step());
            let is_about_lock = |it| {
                matches!(lines[it], Instruction::Drop(_)) || self.is_lock_request(id, it, lock)
            };
            !(0..lines.len()).any(|it| step[it] && is_about_lock(it))
        }
    }

    /// Whether an `under` only names the grant that is then dropped, released or renewed. What a `background` thread does after that
    /// request is declared not to be work.
    pub(super) fn only_manages_lock(&self, id: CodeId, under: usize, lock: LockId) -> bool {
        let lines = &self.code(id).lines;
        let drops = |at| self.code(id).statement_has(at, &Instruction::Drop(lock));
        let manages = |at: usize| drops(at) || self.is_lock_request(id, at, lock);
        let ends = |at| drops(at) || self.is_background(id) && manages(at);
        let reached = reach_from(lines, vec![under], &ends);
        let mut reached = (0..lines.len()).filter(|at| reached[*at]);
        reached.clone().any(manages)
            && !reached.any(|at| lines[at].ends_step() || self.can_be_work(id, at, lock))
    }

    /// Whether a line is a request that manages a lock, rather than work under it. The request's operation has no `effect` or `serve`,
    /// and does not write guarded data. The operation can grant or clear this lock or another lock that the routine is `under`, or it
    /// can clear a lock that the routine drops.
    fn is_lock_request(&self, id: CodeId, at: usize, lock: LockId) -> bool {
        let code = self.code(id);
        code.lines[at].request().is_some_and(|request| {
            let operation = self.callee(request).code;
            let (granted, cleared) = (self.granted_by(operation), self.cleared_by(operation));
            let is_own = |it: &LockId| {
                *it == lock || (0..code.lines.len()).any(|at| self.is_under(id, at, *it))
            };
            let is_dropped = |it: &LockId| code.has(Instruction::Drop(*it));
            let is_external =
                |it: &Instruction| matches!(it, Instruction::Serve(_) | Instruction::Effect { .. });
            (granted.union(&cleared).any(is_own) || cleared.iter().any(is_dropped))
                && self.guards_of_writes(operation).is_empty()
                && !self.lines_from(operation).any(is_external)
        })
    }

    /// Whether a line waits, or does something that others can see, apart from managing the lock.
    fn can_be_work(&self, id: CodeId, at: usize, lock: LockId) -> bool {
        let line = &self.code(id).lines[at];
        match line {
            Instruction::Serve(_) | Instruction::Effect { .. } | Instruction::StartThread(_) => {
                true
            }
            Instruction::NextTick => false,
            _ => {
                (line.can_wait() || line.request().is_some()) && !self.is_lock_request(id, at, lock)
            }
        }
    }
}

/// A statement with a variable index has one line for each lock, and generated branches between them.
impl Code {
    /// For each line, the fewest `want`s without a `drop` with which it can be reached.
    fn open_sections(&self, lock: LockId) -> Vec<usize> {
        let (mut depths, mut todo) = (vec![usize::MAX; self.lines.len()], vec![(0, 0)]);
        while let Some((at, depth)) = todo.pop() {
            if depth < depths[at] {
                depths[at] = depth;
                let after = match self.lines[at] {
                    Instruction::Want(_) if self.statement_has(at, &Instruction::Want(lock)) => {
                        depth + 1
                    }
                    Instruction::Drop(_) if self.statement_has(at, &Instruction::Drop(lock)) => {
                        depth.saturating_sub(1)
                    }
                    _ => depth,
                };
                todo.extend(
                    successors(&self.lines, at)
                        .into_iter()
                        .map(|it| (it, after)),
                );
            }
        }
        depths
    }

    fn is_generated(&self, at: usize) -> bool {
        self.spans[at].is_empty()
            && matches!(
                self.lines[at],
                Instruction::Jump(_) | Instruction::Branch(..)
            )
    }

    /// The statements that can directly follow a line.
    fn statements_after(&self, at: usize) -> Vec<&Span> {
        let reached = reach_from(&self.lines, successors(&self.lines, at), &|it| {
            !self.is_generated(it)
        });
        let next = (0..self.lines.len()).filter(|it| reached[*it] && !self.is_generated(*it));
        next.map(|it| &self.spans[it]).collect()
    }

    /// The statements that can directly precede the statement to which the line `at` belongs.
    fn statements_before(&self, at: usize) -> Vec<&Span> {
        let own = &self.spans[at];
        let others =
            (0..self.lines.len()).filter(|it| !self.is_generated(*it) && self.spans[*it] != *own);
        others
            .filter(|it| self.statements_after(*it).contains(&own))
            .map(|it| &self.spans[it])
            .collect()
    }

    /// Whether `statements` is not empty, and each statement has a line that passes the test.
    fn all_have(&self, statements: &[&Span], test: impl Fn(usize) -> bool) -> bool {
        let has =
            |span: &&Span| (0..self.lines.len()).any(|it| self.spans[it] == **span && test(it));
        !statements.is_empty() && statements.iter().all(has)
    }

    /// Whether the statement of a line has this instruction.
    fn statement_has(&self, at: usize, line: &Instruction) -> bool {
        self.all_have(&[&self.spans[at]], |it| self.lines[it] == *line)
    }
}
