//! Lookups and small questions about threads and their calls.
//!
//! A *line* is one instruction. A *handler* is client code that runs when a notification arrives. A `call` waits for replies, and a
//! `send` does not. A call is *instant* if its service has no message delay. On the *instant network*, all calls are instant.

use crate::program::{
    Call, CallTarget, ClientKind, Code, IdRange, Instruction, Machine, Operation, Program,
    ReplyMode, ServiceId, ThreadId, Type,
};

impl Program {
    /// The code of a thread.
    #[inline]
    pub fn thread_code(&self, thread: ThreadId) -> &Code {
        &self.codes[self.threads[thread].code]
    }

    /// The operation that a call invokes.
    #[inline]
    pub fn callee(&self, call: &Call) -> &Operation {
        &self.services[call.service].operations[usize::from(call.operation)]
    }

    /// Whether the operation returns `yes/no` at this position. The caller then gets `no` in place of `none`.
    pub fn returns_yes_no(&self, call: &Call, position: usize) -> bool {
        self.callee(call).answers.get(position) == Some(&Type::YesNo)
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
            self.services[call.service].servers > 1
                && self.network.delay(call.service).is_none()
                && !matches!(call.to, CallTarget::One(_) | CallTarget::AnyOne)
        })
    }

    /// All threads of the client that a thread belongs to.
    pub fn siblings(&self, thread: ThreadId) -> IdRange<ThreadId> {
        self.clients[self.client_of(thread)].threads.clone()
    }

    /// The lines of the handlers and of `on restart` of a thread's client.
    pub(crate) fn handler_lines(&self, thread: ThreadId) -> impl Iterator<Item = &Instruction> {
        let codes = self.kind_of_thread(thread).other_codes();
        codes.flat_map(|code| &self.codes[code].lines)
    }

    /// The lines that run on behalf of a thread. Handlers count for the first thread of their client.
    pub fn lines_of(&self, thread: ThreadId) -> impl Iterator<Item = &Instruction> {
        let is_first = self.siblings(thread).start == thread;
        let handlers = self.handler_lines(thread).filter(move |_| is_first);
        self.thread_code(thread).lines.iter().chain(handlers)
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

    /// Whether a further reply can change the result of a call that already has enough replies.
    pub fn uses_surplus_replies(&self, call: &Call) -> bool {
        self.can_reach_several_servers(call)
            && (call.answer != ReplyMode::YesNo && !call.results.is_empty()
                || !self.callee(call).can_read.is_empty()
                || self.returns_stored_snapshot(self.callee(call)))
    }

    /// Whether a call has the same effect whichever of its replies decide it, and whichever others have arrived.
    pub fn only_counts_replies(&self, call: &Call) -> bool {
        let tells_apart = call.waits_for_all() || !self.callee(call).can_write.is_empty();
        !self.can_reach_several_servers(call) || !(tells_apart || self.uses_surplus_replies(call))
    }

    /// Whether a call can go to more than one server.
    pub fn can_reach_several_servers(&self, call: &Call) -> bool {
        self.services[call.service].servers > 1
            && !matches!(call.to, CallTarget::One(_) | CallTarget::AnyOne)
    }

    /// The kind of a thread's client.
    #[inline]
    pub fn kind_of_thread(&self, thread: ThreadId) -> &ClientKind {
        &self.kinds[usize::from(self.clients[self.client_of(thread)].kind)]
    }

    /// Whether a thread or handler of its client has a `stop` that names this thread.
    pub fn can_be_stopped(&self, thread: ThreadId) -> bool {
        let stop = Instruction::StopThread(self.threads[thread].number);
        self.siblings(thread)
            .any(|other| self.lines_of(other).any(|line| *line == stop))
    }

    /// Whether a call has a timeout and can take time: its service has a message delay, or its operation can block.
    pub fn can_time_out(&self, call: &Call) -> bool {
        call.within.is_some()
            && (self.network.delay(call.service).is_some() || self.callee(call).waits)
    }

    /// Whether a thread can abandon a request to a service, which later requests may then overtake.
    pub fn can_disconnect(&self, thread: ThreadId, service: ServiceId) -> bool {
        let times_out = |line: &Instruction| matches!(line, Instruction::Call(call) if call.service == service && call.within.is_some());
        self.lines_of(thread).any(times_out)
            || self.can_be_stopped(thread)
            || self
                .adversary
                .can_restart(Machine::Node(self.node_of(thread)))
    }
}
