//! Test fixtures: a minimal lock service, store and worker, built directly as a [`Program`].
//!
//! The instructions are written in their compiled form. `Branch(condition, n)` continues with the next instruction if the condition is
//! true, and otherwise jumps to instruction `n`, counted from 0. `Step` is a label, at which other threads can run. `Base::Server(n)`
//! and `Base::Client(n)` are the variable number `n` of the server and of the client.

use fencepost_language::program::*;
use fencepost_language::program::{
    ClassId, ClientId, CodeId, DataId, IdRange, LockId, ServiceId, ThreadId,
};

pub(crate) const LOCK: ServiceId = ServiceId(0);
pub(crate) const STORE: ServiceId = ServiceId(1);
// The indices of the lock service's operations, and then of the store's operations.
pub(crate) const ACQUIRE: u8 = 0;
pub(crate) const RELEASE: u8 = 1;
pub(crate) const READ: u8 = 0;
pub(crate) const WRITE: u8 = 1;

pub(crate) fn place(base: Base, ty: Type) -> Place {
    Place {
        base,
        path: Vec::new(),
        ty,
    }
}

/// The `owner` of a lock server.
pub(crate) fn owner() -> Place {
    place(Base::Server(0), Type::Grant(LockId(0)))
}

/// The client's `token`.
pub(crate) fn token() -> Place {
    place(Base::Client(0), Type::Counter(ClassId(0)))
}

/// `owner is nobody`, `owner is caller`.
pub(crate) fn owner_is(who: Expr) -> Expr {
    Expr::Is(Box::new(Expr::Load(owner())), Box::new(who))
}

pub(crate) fn number(number: i32) -> Expr {
    Expr::Value(Literal::Number(number))
}

pub(crate) fn value() -> DataPlace {
    DataPlace {
        first: DataId(0),
        count: 1,
        index: None,
        of_each_server: false,
    }
}

/// A call of an operation at all servers, which needs one positive answer. `into` receives the highest result.
pub(crate) fn call(service: ServiceId, operation: u8, into: Option<Place>) -> Instruction {
    Instruction::Call(Call {
        service,
        operation,
        args: Vec::new(),
        to: CallTarget::All,
        enough: 1,
        answer: if into.is_some() {
            ReplyMode::Highest
        } else {
            ReplyMode::YesNo
        },
        results: into.into_iter().collect(),
        failure: None,
        within: None,
    })
}

/// `hold with token`.
pub(crate) fn hold() -> Instruction {
    Instruction::Hold {
        lock: LockId(0),
        while_: None,
        with: Some(Expr::Load(token())),
    }
}

/// `owner = caller for 10`.
pub(crate) fn grant() -> Instruction {
    Instruction::Grant {
        place: owner(),
        to: Expr::Caller,
        length: Some(number(10)),
        promised: None,
        joins: false,
    }
}

/// A loop that waits, acquires with retries, reads, writes, serves, pays and releases.
pub(crate) fn worker() -> Vec<Instruction> {
    vec![
        Instruction::WaitAny,
        Instruction::Want(LockId(0)),
        call(LOCK, ACQUIRE, Some(token())),
        Instruction::Branch(
            Expr::Is(
                Box::new(Expr::Load(token())),
                Box::new(Expr::Value(Literal::None)),
            ),
            6,
        ),
        Instruction::NextTick,
        Instruction::Jump(1),
        hold(),
        Instruction::Step,
        call(STORE, READ, None),
        Instruction::Step,
        call(STORE, WRITE, None),
        Instruction::Serve(Snapshot::LastRead(DataId(0))),
        Instruction::Effect(0, None),
        Instruction::Drop(LockId(0)),
        call(LOCK, RELEASE, None),
        Instruction::Jump(0),
    ]
}

/// `refuse unless owner is nobody`, `owner = caller for 10`, `raise last`, `return last`.
pub(crate) fn acquire() -> Vec<Instruction> {
    let last = place(Base::Server(1), Type::Counter(ClassId(0)));
    vec![
        Instruction::Branch(owner_is(Expr::Value(Literal::None)), 4),
        grant(),
        Instruction::Raise(last.clone()),
        Instruction::Return(vec![Expr::Load(last)]),
        Instruction::Refuse,
    ]
}

/// `owner = nobody`.
pub(crate) fn release() -> Vec<Instruction> {
    vec![Instruction::Clear(owner()), Instruction::End]
}

/// `if owner is caller`, `owner = nobody`.
pub(crate) fn checked_release() -> Vec<Instruction> {
    vec![
        Instruction::Branch(owner_is(Expr::Caller), 2),
        Instruction::Clear(owner()),
        Instruction::End,
    ]
}

/// `write value`, unless it refuses.
pub(crate) fn write() -> Vec<Instruction> {
    vec![
        Instruction::Branch(Expr::Value(Literal::YesNo(true)), 3),
        Instruction::Write(value(), Basis::LastRead),
        Instruction::End,
        Instruction::Refuse,
    ]
}

/// The configurable parts of the test program.
#[derive(Clone, Debug)]
pub(crate) struct Small {
    pub(crate) servers: u8,
    pub(crate) quorum: u8,
    pub(crate) clients: Vec<&'static str>,
    pub(crate) worker: Vec<Instruction>,
    pub(crate) acquire: Vec<Instruction>,
    pub(crate) release: Vec<Instruction>,
    pub(crate) write: Vec<Instruction>,
    /// The longest lease of each lock. The first lock is the server's `owner`.
    pub(crate) longest: Vec<Option<Ticks>>,
    /// For each stored value, the lock that guards it.
    pub(crate) data: Vec<Option<LockId>>,
}

impl Default for Small {
    fn default() -> Small {
        Small {
            servers: 1,
            quorum: 1,
            clients: vec!["A", "B"],
            worker: worker(),
            acquire: acquire(),
            release: release(),
            write: write(),
            longest: vec![Some(10)],
            data: vec![Some(LockId(0))],
        }
    }
}

impl Small {
    pub(crate) fn program(&self) -> Program {
        let codes = vec![
            code("worker", self.worker.clone()),
            code("lock.acquire", self.acquire.clone()),
            code("lock.release", self.release.clone()),
            code(
                "store.read",
                vec![Instruction::Read(value()), Instruction::End],
            ),
            code("store.write", self.write.clone()),
        ];
        let mut lock = service(
            "lock",
            self.servers,
            [
                operation("acquire", CodeId(1)),
                operation("release", CodeId(2)),
            ],
        );
        lock.operations[usize::from(RELEASE)].can_clear = vec![LockId(0)];
        let store = service(
            "store",
            1,
            [operation("read", CodeId(3)), operation("write", CodeId(4))],
        );
        let kind = ClientKind {
            name: "worker".to_owned(),
            state: Vec::new(),
            handlers: Vec::new(),
            any_pace: false,
            is_lockstep: false,
            threads: vec![ThreadKind {
                name: "worker".to_owned(),
                code: CodeId(0),
                stopped: false,
            }],
            on_restart: None,
        };
        Program {
            sharing: Sharing::default(),
            services: vec![lock, store].into(),
            clients: each(&self.clients, |at, name| Client {
                name: name.to_owned(),
                kind: 0,
                node: at,
                threads: IdRange::new(ThreadId(at), ThreadId(at + 1)),
            })
            .into(),
            kinds: vec![kind],
            nodes: each(&self.clients, |_, name| Node {
                name: name.to_owned(),
                state: Vec::new(),
            }),
            threads: each(&self.clients, |at, name| Thread {
                name: name.to_owned(),
                client: ClientId(at),
                number: 0,
                code: CodeId(0),
            })
            .into(),
            codes: codes.into(),
            locks: each(&self.longest, |at, longest| Lock {
                name: format!("lock.owner{at}"),
                service: LOCK,
                shared: false,
                quorum: self.quorum,
                longest,
            })
            .into(),
            data: each(&self.data, |at, guard| DataField {
                name: format!("store.value{at}"),
                service: STORE,
                server: None,
                guard,
            })
            .into(),
            notices: Vec::new(),
            effects: vec!["pay".to_owned()],
            classes: vec![CounterClass {
                members: vec!["last".to_owned()],
                ranks: true,
                bound: 9,
            }]
            .into(),
            adversary: Adversary::default(),
            timing: None,
            network: Network::default(),
            storage: None,
            annotations: Default::default(),
            mode: Default::default(),
            parameter_uses: Default::default(),
            properties: fencepost_language::program::properties::Properties::default(),
        }
    }
}

fn each<T: Copy, U>(from: &[T], to: impl Fn(u8, T) -> U) -> Vec<U> {
    (0..).zip(from).map(|(at, one)| to(at, *one)).collect()
}

pub(crate) fn code(name: &str, lines: Vec<Instruction>) -> Code {
    Code {
        name: name.to_owned(),
        spans: vec![0..0; lines.len()],
        lines,
        source: 0,
        locals: Vec::new(),
        rests: Vec::new(),
    }
}

fn operation(name: &str, code: CodeId) -> Operation {
    Operation {
        name: name.to_owned(),
        arguments: 0,
        answers: Vec::new(),
        code,
        can_write: Vec::new(),
        can_read: Vec::new(),
        waits: false,
        can_clear: Vec::new(),
    }
}

fn service(name: &str, servers: u8, operations: [Operation; 2]) -> Service {
    Service {
        name: name.to_owned(),
        servers,
        state: Vec::new(),
        shared: Vec::new(),
        operations: operations.into(),
        acts: Vec::new(),
        faults: Vec::new(),
        on_restart: None,
    }
}

/// The value of a local of this type.
pub(crate) fn load(ty: Type) -> Expr {
    Expr::Load(place(Base::Local(0), ty))
}

pub(crate) fn range(low: i32, high: i32) -> Type {
    Type::Number {
        low,
        high,
        optional: false,
    }
}

pub(crate) fn binary(operator: fn(Box<Expr>, Box<Expr>) -> Expr, left: Expr, right: Expr) -> Expr {
    operator(left.into(), right.into())
}

/// A condition that tells the analyses nothing.
pub(crate) fn unknown() -> Expr {
    Expr::IsStopped(0)
}

/// `owner = to`.
pub(crate) fn grant_to(to: Expr) -> Instruction {
    Instruction::Grant {
        place: owner(),
        to,
        length: None,
        promised: None,
        joins: false,
    }
}
