//! Expression evaluation, and bounds-checked loads and stores of variables.
//!
//! - A *place* is something that code can read or assign: a variable (its *base*), followed by a *path* of indices and fields.
//! - A *frame* has the local variables of the running routine, and its *executor*, which is a thread or a server.
//! - A *domain* is a finite set that can index a table, such as the clients or a range of numbers.
//! - A *protected value* is data whose reads and writes the properties follow. A *snapshot* is a copy of a protected value.
//! - An *instant* is a reading of a clock. A *timed* program, which has `timing`, uses real durations instead of ticks.
//!
//! Evaluation can make a nondeterministic choice, as for `any`. The caller executes the event again for each alternative.

use fencepost_language::program::{
    Base, ClassId, ClientId, DataId, DataPlace, Domain, Expr, PathStep, Place, Program, ServerId,
    ServiceId, Type, Variable,
};
use fencepost_language::resolve::{can_be_none, how_to_avoid_none, type_name};

use super::cutoff::Cutoff;
use super::journal::Entry;
use super::run::{Executor, Fallible, Frame, ModelError, Run};
use super::state::{Value, from_value, unset};

pub(super) fn members(program: &Program, domain: &Domain) -> Vec<Value> {
    let ids = (0..=u8::MAX).take(domain.size(program));
    match *domain {
        Domain::Client => ids.map(ClientId).map(Value::Client).collect(),
        Domain::Server(_) => ids.map(Value::Server).collect(),
        Domain::Choice(_) => ids.map(Value::Choice).collect(),
        Domain::Number(low, high) => (low..=high).map(Value::Number).collect(),
        Domain::YesNo => [false, true].map(Value::YesNo).into(),
    }
}

/// The index of a value among the members of a domain, or `None` if the value is not a member.
fn position(domain: &Domain, value: &Value) -> Option<usize> {
    match (domain, value) {
        (Domain::Client, stored) => holder(stored).map(usize::from),
        (Domain::Server(_), Value::Server(at)) | (Domain::Choice(_), Value::Choice(at)) => {
            Some(usize::from(*at))
        }
        (Domain::Number(low, high), Value::Number(number)) if (low..=high).contains(&number) => {
            usize::try_from(number - low).ok()
        }
        (Domain::YesNo, Value::YesNo(flag)) => Some(usize::from(*flag)),
        _ => None,
    }
}

const NONE_HELP: &str = "`none` comes from `any` or `first` without a match, a failed call or `await`, or a variable \
                         that is not set yet; test `if x is none` first";

impl<'a> Run<'a> {
    pub(super) fn eval(&mut self, frame: &mut Frame, expr: &Expr) -> Fallible<Value> {
        Ok(match expr {
            Expr::Value(value) => from_value(self.program(), value, &untyped(value)),
            Expr::Load(place) => match self.load(frame, place)? {
                // In an expression, a lock stands for its holder.
                Value::Grant { to, .. } => to.map_or(Value::None, Value::Client),
                value => value,
            },
            Expr::Caller | Expr::MeClient => self
                .client_of(frame.executor)
                .map_or(Value::None, Value::Client),
            Expr::MeServer => match frame.executor {
                Executor::Server { server, .. } => Value::Server(server),
                Executor::Thread(_) => Value::None,
            },
            Expr::Now => self.read_clock(frame.code, self.own_clock(frame.executor)),
            Expr::Not(inner) => Value::YesNo(!self.is_true(frame, inner)?),
            Expr::And(one, other) => {
                Value::YesNo(self.is_true(frame, one)? && self.is_true(frame, other)?)
            }
            Expr::Or(one, other) => {
                Value::YesNo(self.is_true(frame, one)? || self.is_true(frame, other)?)
            }
            Expr::Is(one, other) => {
                let (a, b) = self.compared(frame, one, other)?;
                // Two values whose order depends on time are equal if neither is less than the other.
                Value::YesNo(match self.is_less_in_time((one, &a), (other, &b))? {
                    Some(is_less) => {
                        !is_less && self.is_less_in_time((other, &b), (one, &a))? == Some(false)
                    }
                    None => a == b,
                })
            }
            Expr::Less(one, other) => {
                let (a, b) = self.compared(frame, one, other)?;
                let in_time = self.is_less_in_time((one, &a), (other, &b))?;
                Value::YesNo(in_time.map_or_else(|| self.less(&a, &b), Ok)?)
            }
            Expr::Plus(one, other) => {
                let (one, other) = (self.eval(frame, one)?, self.eval(frame, other)?);
                self.sum(&one, &other, 1)?
            }
            Expr::Minus(one, other) => {
                let (one, other) = (self.eval(frame, one)?, self.eval(frame, other)?);
                self.sum(&one, &other, -1)?
            }
            Expr::Choose(is_true, yes, no) => {
                if self.is_true(frame, is_true)? {
                    self.eval(frame, yes)?
                } else {
                    self.eval(frame, no)?
                }
            }
            Expr::IsRunning(place) => {
                let timer = self.load(frame, place)?;
                Value::YesNo(matches!(timer, Value::Timer(left) if left > 0))
            }
            Expr::LeftOf(place) => left_of(&self.load(frame, place)?),
            Expr::VersionOf(place) | Expr::SnapshotOf(place) => {
                let data = self.data(frame, place)?;
                Value::Snapshot {
                    data,
                    current: true,
                    marks: 0,
                }
            }
            Expr::IsStopped(number) => Value::YesNo(self.is_stopped(frame.executor, *number)),
            Expr::IsUp(of) => match (self.eval(frame, of)?, frame.executor) {
                (Value::Server(server), Executor::Server { service, .. }) => {
                    Value::YesNo(self.state.is_seen_as_up(self.program(), service, server))
                }
                _ => Value::YesNo(false), // `none` is never up.
            },
            Expr::LengthOf(place) => {
                Value::Number(i32::try_from(self.members_of(frame, place)?.len()).unwrap_or(0))
            }
            Expr::In(value, place) => {
                let value = self.eval(frame, value)?;
                Value::YesNo(self.members_of(frame, place)?.contains(&value))
            }
            Expr::First(place, condition) => {
                let members = self.members_of(frame, place)?;
                let that = self.filter_members(frame, members, condition.as_ref())?;
                that.into_iter().next().unwrap_or(Value::None)
            }
            Expr::Pick(place, condition) => {
                let members = self.members_of(frame, place)?;
                self.any_of(frame, members, condition.as_ref())?
            }
            Expr::AnyOf(domain, condition) => {
                let members = members(self.program(), domain);
                self.any_of(frame, members, condition.as_ref())?
            }
            Expr::FreshId => self.fresh_id(frame.executor),
            Expr::Record(fields) => {
                let fields = fields.iter().map(|field| self.eval(frame, field));
                Value::Record(fields.collect::<Fallible<_>>()?)
            }
        })
    }

    pub(super) fn is_true(&mut self, frame: &mut Frame, expr: &Expr) -> Fallible<bool> {
        Ok(self.eval(frame, expr)? == Value::YesNo(true))
    }

    /// Evaluates the guard of an event again, to report its error and to record its reads. A guard whose evaluation fails counts as
    /// true when the events are listed, so that the error is reported here.
    pub(super) fn check_guard(&mut self, frame: &mut Frame, guard: &Expr) -> Fallible<()> {
        self.is_true(frame, guard).map(drop)
    }

    pub(super) fn ticks(&mut self, frame: &mut Frame, expr: &Expr) -> Fallible<u16> {
        match self.eval(frame, expr)? {
            Value::Number(ticks) => u16::try_from(ticks).map_err(|_| {
                self.error(format!(
                    "the time is {ticks} ticks, but it must be between 0 and 65535"
                ))
            }),
            Value::Timer(left) => Ok(left),
            _ => Err(self.error("the time is not a number of ticks")),
        }
    }

    /// Compares two values. Ordering `none` is a model error.
    fn less(&self, one: &Value, other: &Value) -> Fallible<bool> {
        match (one, other) {
            (Value::Number(one), Value::Number(other)) => Ok(one < other),
            (Value::Counter(one), Value::Counter(other)) => Ok(one < other),
            (Value::Instant(one), Value::Instant(other)) => Ok(one < other),
            (Value::Timer(one), Value::Timer(other)) => Ok(one < other),
            (Value::None, _) | (_, Value::None) => Err(ModelError {
                way_out: Some(NONE_HELP),
                ..self.error(
                    "`none` cannot be compared by size: it is neither more nor less than any value",
                )
            }),
            _ => Err(self.error("these values cannot be compared by size")),
        }
    }

    /// Adds two values if `sign` is 1, and subtracts the second value if `sign` is -1.
    fn sum(&self, one: &Value, other: &Value, sign: i32) -> Fallible<Value> {
        let with_none = || ModelError {
            way_out: Some(NONE_HELP),
            ..self.error("`none` is used in an addition or a subtraction")
        };
        match (one, other) {
            (Value::Number(one), Value::Number(other)) => Ok(Value::Number(one + sign * other)),
            (Value::Instant(at), Value::Number(by)) => Ok(Value::Instant(at + sign * by)),
            (Value::Number(by), Value::Instant(at)) => Ok(Value::Instant(at + by)),
            (Value::Instant(one), Value::Instant(other)) => Ok(Value::Number(one - other)),
            (Value::Timer(one), Value::Number(other)) => {
                Ok(Value::Number(i32::from(*one) + sign * other))
            }
            (at, Value::Number(by)) => self.move_instant(at, sign * by).ok_or_else(with_none),
            _ => Err(with_none()),
        }
    }

    /// Whether the thread with this number among the threads of the executor's client is stopped.
    fn is_stopped(&mut self, executor: Executor, number: u8) -> bool {
        let Executor::Thread(thread) = executor else {
            return true;
        };
        let client = self.program().threads[thread].client;
        let first = self.program().clients[client].threads.start;
        self.record(|_| Entry::Status(first + number));
        !self.state.threads[first + number].running
    }

    /// Creates an id that differs from all ids in use. Each client numbers its ids separately, in its own *pool*.
    fn fresh_id(&mut self, executor: Executor) -> Value {
        let pool = self
            .client_of(executor)
            .map_or_else(|| self.pool_of_nobody(), u8::from);
        // An id created in this event may not be stored anywhere yet.
        self.scratch.latest_id = self.before.highest_id(pool).max(self.scratch.latest_id) + 1;
        Value::Id {
            pool,
            number: self.scratch.latest_id,
        }
    }

    /// The pool of ids that no client has made.
    fn pool_of_nobody(&self) -> u8 {
        u8::try_from(self.program().clients.len()).unwrap_or(u8::MAX)
    }

    fn members_of(&mut self, frame: &mut Frame, place: &Place) -> Fallible<Vec<Value>> {
        match self.load(frame, place)? {
            Value::List(members) => Ok(members),
            // The holders of a shared grant.
            Value::Table(fields) => Ok(fields
                .iter()
                .filter_map(holder)
                .map(Value::Client)
                .collect()),
            _ => Ok(Vec::new()),
        }
    }

    /// The members that satisfy a condition. The condition comes with the index of the local variable that stands for the member.
    pub(super) fn filter_members(
        &mut self,
        frame: &mut Frame,
        members: Vec<Value>,
        condition: Option<&(u16, Box<Expr>)>,
    ) -> Fallible<Vec<Value>> {
        let Some((local, condition)) = condition else {
            return Ok(members);
        };
        let local = usize::from(*local);
        let mut those = Vec::new();
        for member in members {
            frame.locals[local] = member.clone();
            if self.is_true(frame, condition)? {
                those.push(member);
            }
        }
        let code = &self.program().codes[frame.code];
        frame.locals[local] = super::state::initial(self.program(), &code.locals[local]);
        Ok(those)
    }

    fn any_of(
        &mut self,
        frame: &mut Frame,
        members: Vec<Value>,
        condition: Option<&(u16, Box<Expr>)>,
    ) -> Fallible<Value> {
        let those = self.filter_members(frame, members, condition)?;
        if those.is_empty() {
            return Ok(Value::None);
        }
        let choice = self.choose(those.len())?;
        Ok(those[choice].clone())
    }

    pub(super) fn load(&mut self, frame: &mut Frame, place: &Place) -> Fallible<Value> {
        let path = self.path(frame, place)?;
        self.record(|run| Entry::Load(run.location(frame, place.base, &path)));
        let mut stored = &self.base(frame, place.base)[..][0];
        for step in &path {
            stored = match stored {
                Value::Table(parts) | Value::Record(parts) => &parts[*step],
                Value::List(members) if *step < members.len() => &members[*step],
                _ => return Ok(unset(self.program(), &place.ty)),
            };
        }
        Ok(stored.clone())
    }

    /// Stores a value, checking it against the type of the place.
    pub(super) fn store(&mut self, frame: &mut Frame, place: &Place, value: Value) -> Fallible<()> {
        let value = self.coerce(&place.ty, value, matches!(place.base, Base::Local(_)))?;
        let path = self.path(frame, place)?;
        let (program, mut ty) = (
            self.program(),
            self.declared(frame, place.base).map(|it| &it.ty),
        );
        let is_recorded = self.output.journal.is_some();
        let mut stored = self.base_mut(frame, place.base);
        for step in &path {
            // A record that matched nothing gets its initial fields.
            if let (Value::None, Some(Type::Record(fields))) = (&*stored, ty) {
                *stored = Value::Record(fields.iter().map(|(_, ty)| unset(program, ty)).collect());
            }
            ty = match ty {
                Some(Type::Table(_, entry)) => Some(entry),
                Some(Type::Record(fields)) => Some(&fields[*step].1),
                _ => None,
            };
            stored = match stored {
                Value::Table(parts) | Value::Record(parts) => &mut parts[*step],
                _ => return Ok(()),
            };
        }
        let new = is_recorded.then(|| value.clone());
        let old = std::mem::replace(stored, value);
        if let Some(new) = new {
            self.record(|run| Entry::Store {
                location: run.location(frame, place.base, &path),
                old,
                new,
                at: run.scratch.at,
            });
        }
        Ok(())
    }

    /// Coerces a value to a type. A value out of bounds is a model error. Only a local's records can be `none`.
    pub(super) fn coerce(&mut self, ty: &Type, value: Value, is_local: bool) -> Fallible<Value> {
        match (ty, &value) {
            (Type::Number { low, high, .. }, Value::Number(number))
                if !(low..=high).contains(&number) =>
            {
                Err(self.error(format!("{number} is outside the bounds {low}..{high}")))
            }
            (Type::Record(_), Value::None) if is_local => Ok(value),
            (_, Value::None) if !can_be_none(ty) => Err(ModelError {
                way_out: how_to_avoid_none(ty),
                ..self.error(format!(
                    "`none` is stored where {} is required",
                    type_name(ty)
                ))
            }),
            (Type::Table(_, entry), Value::Table(values)) => {
                let fitted = values
                    .iter()
                    .map(|it| self.coerce(entry, it.clone(), is_local));
                Ok(Value::Table(fitted.collect::<Fallible<_>>()?))
            }
            (Type::Queue(member, max) | Type::Set(member, max), Value::List(values)) => {
                if values.len() > usize::from(*max) {
                    return Err(self.error(format!(
                        "{} members are stored where at most {max} fit",
                        values.len()
                    )));
                }
                let fitted = values
                    .iter()
                    .map(|it| self.coerce(member, it.clone(), false));
                Ok(Value::List(fitted.collect::<Fallible<_>>()?))
            }
            (Type::Instant { past, ahead }, Value::Instant(at)) => {
                if *at > i32::from(*ahead) {
                    self.cut(Cutoff::InstantRange);
                }
                // An instant that is older than the tracked range is stored as the oldest instant of that range.
                Ok(Value::Instant((*at).max(-i32::from(*past))))
            }
            (Type::Record(fields), Value::Record(values)) => {
                let fitted = fields
                    .iter()
                    .zip(values)
                    .map(|((_, ty), value)| self.coerce(ty, value.clone(), is_local));
                Ok(Value::Record(fitted.collect::<Fallible<_>>()?))
            }
            (Type::Timer(max), Value::Timer(left))
                if *left > self.longest(*max) && self.program().timing.is_none() =>
            {
                Err(self.error(format!(
                    "a timer is set to {left} ticks, but its maximum is {max}"
                )))
            }
            _ => Ok(value),
        }
    }

    /// Evaluates the indices and fields of a place.
    pub(super) fn path(&mut self, frame: &mut Frame, place: &Place) -> Fallible<Vec<usize>> {
        let mut path = Vec::with_capacity(place.path.len());
        for step in &place.path {
            path.push(match step {
                PathStep::Field(field) => usize::from(*field),
                PathStep::Index(index, domain) => {
                    let index = self.eval(frame, index)?;
                    position(domain, &index).ok_or_else(|| {
                        self.error(match index {
                            Value::None => "the index of a table is `none`".to_string(),
                            _ => "the index of a table is outside its bounds".to_string(),
                        })
                    })?
                }
            });
        }
        Ok(path)
    }

    /// A slice whose first element is the value of the variable.
    fn base<'b>(&'b self, frame: &'b Frame, base: Base) -> &'b [Value] {
        let (variables, at) = match base {
            Base::Local(local) => (&frame.locals, local),
            Base::Server(field) => {
                let (service, server) = server_of(frame.executor);
                (&self.state.services[service].servers[server], field)
            }
            Base::Shared(field) => (
                &self.state.services[server_of(frame.executor).0].shared,
                field,
            ),
            Base::Client(field) => {
                let client = self.client_of(frame.executor).unwrap_or_default();
                (&self.state.clients[client].state, field)
            }
            Base::Node(field) => (&self.state.nodes[self.node_of(frame.executor)], field),
        };
        &variables[usize::from(at)..]
    }

    pub(super) fn declared(&self, frame: &Frame, base: Base) -> Option<&'a Variable> {
        let program = self.program();
        let (variables, at) = match base {
            Base::Local(local) => (&program.codes[frame.code].locals, local),
            Base::Server(field) => (&program.services[server_of(frame.executor).0].state, field),
            Base::Shared(field) => (&program.services[server_of(frame.executor).0].shared, field),
            Base::Client(field) => {
                let client = self.client_of(frame.executor)?;
                let kind = program.clients[client].kind;
                (&program.kinds[usize::from(kind)].state, field)
            }
            Base::Node(field) => (&program.nodes[self.node_of(frame.executor)].state, field),
        };
        variables.get(usize::from(at))
    }

    fn base_mut<'b>(&'b mut self, frame: &'b mut Frame, base: Base) -> &'b mut Value {
        let (variables, at) = match base {
            Base::Local(local) => (&mut frame.locals, local),
            Base::Server(field) => {
                let (service, server) = server_of(frame.executor);
                (&mut self.state.services[service].servers[server], field)
            }
            Base::Shared(field) => (
                &mut self.state.services[server_of(frame.executor).0].shared,
                field,
            ),
            Base::Client(field) => {
                let client = self.client_of(frame.executor).unwrap_or_default();
                (&mut self.state.clients[client].state, field)
            }
            Base::Node(field) => {
                let node = self.node_of(frame.executor);
                (&mut self.state.nodes[node], field)
            }
        };
        &mut variables[usize::from(at)]
    }

    fn node_of(&self, executor: Executor) -> usize {
        let client = self.client_of(executor).unwrap_or_default();
        usize::from(self.program().clients[client].node)
    }

    /// The protected value that a place names. The ids of a table's entries are consecutive, and each server's copy of the table
    /// follows the previous server's copy.
    pub(super) fn data(&mut self, frame: &mut Frame, place: &DataPlace) -> Fallible<DataId> {
        let index = match &place.index {
            None => 0,
            Some(index) => match self.eval(frame, index)? {
                Value::Number(number) => u8::try_from(number)
                    .ok()
                    .filter(|it| *it < place.count)
                    .ok_or_else(|| {
                    self.error("the index of a protected value is out of range")
                })?,
                Value::Client(client) => client.into(),
                Value::Server(at) | Value::Choice(at) => at,
                Value::YesNo(flag) => u8::from(flag),
                _ => return Err(self.error("the index of a protected value is `none`")),
            },
        };
        let server = match frame.executor {
            Executor::Server { server, .. } if place.of_each_server => server,
            _ => 0,
        };
        Ok(place.first + server * place.count + index)
    }
}

fn server_of(executor: Executor) -> (ServiceId, usize) {
    match executor {
        Executor::Server {
            service, server, ..
        } => (service, usize::from(server)),
        Executor::Thread(_) => (ServiceId(0), 0),
    }
}

/// The client that a value names: itself, or a lock's holder.
pub(super) fn holder(stored: &Value) -> Option<ClientId> {
    match stored {
        Value::Grant { to, .. } => *to,
        Value::Client(client) => Some(*client),
        _ => None,
    }
}

/// The value of `left of` a timer or a lease. It is `none` for a lease that never expires.
fn left_of(stored: &Value) -> Value {
    match stored {
        Value::Timer(left) => Value::Number(i32::from(*left)),
        Value::Grant { to: None, .. } => Value::Number(0),
        Value::Grant {
            left: Some(left), ..
        } => Value::Number(i32::from(*left)),
        _ => Value::None,
    }
}

/// The default type of a literal.
fn untyped(value: &fencepost_language::program::Literal) -> Type {
    use fencepost_language::program::Literal;
    match value {
        Literal::Lowest => Type::Counter(ClassId(0)),
        Literal::Empty => Type::Timer(0),
        _ => Type::Id,
    }
}

pub(super) fn server(stored: &Value) -> Option<ServerId> {
    match stored {
        Value::Server(server) => Some(*server),
        _ => None,
    }
}
