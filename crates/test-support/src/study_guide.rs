//! The study guide's model, built directly as a `Program` so that tests need no loader.

use fencepost_language::program::{
    Adversary, Base, Basis, Call, CallTarget, Client, ClientKind, Code, CounterClass, DataField,
    DataPlace, DeadVariables, Expr, Instruction, Literal, Lock, Node, Operation, PauseRule,
    PauseTarget, Place, Program, ReplyMode, Service, Sharing, Thread, ThreadKind, Type, Variable,
    YieldPoint,
};

/// What the resource compares.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Fencing {
    Off,
    On,
    Reads,
}

pub fn place(base: Base, ty: Type) -> Place {
    Place {
        base,
        path: Vec::new(),
        ty,
    }
}

fn owner() -> Place {
    place(Base::Server(0), Type::Grant(0))
}

fn counter(base: Base) -> Place {
    place(base, Type::Counter(0))
}

pub fn is(a: Expr, b: Expr) -> Expr {
    Expr::Is(Box::new(a), Box::new(b))
}

pub fn none() -> Expr {
    Expr::Value(Literal::None)
}

pub fn load(place: Place) -> Expr {
    Expr::Load(place)
}

fn value() -> DataPlace {
    DataPlace {
        first: 0,
        count: 1,
        index: None,
        of_each_server: false,
    }
}

pub fn variable(name: &str, ty: Type, initial: Literal) -> Variable {
    Variable {
        name: name.into(),
        ty,
        initial,
        survives: true,
    }
}

pub fn code(
    name: &str,
    lines: Vec<Instruction>,
    locals: Vec<Variable>,
    rests: Vec<YieldPoint>,
) -> Code {
    Code {
        name: name.into(),
        spans: vec![0..0; lines.len()],
        lines,
        source: 0,
        locals,
        rests,
    }
}

fn call(
    service: u8,
    operation: u8,
    args: Vec<Expr>,
    enough: u8,
    answer: ReplyMode,
    into: Vec<Place>,
) -> Call {
    Call {
        service,
        operation,
        args,
        to: CallTarget::All,
        enough,
        answer,
        into,
        within: None,
    }
}

fn rest(pc: u16, label: &str, state: bool, reads: bool, grants: bool) -> YieldPoint {
    YieldPoint {
        pc,
        label: Some(label.into()),
        forget: DeadVariables {
            locals: vec![0],
            state: if state { vec![0] } else { Vec::new() },
            reads: if reads { vec![0] } else { Vec::new() },
            grants: if grants { vec![0] } else { Vec::new() },
        },
    }
}

fn worker(majority: u8) -> Code {
    let token = || counter(Base::Client(0));
    let ok = || place(Base::Local(0), Type::YesNo);
    let release = || Instruction::Send(call(0, 1, Vec::new(), 0, ReplyMode::YesNo, Vec::new()));
    let lines = vec![
        Instruction::WaitAny,
        Instruction::Step,
        Instruction::Want(0),
        Instruction::Call(call(
            0,
            0,
            Vec::new(),
            majority,
            ReplyMode::Highest,
            vec![token()],
        )),
        Instruction::Branch(is(load(token()), none()), 8),
        release(),
        Instruction::NextTick,
        Instruction::Jump(1),
        Instruction::Hold {
            lock: 0,
            while_: None,
            with: Some(load(token())),
        },
        Instruction::Jump(10),
        Instruction::Step,
        Instruction::Call(call(
            1,
            0,
            vec![load(token())],
            1,
            ReplyMode::YesNo,
            vec![ok()],
        )),
        Instruction::Branch(Expr::Not(Box::new(load(ok()))), 14),
        Instruction::Jump(16),
        Instruction::Step,
        Instruction::Call(call(
            1,
            1,
            vec![load(token())],
            1,
            ReplyMode::YesNo,
            Vec::new(),
        )),
        Instruction::Step,
        Instruction::Drop(0),
        release(),
        Instruction::Jump(0),
    ];
    let rests = vec![
        rest(0, "acquire", true, true, true),
        rest(6, "acquire", true, true, true),
        rest(10, "read", false, true, false),
        rest(14, "write", false, false, false),
        rest(16, "release", true, true, true),
    ];
    code(
        "worker",
        lines,
        vec![variable("ok", Type::YesNo, Literal::YesNo(false))],
        rests,
    )
}

/// The code of `store.read` or `store.write`.
fn guarded(name: &str, compares: bool, last: Instruction) -> Code {
    let (token, bar) = (|| counter(Base::Local(0)), || counter(Base::Server(1)));
    let mut lines = Vec::new();
    if compares {
        let lower = Expr::Less(Box::new(load(token())), Box::new(load(bar())));
        lines.extend([
            Instruction::Branch(lower, 2),
            Instruction::Refuse,
            Instruction::Set(bar(), load(token())),
        ]);
    }
    lines.extend([last, Instruction::End]);
    let argument = variable("token", Type::Counter(0), Literal::None);
    code(name, lines, vec![argument], Vec::new())
}

fn lock_codes(ttl: i32) -> [Code; 2] {
    let last = || counter(Base::Server(1));
    let acquire = vec![
        Instruction::Branch(is(load(owner()), none()), 4),
        Instruction::Grant {
            place: owner(),
            to: Expr::Caller,
            length: Some(Expr::Value(Literal::Number(ttl))),
            promised: None,
            joins: false,
        },
        Instruction::Raise(last()),
        Instruction::Return(vec![load(last())]),
        Instruction::Refuse,
    ];
    let release = vec![
        Instruction::Branch(is(load(owner()), Expr::Caller), 2),
        Instruction::Clear(owner()),
        Instruction::End,
    ];
    [
        code("lock.acquire", acquire, Vec::new(), Vec::new()),
        code("lock.release", release, Vec::new(), Vec::new()),
    ]
}

pub fn operation(name: &str, code: u16, answers: Vec<Type>, arguments: u8) -> Operation {
    Operation {
        name: name.into(),
        arguments,
        answers,
        code,
        can_write: Vec::new(),
        can_read: Vec::new(),
        waits: false,
        can_clear: Vec::new(),
    }
}

fn services(servers: u8) -> Vec<Service> {
    let service = |name: &str, servers, state, operations| Service {
        name: name.into(),
        servers,
        state,
        shared: Vec::new(),
        operations,
        acts: Vec::new(),
        faults: Vec::new(),
        on_restart: None,
    };
    let mut release = operation("release", 2, Vec::new(), 0);
    release.can_clear = vec![0];
    let mut read = operation("read", 3, Vec::new(), 1);
    read.can_read = vec![0];
    let mut write = operation("write", 4, Vec::new(), 1);
    write.can_write = vec![0];
    let last = variable("last", Type::Counter(0), Literal::Lowest);
    let bar = variable("bar", Type::Counter(0), Literal::Lowest);
    vec![
        service(
            "lock",
            servers,
            vec![variable("owner", Type::Grant(0), Literal::None), last],
            vec![operation("acquire", 1, vec![Type::Counter(0)], 0), release],
        ),
        service(
            "store",
            1,
            vec![variable("value", Type::Data(0), Literal::None), bar],
            vec![read, write],
        ),
    ]
}

/// The program of the study guide.
pub fn program(clients: u8, servers: u8, ttl: u16, fencing: Fencing) -> Program {
    let majority = servers / 2 + 1;
    let names = ["A", "B", "C", "D"];
    let numbers = 0..clients;
    let name = |client: u8| names[usize::from(client)].to_owned();
    let write = Instruction::Write(value(), Basis::LastRead);
    let [acquire, release] = lock_codes(ttl.into());
    Program {
        sharing: Sharing::default(),
        services: services(servers),
        clients: numbers
            .clone()
            .map(|client| Client {
                name: name(client),
                kind: 0,
                node: client,
                threads: client..client + 1,
            })
            .collect(),
        kinds: vec![ClientKind {
            name: "worker".into(),
            state: vec![variable("token", Type::Counter(0), Literal::None)],
            handlers: Vec::new(),
            any_pace: false,
            threads: vec![ThreadKind {
                name: "worker".into(),
                code: 0,
                stopped: false,
            }],
            on_restart: None,
        }],
        nodes: numbers
            .clone()
            .map(|client| Node {
                name: name(client),
                state: Vec::new(),
            })
            .collect(),
        threads: numbers
            .clone()
            .map(|client| Thread {
                name: "worker".into(),
                client,
                number: 0,
                code: 0,
            })
            .collect(),
        codes: vec![
            worker(majority),
            acquire,
            release,
            guarded(
                "store.read",
                fencing == Fencing::Reads,
                Instruction::Read(value()),
            ),
            guarded("store.write", fencing != Fencing::Off, write),
        ],
        locks: vec![Lock {
            name: "lock.owner".into(),
            service: 0,
            shared: false,
            quorum: majority,
            longest: Some(ttl),
        }],
        data: vec![DataField {
            name: "store.value".into(),
            service: 1,
            server: None,
            guard: Some(0),
        }],
        notices: Vec::new(),
        effects: Vec::new(),
        classes: vec![CounterClass {
            members: vec!["last".into(), "token".into(), "bar".into()],
            ranks: true,
            bound: 9,
        }],
        network: fencepost_language::program::Network::default(),
        properties: fencepost_language::properties::Properties::default(),
        adversary: Adversary {
            pauses: vec![PauseRule {
                of: numbers.map(PauseTarget::Node).collect(),
                count: None,
                length: None,
            }],
            ..Adversary::default()
        },
    }
}
