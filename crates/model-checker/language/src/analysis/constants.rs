//! Constant propagation: which lines each client can reach with the parameters of this configuration.
//!
//! The analysis follows a parameter through locals, arguments, and variables that keep their initial value. It assumes that every
//! other condition can be true or false, so [`accesses`] contains every access that can run.
//!
//! A *parameter* is a constant that the model file or the command line sets. An *access* is a `read`, `write` or `effect`. A *code* is
//! one routine, such as a thread or an operation, and a *run* is a routine together with its owner and what is known of its
//! arguments. The analysis repeats until it finds no new *event*, which is a fact that makes more lines reachable.

use std::collections::{BTreeSet, HashSet};
use std::mem::discriminant;

use crate::program::control_flow::successors;
use crate::program::{
    Base, Call, ClientId, CodeId, DataId, Expr, Instruction, Literal, Machine, Pc, Place, Program,
    ReplyMode, ServiceId, Type, Variable,
};

/// What is known of a value without a search.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Known {
    Constant(Literal),
    /// The result of `fresh id`.
    Fresh,
    Unknown,
}

impl Known {
    /// Whether two values, which different clients have computed, can be equal. Constants of different kinds count as possibly equal.
    pub(super) fn may_equal(&self, other: &Known) -> bool {
        match (self, other) {
            (Known::Constant(one), Known::Constant(other)) => {
                one == other || discriminant(one) != discriminant(other)
            }
            (Known::Fresh, Known::Fresh) => false,
            _ => true,
        }
    }
}

/// A `read`, `write` or `effect` that a client can reach, in its own code or by a call.
#[derive(Clone, Debug)]
pub struct Access {
    /// The client.
    pub client: ClientId,
    /// The code that has the instruction.
    pub code: CodeId,
    /// The instruction.
    pub pc: Pc,
    /// The index of the data, or the job of the effect.
    pub(super) key: Known,
    /// Whether the same call can reach a `refuse` or `no answer`.
    pub can_be_refused: bool,
    /// Whether the client may believe that it holds the lock when it requests this access.
    pub is_by_holder: bool,
}

impl Access {
    /// The instruction that performs this access.
    #[must_use]
    pub fn line<'a>(&self, program: &'a Program) -> &'a Instruction {
        &program.codes[self.code].lines[usize::from(self.pc)]
    }

    /// The protected values that this access may refer to.
    #[must_use]
    pub fn values(&self, program: &Program) -> Vec<DataId> {
        match self.line(program) {
            Instruction::Read(place) | Instruction::Write(place, _) => place.values(&program.data),
            _ => Vec::new(),
        }
    }
}

/// The accesses that no constant rules out.
#[must_use]
pub fn accesses(program: &Program) -> Vec<Access> {
    analyse(program, Follow::Constants)
}

/// The accesses that no parameter turns off, directly or through the answer to a call.
#[must_use]
pub fn enabled_accesses(program: &Program) -> Vec<Access> {
    analyse(program, Follow::Parameters)
}

/// Which known values the analysis uses to decide a condition.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Follow {
    Constants,
    /// Only the constants that may come from a parameter, including such constants in the responses to calls.
    Parameters,
}

fn analyse(program: &Program, follow: Follow) -> Vec<Access> {
    let mut analysis = Analysis {
        program,
        follow,
        events: HashSet::new(),
    };
    loop {
        let before = analysis.events.len();
        let found = analysis.pass();
        if analysis.events.len() == before {
            return found;
        }
    }
}

/// Whose variables a code uses.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
enum Owner {
    Client(ClientId),
    Service(ServiceId),
}

/// Something that a reachable line does, and that can make other lines reachable.
#[derive(PartialEq, Eq, Hash)]
enum Event {
    /// The variable can get a value other than its initial value.
    Changes(Owner, Base),
    /// The client's thread with this number can be started.
    Starts(Owner, u8),
    /// The notification with this number can be sent.
    Notifies(u8),
}

/// One way to run a code.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord)]
struct Run {
    owner: Owner,
    /// `None` for a service's own actions.
    client: Option<ClientId>,
    code: CodeId,
    arguments: Vec<Known>,
    /// Whether a holder may have made the call.
    is_for_holder: bool,
}

struct Analysis<'a> {
    program: &'a Program,
    follow: Follow,
    events: HashSet<Event>,
}

impl Analysis<'_> {
    /// Follows all code, given the events so far. It records the new events that it finds, and returns the reachable accesses.
    fn pass(&mut self) -> Vec<Access> {
        let (program, mut todo) = (self.program, self.roots());
        let (mut done, mut found) = (BTreeSet::new(), Vec::new());
        while let Some(run) = todo.pop() {
            if !done.insert(run.clone()) {
                continue;
            }
            let lines = &program.codes[run.code].lines;
            let all = (0..).zip(lines).zip(self.locals_by_line(&run));
            let reached =
                Vec::from_iter(all.filter_map(|((pc, line), locals)| Some((pc, line, locals?))));
            let can_be_refused = reached
                .iter()
                .any(|(_, line, _)| matches!(line, Instruction::Refuse | Instruction::NoAnswer));
            let of_holder = match run.owner {
                Owner::Client(client) => program.lines_of_holder(client, run.code),
                Owner::Service(_) => vec![run.is_for_holder; lines.len()],
            };
            for (pc, line, locals) in reached {
                let is_by_holder = of_holder[usize::from(pc)];
                self.record(&run, line, &locals);
                let value = |expr: &Expr| self.value(&run, &locals, expr);
                let key = match line {
                    Instruction::Read(place) | Instruction::Write(place, _) => {
                        place.index.as_deref()
                    }
                    Instruction::Effect(_, job) => job.as_ref(),
                    Instruction::Call(call) | Instruction::Send(call) => {
                        todo.push(Run {
                            is_for_holder: is_by_holder,
                            ..self.callee(&run, &locals, call)
                        });
                        continue;
                    }
                    _ => continue,
                };
                found.extend(run.client.map(|client| Access {
                    client,
                    code: run.code,
                    pc,
                    key: key.map_or(Known::Unknown, value),
                    can_be_refused,
                    is_by_holder,
                }));
            }
        }
        found
    }

    fn callee(&self, run: &Run, locals: &[Known], call: &Call) -> Run {
        let code = self.program.callee(call).code;
        let argument = |expr: &Expr| match expr {
            Expr::Value(_) if self.ignores_literals(run.code) && self.ignores_literals(code) => {
                Known::Unknown
            }
            _ => self.value(run, locals, expr),
        };
        Run {
            owner: Owner::Service(call.service),
            client: run.client,
            code,
            arguments: call.args.iter().map(argument).collect(),
            is_for_holder: false,
        }
    }

    /// Whether the literals of a routine count as unknown: only parameters are followed, and the routine does not name a parameter.
    fn ignores_literals(&self, code: CodeId) -> bool {
        let uses = &self.program.parameter_uses;
        self.follow == Follow::Parameters && !uses.codes.contains(&code)
    }

    /// The value that a call returns at this position among its results, if a parameter decides that value.
    fn answer(&self, run: &Run, locals: &[Known], call: &Call, position: usize) -> Option<Known> {
        let (positive, negative) = match call.answer {
            ReplyMode::YesNo => (Some(Literal::YesNo(true)), Literal::YesNo(false)),
            ReplyMode::Count | ReplyMode::Each => return None,
            _ => (None, Literal::None),
        };
        let callee = self.callee(run, locals, call);
        let mut is_by_parameter = !self.ignores_literals(callee.code);
        let mut answers = BTreeSet::new();
        let lines = &self.program.code(callee.code).lines;
        for (line, locals) in lines.iter().zip(self.locals_by_line(&callee)) {
            // Only parameters decide conditions here, so an unreachable line counts as turned off by a parameter.
            let Some(locals) = locals else {
                is_by_parameter = true;
                continue;
            };
            answers.insert(match (line, &positive) {
                (Instruction::Refuse | Instruction::NoAnswer, _) => constant(&negative),
                (Instruction::Return(_) | Instruction::End, Some(yes)) => constant(yes),
                (Instruction::Return(values), None) => {
                    let value = values.get(position)?;
                    is_by_parameter |= !matches!(value, Expr::Value(_));
                    self.value(&callee, &locals, value)
                }
                (Instruction::End, None) => return None,
                _ => continue,
            });
        }
        let answer = match answers.pop_first()? {
            Known::Constant(Literal::None) if self.program.returns_yes_no(call, position) => {
                Known::Constant(Literal::YesNo(false))
            }
            answer => answer,
        };
        // A timeout takes the same branch as a negative response. A positive response is therefore certain only without a timeout.
        let is_negative = matches!(
            answer,
            Known::Constant(Literal::None | Literal::YesNo(false))
        );
        (is_by_parameter && answers.is_empty() && (is_negative || call.within.is_none()))
            .then_some(answer)
    }

    /// The code that runs without a call.
    fn roots(&self) -> Vec<Run> {
        let (program, mut roots) = (self.program, Vec::new());
        let run = |owner, client, code| Run {
            owner,
            client,
            code,
            arguments: Vec::new(),
            is_for_holder: false,
        };
        for (id, client) in program.clients.iter_enumerated() {
            let (owner, kind) = (Owner::Client(id), &program.kinds[usize::from(client.kind)]);
            let threads = program.threads.iter().filter(|thread| {
                thread.client == id
                    && (!kind.threads[usize::from(thread.number)].stopped
                        || self.events.contains(&Event::Starts(owner, thread.number)))
            });
            let handlers = kind.handlers.iter();
            let handlers =
                handlers.filter(|handler| self.events.contains(&Event::Notifies(handler.notice)));
            let restarts = program.adversary.can_restart(Machine::Node(client.node));
            let codes = threads
                .map(|thread| thread.code)
                .chain(handlers.map(|handler| handler.code))
                .chain(kind.on_restart.filter(|_| restarts));
            roots.extend(codes.map(|code| run(owner, Some(id), code)));
        }
        for (id, service) in program.services.iter_enumerated() {
            let own = |code| run(Owner::Service(id), None, code);
            let actions = service.acts.iter().filter(|action| {
                self.truth(&own(action.code), &[], &action.condition) != Some(false)
            });
            let faults = service
                .faults
                .iter()
                .filter(|fault| fault.budget != Some(0));
            let restarts = (0..service.servers)
                .any(|server| program.adversary.can_restart(Machine::Server(id, server)));
            let codes = actions
                .map(|action| action.code)
                .chain(faults.map(|fault| fault.code))
                .chain(service.on_restart.filter(|_| restarts));
            roots.extend(codes.map(own));
        }
        roots
    }

    /// The locals before each line, or `None` if it cannot be reached.
    fn locals_by_line(&self, run: &Run) -> Vec<Option<Vec<Known>>> {
        let code = &self.program.codes[run.code];
        let mut first = run.arguments.clone();
        first.resize(code.locals.len(), Known::Unknown);
        let mut all: Vec<Option<Vec<Known>>> = vec![None; code.lines.len()];
        let mut todo = vec![(0, first)];
        while let Some((at, mut locals)) = todo.pop() {
            let Some(line) = code.lines.get(at) else {
                continue;
            };
            if let Some(earlier) = &all[at] {
                for (local, earlier) in locals.iter_mut().zip(earlier) {
                    if local != earlier {
                        *local = Known::Unknown;
                    }
                }
                if locals == *earlier {
                    continue;
                }
            }
            all[at] = Some(locals.clone());
            let next = match line {
                Instruction::Branch(condition, otherwise) => {
                    let truth = self.truth(run, &locals, condition);
                    truth.map(|holds| {
                        vec![if holds {
                            at + 1
                        } else {
                            usize::from(*otherwise)
                        }]
                    })
                }
                _ => None,
            };
            let before = locals.clone();
            for place in line.written_places() {
                if let Base::Local(local) = place.base {
                    locals[usize::from(local)] = self.assigned(run, &before, line, place);
                }
            }
            let next = next.unwrap_or_else(|| successors(&code.lines, at));
            todo.extend(next.into_iter().map(|next| (next, locals.clone())));
        }
        all
    }

    /// Records the events that a reachable line causes.
    fn record(&mut self, run: &Run, line: &Instruction, locals: &[Known]) {
        match line {
            Instruction::StartThread(thread) => {
                _ = self.events.insert(Event::Starts(run.owner, *thread));
            }
            Instruction::Notify { notice, .. } => _ = self.events.insert(Event::Notifies(*notice)),
            _ => {}
        }
        for place in line.written_places() {
            let initial = self.initial(run, place);
            if initial != Known::Unknown && initial != self.assigned(run, locals, line, place) {
                self.events.insert(Event::Changes(run.owner, place.base));
            }
        }
    }

    /// The value of the variable that a line changes.
    fn assigned(&self, run: &Run, locals: &[Known], line: &Instruction, place: &Place) -> Known {
        let is_local = matches!(place.base, Base::Local(_));
        match line {
            _ if !place.path.is_empty() => Known::Unknown,
            Instruction::Set(_, Expr::Value(_)) if is_local && self.ignores_literals(run.code) => {
                Known::Unknown
            }
            Instruction::Set(_, value) => self.value(run, locals, value),
            Instruction::Call(call) if self.follow == Follow::Parameters => {
                let position = call.results.iter().position(|result| result == place);
                position
                    .and_then(|position| self.answer(run, locals, call, position))
                    .unwrap_or(Known::Unknown)
            }
            _ => Known::Unknown,
        }
    }

    /// The value of a variable of the state, unless a reachable line changes it.
    fn initial(&self, run: &Run, place: &Place) -> Known {
        let (program, owner) = (self.program, run.owner);
        let (variables, index): (&[Variable], _) = match (owner, place.base) {
            (Owner::Service(id), Base::Server(index)) => (&program.services[id].state, index),
            (Owner::Service(id), Base::Shared(index)) => (&program.services[id].shared, index),
            (Owner::Client(id), Base::Client(index)) => {
                let kind = program.clients[id].kind;
                (&program.kinds[usize::from(kind)].state, index)
            }
            _ => return Known::Unknown,
        };
        let variable @ Variable { ty, initial, .. } = &variables[usize::from(index)];
        let is_plain = matches!(
            ty,
            Type::YesNo | Type::Number { .. } | Type::Duration { .. } | Type::Choice { .. }
        );
        let (uses, source) = (&program.parameter_uses, program.code(run.code).source);
        let is_followed =
            || self.follow == Follow::Constants || uses.may_control(source, place.base, variable);
        if is_plain && is_followed() && !self.events.contains(&Event::Changes(owner, place.base)) {
            constant(initial)
        } else {
            Known::Unknown
        }
    }

    fn truth(&self, run: &Run, locals: &[Known], condition: &Expr) -> Option<bool> {
        match self.value(run, locals, condition) {
            Known::Constant(Literal::YesNo(holds)) => Some(holds),
            _ => None,
        }
    }

    fn value(&self, run: &Run, locals: &[Known], expr: &Expr) -> Known {
        let value = |expr: &Expr| self.value(run, locals, expr);
        let truth = |expr: &Expr| self.truth(run, locals, expr);
        let number = |expr: &Expr| match value(expr) {
            Known::Constant(Literal::Number(number)) => Some(number),
            _ => None,
        };
        // Servers can send to each other in a cycle, with a new number each time, so only results from 0 to 255 are followed.
        let small = |sum: i32| u8::try_from(sum).ok().map(|_| Literal::Number(sum));
        let literal = || match expr {
            Expr::Caller | Expr::MeClient => run.client.map(Literal::Client),
            Expr::Not(inner) => Some(Literal::YesNo(!truth(inner)?)),
            Expr::And(one, other) | Expr::Or(one, other) => {
                let (decisive, both) = (matches!(expr, Expr::Or(..)), [truth(one), truth(other)]);
                if both.contains(&Some(decisive)) {
                    return Some(Literal::YesNo(decisive));
                }
                (!both.contains(&None)).then_some(Literal::YesNo(!decisive))
            }
            Expr::Is(one, other) => match (value(one), value(other)) {
                (Known::Constant(one), Known::Constant(other))
                    if discriminant(&one) == discriminant(&other)
                        || [&one, &other].contains(&&Literal::None)
                            && self.follow == Follow::Parameters =>
                {
                    Some(Literal::YesNo(one == other))
                }
                _ => None,
            },
            Expr::Less(one, other) => Some(Literal::YesNo(number(one)? < number(other)?)),
            Expr::Plus(one, other) => small(number(one)?.checked_add(number(other)?)?),
            Expr::Minus(one, other) => small(number(one)?.checked_sub(number(other)?)?),
            _ => None,
        };
        match expr {
            Expr::Value(literal) => constant(literal),
            Expr::FreshId => Known::Fresh,
            Expr::Load(place) if place.path.is_empty() => match place.base {
                Base::Local(local) => locals
                    .get(usize::from(local))
                    .cloned()
                    .unwrap_or(Known::Unknown),
                _ => self.initial(run, place),
            },
            Expr::Choose(condition, one, other) => truth(condition)
                .map_or(Known::Unknown, |holds| {
                    value(if holds { one } else { other })
                }),
            _ => literal().map_or(Known::Unknown, Known::Constant),
        }
    }
}

fn constant(literal: &Literal) -> Known {
    match literal {
        Literal::None
        | Literal::YesNo(_)
        | Literal::Number(_)
        | Literal::Choice(_)
        | Literal::Client(_) => Known::Constant(literal.clone()),
        _ => Known::Unknown,
    }
}
