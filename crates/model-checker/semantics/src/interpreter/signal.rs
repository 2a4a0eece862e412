//! What properties and traces need to know of an event beyond its [`Observation`](super::observation::Observation)s.
//!
//! A *signal* adds detail, such as which thread executes an annotation, where a call begins and ends, or the full
//! value of an argument. Signals and observations are emitted together, in execution order.
//!
//! - An *agent* executes a client's code. It is one thread, or all of the client's handlers together.
//! - The *annotations* state what an agent intends: `want` asks for a lock, `hold` and `drop` begin and end acting as
//!   holder, `under` relies on the client's grant, and `indefinitely` *marks* where a holder may stay for ever.
//! - A thread with a `want` has *rivals* if other threads of its client want that lock or a conflicting one.
//! - A *snapshot* is a copy of a protected value, which is data whose reads and writes the monitors follow.
//! - On the *instant network*, a service has no `delay`, so a call is executed without messages in flight.

use fencepost_language::analysis::work::Worker;
use fencepost_language::program::work::Change;
use fencepost_language::program::{
    Call, ClientId, CodeId, DataId, LockId, Pc, Program, ServerId, ServiceId, ThreadId,
};

use super::state::Value;

/// A signal. Signals are interleaved with observations.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Signal {
    /// A client's call or `send` begins. On the instant network it is executed, and otherwise its messages are sent.
    CallBegins(Invocation),
    /// On the instant network, the answer of a server to that call reaches the thread.
    ReplyArrives(Invocation, ServerId),
    /// A positive answer that a thread takes contains a snapshot from a variable.
    ReplyCarries(ThreadId, SnapshotOf),
    /// The thread has sent the messages of a call, or has taken its answers.
    CallEnds(Invocation),
    /// A notice that a thread or handler takes contains a snapshot.
    NoticeCarries(ThreadId, SnapshotOf),
    /// The write of this value that is observed next is `from` a variable that is `none` or, if the value is
    /// replicated, from this snapshot.
    WritesFrom(ThreadId, DataId, Option<SnapshotOf>),
    /// The lease observed next is not a renewal, and completes a quorum of fields that name its
    /// client.
    NewGrant,
    /// The full value of the job of the effect that is observed next.
    Job(Value),
    /// The service, operation and full arguments of the request that is observed next as sent, called or lost.
    Request(ServiceId, u8, Vec<Value>),
    /// The full results of the call that is observed next.
    Results(Vec<Value>),
    /// A thread enters a label, or (`None`) is started or stopped by other code. Only emitted while a
    /// named property is selected.
    Label(ThreadId, Option<String>),
    /// An `assert` fails, with the names and values that it reads. Only emitted while assertions are
    /// selected.
    AssertionFailed(CodeId, Pc, Vec<(String, String)>),
    /// A thread yields at a label that takes no time, and continues in the same tick or instant. Monitors ignore this.
    Continues(ThreadId),
    /// A notification is dropped, because its client is down or cut off.
    NoticeLost(ClientId, u8),
    /// `want` is executed.
    Wants(Agent, LockId),
    /// `hold`, which has just been observed, or `under` is executed.
    TakesGrant(Agent, LockId),
    /// `drop` is executed.
    Drops(Agent, LockId),
    /// A thread reaches `wait any`, or a `stop` names it.
    GivesUp(ThreadId),
    /// A thread executes an instruction that is marked `indefinitely`.
    PassesMark(ThreadId, Pc),
    /// Whether a thread with rivals acts as holder from now on. What that means for its client is observed next.
    Acts(ThreadId, LockId, bool),
    /// A thread with rivals has executed `hold`, and acts as holder.
    Holds(ThreadId, LockId),
    /// A thread with rivals executes `under`.
    Shares(ThreadId, LockId),
    /// A thread or handler may enter or leave the lock's critical section. What that means for the hold of its client is observed next.
    Work(Agent, LockId, Change),
    /// A thread opens more holds than are counted.
    NestsTooDeep,
    /// A thread is at a line with this [number](fencepost_language::program::annotations::Annotations::writes).
    Issues(ThreadId, u16),
    /// The answers that a thread has just taken are enough for its call.
    Acknowledged(Invocation),
    /// A call or `send` of this service and operation is about to be issued.
    Calls(Agent, ServiceId, u8),
    /// A call is over. The flag says whether it has had enough positive answers.
    Answered(Agent, bool),
    /// A thread with a `serve` begins a [request](fencepost_language::analysis::requests).
    BeginsRequest(ThreadId),
    /// The agent starts the thread.
    Starts(Agent, ThreadId),
    /// A handler or `on restart` begins. Until it ends, observations that name the client's first thread are its own.
    HandlerBegins(ClientId),
    /// A handler or `on restart` ends.
    HandlerEnds(ClientId),
}

impl Signal {
    /// The agent that from now on is not tied to the grant that it has obtained itself.
    pub fn ends_own_grant(&self, lock: LockId) -> Option<Agent> {
        match *self {
            Signal::Wants(agent, it) | Signal::Drops(agent, it) if it == lock => Some(agent),
            Signal::Shares(thread, it) if it == lock => Some(Agent::Thread(thread)),
            Signal::Starts(_, thread) => Some(Agent::Thread(thread)),
            _ => None,
        }
    }
}

/// A call or `send` of a thread. A handler's call or `send` names the first thread of the handler's client.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Invocation {
    /// The caller.
    pub thread: ThreadId,
    /// The service.
    pub service: ServiceId,
    /// The operation.
    pub operation: u8,
}

impl Invocation {
    /// A thread's execution of a call.
    pub fn of(thread: ThreadId, call: &Call) -> Invocation {
        Invocation {
            thread,
            service: call.service,
            operation: call.operation,
        }
    }
}

/// A snapshot in a variable or message.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct SnapshotOf {
    /// Whether its value has not been written since.
    pub is_current: bool,
    /// Whether it was replaced during the current request of the thread that takes it.
    pub is_recent: bool,
    /// The value, on the server where it was taken.
    pub data: DataId,
}

/// What executes a client's code.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Agent {
    /// A thread.
    Thread(ThreadId),
    /// Any handler of a client, or its `on restart`.
    Handler(ClientId),
}

impl Agent {
    /// The agents of a client: its threads, then its handlers if it has any.
    pub fn all_of(program: &Program, client: ClientId) -> impl Iterator<Item = Agent> {
        let threads = program.clients[client].threads.clone();
        let has_handlers = program.codes_of(client).count() > threads.len();
        threads
            .map(Agent::Thread)
            .chain(has_handlers.then_some(Agent::Handler(client)))
    }

    /// The agent that a worker stands for.
    pub fn of_worker(worker: &Worker) -> Agent {
        worker
            .thread
            .map_or(Agent::Handler(worker.client), Agent::Thread)
    }

    /// The agent's thread, or `None` for a handler.
    pub fn thread(self) -> Option<ThreadId> {
        match self {
            Agent::Thread(thread) => Some(thread),
            Agent::Handler(_) => None,
        }
    }

    /// The agent's thread, if the agent is a thread that has rivals for the lock.
    pub fn rival(self, program: &Program, lock: LockId) -> Option<ThreadId> {
        self.thread().filter(|it| program.is_rival(*it, lock))
    }

    /// The client whose code the agent executes.
    pub fn client(self, program: &Program) -> ClientId {
        match self {
            Agent::Thread(thread) => program.client_of(thread),
            Agent::Handler(client) => client,
        }
    }

    /// The routines that the agent executes.
    pub fn codes(self, program: &Program) -> Vec<CodeId> {
        match self {
            Agent::Thread(thread) => vec![program.threads[thread].code],
            Agent::Handler(client) => {
                let threads = program.clients[client].threads.len();
                program.codes_of(client).skip(threads).collect()
            }
        }
    }

    /// The agent's display name.
    pub fn name(self, program: &Program) -> String {
        match self {
            Agent::Thread(thread) => program.thread_name(thread),
            Agent::Handler(client) => {
                format!("{}'s handler", program.clients[client].name)
            }
        }
    }

    /// The signals that precede the agent's execution of an instruction.
    pub fn signals_at(
        self,
        program: &Program,
        code: CodeId,
        pc: Pc,
    ) -> impl Iterator<Item = Signal> {
        let annotations = &program.annotations;
        let thread = self.thread();
        let passes = thread
            .filter(|_| annotations.is_marked(code, pc))
            .map(|it| Signal::PassesMark(it, pc));
        let issues = thread
            .zip(annotations.writes.get(&(code, pc)))
            .map(|(it, number)| Signal::Issues(it, *number));
        let takes = annotations
            .under_at(code, pc)
            .map(move |lock| Signal::TakesGrant(self, lock));
        // A thread signals its work itself, because that depends on its holds and timers.
        let works = (annotations.work.changes)
            .range((code, pc, LockId(0))..=(code, pc, LockId::MAX))
            .filter(move |_| thread.is_none())
            .map(move |(site, change)| Signal::Work(self, site.2, *change));
        passes.into_iter().chain(takes).chain(works).chain(issues)
    }
}

/// What a thread is doing, as far as progress is concerned.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Activity {
    /// The instruction at which it is suspended; `None` if it is not running.
    pub at: Option<Pc>,
    /// Whether the adversary has paused it.
    pub is_paused: bool,
}
