//! From lines of a program to routines: code for one thread, or one server and one caller.

use std::collections::BTreeMap;
use std::sync::Arc;

use fencepost_language::clocks::ClockOwner;
use fencepost_language::program::{
    Base, Call, CallTarget as Asked, CodeId, DataPlace, Expr, Instruction, Literal, PathStep,
    Place, Program, Sender, Snapshot, Type,
};

use super::code::{Addr, Basis, CallOp, DataAt, Filter, Index, Is, Op, Routine, Term, Whom};
use super::layout::{Layout, Var};
use super::shape::{Shapes, lowest, small};
use super::value::{Shape, Sort, Val};

/// What a routine is made of: the code, who executes it, and what is known of its first locals.
type Key = (CodeId, Is, Vec<Option<Val>>);

/// All routines of a program.
#[derive(Debug, Default)]
pub(super) struct Routines {
    pub(super) all: Vec<Routine>,
    known: BTreeMap<Key, usize>,
    /// How many cells there are, slots included.
    pub(super) cells: u16,
}

/// Makes routines.
#[derive(Debug)]
pub(super) struct Lower<'a> {
    pub(super) program: &'a Program,
    pub(super) layout: &'a Layout,
    /// How many servers each server of a service stands for.
    pub(super) weights: &'a [u8],
    pub(super) made: Routines,
}

/// Cells that live for one step, and what they hold at first.
type Scratch = Vec<(u16, u16)>;

/// What is known where a line stands.
struct Scope {
    is: Is,
    locals: Vec<Local>,
}

/// Where a local is.
#[derive(Clone, Debug)]
enum Local {
    Known(Val),
    At(Addr),
}

impl<'a> Lower<'a> {
    pub(super) fn new(program: &'a Program, layout: &'a Layout, weights: &'a [u8]) -> Lower<'a> {
        let cells = u16::try_from(layout.slots.len()).unwrap_or(u16::MAX);
        Lower {
            program,
            layout,
            weights,
            made: Routines {
                cells,
                ..Routines::default()
            },
        }
    }

    fn shapes(&self) -> Shapes<'a> {
        self.layout.shapes(self.program)
    }

    /// The routine of this code for this executor, made if it is new.
    pub(super) fn routine(
        &mut self,
        code: CodeId,
        is: Is,
        arguments: &[Option<Val>],
    ) -> Result<usize, String> {
        let known: Vec<Option<Val>> = (0u16..)
            .zip(arguments)
            .map(|(local, value)| value.clone().filter(|_| !self.assigns(code, local)))
            .collect();
        let key = (code, is, known);
        if let Some(made) = self.made.known.get(&key) {
            return Ok(*made);
        }
        let number = self.made.all.len();
        let (locals, scratch) = self.locals(code, is, &key.2)?;
        let place = |local: &Local| match local {
            Local::Known(_) => None,
            Local::At(addr) => Some(addr.clone()),
        };
        self.made.all.push(Routine {
            code,
            lines: Vec::new(),
            is,
            arguments: locals.iter().take(arguments.len()).map(place).collect(),
            scratch,
        });
        self.made.known.insert(key, number);
        let scope = Scope { is, locals };
        let program = self.program;
        let mut lines = Vec::new();
        for line in &program.codes[usize::from(code)].lines {
            lines.push(self.line(&scope, lines.len(), line)?);
        }
        self.made.all[number].lines = lines;
        Ok(number)
    }

    /// Whether code ever assigns to this local.
    fn assigns(&self, code: CodeId, local: u16) -> bool {
        let is_local = |place: &Place| place.base == Base::Local(local);
        self.program.codes[usize::from(code)]
            .lines
            .iter()
            .any(|line| match line {
                Instruction::Set(place, _)
                | Instruction::Grant { place, .. }
                | Instruction::Clear(place)
                | Instruction::Revoke(place)
                | Instruction::Raise(place)
                | Instruction::StartTimer(place, _)
                | Instruction::Push(place, _)
                | Instruction::Remove(place, _) => is_local(place),
                Instruction::Call(call) | Instruction::Send(call) => call.into.iter().any(is_local),
                Instruction::Await { into, .. } => into.as_ref().is_some_and(is_local),
                _ => false,
            })
    }

    fn locals(
        &mut self,
        code: CodeId,
        is: Is,
        known: &[Option<Val>],
    ) -> Result<(Vec<Local>, Scratch), String> {
        let (mut locals, mut scratch) = (Vec::new(), Vec::new());
        let program = self.program;
        let of_thread = is.server.is_none().then_some(is.thread).flatten();
        for (number, variable) in program.codes[usize::from(code)].locals.iter().enumerate() {
            if let Some(Some(value)) = known.get(number) {
                locals.push(Local::Known(value.clone()));
                continue;
            }
            let letter = self
                .layout
                .letter_of(program, is)
                .and_then(|letter| letter.operations[usize::from(is.operation?)].as_ref());
            let kept = match (of_thread, is.call, is.server, is.thread) {
                _ if letter.is_some() => letter.map(|slots| &slots.locals[number]),
                (Some(thread), ..) if program.threads[usize::from(thread)].code == code => {
                    self.layout.threads[usize::from(thread)].locals[number].as_ref()
                }
                (_, Some(pc), Some((_, server)), Some(thread)) => {
                    let calls = &self.layout.threads[usize::from(thread)].calls;
                    calls
                        .get(&pc)
                        .map(|call| &call[usize::from(server)].locals[number])
                }
                _ => None,
            };
            let addr = match kept {
                Some(var) => address(var),
                None => {
                    let shape = self.shapes().of(&variable.ty, true);
                    let value = self
                        .shapes()
                        .constant(&variable.initial, Some(&variable.ty))?;
                    let mut cells = vec![0; shape.size().into()];
                    shape
                        .encode(&value, &mut cells)
                        .map_err(|wrong| format!("`{}` at the beginning {wrong}", variable.name))?;
                    let at = self.made.cells;
                    self.made.cells += shape.size();
                    scratch.extend((at..).zip(cells));
                    Addr {
                        name: variable.name.as_str().into(),
                        at,
                        steps: Vec::new(),
                        shape: Arc::new(shape),
                        lock: 0,
                    }
                }
            };
            locals.push(Local::At(addr));
        }
        Ok((locals, scratch))
    }

    fn line(&mut self, scope: &Scope, pc: usize, line: &Instruction) -> Result<Op, String> {
        Ok(match line {
            Instruction::Step => Op::Step,
            Instruction::Jump(to) => Op::Jump(*to),
            Instruction::Branch(is_so, otherwise) => {
                Op::Branch(self.term(scope, is_so, None)?, *otherwise)
            }
            Instruction::Either(ways) => Op::Either(ways.clone()),
            Instruction::Set(place, value) => {
                let addr = self.place(scope, place)?;
                Op::Set(addr, self.term(scope, value, Some(&place.ty))?)
            }
            Instruction::Grant {
                place,
                to,
                length,
                promised,
                joins,
            } => Op::Grant {
                place: self.place(scope, place)?,
                to: self.term(scope, to, Some(&Type::Client))?,
                length: self.maybe(scope, length.as_ref())?,
                promised: self.maybe(scope, promised.as_ref())?,
                joins: *joins,
            },
            Instruction::Clear(place) => Op::Clear(self.place(scope, place)?),
            Instruction::Revoke(place) => Op::Revoke(self.place(scope, place)?),
            Instruction::Raise(place) => {
                let Type::Counter(class) = place.ty else {
                    return Err("only counters are raised".into());
                };
                Op::Raise(self.place(scope, place)?, class)
            }
            Instruction::StartTimer(place, length) => {
                Op::StartTimer(self.place(scope, place)?, self.term(scope, length, None)?)
            }
            Instruction::Push(place, value) => Op::Push(
                self.place(scope, place)?,
                self.term(scope, value, member_type(place))?,
            ),
            Instruction::Remove(place, value) => Op::Remove(
                self.place(scope, place)?,
                self.term(scope, value, member_type(place))?,
            ),
            Instruction::Read(data) => Op::Read(self.data(scope, data)?),
            Instruction::Write(data, basis) => {
                use fencepost_language::program::Basis as Written;
                let basis = match basis {
                    Written::LastRead => Basis::LastRead,
                    Written::Copy(copy) => Basis::Copy(self.term(scope, copy, None)?),
                    Written::Blind => Basis::Blind,
                };
                Op::Write(self.data(scope, data)?, basis)
            }
            Instruction::Refuse => Op::Refuse,
            Instruction::NoAnswer => Op::NoAnswer,
            Instruction::Return(values) => Op::Return(self.answers(scope, values)?),
            Instruction::Call(call) => Op::Call(self.call(scope, call, Some(pc))?),
            Instruction::Send(call) => Op::Send(self.call(scope, call, None)?),
            Instruction::Notify {
                client,
                notice,
                value,
                within,
            } => Op::Notify {
                client: self.term(scope, client, Some(&Type::Client))?,
                notice: *notice,
                value: self.maybe(scope, value.as_ref())?,
                within: *within,
            },
            Instruction::Await {
                notice,
                into,
                within,
            } => Op::Await {
                notice: *notice,
                into: into
                    .as_ref()
                    .map(|place| self.place(scope, place))
                    .transpose()?,
                within: self.maybe(scope, within.as_ref())?,
            },
            Instruction::Wait { least, most } => Op::Wait {
                least: self.term(scope, least, None)?,
                most: self.maybe(scope, most.as_ref())?,
            },
            Instruction::WaitUntil(is_so) => Op::WaitUntil(self.term(scope, is_so, None)?),
            Instruction::WaitAny => Op::WaitAny,
            Instruction::NextTick => Op::NextTick,
            Instruction::Want(lock) => Op::Want(*lock),
            Instruction::Hold { lock, while_, with } => Op::Hold {
                lock: *lock,
                timer: while_
                    .as_ref()
                    .map(|place| self.timer(scope, place))
                    .transpose()?,
                with: self.maybe(scope, with.as_ref())?,
            },
            Instruction::Drop(lock) => Op::Drop(*lock),
            Instruction::Serve(Snapshot::LastRead(data)) => Op::ServeLast(*data),
            Instruction::Serve(Snapshot::Copy(copy)) => {
                let data = copied(copy).ok_or("only a kept snapshot can be served")?;
                Op::ServeCopy(self.term(scope, copy, None)?, data)
            }
            Instruction::Effect(effect, job) => {
                let sort = job.as_ref().and_then(|job| self.sort(job));
                Op::Effect(*effect, self.maybe(scope, job.as_ref())?, sort)
            }
            Instruction::StartThread(thread) => Op::StartThread(self.thread(scope, *thread)?),
            Instruction::StopThread(thread) => Op::StopThread(self.thread(scope, *thread)?),
            Instruction::Stop => Op::Stop,
            Instruction::End => Op::End,
        })
    }

    fn answers(&mut self, scope: &Scope, values: &[Expr]) -> Result<Vec<Term>, String> {
        let types: &'a [Type] = match (scope.is.server, scope.is.operation) {
            (Some((service, _)), Some(operation)) => {
                &self.program.services[usize::from(service)].operations[usize::from(operation)]
                    .answers
            }
            _ => &[],
        };
        let mut answers = Vec::new();
        for (at, value) in values.iter().enumerate() {
            answers.push(self.term(scope, value, types.get(at))?);
        }
        Ok(answers)
    }

    /// What a number that is shown to people means.
    fn sort(&self, expr: &Expr) -> Option<Sort> {
        match expr {
            Expr::Value(value) => sort_of(value),
            Expr::Caller | Expr::MeClient => Some(Sort::Client),
            Expr::FreshId => Some(Sort::Id),
            Expr::Plus(..) | Expr::Minus(..) | Expr::LengthOf(_) => Some(Sort::Number),
            Expr::Not(_)
            | Expr::And(..)
            | Expr::Or(..)
            | Expr::Is(..)
            | Expr::Less(..)
            | Expr::In(..)
            | Expr::IsRunning(_)
            | Expr::IsStopped(_)
            | Expr::IsUp(_) => Some(Sort::YesNo),
            Expr::Choose(_, one, other) => self.sort(one).or_else(|| self.sort(other)),
            expr => match type_of(expr)? {
                Type::Grant(_) => Some(Sort::Client),
                ty => self.shapes().scalar(ty).map(|scalar| scalar.sort),
            },
        }
    }

    /// The timer of a belief: where it stands is known.
    fn timer(&mut self, scope: &Scope, place: &Place) -> Result<u16, String> {
        let addr = self.place(scope, place)?;
        match addr.steps.is_empty() {
            true => Ok(addr.at),
            false => Err("`hold while` needs a timer without a changing index".into()),
        }
    }

    fn thread(&self, scope: &Scope, number: u8) -> Result<u8, String> {
        let client = scope.is.client.ok_or("only clients have threads")?;
        Ok(self.program.clients[usize::from(client)].threads.start + number)
    }

    fn maybe(&mut self, scope: &Scope, expr: Option<&Expr>) -> Result<Option<Term>, String> {
        expr.map(|expr| self.term(scope, expr, None)).transpose()
    }

    fn call(&mut self, scope: &Scope, call: &Call, pc: Option<usize>) -> Result<CallOp, String> {
        let program = self.program;
        let service = &program.services[usize::from(call.service)];
        let operation = &service.operations[usize::from(call.operation)];
        let types = &program.codes[usize::from(operation.code)].locals;
        let mut args = Vec::new();
        for (at, arg) in call.args.iter().enumerate() {
            args.push(self.term(scope, arg, types.get(at).map(|local| &local.ty))?);
        }
        let known: Vec<Option<Val>> = args
            .iter()
            .map(|arg| match arg {
                Term::Const(value @ (Val::None | Val::Int(_))) => Some(value.clone()),
                _ => None,
            })
            .collect();
        let links = self.links(scope, call, service.servers)?;
        let travels = program.network.delay(call.service).is_some();
        let waits = operation.waits && pc.is_some() && !travels;
        let mut routines = Vec::new();
        for server in 0..service.servers {
            let letters = links.iter().map(|link| program.network.links[*link]);
            let mut letters = letters.filter(|link| link.server == server);
            let letter = letters.next().map(|link| link.first);
            let is = Is {
                client: scope.is.client,
                thread: letter.or(scope.is.thread),
                server: Some((call.service, server)),
                operation: Some(call.operation),
                call: pc.filter(|_| waits).and_then(|pc| u16::try_from(pc).ok()),
            };
            // What waits keeps its arguments between steps, whoever they came from.
            let known = if waits || letter.is_some() {
                vec![None; known.len()]
            } else {
                known.clone()
            };
            routines.push(self.routine(operation.code, is, &known)?);
        }
        let mut into = Vec::new();
        for place in &call.into {
            into.push(self.place(scope, place)?);
        }
        Ok(CallOp {
            service: call.service,
            operation: call.operation,
            args,
            to: self.whom(scope, call, service.servers)?,
            enough: call.enough,
            answer: call.answer.clone(),
            weight: self.weights[usize::from(call.service)],
            into,
            within: self.maybe(scope, call.within.as_ref())?,
            routines,
            links,
            travels,
            waits,
        })
    }

    /// The links of who sends to the servers of a call, if messages to them travel.
    fn links(&self, scope: &Scope, call: &Call, servers: u8) -> Result<Vec<usize>, String> {
        let network = &self.program.network;
        if network.delay(call.service).is_none() {
            return Ok(Vec::new());
        }
        // A handler sends for the first thread of its client.
        let first = scope.is.client.map(|client| {
            let client = &self.program.clients[usize::from(client)];
            client.threads.start
        });
        let thread = scope.is.thread.or(first).ok_or("only clients send")?;
        let from = Sender {
            thread: self.program.sender(thread),
            server: scope.is.server,
        };
        // There is none to whom nothing is ever sent: a server itself, if it tells others.
        let links = (0..servers).filter_map(|server| network.link(from, call.service, server));
        Ok(links.collect())
    }

    fn whom(&mut self, scope: &Scope, call: &Call, servers: u8) -> Result<Whom, String> {
        Ok(match &call.to {
            Asked::All => Whom::Servers((0..servers).collect()),
            Asked::Others => {
                let own = scope
                    .is
                    .server
                    .filter(|(service, _)| *service == call.service);
                let is_other = |server: &u8| own.is_none_or(|(_, own)| own != *server);
                Whom::Servers((0..servers).filter(is_other).collect())
            }
            Asked::AnyOne if servers == 1 => Whom::Servers(vec![0]),
            Asked::AnyOne => Whom::AnyOne,
            Asked::One(server) => {
                match self.term(scope, server, Some(&Type::Server(call.service)))? {
                    Term::Const(Val::Int(server)) => {
                        Whom::Servers(u8::try_from(server).into_iter().collect())
                    }
                    server => Whom::One(server),
                }
            }
            Asked::Those(local, is_so) => Whom::Those(self.filter(scope, *local, is_so)?),
        })
    }

    fn filter(&mut self, scope: &Scope, local: u16, is_so: &Expr) -> Result<Filter, String> {
        match scope.locals.get(usize::from(local)) {
            Some(Local::At(member)) => Ok(Filter {
                member: member.clone(),
                is_so: Box::new(self.term(scope, is_so, None)?),
            }),
            _ => Err("a condition about a member without a local for it".into()),
        }
    }

    fn data(&mut self, scope: &Scope, data: &DataPlace) -> Result<DataAt, String> {
        let server = scope.is.server.map_or(0, |(_, server)| server);
        let first = match data.of_each_server {
            true => data.first + server * data.count,
            false => data.first,
        };
        let index = match &data.index {
            None => None,
            Some(index) => Some(self.term(scope, index, None)?),
        };
        Ok(match index {
            Some(Term::Const(Val::Int(index))) => DataAt {
                first: first + u8::try_from(index).unwrap_or(0),
                count: 1,
                index: None,
            },
            index => DataAt {
                first,
                count: if index.is_some() { data.count } else { 1 },
                index,
            },
        })
    }

    /// Where something is kept.
    fn place(&mut self, scope: &Scope, place: &Place) -> Result<Addr, String> {
        match self.place_or_value(scope, place)? {
            Ok(addr) => Ok(addr),
            Err(_) => Err("an assignment to what is known".into()),
        }
    }

    fn place_or_value(
        &mut self,
        scope: &Scope,
        place: &Place,
    ) -> Result<Result<Addr, Val>, String> {
        let mut addr = match self.base(scope, place.base)? {
            Ok(addr) => addr,
            Err(value) => return Ok(Err(value)),
        };
        if let Type::Grant(lock) = place.ty {
            addr.lock = lock;
        }
        let mut strides = Vec::new();
        for step in &place.path {
            match (step, &*addr.shape.clone()) {
                (PathStep::Field(field), shape) => {
                    let (offset, inner) = shape
                        .field((*field).into())
                        .ok_or("a field of what has none")?;
                    addr.at += offset;
                    addr.shape = Arc::new(inner.clone());
                }
                (PathStep::Index(index, domain), Shape::Table(count, element)) => {
                    let term = self.term(scope, index, None)?;
                    strides.push((*count, domain.clone(), term, element.size()));
                    addr.shape = element.clone();
                }
                (PathStep::Index(..), _) => return Err("an index of what has none".into()),
            }
        }
        // Locks are counted through all indices, the last changing first.
        let mut locks = 1u16;
        let mut changing = Vec::new();
        for (count, domain, term, stride) in strides.into_iter().rev() {
            let low = lowest(&domain);
            match term {
                Term::Const(Val::Int(index)) if (low..low + i32::from(count)).contains(&index) => {
                    let index = u16::try_from(index - low).unwrap_or(0);
                    addr.at += index * stride;
                    addr.lock = addr
                        .lock
                        .saturating_add(u8::try_from(index * locks).unwrap_or(0));
                }
                term => changing.push(Index {
                    term,
                    low,
                    count,
                    stride,
                    locks: u8::try_from(locks).unwrap_or(u8::MAX),
                }),
            }
            locks *= count;
        }
        changing.reverse();
        addr.steps.extend(changing);
        Ok(Ok(addr))
    }

    fn base(&self, scope: &Scope, base: Base) -> Result<Result<Addr, Val>, String> {
        let none = "a variable of somebody else";
        let var = match base {
            Base::Local(local) => {
                return match scope.locals.get(usize::from(local)).ok_or(none)? {
                    Local::Known(value) => Ok(Err(value.clone())),
                    Local::At(addr) => Ok(Ok(addr.clone())),
                };
            }
            Base::Server(number) => {
                let (service, server) = scope.is.server.ok_or(none)?;
                self.layout.servers[usize::from(service)][usize::from(server)]
                    .get(usize::from(number))
            }
            Base::Shared(number) => {
                let (service, _) = scope.is.server.ok_or(none)?;
                self.layout.shared[usize::from(service)].get(usize::from(number))
            }
            Base::Client(number) => {
                let client = scope.is.client.ok_or(none)?;
                self.layout.clients[usize::from(client)].get(usize::from(number))
            }
            Base::Node(number) => {
                let client = scope.is.client.ok_or(none)?;
                let node = self.program.clients[usize::from(client)].node;
                self.layout.nodes[usize::from(node)].get(usize::from(number))
            }
        };
        Ok(Ok(address(var.ok_or(none)?)))
    }

    /// An expression of a type, if it is known.
    fn term(&mut self, scope: &Scope, expr: &Expr, ty: Option<&Type>) -> Result<Term, String> {
        let pair =
            |lower: &mut Self, a: &Expr, b: &Expr| -> Result<(Box<Term>, Box<Term>), String> {
                let (of_a, of_b) = (type_of(b), type_of(a));
                Ok((
                    Box::new(lower.term(scope, a, of_a)?),
                    Box::new(lower.term(scope, b, of_b)?),
                ))
            };
        Ok(match expr {
            Expr::Value(value) => Term::Const(self.shapes().constant(value, ty)?),
            Expr::Load(place) => match self.place_or_value(scope, place)? {
                Ok(addr) => Term::Load(addr),
                Err(value) => Term::Const(value),
            },
            Expr::Caller => client_term(scope.is.client, "nobody calls here"),
            Expr::MeClient => client_term(scope.is.client, "no client is here"),
            Expr::MeServer => match scope.is.server {
                Some((_, server)) => Term::Const(Val::Int(server.into())),
                None => Term::Missing("no server is here"),
            },
            Expr::Now => self.own_clock(scope.is),
            Expr::Not(a) => not(self.term(scope, a, None)?),
            Expr::And(a, b) => {
                let (a, b) = pair(self, a, b)?;
                match *a {
                    Term::Const(value) if value.is_yes() => *b,
                    Term::Const(_) => Term::Const(Val::NO),
                    a => Term::And(Box::new(a), b),
                }
            }
            Expr::Or(a, b) => {
                let (a, b) = pair(self, a, b)?;
                match *a {
                    Term::Const(value) if value.is_yes() => Term::Const(value),
                    Term::Const(_) => *b,
                    a => Term::Or(Box::new(a), b),
                }
            }
            Expr::Is(a, b) => match pair(self, a, b)? {
                (a, b) if is_const(&a) && is_const(&b) => Term::Const(Val::yes_no(a == b)),
                (a, b) => Term::Is(a, b),
            },
            Expr::Less(a, b) => {
                let (a, b) = pair(self, a, b)?;
                Term::Less(a, b)
            }
            Expr::Plus(a, b) => {
                let (a, b) = pair(self, a, b)?;
                Term::Plus(a, b)
            }
            Expr::Minus(a, b) => {
                let (a, b) = pair(self, a, b)?;
                Term::Minus(a, b)
            }
            Expr::Choose(is_so, a, b) => {
                let is_so = self.term(scope, is_so, None)?;
                let (a, b) = (self.term(scope, a, ty)?, self.term(scope, b, ty)?);
                match is_so {
                    Term::Const(value) if value.is_yes() => a,
                    Term::Const(_) => b,
                    is_so => Term::Choose(Box::new(is_so), Box::new(a), Box::new(b)),
                }
            }
            Expr::IsRunning(place) => Term::Running(self.place(scope, place)?),
            Expr::LeftOf(place) => Term::Left(self.place(scope, place)?),
            Expr::VersionOf(_) | Expr::SnapshotOf(_) => Term::Const(Val::Int(1)),
            Expr::IsStopped(thread) => {
                let thread = usize::from(self.thread(scope, *thread)?);
                let code = self.program.threads[thread].code;
                let rests = small(self.program.codes[usize::from(code)].rests.len());
                Term::Stopped(
                    self.layout.threads[thread].pc,
                    u16::try_from(rests).unwrap_or(u16::MAX),
                )
            }
            Expr::IsUp(server) => match scope.is.server {
                Some((service, _)) => {
                    let server = self.term(scope, server, Some(&Type::Server(service)))?;
                    super::up::seems_up(self.layout, service, server)
                }
                None => Term::Missing("no server is here"),
            },
            Expr::LengthOf(place) => Term::Length(self.place(scope, place)?),
            Expr::In(member, place) => {
                let member = self.term(scope, member, member_type(place))?;
                Term::In(Box::new(member), self.place(scope, place)?)
            }
            Expr::First(place, filter) => {
                let addr = self.place(scope, place)?;
                Term::First(addr, self.maybe_filter(scope, filter.as_ref())?)
            }
            Expr::Pick(place, filter) => {
                let addr = self.place(scope, place)?;
                Term::Pick(addr, self.maybe_filter(scope, filter.as_ref())?)
            }
            Expr::AnyOf(domain, filter) => Term::AnyOf(
                self.shapes().members(domain),
                self.maybe_filter(scope, filter.as_ref())?,
            ),
            Expr::FreshId => {
                // What a server does by itself takes its ids from a pool behind those of the clients.
                let nobody = u8::try_from(self.program.clients.len()).unwrap_or(u8::MAX);
                Term::Fresh(scope.is.client.unwrap_or(nobody))
            }
            Expr::Record(fields) => {
                let types: Vec<Option<&Type>> = match ty {
                    Some(Type::Record(types)) => types.iter().map(|(_, ty)| Some(ty)).collect(),
                    _ => vec![None; fields.len()],
                };
                let mut terms = Vec::new();
                for (field, ty) in fields.iter().zip(types) {
                    terms.push(self.term(scope, field, ty)?);
                }
                Term::Record(terms)
            }
        })
    }

    /// What the clock of whoever executes it shows, in ticks ahead of true time.
    fn own_clock(&self, is: Is) -> Term {
        let owner = match (is.server, is.client) {
            (Some((service, server)), _) => ClockOwner::Server(service, server),
            (None, Some(client)) => {
                ClockOwner::Node(self.program.clients[usize::from(client)].node)
            }
            (None, None) => return Term::Missing("no clock is here"),
        };
        let Some(clock) = self.program.adversary.clocks.of(owner) else {
            return Term::Const(Val::Int(0));
        };
        let slots = &self.layout.clocks[clock];
        match slots.ahead {
            None => Term::Const(Val::Int(slots.shown.low)),
            Some(at) => Term::Load(Addr {
                name: "now".into(),
                at,
                steps: Vec::new(),
                shape: Arc::new(Shape::Scalar(slots.shown)),
                lock: 0,
            }),
        }
    }

    fn maybe_filter(
        &mut self,
        scope: &Scope,
        filter: Option<&(u16, Box<Expr>)>,
    ) -> Result<Option<Filter>, String> {
        filter
            .map(|(local, is_so)| self.filter(scope, *local, is_so))
            .transpose()
    }

    /// The condition of an act or a fault.
    pub(super) fn condition(
        &mut self,
        code: CodeId,
        is: Is,
        bound: &[Option<Val>],
        is_so: &Expr,
    ) -> Result<Term, String> {
        let (locals, _) = self.locals(code, is, bound)?;
        self.term(&Scope { is, locals }, is_so, None)
    }
}

/// The place of a variable.
pub(super) fn address(var: &Var) -> Addr {
    Addr {
        name: var.name.clone(),
        at: var.at,
        steps: Vec::new(),
        shape: var.shape.clone(),
        lock: 0,
    }
}

fn client_term(client: Option<u8>, missing: &'static str) -> Term {
    match client {
        Some(client) => Term::Const(Val::Int(client.into())),
        None => Term::Missing(missing),
    }
}

fn not(term: Term) -> Term {
    match term {
        Term::Const(value) => Term::Const(Val::yes_no(!value.is_yes())),
        Term::Not(term) => *term,
        term => Term::Not(Box::new(term)),
    }
}

fn is_const(term: &Term) -> bool {
    matches!(term, Term::Const(_))
}

fn sort_of(value: &Literal) -> Option<Sort> {
    match value {
        Literal::YesNo(_) => Some(Sort::YesNo),
        Literal::Number(_) => Some(Sort::Number),
        Literal::Choice(_) => Some(Sort::Choice),
        Literal::Client(_) => Some(Sort::Client),
        _ => None,
    }
}

/// The type of an expression, where constants beside it have to know.
fn type_of(expr: &Expr) -> Option<&Type> {
    match expr {
        Expr::Load(place) => Some(&place.ty),
        Expr::First(place, _) | Expr::Pick(place, _) => member_type(place),
        Expr::Choose(_, a, b) => type_of(a).or_else(|| type_of(b)),
        _ => None,
    }
}

fn member_type(place: &Place) -> Option<&Type> {
    match &place.ty {
        Type::Queue(member, _) | Type::Set(member, _) => Some(member),
        _ => None,
    }
}

/// Of which protected value an expression is a snapshot.
fn copied(expr: &Expr) -> Option<u8> {
    match (expr, type_of(expr)) {
        (Expr::SnapshotOf(data), _) => Some(data.first),
        (_, Some(Type::Copy(data))) => Some(*data),
        _ => None,
    }
}
