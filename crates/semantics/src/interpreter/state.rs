//! What changes during an execution.
//!
//! Nothing here grows for ever: leases, waits, pauses and timers are kept as *remaining* ticks, never as
//! absolute times, and counters and ids only matter in comparison with one another (see
//! [`super::normalise`]).

use fencepost_language::initial_state::VariableOwner;
use fencepost_language::program::{
    Bound, ClientId, CodeId, DataId, Instruction, Literal, Machine, PauseTarget, Pc, Program,
    ServerId, ServiceId, Ticks, Type, Variable,
};

use super::clock_state::ClocksState;

/// One moment of an execution.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct State {
    /// The services, in the order of the program.
    pub services: Vec<ServiceState>,
    /// The clients, in the order of the program.
    pub clients: Vec<ClientState>,
    /// The variables of each node.
    pub nodes: Vec<Vec<Value>>,
    /// The threads of all clients, in the order of the program.
    pub threads: Vec<ThreadState>,
    /// For each link what is under way on it, the oldest first.
    pub letters: Vec<Vec<Message>>,
    /// What is paused, sorted.
    pub paused: Vec<PausedState>,
    /// For each rule about pauses how many more there may be; `None` if there is no bound.
    pub pauses_left: Vec<Bound>,
    /// For each rule about losses how many more there may be.
    pub losses_left: Vec<Bound>,
    /// What has crashed and is down, sorted.
    pub down: Vec<Machine>,
    /// For each rule about crashes how many more there may be.
    pub crashes_left: Vec<Bound>,
    /// The partition of the network, if there is one.
    pub partition: Option<Partition>,
    /// How many more there may be.
    pub partitions_left: Bound,
    /// The clocks that can differ from true time.
    pub clocks: ClocksState,
    /// Whether it is settled what variables begin with and how clocks run. Nothing happens before.
    pub has_begun: bool,
}

/// What a service knows.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct ServiceState {
    /// The variables of each server.
    pub servers: Vec<Vec<Value>>,
    /// The variables that all servers agree on.
    pub shared: Vec<Value>,
    /// For each act, server and binding how many more ticks it may wait; `None` if its condition is not
    /// so. Acts that may not be late have no countdown.
    pub countdowns: Vec<Option<Ticks>>,
    /// For each declared fault how often it may still happen.
    pub faults_left: Vec<Bound>,
}

/// What a client knows, its threads apart.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct ClientState {
    /// Its variables.
    pub state: Vec<Value>,
    /// For each notice, whether one is there or on its way, with its value.
    pub notices: Vec<Option<PendingNotification>>,
    /// For each lock that the client holds while a timer runs: the line that says which, and whether the
    /// timer runs.
    pub holds: Vec<Option<TimedBelief>>,
}

/// A notice that was sent.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct PendingNotification {
    /// Its value; `yes` if it has none.
    pub value: Value,
    /// How many more ticks it may be late; `None` once it is there.
    pub late: Option<Ticks>,
}

/// A belief that a timer ends.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct TimedBelief {
    /// The thread whose line names the timer.
    pub thread: u8,
    /// The first line of the client that names it, whichever began the belief.
    pub at: (CodeId, Pc),
    /// Whether the timer runs.
    pub runs: bool,
}

/// Where a thread stands, and what it knows.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct ThreadState {
    /// Whether it runs; otherwise it is stopped.
    pub running: bool,
    /// The line that is next, at which it rests.
    pub pc: Pc,
    /// How many more ticks it waits.
    pub left: Ticks,
    /// Whether it has used this tick.
    pub acted: bool,
    /// Its locals.
    pub locals: Vec<Value>,
    /// The call that it waits for, if it does.
    pub call: Option<CallState>,
}

/// A call whose answers are not all there.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct CallState {
    /// The servers that were asked, in order, and what has become of each.
    pub replies: Vec<(ServerId, Reply)>,
}

/// What has become of a call at one server.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Reply {
    /// It was answered with these values.
    Yes(Vec<Value>),
    /// It was refused.
    No,
    /// It was not answered.
    Silence,
    /// The operation waits.
    Waits(BlockedOperation),
}

/// An operation that waits at a server.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct BlockedOperation {
    /// The line that is next.
    pub pc: Pc,
    /// How many more ticks it waits.
    pub left: Ticks,
    /// Its arguments and locals.
    pub locals: Vec<Value>,
}

/// A message under way, or what has become of it.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Message {
    /// The operation that it asks for.
    pub operation: u8,
    /// Whether its sender waits for the answer.
    pub is_awaited: bool,
    /// Whether its sender has given up waiting, and ended the connection with it: later requests may
    /// overtake it.
    pub is_last: bool,
    /// Whether it is a request that has arrived already, and does so once more. It has a way of its own, and
    /// nobody waits for its answer.
    pub is_copy: bool,
    /// The place of a request among those that its server has sent to the same server, from 1: they arrive in
    /// this order. 0 of one that need not wait for others.
    pub turn: u8,
    /// How far it is.
    pub way: DeliveryStage,
}

/// How far a letter is.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum DeliveryStage {
    /// The request is under way.
    Asks {
        /// For how many more ticks at most.
        left: Ticks,
        /// What it carries: the arguments, and the other variables of the operation at their beginning.
        locals: Vec<Value>,
    },
    /// The operation waits at the server.
    Works(BlockedOperation),
    /// The answer is under way.
    Answers {
        /// For how many more ticks at most.
        left: Ticks,
        /// What it brings; `None` if it is no.
        values: Option<Vec<Value>>,
    },
    /// The answer is there: what it has brought; `None` if it is no.
    Answered(Option<Vec<Value>>),
    /// No answer will ever come. Who waits for it does not know.
    Lost,
}

/// A pause: nothing of what is paused takes a step, and it notices nothing.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, PartialOrd, Ord)]
pub struct PausedState {
    /// What is paused.
    pub of: PauseTarget,
    /// Ticks until it ends by itself, at least 1; `None` if only the adversary ends it.
    pub left: Option<Ticks>,
}

/// A partition that is there.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Partition {
    /// One side, sorted: those that are cut off. The others are on the other side.
    pub cut_off: Vec<Machine>,
    /// Ticks until it ends by itself, at least 1; `None` if only the adversary ends it.
    pub left: Option<Ticks>,
}

/// What a variable holds.
#[derive(Clone, Debug, PartialEq, Eq, Hash, PartialOrd, Ord)]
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
    /// An id: whose pool it is from, and its number there, from 1.
    Id {
        /// The client that made it, or on whose behalf it was made.
        pool: u8,
        /// Its number among those of the pool that exist.
        number: u16,
    },
    /// A counter: 0 is below all that were raised.
    Counter(u16),
    /// A timer: how many ticks it has left; 0 is over.
    Timer(Ticks),
    /// A reading of a clock: how many ticks ahead of now.
    Instant(i32),
    /// A snapshot, or a version, of a protected value: whether it is the current one.
    Snapshot {
        /// Of which value.
        data: DataId,
        /// Whether nothing was written since.
        current: bool,
    },
    /// The members of a queue, the first one first, or of a set, sorted.
    List(Vec<Value>),
    /// The fields of a record.
    Record(Vec<Value>),
    /// One for each member of a domain.
    Table(Vec<Value>),
    /// A lock: whom it is promised to, and for how many more ticks by the server's clock; `None` without
    /// end.
    Grant {
        /// Whom.
        to: Option<ClientId>,
        /// For how long.
        left: Option<Ticks>,
    },
    /// A protected value. What it is no rule looks at; a person is shown it when a path is replayed.
    Data,
}

impl State {
    /// The state before anything has happened.
    pub(super) fn initial(program: &Program) -> State {
        let services = (0..).zip(&program.services);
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
            letters: vec![Vec::new(); program.network.links.len()],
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
        }
    }

    /// What the variables of somebody hold.
    #[must_use]
    pub fn of(&self, home: VariableOwner) -> &[Value] {
        match home {
            VariableOwner::Service(service) => &self.services[usize::from(service)].shared,
            VariableOwner::Server(service, server) => {
                &self.services[usize::from(service)].servers[usize::from(server)]
            }
            VariableOwner::Node(node) => &self.nodes[usize::from(node)],
            VariableOwner::Client(client) => &self.clients[usize::from(client)].state,
        }
    }

    /// The same, to change it.
    pub(super) fn of_mut(&mut self, home: VariableOwner) -> &mut [Value] {
        match home {
            VariableOwner::Service(service) => &mut self.services[usize::from(service)].shared,
            VariableOwner::Server(service, server) => {
                &mut self.services[usize::from(service)].servers[usize::from(server)]
            }
            VariableOwner::Node(node) => &mut self.nodes[usize::from(node)],
            VariableOwner::Client(client) => &mut self.clients[usize::from(client)].state,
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
            holds: vec![None; program.locks.len()],
        }
    }
}

impl ThreadState {
    pub(super) fn initial(
        program: &Program,
        thread: &fencepost_language::program::Thread,
    ) -> ThreadState {
        let code = &program.codes[usize::from(thread.code)];
        let kind = program.clients[usize::from(thread.client)].kind;
        let stopped = program.kinds[usize::from(kind)].threads[usize::from(thread.number)].stopped;
        let pc = followed(&code.lines, 0);
        ThreadState {
            running: !stopped
                && !matches!(
                    code.lines.get(usize::from(pc)),
                    Some(Instruction::End) | None
                ),
            pc: if stopped { 0 } else { pc },
            left: if stopped { 0 } else { code.waits_first() },
            acted: false,
            locals: initials(program, &code.locals),
            call: None,
        }
    }
}

/// The line that jumps lead to.
pub(super) fn followed(lines: &[Instruction], mut pc: Pc) -> Pc {
    // A circle of jumps is refused before anything runs.
    for _ in 0..=lines.len() {
        match lines.get(usize::from(pc)) {
            Some(Instruction::Jump(to)) => pc = *to,
            _ => break,
        }
    }
    pc
}

/// What variables hold at the beginning.
pub(super) fn initials(program: &Program, variables: &[Variable]) -> Vec<Value> {
    variables
        .iter()
        .map(|variable| initial(program, variable))
        .collect()
}

/// What a variable holds at the beginning. One that can begin with any value holds none of them until it is
/// settled with which.
pub(super) fn initial(program: &Program, variable: &Variable) -> Value {
    from_value(program, &variable.initial, &variable.ty)
}

/// A value of a program as a variable of this type holds it.
pub(super) fn from_value(program: &Program, value: &Literal, ty: &Type) -> Value {
    match (ty, value) {
        (Type::Table(domain, of), Literal::Each(each)) => {
            Value::Table(vec![
                from_value(program, each, of);
                super::domain::size(program, domain)
            ])
        }
        (Type::Table(domain, of), value) => Value::Table(vec![
            from_value(program, value, of);
            super::domain::size(program, domain)
        ]),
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

/// What is there where nothing is: `none` where the type has that, or else its beginning.
pub(super) fn absent(program: &Program, ty: &Type) -> Value {
    match ty {
        Type::YesNo => Value::YesNo(false),
        Type::Number {
            low,
            optional: false,
            ..
        } => Value::Number(*low),
        Type::Choice {
            optional: false, ..
        } => Value::Choice(0),
        Type::Timer(_) => Value::Timer(0),
        Type::Queue(..) | Type::Set(..) => Value::List(Vec::new()),
        Type::Record(fields) => {
            Value::Record(fields.iter().map(|(_, ty)| absent(program, ty)).collect())
        }
        Type::Table(domain, of) => Value::Table(vec![
            absent(program, of);
            super::domain::size(program, domain)
        ]),
        Type::Grant(_) => Value::Grant {
            to: None,
            left: None,
        },
        Type::Data(_) => Value::Data,
        _ => Value::None,
    }
}
