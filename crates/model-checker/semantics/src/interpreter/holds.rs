//! Executes `want`, `hold`, `drop` and `under`, and follows the timers of `hold while`.
//!
//! These annotations tell the checker what a client believes. `want` asks for a lock. From `hold` to `drop`, the client *acts as
//! holder*: it believes that it holds the lock, whatever the servers record. With `hold while TIMER`, this *belief* lasts only while
//! the timer runs. `under` says that a thread relies on its client's hold.
//!
//! A [`Contender`] is a thread with its own `want`. It has holds of its own, and its client acts as holder while any of its contenders
//! does. Other code acts for the client: its `hold` renews the contenders' holds if there are any, and its `drop` ends them.
//!
//! - A contender has *rivals* if other threads of its client want the same lock or a conflicting lock.
//! - A *section* is the code between a `hold` and its `drop`. Sections can nest, and a contender's `depth` counts its open sections.
//! - A contender's `mode` says what its next `hold` means: its own hold, a nested hold, or a share in its client's hold.
//! - A thread's *work* is its stay in the critical section, which can outlast its client's hold.

use fencepost_language::program::annotations::{Contender, Mode};
use fencepost_language::program::work::Change;
use fencepost_language::program::{
    Base, ClientId, CodeId, Expr, Instruction, LockId, Pc, Place, ThreadId,
};

use super::observation::Observation;
use super::run::{Executor, Fallible, Frame, Run, thread_of};
use super::signal::Signal;
use super::state::{TimedBelief, Value};

/// Whose `hold while` is meant. A client's state has one list for all of them.
#[derive(Clone, Copy)]
pub(super) enum Believer {
    /// The client itself, for this lock. The entries of this kind come first in the list.
    Client(LockId),
    /// A contender or a working thread, by the position that the program gives to its belief in a lock.
    Thread(usize),
}

impl<'a> Run<'a> {
    fn contender(&self, frame: &Frame, lock: LockId) -> Option<(ThreadId, &'a Contender)> {
        let thread = self.agent(frame)?.thread()?;
        Some((thread, self.program().contender(thread, lock)?))
    }

    /// The client variable that stores a contender's `depth` or `mode`.
    fn variable_of(&mut self, client: ClientId, index: usize) -> &mut i32 {
        match &mut self.state.clients[client].state[index] {
            Value::Number(number) => number,
            _ => unreachable!("the variables of a contender are numbers"),
        }
    }

    fn is_in_mode(&mut self, client: ClientId, contender: &Contender, mode: Mode) -> bool {
        *self.variable_of(client, contender.mode) == mode.number()
    }

    fn set_mode(&mut self, client: ClientId, contender: &Contender, mode: Mode) {
        *self.variable_of(client, contender.mode) = mode.number();
    }

    /// The `hold while` in force, if there is one.
    pub(super) fn belief(&mut self, client: ClientId, of: Believer) -> &mut Option<TimedBelief> {
        let index = match of {
            Believer::Client(lock) => lock.into(),
            Believer::Thread(number) => number,
        };
        &mut self.state.clients[client].holds[index]
    }

    /// Tells the properties whether a thread acts as holder from now on. Only a thread with rivals is followed separately.
    fn signal_acts(&mut self, thread: ThreadId, lock: LockId, acts: bool) {
        if self.program().is_rival(thread, lock) {
            self.signal(Signal::Acts(thread, lock, acts));
        }
    }

    pub(super) fn want(
        &mut self,
        frame: &Frame,
        pc: Pc,
        client: ClientId,
        lock: LockId,
    ) -> Fallible<()> {
        if let Some((_, own)) = self.contender(frame, lock) {
            let nests = own.can_nest && self.acts(Some(frame), client, own)?;
            self.set_mode(client, own, if nests { Mode::Nesting } else { Mode::Own });
            if nests {
                return Ok(());
            }
        }
        self.change_work(frame, pc, lock)
    }

    /// Executes the `under` at an instruction, if there is one.
    pub(super) fn share_holds(&mut self, thread: ThreadId, frame: &Frame, pc: Pc) -> Fallible<()> {
        let program = self.program();
        for lock in program.annotations.under_at(frame.code, pc) {
            if let Some(own) = program.contender(thread, lock) {
                self.set_mode(program.client_of(thread), own, Mode::Sharing);
                self.signal_all(own.has_rivals.then_some(Signal::Shares(thread, lock)));
            }
            self.change_work(frame, pc, lock)?;
        }
        Ok(())
    }

    pub(super) fn hold(
        &mut self,
        frame: &mut Frame,
        pc: Pc,
        lock: LockId,
        while_: Option<&Place>,
        with: Option<&Expr>,
    ) -> Fallible<()> {
        let Some(client) = self.client_of(frame.executor) else {
            return Ok(());
        };
        let token = match with {
            Some(token) => match self.token(frame, lock, token)? {
                Value::Counter(number) => Some(number),
                Value::Number(number) => u16::try_from(number).ok(),
                _ => None,
            },
            None => None,
        };
        let mut held = None;
        if let (Some(timer), Some(thread)) = (while_, thread_of(frame.executor)) {
            let timer = self.load(frame, timer)?;
            let runs = matches!(timer, Value::Timer(left) if left > 0);
            let (thread, at) = self.first_named(client, thread, (frame.code, pc));
            held = Some(TimedBelief { thread, at, runs });
        }
        let runs = held.as_ref().is_none_or(|held| held.runs);
        self.set_work(frame, lock, Change::Holds(runs), held);
        let own = self.contender(frame, lock);
        if let Some((thread, own)) = own {
            self.open_section(
                client,
                own,
                self.program().thread_code(thread).max_depth(lock),
            );
            self.signal_all((runs && own.has_rivals).then_some(Signal::Holds(thread, lock)));
        }
        *self.belief(client, Believer::Client(lock)) = held;
        // If a contender has an open section, the timer is its own instead of the client's.
        for (thread, it) in self.program().contenders(client, lock) {
            if own.is_none_or(|(own, _)| own == thread) && *self.variable_of(client, it.depth) > 0 {
                *self.belief(client, Believer::Client(lock)) = None;
                *self.belief(client, Believer::Thread(it.belief)) = held;
                self.signal_acts(thread, lock, runs);
            }
        }
        let now = runs || self.any_acts(Some(frame), client, lock)?;
        self.emit(Observation::Held {
            client,
            lock,
            token,
            now,
        });
        Ok(())
    }

    /// Counts a contender's `hold`. It opens a further section only if the contender is nesting, and otherwise renews the open section.
    fn open_section(&mut self, client: ClientId, own: &Contender, max: i32) {
        let mut depth = *self.variable_of(client, own.depth);
        if self.is_in_mode(client, own, Mode::Nesting) {
            self.set_mode(client, own, Mode::Own);
            self.signal_all((depth == max).then_some(Signal::NestsTooDeep));
            depth += 1;
        }
        *self.variable_of(client, own.depth) = depth.clamp(1, max);
    }

    pub(super) fn drop_hold(
        &mut self,
        frame: &Frame,
        pc: Pc,
        client: ClientId,
        lock: LockId,
    ) -> Fallible<()> {
        // `only` is the contender whose hold ends. If it stays `None`, the holds of all contenders of the client end.
        let (program, mut only) = (self.program(), None);
        if let Some((thread, own)) = self.contender(frame, lock) {
            let was_nesting = self.is_in_mode(client, own, Mode::Nesting);
            let was_sharing = self.is_in_mode(client, own, Mode::Sharing);
            self.set_mode(client, own, Mode::Own);
            // The inner attempt has not reached its `hold`, so this `drop` ends only that attempt.
            if was_nesting && program.thread_code(thread).is_inner_drop(pc, lock) {
                return Ok(());
            }
            // The `drop` closes an inner section, and the outer section stays open.
            if let depth @ 2.. = self.variable_of(client, own.depth) {
                *depth -= 1;
                return Ok(());
            }
            only = (!was_sharing).then_some(thread);
        }
        self.change_work(frame, pc, lock)?;
        for (thread, it) in program.contenders(client, lock) {
            if only.is_none_or(|only| only == thread) {
                *self.variable_of(client, it.depth) = 0;
                *self.belief(client, Believer::Thread(it.belief)) = None;
                self.signal_acts(thread, lock, false);
            }
        }
        *self.belief(client, Believer::Client(lock)) = None;
        if !self.any_acts(Some(frame), client, lock)? {
            self.emit(Observation::Dropped(client, lock));
        }
        Ok(())
    }

    /// Whether a contender acts as holder. `running` is the code that is being executed.
    fn acts(
        &mut self,
        running: Option<&Frame>,
        client: ClientId,
        it: &Contender,
    ) -> Fallible<bool> {
        match *self.belief(client, Believer::Thread(it.belief)) {
            Some(held) => self.timer_runs(running, held),
            None => Ok(*self.variable_of(client, it.depth) > 0),
        }
    }

    fn any_acts(
        &mut self,
        running: Option<&Frame>,
        client: ClientId,
        lock: LockId,
    ) -> Fallible<bool> {
        let mut contenders = self.program().contenders(client, lock);
        contenders.try_fold(false, |any, (_, it)| {
            Ok(any || self.acts(running, client, it)?)
        })
    }

    /// Updates each `hold while` belief from its timer.
    pub(super) fn follow_timers(&mut self) -> Fallible<()> {
        for client in self.program().clients.keys() {
            self.follow_work_timers(None, client)?;
            for lock in self.locks() {
                let contenders = self.program().contenders(client, lock);
                // `None` stands for the client itself, and is followed by each of its contenders.
                for own in [None].into_iter().chain(contenders.map(Some)) {
                    let believer = match own {
                        Some((_, it)) => Believer::Thread(it.belief),
                        None => Believer::Client(lock),
                    };
                    let Some(held) = *self.belief(client, believer) else {
                        continue;
                    };
                    let now = self.timer_runs(None, held)?;
                    if now != held.runs {
                        *self.belief(client, believer) = Some(TimedBelief { runs: now, ..held });
                        if let Some((thread, _)) = own {
                            self.signal_acts(thread, lock, now);
                        }
                        if now || !self.any_acts(None, client, lock)? {
                            self.emit(Observation::Believes { client, lock, now });
                        }
                    }
                }
            }
        }
        Ok(())
    }

    /// The client's first `hold` on the same timer, so that equivalent beliefs are equal states.
    /// For a local or indexed timer only the same code is searched.
    fn first_named(
        &self,
        client: ClientId,
        thread: ThreadId,
        at: (CodeId, Pc),
    ) -> (ThreadId, (CodeId, Pc)) {
        let timer_of =
            |(code, pc): (CodeId, Pc)| match &self.program().codes[code].lines[usize::from(pc)] {
                Instruction::Hold { while_, .. } => while_.as_ref(),
                _ => None,
            };
        let timer = timer_of(at);
        let is_own =
            timer.is_none_or(|it| matches!(it.base, Base::Local(_)) || !it.path.is_empty());
        let client = &self.program().clients[client];
        let kind = &self.program().kinds[usize::from(client.kind)];
        let threads = kind.threads.iter().map(|thread| thread.code);
        let handlers = kind.handlers.iter().map(|handler| handler.code);
        let codes = threads
            .chain(handlers)
            .filter(|code| !is_own || *code == at.0);
        let first = codes.into_iter().find_map(|code| {
            let lines = 0..self.program().codes[code].lines.len();
            let mut lines = lines.filter_map(|pc| Some((code, Pc::try_from(pc).ok()?)));
            lines.find(|other| timer_of(*other) == timer)
        });
        let thread = if is_own { thread } else { client.threads.start };
        (thread, first.unwrap_or(at))
    }

    /// Whether the timer of a `hold while` is still running. `running` is the code that is being executed, whose local variables are
    /// in its frame and not in the state.
    pub(super) fn timer_runs(
        &mut self,
        running: Option<&Frame>,
        held: TimedBelief,
    ) -> Fallible<bool> {
        let (code, pc) = held.at;
        let line = &self.program().codes[code].lines[usize::from(pc)];
        let Instruction::Hold {
            while_: Some(timer),
            ..
        } = line
        else {
            return Ok(true);
        };
        let locals = match running.filter(|it| it.code == code) {
            Some(frame) => frame.locals.clone(),
            None => self.state.threads[held.thread].locals.clone(),
        };
        let mut frame = Frame {
            code,
            locals,
            executor: Executor::Thread(held.thread),
        };
        Ok(matches!(self.load(&mut frame, timer)?, Value::Timer(left) if left > 0))
    }
}
