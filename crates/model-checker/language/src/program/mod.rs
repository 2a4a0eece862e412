//! The resolved program: the common input of the interpreter and the compiler.
//!
//! Names have been replaced by indexes, types and bounds have been checked, and parameters have been replaced by their values.
//! Control flow is a flat list of [`Instruction`]s with jumps. A *step* is the code that a thread runs atomically from one
//! [`YieldPoint`] to the next.
//!
//! A *tick* is the unit of time in a model without real durations. A *protected value* is data whose reads and writes the
//! built-in properties track. A *binder* is a variable that a construct such as `for any client c` introduces. A value is *dead*
//! where the code can no longer use it.
//!
//! A *timed* program has real durations instead of ticks. A *service* is a group of servers that offer *operations* to clients. A
//! *grant* is a server's record that a client has a lock, and a client's *belief* is the time in which it acts as the lock's holder.
//! A *snapshot* is a copy of a protected value. The *adversary* is the list of the faults that may happen, and a *budget* limits how
//! often a fault happens. On the *instant network*, messages have no delay.

pub mod annotations;
pub mod call_failure;
pub mod clocks;
pub mod constructs;
pub mod control_flow;
pub mod faults;
mod ids;
pub mod initial_state;
pub mod mode;
pub mod network;
pub mod operands;
pub mod parameter_uses;
pub mod partition;
pub mod pauses;
pub mod precision;
pub mod properties;
pub mod requests;
pub mod sharing;
pub mod site;
pub mod stamps;
pub mod timing;
pub mod work;

use std::collections::{BTreeSet, HashSet};
use std::sync::Arc;

use fencepost_document::collections::IntoTree;
pub use typed_index_collections::{TiSlice, TiVec};

use crate::syntax::ast::Span;
use clocks::{ClockOwner, Clocks};
pub use ids::{ClassId, ClientId, CodeId, DataId, IdRange, LockId, ServiceId, ThreadId};
use properties::Properties;
pub use sharing::Sharing;

/// A number of ticks. One tick is the time a running thread needs for one step.
pub type Ticks = u16;
/// A server, by its position in its service, from 0.
pub type ServerId = u8;
/// A program counter: a position in [`Code::lines`].
pub type Pc = u16;
/// A number that may be unlimited; `None` means without bound.
pub type Bound = Option<u16>;

/// A resolved model, ready to execute.
#[derive(Debug, PartialEq)]
pub struct Program {
    /// The services, in the order of the file.
    pub services: TiVec<ServiceId, Service>,
    /// All clients, with copies expanded, in file order.
    pub clients: TiVec<ClientId, Client>,
    /// The kinds of clients: copies that run the same code with the same parameters share one.
    pub kinds: Vec<ClientKind>,
    /// The nodes that clients live on; each client without `on` has one of its own.
    pub nodes: Vec<Node>,
    /// Every thread of every client, client by client.
    pub threads: TiVec<ThreadId, Thread>,
    /// All routines: operations, internal actions, faults, threads and handlers.
    pub codes: TiVec<CodeId, Code>,
    /// The locks: `grant` fields, one for each index if they have any.
    pub locks: TiVec<LockId, Lock>,
    /// Which clients may hold these locks at the same time.
    pub sharing: Sharing,
    /// The protected values: `data` fields, one for each index if they have any.
    pub data: TiVec<DataId, DataField>,
    /// The notifications.
    pub notices: Vec<Notification>,
    /// The effects, by name.
    pub effects: Vec<String>,
    /// The classes of counters.
    pub classes: TiVec<ClassId, CounterClass>,
    /// The allowed faults.
    pub adversary: Adversary,
    /// The durations, if the program runs in continuous time.
    pub timing: Option<timing::Timing>,
    /// Message delays and links.
    pub network: Network,
    /// The properties that the model states.
    pub properties: Properties,
    /// What the model's annotations, such as `want`, `hold`, `under` and `indefinitely`, say about the clients' intentions.
    pub annotations: annotations::Annotations,
    /// The changes that a search has made to the program's meaning, such as allowing several steps in one tick.
    pub mode: mode::SearchMode,
    /// Where the code uses parameters. Reports need this for their remarks on code that never runs.
    pub parameter_uses: parameter_uses::ParameterUses,
    /// The storage, if the library has appended the clients' work on it. The user has not seen that code, so reports
    /// describe it in other words.
    pub storage: Option<ServiceId>,
}

// This is not derived, because a derived `clone` is marked inline, so each optimised crate would compile its own copy.
impl Clone for Program {
    fn clone(&self) -> Program {
        Program {
            services: self.services.clone(),
            clients: self.clients.clone(),
            kinds: self.kinds.clone(),
            nodes: self.nodes.clone(),
            threads: self.threads.clone(),
            codes: self.codes.clone(),
            locks: self.locks.clone(),
            sharing: self.sharing.clone(),
            data: self.data.clone(),
            notices: self.notices.clone(),
            effects: self.effects.clone(),
            classes: self.classes.clone(),
            adversary: self.adversary.clone(),
            timing: self.timing.clone(),
            network: self.network.clone(),
            properties: self.properties.clone(),
            annotations: self.annotations.clone(),
            mode: self.mode.clone(),
            parameter_uses: self.parameter_uses.clone(),
            storage: self.storage,
        }
    }
}

impl Program {
    /// A thread's display name: `client`, or `client/thread` if there are several.
    #[must_use]
    pub fn thread_name(&self, number: ThreadId) -> String {
        let thread = &self.threads[number];
        let client = &self.clients[thread.client];
        match client.threads.len() {
            1 => client.name.clone(),
            _ => format!("{}/{}", client.name, thread.name),
        }
    }

    /// Whether a thread can be started by others of its client.
    #[must_use]
    pub fn is_started(&self, kind: &ClientKind, thread: u8) -> bool {
        let mut codes = kind.codes();
        let starts = Instruction::StartThread(thread);
        codes.any(|code| self.codes[code].lines.contains(&starts))
    }

    /// Whether some service has an `action`.
    #[must_use]
    pub fn has_actions(&self) -> bool {
        let mut actions = self.services.iter().flat_map(|service| &service.acts);
        actions.any(|action| action.is_optional)
    }

    /// A machine's display name, such as `lock[2]`.
    #[must_use]
    pub fn machine_name(&self, machine: Machine) -> String {
        match machine {
            Machine::Node(node) => self.nodes[usize::from(node)].name.clone(),
            Machine::Server(service, server) => {
                let service = &self.services[service];
                match service.servers {
                    1 => service.name.clone(),
                    _ => format!("{}[{}]", service.name, server + 1),
                }
            }
        }
    }

    /// A sender's display name.
    #[must_use]
    pub fn sender_name(&self, from: Sender) -> String {
        let thread = self.thread_name(from.thread);
        match from.server {
            None => thread,
            Some((service, server)) => {
                let server = self.machine_name(Machine::Server(service, server));
                format!("{server} for {thread}")
            }
        }
    }

    /// Whether a client variable is durable and some client of its kind can restart.
    #[must_use]
    #[inline]
    pub fn outlasts_restarts(&self, kind: u8, variable: u16) -> bool {
        let known = &self.kinds[usize::from(kind)].state[usize::from(variable)];
        let mut clients = self.clients.iter().filter(|client| client.kind == kind);
        known.survives
            && clients.any(|client| self.adversary.can_restart(Machine::Node(client.node)))
    }

    /// The clients that live on a node.
    pub fn inhabitants(&self, node: u8) -> impl Iterator<Item = ClientId> + '_ {
        let clients = self.clients.iter_enumerated();
        clients
            .filter(move |(_, client)| client.node == node)
            .map(|(number, _)| number)
    }

    /// The node on which a thread runs.
    #[must_use]
    #[inline]
    pub fn node_of(&self, thread: ThreadId) -> u8 {
        let client = self.threads[thread].client;
        self.clients[client].node
    }

    /// The clock of a service's shared state. A single server uses its own.
    #[must_use]
    #[inline]
    pub fn clock_of_shared(&self, service: ServiceId) -> ClockOwner {
        match self.services[service].servers {
            1 => ClockOwner::Server(service, 0),
            _ => ClockOwner::Shared(service),
        }
    }
}

/// One service: servers with the same state and operations.
#[derive(Clone, Debug, PartialEq)]
pub struct Service {
    /// The name of the service.
    pub name: String,
    /// The number of servers, which is at least 1.
    pub servers: u8,
    /// The variables that each server has.
    pub state: Vec<Variable>,
    /// The variables that all servers agree on.
    pub shared: Vec<Variable>,
    /// The operations, in the order of the text.
    pub operations: Vec<Operation>,
    /// The internal actions: `when` rules, then `action`s.
    pub acts: Vec<InternalAction>,
    /// All declared faults. Disallowed ones have budget zero, so coverage can distinguish "not
    /// allowed" from "never happened".
    pub faults: Vec<Fault>,
    /// The restart handler, if there is one and a server can restart.
    pub on_restart: Option<CodeId>,
}

impl Service {
    /// All its code.
    pub fn codes(&self) -> impl Iterator<Item = CodeId> {
        let operations = self.operations.iter().map(|operation| operation.code);
        operations.chain(self.other_codes())
    }

    /// The code that runs without a call: internal actions, declared faults and `on restart`.
    pub(crate) fn other_codes(&self) -> impl Iterator<Item = CodeId> {
        let actions = self.acts.iter().map(|it| it.code);
        actions
            .chain(self.faults.iter().map(|it| it.code))
            .chain(self.on_restart)
    }
}

/// A variable: of a server, of a service, of a client, of a node, or local to code.
#[derive(Clone, Debug, PartialEq)]
pub struct Variable {
    /// The name of the variable, as the model's author wrote it.
    pub name: String,
    /// The type of the variable.
    pub ty: Type,
    /// The initial value.
    pub initial: Literal,
    /// Whether the variable keeps its value across a restart.
    pub survives: bool,
}

/// A type. Yes/no, timers, collections, records, and declared numbers and choices cannot be `none`.
#[derive(Clone, Debug, PartialEq)]
pub enum Type {
    /// `yes` or `no`.
    YesNo,
    /// A number within these bounds, both included. Leaving them is an error of the model.
    Number {
        /// The lowest.
        low: i32,
        /// The highest.
        high: i32,
        /// Whether it can be absent: a local that takes the answer of a call.
        optional: bool,
    },
    /// In a timed program, a duration. Its values are numbers that index [`Timing::durations`](timing::Timing::durations).
    Duration {
        /// Whether it can be absent.
        optional: bool,
    },
    /// One of these words.
    Choice {
        /// The words.
        words: Vec<String>,
        /// Whether it can be absent.
        optional: bool,
    },
    /// A client, or nobody.
    Client,
    /// A server of this service, or none.
    Server(ServiceId),
    /// An id, or none.
    Id,
    /// A counter of this class: 0 is below all that were raised. It may be `none`, which has no order.
    Counter(ClassId),
    /// A timer with this maximum duration.
    Timer(Ticks),
    /// A clock reading relative to now, or none. See [`crate::transform::instants`].
    Instant {
        /// The maximum distance into the past.
        past: Ticks,
        /// The maximum distance into the future.
        ahead: Ticks,
    },
    /// A queue with this capacity.
    Queue(Box<Type>, u8),
    /// A set with this capacity.
    Set(Box<Type>, u8),
    /// A record.
    Record(Vec<(String, Type)>),
    /// One value for each member of a domain (`per client`).
    Table(Domain, Box<Type>),
    /// A lock: the first of [`Program::locks`] that belong to it (one for each index of its tables).
    Grant(LockId),
    /// A protected value: the first of [`Program::data`] that belong to it.
    Data(DataId),
    /// A snapshot of a protected value, or none (`copy of store.value`).
    Copy(DataId),
    /// The version of a protected value (`version of d`), or none: only equality has a meaning.
    Version(DataId),
}

/// A finite domain of table indexes or bound variables.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Domain {
    /// All clients.
    Client,
    /// All servers of a service.
    Server(ServiceId),
    /// The numbers from the first to the second.
    Number(i32, i32),
    /// The words of a choice.
    Choice(Arc<[String]>),
    /// `yes`, `no`.
    YesNo,
}

impl Domain {
    /// The number of its members.
    #[must_use]
    #[inline]
    pub fn size(&self, program: &Program) -> usize {
        match *self {
            Domain::Client => program.clients.len(),
            Domain::Server(service) => program.services[service].servers.into(),
            Domain::Number(low, high) => usize::try_from(high - low + 1).unwrap_or(0),
            Domain::Choice(ref words) => words.len(),
            Domain::YesNo => 2,
        }
    }
}

/// A constant. Each engine has its own representation of runtime values.
#[derive(Clone, Debug, PartialEq, Eq, Hash, PartialOrd, Ord)]
pub enum Literal {
    /// `nobody`, `none`.
    None,
    /// `yes`, `no`.
    YesNo(bool),
    /// A number.
    Number(i32),
    /// A word of a choice, by its position.
    Choice(u8),
    /// A client.
    Client(ClientId),
    /// A server.
    Server(ServerId),
    /// The counter that is below all others.
    Lowest,
    /// An expired timer, an empty collection or a free lock.
    Empty,
    /// A nondeterministic value of the type (`primary: server = any`).
    Any,
    /// A record.
    Record(Vec<Literal>),
    /// A table that has this value at every index.
    Each(Box<Literal>),
}

/// An operation of a service.
#[derive(Clone, Debug, PartialEq)]
pub struct Operation {
    /// The name of the operation.
    pub name: String,
    /// The number of arguments. The arguments are the first locals of the operation's code.
    pub arguments: u8,
    /// The types of a positive reply's values; empty for a plain yes.
    pub answers: Vec<Type>,
    /// The body.
    pub code: CodeId,
    /// The protected values that it can write on some path.
    pub can_write: Vec<DataId>,
    /// The protected values that it can read on some path.
    pub can_read: Vec<DataId>,
    /// Whether it waits on some path.
    pub waits: bool,
    /// The locks that it clears on some path.
    pub can_clear: Vec<LockId>,
}

/// A guarded action that a server takes by itself: a `when` rule or an `action`.
#[derive(Clone, Debug, PartialEq)]
pub struct InternalAction {
    /// The text of the action's header, such as `when silent[c] is over`.
    pub name: String,
    /// The domains of its bound variables, which are its first locals.
    pub binders: Vec<Domain>,
    /// Whether it accesses per-server state. Otherwise it runs once for the whole service.
    pub of_each_server: bool,
    /// Whether it is an `action`, which has no deadline and no priority. It never holds up a tick, and no fairness applies
    /// to it. A rule must run by its deadline.
    pub is_optional: bool,
    /// The guard.
    pub condition: Expr,
    /// The maximum delay of a rule, in ticks.
    pub within: Ticks,
    /// The body.
    pub code: CodeId,
    /// The source span.
    pub span: Span,
}

impl InternalAction {
    /// The name in a header that starts with `rule NAME` or `action NAME`.
    #[must_use]
    pub fn given_name(&self) -> Option<&str> {
        self.split_header().map(|(name, _)| name)
    }

    /// The header without that beginning.
    #[must_use]
    pub fn trigger(&self) -> &str {
        self.split_header()
            .map_or(&self.name, |(_, rest)| rest.trim_start_matches([' ', ',']))
    }

    fn split_header(&self) -> Option<(&str, &str)> {
        let (keyword, rest) = self.name.split_once(' ')?;
        matches!(keyword, "rule" | "action")
            .then(|| rest.split_once([' ', ',']).unwrap_or((rest, "")))
    }
}

/// A declared fault.
#[derive(Clone, Debug, PartialEq)]
pub struct Fault {
    /// The name of the fault.
    pub name: String,
    /// The domains of its bound variables, which are its first locals.
    pub binders: Vec<Domain>,
    /// As [`InternalAction::of_each_server`].
    pub of_each_server: bool,
    /// The guard; always enabled if absent.
    pub condition: Option<Expr>,
    /// How often it may happen; `Some(0)` if the file does not allow it.
    pub budget: Bound,
    /// The body.
    pub code: CodeId,
    /// The source span.
    pub span: Span,
}

/// A client.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Client {
    /// The name of the client.
    pub name: String,
    /// The index of the kind of client that this client is a copy of.
    pub kind: u8,
    /// The index of the node that the client runs on.
    pub node: u8,
    /// The client's threads, as a range of [`Program::threads`].
    pub threads: IdRange<ThreadId>,
}

/// The code and declarations shared by copies of a client.
#[derive(Clone, Debug, PartialEq)]
pub struct ClientKind {
    /// The name of this kind of client in the model file.
    pub name: String,
    /// The variables that each copy has.
    pub state: Vec<Variable>,
    /// The notification handlers.
    pub handlers: Vec<Handler>,
    /// `pace = "any"`: its threads may be slow without counting as a fault.
    pub any_pace: bool,
    /// `pace = "lockstep"`: each of its ready threads takes exactly one step per tick.
    pub is_lockstep: bool,
    /// The threads' names and codes, in the order of the text.
    pub threads: Vec<ThreadKind>,
    /// The restart handler, if a copy can restart. It runs as one step before the threads.
    pub on_restart: Option<CodeId>,
}

impl ClientKind {
    /// All code that each copy executes.
    pub(crate) fn codes(&self) -> impl Iterator<Item = CodeId> {
        let threads = self.threads.iter().map(|thread| thread.code);
        threads.chain(self.other_codes())
    }

    /// The code that each copy executes besides that of its threads.
    pub fn other_codes(&self) -> impl Iterator<Item = CodeId> + '_ {
        let handlers = self.handlers.iter().map(|handler| handler.code);
        handlers.chain(self.on_restart)
    }
}

/// A thread declaration of a client kind.
#[derive(Clone, Debug, PartialEq)]
pub struct ThreadKind {
    /// The name of the thread. If the client's only thread is unnamed, this is the name of the client.
    pub name: String,
    /// The body.
    pub code: CodeId,
    /// Whether it is initially stopped.
    pub stopped: bool,
}

/// A notification handler, which runs as one step.
#[derive(Clone, Debug, PartialEq)]
pub struct Handler {
    /// The notification.
    pub notice: u8,
    /// Whether its first local receives the payload.
    pub takes_value: bool,
    /// The body.
    pub code: CodeId,
}

/// A node: clients that share a clock, a pause and some variables.
#[derive(Clone, Debug, PartialEq)]
pub struct Node {
    /// The name of the node.
    pub name: String,
    /// The variables that its clients share.
    pub state: Vec<Variable>,
}

/// A thread of a client.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Thread {
    /// The name of the thread.
    pub name: String,
    /// The client that the thread belongs to.
    pub client: ClientId,
    /// The index of the thread among the threads of its client.
    pub number: u8,
    /// The body.
    pub code: CodeId,
}

/// A lock.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Lock {
    /// The name of the lock: `service.field`, followed by the index if there is an index.
    pub name: String,
    /// The service that grants it.
    pub service: ServiceId,
    /// Whether the field is shared: then all servers of the service count as one.
    pub shared: bool,
    /// The number of servers that must grant it.
    pub quorum: u8,
    /// The longest guaranteed lease in ticks; `None` if some never expire.
    pub longest: Option<Ticks>,
}

/// A protected value.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct DataField {
    /// The name of the protected value: `service.field`, followed by the index if there is an index.
    pub name: String,
    /// The service that keeps it.
    pub service: ServiceId,
    /// The server that stores it; `None` if it is shared.
    pub server: Option<ServerId>,
    /// The lock that guards the value. If the model has only one lock, this is that lock. `None` if the model does not have
    /// locks.
    pub guard: Option<LockId>,
}

/// A notification (`notice` in models).
#[derive(Clone, Debug, PartialEq)]
pub struct Notification {
    /// The name of the notification.
    pub name: String,
    /// The payload type, if any.
    pub value: Option<Type>,
}

/// Counters that are compared with one another.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct CounterClass {
    /// The names of the variables in it, for messages.
    pub members: Vec<String>,
    /// Whether the search may replace the values by their ranks, which keeps only their order. Otherwise `bound` limits the values.
    pub ranks: bool,
    /// The highest value explored without normalisation.
    pub bound: u16,
}

/// A routine: instructions and their local variables.
#[derive(Clone, Debug, PartialEq)]
pub struct Code {
    /// The name of the routine in messages and coverage reports, such as `lock.acquire`.
    pub name: String,
    /// The instructions. Execution starts at the first.
    pub lines: Vec<Instruction>,
    /// The source span of each instruction. The span of a generated instruction is empty.
    pub spans: Vec<Span>,
    /// The index of the source text that the spans refer to.
    pub source: u16,
    /// The routine's local variables, starting with its arguments and binders.
    pub locals: Vec<Variable>,
    /// The yield points, in instruction order.
    pub rests: Vec<YieldPoint>,
}

/// A control location where a thread or waiting operation is suspended between steps.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct YieldPoint {
    /// The next instruction: a label, a wait, an await, a call or the entry point.
    pub pc: Pc,
    /// The label of the step that is next, if it has one.
    pub label: Option<String>,
    /// The values reset on reaching this point. See [`crate::analysis::live_variables`].
    pub forget: DeadVariables,
}

/// The values that are dead at a yield point.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct DeadVariables {
    /// The dead local variables of the routine that yields.
    pub locals: Vec<u16>,
    /// Client variables; reset only when dead for all threads of the client.
    pub state: Vec<u16>,
    /// Protected values whose last read is dead.
    pub reads: Vec<DataId>,
    /// Locks whose grant is dead; reset only when dead for all threads of the client.
    pub grants: Vec<LockId>,
}

/// An instruction of a routine.
#[derive(Clone, Debug, PartialEq)]
pub enum Instruction {
    /// A label: the step ends here, as [`Progress`](crate::analysis::steps::Progress) says. The next step begins here.
    Step,
    /// An unconditional jump.
    Jump(Pc),
    /// Falls through if the condition holds, and jumps otherwise.
    Branch(Expr, Pc),
    /// A nondeterministic jump (`either`).
    Either(Vec<Pc>),
    /// An assignment.
    Set(Place, Expr),
    /// `owner = caller for ttl promised p`. The target is a [`Type::Grant`].
    Grant {
        /// The field.
        place: Place,
        /// The grantee; `nobody` clears the field.
        to: Expr,
        /// The lease length on the server's clock; until released if absent.
        length: Option<Expr>,
        /// The guaranteed length in real time; defaults to `length`.
        promised: Option<Expr>,
        /// Whether it replicates an existing lease (`copy of`) instead of starting one.
        joins: bool,
    },
    /// `owner = nobody`: clears the field.
    Clear(Place),
    /// `revoke owner`: clears the field, in a way that the service's contract with its clients allows.
    Revoke(Place),
    /// `raise`: sets a counter to a new value that is higher than all counters of its class.
    Raise(Place),
    /// Starts a timer with this duration.
    StartTimer(Place, Expr),
    /// Adds a value at the end of a queue, or to a set. To exceed its bound is an error of the model.
    Push(Place, Expr),
    /// Removes a value from a queue or set, if present.
    Remove(Place, Expr),
    /// Reads a protected value, which becomes the calling thread's last read of that value.
    Read(DataPlace),
    /// Replaces a protected value.
    Write(DataPlace, Basis),
    /// Ends an operation with a negative reply.
    Refuse,
    /// Ends an operation without a reply.
    NoAnswer,
    /// Ends an operation: these values, or a plain yes.
    Return(Vec<Expr>),
    /// Calls an operation, stores the result and continues, even if the call fails.
    Call(Call),
    /// Sends a request without waiting; in an operation, on behalf of its caller.
    Send(Call),
    /// Notifies a client.
    Notify {
        /// The recipient.
        client: Expr,
        /// The notification.
        notice: u8,
        /// The payload.
        value: Option<Expr>,
        /// The maximum delay in ticks.
        within: Ticks,
    },
    /// Waits for a notification. The result is its payload or `yes`; on timeout, `none` or `no`.
    Await {
        /// The notification.
        notice: u8,
        /// The result's destination.
        into: Option<Place>,
        /// The timeout, in ticks of the local clock.
        within: Option<Expr>,
    },
    /// Ends the step and sleeps; 1 is the next tick. An operation may wait 0 ticks, which starts a
    /// new step in the same tick.
    Wait {
        /// The minimum number of ticks.
        least: Expr,
        /// The upper bound of the nondeterministic duration; `None` is unbounded.
        most: Option<Expr>,
    },
    /// Ends the step and blocks until the condition holds.
    WaitUntil(Expr),
    /// Ends the step and idles for any time, without wanting a lock.
    WaitAny,
    /// The step ends, and the next one begins here, in the next tick (`continue`, `retry`).
    NextTick,
    /// Opens an attempt to get a lock, if none is open.
    Want(LockId),
    /// The thread takes its client's newest grant, and works under it.
    Under(LockId),
    /// The client acts as holder from now on.
    Hold {
        /// The lock.
        lock: LockId,
        /// The timer that ends the belief.
        while_: Option<Place>,
        /// The fencing token.
        with: Option<Expr>,
    },
    /// The client stops acting as holder.
    Drop(LockId),
    /// Exposes a snapshot externally.
    Serve(Snapshot),
    /// An external side effect that should happen once per job.
    Effect(u8, Option<Expr>),
    /// Starts a thread of the same client. Starting a running thread is a model error.
    StartThread(u8),
    /// Stops a thread of the same client.
    StopThread(u8),
    /// The thread ends.
    Stop,
    /// Ends the routine. An operation replies with a plain yes.
    End,
}

/// A protected value in code: the field, and the index if it is in a table.
#[derive(Clone, Debug, PartialEq)]
pub struct DataPlace {
    /// The first of the field's values.
    pub first: DataId,
    /// How many values it has for each server: 1, or the number of indices.
    pub count: u8,
    /// The 0-based index.
    pub index: Option<Box<Expr>>,
    /// Whether each server has its own: then the value is `first + server * count + index`.
    pub of_each_server: bool,
}

impl DataPlace {
    /// The protected values that it may refer to.
    pub(crate) fn values(&self, data: &TiSlice<DataId, DataField>) -> Vec<DataId> {
        let service = data.get(self.first).map(|field| field.service);
        let servers: HashSet<_> = data
            .iter()
            .filter(|field| Some(field.service) == service)
            .filter_map(|field| field.server)
            .collect();
        let blocks = if self.of_each_server {
            servers.len().max(1)
        } else {
            1
        };
        let count = usize::from(self.count) * blocks;
        (usize::from(self.first)..usize::from(self.first) + count)
            .filter_map(|id| u8::try_from(id).map(DataId).ok())
            .filter(|id| usize::from(*id) < data.len())
            .collect()
    }
}

/// The snapshot that a written value is derived from.
#[derive(Clone, Debug, PartialEq)]
pub enum Basis {
    /// The last read of the calling thread.
    LastRead,
    /// A snapshot kept as a value.
    Copy(Expr),
    /// No snapshot: a blind write.
    Blind,
}

/// The operand of `serve`.
#[derive(Clone, Debug, PartialEq)]
pub enum Snapshot {
    /// The current thread's last read.
    LastRead(DataId),
    /// A stored snapshot.
    Copy(Expr),
}

/// A call of an operation.
#[derive(Clone, Debug, PartialEq)]
pub struct Call {
    /// The service.
    pub service: ServiceId,
    /// The operation, by its number there.
    pub operation: u8,
    /// The arguments.
    pub args: Vec<Expr>,
    /// The servers that are called.
    pub to: CallTarget,
    /// The number of positive replies required.
    pub enough: u8,
    /// How the replies are combined into a result.
    pub answer: ReplyMode,
    /// The destinations of the returned values; empty if they are ignored.
    pub results: Vec<Place>,
    /// The local that receives the [`Failure`](call_failure::Failure), if the caller tests it.
    pub failure: Option<Place>,
    /// The timeout, in ticks of the local clock.
    pub within: Option<Expr>,
}

impl Call {
    /// Whether the result goes to a `state` variable. Other code can see it there, so if the thread has waited for the reply, the
    /// next label starts a new step.
    #[must_use]
    pub fn stores_in_state(&self) -> bool {
        self.results
            .iter()
            .any(|it| !matches!(it.base, Base::Local(_)))
    }
}

/// The servers that are called.
#[derive(Clone, Debug, PartialEq)]
pub enum CallTarget {
    /// The one server whose number the expression gives.
    One(Expr),
    /// One server, chosen nondeterministically.
    AnyOne,
    /// All servers.
    All,
    /// All servers except the sender.
    Others,
    /// The servers that satisfy the condition. The number is the local variable that holds the server while the condition is
    /// evaluated.
    Those(u16, Expr),
}

/// How the replies are combined into a result.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum ReplyMode {
    /// Whether there were enough positive answers.
    YesNo,
    /// The value (or values) of the one positive answer; `none` if there were not enough.
    Value,
    /// The highest value among the positive responses, if there were enough of them.
    Highest,
    /// The lowest value among the positive responses, if there were enough of them.
    Lowest,
    /// How many positive answers there were, enough or not.
    Count,
    /// The value if all positive answers have the same, and they were enough.
    Same,
    /// A table of values, one for each server; `none` for those without a positive answer. For an operation
    /// that returns a plain yes: of `yes` and `no`.
    Each,
}

/// An assignable location: a variable or part of one.
#[derive(Clone, Debug, PartialEq)]
pub struct Place {
    /// The variable.
    pub base: Base,
    /// Table indexes and record fields, applied in order.
    pub path: Vec<PathStep>,
    /// The type of the value at this location.
    pub ty: Type,
}

/// A step from a variable to a part of it.
#[derive(Clone, Debug, PartialEq)]
pub enum PathStep {
    /// The index of a table.
    Index(Expr, Domain),
    /// A part by its position: a field of a record, or a member of a queue or set, which is only read. The parts of a
    /// member past the end have their initial values.
    Field(u8),
}

/// A variable.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Base {
    /// A variable of the server that executes the code.
    Server(u16),
    /// A variable that all servers of the service share.
    Shared(u16),
    /// A variable of the client that executes the code.
    Client(u16),
    /// A variable of the node that the client runs on.
    Node(u16),
    /// A variable of the routine itself: an argument, a binder or a local variable.
    Local(u16),
}

/// A side-effect-free expression. Only [`Expr::Pick`] and [`Expr::AnyOf`] are nondeterministic.
#[derive(Clone, Debug, PartialEq)]
pub enum Expr {
    /// A value.
    Value(Literal),
    /// The value of a place.
    Load(Place),
    /// The client that calls, or on whose behalf a server sends.
    Caller,
    /// The executing client.
    MeClient,
    /// The executing server.
    MeServer,
    /// `now`: the local clock.
    Now,
    /// Not.
    Not(Box<Expr>),
    /// Short-circuit conjunction.
    And(Box<Expr>, Box<Expr>),
    /// Short-circuit disjunction.
    Or(Box<Expr>, Box<Expr>),
    /// Equal; `none` equals only `none`.
    Is(Box<Expr>, Box<Expr>),
    /// Less than, to which all orderings reduce. Ordering `none` is a model error.
    Less(Box<Expr>, Box<Expr>),
    /// A sum; instants can be moved by numbers.
    Plus(Box<Expr>, Box<Expr>),
    /// A difference.
    Minus(Box<Expr>, Box<Expr>),
    /// A conditional: condition, then, else.
    Choose(Box<Expr>, Box<Expr>, Box<Expr>),
    /// Whether a timer runs.
    IsRunning(Place),
    /// The remaining ticks of a timer or grant: `none` without expiry, 0 if free.
    LeftOf(Place),
    /// The version of a protected value.
    VersionOf(DataPlace),
    /// A snapshot of the current protected value.
    SnapshotOf(DataPlace),
    /// Whether a thread of the same client is stopped.
    IsStopped(u8),
    /// Whether a server of the same service is up.
    IsUp(Box<Expr>),
    /// How many members a collection has.
    LengthOf(Place),
    /// Whether a collection has this member.
    In(Box<Expr>, Place),
    /// The first member that satisfies the filter, or none. The local is the bound variable.
    First(Place, Option<(u16, Box<Expr>)>),
    /// Any member of a collection that satisfies the filter, or none.
    Pick(Place, Option<(u16, Box<Expr>)>),
    /// Any member of a domain that satisfies the filter, or none.
    AnyOf(Domain, Option<(u16, Box<Expr>)>),
    /// An unused id.
    FreshId,
    /// A new record.
    Record(Vec<Expr>),
}

/// The delay of messages, at least one tick.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Delay {
    /// The minimum number of ticks.
    pub least: Ticks,
    /// The maximum number of ticks.
    pub most: Ticks,
    /// Whether the delay is unbounded, possibly infinite.
    pub endless: bool,
    /// Whether messages on one link can be reordered.
    pub reorders: bool,
    /// The bound on in-flight messages per link; executions with more are pruned. If absent, the
    /// capacity is derived from the delay.
    pub under_way: Option<u8>,
}

impl Delay {
    /// A bounded delay with in-order delivery.
    #[must_use]
    pub fn new(min: Ticks, max: Ticks) -> Delay {
        Delay {
            least: min,
            most: max,
            endless: false,
            reorders: false,
            under_way: None,
        }
    }

    /// Whether a message `left` ticks before its deadline can be delivered now.
    #[must_use]
    pub fn may_arrive(&self, left: Ticks) -> bool {
        left <= self.most - self.least
    }

    /// Whether it must be delivered now.
    #[must_use]
    pub fn is_due(&self, left: Ticks) -> bool {
        left == 0 && !self.endless
    }
}

/// Message delays and links.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Network {
    /// The delay of each service; `None` if a call and its answer happen inside the caller's step. Services
    /// that are not in here have none.
    pub delays: Vec<Option<Delay>>,
    /// The links that can carry messages, sorted.
    pub links: Vec<Link>,
    /// The smallest capacity of a link without `under-way`. A search raises it if such a link fills.
    pub least_room: u8,
}

/// The origin of requests.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Sender {
    /// The thread that sends it, or that has called the operation that does.
    pub thread: ThreadId,
    /// The server that sends it, with its service; none if the thread does so itself.
    pub server: Option<(ServiceId, ServerId)>,
}

impl Sender {
    /// A thread that sends something itself.
    #[must_use]
    pub fn of(thread: ThreadId) -> Sender {
        Sender {
            thread,
            server: None,
        }
    }
}

/// A bidirectional channel between a sender and a server.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Link {
    /// The origin of requests.
    pub from: Sender,
    /// The service to which they go.
    pub service: ServiceId,
    /// The server.
    pub server: ServerId,
    /// The id of its first message slot. The other slots follow consecutively. A message has a `ThreadId`, because the checks of the
    /// properties treat it as a thread.
    pub first: ThreadId,
    /// The capacity: the number of message slots.
    pub room: u8,
}

/// The allowed faults.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Adversary {
    /// Pauses, by rule.
    pub pauses: Vec<PauseRule>,
    /// Message loss and duplication.
    pub losses: Vec<LossRule>,
    /// Crashes and restarts, by rule.
    pub crashes: Vec<CrashRule>,
    /// Partitions of the network.
    pub partition: Option<PartitionRule>,
    /// Clock faults.
    pub clocks: Clocks,
}

impl Adversary {
    /// How many requests to a service the network may duplicate in total. `None` means that there is no limit.
    #[must_use]
    pub fn doubles(&self, service: ServiceId) -> Bound {
        let rules = self.losses.iter();
        let rules = rules.filter(|rule| rule.service == service && rule.what == LossKind::Nothing);
        rules
            .map(|rule| rule.budget)
            .try_fold(0_u16, |all, budget| {
                budget.map(|budget| all.saturating_add(budget))
            })
    }

    /// The machines that can crash or restart, sorted and distinct.
    #[must_use]
    pub fn machines(&self) -> Vec<Machine> {
        let rules = self.crashes.iter().filter(|rule| rule.count != Some(0));
        let all: BTreeSet<Machine> = rules.flat_map(|rule| rule.of.iter().copied()).into_set();
        all.into_iter().collect()
    }

    /// Whether the machine can restart, immediately or after a crash.
    #[must_use]
    pub fn can_restart(&self, machine: Machine) -> bool {
        self.may(machine, |_| true)
    }

    /// Whether the machine can crash and stay down for a while.
    #[must_use]
    pub fn can_be_down(&self, machine: Machine) -> bool {
        self.may(machine, |rule| rule.stays_down)
    }

    fn may(&self, machine: Machine, is_it: impl Fn(&CrashRule) -> bool) -> bool {
        let mut rules = self.crashes.iter();
        rules.any(|rule| rule.count != Some(0) && rule.of.contains(&machine) && is_it(rule))
    }
}

/// A unit of failure.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Machine {
    /// A node with all its clients.
    Node(u8),
    /// A server of a service.
    Server(ServiceId, ServerId),
}

/// Allows crashes or restarts.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct CrashRule {
    /// The targets.
    pub of: Vec<Machine>,
    /// Whether the machine stays down, possibly for ever, instead of restarting immediately.
    pub stays_down: bool,
    /// The budget: the maximum number of occurrences.
    pub count: Bound,
}

/// Allows network partitions.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct PartitionRule {
    /// The separable machines. All others stay connected to both sides.
    pub of: Vec<Machine>,
    /// The budget: the maximum number of occurrences.
    pub count: Bound,
    /// The maximum duration in ticks; may last for ever if unbounded.
    pub length: Bound,
}

/// Allows pauses.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct PauseRule {
    /// The targets.
    pub of: Vec<PauseTarget>,
    /// The budget: the maximum number of occurrences.
    pub count: Bound,
    /// The maximum duration in ticks; may last for ever if unbounded.
    pub length: Bound,
    /// In a timed program, the shortest time from the end of a pause to the next one of the same thread, or 0.
    pub gap: timing::Nanos,
}

/// The target of a pause.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum PauseTarget {
    /// A node with all threads of all its clients.
    Node(u8),
    /// One thread.
    Thread(ThreadId),
    /// All threads and handlers of one client on a shared node.
    Client(ClientId),
}

/// Allows message loss or duplication. On the instant network each affected call counts as one
/// fault, however many servers it involves; with a delay, each message does.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct LossRule {
    /// The service whose messages the rule affects.
    pub service: ServiceId,
    /// The operation whose messages the rule affects, or `None` for all operations.
    pub operation: Option<u8>,
    /// The kind of message fault.
    pub what: LossKind,
    /// The budget: the maximum number of occurrences.
    pub budget: Bound,
}

/// The kind of message fault.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum LossKind {
    /// The request: nothing happens at the server. At least one server is reached by each call.
    Request,
    /// The reply: the operation has taken effect.
    Answer,
    /// Nothing is lost. Instead, a request is delivered twice.
    Nothing,
}
