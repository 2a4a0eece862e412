//! Where in its code a client may hold or want a lock: a conservative forward reachability analysis.

use super::acquisitions::CallSite;
use crate::program::control_flow::reach;
use crate::program::{ClientId, Instruction, LockId, Pc, Program, ReplyMode, ThreadId};

impl Program {
    /// Whether a client can act as holder of one lock while it has an attempt open for another, or for the same.
    pub fn may_want_as_holder(&self, held: LockId, wanted: LockId) -> bool {
        let wants = |line: &Instruction| *line == Instruction::Want(wanted);
        let closes = |line: &Instruction| {
            line.holds(wanted)
                || *line == Instruction::Drop(wanted)
                || *line == Instruction::WaitAny
        };
        (0..).take(self.threads.len()).any(|thread| {
            let wanting = self.may_be_between(thread, &wants, &closes);
            self.may_hold(thread, held)
                .into_iter()
                .zip(wanting)
                .any(|(holds, wants)| holds && wants)
        })
    }

    /// Whether a client can act as holder when it makes a call.
    pub fn may_call_as_holder(&self, site: CallSite, lock: LockId) -> bool {
        let holding = self.may_hold(site.thread, lock);
        match site.code == self.threads[usize::from(site.thread)].code {
            true => holding[usize::from(site.pc)],
            false => holding.contains(&true),
        }
    }

    /// The calls that a holder's thread may never complete although it is not blocked throughout: because it is
    /// stopped and started again, or because a `retry` gets positive answers that yield `none`.
    pub fn stalling_calls(&self, thread: ThreadId, lock: LockId) -> Vec<Pc> {
        let code = self.thread_code(thread);
        let is_interrupted = self.can_be_stopped(thread) && self.is_restarted(thread);
        let can_stall = |pc, line: &Instruction| match line {
            Instruction::Call(call) if code.is_retry(pc) => {
                is_interrupted || self.can_block(call) && call.answer != ReplyMode::YesNo
            }
            Instruction::Call(call) => is_interrupted && self.can_block(call),
            _ => false,
        };
        let lines = (0..).zip(&code.lines).zip(self.may_hold(thread, lock));
        lines
            .filter_map(|((pc, line), holds)| (holds && can_stall(pc, line)).then_some(pc))
            .collect()
    }

    /// Whether a client works in separate rounds: one thread does all its wanting, holding and writing, and releases
    /// the lock on every path from a `hold` to the next `want`.
    pub fn has_separate_rounds(&self, client: ClientId, lock: LockId) -> bool {
        let threads = &self.clients[usize::from(client)].threads;
        let uses_grant = |line: &Instruction| match line {
            Instruction::Call(call) | Instruction::Send(call) => {
                let codes = self.with_callees([self.callee(call).code].into());
                codes
                    .iter()
                    .flat_map(|it| &self.codes[usize::from(*it)].lines)
                    .any(|it| matches!(it, Instruction::Write(..)))
            }
            line => line.holds(lock) || *line == Instruction::Want(lock),
        };
        let mut users = threads
            .clone()
            .map(|it| &self.thread_code(it).lines)
            .filter(|lines| lines.iter().any(uses_grant));
        let (Some(lines), None) = (users.next(), users.next()) else {
            return false;
        };
        if self.handler_lines(threads.start).any(uses_grant) {
            return false;
        }
        let releases = |line: &Instruction| matches!(line, Instruction::Call(call) | Instruction::Send(call) if self.callee(call).can_clear.contains(&lock));
        let unreleased = reach(lines, &|line| line.holds(lock), &releases);
        unreleased.contains(&true)
            && !lines
                .iter()
                .zip(unreleased)
                .any(|(line, is_unreleased)| is_unreleased && *line == Instruction::Want(lock))
    }

    fn may_hold(&self, thread: ThreadId, lock: LockId) -> Vec<bool> {
        self.may_be_between(thread, &|line| line.holds(lock), &|line| {
            *line == Instruction::Drop(lock)
        })
    }

    /// For each line of a thread, whether its client can have executed an opening line and no closing one since.
    fn may_be_between(
        &self,
        thread: ThreadId,
        opens: &dyn Fn(&Instruction) -> bool,
        closes: &dyn Fn(&Instruction) -> bool,
    ) -> Vec<bool> {
        let lines = &self.thread_code(thread).lines;
        let kind = self.kind_of_thread(thread);
        let others = self.siblings(thread).filter(|other| *other != thread);
        if others
            .flat_map(|other| &self.thread_code(other).lines)
            .chain(self.handler_lines(thread))
            .any(opens)
        {
            return vec![true; lines.len()];
        }
        let reached = reach(lines, opens, closes);
        // A thread that is stopped in between, and started again, is in between from its beginning.
        let stop = Instruction::StopThread(self.threads[usize::from(thread)].number);
        let mut codes = kind.codes();
        let is_interrupted = codes.any(|code| {
            let lines = &self.codes[usize::from(code)].lines;
            let yields = |line: &Instruction| {
                matches!(
                    line,
                    Instruction::Step
                        | Instruction::Call(_)
                        | Instruction::Wait { .. }
                        | Instruction::WaitUntil(_)
                        | Instruction::WaitAny
                        | Instruction::NextTick
                        | Instruction::Await { .. }
                )
            };
            let begins = |line: &Instruction| {
                yields(line) || opens(line) || *line == lines[0] && !closes(line)
            };
            lines[0] == stop
                || lines
                    .iter()
                    .zip(reach(lines, &begins, closes))
                    .any(|(line, is_open)| is_open && *line == stop)
        });
        let ends = lines.iter().zip(&reached).any(|(line, is_open)| {
            *is_open && matches!(line, Instruction::Stop | Instruction::End)
        });
        if self.is_restarted(thread) && (ends || is_interrupted) && reached.contains(&true) {
            vec![true; lines.len()]
        } else {
            reached
        }
    }
}
