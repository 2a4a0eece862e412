//! Which threads look like a holder's work, and which calls like a `retry`.

use crate::program::{Call, ClientId, Code, Instruction, Pc, Program, ThreadId};

impl Program {
    /// Whether a thread does the work of a holder: it has a `hold`, an `effect` or a `serve`, or accesses data.
    /// Other threads, such as watchers, may wait for ever while their client is live.
    pub fn is_working_thread(&self, thread: ThreadId) -> bool {
        self.lines_of(thread)
            .any(|line| matches!(line, Instruction::Hold { .. }) || self.is_work(line))
    }

    fn is_work(&self, line: &Instruction) -> bool {
        match line {
            Instruction::Call(call) | Instruction::Send(call) => {
                let codes = self.with_callees([self.callee(call).code].into());
                let mut lines = codes
                    .iter()
                    .flat_map(|it| &self.codes[usize::from(*it)].lines);
                lines.any(|it| matches!(it, Instruction::Read(_) | Instruction::Write(..)))
            }
            line => matches!(line, Instruction::Effect(..) | Instruction::Serve(_)),
        }
    }

    /// The working threads of a client whose work is over when they have all ended, though other threads may still run.
    /// `None` if it has no other thread, does nothing but hold the lock, or works in a handler.
    pub fn threads_that_end_work(&self, client: ClientId) -> Option<Vec<ThreadId>> {
        let threads = self.clients[usize::from(client)].threads.clone();
        let working: Vec<_> = threads
            .clone()
            .filter(|it| self.is_working_thread(*it))
            .collect();
        let first = *working.first()?;
        let works = |thread: &ThreadId| self.lines_of(*thread).any(|it| self.is_work(it));
        let can_outlive = working.len() < threads.len()
            && working.iter().any(works)
            && !self.handler_lines(first).any(|it| self.is_work(it));
        can_outlive.then_some(working)
    }

    /// Whether a thread's attempt stays open when it stops at this line: it is the last, and other code has the `hold`.
    pub fn hands_over_attempt(&self, thread: ThreadId, pc: Pc) -> bool {
        let own = &self.thread_code(thread).lines;
        usize::from(pc) + 1 == own.len() && own.iter().any(|line| {
            let holds = |it: &Instruction| matches!(it, Instruction::Hold { lock, .. } if *line == Instruction::Want(*lock));
            matches!(line, Instruction::Want(_))
                && !own.iter().any(holds)
                && self.siblings(thread).any(|it| self.lines_of(it).any(holds))
        })
    }

    /// Whether a caller can have to wait for the answer.
    pub(crate) fn can_block(&self, call: &Call) -> bool {
        self.callee(call).waits || self.network.delay(call.service).is_some()
    }

    /// Whether a thread or handler of its client has a `start` that names this thread.
    pub(crate) fn is_restarted(&self, thread: ThreadId) -> bool {
        self.is_started(
            self.kind_of_thread(thread),
            self.threads[usize::from(thread)].number,
        )
    }
}

impl Code {
    /// Whether the line at `pc` is the call of a `retry`: call, branch on failure, next tick, jump back.
    pub fn is_retry(&self, pc: Pc) -> bool {
        matches!(
            self.lines.get(usize::from(pc)..),
            Some([Instruction::Call(_), Instruction::Branch(..), Instruction::NextTick, Instruction::Jump(to), ..]) if *to == pc
        ) || self.is_retry_with_interval(pc)
    }

    /// Unlike a hand-written loop of the same shape, all its instructions come from one statement.
    fn is_retry_with_interval(&self, pc: Pc) -> bool {
        let at = usize::from(pc);
        matches!(
            self.lines.get(at..),
            Some([Instruction::Call(_), Instruction::Branch(..), Instruction::Wait { .. }, Instruction::Jump(to), ..]) if *to == pc
        ) && matches!(self.spans.get(at..), Some([call, _, wait, ..]) if call == wait && !call.is_empty())
    }

    /// The call or `retry` that a thread completes by going from one line to the next.
    pub fn completed_call(&self, from: Pc, to: Pc) -> Option<Pc> {
        match self.lines[usize::from(from)] {
            Instruction::Call(_) => (!self.is_retry(from)).then_some(from),
            _ => from
                .checked_sub(1)
                .filter(|call| self.is_retry(*call) && to != from + 1),
        }
    }

    /// The `retry` whose next attempt a thread waits for at `pc`.
    pub fn retry_before(&self, pc: Pc) -> Option<Pc> {
        pc.checked_sub(2).filter(|call| self.is_retry(*call))
    }
}
