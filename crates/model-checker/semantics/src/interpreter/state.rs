//! The interpreter's state and run-time values.
//!
//! Leases, waits, pauses and timers are stored as remaining ticks, never as absolute times.
//! Together with [`super::normalise`] this keeps the state space finite.
//!
//! - A *tick* is the model's unit of time. A *timed* program uses real durations instead, and keeps a list of timers.
//! - A *node* is a machine on which clients run. A *link* is the connection from one sender to one server.
//! - The *adversary* injects the faults. The *budget* of a fault rule is the number of faults that the rule still allows.
//! - On the *instant network*, a service has no `delay`, so a call is executed without messages in flight.
//! - A *protected value* is data whose reads and writes the properties follow. A *snapshot* is a copy of a protected value.
//! - A *contender* is a thread that asks for a lock with its own `want`.

use fencepost_language::program::initial_state::VariableOwner;
use fencepost_language::program::{
    Bound, ClientId, Code, CodeId, DataId, Instruction, Literal, Machine, PauseTarget, Pc, Program,
    ServerId, ServiceId, ThreadId, TiVec, Ticks, Type, Variable,
};

use super::clock_state::ClocksState;
use super::timed::stamp::Stamp;

/// The global state of a model.
#[derive(Debug, PartialEq, Eq, Hash)]
pub struct State {
    /// The services, in the order of the program.
    pub services: TiVec<ServiceId, ServiceState>,
    /// The clients, in the order of the program.
    pub clients: TiVec<ClientId, ClientState>,
    /// The variables of each node.
    pub nodes: Vec<Vec<Value>>,
    /// The threads of all clients, in the order of the program.
    pub threads: TiVec<ThreadId, ThreadState>,
    /// The messages on each link, oldest first.
    pub messages: Vec<Vec<Message>>,
    /// What is paused, sorted.
    pub paused: Vec<PausedState>,
    /// The remaining budget of each pause rule; `None` if unbounded.
    pub pauses_left: Vec<Bound>,
    /// The remaining budget of each loss rule.
    pub losses_left: Vec<Bound>,
    /// What has crashed and is down, sorted.
    pub down: Vec<Machine>,
    /// The remaining budget of each crash rule.
    pub crashes_left: Vec<Bound>,
    /// The partition of the network, if there is one.
    pub partition: Option<Partition>,
    /// The remaining partition budget.
    pub partitions_left: Bound,
    /// The clocks that can differ from true time.
    pub clocks: ClocksState,
    /// Whether the initial choices have been made. Until then only `Begin` is enabled.
    pub has_begun: bool,
    /// The running timers of a timed program.
    pub timers: Vec<super::timed::timer::Timer>,
}

/// The state of a service.
#[derive(Debug, PartialEq, Eq, Hash)]
pub struct ServiceState {
    /// The variables of each server.
    pub servers: Vec<Vec<Value>>,
    /// The variables that all servers agree on.
    pub shared: Vec<Value>,
    /// Ticks to the deadline of each internal action instance; `None` if it is disabled or
    /// immediate.
    pub countdowns: Vec<Option<Ticks>>,
    /// The remaining budget of each declared fault.
    pub faults_left: Vec<Bound>,
}

/// The state of a client, excluding its threads.
#[derive(Debug, PartialEq, Eq, Hash)]
pub struct ClientState {
    /// The values of the client's variables.
    pub state: Vec<Value>,
    /// The pending notifications.
    pub notices: Vec<Option<PendingNotification>>,
    /// For each lock, and then for each contender, the `hold while` in force.
    pub holds: Vec<Option<TimedBelief>>,
}

/// A notification that was sent.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct PendingNotification {
    /// The notification's value, or `yes` if it does not carry a value.
    pub value: Value,
    /// The maximum remaining delay; `None` once it has arrived.
    pub late: Option<Ticks>,
}

/// A `hold while TIMER` in force: the client believes that it holds the lock for as long as the timer runs.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct TimedBelief {
    /// The thread whose line names the timer.
    pub thread: ThreadId,
    /// The client's first `hold` on this timer, as a canonical reference to it.
    pub at: (CodeId, Pc),
    /// Whether the timer runs.
    pub runs: bool,
}

/// The state of a thread.
#[derive(Debug, PartialEq, Eq, Hash)]
pub struct ThreadState {
    /// Whether the thread is running rather than stopped.
    pub running: bool,
    /// The instruction at which the thread is suspended.
    pub pc: Pc,
    /// The remaining ticks of the thread's wait.
    pub left: Ticks,
    /// Whether the thread has already taken its step in this tick.
    pub acted: bool,
    /// The values of the thread's local variables.
    pub locals: Vec<Value>,
    /// The call that the thread is waiting for, if any.
    pub call: Option<CallState>,
}

/// An instant-network call with outstanding replies.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct CallState {
    /// The status at each target server, in order.
    pub replies: Vec<(ServerId, Reply)>,
}

/// The status of a call at one server.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Reply {
    /// The server answered the call with these values.
    Yes(Vec<Value>),
    /// The server rejected the call.
    No,
    /// The server did not answer the call.
    Silence,
    /// The operation waits.
    Waits(BlockedOperation),
}

/// An operation that is blocked at a server.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct BlockedOperation {
    /// The instruction at which the operation is suspended.
    pub pc: Pc,
    /// The remaining ticks of the operation's wait.
    pub left: Ticks,
    /// The values of the operation's arguments and local variables.
    pub locals: Vec<Value>,
}

/// A request and, later, its reply.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Message {
    /// The requested operation.
    pub operation: u8,
    /// Whether its sender waits for the answer.
    pub is_awaited: bool,
    /// Whether the sender closed the connection after it, so that later requests may overtake it.
    pub is_last: bool,
    /// Whether it is a duplicate, which is unordered and never awaited.
    pub is_copy: bool,
    /// The message's position in the first-in, first-out order between two servers, from 1. It is 0 if the message has no such
    /// position.
    pub turn: u8,
    /// The stage that the message's delivery has reached.
    pub way: DeliveryStage,
}

/// The delivery stage of a message.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum DeliveryStage {
    /// The request is in flight.
    Asks {
        /// The maximum remaining delay.
        left: Ticks,
        /// The operation's initial locals, arguments included.
        locals: Vec<Value>,
    },
    /// The operation waits at the server.
    Works(BlockedOperation),
    /// The answer is in flight.
    Answers {
        /// The maximum remaining delay.
        left: Ticks,
        /// The returned values; `None` for a refusal.
        values: Option<Vec<Value>>,
    },
    /// The reply has arrived; `None` for a refusal.
    Answered(Option<Vec<Value>>),
    /// No reply will arrive, which the caller cannot detect.
    Lost,
}

/// An active pause. Its target takes no steps.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, PartialOrd, Ord)]
pub struct PausedState {
    /// What is paused.
    pub of: PauseTarget,
    /// Ticks until it ends by itself, at least 1; `None` if only the adversary ends it.
    pub left: Option<Ticks>,
}

/// An active partition.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Partition {
    /// The machines that are cut off, sorted. All other machines are on the other side of the partition.
    pub cut_off: Vec<Machine>,
    /// Ticks until it ends by itself, at least 1; `None` if only the adversary ends it.
    pub left: Option<Ticks>,
}

/// A run-time value.
#[derive(Debug, PartialEq, Eq, Hash, PartialOrd, Ord)]
pub enum Value {
    /// `none`, `nobody`.
    None,
    /// `yes`, `no`.
    YesNo(bool),
    /// A number.
    Number(i32),
    /// A word, by its position.
    Choice(u8),
    /// A client.
    Client(ClientId),
    /// A server.
    Server(ServerId),
    /// A unique id.
    Id {
        /// The client that made it, or on whose behalf it was made.
        pool: u8,
        /// The id's number in its pool, from 1.
        number: u16,
    },
    /// A counter, such as a fencing token. The value 0 is lower than every value that `raise` has produced.
    Counter(u16),
    /// A timer: how many ticks it has left; 0 is over.
    Timer(Ticks),
    /// A reading of a clock: how many ticks ahead of now.
    Instant(i32),
    /// A reading of a clock in a timed program.
    Stamp(Box<Stamp>),
    /// A snapshot, or a version, of a protected value: whether it is the current one.
    Snapshot {
        /// The protected value that this is a snapshot or version of.
        data: DataId,
        /// Whether nothing was written since.
        current: bool,
        /// Once it is replaced, one bit for each of its [marks](fencepost_language::analysis::requests).
        marks: u8,
    },
    /// The members of a queue, the first one first, or of a set, sorted.
    List(Vec<Value>),
    /// The fields of a record.
    Record(Vec<Value>),
    /// A table, with one value for each member of the set that indexes it.
    Table(Vec<Value>),
    /// A variable of type `grant`, in which a server records who holds a lock.
    Grant {
        /// The holder.
        to: Option<ClientId>,
        /// The remaining ticks on the server's clock; `None` if it never expires.
        left: Option<Ticks>,
    },
    /// A protected value. Its content is abstracted away, and reconstructed for traces.
    Data,
}

impl Value {
    /// The members of a queue, set, record or table.
    #[inline]
    pub(super) fn parts(&self) -> Option<&[Value]> {
        match self {
            Value::List(all) | Value::Record(all) | Value::Table(all) => Some(all),
            _ => None,
        }
    }

    /// The same members as [`Value::parts`], but mutable.
    #[inline]
    pub(super) fn parts_mut(&mut self) -> Option<&mut [Value]> {
        match self {
            Value::List(all) | Value::Record(all) | Value::Table(all) => Some(all),
            _ => None,
        }
    }
}

impl State {
    pub(super) fn initial(program: &Program) -> State {
        let services = program.services.iter_enumerated();
        State {
            services: services
                .map(|(id, it)| ServiceState::initial(program, id, it))
                .collect(),
            clients: program
                .clients
                .iter()
                .map(|it| ClientState::initial(program, it))
                .collect(),
            nodes: program
                .nodes
                .iter()
                .map(|node| initials(program, &node.state))
                .collect(),
            threads: program
                .threads
                .iter()
                .map(|it| ThreadState::initial(program, it))
                .collect(),
            messages: vec![Vec::new(); program.network.links.len()],
            paused: Vec::new(),
            pauses_left: program
                .adversary
                .pauses
                .iter()
                .map(|rule| rule.count)
                .collect(),
            losses_left: program
                .adversary
                .losses
                .iter()
                .map(|rule| rule.budget)
                .collect(),
            down: Vec::new(),
            crashes_left: program
                .adversary
                .crashes
                .iter()
                .map(|rule| rule.count)
                .collect(),
            partition: None,
            partitions_left: program
                .adversary
                .partition
                .as_ref()
                .and_then(|rule| rule.count),
            clocks: ClocksState::initial(program),
            has_begun: !program.is_open(),
            timers: Vec::new(),
        }
    }

    /// The variables of an owner.
    #[must_use]
    pub fn of(&self, owner: VariableOwner) -> &[Value] {
        match owner {
            VariableOwner::Service(service) => &self.services[service].shared,
            VariableOwner::Server(service, server) => {
                &self.services[service].servers[usize::from(server)]
            }
            VariableOwner::Node(node) => &self.nodes[usize::from(node)],
            VariableOwner::Client(client) => &self.clients[client].state,
        }
    }

    pub(super) fn of_mut(&mut self, owner: VariableOwner) -> &mut [Value] {
        match owner {
            VariableOwner::Service(service) => &mut self.services[service].shared,
            VariableOwner::Server(service, server) => {
                &mut self.services[service].servers[usize::from(server)]
            }
            VariableOwner::Node(node) => &mut self.nodes[usize::from(node)],
            VariableOwner::Client(client) => &mut self.clients[client].state,
        }
    }
}

impl ServiceState {
    fn initial(
        program: &Program,
        id: ServiceId,
        service: &fencepost_language::program::Service,
    ) -> ServiceState {
        ServiceState {
            servers: vec![initials(program, &service.state); usize::from(service.servers)],
            shared: initials(program, &service.shared),
            countdowns: vec![None; super::instance::countdowns(program, id)],
            faults_left: service.faults.iter().map(|fault| fault.budget).collect(),
        }
    }
}

impl ClientState {
    fn initial(program: &Program, client: &fencepost_language::program::Client) -> ClientState {
        ClientState {
            state: initials(program, &program.kinds[usize::from(client.kind)].state),
            notices: vec![None; program.notices.len()],
            holds: vec![
                None;
                program.locks.len()
                    + program.annotations.contenders.len()
                    + program.annotations.work.beliefs.len()
            ],
        }
    }
}

impl ThreadState {
    pub(super) fn initial(
        program: &Program,
        thread: &fencepost_language::program::Thread,
    ) -> ThreadState {
        let code = &program.codes[thread.code];
        let kind = program.clients[thread.client].kind;
        let stopped = program.kinds[usize::from(kind)].threads[usize::from(thread.number)].stopped;
        let pc = code.rests_first();
        ThreadState {
            running: !stopped
                && !matches!(
                    code.lines.get(usize::from(pc)),
                    Some(Instruction::End) | None
                ),
            pc: if stopped { 0 } else { pc },
            left: if stopped {
                0
            } else {
                first_countdown(program, code)
            },
            acted: false,
            locals: initials(program, &code.locals),
            call: None,
        }
    }
}

pub(super) fn initials(program: &Program, variables: &[Variable]) -> Vec<Value> {
    variables
        .iter()
        .map(|variable| initial(program, variable))
        .collect()
}

/// The countdown of a thread at its entry point.
pub fn first_countdown(program: &Program, code: &Code) -> Ticks {
    match code.first_wait() {
        Some(wait) if program.timing.is_some() && wait.pc == code.rests_first() => {
            super::timed::timer::interval(wait.least, wait.most)
        }
        _ => code.waits_first(),
    }
}

/// The initial value of a variable; a placeholder if it is chosen nondeterministically.
pub(super) fn initial(program: &Program, variable: &Variable) -> Value {
    from_value(program, &variable.initial, &variable.ty)
}

/// Converts a literal to a value of a type.
pub(super) fn from_value(program: &Program, value: &Literal, ty: &Type) -> Value {
    match (ty, value) {
        (Type::Table(domain, of), Literal::Each(each)) => {
            Value::Table(vec![from_value(program, each, of); domain.size(program)])
        }
        (Type::Table(domain, of), value) => {
            Value::Table(vec![from_value(program, value, of); domain.size(program)])
        }
        (Type::Record(fields), Literal::Record(values)) => {
            let parts = fields.iter().zip(values);
            Value::Record(
                parts
                    .map(|((_, ty), value)| from_value(program, value, ty))
                    .collect(),
            )
        }
        (Type::Record(fields), Literal::Empty | Literal::Lowest) => {
            Value::Record(fields.iter().map(|(_, ty)| absent(program, ty)).collect())
        }
        (_, Literal::Any) => absent(program, ty),
        (Type::Data(_), _) => Value::Data,
        (Type::Grant(_), Literal::Client(client)) => Value::Grant {
            to: Some(*client),
            left: None,
        },
        (Type::Grant(_), _) => Value::Grant {
            to: None,
            left: None,
        },
        (Type::Timer(_), Literal::Number(ticks)) => {
            Value::Timer(Ticks::try_from(*ticks).unwrap_or(0))
        }
        (Type::Timer(_), _) => Value::Timer(0),
        (Type::Queue(..) | Type::Set(..), _) => Value::List(Vec::new()),
        (Type::Counter(_), Literal::None) => Value::None,
        (Type::Counter(_), Literal::Number(number)) => {
            Value::Counter(u16::try_from(*number).unwrap_or(0))
        }
        (Type::Counter(_), _) => Value::Counter(0),
        (_, Literal::None) => Value::None,
        (_, Literal::YesNo(flag)) => Value::YesNo(*flag),
        (_, Literal::Number(number)) => Value::Number(*number),
        (_, Literal::Choice(word)) => Value::Choice(*word),
        (_, Literal::Client(client)) => Value::Client(*client),
        (_, Literal::Server(server)) => Value::Server(*server),
        (Type::Number { low, .. }, Literal::Empty | Literal::Lowest) => Value::Number(*low),
        (Type::Duration { .. }, Literal::Empty | Literal::Lowest) => Value::Number(0),
        (Type::YesNo, _) => Value::YesNo(false),
        (
            Type::Choice {
                optional: false, ..
            },
            _,
        ) => Value::Choice(0),
        (_, Literal::Lowest | Literal::Empty | Literal::Record(_) | Literal::Each(_)) => {
            Value::None
        }
    }
}

/// The default value of a type: `none` if the type allows that, and otherwise the type's lowest value.
pub(super) fn absent(program: &Program, ty: &Type) -> Value {
    match ty {
        Type::YesNo => Value::YesNo(false),
        Type::Number {
            low,
            optional: false,
            ..
        } => Value::Number(*low),
        Type::Duration { optional: false } => Value::Number(0),
        Type::Choice {
            optional: false, ..
        } => Value::Choice(0),
        Type::Timer(_) => Value::Timer(0),
        Type::Queue(..) | Type::Set(..) => Value::List(Vec::new()),
        Type::Record(fields) => {
            Value::Record(fields.iter().map(|(_, ty)| absent(program, ty)).collect())
        }
        Type::Table(domain, of) => Value::Table(vec![absent(program, of); domain.size(program)]),
        Type::Grant(_) => Value::Grant {
            to: None,
            left: None,
        },
        Type::Data(_) => Value::Data,
        _ => Value::None,
    }
}

/// As [`absent`], for a local variable, whose records can be `none`.
pub(super) fn unset(program: &Program, ty: &Type) -> Value {
    match ty {
        Type::Record(_) => Value::None,
        Type::Table(domain, of) => Value::Table(vec![unset(program, of); domain.size(program)]),
        _ => absent(program, ty),
    }
}
