//! A program: code whose names, types and bounds have been checked, and whose parameters are numbers.
//!
//! This is what the interpreter ([`fencepost_semantics::interpreter`]) and the compiler ([`fencepost_compiler`]) both begin
//! with. Control flow has become *lines* that follow one another, with jumps: a place in a thread is
//! the number of a line. A thread *rests* at some of them (see [`YieldPoint`]); between two rests lies one
//! step. Everything else is still as it was written, and knows where.

use std::collections::BTreeSet;

use super::ast::Span;
use super::clocks::{ClockOwner, Clocks};

/// A number of ticks. One tick is the time a running thread needs for one step.
pub type Ticks = u16;
/// A client, by its position in [`Program::clients`].
pub type ClientId = u8;
/// A server, by its position in its service, from 0.
pub type ServerId = u8;
/// A service, by its position in [`Program::services`].
pub type ServiceId = u8;
/// A thread, by its position in [`Program::threads`].
pub type ThreadId = u8;
/// A lock (a `grant` field), by its position in [`Program::locks`].
pub type LockId = u8;
/// A `data` field, by its position in [`Program::data`].
pub type DataId = u8;
/// A piece of code, by its position in [`Program::codes`].
pub type CodeId = u16;
/// A line, by its position in [`Code::lines`].
pub type Pc = u16;
/// A class of counters that are compared with one another, by its position in [`Program::classes`].
pub type ClassId = u8;
/// A number that may be unlimited; `None` means without bound.
pub type Bound = Option<u16>;

/// A whole model, ready to be executed. Parameters are folded: nothing here is named by one any more.
#[derive(Clone, Debug, PartialEq)]
pub struct Program {
    /// The services, in the order of the file.
    pub services: Vec<Service>,
    /// Every client by itself, copies included, in the order of the file.
    pub clients: Vec<Client>,
    /// The kinds of clients: copies that run the same code with the same parameters share one.
    pub kinds: Vec<ClientKind>,
    /// The nodes that clients live on; each client without `on` has one of its own.
    pub nodes: Vec<Node>,
    /// Every thread of every client, client by client.
    pub threads: Vec<Thread>,
    /// All code: operations, acts, faults, threads, handlers.
    pub codes: Vec<Code>,
    /// The locks: `grant` fields, one for each index if they have any.
    pub locks: Vec<Lock>,
    /// The protected values: `data` fields, one for each index if they have any.
    pub data: Vec<DataField>,
    /// The notices, by name.
    pub notices: Vec<Notification>,
    /// The effects, by name.
    pub effects: Vec<String>,
    /// The classes of counters.
    pub classes: Vec<CounterClass>,
    /// What the adversary may do.
    pub adversary: Adversary,
    /// How messages travel.
    pub network: Network,
}

impl Program {
    /// What people call a thread: as its client, and by its own name if the client has several.
    #[must_use]
    pub fn thread_name(&self, number: ThreadId) -> String {
        let thread = &self.threads[usize::from(number)];
        let client = &self.clients[usize::from(thread.client)];
        match client.threads.len() {
            1 => client.name.clone(),
            _ => format!("{}/{}", client.name, thread.name),
        }
    }

    /// Whether a thread can be started by others of its client.
    #[must_use]
    pub fn is_started(&self, kind: &ClientKind, thread: u8) -> bool {
        let threads = kind.threads.iter().map(|thread| thread.code);
        let mut codes = threads.chain(kind.other_codes());
        let starts = Instruction::StartThread(thread);
        codes.any(|code| self.codes[usize::from(code)].lines.contains(&starts))
    }

    /// What people call a node or a server: `lock[2]` if there are several.
    #[must_use]
    pub fn machine_name(&self, machine: Machine) -> String {
        match machine {
            Machine::Node(node) => self.nodes[usize::from(node)].name.clone(),
            Machine::Server(service, server) => {
                let service = &self.services[usize::from(service)];
                match service.servers {
                    1 => service.name.clone(),
                    _ => format!("{}[{}]", service.name, server + 1),
                }
            }
        }
    }

    /// What people call who sends something.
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

    /// Whether a variable of a kind of client can be read after a restart, whatever its threads do now.
    #[must_use]
    pub fn outlasts_restarts(&self, kind: u8, variable: u16) -> bool {
        let known = &self.kinds[usize::from(kind)].state[usize::from(variable)];
        let mut clients = self.clients.iter().filter(|client| client.kind == kind);
        known.survives
            && clients.any(|client| self.adversary.can_restart(Machine::Node(client.node)))
    }

    /// The clients that live on a node.
    pub fn inhabitants(&self, node: u8) -> impl Iterator<Item = ClientId> + '_ {
        let clients = (0..).zip(&self.clients);
        clients
            .filter(move |(_, client)| client.node == node)
            .map(|(number, _)| number)
    }

    /// The node on which a thread runs.
    #[must_use]
    pub fn node_of(&self, thread: ThreadId) -> u8 {
        let client = self.threads[usize::from(thread)].client;
        self.clients[usize::from(client)].node
    }

    /// On whose clock that runs which all servers of a service agree on: a single server's is its own.
    #[must_use]
    pub fn clock_of_shared(&self, service: ServiceId) -> ClockOwner {
        match self.services[usize::from(service)].servers {
            1 => ClockOwner::Server(service, 0),
            _ => ClockOwner::Shared(service),
        }
    }
}

/// One service: servers with the same state and operations.
#[derive(Clone, Debug, PartialEq)]
pub struct Service {
    /// Its name.
    pub name: String,
    /// How many servers it has, at least 1.
    pub servers: u8,
    /// The variables that each server has.
    pub state: Vec<Variable>,
    /// The variables that all servers agree on.
    pub shared: Vec<Variable>,
    /// The operations, in the order of the text.
    pub operations: Vec<Operation>,
    /// Acts of the servers themselves (`when`).
    pub acts: Vec<InternalAction>,
    /// Declared faults that the adversary may use; those that it may not are left out of nothing: they
    /// are here with a budget of zero, so that coverage can tell "not allowed" from "never happened".
    pub faults: Vec<Fault>,
    /// What a server does when it begins anew; nothing if none ever does.
    pub on_restart: Option<CodeId>,
}

/// A variable: of a server, of a service, of a client, of a node, or local to code.
#[derive(Clone, Debug, PartialEq)]
pub struct Variable {
    /// Its name, as the author wrote it.
    pub name: String,
    /// What it can hold.
    pub ty: Type,
    /// What it holds at the beginning.
    pub initial: Literal,
    /// Whether a restart leaves it as it is.
    pub survives: bool,
}

/// What a variable can hold. `none` is a value of every type but [`Type::YesNo`], [`Type::Timer`],
/// collections, records that are declared as variables, and numbers and choices that are declared.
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
    /// A timer of at most so many ticks.
    Timer(Ticks),
    /// A reading of a clock, or none: at most so far in the past and in the future, in ticks. What is
    /// further away is kept at that distance, where no comparison can tell the difference.
    Instant {
        /// How far back.
        past: Ticks,
        /// How far ahead.
        ahead: Ticks,
    },
    /// A queue of at most so many.
    Queue(Box<Type>, u8),
    /// A set of at most so many, kept in order of insertion renamed to a sorted order.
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

/// A finite domain that tables and binders go over.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Domain {
    /// All clients.
    Client,
    /// All servers of a service.
    Server(ServiceId),
    /// The numbers from the first to the second.
    Number(i32, i32),
    /// So many words.
    Choice(u8),
    /// `yes`, `no`.
    YesNo,
}

/// A value as it is written in a program. (What variables hold at run time is the business of those who
/// run it.)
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
    /// A timer that is over; a queue or set that is empty; a lock that is free.
    Empty,
    /// A free choice among all values of the type (`primary: server = any`).
    Any,
    /// A record.
    Record(Vec<Literal>),
    /// The same for every index of a table.
    Each(Box<Literal>),
}

/// An operation of a service.
#[derive(Clone, Debug, PartialEq)]
pub struct Operation {
    /// Its name.
    pub name: String,
    /// How many arguments it takes: the first locals of its code.
    pub arguments: u8,
    /// How many values a positive answer has; 0 is a plain yes.
    pub answers: Vec<Type>,
    /// What it does.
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

/// An act of a server itself.
#[derive(Clone, Debug, PartialEq)]
pub struct InternalAction {
    /// How people know it: the text of its head, `when silent[c] is over`.
    pub name: String,
    /// What its binders go over; they are the first locals of its code.
    pub binders: Vec<Domain>,
    /// Whether it looks at or changes something of one server; otherwise it is an act of the service as
    /// a whole, and happens once and not once a server.
    pub of_each_server: bool,
    /// When it happens.
    pub condition: Expr,
    /// How many ticks late it may be.
    pub within: Ticks,
    /// What it does.
    pub code: CodeId,
    /// Where it stands.
    pub span: Span,
}

/// A declared fault.
#[derive(Clone, Debug, PartialEq)]
pub struct Fault {
    /// Its name.
    pub name: String,
    /// What its binders go over; they are the first locals of its code.
    pub binders: Vec<Domain>,
    /// As [`InternalAction::of_each_server`].
    pub of_each_server: bool,
    /// When it can happen.
    pub condition: Option<Expr>,
    /// How often it may happen; `Some(0)` if the file does not allow it.
    pub budget: Bound,
    /// What it does.
    pub code: CodeId,
    /// Where it stands.
    pub span: Span,
}

/// A client.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Client {
    /// What people call it.
    pub name: String,
    /// The kind that it is a copy of.
    pub kind: u8,
    /// The node that it lives on.
    pub node: u8,
    /// Its threads, as a range of [`Program::threads`].
    pub threads: std::ops::Range<ThreadId>,
}

/// What copies of a client share.
#[derive(Clone, Debug, PartialEq)]
pub struct ClientKind {
    /// Its name in the file.
    pub name: String,
    /// The variables that each copy has.
    pub state: Vec<Variable>,
    /// What each does about notices.
    pub handlers: Vec<Handler>,
    /// `pace = "any"`: its threads are slow for free.
    pub any_pace: bool,
    /// The threads' names and codes, in the order of the text.
    pub threads: Vec<ThreadKind>,
    /// What each does when it begins anew, before its threads: one step. Nothing if none ever does.
    pub on_restart: Option<CodeId>,
}

impl ClientKind {
    /// The code that each copy executes besides that of its threads.
    pub fn other_codes(&self) -> impl Iterator<Item = CodeId> + '_ {
        let handlers = self.handlers.iter().map(|handler| handler.code);
        handlers.chain(self.on_restart)
    }
}

/// A thread as its kind of client has it.
#[derive(Clone, Debug, PartialEq)]
pub struct ThreadKind {
    /// Its name; the client's for the only thread.
    pub name: String,
    /// What it does.
    pub code: CodeId,
    /// Whether it is stopped at the beginning.
    pub stopped: bool,
}

/// What a client does about a notice: one step of a handler.
#[derive(Clone, Debug, PartialEq)]
pub struct Handler {
    /// The notice.
    pub notice: u8,
    /// The local that takes the value, if any: then the first of its code.
    pub takes_value: bool,
    /// What it does.
    pub code: CodeId,
}

/// A node: clients that share a clock, a pause and some variables.
#[derive(Clone, Debug, PartialEq)]
pub struct Node {
    /// Its name.
    pub name: String,
    /// The variables that its clients share.
    pub state: Vec<Variable>,
}

/// A thread of a client.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Thread {
    /// Its name.
    pub name: String,
    /// Whose it is.
    pub client: ClientId,
    /// Which of its client's threads it is.
    pub number: u8,
    /// What it does.
    pub code: CodeId,
}

/// A lock.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Lock {
    /// Its name: `service.field`, with the index if it has one.
    pub name: String,
    /// The service that promises it.
    pub service: ServiceId,
    /// Whether the field is shared: then all servers of the service count as one.
    pub shared: bool,
    /// How many servers make a holder.
    pub quorum: u8,
    /// The longest promise in ticks; `None` if some have no end.
    pub longest: Option<Ticks>,
}

/// A protected value.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct DataField {
    /// Its name: `service.field`, with the index if it has one.
    pub name: String,
    /// The service that keeps it.
    pub service: ServiceId,
    /// Whether it is shared; otherwise each server has its own value, and its name has the server.
    pub server: Option<ServerId>,
    /// The lock that guards it; the only lock if the file has one; `None` without locks.
    pub guard: Option<LockId>,
}

/// A notice.
#[derive(Clone, Debug, PartialEq)]
pub struct Notification {
    /// Its name.
    pub name: String,
    /// The type of the value that it brings, if it brings one.
    pub value: Option<Type>,
}

/// Counters that are compared with one another.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct CounterClass {
    /// The names of the variables in it, for messages.
    pub members: Vec<String>,
    /// Whether their numbers may be renamed to ranks; otherwise they are bounded.
    pub ranks: bool,
    /// The highest number that is explored without renaming.
    pub bound: u16,
}

/// A piece of code: lines, and the locals that they use.
#[derive(Clone, Debug, PartialEq)]
pub struct Code {
    /// What it is: `lock.acquire`, `worker`, `on notice lost`, for messages and coverage.
    pub name: String,
    /// Its lines. Execution begins with the first.
    pub lines: Vec<Instruction>,
    /// Where each line stands in the code text; an empty span for lines that nobody wrote.
    pub spans: Vec<Span>,
    /// The code text that the spans belong to: an index that the page knows (see `spec`).
    pub source: u16,
    /// Its locals: arguments and binders first.
    pub locals: Vec<Variable>,
    /// Where a thread rests, by line; for operations that wait, where they do.
    pub rests: Vec<YieldPoint>,
}

/// A place at which a thread (or an operation that waits) stops until its next step.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct YieldPoint {
    /// The line that is next. [`Instruction::Step`], a wait, an await, a call, or what stands at the beginning.
    pub pc: Pc,
    /// The label of the step that is next, if it has one.
    pub label: Option<String>,
    /// What nothing can read any more before it is set again: forgotten when the thread comes to rest
    /// here. See [`super::live_variables`].
    pub forget: DeadVariables,
}

/// What a thread forgets at a rest.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct DeadVariables {
    /// Its own locals.
    pub locals: Vec<u16>,
    /// Variables of its client, as far as this thread is concerned: they are forgotten if every thread of
    /// the client says so where it rests.
    pub state: Vec<u16>,
    /// Protected values whose last read this thread can use no more.
    pub reads: Vec<DataId>,
    /// Locks under whose grant this thread can do nothing more: no call that could write or end the
    /// grant. Forgotten if every thread of the client says so.
    pub grants: Vec<LockId>,
}

/// One line.
#[derive(Clone, Debug, PartialEq)]
pub enum Instruction {
    /// A label: the step ends here, unless it has done nothing yet. The next step begins here.
    Step,
    /// Goes on with another line.
    Jump(Pc),
    /// Goes on with the next line if it is so, and with another otherwise.
    Branch(Expr, Pc),
    /// A free choice of the line to go on with (`either`).
    Either(Vec<Pc>),
    /// An assignment.
    Set(Place, Expr),
    /// `owner = caller for ttl promised p`. The target is a [`Type::Grant`].
    Grant {
        /// The field.
        place: Place,
        /// Who is promised the lock; `nobody` clears it.
        to: Expr,
        /// For how many ticks of the server's clock; `None` until given back.
        length: Option<Expr>,
        /// How many ticks of true time are promised; as long as it lasts without.
        promised: Option<Expr>,
        /// Whether it joins a promise that runs, and promises nothing new.
        joins: bool,
    },
    /// `owner = nobody`: clears the field.
    Clear(Place),
    /// `revoke owner`: clears the field, as the contract of the service.
    Revoke(Place),
    /// A new number, higher than all of its class.
    Raise(Place),
    /// Starts a timer for so many ticks.
    StartTimer(Place, Expr),
    /// Adds a value at the end of a queue, or to a set. To exceed its bound is an error of the model.
    Push(Place, Expr),
    /// Takes a value out of a queue or a set, wherever it stands; nothing happens if it is not there.
    Remove(Place, Expr),
    /// Reads a protected value: the snapshot of the calling thread.
    Read(DataPlace),
    /// Replaces a protected value.
    Write(DataPlace, Basis),
    /// Ends an operation: no.
    Refuse,
    /// Ends an operation: silence.
    NoAnswer,
    /// Ends an operation: these values, or a plain yes.
    Return(Vec<Expr>),
    /// Calls an operation. The answer goes to places, and then the next line follows; so it does without an
    /// answer.
    Call(Call),
    /// Calls an operation and waits for nothing. In an operation: on behalf of the caller.
    Send(Call),
    /// Tells a client.
    Notify {
        /// Whom.
        client: Expr,
        /// Of what.
        notice: u8,
        /// The value.
        value: Option<Expr>,
        /// How many ticks late it may arrive.
        within: Ticks,
    },
    /// Takes a notice, and waits until it is there, or until the time is over. The place gets its value, or
    /// `yes` if it has none; `none` or `no` if the time was over.
    Await {
        /// Which.
        notice: u8,
        /// Where the value goes.
        into: Option<Place>,
        /// For how many ticks; without end if `None`.
        within: Option<Expr>,
    },
    /// The step ends; the next one can be taken after so many ticks: 1 is the next tick. In an operation:
    /// the rest of it runs so many ticks later; 0 is as a step of its own in the same tick.
    Wait {
        /// At least.
        least: Expr,
        /// At most, as a free choice; `None` is any number.
        most: Option<Expr>,
    },
    /// The step ends; the next one is taken when this is so.
    WaitUntil(Expr),
    /// The step ends; the next one is taken whenever it likes. The thread wants nothing.
    WaitAny,
    /// The step ends, and the next one begins here, in the next tick (`continue`, `retry`).
    NextTick,
    /// Opens an attempt to get a lock, if none is open.
    Want(LockId),
    /// The client acts as holder from now on.
    Hold {
        /// Of which lock.
        lock: LockId,
        /// The timer that ends the belief.
        while_: Option<Place>,
        /// The token that it will show.
        with: Option<Expr>,
    },
    /// The client acts as holder no more.
    Drop(LockId),
    /// Shows a snapshot to the world: a kept one, or the last read of a protected value.
    Serve(Snapshot),
    /// An act outside that should happen once for each job.
    Effect(u8, Option<Expr>),
    /// Starts a thread of the own client, by its number there. To start a running one is an error of the
    /// model.
    StartThread(u8),
    /// Stops a thread of the own client.
    StopThread(u8),
    /// The thread ends.
    Stop,
    /// The code ends: a handler or an act is done, an operation answers with a plain yes.
    End,
}

/// A protected value in code: the field, and the index if it is in a table.
#[derive(Clone, Debug, PartialEq)]
pub struct DataPlace {
    /// The first of the field's values.
    pub first: DataId,
    /// How many values it has for each server: 1, or the number of indices.
    pub count: u8,
    /// Which of them: 0-based, as a number.
    pub index: Option<Box<Expr>>,
    /// Whether each server has its own: then the value is `first + server * count + index`.
    pub of_each_server: bool,
}

/// From what a written value is computed.
#[derive(Clone, Debug, PartialEq)]
pub enum Basis {
    /// The last read of the calling thread.
    LastRead,
    /// A snapshot kept as a value.
    Copy(Expr),
    /// Nothing.
    Blind,
}

/// A snapshot that is shown.
#[derive(Clone, Debug, PartialEq)]
pub enum Snapshot {
    /// The last read of the own thread.
    LastRead(DataId),
    /// A kept one.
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
    /// Whom.
    pub to: CallTarget,
    /// How many positive answers are enough.
    pub enough: u8,
    /// What the answer amounts to.
    pub answer: ReplyMode,
    /// Where it goes; nowhere if nobody looks at it.
    pub into: Vec<Place>,
    /// For how many ticks the caller waits.
    pub within: Option<Expr>,
}

/// Which servers are called.
#[derive(Clone, Debug, PartialEq)]
pub enum CallTarget {
    /// One, by its number.
    One(Expr),
    /// Any one: a free choice.
    AnyOne,
    /// All.
    All,
    /// All but the one that sends.
    Others,
    /// Those for which this is so; the local of this number stands for the server in it.
    Those(u16, Expr),
}

/// What an answer amounts to.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum ReplyMode {
    /// Whether there were enough positive answers.
    YesNo,
    /// The value (or values) of the one positive answer; `none` if there were not enough.
    Value,
    /// The highest value among positive answers, if they were enough.
    Highest,
    /// The lowest value, likewise.
    Lowest,
    /// How many positive answers there were, enough or not.
    Count,
    /// The value if all positive answers have the same, and they were enough.
    Same,
    /// A table of values, one for each server; `none` for those without a positive answer. For an operation
    /// that answers with a plain yes: of `yes` and `no`.
    Each,
}

/// Where something is kept.
#[derive(Clone, Debug, PartialEq)]
pub struct Place {
    /// The variable.
    pub base: Base,
    /// From there: an index of a table, a field of a record.
    pub path: Vec<PathStep>,
    /// What is kept there.
    pub ty: Type,
}

/// A step from a variable to a part of it.
#[derive(Clone, Debug, PartialEq)]
pub enum PathStep {
    /// The index of a table.
    Index(Expr, Domain),
    /// A field of a record.
    Field(u8),
}

/// A variable.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Base {
    /// Of the server that executes the code.
    Server(u16),
    /// Of another server of the own service: not allowed; all servers see `shared`.
    Shared(u16),
    /// Of the client that executes the code.
    Client(u16),
    /// Of the node that the client lives on.
    Node(u16),
    /// Of the code itself: an argument, a binder, a local.
    Local(u16),
}

/// An expression. It has no effect; only [`Expr::Pick`] and [`Expr::AnyOf`] are free choices.
#[derive(Clone, Debug, PartialEq)]
pub enum Expr {
    /// A value.
    Value(Literal),
    /// What is kept somewhere.
    Load(Place),
    /// The client that calls, or on whose behalf a server sends.
    Caller,
    /// The own client.
    MeClient,
    /// The own server.
    MeServer,
    /// The own clock, now.
    Now,
    /// Not.
    Not(Box<Expr>),
    /// And; the second is looked at only if the first is so.
    And(Box<Expr>, Box<Expr>),
    /// Or, likewise.
    Or(Box<Expr>, Box<Expr>),
    /// Equal; `none` equals only `none`.
    Is(Box<Expr>, Box<Expr>),
    /// Less. To order `none` is an error of the model. Greater and the like are made of this.
    Less(Box<Expr>, Box<Expr>),
    /// A sum; instants can be moved by numbers.
    Plus(Box<Expr>, Box<Expr>),
    /// A difference.
    Minus(Box<Expr>, Box<Expr>),
    /// One of two: the condition, what it is if that is so, and what otherwise.
    Choose(Box<Expr>, Box<Expr>, Box<Expr>),
    /// Whether a timer runs.
    IsRunning(Place),
    /// How many ticks a timer or a grant has left; `none` for a grant without end, 0 for one that is free.
    LeftOf(Place),
    /// The version of a protected value.
    VersionOf(DataPlace),
    /// The snapshot that a read of this value would make now: what an operation that reads returns when its
    /// caller keeps a copy.
    SnapshotOf(DataPlace),
    /// Whether a thread of the own client is stopped.
    IsStopped(u8),
    /// Whether a server of the own service is up.
    IsUp(Box<Expr>),
    /// How many members a collection has.
    LengthOf(Place),
    /// Whether a collection has this member.
    In(Box<Expr>, Place),
    /// The first member (`first of`, `first p in q where C`), or none. The local stands for the member.
    First(Place, Option<(u16, Box<Expr>)>),
    /// A member for which the condition is so: a free choice; none if there is none.
    Pick(Place, Option<(u16, Box<Expr>)>),
    /// A member of a domain for which the condition is so: a free choice; none if there is none.
    AnyOf(Domain, Option<(u16, Box<Expr>)>),
    /// An id that nobody has.
    FreshId,
    /// A new record.
    Record(Vec<Expr>),
}

/// How long messages travel, at least and at most; at least one tick.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Delay {
    /// At least.
    pub least: Ticks,
    /// At most.
    pub most: Ticks,
    /// Whether they can take any longer, for ever too.
    pub endless: bool,
    /// Whether they overtake one another on the way from one thread to one server.
    pub reorders: bool,
    /// How many can be under way from one thread to one server: executions with more are left out. Without, it
    /// follows from how long they travel.
    pub under_way: Option<u8>,
}

impl Delay {
    /// So many ticks at least and at most, and one after the other.
    #[must_use]
    pub fn new(least: Ticks, most: Ticks) -> Delay {
        Delay {
            least,
            most,
            endless: false,
            reorders: false,
            under_way: None,
        }
    }

    /// Whether a message with so many ticks left at most can arrive in this tick.
    #[must_use]
    pub fn may_arrive(&self, left: Ticks) -> bool {
        left <= self.most - self.least
    }

    /// Whether it has to.
    #[must_use]
    pub fn is_due(&self, left: Ticks) -> bool {
        left == 0 && !self.endless
    }
}

/// What is between clients and services.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Network {
    /// The delay of each service; `None` if a call and its answer happen inside the caller's step. Services
    /// that are not in here have none.
    pub delays: Vec<Option<Delay>>,
    /// The links on which something can be under way, sorted.
    pub links: Vec<Link>,
}

/// Who sends something.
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

/// The way from somebody to a server, and back.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Link {
    /// Who sends requests on it.
    pub from: Sender,
    /// The service to which they go.
    pub service: ServiceId,
    /// The server.
    pub server: ServerId,
    /// The number of its first letter, as if that were a thread. The others follow.
    pub first: ThreadId,
    /// How many letters there can be at once.
    pub room: u8,
}

/// What the adversary may do.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Adversary {
    /// Pauses, by rule.
    pub pauses: Vec<PauseRule>,
    /// Requests and answers that are lost, by rule.
    pub losses: Vec<LossRule>,
    /// Crashes and restarts, by rule.
    pub crashes: Vec<CrashRule>,
    /// Partitions of the network.
    pub partition: Option<PartitionRule>,
    /// Clocks that differ from true time.
    pub clocks: Clocks,
}

impl Adversary {
    /// How often requests to a service can arrive twice; never if it is `Some(0)`.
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

    /// Everything that can crash or restart, once and in order.
    #[must_use]
    pub fn machines(&self) -> Vec<Machine> {
        let rules = self.crashes.iter().filter(|rule| rule.count != Some(0));
        let all: BTreeSet<Machine> = rules.flat_map(|rule| rule.of.iter().copied()).collect();
        all.into_iter().collect()
    }

    /// Whether this can begin anew, after a crash or at once.
    #[must_use]
    pub fn can_restart(&self, machine: Machine) -> bool {
        self.may(machine, |_| true)
    }

    /// Whether this can be down for a while.
    #[must_use]
    pub fn can_be_down(&self, machine: Machine) -> bool {
        self.may(machine, |rule| rule.stays_down)
    }

    fn may(&self, machine: Machine, is_it: impl Fn(&CrashRule) -> bool) -> bool {
        let mut rules = self.crashes.iter();
        rules.any(|rule| rule.count != Some(0) && rule.of.contains(&machine) && is_it(rule))
    }
}

/// What crashes as one.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Machine {
    /// A node with all its clients.
    Node(u8),
    /// A server of a service.
    Server(ServiceId, ServerId),
}

/// What may crash or restart, and how often in all.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct CrashRule {
    /// What.
    pub of: Vec<Machine>,
    /// Whether it is down for a while, or for ever; otherwise it begins anew at once.
    pub stays_down: bool,
    /// How often in all.
    pub count: Bound,
}

/// Who may be separated by partitions, how often in all and for how long.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct PartitionRule {
    /// Who can be on either side; everybody else reaches all, and is reached by all.
    pub of: Vec<Machine>,
    /// How often in all.
    pub count: Bound,
    /// For how many ticks at most, at least 1; for ever without bound.
    pub length: Bound,
}

/// Who may be paused, how often in all and how long.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct PauseRule {
    /// Who.
    pub of: Vec<PauseTarget>,
    /// How often in all.
    pub count: Bound,
    /// For how many ticks at most, at least 1; for ever without bound.
    pub length: Bound,
}

/// What is paused.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum PauseTarget {
    /// A node with all threads of all its clients.
    Node(u8),
    /// One thread alone.
    Thread(ThreadId),
}

/// Requests that may not arrive, answers that may be lost after the operation took effect, or requests that
/// may arrive twice. Each call in which that happens at some servers is one fault, whatever their number;
/// where messages travel, each message.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct LossRule {
    /// Of which service.
    pub service: ServiceId,
    /// Of which operation; of all without.
    pub operation: Option<u8>,
    /// What is lost.
    pub what: LossKind,
    /// How often.
    pub budget: Bound,
}

/// What is lost.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum LossKind {
    /// The request: nothing happens at the server. At least one server is reached by each call.
    Request,
    /// The answer: the operation took effect, and its caller does not hear.
    Answer,
    /// Nothing: a request that travels arrives a second time.
    Nothing,
}
