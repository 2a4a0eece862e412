//! Generates small, valid random programs directly, bypassing the parser and resolver. The same
//! seed gives the same program.

use std::ops::Range;
use std::sync::Arc;

use fencepost_language::clocks::{Clock, ClockOwner, Clocks, JumpRule, Rate, beats};
use fencepost_language::program::{
    Adversary, Base, Basis, Call, CallTarget, Client, ClientKind, Code, CounterClass, CrashRule,
    DataField, DataPlace, DeadVariables, Delay, Domain, Expr, Fault, Handler, Instruction,
    InternalAction, Literal, Lock, LossKind, LossRule, Machine, Network, Node, Notification,
    Operation, PartitionRule, PathStep, PauseRule, PauseTarget, Place, Program, ReplyMode, Service,
    Sharing, Snapshot, Thread, ThreadKind, Type, Variable, YieldPoint,
};

use super::rng::{Rng, each_seed};
use super::study_guide::{code, is, load, none, operation, place, variable};

/// Who executes the code that is being made.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Who {
    Thread,
    Handler,
    /// An operation of a service, and whether it may wait.
    Operation(usize, bool),
    /// An act or a fault of a service.
    Alone(usize),
}

struct Maker {
    dice: Rng,
    /// For what concerns messages that travel: programs without them are what they were.
    far: Rng,
    /// For what servers send to one another, likewise.
    relays: Rng,
    program: Program,
    who: Who,
    lines: Vec<Instruction>,
    locals: Vec<Variable>,
    /// How many locals are there for everybody to set.
    free_locals: usize,
    can_read: bool,
    can_write: bool,
    can_clear: bool,
    /// Whether expressions may make free choices and new ids.
    can_choose: bool,
    /// Whether messages that travel may be sent.
    can_post: bool,
}

const NUMBER: Type = Type::Number {
    low: 0,
    high: 2,
    optional: false,
};

/// Far enough for the clocks of [`Maker::clocks`], and the numbers that are added.
const STAMP: Type = Type::Instant { past: 9, ahead: 9 };

fn number(number: i32) -> Expr {
    Expr::Value(Literal::Number(number))
}

fn yes_no(is_so: bool) -> Expr {
    Expr::Value(Literal::YesNo(is_so))
}

/// The variables of a server, a client, or code: one of most types.
fn variables(prefix: &str, service: Option<u8>) -> Vec<Variable> {
    let named =
        |name: &str, ty: Type, value: Literal| variable(&format!("{prefix}{name}"), ty, value);
    let mut all = vec![
        named("flag", Type::YesNo, Literal::YesNo(false)),
        named("count", NUMBER, Literal::Number(0)),
        named("who", Type::Client, Literal::None),
        named("last", Type::Counter(0), Literal::Lowest),
        named("timer", Type::Timer(3), Literal::Empty),
        named("id", Type::Id, Literal::None),
        named("copy", Type::Copy(0), Literal::None),
        named("stamp", STAMP, Literal::None),
    ];
    if service.is_some() {
        let each = |value| Literal::Each(Box::new(value));
        all.extend([
            named(
                "line",
                Type::Queue(Box::new(Type::Client), 2),
                Literal::Empty,
            ),
            named("seen", Type::Set(Box::new(NUMBER), 2), Literal::Empty),
            named(
                "alive",
                Type::Table(Domain::Client, Box::new(Type::YesNo)),
                each(Literal::YesNo(false)),
            ),
            named(
                "silent",
                Type::Table(Domain::Client, Box::new(Type::Timer(2))),
                each(Literal::Empty),
            ),
        ]);
    }
    all
}

/// A program from a seed.
pub fn program(seed: u64) -> Program {
    let mut dice = Rng::new(seed);
    let servers = dice.one(&[1, 1, 2, 3]);
    let clients = dice.one(&[1, 2, 2]);
    let mut maker = Maker {
        dice,
        far: Rng::new(!seed),
        relays: Rng::new(seed ^ 0x5E4D),
        program: frame(servers, clients),
        who: Who::Thread,
        lines: Vec::new(),
        locals: Vec::new(),
        free_locals: 0,
        can_read: false,
        can_write: false,
        can_clear: false,
        can_choose: true,
        can_post: true,
    };
    if seed % 3 == 2 {
        maker.delays();
    }
    maker.thin_out();
    for service in 0..2 {
        maker.service(service);
    }
    maker.kind();
    maker.adversary();
    maker.crashes();
    if maker.dice.once_in(3) {
        maker.clocks();
    }
    maker.open(Rng::new(seed ^ 0xA11));
    maker.part(Rng::new(seed ^ 0xFA11));
    maker.program.queue_notices();
    let made = maker.program.make_links();
    made.expect("there are few messages");
    maker.program
}

/// Services and clients without code.
fn frame(servers: u8, clients: u8) -> Program {
    let service = |name: &str, number: u8, servers| Service {
        name: name.into(),
        servers,
        state: variables("", Some(number)),
        shared: Vec::new(),
        operations: Vec::new(),
        acts: Vec::new(),
        faults: Vec::new(),
        on_restart: None,
    };
    let mut services = vec![service("lock", 0, servers), service("store", 1, 1)];
    services[0]
        .state
        .push(variable("owner", Type::Grant(0), Literal::Empty));
    services[1]
        .state
        .push(variable("value", Type::Data(0), Literal::None));
    let name = |client: u8| ["A", "B"][usize::from(client)].to_owned();
    Program {
        sharing: Sharing::default(),
        services,
        clients: (0..clients)
            .map(|client| Client {
                name: name(client),
                kind: 0,
                node: client,
                threads: 0..0,
            })
            .collect(),
        kinds: vec![ClientKind {
            name: "worker".into(),
            state: variables("", None),
            handlers: Vec::new(),
            any_pace: false,
            threads: Vec::new(),
            on_restart: None,
        }],
        nodes: (0..clients)
            .map(|client| Node {
                name: name(client),
                state: Vec::new(),
            })
            .collect(),
        threads: Vec::new(),
        codes: Vec::new(),
        locks: vec![Lock {
            name: "lock.owner".into(),
            service: 0,
            shared: false,
            quorum: servers / 2 + 1,
            longest: Some(3),
        }],
        data: vec![DataField {
            name: "store.value".into(),
            service: 1,
            server: None,
            guard: Some(0),
        }],
        notices: vec![Notification {
            name: "lost".into(),
            value: Some(NUMBER),
        }],
        effects: vec!["pay".into()],
        classes: vec![CounterClass {
            members: vec!["last".into()],
            ranks: true,
            bound: 4,
        }],
        adversary: Adversary::default(),
        network: Network::default(),
        properties: fencepost_language::properties::Properties::default(),
    }
}

impl Maker {
    /// Now and then the network can fall apart: between everybody, the servers of a service, or it and the
    /// clients. Chance of its own, likewise.
    fn part(&mut self, mut dice: Rng) {
        if !dice.once_in(5) {
            return;
        }
        let nodes = (0u8..).zip(&self.program.nodes);
        let nodes: Vec<Machine> = nodes.map(|(node, _)| Machine::Node(node)).collect();
        let servers =
            (0..self.program.services[0].servers).map(|server| Machine::Server(0, server));
        let servers: Vec<Machine> = servers.collect();
        let of = match dice.below(4) {
            0 if servers.len() > 1 => servers,
            0 | 1 => [nodes, servers, vec![Machine::Server(1, 0)]].concat(),
            _ => [nodes, servers].concat(),
        };
        self.program.adversary.partition = Some(PartitionRule {
            of,
            count: dice.one(&[None, Some(1), Some(1), Some(2)]),
            length: dice.one(&[None, Some(1), Some(2)]),
        });
    }

    /// Now and then a variable can begin with any value, or two can. Chance of its own: other programs are what
    /// they were.
    fn open(&mut self, mut dice: Rng) {
        let is_bounded = |ty: &Type| matches!(ty, Type::YesNo | Type::Number { .. } | Type::Client);
        let services = self.program.services.iter_mut();
        let of_services =
            services.flat_map(|service| service.state.iter_mut().chain(&mut service.shared));
        let of_clients = self
            .program
            .kinds
            .iter_mut()
            .flat_map(|kind| &mut kind.state);
        let mut variables: Vec<&mut Variable> = of_services.chain(of_clients).collect();
        variables.retain(|variable| match &variable.ty {
            Type::Table(_, of) => is_bounded(of),
            ty => is_bounded(ty),
        });
        if variables.is_empty() || !dice.once_in(4) {
            return;
        }
        for _ in 0..=dice.below(2) {
            let at = dice.below(variables.len());
            variables[at].initial = match variables[at].ty {
                Type::Table(..) => Literal::Each(Box::new(Literal::Any)),
                _ => Literal::Any,
            };
        }
    }

    /// Messages to one service travel, or to both.
    fn delays(&mut self) {
        let mut delay = || {
            let (least, most) = self.far.one(&[(1, 1), (1, 2), (1, 2), (2, 2), (1, 3)]);
            let reorders = self.far.once_in(4);
            let endless = self.far.once_in(5);
            Some(Delay {
                most: if endless { least } else { most },
                endless,
                reorders,
                under_way: endless.then_some(2),
                ..Delay::new(least, most)
            })
        };
        let (lock, store) = (delay(), delay());
        self.program.network.delays = match self.far.below(4) {
            0 => vec![lock, None],
            1 | 2 => vec![None, store],
            _ => vec![lock, store],
        };
        for service in 0..2 {
            if self.is_far(service.into()) && self.far.once_in(3) {
                let budget = self.far.one(&[None, Some(1), Some(2)]);
                self.program.adversary.losses.push(LossRule {
                    service,
                    operation: None,
                    what: LossKind::Nothing,
                    budget,
                });
            }
        }
    }

    fn is_far(&self, service: usize) -> bool {
        let service = u8::try_from(service).expect("services are few");
        self.program.network.delay(service).is_some()
    }

    /// Most variables are not there in most programs: states would be too many.
    fn thin_out(&mut self) {
        for service in 0..2 {
            let state = std::mem::take(&mut self.program.services[service].state);
            for variable in state {
                let stays =
                    matches!(variable.ty, Type::Grant(_) | Type::Data(_)) || self.dice.once_in(3);
                if stays {
                    self.program.services[service].state.push(variable);
                }
            }
        }
        self.program.services[0].shared = match self.dice.once_in(4) {
            true => vec![variable("all", NUMBER, Literal::Number(0))],
            false => Vec::new(),
        };
        let state = std::mem::take(&mut self.program.kinds[0].state);
        for variable in state {
            if self.dice.once_in(3) {
                self.program.kinds[0].state.push(variable);
            }
        }
        self.program.classes[0].ranks = !self.dice.once_in(4);
        self.program.kinds[0].any_pace = self.dice.once_in(6);
    }

    /// Begins a code; its arguments are the first locals.
    fn begin(&mut self, who: Who, arguments: Vec<Variable>) {
        self.who = who;
        self.lines = Vec::new();
        self.locals = arguments;
        let first = self.locals.len();
        for variable in variables("local ", None) {
            if self.dice.once_in(4) {
                self.locals.push(variable);
            }
        }
        self.free_locals = first;
        (self.can_read, self.can_write, self.can_clear) = (false, false, false);
    }

    /// Ends a code: where it rests, and what it forgets there.
    fn end(&mut self, name: &str) -> u16 {
        let lines = std::mem::take(&mut self.lines);
        let locals = std::mem::take(&mut self.locals);
        let mut pcs: Vec<u16> = (0u16..)
            .zip(&lines)
            .filter(|(_, line)| self.rests_at(line))
            .map(|(pc, _)| pc)
            .collect();
        let first = first_line(&lines);
        if self.who == Who::Thread && !pcs.contains(&first) {
            pcs.push(first);
            pcs.sort_unstable();
        }
        let rests = pcs.into_iter().map(|pc| {
            // What a condition asks for is not forgotten where it is waited for.
            let asks = matches!(lines[usize::from(pc)], Instruction::WaitUntil(_));
            self.rest(pc, if asks { 0 } else { locals.len() })
        });
        let rests = rests.collect();
        self.program.codes.push(code(name, lines, locals, rests));
        u16::try_from(self.program.codes.len() - 1).expect("codes are few")
    }

    fn rests_at(&self, line: &Instruction) -> bool {
        match line {
            Instruction::Step
            | Instruction::WaitAny
            | Instruction::NextTick
            | Instruction::Await { .. } => self.who == Who::Thread,
            Instruction::Wait { .. } | Instruction::WaitUntil(_) => true,
            Instruction::Call(call) => {
                self.program.services[usize::from(call.service)].operations
                    [usize::from(call.operation)]
                .waits
            }
            _ => false,
        }
    }

    fn rest(&mut self, pc: u16, locals: usize) -> YieldPoint {
        let mut some = |count: usize| -> Vec<u16> {
            let all = (0..count).filter_map(|at| u16::try_from(at).ok());
            all.filter(|_| self.dice.once_in(2)).collect()
        };
        let forget = DeadVariables {
            locals: some(locals),
            state: if self.who == Who::Thread {
                some(self.program.kinds[0].state.len())
            } else {
                Vec::new()
            },
            reads: if self.who == Who::Thread && some(1).len() == 1 {
                vec![0]
            } else {
                Vec::new()
            },
            grants: if self.who == Who::Thread && some(1).len() == 1 {
                vec![0]
            } else {
                Vec::new()
            },
        };
        YieldPoint {
            pc,
            label: None,
            forget,
        }
    }

    fn is_server(&self) -> bool {
        matches!(self.who, Who::Operation(..) | Who::Alone(_))
    }

    /// All places of a type that this code can reach.
    fn places(&self, ty: &Type) -> Vec<Place> {
        let mut all = Vec::new();
        let mut add = |base: Base, variable: &Variable| {
            if variable.ty == *ty {
                all.push(place(base, ty.clone()));
            }
        };
        for (at, variable) in (0u16..).zip(&self.locals) {
            add(Base::Local(at), variable);
        }
        match self.who {
            Who::Thread | Who::Handler => {
                for (at, variable) in (0u16..).zip(&self.program.kinds[0].state) {
                    add(Base::Client(at), variable);
                }
            }
            Who::Operation(service, _) | Who::Alone(service) => {
                let service = &self.program.services[service];
                for (at, variable) in (0u16..).zip(&service.state) {
                    add(Base::Server(at), variable);
                }
                for (at, variable) in (0u16..).zip(&service.shared) {
                    add(Base::Shared(at), variable);
                }
            }
        }
        all
    }

    /// Places of a type in tables, at the caller or at a client that is known.
    fn in_tables(&mut self, ty: &Type) -> Vec<Place> {
        let (Who::Operation(service, _) | Who::Alone(service)) = self.who else {
            return Vec::new();
        };
        let index = match self.who {
            Who::Operation(..) => Expr::Caller,
            _ => match self.locals.first() {
                Some(binder) if binder.ty == Type::Client && self.free_locals > 0 => {
                    load(place(Base::Local(0), Type::Client))
                }
                _ => return Vec::new(),
            },
        };
        let state = (0u16..).zip(&self.program.services[service].state);
        let tables = state.filter(|(_, variable)| {
            matches!(&variable.ty, Type::Table(Domain::Client, element) if **element == *ty)
        });
        tables
            .map(|(at, _)| Place {
                base: Base::Server(at),
                path: vec![PathStep::Index(index.clone(), Domain::Client)],
                ty: ty.clone(),
            })
            .collect()
    }

    /// Some place of a type.
    fn a_place(&mut self, ty: &Type) -> Option<Place> {
        let mut all = self.places(ty);
        all.extend(self.in_tables(ty));
        if matches!(self.who, Who::Alone(_)) && !self.can_choose {
            // The condition of a fault comes before all that its code sets.
            all.retain(|place| !matches!(place.base, Base::Local(_)));
        }
        if all.is_empty() {
            None
        } else {
            Some(self.dice.one(&all))
        }
    }

    /// Some place of a type that may be set: not what arguments and binders stand for, most times.
    fn a_target(&mut self, ty: &Type) -> Option<Place> {
        let place = self.a_place(ty)?;
        let is_argument =
            matches!(place.base, Base::Local(at) if usize::from(at) < self.free_locals);
        let is_binder = is_argument && matches!(self.who, Who::Alone(_));
        if is_binder || is_argument && !self.dice.once_in(4) {
            None
        } else {
            Some(place)
        }
    }

    /// An expression of a type.
    fn expr(&mut self, ty: &Type, deep: usize) -> Expr {
        if let Some(place) = self.a_place(ty)
            && self.dice.below(5) > 1
        {
            return load(place);
        }
        match ty {
            Type::YesNo if deep > 0 => self.condition(deep - 1),
            Type::YesNo => yes_no(self.dice.once_in(2)),
            Type::Number { .. } => self.a_number(deep),
            Type::Client => self.a_client(deep),
            Type::Counter(_) => Expr::Value(self.dice.one(&[Literal::Lowest, Literal::None])),
            Type::Id
                if self.can_choose
                    && self.who != Who::Handler
                    && !matches!(self.who, Who::Alone(_))
                    && self.dice.once_in(2) =>
            {
                Expr::FreshId
            }
            Type::Copy(_) if matches!(self.who, Who::Operation(1, _) | Who::Alone(1)) => {
                Expr::SnapshotOf(value())
            }
            Type::Timer(_) => Expr::Value(Literal::Empty),
            Type::Instant { .. } => {
                let by = i32::try_from(self.dice.below(3)).expect("it is small");
                Expr::Plus(Box::new(Expr::Now), Box::new(number(by)))
            }
            _ => none(),
        }
    }

    fn a_number(&mut self, deep: usize) -> Expr {
        let one = |expr: Expr| Box::new(expr);
        match self.dice.below(7) {
            0 if deep > 0 => {
                // A number that grows until it begins anew.
                let before = self.expr(&NUMBER, deep - 1);
                let grows = Expr::Less(one(before.clone()), one(number(2)));
                Expr::Choose(
                    one(grows),
                    one(Expr::Plus(one(before), one(number(1)))),
                    one(number(0)),
                )
            }
            1 if deep > 0 => {
                let (a, b) = (self.expr(&NUMBER, deep - 1), self.condition(deep - 1));
                Expr::Choose(one(b), one(a), one(number(1)))
            }
            2 => match self.a_place(&Type::Timer(2)) {
                Some(timer) => Expr::LeftOf(timer),
                None => number(1),
            },
            3 if self.is_server() => match self.a_place(&Type::Queue(Box::new(Type::Client), 2)) {
                Some(queue) => Expr::LengthOf(queue),
                None => number(2),
            },
            4 if self.can_choose && self.dice.once_in(3) => Expr::AnyOf(Domain::Number(0, 1), None),
            other => number(i32::try_from(other % 3).expect("it is small")),
        }
    }

    fn a_client(&mut self, deep: usize) -> Expr {
        match (self.who, self.dice.below(6)) {
            (Who::Operation(..), 0..=2) => Expr::Caller,
            (Who::Thread | Who::Handler, 0..=2) => Expr::MeClient,
            (Who::Operation(0, _) | Who::Alone(0), 3) => load(owner(&self.program)),
            (Who::Operation(..) | Who::Alone(_), 4) if deep > 0 => {
                match self.a_place(&Type::Queue(Box::new(Type::Client), 2)) {
                    Some(queue) if !self.can_choose || self.dice.once_in(2) => {
                        Expr::First(queue, None)
                    }
                    Some(queue) => Expr::Pick(queue, None),
                    None => none(),
                }
            }
            (_, 5) if self.can_choose && self.dice.once_in(3) => Expr::AnyOf(Domain::Client, None),
            _ => none(),
        }
    }

    /// A condition that is looked at again and again, and so makes no choice.
    fn guard(&mut self, deep: usize) -> Expr {
        let before = std::mem::replace(&mut self.can_choose, false);
        let guard = self.condition(deep);
        self.can_choose = before;
        guard
    }

    /// A condition.
    fn condition(&mut self, deep: usize) -> Expr {
        let one = |expr: Expr| Box::new(expr);
        match self.dice.below(10) {
            9 => match self.a_place(&STAMP) {
                // Nothing is earlier or later than `none`.
                Some(stamp) => {
                    let is_none = is(load(stamp.clone()), none());
                    let is_past = Expr::Less(one(load(stamp)), one(Expr::Now));
                    Expr::Or(one(is_none), one(is_past))
                }
                None => yes_no(true),
            },
            0 if deep > 0 => Expr::Not(one(self.condition(deep - 1))),
            1 if deep > 0 => {
                Expr::And(one(self.condition(deep - 1)), one(self.condition(deep - 1)))
            }
            2 if deep > 0 => Expr::Or(one(self.condition(deep - 1)), one(self.condition(deep - 1))),
            3 => Expr::Less(one(self.expr(&NUMBER, 1)), one(self.expr(&NUMBER, 1))),
            4 => match self.a_place(&Type::Timer(3)) {
                Some(timer) => Expr::IsRunning(timer),
                None => yes_no(true),
            },
            5 if self.is_server() => match self.a_place(&Type::Set(Box::new(NUMBER), 2)) {
                Some(set) => Expr::In(one(self.expr(&NUMBER, 1)), set),
                None => yes_no(false),
            },
            6 if self.who == Who::Thread && self.program.kinds[0].threads.len() > 1 => {
                Expr::IsStopped(1)
            }
            _ => {
                let types = [
                    Type::YesNo,
                    NUMBER,
                    Type::Client,
                    Type::Client,
                    Type::Counter(0),
                    Type::Id,
                    Type::Copy(0),
                ];
                let ty = self.dice.one(&types);
                is(self.expr(&ty, 1), self.expr(&ty, 0))
            }
        }
    }

    /// A few statements.
    fn block(&mut self, deep: usize) {
        for _ in 0..=self.dice.below(2) {
            self.statement(deep);
        }
    }

    fn statement(&mut self, deep: usize) {
        match self.dice.below(12) {
            0 | 1 if deep > 0 => self.if_(deep - 1),
            2 if deep > 0 && self.dice.once_in(3) => self.either(deep - 1),
            3..6 => self.set(),
            6 => self.start_timer(),
            _ if self.is_server() => self.server_statement(),
            _ => self.client_statement(),
        }
    }

    fn if_(&mut self, deep: usize) {
        let condition = self.condition(2);
        let at = self.lines.len();
        self.lines.push(Instruction::Step);
        self.block(deep);
        let has_else = self.dice.once_in(2);
        let jump = self.lines.len();
        if has_else {
            self.lines.push(Instruction::Step);
        }
        let otherwise = self.pc();
        if has_else {
            self.block(deep);
            self.lines[jump] = Instruction::Jump(self.pc());
        }
        self.lines[at] = Instruction::Branch(condition, otherwise);
    }

    fn either(&mut self, deep: usize) {
        let at = self.lines.len();
        self.lines.push(Instruction::Step);
        let first = self.pc();
        self.block(deep);
        let jump = self.lines.len();
        self.lines.push(Instruction::Step);
        let second = self.pc();
        self.block(deep);
        self.lines[jump] = Instruction::Jump(self.pc());
        self.lines[at] = Instruction::Either(vec![first, second]);
    }

    fn pc(&self) -> u16 {
        u16::try_from(self.lines.len()).expect("lines are few")
    }

    fn set(&mut self) {
        let types = [
            Type::YesNo,
            NUMBER,
            Type::Client,
            Type::Counter(0),
            Type::Id,
            Type::Copy(0),
            Type::Timer(3),
            STAMP,
        ];
        let ty = self.dice.one(&types);
        if let Some(target) = self.a_target(&ty) {
            let value = self.expr(&ty, 2);
            self.lines.push(Instruction::Set(target, value));
        }
    }

    fn start_timer(&mut self) {
        let most = self.dice.one(&[2, 3]);
        if let Some(timer) = self.a_target(&Type::Timer(most)) {
            let length = number(i32::from(most) - i32::from(self.dice.once_in(2)));
            self.lines.push(Instruction::StartTimer(timer, length));
        }
    }

    fn server_statement(&mut self) {
        let (Who::Operation(service, _) | Who::Alone(service)) = self.who else {
            return;
        };
        let is_called = matches!(self.who, Who::Operation(..));
        match self.dice.below(12) {
            0 | 1 if service == 0 && is_called => {
                let to = if self.dice.below(3) > 0 {
                    Expr::Caller
                } else {
                    self.a_client(1)
                };
                let length = Some(number(
                    1 + i32::try_from(self.dice.below(3)).expect("it is small"),
                ));
                let promised = self.dice.once_in(5).then(|| number(1));
                let place = owner(&self.program);
                // Mostly, as it should be, only if it is free.
                let at = self.lines.len();
                let is_careful = self.dice.below(4) > 0;
                if is_careful {
                    self.lines.push(Instruction::Step);
                }
                let joins = self.dice.once_in(8);
                self.lines.push(Instruction::Grant {
                    place: place.clone(),
                    to,
                    length,
                    promised,
                    joins,
                });
                if is_careful {
                    self.lines[at] = Instruction::Branch(is(load(place), none()), self.pc());
                }
                self.can_clear = true;
            }
            2 | 3 if service == 0 => {
                self.can_clear = true;
                let clear = match self.dice.once_in(5) {
                    true => Instruction::Revoke(owner(&self.program)),
                    false => Instruction::Clear(owner(&self.program)),
                };
                self.lines.push(clear);
            }
            4 => {
                if let Some(counter) = self.a_target(&Type::Counter(0)) {
                    // `none` cannot be raised without ranks.
                    if !matches!(counter.base, Base::Local(_)) {
                        self.lines.push(Instruction::Raise(counter));
                    }
                }
            }
            5 | 6 if service == 1 && is_called => {
                self.can_read = true;
                self.lines.push(Instruction::Read(value()));
            }
            7 | 8 if service == 1 && is_called => {
                self.can_write = true;
                let basis = match self.dice.below(4) {
                    0 => Basis::Blind,
                    1 => Basis::Copy(self.expr(&Type::Copy(0), 1)),
                    _ => Basis::LastRead,
                };
                self.lines.push(Instruction::Write(value(), basis));
            }
            9 => self.push_or_remove(),
            10 => {
                let client = self.a_client(1);
                let value = Some(self.expr(&NUMBER, 1));
                let within = u16::try_from(self.dice.below(2)).expect("it is small");
                self.lines.push(Instruction::Notify {
                    client,
                    notice: 0,
                    value,
                    within,
                });
            }
            11 if is_called => match self.dice.below(3) {
                0 => self.lines.push(Instruction::Refuse),
                1 => self.lines.push(Instruction::NoAnswer),
                _ => self.waits_at_server(),
            },
            _ => self.set(),
        }
    }

    fn push_or_remove(&mut self) {
        if let Some(queue) = self.a_place(&Type::Queue(Box::new(Type::Client), 2)) {
            let client = self.a_client(1);
            if self.dice.once_in(2) {
                self.lines.push(Instruction::Remove(queue, client));
                return;
            }
            let at = self.lines.len();
            self.lines.push(Instruction::Step);
            self.lines.push(Instruction::Push(queue.clone(), client));
            let has_room = Expr::Less(Box::new(Expr::LengthOf(queue)), Box::new(number(2)));
            self.lines[at] = Instruction::Branch(has_room, self.pc());
        } else if let Some(set) = self.a_place(&Type::Set(Box::new(NUMBER), 2)) {
            let member = self.expr(&NUMBER, 1);
            if self.dice.once_in(2) {
                self.lines.push(Instruction::Remove(set, member));
                return;
            }
            let at = self.lines.len();
            self.lines.push(Instruction::Step);
            self.lines.push(Instruction::Push(set.clone(), member));
            let has_room = Expr::Less(Box::new(Expr::LengthOf(set)), Box::new(number(2)));
            self.lines[at] = Instruction::Branch(has_room, self.pc());
        }
    }

    fn waits_at_server(&mut self) {
        if !matches!(self.who, Who::Operation(_, true)) {
            return;
        }
        let line = match self.dice.below(3) {
            0 => Instruction::Wait {
                least: number(0),
                most: None,
            },
            1 => Instruction::Wait {
                least: number(0),
                most: Some(number(1)),
            },
            _ => Instruction::WaitUntil(self.guard(1)),
        };
        self.lines.push(line);
    }

    fn client_statement(&mut self) {
        match self.dice.below(14) {
            0..5 => self.call(),
            5 => self.lines.push(Instruction::Want(0)),
            6 => {
                let with = self.a_place(&Type::Counter(0)).map(load);
                let timer = self.program.kinds[0]
                    .state
                    .iter()
                    .position(|variable| variable.ty == Type::Timer(3));
                let while_ = timer.filter(|_| self.dice.once_in(2)).map(|at| {
                    place(
                        Base::Client(u16::try_from(at).expect("variables are few")),
                        Type::Timer(3),
                    )
                });
                self.lines.push(Instruction::Hold {
                    lock: 0,
                    while_,
                    with,
                });
            }
            7 => self.lines.push(Instruction::Drop(0)),
            8 => self.lines.push(Instruction::Effect(0, None)),
            9 => self.lines.push(Instruction::Serve(Snapshot::LastRead(0))),
            10 if self.program.kinds[0].threads.len() > 1 => {
                if self.dice.once_in(2) {
                    self.lines.push(Instruction::StopThread(1));
                } else {
                    let at = self.pc();
                    self.lines
                        .push(Instruction::Branch(Expr::IsStopped(1), at + 2));
                    self.lines.push(Instruction::StartThread(1));
                }
            }
            _ if self.who == Who::Thread => self.thread_statement(),
            _ => self.set(),
        }
    }

    fn thread_statement(&mut self) {
        let line = match self.dice.below(9) {
            0 => Instruction::WaitAny,
            1 => Instruction::Wait {
                least: number(1),
                most: Some(number(2)),
            },
            2 => Instruction::Wait {
                least: number(2),
                most: Some(number(2)),
            },
            3 => Instruction::WaitUntil(self.guard(1)),
            4 => Instruction::NextTick,
            5 => {
                let within = self.dice.once_in(2).then(|| number(2));
                Instruction::Await {
                    notice: 0,
                    into: None,
                    within,
                }
            }
            6 if self.dice.once_in(3) => Instruction::Stop,
            7 => Instruction::Wait {
                least: number(1),
                most: None,
            },
            _ => Instruction::Step,
        };
        self.lines.push(line);
    }

    fn call(&mut self) {
        let service = self.dice.below(2);
        let count = self.program.services[service].operations.len();
        let operation = self.dice.below(count);
        let known = self.program.services[service].operations[operation].clone();
        let servers = self.program.services[service].servers;
        let args: Vec<Type> = self.program.codes[usize::from(known.code)].locals
            [..usize::from(known.arguments)]
            .iter()
            .map(|argument| argument.ty.clone())
            .collect();
        let args = args.iter().map(|ty| self.expr(ty, 1)).collect();
        let is_far = self.is_far(service);
        let is_sent = self.dice.once_in(4) && (!known.waits || is_far);
        let to = match self.dice.below(6) {
            0 => CallTarget::AnyOne,
            1 => CallTarget::One(Expr::Value(Literal::Server(0))),
            _ => CallTarget::All,
        };
        let (mut answer, mut into) = (ReplyMode::YesNo, Vec::new());
        if !is_sent && self.dice.below(3) > 0 {
            (answer, into) = self.answer(&known);
        }
        if known.waits && self.who != Who::Thread && !is_sent || is_far && !self.can_post {
            return;
        }
        let within = (is_far && !is_sent && self.far.once_in(2)).then(|| number(2));
        let call = Call {
            service: u8::try_from(service).expect("services are few"),
            operation: u8::try_from(operation).expect("operations are few"),
            args,
            to,
            enough: if servers == 1 {
                1
            } else {
                self.dice.one(&[1, servers / 2 + 1, servers])
            },
            answer,
            into,
            within,
        };
        self.lines.push(if is_sent {
            Instruction::Send(call)
        } else {
            Instruction::Call(call)
        });
    }

    /// A server sends something to others of its service, or of another: what is there already.
    fn relay(&mut self) {
        let service = self.relays.below(2);
        let known = &self.program.services[service].operations;
        if known.is_empty() {
            return;
        }
        let operation = self.relays.below(known.len());
        let known = known[operation].clone();
        if known.waits && !self.is_far(service) {
            return; // Nobody would wait for it.
        }
        let locals = &self.program.codes[usize::from(known.code)].locals;
        let types: Vec<Type> = locals[..usize::from(known.arguments)]
            .iter()
            .map(|argument| argument.ty.clone())
            .collect();
        let args = types.iter().map(|ty| self.expr(ty, 1)).collect();
        let to = [
            CallTarget::Others,
            CallTarget::Others,
            CallTarget::All,
            CallTarget::One(Expr::Value(Literal::Server(0))),
        ];
        self.lines.push(Instruction::Send(Call {
            service: u8::try_from(service).expect("services are few"),
            operation: u8::try_from(operation).expect("operations are few"),
            args,
            to: self.relays.one(&to),
            enough: 0,
            answer: ReplyMode::YesNo,
            into: Vec::new(),
            within: None,
        }));
    }

    fn answer(&mut self, known: &Operation) -> (ReplyMode, Vec<Place>) {
        match known.answers.as_slice() {
            [] => match self.a_target(&Type::YesNo) {
                Some(target) => (ReplyMode::YesNo, vec![target]),
                None => (ReplyMode::YesNo, Vec::new()),
            },
            [ty, ..] => {
                let target = match ty {
                    Type::Counter(_) | Type::Client => self.a_target(ty),
                    _ => None,
                };
                let answers = [ReplyMode::Same, ReplyMode::Highest];
                let answer = if *ty == Type::Client {
                    ReplyMode::Same
                } else {
                    self.dice.one(&answers)
                };
                match target {
                    Some(target) => (answer, vec![target]),
                    None => (ReplyMode::YesNo, Vec::new()),
                }
            }
        }
    }

    fn service(&mut self, service: usize) {
        for name in ["first", "second"] {
            let waits = self.dice.once_in(6);
            let mut arguments = Vec::new();
            if self.dice.once_in(2) {
                let ty = self
                    .dice
                    .one(&[Type::Counter(0), NUMBER, Type::Client, Type::Copy(0)]);
                let value = if ty == NUMBER {
                    Literal::Number(0)
                } else {
                    Literal::None
                };
                arguments.push(variable("given", ty, value));
            }
            let count = u8::try_from(arguments.len()).expect("arguments are few");
            self.begin(Who::Operation(service, waits), arguments);
            if self.relays.once_in(4) {
                self.relay();
            }
            self.block(2);
            self.block(1);
            let ty = self.dice.one(&[Type::Counter(0), Type::Client]);
            let answers = match self.a_place(&ty) {
                Some(place) if self.dice.once_in(2) => {
                    self.lines.push(Instruction::Return(vec![load(place)]));
                    vec![ty]
                }
                _ => Vec::new(),
            };
            self.lines.push(Instruction::End);
            let (can_read, can_write, can_clear) = (self.can_read, self.can_write, self.can_clear);
            let really_waits = self
                .lines
                .iter()
                .any(|line| matches!(line, Instruction::Wait { .. } | Instruction::WaitUntil(_)));
            let code = self.end(&format!("{service}.{name}"));
            let mut operation = operation(name, code, answers, count);
            operation.waits = really_waits || self.is_far(service);
            operation.can_read = if can_read { vec![0] } else { Vec::new() };
            operation.can_write = if can_write { vec![0] } else { Vec::new() };
            operation.can_clear = if can_clear { vec![0] } else { Vec::new() };
            self.program.services[service].operations.push(operation);
        }
        if self.dice.once_in(3) {
            self.act(service);
        }
        if self.dice.once_in(3) {
            self.fault(service);
        }
    }

    /// An act that undoes its own condition: otherwise it would go on for ever.
    fn act(&mut self, service: usize) {
        self.begin(
            Who::Alone(service),
            vec![variable("c", Type::Client, Literal::None)],
        );
        self.free_locals = 1;
        let flags = self.in_tables(&Type::YesNo);
        let silent = self.in_tables(&Type::Timer(2));
        let Some(flag) = flags.first().cloned() else {
            return;
        };
        self.block(1);
        self.lines
            .push(Instruction::Set(flag.clone(), yes_no(false)));
        self.lines.push(Instruction::End);
        let mut condition = load(flag);
        if let Some(timer) = silent.first() {
            let is_over = Expr::Not(Box::new(Expr::IsRunning(timer.clone())));
            condition = Expr::And(Box::new(is_over), Box::new(condition));
        }
        let code = self.end("act");
        self.program.services[service].acts.push(InternalAction {
            name: "when".into(),
            binders: vec![Domain::Client],
            of_each_server: true,
            condition,
            within: u16::try_from(self.dice.below(3)).expect("it is small"),
            code,
            span: 0..0,
        });
    }

    fn fault(&mut self, service: usize) {
        self.begin(Who::Alone(service), Vec::new());
        self.block(1);
        self.lines.push(Instruction::End);
        let condition = self.dice.once_in(2).then(|| self.guard(1));
        let code = self.end("fault");
        self.program.services[service].faults.push(Fault {
            name: "evict".into(),
            binders: Vec::new(),
            of_each_server: true,
            condition,
            budget: Some(1),
            code,
            span: 0..0,
        });
    }

    fn kind(&mut self) {
        let threads = if self.dice.once_in(3) { 2 } else { 1 };
        for number in 0..threads {
            self.program.kinds[0].threads.push(ThreadKind {
                name: ["worker", "heart"][number].into(),
                code: 0,
                stopped: number == 1 && self.dice.once_in(2),
            });
        }
        for number in 0..threads {
            self.begin(Who::Thread, Vec::new());
            if self.dice.once_in(2) {
                self.lines.push(Instruction::WaitAny);
            }
            self.lines.push(Instruction::Step);
            self.block(2);
            self.lines.push(Instruction::Step);
            self.block(2);
            self.lines.push(Instruction::Jump(0));
            let code = self.end(["worker", "heart"][number]);
            self.program.kinds[0].threads[number].code = code;
        }
        if self.dice.once_in(3) {
            let takes_value = self.dice.once_in(2);
            let arguments = match takes_value {
                true => vec![variable("told", NUMBER, Literal::Number(0))],
                false => Vec::new(),
            };
            self.begin(Who::Handler, arguments);
            self.block(1);
            self.lines.push(Instruction::End);
            let code = self.end("on lost");
            self.program.kinds[0].handlers.push(Handler {
                notice: 0,
                takes_value,
                code,
            });
        }
        let kinds = self.program.kinds[0].threads.clone();
        for client in 0..self.program.clients.len() {
            let first = u8::try_from(self.program.threads.len()).expect("threads are few");
            for (number, kind) in (0u8..).zip(&kinds) {
                self.program.threads.push(Thread {
                    name: kind.name.clone(),
                    client: u8::try_from(client).expect("clients are few"),
                    number,
                    code: kind.code,
                });
            }
            let last = u8::try_from(self.program.threads.len()).expect("threads are few");
            self.program.clients[client].threads = first..last;
        }
    }

    fn adversary(&mut self) {
        if self.dice.below(4) > 0 {
            let nodes = (0u8..)
                .zip(&self.program.nodes)
                .map(|(node, _)| PauseTarget::Node(node))
                .collect();
            let threads = (0u8..)
                .zip(&self.program.threads)
                .map(|(thread, _)| PauseTarget::Thread(thread))
                .collect();
            let of = if self.dice.below(3) > 0 {
                nodes
            } else {
                threads
            };
            let count = self.dice.one(&[None, Some(1), Some(2)]);
            let length = self.dice.one(&[None, Some(1), Some(2)]);
            self.program
                .adversary
                .pauses
                .push(PauseRule { of, count, length });
        }
        if self.dice.once_in(4) {
            let service = u8::try_from(self.dice.below(2)).expect("services are few");
            let what = self.dice.one(&[LossKind::Request, LossKind::Answer]);
            let budget = self.dice.one(&[None, Some(1)]);
            self.program.adversary.losses.push(LossRule {
                service,
                operation: None,
                what,
                budget,
            });
        }
    }
}

impl Maker {
    /// Servers, clients or both crash or restart; what is volatile, and what they do when they begin anew.
    fn crashes(&mut self) {
        if !self.dice.once_in(3) {
            return;
        }
        for service in 0..2 {
            for at in 0..self.program.services[service].state.len() {
                let is_data = matches!(self.program.services[service].state[at].ty, Type::Data(_));
                self.program.services[service].state[at].survives = is_data || self.dice.once_in(2);
            }
        }
        for at in 0..self.program.kinds[0].state.len() {
            self.program.kinds[0].state[at].survives = self.dice.once_in(3);
        }
        let servers = |service: u8| {
            let servers = 0..self.program.services[usize::from(service)].servers;
            servers.map(move |server| Machine::Server(service, server))
        };
        let nodes = (0u8..).zip(&self.program.nodes);
        let nodes: Vec<Machine> = nodes.map(|(node, _)| Machine::Node(node)).collect();
        let all = [servers(0).collect(), servers(1).collect(), nodes];
        let of: Vec<Machine> = match self.dice.below(5) {
            4 => all.concat(),
            3 => all[0].clone(),
            kind => all[kind].clone(),
        };
        let stays_down = self.dice.once_in(2);
        let count = self.dice.one(&[None, Some(1), Some(1), Some(2)]);
        let rule = |stays_down| CrashRule {
            of: of.clone(),
            stays_down,
            count,
        };
        self.program.adversary.crashes.push(rule(stays_down));
        if self.dice.once_in(4) {
            self.program.adversary.crashes.push(rule(!stays_down));
        }
        if self.dice.once_in(2) {
            self.begin(Who::Alone(0), Vec::new());
            self.block(1);
            self.lines.push(Instruction::End);
            self.program.services[0].on_restart = Some(self.end("lock: on restart"));
        }
        if self.dice.once_in(2) {
            self.begin(Who::Handler, Vec::new());
            self.can_post = false;
            self.block(1);
            self.lines.push(Instruction::End);
            self.program.kinds[0].on_restart = Some(self.end("worker: on restart"));
        }
    }

    /// Clocks that differ from true time.
    fn clocks(&mut self) {
        let servers = self.program.services[0].servers;
        let mut owners: Vec<ClockOwner> = (0..servers)
            .map(|server| ClockOwner::Server(0, server))
            .collect();
        owners.push(ClockOwner::Server(1, 0));
        owners.extend(
            (0u8..)
                .zip(&self.program.nodes)
                .map(|(node, _)| ClockOwner::Node(node)),
        );
        owners.extend((servers > 1).then_some(ClockOwner::Shared(0)));
        let rate = |own, of| Rate { own, of };
        let mut clocks = Clocks {
            relative: self.dice.once_in(2),
            ..Clocks::default()
        };
        // Clocks of one owner after another are alike, as those of one table are.
        let mut rates = vec![Rate::TRUE];
        for of in owners {
            if self.dice.once_in(3) {
                rates = self.dice.one(&[
                    vec![Rate::TRUE],
                    vec![rate(1, 2)],
                    vec![rate(2, 1)],
                    vec![Rate::TRUE, rate(3, 2)],
                ]);
            }
            if self.dice.once_in(2) {
                clocks.all.push(Clock {
                    of,
                    name: format!("{of:?}"),
                    beats: beats(&rates),
                    ahead: self.dice.one(&[vec![0], vec![0, 1], vec![-1, 0, 1]]),
                    apart: self.dice.one(&[None, Some(1)]),
                    is_read: true,
                });
            }
        }
        if self.dice.once_in(2) && !clocks.all.is_empty() {
            let all = (0u8..).zip(&clocks.all).map(|(number, _)| number);
            let (ahead, back) = self.dice.one(&[(1, 0), (0, 1), (2, 1)]);
            clocks.jumps.push(JumpRule {
                of: all.filter(|_| self.dice.once_in(2)).collect(),
                ahead,
                back,
                times: Some(1),
            });
        }
        self.program.adversary.clocks = clocks;
    }
}

fn value() -> DataPlace {
    DataPlace {
        first: 0,
        count: 1,
        index: None,
        of_each_server: false,
    }
}

/// The grant field of the lock service.
fn owner(program: &Program) -> Place {
    let state = &program.services[0].state;
    let at = state
        .iter()
        .position(|variable| matches!(variable.ty, Type::Grant(_)));
    place(
        Base::Server(u16::try_from(at.unwrap_or(0)).expect("variables are few")),
        Type::Grant(0),
    )
}

fn first_line(lines: &[Instruction]) -> u16 {
    let mut pc = 0u16;
    while let Some(Instruction::Jump(to)) = lines.get(usize::from(pc)) {
        pc = *to;
    }
    pc
}

/// What a check finds of the program of each seed; if something is wrong with some, the test fails.
pub fn each<T>(seeds: Range<u64>, check: impl Fn(&Arc<Program>) -> Result<T, String>) -> Vec<T> {
    each_seed(seeds, |seed| {
        let program = Arc::new(program(seed));
        check(&program).map_err(|what| format!("{what}\n{}", show(&program)))
    })
}

/// The code of a random program, for messages of tests.
pub fn show(program: &Program) -> String {
    let codes = program.codes.iter().map(|code: &Code| {
        let lines: Vec<String> = code
            .lines
            .iter()
            .enumerate()
            .map(|(pc, line)| format!("  {pc}: {line:?}"))
            .collect();
        format!("{}\n{}", code.name, lines.join("\n"))
    });
    codes.collect::<Vec<_>>().join("\n")
}
