//! Executes the instructions that update state without affecting control flow: assignments, grants, reads, writes, notifications, and
//! annotations such as `hold` and `drop`.
//!
//! - A *lock field* is a variable of type `grant`, in which a server records who holds a lock. A *promise* is one server's lease to
//!   one client. A client gets a *grant* when the lock fields of a quorum of servers name it.
//! - A *protected value* is data whose reads and writes the properties follow. A *snapshot* is a copy of a protected value, and
//!   becomes *outdated* when that value is written. The *basis* of a write is the version from which it was computed.
//! - `serve` hands a value out, as a cache does to its user.
//! - *Observations* and *signals* report what happens to the code that checks the properties. They never affect the model.

use fencepost_language::program::properties::outlives_thread;
use fencepost_language::program::{
    Basis, ClientId, Expr, Instruction, LockId, Machine, Pc, Place, Snapshot, ThreadId, Type,
};

use super::cutoff::Cutoff;
use super::eval::holder;
use super::observation::Window;
use super::run::{Executor, Fallible, Frame, ModelError, Run, thread_of};
use super::signal::{Agent, Signal};
use super::snapshots::{outdate, visit_in, visit_stored};
use super::state::{PendingNotification, Value};
use super::{ClearedBy, Observation, Provenance};

impl Run<'_> {
    /// Executes a straight-line instruction.
    pub(super) fn change(&mut self, frame: &mut Frame, pc: Pc, line: &Instruction) -> Fallible<()> {
        match line {
            Instruction::Set(place, value) => {
                let value = self.eval(frame, value)?;
                self.set(frame, place, value)?;
            }
            Instruction::Grant {
                place,
                to,
                length,
                promised,
                joins,
            } => {
                self.grant(frame, place, to, length.as_ref(), promised.as_ref(), *joins)?;
            }
            Instruction::Clear(place) => self.clear(frame, place, None)?,
            Instruction::Revoke(place) => self.clear(frame, place, Some(ClearedBy::Contract))?,
            Instruction::Raise(place) => self.raise(frame, place)?,
            Instruction::StartTimer(place, length) => {
                let length = self.ticks(frame, length)?;
                self.store(frame, place, Value::Timer(length))?;
            }
            Instruction::Push(place, value) => self.push(frame, place, value)?,
            Instruction::Remove(place, value) => {
                let value = self.eval(frame, value)?;
                if let Value::List(mut members) = self.load(frame, place)? {
                    // Remove the first occurrence only.
                    if let Some(at) = members.iter().position(|member| *member == value) {
                        members.remove(at);
                    }
                    self.store(frame, place, Value::List(members))?;
                }
            }
            Instruction::Read(place) => {
                let data = self.data(frame, place)?;
                if let Some(thread) = thread_of(frame.executor) {
                    self.emit(Observation::Read(thread, data));
                }
            }
            Instruction::Write(place, basis) => self.write(frame, place, basis)?,
            Instruction::Notify {
                client,
                notice,
                value,
                within,
            } => {
                self.notify(frame, client, *notice, value.as_ref(), *within)?;
            }
            Instruction::Want(lock) => {
                if let Some(client) = self.client_of(frame.executor) {
                    self.want(frame, pc, client, *lock)?;
                    self.emit(Observation::Wanted(client, *lock));
                    self.signal_all(self.agent(frame).map(|it| Signal::Wants(it, *lock)));
                }
            }
            Instruction::Hold { lock, while_, with } => {
                self.hold(frame, pc, *lock, while_.as_ref(), with.as_ref())?;
                self.signal_all(self.agent(frame).map(|it| Signal::TakesGrant(it, *lock)));
            }
            Instruction::Drop(lock) => {
                if let Some(client) = self.client_of(frame.executor) {
                    self.drop_hold(frame, pc, client, *lock)?;
                    self.signal_all(self.agent(frame).map(|it| Signal::Drops(it, *lock)));
                }
            }
            Instruction::Serve(snapshot) => self.serve(frame, snapshot)?,
            Instruction::Effect(effect, job) => {
                let job = match job {
                    Some(job) => self.eval(frame, job)?,
                    None => Value::None,
                };
                self.signal(Signal::Job(job.clone()));
                let job = job.shown();
                self.emit(Observation::Effect {
                    thread: thread_of(frame.executor).unwrap_or(ThreadId(0)),
                    effect: *effect,
                    job,
                });
            }
            Instruction::StartThread(number) => {
                self.leave_label(self.sibling(frame.executor, *number));
                self.start_thread(frame.executor, *number)?;
                let both = self.agent(frame).zip(self.sibling(frame.executor, *number));
                self.signal_all(both.map(|(starter, thread)| Signal::Starts(starter, thread)));
            }
            Instruction::StopThread(number) => {
                self.leave_label(self.sibling(frame.executor, *number));
                if let Some(thread) = self.sibling(frame.executor, *number) {
                    self.signal(Signal::GivesUp(thread));
                    self.stop(thread);
                }
            }
            // The caller handles control flow and calls.
            _ => {}
        }
        Ok(())
    }

    /// An assignment. On a lock field it grants without expiry, or releases.
    fn set(&mut self, frame: &mut Frame, place: &Place, value: Value) -> Fallible<()> {
        if !matches!(place.ty, Type::Grant(_)) {
            return self.store(frame, place, value);
        }
        match holder(&value) {
            Some(client) => self.promise(frame, place, client, None, None),
            None => self.clear(frame, place, None),
        }
    }

    /// Assigns a lock field. `length` is the time until the field expires, and `promised` is the duration that the client may rely on,
    /// if that differs. `joins` is true if the server only copies a lease that another server has given.
    fn grant(
        &mut self,
        frame: &mut Frame,
        place: &Place,
        to: &Expr,
        length: Option<&Expr>,
        promised: Option<&Expr>,
        joins: bool,
    ) -> Fallible<()> {
        let to = holder(&self.eval(frame, to)?);
        let length = length.map(|length| self.ticks(frame, length)).transpose()?;
        let promised = promised
            .map(|promised| self.ticks(frame, promised))
            .transpose()?;
        match to {
            None => self.clear(frame, place, None),
            Some(client) if joins && length != Some(0) => {
                self.store(frame, place, Value::Grant { to, left: length })?;
                let (lock, server) = self.lock(frame, place)?;
                self.emit(Observation::Joined {
                    lock,
                    server,
                    client,
                });
                Ok(())
            }
            Some(client) => self.promise(frame, place, client, length, promised),
        }
    }

    /// Grants a lock. A length of 0 clears the field.
    fn promise(
        &mut self,
        frame: &mut Frame,
        place: &Place,
        client: ClientId,
        length: Option<u16>,
        promised: Option<u16>,
    ) -> Fallible<()> {
        let (lock, server) = self.lock(frame, place)?;
        if length == Some(0) {
            return self.clear(frame, place, Some(ClearedBy::Nobody));
        }
        // A holder that passes the lock on releases it.
        let caller = self.client_of(frame.executor).filter(|it| *it != client);
        if caller.is_some() && holder(&self.load(frame, place)?) == caller {
            self.clear(frame, place, None)?;
        }
        let named = self.fields_naming(lock, client);
        let to = Some(client);
        self.store(frame, place, Value::Grant { to, left: length })?;
        let quorum = usize::from(self.program().locks[lock].quorum.max(1));
        if named < quorum && self.fields_naming(lock, client) == quorum {
            self.signal(Signal::NewGrant);
        }
        let lease = promised.or(length);
        self.emit(Observation::Granted {
            lock,
            server,
            client,
            lease,
            thread: thread_of(frame.executor),
        });
        Ok(())
    }

    /// Clears a lock field. `by` defaults to the caller.
    fn clear(&mut self, frame: &mut Frame, place: &Place, by: Option<ClearedBy>) -> Fallible<()> {
        let (lock, server) = self.lock(frame, place)?;
        let before = holder(&self.load(frame, place)?);
        self.store(
            frame,
            place,
            Value::Grant {
                to: None,
                left: None,
            },
        )?;
        if let Some(client) = before {
            let by = by.unwrap_or_else(|| {
                self.client_of(frame.executor)
                    .map_or(ClearedBy::Nobody, ClearedBy::Client)
            });
            self.emit(Observation::Cleared {
                lock,
                server,
                client,
                by,
                thread: thread_of(frame.executor),
            });
        } else if let (None, Some(thread)) = (by, thread_of(frame.executor)) {
            // The field was free, but the caller's lease still ends.
            self.emit(Observation::GivenBack {
                lock,
                server,
                client: self.program().client_of(thread),
                thread,
            });
        }
        Ok(())
    }

    /// The lock and server of a field.
    pub(super) fn lock(&mut self, frame: &mut Frame, place: &Place) -> Fallible<(LockId, u8)> {
        let Type::Grant(first) = place.ty else {
            return Err(self.error("a lease is granted on a value that is not a lock"));
        };
        // In a table of lock fields, each entry is a lock of its own. `at` becomes the entry's position in the flattened table.
        let mut at = 0;
        for step in &place.path {
            if let fencepost_language::program::PathStep::Index(index, domain) = step {
                let size = domain.size(self.program());
                let index = self.eval(frame, index)?;
                let members = super::eval::members(self.program(), domain);
                let position = members.iter().position(|member| *member == index);
                at = at * size + position.unwrap_or(0);
            }
        }
        let lock = self.program().lock_at(first, at);
        let server = match frame.executor {
            Executor::Server { server, .. } if !self.program().locks[lock].shared => server,
            _ => 0,
        };
        Ok((lock, server))
    }

    fn push(&mut self, frame: &mut Frame, place: &Place, value: &Expr) -> Fallible<()> {
        let value = self.eval(frame, value)?;
        let Value::List(mut members) = self.load(frame, place)? else {
            return Ok(());
        };
        let max = match &place.ty {
            Type::Queue(of, max) => {
                members.push(self.coerce(of, value, false)?);
                *max
            }
            Type::Set(of, max) => {
                let value = self.coerce(of, value, false)?;
                if let Err(at) = members.binary_search(&value) {
                    members.insert(at, value);
                }
                *max
            }
            _ => return Ok(()),
        };
        if members.len() > usize::from(max) {
            let name = self.declared(frame, place.base).map(|it| &it.name);
            let name = name.map_or("this".to_string(), |name| format!("`{name}`"));
            return Err(ModelError {
                way_out: Some(
                    "if there can be more members, increase the `at most` of its declaration",
                ),
                ..self.error(format!("{name} is full: it holds {max} at most"))
            });
        }
        self.store(frame, place, Value::List(members))
    }

    fn write(
        &mut self,
        frame: &mut Frame,
        place: &fencepost_language::program::DataPlace,
        basis: &Basis,
    ) -> Fallible<()> {
        let data = self.data(frame, place)?;
        let from = match basis {
            Basis::LastRead => Provenance::LastRead,
            Basis::Blind => Provenance::Nothing,
            Basis::Copy(copy) => {
                let snapshot = self.eval(frame, copy)?;
                if let Some(thread) = thread_of(frame.executor) {
                    self.signal_source(thread, data, &snapshot);
                }
                kept(&snapshot)
            }
        };
        let outdate = outdate(self.program(), data);
        visit_stored(&mut self.state, &outdate);
        visit_in(&mut frame.locals, &outdate);
        self.scratch.written.push(data);
        if let Some(thread) = thread_of(frame.executor) {
            self.emit(Observation::Wrote { thread, data, from });
        }
        Ok(())
    }

    /// Marks the snapshots in a caller's locals as outdated, if its call has written their value.
    pub(super) fn outdate_locals(&mut self, frame: &mut Frame) {
        let program = self.program();
        for data in self.scratch.written.drain(..) {
            visit_in(&mut frame.locals, &outdate(program, data));
        }
    }

    /// Executes `serve`, and reports when the served value must have been current: at some time during the thread's current request,
    /// or else now. A replaced snapshot has the thread's bit in `marks` if it was still current during that request.
    fn serve(&mut self, frame: &mut Frame, snapshot: &Snapshot) -> Fallible<()> {
        let thread = self.agent(frame).and_then(Agent::thread);
        let (data, from, is_in_request) = match snapshot {
            Snapshot::LastRead(data) => (*data, Provenance::LastRead, thread.is_some()),
            Snapshot::Copy(copy) => match self.eval(frame, copy)? {
                Value::Snapshot {
                    data,
                    current,
                    marks,
                } => {
                    let mark = thread.map_or(0, |thread| self.mark_of(thread));
                    let has_mark = if current {
                        mark != 0
                    } else {
                        marks & mark != 0
                    };
                    (data, Provenance::Kept(current), has_mark)
                }
                _ => return Err(self.error("`serve` is used on a snapshot that is `none`")),
            },
        };
        if let Some(thread) = thread_of(frame.executor) {
            let window = if is_in_request {
                Window::Request
            } else {
                Window::Now
            };
            self.emit(Observation::Served(thread, data, from, window));
        }
        Ok(())
    }

    fn notify(
        &mut self,
        frame: &mut Frame,
        client: &Expr,
        notice: u8,
        value: Option<&Expr>,
        within: u16,
    ) -> Fallible<()> {
        let client = holder(&self.eval(frame, client)?);
        let value = match value {
            Some(value) => self.eval(frame, value)?,
            None if self.program().notices[usize::from(notice)].value.is_some() => Value::None,
            None => Value::YesNo(true),
        };
        // The notification is dropped if the client's node is down or unreachable.
        let from = self.machine_of(frame.executor, frame.code);
        let node = |client: ClientId| Machine::Node(self.program().clients[client].node);
        if let Some(client) = client.filter(|client| self.arrives(from, node(*client))) {
            let late = (within > 0).then_some(within);
            let queue = self.notice_queue(client, notice);
            let super::ClientState {
                state,
                notices: waiting,
                ..
            } = &mut self.state.clients[client];
            // The handler ignores a notification that carries the id of another session, so the place of such a notification is free.
            let is_void = |it: &PendingNotification| {
                queue
                    .session
                    .is_some_and(|id| it.value != Value::None && it.value != state[usize::from(id)])
            };
            let free = queue
                .places
                .iter()
                .find(|at| waiting[usize::from(**at)].as_ref().is_none_or(is_void));
            match free.or(queue.places.last().filter(|_| queue.merges)) {
                Some(at) => waiting[usize::from(*at)] = Some(PendingNotification { value, late }),
                None => self.cut(Cutoff::NoticeQueue),
            }
            self.emit(Observation::Notified(client, notice));
        } else if let Some(client) = client {
            self.signal(Signal::NoticeLost(client, notice));
        }
        Ok(())
    }

    /// The thread with this number among the threads of the executor's client.
    fn sibling(&self, executor: Executor, number: u8) -> Option<ThreadId> {
        let client = self.client_of(executor)?;
        Some(self.program().clients[client].threads.start + number)
    }

    fn start_thread(&mut self, executor: Executor, number: u8) -> Fallible<()> {
        let Some(id) = self.sibling(executor, number) else {
            return Ok(());
        };
        let program = self.program();
        let code = program.thread_code(id);
        let thread = &mut self.state.threads[id];
        if thread.running {
            return Err(self.error("a thread is started although it is already running"));
        }
        thread.running = true;
        thread.locals = super::state::initials(program, &code.locals);
        thread.acted = true;
        thread.pc = code.rests_first();
        thread.left = super::state::first_countdown(program, code);
        self.emit(Observation::Started(id));
        self.choose_first_wait(id)
    }

    /// Begins the `wait a..b` at which a thread starts, in a tick in which the thread can take no step to do so.
    pub(super) fn choose_first_wait(&mut self, id: ThreadId) -> Fallible<()> {
        let wait = self.program().thread_code(id).first_wait();
        if let Some(wait) = wait.filter(|_| self.program().timing.is_none()) {
            let extra = self.choose(usize::from(wait.most - wait.least) + 1)?;
            let left = self.pace(id, wait.least + u16::try_from(extra).unwrap_or(0));
            let thread = &mut self.state.threads[id];
            (thread.pc, thread.left) = (wait.pc, left);
        }
        Ok(())
    }

    /// Stops a thread if it runs, resets its locals and abandons its calls.
    pub(super) fn stop(&mut self, id: ThreadId) {
        if !self.state.threads[id].running {
            return;
        }
        self.state.threads[id].acted &= !self.program().forgets_step(id, None);
        let thread = &mut self.state.threads[id];
        thread.running = false;
        (thread.pc, thread.left, thread.call) = (0, 0, None);
        let last = std::mem::take(&mut thread.locals);
        self.reset_locals(id, last);
        self.abandon_calls(id);
        self.forget_work_timers(id);
        self.emit(Observation::Stopped(id));
        if self.wants(id) {
            self.emit(Observation::Rests(self.program().client_of(id)));
        }
    }

    /// Resets the locals of a stopped thread. The locals that a property reads keep their `last` values.
    pub(super) fn reset_locals(&mut self, id: ThreadId, last: Vec<Value>) {
        let program = self.program();
        let mut locals = super::state::initials(program, &program.thread_code(id).locals);
        for (index, value) in (0..).zip(last) {
            if outlives_thread(program, id, index) {
                locals[usize::from(index)] = value;
            }
        }
        self.state.threads[id].locals = locals;
    }

    /// Whether the code of a thread contains a `want`.
    pub(super) fn wants(&self, id: ThreadId) -> bool {
        let lines = &self.program().thread_code(id).lines;
        lines
            .iter()
            .any(|line| matches!(line, Instruction::Want(_)))
    }
}

fn kept(copy: &Value) -> Provenance {
    match copy {
        Value::Snapshot { current, .. } => Provenance::Kept(*current),
        _ => Provenance::Nothing,
    }
}
