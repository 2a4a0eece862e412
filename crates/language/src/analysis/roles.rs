//! Syntactic facts about threads and connections that the definitions of the properties refer to.

use crate::program::{
    Call, CallTarget, ClientKind, Code, DataId, Instruction, Link, Machine, Operation, Program,
    ReplyMode, ThreadId,
};

impl Program {
    /// The code of a thread.
    pub fn thread_code(&self, thread: ThreadId) -> &Code {
        &self.codes[usize::from(self.threads[usize::from(thread)].code)]
    }

    /// The operation that a call invokes.
    pub fn callee(&self, call: &Call) -> &Operation {
        &self.services[usize::from(call.service)].operations[usize::from(call.operation)]
    }

    /// The calls and sends that can run at several servers, in order, within one step.
    pub fn instant_broadcasts(&self) -> impl Iterator<Item = &Call> {
        let calls = self
            .codes
            .iter()
            .flat_map(|it| &it.lines)
            .filter_map(|line| match line {
                Instruction::Call(call) | Instruction::Send(call) => Some(call),
                _ => None,
            });
        calls.filter(|call| {
            self.services[usize::from(call.service)].servers > 1
                && self.network.delay(call.service).is_none()
                && !matches!(call.to, CallTarget::One(_) | CallTarget::AnyOne)
        })
    }

    /// All threads of the client that a thread belongs to.
    pub fn siblings(&self, thread: ThreadId) -> std::ops::Range<ThreadId> {
        self.clients[usize::from(self.client_of(thread))]
            .threads
            .clone()
    }

    /// The lines of the handlers and of `on restart` of a thread's client.
    pub(crate) fn handler_lines(&self, thread: ThreadId) -> impl Iterator<Item = &Instruction> {
        let codes = self.kind_of_thread(thread).other_codes();
        codes.flat_map(|code| &self.codes[usize::from(code)].lines)
    }

    /// The lines that run on behalf of a thread. Handlers count for the first thread of their client.
    pub fn lines_of(&self, thread: ThreadId) -> impl Iterator<Item = &Instruction> {
        let is_first = self.siblings(thread).start == thread;
        let handlers = self.handler_lines(thread).filter(move |_| is_first);
        self.thread_code(thread).lines.iter().chain(handlers)
    }

    /// Whether a thread never reads a value itself, and so works with what other threads of its client read.
    pub fn borrows_reads(&self, thread: ThreadId, data: DataId) -> bool {
        let reads = |thread| {
            self.lines_of(thread).any(|line| match line {
                Instruction::Send(call) if !self.send_is_read(call) => false,
                Instruction::Call(call) | Instruction::Send(call) => {
                    self.callee(call).can_read.contains(&data)
                }
                _ => false,
            })
        };
        !reads(thread) && self.siblings(thread).any(reads)
    }

    /// Whether a thread can use a read of another thread of its client.
    pub fn uses_reads_of_siblings(&self, thread: ThreadId, data: DataId) -> bool {
        let code = self.thread_code(thread);
        let mut needed = code
            .rests
            .iter()
            .filter(|point| !point.forget.reads.contains(&data));
        let accesses = |other| {
            self.lines_of(other).any(|line| {
                let (Instruction::Call(call) | Instruction::Send(call)) = line else {
                    return false;
                };
                let codes = self.with_callees([self.callee(call).code].into());
                let mut operations = self.services.iter().flat_map(|it| &it.operations);
                operations.any(|it| {
                    codes.contains(&it.code)
                        && (it.can_read.contains(&data) || it.can_write.contains(&data))
                })
            })
        };
        self.borrows_reads(thread, data) && needed.clone().next().is_some()
            || needed.any(|point| point.pc == code.rests_first())
                && self
                    .siblings(thread)
                    .any(|other| other != thread && accesses(other))
    }

    /// Whether a call writes nothing. On the instant network its reads then count even if it is a `send`.
    pub fn only_reads(&self, call: &Call) -> bool {
        self.callee(call).can_write.is_empty()
    }

    /// Whether a `send` of this call counts as a read of its sender.
    pub fn send_is_read(&self, call: &Call) -> bool {
        self.only_reads(call)
            && !self.callee(call).can_read.is_empty()
            && self.network.delay(call.service).is_none()
    }

    /// Whether, on the instant network, the answer to a thread's read can come later or not at all.
    pub fn read_can_go_unanswered(&self, thread: ThreadId, data: DataId) -> bool {
        self.lines_of(thread).any(|line| {
            let call = match line {
                Instruction::Call(call) => call,
                Instruction::Send(call) if !self.only_reads(call) => call,
                _ => return false,
            };
            let operation = self.callee(call);
            let is_lossy = self.adversary.losses.iter().any(|it| {
                it.service == call.service && it.what == crate::program::LossKind::Answer
            });
            let is_silent = self.codes[usize::from(operation.code)]
                .lines
                .contains(&Instruction::NoAnswer);
            operation.can_read.contains(&data)
                && self.network.delay(call.service).is_none()
                && (matches!(line, Instruction::Send(_))
                    || operation.waits
                    || is_lossy
                    || is_silent)
        })
    }

    /// Whether a reply can change the result of a call that already has enough.
    pub fn uses_surplus_replies(&self, call: &Call) -> bool {
        self.services[usize::from(call.service)].servers > 1
            && !matches!(call.to, CallTarget::One(_) | CallTarget::AnyOne)
            && (call.answer != ReplyMode::YesNo && !call.into.is_empty()
                || !self.callee(call).can_read.is_empty())
    }

    /// The kind of a thread's client.
    pub fn kind_of_thread(&self, thread: ThreadId) -> &ClientKind {
        &self.kinds[usize::from(self.clients[usize::from(self.client_of(thread))].kind)]
    }

    /// Whether all accesses of a thread to a value use this link and take effect in the order of sending.
    pub fn is_ordered(&self, link: &Link, data: DataId) -> bool {
        let (thread, field) = (link.from.thread, &self.data[usize::from(data)]);
        let service = &self.services[usize::from(link.service)];
        let is_only_route = link.from.server.is_none()
            && field.service == link.service
            && (service.servers == 1 || field.server == Some(link.server))
            && !self
                .network
                .links
                .iter()
                .any(|it| it.service == link.service && it.from.server.is_some());
        let mut operations = service
            .operations
            .iter()
            .flat_map(|it| &self.codes[usize::from(it.code)].lines);
        is_only_route
            && !operations
                .any(|line| matches!(line, Instruction::Wait { .. } | Instruction::WaitUntil(_)))
            && !self.network.reorders(link.service)
            && self.adversary.doubles(link.service) == Some(0)
            && !self.can_disconnect(thread, link.service)
    }

    /// Whether a thread or handler of its client has a `stop` that names this thread.
    pub fn can_be_stopped(&self, thread: ThreadId) -> bool {
        let stop = Instruction::StopThread(self.threads[usize::from(thread)].number);
        self.siblings(thread)
            .any(|other| self.lines_of(other).any(|line| *line == stop))
    }

    /// Whether a thread can abandon a request to a service, which later requests may then overtake.
    pub fn can_disconnect(&self, thread: ThreadId, service: u8) -> bool {
        let times_out = |line: &Instruction| matches!(line, Instruction::Call(call) if call.service == service && call.within.is_some());
        self.lines_of(thread).any(times_out)
            || self.can_be_stopped(thread)
            || self
                .adversary
                .can_restart(Machine::Node(self.node_of(thread)))
    }
}
